/* service/verifier.c -- verify batches; store which transactions are valid. */
#include "service/verifier.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static bool is_valid(const struct verify_item *item, const struct hash *network)
{
	if (item->first != NULL)
		return item->first->valid;
	if (item->is_block)
		return block_verify(&item->block, network) == ERR_OK;
	return tx_verify(&item->tx, network) == ERR_OK;
}

void verify_job_run(struct verify_job *job)
{
	for (size_t i = 0; i < job->count; i++) {
		struct verify_item *item = &job->items[i];
		item->valid = item->valid || is_valid(item, &job->network);
	}
}

size_t verify_job_signatures(const struct verify_job *job)
{
	size_t count = 0;
	for (size_t i = 0; i < job->count; i++)
		count += !job->items[i].valid && job->items[i].first == NULL;
	return count;
}

static void run(void *context, void *const *jobs, size_t count)
{
	(void)context;
	for (size_t i = 0; i < count; i++)
		verify_job_run(jobs[i]);
}

void verifier_start(struct verifier *verifier, struct bus *bus)
{
	for (size_t i = 0; i < VERIFIER_THREADS; i++)
		worker_start(&verifier->workers[i], bus, run, NULL);
}

void verifier_stop(struct verifier *verifier)
{
	for (size_t i = 0; i < VERIFIER_THREADS; i++)
		worker_stop(&verifier->workers[i], free);
}

void verifier_submit(struct verifier *verifier, struct verify_job *job)
{
	CHECK(verifier_load(verifier) < WORKER_JOBS_MAX);
	worker_submit(
		verifier->workers[verifier->given++ % VERIFIER_THREADS], job);
}

size_t verifier_load(const struct verifier *verifier)
{
	return (size_t)(verifier->given - verifier->taken);
}

struct verify_job *verifier_take(struct verifier *verifier)
{
	struct verify_job *job = worker_take(
		verifier->workers[verifier->taken % VERIFIER_THREADS]);
	if (job != NULL)
		verifier->taken++;
	return job;
}

struct verify_job *verify_job_new(const struct hash *network, uint64_t task)
{
	struct verify_job *job = malloc(sizeof(*job));
	CHECK(job != NULL);
	job->next = NULL;
	job->task = task;
	job->is_last = false;
	job->network = *network;
	job->count = 0;
	job->used = 0;
	for (size_t i = 0; i < VERIFY_PATHS; i++)
		job->last_paths[i].count = 0;
	return job;
}

bool verify_job_has_room(
	const struct verify_job *job, size_t items, size_t bytes)
{
	return items <= VERIFY_ITEMS_MAX - job->count &&
	       bytes <= sizeof(job->bytes) - job->used;
}

/* Return a cleared item if the job has room for it and `size` more bytes, else
 * NULL. */
static struct verify_item *take(struct verify_job *job, size_t size)
{
	if (!verify_job_has_room(job, 1, size))
		return NULL;
	struct verify_item *item = &job->items[job->count];
	memset(item, 0, offsetof(struct verify_item, tx));
	return item;
}

/* Count the item that `take` has returned, and that has its seal now. */
static void add_tx(struct verify_job *job, struct verify_item *item)
{
	for (size_t i = job->count; item->tx.path.size > 0 && i-- > 0;) {
		const struct verify_item *other = &job->items[i];
		if (other->is_block || !seal_equal(&other->seal, &item->seal))
			continue;
		item->first = other->first != NULL ? other->first : other;
		break;
	}
	job->used += item->tx.bytes.size;
	job->count++;
}

enum err verify_job_add_tx(
	struct verify_job *job, struct view bytes, uint64_t token, bool local)
{
	struct verify_item *item = take(job, bytes.size);
	if (item == NULL)
		return ERR_FULL;
	uint8_t *to = job->bytes + job->used;
	memcpy(to, bytes.data, bytes.size);
	enum err err = tx_open(&item->tx, view_of(to, bytes.size));
	if (err != ERR_OK)
		return err;
	item->token = token;
	item->local = local;
	size_t path = item->tx.signature.bytes[0] % VERIFY_PATHS;
	item->seal = seal_of_next(&job->last_paths[path], &item->tx);
	add_tx(job, item);
	return ERR_OK;
}

struct verify_item *verify_job_add_opened(struct verify_job *job,
	struct view bytes, const struct hash *hash, const struct seal *seal)
{
	struct verify_item *item = take(job, bytes.size);
	CHECK(item != NULL);
	uint8_t *to = job->bytes + job->used;
	memcpy(to, bytes.data, bytes.size);
	tx_open_again(&item->tx, view_of(to, bytes.size), hash);
	item->seal = *seal;
	add_tx(job, item);
	return item;
}

enum err verify_job_add_block(
	struct verify_job *job, const struct block_ref *block)
{
	struct view header = block->header_bytes;
	struct verify_item *item = take(job, header.size);
	if (item == NULL)
		return ERR_FULL;
	uint8_t *to = job->bytes + job->used;
	memcpy(to, header.data, header.size);
	enum err err = block_open_header(&item->block, view_of(to, header.size),
		&block->signature, &job->network);
	if (err != ERR_OK)
		return err;
	item->is_block = true;
	job->used += header.size;
	job->count++;
	return ERR_OK;
}

/* Return the slot of a seal. A new seal replaces the old one in its slot. */
static size_t slot_of(const struct verified *verified, const struct seal *seal)
{
	uint64_t number;
	memcpy(&number, seal->hash.bytes, sizeof(number));
	return (size_t)(number * (verified->secret | 1) >>
			(64 - VERIFIED_SLOT_BITS));
}

void verified_add(struct verified *verified, const struct seal *seal)
{
	if (verified_has(verified, seal))
		return;
	verified->places[slot_of(verified, seal)] = verified->next;
	verified->seals[verified->next] = *seal;
	verified->next = (uint16_t)((verified->next + 1) % VERIFIED_MAX);
}

bool verified_has(const struct verified *verified, const struct seal *seal)
{
	uint16_t place = verified->places[slot_of(verified, seal)];

	return seal_equal(&verified->seals[place], seal);
}
