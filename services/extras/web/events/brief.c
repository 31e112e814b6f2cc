/* web/events/brief.c -- the blocks for readers that cannot take all of them. */
#include "brief.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "clock/clock.h"
#include "web/request.h"

enum {
	BYTES_PER_MS = 50, /* the budget for whole blocks */
	BURST_MS = 5000,   /* blocks can spend it so far ahead */
	SAMPLE_TXS = 2,    /* transactions of a shortened block */
};

/* Pay for a whole block. Return false if the budget is too small now. */
static bool spend(struct brief *brief, size_t size)
{
	time_ms now = clock_monotonic();
	time_ms until = (brief->spent_until > now ? brief->spent_until : now) +
			(time_ms)(size / BYTES_PER_MS);

	if (until > now + BURST_MS)
		return false;
	brief->spent_until = until;
	return true;
}

/* Write a block with its first transactions to brief->newest. Return false if
 * it does not fit. */
static bool shorten(struct brief *brief, const struct monitor *monitor,
	const struct perch_block *block, size_t tx_count)
{
	struct json json = json_of(brief->newest, sizeof(brief->newest));
	size_t granted, refused;

	monitor_count_ops(block, NULL, &granted, &refused);
	json_object(&json, NULL);
	describe_block(&json, monitor, block, granted, refused);

	json_array(&json, "transactions");
	for (size_t i = 0; i < tx_count && i < block->tx_count; i++) {
		json_object(&json, NULL);
		describe_tx(&json, monitor, block, i);
		json_end(&json);
	}
	json_end(&json);

	json_null(&json, "changes");
	json_number(&json, "changes_left_out", 0);
	json_end(&json);
	return json_line(&json) != NULL;
}

void brief_take(struct brief *brief, const struct monitor *monitor,
	const struct perch_block *block, const char *line)
{
	if (brief->skipped == 0 && spend(brief, strlen(line))) {
		feed_add_block(&brief->feed, block->height,
			big_get64(block->hash.bytes), line);
		return;
	}

	brief->height = block->height;
	brief->skipped++;
	brief->skipped_txs += block->tx_count;
	brief->links[block->height % BRIEF_LINKS_MAX] = (struct brief_link){
		block->hash, block->parent, block->proposer};

	bool fits = shorten(brief, monitor, block, SAMPLE_TXS) ||
		    shorten(brief, monitor, block, 0);
	CHECK(fits);
}

static const char *skipped_line(
	const struct brief *brief, const struct monitor *monitor)
{
	uint64_t count = brief->skipped < BRIEF_LINKS_MAX ? brief->skipped
							  : BRIEF_LINKS_MAX;
	uint64_t first = brief->height + 1 - count;
	struct json *json = json_start();

	json_number(json, "height", (int64_t)brief->height);
	json_number(json, "txs", (int64_t)brief->skipped_txs);
	json_hex(json, "parent",
		view_of(&brief->links[first % BRIEF_LINKS_MAX].parent,
			SHORT_HASH));

	json_array(json, "blocks");
	for (uint64_t height = first; height <= brief->height; height++) {
		const struct brief_link *link =
			&brief->links[height % BRIEF_LINKS_MAX];
		char room[PERCH_NAME_MAX + 1];

		json_object(json, NULL);
		json_hex(json, "hash", view_of(&link->hash, SHORT_HASH));
		describe_text(json, "by",
			monitor_name(monitor, &link->proposer, room));
		json_end(json);
	}
	json_end(json);

	json_end(json);
	const char *line = json_line(json);
	CHECK(line != NULL);
	return line;
}

void brief_flush(struct brief *brief, const struct monitor *monitor)
{
	if (brief->skipped == 0)
		return;

	const struct brief_link *last =
		&brief->links[brief->height % BRIEF_LINKS_MAX];

	feed_add(&brief->feed, "skipped", skipped_line(brief, monitor));
	feed_add_block(&brief->feed, brief->height, big_get64(last->hash.bytes),
		brief->newest);
	brief->skipped = brief->skipped_txs = 0;
}

void brief_restart(struct brief *brief, uint64_t height, uint64_t hash)
{
	feed_restart(&brief->feed, height, hash);
	brief->skipped = brief->skipped_txs = 0;
}

uint64_t brief_find(const struct brief *brief, uint64_t height)
{
	const struct event_feed *feed = &brief->feed;
	uint64_t number = feed->next;

	for (; number > feed->first; number--) {
		uint64_t own = feed->messages[(number - 1) % FEED_MESSAGES_MAX]
				       ->height;

		if (own > 0 && own < height)
			break;
	}
	return number;
}
