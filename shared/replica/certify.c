/* replica/certify.c -- a table with one signed vote for each height and
 * signer.
 */
#include "replica/certify.h"

#include <string.h>

#include "base/check.h"

struct certify_entry {
	struct signed_vote stored;
	bool double_signed; /* the signer made two statements at this height */
};

struct certify_slot {
	uint64_t height;
	uint64_t used_at; /* value of certify.now at last use; 0: free slot */
	bool returned;    /* the certificate was returned to the caller */
	bool requested;   /* the certificate was requested */
	struct hash hash; /* block of the last certificate that was returned */
	uint64_t round;   /* round of that certificate */
	size_t count, signer_count;
	struct certify_entry entries[2 * CERTIFY_SIGNERS_MAX];
};

/* A node that signed two different statements at one height and round. */
struct double_signer {
	struct key key;
	uint32_t count; /* number of heights signed twice; 0: free slot */
};

/* The highest vote of a signer that the table has dropped. */
struct dropped {
	struct key signer;
	uint64_t height; /* 0: free entry */
};

enum { DROPPED_MAX = 2 * CERTIFY_SIGNERS_MAX }; /* former voters, too */

struct certify {
	uint64_t now;          /* number of times that a slot was used */
	uint64_t final_height; /* every block up to here is final */
	struct double_signer double_signers[CERTIFY_SIGNERS_MAX];
	struct dropped dropped[DROPPED_MAX];
	size_t slot_count;
	struct certify_slot slots[];
};

size_t certify_bytes(size_t heights_max)
{
	return sizeof(struct certify) +
	       heights_max * sizeof(struct certify_slot);
}

struct certify *certify_init(void *memory, size_t heights_max)
{
	struct certify *certify = memory;
	CHECK(heights_max > 0);
	certify->slot_count = heights_max;
	return certify;
}

static struct certify_slot *find_slot(
	const struct certify *certify, uint64_t height)
{
	for (size_t i = 0; i < certify->slot_count; i++) {
		const struct certify_slot *slot = &certify->slots[i];
		if (slot->used_at != 0 && slot->height == height)
			return (struct certify_slot *)slot;
	}
	return NULL;
}

/* Return a signer's entry with so many voter sets (0 or 1), or else its other
 * one. */
static struct certify_entry *find_entry(const struct certify_slot *slot,
	const struct key *signer, size_t voter_set_count)
{
	const struct certify_entry *found = NULL;

	for (size_t i = 0; slot != NULL && i < slot->count; i++) {
		const struct signed_vote *stored = &slot->entries[i].stored;
		if (key_equal(&stored->signer, signer) &&
			(found == NULL || stored->statement.voter_set_count ==
						  voter_set_count))
			found = &slot->entries[i];
	}
	return (struct certify_entry *)found;
}

static bool conflict(
	const struct vote_statement *a, const struct vote_statement *b)
{
	return a->round == b->round && !statement_same_block(a, b);
}

/* Return the entry that this vote repeats, replaces or contradicts. NULL: it
 * needs one of its own. */
static struct certify_entry *find_rival(
	const struct certify_slot *slot, const struct signed_vote *vote)
{
	const struct vote_statement *new = &vote->statement;
	struct certify_entry *entry =
		find_entry(slot, &vote->signer, new->voter_set_count);

	if (entry == NULL)
		return NULL;
	const struct vote_statement *old = &entry->stored.statement;
	return old->voter_set_count == new->voter_set_count ||
			       conflict(old, new)
		       ? entry
		       : NULL;
}

static bool is_final(
	const struct certify *certify, const struct certify_slot *slot)
{
	return slot->used_at != 0 && slot->height <= certify->final_height &&
	       (slot->returned || !slot->requested);
}

void certify_set_final(struct certify *certify, uint64_t height)
{
	if (height > certify->final_height)
		certify->final_height = height;
}

static bool are_many_final(const struct certify *certify)
{
	size_t count = 0;
	for (size_t i = 0; i < certify->slot_count; i++)
		count += is_final(certify, &certify->slots[i]);
	return count > certify->slot_count / 2;
}

/* Rank a slot for reuse. The lowest rank is reused first: free slots, then
 * slots of final heights if these fill more than half of the table, then slots
 * of heights that only one node has signed. So a single node that signs
 * arbitrary blocks cannot remove the signatures that other nodes agree on.
 * Slots of final heights are reused early, so that heights that are still being
 * signed do not replace each other. */
static int rank(const struct certify *certify, const struct certify_slot *slot,
	bool many_final)
{
	if (slot->used_at == 0)
		return 0;
	if (is_final(certify, slot))
		return many_final ? 1 : 3;
	return slot->requested || slot->signer_count > 1 ? 3 : 2;
}

static struct certify_slot *victim(const struct certify *certify)
{
	bool many_final = are_many_final(certify);
	const struct certify_slot *best = &certify->slots[0];
	for (size_t i = 1; i < certify->slot_count; i++) {
		const struct certify_slot *slot = &certify->slots[i];
		int a = rank(certify, slot, many_final);
		int b = rank(certify, best, many_final);
		if (a < b || (a == b && slot->used_at < best->used_at))
			best = slot;
	}
	return (struct certify_slot *)best;
}

/* Return the entry of this signer, or else the lowest one. */
static struct dropped *find_dropped(
	const struct certify *certify, const struct key *signer)
{
	const struct dropped *lowest = &certify->dropped[0];
	for (size_t i = 0; i < DROPPED_MAX; i++) {
		const struct dropped *dropped = &certify->dropped[i];
		if (key_equal(&dropped->signer, signer))
			return (struct dropped *)dropped;
		if (dropped->height < lowest->height)
			lowest = dropped;
	}
	return (struct dropped *)lowest;
}

static bool may_have_dropped(
	const struct certify *certify, const struct signed_vote *vote)
{
	const struct dropped *dropped = find_dropped(certify, &vote->signer);
	return key_equal(&dropped->signer, &vote->signer) &&
	       vote->statement.height <= dropped->height;
}

bool certify_may_be_echo(const struct certify *certify, const struct key *from,
	const struct signed_vote *vote)
{
	return from != NULL && !key_equal(from, &vote->signer) &&
	       may_have_dropped(certify, vote);
}

static void drop_entries(struct certify *certify, struct certify_slot *slot)
{
	for (size_t i = 0; i < slot->count; i++) {
		const struct signed_vote *old = &slot->entries[i].stored;
		if (!may_have_dropped(certify, old))
			*find_dropped(certify, &old->signer) =
				(struct dropped){old->signer, slot->height};
	}
	slot->count = slot->signer_count = 0;
}

static struct certify_slot *add_slot(struct certify *certify, uint64_t height)
{
	struct certify_slot *slot = find_slot(certify, height);
	if (slot == NULL) {
		slot = victim(certify);
		drop_entries(certify, slot);
		slot->height = height;
		slot->returned = slot->requested = false;
	}
	slot->used_at = ++certify->now;
	return slot;
}

void certify_add_height(struct certify *certify, uint64_t height)
{
	add_slot(certify, height)->requested = true;
}

bool certify_has_height(const struct certify *certify, uint64_t height)
{
	return find_slot(certify, height) != NULL;
}

static struct double_signer *find_double_signer(
	const struct certify *certify, const struct key *key)
{
	for (size_t i = 0; i < CERTIFY_SIGNERS_MAX; i++) {
		const struct double_signer *offender =
			&certify->double_signers[i];
		if (offender->count == 0 || key_equal(&offender->key, key))
			return (struct double_signer *)offender;
	}
	return NULL;
}

/* True if enough evidence against this key was reported: further cases prove
 * nothing new. */
static bool has_enough_evidence(
	const struct certify *certify, const struct key *key)
{
	const struct double_signer *offender = find_double_signer(certify, key);
	return offender == NULL || offender->count >= CERTIFY_CASES_MAX;
}

static bool others_signed(
	const struct certify_slot *slot, const struct signed_vote *vote)
{
	for (size_t i = 0; i < slot->count; i++) {
		const struct signed_vote *stored = &slot->entries[i].stored;
		if (!key_equal(&stored->signer, &vote->signer) &&
			statement_equal(&stored->statement, &vote->statement))
			return true;
	}
	return false;
}

/* True if a signer makes a statement of this round after one of the other
 * round. Round 0 is the last one: the block is final for the signer. */
static bool is_later(uint64_t round, uint64_t than)
{
	return than != 0 && (round == 0 || round > than);
}

/* True if this block has its certificate. While its height is not final, each
 * round has a certificate of its own. */
static bool is_certified(const struct certify *certify,
	const struct certify_slot *slot, const struct vote_statement *statement)
{
	return slot->returned && hash_equal(&slot->hash, &statement->hash) &&
	       (slot->round == statement->round ||
		       slot->height <= certify->final_height);
}

static enum certify_result classify(const struct certify *certify,
	const struct certify_slot *slot, const struct signed_vote *vote)
{
	if (slot == NULL)
		return CERTIFY_NEW;
	if (slot->signer_count == CERTIFY_SIGNERS_MAX &&
		find_entry(slot, &vote->signer, 0) == NULL)
		return CERTIFY_FULL;

	const struct certify_entry *entry = find_rival(slot, vote);
	if (entry == NULL)
		return CERTIFY_NEW;
	if (statement_equal(&entry->stored.statement, &vote->statement))
		return CERTIFY_REPEATED;

	if (entry->stored.statement.round != vote->statement.round)
		return is_later(vote->statement.round,
			       entry->stored.statement.round) &&
				       !is_certified(
					       certify, slot, &vote->statement)
			       ? CERTIFY_REPLACED
			       : CERTIFY_REPEATED;

	bool is_conflict = conflict(&entry->stored.statement, &vote->statement);
	if (!is_conflict && is_certified(certify, slot, &vote->statement))
		return CERTIFY_REPEATED; /* keep the quorum whole */
	if (!is_conflict && statement_is_unsettled(&entry->stored.statement))
		return CERTIFY_REPLACED;
	/* Anybody can replay the earlier vote. */
	if (!is_conflict && statement_is_unsettled(&vote->statement))
		return CERTIFY_REPEATED;
	if (!is_conflict || entry->double_signed ||
		has_enough_evidence(certify, &vote->signer))
		return others_signed(slot, vote) ? CERTIFY_REPLACED
						 : CERTIFY_REPEATED;
	return CERTIFY_DOUBLE_SIGNED;
}

enum certify_result certify_classify(
	const struct certify *certify, const struct signed_vote *vote)
{
	const struct certify_slot *slot =
		find_slot(certify, vote->statement.height);
	enum certify_result result = classify(certify, slot, vote);
	bool not_needed = result == CERTIFY_NEW && slot != NULL &&
			  !slot->requested &&
			  is_certified(certify, slot, &vote->statement);
	return not_needed ? CERTIFY_NOT_NEEDED : result;
}

void certify_excuse(struct certify *certify, const struct key *signer)
{
	find_double_signer(certify, signer)->count--;
}

enum certify_result certify_add(struct certify *certify,
	const struct signed_vote *vote, struct signed_vote *before)
{
	struct certify_slot *slot = add_slot(certify, vote->statement.height);
	enum certify_result result = classify(certify, slot, vote);

	switch (result) {
	case CERTIFY_NEW:
		slot->signer_count +=
			find_entry(slot, &vote->signer, 0) == NULL;
		slot->entries[slot->count++] =
			(struct certify_entry){.stored = *vote};
		break;
	case CERTIFY_DOUBLE_SIGNED: {
		struct certify_entry *entry = find_rival(slot, vote);
		struct double_signer *offender =
			find_double_signer(certify, &vote->signer);

		entry->double_signed = true;
		offender->key = vote->signer;
		offender->count++;
		*before = entry->stored;
		if (others_signed(slot, vote))
			entry->stored = *vote;
		break;
	}
	case CERTIFY_REPLACED:
		find_rival(slot, vote)->stored = *vote;
		break;
	case CERTIFY_REPEATED:
	case CERTIFY_NOT_NEEDED: /* only certify_classify returns this */
	case CERTIFY_FULL:
		break;
	}
	return result;
}

/* Insert the signature in ascending order of its signer's key, as a certificate
 * requires. */
static void insert(
	struct certificate *certificate, const struct signed_vote *stored)
{
	size_t at = certificate->signatures_count++;
	struct commit_signature *list = certificate->signatures;
	while (at > 0 && memcmp(list[at - 1].signer.bytes, stored->signer.bytes,
				 KEY_SIZE) > 0) {
		list[at] = list[at - 1];
		at--;
	}
	list[at].signer = stored->signer;
	list[at].signature = stored->signature;
}

size_t certify_build(struct certify *certify,
	const struct vote_statement *statement, const struct signers *signers,
	const struct signers *also, uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct certify_slot *slot = find_slot(certify, statement->height);
	struct certificate certificate = {.signatures_count = 0};
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];
	size_t weight = 0, other_weight = 0;

	if (slot == NULL || is_certified(certify, slot, statement))
		return 0;

	for (size_t i = 0; i < slot->count; i++) {
		const struct signed_vote *stored = &slot->entries[i].stored;
		size_t counts = signers_weight(signers, &stored->signer);
		size_t other = also != NULL
				       ? signers_weight(also, &stored->signer)
				       : 0;

		if (!statement_equal(&stored->statement, statement) ||
			(counts == 0 && other == 0))
			continue;
		insert(&certificate, stored);
		weight += counts;
		other_weight += other;
	}

	if (!signers_suffice(signers, weight) ||
		(also != NULL && !signers_suffice(also, other_weight)))
		return 0;

	size_t size = vote_statement_encode(bytes, sizeof(bytes), statement);
	CHECK(size > 0);
	certificate.statement = view_of(bytes, size);
	size = certificate_encode(out, CERTIFICATE_BYTES_MAX, &certificate);
	CHECK(size > 0);

	slot->returned = true;
	slot->hash = statement->hash;
	slot->round = statement->round;
	return size;
}

void certify_clear(struct certify *certify, uint64_t height)
{
	struct certify_slot *slot = find_slot(certify, height);
	if (slot != NULL) {
		slot->count = slot->signer_count = 0;
		slot->returned = false;
	}
}

void certify_allow_again(struct certify *certify, uint64_t height)
{
	struct certify_slot *slot = find_slot(certify, height);
	if (slot != NULL)
		slot->returned = false;
}

bool certify_next(const struct certify *certify, uint64_t height,
	size_t *cursor, struct signed_vote *out)
{
	const struct certify_slot *slot = find_slot(certify, height);
	if (slot == NULL || *cursor >= slot->count)
		return false;
	*out = slot->entries[(*cursor)++].stored;
	return true;
}

bool certify_has(const struct certify *certify,
	const struct vote_statement *statement, const struct key *signer)
{
	const struct certify_entry *entry =
		find_entry(find_slot(certify, statement->height), signer,
			statement->voter_set_count);
	return entry != NULL &&
	       statement_equal(&entry->stored.statement, statement);
}

bool certify_find(const struct certify *certify, uint64_t height,
	const struct key *signer, struct signed_vote *out)
{
	const struct certify_entry *entry =
		find_entry(find_slot(certify, height), signer, 1);
	if (entry == NULL)
		return false;
	*out = entry->stored;
	return true;
}
