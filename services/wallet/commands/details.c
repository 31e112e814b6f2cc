/* wallet/commands/details.c -- `details`: read or check a reservation's private
 * details.
 *
 * The ledger has the details encrypted for up to 3 readers, and a commitment: a
 * hash of the text and a salt. A reader decrypts them. Anybody else can check
 * the text and salt that a reader shows against the commitment. The wallet
 * reads the encrypted details and the commitment from the verified block that
 * made the reservation.
 */
#include "wallet/lookup.h"

#include <stdio.h>
#include <string.h>

#include <perch/details.h>

#include "service/output.h"

static const struct setting own[] = {
	{"text", "TEXT", "with --salt: verify this text instead of decrypting"},
	{"salt", "HEX", "with --text: salt of that text, 32 hex digits"},
	{0},
};

enum details_result {
	DETAILS_DECRYPTED,
	DETAILS_MATCH,
	DETAILS_MISMATCH,
	DETAILS_UNREADABLE,
	DETAILS_NO_RESERVATION,
	DETAILS_NONE,
	DETAILS_NOT_IN_BLOCK
};

static const struct {
	const char *word, *text;
	int code;
} results[] = {
	[DETAILS_DECRYPTED] = {"opened", N_("these are the details"),
		EXIT_GRANTED},
	[DETAILS_MATCH] = {"fit",
		N_("the text and the salt match the reservation's details"),
		EXIT_GRANTED},
	[DETAILS_MISMATCH] = {"others",
		N_("the text or the salt does not match the reservation's "
		   "details; ask somebody who can decrypt the details for the "
		   "exact values"),
		EXIT_REFUSED},
	[DETAILS_UNREADABLE] = {"sealed",
		N_("the details are not encrypted for this key; use a key that "
		   "was given as --reader"),
		EXIT_REFUSED},
	[DETAILS_NO_RESERVATION] = {"none",
		N_("no such reservation; check the id in `perch-wallet "
		   "history`"),
		EXIT_REFUSED},
	[DETAILS_NONE] = {"none",
		N_("this reservation has no details; it was made without "
		   "--details"),
		EXIT_REFUSED},
	[DETAILS_NOT_IN_BLOCK] = {"none",
		N_("the block that the evaluator reported contains no details "
		   "of this reservation; ask another evaluator"),
		EXIT_REFUSED},
};

/* Find the operation of this block that made the reservation. Return false if
 * there is none. */
static bool find_op(const struct perch_block *block, const struct perch_id *id,
	struct perch_op *op)
{
	struct perch_block_tx tx;
	struct perch_outcome outcome;

	for (size_t i = 0; perch_block_tx_at(block, i, &tx); i++) {
		for (size_t j = 0; perch_block_op_at(block, i, j, op, &outcome);
			j++) {
			if (op->has_commitment && outcome.code == 0 &&
				outcome.has_reservation &&
				memcmp(&outcome.reservation, id, sizeof(*id)) ==
					0)
				return true;
		}
	}
	return false;
}

/* Return the verified block at a height, or NULL if it did not come in time.
 * The block is valid until the next event. */
static const struct perch_block *block_at(
	struct wallet *wallet, uint64_t height, struct perch_event *event)
{
	int64_t until = perch_now() + wallet->timeout_ms;

	if (perch_follow(wallet->client, height, NULL) != PERCH_OK)
		return NULL;
	while (perch_now() < until) {
		perch_next(wallet->client, event, until - perch_now());
		if (event->type == PERCH_EVENT_BLOCK)
			return event->block;
		if (event->type == PERCH_EVENT_WAKE)
			return NULL;
	}
	fprintf(stderr, "%s: %s\n", wallet->program,
		wallet_err_text(wallet, PERCH_ERR_TIMEOUT));
	return NULL;
}

static enum details_result check_details(const struct wallet *wallet,
	const struct perch_op *op, struct perch_details *details)
{
	const char *text = wallet_text(wallet, "text");
	uint8_t seed[32];

	if (text != NULL) {
		snprintf(details->text, sizeof(details->text), "%s", text);
		return strlen(text) <= PERCH_DETAILS_MAX &&
				       perch_details_fit(
					       details, &op->commitment)
			       ? DETAILS_MATCH
			       : DETAILS_MISMATCH;
	}
	wallet_seed(wallet, wallet_text(wallet, "key"), seed);
	enum perch_err err = perch_details_open(seed, op->sealed.data,
		op->sealed.size, &op->commitment, details);
	explicit_bzero(seed, sizeof(seed));
	return err == PERCH_OK            ? DETAILS_DECRYPTED
	       : err == PERCH_ERR_DAMAGED ? DETAILS_MISMATCH
					  : DETAILS_UNREADABLE;
}

static int print_details(const struct wallet *wallet,
	enum details_result result, const struct perch_op *op,
	const struct perch_details *details)
{
	const char *text = wallet_localize(wallet, results[result].text);
	bool is_decrypted = result == DETAILS_DECRYPTED;
	char hex[65];
	struct json json;

	if (!wallet->json) {
		printf("%s\n", text);
		if (is_decrypted)
			output_line("  %s", details->text);
		if (is_decrypted)
			printf("  %s %s\n", wallet_localize(wallet, "salt"),
				perch_hex(hex, details->salt,
					sizeof(details->salt)));
		return results[result].code;
	}
	json = wallet_json();
	json_text(&json, "result",
		results[result].code == EXIT_GRANTED ? "granted" : "refused");
	json_text(&json, "code", results[result].word);
	json_text(&json, "text", text);
	if (op != NULL)
		json_text(&json, "commitment",
			perch_hex(
				hex, &op->commitment, sizeof(op->commitment)));
	if (is_decrypted) {
		json_text(&json, "details", details->text);
		json_text(&json, "salt",
			perch_hex(hex, details->salt, sizeof(details->salt)));
	}
	wallet_json_print(&json);
	return results[result].code;
}

static int run_command(struct wallet *wallet)
{
	struct perch_details details = {.text = ""};
	struct perch_reservation found;
	const struct perch_block *block;
	struct perch_event event;
	struct perch_op op;
	struct perch_id id;
	bool exists;

	const char *text = wallet_text(wallet, "text");
	const char *salt = wallet_text(wallet, "salt");
	id = wallet_id(wallet, wallet->options.args[0]);
	if ((text == NULL) != (salt == NULL) ||
		(salt != NULL && perch_unhex(details.salt, sizeof(details.salt),
					 salt) != PERCH_OK))
		wallet_refuse(wallet, "--text --salt",
			"give both options; the salt has 32 hex digits");
	wallet_open(wallet, NEED_NODES | NEED_EVALUATOR |
				    (text == NULL ? (unsigned)NEED_KEY : 0));
	int code = lookup_reservation(wallet, &id, &found, &exists);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (!exists || !found.has_commitment)
		return wallet_close(wallet,
			print_details(wallet,
				exists ? DETAILS_NONE : DETAILS_NO_RESERVATION,
				NULL, NULL));
	block = block_at(wallet, found.height, &event);
	if (block == NULL)
		return wallet_close(wallet, EXIT_UNKNOWN);
	if (!find_op(block, &id, &op))
		return wallet_close(
			wallet, print_details(wallet, DETAILS_NOT_IN_BLOCK,
					NULL, NULL));
	return wallet_close(wallet,
		print_details(wallet, check_details(wallet, &op, &details), &op,
			&details));
}

const struct command command_details = {
	.name = "details",
	.group = GROUP_ASK,
	.summary = "decrypt or check private details of a reservation",
	.doc = "Decrypt the private details of a reservation. The key of this "
	       "wallet must have been given as --reader when the reservation "
	       "was made. A reader can pass on the text and the salt. Anybody "
	       "can then check with --text and --salt that the text belongs to "
	       "the reservation.",
	.words = "ID",
	.examples = "  perch-wallet details 5f0c... --config haneda.conf\n"
		    "  perch-wallet details 5f0c... --text 'JA01XY, clinic' "
		    "\\\n      --salt 09ab... --config bob.conf",
	.settings = own,
	.run = run_command,
};
