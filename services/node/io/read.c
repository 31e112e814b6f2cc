/* node/io/read.c -- reads a chain, and takes requests for its replica. */
#include "io_state.h"

#include <string.h>

#include "base/check.h"

enum err io_block(struct io *io, uint64_t height, uint8_t *out, size_t *size)
{
	struct view bytes;

	/* Until its writer has emptied it, the log has the blocks that a
	 * fetched snapshot replaces. Their heights are final now, but they may
	 * be false. */
	if (!replica_block(io->replica, height, &bytes))
		return io->pending_resets > 0
			       ? ERR_NOT_FOUND
			       : block_log_read(io->log, height, out, size);
	memcpy(out, bytes.data, bytes.size);
	*size = bytes.size;
	return ERR_OK;
}

enum err io_open_block(struct io *io, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out)
{
	size_t size;
	enum err err = io_block(io, height, bytes, &size);
	if (err == ERR_OK)
		err = block_open(out, view_of(bytes, size),
			&io->config.genesis->network);
	return err;
}

uint64_t io_first_height(const struct io *io)
{
	return block_log_base(io->log) + 1;
}

const struct state *io_ledger(const struct io *io)
{
	return chain_state(replica_chain(io->replica));
}

/* ---- certificates ---- */

/* A log that begins after a snapshot lacks that snapshot's block, but peers
 * need its certificate. The snapshot's file has the header. */
static enum err snapshot_statement(
	struct io *io, uint64_t height, struct vote_statement *out)
{
	struct snapshot_file file;
	struct block_ref block;

	enum err err =
		snapshot_file_open(&file, &io->snapshots.worker.disk, height);
	if (err != ERR_OK)
		return err;

	err = block_open_header(&block, view_of(file.header, file.header_size),
		&file.signature, &io->config.genesis->network);
	if (err == ERR_OK)
		*out = statement_of(&block);
	snapshot_file_close(&file);
	return err;
}

enum err io_statement(
	struct io *io, uint64_t height, struct vote_statement *out)
{
	struct block_ref block;
	uint8_t bytes[BLOCK_BYTES_MAX];
	if (height > replica_final(io->replica))
		return ERR_BEHIND;
	if (height == 0)
		return ERR_NOT_FOUND;
	enum err err = io_open_block(io, height, bytes, &block);
	if (err == ERR_OK)
		*out = statement_of(&block);
	else if (snapshot_statement(io, height, out) == ERR_OK)
		return ERR_OK;
	return err;
}

/* Until a height is final, this node may have another block there than the one
 * that the certificate names. */
static bool find_in_memory(const struct io *io, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	const struct newest_certificate *kept =
		&io->certificates[height % NEWEST_CERTIFICATES];

	if (kept->size == 0 || kept->height != height ||
		height > replica_final(io->replica))
		return false;
	memcpy(out, kept->bytes, kept->size);
	*size = kept->size;
	return true;
}

bool io_stored_certificate(struct io *io, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	return find_in_memory(io, height, out, size) ||
	       index_find_proof(io->index, INDEX_CERTIFICATE, height, out, size,
		       CERTIFICATE_BYTES_MAX);
}

bool io_certificate(struct io *io, uint64_t height, const struct id *voter_set,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	return io_stored_certificate(io, height, out, size) &&
	       replica_certificate_suffices(
		       io->replica, view_of(out, *size), voter_set);
}

bool io_present_certificate(struct io *io, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	struct signers voters;

	replica_proved_signers(io->replica, &voters);
	struct id voter_set = signers_id(&voters);
	return io_certificate(io, height,
		replica_names_voters(io->replica) ? &voter_set : NULL, out,
		size);
}

enum err io_add_block(struct io *io, uint64_t height, struct view certificate,
	uint8_t out[CERTIFIED_BYTES_MAX], size_t *size)
{
	uint8_t block[BLOCK_BYTES_MAX];
	size_t block_size;

	enum err err = io_block(io, height, block, &block_size);
	if (err != ERR_OK)
		return err;
	*size = certified_build(out, view_of(block, block_size), certificate);
	return *size > 0 ? ERR_OK : ERR_ENCODING;
}

struct view io_signed_before(
	struct io *io, uint64_t height, uint8_t bytes[PRECOMMIT_BYTES_MAX])
{
	size_t size;
	return io->config.engine->mines &&
			       index_find_proof(io->index, INDEX_SIGNED, height,
				       bytes, &size, PRECOMMIT_BYTES_MAX)
		       ? view_of(bytes, size)
		       : view_of(NULL, 0);
}

/* ---- requests that the replica gets in the next round ---- */

void io_later(struct io *io, struct replica_event event)
{
	CHECK(io->later_count < LATER_MAX);
	io->later[io->later_count++] = event;
}

void io_confirm_current(struct io *io, uint64_t task)
{
	io_later(io, (struct replica_event){
			     .type = REPLICA_EVENT_READ, .read.task = task});
}

void io_transfer(struct io *io)
{
	io_later(io, (struct replica_event){.type = REPLICA_EVENT_TRANSFER});
}

enum err io_certify(struct io *io, uint64_t height)
{
	if (replica_is_halted(io->replica))
		return ERR_BEHIND;
	if (io->certify_count == REPLICA_CERTIFICATES_MAX)
		return ERR_BUSY;
	enum err err =
		io_statement(io, height, &io->certify[io->certify_count]);
	io->certify_count += err == ERR_OK;
	return err;
}
