/* calls/changes/pages.c -- see pages.h. */
#include "calls/changes/pages.h"

#include <inttypes.h>

#include "client/history.h"

static const uint64_t sequence_max = (UINT64_C(1) << 53) - 1;

bool pages_is_current(struct asking *asking, const struct perch_as_of *as_of)
{
	const struct perch_network *network =
		perch_network_of(asking->call->client);

	if (as_of->chain != network->chain)
		return call_fail(asking->call, PERCH_REFUSED, "chain",
			"the evaluator serves another chain; give the client "
			"one that runs with --chain %s",
			perch_chain_name(network, network->chain));
	return asking_is_current(asking, as_of->height);
}

/* Ask for the entries after a sequence number. */
static bool ask_page(struct asking *asking, const struct tracker *tracker,
	uint64_t after, const struct perch_history **out)
{
	bool has_port = tracker->port[0] != '\0';
	bool by_company = !has_port && tracker->key_count > 0;
	struct perch_event event;
	uint64_t request;

	if (call_is_late(asking->call))
		return asking_postpone(asking, "its history does not end");
	if (!asking_await(asking,
		    perch_history(asking->call->client, NULL,
			    by_company ? &tracker->company : NULL,
			    has_port ? tracker->port : NULL, after, &request),
		    &request, &event) ||
		!pages_is_current(asking, &event.history->as_of))
		return false;

	*out = event.history;
	for (size_t i = event.history->gaps_count; i-- > 0;) {
		uint64_t last = event.history->gaps[i].last;

		if (last > tracker->done)
			return call_fail(asking->call, PERCH_REFUSED,
				"not_found",
				"the evaluator lacks the changes up to block "
				"%" PRIu64
				"; begin after it, or use another evaluator",
				last);
	}
	return true;
}

/* ---- reading on ---- */

static bool is_same_entry(
	const struct perch_transition *a, const struct perch_transition *b)
{
	return a->sequence == b->sequence && a->height == b->height &&
	       a->to == b->to &&
	       history_same_id(&a->reservation.id, &b->reservation.id);
}

/* Append the entries of a page from this index on. */
static bool take_page(struct pages *self, struct asking *asking,
	const struct perch_history *page, size_t first,
	struct entry_list *entries)
{
	for (size_t i = first; i < page->transitions_count; i++) {
		const char *wrong = entries_add(entries, &page->transitions[i]);

		if (wrong != NULL)
			return asking_reject(asking, wrong);
		self->last = page->transitions[i];
	}
	return true;
}

/* Name the fix if the time ran out while the evaluator was sending pages. */
static bool explain_unfinished(struct asking *asking)
{
	if (asking->call->error.kind != PERCH_NO_ANSWER ||
		!call_is_late(asking->call))
		return false;
	return asking_postpone(asking,
		"the download of the missed changes did not end in time; "
		"give the client a longer timeout, or begin at a later height");
}

/* A page begins with the last entry of the one before. That shows if the
 * numbers have changed, for example because the evaluator has lost its disk. */
static bool read_entries(struct pages *self, struct asking *asking,
	const struct tracker *tracker, struct entry_list *entries)
{
	const struct perch_history *page = NULL;

	while (entries->count <= PAGES_ENTRIES_MAX) {
		size_t repeated = self->last.sequence > 0;
		bool has_begun = page != NULL;

		if (!ask_page(asking, tracker, self->last.sequence - repeated,
			    &page))
			return has_begun && explain_unfinished(asking);
		if (asking->evaluator != self->evaluator ||
			page->transitions_count < repeated ||
			(repeated > 0 && !is_same_entry(page->transitions,
						 &self->last))) {
			self->evaluator = -1;
			return asking_postpone(
				asking, "its history has other numbers now");
		}

		if (!take_page(self, asking, page, repeated, entries))
			return false;
		if (!page->more || page->transitions_count == repeated) {
			if (page->as_of.height > entries->height)
				entries->height = page->as_of.height;
			return true;
		}
	}
	return call_fail(asking->call, PERCH_REFUSED, "too_large",
		"the evaluator sent more than %d changes after block %" PRIu64
		"; begin at a later height, or follow a port or a company",
		PAGES_ENTRIES_MAX, tracker->done);
}

/* The index is needed also after a failure. */
static bool read_and_index(struct pages *self, struct asking *asking,
	const struct tracker *tracker, struct entry_list *entries)
{
	bool is_read = read_entries(self, asking, tracker, entries);
	const char *wrong = entries_index(entries);

	return wrong != NULL ? asking_reject(asking, wrong) : is_read;
}

bool pages_read(
	struct pages *self, struct asking *asking, struct tracker *tracker)
{
	return read_and_index(self, asking, tracker, &tracker->entries);
}

/* ---- finding the place ---- */

/* Find the last entry up to the block `done`. A query names no height, so this
 * is an exponential search, and then a binary one. */
static bool find_place(struct pages *self, struct asking *asking,
	const struct tracker *tracker)
{
	const struct perch_history *page = NULL;
	uint64_t low = 0, high = 0, probe = 0;

	self->last.sequence = 0;
	while (ask_page(asking, tracker, probe, &page)) {
		size_t old = 0;

		while (old < page->transitions_count &&
			page->transitions[old].height <= tracker->done)
			old++;
		if (old > 0) {
			self->last = page->transitions[old - 1];
			low = self->last.sequence;
			if (old < page->transitions_count || !page->more)
				return true;
		} else if (probe == low) {
			return true;
		} else {
			high = probe;
		}

		if (high == 0)
			probe = 2 * low < sequence_max ? 2 * low : sequence_max;
		else
			probe = high > low ? low + (high - low) / 2 : low;
	}
	return false;
}

bool pages_start(
	struct pages *self, struct asking *asking, struct tracker *tracker)
{
	struct entry_list entries = {.height = tracker->done};
	struct pages place;

	if (!find_place(&place, asking, tracker))
		return false;
	place.evaluator = asking->evaluator;

	bool is_read = read_and_index(&place, asking, tracker, &entries);
	const char *wrong =
		is_read ? entries_inherit(&entries, &tracker->entries) : NULL;
	if (!is_read || wrong != NULL) {
		entries_free(&entries);
		return is_read && asking_reject(asking, wrong);
	}

	entries_free(&tracker->entries);
	tracker->entries = entries;
	*self = place;
	return true;
}
