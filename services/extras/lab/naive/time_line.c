/* lab/naive/time_line.c -- the naive contract (naive.h): the effect
 * of a new rule or price on the others.
 *
 * It cuts time at every start and end, asks for each slice which clause has it,
 * and builds the port's list anew from the answers.
 */
#include "time_line.h"

#include <stdlib.h>
#include <string.h>

#include "differs.h"

enum { LIST_MAX = 80 };

/* The rules or the prices of one port. */
struct list {
	size_t count;
	struct naive_clause at[LIST_MAX];
};

/* A new clause, and the old ones that have not ended. */
struct naive_request {
	struct naive_clause *new;
	time_ms now, start, end;
	bool removes, restates;
	struct list old;
};

time_ms naive_clause_end(const struct naive_clause *clause)
{
	return clause->until == 0 ? INT64_MAX : clause->until;
}

static bool applies(const struct naive_clause *clause, time_ms at)
{
	return clause->from <= at && at < naive_clause_end(clause);
}

static bool in_list(const struct naive_clause *a, const struct naive_clause *b)
{
	return a->port == b->port && a->is_price == b->is_price &&
	       a->is_hours == b->is_hours;
}

static bool is_namesake(
	const struct naive_clause *a, const struct naive_clause *b)
{
	return strcmp(a->name, b->name) == 0 &&
	       (!a->is_hours || a->by_authority == b->by_authority);
}

static bool in_line(const struct naive_clause *a, const struct naive_clause *b)
{
	return is_namesake(a, b) && a->pad_place == b->pad_place;
}

static bool is_alike(const struct naive_clause *a, const struct naive_clause *b)
{
	return in_line(a, b) && strcmp(a->source, b->source) == 0 &&
	       strcmp(a->currency, b->currency) == 0 &&
	       a->by_authority == b->by_authority &&
	       strcmp(a->text, b->text) == 0 &&
	       strcmp(a->text_ja, b->text_ja) == 0;
}

static int compare_clauses(const void *left, const void *right)
{
	const struct naive_clause *a = left, *b = right;

	if (strcmp(a->name, b->name) != 0)
		return strcmp(a->name, b->name);
	if (!is_namesake(a, b))
		return a->by_authority ? 1 : -1;
	if (a->pad_place != b->pad_place)
		return a->pad_place < b->pad_place ? -1 : 1;
	return (a->from > b->from) - (a->from < b->from);
}

/* Fill in the pad of a removal, and the currency. */
static void complete(struct naive_request *self)
{
	const struct naive_clause *before = NULL, *after = NULL;
	struct naive_clause *new = self->new;
	uint32_t pads = 0;

	for (size_t i = 0; i < self->old.count; i++) {
		const struct naive_clause *at = &self->old.at[i];

		if (is_namesake(at, new))
			pads |= UINT32_C(1) << at->pad_place;
		if (at->from <= self->start &&
			(before == NULL || at->from > before->from))
			before = at;
		if (after == NULL || at->from < after->from)
			after = at;
	}

	for (size_t pad = 0; pad < NAIVE_PADS && self->removes; pad++) {
		if (new->pad[0] == '\0' && pads == UINT32_C(1) << pad)
			new->pad_place = pad;
	}
	if (new->currency[0] == '\0' && after != NULL)
		memcpy(new->currency,
			(before != NULL ? before : after)->currency,
			sizeof(new->currency));

	for (size_t i = 0; i < self->old.count; i++) {
		const struct naive_clause *at = &self->old.at[i];

		if (in_line(at, new) && applies(at, self->start))
			self->restates = is_alike(at, new) &&
					 (self->start == self->now ||
						 self->start == at->from);
		if (in_line(at, new) && at->from > self->start)
			self->restates = false;
	}
}

/* True if the request is about this moment of an old clause. */
static bool reaches(const struct naive_request *self,
	const struct naive_clause *old, time_ms at)
{
	return at >= self->start && applies(old, at) &&
	       (at < self->end || (self->restates && in_line(old, self->new)));
}

static bool is_kept(
	const struct naive_request *self, const struct naive_clause *old)
{
	if (self->removes)
		return old->by_authority && !self->new->by_authority;
	if (self->new->by_authority && !old->by_authority)
		return false;
	return old->planned > self->start && naive_clause_end(old) <= self->end;
}

static enum refusal count_namesakes(
	const struct naive_request *self, size_t out[3])
{
	const struct naive_clause *new = self->new;

	for (size_t i = 0; i < self->old.count; i++) {
		const struct naive_clause *old = &self->old.at[i];

		if (!is_namesake(old, new) ||
			!(reaches(self, old, self->start) ||
				reaches(self, old, old->from)))
			continue;
		if (!in_line(old, new))
			out[2] += !self->removes &&
				  (old->pad[0] == '\0' || new->pad[0] == '\0');
		else if (is_kept(self, old))
			out[1]++;
		else if (old->by_authority && !new->by_authority)
			return REFUSAL_AUTHORITY_RULE;
		else
			out[0]++;
	}

	if (self->removes && out[0] == 0)
		return out[1] > 0 ? REFUSAL_AUTHORITY_RULE
				  : REFUSAL_UNKNOWN_RULE;
	return REFUSAL_GRANTED;
}

/* Return the clause that the line has at a moment after the request, or NULL.
 */
static const struct naive_clause *winner(
	const struct naive_request *self, time_ms at)
{
	for (size_t i = 0; i < self->old.count; i++) {
		const struct naive_clause *old = &self->old.at[i];

		if (in_line(old, self->new) && applies(old, at) &&
			(!reaches(self, old, at) || is_kept(self, old)))
			return old;
	}
	return !self->removes && applies(self->new, at) ? self->new : NULL;
}

/* Return the first start or end after a moment. */
static time_ms next_edge(const struct naive_request *self, time_ms after)
{
	time_ms next = INT64_MAX;

	for (size_t i = 0; i <= self->old.count; i++) {
		const struct naive_clause *at =
			i < self->old.count ? &self->old.at[i] : self->new;

		if (at->from > after && at->from < next)
			next = at->from;
		if (at->until > after && at->until < next)
			next = at->until;
	}
	return next;
}

/* False: the new clause meets one in another currency. */
static bool build(const struct naive_request *self, struct list *out)
{
	const struct naive_clause *last = NULL;
	bool has_one_currency = true;

	out->count = 0;
	for (size_t i = 0; i < self->old.count; i++) {
		if (!in_line(&self->old.at[i], self->new))
			out->at[out->count++] = self->old.at[i];
	}

	size_t others = out->count;
	for (time_ms at = self->now, next; at < INT64_MAX; at = next) {
		const struct naive_clause *one = winner(self, at);

		next = next_edge(self, at);
		if (one != NULL && one != last) {
			out->at[out->count] = *one;
			out->at[out->count++].from =
				at == self->now ? one->from : at;
		}
		if (one != NULL)
			out->at[out->count - 1].until =
				next == INT64_MAX ? 0 : next;
		last = one;

		for (size_t i = 0; i < others && one == self->new; i++)
			has_one_currency &=
				!applies(&out->at[i], at) ||
				strcmp(out->at[i].currency, one->currency) == 0;
	}

	qsort(out->at, out->count, sizeof(out->at[0]), compare_clauses);
	return has_one_currency;
}

static void join(struct list *list)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		struct naive_clause *a = &list->at[count > 0 ? count - 1 : 0],
				    *b = &list->at[i];

		if (count > 0 && is_alike(a, b) && a->until == b->from)
			a->until = b->until;
		else
			memmove(&list->at[count++], b, sizeof(*b));
	}
	list->count = count;
}

/* Count the signer's clauses: those of a moment, or all if it is -1. */
static size_t count_own(
	const struct naive_request *self, const struct list *list, time_ms at)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++)
		count += list->at[i].by_authority == self->new->by_authority &&
			 (at < 0 || applies(&list->at[i], at));
	return count;
}

static bool has_room(const struct naive_request *self, const struct list *list)
{
	bool is_price = self->new->is_price;
	size_t places = !is_price ? 16 : self->new->by_authority ? 8 : 12;
	size_t count = count_own(self, list, -1);

	if (self->new->is_hours)
		places = self->new->by_authority ? 4 : 12;

	for (time_ms at = self->now; at < INT64_MAX; at = next_edge(self, at)) {
		if (count_own(self, list, at) > (is_price ? 4 : 8))
			return false;
	}
	return count <= places || count <= count_own(self, &self->old, -1);
}

/* Make this the list of the port and kind that `like` has. */
static void store(struct naive *naive, const struct naive_clause *like,
	const struct list *list)
{
	size_t count = 0;

	for (size_t i = 0; i < naive->clause_count; i++) {
		const struct naive_clause *at = &naive->clauses[i];

		if (!in_list(at, like))
			memmove(&naive->clauses[count++], at, sizeof(*at));
	}
	memcpy(&naive->clauses[count], list->at,
		list->count * sizeof(list->at[0]));
	naive->clause_count = count + list->count;
}

enum refusal naive_change_line(struct naive *naive, struct naive_clause *new)
{
	static struct naive_request self;
	static struct list list;

	self.new = new;
	self.now = naive->now;
	self.start = new->from > naive->now ? new->from : naive->now;
	self.end = naive_clause_end(new);
	self.removes = new->source[0] == '\0';
	self.restates = false;
	self.old.count = 0;
	for (size_t i = 0; i < naive->clause_count; i++) {
		const struct naive_clause *at = &naive->clauses[i];

		if (in_list(at, new) && naive_clause_end(at) > naive->now)
			self.old.at[self.old.count++] = *at;
	}

	complete(&self);
	enum refusal code = count_namesakes(&self, naive->verdict.namesakes);
	if (code != REFUSAL_GRANTED)
		return code;
	if (!build(&self, &list))
		return REFUSAL_CURRENCY;
	if (list.count > (new->is_price ? 20 : new->is_hours ? 16 : 32))
		return REFUSAL_TOO_MANY_RULES;
	join(&list);
	if (!has_room(&self, &list))
		return REFUSAL_TOO_MANY_RULES;

	store(naive, new, &list);
	return REFUSAL_GRANTED;
}

bool naive_namesakes_differ(struct naive *naive, struct view details)
{
	const size_t *own = naive->verdict.namesakes;
	struct detail_namesakes got;

	if (detail_namesakes_decode(&got, details) != ERR_OK)
		got.namesakes_total = got.namesakes_count = 0;
	if (naive_differs(naive, "namesakes", own[0] + own[1] + own[2],
		    got.namesakes_total))
		return true;

	for (size_t i = 0; i < got.namesakes_count; i++) {
		if (naive_differs(naive, "effect on a namesake",
			    (size_t)(i >= own[0]) + (i >= own[0] + own[1]),
			    got.namesakes[i].effect))
			return true;
	}
	return false;
}
