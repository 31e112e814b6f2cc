/* calls/changes/pages.c -- see pages.h. */
#include "calls/changes/pages.h"

#include <inttypes.h>

#include "base/check.h"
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
		return asking_postpone(asking,
			"the download of its history has not finished in time");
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
				"%" PRIu64 "; begin after that block, or use "
				"another evaluator",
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
static bool take_page(struct history_place *self, struct asking *asking,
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

/* The first page begins with the last entry that was read. That shows if the
 * numbers have changed, for example because the evaluator has lost its disk.
 * Later pages do not overlap, so that the client can read them ahead. */
static bool read_entries(struct history_place *self, struct asking *asking,
	const struct tracker *tracker, struct entry_list *entries)
{
	const struct perch_history *page = NULL;

	for (size_t repeated = self->last.sequence > 0;
		entries->count <= PAGES_ENTRIES_MAX; repeated = 0) {
		if (!ask_page(asking, tracker, self->last.sequence - repeated,
			    &page))
			return false;
		CHECK(page != NULL);
		if (asking->evaluator != self->evaluator ||
			page->transitions_count < repeated ||
			(repeated > 0 && !is_same_entry(page->transitions,
						 &self->last))) {
			self->evaluator = -1;
			return asking_postpone(asking,
				"the sequence numbers of its history "
				"have changed");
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

static bool index_entries(struct asking *asking, struct entry_list *entries)
{
	const char *wrong = entries_index(entries);

	return wrong == NULL || asking_reject(asking, wrong);
}

bool pages_read(
	struct pages *self, struct asking *asking, struct tracker *tracker)
{
	bool is_read =
		read_entries(&self->place, asking, tracker, &tracker->entries);

	/* The index is needed also after a failure. */
	return index_entries(asking, &tracker->entries) && is_read;
}

/* ---- finding the place ---- */

/* Find the last entry up to the block `done`. A query names no height, so this
 * is an exponential search, and then a binary one. */
static bool find_place(struct history_place *self, struct asking *asking,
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

void pages_drop_backlogs(struct pages *self)
{
	for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++)
		entries_free(&self->backlogs[i].entries);
}

void pages_trim(struct pages *self)
{
	for (;;) {
		struct entry_list *smallest = NULL;
		size_t sum = 0;

		for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++) {
			struct entry_list *each = &self->backlogs[i].entries;

			sum += each->count;
			if (each->count > 0 &&
				(smallest == NULL ||
					each->count < smallest->count))
				smallest = each;
		}
		if (sum <= 2 * PAGES_ENTRIES_MAX)
			return;
		entries_free(smallest);
	}
}

/* Finish a download, and check it against what earlier proofs have shown. */
static bool read_backlog(struct history_backlog *backlog, struct asking *asking,
	const struct tracker *tracker)
{
	struct entry_list *entries = &backlog->entries;

	if (!read_entries(&backlog->place, asking, tracker, entries) ||
		!index_entries(asking, entries))
		return false;

	const char *wrong = entries_inherit(entries, &tracker->entries);
	return wrong == NULL || asking_reject(asking, wrong);
}

bool pages_start(
	struct pages *self, struct asking *asking, struct tracker *tracker)
{
	struct history_place place;

	if (!find_place(&place, asking, tracker))
		return false;
	place.evaluator = asking->evaluator;

	struct history_backlog *backlog = &self->backlogs[place.evaluator];
	if (backlog->entries.count == 0)
		*backlog = (struct history_backlog){
			place, {.height = tracker->done}};
	if (!read_backlog(backlog, asking, tracker)) {
		if (asking->call->error.kind != PERCH_NO_ANSWER ||
			backlog->place.evaluator < 0)
			entries_free(&backlog->entries);
		pages_trim(self);
		return false;
	}

	entries_free(&tracker->entries);
	tracker->entries = backlog->entries;
	backlog->entries = (struct entry_list){0};
	self->place = backlog->place;
	pages_drop_backlogs(self);
	return true;
}
