/* web/api/day.c -- one local day of a port, for its owner.
 *
 * The state has the live reservations. Those that have ended come from the last
 * changes (changes.h), so the answer says since when it knows them.
 */
#include "day.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/limits.h"
#include "contract/policy/policy.h"
#include "changes.h"
#include "web/request.h"
#include "ports.h"

/* An answer has so many movements at most. One more shows that some are left.
 */
enum { MOVEMENTS_MAX = 200, KEPT_MAX = MOVEMENTS_MAX + 1 };
enum { MARGIN_MAX_MS = 12 * 3600 * 1000 };

/* Movements are in order of start, and then of id. */
struct movement_place {
	uint64_t start;
	struct id id;
};

struct listed_movement {
	struct movement_place place;
	const struct perch_reservation *ended; /* NULL: the state has it */
};

/* The first movements of a day from a place on. */
struct day_page {
	const struct state *state;
	size_t port;
	struct record_port record;
	size_t pad;        /* SIZE_MAX: all */
	struct period day; /* with the margins `before` and `after` */
	struct movement_place first;
	size_t count;
	struct listed_movement kept[KEPT_MAX + 1];
};

/* ---- the movements ---- */

static bool is_before(
	const struct movement_place *a, const struct movement_place *b)
{
	return a->start != b->start ? a->start < b->start
				    : memcmp(&a->id, &b->id, sizeof(a->id)) < 0;
}

/* Put a movement in its place, unless that is outside the page. */
static void keep(struct day_page *page, struct view pad,
	const struct listed_movement *movement)
{
	size_t at = page->count;

	if (is_before(&movement->place, &page->first) ||
		(page->pad != SIZE_MAX &&
			!view_equal(pad, page->record.pads[page->pad].name)))
		return;

	for (; at > 0 && is_before(&movement->place, &page->kept[at - 1].place);
		at--)
		page->kept[at] = page->kept[at - 1];
	page->kept[at] = *movement;
	page->count += page->count < KEPT_MAX;
}

static bool next_live(const struct day_page *page, uint64_t *cursor,
	struct record_reservation *out)
{
	time_ms first = (time_ms)page->first.start;

	if (page->pad != SIZE_MAX)
		return state_group_next(
			page->state, page->port, page->pad, first, cursor, out);
	return state_timetable_next(page->state, page->port,
		first > page->day.from ? first : page->day.from, cursor, out);
}

/* An aircraft that is late, or still on the pad, belongs to today, too. */
static void keep_live(struct day_page *page, time_ms now)
{
	bool is_today = page->day.from <= now && now < page->day.until;
	struct record_reservation found;
	uint64_t cursor = 0;

	while (next_live(page, &cursor, &found) &&
		(time_ms)found.start < page->day.until &&
		(page->count < KEPT_MAX ||
			found.start <= page->kept[KEPT_MAX - 1].place.start)) {
		if (is_today || (time_ms)found.end > page->day.from)
			keep(page, found.pad,
				&(struct listed_movement){
					{found.start, found.id}});
	}
}

/* A reservation is no movement if its operator has only waited for it, or has
 * given it up. */
static bool was_movement(const struct reservation_change *change)
{
	return change->from != RESERVATION_WAITLISTED &&
	       change->to != RESERVATION_CANCELLED &&
	       change->to != RESERVATION_EXPIRED;
}

static void keep_ended(struct day_page *page, struct web *web, const char *port)
{
	const struct reservation_change *change;
	uint64_t cursor = 0;

	while ((change = changes_next_ended(web, port, &cursor)) != NULL) {
		const struct perch_reservation *ended = &change->reservation;
		struct listed_movement movement = {
			{(uint64_t)ended->start}, ended};

		memcpy(&movement.place.id, &ended->id, sizeof(ended->id));
		if (was_movement(change) && ended->start < page->day.until &&
			ended->end > page->day.from)
			keep(page, view_text(ended->pad), &movement);
	}
}

static void put_movements(
	struct json *json, const struct web *web, const struct day_page *page)
{
	struct record_reservation record;
	struct perch_reservation live;

	json_array(json, "movements");
	for (size_t i = 0; i < page->count && i < MOVEMENTS_MAX; i++) {
		const struct listed_movement *movement = &page->kept[i];

		if (movement->ended == NULL) {
			CHECK(state_reservation(
				page->state, &movement->place.id, &record));
			record_reservation_export(&live, &record);
		}
		json_object(json, NULL);
		describe_reservation(json, &web->monitor,
			movement->ended != NULL ? movement->ended : &live);
		if (movement->ended != NULL) {
			json_number(json, "unanswered",
				flight_index_unanswered(
					web->flights, movement->ended));
			json_bool(json, "withdrawn",
				flight_index_is_withdrawn(
					web->flights, movement->ended));
		}
		json_end(json);
	}
	json_end(json);

	if (page->count < KEPT_MAX) {
		json_null(json, "next");
		return;
	}
	const struct movement_place *next = &page->kept[MOVEMENTS_MAX].place;
	json_object(json, "next");
	json_number(json, "start", (int64_t)next->start);
	json_hex(json, "id", view_of(&next->id, sizeof(next->id)));
	json_end(json);
}

/* ---- closures ---- */

/* One that begins earlier may have been cleared when the pad was closed. A
 * closure leaves an aircraft that may be in the air where it is. */
bool awaits_closure(const struct record_reservation *reservation,
	const struct record_closure *closure)
{
	return reservation->start >= closure->from &&
	       reservation->start < closure->until &&
	       reservation->state <= RESERVATION_CONFIRMED &&
	       (reservation->flags & (RECORD_UNREPORTED | RECORD_AIRBORNE)) ==
		       0;
}

/* True if no reservation awaits the closure. Each one that is read takes a unit
 * of *budget, and without any the result is false. */
static bool is_finished(const struct day_page *page, size_t pad,
	const struct record_closure *closure, size_t *budget)
{
	struct record_reservation found;
	uint64_t cursor = 0;

	while (state_group_next(page->state, page->port, pad,
		       (time_ms)closure->from, &cursor, &found) &&
		found.start < closure->until) {
		if (*budget == 0 ||
			(view_equal(found.pad, page->record.pads[pad].name) &&
				awaits_closure(&found, closure)))
			return false;
		--*budget;
	}
	return true;
}

static void put_unfinished(
	struct json *json, const struct day_page *page, time_ms now)
{
	size_t budget = GROUP_LIVE_MAX;

	json_array(json, "unfinished");
	for (size_t i = 0; i < page->record.pads_count; i++) {
		const struct record_pad *pad = &page->record.pads[i];

		for (size_t k = 0; k < pad->closures_count; k++) {
			const struct record_closure *closure =
				&pad->closures[k];

			if ((time_ms)closure->until <= now ||
				is_finished(page, i, closure, &budget))
				continue;
			json_object(json, NULL);
			json_view(json, "pad", pad->name);
			json_number(json, "number", (int64_t)closure->number);
			json_end(json);
		}
	}
	json_end(json);
}

/* ---- the request ---- */

/* Read the port, `pad`, `start` and `id`. Return false after an answer with an
 * error. */
static bool read_page(struct http_request *request, struct day_page *page)
{
	const char *id = http_parameter(request, "id");

	if (!find_port(request, request->rest, &page->port) ||
		!web_number(request, "start", WEB_TIME_MAX, &page->first.start))
		return false;

	if (id != NULL && perch_unhex(&page->first.id, sizeof(page->first.id),
				  id) != PERCH_OK) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"id: expected the id in `next` of the previous "
			"response");
		return false;
	}

	state_port_at(page->state, page->port, &page->record);
	return select_pad(request, &page->record, &page->pad);
}

static void serve_day(struct http_request *request)
{
	struct web *web = web_of(request);
	struct day_page page = {.state = web->replay.state, .pad = SIZE_MAX};
	time_ms now = clock_wall();
	uint64_t at = (uint64_t)now, with_ended = 1, before = 0, after = 0;

	if (!web_number(request, "at", WEB_TIME_MAX, &at) ||
		!web_number(request, "before", MARGIN_MAX_MS, &before) ||
		!web_number(request, "after", MARGIN_MAX_MS, &after) ||
		!web_number(request, "ended", 1, &with_ended))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !read_page(request, &page))
		return;

	struct period day =
		local_day(state_local_time(page.state, page.port), (time_ms)at);
	page.day.from = day.from - (time_ms)before;
	page.day.until = day.until + (time_ms)after;
	keep_live(&page, now);
	if (with_ended)
		keep_ended(&page, web, request->rest);

	put_port_at(json, "port", web, page.port);
	put_unfinished(json, &page, now);
	json_number(json, "from", day.from);
	json_number(json, "until", day.until);
	json_number(json, "ended_since", changes_since(web));
	put_movements(json, web, &page);
	web_answer(request, json);
}

const struct web_route routes_day[] = {
	{{"GET", "/api/v1/days/"}, serve_day},
	{{0}},
};
