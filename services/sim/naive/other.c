/* sim/naive/other.c -- the naive contract (naive.h): go-arounds,
 * emergencies, closed pads, and parties.
 */
#include <string.h>

#include "base/check.h"
#include "gen/table.h"
#include "ledger/vote.h"
#include "naive.h"

enum { EMERGENCY = 15 * 60 * 1000 };

static bool is_exempt(const struct naive *naive, const struct naive_entry *self,
	const struct naive_window *to)
{
	return self->state == RESERVATION_CONTINGENT &&
	       to->port == self->port && to->end <= naive->now + EMERGENCY;
}

static bool rules_let_go_around(struct naive *naive,
	const struct naive_context *context, const struct naive_entry *self,
	const struct naive_window *to)
{
	struct naive_entry moved = naive_moved(self, to);
	if (is_exempt(naive, self, to))
		return true;
	return naive_permits(naive, &moved,
		naive_controls(naive, context, to->port) ? NAIVE_OFFER
							 : NAIVE_MOVE,
		to->start, to->end, NULL);
}

static bool is_calm(struct naive *naive, const struct naive_entry *entry)
{
	struct naive_entry landing = *entry;

	landing.movement = 2;
	return naive_permits(
		naive, &landing, NAIVE_CLEAR, naive->now, naive->now + 1, NULL);
}

/* True if the port could clear this landing now. */
static bool is_welcome(struct naive *naive, const struct naive_entry *entry)
{
	const struct record_party *controller = naive_party(
		naive, &naive->genesis->ports[entry->port].controller);

	return controller != NULL && controller->up &&
	       !naive->pads[entry->port][entry->pad].blocked &&
	       !naive_is_unusable(naive, entry) && is_calm(naive, entry);
}

/* Go around to the alternate; with `if_calm`, only if it is welcome there. */
static bool go_to_alternate(
	struct naive *naive, struct naive_entry *self, bool if_calm)
{
	struct naive_window to = {self->alternate.port, self->alternate.pad,
		self->start, self->end};

	if (self->end - naive->now < 60000) {
		to.start = naive->now;
		to.end = naive->now + EMERGENCY;
	}
	struct naive_entry there = naive_moved(self, &to);
	if (!self->alternate.named || (if_calm && !is_welcome(naive, &there)) ||
		!naive_can_move(naive, self, &to, NULL) ||
		!naive_may_move(naive, self, &to))
		return false;

	naive_pay_move(naive, self, &to);
	self->alternate.named = false;
	naive_move(naive, self, &to, RESERVATION_CONFIRMED);
	return true;
}

/* Go around to the window that the operation names. */
static bool go_to_window(struct naive *naive,
	const struct naive_context *context, struct naive_entry *self,
	const struct op_go_around *op)
{
	struct naive_window to;

	if (op->port.size == 0 || !naive_pad(naive, op->port, op->pad, &to))
		return false;
	to.start = (time_ms)op->start;
	to.end = (time_ms)op->end;

	/* A port's own pad is given in spite of the aircraft's other plans. */
	bool is_busy =
		naive_busy(naive, self, &to, naive_may_overlap(naive, self));
	char first = self->aircraft[0];
	if (naive_controls(naive, context, to.port))
		self->aircraft[0] = '\0';
	bool is_free = naive_can_move(naive, self, &to, NULL);
	self->aircraft[0] = first;

	if (to.start < naive->now || to.end < to.start + 1000 ||
		to.end - to.start > EMERGENCY ||
		to.end > naive->now + 2 * EMERGENCY || !is_free ||
		!rules_let_go_around(naive, context, self, &to))
		return false;

	naive_pay_move(naive, self, &to);
	if (is_exempt(naive, self, &to))
		self->movement = 2;
	naive_move(naive, self, &to,
		is_busy ? RESERVATION_CONTINGENT : RESERVATION_CONFIRMED);
	return true;
}

enum refusal naive_go_around(
	struct naive *naive, const struct naive_context *context)
{
	bool by_port = context->signer->role == ROLE_CONTROLLER;
	struct op_go_around op;

	if (op_go_around_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (context->signer->role == ROLE_OPERATOR &&
		!key_equal(&self->owner, &context->tx->wallet))
		return REFUSAL_NOT_OWNER;
	if (context->signer->role == ROLE_CONTROLLER &&
		!naive_controls(naive, context, self->port))
		return REFUSAL_NOT_CONTROLLER;
	if (naive_is_on_pad(self) ||
		!(self->airborne || (self->state == RESERVATION_CLEARED &&
					    self->movement == 2)))
		return REFUSAL_STATE;
	struct naive_entry *half = naive_pair(naive, self);
	if (by_port && half != NULL && half->state == RESERVATION_CLEARED)
		return REFUSAL_STATE;

	bool delayed = by_port && !is_calm(naive, self);
	self = naive_fly_on(naive, self);
	self->airborne = true;
	self->delayed |= delayed;

	naive->is_bidding = !by_port;
	naive->bid =
		(struct naive_bid){op.price_max, op.hourly_max, op.currency};
	if (by_port && naive->now < self->end)
		naive_note_hindrance(naive, self);
	if (!by_port)
		self->terms.backed |= self->terms.was_priced;

	bool has_moved = (delayed && go_to_alternate(naive, self, true)) ||
			 go_to_window(naive, context, self, &op) ||
			 go_to_alternate(naive, self, false);
	if (!has_moved && self->state != RESERVATION_CONTINGENT)
		naive_set(self, RESERVATION_CONTINGENT);
	return REFUSAL_GRANTED;
}

static bool start_is_taken(
	const struct naive *naive, const struct naive_window *to)
{
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (at->state != RESERVATION_WAITLISTED &&
			at->port == to->port && at->start == to->start &&
			naive_same_group(naive, to->port, at->pad, to->pad))
			return true;
	}
	return false;
}

bool naive_stop_blocking(struct naive *naive, struct naive_entry *entry)
{
	time_ms end = naive->now;

	if (end <= entry->start)
		end = entry->start + 1;
	if (entry->state != RESERVATION_CONTINGENT || entry->end <= end)
		return false;
	entry->end = end;
	return true;
}

/* True if the aircraft is in the air or on the pad, or was permitted to move in
 * the last minutes. */
static bool can_move(const struct naive *naive, const struct naive_entry *entry)
{
	bool was_cleared = entry->state != RESERVATION_HELD && entry->until > 0;

	return entry->airborne || naive_is_on_pad(entry) ||
	       (was_cleared && naive->now < entry->until + EMERGENCY);
}

/* Give the aircraft a pad, starting now. */
static void take_pad(struct naive *naive, struct naive_entry *self,
	const struct naive_window *wanted)
{
	struct naive_window to = {self->port, self->pad, 0, 0};

	if (wanted != NULL &&
		(!naive_group_full(naive, wanted) ||
			(wanted->port == self->port &&
				naive_same_group(naive, self->port, self->pad,
					wanted->pad))))
		to = *wanted;
	to.start = naive->now;
	while (start_is_taken(naive, &to))
		to.start++;
	to.end = to.start + EMERGENCY;

	if (self->unreported && self->until > naive->now)
		naive->pads[self->port][self->pad].departing_until =
			(uint64_t)self->until;
	self->airborne = true;
	self->unreported = self->stranded = false;
	self->movement = 2;
	naive_pay_move(naive, self, &to);
	naive_move(naive, self, &to, RESERVATION_CONTINGENT);
}

enum refusal naive_declare_emergency(
	struct naive *naive, const struct naive_context *context)
{
	struct op_declare_emergency op;
	struct naive_window wanted;

	if (op_declare_emergency_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_entry *self = naive_find(naive, &op.reservation);
	if (self == NULL || self->state == RESERVATION_WAITLISTED)
		return REFUSAL_UNKNOWN_RESERVATION;
	if (!key_equal(&self->owner, &context->tx->wallet))
		return REFUSAL_NOT_OWNER;
	if (op.port.size > 0 && !naive_pad(naive, op.port, op.pad, &wanted))
		return REFUSAL_UNKNOWN_PAD;
	struct naive_entry *half = naive_pair(naive, self);
	if (!can_move(naive, self) && (half == NULL || !can_move(naive, half)))
		return REFUSAL_GROUNDED;
	self = naive_fly_on(
		naive, half != NULL && self->movement == 1 ? half : self);
	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (at != self && self->aircraft[0] != '\0' &&
			strcmp(at->aircraft, self->aircraft) == 0 &&
			key_equal(&at->owner, &self->owner) && !at->unreported)
			naive_stop_blocking(naive, at);
	}
	self->terms.backed |= self->terms.was_priced;
	if (naive_is_on_pad(self)) {
		naive_set(self, RESERVATION_CONTINGENT);
		self->on_pad = true;
		self->asked = 0;
		self->end = self->start > naive->now ? self->start : naive->now;
		self->end += EMERGENCY;
	} else {
		take_pad(naive, self, op.port.size > 0 ? &wanted : NULL);
	}
	context->signer->emergencies++;
	return REFUSAL_GRANTED;
}

/* ---- closed pads ---- */

/* Return the first reservation in the window that is not in `seen`, or NULL. */
static struct naive_entry *next_inside(struct naive *naive,
	const struct naive_window *window, const struct id *seen, size_t count)
{
	struct naive_entry *first = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];
		bool is_seen = false;

		for (size_t k = 0; k < count; k++)
			is_seen |= id_equal(&seen[k], &at->id);
		if (!is_seen && at->state != RESERVATION_WAITLISTED &&
			at->port == window->port && at->pad == window->pad &&
			at->start < window->end && at->end > window->start &&
			(first == NULL || at->start < first->start))
			first = at;
	}
	return first;
}

static void close_one(struct naive *naive, struct naive_entry *at,
	const struct naive_window *window)
{
	bool cleared = at->state == RESERVATION_CLEARED;

	if (at->state > RESERVATION_CLEARED ||
		(cleared && at->until <= window->start))
		return;
	if (cleared && at->movement == 1)
		naive_withdraw(naive, at);
	if (at->unreported)
		return;
	at->airborne |= cleared;
	if (naive_can_displace(naive, at, 255))
		naive_displace(naive, at, NULL);
	else if (!naive_divert(naive, at, NULL))
		naive_set(at, RESERVATION_CONTINGENT);
}

/* A pad has a fixed place for each of its four closures here. */
static struct record_closure *own_closure(struct naive *naive,
	const struct naive_context *context, const struct naive_window *window,
	bool is_planned)
{
	size_t at = context->signer->role == ROLE_AUTHORITY ? 2 : 0;
	return &naive->pads[window->port][window->pad]
			.closures[at + is_planned];
}

enum refusal naive_close_pad(
	struct naive *naive, const struct naive_context *context)
{
	struct op_close_pad op;
	struct naive_window window;
	struct id seen[NAIVE_MAX];
	size_t count = 0;
	uint64_t now = (uint64_t)naive->now;

	if (op_close_pad_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, window.port))
		return REFUSAL_NOT_CONTROLLER;
	if (op.from == 0 ? op.reason.size == 0 : op.from < now + 600000)
		return REFUSAL_NOTICE;
	struct record_closure *own =
		own_closure(naive, context, &window, op.from != 0);
	if (op.from != 0 && now < own->until)
		return REFUSAL_PAD_CLOSED;
	window.start = op.from == 0 ? naive->now : (time_ms)op.from;
	window.end = op.until == 0 ? 4102444800000 : (time_ms)op.until;
	if (window.end <= window.start)
		return REFUSAL_BAD_WINDOW;
	if (now < own->until && (uint64_t)window.end < own->until)
		window.end = (time_ms)own->until;
	own->from = (uint64_t)window.start;
	own->until = (uint64_t)window.end;
	struct naive_entry *at;
	/* Collect the reservations that are in the window now, in order of
	 * start. */
	while ((at = next_inside(naive, &window, seen, count)) != NULL)
		seen[count++] = at->id;
	for (size_t i = 0; i < count; i++) {
		at = naive_find(naive, &seen[i]);
		if (at != NULL)
			close_one(naive, at, &window);
	}
	return REFUSAL_GRANTED;
}

enum refusal naive_open_pad(
	struct naive *naive, const struct naive_context *context)
{
	struct op_open_pad op;
	struct naive_window window;

	if (op_open_pad_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (context->signer->role != ROLE_AUTHORITY &&
		!naive_controls(naive, context, window.port))
		return REFUSAL_NOT_CONTROLLER;
	struct record_pad *pad = &naive->pads[window.port][window.pad];
	struct record_closure *own =
		own_closure(naive, context, &window, op.planned != 0);
	uint64_t now = (uint64_t)naive->now;
	for (size_t i = 0; i < 4; i++) {
		if (own->until <= now && pad->closures[i].from <= now &&
			now < pad->closures[i].until)
			return REFUSAL_OTHER_CLOSURE;
	}
	pad->open = 1;
	own->from = own->until = 0;
	naive_pad_freed(naive, window.port, window.pad);
	return REFUSAL_GRANTED;
}

enum refusal naive_report_unusable(
	struct naive *naive, const struct naive_context *context)
{
	struct op_report_unusable op;
	struct naive_window window;

	if (op_report_unusable_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &window))
		return REFUSAL_UNKNOWN_PAD;
	if (!naive_controls(naive, context, window.port))
		return REFUSAL_NOT_CONTROLLER;

	struct record_pad *pad = &naive->pads[window.port][window.pad];
	pad->unusable.size = op.reason.size; /* the text is not kept */
	if (op.reason.size > 0)
		pad->unusable_until = (uint64_t)naive->now + 600000;
	else if (pad->unusable_until > (uint64_t)naive->now)
		pad->unusable_until = (uint64_t)naive->now;
	return REFUSAL_GRANTED;
}

enum refusal naive_set_location(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_location op;

	if (op_set_location_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		if (!view_equal(naive->genesis->ports[i].name, op.port))
			continue;
		if (context->signer->role != ROLE_AUTHORITY &&
			!naive_controls(naive, context, i))
			return REFUSAL_NOT_CONTROLLER;

		bool is_own = context->signer->role != ROLE_AUTHORITY;
		if (is_own &&
			naive_authority_reads(naive, i, FIELD_BIT(DAYLIGHT)))
			return REFUSAL_AUTHORITY_RULE;

		naive->sites[i].has_policy |= is_own;
		naive->sites[i].own_location = is_own;
		naive_port_freed(naive, i);
		naive->locations[i] = (struct record_location){
			.port = naive->genesis->ports[i].name,
			.latitude = op.latitude,
			.longitude = op.longitude,
		};
		return REFUSAL_GRANTED;
	}
	return REFUSAL_UNKNOWN_PAD;
}

/* ---- parties ---- */

enum refusal naive_set_party(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_party op;

	if (op_set_party_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct record_party *party = naive_party(naive, &op.party);
	if (party == NULL)
		return REFUSAL_UNKNOWN_PARTY;
	if (party->role == ROLE_AUTHORITY && op.up == 0)
		return REFUSAL_ROLE;
	party->quota = op.quota <= 1000000 ? op.quota : party->quota;
	party->up = op.up <= 1 ? op.up : party->up;
	return REFUSAL_GRANTED;
}

enum refusal naive_grant_tier(
	struct naive *naive, const struct naive_context *context)
{
	struct op_grant_tier op;

	if (op_grant_tier_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct record_party *party = naive_party(naive, &op.party);
	if (party == NULL)
		return REFUSAL_UNKNOWN_PARTY;
	party->tier = op.tier;
	return REFUSAL_GRANTED;
}

/* ---- nodes ---- */

/* Return how much weight the `most` heaviest voters have together. */
static uint64_t heaviest(const struct naive *naive, uint64_t most)
{
	uint64_t sum = 0;
	bool counted[NAIVE_NODES] = {false};

	for (; most > 0; most--) {
		size_t best = NAIVE_NODES;

		for (size_t i = 0; i < naive->genesis->node_count; i++) {
			if (naive->genesis->nodes[i].role == 2 && !counted[i] &&
				(best == NAIVE_NODES ||
					naive->weights[i] >
						naive->weights[best]))
				best = i;
		}
		if (best == NAIVE_NODES)
			return sum;
		counted[best] = true;
		sum += naive->weights[best];
	}
	return sum;
}

/* Return how much more weight the voters have than three times that of the
 * Byzantine nodes, or a large negative number if they have none. */
static int64_t margin(const struct naive *naive)
{
	uint64_t all = heaviest(naive, NAIVE_NODES);
	uint64_t lies = heaviest(naive, naive->genesis->max_faulty);

	return all == 0 ? -1000000000 : (int64_t)all - 3 * (int64_t)lies;
}

/* Return the number of a voter of the genesis, or NAIVE_NODES. */
static size_t find_voter(const struct naive *naive, const struct key *key)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (key_equal(&naive->genesis->nodes[i].key, key) &&
			naive->genesis->nodes[i].role == 2)
			return i;
	}
	return NAIVE_NODES;
}

enum refusal naive_set_weight(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_weight op;

	if (op_set_weight_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (naive->epoch.engine != 2)
		return REFUSAL_ONE_VOTE;
	size_t at = find_voter(naive, &op.node);
	if (at == NAIVE_NODES)
		return REFUSAL_UNKNOWN_NODE;
	if (naive->weight_changed)
		return REFUSAL_MEMBERSHIP;
	uint64_t weight = naive->weights[at];
	int64_t before = margin(naive);
	naive->weights[at] = op.weight;
	if (margin(naive) <= 0 && margin(naive) < before) {
		naive->weights[at] = weight;
		return REFUSAL_UNBALANCED;
	}
	naive->weight_changed = true;
	return REFUSAL_GRANTED;
}

/* Return the number of voters whose votes do not count. */
static size_t count_silent(const struct naive *naive)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->genesis->node_count; i++)
		count += naive->genesis->nodes[i].role == 2 &&
			 naive->weights[i] == 0;
	return count;
}

enum refusal naive_slash(
	struct naive *naive, const struct naive_context *context)
{
	struct op_slash op;
	struct double_signing evidence;
	struct vote_statement first;

	if (op_slash_decode(&op, context->body) != ERR_OK ||
		context->tx->ops_count != 1)
		return REFUSAL_MALFORMED;
	if (naive->epoch.engine != 2)
		return REFUSAL_ONE_VOTE;
	if (double_signing_decode(&evidence, op.evidence) != ERR_OK ||
		vote_statement_decode(&first, evidence.first) != ERR_OK ||
		first.chain != 0 || first.round == 0)
		return REFUSAL_EVIDENCE;
	size_t at = find_voter(naive, &evidence.signer);
	if (at == NAIVE_NODES || naive->weights[at] == 0)
		return REFUSAL_EVIDENCE;
	uint64_t weight = naive->weights[at];
	int64_t before = margin(naive);
	naive->weights[at] = 0;
	if (count_silent(naive) > naive->genesis->max_faulty &&
		margin(naive) <= 0 && margin(naive) < before) {
		naive->weights[at] = weight;
		return REFUSAL_UNBALANCED;
	}
	if (naive->tx_count != 1 ||
		double_signing_verify(&evidence, &naive->genesis->network) !=
			ERR_OK) {
		naive->weights[at] = weight;
		return REFUSAL_EVIDENCE;
	}
	return REFUSAL_GRANTED;
}

/* ---- the engine ---- */

static bool has_weights(const struct naive *naive)
{
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (naive->genesis->nodes[i].role == 2 &&
			naive->weights[i] != 1)
			return true;
	}
	return false;
}

struct epoch naive_next_epoch(const struct naive *naive)
{
	struct epoch next = {naive->plan.engine, naive->plan.height};

	if (naive->height == 0 || naive->height != naive->plan.height ||
		(next.engine != 2 && has_weights(naive)))
		return naive->epoch;
	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		uint64_t engines = naive->engines[i];

		for (unsigned k = 0; k < next.engine; k++)
			engines /= 2;
		if (engines % 2 == 0)
			return naive->epoch;
	}
	return next;
}

enum refusal naive_signal_engines(
	struct naive *naive, const struct naive_context *context)
{
	struct op_signal_engines op;
	size_t at = 0;

	if (op_signal_engines_decode(&op, context->body) != ERR_OK ||
		op.engines == 0)
		return REFUSAL_MALFORMED;
	while (!key_equal(&naive->genesis->nodes[at].key, &context->tx->wallet))
		at++;
	naive->engines[at] = op.engines;
	return REFUSAL_GRANTED;
}

enum refusal naive_set_engine(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_engine op;

	if (op_set_engine_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (naive->epoch.engine == 1 || op.engine == 1 || op.engine > 3)
		return REFUSAL_ENGINE;
	if (op.engine != naive->epoch.engine) {
		if (op.height <= naive->height)
			return REFUSAL_PAST;
		if (op.engine != 2 && has_weights(naive))
			return REFUSAL_ONE_VOTE;
		naive->plan =
			(struct engine_plan){(uint8_t)op.engine, op.height};
	} else {
		naive->plan = (struct engine_plan){0, 0};
	}
	return REFUSAL_GRANTED;
}
