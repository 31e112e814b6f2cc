/* tests/bench/history.c -- perch-history: gives the only voter of a new network
 * a long log, its index, and a snapshot at its end.
 *
 * A node needs hours for 10 GB of ordinary transactions. So each block has one,
 * and zeros fill its record. The log's files and checksums are real, but a node
 * cannot use these blocks. The index gets as many records as ordinary blocks
 * would have left. They are invented, and written in the order of their keys,
 * which spares LevelDB the sorting.
 *
 * With --blocks, the blocks are valid, and the node builds the index itself.
 * Each block reserves a second at a port of network.py's genesis.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "clock/clock.h"
#include "config/genesis.h"
#include "config/keyfile.h"
#include "service/options.h"
#include "store/index.h"
#include "store/record.h"
#include "writer.h"

enum {
	BLOCK_MS = 1000,
	CITY_TX_BYTES = 340, /* a city's average transaction in the log */
	OPERATOR_EVERY = 8,  /* --operator signs one in so many of --blocks */
	BATCH_RECORDS = 4096,
};

static struct setting settings[] = {
	{"genesis", "FILE", "the network", NULL, true},
	{"key", "FILE", "the node's key", NULL, true},
	{"data", "DIR", "the node's directory, which does not exist", NULL,
		true},
	{"operator", "FILE", "key that signs the transactions", NULL, true},
	{"mb", "N", "size of the log (10000)", "10000"},
	{"blocks", "N", "in place of --mb: write so many valid blocks", "0"},
	{"other", "FILE", "with --blocks: key that signs seven of eight"},
	{0},
};

static _Noreturn void fail(const char *why)
{
	fprintf(stderr, "perch-history: %s\n", why);
	exit(1);
}

/* ---- the blocks ---- */

static void add_tx(struct writer *writer, const struct keypair *wallet,
	const struct hash *network, uint64_t number, const char *port)
{
	static uint8_t body[256], bytes[TX_BYTES_MAX];
	struct op_reserve reserve = {
		.port = view_text(port),
		.pad = view_text("a"),
		.start = (uint64_t)writer->tick.wall + BLOCK_MS,
		.end = (uint64_t)writer->tick.wall + 2 * BLOCK_MS,
	};
	struct tx tx = {
		.wallet = wallet->key,
		.valid_until = (uint64_t)writer->tick.wall + BLOCK_MS,
		.ops_count = 1,
	};
	struct tx_view view;

	big_put64(tx.id.bytes, number);
	size_t size = op_reserve_encode(body, sizeof(body), &reserve);
	tx.ops[0] =
		(struct op){.kind = OP_RESERVE, .body = view_of(body, size)};

	size = tx_sign(bytes, &tx, wallet, network);
	enum err err = tx_open(&view, view_of(bytes, size));
	if (err == ERR_OK)
		err = mempool_put(replica_mempool(writer->replica), &view,
			&view.body.wallet, false);
	CHECK(err == ERR_OK);
}

/* Set the clock so that the last block is nearly of now: a node with old blocks
 * distrusts its clock. */
static void start_chain(
	struct writer *writer, const struct genesis *genesis, uint64_t blocks)
{
	writer->tick.wall = clock_wall() - (time_ms)(blocks + 1) * BLOCK_MS;
	if (writer->tick.wall < genesis->time)
		fail("the genesis is too young for so many blocks");

	writer_run(writer, REPLICA_EVENT_START);
}

static void add_block(struct writer *writer, const struct genesis *genesis,
	const struct keypair *wallet, uint64_t number, const char *port)
{
	writer->tick.now += BLOCK_MS;
	writer->tick.wall += BLOCK_MS;
	add_tx(writer, wallet, &genesis->network, number, port);
	writer_run(writer, REPLICA_EVENT_FLUSH);
}

/* Make padded blocks until there is a snapshot. */
static void write_padded(struct writer *writer, const struct genesis *genesis,
	const struct keypair *wallet, uint64_t blocks)
{
	writer->padded = blocks - 1;
	start_chain(writer, genesis, blocks);
	for (uint64_t i = 1; writer->snapshot_height == 0; i++)
		add_block(writer, genesis, wallet, i, "nowhere");
}

static void write_valid(struct writer *writer, const struct genesis *genesis,
	const struct keypair wallets[2], uint64_t blocks)
{
	start_chain(writer, genesis, blocks);
	for (uint64_t i = 1; i < blocks; i++) {
		char port[24];

		snprintf(port, sizeof(port), "p%u",
			(unsigned)(i / OPERATOR_EVERY % genesis->port_count));
		add_block(writer, genesis, &wallets[i % OPERATOR_EVERY != 0], i,
			port);
	}
}

/* ---- the index ---- */

struct index_plan {
	const char *directory;
	uint64_t records, blocks;
};

/* The records have the sizes of positions (store/index.c). */
static void *write_records(void *context)
{
	const struct index_plan *plan = context;
	uint8_t key[1 + 16] = {INDEX_BLOCK}, value[HASH_SIZE + 8] = {0};
	struct database *database;
	char why[200];

	if (database_open(&database, &index_database, plan->directory, false,
		    why) != ERR_OK)
		fail(why);
	for (uint64_t i = 0; i < plan->records; i++) {
		big_put64(key + 1, UINT64_MAX / plan->records * i);
		big_put64(value + HASH_SIZE, (1 + i % plan->blocks) << 16);
		database_put(database, view_of(key, sizeof(key)),
			view_of(value, sizeof(value)));
		if (i % BATCH_RECORDS == 0)
			database_write(database);
	}
	database_commit(database);
	database_close(&database);
	return NULL;
}

/* Declare all blocks indexed, or the node would read them at its start. */
static void end_index(const char *directory, struct chain_tip tip)
{
	struct index_extent extent = {
		.height = tip.height, .since = 1, .until = (uint64_t)tip.time};
	struct index *index;
	char why[200];

	if (index_open(&index, directory, why) != ERR_OK)
		fail(why);
	index_put_block(index, &tip.hash, tip.height);
	index_put_extent(index, &extent);
	index_commit(index, tip.height);
	index_close(&index);
}

int main(int argc, char **argv)
{
	static struct genesis genesis;
	static struct writer writer;
	struct keypair node, wallets[2];
	char why[GENESIS_WHY + KEYFILE_WHY];
	struct options given = {
		.program = "perch-history",
		.doc = "Give the only voter of a new network a long log.",
		.settings = settings,
	};

	options_read(&given, argc, argv);
	uint64_t bytes = options_number(&given, "mb", 1, 100000) * 1000000;
	/* A start reads the free part of the last file. Let that be a new one,
	 * as in a short log. */
	uint64_t segments = (bytes + LOG_SEGMENT_SIZE - 1) / LOG_SEGMENT_SIZE;
	struct index_plan plan = {
		.directory = options_text(&given, "data"),
		.records = bytes / CITY_TX_BYTES,
		.blocks = segments *
			  (LOG_SEGMENT_SIZE / record_span(LOG_BLOCK_MAX)),
	};

	crypto_start();
	if (genesis_load(&genesis, options_text(&given, "genesis"), why) !=
			ERR_OK ||
		keyfile_load(options_text(&given, "key"), NULL, &node, why) !=
			ERR_OK ||
		keyfile_load(options_text(&given, "operator"), NULL,
			&wallets[0], why) != ERR_OK)
		fail(why);

	uint64_t blocks = options_number(&given, "blocks", 0, 30000000);
	if (blocks > 0) {
		const char *other = options_text(&given, "other");

		if (other == NULL)
			fail("--blocks needs --other");
		if (keyfile_load(other, NULL, &wallets[1], why) != ERR_OK)
			fail(why);
		writer_open(&writer, plan.directory, &genesis, &node,
			replica_limits_default.snapshot_every);
		write_valid(&writer, &genesis, wallets, blocks);
		writer_close(&writer);
		return 0;
	}

	pthread_t indexer;
	writer_open(&writer, plan.directory, &genesis, &node, plan.blocks);
	CHECK(pthread_create(&indexer, NULL, write_records, &plan) == 0);
	write_padded(&writer, &genesis, &wallets[0], plan.blocks);
	writer_close(&writer);
	CHECK(pthread_join(indexer, NULL) == 0);
	end_index(plan.directory, chain_tip(replica_chain(writer.replica)));
	return 0;
}
