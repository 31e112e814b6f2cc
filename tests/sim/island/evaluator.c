/* sim/island/evaluator.c -- see evaluator.h. */
#include "evaluator.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "sim/apron/choice.h"
#include "sim/apron/ledger.h"
#include "sim/apron/story.h"

enum { PAGE = 64, REFUSAL_MS = 30 * SECOND_MS };

static bool is_same(const void *id, const struct perch_id *other)
{
	return memcmp(id, other, sizeof(*other)) == 0;
}

/* ---- blocks ---- */

void evaluator_free(struct island_evaluator *evaluator)
{
	for (size_t i = 0; i < APRON_AIRCRAFT; i++)
		free(evaluator->histories[i].all);
}

static void append(struct island_history *history, const struct state *state,
	const struct transition *change)
{
	if (history->count == history->max) {
		history->max = 2 * history->max + PAGE;
		history->all = realloc(
			history->all, history->max * sizeof(*history->all));
		CHECK(history->all != NULL);
	}

	struct perch_transition *out = &history->all[history->count++];
	*out = (struct perch_transition){history->count, state_height(state),
		state_time(state), change->from, change->to, change->cause};
	record_reservation_export(&out->reservation, &change->record);
}

void evaluator_on_block(
	struct island_evaluator *evaluator, struct apron *apron, uint32_t ports)
{
	evaluator->current_ports &= ~ports;
	for (size_t i = 0; i < apron->transitions->count; i++) {
		const struct transition *change = &apron->transitions->items[i];
		const struct apron_aircraft *aircraft =
			apron_aircraft_named(apron, change->record.aircraft);

		append(&evaluator->histories[aircraft->index], apron->state,
			change);
	}
}

uint64_t evaluator_height(
	const struct island_evaluator *evaluator, const struct apron *apron)
{
	return apron->now < evaluator->lags_until ? evaluator->lag_height
						  : apron->archive->height;
}

static struct perch_as_of as_of(const struct apron *apron, uint64_t height)
{
	return (struct perch_as_of){
		.height = height, .time = apron->archive->blocks[height].time};
}

static void update_timetable(struct island_evaluator *evaluator,
	const struct apron *apron, size_t port)
{
	struct perch_timetable *table = &evaluator->timetables[port];
	struct record_reservation reservation;
	struct record_port record;
	uint64_t cursor = 0;

	if (apron->now < evaluator->lags_until ||
		(evaluator->current_ports >> port & 1) != 0)
		return;
	evaluator->current_ports |= 1u << port;

	state_port_at(apron->state, port, &record);
	memset(&table->port, 0, sizeof(table->port));
	record_port_export(&table->port, &record);
	table->reservations_count = 0;
	while (state_timetable_next(
		apron->state, port, 0, &cursor, &reservation)) {
		CHECK(table->reservations_count < PAGE);
		struct perch_reservation *out =
			&table->reservations[table->reservations_count++];

		memset(out, 0, sizeof(*out));
		record_reservation_export(out, &reservation);
	}
}

void evaluator_lag(struct island_evaluator *evaluator,
	const struct apron *apron, time_ms until)
{
	for (size_t i = 0; i < APRON_PORTS; i++)
		update_timetable(evaluator, apron, i);
	evaluator->lag_height = evaluator_height(evaluator, apron);
	evaluator->lags_until = latest(evaluator->lags_until, until);
}

/* ---- queries ---- */

static const struct perch_timetable *read_timetable(
	struct island_evaluator *evaluator, const struct apron *apron,
	const struct island_call *call)
{
	static struct perch_timetable out;
	const struct perch_timetable *all = &evaluator->timetables[call->port];

	update_timetable(evaluator, apron, call->port);
	out.as_of = as_of(apron, evaluator_height(evaluator, apron));
	out.port = all->port;
	out.reservations_count = 0;
	for (size_t i = 0; i < all->reservations_count; i++) {
		if (all->reservations[i].end > call->from ||
			all->reservations[i].state > PERCH_CLEARED)
			out.reservations[out.reservations_count++] =
				all->reservations[i];
	}
	return &out;
}

static const struct perch_history *read_history(
	const struct island_history *history, const struct apron *apron,
	const struct island_call *call)
{
	static struct perch_history out = {.since = 1};

	out.as_of = as_of(apron, call->height);
	out.transitions_count = 0;
	out.more = false;
	for (size_t i = call->number; i < history->count && !out.more; i++) {
		const struct perch_transition *change = &history->all[i];

		if (change->height <= call->height &&
			is_same(&change->reservation.id, &call->id))
			out.transitions[out.transitions_count++] = *change;
		out.more = out.transitions_count == PAGE;
	}
	return &out;
}

static int by_start(const void *left, const void *right)
{
	const struct perch_logged_flight *a = left, *b = right;

	return a->start != b->start ? (a->start > b->start ? 1 : -1)
				    : memcmp(&a->reservation, &b->reservation,
					      sizeof(a->reservation));
}

/* The log has only the live reservations, so that one page is enough. */
static const struct perch_flight_log *read_log(
	const struct island_history *history, const struct apron *apron,
	const struct island_call *call)
{
	static struct perch_flight_log out;

	out.as_of = as_of(apron, call->height);
	out.flights_count = 0;
	for (size_t i = 0;
		i < history->count && history->all[i].height <= call->height;
		i++) {
		const struct perch_reservation *r =
			&history->all[i].reservation;
		struct perch_logged_flight *line = out.flights;

		while (line < out.flights + out.flights_count &&
			!is_same(&line->reservation, &r->id))
			line++;
		if (line == out.flights + out.flights_count) {
			CHECK(++out.flights_count < PAGE);
			line->landed = 0;
		}

		line->has_reservation = line->has_operator_key = true;
		line->reservation = r->id;
		line->operator_key = r->operator_key;
		line->state = r->state;
		line->start = r->start;
		line->end = r->end;
		if (r->state == PERCH_OCCUPIED ||
			(r->flags & PERCH_ON_PAD) != 0)
			line->landed = history->all[i].time;
		/* An operator can recall a landing. */
		if ((r->flags & PERCH_AIRBORNE) != 0)
			line->landed = 0;
		if (r->state >= PERCH_RELEASED)
			*line = out.flights[--out.flights_count];
	}
	qsort(out.flights, out.flights_count, sizeof(*out.flights), by_start);
	return &out;
}

static const struct perch_clearance *read_proof(
	const struct island_history *history, const struct island_call *call,
	time_ms now)
{
	static struct perch_clearance out;

	for (size_t i = history->count; i-- > 0;) {
		const struct perch_transition *change = &history->all[i];
		const struct perch_reservation *r = &change->reservation;

		if (change->height != call->number ||
			change->cause != OP_CLEAR ||
			!is_same(&r->id, &call->id))
			continue;
		out = (struct perch_clearance){true, r->id,
			.operator_key = r->operator_key,
			.movement = r->movement, .from = change->time,
			.until = r->until, .nonce = r->nonce,
			.version = r->version, .height = change->height,
			.time = change->time};
		memcpy(out.port, r->port, sizeof(out.port));
		memcpy(out.pad, r->pad, sizeof(out.pad));
		memcpy(out.aircraft, r->aircraft, sizeof(out.aircraft));
		return now < out.until ? &out : NULL;
	}
	return NULL;
}

/* Return the last operation of this kind about the call's reservation, from the
 * call's block up to the block `last`; or NULL. */
static const struct archive_op *find_op(const struct sim_archive *archive,
	const struct island_call *call, enum op_number kind, uint64_t last)
{
	const struct archive_block *block = &archive->blocks[last];

	for (size_t i = block->first + block->count;
		i-- > 0 && archive->ops[i].height >= call->number;) {
		struct op op = archive_op_of(archive, &archive->ops[i]);
		struct id id;

		if (op.kind == kind && op_read_reservation(&op, &id) &&
			is_same(&id, &call->id))
			return &archive->ops[i];
	}
	return NULL;
}

static uint64_t read_reason(
	const struct apron *apron, const struct island_call *call)
{
	const struct sim_archive *archive = apron->archive;
	struct id id = write_id(&call->id);
	const struct apron_booking *booking = ledger_find(apron, &id);
	const struct archive_op *op =
		find_op(archive, call, OP_CLEAR, archive->height);

	if (booking != NULL && booking->pad->is_shown_stopped)
		return REFUSAL_PAD_STOPPED;
	if (booking != NULL && apron->now < booking->pad->unusable_until)
		return REFUSAL_PAD_UNUSABLE;
	return op != NULL && apron->now < archive->blocks[op->height].time +
						  REFUSAL_MS
		       ? op->code
		       : 0;
}

/* The list is that of the newest state, also while the evaluator lags. NULL:
 * the flight has ended. */
static const struct place_list *read_places(struct apron *apron,
	const struct island_history *history,
	const struct apron_aircraft *aircraft, const struct island_call *call)
{
	const struct perch_reservation *landing = NULL, *take_off = NULL;
	struct place_question question = {
		.now = latest(apron->now, state_time(apron->state) + 1)};

	for (size_t i = 0; i < history->count; i++) {
		const struct perch_transition *change = &history->all[i];
		const struct perch_reservation *r = &change->reservation;

		if (is_same(&r->id, &call->id)) {
			landing = r;
			places_follow(&question.past, change->cause, r->start);
		} else if (r->has_pair && is_same(&r->pair, &call->id)) {
			take_off = r;
		}
	}
	if (landing == NULL || !places_set_flight(&question, landing, take_off))
		return NULL;
	question.landing.asked = apron->now; /* the aircraft is there */
	return choice_list(apron, aircraft, &question);
}

/* ---- transactions ---- */

static void take_receipt(struct pilot_answer *out,
	const struct receipt *receipt, uint64_t height)
{
	static struct perch_tx_status status = {.status = PERCH_FINAL};
	uint64_t code = receipt->code;

	memset(status.ops, 0, receipt->ops_count * sizeof(*status.ops));
	enum err err = convert_receipt(&status, receipt);
	CHECK(err == ERR_OK);
	status.height = status.as_of = height;

	for (size_t i = 0; i < receipt->ops_count; i++) {
		if (code == REFUSAL_GRANTED || code == REFUSAL_ROLLED_BACK)
			code = receipt->ops[i].code;
	}
	out->status = &status;
	out->outcome = code == REFUSAL_GRANTED ? PILOT_GRANTED : PILOT_REFUSED;
	out->reason = refusal_name((enum refusal)code);
}

static void read_result(struct pilot_answer *out,
	const struct sim_archive *archive, const struct station_tx *tx)
{
	const struct archive_op *op =
		archive_find_tx(archive, &tx->wallet, &tx->id);
	struct receipt receipt;

	CHECK(op != NULL);
	receipt.code = REFUSAL_GRANTED;
	receipt.ops_count = tx->count;
	for (size_t i = 0; i < tx->count; i++)
		receipt.ops[i] = archive_receipt_of(archive, op + i);
	take_receipt(out, &receipt, op->height);
}

static void dry_run(struct pilot_answer *out, struct apron *apron,
	const struct station_tx *tx)
{
	struct receipt receipt;

	ledger_dry_run(apron, &receipt, tx);
	take_receipt(out, &receipt, apron->archive->height);
	if (out->outcome == PILOT_REFUSED)
		story_trace(apron, NULL, "a dry run of `%s` is refused: %s",
			op_find(tx->ops[tx->count - 1].kind)->name,
			out->reason);
}

struct pilot_answer evaluator_answer(struct island_evaluator *evaluator,
	struct apron *apron, const struct apron_aircraft *aircraft,
	const struct island_call *call)
{
	const struct island_history *history =
		&evaluator->histories[aircraft->index];
	struct pilot_answer out = {call->ticket, PILOT_GRANTED,
		.valid_until = call->tx != NULL ? call->tx->valid_until : 0};
	enum pilot_action_kind kind = call->kind;

	if (call->is_lost) {
		out.outcome = PILOT_UNKNOWN;
		out.reason = "timeout";
	} else if (kind == PILOT_READ_HEAD) {
		out.number = apron->archive->height;
	} else if (kind == PILOT_READ_LOG) {
		out.log = read_log(history, apron, call);
	} else if (kind == PILOT_READ_HISTORY) {
		out.history = read_history(history, apron, call);
	} else if (kind == PILOT_READ_TIMETABLE) {
		out.timetable = read_timetable(evaluator, apron, call);
	} else if (kind == PILOT_READ_PROOF) {
		out.clearance = read_proof(history, call, apron->now);
		out.outcome = out.clearance ? PILOT_GRANTED : PILOT_REFUSED;
	} else if (kind == PILOT_READ_PLACES) {
		out.places = read_places(apron, history, aircraft, call);
		out.outcome = out.places ? PILOT_GRANTED : PILOT_REFUSED;
	} else if (kind == PILOT_READ_REASON) {
		out.number = read_reason(apron, call);
	} else if (call->tx != NULL && kind == PILOT_DRY_RUN) {
		dry_run(&out, apron, call->tx);
	} else if (call->tx != NULL) {
		read_result(&out, apron->archive, call->tx);
	}
	return out;
}
