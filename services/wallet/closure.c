/* wallet/closure.c -- which pads open with their port. */
#include "wallet/closure.h"

#include "contract/policy/local_time.h"
#include "ledger/port_closure.h"

#define NO_END INT64_C(4102444800000) /* as the ledger stores it: 2100 */

static int64_t later_of(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static int64_t round_up_to_second(int64_t time)
{
	return (time + 999) / 1000 * 1000;
}

/* Return one side's immediate closure of a pad, or all zeros. */
static struct perch_closure closure_of(
	const struct perch_pad *pad, bool by_authority, int64_t now)
{
	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];

		if (!one->planned && one->by_authority == by_authority &&
			one->until > now)
			return *one;
	}
	return (struct perch_closure){0};
}

static bool is_closed_with_port(
	const struct perch_port *port, struct perch_closure one, int64_t now)
{
	size_t together = 0;

	if (one.until % 1000 != 0 || one.until == NO_END)
		return false;
	for (size_t i = 0; i < port->pads_count; i++) {
		struct perch_closure other =
			closure_of(&port->pads[i], one.by_authority, now);

		if (other.until == 0 && port->pads[i].open)
			return false;
		if (other.from != one.from)
			continue;
		if (other.until + 1 < one.until)
			return false;
		together++;
	}
	return together > 1;
}

void closure_list_pads(struct closure_pads *out, const struct perch_port *port,
	bool by_authority, int64_t now)
{
	out->count = port->pads_count;
	out->by_authority = by_authority;
	for (size_t i = 0; i < port->pads_count; i++) {
		struct perch_closure one =
			closure_of(&port->pads[i], by_authority, now);

		out->names[i] = port->pads[i].name;
		out->was_never_open[i] = !port->pads[i].open;
		if (is_closed_with_port(port, one, now))
			out->port_until = later_of(out->port_until, one.until);
		else
			out->own_until[i] = one.until;
	}
}

int64_t closure_end_of(
	const struct closure_pads *pads, size_t pad, int64_t until)
{
	int64_t end = until == 0 || until > PORT_CLOSURE_NO_END
			      ? PORT_CLOSURE_NO_END
			      : round_up_to_second(until);
	int64_t earliest = NO_END;

	if (pads->own_until[pad] == 0 || pads->count == 1)
		return end;

	/* Differ from the pads that will open with the port. If there are none,
	 * the earliest end must not look like the port's. */
	for (size_t i = 0; i < pads->count; i++)
		earliest = earlier_of(earliest, pads->own_until[i]);
	end = later_of(end, later_of(pads->port_until, earliest));
	end = round_up_to_second(end);

	/* A later end would revoke a slot that starts at the port's end. */
	if (pads->own_until[pad] < end && end < PORT_CLOSURE_NO_END)
		return end - 1;
	return earlier_of(end + 1, NO_END);
}
