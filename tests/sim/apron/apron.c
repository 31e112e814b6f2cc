/* sim/apron/apron.c -- draws and looks up the parts of the world. */
#include "apron.h"

time_ms apron_draw(struct apron *apron, time_ms low, time_ms high)
{
	return low + (time_ms)random_below(
			     &apron->random, (uint64_t)(high - low + 1));
}

time_ms apron_later(struct apron *apron, time_ms low, time_ms high)
{
	return apron->now +
	       apron_draw(apron, low * SECOND_MS, high * SECOND_MS) /
		       apron->haste;
}

time_ms apron_some_time_later(struct apron *apron)
{
	return apron_chance(apron, 70) ? apron_later(apron, 2, 45)
				       : apron_later(apron, 45, 240);
}

bool apron_chance(struct apron *apron, unsigned percent)
{
	return random_chance(&apron->random, 10 * percent);
}

struct apron_pad *apron_any_pad(struct apron *apron, struct apron_port *port)
{
	if (port == NULL)
		port = &apron->ports[apron_draw(apron, 0, APRON_PORTS - 1)];
	return &port->pads[apron_draw(apron, 0, (time_ms)port->pad_count - 1)];
}

struct apron_port *apron_port_named(struct apron *apron, struct view name)
{
	for (size_t i = 0; i < APRON_PORTS; i++) {
		if (view_equal(name, view_text(apron->ports[i].name)))
			return &apron->ports[i];
	}
	return NULL;
}

/* Pads are A, B, C, D. */
struct apron_pad *apron_pad_named(
	struct apron *apron, struct view port, struct view pad)
{
	struct apron_port *named = apron_port_named(apron, port);

	if (named == NULL || pad.size == 0)
		return NULL;
	return &named->pads[pad.data[0] - 'A'];
}

const char *apron_pad_name(const struct apron_pad *pad)
{
	static const char *const names[STATION_PADS_MAX] = {"A", "B", "C", "D"};

	return names[pad->index];
}

/* A name ends with the number of its aircraft. */
struct apron_aircraft *apron_aircraft_named(
	struct apron *apron, struct view name)
{
	if (name.size == 0)
		return NULL;

	size_t index = (size_t)(name.data[name.size - 1] - '1');
	return index < APRON_AIRCRAFT &&
			       view_equal(name,
				       view_text(apron->aircraft[index].name))
		       ? &apron->aircraft[index]
		       : NULL;
}

struct apron_aircraft *apron_ordered(
	struct apron *apron, const struct apron_pad *pad)
{
	const struct station_order *order = &pad->device->order;

	return apron->now < order->until
		       ? apron_aircraft_named(apron, view_text(order->aircraft))
		       : NULL;
}

bool apron_is_in_air(const struct apron_aircraft *aircraft)
{
	return aircraft->phase >= PHASE_CRUISING;
}

void apron_invite_trouble(
	struct apron *apron, struct apron_pad *pad, unsigned percent)
{
	if (apron->trouble_pad != NULL || !apron_chance(apron, percent))
		return;
	apron->trouble_pad = pad;
	apron->trouble_at =
		apron->now +
		apron_draw(apron, 1, apron_chance(apron, 70) ? 4000 : 25000);
}
