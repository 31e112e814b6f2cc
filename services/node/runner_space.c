/* node/runner_space.c -- keeps a node's disk from becoming full.
 *
 * The oldest blocks are deleted when all blocks take too much space. If the
 * disk is nearly full anyway, the node refuses new transactions.
 */
#include "runner_state.h"

#include "service/log.h"

enum { NEAR_PERCENT = 80, CHECK_MS = 1000 };

static const double GB = 1e9;
static const uint64_t KEEP_MAX = UINT64_C(50000000000);
/* A log can exceed its limit by the blocks between two states. */
static const uint64_t EXCESS_MAX = UINT64_C(500000000);

uint64_t space_default(uint64_t disk_size, uint64_t log_size, uint64_t *limit)
{
	*limit = KEEP_MAX;
	if (disk_size > 0 && disk_size / 2 < KEEP_MAX)
		*limit = disk_size / 2;
	return log_size <= *limit + EXCESS_MAX ? *limit : 0;
}

static uint64_t find_default(const struct runner *runner)
{
	uint64_t used = block_log_bytes(runner->log), limit;
	if (space_default(
		    block_log_disk_space(runner->log).size, used, &limit) > 0)
		return limit;
	log_warn("disk",
		"the blocks in %s take %.1f GB, and a node keeps %.1f GB by "
		"default. None is deleted until you decide: say keep-gb = 0 to "
		"keep all of them, or how many GB to keep",
		runner->config.directory, (double)used / GB,
		(double)limit / GB);
	return 0;
}

/* Warn once that the log will soon lose its oldest blocks. */
static void warn_near(struct runner *runner)
{
	uint64_t used = block_log_bytes(runner->log);
	uint64_t limit = runner->space.log_max;
	if (limit == 0 || runner->space.has_warned ||
		used / NEAR_PERCENT < limit / 100)
		return;
	runner->space.has_warned = true;
	log_warn("disk",
		"the blocks in %s take %.1f GB. At %.1f GB, this node deletes "
		"the oldest ones. To have all of them, copy them before with "
		"perch-node backup, or say keep-gb = 0",
		runner->config.directory, (double)used / GB,
		(double)limit / GB);
}

void runner_space_start(struct runner *runner)
{
	const struct runner_config *config = &runner->config;
	if (config->keep_blocks > 0 || config->engine->mines)
		runner->space.log_max = 0;
	else if (config->keep_bytes == KEEP_DEFAULT)
		runner->space.log_max = find_default(runner);
	else
		runner->space.log_max = config->keep_bytes;
	warn_near(runner);
}

/* Delete the blocks that are too many, but none after the state at `height`.
 * Return false if there are none. */
static bool delete_blocks(struct runner *runner, uint64_t height)
{
	if (runner->config.keep_blocks == 0 && runner->space.log_max == 0)
		return false;

	if (runner->config.keep_blocks == 0) {
		uint64_t surplus =
			block_log_surplus(runner->log, runner->space.log_max);
		warn_near(runner);
		if (surplus == block_log_base(runner->log))
			return false;
		if (surplus < height)
			height = surplus;
		log_info("disk", "the blocks up to %llu are deleted",
			(unsigned long long)height);
	}

	worker_give(runner->log_writer, log_job_new(LOG_JOB_COMPACT, height));
	return true;
}

/* The index keeps two snapshots. Let the engine's log begin after the older
 * one, so that a peer that was offline can still fetch a state and the blocks
 * after it. An engine that has all blocks from the first one on offers no
 * state. Nodes that mine fetch no state, so they keep all blocks. */
void runner_compact(struct runner *runner, uint64_t newest)
{
	uint64_t before = runner->snapshot_height;
	runner->snapshot_height = newest;
	if (runner->config.engine->mines || before == 0 || before >= newest ||
		before > replica_final(runner->replica))
		return;
	if (!delete_blocks(runner, before) &&
		replica_log_base(runner->replica) == 0)
		return;
	runner_later(runner, (struct event){.type = EVENT_COMPACTED,
				     .compacted.height = before});
}

/* Refuse new transactions while the disk is nearly full. A full disk ends this
 * process, and the network then lacks this node's vote. Blocks that other nodes
 * order are still written. */
void runner_space_work(struct runner *runner, time_ms now)
{
	if (runner->config.disk_percent == 0 || now < runner->space.check_at)
		return;
	runner->space.check_at = now + CHECK_MS;

	struct disk_space space = block_log_disk_space(runner->log);
	int used = space.used_percent;
	bool low = used >= runner->config.disk_percent;

	if (low && !runner->space.is_low)
		log_warn("disk",
			"%d %% of the disk of %s is used: nothing new is taken "
			"from wallets; make room there",
			used, runner->config.directory);
	if (!low && runner->space.is_low)
		log_info("disk", "there is room again: %d %% used", used);

	runner->space.is_low = low;
	runner->space.free = space.free;
}
