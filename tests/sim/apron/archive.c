/* sim/apron/archive.c -- see archive.h. */
#include "archive.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static void *with_room(void *items, size_t *max, size_t count, size_t size)
{
	if (count <= *max)
		return items;
	*max = 2 * count;
	items = realloc(items, *max * size);
	CHECK(items != NULL);
	return items;
}

static void store_block(struct sim_archive *archive)
{
	archive->blocks = with_room(archive->blocks, &archive->blocks_max,
		archive->height + 1, sizeof(*archive->blocks));
	archive->next.time = state_time(archive->state);
	archive->blocks[archive->height] = archive->next;
	archive->next = (struct archive_block){.first = archive->op_count};
}

void archive_start(struct sim_archive *archive, struct state *state)
{
	memset(archive->leases, 0, sizeof(archive->leases));
	memset(archive->changed, 0, sizeof(archive->changed));
	archive->state = state;
	archive->height = archive->op_count = archive->bytes_used = 0;
	archive->leaderless_until = 0;
	archive->next = (struct archive_block){0};
	store_block(archive);
}

void archive_free(struct sim_archive *archive)
{
	free(archive->blocks);
	free(archive->ops);
	free(archive->bytes);
	memset(archive, 0, sizeof(*archive));
}

static struct archive_span keep(struct sim_archive *archive, struct view bytes)
{
	struct archive_span span = {archive->bytes_used, bytes.size};

	archive->bytes_used += bytes.size;
	archive->bytes = with_room(archive->bytes, &archive->bytes_max,
		archive->bytes_used + 1, 1);
	if (bytes.size > 0)
		memcpy(archive->bytes + span.at, bytes.data, bytes.size);
	return span;
}

static void note_port(struct sim_archive *archive, uint32_t number)
{
	CHECK(number < 32);
	archive->next.ports |= 1u << number;
}

static void note_named_port(struct sim_archive *archive, struct view name)
{
	uint32_t number;

	if (state_port_number(archive->state, name, &number))
		note_port(archive, number);
}

static void note_reservation(struct sim_archive *archive, struct view bytes)
{
	struct record_reservation record;
	struct id id;

	memcpy(&id, bytes.data, sizeof(id));
	if (state_reservation(archive->state, &id, &record))
		note_named_port(archive, record.port);
}

void archive_add_tx(struct sim_archive *archive, const struct tx_view *tx,
	const struct receipt *receipt)
{
	archive->ops = with_room(archive->ops, &archive->ops_max,
		archive->op_count + tx->body.ops_count, sizeof(*archive->ops));

	for (size_t i = 0; i < tx->body.ops_count; i++) {
		const struct op *op = &tx->body.ops[i];
		struct op_receipt result = {.code = receipt->code};
		struct op_vacated vacated;

		if (i < receipt->ops_count)
			result = receipt->ops[i];
		struct archive_op *kept = &archive->ops[archive->op_count++];
		*kept = (struct archive_op){tx->body.wallet, tx->body.id,
			tx->hash, archive->height + 1, i, op->kind, result.code,
			.has_run = i < receipt->ops_count};
		kept->body = keep(archive, op->body);
		kept->reservation = keep(archive, result.reservation);
		kept->details = keep(archive, result.details);
		archive->next.count++;

		if (op->kind == OP_VACATED && result.code == REFUSAL_GRANTED &&
			op_vacated_decode(&vacated, op->body) == ERR_OK)
			note_named_port(archive, vacated.port);
		if (op->kind == OP_STAYED && result.reservation.size == ID_SIZE)
			note_reservation(archive, result.reservation);
	}
}

/* protocol.md, "A feed for one port or company", says which blocks concern a
 * port. */
void archive_end_block(struct sim_archive *archive,
	struct transitions *transitions, time_ms now)
{
	transitions_list_ports(transitions, archive->state);
	for (size_t i = 0; i < transitions->port_count; i++)
		note_port(archive, transitions->ports[i]);
	for (size_t i = 0; i < transitions->count; i++)
		note_named_port(archive, transitions->items[i].record.port);

	archive->height++;
	CHECK(archive->height == state_height(archive->state));
	archive->next.final_at = now;
	store_block(archive);
	for (uint32_t port = 0; port < ARCHIVE_PORTS_MAX; port++) {
		if (archive_concerns(archive, port, archive->height))
			archive->changed[port] = archive->height;
	}
}

bool archive_concerns(
	const struct sim_archive *archive, uint32_t port, uint64_t height)
{
	return archive->blocks[height].ports >> port & 1;
}

uint64_t archive_height_at(const struct sim_archive *archive, time_ms time)
{
	uint64_t height = archive->height;

	while (height > 0 && archive->blocks[height].final_at > time)
		height--;
	return height;
}

uint64_t archive_last_change(
	const struct sim_archive *archive, uint32_t port, uint64_t height)
{
	if (archive->changed[port] <= height)
		return archive->changed[port];
	while (height > 0 && !archive_concerns(archive, port, height))
		height--;
	return height;
}

const struct archive_op *archive_find_tx(const struct sim_archive *archive,
	const struct key *wallet, const struct id *id)
{
	for (size_t i = archive->next.first; i-- > 0;) {
		const struct archive_op *op = &archive->ops[i];

		if (memcmp(&op->tx, id, sizeof(*id)) == 0 && op->index == 0 &&
			key_equal(&op->wallet, wallet))
			return op;
	}
	return NULL;
}

static struct view bytes_of(
	const struct sim_archive *archive, struct archive_span span)
{
	return view_of(archive->bytes + span.at, span.size);
}

struct op archive_op_of(
	const struct sim_archive *archive, const struct archive_op *op)
{
	return (struct op){op->kind, bytes_of(archive, op->body)};
}

struct op_receipt archive_receipt_of(
	const struct sim_archive *archive, const struct archive_op *op)
{
	return (struct op_receipt){op->code, bytes_of(archive, op->reservation),
		bytes_of(archive, op->details)};
}
