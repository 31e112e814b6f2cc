/* wallet/print/place.c -- print a place to land. */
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
	if (readiness_is_fault(state))
		output_line(wallet_localize(
				    wallet, "    the port is NOT ready: %s"),
			wallet_localize(wallet, readiness_text(state)));
	else if (state == READINESS_UNKNOWN)
		output_line("    %s",
			wallet_localize(wallet,
				"it is not known whether the port is ready"));
}

void diversion_print(const struct wallet *wallet, const struct place_list *list,
	const struct landing_place *place)
{
	const struct place_port *port = place->port;
	char distance[32] = "", when[64], text[PLAN_TEXT_SIZE];

	if (place->distance_m >= 1000)
		snprintf(distance, sizeof(distance), ", %.1f km",
			(double)place->distance_m / 1000);
	else if (place->distance_m > 0)
		snprintf(distance, sizeof(distance), ", %" PRId64 " m",
			place->distance_m);
	output_line("%s/%s (%s%s)", port->name, place->pad,
		wallet_localize(wallet, kinds[place->kind]), distance);

	if (position_is_valid(place->position))
		output_line(
			wallet_localize(wallet,
				"    is at %.7f,%.7f, %.1f m above sea level"),
			place->position.latitude / 1e7,
			place->position.longitude / 1e7, place->elevation_m);
	if (place->status == PLACE_FREE)
		output_line(wallet_localize(wallet, "    has a slot from %s"),
			wallet_format_time(when, place->start));
	if (place->price.price + place->price.hourly > 0)
		output_line(
			wallet_localize(wallet, "    costs %llu %s more, and "
						"%llu for an hour of overstay"),
			(unsigned long long)place->price.price,
			place->price.currency,
			(unsigned long long)place->price.hourly);
	if (place_remark_text(text, list, place)[0] != '\0')
		output_line("    %s", text);
	if (place->closed_until != 0)
		output_line(wallet_localize(wallet, "    is closed until %s"),
			wallet_format_time(when, place->closed_until));
	print_readiness(wallet, port->readiness);
}

/* Name the other closed pads for which `shown` stands: those that are also
 * blocked, or those that are not. */
static void print_closed_pads(const struct wallet *wallet,
	const struct place_list *list, const struct landing_place *shown,
	bool is_blocked)
{
	char pads[PLACES_MAX * (PLAN_NAME_SIZE + 2)];
	size_t used = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct landing_place *place = list->places[i];

		if (place != shown && place->port == shown->port &&
			place_is_closed(place) &&
			place->is_blocked == is_blocked)
			used += (size_t)snprintf(pads + used,
				sizeof(pads) - used, "%s%s",
				used > 0 ? ", " : "", place->pad);
	}
	if (used > 0)
		output_line(wallet_localize(wallet,
				    is_blocked ? N_("    closed and blocked, "
						    "even for an emergency: %s")
					       : N_("    also closed: %s")),
			pads);
}

void diversion_print_list(
	const struct wallet *wallet, const struct place_list *list)
{
	const struct landing_place *rows[PLACES_MAX];
	size_t count = places_arrange(rows, list);

	for (size_t i = 0; i < count; i++) {
		diversion_print(wallet, list, rows[i]);
		if (!place_is_closed(rows[i]))
			continue;
		print_closed_pads(wallet, list, rows[i], false);
		print_closed_pads(wallet, list, rows[i], true);
	}
}

void diversion_print_command(const struct wallet *wallet,
	const struct place_list *list, const struct landing_place *place)
{
	char id[2 * ID_SIZE + 1], limits[96] = "";

	if (place->price.currency[0] != '\0')
		snprintf(limits, sizeof(limits),
			" --max-price %" PRIu64 "%s --max-hourly %" PRIu64,
			place->price.price, place->price.currency,
			place->price.hourly);
	output_line("  perch-wallet go-around %s --to %s/%s%s",
		perch_hex(id, &list->question.landing.id, ID_SIZE),
		place->port->name, place->pad,
		wallet_with_settings(wallet, limits));
}
