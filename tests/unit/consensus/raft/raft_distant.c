/* tests/unit/consensus/raft/raft_distant.c -- a leader measures the distance to
 * its quorum, and distant followers count the quorum themselves. */
/* test: short */
#include "raft_fixture.h"

enum { DISTANT_MS = 8 };

static size_t signs; /* EFFECT_SIGNs of B */

static void setup(void)
{
	net_init(&net, 5, 0, 0);
	signs = 0;
}

AROUND_EACH(setup, teardown);

/* ---- the distance ---- */

/* Let A send so many heartbeats. The nodes before `first_far` answer each just
 * in time to be near. */
static void beat(size_t count, size_t first_far)
{
	for (size_t i = 0; i < count; i++) {
		net.now = engine(A)->heartbeat_at - net.nodes[A].skew;
		net_timer(&net, A);
		net.now += DISTANT_MS - 1;
		for (size_t node = B; node < first_far; node++) {
			while (net_deliver(&net, A, node) ||
				net_deliver(&net, node, A))
				continue;
		}
		net.now++;
		net_settle(&net);
	}
	assert_true(leads(A));
}

/* Elect A, and undo the result of the harness's instant replies. */
static void start_measuring(void)
{
	net.distant_ms = DISTANT_MS;
	start_led_by_a();
	for (size_t i = 0; i < engine(A)->peer_count; i++)
		net.nodes[A].engine->peers[i].near_until = 0;
}

TEST(only_a_near_quorum_ends_the_pipeline)
{
	start_measuring();
	beat(RAFT_MEASURED_ROUNDS - 1, C);
	assert_false(engine(A)->is_distant);
	beat(1, C);
	assert_true(engine(A)->is_distant && engine(E)->is_distant);
	beat(2, D);
	assert_false(engine(A)->is_distant || engine(E)->is_distant);
}

TEST(load_is_no_distance_unless_it_lasts)
{
	start_measuring();
	beat(1, F);
	time_ms end = net.now + (RAFT_NEAR_TIMEOUTS - 1) * net.election_ms;
	while (net.now < end) {
		beat(1, B);
		assert_false(engine(A)->is_distant);
	}
	beat(10, B);
	assert_true(engine(A)->is_distant);
}

TEST(a_near_voter_fails)
{
	start_measuring();
	beat(2 * RAFT_MEASURED_ROUNDS, D);
	assert_false(engine(A)->is_distant);
	net_cut(&net, B, true);
	beat(30, D);
	assert_true(engine(A)->is_distant);
}

/* ---- counting ---- */

static void start_distant(void)
{
	net.certificates = NET_SIGNED;
	net.is_distant = true;
	start_led_by_a();
	net_run(&net, 2 * net.heartbeat_ms);
}

static void deliver_all(size_t from, size_t to)
{
	while (net_deliver(&net, from, to))
		continue;
}

/* Let A make block 2, which is then on its disk and on B's. */
static void write_at_a_and_b(void)
{
	start_distant();
	assert_true(net_propose(&net, A));
	deliver_all(A, B);
	assert_int_equal(engine(B)->commit, 1);
}

/* Let B receive an acknowledgement. Return its commit height. */
static uint64_t commit_after(
	size_t from, size_t leader, uint64_t term, uint64_t height)
{
	struct raft_message ack = {
		.kind = RAFT_PEER_ACK, .term = term, .height = height};
	memcpy(ack.hash.bytes, net_key(leader).bytes, KEY_SIZE);
	send_as(from, B, ack);
	return engine(B)->commit;
}

TEST(followers_sign_before_the_leader_has_any_reply)
{
	write_at_a_and_b();
	deliver_all(A, C);
	deliver_all(C, B);
	assert_int_equal(net.nodes[B].signed_height, 2);
	assert_int_equal(engine(A)->commit, 1);
}

TEST(near_followers_and_those_of_three_send_nothing_to_each_other)
{
	for (size_t voters = 3; voters <= 5; voters += 2) {
		renew(voters, 0, 0);
		net.is_distant = voters == 3;
		start_led_by_a();
		assert_true(net_propose(&net, A));
		deliver_all(A, B);
		assert_int_equal(engine(B)->acked, 2);
		assert_int_equal(net_count(&net, B, C, RAFT_PEER_ACK), 0);
	}
}

/* No RAFT_PEER_ACK arrives. */
TEST(the_leader_still_sends_the_commit_height)
{
	write_at_a_and_b();
	deliver_all(A, C);
	deliver_all(B, A);
	deliver_all(C, A);
	deliver_all(A, B);
	assert_int_equal(disk_of(C, B), 1);
	assert_int_equal(engine(B)->commit, 2);
}

TEST(an_acknowledgement_is_for_one_leader_and_term)
{
	write_at_a_and_b();
	time_ms election_at = engine(B)->election_at;
	net.now += 10;
	assert_int_equal(commit_after(C, A, 0, 2), 1);
	assert_int_equal(commit_after(C, A, 2, 2), 1);
	assert_int_equal(commit_after(C, E, 1, 2), 1);
	assert_int_equal(commit_after(C, A, 1, 2), 2);
	assert_int_equal(engine(B)->election_at, election_at);
}

TEST(a_new_term_drops_the_acknowledgements)
{
	write_at_a_and_b();
	(void)commit_after(C, A, 1, 9);
	assert_int_equal(disk_of(C, B), 9);
	send_kind(A, B, RAFT_APPEND, 2);
	assert_int_equal(disk_of(C, B), 0);
}

TEST(only_voters_count)
{
	renew(4, 1, 1);
	write_at_a_and_b();
	assert_int_equal(net_count(&net, B, E, RAFT_PEER_ACK), 0);
	assert_int_equal(commit_after(E, A, 1, 2), 1);
	assert_int_equal(commit_after(F, A, 1, 2), 1);
	assert_int_equal(commit_after(D, A, 1, 2), 2);
}

TEST(a_liar_counts_once_and_the_quorum_is_larger)
{
	net.max_faulty = 1;
	write_at_a_and_b();
	assert_int_equal(commit_after(C, A, 1, 2), 1);
	assert_int_equal(commit_after(C, A, 1, 1000), 1);
	assert_int_equal(commit_after(D, A, 1, 2), 2);
}

TEST(a_follower_commits_nothing_above_its_own_disk)
{
	start_distant();
	net.saves_at_once = false;
	assert_true(net_propose(&net, A));
	deliver_all(A, B);
	assert_int_equal(net_count(&net, B, C, RAFT_PEER_ACK), 0);
	for (size_t node = C; node <= E; node++)
		assert_int_equal(commit_after(node, A, 1, 2), 1);
	net_saved_all(&net, B);
	assert_int_equal(engine(B)->commit, 2);
}

/* RAFT figure 8: all nodes have block 1, but it is of an earlier term. */
TEST(no_block_of_an_earlier_term_is_counted)
{
	start_with(B, "1");
	send_as(A, B,
		(struct raft_message){.kind = RAFT_APPEND,
			.term = 3,
			.height = 1,
			.log_term = 1,
			.flags = RAFT_DISTANT});
	for (size_t node = C; node <= E; node++)
		assert_int_equal(commit_after(node, A, 3, 1), 0);
	assert_int_equal(min(disk_of(E, B), engine(B)->acked), 1);
}

TEST(only_the_leader_commits_while_the_members_change)
{
	start_distant();
	assert_true(net_propose_change(&net, A, E, MEMBER_LEAVES));
	deliver_all(A, B);
	assert_int_equal(engine(B)->acked, 2);
	for (size_t node = C; node <= E; node++)
		assert_int_equal(commit_after(node, A, 1, 2), 1);
	net_run(&net, net.election_ms);
	assert_int_equal(net.nodes[B].final, 2);
}

TEST(a_node_that_lost_its_disk_acknowledges_nothing)
{
	start_distant();
	net_lose(&net, B);
	net_run(&net, net.election_ms);
	assert_true(net_propose(&net, A));
	deliver_all(A, B);
	assert_int_equal(engine(B)->acked, 2);
	assert_int_equal(net_count(&net, B, C, RAFT_PEER_ACK), 0);
	assert_int_equal(commit_after(C, A, 1, 2), 1);
}

/* ---- signatures ---- */

static void count_signs(void *context, struct net *of, size_t node,
	const struct event *event, const struct effects *effects)
{
	(void)context;
	(void)of;
	(void)event;
	for (size_t i = 0; node == B && i < effects->count; i++)
		signs += effects->items[i].type == EFFECT_SIGN;
}

TEST(each_block_is_signed)
{
	write_at_a_and_b();
	assert_true(net_propose(&net, A) && net_propose(&net, A));
	deliver_all(A, B);
	net.watch = count_signs;
	assert_int_equal(commit_after(C, A, 1, 4), 4);
	assert_int_equal(signs, 3);
}

TEST(a_later_promise_does_not_delay_a_signature)
{
	net.max_faulty = 1;
	write_at_a_and_b();
	assert_true(net_propose(&net, A));
	deliver_all(A, B);
	net.saves_at_once = false;
	(void)commit_after(C, A, 1, 3);
	assert_int_equal(commit_after(D, A, 1, 2), 2);
	assert_int_equal(commit_after(D, A, 1, 3), 3);
	net_saved(&net, B, 1);
	assert_int_equal(net.nodes[B].signed_height, 2);
	net_saved(&net, B, 1);
	assert_int_equal(net.nodes[B].signed_height, 3);
}

/* The leader fails with as many blocks under way as it may have. B has signed
 * them, and the nodes that elect the next leader have never seen a commit. */
TEST(the_next_leader_keeps_a_full_pipeline)
{
	start_distant();
	net.checks_commit = true;
	while (net_propose(&net, A))
		continue;
	deliver_all(A, B);
	deliver_all(A, C);
	deliver_all(C, B);
	assert_int_equal(net.nodes[B].signed_height, 1 + RAFT_WINDOW);

	net_cut(&net, A, true);
	net_cut(&net, B, true);
	net_run(&net, 10 * net.election_ms);
	assert_true(leads(C));
	assert_int_equal(net.nodes[E].final, 2 + RAFT_WINDOW);
	assert_int_equal(net_log_at(&net.final, 1 + RAFT_WINDOW),
		net.nodes[B].signed_block);
}
