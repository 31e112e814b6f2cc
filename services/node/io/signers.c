/* node/io/signers.c -- find the voters that are connected, but do not sign.
 *
 * A voter's own status cannot show that, because it may be wrong. Nor do
 * missing signatures: a slow voter skips blocks that are final already. So this
 * node asks such a voter to sign a final block, and reports it only if that
 * fails, too.
 */
#include "io_state.h"

#include "base/check.h"
#include "gen/peer.h"

enum {
	CHECK_MS = 1000,
	/* A voter may not sign the blocks around its promotion or recovery. */
	MISSED_BLOCKS = 5,
	QUERIES_MAX = 4, /* a voter has had 3 s to answer the first one */
};

static void ask(struct io *io, const struct peer *peer, uint64_t height)
{
	struct precommit_query query = {
		.chain = io->config.engine->chain, .height = height};
	uint8_t body[PRECOMMIT_QUERY_BYTES_MAX];
	size_t size = precommit_query_encode(body, sizeof(body), &query);

	CHECK(size > 0);
	links_send(io->links, &peer->key, MESSAGE_PRECOMMIT_QUERY,
		view_of(body, size));
}

/* `final`: the final height at the last check, which a healthy peer has by now.
 */
static bool is_mute(
	struct io *io, struct peer *peer, uint64_t final, bool must_sign)
{
	uint64_t height = peer->last_signed.statement.height;

	if (!must_sign || peer->signs_after == 0)
		height = final;
	if (!must_sign || height > peer->signs_after) {
		peer->signs_after = height;
		peer->sign_queries = 0;
	}
	if (final < peer->signs_after + MISSED_BLOCKS)
		return false;

	ask(io, peer, final);
	peer->sign_queries += peer->sign_queries < QUERIES_MAX;
	return peer->sign_queries == QUERIES_MAX;
}

void io_signers_work(struct io *io, time_ms now)
{
	struct reports *reports = &io->reports;
	const struct state *state = io_ledger(io);
	struct engine_status engine;

	if (io->config.engine->mines || now < reports->signers_at)
		return;
	reports->signers_at = now + CHECK_MS;
	reports->mute_voters = 0;
	replica_status(io->replica, &engine);

	for (size_t i = 0; i < state_node_count(state); i++) {
		struct record_node node;

		state_node_at(state, i, &node);
		struct peer *peer = links_find(io->links, &node.key);
		if (peer == NULL)
			continue;

		bool must_sign = engine.role != ENGINE_LEARNER &&
				 node.role == MEMBER_VOTER &&
				 state_node_weight(state, &node.key) > 0 &&
				 !peer->recovers && links_is_up(peer, now);
		if (is_mute(io, peer, reports->signers_height, must_sign))
			reports->mute_voters |= UINT64_C(1) << i;
	}
	reports->signers_height = engine.final;
}
