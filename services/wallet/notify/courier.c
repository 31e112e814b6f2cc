/* wallet/notify/courier.c -- see courier.h. */
#include "courier.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "service/log.h"
#include "wire/wire.h"

/* A webhook's address is a secret, so it is not on the command line. */
#define CURL                                                                   \
	"curl --disable --silent --show-error --globoff --output /dev/null "   \
	"--write-out %{http_code} --config -"

static void put_quoted(FILE *file, const char *name, const char *text)
{
	fprintf(file, "%s = \"", name);
	for (; *text != '\0'; text++) {
		if (*text == '"' || *text == '\\')
			fputc('\\', file);
		fputc(*text, file);
	}
	fputs("\"\n", file);
}

static void write_input(const struct courier *courier, FILE *file)
{
	const struct outbox_message *message = &courier->message;
	bool is_bare = courier->attempts.is_bare;

	if (courier->webhook == NULL) {
		fprintf(file, "%s\n",
			courier->is_json ? message->json[is_bare]
					 : message->body[is_bare]);
		return;
	}
	put_quoted(file, "url", courier->webhook);
	put_quoted(file, "header", "Content-Type: application/json");
	put_quoted(file, "data-raw", message->json[is_bare]);
}

static void drop_message(struct courier *courier, struct outbox *outbox)
{
	outbox_pop(outbox);
	free(courier->message.bytes);
	courier->message.bytes = NULL;
	courier->attempts = (struct attempts){0};
}

/* `failure`: why the attempt has failed, or NULL. */
static void finish(struct courier *courier, struct outbox *outbox,
	const char *failure, time_ms now)
{
	const struct outbox_message *message = &courier->message;

	if (failure == NULL) {
		log_each(LOG_LEVEL_INFO, "notify", "delivered %s%s: %s",
			message->id,
			courier->attempts.is_bare
				? " without the texts of other parties"
				: "",
			message->title);
		drop_message(courier, outbox);
		return;
	}

	log_warn("notify",
		"cannot deliver %s: %s. Retrying; messages that wait: %llu. If "
		"the receiver refuses only this one, set `skip` to its id",
		message->id, failure,
		(unsigned long long)(outbox->marks.written -
				     outbox->marks.delivered));
	attempts_fail(&courier->attempts,
		strcmp(message->json[0], message->json[1]) != 0, now);
}

static void start(struct courier *courier, struct outbox *outbox, time_ms now)
{
	const char *command =
		courier->webhook != NULL ? CURL : courier->program;
	char why[200];

	if (command == NULL) {
		write_input(courier, stdout);
		finish(courier, outbox,
			fflush(stdout) == 0 ? NULL : strerror(errno), now);
		return;
	}

	int error = child_start_with(&courier->child, command,
		courier->settings, "{title}", courier->message.title);
	if (error != 0) {
		snprintf(why, sizeof(why), "cannot start %.*s: %s",
			(int)strcspn(command, " "), command, strerror(error));
		finish(courier, outbox, why, now);
		return;
	}

	FILE *file = open_memstream(&courier->input, &courier->input_size);
	CHECK(file != NULL);
	write_input(courier, file);
	CHECK(fclose(file) == 0);
	courier->started_at = now;
	courier->input_sent = courier->output_size = 0;
}

/* Write the child's input, and read its output, as far as that is possible. */
static void exchange(struct courier *courier)
{
	struct child *child = &courier->child;
	char bytes[1 << 16];

	if (child->input >= 0) {
		ssize_t sent = write(child->input,
			courier->input + courier->input_sent,
			courier->input_size - courier->input_sent);

		courier->input_sent += sent > 0 ? (size_t)sent : 0;
		if (courier->input_sent == courier->input_size) {
			close(child->input);
			child->input = -1;
		}
	}

	ssize_t size = read(child->output, bytes, sizeof(bytes));
	for (ssize_t i = 0;
		i < size && courier->output_size + 1 < sizeof(courier->output);
		i++)
		courier->output[courier->output_size++] =
			bytes[i] == '\n' ? ' ' : bytes[i];
	courier->output[courier->output_size] = '\0';
}

static int reap(struct courier *courier)
{
	free(courier->input);
	courier->input = NULL;
	return child_reap(&courier->child);
}

static void watch(struct courier *courier, struct outbox *outbox, time_ms now)
{
	bool has_ended = child_has_ended(&courier->child);
	char why[400] = "";

	exchange(courier);
	if (!has_ended && now - courier->started_at < COURIER_TIMEOUT_MS)
		return;

	int status = reap(courier);
	text_make_plain(courier->output);
	if (!has_ended)
		snprintf(why, sizeof(why), "no answer within %d s",
			COURIER_TIMEOUT_MS / 1000);
	else if (status != 0)
		snprintf(why, sizeof(why), "%s ended with %s %d%s%s",
			courier->webhook != NULL ? "curl" : "the program",
			WIFEXITED(status) ? "exit code" : "signal",
			WIFEXITED(status) ? WEXITSTATUS(status)
					  : WTERMSIG(status),
			courier->output_size > 0 ? ", and printed: " : "",
			courier->output);
	else if (courier->webhook != NULL && courier->output[0] != '2')
		snprintf(why, sizeof(why), "the webhook answered %s",
			courier->output);
	finish(courier, outbox, why[0] != '\0' ? why : NULL, now);
}

time_ms courier_work(
	struct courier *courier, struct outbox *outbox, time_ms now)
{
	struct outbox_message *message = &courier->message;

	if (message->bytes == NULL && !outbox_peek(outbox, message))
		return INT64_MAX;

	if (courier->skipped != NULL &&
		strcmp(courier->skipped, message->id) == 0) {
		log_warn("notify", "skipped %s: %s", message->id,
			message->json[0]);
		drop_message(courier, outbox);
		return now;
	}

	if (courier->child.pid == 0 && now >= courier->attempts.due)
		start(courier, outbox, now);
	if (courier->child.pid != 0)
		watch(courier, outbox, now);
	return courier->child.pid != 0 ? now + COURIER_POLL_MS
				       : courier->attempts.due;
}

void courier_stop(struct courier *courier)
{
	if (courier->child.pid != 0)
		(void)reap(courier);
	free(courier->message.bytes);
	courier->message.bytes = NULL;
}
