/* node/io/mine.c -- connect the replica with the miner threads.
 *
 * Headers go to the threads, nonces come back.
 */
#include "io_state.h"

#include "base/check.h"
#include "base/integers.h"
#include "clock/clock.h"
#include "consensus/pow/mined_header.h"
#include "consensus/pow/target.h"

void io_mine_start(struct io *io)
{
	const struct io_config *config = &io->config;
	if (!config->engine->mines || config->mine == MINE_NEVER ||
		config->miners == 0)
		return;
	miner_start(&io->miner, config->bus, config->miners, config->hash_rate,
		clock_random(), mined_header_build);
}

void io_mine_update(struct io *io, const struct replica_effect *effect)
{
	struct number target;
	uint8_t bytes[32];
	if (io->miner == NULL)
		return;
	if (effect->bytes.size == 0) {
		miner_cancel(io->miner);
		return;
	}
	bool exists = target_of_bits(&target, effect->bits);
	CHECK(exists);
	number_little(&target, bytes);
	miner_search(
		io->miner, effect->task, effect->bytes, effect->field, bytes);
}

void io_let_mine(struct io *io, bool allowed)
{
	if (io->miner != NULL)
		miner_pause(io->miner, !allowed);
}

/* ---- mining statistics ---- */

/* Clamp to the largest number that a message can hold. */
static uint64_t clamp(uint64_t value)
{
	static const uint64_t most = (UINT64_C(1) << 53) - 1;
	return value < most ? value : most;
}

/* Return the chain's total work, which is its expected number of hashes, or
 * UINT64_MAX if it is larger. */
static uint64_t work_of(const struct mining_stats *stats)
{
	for (size_t i = 0; i < sizeof(stats->work) - 8; i++) {
		if (stats->work[i] != 0)
			return UINT64_MAX;
	}
	return big_get64(stats->work + sizeof(stats->work) - 8);
}

static uint64_t faults_of(const struct mining_stats *stats)
{
	uint64_t faults = 0;
	for (size_t i = 0; i < ENGINE_FAULTS; i++)
		faults += stats->faults[i];
	return faults;
}

size_t io_mining_stats(struct io *io, struct named_number out[IO_STATS_MAX])
{
	struct miner *miner = io->miner;
	struct engine_status status;
	const struct mining_stats *stats = &status.mining_stats;

	if (!io->config.engine->mines)
		return 0;

	replica_status(io->replica, &status);
	const struct {
		const char *name;
		uint64_t value;
	} all[IO_STATS_MAX] = {
		{"miners", miner == NULL ? 0 : io->config.miners},
		{"hash_rate", miner == NULL
				      ? 0
				      : miner_rate(miner, clock_monotonic())},
		{"hashes", miner == NULL ? 0 : miner_hashes(miner)},
		{"bits", stats->bits},
		{"work", work_of(stats)},
		{"branches", stats->branches},
		{"reverts", stats->reverts},
		{"deepest", stats->deepest},
		{"announced", stats->announced},
		{"sent", stats->sent},
		{"spared", stats->headers_repeated},
		{"doubled", stats->bodies_repeated},
		{"faults", faults_of(stats)},
	};

	for (size_t i = 0; i < IO_STATS_MAX; i++)
		out[i] = (struct named_number){
			.name = view_text(all[i].name),
			.value = clamp(all[i].value),
		};
	return IO_STATS_MAX;
}
