/* drivers/mavlink/pad_settings.c -- see pad_settings.h.
 */
#include "pad_settings.h"

#include "service/log.h"
#include "text/number.h"

/* Warn if one position can fit this pad and one of the set `others`. */
static void check_distance(const struct fleet *fleet,
	const struct driver_setup *setup, size_t pad, unsigned others)
{
	for (size_t i = 0; i < setup->pad_count; i++) {
		double distance = position_distance(
			fleet->pads[i].position, fleet->pads[pad].position);

		if ((others >> i & 1) != 0 && fleet->pads[i].has_position &&
			distance <= 2 * fleet->radius)
			log_warn("mavlink",
				"pads %s and %s are %.1f m apart, so reported "
				"positions cannot distinguish them: neither "
				"pad counts as empty while an aircraft stands "
				"within %g m of both. If your aircraft land "
				"and report their positions accurately enough, "
				"set mavlink-radius to less than half the "
				"distance between the pads",
				setup->pads[i], setup->pads[pad], distance,
				fleet->radius);
	}
}

static double read_radius(const struct options *options)
{
	double radius;

	if (!number_parse(&radius, options_text(options, "mavlink-radius")) ||
		radius <= 0 || radius > 1000)
		options_refuse(options, "mavlink-radius",
			"expected a distance in metres, above 0 and up to "
			"1000");
	return radius;
}

static void log_position(const struct driver_setup *setup, size_t pad)
{
	struct position at = setup->positions[pad];

	if (position_is_valid(at))
		log_info("mavlink", "pad %s is at %.7f,%.7f", setup->pads[pad],
			at.latitude / 1e7, at.longitude / 1e7);
	else if (!setup->lacks_ledger)
		log_warn("mavlink",
			"pad %s has no position, so only clearances show which "
			"aircraft is on the pad, and no mission can use it. "
			"The port's owner must run: perch-wallet set-pad "
			"--port %s --pad %s --at LAT,LON --elevation METRES",
			setup->pads[pad], setup->port, setup->pads[pad]);
}

void pad_settings_read(struct fleet *fleet, const struct driver_setup *setup)
{
	unsigned unchanged = 0;

	fleet->radius = read_radius(setup->options);
	for (size_t i = 0; i < setup->pad_count; i++) {
		if (i < fleet->pad_count &&
			position_equals(
				fleet->pads[i].position, setup->positions[i]))
			unchanged |= 1u << i;
		else
			fleet_move_pad(fleet, i, setup->positions[i]);
	}
	fleet_grow(fleet, setup->pad_count);

	/* Each pair of pads gets one warning. */
	for (size_t i = 0; i < setup->pad_count; i++) {
		if ((unchanged >> i & 1) != 0)
			continue;
		log_position(setup, i);
		if (fleet->pads[i].has_position)
			check_distance(
				fleet, setup, i, unchanged | ((1u << i) - 1));
	}
}
