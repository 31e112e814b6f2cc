/* wallet/import/existing.c -- find the rows that were booked before.
 *
 * The flight log also has flights that are flown. A flight that was moved is
 * recognised by its history, which has each of its former departures.
 */
#include "plan.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/contract.h"
#include "wallet/company.h"
#include "wallet/lookup.h"

/* The halves of the company's flights, in order of id. */
static struct perch_logged_flight *lines;
static size_t line_count;

static int by_id(const void *a, const void *b)
{
	return memcmp(&((const struct perch_logged_flight *)a)->reservation,
		&((const struct perch_logged_flight *)b)->reservation,
		sizeof(struct perch_id));
}

static void take_page(const struct perch_flight_log *page)
{
	struct perch_logged_flight *more = reallocarray(
		lines, line_count + page->flights_count + 1, sizeof(*lines));

	CHECK(more != NULL);
	lines = more;
	for (size_t i = 0; i < page->flights_count; i++) {
		const struct perch_logged_flight *line = &page->flights[i];

		if (line->has_pair)
			lines[line_count++] = *line;
	}
}

/* Return false if the evaluator lacks blocks of that time. */
static bool read_log(struct import_plan *self)
{
	struct import *import = &self->import;
	struct perch_key company = company_key(import->wallet);
	time_ms now = perch_now(),
		first = self->legs[0].flight->halves[0].start;
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	struct perch_event event;
	uint64_t request;

	do {
		enum perch_err err = perch_ask_flight_log(
			import->wallet->client, &company, NULL, NULL,
			earlier_of(now, first) - 7 * LOCAL_DAY_MS,
			now + HORIZON_MS + LOCAL_DAY_MS, next, &request);

		import_require(
			import, import_await(import, err, &request, &event));
		take_page(event.flight_log);
		next.size = event.flight_log->next.size;
		if (next.size > 0)
			memcpy(cursor, event.flight_log->next.data, next.size);
	} while (next.size > 0);

	qsort(lines, line_count, sizeof(*lines), by_id);
	return event.flight_log->gaps_count == 0;
}

/* True if a flight has ended without a take-off. */
static bool is_dropped(const struct perch_logged_flight *take_off)
{
	return take_off->state >= PERCH_CANCELLED && take_off->departed == 0;
}

/* Return a leg that is still new, and has this flight's aircraft and ports, or
 * NULL. `start`: its departure; 0: any. */
static struct import_leg *find_leg(const struct import_plan *self,
	const struct perch_logged_flight *const halves[2], time_ms start)
{
	for (size_t i = 0; i < self->count; i++) {
		const struct schedule_flight *row = self->legs[i].flight;

		if (self->legs[i].booked[0] == NULL &&
			(start == 0 || start == row->halves[0].start) &&
			strcmp(row->aircraft.text, halves[0]->aircraft) == 0 &&
			strcmp(row->halves[0].port, halves[0]->planned_port) ==
				0 &&
			strcmp(row->halves[1].port, halves[1]->planned_port) ==
				0)
			return &self->legs[i];
	}
	return NULL;
}

static void match_present(struct import_plan *self,
	const struct perch_logged_flight *const halves[2])
{
	struct import_leg *leg =
		find_leg(self, halves, halves[0]->planned_start);

	if (leg != NULL && !is_dropped(halves[0]))
		memcpy(leg->booked, halves, sizeof(leg->booked));
}

static void match_former(struct import_plan *self,
	const struct perch_logged_flight *const halves[2])
{
	struct history_reader history = {
		.reservation = &halves[0]->reservation};
	const struct perch_transition *change;

	if (is_dropped(halves[0]) || find_leg(self, halves, 0) == NULL)
		return;
	while ((change = history_next(self->import.wallet, &history)) != NULL) {
		struct import_leg *leg =
			find_leg(self, halves, change->reservation.start);

		if (leg != NULL)
			memcpy(leg->booked, halves, sizeof(leg->booked));
	}
	import_require(
		&self->import, history.event.type == PERCH_EVENT_HISTORY);
}

static void match_dropped(struct import_plan *self,
	const struct perch_logged_flight *const halves[2])
{
	struct import_leg *leg =
		find_leg(self, halves, halves[0]->planned_start);

	if (leg != NULL)
		memcpy(leg->booked, halves, sizeof(leg->booked));
}

static void visit_flights(struct import_plan *self,
	void (*match)(struct import_plan *,
		const struct perch_logged_flight *const[2]))
{
	for (size_t i = 0; i < line_count; i++) {
		struct perch_logged_flight landing = {
			.reservation = lines[i].pair};
		const struct perch_logged_flight *halves[2] = {
			&lines[i], bsearch(&landing, lines, line_count,
					   sizeof(*lines), by_id)};

		if (lines[i].movement == PERCH_DEPARTURE && halves[1] != NULL)
			match(self, halves);
	}
}

static void warn_of_change(
	const struct import *import, const struct import_leg *leg)
{
	char route[ROUTE_TEXT_SIZE], text[2 * ROUTE_TEXT_SIZE];
	struct schedule_flight booked = *leg->flight;
	bool differs = false;

	for (size_t i = 0; i < 2; i++) {
		const struct perch_logged_flight *line = leg->booked[i];
		struct schedule_half *half = &booked.halves[i];

		differs |= half->start != line->planned_start ||
			   (half->pad[0] != '\0' &&
				   strcmp(half->pad, line->planned_pad) != 0);
		half->start = line->planned_start;
		memcpy(half->pad, line->planned_pad, sizeof(half->pad));
	}

	snprintf(text, sizeof(text),
		wallet_localize(import->wallet, "the booked flight differs "
						"from this row, and stays: %s"),
		plan_format_route(route, leg, &booked));
	if (differs)
		import_warn(import, text);
}

/* Print what has become of a leg's earlier booking. True: that booking counts.
 */
static bool report_booked(struct import *import, const struct import_leg *leg)
{
	const struct wallet *wallet = import->wallet;
	const struct perch_logged_flight *take_off = leg->booked[0];

	import->sheet.row = leg->flight->row;
	if (is_dropped(take_off) && take_off->planned_start > perch_now()) {
		import_warn(
			import, wallet_localize(wallet,
					"this flight was cancelled or has lost "
					"its slot, so the row counts as new"));
		return false;
	}

	import_print(import, "existing",
		wallet_localize(wallet,
			take_off->departed != 0 ? N_("already flown")
			: is_dropped(take_off)  ? N_("booked before, and ended "
						      "without a take-off")
						: N_("already booked")));
	warn_of_change(import, leg);
	return true;
}

void plan_drop_existing(struct import_plan *self)
{
	struct import *import = &self->import;
	size_t kept = 0;

	if (self->count == 0)
		return;
	import_require(import, company_ask(import->wallet));
	import->sheet.row = self->legs[0].flight->row;
	if (!read_log(self))
		import_warn(import,
			wallet_localize(import->wallet,
				"the evaluator lacks old blocks, so a flight "
				"that was moved in them counts as new"));

	visit_flights(self, match_present);
	visit_flights(self, match_former);
	visit_flights(self, match_dropped);

	for (size_t i = 0; i < self->count; i++) {
		if (self->legs[i].booked[0] != NULL &&
			report_booked(import, &self->legs[i]))
			import->existing++;
		else
			self->legs[kept++] = self->legs[i];
	}
	self->count = kept;
}
