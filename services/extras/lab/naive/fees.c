/* lab/naive/fees.c -- see fees.h. */
#include "fees.h"

#include <string.h>

#include "contract/governance/node_change.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "rate.h"
#include "recalled.h"
#include "units.h"

static time_ms first(time_ms a, time_ms b)
{
	return a < b ? a : b;
}

static time_ms last(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

static uint64_t amount_of(const struct naive_entry *entry)
{
	return entry->terms.parts[0].amount + entry->terms.parts[1].amount;
}

static void add(struct naive *naive, uint64_t amount, bool is_disputed)
{
	naive->billed += amount;
	naive->contested += is_disputed ? amount : 0;
}

static time_ms buffers(
	const struct naive *naive, const struct naive_entry *entry)
{
	const struct record_port *port = &naive->genesis->ports[entry->port];

	return (time_ms)(port->before + port->after);
}

/* Return the price of time after the paid time, within the signed rate. */
static uint64_t cost_of_more(
	struct naive *naive, const struct naive_entry *entry, time_ms length)
{
	time_ms paid = entry->terms.parts[1].until;
	uint64_t minutes = (uint64_t)((length + MINUTE - 1) / MINUTE);

	return naive_lower(naive_cost(naive, entry, paid, paid + length),
		(entry->terms.rate.hourly_max * minutes + 59) / 60);
}

/* ---- windows ---- */

static time_ms free_from(
	const struct naive *naive, const struct naive_entry *entry, time_ms now)
{
	if (naive->protocol.version < 3 ||
		(!naive_is_on_pad(entry) && !entry->unidentified))
		now = first(now, entry->end);
	return first(
		entry->terms.parts[1].until, now + entry->terms.rate.notice);
}

static bool is_shut(struct naive *naive, const struct naive_entry *entry)
{
	return entry != NULL &&
	       !naive_is_open(
		       naive, &(struct naive_window){entry->port, entry->pad,
				      entry->start, entry->end});
}

static bool is_uncleared(const struct naive_entry *entry, time_ms now)
{
	return entry != NULL && entry->terms.overdue != 0 &&
	       entry->terms.overdue <= now;
}

/* True if a part of the amount rests on a port's report alone. */
static bool rests_on_report(
	struct naive *naive, struct naive_entry entry, time_ms reported)
{
	uint64_t amount = amount_of(&entry);

	naive_cut(naive, &entry, free_from(naive, &entry, reported));
	return reported != 0 && !entry.terms.backed &&
	       amount_of(&entry) != amount;
}

/* True if what happens to `half` is up to another port than that of `entry`. */
static bool is_abroad(struct naive *naive, const struct naive_entry *half,
	const struct naive_entry *entry)
{
	const struct record_closure *all =
		naive->pads[half->port][half->pad].closures;
	bool is_ordered = false;

	for (size_t i = 0; i < NAIVE_CLOSURES; i++)
		is_ordered |= all[i].by_authority &&
			      (time_ms)all[i].until > half->start &&
			      (time_ms)all[i].from < half->end;
	return naive->protocol.version >= 3 && !is_ordered &&
	       half->port != entry->port;
}

static bool fails_abroad(struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_entry *half = naive_pair(naive, entry);

	return half != NULL && !entry->airborne &&
	       is_abroad(naive, half, entry) &&
	       (is_shut(naive, half) ||
		       (half->state == RESERVATION_CONTINGENT &&
			       naive->now < half->end));
}

bool naive_is_outranked(
	const struct naive *naive, const struct naive_entry *entry)
{
	return naive->protocol.version >= 3 && naive->kind == OP_RESERVE &&
	       !key_equal(&naive->actor, &entry->owner);
}

static bool is_interrupted(struct naive *naive, const struct naive_entry *entry)
{
	return entry->terms.interrupted || naive_is_outranked(naive, entry) ||
	       fails_abroad(naive, entry);
}

static bool cannot_fly(struct naive *naive, const struct naive_entry *entry)
{
	if (is_shut(naive, entry) && !entry->terms.has_moved)
		return true;
	return !entry->airborne &&
	       ((is_shut(naive, naive_pair(naive, entry)) &&
			!fails_abroad(naive, entry)) ||
		       !naive_party(naive, &entry->owner)->up);
}

/* Count a reservation in `sum` if its delays are no longer due. A window
 * without a price has no line, so it does not count. */
static void drop_delays(
	struct naive *naive, struct naive_entry *entry, uint64_t *sum)
{
	bool has_flown =
		entry->airborne || entry->state > RESERVATION_CONFIRMED;

	if (naive->protocol.version < 3 || entry->terms.carried == 0 ||
		(entry->terms.has_moved && has_flown))
		return;
	*sum += entry->terms.rate.agreed.applies;
	entry->terms.carried = 0;
}

void naive_fees_leave_rate(struct naive *naive, struct naive_entry entry)
{
	bool is_given = key_equal(&naive->actor, &entry.owner) ||
			entry.terms.interrupted ||
			naive_is_outranked(naive, &entry) ||
			(entry.airborne && entry.end <= naive->now);

	if (naive_is_ended(&entry))
		return;
	if (!is_given || cannot_fly(naive, &entry))
		drop_delays(naive, &entry, &naive->waivers);
	else if (is_interrupted(naive, &entry))
		drop_delays(naive, &entry, &naive->disputes);
}

static bool is_down(const struct naive *naive, size_t port)
{
	int lead = 0;

	for (size_t i = 0; i < naive->genesis->node_count; i++) {
		if (naive->genesis->nodes[i].role == NODE_VOTER)
			lead += naive->sites[port].down_for >> i & 1 ? 1 : -1;
	}
	return lead > 0;
}

static bool bill_unused(struct naive *naive, struct naive_entry *entry,
	time_ms until, time_ms now, bool is_disputed)
{
	const struct naive_entry *half =
		entry->airborne ? NULL : naive_pair(naive, entry);
	const struct record_pad *pad = &naive->pads[entry->port][entry->pad];

	if (cannot_fly(naive, entry))
		until = 0;
	naive_cut(naive, entry, until);

	is_disputed |= is_uncleared(entry, now) || is_shut(naive, entry);
	is_disputed |= is_interrupted(naive, entry);
	is_disputed |= entry->movement == 2 && is_uncleared(half, now);
	is_disputed |= naive_is_unusable(naive, entry) &&
		       (time_ms)pad->unusable_until > entry->start;
	is_disputed |= naive_is_stopped(naive, entry) &&
		       entry->start < naive->now + 10 * MINUTE;
	is_disputed |=
		is_down(naive, entry->port) && entry->start <= now + HOUR;
	is_disputed |= rests_on_report(naive, *entry, entry->terms.claimed);
	is_disputed |= naive_recalled_is_doubt(naive, entry);
	add(naive, amount_of(entry), is_disputed);
	naive_recalled_paid(naive, entry);
	return until > entry->start;
}

bool naive_fees_give_back(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *next)
{
	time_ms until = free_from(naive, entry, naive->now);

	if (next != NULL && next->port == entry->port && next->start < until &&
		next->end > entry->start && until > entry->start)
		until = last(entry->start, next->start) +
			last(0, until - next->end);
	return bill_unused(naive, entry, until, naive->now, false);
}

void naive_fees_shorten(
	struct naive *naive, struct naive_entry *entry, time_ms end)
{
	struct naive_entry late = *entry;

	if (key_equal(&naive->actor, &entry->owner))
		return;
	naive_cut(naive, &late, last(end, free_from(naive, entry, naive->now)));
	naive_cut(naive, entry, end);
	for (size_t i = 0; i < 2 && naive_is_outranked(naive, entry); i++) {
		uint64_t kept = entry->terms.parts[i].amount;

		if (late.terms.parts[i].amount > kept) {
			add(naive, late.terms.parts[i].amount - kept, true);
			naive_recalled_paid(naive, &late);
		}
	}
}

void naive_fees_advance(struct naive *naive, struct naive_entry *entry,
	struct naive_entry *stay, const struct naive_window *to)
{
	struct naive_terms *terms = &entry->terms;
	time_ms ahead = entry->start - to->start, new_from = to->start;

	if (terms->was_priced && stay != NULL &&
		stay->terms.rate.agreed.applies) {
		new_from = last(new_from,
			stay->terms.parts[1].until + buffers(naive, stay));
		if (terms->rate.hourly >= stay->terms.rate.hourly)
			naive_cut(naive, stay,
				stay->end +
					last(0, stay->terms.rate.notice -
							(to->end - to->start)));
	}

	time_ms most = last(to->end, naive->now + terms->rate.notice);
	time_ms more = last(0, first(first(to->end, entry->start) - new_from,
				       most + ahead - terms->parts[1].until));
	terms->parts[1].amount = naive_lower(PRICE_ANY,
		terms->parts[1].amount + cost_of_more(naive, entry, more));
	terms->parts[0].until -= ahead;
	terms->parts[1].until += more - ahead;
	terms->asked = terms->overdue = terms->interrupted = 0;
}

void naive_fees_delay(struct naive *naive, const struct naive_entry *left,
	const struct naive_window *to)
{
	time_ms gap = buffers(naive, left);
	time_ms until = first(left->terms.parts[1].until, to->start) - gap;

	if (naive->protocol.version < 2 || left->movement != 1 ||
		amount_of(left) == 0 || left->aircraft[0] == '\0')
		return;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];
		time_ms *paid = &at->terms.parts[1].until;

		if (strcmp(at->aircraft, left->aircraft) == 0 &&
			key_equal(&at->owner, &left->owner) &&
			at->port == left->port && at->pad == left->pad &&
			at->movement == 2 && at->start < left->start &&
			at->state != RESERVATION_WAITLISTED &&
			at->terms.rate.agreed.applies &&
			at->terms.rate.hourly <= left->terms.rate.hourly &&
			*paid + gap >= left->start)
			*paid = last(*paid, until);
	}
}

time_ms naive_fees_covered(const struct naive *naive,
	const struct naive_entry *entry, bool is_paid)
{
	return last(entry->terms.gone,
		is_paid ? free_from(naive, entry, naive->now) : 0);
}

/* ---- overstays ---- */

static time_ms overstayed(const struct naive_terms *terms)
{
	if (terms->unbilled_until == 0)
		return 0;
	return last(0, terms->gone - last(terms->unbilled_until,
					     last(terms->parts[1].until,
						     terms->claimed)));
}

static void pass_time(struct naive_terms *terms, time_ms time, time_ms free_at)
{
	time_ms known =
		last(terms->gone, last(terms->parts[1].until, terms->claimed));
	time_ms sum = overstayed(terms);

	if (time <= known || !terms->rate.agreed.applies)
		return;
	if (time <= known + MINUTE)
		sum += last(0, first(time, free_at) - known);
	terms->gone = time;
	terms->overdue = 0;
	terms->unbilled_until = time - sum;
}

void naive_fees_measure(
	struct naive *naive, struct naive_entry *stay, time_ms time)
{
	const struct naive_entry *next = naive_next_plan(naive, stay);
	bool leaves = next != NULL && next->movement != 2 &&
		      next->port == stay->port && next->pad == stay->pad;
	bool is_at_home = stay->until == INT64_C(4102444800000);
	time_ms free_at = leaves ? next->start : INT64_MAX;

	if (free_at - buffers(naive, stay) <= stay->terms.parts[1].until)
		free_at = 0;
	if (!is_at_home)
		pass_time(&stay->terms, first(time, naive->now), free_at);
}

/* A take-off that ends covers its buffers if it was used, or else its paid
 * time. */
static void waive_stay(
	struct naive *naive, const struct naive_entry *take_off, bool was_used)
{
	struct naive_entry *stay = NULL;

	for (size_t i = 0; i < naive->count; i++) {
		struct naive_entry *at = &naive->list[i];

		if (naive_is_on_pad(at) && at->port == take_off->port &&
			at->pad == take_off->pad &&
			strcmp(at->aircraft, take_off->aircraft) == 0 &&
			(stay == NULL || at->start < stay->start))
			stay = at;
	}
	if (stay == NULL || take_off->movement == 2)
		return;

	time_ms ahead = last(0, take_off->start - stay->terms.gone);
	time_ms rest = overstayed(&stay->terms) -
		       last(0, buffers(naive, stay) - ahead);
	if (was_used)
		stay->terms.unbilled_until = stay->terms.gone - last(0, rest);
	else if (take_off->start <= naive->now &&
		 take_off->terms.rate.agreed.applies)
		pass_time(&stay->terms, take_off->terms.parts[1].until, 0);
}

/* ---- the end ---- */

static bool is_taken(struct naive *naive, const struct naive_entry *entry)
{
	if (naive->kind == 0 || key_equal(&naive->actor, &entry->owner) ||
		(entry->airborne && entry->end <= naive->now))
		return false;
	if (naive_party(naive, &naive->actor)->role == ROLE_OPERATOR)
		return naive->kind == OP_RESERVE && naive->protocol.version < 3;
	if (naive_party(naive, &naive->actor)->role != ROLE_AUTHORITY &&
		is_interrupted(naive, entry) && !is_shut(naive, entry))
		return false;
	return entry->last == RESERVATION_NONE || naive->kind == OP_CANCEL ||
	       naive->kind == OP_REVOKE || naive->kind == OP_TERMINATE;
}

void naive_fees_overstay(
	struct naive *naive, const struct naive_entry *stay, bool is_disputed)
{
	time_ms over = first(overstayed(&stay->terms), 4 * HOUR);

	add(naive, cost_of_more(naive, stay, over), is_disputed);
}

static void bill_used(struct naive *naive, struct naive_entry *entry)
{
	const struct naive_entry whole = *entry;
	const struct naive_terms *terms = &entry->terms;
	bool was_vacated = entry->unidentified && !naive_is_on_pad(entry);
	time_ms left = was_vacated ? entry->until : naive->now;

	naive_cut(naive, entry,
		last(entry->start + 1, free_from(naive, entry, left)));
	add(naive, amount_of(entry),
		rests_on_report(naive, *entry,
			terms->claimed != 0 ? terms->claimed : left));
	naive_recalled_paid(naive, entry);
	if (naive_is_on_pad(entry) || was_vacated)
		naive_fees_overstay(naive, &whole, !terms->backed);
	else
		waive_stay(naive, entry, true);
}

void naive_fees_end(struct naive *naive, struct naive_entry *entry)
{
	struct naive_entry *half = naive_pair(naive, entry);
	bool is_released = entry->last == RESERVATION_RELEASED;
	bool is_expired = entry->last == RESERVATION_EXPIRED;
	bool is_held = entry->state == RESERVATION_HELD;
	time_ms at = is_expired && is_held ? first(entry->until, naive->now)
					   : naive->now;

	if (half != NULL && half->terms.was_priced && !half->airborne &&
		!is_released) {
		bool is_shut_abroad =
			is_shut(naive, entry) && is_abroad(naive, entry, half);

		if (is_shut(naive, entry) && !is_shut_abroad) {
			half->terms.parts[0].amount =
				half->terms.parts[1].amount = 0;
			drop_delays(naive, half, &naive->waivers);
		}
		if (is_shut_abroad)
			half->terms.interrupted = true;
		else if (half->movement == 2 && is_uncleared(entry, naive->now))
			half->terms.overdue = entry->terms.overdue;
	}

	bool is_used =
		is_released && (naive_is_on_pad(entry) || entry->unidentified ||
				       naive->kind == OP_DEPARTED ||
				       naive->kind == OP_DEPARTED_V2);
	/* A disputed delay still has the landing fee, so `carried` stays. */
	struct naive_entry copy = *entry;
	if (is_taken(naive, entry) || (!is_used && cannot_fly(naive, entry)))
		drop_delays(naive, entry, &naive->waivers);
	else if (!is_used && is_interrupted(naive, entry))
		drop_delays(naive, &copy, &naive->disputes);
	if (entry->state == RESERVATION_WAITLISTED || is_taken(naive, entry))
		return;

	time_ms until = entry->last == RESERVATION_NO_SHOW
				? INT64_MAX
				: free_from(naive, entry, at);
	if (is_used)
		bill_used(naive, entry);
	else if (bill_unused(naive, entry, until, at, is_expired && !is_held) &&
		 !is_released)
		waive_stay(naive, entry, false);
}
