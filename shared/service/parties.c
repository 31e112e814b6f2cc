/* service/parties.c -- pass new keys to the bus, a few in each call.
 *
 * The bus needs seconds to convert the keys of a large network, so it gets each
 * key only once. A copy of them shows which one was replaced.
 */
#include "service/parties.h"

#include "base/check.h"
#include "service/log.h"
#include "service/memory.h"

/* The work of one call, and of a new key, in comparisons of keys. */
enum { CALL_WORK = 8192, KEY_WORK = 256 };
enum { KEYS_BYTES = LIMIT_PARTIES_MAX * sizeof(struct key) };
_Static_assert((int)LIMIT_PARTIES_MAX < (int)BUS_KEYS_MAX, "each party fits");

/* Pass a party's key to the bus, unless it has got it. Return the work. */
static int pass_key(struct parties *parties, struct bus *bus,
	const struct state *state, uint32_t number)
{
	struct key key = state_party_key(state, number);

	if (key_equal(&key, &parties->keys[number]))
		return 1;
	parties->keys[number] = key;

	enum err err = bus_add_key(bus, &key);
	if (err != ERR_OK)
		log_warn("party", "a key cannot be used: %s", err_text(err));
	return KEY_WORK;
}

bool parties_add_keys(
	struct parties *parties, struct bus *bus, const struct state *state)
{
	uint32_t count = state_party_count(state);
	int work = 0;

	CHECK(count <= LIMIT_PARTIES_MAX);
	if (parties->keys == NULL)
		parties->keys = memory_new(KEYS_BYTES);
	if (parties->count > count) /* a block was reverted */
		parties->count = count;
	if (parties->revision != state_keys_version(state))
		parties->unchecked = parties->count;
	parties->revision = state_keys_version(state);

	/* New parties are the last ones, and come first. */
	while (work < CALL_WORK && parties->count < count) {
		work += pass_key(parties, bus, state, parties->count++);
		if (parties->unchecked > 0)
			parties->unchecked++; /* the round got longer */
	}

	/* The round goes on where it was, so that frequent changes do not keep
	 * it from the last keys. */
	while (work < CALL_WORK && parties->unchecked > 0) {
		parties->next = (parties->next + 1) % count;
		parties->unchecked--;
		work += pass_key(parties, bus, state, parties->next);
	}
	return parties->count < count || parties->unchecked > 0;
}

void parties_free(struct parties *parties)
{
	memory_free(parties->keys, KEYS_BYTES);
	*parties = (struct parties){0};
}
