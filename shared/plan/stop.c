/* plan/stop.c -- see stop.h. */
#include "plan/stop.h"

#include "contract/contract.h"

/* A night is a long stop that includes midnight, or begins before this time. */
#define SMALL_HOURS_MS (3 * LOCAL_HOUR_MS)

bool stop_is_on_pad(const struct perch_reservation *landing)
{
	return landing->state == PERCH_OCCUPIED ||
	       landing->state == PERCH_OVERSTAY ||
	       (landing->flags & PERCH_ON_PAD) != 0;
}

bool stop_is_vacated(const struct perch_reservation *landing)
{
	return landing->state == PERCH_CONTINGENT &&
	       (landing->flags & (PERCH_UNIDENTIFIED | PERCH_ON_PAD)) ==
		       PERCH_UNIDENTIFIED;
}

enum stop_limit stop_limit_of(
	const struct perch_reservation *landing, time_ms end, time_ms now)
{
	bool is_on_pad = stop_is_on_pad(landing);

	if (is_on_pad && landing->until > end + WINDOW_MS_MAX)
		return STOP_PARKED;
	if (end - landing->start > WINDOW_MS_MAX)
		return STOP_LONG;
	if (is_on_pad)
		return landing->state == PERCH_OCCUPIED ? STOP_UNLIMITED
							: STOP_IRREGULAR;
	if (landing->state > PERCH_CONFIRMED ||
		((landing->flags & PERCH_AIRBORNE) != 0 &&
			end > now + OVERDUE_MS))
		return STOP_AIRBORNE;
	return STOP_UNLIMITED;
}

static time_ms local_of(const struct local_time *clock, time_ms at)
{
	return at + local_offset_minutes(clock, at) * LOCAL_MINUTE_MS;
}

bool stop_is_night(
	const struct local_time *clock, time_ms lands, time_ms leaves)
{
	time_ms landed = local_of(clock, lands), left = local_of(clock, leaves);

	return leaves - lands >= PLAN_NIGHT_MS_MIN &&
	       (landed / LOCAL_DAY_MS != left / LOCAL_DAY_MS ||
		       landed % LOCAL_DAY_MS < SMALL_HOURS_MS);
}

time_ms stop_end(const struct perch_port *port, time_ms start)
{
	return start - port->before - port->after;
}

/* A flight is booked with one length for both halves, or with the ports' own.
 */
time_ms stop_assumed_length(time_ms take_off_ms, time_ms port_duration_ms)
{
	return take_off_ms > port_duration_ms ? take_off_ms : port_duration_ms;
}

enum perch_err stop_write(struct perch_tx *tx,
	const struct perch_reservation *landing, time_ms end, time_ms now)
{
	bool is_longer = end > landing->end;

	if (end == landing->end || end <= now ||
		(is_longer &&
			stop_limit_of(landing, end, now) != STOP_UNLIMITED))
		return PERCH_OK;
	if (is_longer && landing->state != PERCH_HELD)
		return perch_tx_extend(tx, &landing->id, end, 0, NULL);
	return perch_tx_amend(
		tx, &(struct perch_amend){&landing->id, landing->version,
			    landing->pad, landing->start, end});
}
