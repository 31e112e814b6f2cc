/* web/events/events.c -- write what the nodes report and what the ledger says
 * to the feeds.
 *
 * A node can report hundreds of changes a second. Readers get its newest blocks
 * together, at most every 100 ms.
 */
#include "events.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "client/host.h"
#include "clock/clock.h"
#include "monitor/fork.h"
#include "web/api/changes.h"
#include "web/request.h"
#include "web/api/proposals.h"
#include "web/api/state.h"

enum {
	FLUSH_MS = 100,
	PROOF_MS = 25,   /* how long news wait for the blocks that they name */
	QUIET_MS = 1000, /* longest time without a flush, for signs of life */
	/* A node's answer has 64 kB of blocks. With a pause after each, this
	 * program could follow only some thousand transactions a second. */
	BEHIND_BLOCKS = 16,
};

/* ---- blocks ---- */

void events_describe_block(struct json *json, struct web *web,
	const struct perch_block *block, const struct transitions *changes)
{
	size_t granted, refused;

	monitor_count_ops(block, NULL, &granted, &refused);
	describe_block(json, &web->monitor, block, granted, refused);

	json_array(json, "transactions");
	for (size_t i = 0; i < block->tx_count; i++) {
		json_object(json, NULL);
		describe_tx(json, &web->monitor, block, i);
		json_end(json);
	}
	json_end(json);

	if (changes == NULL)
		json_null(json, "changes");
	else
		json_array(json, "changes");
	for (size_t i = 0; changes != NULL && i < changes->count; i++) {
		json_object(json, NULL);
		describe_transition(json, &web->monitor, &changes->items[i]);
		json_end(json);
	}
	if (changes != NULL)
		json_end(json);
	/* A block can have a million changes, which no message has room for. */
	json_number(json, "changes_left_out",
		changes == NULL ? 0 : (int64_t)changes->lost);
}

const char *events_block(struct web *web, const struct perch_block *block,
	const struct transitions *changes)
{
	struct json *json = json_start();

	events_describe_block(json, web, block, changes);
	json_end(json);

	const char *line = json_line(json);
	CHECK(line != NULL); /* the buffer has room for the largest block */
	return line;
}

/* Add the next executed block to the feed. If the state was downloaded, the
 * feed continues after it. */
static void take_state(struct web *web, const struct perch_event *event)
{
	struct event_feed *blocks = &web->blocks;
	struct chain_tip tip = chain_tip(web->replay.chain);
	uint64_t height = tip.height, hash = big_get64(tip.hash.bytes);

	if (height == blocks->height)
		return;
	if (event->type == PERCH_EVENT_BLOCK && height == blocks->height + 1) {
		proposals_take(web, event->block);
		changes_take(web, event->block);

		const char *line = events_block(
			web, event->block, &web->replay.transitions);
		feed_add_block(blocks, height, hash, line);
		brief_take(&web->brief, &web->monitor, event->block, line);
	} else {
		feed_restart(blocks, height, hash);
		brief_restart(&web->brief, height, hash);
		changes_restart(web, height);
	}
	web->is_dirty = true;
}

/* ---- nodes ---- */

/* Add a block that may not be final: the first digits of its hash, and the node
 * that proposed it. */
static void put_recent_block(struct json *json, const struct model *model,
	unsigned chain, uint64_t height, const struct perch_hash *hash)
{
	const struct observed_node *proposer =
		fork_proposer(model, chain, height, hash);
	json_object(json, NULL);
	json_hex(json, "hash", view_of(hash, SHORT_HASH));
	describe_text(json, "by", proposer == NULL ? NULL : proposer->name);
	json_end(json);
}

/* Add the newest blocks of a node, oldest first, and those that it has
 * reverted. */
static void put_recent(struct json *json, const struct model *model,
	unsigned chain, const struct observed_chain *observed)
{
	const struct branch *branch = &observed->reverted;
	const struct perch_hash *hash;

	json_text(json, "chain", model_chain_name(model, chain));
	json_number(json, "height", (int64_t)observed->height);
	json_number(json, "final_height", (int64_t)observed->final_height);

	json_array(json, "blocks");
	for (uint64_t height = observed->lowest; height <= observed->height;
		height++) {
		if ((hash = observed_chain_block(observed, height)) != NULL)
			put_recent_block(json, model, chain, height, hash);
	}
	json_end(json);

	json_number(json, "reverted_above", (int64_t)branch->above);
	json_array(json, "reverted");
	for (uint64_t height = branch->above + 1;
		(hash = branch_at(branch, height)) != NULL; height++)
		put_recent_block(json, model, chain, height, hash);
	json_end(json);
}

/* ---- messages ---- */

/* Finish the JSON that json_start has begun. */
static const char *finish(struct json *json)
{
	json_end(json);
	const char *line = json_line(json);
	CHECK(line != NULL);
	return line;
}

static const char *recent_line(
	const struct web *web, const struct observed_node *node, unsigned chain)
{
	struct json *json = json_start();
	json_text(json, "node", node->name);
	put_recent(json, &web->monitor.model, chain, &node->chains[chain]);
	return finish(json);
}

static const char *status_line(
	const struct web *web, const struct observed_node *node)
{
	struct json *json = json_start();
	describe_node(json, web, node);
	return finish(json);
}

static const char *happening_line(const struct web *web, uint64_t number)
{
	const struct model *model = &web->monitor.model;
	struct json *json = json_start();
	json_number(json, "number", (int64_t)number);
	describe_happening(
		json, model, &model->happenings[number % MODEL_HAPPENINGS_MAX]);
	return finish(json);
}

static const char *alarm_line(const struct web *web)
{
	const struct model *model = &web->monitor.model;
	struct json *json = json_start();
	json_number(json, "number", model->alarms);
	json_text(json, "text", model->alarm);
	json_number(json, "time", web->alarm_time);
	return finish(json);
}

static const char *happening_event(const struct web *web, uint64_t number)
{
	const struct model *model = &web->monitor.model;
	return happening_name(
		model->happenings[number % MODEL_HAPPENINGS_MAX].kind);
}

static void add_happenings(struct web *web)
{
	const struct model *model = &web->monitor.model;
	uint64_t count = model->happening_count;
	if (count - web->sent_happenings > MODEL_HAPPENINGS_MAX)
		web->sent_happenings = count - MODEL_HAPPENINGS_MAX;
	for (; web->sent_happenings < count; web->sent_happenings++)
		feed_add(&web->live, happening_event(web, web->sent_happenings),
			happening_line(web, web->sent_happenings));
	if (web->sent_alarms != model->alarms) {
		web->alarm_time = clock_wall();
		feed_add(&web->live, "alarm", alarm_line(web));
	}
	web->sent_alarms = model->alarms;
}

static void add_news(struct web *web, size_t index)
{
	const struct observed_node *node = &web->monitor.model.nodes[index];
	if (web->has_status[index])
		feed_add(&web->live, "status", status_line(web, node));
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (web->has_news[index] && node->chains[chain].is_reported)
			feed_add(&web->live, "recent",
				recent_line(web, node, chain));
	}
	web->has_status[index] = web->has_news[index] = false;
}

/* The first report about a block after a quiet time waits for the next ones, so
 * that readers get the final block with it, and not FLUSH_MS later. */
static void expect_blocks(struct web *web)
{
	time_ms now = clock_monotonic();
	if (now >= web->busy_until && web->flush_at < now + PROOF_MS)
		web->flush_at = now + PROOF_MS;
	web->busy_until = now + FLUSH_MS + PROOF_MS;
}

void events_take(struct web *web, const struct perch_event *event)
{
	const struct model *model = &web->monitor.model;
	take_state(web, event);
	if (event->type == PERCH_EVENT_BLOCK)
		web->is_behind = event->block->final_height >
				 event->block->height + BEHIND_BLOCKS;
	if (event->type == PERCH_EVENT_HINT_CHAIN)
		expect_blocks(web);
	if (event->type == PERCH_EVENT_MEMBERS)
		memset(web->has_status, true, model->node_count);
	if (event->node >= 0 && (size_t)event->node < model->node_count &&
		event->type != PERCH_EVENT_BLOCK) {
		web->has_news[event->node] = true;
		web->has_status[event->node] |=
			event->type != PERCH_EVENT_HINT_CHAIN;
		web->is_dirty = true;
	}
}

static time_ms flush_due(const struct web *web)
{
	bool waits = perch_is_fetching(web->monitor.client) &&
		     !web->monitor.model.is_stale;
	return web->flush_at + (waits ? PROOF_MS : 0);
}

time_ms events_timeout(const struct web *web)
{
	const struct model *model = &web->monitor.model;
	time_ms now = clock_monotonic(), due = flush_due(web);
	if (!web->is_dirty && web->sent_happenings == model->happening_count &&
		web->sent_alarms == model->alarms)
		return QUIET_MS;
	return due > now ? due - now : 0;
}

time_ms events_pause(const struct web *web)
{
	time_ms now = clock_monotonic(), pause = web->flush_at - now;
	if (pause <= 0 || now >= web->busy_until || web->is_behind)
		return 0;
	return perch_is_fetching(web->monitor.client) && pause > PROOF_MS
		       ? PROOF_MS
		       : pause;
}

bool events_flush(struct web *web)
{
	time_ms now = clock_monotonic();
	if (now < flush_due(web))
		return false;

	brief_flush(&web->brief, &web->monitor);
	for (size_t i = 0; i < web->monitor.model.node_count; i++)
		add_news(web, i);
	add_happenings(web);

	web->is_dirty = false;
	web->flush_at = now + FLUSH_MS;
	return true;
}

/* ---- the greeting ---- */

struct text {
	char *bytes;
	size_t size;
};

static void append(struct text *text, const char *event, const char *data)
{
	size_t room = strlen(event) + strlen(data) + 20;
	text->bytes = realloc(text->bytes, text->size + room);
	CHECK(text->bytes != NULL);
	text->size += (size_t)snprintf(text->bytes + text->size, room,
		"event: %s\ndata: %s\n\n", event, data);
}

char *events_greeting(const struct web *web)
{
	const struct model *model = &web->monitor.model;
	struct text text = {.bytes = calloc(1, 1)};
	uint64_t first =
		model->happening_count < MODEL_HAPPENINGS_MAX
			? 0
			: model->happening_count - MODEL_HAPPENINGS_MAX;

	CHECK(text.bytes != NULL);
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		append(&text, "status", status_line(web, node));
		for (unsigned chain = 0; chain < CHAINS; chain++) {
			if (node->chains[chain].is_reported)
				append(&text, "recent",
					recent_line(web, node, chain));
		}
	}

	for (uint64_t i = first; i < web->sent_happenings; i++)
		append(&text, happening_event(web, i), happening_line(web, i));
	if (web->sent_alarms > 0)
		append(&text, "alarm", alarm_line(web));
	return text.bytes;
}
