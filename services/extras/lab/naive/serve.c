/* lab/naive/serve.c -- the naive contract (naive.h): gives windows that have
 * become free to the waiting list.
 */
#include "serve.h"

#include "change.h"
#include "decide.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "waiting.h"
#include "window.h"

static bool can_reserve(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *window)
{
	return naive_party(naive, &entry->owner)->up &&
	       entry->tier <= naive_party(naive, &entry->owner)->tier &&
	       naive_window_check(naive, window) == REFUSAL_GRANTED &&
	       naive_conflict(naive, window, entry) == NULL &&
	       naive_may_book(naive, entry) &&
	       !naive_busy(naive, entry, window, NULL) &&
	       naive_has_room(naive, entry, window) &&
	       naive_permits(naive, entry, NAIVE_RESERVE, entry->start,
		       entry->end, NULL);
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

			if (naive_waits_at(at, pads) &&
				(is_first || naive_goes_before(&before, at)) &&
				(next == NULL || naive_goes_before(at, next)))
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
