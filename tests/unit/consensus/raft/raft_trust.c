/* tests/unit/consensus/raft/raft_trust.c -- one lying member, and what it
 * cannot do. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 5, 0, 0);
}

AROUND_EACH(setup, teardown);

static void send_false(
	size_t from, size_t to, enum raft_kind kind, uint64_t term)
{
	struct raft_message message = {
		.kind = kind,
		.term = term,
		.height = 1000,
		.log_term = term,
		.flags = kind == RAFT_APPEND_REPLY ? RAFT_REJECT : 0,
	};
	send_as(from, to, message);
}

/* ---- terms and elections ---- */

TEST(a_term_is_not_used_up)
{
	start_led_by_a();
	uint64_t term = engine(A)->term;
	net.now += 2 * net.election_ms; /* now B accepts a new leader */
	send_false(E, B, RAFT_VOTE, RAFT_TERM_MAX);
	send_false(E, B, RAFT_APPEND, RAFT_TERM_MAX);
	send_false(E, B, RAFT_VOTE, term + RAFT_TERMS_AHEAD + 1);
	assert_int_equal(engine(B)->term, term);
	send_false(E, B, RAFT_VOTE, term + RAFT_TERMS_AHEAD);
	assert_int_equal(engine(B)->term, term + RAFT_TERMS_AHEAD);
	net_run(&net, 20 * net.election_ms);
	assert_true(net_leader(&net) < net.node_count);
}

/* E sends false messages of all kinds, and A stays leader. */
TEST(one_member_deposes_nobody)
{
	start_led_by_a();
	for (int i = 0; i < 50; i++) {
		uint64_t term = engine(A)->term + 1;
		size_t to = (size_t)i % E;
		send_false(E, to, RAFT_VOTE, term);
		send_false(E, to, RAFT_APPEND, term);
		send_false(E, to, RAFT_SNAPSHOT, term);
		send_false(E, to, RAFT_TIMEOUT_NOW, engine(A)->term);
		send_false(E, to, RAFT_SUCCESSOR, engine(A)->term);
		send_false(E, A, RAFT_APPEND_REPLY, term);
		send_false(E, A, RAFT_VOTE_REPLY, term);
		net_run(&net, 30);
		assert_int_equal(net_leader(&net), A);
		assert_true(net_propose(&net, A));
	}
	net_settle(&net);
	assert_int_equal(net.nodes[B].final, net_log_tip(&net.nodes[A].chain));
}

/* E asks for votes again and again without a chance, and cannot prevent the
 * election of another node. */
TEST(votes_in_vain)
{
	net.draws_random = true;
	net_start_all(&net);
	net_cut(&net, E, true); /* the test sends E's messages itself */
	for (int i = 0; i < 400; i++) {
		for (size_t to = A; to < E; to++)
			send_false(E, to, RAFT_VOTE, engine(to)->term + 1);
		net_run(&net, net.election_ms / 10);
		if (net_leader(&net) < E)
			return;
	}
	fail_msg("nobody was elected");
}

/* ---- blocks ---- */

TEST(an_invalid_block_is_dropped)
{
	start_led_by_a();
	add_block(A);
	uint64_t good = net.nodes[B].final;

	net_cut(&net, A, true);
	net.cut[A][B] = net.cut[B][A] = false;
	net.saves_at_once = false;
	assert_true(net_propose(&net, A));
	assert_true(net_deliver(&net, A, B));

	net_reject_leader(&net, B, good + 1);
	assert_int_equal(net_log_tip(&net.nodes[B].chain), good);
	net.saves_at_once = true;
	net_settle(&net);

	/* B ignores A from now on and supports another leader. */
	net_cut(&net, A, false);
	net_run(&net, net.election_ms / 2);
	assert_false(engine(B)->has_leader);

	for (size_t i = C; i <= E; i++)
		net_reject_leader(&net, i, 0);
	net_run(&net, 5 * net.election_ms);
	size_t leader = net_leader(&net);
	assert_in_range(leader, B, E);
	add_block(leader);
	assert_true(net.nodes[B].final > good);
}

/* ---- signatures ---- */

TEST(final_means_signed)
{
	net.certificates = NET_NONE;
	start_led_by_a();
	assert_int_equal(engine(A)->commit, 1);
	assert_int_equal(net.nodes[A].final, 0);
	assert_int_equal(net.nodes[A].signed_height, 1);
	assert_int_equal(net.nodes[B].signed_height, 1);
	net_certify(&net, A, net_log_at(&net.nodes[A].chain, 1));
	assert_int_equal(net.nodes[A].final, 1);
	assert_int_equal(net.nodes[B].final, 0);
}

/* Commit block 3, and let B receive that. Its disk is slow from then on. */
static void commit_with_slow_disk(void)
{
	net.certificates = NET_NONE;
	start_led_by_a();
	add_block(A);
	net.saves_at_once = false;
	assert_int_equal(net.nodes[B].signed_height, 2);
	assert_true(net_propose(&net, A));
	net_saved_all(&net, A);
	for (size_t node = B; node <= D; node++) {
		while (net_deliver(&net, A, node))
			net_saved_all(&net, node);
	}
	for (size_t node = B; node <= D; node++) {
		while (net_deliver(&net, node, A))
			continue;
	}
	assert_int_equal(engine(A)->commit, 3);
	assert_true(net_deliver(&net, A, B));
	assert_int_equal(engine(B)->promised, 3);
}

TEST(with_a_byzantine_node_a_signature_waits_for_the_disk)
{
	net.max_faulty = 1;
	commit_with_slow_disk();
	assert_int_equal(net.nodes[B].signed_height, 2);
	net_saved_all(&net, B);
	assert_int_equal(net.nodes[B].signed_height, 3);
}

static uint64_t saved_promise(size_t node)
{
	return engine_raft.signed_height(
		view_of(net.nodes[node].record, net.nodes[node].record_size));
}

TEST(without_a_byzantine_node_the_promise_is_saved_later)
{
	commit_with_slow_disk();
	assert_int_equal(net.nodes[B].signed_height, 3);
	assert_int_equal(net.nodes[B].save_count, 0);
	assert_int_equal(saved_promise(B), 0);
	net_run(&net, 2 * net.heartbeat_ms);
	assert_int_equal(saved_promise(A), 3);
	assert_int_equal(saved_promise(B), 3);
}

TEST(the_promise_does_not_wait_for_a_dead_leader)
{
	commit_with_slow_disk();
	net_crash(&net, A, 0);
	net_run(&net, net.heartbeat_ms);
	assert_int_equal(saved_promise(B), 3);
}

/* The saved promise is exact after a clean stop. */
TEST(a_node_saves_its_promise_before_it_stops)
{
	commit_with_slow_disk();
	net_transfer(&net, B);
	net_saved_all(&net, B);
	assert_int_equal(saved_promise(B), 3);
}

/* B's block 2 was never committed. After a restart, B must not take it for a
 * signed one: C is an honest leader, and may need B for a quorum. */
TEST(a_block_that_was_not_signed_is_replaced)
{
	for (size_t max_faulty = 0; max_faulty < 2; max_faulty++) {
		renew(5, 0, 0);
		net.max_faulty = max_faulty;
		net.certificates = NET_NONE;
		net_disk_write(&net, A, "11");
		net_disk_write(&net, C, "122");
		net_start(&net, B);
		net_append(&net, A, B, 1, 0, 2, 1);
		restart(B);
		net_append(&net, C, B, 2, 0, 3, 3);
		assert_log(B, "122");
		assert_int_equal(net.nodes[B].signed_height, 3);
	}
}

/* B receives a change of members and a later block at once. It signs the
 * change, and the later block only after the change is final. */
TEST(a_change_is_signed_first)
{
	net.certificates = NET_NONE;
	start_led_by_a();
	net_cut(&net, B, true);
	add_change(E, 1);
	add_block(A);
	net_cut(&net, B, false);
	net_run(&net, 2 * net.heartbeat_ms);
	assert_int_equal(engine(B)->commit, 3);
	assert_int_equal(net.nodes[B].signed_height, 2);
	net_certify(&net, B, net_log_at(&net.nodes[A].chain, 2));
	assert_int_equal(net.nodes[B].signed_height, 3);
}

/* B signs the block that removes it: the old members may need B's signature for
 * a quorum. */
TEST(a_member_signs_that_it_leaves)
{
	net.certificates = NET_NONE;
	start_led_by_a();
	add_change(B, 0);
	assert_int_equal(engine(B)->self_role, 0);
	assert_int_equal(net.nodes[B].signed_height, 2);
}

/* B signs block 2 of leader A and restarts. The next leader, C, has another
 * block 2. */
static void sign_and_restart(void)
{
	net.max_faulty = 1;
	net.certificates = NET_NONE;
	net_disk_write(&net, A, "11");
	net_disk_write(&net, C, "122");
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 2, 2);
	assert_int_equal(net.nodes[B].signed_height, 2);
	net_drop_all(&net);
	restart(B);
	net_append(&net, C, B, 2, 0, 3, 3);
}

TEST(what_was_signed_is_kept)
{
	char text[256];
	sign_and_restart();
	assert_string_equal(net_terms(&net, B, text), "11");
	assert_false(net.nodes[B].must_restart);
	assert_false(engine(B)->has_leader); /* B does not follow C */
}

TEST(unless_others_signed_another)
{
	sign_and_restart();
	net_certify(&net, B, net_log_at(&net.nodes[C].disk, 2));
	assert_true(net.nodes[B].must_restart);
	assert_int_equal(net.nodes[B].restart_height, 0);
	/* B restarts without a log, and signs no second block at height 2. */
	net_crash(&net, B, 0);
	net_log_cut(&net.nodes[B].disk, 0);
	net_start(&net, B);
	net_append(&net, C, B, 2, 0, 2, 2);
	assert_int_equal(engine(B)->commit, 2);
	assert_int_equal(net.nodes[B].signed_height, 0);
	net_append(&net, C, B, 2, 2, 1, 3);
	assert_int_equal(net.nodes[B].signed_height, 3);
}

/* B's log loses one of two signed blocks, and then the other one. */
TEST(a_second_loss_keeps_the_first_limit)
{
	sign_and_restart();
	for (uint64_t tip = 2; tip-- > 0;) {
		net_crash(&net, B, 0);
		net_log_cut(&net.nodes[B].disk, tip);
		net_start(&net, B);
		net_settle(&net);
		assert_int_equal(engine(B)->sign_above, 2);
	}
}

/* The missing blocks may add voters, so the replica must count again. */
TEST(a_certificate_before_the_block)
{
	net.certificates = NET_NONE;
	net_disk_write(&net, A, "111");
	net_start(&net, B);
	net_certify(&net, B, net_log_at(&net.nodes[A].disk, 3));
	net_append(&net, A, B, 1, 0, 2, 0);
	assert_int_equal(net.nodes[B].final, 0);
	net_append(&net, A, B, 1, 2, 1, 0);
	assert_int_equal(net.nodes[B].final, 0);
	net_certify(&net, B, net_log_at(&net.nodes[A].disk, 3));
	assert_int_equal(net.nodes[B].final, 3);
}
