/* wallet/commands/status.c -- `status`: print the outcome of a transaction, or
 * the state of a reservation.
 */
#include "wallet/request_status.h"

#include <inttypes.h>
#include <stdio.h>

static const struct setting own[] = {
	{"wallet", "KEY",
		"public key that signed the transaction (default: the key of "
		"this wallet)"},
	{0},
};

static int print_reservation(struct wallet *wallet, struct perch_reservation *r)
{
	struct request_status request = request_status_find(wallet, r);
	struct json json;

	if (!wallet->json) {
		printf("%s %s\n", wallet_localize(wallet, "reservation:"),
			wallet_state_word(r));
		wallet_print_reservation(wallet, r);
		request_status_print_reason(wallet, &request, r);
		return EXIT_GRANTED;
	}
	json = wallet_json();
	json_hex(&json, "id", view_of(&r->id, sizeof(r->id)));
	json_text(&json, "status", "final");
	json_text(&json, "result", "granted");
	json_text(&json, "code", perch_state_name(r->state));
	json_text(&json, "text", perch_state_name(r->state));
	json_number(&json, "height", (int64_t)r->height);
	json_array(&json, "receipts");
	json_end(&json);
	wallet_json_reservation(&json, "reservation", r);
	request_status_json(&json, &request);
	wallet_json_print(&json);
	return EXIT_GRANTED;
}

static int run_command(struct wallet *wallet)
{
	struct perch_reservation reservation;
	struct perch_key owner = {0};
	struct perch_event event;
	struct perch_id id;
	struct result result;
	bool has_owner = wallet_text(wallet, "wallet") != NULL, found = false;
	int code;

	wallet_open(wallet, NEED_NODES | NEED_EVERY_NODE);
	id = wallet_id(wallet, wallet->options.args[0]);
	if (has_owner)
		owner = wallet_key(wallet, "wallet");
	code = split_check(wallet);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	code = lookup_tx(
		wallet, has_owner ? &owner : NULL, &id, &event, &found);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	result = wallet_result_of(wallet, event.tx_status);
	if (!found && wallet_has_evaluator(wallet)) {
		code = lookup_reservation(wallet, &id, &reservation, &found);
		if (code != EXIT_GRANTED)
			return wallet_close(wallet, code);
		if (found)
			return wallet_close(wallet,
				print_reservation(wallet, &reservation));
	}
	return wallet_close(wallet, wallet_print_result(wallet, &result));
}

const struct command command_status = {
	.name = "status",
	.group = GROUP_ASK,
	.summary = "look up a transaction or a reservation",
	.doc = "Show the outcome of a transaction, or with --evaluator the "
	       "state of a reservation and of its request for a clearance. ID "
	       "is the id of the transaction or the reservation. The exit code "
	       "is 1 if two nodes have different final blocks at one height: "
	       "then no outcome is reliable.",
	.words = "ID",
	.examples = "  perch-wallet status 5f0c...",
	.settings = own,
	.run = run_command,
};
