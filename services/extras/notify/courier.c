/* notify/courier.c -- see courier.h. */
#include "courier.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "po/po.h"
#include "service/log.h"
#include "wire/wire.h"

/* A webhook's address is a secret, so it is in a file of settings, and not on
 * the command line. curl limits the lines of that file, so the message is its
 * standard input. An empty header `Expect` saves a round trip. */
#define CURL                                                                   \
	"curl --disable --silent --show-error --globoff --output /dev/null "   \
	"--write-out %{http_code} --data-binary @- --config /dev/fd/4"

/* What a message that is out of order gets: a member, and a sentence before its
 * own. Nothing in them, or in their translations, may need an escape in JSON.
 */
static const struct {
	const char *member, *sentence;
} notes[] = {
	[ATTEMPT_IN_ORDER] = {"", ""},
	[ATTEMPT_OVERTAKING] = {"\"overtakes\":true,",
		N_("[An earlier message is not delivered yet; check the "
		   "desk.] ")},
	[ATTEMPT_LATE] = {"\"late\":true,",
		N_("[This message is late; newer messages take precedence.] ")},
};

/* Return an errno, or 0. */
static int start_curl(struct child *child, const char *url)
{
	int file = memfd_create("webhook", MFD_CLOEXEC);
	FILE *out = file >= 0 ? fdopen(file, "w") : NULL;

	if (out == NULL)
		return errno;
	fputs("header = \"Content-Type: application/json\"\n"
	      "header = \"Expect:\"\n"
	      "url = \"",
		out);
	for (; *url != '\0'; url++) {
		if (*url == '"' || *url == '\\')
			fputc('\\', out);
		fputc(*url, out);
	}
	fputs("\"\n", out);

	int error = fflush(out) != 0 ? errno
				     : child_start_with(child, CURL, NULL, NULL,
					       NULL, file);
	fclose(out);
	return error;
}

static void write_input(const struct courier *courier, FILE *file)
{
	static const char TEXT[] = "\"text\":\"";
	const struct attempt *attempt = &courier->attempt;
	const char *note =
		po_text(courier->is_japanese, notes[attempt->kind].sentence);

	if (courier->webhook == NULL && !courier->is_json) {
		fprintf(file, "%s%s\n", note,
			courier->message.body[attempt->is_bare]);
		return;
	}

	const char *json = courier->message.json[attempt->is_bare];
	const char *text = strstr(json, TEXT);
	CHECK(text != NULL);
	fprintf(file, "%.*s%s%s%s%s\n", (int)(text - json), json,
		notes[attempt->kind].member, TEXT, note, text + strlen(TEXT));
}

static struct backlog backlog_of(const struct outbox *outbox)
{
	return (struct backlog){
		outbox->marks.delivered, outbox->saved_marks.written};
}

static void free_message(struct courier *courier)
{
	free(courier->message.bytes);
	courier->message.bytes = NULL;
}

static void drop_message(struct courier *courier, struct outbox *outbox)
{
	struct backlog backlog = backlog_of(outbox);

	attempts_succeed(&courier->attempts, &courier->attempt, &backlog);
	outbox_remove(outbox, courier->attempt.sequence);
	free_message(courier);
}

/* `failure`: why the attempt has failed, or NULL. */
static void finish(struct courier *courier, struct outbox *outbox,
	const char *failure, time_ms now)
{
	const struct outbox_message *message = &courier->message;
	const struct attempt *attempt = &courier->attempt;
	struct backlog backlog = backlog_of(outbox);

	if (failure == NULL) {
		log_each(LOG_LEVEL_INFO, "notify", "delivered %s%s%s: %s",
			message->id,
			attempt->kind != ATTEMPT_IN_ORDER ? " out of order"
							  : "",
			attempt->is_bare ? " without the texts of other parties"
					 : "",
			message->title);
		drop_message(courier, outbox);
		return;
	}

	if (attempt->kind == ATTEMPT_LATE)
		log_error("notify",
			"cannot deliver %s (%s), although the receiver has "
			"accepted a later message: %s. Retrying; to drop the "
			"message, set `skip` to its id",
			message->id, message->title, failure);
	else
		log_warn("notify",
			"cannot deliver %s: %s. Retrying; queued messages: "
			"%llu",
			message->id, failure,
			(unsigned long long)(backlog.written -
					     backlog.delivered));
	attempts_fail(&courier->attempts, attempt, &backlog,
		strcmp(message->json[0], message->json[1]) != 0, now);
	free_message(courier);
}

static void start(struct courier *courier, struct outbox *outbox, time_ms now)
{
	const struct outbox_message *message = &courier->message;
	const char *command =
		courier->webhook != NULL ? CURL : courier->program;
	char why[200];

	outbox_read(outbox, &courier->message, courier->attempt.sequence);
	if (courier->skipped != NULL &&
		strcasecmp(courier->skipped, message->id) == 0) {
		log_warn("notify", "skipped %s: %s", message->id,
			message->json[0]);
		drop_message(courier, outbox);
		return;
	}
	if (command == NULL) {
		write_input(courier, stdout);
		finish(courier, outbox,
			fflush(stdout) == 0 ? NULL : strerror(errno), now);
		return;
	}

	int error = courier->webhook != NULL
			    ? start_curl(&courier->child, courier->webhook)
			    : child_start_with(&courier->child, command,
				      courier->settings, "{title}",
				      message->title, -1);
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
	struct backlog backlog = backlog_of(outbox);
	time_ms timeout_ms = attempts_timeout(
		&courier->attempts, &courier->attempt, &backlog);
	char why[400] = "";

	exchange(courier);
	if (!has_ended && now - courier->attempt.began < timeout_ms)
		return;

	int status = reap(courier);
	text_make_plain(courier->output);
	if (!has_ended)
		snprintf(why, sizeof(why), "no answer within %d s",
			(int)(timeout_ms / 1000));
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
	struct attempts *attempts = &courier->attempts;

	if (courier->child.pid == 0) {
		struct backlog backlog = backlog_of(outbox);

		if (now >= attempts->late.due)
			backlog.late =
				outbox_find_late(outbox, attempts->late_from);
		if (!attempts_next(attempts, &courier->attempt, &backlog, now))
			return INT64_MAX;
		start(courier, outbox, now);
	}

	if (courier->child.pid != 0)
		watch(courier, outbox, now);
	return courier->child.pid != 0 ? now + COURIER_POLL_MS : now;
}

void courier_stop(struct courier *courier)
{
	if (courier->child.pid != 0)
		(void)reap(courier);
	free_message(courier);
}
