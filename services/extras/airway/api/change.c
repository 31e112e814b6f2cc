/* airway/api/change.c -- PUT and DELETE /reserve: move or cancel reservations.
 *
 * Both compare the ledger with what the caller wants, and send a transaction
 * only if they differ. So a repeated request succeeds, and changes nothing.
 */
#include "change.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "bookings.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "airway/ledger/flights.h"
#include "airway/ledger/groups.h"
#include "airway/ledger/ledger.h"
#include "airway/ledger/names.h"
#include "ports.h"
#include "airway/ledger/quotes.h"
#include "airway/ledger/tags.h"

static struct perch_tx tx;

/* Find a live reservation of the request's company. */
static bool find_own(const struct airway_request *request, const char *uuid,
	struct record_reservation *out)
{
	struct id id;
	return uuid_read(&id, uuid) &&
	       state_reservation(ledger_state(request->airway), &id, out) &&
	       company_of(request->airway, &out->operator_key) ==
		       request->company;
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
static bool is_possible(struct airway_request *request,
	const struct record_reservation *record, const struct named_pad *pad)
{
	const cJSON *aircraft = field_of(request->values, "aircraftId");
	int usage = usage_of(record->movement);
	char serial[PERCH_NAME_MAX + 1];
	aircraft_serial(
		serial, request->airway, cJSON_GetStringValue(aircraft));

	if (view_equal(view_text(pad->port.name), record->port) &&
		field_integer(request->values, "usageType", usage) == usage &&
		(aircraft == NULL ||
			view_equal(view_text(serial), record->aircraft)))
		return true;

	airway_refuse(request, HTTP_CONFLICT,
		TEXT(request, "the port, aircraft and usageType of a "
			      "reservation cannot be changed; cancel the "
			      "reservation, and book a new one"));
	return false;
}

static void answer_changed(
	struct airway_request *request, const struct record_reservation *record)
{
	const cJSON *route = field_of(request->values, "routeReservationId");
	char group[UUID_SIZE];
	cJSON *values = booking_values(request->airway, record);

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
		airway_answer(request, answer);
	} else {
		airway_fail(request);
	}

	cJSON_Delete(values);
}

static void move_round_trip(struct airway_request *request,
	const struct record_reservation *record, const struct named_pad *pad,
	time_ms start, time_ms end)
{
	static struct flight_end wanted;

	end_read(&wanted, request->airway, record);
	wanted.pad = *pad;
	wanted.start = start;
	wanted.end = end;

	perch_tx_start(&tx, PERCH_ALL);
	flight_write_move(&tx, request, &wanted);
	quotes_sign_due(request, &tx, true);
	ledger_submit(request, &request->company->pair, &tx);
}

/* After its start, a reservation cannot move, but it can end later. */
static void move(struct airway_request *request,
	const struct record_reservation *record, const struct named_pad *pad,
	const char *pad_id)
{
	const char *name = pad->port.pads[pad->pad].name;
	struct period was =
		booking_window(ledger_state(request->airway), record);
	time_ms start =
		field_integer(request->values, "reservationTimeFrom", was.from);
	time_ms end =
		field_integer(request->values, "reservationTimeTo", was.until);
	bool stays =
		start == was.from && view_equal(view_text(name), record->pad);
	struct perch_id id;

	if (request->is_granted || (stays && end == was.until)) {
		answer_changed(request, record);
	} else if (request->refusal.code != 0) {
		airway_explain(request, pad_id);
	} else if (!airway_check_window(request, start, end)) {
		return;
	} else if (was.from != (time_ms)record->start ||
		   was.until != (time_ms)record->end) {
		move_round_trip(request, record, pad, start, end);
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
		quotes_sign_due(request, &tx, true);
		ledger_submit(request, &request->company->pair, &tx);
	}
}

static void serve_change(struct airway_request *request)
{
	struct record_reservation record;
	struct named_pad pad;
	char own_pad[PAD_ID_MAX + 1];

	if (!airway_read(request, change_fields) || !ledger_is_fresh(request))
		return;

	const char *id = field_text(request->values, "dronePortReservationId");
	const char *pad_id = field_text(request->values, "dronePortId");
	cJSON_AddStringToObject(request->values, "id", id);

	if (find_own(request, id, &record)) {
		if (pad_id == NULL)
			pad_id = pad_name_of(own_pad, request->airway, &record);
		if (pad_find_usable(request, pad_id, &pad) &&
			is_possible(request, &record, &pad))
			move(request, &record, &pad, pad_id);
		return;
	}

	cJSON *ended = booking_find(request, true);
	if (ended != NULL)
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request,
				"this reservation has ended, so it cannot "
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
static void submit_cancels(struct airway_request *request, const char *id)
{
	if (request->refusal.code != 0 &&
		request->refusal.code != REFUSAL_UNKNOWN_RESERVATION)
		airway_explain(request, id);
	else
		ledger_submit(request, &request->company->pair, &tx);
}

/* True if a transaction that books for the group may still take effect. */
static bool has_open_attempt(
	const struct airway_request *request, const cJSON *attempts)
{
	const cJSON *attempt;
	struct record_executed_tx executed;
	struct id id;

	cJSON_ArrayForEach (attempt, attempts) {
		if (uuid_read(&id, field_text(attempt, "tx")) &&
			!state_executed_tx(ledger_state(request->airway),
				&request->company->pair.key, &id, &executed))
			return true;
	}
	return false;
}

/* Answer the DELETE of a group that has no live reservation. */
static void answer_empty(struct airway_request *request, const char *id)
{
	cJSON *attempts = db_rows("SELECT tx FROM attempts WHERE grouped = :id"
				  " AND company = :company AND until > :now",
		request->values);
	cJSON *note = db_row("SELECT 1 FROM notes WHERE grouped = :id"
			     " AND company = :company LIMIT 1",
		request->values);

	if (attempts == NULL || note == NULL ||
		!db_run("UPDATE notes SET lost = 0, changed = :now WHERE"
			" grouped = :id AND company = :company AND lost = 1",
			request->values) ||
		!db_run("UPDATE notes SET lost = 0 WHERE grouped = :id"
			" AND company = :company AND lost IS NULL",
			request->values))
		airway_fail(request);
	else if (has_open_attempt(request, attempts))
		airway_refuse(request, HTTP_SERVICE_UNAVAILABLE,
			TEXT(request,
				"a booking of this group is still pending, and "
				"may take effect; try again"));
	else if (note->child != NULL || request->has_sent)
		airway_answer(request, NULL);
	else
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request, "this company has no group %s; for one "
				      "reservation, add "
				      "?dronePortReservationIdFlag=true"),
			id);

	cJSON_Delete(attempts);
	cJSON_Delete(note);
}

/* A group with more reservations than one transaction holds takes several. */
static void cancel_group(struct airway_request *request, const char *id)
{
	struct id added[PERCH_OPS_MAX];
	struct record_reservation record;
	cJSON *members = group_members(request, id);
	const cJSON *member;

	if (members == NULL)
		return;
	cJSON_ArrayForEach (member, members) {
		if (member_read(request, member, &record))
			add_cancel(added, &record);
	}
	cJSON_Delete(members);

	if (tx.op_count > 0)
		submit_cancels(request, id);
	else
		answer_empty(request, id);
}

/* Add a `cancel` for the landing that was added to this take-off. */
static void add_cancel_of_return(
	struct airway_request *request, const char *group, const char *take_off)
{
	struct id id, added[PERCH_OPS_MAX];
	struct record_reservation record;
	cJSON *members = group == NULL ? NULL : group_members(request, group);
	const cJSON *member;

	CHECK(uuid_read(&id, take_off));
	cJSON_ArrayForEach (member, members) {
		if (member_read(request, member, &record) &&
			is_added(&record) &&
			view_equal(record.pair, view_of(&id, ID_SIZE)))
			add_cancel(added, &record);
	}
	cJSON_Delete(members);
}

/* The caller has given up a reservation that has ended. A round trip may still
 * have its landing. If the reservation was lost, the other end of its flight
 * may be booked again. */
static void cancel_ended(struct airway_request *request, const char *id)
{
	cJSON *found = booking_find(request, false);

	if (found == NULL)
		return;
	add_cancel_of_return(
		request, field_text(found, "groupReservationId"), id);
	cJSON_Delete(found);
	if (request->http.status != 0)
		return;

	if (tx.op_count > 0)
		submit_cancels(request, id);
	else if (db_run("UPDATE notes SET lost = 0, changed = :now WHERE id = "
			":id"
			" AND lost",
			 request->values))
		airway_answer(request, NULL);
	else
		airway_fail(request);
}

void serve_cancel(struct airway_request *request)
{
	static const struct field fields[] = {
		{"id", FIELD_UUID, .is_required = true},
		{"dronePortReservationIdFlag", FIELD_FLAG}, {0}};
	struct record_reservation record;
	struct id added[PERCH_OPS_MAX];

	if (!airway_read(request, fields))
		return;

	const char *id = field_text(request->values, "id");
	bool is_single = cJSON_IsTrue(
		field_of(request->values, "dronePortReservationIdFlag"));

	perch_tx_start(&tx, PERCH_ALL);
	if (is_single && find_own(request, id, &record)) {
		add_cancel(added, &record);
		submit_cancels(request, id);
		return;
	}

	if (!ledger_is_fresh(request))
		return;
	if (is_single)
		cancel_ended(request, id);
	else
		cancel_group(request, id);
}

const struct airway_route airway_routes_change[] = {
	{{"PUT", PATH_PORTS "/reserve"}, serve_change},
	{{0}},
};
