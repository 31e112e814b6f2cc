/* wallet/stops.c -- find an aircraft's stops before and after a flight. */
#include "stops.h"

#include <string.h>

#include "clock/clock.h"
#include "company.h"
#include "lookup.h"

#define DAY_MS INT64_C(86400000)

enum {
	PROBE_MS = 3000,
	PAGES_MAX = 256, /* flight log pages for one search */
	MOVES_MAX = 64,  /* starts of one take-off that are compared */
	AHEAD_DAYS = 31, /* the ledger's horizon */
};

bool stops_can_ask(struct wallet *wallet)
{
	static const struct perch_id none;
	struct history_reader history = {.reservation = &none};

	if (!wallet_has_evaluator(wallet))
		return false;
	if (wallet->timeout_ms > PROBE_MS)
		perch_set_timeout(wallet->client, PROBE_MS);
	(void)history_next(wallet, &history);
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	if (history.event.type != PERCH_EVENT_HISTORY)
		return false;
	wallet_await_evaluator(wallet);
	return true;
}

bool stops_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out)
{
	struct history_reader history = {.reservation = id};
	const struct perch_transition *transition;

	while ((transition = history_next(wallet, &history)) != NULL)
		*out = transition->reservation;
	return history.event.type == PERCH_EVENT_HISTORY &&
	       history.cursor.after > 0;
}

/* ---- the neighbours in the flight log ---- */

struct neighbours {
	const char *aircraft;
	const struct perch_id *own;
	int64_t from;
	struct perch_logged_flight before, after;
	bool has_flown; /* older lines cannot say where the aircraft is */
};

static bool is_id(const struct perch_id *a, const struct perch_id *b)
{
	return b != NULL && memcmp(a, b, sizeof(*a)) == 0;
}

/* An aircraft can land before its window. */
static int64_t begin_of(const struct perch_logged_flight *line)
{
	return line->landed != 0 ? line->landed : line->start;
}

static void take_line(
	struct neighbours *self, const struct perch_logged_flight *line)
{
	bool is_planned =
		line->state >= PERCH_HELD && line->state <= PERCH_OVERSTAY;
	bool has_landed = line->state == PERCH_CONTINGENT && line->landed != 0;

	self->has_flown |= line->landed != 0 || line->departed != 0;
	if (!(is_planned || has_landed) ||
		is_id(&line->reservation, self->own) ||
		(line->has_pair && is_id(&line->pair, self->own)))
		return;

	if (begin_of(line) < self->from) {
		if (begin_of(line) > begin_of(&self->before))
			self->before = *line;
	} else if (!self->after.has_reservation) {
		self->after = *line;
	}
}

static bool read_log(struct wallet *wallet, struct neighbours *self,
	int64_t from, int64_t until)
{
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	struct perch_event event;
	uint64_t request;

	for (size_t page = 0; page < PAGES_MAX; page++) {
		if (perch_ask_flight_log(wallet->client, NULL, self->aircraft,
			    NULL, from, until, next, &request) != PERCH_OK ||
			!wallet_wait(wallet, request, &event) ||
			event.type != PERCH_EVENT_FLIGHT_LOG)
			return false;

		const struct perch_flight_log *log = event.flight_log;
		for (size_t i = 0; i < log->flights_count; i++)
			take_line(self, &log->flights[i]);
		if (log->next.size == 0 || self->after.has_reservation)
			return true;
		next.size = log->next.size;
		memcpy(cursor, log->next.data, next.size);
	}
	return false;
}

/* The answer is valid until the next request. NULL: there is none. */
static const struct perch_timetable *ask_timetable(
	struct wallet *wallet, const char *port, int64_t from)
{
	struct perch_event event;
	uint64_t request;

	if (perch_timetable(wallet->client, port, from, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_TIMETABLE)
		return NULL;
	return event.timetable;
}

/* A line lacks the version and the flags, and may name a replaced key. */
static bool read_stop(struct wallet *wallet, struct stop *out,
	const struct perch_logged_flight *line)
{
	const struct perch_timetable *found =
		ask_timetable(wallet, line->port, line->end - 1);

	for (size_t i = 0; found != NULL && i < found->reservations_count;
		i++) {
		const struct perch_reservation *one = &found->reservations[i];

		if (!is_id(&one->id, &line->reservation))
			continue;
		*out = (struct stop){
			.other = *one,
			.buffers_ms = found->port.before + found->port.after,
			.slot_ms = found->port.duration,
		};
		if (!company_has_key(wallet, &out->other.operator_key) &&
			!company_ask(wallet))
			return false;
		out->exists = company_has_key(wallet, &out->other.operator_key);
		return true;
	}
	return found != NULL && !found->more;
}

bool stops_find(struct wallet *wallet, struct stops *out, const char *aircraft,
	int64_t from, int64_t until, const struct perch_id *own)
{
	static const int64_t days_back[] = {1, 8, 64, 512};
	struct neighbours found = {aircraft, own, from};
	const struct perch_logged_flight *before = &found.before;
	const struct perch_logged_flight *after = &found.after;
	int64_t now = perch_now(), read_from = now + AHEAD_DAYS * DAY_MS;

	/* An aircraft can rest in its dock for months. */
	*out = (struct stops){0};
	for (size_t i = 0; i < sizeof(days_back) / sizeof(*days_back) &&
			   !found.has_flown && !before->has_reservation;
		i++) {
		int64_t read_until = read_from;

		read_from = now - days_back[i] * DAY_MS;
		if (!read_log(wallet, &found, read_from, read_until))
			return false;
	}

	out->is_busy =
		after->has_reservation &&
		(after->start < until ||
			(after->has_pair && after->movement == PERCH_ARRIVAL));
	if (out->is_busy)
		return true;
	if ((before->movement == PERCH_ARRIVAL || before->landed != 0) &&
		!read_stop(wallet, &out->before, before))
		return false;
	return after->movement != PERCH_DEPARTURE ||
	       read_stop(wallet, &out->after, after);
}

/* ---- a landing without its turnaround ---- */

/* The starts that a take-off has had, each with its first block. */
struct starts {
	size_t count;
	int64_t times[MOVES_MAX];
	uint64_t heights[MOVES_MAX];
};

static struct starts read_starts(
	struct wallet *wallet, const struct perch_id *id)
{
	struct history_reader history = {.reservation = id};
	const struct perch_transition *change;
	struct starts starts = {0};

	while (starts.count < MOVES_MAX &&
		(change = history_next(wallet, &history)) != NULL) {
		starts.times[starts.count] = change->reservation.start;
		starts.heights[starts.count++] = change->height;
	}
	return starts;
}

static int64_t start_at(const struct starts *starts, uint64_t height)
{
	size_t count = starts->count;

	while (count > 0 && starts->heights[count - 1] > height)
		count--;
	return count > 0 ? starts->times[count - 1] : 0;
}

int64_t stops_own_length(struct wallet *wallet, const struct stop *stop,
	const struct perch_reservation *landing,
	const struct perch_id *take_off)
{
	const struct starts starts = read_starts(wallet, take_off);
	struct history_reader history = {.reservation = &landing->id};
	const struct perch_transition *change;
	struct perch_reservation half = {0};
	int64_t whole = landing->end - landing->start, own = whole;

	while ((change = history_next(wallet, &history)) != NULL) {
		const struct perch_reservation *then = &change->reservation;

		if (then->end + stop->buffers_ms !=
			start_at(&starts, change->height))
			own = then->end - then->start;
		else if (change->from == 0)
			own = 0;
	}
	if (history.event.type != PERCH_EVENT_HISTORY)
		return whole;

	/* The booking had a turnaround. Both halves had one length. */
	if (own == 0 && landing->has_pair &&
		stops_reservation(wallet, &landing->pair, &half))
		own = half.end - half.start > stop->slot_ms
			      ? half.end - half.start
			      : stop->slot_ms;
	return own > 0 && own < whole ? own : whole;
}

/* ---- a pad for a stop ---- */

enum pad_use stops_pad_use(const struct perch_timetable *timetable,
	const char *pad, const char *aircraft, int64_t time)
{
	enum pad_use use = PAD_USE_NONE;

	for (size_t i = 0; i < timetable->reservations_count; i++) {
		const struct perch_reservation *one =
			&timetable->reservations[i];

		if (strcmp(one->pad, pad) != 0 ||
			(aircraft != NULL &&
				strcmp(one->aircraft, aircraft) == 0))
			continue;
		if (landing_is_on_pad(one))
			return PAD_USE_PRESENT;
		if (one->start < time)
			use = one->movement == PERCH_ARRIVAL ? PAD_USE_LIKELY
							     : PAD_USE_NONE;
	}
	return use;
}

bool stops_free_pad(struct wallet *wallet, char out[PERCH_NAME_MAX + 1],
	const struct perch_reserve *wanted, int64_t from, int64_t until)
{
	static struct perch_inquire found;
	struct perch_event event;
	uint64_t request, first = clock_random();

	if (perch_inquire(wallet->client, wanted->port, NULL, from, until,
		    &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_INQUIRE ||
		event.inquire->free_count == 0)
		return false;
	found = *event.inquire;

	const struct perch_timetable *timetable =
		ask_timetable(wallet, wanted->port, from - STOP_ASSUMED_MS);
	enum pad_use best = PAD_USE_PRESENT;
	for (size_t i = 0; timetable != NULL && i < found.free_count; i++) {
		const char *pad = found.free[(first + i) % found.free_count];
		enum pad_use use =
			stops_pad_use(timetable, pad, wanted->aircraft, from);

		if (use < best) {
			best = use;
			memcpy(out, pad, PERCH_NAME_MAX + 1);
		}
	}
	return best != PAD_USE_PRESENT;
}

int64_t stops_first_start(const struct stop *last, int64_t soonest)
{
	int64_t end = last->other.end < soonest ? last->other.end : soonest;

	return last->exists && last->other.state == PERCH_OCCUPIED &&
			       end + last->buffers_ms > soonest
		       ? end + last->buffers_ms
		       : soonest;
}
