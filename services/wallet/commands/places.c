/* wallet/commands/places.c -- `places`: list where an aircraft can land. */
#include <inttypes.h>
#include <stdio.h>

#include "service/output.h"
#include "wallet/ledger/diversion.h"

static const char *const kinds[] = {
	[PLACE_SAME_PAD] = N_("the landing's pad"),
	[PLACE_SAME_PORT] = N_("same port"),
	[PLACE_ALTERNATE] = N_("the alternate"),
	[PLACE_BACK] = N_("port of departure"),
	[PLACE_NEARBY] = N_("nearby port"),
};

static void print_readiness(
	const struct wallet *wallet, enum readiness_state state)
{
	if (readiness_grounds(state))
		output_line(wallet_localize(
				    wallet, "    the port is NOT ready: %s"),
			wallet_localize(wallet, readiness_text(state)));
	else if (state == READINESS_UNKNOWN)
		output_line("    %s",
			wallet_localize(wallet,
				"it is not known whether the port is ready"));
}

static void print_place(const struct wallet *wallet,
	const struct place_list *list, const struct landing_place *place)
{
	const struct place_port *port = place->port;
	char distance[32] = "", when[64], text[PLAN_TEXT_SIZE];

	if (port->distance_m > 0)
		snprintf(distance, sizeof(distance), ", %.1f km",
			(double)port->distance_m / 1000);
	output_line("%s/%s (%s%s)", port->name, place->pad,
		wallet_localize(wallet, kinds[place->kind]), distance);

	if (place->status == PLACE_FREE)
		output_line(wallet_localize(wallet, "    has a slot from %s"),
			wallet_format_time(when, place->start));
	if (place->price.price + place->price.hourly > 0)
		output_line(wallet_localize(wallet, "    costs %llu %s more, and %llu for an hour of overstay"), (unsigned long long)place->price.price, place->price.currency, (unsigned long long)place->price.hourly);
	if (place_remark_text(text, list, place)[0] != '\0')
		output_line("    %s", text);
	print_readiness(wallet, port->readiness);
}

static void print_advice(
	const struct wallet *wallet, const struct place_list *list)
{
	const struct landing_place *best = list->best;
	char id[2 * ID_SIZE + 1], limits[96] = "";

	if (best == NULL) {
		output_line("%s", wallet_localize(wallet,
					  "No place can be recommended. Call "
					  "the port, or see "
					  "`perch-wallet emergency --help`."));
		return;
	}

	if (best->price.currency[0] != '\0')
		snprintf(limits, sizeof(limits),
			" --max-price %" PRIu64 "%s --max-hourly %" PRIu64,
			best->price.price, best->price.currency,
			best->price.hourly);
	output_line("%s", wallet_localize(wallet, "To take the best place:"));
	output_line("  perch-wallet go-around %s --to %s/%s%s",
		perch_hex(id, &list->question.landing.id, ID_SIZE),
		best->port->name, best->pad, limits);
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
		for (size_t i = 0; i < list.count; i++)
			print_place(wallet, &list, list.places[i]);
		print_advice(wallet, &list);
	}
	return wallet_close(wallet, code);
}

const struct command command_places = {
	.name = "places",
	.group = GROUP_FLY,
	.summary = "list the places to which a flight can divert",
	.doc = "List the places where an aircraft in the air can land: each "
	       "pad "
	       "of its destination, its alternate, its port of departure, and "
	       "the nearest ports. Each has its distance from the destination, "
	       "its first slot and its price, or the reason why it is not "
	       "free. ID is either half of the flight. Nothing is sent: take a "
	       "place with `go-around --to`, or name it in `emergency`. This "
	       "needs the evaluator, and the answer has no proof. The operator "
	       "or the destination's port can ask; the role `fly` suffices.",
	.words = "ID",
	.examples = "  perch-wallet places 5f0c... --config alice.conf",
	.run = run_command,
};
