/* observer/print.c -- print events as JSON, one object a line.
 * run/docs/reference/interfaces/observer.md lists the fields.
 */
#include "observer.h"

#include <stdio.h>

#include "base/check.h"
#include "clock/clock.h"
#include "monitor/describe.h"
#include "service/output.h"

enum { LINE_BYTES = 256 << 10 };

static struct json begin(const char *event)
{
	static char buffer[LINE_BYTES];
	struct json json = json_of(buffer, sizeof(buffer));
	json_object(&json, NULL);
	json_text(&json, "event", event);
	return json;
}

/* Print the line. A failed write is not handled here: the main loop ends the
 * program then. */
static void finish(struct json *json)
{
	json_end(json);
	enum err err = json_print(json, stdout);
	CHECK(err != ERR_FULL); /* the buffer has room for any event */
}

static void print_block(
	const struct observer *observer, const struct perch_block *block)
{
	struct json json = begin("block");
	describe_block(&json, &observer->monitor, block,
		observer->monitor.granted, observer->monitor.refused);
	finish(&json);
}

static void print_txs(
	const struct observer *observer, const struct perch_block *block)
{
	for (size_t i = 0; i < block->tx_count; i++) {
		struct json json = begin("tx");
		json_text(&json, "chain",
			model_chain_name(
				&observer->monitor.model, block->chain));
		json_number(&json, "height", (int64_t)block->height);
		json_number(&json, "index", (int64_t)i);
		json_number(&json, "time", block->time);
		json_text(&json, "status", "final");
		describe_tx(&json, &observer->monitor, block, i);
		finish(&json);
	}
}

static void print_transitions(
	const struct observer *observer, const struct perch_block *block)
{
	const struct transitions *transitions =
		&observer->monitor.replay->transitions;
	for (size_t i = 0; i < transitions_stored(transitions); i++) {
		struct json json = begin("slot");
		json_text(&json, "chain",
			model_chain_name(
				&observer->monitor.model, block->chain));
		json_number(&json, "height", (int64_t)block->height);
		json_number(&json, "time", block->time);
		describe_transition(&json, &observer->monitor,
			transitions_at(transitions, i));
		finish(&json);
	}
}

static void print_chain(
	const struct observer *observer, const struct perch_event *event)
{
	static const char *const words[] = {
		"unknown", "connected", "disconnected", "final"};
	const struct perch_chain_hint *hint = event->chain_hint;

	struct json json = begin("chain");
	json_text(
		&json, "node", observer->monitor.model.nodes[event->node].name);
	json_text(&json, "chain",
		model_chain_name(&observer->monitor.model, hint->chain));
	json_text(&json, "change",
		words[hint->event > 0 && hint->event < 4 ? hint->event : 0]);
	json_number(&json, "height", (int64_t)hint->height);
	describe_hash(&json, "hash", &hint->hash);
	describe_hash(&json, "parent", &hint->parent);

	if (event->lost == UINT64_MAX)
		json_null(&json, "lost");
	else
		json_number(&json, "lost", (int64_t)event->lost);
	json_number(&json, "time", clock_wall());
	finish(&json);
}

static void print_status(
	const struct observer *observer, const struct perch_event *event)
{
	const struct monitor *monitor = &observer->monitor;
	const struct perch_node_status *status = event->status;
	const struct observed_node *node = &monitor->model.nodes[event->node];
	char room[PERCH_NAME_MAX + 1];

	struct json json = begin("status");
	json_text(&json, "node", node->name);
	json_text(&json, "release", status->release);
	json_text(&json, "role", model_role(status->role));
	json_number(&json, "term", (int64_t)status->term);
	describe_text(&json, "leader",
		status->has_leader
			? monitor_name(monitor, &status->leader, room)
			: NULL);

	json_array(&json, "chains");
	for (size_t i = 0; i < status->chains_count; i++) {
		unsigned chain = status->chains[i].chain;
		json_object(&json, NULL);
		describe_chain(&json, &observer->monitor.model, chain,
			&node->chains[chain % CHAINS]);
		json_end(&json);
	}
	json_end(&json);

	json_number(&json, "mempool", status->mempool);
	json_number(&json, "peers", status->peers);
	json_number(&json, "time", status->time);
	json_number(&json, "uptime", status->uptime);
	json_number(&json, "sent", (int64_t)status->sent);
	json_number(&json, "sent_bytes", (int64_t)status->sent_bytes);
	finish(&json);
}

/* Print the happenings since the last call, such as forks, as JSON or text. */
static void print_happenings(struct observer *observer)
{
	const struct model *model = &observer->monitor.model;

	if (model->happening_count - observer->printed_happenings >
		MODEL_HAPPENINGS_MAX)
		observer->printed_happenings =
			model->happening_count - MODEL_HAPPENINGS_MAX;

	while (observer->printed_happenings < model->happening_count) {
		const struct happening *happening =
			&model->happenings[observer->printed_happenings++ %
					   MODEL_HAPPENINGS_MAX];
		char text[HAPPENING_TEXT_SIZE], time[12];

		if (observer->json_events == 0 && !observer->screen &&
			!observer->chains_only)
			output_line("%s %s",
				clock_text(time, happening->time, true),
				happening_text(text, &observer->monitor.model,
					happening));

		bool is_chain = happening->kind == HAPPENED_FORK ||
				happening->kind == HAPPENED_REORGANISATION ||
				happening->kind == HAPPENED_ENGINE;
		if (!(observer->json_events &
			    (is_chain ? JSON_CHAIN : JSON_NODE)))
			continue;
		struct json json = begin(happening_name(happening->kind));
		describe_happening(&json, &observer->monitor.model, happening);
		finish(&json);
	}
}

static void print_final(
	const struct observer *observer, const struct perch_block *block)
{
	if (block->height < observer->print_from)
		return;
	if (observer->json_events & JSON_BLOCK)
		print_block(observer, block);
	if (observer->json_events & JSON_TX)
		print_txs(observer, block);
	if ((observer->json_events & JSON_SLOT) &&
		observer->monitor.replay != NULL)
		print_transitions(observer, block);
}

void print_event(struct observer *observer, const struct perch_event *event)
{
	unsigned selected = observer->json_events;
	if (event->type == PERCH_EVENT_HINT_CHAIN && (selected & JSON_CHAIN))
		print_chain(observer, event);
	print_happenings(observer);
	if (event->type == PERCH_EVENT_BLOCK)
		print_final(observer, event->block);
	else if ((event->type == PERCH_EVENT_STATUS ||
			 event->type == PERCH_EVENT_HINT_STATUS) &&
		 (selected & JSON_STATUS))
		print_status(observer, event);
	else if (event->type == PERCH_EVENT_STALLED && selected != 0)
		fprintf(stderr, "perch-observer: cannot fetch blocks: %s\n",
			event->failure->text);
}

void print_alarm(struct observer *observer)
{
	const char *text;

	while ((text = model_next_alarm(&observer->monitor.model,
			&observer->printed_alarms)) != NULL) {
		if (observer->json_events & JSON_NODE) {
			struct json json = begin("alarm");
			json_text(&json, "text", text);
			json_number(&json, "time", clock_wall());
			finish(&json);
		} else if (!observer->screen) {
			fprintf(stderr, "perch-observer: ALARM %s\n", text);
		}
	}
}
