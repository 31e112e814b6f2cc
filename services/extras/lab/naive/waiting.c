/* lab/naive/waiting.c -- the naive contract (naive.h): the waiting lists, and
 * which of them are to be served.
 */
#include "waiting.h"

#include "decide.h"
#include "gen/table.h"
#include "list.h"

bool naive_goes_before(const struct naive_entry *a, const struct naive_entry *b)
{
	if (a->tier != b->tier)
		return a->tier > b->tier;
	return a->height != b->height ? a->height < b->height
				      : a->order < b->order;
}

bool naive_waits_at(const struct naive_entry *at, const struct naive_pads *pads)
{
	return at->state == RESERVATION_WAITLISTED && at->port == pads->port &&
	       pads->has[at->pad];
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
		count += naive_waits_at(&naive->list[i], &pads) &&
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

			if (naive_waits_at(at, &pads) &&
				places(naive, new, &at->owner) == many &&
				(last == NULL || naive_goes_before(last, at)))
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
		is_wanted |= naive_waits_at(&naive->list[i], &pads);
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
		 op->kind != OP_REASSIGN && op->kind != OP_DESCRIBE_AIRCRAFT)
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
