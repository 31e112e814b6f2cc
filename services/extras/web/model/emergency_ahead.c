/* web/model/emergency_ahead.c -- see emergency_ahead.h. */
#include "emergency_ahead.h"

#include "base/check.h"
#include "contract/contract.h"
#include "contract/emergency_priority.h"
#include "contract/flags.h"
#include "contract/readiness/lease_book.h"

/* The other aircraft may stay on the pad after its window. So a landing that is
 * due within this time after that window gets the warning, too. */
enum { STAY_MS = 60 * 60 * 1000 };

static bool has_flag(const struct record_reservation *record, unsigned flag)
{
	return (record->flags & flag) != 0;
}

static size_t pad_index(const struct record_port *port, struct view name)
{
	size_t at = 0;

	while (at < port->pads_count && !view_equal(port->pads[at].name, name))
		at++;
	CHECK(at < port->pads_count);
	return at;
}

/* `other` is in the pad group of `landing`. */
static bool is_in_way(const struct state *state,
	const struct record_reservation *other,
	const struct record_reservation *landing)
{
	if (key_equal(&other->operator_key, &landing->operator_key) &&
		view_equal(other->aircraft, landing->aircraft))
		return false;

	/* An emergency ends with its landing, but the aircraft stays. */
	if (other->state == RESERVATION_CONTINGENT &&
		has_flag(other, RECORD_ON_PAD) &&
		view_equal(other->pad, landing->pad))
		return true;
	if (!has_flag(other, RECORD_EMERGENCY))
		return false;
	if (other->state == RESERVATION_CLEARED)
		return true;

	/* Of two waiting emergencies with priority, neither goes first. */
	return emergency_has_priority(state, &other->id) &&
	       !emergency_has_priority(state, &landing->id);
}

bool emergency_ahead_find(const struct state *state, const struct id *leg,
	time_ms now, struct emergency_ahead *out)
{
	struct record_reservation landing, other;
	struct record_port port;
	size_t at;

	if (!flight_landing_record(state, leg, &landing))
		return false;
	CHECK(state_port_find(state, landing.port, &at));
	state_port_at(state, at, &port);

	/* An emergency's window begins at once, or some milliseconds later. */
	size_t pad = pad_index(&port, landing.pad);
	time_ms begun = state_time(state) + WINDOW_MS_MIN;
	time_ms until = 0;
	bool has_landed = false;
	for (uint64_t cursor = 0;
		state_group_next(state, at, pad, 0, &cursor, &other) &&
		(time_ms)other.start <= begun;) {
		if (!is_in_way(state, &other, &landing))
			continue;
		has_landed |= has_flag(&other, RECORD_ON_PAD) &&
			      view_equal(other.pad, landing.pad);
		if (until < (time_ms)other.end)
			until = (time_ms)other.end;
	}
	if (until == 0)
		return false;

	/* A request to land makes a landing due, whatever its window. */
	time_ms due = landing.asked != 0 ? now : (time_ms)landing.start;
	time_ms wait_ms = due - (until > now ? until : now);
	if (wait_ms > STAY_MS)
		return false;
	*out = (struct emergency_ahead){landing.pad, has_landed, wait_ms <= 0};
	return true;
}
