/* monitor/state_download.c -- download the ledger's state in chunks of equal
 * size.
 */
#include "monitor/state_download.h"

#include <perch/clearance.h>

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum {
	CHUNKS_MAX = 8192,    /* nodes send chunks of 32 KiB */
	CHUNKS_OPEN_MAX = 16, /* unanswered queries for chunks of the state */
};

void state_download_drop(struct state_download *download)
{
	free(download->bytes);
	memset(download, 0, sizeof(*download));
}

/* Ask for more chunks. All but the last have the size of the first one. */
static void ask_chunks(struct state_download *download, struct perch *client)
{
	uint64_t request, open = CHUNKS_OPEN_MAX * download->chunk;
	while (download->asked < download->total &&
		download->asked < download->got + open &&
		perch_ask_state(client, download->head.header.height,
			download->asked, &request) == PERCH_OK)
		download->asked += download->chunk;
}

static enum err take_first(struct state_download *download,
	const struct perch_state_chunk *chunk, const struct hash *network)
{
	if (chunk->offset != 0 || chunk->bytes.size == 0 ||
		chunk->total > CHUNKS_MAX * chunk->bytes.size ||
		chunk->header.size > sizeof(download->header) ||
		chunk->signature.size != SIGNATURE_SIZE)
		return ERR_LENGTH;

	memcpy(download->header, chunk->header.data, chunk->header.size);
	enum err err = block_open_header(&download->head,
		view_of(download->header, chunk->header.size),
		(const void *)chunk->signature.data, network);
	if (err != ERR_OK)
		return err;

	download->total = chunk->total;
	download->chunk = download->asked = chunk->bytes.size;
	download->bytes = calloc(1, chunk->total);
	CHECK(download->bytes != NULL);
	return ERR_OK;
}

enum err state_download_take(struct state_download *download,
	struct perch *client, const struct perch_state_chunk *chunk,
	const struct hash *network)
{
	enum err err = ERR_OK;
	uint64_t request;

	if (download->bytes == NULL)
		err = take_first(download, chunk, network);
	if (err != ERR_OK)
		return err;

	if (chunk->height != download->head.header.height ||
		chunk->offset > download->total ||
		chunk->bytes.size > download->total - chunk->offset)
		return ERR_LENGTH;

	memcpy(download->bytes + chunk->offset, chunk->bytes.data,
		chunk->bytes.size);
	/* Count a chunk of the wrong size as well: the state's root shows the
	 * fault as soon as every query is answered. */
	download->got += download->chunk;

	if (download->got >= download->total)
		return (enum err)perch_ask_certificate(
			client, chunk->height, &request);
	ask_chunks(download, client);
	return ERR_OK;
}

enum err state_download_load(const struct state_download *download,
	const struct perch_network *network,
	const struct perch_certificate *certificate, struct replay *replay)
{
	const struct block_ref *head = &download->head;
	struct perch_certificate signed_block;
	enum err err = (enum err)perch_certificate_check(
		network, certificate->bytes, certificate->size, &signed_block);
	if (err == ERR_OK)
		err = block_verify(head, &replay->genesis->network);
	if (err == ERR_OK && memcmp(&head->hash, &signed_block.hash,
				     sizeof(head->hash)) != 0)
		err = ERR_ROOT;
	return err != ERR_OK
		       ? err
		       : replay_restore(replay, head,
				 view_of(download->bytes, download->total));
}
