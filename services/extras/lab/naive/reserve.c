/* lab/naive/reserve.c -- the naive contract (naive.h): the operations
 * reserve, amend, extend, cancel, reservation and confirm.
 */
#include <string.h>

#include "base/check.h"
#include "bill.h"
#include "change.h"
#include "decide.h"
#include "doubt.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "terms.h"
#include "waiting.h"
#include "window.h"

static struct id id_of(const struct naive_context *context, size_t index)
{
	uint8_t bytes[17 + KEY_SIZE + ID_SIZE + 1] = "perch/reservation";
	struct id id;

	memcpy(bytes + 17, &context->tx->wallet, KEY_SIZE);
	memcpy(bytes + 17 + KEY_SIZE, &context->tx->id, ID_SIZE);
	bytes[sizeof(bytes) - 1] = (uint8_t)index;
	struct hash hash = hash_bytes(view_of(bytes, sizeof(bytes)));
	memcpy(&id, &hash, sizeof(id));
	return id;
}

/* ---- new reservations ---- */

/* The last 32nd of the limit is divided equally among the operators. */
static bool has_place(const struct naive *naive, const struct key *party)
{
	uint64_t free = naive->allowed.reservations - naive->count;
	uint64_t kept = naive->allowed.reservations / 32, operators = 0;

	for (size_t i = 0; i < naive->genesis->party_count; i++)
		operators += naive->parties[i].role == ROLE_OPERATOR;
	return free > kept ||
	       (free > 0 && naive_used(naive, party) * operators < kept);
}

static enum refusal may_make(struct naive *naive,
	const struct naive_context *context, const struct naive_entry *entry)
{
	struct naive_window window = {
		entry->port, entry->pad, entry->start, entry->end};

	if (naive_used(naive, &context->signer->key) +
			naive_hours(entry->start, entry->end) >
		context->signer->quota)
		return REFUSAL_QUOTA;
	if (!naive_may_book(naive, entry))
		return REFUSAL_AIRCRAFT_TAKEN;
	if (naive_busy(
		    naive, entry, &window, entry->paired ? &entry->pair : NULL))
		return REFUSAL_AIRCRAFT_BUSY;
	if (!has_place(naive, &context->signer->key) ||
		!naive_port_takes(naive, &window, &context->signer->key) ||
		!naive_group_takes(naive, &window, &context->signer->key))
		return REFUSAL_FULL;
	if (entry->state == RESERVATION_WAITLISTED &&
		naive_list_is_full(naive, entry) &&
		naive_surplus(naive, entry) == NULL)
		return REFUSAL_WAITLIST_FULL;
	return naive_find(naive, &entry->id) != NULL ? REFUSAL_REPLAY
						     : REFUSAL_GRANTED;
}

static void make(struct naive *naive, const struct naive_context *context,
	struct naive_entry *entry, time_ms hold)
{
	if (entry->state == RESERVATION_WAITLISTED &&
		naive_list_is_full(naive, entry))
		naive_end(naive, naive_surplus(naive, entry));

	if (entry->state == RESERVATION_HELD)
		entry->until = naive->now + hold < entry->end
				       ? naive->now + hold
				       : entry->end;
	entry->version = 1;
	entry->height = naive->height;
	entry->order = context->tx_index * 64u + context->index;
	CHECK(naive->count < NAIVE_MAX);
	naive->list[naive->count++] = *entry;
	naive_rebook(naive, &naive->list[naive->count - 1]);
	naive_adopt(naive, &naive->list[naive->count - 1]);
}

static struct naive_entry *first_in_way(
	struct naive *naive, const struct naive_window *window, uint64_t tier)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (naive_is_in_way(naive, window, tier, at) &&
			(first == NULL || at->start < first->start))
			first = at;
	}
	return first;
}

/* Displace the reservations in the way, and make the new one. If the port's
 * rules or prices refuse it, the displaced ones come back. */
static enum refusal decide_and_make(struct naive *naive,
	const struct naive_context *context, struct naive_entry *entry,
	time_ms hold, const struct naive_bid bids[2])
{
	static struct naive before;
	struct naive_window window = {
		entry->port, entry->pad, entry->start, entry->end};
	bool waits = entry->state == RESERVATION_WAITLISTED;
	bool displaces = !waits && !entry->overlaps &&
			 first_in_way(naive, &window, entry->tier) != NULL;
	struct naive_entry *at;

	if (displaces)
		naive_copy(&before, naive);
	while (displaces &&
		(at = first_in_way(naive, &window, entry->tier)) != NULL) {
		if (naive_can_displace(naive, at, 255))
			naive_displace(naive, at, &window);
		else
			naive_shorten(
				naive, at, naive_end_before(naive, &window));
	}

	naive->wanted = window;
	enum refusal code = naive_decide(
		naive, entry, waits ? NAIVE_JOIN : NAIVE_RESERVE, entry->start);
	if (code == REFUSAL_GRANTED)
		code = naive_agree(naive, entry, bids,
			!waits && !entry->paired &&
				entry->end <= naive->now + 3600 * 1000 &&
				naive_needs_landing(naive, entry) &&
				!naive_is_expected(naive, entry));
	if (code == REFUSAL_GRANTED) {
		make(naive, context, entry, hold);
	} else if (displaces) {
		before.verdict = naive->verdict;
		before.verdict.has_no_slots = true;
		naive_copy(naive, &before);
	}
	return code;
}

/* ---- the operation reserve ---- */

/* Find the other reservation of a flight, in the same transaction. Return false
 * unless there is exactly one. */
static bool other_half(const struct naive_context *context,
	const struct op_reserve *op, struct op_reserve *half, size_t *index)
{
	size_t found = 0;

	for (size_t i = 0; i < context->tx->ops_count; i++) {
		struct op_reserve at;

		if (i == context->index ||
			context->tx->ops[i].kind != OP_RESERVE ||
			op_reserve_decode(&at, context->tx->ops[i].body) !=
				ERR_OK ||
			at.pair != op->pair)
			continue;
		*half = at;
		*index = i;
		found++;
	}
	return found == 1;
}

static bool is_flight(const struct naive_context *context,
	const struct op_reserve *op, const struct op_reserve *half,
	size_t index)
{
	const struct op_reserve *first = context->index < index ? op : half;
	const struct op_reserve *second = context->index < index ? half : op;

	return context->tx->mode == TX_MODE_ALL && first->movement == 1 &&
	       second->movement == 2 &&
	       view_equal(first->aircraft, second->aircraft) &&
	       first->tier == second->tier &&
	       second->start >= first->start + 60000 &&
	       second->start <= first->end + 24 * 3600 * 1000;
}

/* Read the pads, the aircraft and the hold time. */
static enum refusal read_entry(struct naive *naive, const struct op_reserve *op,
	struct naive_entry *entry, time_ms *hold)
{
	struct naive_window window, other;

	if ((op->alternate_port.size == 0) != (op->alternate_pad.size == 0))
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op->port, op->pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (op->alternate_port.size > 0) {
		if (!naive_pad(naive, op->alternate_port, op->alternate_pad,
			    &other))
			return REFUSAL_UNKNOWN_PAD;
		entry->alternate =
			(struct naive_place){true, other.port, other.pad};
	}
	entry->port = window.port;
	entry->pad = window.pad;
	memcpy(entry->aircraft, op->aircraft.data, op->aircraft.size);
	*hold = (time_ms)naive->genesis->ports[window.port].hold;
	return REFUSAL_GRANTED;
}

#define BIDS(op)                                                               \
	((struct naive_bid[]){                                                 \
		{op.price_max, op.hourly_max, op.currency, op.notice_max},     \
		{op.alternate_price_max, op.alternate_hourly_max,              \
			op.alternate_currency, op.notice_max}})

static enum refusal apply_reserve(
	struct naive *naive, const struct naive_context *context)
{
	struct op_reserve op, half;
	struct naive_entry entry = {.id = id_of(context, context->index)};
	struct naive_window other;
	size_t index = 0;
	time_ms hold = 0;

	if (op_reserve_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = read_entry(naive, &op, &entry, &hold);
	if (code != REFUSAL_GRANTED)
		return code;

	if (op.pair != 0 && other_half(context, &op, &half, &index)) {
		entry.paired = true;
		entry.pair = id_of(context, index);
		naive->other_half.start = (time_ms)half.start;
		naive->other_half.end = (time_ms)half.end;
		if (naive_pad(naive, half.port, half.pad, &other) &&
			(time_ms)naive->genesis->ports[other.port].hold > hold)
			hold = (time_ms)naive->genesis->ports[other.port].hold;
	}

	entry.start = (time_ms)op.start;
	entry.end = (time_ms)op.end;
	entry.owner = context->signer->key;
	entry.movement = op.movement;
	entry.tier = op.tier;
	entry.state = hold > 0 ? RESERVATION_HELD : RESERVATION_CONFIRMED;

	struct naive_window window = {
		entry.port, entry.pad, entry.start, entry.end};
	code = naive_window_check(naive, &window);
	if (code != REFUSAL_GRANTED)
		return code;
	if (op.tier > context->signer->tier)
		return REFUSAL_TIER_NOT_GRANTED;

	naive->wanted = window;
	naive_request(naive, &entry, NAIVE_RESERVE);
	entry.overlaps = naive_leaves_first(naive, &entry, &window);
	if (!entry.overlaps &&
		!naive_can_displace_all(naive, &window, op.tier)) {
		if (op.wait == 0 || op.pair != 0)
			return op.tier > 0 ? REFUSAL_PRIORITY
					   : REFUSAL_SLOT_TAKEN;
		entry.state = RESERVATION_WAITLISTED;
	}

	code = may_make(naive, context, &entry);
	if (code != REFUSAL_GRANTED)
		return code;
	if (op.pair != 0 &&
		(!entry.paired || !is_flight(context, &op, &half, index)))
		return REFUSAL_PAIR_TIME;

	const struct naive_entry *take_off = naive_find(naive, &entry.pair);
	if (naive->protocol.version >= 2 && entry.paired && op.movement == 2 &&
		(take_off == NULL || take_off->version > 1 ||
			take_off->nonce > 0))
		return REFUSAL_PAIR_TIME;
	return decide_and_make(naive, context, &entry, hold, BIDS(op));
}

const struct naive_op naive_op_reserve = {
	.apply = apply_reserve,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
};

/* ---- the operations amend, cancel, reservation and confirm ---- */

/* True if the landing of an aircraft in the air would move too far ahead. */
static bool is_too_far(
	const struct naive *naive, const struct naive_entry *entry, time_ms end)
{
	return entry->airborne && end > entry->end &&
	       end > naive->now + 3600 * 1000;
}

static bool breaks_flight(
	const struct naive_entry *amended, const struct naive_entry *half)
{
	const struct naive_entry *up = amended->movement == 1 ? amended : half;
	const struct naive_entry *down =
		amended->movement == 1 ? half : amended;

	return half != NULL &&
	       (down->start - up->start < 60000 ||
		       down->start - up->end > 24 * 3600 * 1000);
}

/* Give back the rest of a window that nobody could book any more. */
static enum refusal end_earlier(struct naive *naive, struct naive_entry *self,
	const struct naive_window *to, const struct naive_bid bids[2])
{
	struct naive_entry amended = naive_moved(self, to);

	if (to->end <= naive->now)
		return REFUSAL_PAST;
	if (to->end < to->start + 1000)
		return REFUSAL_BAD_WINDOW;
	if (breaks_flight(&amended, naive_pair(naive, self)))
		return REFUSAL_PAIR_TIME;

	enum refusal code = naive_agree_again(naive, self, to, bids);
	if (code != REFUSAL_GRANTED)
		return code;
	self->end = to->end;
	if (self->state == RESERVATION_HELD && self->until > to->end)
		self->until = to->end;
	self->version++;
	naive_pad_freed(naive, self->port, self->pad);
	return REFUSAL_GRANTED;
}

/* Check a window that is no mere shortening, and move there. */
static enum refusal amend_to(struct naive *naive, struct naive_entry *self,
	struct naive_window to, const struct naive_bid bids[2])
{
	enum refusal code = naive_window_check(naive, &to);
	if (code != REFUSAL_GRANTED)
		return code;
	bool is_postponed = is_too_far(naive, self, to.end);
	if (is_postponed && !naive_is_guessed(naive, self))
		return REFUSAL_AIRBORNE;
	struct naive_entry amended = naive_moved(self, &to);
	naive->wanted = to;
	naive_request(naive, &amended, NAIVE_RESERVE);
	if (naive_conflict(naive, &to, self) != NULL &&
		!naive_leaves_first(naive, self, &to))
		return REFUSAL_SLOT_TAKEN;
	if (!naive_may_last(naive, self, to.end - to.start))
		return REFUSAL_QUOTA;

	struct naive_entry plan = amended;
	plan.airborne = self->airborne && !is_postponed;
	if (!plan.airborne && !naive_may_book(naive, &plan))
		return REFUSAL_AIRCRAFT_TAKEN;
	if (naive_busy(naive, &plan, &to, naive_may_overlap(naive, self)))
		return REFUSAL_AIRCRAFT_BUSY;
	if (breaks_flight(&amended, naive_pair(naive, self)))
		return REFUSAL_PAIR_TIME;
	if (!naive_same_group(naive, self->port, self->pad, to.pad) &&
		!naive_group_takes(naive, &to, &self->owner))
		return REFUSAL_FULL;

	code = naive_decide(naive, &amended, NAIVE_RESERVE, to.start);
	if (code == REFUSAL_GRANTED)
		code = naive_agree_again(naive, self, &to, bids);
	if (code != REFUSAL_GRANTED)
		return code;

	self->terms.asked = self->terms.overdue = self->terms.interrupted = 0;
	if (is_postponed && (to.start != self->start || to.pad != self->pad))
		self->terms.backed = false;
	if (is_postponed) {
		naive_leave_doubt(naive, self);
		self->airborne = self->disputed = self->seen = false;
	}
	naive_move(naive, self, &to, (enum reservation_state)self->state);
	naive_adopt(naive, self);
	naive_guess_again(naive, *self);
	return REFUSAL_GRANTED;
}

/* Note the window that the transaction gives the other half next. */
static void look_ahead(struct naive *naive, const struct naive_context *context,
	const struct naive_entry *self)
{
	const struct tx *tx = context->tx;
	struct op_amend op;

	for (size_t i = tx->ops_count - 1; i > context->index; i--) {
		if (tx->mode == TX_MODE_ALL && self->paired &&
			tx->ops[i].kind == OP_AMEND &&
			op_amend_decode(&op, tx->ops[i].body) == ERR_OK &&
			id_equal(&op.reservation, &self->pair)) {
			naive->other_half.start = (time_ms)op.start;
			naive->other_half.end = (time_ms)op.end;
		}
	}
}

static enum refusal apply_amend(
	struct naive *naive, const struct naive_context *context)
{
	struct op_amend op;
	struct naive_window to;

	if (op_amend_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (self->version != op.version)
		return REFUSAL_VERSION;

	const struct record_port *port = &naive->genesis->ports[self->port];
	bool has_pad = naive_pad(naive, port->name, op.pad, &to);
	to.start = (time_ms)op.start;
	to.end = (time_ms)op.end;
	bool is_rest = has_pad && to.pad == self->pad &&
		       to.start == self->start && to.end < self->end &&
		       to.start < naive->now + (time_ms)port->lead;
	if (is_rest && (self->state == RESERVATION_OCCUPIED ||
			       (naive->protocol.version >= 3 &&
				       self->state == RESERVATION_CONTINGENT &&
				       self->on_pad)))
		return end_earlier(naive, self, &to, BIDS(op));

	struct naive_entry *half = naive_pair(naive, self);
	if ((self->state != RESERVATION_HELD &&
		    self->state != RESERVATION_CONFIRMED) ||
		self->unreported || (half != NULL && half->unreported))
		return REFUSAL_STATE;

	/* An outage waives no fee for a window that is shortened after it. */
	time_ms waived_until = naive->outage_end + 315 * 1000;
	if (self->terms.was_priced && self->state == RESERVATION_CONFIRMED &&
		!self->airborne && self->height < naive->outage_height &&
		to.start == self->start && to.end < waived_until &&
		self->end >= waived_until)
		return REFUSAL_STATE;
	if (!has_pad)
		return REFUSAL_UNKNOWN_PAD;
	look_ahead(naive, context, self);
	return is_rest ? end_earlier(naive, self, &to, BIDS(op))
		       : amend_to(naive, self, to, BIDS(op));
}

const struct naive_op naive_op_amend = {
	.apply = apply_amend,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
};

static enum refusal apply_extend(
	struct naive *naive, const struct naive_context *context)
{
	time_ms day = 24 * 3600 * 1000;
	struct op_extend op;

	if (op_extend_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (self->state != RESERVATION_CONFIRMED &&
		self->state != RESERVATION_OCCUPIED)
		return REFUSAL_STATE;

	struct naive_window more = {
		self->port, self->pad, self->end, (time_ms)op.end};
	if (more.end <= more.start || more.end - self->start > day)
		return REFUSAL_BAD_WINDOW;
	if (more.end > naive->now + 30 * day)
		return REFUSAL_HORIZON;
	if (is_too_far(naive, self, more.end))
		return REFUSAL_AIRBORNE;
	if (!naive_is_open(naive, &more))
		return REFUSAL_PAD_CLOSED;

	struct naive_entry longer = *self;
	longer.end = more.end;
	naive->wanted = more;
	naive_request(naive, &longer, NAIVE_RESERVE);
	if (naive_conflict(naive, &more, self) != NULL)
		return REFUSAL_SLOT_TAKEN;
	if (!naive_may_last(naive, self, more.end - self->start))
		return REFUSAL_QUOTA;
	if (naive_busy(naive, self, &more, naive_may_overlap(naive, self)))
		return REFUSAL_AIRCRAFT_BUSY;

	naive->verdict.has_no_slots = true;
	if (!naive_permits(naive, &longer, NAIVE_EXTEND, more.start, more.end,
		    &naive->verdict))
		return REFUSAL_PORT_RULE;
	if (!naive_pay_longer(naive, self, more.end,
		    (struct naive_bid){op.price_max, 0, op.currency},
		    self->airborne))
		return REFUSAL_PRICE;

	if (self->asked == 0 && !naive_is_measured(naive, self))
		self->terms.asked = self->terms.overdue =
			self->terms.interrupted = 0;
	self->end = more.end;
	self->version++;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_extend = {
	.apply = apply_extend,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK | FROM_FLY,
};

static bool can_cancel(const struct naive_entry *entry)
{
	return entry->state == RESERVATION_HELD ||
	       entry->state == RESERVATION_CONFIRMED ||
	       entry->state == RESERVATION_WAITLISTED;
}

static enum refusal apply_cancel(
	struct naive *naive, const struct naive_context *context)
{
	struct op_cancel op;

	if (op_cancel_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key) &&
		context->signer->role != ROLE_AUTHORITY)
		return REFUSAL_NOT_OWNER;
	bool is_own = context->signer->role != ROLE_AUTHORITY;
	const struct naive_entry ended = *self;
	struct naive_entry *half = naive_pair(naive, self);
	if ((is_own && naive_is_guessed(naive, self) &&
		    (half == NULL || can_cancel(half))) ||
		(naive_is_doubtful(naive, self) &&
			self->state != RESERVATION_CLEARED)) {
		naive_give_up(naive, self);
		if (half != NULL)
			naive_end(naive, naive_find(naive, &ended.pair));
		naive_guess_again(naive, ended);
		return REFUSAL_GRANTED;
	}
	if (!can_cancel(self))
		return REFUSAL_STATE;
	if (self->airborne)
		return REFUSAL_AIRBORNE;
	if (half != NULL && half->airborne)
		return REFUSAL_AIRBORNE;
	if (half != NULL && !can_cancel(half))
		return REFUSAL_STATE;
	for (size_t i = 0; half != NULL && i < 2; i++) {
		struct naive_entry *one = i == 0 ? self : half;
		struct naive_window window = {
			one->port, one->pad, one->start, one->end};

		if (!naive_is_open(naive, &window))
			naive_note_hindrance(naive, one);
	}
	if (!is_own)
		naive_strand(naive, self);
	naive_end_flight(naive, self);
	naive_guess_again(naive, ended);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_cancel = {
	.apply = apply_cancel,
	.roles = BY_OPERATOR | BY_AUTHORITY,
	.devices = FROM_MANAGE | FROM_BOOK,
};

static enum refusal apply_reservation(
	struct naive *naive, const struct naive_context *context)
{
	const struct record_port *port = naive->genesis->ports;
	const struct record_port *end = port + naive->genesis->port_count;
	struct naive_entry entry = {.id = id_of(context, context->index)};
	enum refusal code = REFUSAL_PAD_CLOSED;
	struct op_reservation op;

	if (op_reservation_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	while (port < end && !view_equal(port->name, op.port))
		port++;
	if (port == end)
		return REFUSAL_UNKNOWN_PAD;
	entry.port = (size_t)(port - naive->genesis->ports);
	entry.owner = context->signer->key;
	entry.start = naive->now + (time_ms)port->lead;
	entry.end = entry.start + (time_ms)port->duration;
	entry.state = port->hold > 0 ? RESERVATION_HELD : RESERVATION_CONFIRMED;
	for (; entry.pad < port->pads_count; entry.pad++) {
		struct naive_window window = {
			entry.port, entry.pad, entry.start, entry.end};

		if (!naive_is_open(naive, &window))
			continue;
		naive->wanted = window;
		naive->wanted.pad = NAIVE_PADS;
		naive_request(naive, &entry, NAIVE_RESERVE);
		if (naive_conflict(naive, &window, NULL) == NULL) {
			code = may_make(naive, context, &entry);
			if (code == REFUSAL_GRANTED)
				code = decide_and_make(naive, context, &entry,
					(time_ms)port->hold,
					(struct naive_bid[2]){{op.price_max,
						op.hourly_max, op.currency,
						op.notice_max}});
			return code;
		}
		code = REFUSAL_SLOT_TAKEN;
	}
	return code;
}

const struct naive_op naive_op_reservation = {
	.apply = apply_reservation,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
};

static enum refusal apply_confirm(
	struct naive *naive, const struct naive_context *context)
{
	struct op_confirm op;

	if (op_confirm_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->signer->key))
		return REFUSAL_NOT_OWNER;
	if (self->version != op.version)
		return REFUSAL_VERSION;
	struct naive_entry *half = naive_pair(naive, self);
	if (self->state != RESERVATION_HELD ||
		(half != NULL && half->state != RESERVATION_HELD))
		return REFUSAL_STATE;
	naive_set(self, RESERVATION_CONFIRMED);
	if (half != NULL)
		naive_set(half, RESERVATION_CONFIRMED);
	naive_adopt(naive, self);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_confirm = {
	.apply = apply_confirm,
	.roles = BY_OPERATOR,
	.devices = FROM_MANAGE | FROM_BOOK,
};
