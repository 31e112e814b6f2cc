/* contract/state/rekey.c -- see rekey.h. */
#include "contract/state/rekey.h"

void rekey_hashed(
	struct key *key, const struct record_rekeys *rekeys, uint64_t port)
{
	for (size_t i = rekeys->keys_count; i-- > 0;) {
		const struct record_rekey *at = &rekeys->keys[i];

		if (port < at->from_port)
			continue;
		if (key_equal(key, &at->key))
			*key = at->former;
		else if (key_equal(key, &at->former))
			*key = at->key;
	}
}

bool rekey_holds(const struct state *state, const struct key *key)
{
	for (size_t i = 0; i < state->rekeys.keys_count; i++) {
		if (key_equal(&state->rekeys.keys[i].former, key))
			return true;
	}
	return false;
}

bool rekey_add(
	struct state *state, const struct key *former, const struct key *key)
{
	struct record_rekeys *list = &state->rekeys;

	if (list->keys_count == RECORD_REKEYS_KEYS_MAX)
		return false;
	arena_touch(state->arena, list, sizeof(*list));
	list->keys[list->keys_count++] =
		(struct record_rekey){.former = *former, .key = *key};
	return true;
}

enum err state_add_rekeys(
	struct state *state, const struct record_rekeys *record)
{
	for (size_t i = 0; i < record->keys_count; i++) {
		if (record->keys[i].from_port >= state->port_count)
			return ERR_ENCODING;
	}
	state->rekeys = *record;
	return ERR_OK;
}
