/* airway/api/reserve.c -- POST /reserve: book all elements in one transaction.
 *
 * The same request must not book twice, also after a crash or through another
 * service. So each reservation has a hash of the request in its tag (groups.h),
 * and that is the transaction's id, too. And an element names one pad, so two
 * copies of it can never both be live.
 *
 * The ledger takes an id once. But a request may come again after a refusal or
 * a DELETE, and has to be tried anew. So the id's last byte counts the rounds.
 */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "aircraft.h"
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

enum {
	ELEMENTS_MAX = PERCH_OPS_MAX / 2, /* each may need a `confirm`, too */
	ROUNDS_MAX = 64,
	NO_HALF = -1,
	/* The published caller books this long for each end of a flight. A
	 * shorter window is that of the whole flight. */
	END_WINDOW_MS = 15 * 60 * 1000,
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
	bool is_group_full;
	const cJSON *values;
	const char *group, *pad_id;
	struct flight_end end;
	int half;      /* index of the flight's other element, or NO_HALF */
	unsigned pair; /* the flight's number in the transaction, or 0 */
	struct hash members; /* the ids and versions that its group has */
};

struct reserve_plan {
	struct airway_request *request;
	size_t count;
	struct element elements[ELEMENTS_MAX];
	struct element *by_place[ELEMENTS_MAX];
	struct id tx_id; /* the last byte is the present round */
};

static struct perch_tx tx;

/* ---- the request ---- */

static bool read_element(
	struct airway_request *request, struct element *out, cJSON *values)
{
	struct flight_end *end = &out->end;

	*out = (struct element){
		.values = values,
		.group = field_text(values, "groupReservationId"),
		.pad_id = field_text(values, "dronePortId"),
		.half = NO_HALF,
	};
	end->start = field_integer(values, "reservationTimeFrom", 0);
	end->end = field_integer(values, "reservationTimeTo", 0);
	end->movement = movement_of(field_integer(values, "usageType", 0));
	aircraft_serial(
		end->serial, request->airway, field_text(values, "aircraftId"));
	CHECK(uuid_read(&end->tag.group, out->group));
	cJSON_AddStringToObject(values, "company", request->company->id);

	return airway_check_window(request, end->start, end->end) &&
	       pad_find_usable(request, out->pad_id, &end->pad);
}

/* Derive the transaction's id and the tags from the elements. */
static void hash_plan(struct reserve_plan *plan)
{
	struct hasher hasher;

	hash_start(&hasher);
	for (size_t i = 0; i < plan->count; i++) {
		const struct element *one = &plan->elements[i];
		const struct flight_end *end = &one->end;
		const char *route =
			field_text(one->values, "routeReservationId");
		char line[300];
		int size = snprintf(line, sizeof(line),
			"perch/airway %s %s %s/%s %u %lld %lld %s\n",
			one->group, route == NULL ? "-" : route,
			end->pad.port.name,
			end->pad.port.pads[end->pad.pad].name, end->movement,
			(long long)end->start, (long long)end->end,
			end->serial);
		hash_add(&hasher, view_of(line, (size_t)size));
	}

	struct hash hash = hash_end(&hasher);
	memcpy(&plan->tx_id, &hash, ID_SIZE);
	for (size_t i = 0; i < plan->count; i++) {
		struct group_tag *tag = &plan->elements[i].end.tag;
		memcpy(tag->request, &hash, sizeof(tag->request));
	}
}

static bool read_plan(struct reserve_plan *plan)
{
	struct airway_request *request = plan->request;
	const cJSON *item;

	if (!airway_read(request, request_fields))
		return false;

	cJSON *checked = cJSON_AddArrayToObject(request->values, "elements");
	cJSON_ArrayForEach (item, field_of(request->values, "data")) {
		cJSON *values = cJSON_CreateObject();
		cJSON_AddItemToArray(checked, values);
		if (!airway_check(request, values, element_fields, item) ||
			!read_element(request, &plan->elements[plan->count++],
				values))
			return false;
	}

	hash_plan(plan);
	return true;
}

/* ---- flights within the request ---- */

/* Order the operations by their start: a take-off has to come before its
 * landing. */
static void sort_elements(struct reserve_plan *plan)
{
	for (size_t i = 0; i < plan->count; i++) {
		struct flight_end *one = &plan->elements[i].end;
		time_ms rank = rank_of(one->start, one->movement);
		for (size_t k = 0; k < plan->count; k++) {
			const struct flight_end *end = &plan->elements[k].end;
			time_ms other = rank_of(end->start, end->movement);
			if (other < rank || (other == rank && k < i))
				one->tag.place++;
		}
		plan->by_place[one->tag.place] = &plan->elements[i];
	}
}

/* Return the next take-off or landing of this one's group and aircraft. */
static struct element *next_end(
	const struct reserve_plan *plan, const struct element *self)
{
	for (size_t i = self->end.tag.place + 1u; i < plan->count; i++) {
		struct element *one = plan->by_place[i];
		if (one->end.movement != PERCH_ANY &&
			strcmp(one->group, self->group) == 0 &&
			strcmp(one->end.serial, self->end.serial) == 0)
			return one;
	}
	return NULL;
}

static void find_flights(struct reserve_plan *plan)
{
	sort_elements(plan);
	for (size_t i = 0; i < plan->count; i++) {
		struct element *one = &plan->elements[i];
		struct element *next = next_end(plan, one);
		if (one->end.movement != PERCH_DEPARTURE || next == NULL ||
			next->end.movement != PERCH_ARRIVAL)
			continue;

		one->half = (int)(next - plan->elements);
		next->half = (int)i;
		one->pair = next->pair = one->end.tag.place + 1u;
		flight_fit(&one->end, &next->end);
	}
}

static bool is_single_end(const struct element *one)
{
	return one->end.movement != PERCH_ANY && one->half == NO_HALF;
}

static bool has_single_end(const struct reserve_plan *plan)
{
	for (size_t i = 0; i < plan->count; i++) {
		if (is_single_end(&plan->elements[i]))
			return true;
	}
	return false;
}

/* ---- the state ---- */

/* Read an element's group, and look for its live reservation. False: the
 * request is refused. */
static bool find_booked(struct airway_request *request, struct element *one)
{
	struct flight_end *end = &one->end;
	struct perch_hash tag = tag_write(end->tag);
	cJSON *members = group_members(request, one->group);
	const cJSON *member;
	struct record_reservation record;
	struct hasher hasher;

	hash_start(&hasher);
	one->is_group_full = cJSON_GetArraySize(members) >= GROUP_MEMBERS_MAX;
	cJSON_ArrayForEach (member, members) {
		if (!member_read(request, member, &record))
			continue;
		hash_add(&hasher, view_of(&record.id, ID_SIZE));
		hash_add(&hasher,
			view_of(&record.version, sizeof(record.version)));
		if (view_equal(record.commitment, view_of(&tag, sizeof(tag)))) {
			end->exists = true;
			end->id = record.id;
			end->record = record;
		}
	}

	one->members = hash_end(&hasher);
	cJSON_Delete(members);
	return request->http.status == 0;
}

/* True if an element is booked, and has not moved since. A flight may have
 * shortened its window (flight_fit). */
static bool is_as_requested(
	const struct state *state, const struct flight_end *end)
{
	const struct record_reservation *record = &end->record;
	if (!end->exists ||
		!view_equal(record->pad,
			view_text(end->pad.port.pads[end->pad.pad].name)))
		return false;

	struct period window = booking_window(state, record);
	time_ms start = window.from, stop = window.until;
	if (record->pair.size == 0 ||
		stop - start != (time_ms)(record->end - record->start))
		return start == end->start && stop == end->end;
	return end->movement == PERCH_DEPARTURE
		       ? start == end->start && stop <= end->end
		       : start >= end->start && stop == end->end;
}

/* ---- notes ---- */

/* Store what the ledger lacks about a booked element. */
static bool write_note(
	const struct airway_request *request, const struct element *one)
{
	const struct flight_end *end = &one->end;
	const struct record_reservation record = {
		.id = end->id,
		.port = view_text(end->pad.port.name),
		.pad = view_text(end->pad.port.pads[end->pad.pad].name),
		.start = (uint64_t)end->start,
		.end = (uint64_t)end->end,
		.operator_key = request->company->pair.key,
		.aircraft = view_text(end->serial),
		.movement = end->movement,
	};

	cJSON *values = booking_values(request->airway, &record);
	cJSON_AddStringToObject(values, "grouped", one->group);
	cJSON_AddStringToObject(
		values, "route", field_text(one->values, "routeReservationId"));
	cJSON_AddNumberToObject(values, "now",
		(double)field_integer(request->values, "now", 0));

	bool has_run = db_run(
		"INSERT INTO notes VALUES (:id, :company, :grouped, :route,"
		" :now, :now, NULL, NULL, :pad, :start, :stop, :aircraft,"
		" :serial, :usage) ON CONFLICT DO UPDATE SET state = NULL,"
		" lost = NULL, route = iif(created IS NULL, :route, route),"
		" created = coalesce(created, :now)",
		values);
	cJSON_Delete(values);
	return has_run;
}

/* Run a statement about a transaction, for each group of the request. */
static bool run_on_attempts(const struct reserve_plan *plan,
	const struct id *tx_id, const char *sql)
{
	const struct airway_request *request = plan->request;
	char text[UUID_SIZE];
	bool has_run = true;

	for (size_t i = 0; has_run && i < plan->count; i++) {
		cJSON *values = cJSON_CreateObject();
		cJSON_AddStringToObject(
			values, "company", request->company->id);
		cJSON_AddStringToObject(
			values, "grouped", plan->elements[i].group);
		cJSON_AddStringToObject(values, "tx", uuid_write(text, tx_id));
		cJSON_AddNumberToObject(values, "until",
			(double)ledger_valid_until(request->airway));
		has_run = db_run(sql, values);
		cJSON_Delete(values);
	}
	return has_run;
}

static bool has_ended(const struct id *id)
{
	char text[UUID_SIZE];
	cJSON *values = cJSON_CreateObject();

	cJSON_AddStringToObject(values, "id", uuid_write(text, id));
	cJSON *note = db_row("SELECT state FROM notes WHERE id = :id", values);
	bool found = field_integer(note, "state", 0) != 0;

	cJSON_Delete(note);
	cJSON_Delete(values);
	return found;
}

/* ---- transactions ---- */

/* Hash the operations of `tx`, and the groups for which they were written.
 * Other requests can join an end and split it again within one block. */
static struct hash hash_attempt(const struct reserve_plan *plan)
{
	struct hasher hasher;

	hash_start(&hasher);
	for (size_t i = 0; i < tx.op_count; i++) {
		hash_add(&hasher,
			view_of(&tx.ops[i].kind, sizeof(tx.ops[i].kind)));
		hash_add(&hasher, view_of(tx.ops[i].body, tx.ops[i].size));
	}

	for (size_t i = 0; i < plan->count; i++) {
		if (is_single_end(&plan->elements[i]))
			hash_add(&hasher,
				view_of(&plan->elements[i].members, HASH_SIZE));
	}
	return hash_end(&hasher);
}

/* True if the ledger has just refused `tx`. Otherwise the state has changed
 * meanwhile, and another attempt makes sense. The first one may also have had
 * the prices of an old state. */
static bool was_refused(const struct reserve_plan *plan)
{
	const struct airway_request *request = plan->request;

	if (request->refusal.code == 0 ||
		(request->refusal.code == REFUSAL_PRICE &&
			!request->is_repriced))
		return false;
	struct hash attempt = hash_attempt(plan);
	return hash_equal(&attempt, &request->attempt);
}

static void send_attempt(const struct reserve_plan *plan)
{
	struct airway_request *request = plan->request;

	request->attempt = hash_attempt(plan);
	request->is_repriced |= request->refusal.code == REFUSAL_PRICE;
	quotes_sign_due(request, &tx, false);
	ledger_submit(request, &request->company->pair, &tx);
}

/* The airways know no holds. So at a port that holds reservations, the same
 * transaction confirms them. One `confirm` is for both halves of a flight. */
static bool needs_confirm(
	const struct reserve_plan *plan, const struct element *one)
{
	time_ms hold = one->end.pad.port.hold;
	if (one->half == NO_HALF)
		return hold > 0;
	return one->end.movement == PERCH_DEPARTURE &&
	       hold + plan->elements[one->half].end.pad.port.hold > 0;
}

/* The published caller books a round trip of up to 15 minutes in one request,
 * as either end. That looks like the first request of a flight between two
 * ports, so it gets a second half on its own pad until the group has another
 * end.
 *
 * That end never comes if its port is not on the ledger. A landing from there
 * would then wait for its added take-off, and end with it. So without
 * --no-outside-ports, only a take-off of a short flight gets a half. */
static bool may_be_round_trip(const struct reserve_plan *plan)
{
	const struct element *one = &plan->elements[0];
	const struct flight_end *end = &one->end;
	bool is_closed = plan->request->airway->has_no_outside_ports;
	time_ms length = end->end - end->start;

	if (plan->count > 1 || plan->request->is_one_way ||
		length > END_WINDOW_MS || end->movement == PERCH_ANY ||
		(end->movement == PERCH_ARRIVAL && !is_closed))
		return false;

	/* The aircraft's reservation has the window of the whole flight. */
	return length < END_WINDOW_MS ||
	       (end->serial[0] == '\0' ? is_closed
				       : aircraft_is_claimed(one->values));
}

/* Write the transaction that books the request, and return the id of its first
 * reservation. other: the end that its only element joins, or NULL. */
static struct id write_booking(struct reserve_plan *plan,
	const struct id *tx_id, const struct flight_end *other)
{
	static struct flight_end first, second;
	const struct airway_request *request = plan->request;

	tx.op_count = 0;
	convert_id(&tx.id, tx_id);
	first = plan->elements[0].end;

	if (other != NULL) {
		second = *other;
		flight_write_join(&tx, request, &first, &second);
		return first.id;
	}

	if (may_be_round_trip(plan) && flight_add_half(&first, &second)) {
		bool leaves = first.movement == PERCH_DEPARTURE;
		end_reserve(&tx, request, leaves ? &first : &second, 1);
		end_reserve(&tx, request, leaves ? &second : &first, 1);
		if (first.pad.port.hold > 0)
			end_confirm(&tx, &first.id, 1);
		return first.id;
	}

	for (size_t i = 0; i < plan->count; i++) {
		struct element *one = plan->by_place[i];
		end_reserve(&tx, request, &one->end, one->pair);
	}
	for (size_t i = 0; i < plan->count; i++) {
		if (needs_confirm(plan, plan->by_place[i]))
			end_confirm(&tx, &plan->by_place[i]->end.id, 1);
	}
	return plan->by_place[0]->end.id;
}

/* Write the transaction for the first round that the ledger would take. Avoid
 * the ids of reservations that have ended: a late DELETE may still name them.
 * False: all rounds are used. */
static bool write_free_round(struct reserve_plan *plan,
	const struct flight_end *other, bool is_choosy)
{
	const struct airway_request *request = plan->request;
	struct record_executed_tx executed;

	for (uint8_t round = 0; round < ROUNDS_MAX; round++) {
		plan->tx_id.bytes[ID_SIZE - 1] = round;
		if (state_executed_tx(ledger_state(request->airway),
			    &request->company->pair.key, &plan->tx_id,
			    &executed))
			continue;

		struct id id = write_booking(plan, &plan->tx_id, other);
		if (!is_choosy || !has_ended(&id))
			return true;
	}
	return false;
}

static void submit(struct reserve_plan *plan, const struct flight_end *other)
{
	struct airway_request *request = plan->request;

	if (!write_free_round(plan, other, true) &&
		!write_free_round(plan, other, false)) {
		airway_refuse(request, HTTP_TOO_MANY_REQUESTS,
			TEXT(request, "the same request was sent too often; "
				      "wait a minute"));
		return;
	}

	/* The other end of a flight may be booked at the same time. */
	request->needs_no_state = !has_single_end(plan);
	request->is_booking = true;
	if (run_on_attempts(plan, &plan->tx_id,
		    "REPLACE INTO attempts VALUES (:grouped, :company, :tx,"
		    " :until)"))
		send_attempt(plan);
	else
		airway_fail(request);
}

static void refuse_lost(
	struct airway_request *request, const struct element *one)
{
	airway_refuse(request, HTTP_CONFLICT,
		TEXT(request, "%s: the other end of this flight was booked, "
			      "but has lost its slot; cancel that reservation, "
			      "and book both ends again"),
		one->pad_id);
}

/* Book a request that has no live reservation. A single end is joined in the
 * same transaction, so a flight that the ledger refuses books nothing. */
static void book(struct reserve_plan *plan)
{
	static struct flight_end found;
	struct airway_request *request = plan->request;
	const struct flight_end *other = NULL;

	for (size_t i = 0; i < plan->count; i++) {
		const struct element *one = &plan->elements[i];
		enum other_end kind =
			is_single_end(one)
				? flight_find_other(request, &one->end, &found)
				: OTHER_NONE;
		if (kind == OTHER_LOST)
			refuse_lost(request, one);
		if (request->http.status != 0)
			return;
		if (kind == OTHER_FOUND && plan->count == 1)
			other = &found;
	}

	/* A port's rule may permit this end, but no round trip. And the price
	 * that was told for a usual end without an aircraft is that of one end.
	 */
	const struct flight_end *end = &plan->elements[0].end;
	if (request->refusal.code == REFUSAL_PORT_RULE ||
		(request->refusal.code == REFUSAL_PRICE &&
			request->is_repriced &&
			end->end - end->start == END_WINDOW_MS &&
			end->serial[0] == '\0'))
		request->is_one_way = true;

	(void)write_booking(plan, &request->tx_id, other);
	CHECK(plan->count > 0);
	if (was_refused(plan))
		airway_explain(request,
			plan->by_place[request->refused_op % plan->count]
				->pad_id);
	else
		submit(plan, other);
}

/* ---- the answer ---- */

static void answer_ids(const struct reserve_plan *plan)
{
	char text[UUID_SIZE];

	for (size_t i = 0; i < plan->count; i++) {
		if (!write_note(plan->request, &plan->elements[i])) {
			airway_fail(plan->request);
			return;
		}
	}

	cJSON *answer = cJSON_CreateObject();
	cJSON *ids = cJSON_AddArrayToObject(answer, "dronePortReservationIds");
	for (size_t i = 0; i < plan->count; i++)
		cJSON_AddItemToArray(ids, cJSON_CreateString(uuid_write(text,
						  &plan->elements[i].end.id)));
	airway_answer(plan->request, answer);
}

/* Write what a booked element still needs: a `confirm` if its port has got a
 * hold time since our last block, or a `join` if the other end, or a nearer
 * one, came at the same time. */
static void write_repair(
	struct airway_request *request, const struct element *one)
{
	static struct flight_end self, other;
	const struct record_reservation *record = &one->end.record;

	if (record->state == RESERVATION_HELD) {
		end_confirm(&tx, &record->id, record->version);
		return;
	}

	if (!is_single_end(one))
		return;
	end_read(&self, request->airway, record);
	if (flight_find_other(request, &self, &other) == OTHER_FOUND &&
		!view_equal(record->pair, view_of(&other.id, ID_SIZE)))
		flight_write_join(&tx, request, &self, &other);
}

/* The caller gets no id with a refusal, so it could not cancel what this
 * request has booked. */
static void withdraw(const struct reserve_plan *plan)
{
	struct airway_request *request = plan->request;
	struct perch_id id;

	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < plan->count; i++) {
		const struct element *one = &plan->elements[i];
		convert_id(&id, &one->end.id);
		if (one->half < (int)i)
			CHECK(perch_tx_cancel(&tx, &id) == PERCH_OK);
	}

	request->withdrawn_for = request->refusal.code;
	ledger_submit(request, &request->company->pair, &tx);
}

/* Answer a request that has reservations in the state. */
static void answer_booked(const struct reserve_plan *plan)
{
	struct airway_request *request = plan->request;

	for (size_t i = 0; i < plan->count; i++) {
		if (is_as_requested(ledger_state(request->airway),
			    &plan->elements[i].end))
			continue;
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request,
				"this request was booked before, and some of "
				"its reservations have since moved or ended; "
				"cancel the remaining reservations, or send "
				"only the part that has moved or ended"));
		return;
	}

	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < plan->count && tx.op_count == 0; i++)
		write_repair(request, &plan->elements[i]);
	if (request->http.status != 0)
		return;

	request->needs_no_state = false;
	if (tx.op_count == 0)
		answer_ids(plan);
	else if (!was_refused(plan))
		send_attempt(plan);
	else if (request->is_booking)
		withdraw(plan);
	else
		airway_explain(request, plan->elements[0].pad_id);
}

static void serve_reserve(struct airway_request *request)
{
	static struct reserve_plan plan;
	bool is_booked = false, is_full = false;

	plan.request = request;
	plan.count = 0;
	if ((!request->airway->was_fresh && !ledger_is_fresh(request)) ||
		!read_plan(&plan))
		return;

	find_flights(&plan);
	if (request->is_granted || request->refusal.code != 0)
		run_on_attempts(&plan, &request->tx_id,
			"DELETE FROM attempts WHERE grouped = :grouped"
			" AND company = :company AND tx = :tx");

	if (request->withdrawn_for != 0) {
		request->refusal =
			(struct perch_outcome){.code = request->withdrawn_for};
		airway_explain(request, plan.elements[0].pad_id);
		return;
	}

	if (request->is_granted && request->needs_no_state) {
		(void)write_booking(&plan, &request->tx_id, NULL);
		answer_ids(&plan);
		return;
	}

	if (has_single_end(&plan) && !ledger_is_fresh(request))
		return;
	for (size_t i = 0; i < plan.count; i++) {
		if (!find_booked(request, &plan.elements[i]))
			return;
		is_booked = is_booked || plan.elements[i].end.exists;
		is_full = is_full || plan.elements[i].is_group_full;
	}

	if (!is_booked && (!is_full || request->has_sent))
		book(&plan);
	else if (!ledger_is_fresh(request))
		return;
	else if (is_booked)
		answer_booked(&plan);
	else
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request, "this group has %d reservations or more; "
				      "use another groupReservationId"),
			GROUP_MEMBERS_MAX);
}

const struct airway_route airway_routes_reserve[] = {
	{{"POST", PATH_PORTS "/reserve"}, serve_reserve},
	{{0}},
};
