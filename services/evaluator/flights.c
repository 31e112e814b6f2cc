/* evaluator/flights.c -- archives what the flight log needs: see flights.h. */
#include "flights.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "contract/policy/policy.h"
#include "operators.h"

enum {
	OPS_OF_BLOCK = BLOCK_TXS_MAX * TX_OPS_MAX,
	STEP_KEY_BYTES = 9,
	/* A step is two flags, two numbers, and five texts with a size each.
	 * Release 1.0 wrote the first four. */
	STEP_HEAD_BYTES = 2 + 8 + 8,
	LABEL_BYTES_MAX = 64,
	STEP_VIEWS = 5,
	STEP_BYTES_MAX = STEP_HEAD_BYTES + STEP_VIEWS * (1 + LABEL_BYTES_MAX),
	REQUEST_KEY_BYTES = 1 + ID_SIZE + 8,
};

void flights_list_key(uint8_t out[FLIGHT_KEY_BYTES], enum flight_list list,
	struct view subject)
{
	out[0] = 'L';
	archive_prefix(out + 1, (char)list, subject);
}

static struct view place_key(uint8_t out[FLIGHT_KEY_BYTES],
	enum flight_list list, struct view subject,
	const struct record_reservation *record)
{
	uint8_t *place = out + FLIGHT_LIST_BYTES;

	flights_list_key(out, list, subject);
	big_put64(place, record->start);
	memcpy(place + 8, &record->id, ID_SIZE);
	big_put64(place + 8 + ID_SIZE, record->height);
	return view_of(out, FLIGHT_KEY_BYTES);
}

/* Return the utc_offset of a port's clock at a moment. */
static uint64_t offset_at(
	const struct state *state, struct view name, uint64_t at)
{
	size_t port;

	CHECK(state_port_find(state, name, &port));
	return state_local_date(state, port, (time_ms)at).offset;
}

/* A port's report of a take-off, a landing or an empty pad. */
struct port_report {
	struct detail_fact fact;
	struct view reservation; /* empty: none */
	uint64_t time;
};

/* Read a granted operation. False: it is no such report. The old forms name
 * their reservation; for the others, only the receipt does. A report without a
 * time gets that of its block. */
static bool read_report(const struct state *state, const struct op *op,
	const struct op_receipt *receipt, struct port_report *out)
{
	struct op_departed departed;
	struct op_landed landed;
	struct op_vacated vacated;
	struct op_departed_v2 departed_v2;
	struct op_landed_v2 landed_v2;
	struct op_vacated_v2 vacated_v2;

	if (detail_fact_decode(&out->fact, receipt->details) != ERR_OK)
		return false;
	out->reservation = receipt->reservation;

	if (op->kind == OP_DEPARTED &&
		op_departed_decode(&departed, op->body) == ERR_OK) {
		out->time = departed.time;
	} else if (op->kind == OP_LANDED &&
		   op_landed_decode(&landed, op->body) == ERR_OK) {
		out->time = landed.time;
		/* A passer-by is no incursion of the lock's aircraft. */
		if (!landed.identified)
			out->fact.aircraft = view_text("");
	} else if (op->kind == OP_VACATED &&
		   op_vacated_decode(&vacated, op->body) == ERR_OK) {
		out->time = vacated.time;
	} else if (op->kind == OP_VACATED_V2 &&
		   op_vacated_v2_decode(&vacated_v2, op->body) == ERR_OK) {
		out->time = vacated_v2.time;
	} else if (op->kind == OP_DEPARTED_V2 &&
		   op_departed_v2_decode(&departed_v2, op->body) == ERR_OK) {
		out->time = departed_v2.time;
		out->reservation = departed_v2.reservation;
	} else if (op->kind == OP_LANDED_V2 &&
		   op_landed_v2_decode(&landed_v2, op->body) == ERR_OK) {
		out->time = landed_v2.time;
		out->reservation = landed_v2.reservation;
	} else {
		return false;
	}

	if (out->time == 0)
		out->time = (uint64_t)state_time(state);
	return true;
}

/* The state after a block still has each device that signed in it. */
static struct view label_of(const struct state *state, const struct key *signer)
{
	struct record_key device;
	uint32_t party;

	return state_device(state, signer, &party, &device) ? device.label
							    : view_text("");
}

/* ---- steps ---- */

static struct view step_key(uint8_t out[STEP_KEY_BYTES], uint64_t sequence)
{
	out[0] = 'S';
	big_put64(out + 1, sequence);
	return view_of(out, STEP_KEY_BYTES);
}

static void put_step(struct archive *archive, uint64_t sequence,
	const struct flight_step *step)
{
	const struct view views[STEP_VIEWS] = {step->tx, step->signer,
		step->operator_name, step->lender_name, step->label};
	uint8_t key[STEP_KEY_BYTES];
	uint8_t bytes[STEP_BYTES_MAX] = {step->incursion, step->is_mark};
	size_t size = STEP_HEAD_BYTES;

	big_put64(bytes + 2, step->observed);
	big_put64(bytes + 10, step->offset);
	for (size_t i = 0; i < STEP_VIEWS; i++) {
		CHECK(views[i].size <= LABEL_BYTES_MAX);
		bytes[size++] = (uint8_t)views[i].size;
		if (views[i].size > 0)
			memcpy(bytes + size, views[i].data, views[i].size);
		size += views[i].size;
	}
	archive_put(archive, step_key(key, sequence), view_of(bytes, size));
}

struct flight_step flights_step(
	const struct archive *archive, uint64_t sequence)
{
	struct flight_step step = {.offset = OFFSET_UTC, .is_mark = true};
	struct view *const views[STEP_VIEWS] = {&step.tx, &step.signer,
		&step.operator_name, &step.lender_name, &step.label};
	uint8_t key[STEP_KEY_BYTES];
	struct view bytes = archive_get(archive, step_key(key, sequence));
	size_t at = STEP_HEAD_BYTES;

	if (bytes.size < STEP_HEAD_BYTES)
		return step;
	step.incursion = bytes.data[0];
	step.is_mark = bytes.data[1];
	step.observed = big_get64(bytes.data + 2);
	step.offset = big_get64(bytes.data + 10);

	for (size_t i = 0; i < STEP_VIEWS && at < bytes.size &&
			   bytes.data[at] < bytes.size - at;
		i++) {
		*views[i] = view_of(bytes.data + at + 1, bytes.data[at]);
		at += 1 + views[i]->size;
	}
	return step;
}

/* Find the report by which a transaction has caused a change. A report also
 * changes the other half of a flight, but its time is not that half's. */
static void find_report(struct flight_step *step, const struct state *state,
	const struct transition *transition, const struct block *body)
{
	struct tx_view opened;
	const struct tx *tx = &opened.body;
	struct receipt receipt;
	unsigned cause = perch_op_newest(transition->cause);

	if (cause != OP_DEPARTED && cause != OP_LANDED && cause != OP_VACATED)
		return;
	CHECK(tx_open(&opened, body->txs[transition->tx_index]) == ERR_OK &&
		receipt_decode(&receipt,
			body->receipts[transition->tx_index]) == ERR_OK);

	for (size_t i = 0; i < receipt.ops_count; i++) {
		struct port_report report;

		if (tx->ops[i].kind != transition->cause ||
			receipt.ops[i].code != REFUSAL_GRANTED ||
			!read_report(
				state, &tx->ops[i], &receipt.ops[i], &report) ||
			report.fact.state != transition->to)
			continue;

		if (cause == OP_VACATED
				? view_equal(report.fact.port,
					  transition->record.port) &&
					  view_equal(report.fact.pad,
						  transition->record.pad)
				: view_equal(report.reservation,
					  view_of(&transition->record.id,
						  ID_SIZE))) {
			step->observed = report.time;
			step->incursion = report.fact.incursion;
			return;
		}
	}
}

static void find_names(struct flight_step *step, const struct state *state,
	const struct transition *transition)
{
	const struct record_reservation *record = &transition->record;
	struct record_party party = operators_record(state, transition->party);
	struct record_party owner;
	bool is_registered;

	step->operator_name = party.name;
	if (record->aircraft.size > 0 &&
		state_aircraft_party(
			state, record->aircraft, &owner, &is_registered) &&
		is_registered && !key_equal(&owner.key, &party.key))
		step->lender_name = owner.name;
}

static void put_place(struct archive *archive, enum flight_list list,
	struct view subject, const struct record_reservation *record,
	uint64_t sequence)
{
	uint8_t bytes[FLIGHT_KEY_BYTES], number[8];

	if (subject.size == 0)
		return;
	struct view key = place_key(bytes, list, subject, record);
	if (!archive_is_newest(archive, sequence)) {
		struct view old = archive_get(archive, key);

		if (old.size == sizeof(number) &&
			big_get64(old.data) > sequence)
			return;
	}

	big_put64(number, sequence);
	archive_put(archive, key, view_of(number, sizeof(number)));
}

void flights_add_transition(struct archive *archive, const struct state *state,
	uint64_t sequence, const struct transition *transition,
	const struct block *body)
{
	const struct record_reservation *record = &transition->record;
	struct flight_step step = {
		.offset = offset_at(state, record->port, record->start),
		.is_mark = body == NULL,
	};
	struct operator_number number;
	struct key signer;
	struct id tx;

	find_names(&step, state, transition);
	if (body != NULL && transition->cause != 0) {
		CHECK(transition->tx_index < body->txs_count);
		tx_read_id(&signer, &tx, body->txs[transition->tx_index]);
		step.tx = view_of(&tx, ID_SIZE);
		step.signer = view_of(&signer, KEY_SIZE);
		step.label = label_of(state, &signer);
		find_report(&step, state, transition, body);
	}

	put_step(archive, sequence, &step);
	put_place(archive, FLIGHTS_OF_OPERATOR,
		operators_subject(&number, transition->party), record,
		sequence);
	put_place(archive, FLIGHTS_OF_AIRCRAFT, record->aircraft, record,
		sequence);
	put_place(archive, FLIGHTS_OF_PORT, record->port, record, sequence);
}

void flights_remove_transition(struct archive *archive, uint64_t sequence)
{
	uint8_t key[STEP_KEY_BYTES];
	archive_remove(archive, step_key(key, sequence));
}

/* ---- requests for a clearance ---- */

/* A request changes no state, so the history lacks it. The operation's number
 * is inverted, to put the newest request first. */
static struct view request_key(uint8_t out[REQUEST_KEY_BYTES],
	const struct id *reservation, uint64_t number)
{
	out[0] = 'Q';
	memcpy(out + 1, reservation, ID_SIZE);
	big_put64(out + 1 + ID_SIZE, ~number);
	return view_of(out, REQUEST_KEY_BYTES);
}

static void add_request(struct archive *archive, const struct state *state,
	const struct tx *tx, uint64_t number, const struct op *op)
{
	const struct logged_signer signer = {
		view_of(&tx->wallet, KEY_SIZE), label_of(state, &tx->wallet)};
	uint8_t key[REQUEST_KEY_BYTES], bytes[LOGGED_SIGNER_BYTES_MAX];
	struct id reservation;

	CHECK(op_read_reservation(op, &reservation));
	size_t size = logged_signer_encode(bytes, sizeof(bytes), &signer);
	CHECK(size > 0);
	archive_put(archive, request_key(key, &reservation, number),
		view_of(bytes, size));
}

struct logged_signer flights_requester(const struct archive *archive,
	const struct id *reservation, uint64_t first, uint64_t last)
{
	uint8_t from[REQUEST_KEY_BYTES];
	struct logged_signer signer;
	struct view key = archive_next_key(archive,
		request_key(from, reservation, (last + 1) * OPS_OF_BLOCK - 1));

	if (key.size != sizeof(from) ||
		memcmp(key.data, from, 1 + ID_SIZE) != 0 ||
		~big_get64(key.data + 1 + ID_SIZE) < first * OPS_OF_BLOCK ||
		logged_signer_decode(&signer, archive_get(archive, key)) !=
			ERR_OK)
		return (struct logged_signer){0};
	return signer;
}

/* ---- operations ---- */

/* Find who flies an aircraft now: the operator of its first reservation if that
 * is due, or else its owner. False: nobody is known. */
static bool find_operator(const struct state *state, struct view aircraft,
	struct record_party *out)
{
	struct record_reservation one, first = {.start = UINT64_MAX};
	uint64_t cursor = 0;
	bool is_registered;

	while (state_aircraft_booking_next(state, aircraft, &cursor, &one)) {
		if (one.start < first.start &&
			one.state != RESERVATION_WAITLISTED)
			first = one;
	}

	if (first.start <= (uint64_t)state_time(state) + OVERDUE_MS)
		return state_party(state, &first.operator_key, out);
	return state_aircraft_party(state, aircraft, out, &is_registered) &&
	       is_registered;
}

/* List a movement that has changed no reservation, for its port, its aircraft
 * and its operator. The operation's number stands in place of the height. */
static void add_incursion(struct archive *archive, const struct state *state,
	const struct tx *tx, uint64_t number, bool is_landing,
	const struct port_report *report)
{
	const struct detail_fact *fact = &report->fact;
	struct record_reservation place = {
		.start = report->time, .height = number};
	struct logged_flight line = {
		.movement = is_landing ? MOVEMENT_ARRIVAL : MOVEMENT_DEPARTURE,
		.aircraft = fact->aircraft,
		.port = fact->port,
		.pad = fact->pad,
		.listed = report->time,
		.offset = offset_at(state, fact->port, report->time),
		.departed = is_landing ? 0 : report->time,
		.landed = is_landing ? report->time : 0,
		.incursion = 1,
		.tx = view_of(&tx->id, ID_SIZE),
		.signer = view_of(&tx->wallet, KEY_SIZE),
		.height = state_height(state),
	};
	uint8_t key[FLIGHT_KEY_BYTES], bytes[LOGGED_FLIGHT_BYTES_MAX];
	struct operator_number room;
	struct view subject = {0};
	struct record_party party;

	if (fact->aircraft.size > 0 &&
		find_operator(state, fact->aircraft, &party)) {
		subject = operators_subject(
			&room, operators_number(state, &party.key));
		line.operator_key = view_of(&party.key, KEY_SIZE);
		line.operator_name = party.name;
	}

	struct view value = view_of(
		bytes, logged_flight_encode(bytes, sizeof(bytes), &line));

	CHECK(value.size > 0);
	archive_put(archive,
		place_key(key, FLIGHTS_OF_PORT, fact->port, &place), value);
	if (fact->aircraft.size > 0)
		archive_put(archive,
			place_key(key, FLIGHTS_OF_AIRCRAFT, fact->aircraft,
				&place),
			value);
	if (subject.size > 0)
		archive_put(archive,
			place_key(key, FLIGHTS_OF_OPERATOR, subject, &place),
			value);
}

void flights_add_op(struct archive *archive, const struct replay *replay,
	const struct tx *tx, size_t tx_index, size_t op_index,
	const struct op_receipt *receipt)
{
	const struct op *op = &tx->ops[op_index];
	uint64_t number = state_height(replay->state) * OPS_OF_BLOCK +
			  tx_index * TX_OPS_MAX + op_index;
	unsigned kind = perch_op_newest((unsigned)op->kind);
	struct port_report report;

	if (kind == OP_REQUEST_CLEARANCE)
		add_request(archive, replay->state, tx, number, op);
	if (read_report(replay->state, op, receipt, &report) &&
		report.fact.incursion && report.fact.state == RESERVATION_NONE)
		add_incursion(archive, replay->state, tx, number,
			kind == OP_LANDED, &report);
}
