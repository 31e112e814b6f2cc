/* web/api/preview.c -- tries a change of a port before it is signed.
 *
 * The contract executes it in a dry run, which is then rolled back. So the
 * preview has no rule of its own: it compares the state before and after.
 */
#include "preview.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "contract/policy/hours.h"
#include "gen/table.h"
#include "service/hours_spelling.h"
#include "day.h"
#include "web/request.h"
#include "ports.h"
#include "dry_run.h"
#include "web/model/week.h"

enum {
	AFFECTED_MAX = 1000,
	CLOSINGS_MAX = 5,         /* per pad; each handles 256 reservations */
	HOURS_WORK_MAX = 1 << 20, /* about 5 ms */
};

enum preview_effect { STAYS, OUTSIDE, REVOKED, DIVERTED, IN_AIR };

/* The reservations that a change concerns, in order of start. */
struct affected {
	size_t count;
	bool is_complete;
	struct affected_one {
		struct id id;
		uint64_t start;
		size_t pad;
		enum preview_effect effect;
	} items[AFFECTED_MAX];
};

struct preview {
	struct replay *replay;
	struct price_question slot;
	struct record_port port;
	struct tx_view tx;
	size_t receipt_size;
	uint8_t receipt[RECEIPT_SCRATCH];
	struct record_closure closures[RECORD_PORT_PADS_MAX]; /* by pad */
	struct affected affected;
};

/* ---- a closure ---- */

/* Return the period that an operation closes on a pad. It is empty if the
 * operation names a closure that the pad does not have. */
static struct record_closure period_of(const struct op_close_pad *op,
	const struct record_pad *pad, time_ms now)
{
	if (op->number == 0)
		return (struct record_closure){
			.from = op->from == 0 ? (uint64_t)now : op->from,
			.until = op->until == 0 ? UINT64_MAX : op->until,
		};

	for (size_t i = 0; i < pad->closures_count; i++) {
		if (pad->closures[i].number == op->number)
			return (struct record_closure){
				.from = pad->closures[i].from,
				.until = pad->closures[i].until,
			};
	}
	return (struct record_closure){0};
}

/* List the first reservations in a pad's closure. */
static void list_pad(struct preview *self, size_t pad)
{
	const struct record_closure *closure = &self->closures[pad];
	struct affected *affected = &self->affected;
	struct record_reservation found;
	uint64_t cursor = 0;

	while (affected->is_complete &&
		state_group_next(self->replay->state, self->slot.port, pad, 0,
			&cursor, &found) &&
		found.start < closure->until) {
		if (found.end <= closure->from ||
			!view_equal(found.pad, self->port.pads[pad].name))
			continue;
		if (affected->count == AFFECTED_MAX)
			affected->is_complete = false;
		else
			affected->items[affected->count++] =
				(struct affected_one){
					found.id, found.start, pad};
	}
}

/* List the reservations that a closure of this port meets. That of a single pad
 * counts only for the pad of the preview. */
static void list_closure(struct preview *self, const struct op_close_pad *op)
{
	memset(self->closures, 0, sizeof(self->closures));
	for (size_t pad = 0; pad < self->port.pads_count; pad++) {
		const struct record_pad *record = &self->port.pads[pad];

		if (op->pad.size > 0 &&
			(pad != self->slot.pad ||
				!view_equal(op->pad, record->name)))
			continue;
		self->closures[pad] =
			period_of(op, record, state_time(self->replay->state));
		list_pad(self, pad);
	}
}

/* True if a receipt is that of a granted closure. */
static bool read_closed(struct view bytes, struct detail_closure *out)
{
	static struct receipt receipt;

	return receipt_decode(&receipt, bytes) == ERR_OK &&
	       receipt.ops_count == 1 &&
	       receipt.ops[0].code == REFUSAL_GRANTED &&
	       detail_closure_decode(out, receipt.ops[0].details) == ERR_OK;
}

/* Repeat a closure on one pad for as long as that helps, as its owner will. The
 * dry run is one block, whose limits bound the work for all pads together. */
static void close_again(struct preview *self, size_t pad, uint64_t number)
{
	static uint8_t receipt[RECEIPT_SCRATCH], body[OP_BODY_BYTES_MAX];
	const struct op_close_pad op = {.port = self->port.name,
		.pad = self->port.pads[pad].name,
		.number = number};
	struct tx_view again = self->tx;
	struct detail_closure closed;

	again.body.ops[0].body =
		view_of(body, op_close_pad_encode(body, sizeof(body), &op));
	again.body.id.bytes[1] ^= (uint8_t)pad;
	for (int i = 0; i < CLOSINGS_MAX; i++) {
		again.body.id.bytes[0]++;
		size_t size =
			replay_try_execute(self->replay, &again, receipt, NULL);
		if (!read_closed(view_of(receipt, size), &closed) ||
			closed.left == 0 || closed.ended + closed.diverted == 0)
			break;
	}
}

static int compare_affected(const void *left, const void *right)
{
	const struct affected_one *a = left, *b = right;

	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;
	return (a->pad > b->pad) - (a->pad < b->pad);
}

/* Find what became of the listed reservations. Drop those that the dry run has
 * not reached. */
static void read_effects(struct preview *self)
{
	struct affected *affected = &self->affected;
	size_t kept = 0;

	for (size_t i = 0; i < affected->count; i++) {
		struct affected_one one = affected->items[i];
		struct record_reservation now;

		if (!state_reservation(self->replay->state, &one.id, &now))
			one.effect = REVOKED;
		else if (!view_equal(now.port, self->port.name) ||
			 !view_equal(now.pad, self->port.pads[one.pad].name))
			one.effect = DIVERTED;
		else if ((now.flags & (RECORD_AIRBORNE | RECORD_ON_PAD)) ==
			 RECORD_AIRBORNE)
			one.effect = IN_AIR;

		if (one.effect == STAYS &&
			awaits_closure(&now, &self->closures[one.pad]))
			affected->is_complete = false;
		else
			affected->items[kept++] = one;
	}

	affected->count = kept;
	qsort(affected->items, kept, sizeof(*affected->items),
		compare_affected);
}

/* ---- hours ---- */

static void list_outside(struct preview *self)
{
	const struct state *state = self->replay->state;
	struct affected *affected = &self->affected;
	struct record_reservation found;
	uint64_t cursor = 0;
	size_t work = 0;

	while (state_timetable_next(
		state, self->slot.port, state_time(state), &cursor, &found)) {
		if (affected->count == AFFECTED_MAX || work > HOURS_WORK_MAX) {
			affected->is_complete = false;
			return;
		}
		if (state_is_outside_hours(state, &found.id, &work))
			affected->items[affected->count++] =
				(struct affected_one){
					found.id, .effect = OUTSIDE};
	}
}

/* Add an operation's hours as `perch-wallet set-hours` would sign them. */
static void put_spelled(struct json *json, const struct op *op)
{
	char typed[POLICY_TEXT_SIZE], spelled[POLICY_TEXT_SIZE];
	struct op_set_hours hours;

	if (op->kind != OP_SET_HOURS ||
		op_set_hours_decode(&hours, op->body) != ERR_OK)
		return;

	struct view open = hours_split(hours.hours).open;
	convert_text(typed, sizeof(typed), open);
	json_text(json, "spelled", hours_spell(spelled, typed));
}

/* ---- the preview ---- */

/* Execute the transaction, and find the reservations that it concerns. */
static void execute(struct preview *self)
{
	const struct op *op = &self->tx.body.ops[0];
	struct detail_closure closed;
	struct op_close_pad close;

	self->affected.count = 0;
	self->affected.is_complete = true;
	if (op->kind == OP_CLOSE_PAD &&
		op_close_pad_decode(&close, op->body) == ERR_OK &&
		view_equal(close.port, self->port.name))
		list_closure(self, &close);

	self->receipt_size = replay_try_execute(
		self->replay, &self->tx, self->receipt, NULL);
	if (self->affected.count > 0 &&
		read_closed(
			view_of(self->receipt, self->receipt_size), &closed)) {
		for (size_t pad = 0; pad < self->port.pads_count; pad++) {
			if (closed.left > 0 && self->closures[pad].until > 0)
				close_again(self, pad, closed.closure.number);
		}
		read_effects(self);
		return;
	}

	self->affected.count = 0;
	self->affected.is_complete = true;
	if (op->kind == OP_SET_HOURS || op->kind == OP_SET_HOLIDAYS)
		list_outside(self);
}

/* Add the reservations as they are without the dry run. */
static void put_affected(struct json *json, const struct monitor *monitor,
	const struct affected *affected)
{
	static const char *const effects[] = {
		"stays", "outside", "revoked", "diverted", "in_air"};
	struct record_reservation record;
	struct perch_reservation reservation;

	json_array(json, "affected");
	for (size_t i = 0; i < affected->count; i++) {
		if (!state_reservation(monitor->replay->state,
			    &affected->items[i].id, &record))
			continue; /* the dry run has made it */
		record_reservation_export(&reservation, &record);
		json_object(json, NULL);
		json_text(json, "effect", effects[affected->items[i].effect]);
		describe_reservation(json, monitor, &reservation);
		json_end(json);
	}
	json_end(json);
	json_bool(json, "complete", affected->is_complete);
}

bool preview_admits(const struct tx *tx)
{
	uint64_t kind = tx->ops[0].kind;

	return tx->ops_count == 1 &&
	       (kind == OP_CLOSE_PAD || kind == OP_OPEN_PAD ||
		       kind == OP_SET_HOURS || kind == OP_SET_PRICE ||
		       kind == OP_SET_HOLIDAYS);
}

void put_preview(struct json *json, const struct monitor *monitor,
	const struct price_question *slot, const struct tx_view *tx,
	time_ms now)
{
	static struct preview self;
	struct replay *replay = monitor->replay;
	arena_mark mark = replay_try_begin(replay, now);

	put_week(json, "before", replay->state, slot);
	if (tx == NULL) {
		replay_try_end(replay, mark);
		return;
	}

	CHECK(preview_admits(&tx->body));
	self.replay = replay;
	self.slot = *slot;
	self.tx = *tx;
	state_port_at(replay->state, slot->port, &self.port);
	execute(&self);
	put_week(json, "after", replay->state, slot);
	replay_try_end(replay, mark);

	json_hex(json, "receipt", view_of(self.receipt, self.receipt_size));
	put_spelled(json, &tx->body.ops[0]);
	put_affected(json, monitor, &self.affected);
}

/* ---- the request ---- */

/* Read the port, and the slot whose prices are shown. Return false after an
 * answer with an error. */
static bool read_slot(
	struct http_request *request, time_ms now, struct price_question *out)
{
	struct record_port port;

	*out = (struct price_question){.aircraft = view_text("")};
	if (!find_port(request, request->rest, &out->port))
		return false;
	state_port_at(web_of(request)->replay.state, out->port, &port);

	uint64_t from = 0, length = port.duration, movement = MOVEMENT_ARRIVAL;
	if (!select_pad(request, &port, &out->pad) ||
		!web_number(request, "from", WEB_TIME_MAX, &from) ||
		!web_number(request, "length", WINDOW_MS_MAX, &length) ||
		!web_number(request, "movement", MOVEMENT_ARRIVAL, &movement))
		return false;

	time_ms start = (time_ms)from > now ? (time_ms)from : now;
	out->window = (struct period){start, start + (time_ms)length};
	out->movement = (uint8_t)movement;
	return true;
}

/* Read the body. Return false after an answer with an error. */
static bool read_change(struct http_request *request, struct tx_view *out)
{
	if (!web_has_bytes(request) || !dry_run_read(request, out))
		return false;
	if (preview_admits(&out->body))
		return true;

	web_refuse(request, HTTP_BAD_REQUEST, "encoding",
		"a preview takes one close_pad, open_pad, set_hours, set_price "
		"or set_holidays operation; use /api/v1/simulate-series for "
		"other operations");
	return false;
}

static void serve_preview(struct http_request *request)
{
	struct web *web = web_of(request);
	time_ms now = replay_next_time(&web->replay, clock_wall());
	bool has_change = strcmp(request->method, "POST") == 0;
	struct price_question slot;
	struct tx_view tx;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !read_slot(request, now, &slot) ||
		(has_change && !read_change(request, &tx)))
		return;

	put_preview(json, &web->monitor, &slot, has_change ? &tx : NULL, now);
	web_answer(request, json);
}

const struct web_route routes_preview[] = {
	{{"GET", "/api/v1/previews/"}, serve_preview},
	{{"POST", "/api/v1/previews/"}, serve_preview},
	{{0}},
};
