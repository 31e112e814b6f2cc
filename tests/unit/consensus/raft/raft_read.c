/* tests/unit/consensus/raft/raft_read.c -- a read with the engine `raft`
 * returns a state that is at least as new as the request. reads.c tests what
 * the answers prove. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 1, 0);
	net.certificates = NET_SIGNED;
	start_led_by_a();
	net_run(&net, 200);
}

AROUND_EACH(setup, teardown);

/* Return the answer to a node's read; NULL: there is none yet. */
static const struct net_read *answer_to(size_t node, uint64_t task)
{
	for (size_t i = 0; i < net.nodes[node].read_count; i++) {
		const struct net_read *read = &net.nodes[node].reads[i];
		if (read->task == task && read->answered)
			return read;
	}
	return NULL;
}

static void assert_answer(size_t node, uint64_t task, bool ok, uint64_t height)
{
	const struct net_read *read = answer_to(node, task);
	assert_non_null(read);
	assert_int_equal(read->ok, ok);
	if (ok)
		assert_int_equal(read->height, height);
}

TEST(every_node_asks_the_voters)
{
	for (size_t node = A; node <= D; node++) {
		size_t other = node == B ? C : B;
		net_read(&net, node, 1);
		assert_int_equal(net_count(&net, node, D, RAFT_READ), 0);
		assert_null(answer_to(node, 1));
		exchange(node, other);
		if (node == D) { /* D has no vote, so it needs two answers */
			assert_null(answer_to(node, 1));
			exchange(node, A);
		}
		assert_answer(node, 1, true, 1);
		net_settle(&net);
	}
}

TEST(a_leader_of_the_past_does_not_answer)
{
	time_ms begun = net.now;
	net_cut(&net, A, true);
	net_elect(&net, B);
	add_block(B);
	net.nodes[A].skew -= net.now - begun; /* A was paused */
	assert_int_equal(engine(A)->role, ENGINE_LEADER);
	net_read(&net, A, 1);
	net_run(&net, READS_MS);
	assert_answer(A, 1, false, 0);
	net_cut(&net, A, false);
	net_read(&net, A, 2);
	net_run(&net, 1000);
	assert_answer(A, 2, true, 3);
}

/* A read needs a quorum, but no leader. */
TEST(no_leader_is_needed)
{
	net_cut(&net, A, true);
	net_read(&net, C, 1);
	exchange(C, B);
	assert_answer(C, 1, true, 1);
}

TEST(a_follower_waits_until_it_is_final_here)
{
	net.cut[A][C] = true;
	assert_true(net_propose(&net, A));
	net_run(&net, 150);
	assert_int_equal(net.nodes[A].final, 2);
	assert_int_equal(net.nodes[B].final, 2);
	assert_int_equal(net.nodes[C].final, 1);
	net_read(&net, C, 1);
	net_settle(&net);
	assert_null(answer_to(C, 1));
	net.cut[A][C] = false;
	net_run(&net, 150);
	assert_answer(C, 1, true, 2);
}

TEST(answers_from_before_a_restart)
{
	net.random_value = 1ull << 40;
	net_read(&net, C, 1);
	assert_true(net_deliver(&net, C, B));
	struct raft_message reply = pending(B, C, RAFT_READ_REPLY);
	net_drop_all(&net);
	net_crash(&net, C, 0);
	net.random_value = 2ull << 40; /* C's queries get new numbers */
	net_start(&net, C);
	net_read(&net, C, 2);
	send_as(B, C, reply); /* the answer to C's old query */
	assert_null(answer_to(C, 2));
	net_settle(&net);
	net_run(&net, 150);
	assert_answer(C, 2, true, 1);
}

/* After its log was repaired, B lacks a block that it signed. Its answer still
 * names that block's height. */
TEST(what_was_signed_and_is_lost)
{
	assert_true(net_propose(&net, A));
	net_run(&net, 200);
	net_crash(&net, B, 0);
	net_log_cut(&net.nodes[B].disk, 1);
	net.nodes[B].lost_height = 2;
	net_start(&net, B);
	net_read(&net, C, 1);
	assert_true(net_deliver(&net, C, B));
	assert_int_equal(pending(B, C, RAFT_READ_REPLY).height, 2);
}

/* Return the height that a node names to a reader. */
static uint64_t named_height(size_t node)
{
	send_kind(D, node, RAFT_READ, engine(node)->term);
	return pending(node, D, RAFT_READ_REPLY).height;
}

/* A and B make block 2 final. B restarts before it has saved its promise, and A
 * is gone. C, which lacks the block, must not get a confirmation from B. */
TEST(a_restart_hides_no_signature)
{
	net_cut(&net, C, true);
	add_block(A);
	assert_int_equal(net_log_tip(&net.final), 2);
	net.certificates = NET_NONE;
	restart(B);
	assert_int_equal(engine(B)->promised, 1);
	net_cut(&net, C, false);
	net_cut(&net, A, true);
	net_read(&net, C, 1);
	exchange(C, B);
	assert_null(answer_to(C, 1));
}

TEST(nor_does_a_repair)
{
	add_block(A);
	net_crash(&net, B, 0);
	net_log_cut(&net.nodes[B].disk, 1);
	net.nodes[B].lost_height = 2;
	net_start(&net, B);
	assert_int_equal(named_height(B), 2);
}

/* Nobody else has blocks 2 to 4 of A. If A named them for ever, reads would
 * fail while one other voter is down and no transaction comes. */
TEST(replaced_blocks_are_not_named)
{
	net_cut(&net, A, true);
	for (int i = 0; i < 3; i++)
		add_block(A);
	restart(A);
	net_cut(&net, A, false);
	assert_int_equal(named_height(A), 4);
	net_cut(&net, A, true);
	net_elect(&net, B);
	net_cut(&net, A, false);
	net_run(&net, 200);
	assert_log(A, "12");
	assert_int_equal(named_height(A), 2);
}

/* A crash came after B had saved the term of a new block, and before it had
 * replaced its old blocks. */
TEST(nor_after_a_crash_between_record_and_log)
{
	renew(3, 1, 0);
	net_disk_write(&net, A, "12");
	net_disk_write(&net, B, "1111");
	net_disk_record(&net, B, 2);
	net_start(&net, B);
	net_append(&net, A, B, 2, 1, 1, 2);
	assert_int_equal(named_height(B), 2);
}
