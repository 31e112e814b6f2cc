/* wallet/import/flights.c -- see flights.h. */
#include "flights.h"

#include <string.h>

bool flights_select_row(struct flight_import *self, size_t flight)
{
	const struct planning *planning = &self->planning;

	if (flight >= planning->request.flight_count ||
		flight >= planning->plan.flight_count)
		return false;
	self->import.sheet.row = planning->request.flights[flight].row;
	return planning->plan.flights[flight].status <= PLAN_CHANGED;
}

/* ---- mistakes ---- */

static size_t column_of(const struct plan_note *note)
{
	size_t half = note->subject.movement == PERCH_ARRIVAL;
	bool is_at_port = strcmp(note->subject.port, note->other.port) == 0;

	if (note->subject.port[0] == '\0')
		return SHEET_NO_COLUMN;
	if (note->kind == NOTE_ELSEWHERE || note->kind == NOTE_NEXT_ELSEWHERE)
		return (is_at_port ? SCHEDULE_FROM_PAD : SCHEDULE_FROM) + half;
	return SCHEDULE_DEPARTURE + half;
}

static void report_obstacles(struct flight_import *self, size_t flight)
{
	const struct planning *planning = &self->planning;
	char text[PLANNING_TEXT_SIZE];

	for (size_t i = 0; i < planning->plan.note_count; i++) {
		const struct plan_note *note = &planning->plan.notes[i];

		if (note->flight == flight && note->level == PLAN_OBSTACLE)
			sheet_mistake(&self->import.sheet, column_of(note),
				"%s", planning_note_text(planning, text, note));
	}
}

static void report_refusals(struct flight_import *self, size_t flight)
{
	struct planning *planning = &self->planning;
	struct sheet *sheet = &self->import.sheet;

	for (size_t tx = 0; tx < planning->plan.tx_count; tx++) {
		size_t step = planning_refused_step(planning, tx);
		if (step == SIZE_MAX ||
			planning->plan.steps[step].flight != flight)
			continue;

		const struct plan_window *at =
			&planning->plan.steps[step].after;
		struct result result = planning_dry_run(planning, tx);
		import_require(&self->import, result.exit_code == EXIT_REFUSED);

		if (result.tx_status->code != 0 || at->port[0] == '\0')
			sheet_mistake(
				sheet, SHEET_NO_COLUMN, "%s", result.text);
		else if (strstr(result.reason, "aircraft") != NULL)
			sheet_mistake(
				sheet, SCHEDULE_AIRCRAFT, "%s", result.text);
		else
			sheet_mistake(sheet,
				at->movement == PERCH_ARRIVAL &&
						!planning->plan.steps[step]
							 .is_neighbour
					? SCHEDULE_ARRIVAL
					: SCHEDULE_DEPARTURE,
				"%s %s: %s", at->port, at->pad, result.text);
	}
}

static void check_quota(struct flight_import *self)
{
	struct quota_need need = self->planning.quota;

	if (need.needed <= need.quota)
		return;
	(void)flights_select_row(self, need.flight);
	sheet_mistake(&self->import.sheet, SHEET_NO_COLUMN,
		N_("your quota of %lld pad-hours is used up at this row, and "
		   "the whole file needs a quota of %lld; the authority can "
		   "raise it with `set-party --quota`"),
		need.quota, need.needed);
}

/* ---- rows ---- */

static void print_notes(const struct flight_import *self, size_t flight)
{
	const struct planning *planning = &self->planning;
	char text[PLANNING_TEXT_SIZE];

	for (size_t i = 0; i < planning->plan.note_count; i++) {
		const struct plan_note *note = &planning->plan.notes[i];

		if (note->flight != flight || note->level == PLAN_OBSTACLE)
			continue;
		planning_note_text(planning, text, note);
		if (note->level != PLAN_REMARK)
			import_warn(&self->import, text);
		else if (!planning_wallet(planning)->json)
			printf("  %s\n", text);
	}
}

static void print_quotes(const struct flight_import *self, size_t flight)
{
	const struct planning *planning = &self->planning;
	const struct wallet *wallet = planning_wallet(planning);
	bool is_held = false;

	for (size_t i = 0; i < planning->plan.step_count; i++) {
		const struct tried_step *tried = &planning->tried[i];

		if (planning->plan.steps[i].flight != flight)
			continue;
		is_held |= tried->outcome.state == PERCH_HELD;
		if (!wallet->json && quote_has_amount(&tried->quote))
			quote_print(wallet, stdout, &tried->quote);
	}

	fflush(stdout);
	if (is_held)
		import_warn(&self->import,
			wallet_localize(wallet,
				"this flight gets only a provisional "
				"reservation; `confirm` it after the "
				"import, or it expires"));
}

static void print_planned(
	struct flight_import *self, const struct plan_flight *flight)
{
	struct import *import = &self->import;
	char route[PLANNING_TEXT_SIZE], text[2 * PLANNING_TEXT_SIZE];

	import->planned++;
	import_print(import, "planned",
		planning_route_text(&self->planning, route, flight->after));
	if (flight->status != PLAN_CHANGED)
		return;

	import->changed++;
	snprintf(text, sizeof(text),
		wallet_localize(import->wallet, "this changes the flight %s"),
		planning_route_text(&self->planning, route, flight->before));
	import_print(import, "changed", text);
}

static void print_existing(struct import *import, enum plan_status status)
{
	import->existing++;
	import_print(import, "existing",
		wallet_localize(import->wallet,
			status == PLAN_FLOWN    ? N_("already flown")
			: status == PLAN_MISSED ? N_("booked before, and ended "
						     "without a take-off")
						: N_("already booked")));
}

static void report_flight(struct flight_import *self, size_t index)
{
	const struct plan_flight *flights = self->planning.plan.flights;
	size_t mistakes = self->import.sheet.mistakes;
	bool is_planned = flights_select_row(self, index);

	report_obstacles(self, index);
	report_refusals(self, index);
	if (self->import.sheet.mistakes > mistakes)
		return;

	if (is_planned)
		print_planned(self, &flights[index]);
	else if (index < self->planning.request.flight_count &&
		 flights[index].status != PLAN_LEFT_OUT)
		print_existing(&self->import, flights[index].status);
	print_notes(self, index);
	print_quotes(self, index);
}

static void print_totals(const struct flight_import *self)
{
	const struct planning *planning = &self->planning;
	const struct wallet *wallet = planning_wallet(planning);
	struct plan_cost charge = planning_charge(planning,
		(struct plan_tx){0, planning->plan.step_count}, planning->now);
	FILE *out = quotes_would_ask(wallet) ? stderr : stdout;
	bool is_read = !wallet->json || quotes_would_ask(wallet);

	for (size_t i = 0; i < charge.count; i++) {
		const struct plan_sum *sum = &charge.sums[i];
		struct json json = wallet_json();

		json_text(&json, "event", "total");
		json_number(&json, "price", sum->more);
		json_text(&json, "currency", sum->currency);
		json_number(&json, "more", planning->cost.sums[i].more);
		if (wallet->json)
			wallet_json_print(&json);
		if (is_read && sum->more != planning->cost.sums[i].more)
			fprintf(out,
				wallet_localize(wallet,
					"Price of all new flights and "
					"their turnarounds: %llu %s\n"),
				(unsigned long long)sum->more, sum->currency);
	}

	if (is_read && charge.count > 0)
		planning_print_cost(planning, out);
	fflush(stdout);
}

void flights_report(struct flight_import *self)
{
	struct import *import = &self->import;

	(void)flights_select_row(self, 0);
	report_flight(self, PLAN_NO_FLIGHT);
	for (size_t i = 0; i < self->planning.plan.flight_count; i++)
		report_flight(self, i);

	if (import->sheet.mistakes == 0)
		check_quota(self);
	if (import->sheet.mistakes == 0)
		print_totals(self);
}
