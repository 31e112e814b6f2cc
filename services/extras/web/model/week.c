/* web/model/week.c -- see week.h. The contract's own queries compute all of it.
 */
#include "week.h"

#include "client/convert.h"
#include "monitor/describe.h"

enum { PRICE_TRIES_MAX = 4 }; /* further starts that are priced in one hour */

struct pad_calendar {
	const struct state *state;
	const struct price_question *slot;
	const struct record_pad *pad;
	const struct pad_week *open;
	size_t passed; /* open times that are over */
};

/* True if the policy and the closures leave this minute open. The minutes must
 * be asked for in order of time. */
static bool is_open(struct pad_calendar *calendar, time_ms minute)
{
	const struct pad_week *open = calendar->open;
	const struct record_pad *pad = calendar->pad;
	uint64_t at = (uint64_t)minute;

	for (size_t i = 0; i < pad->closures_count; i++) {
		if (pad->closures[i].from < at + LOCAL_MINUTE_MS &&
			at < pad->closures[i].until)
			return false;
	}

	while (calendar->passed < open->times_count &&
		open->times[calendar->passed].until <= at)
		calendar->passed++;
	return pad->open && calendar->passed < open->times_count &&
	       open->times[calendar->passed].from <= at;
}

/* Add the open times of an hour. Return its first open minute, or its end. */
static time_ms put_open(
	struct json *json, struct pad_calendar *calendar, struct period hour)
{
	time_ms first = hour.until;

	json_array(json, "open");
	for (time_ms at = hour.from; at < hour.until; at += LOCAL_MINUTE_MS) {
		time_ms from = at;

		while (at < hour.until && is_open(calendar, at))
			at += LOCAL_MINUTE_MS;
		if (at == from)
			continue;

		first = earlier_of(first, from);
		json_object(json, NULL);
		json_number(json, "from", from);
		json_number(json, "until", at);
		json_end(json);
	}
	json_end(json);
	return first;
}

static void move_slot(struct price_question *slot, time_ms start)
{
	slot->window.until += start - slot->window.from;
	slot->window.from = start;
}

/* True if a later start before `until` may have another price. */
static bool price_varies(const struct state *state, struct price_question slot,
	uint64_t amount, time_ms until)
{
	for (int i = 0; i < PRICE_TRIES_MAX; i++) {
		time_ms next = state_price_next_change(state, &slot);
		struct price_sum sum;

		if (next >= until)
			return false;
		move_slot(&slot, next);
		if (!state_price(state, &slot, &sum) || sum.amount != amount)
			break;
	}
	return true;
}

/* Add the price of a slot that begins at the first one of these starts. */
static void put_price(struct json *json, const struct pad_calendar *calendar,
	struct period starts)
{
	struct price_question slot = *calendar->slot;
	struct price_sum sum;

	move_slot(&slot, starts.from);
	if (starts.from == starts.until ||
		!state_price(calendar->state, &slot, &sum)) {
		json_null(json, "price");
		return;
	}

	json_object(json, "price");
	json_number(json, "amount", (int64_t)sum.amount);
	json_view(json, "currency", sum.currency);
	json_bool(json, "varies",
		price_varies(calendar->state, slot, sum.amount, starts.until));
	json_end(json);
}

/* Add the hours of a day, as far as the open times are known. A change of the
 * clock ends an hour. */
static void put_day(
	struct json *json, struct pad_calendar *calendar, struct period day)
{
	const struct local_time *clock =
		state_local_time(calendar->state, calendar->slot->port);
	struct period hour = {day.from, day.from};

	json_object(json, NULL);
	json_number(json, "from", day.from);
	json_number(json, "until", day.until);

	json_array(json, "hours");
	for (; hour.from < day.until; hour.from = hour.until) {
		hour.until = earlier_of(local_hour(clock, hour.from).until,
			earlier_of(local_next_change(clock, hour.from),
				day.until));
		if (hour.until > (time_ms)calendar->open->until)
			break;

		json_object(json, NULL);
		json_number(json, "from", hour.from);
		json_number(json, "until", hour.until);
		time_ms first = put_open(json, calendar, hour);
		put_price(json, calendar, (struct period){first, hour.until});
		json_end(json);
	}
	json_end(json);
	json_end(json);
}

void put_week(struct json *json, const char *name, const struct state *state,
	const struct price_question *slot)
{
	static struct policy_record record;
	static struct perch_policy policy;
	static struct week week;
	struct record_port port;

	state_port_at(state, slot->port, &port);
	state_policy_at(state, slot->port, &record);
	policy_record_export(&policy, &record);
	state_week(state, slot->port, slot->window.from, &week);

	/* A pad without hours or rules of its own has the last entry. */
	struct pad_calendar calendar = {
		state, slot, &port.pads[slot->pad], week.pads};
	while (calendar.open->pad.size > 0 &&
		!view_equal(calendar.open->pad, calendar.pad->name))
		calendar.open++;

	json_object(json, name);
	json_object(json, "policy");
	describe_policy(json, &policy);
	json_end(json);
	json_number(json, "lacking_year", (int64_t)week.lacking_year);

	json_array(json, "days");
	for (size_t i = 0; i + 1 < week.days_count; i++)
		put_day(json, &calendar,
			(struct period){(time_ms)week.days[i],
				(time_ms)week.days[i + 1]});
	json_end(json);
	json_end(json);
}
