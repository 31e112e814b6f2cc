/* wallet/import/trial.c -- the dry run of a schedule.
 *
 * A leg lengthens the landing before it, which is not on the ledger yet. So its
 * dry run is a transaction that books the previous leg first. The leg's own
 * operations are then the same as in its real transaction.
 */
#include "plan.h"

#include <string.h>

#include <perch/policy.h>

#include "base/check.h"
#include "config/duration.h"
#include "contract/contract.h"
#include "wallet/company.h"
#include "wallet/names.h"

struct planned_flight plan_flight_of(const struct import_leg *leg)
{
	struct planned_flight flight = {.has_stops = true};

	for (size_t i = 0; i < 2; i++) {
		const struct schedule_half *half = &leg->flight->halves[i];

		flight.halves[i] = (struct perch_reserve){.port = half->port,
			.pad = half->pad,
			.start = half->start,
			.end = half->end,
			.aircraft = leg->flight->aircraft.text};
	}
	return flight;
}

const char *plan_format_route(char out[ROUTE_TEXT_SIZE],
	const struct import_leg *leg, const struct schedule_flight *flight)
{
	const struct schedule_half *halves = flight->halves;
	char times[2][32];

	for (size_t i = 0; i < 2; i++)
		offset_format(times[i], halves[i].start,
			(int)local_offset_minutes(
				&leg->ports[i]->clock, halves[i].start));
	snprintf(out, ROUTE_TEXT_SIZE, "%s  %s %s %s -> %s %s %s",
		flight->aircraft.text, halves[0].port, halves[0].pad, times[0],
		halves[1].port, halves[1].pad, times[1]);
	return out;
}

/* ---- the transaction ---- */

/* Keep the id, from which the id of the previous leg's landing is derived. */
static bool sign_price(
	struct perch_tx *tx, size_t op, const struct perch_outcome *quote)
{
	struct perch_id id = tx->id;
	bool is_signed = perch_tx_agree(tx, op, quote) == PERCH_OK;

	tx->id = id;
	return is_signed;
}

/* Legs may be flown during a stop that the ledger holds. The first of them
 * shortens that stop, and all depend on it. */
static void add_shortened_stop(
	struct perch_tx *tx, const struct import_leg *leg)
{
	while (leg->previous != NULL)
		leg = leg->previous;

	const struct perch_reservation *stop = &leg->stops.before.other;
	struct perch_amend amend = {&stop->id, stop->version, stop->pad,
		stop->start,
		leg->flight->halves[0].start - leg->stops.before.buffers_ms};
	if (leg->first_op > 0 && perch_tx_amend(tx, &amend) == PERCH_OK)
		(void)sign_price(tx, 0, &leg->quotes[0]);
}

/* Book a leg without its stops, and return the stop after it. */
static struct stop add_previous(const struct wallet *wallet,
	struct perch_tx *tx, const struct import_leg *leg)
{
	const struct schedule_half *landing = &leg->flight->halves[1];
	const struct perch_port *port = &leg->ports[1]->record;
	struct planned_flight flight = plan_flight_of(leg);
	struct perch_key self = perch_self(wallet->client);
	size_t first = tx->op_count;
	struct key signer;
	struct id id;

	CHECK(perch_tx_pair(tx, &flight.halves[0], &flight.halves[1]) ==
		PERCH_OK);
	for (size_t i = 0; i < 2; i++)
		(void)sign_price(
			tx, first + i, &leg->quotes[leg->first_op + i]);

	memcpy(&signer, &self, sizeof(signer));
	memcpy(&id, &tx->id, sizeof(id));
	id = reservation_id_of(&signer, &id, first + 1);

	struct stop stop = {.exists = true,
		.other = {.start = landing->start,
			.end = landing->end,
			.state = leg->state,
			.version = 1,
			.terms_count = 1},
		.buffers_ms = port->before + port->after,
		.slot_ms = port->duration};
	stop.other.terms->due = leg->quotes[leg->first_op + 1].price;
	memcpy(&stop.other.id, &id, sizeof(id));
	memcpy(stop.other.port, landing->port, sizeof(landing->port));
	memcpy(stop.other.pad, landing->pad, sizeof(landing->pad));
	return stop;
}

/* Return the position of the operation that was refused, or their number. */
static size_t find_refused(const struct perch_tx_status *status)
{
	size_t op = 0;

	while (op < status->op_count &&
		(status->ops[op].code == 0 ||
			status->ops[op].code == REFUSAL_ROLLED_BACK))
		op++;
	return op;
}

/* Simulate until each operation has its price. `own`: the leg's first one. */
static struct result collect_quotes(struct import *import,
	struct import_leg *leg, struct perch_tx *tx, size_t own)
{
	CHECK(tx->op_count - own <= LEG_OPS_MAX);
	for (size_t tries = 0;; tries++) {
		struct result result = import_simulate(import, tx);
		size_t op = find_refused(result.tx_status);

		if (tries == tx->op_count || op == result.tx_status->op_count ||
			!sign_price(tx, op, &result.tx_status->ops[op]))
			return result;
		if (op < own)
			continue;

		leg->quotes[op - own] = result.tx_status->ops[op];
		if (tx->ops[op].kind == PERCH_OP_EXTEND)
			leg->quotes[op - own].hourly = 0; /* agreed before */
	}
}

/* ---- the result ---- */

static void report_refusal(struct sheet *sheet, const struct import_leg *leg,
	const struct result *result, size_t take_off)
{
	size_t op = find_refused(result->tx_status), i = op == take_off + 1;
	const struct schedule_half *half = &leg->flight->halves[i];
	const char *why = result->text;

	if (strcmp(result->reason, "slot_taken") == 0)
		why = po_text(sheet->is_japanese,
			"another reservation is in the way; `perch-wallet "
			"inquire` shows the free times");

	if (op == result->tx_status->op_count)
		sheet_mistake(sheet, SHEET_NO_COLUMN, "%s", why);
	else if (op != take_off + i)
		sheet_mistake(sheet, SCHEDULE_DEPARTURE,
			N_("the stop at %s %s cannot last until this take-off: "
			   "%s"),
			half->port, half->pad, why);
	else if (strstr(result->reason, "aircraft") != NULL)
		sheet_mistake(sheet, SCHEDULE_AIRCRAFT, "%s", why);
	else
		sheet_mistake(sheet, SCHEDULE_DEPARTURE + i, "%s %s: %s",
			half->port, half->pad, why);
}

static void print_leg(const struct import *import, const struct import_leg *leg)
{
	const struct wallet *wallet = import->wallet;
	char route[ROUTE_TEXT_SIZE], until[32];

	import_print(
		import, "planned", plan_format_route(route, leg, leg->flight));
	if (leg->state == PERCH_HELD)
		import_warn(import,
			wallet_localize(wallet,
				"a port only holds this flight; `confirm` it "
				"after the import, or it expires"));
	if (wallet->json)
		return;

	if (leg->holds_stop) {
		const struct perch_port *port = &leg->ports[0]->record;
		const struct schedule_half *half = &leg->flight->halves[0];
		time_ms end = half->start - port->before - port->after;

		printf(wallet_localize(wallet, "  turnaround: this also books "
					       "%s %s until %s\n"),
			half->port, half->pad,
			offset_format(until, end,
				(int)local_offset_minutes(
					&leg->ports[0]->clock, end)));
	}
	for (size_t i = 0; i < LEG_OPS_MAX; i++) {
		if (leg->quotes[i].has_quote)
			quote_print(wallet, stdout, &leg->quotes[i]);
	}
	fflush(stdout);
}

/* A quota counts each hour that a window has begun. */
static int64_t pad_hours(time_ms from, time_ms until)
{
	return (until - from + LOCAL_HOUR_MS - 1) / LOCAL_HOUR_MS;
}

/* Count a granted operation of a leg. All but its halves change `stop`. */
static void count_op(struct import_leg *leg, size_t i, unsigned kind,
	const struct perch_outcome *granted,
	const struct perch_reservation *stop)
{
	leg->pad_hours += pad_hours(granted->start, granted->end);
	if (kind != PERCH_OP_RESERVE)
		leg->pad_hours -= pad_hours(stop->start, stop->end);
	if (kind != PERCH_OP_AMEND || stop->terms_count == 0)
		return;

	uint64_t due = stop->terms->due + stop->terms->added;
	leg->paid[i] = due < leg->quotes[i].price ? due : leg->quotes[i].price;
}

static void try_leg(struct import *import, struct import_leg *leg)
{
	static struct perch_tx tx;
	struct planned_flight flight = plan_flight_of(leg);

	perch_tx_start(&tx, PERCH_ALL);
	flight.stops = leg->stops;
	if (leg->previous != NULL) {
		add_shortened_stop(&tx, leg);
		flight.stops.before = leg->previous->is_wrong
					      ? (struct stop){0}
					      : add_previous(import->wallet,
							&tx, leg->previous);
	}

	size_t own = tx.op_count;
	import_require(import,
		turnaround_book(import->wallet, &tx, &flight) == EXIT_GRANTED);
	leg->first_op = flight.first_op - own;
	leg->holds_stop = tx.op_count > flight.first_op + 2;

	struct result result = collect_quotes(import, leg, &tx, own);
	leg->is_wrong = result.exit_code != EXIT_GRANTED;
	if (leg->is_wrong) {
		report_refusal(&import->sheet, leg, &result, flight.first_op);
		return;
	}
	leg->state = result.tx_status->ops[flight.first_op + 1].state;
	for (size_t op = own; op < tx.op_count; op++)
		count_op(leg, op - own, tx.ops[op].kind,
			&result.tx_status->ops[op], &flight.stops.before.other);
	import->planned++;
	print_leg(import, leg);
}

/* No dry run has all legs, and no query has the quota. So it comes from the
 * ledger's state, if that is small enough. */
static void check_quota(struct import_plan *self)
{
	const struct wallet *wallet = self->import.wallet;
	const struct state *state = names_current_state(wallet);
	struct perch_key company = company_key(wallet);
	struct record_party party;
	struct key key;

	memcpy(&key, &company, sizeof(key));
	if (state == NULL || !state_party(state, &key, &party))
		return;

	int64_t quota = (int64_t)party.quota, used = (int64_t)party.live;
	int64_t needed = 0;
	for (size_t i = 0; i < self->count; i++) {
		if (needed <= quota)
			self->import.sheet.row = self->legs[i].flight->row;
		used += self->legs[i].pad_hours;
		if (used > needed)
			needed = used;
	}

	if (needed > quota)
		sheet_mistake(&self->import.sheet, SHEET_NO_COLUMN,
			N_("your quota of %lld pad-hours ends at this row, and "
			   "the whole file needs a quota of %lld; the "
			   "authority raises it with `set-party --quota`"),
			(long long)quota, (long long)needed);
}

void plan_try(struct import_plan *self)
{
	for (size_t i = 0; i < self->count; i++) {
		self->import.sheet.row = self->legs[i].flight->row;
		if (!self->legs[i].is_wrong)
			try_leg(&self->import, &self->legs[i]);
	}
	if (self->count > 1 && self->import.sheet.mistakes == 0)
		check_quota(self);
}
