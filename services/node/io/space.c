/* node/io/space.c -- keeps a node's disk from becoming full.
 *
 * The oldest blocks are deleted when all blocks take too much space. By
 * default, those of the last 24 months stay while the disk has room. If the
 * disk is nearly full anyway, the node refuses new transactions.
 */
#include "io_state.h"

#include "base/hex.h"
#include "gen/table.h"

#include "last_backup.h"
#include "service/log.h"

enum {
	NEAR_PERCENT = 80,
	/* Young blocks are deleted so far below the percentage of the disk at
	 * which the node refuses transactions. */
	SPARE_PERCENT = 5,
	CHECK_MS = 1000,
	DELETE_MS = 250, /* time between two files that are deleted */
	WARN_MS = 600000,
};

static const double GB = 1e9;
static const uint64_t KEEP_MAX = UINT64_C(50000000000);
/* A log can exceed its limit by the blocks between two states: a hundredth. */
static const uint64_t EXCESS_PART = 100;
#define DAY_MS (INT64_C(24) * 60 * 60 * 1000)
/* Flight records are kept for 24 months. A reservation can be made 30 days
 * before its flight. */
static const time_ms RECORDS_MS = (731 + 30) * DAY_MS;
/* A log can have blocks that are so much older: only whole files are deleted.
 */
static const time_ms EXCESS_MS = 31 * DAY_MS;

uint64_t space_default(uint64_t disk_size)
{
	return disk_size > 0 && disk_size / 2 < KEEP_MAX ? disk_size / 2
							 : KEEP_MAX;
}

/* Return the time of a block, or `unknown` if it cannot be read. */
static time_ms time_of(struct io *io, uint64_t height, time_ms unknown)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_ref block;
	size_t size;

	if (block_log_read(io->log, height, bytes, &size) != ERR_OK ||
		block_open(&block, view_of(bytes, size),
			&io->config.genesis->network) != ERR_OK)
		return unknown;
	return (time_ms)block.header.time;
}

/* Return the height up to which all blocks are older than `age`, at most
 * `height`. The clock or the ledger's time can be wrong, so both must agree. */
static uint64_t last_older(struct io *io, time_ms age, uint64_t height)
{
	time_ms now = time_of(io, block_log_tip(io->log), 0);
	uint64_t low = block_log_base(io->log);

	if (now > clock_wall())
		now = clock_wall();
	while (low < height) {
		uint64_t middle = height - (height - low) / 2;

		if (time_of(io, middle, INT64_MAX) < now - age)
			low = middle;
		else
			height = middle - 1;
	}
	return low;
}

/* Return the default limit, or 0 if the log has far more blocks than the
 * default would have left. Then it was made with another setting. Deleting
 * is permanent, so its owner has to decide. */
static uint64_t find_default(struct io *io)
{
	const struct block_log *log = io->log;
	uint64_t limit = space_default(block_log_disk_space(log).size);

	if (last_older(io, RECORDS_MS + EXCESS_MS,
		    block_log_surplus(log, limit + limit / EXCESS_PART)) ==
		block_log_base(log))
		return limit;
	log_warn("disk",
		"the blocks in %s take %.1f GB, and by default a node keeps "
		"only 24 months or %.1f GB of blocks. No block is deleted "
		"until you set keep-gb: set keep-gb = 0 to keep all blocks, or "
		"set it to the number of GB to keep",
		io->config.directory, (double)block_log_bytes(log) / GB,
		(double)limit / GB);
	return 0;
}

/* Warn once that the log will soon lose its oldest blocks. */
static void warn_near(struct io *io)
{
	uint64_t used = block_log_bytes(io->log);
	uint64_t limit = io->space.log_max;
	if (limit == 0 || io->space.has_warned ||
		used / NEAR_PERCENT < limit / 100)
		return;
	io->space.has_warned = true;
	log_warn("disk",
		"the blocks in %s take %.1f GB. At %.1f GB, this node deletes "
		"the oldest blocks%s. To preserve them, copy them first with "
		"perch-node backup, or set keep-gb = 0",
		io->config.directory, (double)used / GB, (double)limit / GB,
		io->space.keeps_records ? ", but keeps the last 24 months "
					  "while its disk has room"
					: "");
}

void io_space_start(struct io *io)
{
	const struct io_config *config = &io->config;
	io->space.keeps_records = config->keep_bytes == KEEP_DEFAULT;
	if (config->keep_blocks > 0 || config->engine->mines)
		io->space.log_max = 0;
	else if (io->space.keeps_records)
		io->space.log_max = find_default(io);
	else
		io->space.log_max = config->keep_bytes;
	warn_near(io);
}

/* Return the height up to which blocks must go, however young, because the disk
 * is nearly full. A node that refuses transactions clears no landing. */
static uint64_t last_without_room(const struct io *io)
{
	struct disk_space disk = block_log_disk_space(io->log);
	int most = io->config.disk_percent > 0 ? io->config.disk_percent : 100;
	int over = disk.used_percent + SPARE_PERCENT - most;
	uint64_t used = block_log_bytes(io->log);
	/* The next snapshot is written before an old one is deleted. */
	int64_t lacking = (int64_t)(disk.size / 100) * over +
			  (int64_t)io->snapshots.newest_size;
	uint64_t excess = lacking > 0 ? (uint64_t)lacking : 0;

	return block_log_surplus(io->log, excess < used ? used - excess : 0);
}

uint64_t io_space_oldest_snapshot(const struct io *io)
{
	const struct space *space = &io->space;
	uint64_t base = block_log_base(io->log);

	if (io->config.keep_blocks > 0 || space->is_low || space->is_tight ||
		block_log_disk_space(io->log).free / 4 <
			io->snapshots.newest_size ||
		(space->keeps_records && space->log_max > 0 &&
			last_without_room(io) > base))
		return UINT64_MAX;
	return space->delete_to > base ? space->delete_to : base;
}

/* Return up to which of the blocks below `height` the default deletes. Young
 * blocks stay until the snapshots for clients have been deleted. */
static uint64_t spare_records(struct io *io, uint64_t height)
{
	uint64_t old = last_older(io, RECORDS_MS, height);
	uint64_t forced = last_without_room(io);

	if (old >= height || old >= forced || io->snapshots.may_have_older)
		return old;
	log_warn("disk",
		"the disk of %s is too small for 24 months of blocks, so this "
		"node deletes blocks before they are that old. These blocks "
		"are the proof of the flight log. Free disk space, or preserve "
		"the blocks with perch-node backup",
		io->config.directory);
	return forced < height ? forced : height;
}

uint64_t io_space_surplus(struct io *io, uint64_t height)
{
	if (io->space.log_max == 0)
		return 0;

	uint64_t surplus = block_log_surplus(io->log, io->space.log_max);
	if (surplus < height)
		height = surplus;
	return io->space.keeps_records ? spare_records(io, height) : height;
}

/* Old blocks never fill the disk so far that the node refuses transactions.
 * While a file is fetched, it takes twice its size. */
bool io_space_wants_older(struct io *io)
{
	const struct space *space = &io->space;
	struct disk_space disk = block_log_disk_space(io->log);
	int most = io->config.disk_percent > 0 ? io->config.disk_percent : 100;
	uint64_t base = block_log_base(io->log);

	if (io->config.keep_blocks > 0 || space->has_pruned ||
		disk.free < 4 * (uint64_t)LOG_SEGMENT_SIZE ||
		disk.used_percent + SPARE_PERCENT >= most)
		return false;
	if (space->log_max == 0 ||
		block_log_bytes(io->log) + LOG_SEGMENT_SIZE <= space->log_max)
		return true;
	return space->keeps_records && !space->is_tight &&
	       last_older(io, RECORDS_MS, base + 1) == base;
}

/* Delete the blocks that are too many, but none after the state at `height`.
 * Return false if there are none. */
static bool delete_blocks(struct io *io, uint64_t height)
{
	if (io->config.keep_blocks == 0) {
		warn_near(io);
		height = io_space_surplus(io, height);
		if (height <= block_log_base(io->log))
			return false;
		log_info("disk", "the blocks up to %llu are deleted",
			(unsigned long long)height);
	}

	io->space.has_pruned = true;
	io->space.delete_to = height;
	return true;
}

/* Let the log's writer delete one file. It writes no block meanwhile, so it
 * must not get a thousand files at once, as after a change of keep-gb. */
static void delete_file(struct io *io, time_ms now)
{
	struct space *space = &io->space;

	if (space->delete_to == 0 || now < space->delete_at)
		return;
	space->delete_at = now + DELETE_MS;

	uint64_t bytes = block_log_bytes(io->log);
	uint64_t end = block_log_surplus(io->log, bytes > 0 ? bytes - 1 : 0);
	if (end > block_log_base(io->log) && end <= space->delete_to)
		worker_submit(io->log_writer, log_job_compact(end));
	else
		space->delete_to = 0;
}

/* The engine's log begins after the older of two snapshots, so that a peer that
 * was offline for a short time gets blocks, and needs no state. An engine that
 * has all blocks from the first one on offers no state. Nodes that mine fetch
 * no state, so they keep all blocks. */
bool io_compact(struct io *io, uint64_t before)
{
	if (io->config.engine->mines || before == 0 ||
		io_snapshots_are_held(io, clock_monotonic()))
		return false;
	return delete_blocks(io, before) || replica_log_base(io->replica) != 0;
}

/* ---- a disk that is nearly full ---- */

static const struct token_rate WALLET_RATE = {
	.tokens = SPACE_WALLET_BYTES, .period = 1000, .burst = SPACE_BURST_MS};

static struct space_use *find_use(
	struct space *space, const struct share *share)
{
	for (size_t i = 0; i < space->use_count; i++) {
		if (key_equal(&space->uses[i].last.party, &share->party))
			return &space->uses[i];
	}
	return NULL;
}

/* True if a transaction is one operation that a person on a pad or an aircraft
 * in the air needs, or that stops a stolen device. A landing waits for each
 * report that ends a lock. */
static bool is_urgent(const struct tx_view *tx)
{
	/* A port with a weather rule reports the weather before each `clear`.
	 */
	size_t first = tx->body.ops_count == 2 &&
		       tx->body.ops[0].kind == OP_REPORT_WEATHER;
	uint64_t kind =
		tx->body.ops_count == first + 1 ? tx->body.ops[first].kind : 0;

	return tx_is_emergency(tx) || kind == OP_RELEASE_STOP ||
	       kind == OP_GO_AROUND || kind == OP_GO_AROUND_V2 ||
	       kind == OP_REQUEST_CLEARANCE ||
	       kind == OP_REQUEST_CLEARANCE_V2 || kind == OP_CLEAR ||
	       kind == OP_DEPARTED || kind == OP_LANDED ||
	       kind == OP_LANDED_V2 || kind == OP_UNUSED ||
	       kind == OP_VACATED || kind == OP_VACATED_V2 ||
	       kind == OP_PLACED || kind == OP_REPORT_DOUBT ||
	       kind == OP_END_DOUBTS || kind == OP_END_EMERGENCY ||
	       kind == OP_REMOVE_DEVICE;
}

bool space_limits(struct space *space, const struct share *share,
	const struct tx_view *tx, time_ms now)
{
	const struct key *wallet = &tx->body.wallet;
	const struct space_use *use = find_use(space, share);
	struct token_rate rate = WALLET_RATE;
	char text[2 * KEY_SIZE + 1];

	if (use == NULL)
		return false;
	/* A second burst is kept for what cannot wait, and a third one for the
	 * colleagues of a device that floods with such transactions. */
	if (is_urgent(tx))
		rate.burst *= key_equal(&use->last.key, wallet) ? 2 : 3;
	if (!token_bucket_is_throttled(&use->bucket, &rate, (uint64_t)now))
		return false;

	if (now >= space->warn_at) {
		space->warn_at = now + WARN_MS;
		log_warn("disk",
			"the wallet %s sends more than %d bytes a second, and "
			"is rate limited, because the disk has little room "
			"left for 24 months of blocks. Free disk space, or ask "
			"the authority to suspend that wallet (perch-wallet "
			"set-party)",
			hex_encode(text, view_of(wallet, KEY_SIZE)),
			SPACE_WALLET_BYTES);
	}
	return true;
}

/* A party that finds no room in the list gets it within seconds, because the
 * parties that send little leave it. */
void space_count(struct space *space, const struct share *share,
	const struct tx_view *tx, time_ms now)
{
	struct space_use *use = find_use(space, share);

	if (use == NULL && space->is_tight &&
		space->use_count < SPACE_WALLETS_MAX) {
		use = &space->uses[space->use_count++];
		*use = (struct space_use){0};
	}
	if (use == NULL)
		return;
	use->last = *share;
	token_bucket_charge(
		&use->bucket, &WALLET_RATE, tx->bytes.size, (uint64_t)now);
}

/* Limit the wallets from SPARE_PERCENT before young blocks are deleted, and
 * drop those from the list whose bucket is full. */
static void check_tight(struct io *io, int used_percent, time_ms now)
{
	struct space *space = &io->space;

	space->is_tight =
		space->keeps_records && space->log_max > 0 &&
		used_percent + 2 * SPARE_PERCENT >= io->config.disk_percent &&
		block_log_bytes(io->log) >= space->log_max / 100 * NEAR_PERCENT;

	for (size_t i = space->use_count; i-- > 0;) {
		if (!space->is_tight ||
			token_bucket_refill_time(
				&space->uses[i].bucket, (uint64_t)now) == 0)
			space->uses[i] = space->uses[--space->use_count];
	}
}

/* A node that refuses transactions may never store its next snapshot, so it
 * must not wait for that. */
static void drop_older_snapshots(struct io *io)
{
	const struct disk *disk = &io->snapshots.worker.disk;

	if (io->snapshots.may_have_older && io->snapshot_height > 0 &&
		io_space_oldest_snapshot(io) == UINT64_MAX)
		io_snapshots_prune(io,
			snapshot_file_newest(disk, io->snapshot_height - 1),
			UINT64_MAX);
}

/* Refuse new transactions while the disk is nearly full. A full disk ends this
 * process, and the network then lacks this node's vote. Blocks that other nodes
 * order are still written. */
void io_space_work(struct io *io, time_ms now)
{
	delete_file(io, now);
	if (io->config.disk_percent == 0 || now < io->space.check_at)
		return;
	io->space.check_at = now + CHECK_MS;

	struct disk_space space = block_log_disk_space(io->log);
	int used = space.used_percent;
	bool low = used >= io->config.disk_percent;

	if (low && !io->space.is_low)
		log_warn("disk",
			"%d %% of the disk of %s is used, so this node refuses "
			"new transactions. Free disk space, or raise the "
			"setting disk-limit",
			used, io->config.directory);
	if (!low && io->space.is_low)
		log_info("disk",
			"disk usage is down to %d %%; this node accepts "
			"transactions again",
			used);

	io->space.is_low = low;
	io->space.free = space.free;
	io->space.backup_age =
		last_backup_age(io->config.directory, clock_wall());
	check_tight(io, used, now);
	drop_older_snapshots(io);
}
