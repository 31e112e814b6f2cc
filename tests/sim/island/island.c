/* sim/island/island.c -- the map of the island. */
#include "island.h"

#include <string.h>

#include "sim/apron/flyer.h"
#include "sim/apron/story.h"

enum { NEAR_M = 12, PADS_APART_M = 40, FIELD_M = 120 };

static const struct spot ports[APRON_PORTS] = {{0, 0}, {600, 0}, {300, 700}};

struct spot island_pad_spot(const struct apron_pad *pad)
{
	struct spot spot = ports[pad->port->index];

	spot.east += PADS_APART_M * (double)pad->index;
	return spot;
}

struct spot island_field_near(
	const struct island_aircraft *aircraft, struct spot spot)
{
	struct spot best = ports[0];

	for (size_t i = 1; i < APRON_PORTS; i++) {
		if (spot_distance(spot, ports[i]) < spot_distance(spot, best))
			best = ports[i];
	}
	return (struct spot){best.north + 10 * (double)aircraft->twin->index,
		best.east - FIELD_M};
}

struct apron_pad *island_pad_near(struct island *island, struct spot spot)
{
	for (size_t i = 0; i < APRON_PORTS; i++) {
		struct apron_port *port = &island->apron.ports[i];

		for (size_t k = 0; k < port->pad_count; k++) {
			if (spot_distance(spot,
				    island_pad_spot(&port->pads[k])) < NEAR_M)
				return &port->pads[k];
		}
	}
	return NULL;
}

struct apron_pad *island_pad_at(struct island *island, struct spot spot)
{
	struct apron_pad *pad = island_pad_near(island, spot);

	return pad != NULL && spot_distance(spot, island_pad_spot(pad)) <
				       ISLAND_PAD_M
		       ? pad
		       : NULL;
}

struct apron_pad *island_pad_taken(
	struct island *island, const struct craft *craft, struct spot estimate)
{
	struct apron_pad *pad =
		island_pad_near(island, spot_add(estimate, -1, craft->error));

	return pad != NULL || spot_length(craft->error) == 0
		       ? pad
		       : island_pad_near(island, estimate);
}

struct apron_pad *island_pad_reported(
	struct island *island, const struct craft *craft)
{
	struct spot estimate = craft_estimate(craft);
	struct apron_pad *pad = island_pad_near(island, estimate);

	return pad != NULL && spot_distance(estimate, island_pad_spot(pad)) <
				       ISLAND_RADIUS_M
		       ? pad
		       : NULL;
}

struct apron_pad *island_pad_in(struct island *island, const char *text)
{
	for (size_t i = 0; i < island->site_count; i++) {
		const struct site *site = &island->sites[i];

		if (strstr(text, site->name) != NULL)
			return apron_pad_named(&island->apron,
				view_text(site->port), view_text(site->pad));
	}
	return NULL;
}

const struct apron_booking *island_landing(
	const struct island *island, const struct island_aircraft *aircraft)
{
	for (size_t i = 0; i < island->apron.booking_count; i++) {
		const struct apron_booking *booking =
			&island->apron.bookings[i];

		if (booking->aircraft == aircraft->twin &&
			(booking->flags & RECORD_AIRBORNE) != 0)
			return booking;
	}
	return NULL;
}

void island_carry(
	struct island *island, struct island_aircraft *aircraft, struct spot to)
{
	struct apron *apron = &island->apron;
	struct apron_aircraft *twin = aircraft->twin;
	struct apron_pad *pad = island_pad_at(island, to);

	if (twin->pad != NULL) {
		story_add(apron, twin->pad, twin, "%s is carried off the pad",
			twin->name);
		island->needs_report[island_pad_number(twin->pad)] = true;
		aircraft->carried_from = twin->pad;
		aircraft->vacated_at = 0;
		flyer_move(apron, twin, twin->pad, false, false);
	}
	if (pad != NULL) {
		story_add(apron, pad, twin, "%s is carried onto the pad",
			twin->name);
		if (aircraft->carried_from == pad)
			aircraft->carried_from = NULL;
		flyer_move(apron, twin, pad, true, false);
	}
	aircraft->craft.place = to;
	aircraft->craft.home = craft_estimate(&aircraft->craft);
}

void island_invite_mishap(struct island *island,
	struct island_aircraft *aircraft, unsigned percent)
{
	if (!apron_chance(&island->apron, percent))
		return;
	island->invited = aircraft;
	island->mishap_at = apron_later(&island->apron, 1, 8);
}
