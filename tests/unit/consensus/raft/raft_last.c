/* tests/unit/consensus/raft/raft_last.c -- changes of the engine: `raft` makes
 * its last block final although no block follows, and takes over from another
 * engine. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 0, 0);
}

AROUND_EACH(setup, teardown);

/* Block 2 is the last one. Write these logs, and let no node start. */
static void prepare(size_t voters, const char *const *logs, uint64_t term)
{
	renew(voters, 0, 0);
	net.last = 2;
	net.proposes_own = false;
	for (size_t i = A; i < voters; i++) {
		net_disk_write(&net, i, logs[i]);
		net_disk_record(&net, i, term);
	}
}

/* RAFT §5.4.2, figure 8, but the block of term 2 is the last one, so the leader
 * of term 4 cannot commit it with a block of its own term. When it is final, S5
 * must never lead, although the last term of its blocks is later. */
TEST(figure_8_at_the_last_block)
{
	static const char *const logs[] = {"12", "12", "1", "1", "13"};
	prepare(5, logs, 3);
	for (size_t i = A; i <= D; i++)
		net_start(&net, i);
	net_elect(&net, A);
	net_run(&net, 500);
	assert_int_equal(engine(A)->term, 4);
	assert_int_equal(net.nodes[A].final, 2);
	for (size_t i = A; i <= D; i++)
		net_crash(&net, i, 0);
	net_drop_all(&net);
	for (size_t i = C; i <= E; i++)
		net_start(&net, i);
	net_run(&net, 20000);
	assert_log(E, "12");
	assert_int_equal(net.nodes[E].final, 2);
}

/* Two different last blocks must not pass for the same one, so a follower gives
 * the leader's term only to the leader's block. */
TEST(another_last_block_is_replaced)
{
	static const char *const logs[] = {"12", "12", "13"};
	prepare(3, logs, 3);
	net_start(&net, A);
	net_start(&net, B);
	net_elect(&net, A);
	net.cut[C][A] = true; /* the leader gets no rejection yet */
	net_start(&net, C);
	net_run(&net, 300);
	net.cut[C][A] = false;
	net_run(&net, 300);
	assert_log(C, "12");
	/* Nor does the term pass to an earlier block, if the log gets shorter.
	 */
	net_crash(&net, C, 0);
	net_log_cut(&net.nodes[C].disk, 1);
	net_start(&net, C);
	assert_int_equal(engine(C)->entries.tip_term, 1);
}

/* The last block counts as acknowledged only when its new term is on the disk,
 * too. */
TEST(the_new_term_is_durable_first)
{
	static const char *const logs[] = {"12", "12", "1"};
	prepare(3, logs, 2);
	net_start(&net, A);
	net_start(&net, B);
	net.now += 2 * net.election_ms;
	net_timer(&net, A);
	exchange(A, B); /* the pre-vote */
	exchange(A, B); /* the vote */
	assert_true(leads(A));
	net.saves_at_once = false;
	assert_true(net_deliver(&net, A, B));
	assert_false(net_deliver(&net, B, A));
	net_saved_all(&net, B);
	assert_true(net_deliver(&net, B, A));
	assert_int_equal(engine(A)->commit, 0); /* the same holds for A */
	net_saved_all(&net, A);
	assert_int_equal(engine(A)->commit, 2);
}

/* Start an engine after block 7, which another engine made. */
static void take_over(struct raft *r, size_t node, bool leads_first)
{
	static struct effects effects;
	struct engine_config config = {
		.self = net_key(node),
		.member_count = net.genesis.count,
		.base_height = 7,
		.since = 7,
		.leads_first = leads_first,
		.election_ms = net.election_ms,
		.heartbeat_ms = net.heartbeat_ms,
	};
	struct event event = {.type = EVENT_START, .now = net.now};

	memcpy(config.members, net.genesis.list, sizeof(config.members));
	engine_raft.init(r, &config);
	effects_clear(&effects);
	engine_raft.step(r, &effects, &event);
	assert_int_equal(
		r->role, leads_first ? ENGINE_CANDIDATE : ENGINE_FOLLOWER);

	event = (struct event){.type = EVENT_SAVED, .now = net.now};
	event.saved.task = r->save_task;
	effects_clear(&effects);
	engine_raft.step(r, &effects, &event);
}

/* The proposer of the earlier engine's last block leads in term 1, without an
 * election. No other node can lead in this term, because nobody votes in it. */
TEST(the_last_proposer_leads_first)
{
	static struct raft first, other;
	take_over(&first, A, true);
	take_over(&other, B, false);
	assert_int_equal(first.role, ENGINE_LEADER);
	assert_int_equal(first.term, 1);
	assert_int_equal(other.role, ENGINE_FOLLOWER);
	assert_int_equal(other.term, 1);
	assert_true(other.has_vote && key_equal(&other.vote, &other.self));
}
