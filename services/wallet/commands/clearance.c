/* wallet/commands/clearance.c -- `clearance`: write a file that proves a
 * clearance without a network.
 *
 * Before writing the file, the wallet checks it like `verify`.
 */
#include "wallet/request_status.h"
#include "wallet/print/clearance_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "gen/vote.h"

enum { AGAIN_MS = 100 };

static const struct setting own[] = {
	{"out", "FILE", "write the clearance to this file"},
	{"qr", "FILE",
		"write the clearance as a QR code: FILE.png or FILE.svg, or "
		"without FILE in the terminal",
		.optional = true},
	{"reservation", NULL,
		"also accept a reservation that has no clearance; the result "
		"permits no take-off or landing"},
	{0},
};

/* A reservation, and the height of the block that proves it: the block with its
 * clearance or, if there is none, with its grant. */
struct clearance_block {
	bool found;
	uint64_t height;
	struct perch_id reservation;
	struct perch_reservation last; /* as its history has it, or all 0 */
};

/* Store the height of this state change if its block is a better proof than the
 * stored one. A clearance is better than a grant or change of the reservation,
 * and a newer block is better than an older one. */
static void consider_transition(struct clearance_block *block,
	const struct perch_transition *transition, bool *is_clearance)
{
	bool clears = transition->cause == PERCH_OP_CLEAR &&
		      transition->to == PERCH_CLEARED;
	bool grants = transition->cause != 0 &&
		      (transition->to == PERCH_HELD ||
			      transition->to == PERCH_CONFIRMED);

	if (!clears && (*is_clearance || !grants))
		return;
	*is_clearance = clears;
	block->found = true;
	block->height = transition->height;
}

static int find_by_history(struct wallet *wallet, struct clearance_block *block)
{
	struct history_reader history = {.reservation = &block->reservation};
	const struct perch_transition *transition;
	bool is_clearance = false;

	wallet_await_evaluator(wallet);
	while ((transition = history_next(wallet, &history)) != NULL) {
		consider_transition(block, transition, &is_clearance);
		block->last = transition->reservation;
	}
	int code = history_check(wallet, &history);
	if (code == EXIT_GRANTED && !block->found && history.since != 1)
		return lookup_print_not_found(wallet, &history);
	return code;
}

/* Switch to the next node, because this one may be behind, or no longer in the
 * network. Return false if the time is up. */
static bool next_node(struct wallet *wallet, size_t *asked, int64_t until)
{
	struct perch_event event;

	if (perch_now() >= until)
		return false;
	++*asked;
	perch_prefer(wallet->client, *asked % wallet->network->node_count);
	perch_next(wallet->client, &event, AGAIN_MS);
	return true;
}

static void find_in_tx_status(
	struct clearance_block *block, const struct perch_tx_status *tx_status)
{
	for (size_t i = 0; i < tx_status->op_count && !block->found; i++) {
		const struct perch_outcome *op = &tx_status->ops[i];

		if (op->code != 0 || !op->has_reservation)
			continue;
		block->found = true;
		block->height = tx_status->height;
		block->reservation = op->reservation;
	}
}

static int find_block(struct wallet *wallet, const struct perch_id *id,
	int64_t until, struct clearance_block *block)
{
	struct perch_event event;
	size_t asked = 0;
	struct perch_tx_status missing = {.id = *id};
	struct result result;
	bool is_tx, is_final;
	int code;

	memset(block, 0, sizeof(*block));
	do {
		is_tx = false;
		code = lookup_tx(wallet, NULL, id, &event, &is_tx);
		if (code != EXIT_GRANTED)
			return code;
		is_final = is_tx && event.tx_status->status == PERCH_FINAL;
	} while (is_tx && !is_final && next_node(wallet, &asked, until));
	if (is_final)
		find_in_tx_status(block, event.tx_status);
	if (is_tx)
		return EXIT_GRANTED;
	missing.since = event.tx_status->since;
	result = wallet_result_of(wallet, &missing);
	if (!wallet_has_evaluator(wallet) && missing.since != 1)
		return wallet_print_result(wallet, &result);
	if (!wallet_has_evaluator(wallet))
		wallet_refuse(wallet, "--evaluator",
			"no transaction of this wallet has this id; to look "
			"for a reservation, give --evaluator");
	block->reservation = *id;
	code = find_by_history(wallet, block);
	if (code == EXIT_GRANTED && !block->found && missing.since != 1)
		return wallet_print_result(wallet, &result);
	return code;
}

/* Print why a block of the ledger, or its certificate, did not come. */
static int print_no_block(struct wallet *wallet, struct perch_event *event)
{
	static const struct perch_failure deleted = {OLD_BLOCKS,
		"the responding nodes have pruned the clearance's block; try "
		"again when a node that keeps more blocks is up"};

	if (event->err == PERCH_ERR_NOT_FOUND) {
		event->err = PERCH_ERR_BEHIND;
		event->failure = &deleted;
	}
	return wallet_print_failure(wallet, event);
}

/* Copy the bytes of a certified block to *out, which the caller frees. Return
 * their size, or 0 and the exit code in *code. */
static size_t ask_block(
	struct wallet *wallet, uint64_t height, uint8_t **out, int *code)
{
	struct perch_event event;
	struct certified certified;
	uint64_t request;

	*code = EXIT_UNKNOWN;
	if (perch_ask_certified(wallet->client, height, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		return 0;
	if (event.type != PERCH_EVENT_CERTIFIED) {
		*code = print_no_block(wallet, &event);
		return 0;
	}

	enum err err = certified_decode(&certified,
		view_of(event.certified->data, event.certified->size));
	CHECK(err == ERR_OK); /* libperch has verified it */
	*out = malloc(certified.block.size);
	CHECK(*out != NULL);
	memcpy(*out, certified.block.data, certified.block.size);
	return certified.block.size;
}

static int make_clearance(struct wallet *wallet,
	const struct clearance_block *block,
	uint8_t clearance[PERCH_CLEARANCE_BYTES_MAX], size_t *size,
	enum perch_err *err)
{
	struct perch_event event;
	uint64_t request;
	uint8_t *block_bytes = NULL;
	int code;
	size_t block_size =
		ask_block(wallet, block->height, &block_bytes, &code);

	if (block_size == 0)
		return code;
	code = EXIT_UNKNOWN;
	if (perch_ask_certificate(wallet->client, block->height, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		goto out;
	if (event.type != PERCH_EVENT_CERTIFICATE) {
		code = print_no_block(wallet, &event);
		goto out;
	}
	*err = perch_clearance_make(block_bytes, block_size,
		&block->reservation, event.certificate->bytes,
		event.certificate->size, clearance, size);
	code = EXIT_GRANTED;
out:
	free(block_bytes);
	return code;
}

/* Return what --qr says: NULL if it is not given, "" for the terminal, or the
 * name of a picture. */
static const char *read_qr(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "qr");

	if (text == NULL || strcmp(text, "1") == 0)
		return text == NULL ? NULL : "";
	if (qr_format(text) == QR_NO_PICTURE)
		wallet_refuse(wallet, "--qr",
			"the file name must end with .png or .svg");
	return text;
}

static int output_clearance(
	struct wallet *wallet, const uint8_t *clearance, size_t size)
{
	const char *path = wallet_text(wallet, "out"), *qr = read_qr(wallet);
	struct perch_expected anything = {
		.reservation_will_do =
			options_flag(&wallet->options, "reservation"),
	};
	struct perch_clearance content;
	const char *picture = NULL;
	int code = EXIT_GRANTED;
	enum perch_verdict verdict = perch_clearance_check(
		wallet->network, clearance, size, &anything, &content);

	/* The file was checked as if no clearance had begun yet (time 0), so
	 * that an old one passes. The result for a good file is EARLY. */
	if (verdict != PERCH_VERDICT_EARLY)
		return clearance_print(wallet, verdict, NULL, NULL, NULL);
	if (path != NULL && !clearance_save(wallet, path, clearance, size))
		return EXIT_USAGE;
	/* The file is saved, even if the code is too large to show. */
	if (qr != NULL) {
		picture = qr[0] == '\0' ? NULL : qr;
		code = qr_output(wallet, picture, clearance, size);
	}
	if (code != EXIT_GRANTED && path == NULL)
		return code;
	/* An old clearance is written, too, but not called valid. */
	clearance_print(wallet,
		content.until <= perch_now() ? PERCH_VERDICT_EXPIRED
					     : PERCH_VERDICT_VALID,
		&content, path, code == EXIT_GRANTED ? picture : NULL);
	return code;
}

static int run_command(struct wallet *wallet)
{
	uint8_t clearance[PERCH_CLEARANCE_BYTES_MAX];
	enum perch_err err = PERCH_OK;
	struct clearance_block block;
	struct perch_id id;
	size_t size = 0;
	int64_t until;
	int code;

	id = wallet_id(wallet, wallet->options.args[0]);
	if (read_qr(wallet) == NULL && wallet_text(wallet, "out") == NULL)
		wallet_refuse(wallet, "--out",
			"missing; give --out FILE for a file, or --qr for a QR "
			"code");

	wallet_open(wallet, NEED_NODES);
	until = perch_now() + wallet->timeout_ms;
	code = find_block(wallet, &id, until, &block);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	if (!wallet->json)
		request_status_print(wallet, &block.last);
	if (!block.found)
		return wallet_close(wallet,
			clearance_print(wallet, PERCH_VERDICT_NOT_GRANTED, NULL,
				NULL, NULL));

	code = make_clearance(wallet, &block, clearance, &size, &err);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (err == PERCH_ERR_NOT_FOUND)
		return wallet_close(wallet,
			clearance_print(wallet, PERCH_VERDICT_NOT_GRANTED, NULL,
				NULL, NULL));

	if (err == PERCH_ERR_LENGTH)
		return wallet_close(wallet,
			wallet_print_error(wallet, EXIT_REFUSED,
				perch_err_name(err),
				wallet_localize(wallet,
					"the reservation's transaction is too "
					"large for a clearance file. The "
					"port's controller can still clear the "
					"movement; for a file, reserve with "
					"fewer operations in one "
					"transaction")));
	if (err != PERCH_OK) {
		fprintf(stderr, "%s: %s\n", wallet->program,
			wallet_err_text(wallet, err));
		return wallet_close(wallet, EXIT_UNKNOWN);
	}

	return wallet_close(wallet, output_clearance(wallet, clearance, size));
}

const struct command command_clearance = {
	.name = "clearance",
	.group = GROUP_FLY,
	.summary = "save a clearance as a file or a QR code",
	.doc = "Save a clearance as a file of at most 2,953 bytes, or as a QR "
	       "code. `perch-wallet verify` checks the file, or the text that "
	       "a phone reads from the code, offline. ID is the id of the "
	       "reservation, or of a transaction of this wallet for which you "
	       "want a proof.",
	.words = "ID",
	.examples = "  perch-wallet clearance 5f0c... --out landing.clearance\n"
		    "  perch-wallet clearance 5f0c... --qr landing.png",
	.settings = own,
	.run = run_command,
};
