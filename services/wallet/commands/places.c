/* wallet/commands/places.c -- `places`: list where an aircraft can land. */
#include "service/output.h"
#include "wallet/ledger/diversion.h"

static void print_advice(
	const struct wallet *wallet, const struct place_list *list)
{
	const struct landing_place *best = list->best;

	if (best == NULL) {
		output_line(
			"%s", wallet_localize(wallet,
				      "No go-around is recommended now. If the "
				      "aircraft must land, call the port, or "
				      "see `perch-wallet emergency --help`."));
		return;
	}

	output_line("%s", wallet_localize(wallet, "To take the best place:"));
	diversion_print_command(wallet, list, best);
}

static int run_command(struct wallet *wallet)
{
	static struct place_list list;
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	wallet_open(wallet, NEED_NODES | NEED_EVALUATOR | NEED_KEY);
	int code = diversion_list(wallet, &list, &id, NULL);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	if (wallet->json) {
		struct json json = wallet_json();

		places_put_json(&json, &list);
		wallet_json_print(&json);
	} else {
		diversion_print_list(wallet, &list);
		print_advice(wallet, &list);
	}
	return wallet_close(wallet, code);
}

const struct command command_places = {
	.name = "places",
	.group = GROUP_FLY,
	.summary = "list the places to which a flight can divert",
	.doc = "List the places where an aircraft in the air can land: each "
	       "pad of its destination, its alternate, its port of departure, "
	       "and the nearest ports. For each place, the list shows the "
	       "distance from the destination, the first free slot and its "
	       "price, or the reason why the place is not free. ID is the id "
	       "of the flight's take-off or landing. Nothing is sent: to "
	       "divert to a place, use `go-around --to` or `emergency`. This "
	       "needs the evaluator, whose response is not verified with a "
	       "proof. The operator or the destination's port can run this "
	       "command; a device needs only the role `fly`.",
	.words = "ID",
	.examples = "  perch-wallet places 5f0c...",
	.run = run_command,
};
