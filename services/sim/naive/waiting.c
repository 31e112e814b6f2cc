/* sim/naive/waiting.c -- the waiting list of the naive contract. */
#include "naive.h"

#include "gen/table.h"

static bool goes_before(
	const struct naive_entry *a, const struct naive_entry *b)
{
	if (a->tier != b->tier)
		return a->tier > b->tier;
	return a->height != b->height ? a->height < b->height
				      : a->order < b->order;
}

static bool can_reserve(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *window)
{
	return naive_party(naive, &entry->owner)->up &&
	       entry->tier <= naive_party(naive, &entry->owner)->tier &&
	       naive_window_check(naive, window) == REFUSAL_GRANTED &&
	       naive_conflict(naive, window, entry) == NULL &&
	       naive_may_book(naive, entry) &&
	       !naive_busy(naive, entry, window, NULL) &&
	       !naive_group_full(naive, window) &&
	       naive_permits(naive, entry, NAIVE_RESERVE, entry->start,
		       entry->end, NULL);
}

static bool waits_at(
	const struct naive_entry *at, const struct naive_pads *pads)
{
	return at->state == RESERVATION_WAITLISTED && at->port == pads->port &&
	       pads->has[at->pad];
}

/* Go through the reservations that wait for these pads once, in order. Give
 * each its window if that is free now. */
static void serve(struct naive *naive, const struct naive_pads *pads)
{
	struct naive_entry before = {.paired = false};

	for (bool is_first = true;; is_first = false) {
		struct naive_entry *next = NULL;

		for (size_t i = 0; i < naive->count; i++) {
			struct naive_entry *at = &naive->list[i];

			if (waits_at(at, pads) &&
				(is_first || goes_before(&before, at)) &&
				(next == NULL || goes_before(at, next)))
				next = at;
		}
		if (next == NULL)
			return;

		before = *next;
		struct naive_window window = {
			next->port, next->pad, next->start, next->end};
		if (!can_reserve(naive, next, &window))
			continue;
		naive_move(naive, next, &window,
			naive->genesis->ports[next->port].hold > 0
				? RESERVATION_HELD
				: RESERVATION_CONFIRMED);
		naive_strand_new(naive, next);
		naive_adopt(naive, next);
	}
}

void naive_serve(struct naive *naive)
{
	for (size_t i = 0; i < naive->freed_count; i++)
		serve(naive, &naive->freed[i]);
	naive->freed_count = 0;
}

/* Return the pads of a pad's group; NAIVE_PADS: all pads of the port. */
static struct naive_pads pads_of(
	const struct naive *naive, size_t port, size_t pad)
{
	struct naive_pads pads = {.port = port};

	for (size_t i = 0; i < naive->genesis->ports[port].pads_count; i++)
		pads.has[i] = pad == NAIVE_PADS ||
			      naive_same_group(naive, port, i, pad);
	return pads;
}

/* Count an operator's places in the list that `new` asks for; NULL: all. */
static size_t places(const struct naive *naive, const struct naive_entry *new,
	const struct key *owner)
{
	struct naive_pads pads = pads_of(naive, new->port, new->pad);
	size_t count = 0;

	for (size_t i = 0; i < naive->count; i++)
		count += waits_at(&naive->list[i], &pads) &&
			 (owner == NULL ||
				 key_equal(owner, &naive->list[i].owner));
	return count;
}

bool naive_list_is_full(
	const struct naive *naive, const struct naive_entry *new)
{
	return places(naive, new, NULL) == 8;
}

struct naive_entry *naive_surplus(
	struct naive *naive, const struct naive_entry *new)
{
	struct naive_pads pads = pads_of(naive, new->port, new->pad);
	struct naive_entry *last = NULL;

	for (size_t many = 8;
		last == NULL && many > places(naive, new, &new->owner) + 1;
		many--) {
		for (size_t i = 0; i < naive->count; i++) {
			struct naive_entry *at = &naive->list[i];

			if (waits_at(at, &pads) &&
				places(naive, new, &at->owner) == many &&
				(last == NULL || goes_before(last, at)))
				last = at;
		}
	}
	return last;
}

static void note(struct naive *naive, struct naive_pads pads)
{
	bool is_wanted = false;
	size_t at = 0;

	for (size_t i = 0; i < naive->count; i++)
		is_wanted |= waits_at(&naive->list[i], &pads);
	if (!is_wanted)
		return;

	while (at < naive->freed_count && naive->freed[at].port != pads.port)
		at++;
	if (at == naive->freed_count)
		naive->freed[naive->freed_count++] = pads;
	for (size_t i = 0; i < NAIVE_PADS; i++)
		naive->freed[at].has[i] |= pads.has[i];
}

void naive_pad_freed(struct naive *naive, size_t port, size_t pad)
{
	bool counts = naive_port_reads(naive, port, FIELDS_TRAFFIC);

	note(naive, pads_of(naive, port, counts ? NAIVE_PADS : pad));
}

void naive_port_freed(struct naive *naive, size_t port)
{
	note(naive, pads_of(naive, port, NAIVE_PADS));
}

/* Find the pad that an operation asks for. False: it asks for none. */
static bool find_asked(
	struct naive *naive, const struct op *op, struct naive_window *out)
{
	struct op_reserve reserve;
	struct op_reservation any;
	struct op_amend amend;
	struct op_extend extend;
	const struct naive_entry *at;

	if (op->kind == OP_RESERVE)
		return op_reserve_decode(&reserve, op->body) == ERR_OK &&
		       naive_pad(naive, reserve.port, reserve.pad, out);
	if (op->kind == OP_AMEND)
		return op_amend_decode(&amend, op->body) == ERR_OK &&
		       (at = naive_find(naive, &amend.reservation)) != NULL &&
		       naive_pad(naive, naive->genesis->ports[at->port].name,
			       amend.pad, out);

	if (op->kind == OP_EXTEND &&
		op_extend_decode(&extend, op->body) == ERR_OK &&
		(at = naive_find(naive, &extend.reservation)) != NULL) {
		*out = (struct naive_window){.port = at->port, .pad = at->pad};
		return true;
	}

	if (op->kind != OP_RESERVATION ||
		op_reservation_decode(&any, op->body) != ERR_OK)
		return false;
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		*out = (struct naive_window){.port = i, .pad = NAIVE_PADS};
		if (view_equal(naive->genesis->ports[i].name, any.port))
			return true;
	}
	return false;
}

void naive_serve_before(struct naive *naive, const struct tx *tx)
{
	bool is_amended = false;

	for (size_t i = 1; i < tx->ops_count; i++)
		is_amended |= tx->ops[i].kind == OP_AMEND;

	for (size_t i = 0; i < tx->ops_count; i++) {
		struct naive_window asked;

		if (!find_asked(naive, &tx->ops[i], &asked))
			continue;
		if (is_amended && tx->ops[i].kind == OP_RESERVE)
			asked.pad = NAIVE_PADS;
		naive_pad_freed(naive, asked.port, asked.pad);
	}
	naive_serve(naive);
}

void naive_op_done(
	struct naive *naive, const struct op *op, const struct key *signer)
{
	struct op_set_party set_party;
	struct op_grant_tier grant;
	const struct key *owner = signer;

	if (op->kind == OP_SET_PARTY &&
		op_set_party_decode(&set_party, op->body) == ERR_OK)
		owner = &set_party.party;
	else if (op->kind == OP_GRANT_TIER &&
		 op_grant_tier_decode(&grant, op->body) == ERR_OK)
		owner = &grant.party;
	else if (op->kind != OP_CANCEL && op->kind != OP_AMEND &&
		 op->kind != OP_DESCRIBE_AIRCRAFT)
		return;

	for (size_t port = 0; port < naive->genesis->port_count; port++) {
		for (size_t i = 0; i < naive->count; i++) {
			const struct naive_entry *at = &naive->list[i];

			if (at->state == RESERVATION_WAITLISTED &&
				at->port == port &&
				key_equal(&at->owner, owner))
				naive_pad_freed(naive, port, at->pad);
		}
	}
}
