/* node/runner_read.c -- reads a chain, and takes requests for its core. */
#include "runner_state.h"

#include <string.h>

#include "base/check.h"

enum err runner_block(
	struct runner *runner, uint64_t height, uint8_t *out, size_t *size)
{
	struct view bytes;
	if (!replica_block(runner->replica, height, &bytes))
		return block_log_read(runner->log, height, out, size);
	memcpy(out, bytes.data, bytes.size);
	*size = bytes.size;
	return ERR_OK;
}

enum err runner_open_block(struct runner *runner, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block_ref *out)
{
	size_t size;
	enum err err = runner_block(runner, height, bytes, &size);
	if (err == ERR_OK)
		err = block_open(out, view_of(bytes, size),
			&runner->config.genesis->network);
	return err;
}

uint64_t runner_first_height(const struct runner *runner)
{
	return block_log_base(runner->log) + 1;
}

const struct state *runner_ledger(const struct runner *runner)
{
	return chain_state(replica_chain(runner->replica));
}

/* ---- certificates ---- */

enum err runner_statement(struct runner *runner, uint64_t height,
	struct checkpoint_statement *out)
{
	struct block_ref block;
	uint8_t bytes[BLOCK_BYTES_MAX];
	if (height > replica_final(runner->replica))
		return ERR_BEHIND;
	if (height == 0)
		return ERR_NOT_FOUND;
	enum err err = runner_open_block(runner, height, bytes, &block);
	if (err == ERR_OK)
		*out = checkpoint_of(&block);
	return err;
}

bool runner_certificate(struct runner *runner, uint64_t height,
	uint8_t out[CERTIFICATE_BYTES_MAX], size_t *size)
{
	return index_find_proof(runner->index, INDEX_CERTIFICATE, height, out,
		       size, CERTIFICATE_BYTES_MAX) &&
	       replica_certificate_suffices(
		       runner->replica, view_of(out, *size));
}

enum err runner_add_block(struct runner *runner, uint64_t height,
	struct view certificate, uint8_t out[CERTIFIED_BYTES_MAX], size_t *size)
{
	struct certificate decoded;
	struct checkpoint_statement statement;
	struct certified certified = {.endorsements_count = 0};
	uint8_t block[BLOCK_BYTES_MAX];
	size_t block_size;

	enum err err = certificate_decode(&decoded, certificate);
	if (err == ERR_OK)
		err = checkpoint_statement_decode(
			&statement, decoded.statement);
	if (err == ERR_OK)
		err = runner_block(runner, height, block, &block_size);
	if (err != ERR_OK)
		return err;

	certified.block = view_of(block, block_size);
	certified.endorsements_count = decoded.endorsements_count;
	memcpy(certified.endorsements, decoded.endorsements,
		sizeof(certified.endorsements));
	certified.round = statement.round;

	*size = certified_encode(out, CERTIFIED_BYTES_MAX, &certified);
	CHECK(*size > 0);
	return ERR_OK;
}

struct view runner_signed_before(struct runner *runner, uint64_t height,
	uint8_t bytes[CHECKPOINT_BYTES_MAX])
{
	size_t size;
	return runner->config.engine->mines &&
			       index_find_proof(runner->index, INDEX_SIGNED,
				       height, bytes, &size,
				       CHECKPOINT_BYTES_MAX)
		       ? view_of(bytes, size)
		       : view_of(NULL, 0);
}

/* ---- requests that the core gets in the next round ---- */

void runner_later(struct runner *runner, struct event event)
{
	CHECK(runner->later_count < LATER_MAX);
	runner->later[runner->later_count++] = event;
}

void runner_confirm_current(struct runner *runner, uint64_t task)
{
	runner_later(
		runner, (struct event){.type = EVENT_READ, .read.task = task});
}

void runner_transfer(struct runner *runner)
{
	runner_later(runner, (struct event){.type = EVENT_TRANSFER});
}

enum err runner_certify(struct runner *runner, uint64_t height)
{
	if (runner->core.halted)
		return ERR_BEHIND;
	if (runner->certify_count == NODE_CERTIFICATES_MAX)
		return ERR_BUSY;
	enum err err = runner_statement(
		runner, height, &runner->certify[runner->certify_count]);
	runner->certify_count += err == ERR_OK;
	return err;
}
