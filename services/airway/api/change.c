/* airway/api/change.c -- PUT and DELETE /reserve: move or cancel reservations.
 *
 * Both compare the ledger with what the caller wants, and send a transaction
 * only if they differ. So a repeated call succeeds, and changes nothing.
 */
#include "change.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "bookings.h"
#include "airway/call.h"
#include "airway/store/db.h"
#include "airway/ledger/flights.h"
#include "airway/ledger/groups.h"
#include "airway/ledger/ledger.h"
#include "airway/ledger/names.h"
#include "ports.h"
#include "airway/ledger/quotes.h"
#include "airway/ledger/tags.h"

static struct perch_tx tx;

/* Find a live reservation of the call's company. */
static bool find_own(const struct api_call *call, const char *uuid,
	struct record_reservation *out)
{
	struct id id;
	return uuid_read(&id, uuid) &&
	       state_reservation(ledger_state(call->airway), &id, out) &&
	       key_equal(&out->operator_key, &call->company->pair.key);
}

/* ---- PUT ---- */

static const struct field change_fields[] = {
	{"dronePortReservationId", FIELD_UUID, .is_required = true},
	{"dronePortId", FIELD_TEXT, 1, PAD_ID_MAX},
	{"aircraftId", FIELD_UUID},
	{"routeReservationId", FIELD_UUID},
	{"usageType", FIELD_INTEGER, 1, 3},
	{"reservationTimeFrom", FIELD_TIME},
	{"reservationTimeTo", FIELD_TIME},
	{0},
};

/* On the ledger, a reservation keeps its port, aircraft and movement. A new one
 * would have another id, which a caller of PUT does not expect. */
static bool is_possible(struct api_call *call,
	const struct record_reservation *record, const struct named_pad *pad)
{
	const cJSON *aircraft = field_of(call->values, "aircraftId");
	int usage = usage_of(record->movement);
	char serial[PERCH_NAME_MAX + 1];
	aircraft_serial(serial, call->airway, cJSON_GetStringValue(aircraft));

	if (view_equal(view_text(pad->port.name), record->port) &&
		field_integer(call->values, "usageType", usage) == usage &&
		(aircraft == NULL ||
			view_equal(view_text(serial), record->aircraft)))
		return true;

	call_refuse(call, MHD_HTTP_CONFLICT,
		TEXT(call, "a reservation keeps its port, aircraft and "
			   "usageType; cancel it, and book a new one"));
	return false;
}

static void answer_changed(
	struct api_call *call, const struct record_reservation *record)
{
	const cJSON *route = field_of(call->values, "routeReservationId");
	char group[UUID_SIZE];
	cJSON *values = booking_values(call->airway, record);

	cJSON_AddStringToObject(values, "grouped", group_name(group, record));
	cJSON_AddItemToObject(values, "route", cJSON_Duplicate(route, false));
	cJSON_AddBoolToObject(values, "has_route", route != NULL);
	cJSON_AddNumberToObject(values, "now", (double)clock_wall());

	if (db_run("INSERT INTO notes (id, company, grouped, route, changed, "
		   "pad, start,"
		   " stop, aircraft, serial, usage) VALUES (:id, :company,"
		   " :grouped, :route, :now, :pad, :start, :stop, :aircraft, "
		   ":serial,"
		   " :usage) ON CONFLICT DO UPDATE SET changed = :now,"
		   " route = iif(:has_route, :route, route), pad = :pad,"
		   " start = :start, stop = :stop",
		    values)) {
		cJSON *answer = cJSON_CreateObject();
		cJSON_AddStringToObject(answer, "dronePortReservationId",
			field_text(values, "id"));
		call_answer(call, answer);
	} else {
		call_fail(call);
	}

	cJSON_Delete(values);
}

static void move_round_trip(struct api_call *call,
	const struct record_reservation *record, const struct named_pad *pad,
	time_ms start, time_ms end)
{
	static struct flight_end wanted;

	end_read(&wanted, call->airway, record);
	wanted.pad = *pad;
	wanted.start = start;
	wanted.end = end;

	perch_tx_start(&tx, PERCH_ALL);
	flight_write_move(&tx, call, &wanted);
	quotes_sign(call, &tx, true);
	ledger_submit(call, &call->company->pair, &tx);
}

/* After its start, a reservation cannot move, but it can end later. */
static void move(struct api_call *call, const struct record_reservation *record,
	const struct named_pad *pad, const char *pad_id)
{
	const char *name = pad->port.pads[pad->pad].name;
	struct period was = booking_window(ledger_state(call->airway), record);
	time_ms start =
		field_integer(call->values, "reservationTimeFrom", was.from);
	time_ms end =
		field_integer(call->values, "reservationTimeTo", was.until);
	bool stays =
		start == was.from && view_equal(view_text(name), record->pad);
	struct perch_id id;

	if (call->is_granted || (stays && end == was.until)) {
		answer_changed(call, record);
	} else if (call->refusal.code != 0) {
		call_explain(call, pad_id);
	} else if (!call_check_window(call, start, end)) {
		return;
	} else if (was.from != (time_ms)record->start ||
		   was.until != (time_ms)record->end) {
		move_round_trip(call, record, pad, start, end);
	} else {
		convert_id(&id, &record->id);
		perch_tx_start(&tx, PERCH_ALL);
		enum perch_err err =
			stays && end > was.until &&
					start < clock_wall() + pad->port.lead
				? perch_tx_extend(&tx, &id, end, 0, NULL)
				: perch_tx_amend(&tx,
					  &(struct perch_amend){
						  &id,
						  (unsigned)record->version,
						  name,
						  start,
						  end,
					  });
		CHECK(err == PERCH_OK);
		quotes_sign(call, &tx, true);
		ledger_submit(call, &call->company->pair, &tx);
	}
}

void serve_change(struct api_call *call)
{
	struct record_reservation record;
	struct named_pad pad;
	char own_pad[PAD_ID_MAX + 1];

	if (!call_read(call, change_fields) || !ledger_is_fresh(call))
		return;

	const char *id = field_text(call->values, "dronePortReservationId");
	const char *pad_id = field_text(call->values, "dronePortId");
	cJSON_AddStringToObject(call->values, "id", id);

	if (find_own(call, id, &record)) {
		if (pad_id == NULL)
			pad_id = pad_name_of(own_pad, call->airway, &record);
		if (pad_find_usable(call, pad_id, &pad) &&
			is_possible(call, &record, &pad))
			move(call, &record, &pad, pad_id);
		return;
	}

	cJSON *ended = booking_find(call, true);
	if (ended != NULL)
		call_refuse(call, MHD_HTTP_CONFLICT,
			TEXT(call, "this reservation has ended, so it cannot "
				   "change; book a new one"));
	cJSON_Delete(ended);
}

/* ---- DELETE ---- */

/* Add a `cancel`, unless the transaction cancels the flight's other half
 * already: that ends both. `added` has the id of each operation. */
static void add_cancel(
	struct id added[PERCH_OPS_MAX], const struct record_reservation *record)
{
	struct perch_id id;
	for (size_t i = 0; i < tx.op_count; i++) {
		if (view_equal(view_of(&added[i], ID_SIZE), record->pair))
			return;
	}
	convert_id(&id, &record->id);
	if (perch_tx_cancel(&tx, &id) == PERCH_OK)
		added[tx.op_count - 1] = record->id;
}

/* After `unknown_reservation`, somebody else has just ended one of them. */
static void submit_cancels(struct api_call *call, const char *id)
{
	if (call->refusal.code != 0 &&
		call->refusal.code != REFUSAL_UNKNOWN_RESERVATION)
		call_explain(call, id);
	else
		ledger_submit(call, &call->company->pair, &tx);
}

/* True if a transaction that books for the group may still take effect. */
static bool has_open_attempt(const struct api_call *call, const cJSON *attempts)
{
	const cJSON *attempt;
	struct record_executed_tx executed;
	struct id id;

	cJSON_ArrayForEach (attempt, attempts) {
		if (uuid_read(&id, field_text(attempt, "tx")) &&
			!state_executed_tx(ledger_state(call->airway),
				&call->company->pair.key, &id, &executed))
			return true;
	}
	return false;
}

/* Answer the DELETE of a group that has no live reservation. */
static void answer_empty(struct api_call *call, const char *id)
{
	cJSON *attempts = db_rows("SELECT tx FROM attempts WHERE grouped = :id"
				  " AND company = :company AND until > :now",
		call->values);
	cJSON *note = db_row("SELECT 1 FROM notes WHERE grouped = :id"
			     " AND company = :company LIMIT 1",
		call->values);

	if (attempts == NULL || note == NULL ||
		!db_run("UPDATE notes SET lost = 0, changed = :now WHERE"
			" grouped = :id AND company = :company AND lost = 1",
			call->values) ||
		!db_run("UPDATE notes SET lost = 0 WHERE grouped = :id"
			" AND company = :company AND lost IS NULL",
			call->values))
		call_fail(call);
	else if (has_open_attempt(call, attempts))
		call_refuse(call, MHD_HTTP_SERVICE_UNAVAILABLE,
			TEXT(call, "a booking of this group may still take "
				   "effect; try again"));
	else if (note->child != NULL || call->has_sent)
		call_answer(call, NULL);
	else
		call_refuse(call, MHD_HTTP_BAD_REQUEST,
			TEXT(call, "this company has no group %s; for one "
				   "reservation, add "
				   "?dronePortReservationIdFlag=true"),
			id);

	cJSON_Delete(attempts);
	cJSON_Delete(note);
}

/* A group with more reservations than one transaction holds takes several. */
static void cancel_group(struct api_call *call, const char *id)
{
	struct id added[PERCH_OPS_MAX];
	struct record_reservation record;
	cJSON *members = group_members(call, id);
	const cJSON *member;

	if (members == NULL)
		return;
	cJSON_ArrayForEach (member, members) {
		if (member_read(call, member, &record))
			add_cancel(added, &record);
	}
	cJSON_Delete(members);

	if (tx.op_count > 0)
		submit_cancels(call, id);
	else
		answer_empty(call, id);
}

/* Add a `cancel` for the landing that was added to this take-off. */
static void add_cancel_of_return(
	struct api_call *call, const char *group, const char *take_off)
{
	struct id id, added[PERCH_OPS_MAX];
	struct record_reservation record;
	cJSON *members = group == NULL ? NULL : group_members(call, group);
	const cJSON *member;

	CHECK(uuid_read(&id, take_off));
	cJSON_ArrayForEach (member, members) {
		if (member_read(call, member, &record) && is_added(&record) &&
			view_equal(record.pair, view_of(&id, ID_SIZE)))
			add_cancel(added, &record);
	}
	cJSON_Delete(members);
}

/* The caller has given up a reservation that has ended. A round trip may still
 * have its landing. If the reservation was lost, the other end of its flight
 * may be booked again. */
static void cancel_ended(struct api_call *call, const char *id)
{
	cJSON *found = booking_find(call, false);

	if (found == NULL)
		return;
	add_cancel_of_return(call, field_text(found, "groupReservationId"), id);
	cJSON_Delete(found);
	if (call->status != 0)
		return;

	if (tx.op_count > 0)
		submit_cancels(call, id);
	else if (db_run("UPDATE notes SET lost = 0, changed = :now WHERE id = "
			":id"
			" AND lost",
			 call->values))
		call_answer(call, NULL);
	else
		call_fail(call);
}

void serve_cancel(struct api_call *call)
{
	static const struct field fields[] = {
		{"id", FIELD_UUID, .is_required = true},
		{"dronePortReservationIdFlag", FIELD_FLAG}, {0}};
	struct record_reservation record;
	struct id added[PERCH_OPS_MAX];

	if (!call_read(call, fields))
		return;

	const char *id = field_text(call->values, "id");
	bool is_single = cJSON_IsTrue(
		field_of(call->values, "dronePortReservationIdFlag"));

	perch_tx_start(&tx, PERCH_ALL);
	if (is_single && find_own(call, id, &record)) {
		add_cancel(added, &record);
		submit_cancels(call, id);
		return;
	}

	if (!ledger_is_fresh(call))
		return;
	if (is_single)
		cancel_ended(call, id);
	else
		cancel_group(call, id);
}
