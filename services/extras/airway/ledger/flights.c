/* airway/ledger/flights.c -- make the take-offs and landings of a group
 * flights.
 *
 * The published caller books each end in a request of its own, in any order. A
 * take-off belongs to the next booking of its group and aircraft, if that is a
 * landing. So a new end can come between two that were joined, and takes the
 * place of one of them. The result does not depend on the order of the
 * requests.
 */
#include "flights.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "groups.h"
#include "ledger.h"
#include "names.h"
#include "tags.h"

void end_read(struct flight_end *out, const struct airway *airway,
	const struct record_reservation *record)
{
	struct period window = booking_window(ledger_state(airway), record);

	*out = (struct flight_end){
		.movement = (unsigned)record->movement,
		.start = window.from,
		.end = window.until,
		.id = record->id,
		.exists = true,
		.record = *record,
	};
	convert_text(out->serial, sizeof(out->serial), record->aircraft);
	(void)tag_read(&out->tag, record);
	CHECK(pad_find_of(airway, record, &out->pad));
}

/* ---- windows ---- */

static time_ms later(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

static const struct perch_pad *pad_of(const struct flight_end *end)
{
	return &end->pad.port.pads[end->pad.pad];
}

static bool share_approach(
	const struct flight_end *a, const struct flight_end *b)
{
	return a->pad.index == b->pad.index &&
	       strcmp(pad_of(a)->group, pad_of(b)->group) == 0;
}

/* The caller gives both ends of a short flight the same window, or windows that
 * overlap. But a landing starts a minute after its take-off, and a pad group
 * has one reservation at a time: then they meet in the middle. */
void flight_fit(struct flight_end *take_off, struct flight_end *landing)
{
	const struct perch_port *port = &take_off->pad.port;
	time_ms gap = port->before + port->after;

	if (share_approach(take_off, landing) &&
		take_off->end + gap > landing->start) {
		time_ms middle = (take_off->start + landing->end - gap) / 2;
		time_ms end = later(middle / 1000 * 1000, landing->start - gap);
		if (end < take_off->end)
			take_off->end = end;
		landing->start = take_off->end + gap;
	}

	landing->start =
		later(landing->start, take_off->start + PAIR_FLIGHT_MS_MIN);
}

bool flight_add_half(struct flight_end *self, struct flight_end *added)
{
	struct period window = {self->start, self->end};
	bool leaves = self->movement == PERCH_DEPARTURE;

	*added = *self;
	added->movement = leaves ? PERCH_ARRIVAL : PERCH_DEPARTURE;
	added->exists = false;
	added->tag.is_added = 1;
	flight_fit(leaves ? self : added, leaves ? added : self);

	if (self->end - self->start >= WINDOW_MS_MIN &&
		added->end - added->start >= WINDOW_MS_MIN)
		return true;
	self->start = window.from;
	self->end = window.until;
	return false;
}

/* ---- the other end ---- */

time_ms rank_of(time_ms start, uint64_t movement)
{
	return 2 * start + (movement == PERCH_ARRIVAL);
}

/* Return how far a reservation is from `self`, in the direction of its other
 * end. Below 0: it is on the other side, or has no part in this flight. */
static time_ms distance_of(const struct state *state,
	const struct flight_end *self, const struct record_reservation *record)
{
	time_ms start = booking_window(state, record).from;
	time_ms distance = rank_of(start, record->movement) -
			   rank_of(self->start, self->movement);

	if (record->movement == PERCH_ANY || is_added(record) ||
		(self->exists && id_equal(&record->id, &self->id)) ||
		(record->aircraft.size > 0 && self->serial[0] != '\0' &&
			!view_equal(record->aircraft, view_text(self->serial))))
		return -1;
	return self->movement == PERCH_DEPARTURE ? distance : -distance;
}

/* After a take-off's clearance, the ledger itself protects the next landing. */
static bool is_planned(const struct record_reservation *record)
{
	return record->state <= RESERVATION_CONFIRMED &&
	       (record->flags & RECORD_UNREPORTED) == 0 &&
	       ((record->flags & RECORD_AIRBORNE) == 0 ||
		       record->pair.size == 0);
}

static bool can_join(
	const struct flight_end *self, const struct record_reservation *other)
{
	time_ms between = self->movement == PERCH_DEPARTURE
				  ? (time_ms)other->start - self->end
				  : self->start - (time_ms)other->end;

	return other->movement != self->movement && is_planned(other) &&
	       between <= PAIR_FLIGHT_MS_MAX;
}

/* The state has no ended reservations, so this asks the notes of the blocks. If
 * both ends were lost, the caller begins anew with either. */
static enum other_end find_lost(
	struct airway_request *request, const struct flight_end *self)
{
	char group[UUID_SIZE];
	cJSON *values = cJSON_CreateObject();

	cJSON_AddStringToObject(values, "company", request->company->id);
	cJSON_AddStringToObject(
		values, "grouped", uuid_write(group, &self->tag.group));
	cJSON_AddStringToObject(values, "serial", self->serial);
	cJSON_AddNumberToObject(values, "usage", usage_of(self->movement));
	cJSON_AddNumberToObject(values, "start", (double)self->start);
	cJSON_AddNumberToObject(values, "stop", (double)self->end);

	cJSON *row = db_row(
		"SELECT max(usage = 3 - :usage AND iif(:usage = 1, start >="
		" :start, start <= :start)) > max(usage = :usage AND start <"
		" :stop AND stop > :start) AS is_lost FROM notes AS n"
		" WHERE grouped = :grouped AND company = :company AND lost = 1"
		" AND (serial IN ('', :serial) OR :serial = '')"
		" AND NOT EXISTS (SELECT 1 FROM live(n.id))",
		values);
	enum other_end found = row == NULL ? OTHER_FAILED
			       : field_integer(row, "is_lost", 0) != 0
				       ? OTHER_LOST
				       : OTHER_NONE;

	if (row == NULL)
		airway_fail(request);
	cJSON_Delete(row);
	cJSON_Delete(values);
	return found;
}

enum other_end flight_find_other(struct airway_request *request,
	const struct flight_end *self, struct flight_end *out)
{
	const struct state *state = ledger_state(request->airway);
	char group[UUID_SIZE];
	struct record_reservation record, nearest;
	time_ms least = INT64_MAX;
	const cJSON *member;

	if (self->exists && !is_planned(&self->record))
		return OTHER_NONE;
	cJSON *members =
		group_members(request, uuid_write(group, &self->tag.group));
	if (members == NULL)
		return OTHER_FAILED;

	cJSON_ArrayForEach (member, members) {
		time_ms distance = member_read(request, member, &record)
					   ? distance_of(state, self, &record)
					   : -1;
		if (distance >= 0 && distance < least) {
			least = distance;
			nearest = record;
		}
	}
	cJSON_Delete(members);

	if (least == INT64_MAX || !can_join(self, &nearest))
		return find_lost(request, self);
	end_read(out, request->airway, &nearest);
	return OTHER_FOUND;
}

/* ---- operations; the values were checked, and a transaction has room ---- */

static struct perch_id client_id(const struct id *id)
{
	struct perch_id converted;
	convert_id(&converted, id);
	return converted;
}

void end_reserve(struct perch_tx *tx, const struct airway_request *request,
	struct flight_end *self, unsigned pair)
{
	struct id tx_id = write_id(&tx->id);
	struct perch_hash commitment = tag_write(self->tag);
	const struct perch_reserve op = {
		.port = self->pad.port.name,
		.pad = pad_of(self)->name,
		.start = self->start,
		.end = self->end,
		.aircraft = self->serial,
		.pair = pair,
		.movement = self->movement,
		.commitment = &commitment,
	};

	self->id = reservation_id_of(
		&request->company->pair.key, &tx_id, tx->op_count);
	CHECK(perch_tx_reserve(tx, &op) == PERCH_OK);
}

void end_confirm(struct perch_tx *tx, const struct id *id, uint64_t version)
{
	struct perch_id converted = client_id(id);
	CHECK(perch_tx_confirm(tx, &converted, (unsigned)version) == PERCH_OK);
}

/* Make a reservation that exists a confirmed single one, with the pad and the
 * window of `self`. */
static void write_single(struct perch_tx *tx,
	const struct airway_request *request, const struct flight_end *self)
{
	const struct record_reservation *record = &self->record;
	struct perch_id id = client_id(&self->id);
	unsigned version = (unsigned)record->version;
	struct record_reservation half;

	if (record->state == RESERVATION_HELD)
		end_confirm(tx, &self->id, version++);
	if (half_find(ledger_state(request->airway), record, &half)) {
		struct perch_id half_id = client_id(&half.id);
		CHECK(perch_tx_split(tx, &id) == PERCH_OK);
		version++;
		if (is_added(&half))
			CHECK(perch_tx_cancel(tx, &half_id) == PERCH_OK);
	}

	bool stays = self->start == (time_ms)record->start &&
		     view_equal(view_text(pad_of(self)->name), record->pad);
	if (stays && self->end > (time_ms)record->end)
		CHECK(perch_tx_extend(tx, &id, self->end, 0, NULL) == PERCH_OK);
	else if (!stays || self->end < (time_ms)record->end)
		CHECK(perch_tx_amend(tx, &(struct perch_amend){
						 &id,
						 version,
						 pad_of(self)->name,
						 self->start,
						 self->end,
					 }) == PERCH_OK);
}

/* Only a flight's halves may overlap. So a new one that does so names no
 * aircraft, and gets it from `join`. */
static void write_pair(struct perch_tx *tx,
	const struct airway_request *request, struct flight_end *self,
	const struct flight_end *other)
{
	write_single(tx, request, other);
	if (self->exists) {
		write_single(tx, request, self);
	} else {
		if (other->serial[0] != '\0' && self->start < other->end &&
			other->start < self->end)
			self->serial[0] = '\0';
		end_reserve(tx, request, self, 0);
		if (self->pad.port.hold > 0)
			end_confirm(tx, &self->id, 1);
	}

	struct perch_id ids[] = {client_id(&self->id), client_id(&other->id)};
	CHECK(perch_tx_join(tx, &ids[0], &ids[1]) == PERCH_OK);
}

void flight_write_join(struct perch_tx *tx,
	const struct airway_request *request, struct flight_end *self,
	struct flight_end *other)
{
	bool leaves = self->movement == PERCH_DEPARTURE;

	flight_fit(leaves ? self : other, leaves ? other : self);
	write_pair(tx, request, self, other);
}

void flight_write_move(struct perch_tx *tx,
	const struct airway_request *request, struct flight_end *wanted)
{
	static struct flight_end added;

	if (flight_add_half(wanted, &added))
		write_pair(tx, request, &added, wanted);
	else
		write_single(tx, request, wanted);
}
