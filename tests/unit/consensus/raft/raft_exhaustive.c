/* tests/unit/consensus/raft/raft_exhaustive.c -- every possible run of a very
 * small cluster.
 *
 * Three nodes have a few elections, at most two blocks and at most two crashes.
 * The test tries every order of delivery, every moment at which a disk write
 * ends, and every point at which a node crashes and loses what was not durable.
 * A lost message is one that is never delivered, so losses are covered. After
 * every step, net/net.h checks the invariants. Nothing is random. Followers
 * acknowledge to each other only if a quorum is three, so that takes four
 * nodes.
 *
 * A state that was reached before is not explored again. A digest of all that
 * can make a difference identifies a state. The digest has no times: an
 * election timeout may come at any moment, and no lease prevents it. (Leases
 * only avoid needless elections; safety must not depend on clocks.)
 */
/* test: all optimised busy seconds=100 */
/* test: guards=shared/consensus,tests/support/net */
#include "unit/unit.h"

#include <string.h>
#include <time.h>

#include "support/net/net.h"
#include "unit/fixtures/explored.h"

/* With a sanitizer, which is ten times slower, the test explores only the first
 * states of each scenario, but enough to find the deliberate faults. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
enum { IS_SLOW = 1, STATES_MAX = 20000, PLANTED_MAX = 1 << 18 };
#else
enum { IS_SLOW = 0, STATES_MAX = 1 << 24, PLANTED_MAX = 1 << 23 };
#endif
enum { DEPTH_MAX = 160 };

/* The maximum number of each kind of event in a run, and options. */
struct budget {
	uint8_t elections;
	uint8_t entries;
	uint8_t crashes;
	uint8_t heartbeats;
	uint8_t doubles;
	uint8_t losses;  /* losses of a whole disk */
	uint8_t returns; /* announcements of nodes that lost their disk */
	bool slow_disks; /* a disk write can end later, not only at once */
	bool empties;    /* appends without blocks are delivered, not dropped */
	bool distant;    /* there are four nodes, far apart */
	bool late;       /* a leader adds its first block later, if at all */
};

struct exploration {
	struct net *nets[DEPTH_MAX];
	struct explored explored;
	uint64_t steps;
	int deepest;
	const char *violation;
};

/* ---- digests that identify a state ---- */

/* Two states are the same if only the names of the nodes differ. So compute a
 * digest for each renaming, and take the least one. A fourth node keeps its
 * name. */
enum { NODES = 3, NODES_MAX = 4, NAMINGS = 6 };

static const uint8_t namings[NAMINGS][NODES_MAX] = {{0, 1, 2, 3}, {0, 2, 1, 3},
	{1, 0, 2, 3}, {1, 2, 0, 3}, {2, 0, 1, 3}, {2, 1, 0, 3}};

static uint64_t mix_key(
	uint64_t sum, const uint8_t *names, bool is, const struct key *key)
{
	return mix(sum, is ? names[key->bytes[0] - 'A'] + 1u : 0);
}

static uint64_t mix_blocks(uint64_t sum, const uint32_t *blocks, size_t count)
{
	sum = mix(sum, count);
	for (size_t i = 0; i < count; i++)
		sum = mix(sum, blocks[i]);
	return sum;
}

static uint64_t mix_peer(
	uint64_t sum, const struct raft *r, const struct raft_peer *peer)
{
	if (r->role == ENGINE_FOLLOWER)
		return mix(sum, peer->match);
	sum = mix(sum, (uint64_t)peer->must_recover << 16 |
			       (uint64_t)peer->voted << 8 | peer->waiting);
	if (r->role != ENGINE_LEADER)
		return sum;
	sum = mix(
		sum, peer->sent_durable << 8 | peer->counts << 4 | peer->state);
	sum = mix(sum, peer->match << 32 | peer->next);
	sum = mix(sum, peer->sent_commit << 32 | peer->inflight_count);
	return mix(sum, peer->round << 32 | peer->match_round);
}

static uint64_t mix_peers(
	uint64_t sum, const uint8_t *names, const struct raft *r)
{
	for (uint8_t name = 0; name <= r->peer_count; name++) {
		for (size_t i = 0; i < r->peer_count; i++) {
			const struct raft_peer *peer = &r->peers[i];
			if (names[peer->key.bytes[0] - 'A'] == name)
				sum = mix_peer(sum, r, peer);
		}
	}
	return sum;
}

static uint64_t mix_engine(
	uint64_t sum, const uint8_t *names, const struct raft *r)
{
	sum = mix(sum, r->term << 8 | r->role);
	sum = mix_key(sum, names, r->has_vote, &r->vote);
	sum = mix_key(sum, names, r->has_leader, &r->leader);
	sum = mix(sum, (uint64_t)r->must_recover << 1 |
			       (r->record_task > r->saved_task));
	sum = mix(sum, r->durable << 32 | r->commit);
	sum = mix(sum, (uint64_t)r->pre_vote << 3 |
			       (uint64_t)r->votes_requested << 2 |
			       (uint64_t)r->vote_due << 1 | r->reply_due);

	if (r->role == ENGINE_FOLLOWER) {
		sum = mix(sum, r->leader_match << 32 | r->acked);
		sum = mix(sum, r->reply_round << 1 | r->is_distant);
		if (r->reply_due)
			sum = mix(sum, r->reply_height << 32 |
					       r->reply_term << 1 |
					       r->reply_reject);
	}

	if (r->role == ENGINE_LEADER)
		sum = mix(sum, r->term_start << 32 | r->round);
	return mix_peers(sum, names, r);
}

/* Add the engine's record to the digest: the term, whether the node has voted,
 * and for which key. */
static uint64_t mix_record(
	uint64_t sum, const uint8_t *names, const uint8_t *record, size_t size)
{
	if (size == 0)
		return mix(sum, 0);
	struct key vote;
	memcpy(vote.bytes, record + 9, KEY_SIZE);
	sum = mix(sum, record[7] + 1u);
	return mix_key(sum, names, record[8] == 1, &vote);
}

static uint64_t mix_node(
	uint64_t sum, const uint8_t *names, const struct net_node *node)
{
	sum = mix_engine(sum, names, node->engine);
	sum = mix_blocks(sum, node->chain.blocks, node->chain.count);
	sum = mix_blocks(sum, node->disk.blocks, node->disk.count);
	sum = mix_record(sum, names, node->record, node->record_size);
	sum = mix(sum, node->save_count << 8 | node->reported_count);
	sum = mix(sum, node->return_payload);
	for (size_t i = 0; i < node->save_count; i++) {
		const struct net_save *save = &node->saves[i];
		sum = mix_record(sum, names, save->record, save->record_size);
		sum = mix(sum, save->first_height);
		sum = mix_blocks(sum, save->blocks, save->count);
	}
	return sum;
}

static uint64_t digest_nodes(const struct net *net, const uint8_t *names)
{
	uint64_t sum = 1;
	for (uint8_t name = 0; name < net->node_count; name++) {
		for (size_t i = 0; i < net->node_count; i++) {
			if (names[i] == name)
				sum = mix_node(sum, names, &net->nodes[i]);
		}
	}
	for (uint64_t term = 1; term < 8; term++) {
		uint8_t leader = net->leaders[term];
		sum = mix(sum, leader == 0 ? 0 : names[leader - 1] + 1u);
	}
	return mix_blocks(sum, net->final.blocks, net->final.count);
}

static uint64_t digest(const struct net *net, const struct budget *budget)
{
	uint64_t contents[NET_MESSAGES_MAX];

	for (size_t i = 0; i < net->message_count; i++) {
		const struct net_message *message = &net->messages[i];
		uint64_t one = message->size;
		for (size_t b = 0; b < message->size; b++)
			one = mix(one, message->bytes[b]);
		contents[i] = mix_blocks(one, message->blocks, message->count);
	}

	uint64_t least = UINT64_MAX;
	for (size_t n = 0; n < NAMINGS; n++) {
		const uint8_t *names = namings[n];
		uint64_t sum = digest_nodes(net, names);
		uint64_t bag = 0; /* a sum, as the messages have no order */
		for (size_t i = 0; i < net->message_count; i++) {
			const struct net_message *message = &net->messages[i];
			bag += mix(contents[i],
				names[message->from] * 4u + names[message->to]);
		}
		sum = mix(sum, bag);
		if (sum < least)
			least = sum;
	}

	least = mix(least, (uint64_t)budget->elections << 32 |
				   (uint64_t)budget->entries << 24 |
				   (uint64_t)budget->crashes << 16 |
				   (uint64_t)budget->heartbeats << 8 |
				   budget->doubles);
	return mix(least, (uint64_t)budget->losses << 8 | budget->returns);
}

/* ---- steps from one state to the next ---- */

static bool is_one_of(
	const struct net_message *message, uint64_t kind_a, uint64_t kind_b)
{
	struct raft_message decoded;
	enum err err = raft_message_decode(
		&decoded, view_of(message->bytes, message->size));
	assert_int_equal(err, ERR_OK);
	return decoded.kind == kind_a || decoded.kind == kind_b;
}

/* Drop all appends without blocks. */
static void drop_empties(struct net *net)
{
	size_t kept = 0;
	for (size_t i = 0; i < net->message_count; i++) {
		const struct net_message *message = &net->messages[i];
		if (message->count > 0 ||
			!is_one_of(message, RAFT_APPEND, RAFT_APPEND))
			net->messages[kept++] = net->messages[i];
	}
	net->message_count = kept;
}

/* Keep one of several equal messages: delivering it twice has the same
 * effect. */
static void drop_doubles(struct net *net)
{
	for (size_t i = 0; i < net->message_count; i++) {
		struct net_message *a = &net->messages[i];
		for (size_t j = i + 1; j < net->message_count; j++) {
			const struct net_message *b = &net->messages[j];
			if (a->from != b->from || a->to != b->to ||
				a->size != b->size ||
				memcmp(a->bytes, b->bytes, a->size) != 0 ||
				a->count != b->count)
				continue;
			net->message_count--;
			memmove(&net->messages[j], &net->messages[j + 1],
				(net->message_count - j) * sizeof(*b));
			j--;
		}
	}
}

/* End all leases, so that each node accepts a new candidate at once. */
static void end_leases(struct net *net)
{
	for (size_t i = 0; i < net->node_count; i++)
		net->nodes[i].engine->received_at = -net->election_ms * 1000;
}

/* Deliver all pre-vote requests. Of the answers, deliver only the rejections if
 * `reject` is set, or else only the votes. */
static void deliver_pre_votes(struct net *net, bool reject)
{
	for (size_t i = 0; i < net->message_count;) {
		const struct net_message *message = &net->messages[i];
		struct raft_message decoded;
		enum err err = raft_message_decode(
			&decoded, view_of(message->bytes, message->size));
		assert_int_equal(err, ERR_OK);
		bool rejects = (decoded.flags & RAFT_REJECT) != 0;
		if (decoded.kind == RAFT_PRE_VOTE ||
			(decoded.kind == RAFT_PRE_VOTE_REPLY &&
				rejects == reject)) {
			end_leases(net);
			net_deliver_at(net, i, false);
			i = 0;
		} else {
			i++;
		}
	}
}

/* Let a node's election timeout pass, and deliver its pre-votes at once, since
 * no node stores them. If the answers only raise the node's term, it tries
 * again. Return true if the node wins the pre-vote. */
static bool time_out(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	const struct raft *r = node->engine;
	for (uint64_t term = r->term;; term = r->term) {
		node->skew = r->election_at - net->now;
		node->timer_at = r->election_at;
		net_timer(net, at);
		deliver_pre_votes(net, false);
		bool won = r->role == ENGINE_CANDIDATE && !r->pre_vote;
		deliver_pre_votes(net, true);
		if (won || r->term == term)
			return won;
	}
}

static void explore(
	struct exploration *search, int depth, const struct budget *budget);

static bool is_over(const struct exploration *search)
{
	return search->violation != NULL || explored_is_full(&search->explored);
}

/* Explore the state after a step, unless it was reached before. */
static void enter(
	struct exploration *search, int depth, const struct budget *budget)
{
	struct net *net = search->nets[depth];
	if (is_over(search))
		return;
	search->steps++;
	if (!budget->empties)
		drop_empties(net);
	drop_doubles(net);
	if (net->violation != NULL) {
		search->violation = net->violation;
		return;
	}
	if (!explored_add(&search->explored, digest(net, budget)))
		return;
	if (depth > search->deepest)
		search->deepest = depth;
	explore(search, depth, budget);
}

static struct net *next(struct exploration *search, int depth)
{
	assert_true(depth + 1 < DEPTH_MAX);
	if (search->nets[depth + 1] == NULL)
		search->nets[depth + 1] = calloc(1, sizeof(struct net));
	assert_non_null(search->nets[depth + 1]);
	net_copy(search->nets[depth + 1], search->nets[depth]);
	end_leases(search->nets[depth + 1]);
	return search->nets[depth + 1];
}

/* If a message changes nothing (a late answer, a block that the node has),
 * deliver it at once, as the moment does not matter. Return false if there is
 * no such message. */
static bool deliver_idle(
	struct exploration *search, int depth, const struct budget *budget)
{
	const struct net *now = search->nets[depth];
	uint64_t sum = digest_nodes(now, namings[0]);
	for (size_t i = 0; i < now->message_count; i++) {
		uint8_t to = now->messages[i].to;
		struct net *net = next(search, depth);
		net_deliver_at(net, i, false);
		if (!budget->empties)
			drop_empties(net);
		if (net->message_count < now->message_count &&
			net->nodes[to].save_count ==
				now->nodes[to].save_count &&
			net->violation == NULL &&
			digest_nodes(net, namings[0]) == sum) {
			enter(search, depth + 1, budget);
			return true;
		}
	}
	return false;
}

static void deliver_each(
	struct exploration *search, int depth, const struct budget *budget)
{
	const struct net *now = search->nets[depth];
	for (size_t i = 0; i < now->message_count && !is_over(search); i++) {
		net_deliver_at(next(search, depth), i, false);
		enter(search, depth + 1, budget);
		if (budget->doubles == 0 || is_over(search))
			continue;
		struct budget left = *budget;
		left.doubles--;
		net_deliver_at(next(search, depth), i, true);
		enter(search, depth + 1, &left);
	}
}

static void crash_each(struct exploration *search, int depth, size_t at,
	const struct budget *budget)
{
	struct budget left = *budget;
	if (left.crashes == 0)
		return;
	left.crashes--;
	size_t under_way = search->nets[depth]->nodes[at].save_count;
	for (size_t kept = 0; kept <= under_way && !is_over(search); kept++) {
		struct net *net = next(search, depth);
		net_crash(net, at, kept);
		net_start(net, at);
		enter(search, depth + 1, &left);
	}
}

/* Lose a disk, once in a run: with two of three lost, no quorum is left. */
static void lose_each(struct exploration *search, int depth, size_t at,
	const struct budget *budget)
{
	struct budget left = *budget;
	if (left.losses == 0)
		return;
	left.losses--;
	net_lose(next(search, depth), at);
	enter(search, depth + 1, &left);
}

static void return_each(struct exploration *search, int depth, size_t leader,
	const struct budget *budget)
{
	size_t count = search->nets[depth]->node_count;
	struct budget left = *budget;
	if (left.returns == 0)
		return;
	left.returns--;
	for (size_t at = 0; at < count && !is_over(search); at++) {
		if (net_propose_return(next(search, depth), leader, at))
			enter(search, depth + 1, &left);
	}
}

static void act_each(struct exploration *search, int depth, size_t at,
	const struct budget *budget)
{
	const struct net_node *node = &search->nets[depth]->nodes[at];
	bool leads = node->engine->role == ENGINE_LEADER;
	struct budget left = *budget;

	if (node->save_count > node->reported_count) {
		net_saved(next(search, depth), at, node->reported_count + 1);
		enter(search, depth + 1, budget);
	}

	if (!leads && budget->elections > 0 && !is_over(search)) {
		left.elections--;
		if (time_out(next(search, depth), at))
			enter(search, depth + 1, &left);
		left = *budget;
	}

	if (leads && budget->entries > 0 && !is_over(search)) {
		left.entries--;
		if (net_propose(next(search, depth), at))
			enter(search, depth + 1, &left);
		left = *budget;
	}

	if (leads && !is_over(search))
		return_each(search, depth, at, budget);
	if (leads && budget->heartbeats > 0 && !is_over(search)) {
		left.heartbeats--;
		net_timer(next(search, depth), at);
		enter(search, depth + 1, &left);
	}
}

static void explore(
	struct exploration *search, int depth, const struct budget *budget)
{
	size_t count = search->nets[depth]->node_count;

	for (size_t at = 0; at < count && !budget->slow_disks; at++) {
		const struct net_node *node = &search->nets[depth]->nodes[at];
		if (node->save_count == node->reported_count)
			continue;
		/* With fast disks, only a crash can come before a disk write
		 * ends. */
		net_saved(next(search, depth), at, node->reported_count + 1);
		enter(search, depth + 1, budget);
		crash_each(search, depth, at, budget);
		return;
	}

	if (deliver_idle(search, depth, budget))
		return;
	deliver_each(search, depth, budget);

	for (size_t at = 0; at < count && !is_over(search); at++)
		act_each(search, depth, at, budget);
	for (size_t at = 0; at < count && !is_over(search); at++)
		crash_each(search, depth, at, budget);
	for (size_t at = 0; at < count && !is_over(search); at++)
		lose_each(search, depth, at, budget);
}

/* ---- the scenarios to explore ---- */

struct result {
	const char *violation;
	bool exhausted;
};

/* Begin as figure 8 of RAFT does: the first node has a block of term 1, the
 * third one of term 2, and neither is committed. */
static void set_old_terms(struct net *net)
{
	net_disk_put(net, 0, 1, 1);
	net_disk_put(net, 2, 2, 1);
	for (size_t i = 0; i < NODES; i++)
		net_disk_record(net, i, 2);
}

static struct result try_all(const char *name, const struct budget *budget,
	bool old_terms, enum net_bug fault)
{
	struct exploration *search = calloc(1, sizeof(*search));
	assert_non_null(search);
	search->nets[0] = calloc(1, sizeof(struct net));
	assert_non_null(search->nets[0]);
	explored_begin(&search->explored,
		fault == NET_NO_BUG ? STATES_MAX : PLANTED_MAX);

	struct net *net = search->nets[0];
	net_init(net, budget->distant ? NODES_MAX : NODES, 0, 0);
	net->is_distant = net->checks_commit = budget->distant;
	net->saves_at_once = false;
	net->bug = fault;
	net->only_global = fault != NET_NO_BUG;
	net->proposes_own = !budget->late;
	if (old_terms)
		set_old_terms(net);
	net_start_all(net);
	if (budget->distant) /* that election would multiply the states */
		net_elect(net, NODES_MAX - 1);

	clock_t begun = clock();
	enter(search, 0, budget);
	struct result result = {
		search->violation, !explored_is_full(&search->explored)};

	print_message("%s: %lu states, %lu steps, %d deep, %.1f s%s; %s\n",
		name, search->explored.count, search->steps, search->deepest,
		(double)(clock() - begun) / CLOCKS_PER_SEC,
		result.exhausted ? "" : " (stopped there)",
		result.violation != NULL ? result.violation
					 : "nothing is wrong");

	for (int i = 0; i < DEPTH_MAX && search->nets[i] != NULL; i++) {
		net_free(search->nets[i]);
		free(search->nets[i]);
	}
	explored_end(&search->explored);
	free(search);
	return result;
}

static void expect_clean(const char *name, struct budget budget, bool old_terms)
{
	struct result result = try_all(name, &budget, old_terms, NET_NO_BUG);
	assert_null(result.violation);
	assert_true(result.exhausted || IS_SLOW);
}

TEST(failover)
{
	expect_clean("two elections, two entries",
		(struct budget){.elections = 2, .entries = 2}, false);
	expect_clean("three elections", (struct budget){.elections = 3}, false);
}

TEST(crash)
{
	expect_clean("a crash, slow disks, two elections, an entry",
		(struct budget){.elections = 2,
			.entries = 1,
			.crashes = 1,
			.slow_disks = true},
		false);
	expect_clean("two crashes, two elections",
		(struct budget){.elections = 2, .crashes = 2}, false);
}

TEST(doubles_and_heartbeats)
{
	expect_clean("a message comes twice, a crash, two elections",
		(struct budget){.elections = 2, .crashes = 1, .doubles = 1},
		false);
	expect_clean("appends without blocks, two elections",
		(struct budget){.elections = 2, .empties = true}, false);
}

TEST(a_lost_disk)
{
	expect_clean("a lost disk, two elections",
		(struct budget){.elections = 2, .losses = 1, .returns = 1},
		false);
	expect_clean("a lost disk, three elections",
		(struct budget){.elections = 3, .losses = 1, .returns = 1},
		false);
}

TEST(figure_8)
{
	expect_clean("figure 8, an entry",
		(struct budget){.elections = 2, .entries = 1}, true);
	expect_clean("figure 8, own blocks late",
		(struct budget){.elections = 2,
			.entries = 1,
			.empties = true,
			.late = true},
		true);
}

TEST(distant_nodes)
{
	expect_clean("distant, a crash, slow disks, an entry",
		(struct budget){.entries = 1,
			.crashes = 1,
			.slow_disks = true,
			.distant = true},
		false);
	expect_clean("distant, an election, an entry",
		(struct budget){.elections = 1, .entries = 1, .distant = true},
		false);
}

/* The largest scenarios take longer than all others together. run/test.sh long
 * runs them. */
TEST_APART(large) /* test: manual */
{
	expect_clean("a crash, slow disks, two entries",
		(struct budget){.elections = 1,
			.entries = 2,
			.crashes = 1,
			.slow_disks = true},
		false);
	expect_clean("a lost disk, two elections, an entry",
		(struct budget){.elections = 2,
			.entries = 1,
			.losses = 1,
			.returns = 1},
		false);
	expect_clean("a crash, two elections, two entries",
		(struct budget){.elections = 2, .entries = 2, .crashes = 1},
		false);
	expect_clean("distant, slow disks, an election, an entry",
		(struct budget){.elections = 1,
			.entries = 1,
			.slow_disks = true,
			.distant = true},
		false);
	expect_clean("distant, appends without blocks, an entry",
		(struct budget){.entries = 1, .empties = true, .distant = true},
		false);
}

/* Expect that the exploration finds this deliberate fault. */
static void expect_bug(const char *name, struct budget budget, bool old_terms,
	enum net_bug fault)
{
	assert_non_null(try_all(name, &budget, old_terms, fault).violation);
}

TEST_APART(planted) /* test: ci */
{
	struct budget two = {.elections = 2, .entries = 1};
	struct budget crash = {
		.elections = 2, .crashes = 1, .slow_disks = true};
	expect_bug("a disk that lies", crash, false, NET_DISK_LIES);
	expect_bug(
		"a record that is not written", crash, false, NET_RECORD_LOST);
	expect_bug("a whole log acknowledged", two, false, NET_WHOLE_LOG_ACKED);
	struct budget late = two;
	late.empties = late.late = true;
	expect_bug("older terms committed by counting", late, true,
		NET_OLD_TERMS_COUNT);
	expect_bug("a vote given twice", two, false, NET_VOTES_TWICE);
	struct budget loss = {.elections = 2, .losses = 1, .returns = 1};
	expect_bug("a loss that nobody knows", loss, false, NET_LOSS_UNKNOWN);
	expect_bug("copies counted", loss, false, NET_COPIES_COUNT);
	expect_bug(
		"a return before it is final", loss, false, NET_RETURNS_EARLY);
	struct budget distant = {
		.entries = 1, .slow_disks = true, .distant = true};
	expect_bug("the leader's disk assumed", distant, false,
		NET_LEADER_ASSUMED);
}
