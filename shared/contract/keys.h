/* contract/keys.h -- the keys of a party beside its own one, and its profile.
 *
 * A company is people with phones. Each phone is a device, with a key of its
 * own that signs for the party. Reservations, quota and shares belong to the
 * party, so a device can come and go without an effect on any flight.
 *
 * All of this begins with protocol version 2. Texts in a record borrow from the
 * state. `party` is a number below state_party_count.
 */
#ifndef PERCH_CONTRACT_KEYS_H
#define PERCH_CONTRACT_KEYS_H

#include "base/share.h"
#include "contract/state.h"

enum {
	DEVICES_MAX = 128, /* for each party, with its removed ones */
	REPLACED_KEYS_MAX = RECORD_ACCOUNT_KEYS_MAX - DEVICES_MAX,
};

/* Find the party that has or had a key: its own one, a device, or one that was
 * removed or replaced. `out`, unless it is NULL, gets the key's record; for a
 * party's own key, with the role DEVICE_MANAGE. False: the key is unknown. */
bool state_key(const struct state *state, const struct key *key,
	uint32_t *party, struct record_key *out);

/* The same, but only for a device, which may be removed or have ended. */
bool state_device(const struct state *state, const struct key *key,
	uint32_t *party, struct record_key *out);

/* True if a key with this role and end may sign at `now`. An idle ledger makes
 * no block, so a server passes its clock, unless the state's time is later. */
bool key_record_is_valid(const struct record_key *record, time_ms now);

/* Return the share that a key uses: that of the party which has or had it. Any
 * other key is a party by itself. */
struct share state_share(const struct state *state, const struct key *key);
/* Return `party` of the shares of a party's keys. */
struct key share_party(uint32_t party);

/* Return the version of the keys of a group of parties: those whose number %
 * KEY_GROUPS is `group`. While it is the same, they have the same keys, also
 * after reverted blocks and after a snapshot was loaded. 0: there are none. */
enum { KEY_GROUPS = 256 };
uint32_t state_keys_version(const struct state *state, uint32_t group);

/* Write a party's profile, the number of its calendar, and its other keys. */
void state_account(
	const struct state *state, uint32_t party, struct record_account *out);
/* These return parts of the same in constant time. */
struct record_profile state_profile(const struct state *state, uint32_t party);
uint32_t state_calendar(const struct state *state, uint32_t party);
/* Return the profile of a port, by its position in order of name. */
struct record_profile state_port_profile(
	const struct state *state, size_t index);

/* Sign a device's consent to join the party with this name (op_add_device). */
void consent_sign(struct signature *out, const struct keypair *device,
	const struct hash *network, struct view party_name);

#endif
