/* notify/notifier.c -- see notifier.h. */
#include "notifier.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/block_reader.h"
#include "client/host.h"
#include "clock/clock.h"
#include "service/log.h"

enum {
	TICK_MS = 250,
	ASK_MS = 2000, /* between two queries for the head, or readiness */
};

/* Turn the items into messages, and write them together with their cause. */
static void save(struct notifier *notifier)
{
	static struct message_draft draft;
	struct outbox *outbox = &notifier->outbox;

	for (size_t i = 0; i < notifier->news.count; i++) {
		message_write(&draft, &notifier->news.items[i],
			notifier->replay->state, &notifier->options,
			outbox->marks.written + 1);
		outbox_put_message(outbox, &draft);
		free(draft.full.json);
		free(draft.bare.json);
	}
	news_clear(&notifier->news);
	outbox_write(outbox, &notifier->news.memory);
}

static bool find_reader(struct notifier *notifier)
{
	const struct state *state = notifier->replay->state;
	struct view name = view_text(notifier->options.reader);
	struct record_party party;
	size_t index;

	if (notifier->options.is_port)
		return state_port_find(state, name, &index);
	for (uint32_t i = 0; i < state_party_count(state); i++) {
		struct key key = state_party_key(state, i);

		if (state_party(state, &key, &party) &&
			party.role == ROLE_OPERATOR &&
			view_equal(party.name, name)) {
			notifier->news.company = i;
			return true;
		}
	}
	return false;
}

/* Prepare for news about the present state. False: it lacks the reader. */
static bool begin(struct notifier *notifier, time_ms now)
{
	struct outbox_marks *marks = &notifier->outbox.marks;

	if (!notifier->has_reader)
		notifier->has_reader = find_reader(notifier);
	if (!notifier->has_reader)
		return false;

	if (!marks->has_started)
		news_add(&notifier->news, NEWS_STARTED, now);
	if (!marks->has_begun)
		news_begin(&notifier->news, notifier->replay->state, now);
	marks->has_started = marks->has_begun = true;
	marks->quiet_until = 0;
	return true;
}

/* ---- blocks ---- */

static void open_replay(struct notifier *notifier, struct replay *replay)
{
	if (replay->memory != NULL)
		replay_close(replay);
	CHECK(replay_open(replay, notifier->genesis,
		      perch_network_of(notifier->client)->chain) == ERR_OK);
}

static void follow(struct notifier *notifier)
{
	struct chain_tip tip = chain_tip(notifier->replay->chain);
	struct perch_hash hash;

	memcpy(&hash, &tip.hash, sizeof(hash));
	CHECK(perch_follow_after(notifier->client, tip.height, &hash,
		      tip.time) == PERCH_OK);
	notifier->has_state = true;
	notifier->has_reader = find_reader(notifier);
}

static void read_news(
	struct notifier *notifier, const struct perch_block *block)
{
	static struct block_reader reader;
	static struct key signers[BLOCK_TXS_MAX];
	const struct state *state = notifier->replay->state;
	struct perch_op op;
	struct perch_outcome outcome;

	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome))
		signers[reader.next_tx - 1] = reader.tx.body.wallet;
	news_changes(&notifier->news, state, &notifier->replay->transitions,
		signers);

	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome)) {
		if (op.kind == PERCH_OP_CLOSE_PAD && outcome.has_closure)
			news_closure(&notifier->news, view_text(op.port),
				outcome.closure.number, op.number == 0);
	}
	news_tick(&notifier->news, state, block->time, true);
}

static void stop_download(struct notifier *notifier)
{
	state_download_stop(&notifier->download);
	if (notifier->spare->memory != NULL)
		replay_close(notifier->spare);
}

static void on_block(struct notifier *notifier, const struct perch_block *block)
{
	struct view bytes = view_of(block->bytes, block->size);
	char alarm[REPLAY_ALARM_MAX];
	struct block_ref ref;

	stop_download(notifier); /* a node has the missing block after all */
	notifier->block_at = clock_monotonic();

	bool is_news = block->time > notifier->outbox.marks.quiet_until &&
		       begin(notifier, block->time);
	save(notifier); /* these items describe the state before the block */

	if (replay_block(notifier->replay, bytes, &ref, alarm) != ERR_OK) {
		log_error("notify", "%s", alarm);
		perch_unfollow(notifier->client);
		notifier->has_state =
			false; /* so the ledger is soon reported as lost */
		return;
	}
	if (is_news)
		read_news(notifier, block);
	outbox_put_block(&notifier->outbox, notifier->replay, bytes);
	save(notifier);
}

/* ---- going on from another state ---- */

static void start_download(struct notifier *notifier, enum news_kind cause)
{
	struct download_options options = {
		.client = notifier->client,
		.replay = notifier->spare,
		.newer_than = cause == NEWS_GAP ? notifier->replay : NULL,
	};

	open_replay(notifier, notifier->spare);
	notifier->download_cause = cause;
	state_download_start(&notifier->download, &options);
}

static void on_download(struct notifier *notifier, enum download_result result)
{
	struct outbox_marks *marks = &notifier->outbox.marks;
	enum news_kind cause = notifier->download_cause;
	struct replay *former = notifier->replay;

	if (result != DOWNLOAD_LOADED && result != DOWNLOAD_NO_STATE)
		return;
	/* The nodes that are up have no later state yet. */
	if (result == DOWNLOAD_NO_STATE && cause == NEWS_GAP &&
		notifier->has_state) {
		struct download_options options = notifier->download.options;

		options.delay_ms = ASK_MS;
		options.node++;
		state_download_start(&notifier->download, &options);
		return;
	}

	/* Report a closure that still settles, as long as the state has it. */
	if (notifier->has_state && notifier->has_reader)
		news_tick(&notifier->news, former->state,
			state_time(former->state) + NEWS_SETTLE_MS_MAX, false);
	if (cause == NEWS_RESTORED) {
		time_ms last = state_time(former->state), now = clock_wall();

		marks->quiet_until = last < now ? last : now;
		perch_forget_heights(notifier->client);
	}
	if (marks->has_started)
		news_add(&notifier->news, cause, clock_wall());

	notifier->replay = notifier->spare;
	notifier->spare = former;
	stop_download(notifier);
	marks->has_begun = false;
	outbox_put_state(&notifier->outbox, notifier->replay);
	save(notifier);
	follow(notifier);
}

static void on_stall(struct notifier *notifier, const struct perch_event *event)
{
	bool is_restored = event->err == PERCH_ERR_RESTORED ||
			   (event->err == PERCH_ERR_AHEAD &&
				   perch_is_rolled_back(notifier->client));

	log_warn("notify", "no blocks are arriving: %s: %s",
		event->failure->code, event->failure->text);
	if (is_restored)
		start_download(notifier, NEWS_RESTORED);
	else if (event->err == PERCH_ERR_NOT_FOUND)
		start_download(notifier, NEWS_GAP);
}

static void load(struct notifier *notifier)
{
	enum err err = outbox_load(&notifier->outbox, notifier->replay);

	if (err == ERR_OK) {
		follow(notifier);
		return;
	}
	if (err != ERR_NOT_FOUND) {
		log_warn("notify",
			"cannot load the stored state: %s. Downloading the "
			"state from the nodes instead",
			err_text(err));
		open_replay(notifier, notifier->replay);
	}
	notifier->outbox.marks.quiet_until = clock_wall();
	start_download(notifier, NEWS_GAP);
	notifier->download.options.newer_than = NULL;
}

/* ---- the head, and readiness ---- */

static void ask_head(struct notifier *notifier, time_ms now)
{
	if (notifier->head_request != 0 ||
		now - notifier->head_asked_at < ASK_MS)
		return;
	notifier->head_asked_at = now;
	if (perch_ask_head(notifier->client, true, &notifier->head_request) !=
		PERCH_OK)
		notifier->head_request = 0;
}

static void on_head(struct notifier *notifier, const struct perch_event *event)
{
	notifier->head_request = 0;
	if (event->type != PERCH_EVENT_HEAD)
		return;
	notifier->head_height = event->head->final_height;
	notifier->head_at = notifier->head_asked_at;
}

/* A company with many ports reads them in turns. */
static void read_readiness(struct notifier *notifier, time_ms now)
{
	const struct news_memory *memory = &notifier->news.memory;
	const char *names[READINESS_PORTS_MAX];
	size_t count = 0;

	if (notifier->readiness.round.open > 0 ||
		now - notifier->read_at < ASK_MS)
		return;
	notifier->read_at = now;
	for (; count < READINESS_PORTS_MAX && count < memory->head.port_count;
		count++) {
		size_t at = notifier->next_port++ % memory->head.port_count;

		names[count] = memcpy(notifier->read_ports[count],
			memory->ports[at].name, NEWS_NAME_SIZE);
	}
	if (count > 0)
		readiness_read_ports(
			&notifier->readiness, notifier->client, names, count);
}

static void on_readiness(struct notifier *notifier)
{
	for (size_t i = 0; i < notifier->readiness.count; i++) {
		struct readiness_verdict verdict = readiness_verdict(
			&notifier->readiness, notifier->client, i);

		if (verdict.is_known)
			news_readiness(&notifier->news,
				view_text(notifier->read_ports[i]),
				verdict.state, clock_wall());
	}
}

/* Return the ledger's time, also if this machine's clock is behind. */
static time_ms ledger_now(const struct notifier *notifier, time_ms now)
{
	time_ms wall = clock_wall();
	time_ms since = state_time(notifier->replay->state) +
			(now - notifier->block_at);

	return since > wall ? since : wall;
}

/* Do what time alone causes. False: the ledger lacks the reader. */
static bool tick(struct notifier *notifier, time_ms now)
{
	struct news *news = &notifier->news;
	bool is_following = notifier->has_state &&
			    !state_download_is_running(&notifier->download);

	notifier->ticked_at = now;
	ask_head(notifier, now);
	if (is_following && chain_tip(notifier->replay->chain).height >=
				    notifier->head_height)
		notifier->current_at = notifier->head_at;

	time_ms age = now - notifier->current_at;
	bool is_current = is_following && notifier->current_at != 0 &&
			  age < NOTIFIER_CURRENT_MS;
	if (is_current && !begin(notifier, ledger_now(notifier, now)))
		return false;

	/* While blocks come, they bring the time. This machine's clock may be
	 * ahead of it, and must not cut a closure in two. */
	if (notifier->has_state && notifier->has_reader &&
		now - notifier->block_at >= NEWS_SETTLE_MS)
		news_tick(news, notifier->replay->state,
			ledger_now(notifier, now), is_current);

	if (is_current) {
		news_ledger(news, false, clock_wall());
		read_readiness(notifier, now);
	} else if (age >= notifier->lost_after_ms &&
		   now - notifier->started_at >= notifier->lost_after_ms) {
		news_ledger(news, true, clock_wall());
	}
	return true;
}

/* ---- the loop ---- */

static void on_event(struct notifier *notifier, const struct perch_event *event)
{
	if (event->type == PERCH_EVENT_BLOCK)
		on_block(notifier, event->block);
	else if (event->type == PERCH_EVENT_STALLED)
		on_stall(notifier, event);
	else if (event->request != 0 &&
		 event->request == notifier->head_request)
		on_head(notifier, event);
	else if (!readiness_on_event(
			 &notifier->readiness, notifier->client, event))
		on_download(notifier,
			state_download_event(&notifier->download, event));
	else if (notifier->readiness.round.open == 0)
		on_readiness(notifier);
}

bool notifier_run(struct notifier *notifier)
{
	struct perch_event event = {.type = PERCH_EVENT_NONE};
	bool has_reader = true;

	notifier->replay = &notifier->replays[0];
	notifier->spare = &notifier->replays[1];
	open_replay(notifier, notifier->replay);
	load(notifier);
	notifier->started_at = notifier->block_at = clock_monotonic();

	while (has_reader && event.type != PERCH_EVENT_WAKE) {
		time_ms now = clock_monotonic();

		if (now - notifier->ticked_at >= TICK_MS)
			has_reader = tick(notifier, now);
		on_download(notifier, state_download_tick(&notifier->download));
		save(notifier);

		time_ms due = courier_work(
			&notifier->courier, &notifier->outbox, now);
		save(notifier);

		if (due > notifier->ticked_at + TICK_MS)
			due = notifier->ticked_at + TICK_MS;
		if (perch_next(notifier->client, &event,
			    due > now ? due - now : 0))
			on_event(notifier, &event);
	}

	courier_stop(&notifier->courier);
	stop_download(notifier);
	replay_close(notifier->replay);
	return has_reader;
}
