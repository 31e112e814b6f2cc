/* wallet/import/import.c -- see import.h. */
#include "import.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/check.h"
#include "service/output.h"
#include "wallet/refused.h"

bool import_is_name(const char *text)
{
	size_t size = 0;

	while (isalnum((uint8_t)text[size]) || text[size] == '_' ||
		text[size] == '-')
		size++;
	return text[size] == '\0' && size <= PERCH_NAME_MAX;
}

/* ---- output ---- */

static struct json row_json(const char *event, size_t row, const char *text)
{
	struct json json = wallet_json();

	json_text(&json, "event", event);
	json_number(&json, "row", (int64_t)row);
	json_text(&json, "text", text);
	return json;
}

static void on_mistake(
	void *context, size_t row, const char *heading, const char *text)
{
	const struct wallet *wallet = ((struct import *)context)->wallet;

	if (wallet->json) {
		struct json json = row_json("mistake", row, text);

		json_text(&json, "column", heading);
		wallet_json_print(&json);
	} else if (heading[0] != '\0') {
		fprintf(stderr,
			wallet_localize(wallet,
				"mistake in row %zu, column \"%s\": %s\n"),
			row, heading, text);
	} else {
		fprintf(stderr,
			wallet_localize(wallet, "mistake in row %zu: %s\n"),
			row, text);
	}
}

void import_print(
	const struct import *self, const char *event, const char *text)
{
	if (self->wallet->json) {
		struct json json = row_json(event, self->sheet.row, text);

		wallet_json_print(&json);
		return;
	}
	output_line(wallet_localize(self->wallet, "row %zu: %s"),
		self->sheet.row, text);
	fflush(stdout);
}

void import_warn(const struct import *self, const char *text)
{
	if (self->wallet->json)
		import_print(self, "warning", text);
	else
		fprintf(stderr,
			wallet_localize(
				self->wallet, "warning for row %zu: %s\n"),
			self->sheet.row, text);
}

int import_report(struct import *self, const struct result *result)
{
	const struct wallet *wallet = self->wallet;
	char text[200], hex[33];

	if (result->exit_code != EXIT_GRANTED) {
		import_print(self, "stopped",
			wallet_localize(wallet, "the import stops here; run it "
						"again to continue"));
		return wallet_print_result(wallet, result);
	}

	snprintf(text, sizeof(text),
		wallet_localize(wallet, "imported, %zu of %zu  %s"),
		++self->imported, self->planned,
		perch_hex(hex, &result->id, sizeof(result->id)));
	if (wallet->json) {
		struct json json = row_json("imported", self->sheet.row, text);

		json_text(&json, "id", hex);
		wallet_json_print(&json);
	} else {
		import_print(self, "imported", text);
	}
	return EXIT_GRANTED;
}

/* ---- queries ---- */

void import_require(struct import *self, bool is_answered)
{
	if (is_answered)
		return;
	exit(import_close(self,
		wallet_print_error(self->wallet, EXIT_UNKNOWN, "interrupted",
			wallet_localize(self->wallet,
				"the import was interrupted, or the nodes and "
				"the evaluator "
				"gave no current answer; run it again to "
				"continue"))));
}

void import_catch_up(struct import *self)
{
	import_require(self, wallet_catch_up(self->wallet));
}

bool import_await(struct import *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	import_require(self,
		err == PERCH_OK && wallet_wait(self->wallet, *request, event));
	if (event->failure != NULL && event->err != PERCH_ERR_NOT_FOUND)
		exit(import_close(
			self, wallet_print_failure(self->wallet, event)));
	return event->failure == NULL;
}

struct result import_simulate(struct import *self, struct perch_tx *tx)
{
	struct perch_event event;
	uint64_t request;
	enum perch_err err = perch_simulate(self->wallet->client, tx, &request);

	import_require(self, import_await(self, err, &request, &event) &&
				     event.tx_status->has_receipt);
	return refused_result_of(self->wallet, tx, event.tx_status);
}

/* ---- start and end ---- */

static struct view read_file(const struct wallet *wallet, size_t bytes_max)
{
	static uint8_t bytes[(4 << 20) + 1];
	const char *path = wallet->options.args[0];
	char why[200];

	CHECK(bytes_max < sizeof(bytes));
	size_t size = wallet_read_file(wallet, path, bytes, bytes_max + 1);
	if (size > bytes_max) {
		snprintf(why, sizeof(why),
			wallet_localize(wallet,
				"the file has more than %zu KiB; split it"),
			bytes_max >> 10);
		wallet_refuse(wallet, path, why);
	}
	return view_of(bytes, size);
}

void import_open(struct import *self, struct wallet *wallet, size_t bytes_max)
{
	*self = (struct import){.wallet = wallet,
		.sheet = {.is_japanese = wallet->japanese,
			.on_mistake = on_mistake,
			.context = self},
		.bytes = read_file(wallet, bytes_max)};

	/* The evaluator has only final blocks, and a row depends on the last.
	 */
	wallet->wait = PERCH_FINAL;
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	import_catch_up(self);
}

int import_close(struct import *self, int code)
{
	struct wallet *wallet = self->wallet;
	size_t mistakes = self->sheet.mistakes;

	if (wallet->json) {
		struct json json = wallet_json();

		json_text(&json, "event", "summary");
		json_number(&json, "mistakes", (int64_t)mistakes);
		json_number(&json, "existing", (int64_t)self->existing);
		json_number(&json, "planned", (int64_t)self->planned);
		json_number(&json, "imported", (int64_t)self->imported);
		if (self->changed > 0)
			json_number(&json, "changed", (int64_t)self->changed);
		wallet_json_print(&json);
	} else if (mistakes > 0) {
		printf(wallet_localize(
			       wallet, "Mistakes: %zu. Nothing was sent.\n"),
			mistakes);
	} else if (self->changed > 0) {
		printf(wallet_localize(wallet,
			       "New rows: %zu. Changed: %zu. On the "
			       "ledger already: %zu. Imported: %zu.\n"),
			self->planned - self->changed, self->changed,
			self->existing, self->imported);
	} else if (wallet->is_dry_run) {
		printf(wallet_localize(wallet,
			       "New rows: %zu. On the ledger already: "
			       "%zu. Nothing was sent.\n"),
			self->planned, self->existing);
	} else {
		printf(wallet_localize(wallet, "New rows imported: %zu of %zu. "
					       "On the ledger already: %zu.\n"),
			self->imported, self->planned, self->existing);
	}
	return wallet_close(wallet,
		code == EXIT_GRANTED && mistakes > 0 ? EXIT_REFUSED : code);
}
