/* service/parties.h -- admit the clients that are enrolled on the ledger, and
 * only for as long as they are.
 */
#ifndef PERCH_SERVICE_PARTIES_H
#define PERCH_SERVICE_PARTIES_H

#include "bus/bus.h"
#include "bus/key_map.h"
#include "contract/keys.h"
#include "service/suspensions.h"

/* The bus' copy of the ledger's keys. Zero it before the first call. */
struct parties {
	const struct state *state; /* that of the last call */
	struct party_keys *all;    /* by the party's number */
	struct key_group {
		uint32_t version; /* state_keys_version of the copy */
		time_ms due_at;   /* compare it then: a key may end */
	} groups[KEY_GROUPS];
	uint32_t group; /* the one that is compared now, or was last */
	uint32_t next;  /* its next party */
	bool is_comparing;
	/* The time of each party's last key that was replaced under protocol
	 * version 1, whose state does not remember it. */
	struct key_map replaced;
	struct key_map leavers; /* see parties_note_leaver */
	uint64_t revoked;       /* keys that have lost their validity so far */
	struct suspensions suspensions;
	bool is_open; /* set by the caller: anybody may read, even if suspended
		       */
};

/* Pass the changes of the keys in the ledger's state to the bus. `now` is the
 * wall clock. A new key takes 50 us, and a call 2 ms and one party's keys at
 * most. Return true if work is left: then call this again without waiting.
 * Before the first client may connect, call this until none is left, and then
 * after each block, and before each publication. */
bool parties_update(struct parties *parties, struct bus *bus,
	const struct state *state, time_ms now);
void parties_free(struct parties *parties);

/* Note that a key has ended its own validity, in the block at this height. */
void parties_note_leaver(
	struct parties *parties, const struct key *key, uint64_t height);

struct key_refusal {
	const char *text;  /* cause and fix; NULL: the key is valid */
	time_ms since;     /* the ledger's time of the key's end; 0: unknown */
	uint64_t left_at;  /* the height of parties_note_leaver, or 0 */
	bool is_suspended; /* the key is valid, but its party is locked out */
};
/* Say why a key is no party's or node's valid key, at the wall clock `now`. */
struct key_refusal parties_refusal(struct parties *parties,
	const struct state *state, const struct key *key, time_ms now);

#endif
