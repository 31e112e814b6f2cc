/* service/verifier.c -- verify batches; store which transactions are valid. */
#include "service/verifier.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

void verify_job_run(struct verify_job *job)
{
	for (size_t i = 0; i < job->count; i++) {
		struct verify_item *item = &job->items[i];
		if (item->valid)
			continue;
		enum err err =
			item->is_block
				? block_verify(&item->block, &job->network)
				: tx_verify(&item->tx, &job->network);
		item->valid = err == ERR_OK;
	}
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
	return job;
}

/* Return a cleared item if the job has room for it and `size` more bytes, else
 * NULL. */
static struct verify_item *take(struct verify_job *job, size_t size)
{
	if (job->count == VERIFY_ITEMS_MAX ||
		size > sizeof(job->bytes) - job->used)
		return NULL;
	struct verify_item *item = &job->items[job->count];
	memset(item, 0, offsetof(struct verify_item, tx));
	return item;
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
	job->used += bytes.size;
	job->count++;
	return ERR_OK;
}

struct verify_item *verify_job_add_opened(
	struct verify_job *job, struct view bytes, const struct hash *hash)
{
	struct verify_item *item = take(job, bytes.size);
	if (item == NULL)
		return NULL;
	uint8_t *to = job->bytes + job->used;
	memcpy(to, bytes.data, bytes.size);
	tx_open_again(&item->tx, view_of(to, bytes.size), hash);
	job->used += bytes.size;
	job->count++;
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

/* Return the slot of a hash in the table of verified transactions. A new hash
 * replaces the old one in its slot. */
static size_t slot_of(const struct hash *hash)
{
	uint32_t index;
	memcpy(&index, hash->bytes, sizeof(index));
	return index % VERIFIED_MAX;
}

void verified_add(struct verified *verified, const struct tx_view *tx)
{
	verified->txs[slot_of(&tx->hash)] =
		(struct verified_tx){tx->hash, tx->signature};
}

bool verified_has(const struct verified *verified, const struct tx_view *tx)
{
	const struct verified_tx *found = &verified->txs[slot_of(&tx->hash)];
	return hash_equal(&found->hash, &tx->hash) &&
	       memcmp(&found->signature, &tx->signature,
		       sizeof(tx->signature)) == 0;
}
