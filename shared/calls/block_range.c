/* calls/block_range.c -- see block_range.h.
 *
 * A certificate takes a round of the voters. So the blocks come in pages
 * without one, and the certificate of a page's last block proves those before
 * it.
 */
#include "calls/block_range.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/reservation.h"
#include "client/block_reader.h"
#include "client/convert.h"

enum { PAGE_BLOCKS_MAX = 256 };

/* Blocks of which each is whole, and the parent of the next one. */
struct block_page {
	size_t count;
	struct perch_block blocks[PAGE_BLOCKS_MAX]; /* their bytes are owned */
	struct hash last;
};

static void take_block(
	struct block_span *range, const struct perch_block *block)
{
	struct perch_outcome outcome;
	struct block_reader reader;
	struct perch_op op;

	range->next++;
	if (block->time < range->since)
		return;
	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome))
		range->take(range->context, &op, &outcome);
}

static bool add_to_page(struct block_page *page, struct perch_bytes bytes,
	uint64_t height, const struct hash *network)
{
	struct block_ref ref;
	struct block body;

	if (block_open_whole(&ref, &body, view_of(bytes.data, bytes.size),
		    network) != ERR_OK ||
		ref.header.height != height ||
		(page->count > 0 &&
			!hash_equal(&ref.header.parent, &page->last)))
		return false;

	uint8_t *copy = malloc(bytes.size);
	CHECK(copy != NULL);
	page->last = ref.hash;
	page->blocks[page->count++] = (struct perch_block){.height = height,
		.time = (int64_t)ref.header.time,
		.bytes = memcpy(copy, bytes.data, bytes.size),
		.size = bytes.size};
	return true;
}

/* False: no node has sent a page that the voters have signed. */
static bool fetch_page(struct perch_call *call, const struct block_span *range,
	struct block_page *page)
{
	struct hash network = write_hash(&perch_network_of(call->client)->id);
	uint64_t left = range->last - range->next + 1, request;
	unsigned wanted =
		left < PAGE_BLOCKS_MAX ? (unsigned)left : PAGE_BLOCKS_MAX;
	struct perch_block certified;
	struct perch_event event;
	struct block_ref ref;

	if (!call_await_quickest(call,
		    perch_ask_blocks(
			    call->client, range->next, wanted, &request),
		    &request, &event))
		return false;
	for (size_t i = 0; i < event.blocks->blocks_count && i < wanted; i++) {
		if (!add_to_page(page, event.blocks->blocks[i], range->next + i,
			    &network))
			return false;
	}

	return page->count > 0 &&
	       certified_block_read(
		       call, range->next + page->count - 1, &certified) &&
	       block_open(&ref, view_of(certified.bytes, certified.size),
		       &network) == ERR_OK &&
	       hash_equal(&ref.hash, &page->last);
}

static bool read_block_page(struct perch_call *call, struct block_span *range)
{
	struct block_page *page = calloc(1, sizeof(*page));

	CHECK(page != NULL);
	bool is_proved = fetch_page(call, range, page);
	for (size_t i = 0; i < page->count; i++) {
		if (is_proved)
			take_block(range, &page->blocks[i]);
		free((void *)page->blocks[i].bytes);
	}
	free(page);
	return is_proved;
}

bool block_range_read(struct perch_call *call, struct block_span *range)
{
	struct perch_block block;

	while (range->next <= range->last) {
		if (range->next < range->last && read_block_page(call, range))
			continue;

		/* For a single block, the client itself leaves a faulty node.
		 */
		if (!certified_block_read(call, range->next, &block)) {
			if (call->error.kind == PERCH_REFUSED)
				call->error.kind = PERCH_NO_ANSWER;
			return false;
		}
		take_block(range, &block);
	}
	return true;
}
