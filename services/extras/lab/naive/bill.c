/* lab/naive/bill.c -- the naive contract (naive.h): what is due for a
 * window that is left.
 */
#include "bill.h"

#include <string.h>

#include "differs.h"
#include "fees.h"
#include "flight.h"
#include "gen/table.h"
#include "list.h"
#include "rate.h"
#include "units.h"

/* Bill a window up to this time. */
static void bill(struct naive *naive, struct naive_entry *entry, time_ms until)
{
	naive_cut(naive, entry, until);
	naive->billed += entry->terms.parts[0].amount;
	naive->billed += entry->terms.parts[1].amount;
}

static bool port_has_failed(const struct naive_entry *entry, time_ms now)
{
	return entry != NULL && entry->terms.overdue != 0 &&
	       entry->terms.overdue <= now;
}

/* Return until when an unused window is paid that others could not use until
 * `until`. */
static time_ms unless_waived(struct naive *naive,
	const struct naive_entry *entry, time_ms now, time_ms until)
{
	if (port_has_failed(naive_pair(naive, entry), now) ||
		(!naive_party(naive, &entry->owner)->up && !entry->airborne))
		return 0;
	if (!port_has_failed(entry, now))
		return until;
	return entry->terms.asked - entry->start > 15 * MINUTE
		       ? entry->terms.asked
		       : 0;
}

static time_ms blocked_until(const struct naive_entry *entry, time_ms now)
{
	if (entry->terms.claimed != 0 && !entry->terms.backed)
		now = entry->terms.claimed;

	time_ms until = (now < entry->end ? now : entry->end) +
			entry->terms.rate.notice;
	return until < entry->terms.parts[1].until
		       ? until
		       : entry->terms.parts[1].until;
}

/* Return until when a window is paid that is given back at `now`. */
static time_ms given_back(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *next, time_ms now)
{
	const struct record_pad *pad = &naive->pads[entry->port][entry->pad];
	struct naive_window own = {
		entry->port, entry->pad, entry->start, entry->end};
	time_ms until = blocked_until(entry, now);

	if (next != NULL && next->port == entry->port && next->start < until &&
		until <= next->end)
		until = next->start;
	if (until <= entry->start || !naive_is_open(naive, &own) ||
		(naive_is_unusable(naive, entry) &&
			(time_ms)pad->unusable_until > entry->start))
		return 0;
	return unless_waived(naive, entry, now, until);
}

bool naive_bill_window(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *next)
{
	bool is_given = key_equal(&naive->actor, &entry->owner) ||
			entry->terms.interrupted ||
			naive_is_outranked(naive, entry) ||
			(entry->airborne && entry->end <= naive->now);

	if (is_given && naive->protocol.version >= 2)
		return naive_fees_give_back(naive, entry, next);

	time_ms until =
		is_given ? given_back(naive, entry, next, naive->now) : 0;
	bill(naive, entry, until);
	return until != 0;
}

static void bill_overstay(struct naive *naive, const struct naive_entry *entry)
{
	time_ms paid = entry->terms.parts[1].until;
	time_ms from =
		paid > entry->terms.claimed ? paid : entry->terms.claimed;
	time_ms until = entry->terms.gone != 0 ? entry->terms.gone : naive->now;

	if (until > from + 4 * HOUR)
		until = from + 4 * HOUR;
	if (until <= from)
		return;

	uint64_t minutes = (uint64_t)((until - from + MINUTE - 1) / MINUTE);
	uint64_t limit = (entry->terms.rate.hourly_max * minutes + 59) / 60;
	uint64_t cost = naive_cost(naive, entry, paid, paid + until - from);
	naive->billed += cost < limit ? cost : limit;
}

static void end_in_version_1(struct naive *naive, struct naive_entry *entry)
{
	const struct naive_terms *terms = &entry->terms;
	bool is_claimed = terms->claimed != 0 && !terms->backed;
	bool is_ended = naive->kind == OP_CANCEL || naive->kind == OP_REVOKE ||
			naive->kind == OP_TERMINATE;
	bool is_released = entry->last == RESERVATION_RELEASED;
	time_ms now = naive->now, blocked = blocked_until(entry, now);

	if (entry->state == RESERVATION_WAITLISTED)
		return;

	if (entry->last == RESERVATION_EXPIRED) {
		if (entry->state == RESERVATION_HELD)
			bill(naive, entry,
				given_back(naive, entry, NULL,
					entry->until < now ? entry->until
							   : now));
	} else if (entry->last == RESERVATION_NO_SHOW && !is_claimed) {
		bill(naive, entry, unless_waived(naive, entry, now, INT64_MAX));
	} else if (is_released && naive->kind != OP_TERMINATE &&
		   (naive_is_on_pad(entry) || naive->kind == OP_DEPARTED_V2)) {
		bill(naive, entry,
			terms->backed && blocked <= entry->start
				? entry->start + 1
				: blocked);
		if (terms->backed && naive_is_on_pad(entry))
			bill_overstay(naive, entry);
	} else if (entry->last != RESERVATION_NONE && !is_ended) {
		bill(naive, entry, given_back(naive, entry, NULL, now));
	} else {
		naive_bill_window(naive, entry, NULL);
	}

	struct naive_entry *half = naive_pair(naive, entry);
	if (half != NULL && !half->airborne && !is_released &&
		port_has_failed(entry, now))
		naive_note_hindrance(naive, half);
}

void naive_bill_end(struct naive *naive, struct naive_entry *entry)
{
	if (naive->protocol.version >= 2)
		naive_fees_end(naive, entry);
	else
		end_in_version_1(naive, entry);
}

/* ---- events ---- */

bool naive_is_measured(
	const struct naive *naive, const struct naive_entry *entry)
{
	return naive->protocol.version >= 2 && naive_is_on_pad(entry);
}

/* True if the ledger keeps notes for this reservation from now on. */
static bool takes_notes(struct naive *naive, struct naive_entry *entry)
{
	const struct naive_entry *half = naive_pair(naive, entry);

	entry->terms.was_priced |= half != NULL && half->terms.was_priced;
	return entry->terms.was_priced;
}

void naive_note_void(const struct naive *naive, struct naive_entry *entry)
{
	if (!port_has_failed(entry, naive->now) &&
		!naive_is_measured(naive, entry))
		entry->terms.asked = entry->terms.overdue = 0;
}

static bool is_own_obstacle(
	struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_entry *landing = naive_pair(naive, entry);
	size_t next = naive_next_landing(naive, entry);

	if (landing == NULL && next < naive->count)
		landing = &naive->list[next];
	if (entry->movement == 1 && landing != NULL &&
		landing->state == RESERVATION_HELD)
		return true;
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];

		if (naive_is_on_pad(at) && at->port == entry->port &&
			at->pad == entry->pad &&
			key_equal(&at->owner, &entry->owner) &&
			(entry->movement == 2 ||
				strcmp(at->aircraft, entry->aircraft) != 0))
			return true;
	}
	return entry->paired && entry->movement == 2 && !entry->airborne;
}

void naive_note_request(struct naive *naive, struct naive_entry *entry)
{
	time_ms tolerance = (time_ms)naive->genesis->ports[entry->port].no_show;
	time_ms last = entry->end, from = naive->now;

	if (!takes_notes(naive, entry))
		return;
	entry->terms.backed = true;
	if (naive->protocol.version < 3 && entry->asked != 0 &&
		(from < entry->asked + 15000 || from < entry->start + 15000))
		naive_note_void(naive, entry);
	if (entry->terms.overdue != 0 || is_own_obstacle(naive, entry))
		return;
	if (naive->protocol.version >= 3 && entry->movement == 1 &&
		entry->start - from > MINUTE)
		return;

	if (!entry->airborne && tolerance > 0 &&
		entry->start + tolerance < last)
		last = entry->start + tolerance;
	if (from < entry->start)
		from = entry->start;
	time_ms answer_timeout = (last - entry->start) / 2;
	if (answer_timeout > 5 * MINUTE)
		answer_timeout = 5 * MINUTE;
	if (naive->protocol.version >= 2)
		answer_timeout = 2 * MINUTE;
	if (from + answer_timeout <= last) {
		entry->terms.asked = naive->now;
		entry->terms.overdue = from + answer_timeout;
	}
}

void naive_note_hindrance(struct naive *naive, struct naive_entry *entry)
{
	if (naive_is_measured(naive, entry) || !takes_notes(naive, entry))
		return;
	entry->terms.asked = 0;
	entry->terms.overdue = naive->now;
}

void naive_note_claim(const struct naive *naive, struct naive_entry *entry)
{
	if (entry->terms.was_priced && entry->terms.claimed == 0)
		entry->terms.claimed = naive->now;
}

void naive_note_gone(
	const struct naive *naive, struct naive_entry *entry, time_ms time)
{
	if (!naive_is_on_pad(entry) || time < entry->start ||
		naive_is_measured(naive, entry))
		return;
	if (time > naive->now)
		time = naive->now;
	if (entry->terms.gone == 0)
		entry->terms.gone = time;
}

void naive_note_seen(struct naive *naive, struct view aircraft, size_t port,
	size_t pad, time_ms time_here, time_ms time)
{
	for (size_t i = 0; i < naive->count && aircraft.size > 0; i++) {
		struct naive_entry *at = &naive->list[i];
		bool is_here = at->port == port && at->pad == pad;

		if (!naive_names(at, aircraft))
			continue;
		if (!is_here && naive_is_measured(naive, at) &&
			time >= at->start)
			at->terms.backed = false;
		naive_note_gone(naive, at, is_here ? time_here : time);
	}
}

/* ---- comparisons ---- */

bool naive_terms_differ(struct naive *naive, const struct naive_entry *entry,
	const struct record_reservation *record)
{
	const struct naive_terms *own = &entry->terms;
	const struct record_terms *got = record->terms;

	if (naive_differs(naive, "terms", own->was_priced, record->terms_count))
		return true;
	if (!own->was_priced)
		return false;
	if (naive_differs(naive, "a rate", own->rate.agreed.applies,
		    got->rate_count) ||
		naive_differs(naive, "a rate at the alternate",
			own->alternate.agreed.applies, got->alternate_count) ||
		naive_differs(naive, "interrupted", own->interrupted,
			got->interrupted) ||
		naive_differs(
			naive, "overdue", (uint64_t)own->overdue, got->overdue))
		return true;
	return got->rate_count > 0 &&
	       (naive_differs(naive, "due", own->parts[0].amount, got->due) ||
		       naive_differs(naive, "added", own->parts[1].amount,
			       got->added) ||
		       naive_differs(naive, "paid until",
			       (uint64_t)own->parts[1].until, got->until) ||
		       naive_differs(naive, "least", own->rate.least,
			       got->rate[0].least) ||
		       naive_differs(naive, "hourly", own->rate.hourly,
			       got->rate[0].hourly) ||
		       naive_differs(
			       naive, "backed", own->backed, got->backed));
}

bool naive_dues_differ(
	struct naive *naive, const struct transitions *transitions)
{
	uint64_t sum = 0, disputed = 0, waivable = 0, waivers = 0, disputes = 0;

	for (size_t i = 0; i < transitions->due_count; i++) {
		const struct due *line = &transitions->dues[i];

		if (line->reason != DUE_OPEN)
			sum += line->amount;
		if (due_is_disputed(line->reason))
			disputed += line->amount;
		if (line->waiver == DUE_WAIVABLE)
			waivable += line->amount;
		waivers += line->waiver == DUE_WAIVING &&
			   line->kind != DUE_EXTENSION;
		disputes += line->waiver == DUE_DISPUTING &&
			    line->kind != DUE_EXTENSION;
	}
	return naive_differs(
		       naive, "what a block has settled", naive->billed, sum) ||
	       naive_differs(naive, "what a block has disputed",
		       naive->contested, disputed) ||
	       naive_differs(
		       naive, "fees of delays", naive->waivable, waivable) ||
	       naive_differs(
		       naive, "waivers of delays", naive->waivers, waivers) ||
	       naive_differs(
		       naive, "disputed delays", naive->disputes, disputes);
}
