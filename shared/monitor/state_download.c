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
#include "client/host.h"
#include "clock/clock.h"
#include "service/download_pace.h"

enum {
	CHUNKS_MAX = 1 << 17, /* nodes send chunks of 32 KiB: 4 GiB in all */
	/* Only the whole state shows whether the node has lied. Until then, it
	 * takes at most this part of the free disk, or of the memory. */
	ROOM_PART = 3,
};

/* ---- one attempt ---- */

static bool has_begun(const struct download_attempt *attempt)
{
	return attempt->total > 0;
}

/* Late answers then match no request, so they cannot disturb the next attempt.
 */
static void drop_attempt(struct download_attempt *attempt)
{
	if (has_begun(attempt))
		close(attempt->file);
	*attempt = (struct download_attempt){0};
}

/* Return where the attempt keeps this request, or NULL. */
static uint64_t *find_request(
	struct download_attempt *attempt, uint64_t request)
{
	for (size_t i = 0; i < DOWNLOAD_WINDOW; i++) {
		if (attempt->requests[i] == request)
			return &attempt->requests[i];
	}
	return NULL;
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

static enum err take_first(struct download_attempt *attempt,
	const struct perch_event *event, const struct hash *network)
{
	const struct perch_state_chunk *chunk = event->state;

	if (chunk->offset != 0 || chunk->bytes.size == 0 ||
		chunk->total < chunk->bytes.size ||
		chunk->total > (uint64_t)CHUNKS_MAX * chunk->bytes.size ||
		chunk->header.size > sizeof(attempt->header) ||
		chunk->signature.size != SIGNATURE_SIZE)
		return ERR_LENGTH;

	memcpy(attempt->header, chunk->header.data, chunk->header.size);
	enum err err = block_open_header(&attempt->head,
		view_of(attempt->header, chunk->header.size),
		(const void *)chunk->signature.data, network);
	if (err != ERR_OK)
		return err;

	attempt->file = open_temporary(chunk->total);
	if (attempt->file < 0)
		return ERR_DISK;
	attempt->sender = (size_t)event->node;
	attempt->began_at = clock_monotonic();
	attempt->total = chunk->total;
	attempt->chunk = attempt->asked = chunk->bytes.size;
	return ERR_OK;
}

static enum err store_chunk(struct download_attempt *attempt,
	const struct perch_event *event, const struct hash *network)
{
	const struct perch_state_chunk *chunk = event->state;
	enum err err = has_begun(attempt) ? ERR_OK
					  : take_first(attempt, event, network);

	if (err != ERR_OK)
		return err;
	if (chunk->height != attempt->head.header.height ||
		chunk->offset > attempt->total ||
		chunk->bytes.size > attempt->total - chunk->offset)
		return ERR_LENGTH;

	if (pwrite(attempt->file, chunk->bytes.data, chunk->bytes.size,
		    (off_t)chunk->offset) != (ssize_t)chunk->bytes.size)
		return ERR_DISK;
	/* Count a chunk of the wrong size as well: the state's root shows the
	 * fault as soon as every query is answered. */
	attempt->got += attempt->chunk;
	return ERR_OK;
}

/* Ask for more chunks or, at the end, for the certificate of the state's block.
 * All chunks but the last have the size of the first one. */
static enum err ask_more(struct download_attempt *attempt, struct perch *client)
{
	uint64_t height = attempt->head.header.height;

	if (attempt->got >= attempt->total)
		return (enum err)perch_ask_certificate(
			client, height, &attempt->requests[0]);

	while (attempt->asked < attempt->total) {
		uint64_t *slot = find_request(attempt, 0), request;

		if (slot == NULL)
			break;
		enum err err = (enum err)perch_ask_state_of(client,
			attempt->sender, height, attempt->asked, &request);
		/* A full client is no fault while an answer is still due. */
		if (err != ERR_OK)
			return attempt->asked > attempt->got ? ERR_OK : err;
		*slot = request;
		attempt->asked += attempt->chunk;
	}
	return ERR_OK;
}

/* The certificate, from any node, must prove that a quorum has signed the
 * state's block. */
static enum err check_certificate(const struct state_download *download,
	const struct perch_certificate *certificate)
{
	const struct download_options *options = &download->options;
	const struct block_ref *head = &download->attempt.head;
	struct perch_certificate signed_block;

	enum err err = (enum err)perch_certificate_check(
		perch_network_of(options->client), certificate->bytes,
		certificate->size, &signed_block);
	if (err == ERR_OK)
		err = block_verify(head, &options->replay->genesis->network);
	if (err != ERR_OK)
		return err;
	return memcmp(&head->hash, &signed_block.hash, sizeof(head->hash)) == 0
		       ? ERR_OK
		       : ERR_ROOT;
}

static enum err read_part(
	const void *context, uint8_t *out, size_t size, uint64_t offset)
{
	const struct download_attempt *attempt = context;

	return pread(attempt->file, out, size, (off_t)offset) == (ssize_t)size
		       ? ERR_OK
		       : ERR_IO;
}

enum err state_download_restore(
	const struct state_download *download, struct replay *replay)
{
	const struct download_attempt *attempt = &download->attempt;

	CHECK(has_begun(attempt));
	return replay_restore_from(
		replay, &attempt->head, attempt->total, read_part, attempt);
}

/* ---- timeouts and failover ---- */

static void enter(struct state_download *download, enum download_phase phase,
	time_ms duration_ms)
{
	download->phase = phase;
	download->deadline = clock_monotonic() + duration_ms;
}

/* Drop the attempt, and ask the next node after a pause. */
static enum download_result fail_over(
	struct state_download *download, enum err err)
{
	bool had_begun = has_begun(&download->attempt);

	drop_attempt(&download->attempt);
	download->err = err;
	download->options.node++;
	enter(download, DOWNLOAD_PAUSED, DOWNLOAD_RETRY_MS);
	return had_begun ? DOWNLOAD_REJECTED : DOWNLOAD_NO_NEWS;
}

/* Ask for the newest state up to height_max. If the preferred node is down,
 * another answers. */
static enum download_result begin_attempt(struct state_download *download)
{
	struct perch *client = download->options.client;
	size_t node_count = perch_network_of(client)->node_count;
	uint64_t request;

	if (node_count == 0)
		return fail_over(download, ERR_UNREACHABLE);
	perch_prefer(client, download->options.node % node_count);
	enum err err = (enum err)perch_ask_state(
		client, download->options.height_max, 0, &request);
	if (err != ERR_OK)
		return fail_over(download, err);

	download->attempt.requests[0] = request;
	enter(download, DOWNLOAD_RECEIVING, DOWNLOAD_SILENT_MS);
	return DOWNLOAD_NO_NEWS;
}

void state_download_start(
	struct state_download *download, const struct download_options *options)
{
	state_download_stop(download);
	download->options = *options;
	download->old_states = 0;
	download->old_senders = 0;
	enter(download, DOWNLOAD_PAUSED, options->delay_ms);
	if (options->delay_ms == 0)
		begin_attempt(download);
}

void state_download_stop(struct state_download *download)
{
	drop_attempt(&download->attempt);
	download->phase = DOWNLOAD_IDLE;
}

bool state_download_is_running(const struct state_download *download)
{
	return download->phase != DOWNLOAD_IDLE;
}

enum download_result state_download_tick(struct state_download *download)
{
	if (!state_download_is_running(download) ||
		clock_monotonic() < download->deadline)
		return DOWNLOAD_NO_NEWS;
	return download->phase == DOWNLOAD_PAUSED
		       ? begin_attempt(download)
		       : fail_over(download, ERR_TIMEOUT);
}

/* ---- answers ---- */

static enum download_result end_without_state(struct state_download *download)
{
	state_download_stop(download);
	return DOWNLOAD_NO_STATE;
}

/* A node that offers a useless state may be at fault. So ask others, until one
 * of all these nodes must be honest, or each node has had its turn. */
static enum download_result on_old_state(
	struct state_download *download, int node)
{
	const struct perch *client = download->options.client;

	download->old_senders |= UINT64_C(1) << node;
	if (perch_has_honest(client, download->old_senders) ||
		++download->old_states >= perch_network_of(client)->node_count)
		return end_without_state(download);
	download->options.node++;
	return begin_attempt(download);
}

static bool is_late(const struct state_download *download)
{
	const struct download_attempt *attempt = &download->attempt;

	return attempt->got < attempt->total &&
	       download_pace_is_late(download_pace_ms(download->late_senders),
		       attempt->got, attempt->total,
		       clock_monotonic() - attempt->began_at);
}

static bool is_wanted(const struct download_options *options, uint64_t height)
{
	return (options->height_max == 0 || height <= options->height_max) &&
	       (options->newer_than == NULL ||
		       height > chain_tip(options->newer_than->chain).height);
}

static enum download_result on_chunk(
	struct state_download *download, const struct perch_event *event)
{
	const struct download_options *options = &download->options;
	struct download_attempt *attempt = &download->attempt;

	if (!has_begun(attempt) && !is_wanted(options, event->state->height))
		return on_old_state(download, event->node);

	enum err err =
		store_chunk(attempt, event, &options->replay->genesis->network);
	if (err == ERR_OK && is_late(download)) {
		download->late_senders++;
		err = ERR_TIMEOUT;
	}
	if (err == ERR_OK)
		err = ask_more(attempt, options->client);
	if (err != ERR_OK) {
		fail_over(download, err);
		return DOWNLOAD_REJECTED; /* also for an invalid first chunk */
	}

	enter(download, DOWNLOAD_RECEIVING, DOWNLOAD_SILENT_MS);
	return DOWNLOAD_NO_NEWS;
}

static enum download_result on_certificate(struct state_download *download,
	const struct perch_certificate *certificate)
{
	enum err err = check_certificate(download, certificate);

	if (err == ERR_OK)
		err = state_download_restore(
			download, download->options.replay);
	if (err != ERR_OK)
		return fail_over(download, err);
	download->phase = DOWNLOAD_IDLE;
	return DOWNLOAD_LOADED;
}

enum download_result state_download_event(
	struct state_download *download, const struct perch_event *event)
{
	uint64_t *request = find_request(&download->attempt, event->request);

	if (event->request == 0 || request == NULL)
		return DOWNLOAD_NO_NEWS;
	*request = 0;

	if (event->type == PERCH_EVENT_STATE)
		return on_chunk(download, event);
	if (event->type == PERCH_EVENT_CERTIFICATE)
		return on_certificate(download, event->certificate);
	/* libperch reports this refusal only after it has asked other nodes. */
	if (event->err == PERCH_ERR_NOT_FOUND && !has_begun(&download->attempt))
		return end_without_state(download);
	return fail_over(download, (enum err)event->err);
}
