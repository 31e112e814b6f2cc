/* web/api/preview.c -- tries a change of a port before it is signed.
 *
 * The contract executes it in a dry run, which is then rolled back. So the
 * preview has no rule of its own: it compares the state before and after.
 */
#include "preview.h"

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
	CLOSINGS_MAX = 5,         /* each handles up to 256 reservations */
	HOURS_WORK_MAX = 1 << 20, /* about 5 ms */
};

enum preview_effect { STAYS, OUTSIDE, REVOKED, DIVERTED, CONTINGENT };

/* The reservations that a change concerns, in order of start. */
struct affected {
	size_t count;
	bool is_complete;
	struct affected_one {
		struct id id;
		uint64_t start;
		bool was_contingent;
		enum preview_effect effect;
	} items[AFFECTED_MAX + 1];
};

struct preview {
	struct replay *replay;
	struct price_question slot;
	struct record_port port;
	struct tx_view tx;
	size_t receipt_size;
	uint8_t receipt[RECEIPT_SCRATCH];
	struct affected affected;
};

/* ---- a closure ---- */

/* True if the transaction closes the pad of the preview. */
static bool closes_pad(const struct preview *self, struct op_close_pad *out)
{
	const struct op *op = &self->tx.body.ops[0];

	return op->kind == OP_CLOSE_PAD &&
	       op_close_pad_decode(out, op->body) == ERR_OK &&
	       view_equal(out->port, self->port.name) &&
	       view_equal(out->pad, self->port.pads[self->slot.pad].name);
}

/* List the pad's first reservations that end after `from`. */
static void list_pad(struct preview *self, time_ms from)
{
	struct affected *affected = &self->affected;
	struct record_reservation found;
	uint64_t cursor = 0;

	while (affected->count <= AFFECTED_MAX &&
		state_group_next(self->replay->state, self->slot.port,
			self->slot.pad, 0, &cursor, &found)) {
		if ((time_ms)found.end > from &&
			view_equal(found.pad,
				self->port.pads[self->slot.pad].name))
			affected->items[affected->count++] =
				(struct affected_one){found.id, found.start,
					found.state == RESERVATION_CONTINGENT};
	}
}

/* True if the receipt is that of a granted closure. */
static bool read_closed(struct view bytes, struct detail_closed *out)
{
	static struct receipt receipt;

	return receipt_decode(&receipt, bytes) == ERR_OK &&
	       receipt.ops_count == 1 &&
	       receipt.ops[0].code == REFUSAL_GRANTED &&
	       detail_closed_decode(out, receipt.ops[0].details) == ERR_OK;
}

/* Close the pad again for as long as that helps, as its owner will. */
static void close_again(struct preview *self, struct detail_closed closed)
{
	static uint8_t receipt[RECEIPT_SCRATCH];

	for (int i = 1; i < CLOSINGS_MAX && closed.left > 0 &&
			closed.ended + closed.diverted > 0;
		i++) {
		self->tx.body.id.bytes[0]++;
		size_t size = replay_try_execute(
			self->replay, &self->tx, receipt, NULL);
		if (!read_closed(view_of(receipt, size), &closed))
			return;
	}
}

/* Return the owner's closure, which may have been merged with an earlier one.
 */
static struct record_closure own_closure(
	const struct preview *self, bool is_planned)
{
	struct record_port port;
	size_t i = 0;

	state_port_at(self->replay->state, self->slot.port, &port);
	const struct record_pad *pad = &port.pads[self->slot.pad];
	while (i < pad->closures_count &&
		(pad->closures[i].by_authority ||
			pad->closures[i].planned != is_planned))
		i++;
	CHECK(i < pad->closures_count);
	return pad->closures[i];
}

/* Find what became of the listed reservations. Cut the list at the closure's
 * end, or where the dry run has stopped. */
static void read_effects(struct preview *self, struct record_closure closure)
{
	struct affected *affected = &self->affected;
	struct view pad = self->port.pads[self->slot.pad].name;
	size_t i = 0;

	for (; i < affected->count && affected->items[i].start < closure.until;
		i++) {
		struct affected_one *one = &affected->items[i];
		struct record_reservation now;

		if (!state_reservation(self->replay->state, &one->id, &now))
			one->effect = REVOKED;
		else if (!view_equal(now.port, self->port.name) ||
			 !view_equal(now.pad, pad))
			one->effect = DIVERTED;
		else if (now.state == RESERVATION_CONTINGENT &&
			 !one->was_contingent)
			one->effect = CONTINGENT;

		if (i == AFFECTED_MAX ||
			(one->effect == STAYS &&
				awaits_closure(&now, &closure))) {
			affected->is_complete = false;
			break;
		}
	}
	affected->count = i;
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
	time_ms now = state_time(self->replay->state);
	uint64_t kind = self->tx.body.ops[0].kind;
	struct op_close_pad op;
	struct detail_closed closed;
	bool closes = closes_pad(self, &op);

	self->affected.count = 0;
	self->affected.is_complete = true;
	if (closes)
		list_pad(self, op.from == 0 ? now : (time_ms)op.from);

	self->receipt_size = replay_try_execute(
		self->replay, &self->tx, self->receipt, NULL);
	if (closes && read_closed(view_of(self->receipt, self->receipt_size),
			      &closed)) {
		close_again(self, closed);
		read_effects(self, own_closure(self, op.from != 0));
		return;
	}

	self->affected.count = 0;
	if (kind == OP_SET_HOURS || kind == OP_SET_HOLIDAYS)
		list_outside(self);
}

/* Add the reservations as they are without the dry run. */
static void put_affected(struct json *json, const struct monitor *monitor,
	const struct affected *affected)
{
	static const char *const effects[] = {
		"stays", "outside", "revoked", "diverted", "contingent"};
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
		"or set_holidays; /api/v1/simulate takes others");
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
