/* airway/reserve.c -- POST /reserve: book all elements in one transaction.
 *
 * The same request must not book twice, also after a crash or through another
 * service. So the transaction's id is a hash of the request, and the ledger
 * derives the reservations' ids from that: any service can look them up. And an
 * element names one pad, so two copies of it can never both be live.
 *
 * The ledger takes an id once. But a request may come again after a refusal or
 * a DELETE, and has to be tried anew. So the id's last byte counts the rounds.
 */
#include "db.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"

enum {
	ELEMENTS_MAX = PERCH_OPS_MAX / 2, /* each may need a `confirm`, too */
	ROUNDS_MAX = 64,
	NO_HALF = -1,
};

static const struct field request_fields[] = {
	{"data", FIELD_ARRAY, 1, ELEMENTS_MAX, true},
	{0},
};

static const struct field element_fields[] = {
	{"groupReservationId", FIELD_UUID, .is_required = true},
	{"dronePortId", FIELD_TEXT, 1, PAD_ID_MAX, true},
	{"aircraftId", FIELD_UUID},
	{"routeReservationId", FIELD_UUID},
	{"usageType", FIELD_INTEGER, 1, 3, true},
	{"reservationTimeFrom", FIELD_TIME, .is_required = true},
	{"reservationTimeTo", FIELD_TIME, .is_required = true},
	{0},
};

struct element {
	const cJSON *values;
	const char *group, *pad_id;
	char serial[PERCH_NAME_MAX + 1];
	struct named_pad pad;
	struct perch_reserve op;
	int half;     /* index of the flight's other element, or NO_HALF */
	size_t place; /* index of its operation in the transaction */
};

struct reserve_request {
	struct api_call *call;
	size_t count;
	struct element elements[ELEMENTS_MAX];
	struct element *by_place[ELEMENTS_MAX];
	struct id tx_id; /* the last byte is the present round */
};

/* ---- the request ---- */

static bool read_element(
	struct api_call *call, struct element *out, cJSON *values)
{
	*out = (struct element){
		.values = values,
		.group = member_text(values, "groupReservationId"),
		.pad_id = member_text(values, "dronePortId"),
		.half = NO_HALF,
	};
	out->op = (struct perch_reserve){
		.port = out->pad.port.name,
		.start = member_integer(values, "reservationTimeFrom", 0),
		.end = member_integer(values, "reservationTimeTo", 0),
		.aircraft = aircraft_serial(out->serial, call->airway,
			member_text(values, "aircraftId")),
		.movement = movement_of(member_integer(values, "usageType", 0)),
	};

	if (!call_check_window(call, out->op.start, out->op.end) ||
		!pad_find_usable(call, out->pad_id, &out->pad))
		return false;
	out->op.pad = out->pad.port.pads[out->pad.pad].name;
	return true;
}

/* Read the elements, and derive the transaction's id from them. */
static bool read_request(struct reserve_request *request)
{
	struct api_call *call = request->call;
	const cJSON *item;

	if (!call_read(call, request_fields))
		return false;

	cJSON *checked = cJSON_AddArrayToObject(call->values, "elements");
	cJSON_ArrayForEach (item, member_of(call->values, "data")) {
		cJSON *values = cJSON_CreateObject();
		cJSON_AddItemToArray(checked, values);
		if (!call_check(call, values, element_fields, item) ||
			!read_element(call,
				&request->elements[request->count++], values))
			return false;
	}

	struct hasher hasher;
	hash_start(&hasher);
	for (size_t i = 0; i < request->count; i++) {
		const struct element *one = &request->elements[i];
		const char *route =
			member_text(one->values, "routeReservationId");
		char line[300];
		int size = snprintf(line, sizeof(line),
			"perch/airway %s %s %s/%s %u %lld %lld %s\n",
			one->group, route == NULL ? "-" : route, one->op.port,
			one->op.pad, one->op.movement, (long long)one->op.start,
			(long long)one->op.end, one->serial);
		hash_add(&hasher, view_of(line, (size_t)size));
	}

	struct hash hash = hash_end(&hasher);
	memcpy(&request->tx_id, &hash, ID_SIZE);
	return true;
}

/* ---- flights ---- */

/* Return the earliest element without a half that can be the landing of this
 * take-off, or NO_HALF. */
static int find_landing(
	const struct reserve_request *request, const struct element *take_off)
{
	int found = NO_HALF;
	for (int i = 0; i < (int)request->count; i++) {
		const struct element *one = &request->elements[i];
		if (one->op.movement == PERCH_ARRIVAL && one->half == NO_HALF &&
			strcmp(one->group, take_off->group) == 0 &&
			strcmp(one->serial, take_off->serial) == 0 &&
			one->op.start >=
				take_off->op.start + PAIR_FLIGHT_MS_MIN &&
			(found == NO_HALF ||
				one->op.start <
					request->elements[found].op.start))
			found = i;
	}
	return found;
}

/* Order the operations by their start: a take-off has to come before its
 * landing. The latest take-off chooses its landing first, so that no flight
 * spans another one. */
static void find_flights(struct reserve_request *request)
{
	for (size_t i = 0; i < request->count; i++) {
		struct element *one = &request->elements[i];
		for (size_t k = 0; k < request->count; k++) {
			time_ms other = request->elements[k].op.start;
			one->place += other < one->op.start ||
				      (other == one->op.start && k < i);
		}
		request->by_place[one->place] = one;
	}

	for (size_t place = request->count; place-- > 0;) {
		struct element *one = request->by_place[place];
		if (one->op.movement == PERCH_DEPARTURE)
			one->half = find_landing(request, one);
		if (one->op.movement != PERCH_DEPARTURE || one->half == NO_HALF)
			continue;

		struct element *landing = &request->elements[one->half];
		landing->half = (int)(one - request->elements);
		landing->op.pair = one->op.pair = (unsigned)place + 1;
	}
}

/* ---- rounds ---- */

static struct id id_of(const struct reserve_request *request, size_t place)
{
	return reservation_id_of(
		&request->call->company->pair.key, &request->tx_id, place);
}

/* Go to the round that has live reservations. Return their number, or 0. */
static size_t find_live_round(struct reserve_request *request)
{
	const struct state *state = ledger_state(request->call->airway);
	struct record_reservation record;
	size_t count = 0;
	for (uint8_t round = 0; round < ROUNDS_MAX && count == 0; round++) {
		request->tx_id.bytes[ID_SIZE - 1] = round;
		for (size_t place = 0; place < request->count; place++) {
			struct id id = id_of(request, place);
			count += state_reservation(state, &id, &record);
		}
	}
	return count;
}

/* Run a statement about the note of one operation, and return its row. */
static cJSON *run_on_note(
	const struct reserve_request *request, size_t place, const char *sql)
{
	const struct element *one = request->by_place[place];
	const struct api_call *call = request->call;
	const struct record_reservation record = {
		.id = id_of(request, place),
		.port = view_text(one->op.port),
		.pad = view_text(one->op.pad),
		.start = (uint64_t)one->op.start,
		.end = (uint64_t)one->op.end,
		.operator_key = call->company->pair.key,
		.aircraft = view_text(one->serial),
		.movement = one->op.movement,
	};

	cJSON *values = booking_values(call->airway, &record);
	cJSON_AddStringToObject(values, "grouped", one->group);
	cJSON_AddStringToObject(values, "route",
		member_text(one->values, "routeReservationId"));
	cJSON_AddNumberToObject(
		values, "now", (double)member_integer(call->values, "now", 0));
	cJSON_AddNumberToObject(
		values, "until", (double)ledger_valid_until(call->airway));

	cJSON *row = db_row(sql, values);
	cJSON_Delete(values);
	return row;
}

static bool run_on_notes(const struct reserve_request *request, const char *sql)
{
	bool has_run = true;
	for (size_t place = 0; has_run && place < request->count; place++) {
		cJSON *row = run_on_note(request, place, sql);
		has_run = row != NULL;
		cJSON_Delete(row);
	}
	return has_run;
}

static bool write_notes(const struct reserve_request *request)
{
	return run_on_notes(request,
		"INSERT INTO notes VALUES (:id, :company, :grouped, :route, "
		":now,"
		" :now, :until, NULL, :pad, :start, :stop, :aircraft, :serial,"
		" :usage) ON CONFLICT DO UPDATE SET until = :until, state = "
		"NULL,"
		" grouped = :grouped, route = iif(grouped IS NULL, :route, "
		"route)");
}

/* Go to the first round that the ledger would take. All services choose the
 * same one, so that an attempt with an unknown outcome cannot take effect after
 * its successor. Avoid the ids of reservations that have ended: a late DELETE
 * may still name them. False: all rounds are used. */
static bool find_free_round(struct reserve_request *request, bool is_choosy)
{
	const struct api_call *call = request->call;
	struct record_seen seen;

	for (uint8_t round = 0; round < ROUNDS_MAX; round++) {
		request->tx_id.bytes[ID_SIZE - 1] = round;
		if (state_seen(ledger_state(call->airway),
			    &call->company->pair.key, &request->tx_id, &seen))
			continue;

		cJSON *note = run_on_note(
			request, 0, "SELECT state FROM notes WHERE id = :id");
		bool has_ended = member_integer(note, "state", 0) != 0;
		cJSON_Delete(note);
		if (!has_ended || !is_choosy)
			return true;
	}
	return false;
}

/* ---- the transaction and the answer ---- */

/* The airways know no holds. So at a port that holds reservations, the same
 * transaction confirms them. One `confirm` is for both halves of a flight. */
static bool needs_confirm(
	const struct reserve_request *request, const struct element *one)
{
	if (one->half == NO_HALF)
		return one->pad.port.hold > 0;
	return one->op.movement == PERCH_DEPARTURE &&
	       one->pad.port.hold + request->elements[one->half].pad.port.hold >
		       0;
}

static bool is_single_end(const struct element *one)
{
	return one->op.movement != PERCH_ANY && one->half == NO_HALF;
}

/* The published caller books 15 minutes for each end of a flight, in two calls.
 * For a short flight they overlap, which the ledger allows only in a pair. True
 * if only that has caused the refusal: then this end can do without the
 * aircraft's name, until `join` gives it that. */
static bool overlaps_other_end(const struct reserve_request *request)
{
	const struct api_call *call = request->call;
	size_t place = call->refused_op % request->count;
	if (call->refusal.code != REFUSAL_AIRCRAFT_BUSY ||
		(call->nameless >> place & 1) != 0 ||
		!is_single_end(request->by_place[place]))
		return false;
	cJSON *row = run_on_note(request, place,
		"SELECT min(grouped IS :grouped AND usage = 3 - :usage"
		" AND iif(:usage = 1, start > :start, start <= :start))"
		" AS found"
		" FROM notes AS n WHERE company = :company AND state IS NULL"
		" AND serial = :serial AND start < :stop AND stop > :start"
		" AND EXISTS (SELECT 1 FROM live(n.id))");
	bool found = member_integer(row, "found", 0) > 0;
	cJSON_Delete(row);
	return found;
}

/* True if an earlier call may have booked the other end of this one's flight.
 * The state may lack that reservation yet. */
static bool may_have_other_end(const struct reserve_request *request)
{
	if (request->count != 1 || !is_single_end(request->by_place[0]))
		return false;

	cJSON *row = run_on_note(request, 0,
		"SELECT 1 AS found FROM notes WHERE grouped = :grouped"
		" AND company = :company AND serial = :serial AND serial != ''"
		" AND usage = 3 - :usage AND state IS NULL");
	bool found = member_integer(row, "found", 0) > 0;
	cJSON_Delete(row);
	return found;
}

/* Join a single take-off with the next booking of its group and aircraft, if
 * that is a single landing; a landing likewise with the booking before it.
 * Return true if the call waits for that. A refusal leaves both as they are. */
static bool join_other_end(const struct reserve_request *request)
{
	static struct perch_tx tx;
	struct api_call *call = request->call;
	struct record_reservation record;
	struct id ends[2] = {id_of(request, 0)};
	struct perch_id ids[2];

	if (call->has_joined || !may_have_other_end(request))
		return false;
	cJSON *row = run_on_note(request, 0,
		"SELECT iif(l.usage = 3 - :usage, n.id, '') AS id"
		" FROM notes AS n, live(n.id) AS l WHERE grouped = :grouped"
		" AND n.company = :company AND n.serial = :serial"
		" AND iif(:usage = 1, l.start > :start, l.start < :start)"
		" ORDER BY abs(l.start - :start) LIMIT 1");
	const char *other = member_text(row, "id");
	bool found = other != NULL && uuid_read(&ends[1], other);
	cJSON_Delete(row);

	for (size_t i = 0; i < 2; i++) {
		if (!found ||
			!state_reservation(ledger_state(call->airway), &ends[i],
				&record) ||
			record.pair.size > 0 ||
			record.state != RESERVATION_CONFIRMED)
			return false;
		convert_id(&ids[i], &ends[i]);
	}

	perch_tx_start(&tx, PERCH_ALL);
	CHECK(perch_tx_join(&tx, &ids[0], &ids[1]) == PERCH_OK);
	call->has_joined = true;
	call->needs_no_state = false;
	ledger_submit(call, &call->company->pair, &tx);
	return true;
}

static void submit(struct reserve_request *request)
{
	static struct perch_tx tx;
	struct api_call *call = request->call;
	enum perch_err err = PERCH_OK;

	if (!find_free_round(request, true) &&
		!find_free_round(request, false)) {
		call_refuse(call, MHD_HTTP_TOO_MANY_REQUESTS,
			TEXT(call,
				"the same request came too often; wait a "
				"minute",
				"同じ要求が多すぎます。1分お待ちください"));
		return;
	}

	tx.op_count = 0;
	convert_id(&tx.id, &request->tx_id);
	for (size_t i = 0; i < request->count && err == PERCH_OK; i++) {
		struct perch_reserve op = request->by_place[i]->op;
		if ((call->nameless >> i & 1) != 0)
			op.aircraft = NULL;
		err = perch_tx_reserve(&tx, &op);
	}

	for (size_t i = 0; i < request->count && err == PERCH_OK; i++) {
		struct id own = id_of(request, i);
		struct perch_id id;
		convert_id(&id, &own);
		if (needs_confirm(request, request->by_place[i]))
			err = perch_tx_confirm(&tx, &id, 1);
	}
	CHECK(err == PERCH_OK); /* read_request has checked all values */
	call->needs_no_state = !may_have_other_end(request);
	if (write_notes(request))
		ledger_submit(call, &call->company->pair, &tx);
	else
		call_fail(call);
}

static void answer_ids(const struct reserve_request *request)
{
	char text[UUID_SIZE];
	cJSON *answer = cJSON_CreateObject();
	cJSON *ids = cJSON_AddArrayToObject(answer, "dronePortReservationIds");
	for (size_t i = 0; i < request->count; i++) {
		struct id id = id_of(request, request->elements[i].place);
		cJSON_AddItemToArray(
			ids, cJSON_CreateString(uuid_write(text, &id)));
	}
	call_answer(request->call, answer);
}

/* True if each reservation is as the request wants it. Add a `confirm` for
 * those that are held: their port has got a hold time since our last block. */
static bool is_as_requested(
	const struct reserve_request *request, struct perch_tx *confirms)
{
	for (size_t place = 0; place < request->count; place++) {
		const struct element *one = request->by_place[place];
		struct id own = id_of(request, place);
		struct record_reservation record;
		struct perch_id id;

		if (!state_reservation(ledger_state(request->call->airway),
			    &own, &record) ||
			!view_equal(record.pad, view_text(one->op.pad)) ||
			(time_ms)record.start != one->op.start ||
			(time_ms)record.end != one->op.end)
			return false;

		convert_id(&id, &own);
		if (record.state == RESERVATION_HELD &&
			(one->half == NO_HALF ||
				one->op.movement == PERCH_DEPARTURE))
			CHECK(perch_tx_confirm(confirms, &id,
				      (unsigned)record.version) == PERCH_OK);
	}
	return true;
}

/* Answer a request whose reservations are in the state. */
static void answer_booked(const struct reserve_request *request)
{
	static struct perch_tx confirms;
	struct api_call *call = request->call;

	perch_tx_start(&confirms, PERCH_ALL);
	if (!is_as_requested(request, &confirms)) {
		call_refuse(call, MHD_HTTP_CONFLICT,
			TEXT(call,
				"this request was booked before, and a part of "
				"it has moved or ended; cancel the rest, or "
				"send only that part",
				"この要求は予約済みで、一部は変更または終了して"
				"います。残りを取り消すか、"
				"その分だけを送ってください"));
	} else if (confirms.op_count > 0 && call->refusal.code != 0) {
		call_explain(call, request->elements[0].pad_id);
	} else if (confirms.op_count > 0) {
		call->needs_no_state = false;
		ledger_submit(call, &call->company->pair, &confirms);
	} else if (!write_notes(request)) {
		call_fail(call);
	} else if (!join_other_end(request)) {
		answer_ids(request);
	}
}

void serve_reserve(struct api_call *call)
{
	static struct reserve_request request;

	request.call = call;
	request.count = 0;

	if ((!call->airway->was_fresh && !ledger_is_fresh(call)) ||
		!read_request(&request))
		return;

	find_flights(&request);
	if (call->is_granted && call->needs_no_state) {
		request.tx_id = call->tx_id;
		answer_ids(&request);
		return;
	}

	if (call->refusal.code != 0) {
		request.tx_id = call->tx_id;
		run_on_notes(&request,
			"DELETE FROM notes WHERE id = :id AND state IS NULL"
			" AND NOT EXISTS (SELECT 1 FROM live(:id))");
	}

	if (find_live_round(&request) > 0) {
		if (ledger_is_fresh(call))
			answer_booked(&request);
	} else if (overlaps_other_end(&request)) {
		call->nameless |= UINT32_C(1)
				  << call->refused_op % request.count;
		submit(&request);
	} else if (call->refusal.code != 0 &&
		   call->refused_op >= request.count && !call->has_retried) {
		call->has_retried = true; /* the port holds no longer */
		submit(&request);
	} else if (call->refusal.code != 0) {
		call_explain(
			call, request.by_place[call->refused_op % request.count]
				      ->pad_id);
	} else {
		submit(&request);
	}
}
