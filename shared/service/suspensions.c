/* service/suspensions.c -- see suspensions.h. */
#include "service/suspensions.h"

#include "contract/keys.h"
#include "po/po.h"

const char SUSPENSION_TEXT[] =
	N_("this key's party is suspended, and may not use the network; ask "
	   "the authority to lift the suspension, or for your statements");

struct flight_search {
	time_ms made_at;
	time_ms found_at; /* the last search that has found a flight */
	time_ms since;    /* all searches have, since then; or 0 */
};

/* A clock that was set back prolongs nothing. */
static bool is_within(time_ms now, time_ms from, time_ms length)
{
	return from <= now && now < from + length;
}

static void note_result(
	struct flight_search *search, bool is_found, time_ms now)
{
	if (is_found) {
		search->found_at = now;
		if (search->since == 0)
			search->since = now;
	} else if (!is_within(now, search->found_at, SUSPENSION_GRACE_MS)) {
		search->since = 0;
	}
}

bool suspensions_lock_out(struct suspensions *suspensions,
	const struct state *state, const struct key *key, time_ms now)
{
	struct key_map *searches = &suspensions->searches;
	struct record_node node;
	uint32_t party;

	if (!state_key(state, key, &party, NULL))
		return false;

	struct key id = share_party(party);
	if (!state_party_is_suspended(state, party)) {
		if (key_map_find(searches, id.bytes) != NULL)
			key_map_remove(searches, id.bytes);
		return false;
	}
	if (state_node(state, key, &node) || state_party_is_port(state, party))
		return false;

	struct flight_search *search =
		key_map_at(searches, id.bytes, sizeof(*search));
	if (!is_within(now, search->made_at, SUSPENSION_SEARCH_MS)) {
		search->made_at = now;
		note_result(search, state_party_has_flight(state, party), now);
	}
	return !is_within(now, search->found_at, SUSPENSION_GRACE_MS) ||
	       now >= search->since + SUSPENSION_FLIGHT_MS;
}

void suspensions_free(struct suspensions *suspensions)
{
	key_map_free(&suspensions->searches);
}
