/* tests/unit/consensus/raft/raft_members.c -- learners, changes of members, and
 * snapshots that replace old blocks. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 1, 2); /* D is a learner; E and F are not members */
}

AROUND_EACH(setup, teardown);

static struct engine_status status_of(size_t node)
{
	struct engine_status status;
	engine_raft.status(engine(node), &status);
	return status;
}

/* Check the members. "A2 D1": A is a voter (2), D is a learner (1). */
static void assert_members(size_t node, const char *expected)
{
	struct engine_status status = status_of(node);
	char text[256] = "";
	size_t size = 0;
	for (size_t i = 0; i < status.member_count; i++) {
		text[size++] = (char)status.members[i].key.bytes[0];
		text[size++] = (char)('0' + status.members[i].role);
		text[size++] = ' ';
	}
	text[size > 0 ? size - 1 : 0] = '\0';
	assert_string_equal(text, expected);
}

static void begin(void)
{
	start_led_by_a();
	net_run(&net, 200);
}

/* ---- learners (members without a vote) ---- */

TEST(a_learner_follows)
{
	begin();
	assert_int_equal(status_of(D).role, ENGINE_LEARNER);
	add_block(A);
	assert_int_equal(net.nodes[D].final, 2);
}

TEST(a_learner_is_not_counted)
{
	begin();
	net_cut(&net, B, true);
	net_cut(&net, C, true);
	add_block(A);
	assert_int_equal(net_log_tip(&net.nodes[D].disk), 2);
	assert_int_equal(net.nodes[A].final, 1);
	/* A steps down when no voter answers. D answers, but has no vote. */
	net_run(&net, 1500);
	assert_false(leads(A));
}

TEST(a_learner_is_no_candidate)
{
	begin();
	net_crash(&net, A, 0);
	net_crash(&net, B, 0);
	net_run(&net, 20000);
	assert_int_equal(engine(D)->role, ENGINE_FOLLOWER);
	assert_int_equal(engine(D)->term, 1);
	/* C asks only voters for their vote, so it gets no majority. */
	assert_false(leads(C));
	net_timer(&net, C);
	assert_int_equal(net_count(&net, C, B, RAFT_PRE_VOTE), 1);
	assert_int_equal(net_count(&net, C, D, RAFT_PRE_VOTE), 0);
	send_kind(A, D, RAFT_TIMEOUT_NOW, 1);
	assert_int_equal(engine(D)->role, ENGINE_FOLLOWER);
}

TEST(votes_of_learners_do_not_count)
{
	net_start(&net, A);
	net_timer(&net, A);
	send_kind(D, A, RAFT_PRE_VOTE_REPLY, 1);
	assert_int_equal(engine(A)->term, 0);
	send_kind(B, A, RAFT_PRE_VOTE_REPLY, 1);
	assert_int_equal(engine(A)->term, 1);
	send_kind(D, A, RAFT_VOTE_REPLY, 1);
	send_kind(E, A, RAFT_VOTE_REPLY, 1);
	assert_false(leads(A));
	send_kind(C, A, RAFT_VOTE_REPLY, 1);
	assert_true(leads(A));
}

/* ---- changes of members (ONGARO §4) ---- */

TEST(a_change_is_in_effect_at_once)
{
	begin();
	assert_members(A, "A2 B2 C2 D1");
	assert_true(net_propose_change(&net, A, D, MEMBER_VOTER));
	assert_members(A, "A2 B2 C2 D2"); /* D votes; the change is not final */
	assert_members(B, "A2 B2 C2 D1");
	assert_int_equal(engine(A)->voter_count, 4);
	/* Three of the four voters must have the change to make it final. */
	net_cut(&net, C, true);
	net_cut(&net, D, true);
	net_settle(&net);
	assert_int_equal(net.nodes[A].final, 1);
	net_cut(&net, C, false);
	net_run(&net, 300);
	assert_int_equal(net.nodes[A].final, 2);
	assert_members(C, "A2 B2 C2 D2");
}

TEST(one_change_at_a_time)
{
	begin();
	assert_true(net_propose_change(&net, A, D, MEMBER_VOTER));
	assert_false(net.nodes[A].wanted.job.member_free);
	assert_true(net_propose(&net, A));
	assert_false(net.nodes[A].wanted.job.member_free);
	net_settle(&net);
	assert_true(net.nodes[A].wanted.job.member_free);
	assert_true(net_propose_change(&net, A, E, MEMBER_LEARNER));
}

TEST(no_change_before_an_own_block_is_final)
{
	net_disk_write(&net, A, "11");
	net_disk_record(&net, A, 1);
	net_start_all(&net);
	net_timer(&net, A);
	for (int i = 0; i < 3 && !leads(A); i++) {
		while (net_deliver(&net, A, B) || net_deliver(&net, B, A)) {
			if (leads(A))
				break;
		}
	}
	assert_true(leads(A));
	assert_false(net.nodes[A].wanted.job.member_free);
	net_settle(&net);
	assert_true(net.nodes[A].wanted.job.member_free);
}

TEST(a_cut_change_is_reverted)
{
	begin();
	add_change(E, MEMBER_LEARNER);
	net_cut(&net, A, true);
	assert_true(net_propose_change(&net, A, C, MEMBER_LEAVES));
	assert_members(A, "A2 B2 D1 E1");
	net_elect(&net, B);
	net_cut(&net, A, false);
	net_run(&net, 3000);
	assert_members(A, "A2 B2 C2 D1 E1");
	assert_int_equal(net.nodes[A].final, net.nodes[B].final);
}

TEST(a_new_node_joins)
{
	begin();
	for (int i = 0; i < 40; i++) {
		add_block(A);
	}
	assert_int_equal(net_log_tip(&net.nodes[E].chain), 0);
	assert_int_equal(status_of(E).role, ENGINE_LEARNER);
	add_change(E, MEMBER_LEARNER);
	assert_int_equal(net.nodes[E].final, 42);
	assert_members(E, "A2 B2 C2 D1 E1");
	add_change(E, MEMBER_VOTER);
	assert_members(E, "A2 B2 C2 D1 E2");
	assert_int_equal(status_of(E).role, ENGINE_FOLLOWER);
}

/* ONGARO §4.2.2: a leader that is removed leads until the change is final. */
TEST(a_leader_leaves)
{
	begin();
	assert_true(net_propose_change(&net, A, A, MEMBER_LEAVES));
	assert_true(leads(A));
	assert_members(A, "B2 C2 D1");
	/* A does not count as a voter now, so B and C must have the block. */
	exchange(A, B);
	assert_int_equal(net.nodes[A].final, 1);
	time_ms begun = net.now;
	net_settle(&net);
	assert_int_equal(net.nodes[A].final, 2);
	assert_false(leads(A));
	/* A hands over leadership, so no election timeout is needed. */
	assert_int_equal(net.now, begun);
	assert_true(leads(B) || leads(C));
	net_run(&net, 10000);
	assert_int_equal(engine(A)->role, ENGINE_FOLLOWER);
	assert_int_equal(status_of(A).role, ENGINE_LEARNER);
}

TEST(a_leader_becomes_a_learner)
{
	begin();
	add_change(A, MEMBER_LEARNER);
	assert_false(leads(A));
	net_run(&net, 5000);
	size_t leader = net_leader(&net);
	assert_true(leader == B || leader == C);
	add_block(leader);
	assert_int_equal(net.nodes[A].final, net.nodes[leader].final);
}

/* ONGARO §4.2.2: only A's disk has the change that makes B the only voter. B
 * has not received it and needs A's vote, but A's log is longer. So A must lead
 * again. */
static void leave_alone(uint8_t role)
{
	renew(2, 0, 0);
	start_led_by_a();
	net_run(&net, 200);
	net_cut(&net, B, true);
	add_change(A, role);
	restart(A);
	net_cut(&net, B, false);
	net_run(&net, 20000);
	assert_true(leads(B));
	assert_members(B, role == MEMBER_LEARNER ? "A1 B2" : "B2");
	if (role == MEMBER_LEAVES)
		return; /* A never receives the new final height */
	uint64_t term = engine(A)->term;
	net_cut(&net, B, true);
	net_run(&net, 20000);
	assert_int_equal(engine(A)->role, ENGINE_FOLLOWER);
	assert_int_equal(engine(A)->term, term);
}

TEST(who_leaves_may_have_to_lead)
{
	leave_alone(MEMBER_LEARNER);
	leave_alone(MEMBER_LEAVES);
}

TEST(a_removed_node_stops)
{
	begin();
	add_change(C, MEMBER_LEAVES);
	assert_members(C, "A2 B2 D1");
	assert_int_equal(net.nodes[C].final, 2);
	net_run(&net, 10000);
	assert_int_equal(engine(C)->role, ENGINE_FOLLOWER);
	assert_true(leads(A));
	assert_int_equal(engine(A)->term, 1);
	add_block(A);
	assert_int_equal(net_log_tip(&net.nodes[C].chain), 2);
}

/* A member that was removed while cut off does not disturb the leader. */
TEST(a_removed_node_starts_no_election)
{
	begin();
	net_cut(&net, C, true);
	add_change(C, MEMBER_LEAVES);
	net_run(&net, 5000);
	net_cut(&net, C, false);
	net_run(&net, 10000);
	assert_true(leads(A));
	assert_int_equal(engine(A)->term, 1);
}

/* B was cut off when C joined, and only C can lead now. B's vote is needed,
 * though B does not have C in its list of members. */
TEST(a_voter_accepts_an_unknown_candidate)
{
	renew(2, 0, 1);
	start_led_by_a();
	net_run(&net, 200);
	net_cut(&net, B, true);
	add_change(C, MEMBER_VOTER);
	assert_int_equal(net.nodes[A].final, 2); /* acknowledged by A and C */
	net_crash(&net, A, 0);
	net_cut(&net, B, false);
	net_run(&net, 10000);
	assert_true(leads(C));
	assert_int_equal(net.nodes[B].final, net.nodes[C].final);
	assert_members(B, "A2 B2 C2");
}

TEST(sixteen_members)
{
	renew(16, 0, 1);
	start_led_by_a();
	for (int i = 0; i < 50; i++) {
		assert_true(net_propose(&net, A));
		if (i % 3 == 0)
			net_settle(&net);
	}
	net_settle(&net);
	for (size_t i = 0; i < 16; i++)
		assert_int_equal(net.nodes[i].final, 51);
	/* All nodes skip a change that would add a seventeenth member. */
	add_change(16, MEMBER_VOTER);
	assert_int_equal(status_of(B).member_count, 16);
	assert_true(leads(A));
}

TEST(changes_that_are_none)
{
	renew(1, 1, 1);
	net_start_all(&net);
	net_settle(&net);
	assert_true(net_propose_change(&net, A, A, MEMBER_LEAVES));
	assert_members(A, "A2 B1"); /* the last voter stays */
	assert_true(net_propose_change(&net, A, C, MEMBER_LEAVES));
	assert_members(A, "A2 B1");
	assert_true(leads(A));
}

TEST(members_survive_a_restart)
{
	begin();
	add_change(D, MEMBER_VOTER);
	add_change(C, MEMBER_LEAVES);
	for (size_t i = A; i <= D; i++) {
		restart(i);
		assert_members(i, "A2 B2 D2");
	}
	net_run(&net, 5000);
	assert_true(net_leader(&net) < net.node_count);
}

/* ---- a snapshot of the state instead of old blocks (RAFT §7) ---- */

static void propose_many(int count)
{
	for (int i = 0; i < count; i++)
		add_block(A);
}

/* Stop C while A makes 20 blocks. A drops its blocks up to `height`, and C
 * starts again. */
static void start_behind(uint64_t height)
{
	begin();
	net_crash(&net, C, 0);
	propose_many(20);
	net_compact(&net, A, height);
	net_start(&net, C);
}

TEST(a_state_is_fetched)
{
	begin();
	net_crash(&net, C, 0);
	propose_many(20);
	assert_true(net_propose_change(&net, A, D, MEMBER_VOTER));
	propose_many(5);
	net_compact(&net, A, 24);

	net_start(&net, C);
	net.saves_at_once = false;
	net_run(&net, 300);
	const struct effect *wanted = &net.nodes[C].wanted;
	assert_int_equal(wanted->type, EFFECT_FETCH_SNAPSHOT);
	assert_int_equal(wanted->job.height, 24);
	assert_int_equal(wanted->job.peer.bytes[0], 'A');

	uint64_t task = wanted->job.task;
	net_run(&net, 500); /* the download of the state is not restarted */
	assert_int_equal(wanted->job.task, task);

	assert_true(net_fetch(&net, C));
	/* C acknowledges the state only when it is durable. */
	assert_int_equal(net.nodes[C].final, 24);
	assert_int_equal(net_count(&net, C, A, RAFT_APPEND_REPLY), 0);
	net_saved_all(&net, C);
	assert_int_equal(net_count(&net, C, A, RAFT_APPEND_REPLY), 1);

	net_settle(&net);
	assert_int_equal(net.nodes[C].final, 27);
	assert_members(C, "A2 B2 C2 D2");

	/* After a restart C begins with the state that it received. */
	restart(C);
	assert_int_equal(net.nodes[C].final, 24);
	assert_members(C, "A2 B2 C2 D2");
}

/* The leader announces a state with a wrong hash. C still accepts the state
 * that a quorum signed. */
TEST(a_state_under_a_false_name)
{
	start_behind(15);
	net_drop_all(&net);
	struct raft_message message = {
		.kind = RAFT_SNAPSHOT,
		.term = engine(A)->term,
		.height = 15,
		.log_term = 1,
		.hash = {{1}},
	};
	send_as(A, C, message);
	assert_true(net_fetch(&net, C));
	assert_int_equal(net.nodes[C].final, 15);
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].final, net.nodes[A].final);
}

TEST(a_state_that_is_not_needed)
{
	begin();
	propose_many(10);
	net_crash(&net, C, 0);
	propose_many(10);
	net_compact(&net, A, 11); /* A drops all blocks that C has */
	net_start(&net, C);
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].wanted.type, EFFECT_CANCEL_JOB);
	assert_int_equal(net.nodes[C].final, 21);
}

TEST(a_snapshot_of_what_is_there_commits_it)
{
	start_with(B, "1111");
	struct raft_message message = {
		.kind = RAFT_SNAPSHOT,
		.term = 2,
		.height = 3,
		.log_term = 1,
		.round = 1,
	};
	send_as(A, B, message);
	assert_int_equal(net.nodes[B].wanted.type, EFFECT_CANCEL_JOB);
	assert_int_equal(net.nodes[B].final, 3);
	/* B keeps block 4, but acknowledges only the snapshot's blocks. */
	assert_int_equal(net_log_tip(&net.nodes[B].chain), 4);
	assert_int_equal(pending(B, A, RAFT_APPEND_REPLY).height, 3);
}

/* B cannot compare its blocks with the leader's snapshot. It keeps them,
 * because they may be equal, and B may have acknowledged them. */
TEST(a_snapshot_that_cannot_be_compared)
{
	for (uint64_t term = 1; term <= 400; term++)
		net_disk_put(&net, B, term, 15);
	net_disk_record(&net, B, 400);
	net_start(&net, B);

	struct raft_message message = {
		.kind = RAFT_SNAPSHOT,
		.term = 401,
		.height = 100,
		.log_term = 7,
		.round = 1,
	};
	send_as(A, B, message);
	assert_int_equal(net.nodes[B].wanted.type, EFFECT_CANCEL_JOB);

	message.height = 5990;
	message.log_term = 0;
	send_as(A, B, message);
	assert_int_equal(net.nodes[B].wanted.type, EFFECT_CANCEL_JOB);

	message.log_term = 401; /* B has no block of this term */
	send_as(A, B, message);
	assert_int_equal(net.nodes[B].wanted.type, EFFECT_FETCH_SNAPSHOT);
}

TEST(a_newer_state_replaces_the_search)
{
	start_behind(10);
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].wanted.job.height, 10);
	net_compact(&net, A, 20);
	assert_false(net_fetch(&net, C)); /* A has only a newer snapshot */
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].wanted.job.height, 20);
	assert_true(net_fetch(&net, C));
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].final, 21);
}

TEST(blocks_that_come_end_the_search)
{
	start_behind(10);
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].wanted.type, EFFECT_FETCH_SNAPSHOT);
	/* B still has all blocks, and leads from now on. */
	net_transfer(&net, A);
	net_settle(&net);
	if (!leads(B))
		net_elect(&net, B);
	net_run(&net, 500);
	assert_int_equal(net.nodes[C].wanted.type, EFFECT_CANCEL_JOB);
	assert_int_equal(net.nodes[C].final, net.nodes[B].final);
}

TEST(a_state_replaces_a_conflict)
{
	net_disk_write(&net, A, "11333333");
	net_disk_write(&net, B, "11333333");
	net_disk_write(&net, C, "1122222");
	for (size_t i = A; i <= C; i++)
		net_disk_record(&net, i, 3);
	net_start(&net, A);
	net_start(&net, B);
	net_elect(&net, A);
	net_run(&net, 300);
	net_compact(&net, A, 6);
	net_start(&net, C);
	net_run(&net, 500);
	assert_int_equal(net.nodes[C].wanted.type, EFFECT_FETCH_SNAPSHOT);
	assert_true(net_fetch(&net, C));
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].final, 9);
	assert_int_equal(net.nodes[C].chain.base, 6);
}

TEST(the_whole_log_is_compacted)
{
	begin();
	propose_many(9);
	for (size_t i = A; i <= D; i++)
		net_compact(&net, i, 10);
	propose_many(3);
	assert_int_equal(net.nodes[C].final, 13);
	for (size_t i = A; i <= D; i++) {
		restart(i);
	}
	net_run(&net, 5000);
	assert_int_equal(net.nodes[C].final, 14);
}
