/* monitor/state_download.c -- download the ledger's state in chunks of equal
 * size, to a temporary file.
 */
#include "monitor/state_download.h"

#include <perch/clearance.h>

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	CHUNKS_MAX = 1 << 17, /* nodes send chunks of 32 KiB: 4 GiB in all */
	CHUNKS_OPEN_MAX = 16, /* unanswered queries for chunks of the state */
	/* Only the whole state shows whether the node has lied. Until then, it
	 * takes at most this part of the free disk, or of the memory. */
	ROOM_PART = 3,
	DOUBLINGS_MAX = 10, /* the timeout grows to 34 hours */
};

bool state_download_has_begun(const struct state_download *download)
{
	return download->total > 0;
}

void state_download_drop(struct state_download *download)
{
	unsigned doublings = download->doublings;

	if (download->is_late && doublings < DOUBLINGS_MAX)
		doublings++;
	if (state_download_has_begun(download))
		close(download->file);
	*download = (struct state_download){.doublings = doublings};
}

/* Return a file without a name that has room for `size` bytes, or -1. A program
 * that may write nowhere gets one in memory. */
static int open_temporary(uint64_t size)
{
	const char *directory = getenv("TMPDIR");
	struct statvfs disk;
	int file = open(directory != NULL ? directory : "/var/tmp",
		O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);

	if (file >= 0 && fstatvfs(file, &disk) == 0 &&
		size <= (uint64_t)disk.f_bavail * disk.f_frsize / ROOM_PART)
		return file;
	if (file >= 0)
		close(file);

	uint64_t memory = (uint64_t)sysconf(_SC_PHYS_PAGES) *
			  (uint64_t)sysconf(_SC_PAGESIZE);
	return size <= memory / ROOM_PART ? memfd_create("state", MFD_CLOEXEC)
					  : -1;
}

/* Ask for more chunks. All but the last have the size of the first one. */
static void ask_chunks(struct state_download *download, struct perch *client)
{
	uint64_t request, open = CHUNKS_OPEN_MAX * download->chunk;
	while (download->asked < download->total &&
		download->asked < download->got + open &&
		perch_ask_state_of(client, (size_t)download->node,
			download->head.header.height, download->asked,
			&request) == PERCH_OK)
		download->asked += download->chunk;
}

static enum err take_first(struct state_download *download,
	const struct perch_event *event, const struct hash *network)
{
	const struct perch_state_chunk *chunk = event->state;

	if (chunk->offset != 0 || chunk->bytes.size == 0 ||
		chunk->total < chunk->bytes.size ||
		chunk->total > (uint64_t)CHUNKS_MAX * chunk->bytes.size ||
		chunk->header.size > sizeof(download->header) ||
		chunk->signature.size != SIGNATURE_SIZE)
		return ERR_LENGTH;

	memcpy(download->header, chunk->header.data, chunk->header.size);
	enum err err = block_open_header(&download->head,
		view_of(download->header, chunk->header.size),
		(const void *)chunk->signature.data, network);
	if (err != ERR_OK)
		return err;

	download->file = open_temporary(chunk->total);
	if (download->file < 0)
		return ERR_DISK;
	download->node = event->node;
	download->began_at = clock_monotonic();
	download->total = chunk->total;
	download->chunk = download->asked = chunk->bytes.size;
	return ERR_OK;
}

/* The pace is a share of the total, so a false total gains no time. */
static bool is_late(const struct state_download *download)
{
	uint64_t pace_ms = (uint64_t)DOWNLOAD_PACE_MS << download->doublings;
	uint64_t earned_ms = pace_ms * download->got / download->total;

	return clock_monotonic() - download->began_at >
	       DOWNLOAD_LATE_MS + (time_ms)earned_ms;
}

enum err state_download_take(struct state_download *download,
	struct perch *client, const struct perch_event *event,
	const struct hash *network)
{
	const struct perch_state_chunk *chunk = event->state;
	enum err err = ERR_OK;
	uint64_t request;

	if (!state_download_has_begun(download))
		err = take_first(download, event, network);
	if (err != ERR_OK)
		return err;
	if (event->node != download->node)
		return ERR_OK; /* a late answer to an earlier download */

	if (chunk->height != download->head.header.height ||
		chunk->offset > download->total ||
		chunk->bytes.size > download->total - chunk->offset)
		return ERR_LENGTH;

	if (pwrite(download->file, chunk->bytes.data, chunk->bytes.size,
		    (off_t)chunk->offset) != (ssize_t)chunk->bytes.size)
		return ERR_DISK;
	/* Count a chunk of the wrong size as well: the state's root shows the
	 * fault as soon as every query is answered. */
	download->got += download->chunk;

	if (download->got >= download->total)
		return (enum err)perch_ask_certificate(
			client, chunk->height, &request);

	download->is_late = download->is_late || is_late(download);
	if (download->is_late)
		return ERR_TIMEOUT;
	ask_chunks(download, client);
	return ERR_OK;
}

static enum err read_part(
	const void *context, uint8_t *out, size_t size, uint64_t offset)
{
	const struct state_download *download = context;

	return pread(download->file, out, size, (off_t)offset) == (ssize_t)size
		       ? ERR_OK
		       : ERR_IO;
}

enum err state_download_restore(
	const struct state_download *download, struct replay *replay)
{
	CHECK(state_download_has_begun(download));
	return replay_restore_from(
		replay, &download->head, download->total, read_part, download);
}

enum err state_download_load(const struct state_download *download,
	const struct perch_network *network,
	const struct perch_certificate *certificate, struct replay *replay)
{
	const struct block_ref *head = &download->head;
	struct perch_certificate signed_block;

	if (!state_download_has_begun(download))
		return ERR_NOT_FOUND; /* the answer to an earlier download */

	enum err err = (enum err)perch_certificate_check(
		network, certificate->bytes, certificate->size, &signed_block);
	if (err == ERR_OK)
		err = block_verify(head, &replay->genesis->network);
	if (err == ERR_OK && memcmp(&head->hash, &signed_block.hash,
				     sizeof(head->hash)) != 0)
		err = ERR_ROOT;
	return err != ERR_OK ? err : state_download_restore(download, replay);
}
