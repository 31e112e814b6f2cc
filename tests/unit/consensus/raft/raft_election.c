/* tests/unit/consensus/raft/raft_election.c -- which candidates get votes, and
 * which node leads. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 0, 0);
}

AROUND_EACH(setup, teardown);

static void request_vote(
	enum raft_kind kind, size_t from, uint64_t term, const char *log)
{
	size_t size = strlen(log);
	struct raft_message message = {
		.kind = kind,
		.term = term,
		.height = size,
		.log_term = size == 0 ? 0 : (uint64_t)(log[size - 1] - '0'),
	};
	send_as(from, B, message);
}

/* Send B the leader's message that names its successor. */
static void name_successor(size_t leader, uint64_t term, size_t successor)
{
	struct raft_message message = {.kind = RAFT_SUCCESSOR, .term = term};
	struct key key = net_key(successor);
	memcpy(message.hash.bytes, key.bytes, KEY_SIZE);
	send_as(leader, B, message);
}

/* A asks B for a vote: RAFT §5.1, §5.2, §5.4.1; ONGARO §4.2.3, §9.6. */
enum vote_reply { NOTHING, YES, NO };

struct vote_case {
	const char *what;
	/* the voter's term, log and vote */
	uint64_t term;
	const char *log;
	int vote;        /* node that the voter voted for; -1: none */
	bool has_leader; /* C leads this term and has just sent a message */
	uint64_t asked_term;
	const char *asked_log; /* candidate's log; only its last block counts */
	bool is_successor; /* C has named the candidate as the next leader */
	enum vote_reply vote_answer;
	uint64_t term_after;
	enum vote_reply pre_answer; /* answer if the request is a pre-vote */
};

static const struct vote_case vote_cases[] = {
	{"a newer term, empty logs", 0, "", -1, false, 1, "", false, YES, 1,
		YES},
	{"the same log", 2, "122", -1, false, 3, "122", false, YES, 3, YES},
	{"a longer log", 2, "122", -1, false, 3, "1222", false, YES, 3, YES},
	{"a shorter log", 2, "122", -1, false, 3, "12", false, NO, 2, NO},
	{"a shorter log of a later term", 2, "122", -1, false, 4, "13", false,
		YES, 4, YES},
	{"a longer log of an earlier term", 2, "12", -1, false, 3, "1111111",
		false, NO, 2, NO},
	{"an older term", 5, "1", -1, false, 4, "1", false, NO, 5, NO},
	{"this term, no vote yet", 3, "1", -1, false, 3, "1", false, YES, 3,
		NO},
	{"this term, the same vote", 3, "1", A, false, 3, "1", false, YES, 3,
		NO},
	{"this term, another vote", 3, "1", C, false, 3, "1", false, NO, 3, NO},
	{"a newer term, an old vote", 3, "1", C, false, 4, "1", false, YES, 4,
		YES},
	{"a leader is heard", 3, "1", C, true, 4, "1", false, NOTHING, 3, NO},
	{"a leader is heard, the same term", 3, "1", C, true, 3, "1", false,
		NOTHING, 3, NO},
	{"a leader is heard, and has named the candidate", 3, "1", C, true, 4,
		"1", true, YES, 4, NO},
	{"named, with a log that is behind", 3, "1", C, true, 4, "", true, NO,
		3, NO},
};

static void begin_case(const struct vote_case *row)
{
	teardown();
	setup();
	net_disk_write(&net, B, row->log);
	net_disk_write(&net, C, row->log);
	if (row->term > 0)
		net_disk_record(&net, B, row->term);
	if (row->vote >= 0) {
		struct key key = net_key((size_t)row->vote);
		net.nodes[B].record[8] = 1;
		memcpy(net.nodes[B].record + 9, key.bytes, KEY_SIZE);
	}
	net_start(&net, B);
	if (row->has_leader)
		net_append(&net, C, B, row->term, strlen(row->log), 0, 0);
	net_drop_all(&net);
}

static void check_answer(
	const char *what, enum raft_kind kind, enum vote_reply expected)
{
	struct raft_message reply;
	bool is_answered = net_find_message(&net, B, A, kind, &reply);
	enum vote_reply answer = !is_answered                       ? NOTHING
				 : (reply.flags & RAFT_REJECT) != 0 ? NO
								    : YES;
	if (answer != expected)
		print_message("%s (kind %d)\n", what, (int)kind);
	assert_int_equal(answer, expected);
}

TEST(votes)
{
	size_t count = sizeof(vote_cases) / sizeof(vote_cases[0]);
	for (size_t i = 0; i < count; i++) {
		const struct vote_case *row = &vote_cases[i];
		begin_case(row);
		if (row->is_successor)
			name_successor(C, row->term, A);
		request_vote(RAFT_VOTE, A, row->asked_term, row->asked_log);
		check_answer(row->what, RAFT_VOTE_REPLY, row->vote_answer);
		assert_int_equal(engine(B)->term, row->term_after);
		begin_case(row);
		request_vote(RAFT_PRE_VOTE, A, row->asked_term, row->asked_log);
		check_answer(row->what, RAFT_PRE_VOTE_REPLY, row->pre_answer);
		/* A pre-vote does not change the term. */
		assert_int_equal(engine(B)->term, row->term);
	}
}

TEST(a_vote_is_durable_before_the_answer)
{
	net.saves_at_once = false;
	net_start(&net, B);
	request_vote(RAFT_VOTE, A, 1, "");
	assert_int_equal(net.message_count, 0);
	assert_int_equal(net.nodes[B].save_count, 1);
	net_saved_all(&net, B);
	check_answer("after the save", RAFT_VOTE_REPLY, YES);
}

TEST(a_vote_survives_a_crash)
{
	net_start(&net, B);
	request_vote(RAFT_VOTE, A, 1, "");
	check_answer("before", RAFT_VOTE_REPLY, YES);
	net_drop_all(&net);
	restart(B);
	send_kind(C, B, RAFT_VOTE, 1);
	assert_int_equal(pending(B, C, RAFT_VOTE_REPLY).flags, RAFT_REJECT);
	request_vote(RAFT_VOTE, A, 1, "");
	check_answer("the same again", RAFT_VOTE_REPLY, YES);
}

TEST(a_vote_that_is_lost_was_not_given)
{
	net.saves_at_once = false;
	net_start(&net, B);
	request_vote(RAFT_VOTE, A, 1, "");
	net_crash(&net, B, 0);
	assert_int_equal(net.message_count, 0);
	net_start(&net, B);
	assert_int_equal(engine(B)->term, 0);
}

TEST(a_lost_record_votes_for_nobody)
{
	net_disk_write(&net, B, "13");
	net_start(&net, B);
	assert_int_equal(engine(B)->term, 3);
	request_vote(RAFT_VOTE, A, 3, "13");
	check_answer("the term of its log", RAFT_VOTE_REPLY, NO);
	net_drop_all(&net);
	request_vote(RAFT_VOTE, A, 4, "13");
	check_answer("the next", RAFT_VOTE_REPLY, YES);
}

/* B is in term 4. It had acknowledged three blocks, the last one of term
 * `log_term` at most, and has lost the last two. */
static const struct {
	uint64_t log_term;
	const char *log;
	enum vote_reply answer;
} repaired_cases[] = {
	{2, "", NO},
	{2, "1", NO},
	{2, "12", NO},  /* B's lost log may have been longer */
	{2, "111", NO}, /* B's lost log may have had a later term */
	{2, "1111", NO},
	{2, "112", YES}, /* B cannot have lost a newer log */
	{2, "1222", YES},
	{2, "13", YES}, /* a later last term wins: RAFT §5.4.1 */
	{1, "11", NO},
	{1, "111", YES},
	{1, "12", YES},
};

static void begin_repaired(uint64_t log_term)
{
	net_init(&net, 3, 0, 0);
	net_disk_write(&net, B, "1");
	if (log_term > 0) {
		net_disk_record(&net, B, 4);
		net.nodes[B].record[9 + KEY_SIZE + 7] = (uint8_t)log_term;
	}
	net.nodes[B].lost_height = 3;
	net_start(&net, B);
	net_drop_all(&net);
}

TEST(a_repaired_voter_needs_a_full_log)
{
	for (size_t i = 0;
		i < sizeof(repaired_cases) / sizeof(repaired_cases[0]); i++) {
		const char *log = repaired_cases[i].log;
		enum vote_reply answer = repaired_cases[i].answer;
		net_free(&net);
		begin_repaired(repaired_cases[i].log_term);
		request_vote(RAFT_PRE_VOTE, A, 5, log);
		check_answer(
			log, RAFT_PRE_VOTE_REPLY, answer == YES ? YES : NO);
		net_drop_all(&net);
		request_vote(RAFT_VOTE, A, 5, log);
		check_answer(log, RAFT_VOTE_REPLY, answer);
	}
}

TEST(a_voter_without_term_never_votes)
{
	net_free(&net);
	begin_repaired(0);
	request_vote(RAFT_VOTE, A, 9, "1299");
	check_answer("any log", RAFT_VOTE_REPLY, NO);
}

TEST(a_repaired_node_is_no_candidate)
{
	net_free(&net);
	begin_repaired(2);
	net_run(&net, 20000);
	assert_int_equal(engine(B)->role, ENGINE_FOLLOWER);
	assert_int_equal(engine(B)->term, 4);
	/* Leader C hands over to B, but B remains a follower. */
	net_disk_write(&net, C, "122");
	net_append(&net, C, B, 4, 1, 0, 1);
	send_kind(C, B, RAFT_TIMEOUT_NOW, 4);
	assert_int_equal(engine(B)->role, ENGINE_FOLLOWER);
	/* After a leader has sent B the lost blocks, B is a normal voter. */
	net_append(&net, C, B, 4, 1, 2, 1);
	assert_int_equal(net.nodes[B].final, 1);
	net_run(&net, 2000);
	assert_int_equal(engine(B)->role, ENGINE_CANDIDATE);
	net_drop_all(&net);
	request_vote(RAFT_VOTE, A, 9, "122");
	check_answer("as always", RAFT_VOTE_REPLY, YES);
}

TEST(a_candidate_asks_when_its_vote_is_durable)
{
	net.saves_at_once = false;
	net_start_all(&net);
	net_timer(&net, A);
	assert_int_equal(net_count(&net, A, 3, RAFT_PRE_VOTE), 2);
	assert_int_equal(engine(A)->term, 0);
	exchange(A, B);
	assert_int_equal(engine(A)->term, 1);
	assert_int_equal(net_count(&net, A, 3, RAFT_VOTE), 0);
	net_saved_all(&net, A);
	assert_int_equal(net_count(&net, A, 3, RAFT_VOTE), 2);
	assert_int_equal(pending(A, B, RAFT_VOTE).term, 1);
	assert_false(leads(A));
}

TEST(election)
{
	start_led_by_a();
	assert_true(leads(A));
	assert_int_equal(engine(A)->term, 1);
	/* RAFT §8: the leader's first block is empty and final everywhere. */
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(net.nodes[i].final, 1);
		assert_true(engine(i)->has_leader);
		assert_int_equal(engine(i)->leader.bytes[0], 'A');
	}
}

TEST(timeouts_are_drawn_from_an_interval)
{
	const uint64_t draws[] = {0, 1, 999, 1000, 123456789, UINT64_MAX};
	for (size_t i = 0; i < sizeof(draws) / sizeof(draws[0]); i++) {
		net.random_value = draws[i];
		net_start(&net, A);
		time_ms wait = net.nodes[A].timer_at - net.now;
		assert_true(wait >= net.election_ms);
		assert_true(wait < 2 * net.election_ms);
		assert_int_equal(wait, 1000 + (time_ms)(draws[i] % 1000));
		net_crash(&net, A, 0);
	}
}

TEST(a_single_voter_leads_by_itself)
{
	renew(1, 0, 0);
	net.saves_at_once = false;
	net_start(&net, A);
	assert_false(leads(A));

	/* The vote becomes durable, then the first block. */
	net_saved_all(&net, A);
	assert_true(leads(A));
	assert_int_equal(net.nodes[A].final, 1);

	assert_true(net_propose(&net, A));
	assert_int_equal(net.nodes[A].final, 1);
	net_saved_all(&net, A);
	assert_int_equal(net.nodes[A].final, 2);

	restart(A);
	/* After a restart, nothing is final until A leads again. */
	assert_int_equal(net.nodes[A].final, 0);
	net_saved_all(&net, A);
	assert_int_equal(net.nodes[A].final, 3);
	assert_int_equal(engine(A)->term, 2);
	assert_int_equal(net.message_count, 0);
}

/* ONGARO §9.6, §4.2.3: a node that was cut off returns without an election. */
TEST(a_returning_node_starts_no_election)
{
	start_led_by_a();
	net_cut(&net, C, true);
	for (int i = 0; i < 10; i++) {
		net_run(&net, 3000);
		assert_true(net_propose(&net, A));
	}
	assert_int_equal(engine(C)->term, 1); /* C won no pre-vote */
	net_cut(&net, C, false);
	net_run(&net, 3000);
	assert_true(leads(A));
	assert_int_equal(engine(A)->term, 1);
	assert_int_equal(net.nodes[C].final, 11);
}

/* ONGARO §6.2: a leader that no majority answers steps down. */
TEST(a_leader_alone_steps_down)
{
	start_led_by_a();
	net_run(&net, 500);
	net_cut(&net, A, true);
	net_run(&net, 400);
	assert_true(leads(A));
	net_run(&net, 700);
	assert_false(leads(A));
	assert_int_equal(net.nodes[A].wanted.type, EFFECT_CANCEL_JOB);
	net_run(&net, 3000);
	size_t leader = net_leader(&net);
	assert_true(leader == B || leader == C);
}

TEST(a_stale_leader_gives_way)
{
	start_led_by_a();
	net_cut(&net, A, true);
	time_ms begun = net.now;
	net_elect(&net, B);
	net.nodes[A].skew -= net.now - begun; /* A was paused */
	net_cut(&net, A, false);

	assert_true(leads(A));
	net_timer(&net, A); /* A sends a heartbeat */
	assert_true(net_deliver(&net, A, C));
	struct raft_message message = pending(C, A, RAFT_APPEND_REPLY);
	assert_int_equal(message.flags, RAFT_REJECT);
	assert_int_equal(message.term, engine(B)->term);

	assert_true(net_deliver(&net, C, A));
	/* A ignores a single rejection, because C may lie. */
	assert_true(leads(A));

	uint64_t term = engine(B)->term;
	net_run(&net, 2 * net.election_ms);
	assert_false(leads(A));
	assert_true(leads(B));
	assert_int_equal(engine(A)->term, term);
}

TEST(two_candidates_one_leader)
{
	net_start_all(&net);
	net_timer(&net, A);
	net_timer(&net, B);
	assert_true(net_deliver(&net, A, C));
	assert_true(net_deliver(&net, B, C));
	assert_true(net_deliver(&net, C, A));
	assert_true(net_deliver(&net, C, B));
	/* A and B are both candidates in term 1, so C's vote decides. */
	assert_int_equal(engine(A)->term, 1);
	assert_int_equal(engine(B)->term, 1);
	net_settle(&net);
	assert_true(leads(A) != leads(B));
	assert_int_equal(net_log_tip(&net.final), 1);
}

TEST(votes_of_old_elections_do_not_count)
{
	net_disk_record(&net, A, 2);
	net_start_all(&net);
	/* A ignores votes that it did not ask for, and those of other terms. */
	send_kind(B, A, RAFT_VOTE_REPLY, 2);
	net_timer(&net, A);
	send_kind(B, A, RAFT_VOTE_REPLY, 2);
	send_kind(B, A, RAFT_PRE_VOTE_REPLY, 2);
	assert_int_equal(engine(A)->term, 2);
	exchange(A, B);
	assert_int_equal(engine(A)->term, 3);
	send_kind(B, A, RAFT_VOTE_REPLY, 2);
	struct raft_message no = {
		.kind = RAFT_VOTE_REPLY, .term = 3, .flags = RAFT_REJECT};
	send_as(B, A, no);
	send_kind(A, A, RAFT_VOTE_REPLY, 3); /* a vote from A itself */
	assert_int_equal(engine(A)->role, ENGINE_CANDIDATE);
	net_settle(&net);
	assert_true(leads(A));
}

TEST(nonsense_is_ignored)
{
	net_start_all(&net);
	send_kind(B, B, RAFT_VOTE, 9); /* B ignores messages from itself */
	send_kind(B, B, RAFT_APPEND, 9);
	assert_int_equal(engine(B)->term, 0);

	net_elect(&net, A);
	struct raft before = *engine(B);
	send_kind(A, B, RAFT_APPEND, RAFT_TERM_MAX + 1);
	send_kind(A, B, 31, 1);
	send_kind(A, B, 0, 1);

	struct event event = {.type = EVENT_RECEIVE, .now = net.now};
	event.receive.from = net_key(A);
	event.receive.message = view_text("no msgpack");
	effects_clear(&net.effects);
	engine_raft.step(net.nodes[B].engine, &net.effects, &event);
	assert_int_equal(net.effects.count, 0);

	assert_int_equal(engine(B)->term, before.term);
	assert_int_equal(engine(B)->role, before.role);
	assert_int_equal(engine(B)->entries.tip, before.entries.tip);
	assert_int_equal(net.message_count, 0);
}
