/* tests/unit/consensus/raft/raft_leader.c -- how a leader replicates blocks,
 * counts acknowledgements and hands over leadership. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 0, 0);
}

AROUND_EACH(setup, teardown);

/* ---- the order of the engine's effects ---- */

enum { EFFECTS_SEEN_MAX = 64 };

struct observed_step {
	size_t count;
	enum effect_type types[EFFECTS_SEEN_MAX];
	enum event_type event;
	size_t node;
};

static void observe(void *context, struct net *of, size_t node,
	const struct event *event, const struct effects *effects)
{
	struct observed_step *observed = context;
	(void)of;
	if (event->type != observed->event || node != observed->node)
		return;
	observed->count = effects->count;
	for (size_t i = 0; i < effects->count; i++)
		observed->types[i] = effects->items[i].type;
}

TEST(sends_stand_before_the_save)
{
	struct observed_step observed = {.event = EVENT_JOB_DONE, .node = A};
	start_led_by_a();
	net.watch = observe;
	net.watch_context = &observed;
	net.saves_at_once = false;
	assert_true(net_propose(&net, A));
	const enum effect_type expected[] = {
		EFFECT_SEND, EFFECT_SEND, EFFECT_SAVE, EFFECT_PROPOSE};
	assert_int_equal(observed.count, 4);
	assert_memory_equal(observed.types, expected, sizeof(expected));
	net_saved_all(&net, A);
}

TEST(a_leader_builds_its_own_block_at_once)
{
	net.proposes_own = false;
	start_led_by_a();
	const struct effect *wanted = &net.nodes[A].wanted;
	assert_int_equal(wanted->type, EFFECT_PROPOSE);
	assert_int_equal(wanted->job.height, 1);
	assert_true(wanted->job.empty);
	assert_false(wanted->job.member_free);
	struct raft_field field;
	assert_int_equal(
		raft_field_decode(&field,
			view_of(wanted->job.field, wanted->job.field_size)),
		ERR_OK);
	assert_int_equal(field.term, 1);
	add_block(A);
	assert_int_equal(wanted->job.height, 2);
	assert_false(wanted->job.empty);
	assert_true(wanted->job.member_free);
}

/* ---- counting acknowledgements ---- */

TEST(a_leader_counts_its_own_disk_like_others)
{
	start_led_by_a();
	net.saves_at_once = false;

	assert_true(net_propose(&net, A));
	assert_true(net_deliver(&net, A, B));
	net_saved_all(&net, B);
	assert_true(net_deliver(&net, B, A));
	/* Only one of three disks has the block, so it is not committed. */
	assert_int_equal(engine(A)->commit, 1);

	assert_true(net_deliver(&net, A, C));
	net_saved_all(&net, C);
	assert_true(net_deliver(&net, C, A));
	/* A majority without the leader has the block. It is committed, but the
	 * leader makes it final only when its own disk has it. */
	assert_int_equal(engine(A)->commit, 2);
	assert_int_equal(net.nodes[A].final, 1);

	net_saved_all(&net, A);
	assert_int_equal(net.nodes[A].final, 2);
	net_settle(&net);
	assert_int_equal(net.nodes[B].final, 2);
}

TEST(followers_know_what_is_final_at_once)
{
	start_led_by_a();
	time_ms begun = net.now;
	add_block(A);
	assert_int_equal(net.now, begun); /* no time passed: no heartbeat */
	assert_int_equal(net.nodes[B].final, 2);
	assert_int_equal(net.nodes[C].final, 2);
}

/* RAFT figure 8 (a), (b): of five servers, S1 and S2 have a block of term 2, S5
 * one of term 3. */
static void prepare_figure_8(void)
{
	renew(5, 0, 0);
	const char *logs[] = {"12", "12", "1", "1", "13"};
	for (size_t i = A; i <= E; i++) {
		net_disk_write(&net, i, logs[i]);
		net_disk_record(&net, i, 3);
	}
}

/* RAFT §5.4.2, figure 8 (c) and (d): the leader of (c) must not commit the
 * block of term 2, though a majority has it. */
TEST(figure_8)
{
	prepare_figure_8();
	net.proposes_own = false;
	for (size_t i = A; i <= D; i++)
		net_start(&net, i);

	/* RAFT figure 8 (c): S1 leads in term 4, sends block 2 to S3 and S4. */
	net_elect(&net, A);
	net_run(&net, 500);
	assert_int_equal(engine(A)->term, 4);
	assert_log(C, "12");
	/* Four of five servers have the block of term 2. It is not final. */
	assert_int_equal(engine(A)->commit, 0);
	assert_int_equal(net.nodes[A].final, 0);

	/* RAFT figure 8 (d): S2 and S3 elect S5, whose last term is later. */
	for (size_t i = A; i <= D; i++)
		net_crash(&net, i, 0);
	net_drop_all(&net);
	net_start(&net, E);
	net_start(&net, B);
	net_start(&net, C);
	net.proposes_own = true;

	net_elect(&net, E);
	net_run(&net, 500);
	assert_log(B, "135");
	assert_log(C, "135");
	assert_int_equal(net.nodes[B].final, 3);
}

/* RAFT figure 8 (e): a leader's new block makes all earlier ones final. */
TEST(figure_8_e)
{
	prepare_figure_8();
	for (size_t i = A; i <= C; i++)
		net_start(&net, i);
	net_elect(&net, A);
	assert_log(C, "124");
	assert_int_equal(net.nodes[A].final, 3);
	net_crash(&net, A, 0);
	net_start(&net, E);
	net_start(&net, D);
	net_run(&net, 10000);
	assert_true(leads(B) || leads(C));
	assert_log(E, net_terms(&net, B, (char[256]){0}));
}

/* ---- limits of replication ---- */

TEST(uncommitted_blocks_are_bounded)
{
	start_led_by_a();
	net_cut(&net, A, true);
	for (int i = 0; i < RAFT_WINDOW; i++)
		assert_true(net_propose(&net, A));
	assert_false(net_propose(&net, A)); /* too many unacknowledged blocks */
	net_cut(&net, A, false);
	net_run(&net, 300);
	assert_int_equal(net.nodes[A].final, 1 + RAFT_WINDOW);
	assert_true(net_propose(&net, A));
}

/* Let A lead with B's vote, and start C, which is behind. `term`: the last term
 * in the logs of A and B. */
static void start_c_late(uint64_t term)
{
	for (size_t i = A; i <= C; i++)
		net_disk_record(&net, i, term);
	net_start(&net, A);
	net_start(&net, B);
	net_elect(&net, A);
	net_start(&net, C);
	net_timer(&net, A);
}

/* Let C catch up. Check how many blocks A sends in a message, and how many
 * messages before C answers. */
static void catch_up(uint32_t block_size, size_t per_message)
{
	net_init(&net, 3, 0, 0);
	net.block_size = block_size;
	net_disk_put(&net, A, 1, 600);
	net_disk_put(&net, B, 1, 600);
	start_c_late(1);

	while (net_deliver(&net, A, B) || net_deliver(&net, B, A))
		;

	size_t most = 0;
	for (int i = 0; i < 10000 && net.message_count > 0; i++) {
		for (size_t m = 0; m < net.message_count; m++) {
			const struct net_message *message = &net.messages[m];
			if (message->count > most)
				most = message->count;
			assert_true(message->count * block_size <=
				    ENGINE_ATTACH_BYTES_MAX);
		}
		assert_true(net_count(&net, A, C, RAFT_APPEND) <=
			    RAFT_INFLIGHT_MAX + 2);
		net_deliver_at(&net, 0, false);
	}

	assert_int_equal(most, per_message);
	assert_int_equal(net.nodes[C].final, 601);
	teardown();
}

TEST(catching_up)
{
	net_free(&net);
	catch_up(100, 16);
	catch_up(10000, 6);
	catch_up(40000, 1);
	net_init(&net, 1, 0, 0);
}

/* Very old blocks are sent one by one, as their sizes are not stored. */
TEST(old_blocks_go_one_by_one)
{
	renew(3, 0, 0);
	for (uint64_t term = 1; term <= 5; term++) {
		net_disk_put(&net, A, term, 1000);
		net_disk_put(&net, B, term, 1000);
	}
	start_c_late(5);
	uint64_t rounds = 0;
	while (net.message_count > 0 && ++rounds < 100000) {
		const struct net_message *message = &net.messages[0];
		if (message->count > 1)
			assert_true(message->first_height > 5001 - 4096);
		net_deliver_at(&net, 0, false);
	}
	assert_int_equal(net.nodes[C].final, 5001);
}

/* The leader no longer has the terms of its oldest blocks, so the follower
 * compares the parent hash of the first block that it receives. */
TEST(compacted_terms)
{
	renew(3, 0, 0);
	for (uint64_t term = 1; term <= 400; term++) {
		net_disk_put(&net, A, term, 15);
		net_disk_put(&net, B, term, 15);
	}
	net_disk_put(&net, C, 1, 15);
	net_disk_put(&net, C, 2, 3);
	start_c_late(400);
	uint64_t term;
	assert_false(entries_term(&engine(A)->entries, 18, &term));
	net_run(&net, 1000);
	assert_int_equal(net.nodes[C].final, 6001);
}

/* RAFT §5.3: a leader backs off by one term per message, not by one block. */
TEST(back_off_is_a_term_at_a_time)
{
	renew(3, 0, 0);
	net_disk_put(&net, A, 1, 100);
	net_disk_put(&net, B, 1, 100);
	net_disk_put(&net, C, 1, 50);
	net_disk_put(&net, A, 4, 300);
	net_disk_put(&net, B, 4, 300);
	net_disk_put(&net, C, 2, 150);
	net_disk_put(&net, C, 3, 150);

	start_c_late(4);
	size_t rejections = 0;
	while (net.message_count > 0) {
		struct raft_message reply;
		const struct net_message *message = &net.messages[0];
		assert_int_equal(
			raft_message_decode(
				&reply, view_of(message->bytes, message->size)),
			ERR_OK);
		rejections += reply.kind == RAFT_APPEND_REPLY &&
			      reply.flags == RAFT_REJECT;
		net_deliver_at(&net, 0, false);
	}

	assert_int_equal(net.nodes[C].final, 401);
	assert_in_range(rejections, 1, 3);
}

TEST(what_is_lost_is_sent_again)
{
	start_led_by_a();
	net.saves_at_once = false;

	for (int i = 0; i < 5; i++) {
		assert_true(net_propose(&net, A));
		if (i % 2 == 0)
			net_drop(&net, A, B);
	}

	net_settle(&net);
	assert_int_equal(net.nodes[A].final, 6);
	/* B rejected the blocks after each gap, so A sent the lost ones
	 * again. */
	assert_int_equal(net.nodes[B].final, 6);

	assert_true(net_propose(&net, A));
	/* Only the next heartbeat shows B that it lacks the last block. */
	net_drop(&net, A, B);
	net_drop(&net, A, B);
	net_settle(&net);
	net_drop_all(&net);
	net_run(&net, 250);
	assert_int_equal(net.nodes[B].final, 7);
}

TEST(answers_in_any_order)
{
	start_led_by_a();
	for (int i = 0; i < 8; i++)
		assert_true(net_propose(&net, A));

	/* A sends each block at once, without waiting for answers. */
	while (net_deliver(&net, A, B))
		;
	assert_int_equal(net_count(&net, B, A, RAFT_APPEND_REPLY), 8);

	for (int i = 0; i < 8; i++) {
		/* Deliver the newest answer first. Older ones must not lower
		 * `match`, the height that B has acknowledged. */
		for (size_t at = net.message_count; at > 0; at--) {
			if (net.messages[at - 1].from == B) {
				net_deliver_at(&net, at - 1, false);
				break;
			}
		}
		assert_int_equal(engine(A)->peers[0].match, 9);
	}

	net_run(&net, 300);
	assert_int_equal(net.nodes[C].final, 9);
}

TEST(impossible_answers_are_ignored)
{
	start_led_by_a();
	net_cut(&net, A, true);
	assert_true(net_propose(&net, A));

	const struct {
		uint64_t term, round, height, flags;
	} answers[] = {
		{1, 1, 9, 0},    /* A does not have this block */
		{1, 1000, 2, 0}, /* answers a request that A never sent */
		{0, 1, 2, 0},    /* the term is older */
		{1, 1, 99, RAFT_REJECT},
		{1, 1, 0, RAFT_REJECT},
	};

	for (size_t i = 0; i < 5; i++) {
		struct raft_message message = {.kind = RAFT_APPEND_REPLY,
			.term = answers[i].term,
			.round = answers[i].round,
			.height = answers[i].height,
			.flags = answers[i].flags};
		send_as(B, A, message);
		assert_int_equal(engine(A)->commit, 1);
	}
	assert_true(leads(A));
}

/* After its log was repaired, a follower lacks blocks that it had acknowledged,
 * and gets them again. But a delayed older rejection must be ignored. */
TEST(a_repaired_follower_gets_its_blocks)
{
	start_led_by_a();
	for (int i = 0; i < 9; i++) {
		add_block(A);
	}

	struct raft_message late = {.kind = RAFT_APPEND_REPLY,
		.term = 1,
		.height = 5,
		.hint = 2,
		.hint_term = 1,
		.round = engine(A)->peers[1].match_round,
		.flags = RAFT_REJECT};
	send_as(C, A, late);
	assert_int_equal(engine(A)->peers[1].match, 10);
	assert_int_equal(engine(A)->peers[1].state, PEER_REPLICATE);

	net_crash(&net, C, 0);
	net_log_cut(&net.nodes[C].disk, 4);
	net_start(&net, C);
	net_run(&net, 300);
	assert_int_equal(net.nodes[C].final, 10);
	assert_int_equal(engine(A)->peers[1].match, 10);
}

TEST(a_late_block_is_dropped)
{
	struct observed_step observed = {.event = EVENT_JOB_DONE, .node = A};
	start_led_by_a();
	struct effect wanted = net.nodes[A].wanted;
	net_cut(&net, A, true);
	net_run(&net, 1200); /* A steps down */
	assert_int_equal(net.nodes[A].wanted.type, EFFECT_CANCEL_JOB);
	/* The block that A requested as leader is ready only after A stepped
	 * down. */
	net.nodes[A].wanted = wanted;
	net.watch = observe;
	net.watch_context = &observed;
	assert_true(net_propose(&net, A));
	assert_int_equal(observed.count, 1);
	assert_int_equal(observed.types[0], EFFECT_REVERT);
	assert_log(A, "1");
}

static void deliver_wrong_block(void *argument)
{
	struct engine_block *block = argument;
	struct event event = {.type = EVENT_JOB_DONE, .now = net.now};
	event.job_done.task = net.nodes[A].wanted.job.task;
	event.job_done.block = block;
	effects_clear(&net.effects);
	engine_raft.step(net.nodes[A].engine, &net.effects, &event);
}

TEST(a_block_of_another_parent_aborts)
{
	start_led_by_a();
	struct engine_block block = {0};
	block.ref.header.height = 2;
	block.ref.header.engine = view_text("\x91\x01");
	block.ref.header.parent = net.nodes[A].wanted.job.hash;
	assert_false(unit_aborts(deliver_wrong_block, &block));
	block.ref.header.height = 3;
	assert_true(unit_aborts(deliver_wrong_block, &block));
	block.ref.header.height = 2;
	block.ref.header.engine = view_text("\x91\x02");
	assert_true(unit_aborts(deliver_wrong_block, &block));
	block.ref.header.engine = view_text("\x91\x01");
	block.ref.header.parent.bytes[0] ^= 1;
	assert_true(unit_aborts(deliver_wrong_block, &block));
}

/* ---- leadership transfer (ONGARO §3.10) ---- */

TEST(transfer)
{
	start_led_by_a();
	time_ms begun = net.now;
	net_transfer(&net, A);
	assert_int_equal(net_count(&net, A, 3, RAFT_TIMEOUT_NOW), 1);
	assert_false(net_propose(&net, A)); /* A proposes no more blocks */
	net_settle(&net);
	assert_int_equal(net.now, begun); /* no time passed: no timeout */
	assert_true(leads(B) || leads(C));
	assert_false(leads(A));
	assert_int_equal(engine(A)->term, 2);
	assert_int_equal(net.nodes[A].final, 2);
}

TEST(transfer_waits_until_the_successor_has_all)
{
	start_led_by_a();
	net_cut(&net, C, true);
	assert_true(net_propose(&net, A));
	net_transfer(&net, A);
	assert_int_equal(net_count(&net, A, 3, RAFT_TIMEOUT_NOW), 0);
	net_settle(&net);
	assert_true(leads(B));
	assert_log(B, "112");
}

TEST(the_successor_is_who_lacks_least)
{
	start_led_by_a();
	net_run(&net, 200);
	assert_true(net_propose(&net, A));
	net_drop(&net, A, B);
	exchange(A, C);
	net_transfer(&net, A);
	assert_int_equal(net_count(&net, A, C, RAFT_TIMEOUT_NOW), 1);
	assert_int_equal(net_count(&net, A, B, RAFT_TIMEOUT_NOW), 0);
	net_settle(&net);
	assert_true(leads(C));
}

TEST(transfer_is_bounded_in_time)
{
	start_led_by_a();
	net_transfer(&net, A);
	net_drop_all(&net);
	/* The successor is cut off. A stays leader, with the other follower. */
	size_t to = net_find(&net, &engine(A)->transfer_to);
	net_cut(&net, to, true);
	net_run(&net, 900);
	assert_true(leads(A));
	assert_false(net_propose(&net, A));
	net_run(&net, 200);
	add_block(A);
	assert_int_equal(net.nodes[A].final, 2);
}

TEST(transfer_that_cannot_be)
{
	start_led_by_a();
	net_transfer(&net, B); /* ignored: B does not lead */
	assert_int_equal(net.message_count, 0);
	net_crash(&net, B, 0);
	net_crash(&net, C, 0);
	net.now += 5000;
	net_transfer(&net, A); /* no follower has answered A lately */
	assert_int_equal(net.message_count, 0);
	assert_false(engine(A)->transferring);
}

TEST(only_the_leader_may_hand_over)
{
	start_led_by_a();
	send_kind(C, B, RAFT_TIMEOUT_NOW, 1);
	assert_int_equal(engine(B)->role, ENGINE_FOLLOWER);
	send_kind(A, B, RAFT_TIMEOUT_NOW, 0);
	assert_int_equal(engine(B)->role, ENGINE_FOLLOWER);
	send_kind(A, B, RAFT_TIMEOUT_NOW, 1);
	assert_int_equal(engine(B)->role, ENGINE_CANDIDATE);
	assert_int_equal(engine(B)->term, 2);
}

/* ---- a leader and one follower as a quorum ---- */

/* Let A make a block. B gets it, and writes it before A does. */
static void write_at_b(void)
{
	net.certificates = NET_SIGNED;
	start_led_by_a();
	net_run(&net, 2 * net.heartbeat_ms);
	net.saves_at_once = false;
	assert_true(net_propose(&net, A));
	assert_true(net_deliver(&net, A, B));
	net_saved_all(&net, B);
}

/* Finish A's write. B gets all that A sends, but A gets no answer. */
static void write_at_a(void)
{
	net_saved_all(&net, A);
	while (net_deliver(&net, A, B))
		continue;
}

TEST(one_round_trip_makes_a_block_final)
{
	write_at_b();
	assert_int_equal(net.nodes[B].signed_height, 1);
	write_at_a();
	assert_int_equal(net.nodes[B].signed_height, 2);
	assert_true(net_deliver(&net, B, A));
	assert_int_equal(net.nodes[A].final, 2);
	assert_int_equal(net_count(&net, A, B, RAFT_APPEND), 0);
}

TEST(a_follower_counts_only_its_own_disk)
{
	write_at_b();
	write_at_a();
	while (net_deliver(&net, A, C))
		continue;
	assert_int_equal(disk_of(A, C), 2);
	assert_int_equal(engine(C)->commit, 1);
}

/* Let a node with block 1 of this term receive that its leader has saved the
 * blocks up to `durable`. Return the node's commit height. */
static uint64_t commit_after(
	size_t leader, size_t node, uint64_t term, uint64_t durable)
{
	send_as(leader, node,
		(struct raft_message){.kind = RAFT_APPEND,
			.term = term,
			.height = 1,
			.log_term = 1,
			.hint = durable});
	assert_int_equal(engine(node)->acked, 1);
	return engine(node)->commit;
}

TEST(only_voters_count)
{
	renew(3, 1, 0);
	net.certificates = NET_NONE;
	net.nodes[C].return_payload = NET_RETURN; /* C has to recover */
	for (size_t node = B; node <= D; node++)
		start_with(node, "1");
	assert_int_equal(commit_after(A, C, 1, 1), 0);
	assert_int_equal(commit_after(A, D, 1, 1), 0);
	assert_int_equal(commit_after(D, B, 1, 1), 0);
	restart(B);
	assert_int_equal(commit_after(A, B, 1, 1), 1);
}

TEST(the_disk_of_an_earlier_leader_does_not_count)
{
	net.certificates = NET_NONE;
	start_with(B, "1");
	assert_int_equal(commit_after(A, B, 1, 5), 1);
	net.now += 2 * net.election_ms;
	net_disk_write(&net, C, "12");
	net_append(&net, C, B, 2, 1, 1, 1);
	assert_int_equal(engine(B)->acked, 2);
	assert_int_equal(engine(B)->commit, 1);
}

TEST(two_of_four_are_no_quorum)
{
	renew(4, 0, 0);
	write_at_b();
	write_at_a();
	send_as(A, B,
		(struct raft_message){.kind = RAFT_APPEND,
			.term = 1,
			.height = 2,
			.log_term = 1,
			.hint = 2});
	assert_int_equal(disk_of(A, B), 2);
	assert_int_equal(net.nodes[B].signed_height, 1);
}

/* RAFT figure 8: A and B have block 1, but another leader may replace it. */
TEST(a_follower_counts_no_block_of_an_earlier_term)
{
	net.certificates = NET_NONE;
	start_with(B, "1");
	assert_int_equal(commit_after(A, B, 3, 2), 0);
}

/* A follower that cannot count the quorum itself waits for the commit height.
 */
TEST(a_follower_that_does_not_count_gets_the_commit_height)
{
	write_at_b();
	write_at_a();
	net_drop_all(&net);
	send_as(B, A,
		(struct raft_message){
			.kind = RAFT_APPEND_REPLY, .term = 1, .height = 2});
	assert_int_equal(pending(A, B, RAFT_APPEND).commit, 2);
}

/* ---- an idle leader ---- */

/* Deliver nothing to A for so long after its next heartbeat. Return whether it
 * still leads. */
static bool survives_silence(time_ms ms)
{
	renew(3, 0, 0);
	start_led_by_a();
	net_run(&net, 3 * net.election_ms);
	net_run(&net, engine(A)->heartbeat_at - net.now - 1);
	net_cut(&net, A, true);
	net_run(&net, ms);
	return leads(A);
}

TEST(an_idle_leader_waits_for_replies_as_long_as_a_busy_one)
{
	time_ms timeout_ms = net.election_ms - net.heartbeat_ms;
	assert_true(survives_silence(timeout_ms));
	assert_false(survives_silence(timeout_ms + 1));
}
