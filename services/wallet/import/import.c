/* wallet/import/import.c -- see import.h. */
#include "import.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/check.h"
#include "calls/pipeline.h"
#include "service/output.h"
#include "service/progress_line.h"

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

void import_list_ignored(const struct import *self, const struct sheet *sheet)
{
	char text[SHEET_CELL_SIZE];

	for (size_t i = 0; i < SHEET_WIDTH_MAX; i++) {
		if (!sheet->file_columns[i].is_ignored)
			continue;
		sheet_ignored_text(text, sheet, i);
		if (self->wallet->json) {
			struct json json =
				row_json("ignored", sheet->headings_row, text);

			json_text(&json, "column",
				sheet->file_columns[i].heading);
			json_number(&json, "position", (int64_t)i + 1);
			wallet_json_print(&json);
		} else {
			fprintf(stderr,
				wallet_localize(self->wallet,
					"warning for row %zu: %s\n"),
				sheet->headings_row, text);
		}
	}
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
				"the evaluator returned no up-to-date "
				"response; run it again to continue"))));
}

/* ---- transactions ---- */

struct batch_sending {
	struct wallet *wallet;
	struct import_batch *batch;
	bool is_granted[IMPORT_BATCH_MAX];
};

static enum perch_err on_submit(
	void *context, size_t index, struct pipeline_query *out)
{
	const struct batch_sending *self = context;
	struct perch_tx *tx = &self->batch->txs[index];

	wallet_extend_validity(self->wallet, tx);
	return perch_submit(
		self->wallet->client, tx, PERCH_FINAL, &out->request);
}

static bool on_status(
	void *context, size_t index, const struct perch_event *event)
{
	struct batch_sending *self = context;
	const struct perch_tx_status *status = event->tx_status;

	if (event->failure != NULL || status->status != PERCH_FINAL ||
		!status->proved)
		return true;
	call_note_height(&self->wallet->call, status->height);
	self->is_granted[index] = status->has_receipt && status->code == 0 &&
				  tx_find_refused(status) == status->op_count;
	return true;
}

/* The ledger executes a transaction only once. So one without a granted receipt
 * is sent again by itself, which finds and explains its outcome. */
int import_send(struct import *self, struct import_batch *batch,
	int (*report)(void *context, size_t index, const struct result *result),
	void *context)
{
	struct wallet *wallet = self->wallet;
	struct batch_sending sending = {wallet, batch};
	struct result result;
	int code = EXIT_GRANTED;

	progress_line_show(
		wallet_localize(wallet, "importing: %zu of %zu rows"),
		self->imported, self->planned);
	if (batch->count == 1) {
		result = wallet_send(wallet, batch->txs);
		return report(context, 0, &result);
	}

	(void)pipeline_run(wallet_call_within(wallet, wallet->tx_timeout_ms),
		&(struct pipeline){
			batch->count, on_submit, on_status, &sending});
	for (size_t i = 0; i < batch->count; i++) {
		result = (struct result){batch->txs[i].id, PERCH_FINAL};
		if (sending.is_granted[i])
			(void)report(context, i, &result);
	}

	for (size_t i = 0; i < batch->count && code == EXIT_GRANTED; i++) {
		if (sending.is_granted[i])
			continue;
		result = wallet_send_again(wallet, &batch->txs[i]);
		code = report(context, i, &result);
	}
	return code;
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
	if (!wallet->json)
		progress_line_start();
	progress_line_show("%s", wallet_localize(wallet, "checking the rows"));
	/* An older response could lack a row that was just imported. */
	import_require(self, wallet_catch_up(wallet));
}

int import_close(struct import *self, int code)
{
	struct wallet *wallet = self->wallet;
	size_t mistakes = self->sheet.mistakes;

	progress_line_end();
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
