/* tests/unit/consensus/bft/bft_exhaustive.c -- every possible run of a very
 * small network.
 *
 * Three honest members and one Byzantine node decide one height, for which
 * there are two blocks. The test tries every order of their steps. The
 * Byzantine node may show each member any proposal, any vote and any progress
 * at any moment. A timeout may pass at any moment, and an honest member may
 * stop between any two writes and start again with what is on its disk.
 *
 * In every state, at most one block has a quorum of precommits. No member signs
 * two votes in one step of a round, also after a restart. It precommits only a
 * block that a quorum has prevoted, and no honest member is accused.
 *
 * Three reductions make this small. They follow from the algorithm:
 * - Whatever was sent once can arrive at any later moment, or never. So there
 *   is no list of messages, only what each member has ever sent.
 * - A vote has no effect before a quorum agrees. So the votes for one block in
 *   one round arrive together, or all votes of the height do. Votes that a
 *   member has can arrive again, so they do not make its state a new one.
 * - A member that has decided votes no more. So a run ends there for it, but
 *   the others go on, and no second block may ever get a quorum.
 *
 * Not covered: several heights, changes of members, a lost disk, blocks that
 * the ledger refuses, a restart while other writes are slow, and whether every
 * run ends with a decision. The simulator has all of these (tests/sim).
 */
/* test: all optimised busy seconds=100 */
/* test: guards=shared/consensus,tests/unit/consensus/bft */
#include "bft_world.h"

#include <time.h>

#include "consensus/bft/decide.h"
#include "consensus/bft/invariants.h"
#include "consensus/bft/members.h"

/* With a sanitizer, which is ten times slower, the test explores only the first
 * states of each scenario, but enough to find the planted bugs. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
enum { IS_SLOW = 1, STATES_MAX = 20000 };
#else
enum { IS_SLOW = 0, STATES_MAX = 1 << 22 };
#endif
enum { PLANTED_MAX = 1 << 17, DEPTH_MAX = 160 };

struct search {
	struct bft_world worlds[DEPTH_MAX];
	struct member *copies[DEPTH_MAX]; /* the member that moved last */
	struct explored explored;
	uint64_t steps;
	int deepest;
	bool decides; /* a member has decided in one of the runs */
};

static struct search *search;

static bool is_over(void)
{
	return violation != NULL || explored_is_full(&search->explored);
}

/* Copy a state, so that this member can make a step from it. All others were
 * heard just now: otherwise, time would end a round, and not the test. */
static struct member *begin(int depth, size_t at)
{
	struct bft_world *world = &search->worlds[depth + 1];
	struct member **copy = &search->copies[depth + 1];
	CHECK(depth + 2 < DEPTH_MAX);
	if (*copy == NULL)
		*copy = calloc(1, sizeof(**copy));
	CHECK(*copy != NULL);
	*world = search->worlds[depth];
	memcpy(*copy, world->members[at], offsetof(struct member, bft));
	copy_engine(&(*copy)->bft, &world->members[at]->bft);
	world->members[at] = *copy;
	for (size_t i = 0; i < MEMBERS; i++) {
		(*copy)->bft.peers[i].received_at = (*copy)->now;
		(*copy)->bft.peers[i].was_late = false;
	}
	now = world;
	return *copy;
}

/* ---- steps of a member ---- */

/* Each returns false if the step is impossible. Then it has changed nothing. */

static bool get_vote(struct member *m, size_t from, bool precommit,
	uint64_t round, uint8_t number)
{
	struct engine_vote vote = vote_of(from, precommit, round, number);
	bool is_needed = member_vote(m, &vote);
	change_vote(m, vote, from);
	change_polls(m);
	return is_needed || !has_bug(NO_BUG);
}

/* Get all votes for a block in one round. The Byzantine node's vote comes last:
 * if the member has its vote for the other block, it now keeps this one, which
 * more members share. */
static bool get_votes(
	struct member *m, bool precommit, uint64_t round, uint8_t number)
{
	bool has_honest = false, got = false;
	for (size_t i = 0; i < MEMBERS; i++) {
		if (now->sent[i].votes[precommit][round] != number)
			continue;
		got |= get_vote(m, i, precommit, round, number);
		has_honest = true;
	}
	if (!has_honest)
		return false;
	got |= get_vote(m, OUTSIDER, precommit, round, number);
	got |= get_vote(m, scenario.byzantine, precommit, round, number);
	return got;
}

/* choice: which votes; 0: all of this height. */
static bool step_votes(struct member *m, int choice)
{
	int first = choice == 0 ? 0 : choice - 1;
	int end = choice == 0 ? 4 * scenario.rounds : choice;
	if (end > 4 * scenario.rounds)
		return false;
	bool got = false;
	for (int i = first; i < end; i++)
		got |= get_votes(m, i & 1, (uint64_t)(i / 4 + 1),
			(uint8_t)(i / 2 % 2 + 1));
	return got;
}

/* choice: the block, and in which round a quorum has prevoted it. */
static bool step_proposal(struct member *m, int choice)
{
	uint64_t round = m->bft.round;
	uint8_t number = (uint8_t)(choice / ROUNDS_MAX + 1);
	size_t from = bft_proposer(&m->bft, 1, round);
	struct bft_message message = {
		.kind = BFT_PROPOSAL,
		.height = 1,
		.round = round,
		.valid_round = (uint64_t)(choice % ROUNDS_MAX),
	};
	unsigned bit = proposal_bit(number, message.valid_round);
	if (m->bft.step != BFT_PROPOSE || from == m->at ||
		message.valid_round >= round ||
		(from != scenario.byzantine &&
			(now->proposals[round] >> bit & 1) == 0))
		return false;
	change_lock(m, &message, number);
	member_receive(m, from, &message, &number, 1);
	return true;
}

static void get_progress(struct member *m, size_t from, uint64_t height,
	uint64_t round, enum bft_step step, uint64_t nil, uint8_t final)
{
	struct hash hash = hash_of(final);
	struct bft_message message = {
		.kind = BFT_STATE,
		.height = height,
		.round = round,
		.step = step,
		.nil = nil,
		.hash = view_of(hash.bytes, HASH_SIZE),
	};
	member_receive(m, from, &message, NULL, 0);
}

/* Learn how far the others are, up to this round. The Byzantine node claims to
 * have voted for no block there. */
static void get_all_progress(struct member *m, uint64_t last)
{
	for (size_t i = 0; i < MEMBERS; i++) {
		const struct bft_sent *sent = &now->sent[i];
		uint64_t round = sent->round < last ? sent->round : last;
		uint8_t prevote = sent->votes[0][round];
		uint8_t precommit = sent->votes[1][round];
		enum bft_step step = precommit != 0 ? BFT_PRECOMMITTED
				     : prevote != 0 ? BFT_PREVOTED
						    : BFT_PROPOSE;
		if (i == scenario.byzantine)
			get_progress(m, i, 1, last, BFT_PRECOMMITTED, 3, 0);
		else if (i != m->at)
			get_progress(m, i, 1, round, step,
				(prevote == NO_BLOCK) +
					2u * (precommit == NO_BLOCK),
				0);
	}
}

/* choice 0: of the present round; 1: of the next one, too. */
static bool step_progress(struct member *m, int choice)
{
	if (choice == 1 && m->bft.round == scenario.rounds)
		return false;
	get_all_progress(m, m->bft.round + (uint64_t)choice);
	return true;
}

/* choice 0: after learning how far the others are; 1: alone. */
static bool step_timeout(struct member *m, int choice)
{
	uint64_t round = m->bft.round;
	enum bft_step step = m->bft.step;
	if (choice == 0)
		get_all_progress(m, round);
	else if (step == BFT_PROPOSE)
		member_timer(m, m->now); /* the engine may not wait yet */
	if (m->bft.round == round && m->bft.step == step &&
		bft_deadline(&m->bft) != INT64_MAX)
		member_timer(m, bft_deadline(&m->bft));
	return true;
}

/* Get a block that this member misses. */
static bool step_block(struct member *m, int choice)
{
	uint8_t number = (uint8_t)(choice + 1);
	struct hash hash = hash_of(number);
	const struct bft_message body = {.kind = BFT_BODY, .height = 1};
	if (!hash_equal(&m->bft.missing, &hash))
		return false;
	member_receive(m, scenario.byzantine, &body, &number, 1);
	return true;
}

/* Hear from members that have decided, and get the block from the Byzantine
 * node. It first sends the block that `choice` names. */
static bool step_catch_up(struct member *m, int choice)
{
	const struct bft_message blocks = {.kind = BFT_BLOCKS, .height = 1};
	uint8_t number = (uint8_t)(choice + 1), decided = now->decided;

	if (decided == 0)
		return false;

	for (int i = 0; i < 4 && m->final == 0; i++) {
		for (size_t from = 0; from < MEMBERS; from++) {
			bool lies = from == scenario.byzantine;
			if (from != m->at)
				get_progress(m, from, 2, 1, BFT_PROPOSE, 0,
					lies ? number : decided);
		}

		m->bft.peers[scenario.byzantine].asked_height = 1;
		if (m->final == 0)
			member_receive(m, scenario.byzantine, &blocks,
				i == 0 ? &number : &decided, 1);
		while (m->pending_count > 0)
			member_saved(m);
	}

	if (m->final == 0)
		violated("a member that is behind does not catch up");
	return true;
}

/* Ask a member that has decided for its votes in a round. */
static bool step_help(struct member *m, int choice)
{
	if (m->final == 0)
		return false;
	get_all_progress(m, (uint64_t)choice + 1);
	return true;
}

static bool step_disk(struct member *m, int choice)
{
	(void)choice;
	if (m->pending_count > 0)
		member_saved(m);
	else if (m->proof.round > 0)
		member_proved(m);
	else
		return false;
	return true;
}

/* Stop and start again. choice: how much of the writes is on disk, and whether
 * the index shows that the block is final, and has its certificate. */
static bool step_restart(struct member *m, int choice)
{
	size_t kept = (size_t)choice / 6;
	bool half = choice / 3 % 2 != 0;
	int index = choice % 3;
	if (now->crashes == 0 || kept + half > m->pending_count ||
		(index > 0 && m->final == 0) ||
		index < m->disk.final + m->disk.certified)
		return false;
	now->crashes--;
	m->disk.final = index > 0;
	m->disk.certified = index > 1;
	if (m->at == FIRST_PROPOSER)
		m->tag = 2; /* other transactions wait by now */
	member_restart(m, kept, half);
	change_restarted(m);
	member_timer(m, m->now); /* now the ledger has reverted the top */
	return true;
}

struct steps {
	const char *name;
	bool (*take)(struct member *m, int choice);
	int choices;
	bool when_final; /* also for a member that has decided */
};

static const struct steps restarts = {
	"restart", step_restart, 6 * (PENDING_MAX + 1), true};
static const struct steps all_steps[] = {
	{"votes", step_votes, 4 * ROUNDS_MAX + 1},
	{"proposal", step_proposal, 2 * ROUNDS_MAX},
	{"progress", step_progress, 2},
	{"timeout", step_timeout, 2},
	{"block", step_block, 2},
	{"catch_up", step_catch_up, 2},
	{"help", step_help, ROUNDS_MAX + 1, true},
	{"disk", step_disk, 1, true},
};

/* ---- the search ---- */

static void enter(int depth, size_t at);

static void try_steps(int depth, size_t at, const struct steps *steps)
{
	struct member *m = NULL;
	for (int i = 0; i < steps->choices && !is_over(); i++) {
		if (m == NULL)
			m = begin(depth, at);
		now->step.name = steps->name;
		now->step.at = at;
		now->step.choice = i;
		if (!steps->take(m, i))
			continue;
		enter(depth + 1, at);
		m = NULL;
	}
	now = &search->worlds[depth];
}

/* Let the disk finish at once. Only a crash can come before. */
static void finish_writes(int depth, size_t at)
{
	struct member *m = search->worlds[depth].members[at];
	for (int i = 0;
		(m->pending_count > 0 || m->proof.round > 0) && !is_over();
		i++) {
		if (i > 8)
			violated("a member never stops writing");
		try_steps(depth, at, &restarts);
		if (has_bug(VOTES_BEFORE_SAVED) && m->pending_count > 0) {
			struct event saved = {.type = EVENT_SAVED};
			saved.saved.task = m->bft.save_task;
			member_step(m, &saved);
			try_steps(depth, at, &restarts);
		}
		step_disk(m, 0);
	}
}

/* True if this member's next steps make no difference for the others: it has
 * decided, or voted for no block in the last round. */
static bool is_done(const struct bft_world *world, size_t at)
{
	const struct member *m = world->members[at];
	uint8_t last = scenario.rounds;
	bool precommit = m->bft.step == BFT_PRECOMMITTED;
	if (m->final > 0)
		return m->bft.has_proof;
	return m->bft.round > last ||
	       world->sent[at].votes[precommit][last] == NO_BLOCK;
}

static void explore(int depth)
{
	const struct bft_world *world = &search->worlds[depth];
	size_t count = sizeof(all_steps) / sizeof(*all_steps);
	for (size_t at = 0; at < MEMBERS; at++) {
		bool is_final = world->members[at]->final > 0;
		for (size_t i = 0; i < count; i++) {
			if (at != scenario.byzantine &&
				(!is_final || all_steps[i].when_final))
				try_steps(depth, at, &all_steps[i]);
		}
		if (at != scenario.byzantine)
			try_steps(depth, at, &restarts);
	}
}

/* Explore the state after a member's step, unless it was reached before. */
static void enter(int depth, size_t at)
{
	struct bft_world *world = &search->worlds[depth];
	const struct member *m = world->members[at];

	search->steps++;
	if (!scenario.slow_disks)
		finish_writes(depth, at);
	if (!bft_is_consistent(&m->bft) && has_bug(NO_BUG))
		violated("a member's state is inconsistent");
	if (m->final == 0 && m->bft.round > world->sent[at].round)
		world->sent[at].round = (uint8_t)m->bft.round;

	if (is_over())
		return;
	search->decides = search->decides || m->final > 0;
	if (is_done(world, at)) {
		try_steps(depth, at, &restarts);
		return;
	}

	world->digests[at] = digest_member(m);
	if (!explored_add(&search->explored, digest(world)))
		return;

	if (depth > search->deepest)
		search->deepest = depth;
	explore(depth);
}

/* ---- the scenarios ---- */

static void begin_search(void)
{
	search = calloc(1, sizeof(*search));
	CHECK(search != NULL);
	explored_begin(&search->explored,
		scenario.bug == NO_BUG ? STATES_MAX : PLANTED_MAX);

	now = &search->worlds[0];
	now->crashes = scenario.crashes;
	violation = NULL;

	made_count = 1;
	(void)make_block(0, 1);
	(void)make_block(0, 2);

	for (uint8_t i = 0; i < MEMBERS; i++) {
		struct member *m = calloc(1, sizeof(*m));
		CHECK(m != NULL);
		now->members[i] = m;
		m->at = i;
		m->due_to = 1;
		m->now = 1000;
		m->tag = i == FIRST_PROPOSER + 1 ? 2 : 1;
		now->sent[i].round = 1;
		if (i != scenario.byzantine)
			member_start(m);
		now->digests[i] = digest_member(m);
	}
}

static void end_search(void)
{
	for (int i = 0; i < DEPTH_MAX; i++)
		free(search->copies[i]);
	for (int i = 0; i < MEMBERS; i++)
		free(search->worlds[0].members[i]);
	explored_end(&search->explored);
	free(search);
}

/* Print the steps that led to an unexpected violation. */
static void print_steps(void)
{
	for (const struct bft_world *world = search->worlds + 1;
		world <= violated_in; world++)
		print_message("member %zu: %s %d\n", world->step.at,
			world->step.name, world->step.choice);
}

/* Return the violation, or NULL. */
static const char *try_all(const char *name, struct scenario tried)
{
	scenario = tried;
	begin_search();
	clock_t begun = clock();
	enter(0, scenario.byzantine == 0);
	bool exhausted = !explored_is_full(&search->explored);
	if (violation != NULL && scenario.bug == NO_BUG)
		print_steps();
	print_message("%s: %lu states, %lu steps, %d deep, %.1f s%s; %s\n",
		name, search->explored.count, search->steps, search->deepest,
		(double)(clock() - begun) / CLOCKS_PER_SEC,
		exhausted ? "" : " (stopped there)",
		violation != NULL ? violation : "nothing is wrong");
	assert_true(exhausted || IS_SLOW || scenario.bug != NO_BUG);
	assert_true(search->decides || scenario.bug != NO_BUG);
	end_search();
	return violation;
}

static void expect_clean(const char *name, struct scenario tried)
{
	assert_null(try_all(name, tried));
}

TEST(two_rounds)
{
	expect_clean("the Byzantine node proposes first",
		(struct scenario){.byzantine = 2, .rounds = 2});
	expect_clean("the Byzantine node proposes next",
		(struct scenario){.byzantine = 3, .rounds = 2});
	expect_clean("the Byzantine node does not propose",
		(struct scenario){.byzantine = 0, .rounds = 2});
}

TEST(a_restart)
{
	expect_clean("a restart",
		(struct scenario){.byzantine = 0, .rounds = 2, .crashes = 1});
}

/* A block that a Byzantine node proposes next may come while another one is
 * written. */
TEST(slow_disks)
{
	expect_clean("slow disks",
		(struct scenario){
			.byzantine = 3, .rounds = 2, .slow_disks = true});
}

/* These scenarios take a minute. run/test.sh long runs them. */
TEST_APART(large) /* test: manual */
{
	expect_clean("a restart, the Byzantine node proposes first",
		(struct scenario){.byzantine = 2, .rounds = 2, .crashes = 1});
	expect_clean("a restart, the Byzantine node proposes next",
		(struct scenario){.byzantine = 3, .rounds = 2, .crashes = 1});
	expect_clean("slow disks, the Byzantine node proposes first",
		(struct scenario){
			.byzantine = 2, .rounds = 2, .slow_disks = true});
	expect_clean("slow disks, the Byzantine node does not propose",
		(struct scenario){
			.byzantine = 0, .rounds = 2, .slow_disks = true});
	expect_clean("three rounds, the Byzantine node proposes first",
		(struct scenario){.byzantine = 2, .rounds = 3});
	expect_clean("two restarts",
		(struct scenario){.byzantine = 0, .rounds = 2, .crashes = 2});
}

static void expect_bug(
	const char *name, enum bft_bug bug, uint8_t rounds, uint8_t crashes)
{
	struct scenario tried = {.byzantine = 2,
		.rounds = rounds,
		.crashes = crashes,
		.bug = bug};
	assert_non_null(try_all(name, tried));
}

TEST_APART(planted) /* test: ci */
{
	expect_bug("an older quorum unlocks", OLD_QUORUM_UNLOCKS, 3, 0);
	expect_bug("a new block unlocks", NEW_BLOCK_UNLOCKS, 2, 0);
	expect_bug("a member locks alone", LOCKS_ALONE, 2, 0);
	expect_bug("a vote counts twice", VOTE_COUNTS_TWICE, 2, 0);
	expect_bug("an outsider's vote counts", OUTSIDER_COUNTS, 2, 0);
	expect_bug("rounds add up", ROUNDS_ADD_UP, 2, 0);
	expect_bug("two votes are enough", QUORUM_TOO_SMALL, 2, 0);
	expect_bug("votes before the write ends", VOTES_BEFORE_SAVED, 2, 1);
	expect_bug("a restart unlocks", RESTART_UNLOCKS, 2, 1);
	expect_bug("a restart votes again", RESTART_VOTES_AGAIN, 2, 1);
}
