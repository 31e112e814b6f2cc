/* run/bench/history.c -- perch-history: gives the only voter of a new network a
 * long log, its index, and a snapshot at its end.
 *
 * A node needs hours for 10 GB of ordinary transactions. So these are large,
 * and refused, but their blocks are valid. The index gets as many records as
 * small transactions would have left. They are invented, and written in the
 * order of their keys, which spares LevelDB the sorting.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "config/genesis.h"
#include "config/keyfile.h"
#include "service/options.h"
#include "store/index.h"
#include "writer.h"

enum {
	TX_OPS = 60,
	BLOCK_TXS = 2,
	BLOCK_BYTES = 54000, /* at least */
	BLOCK_MS = 1000,
	CITY_TX_BYTES = 340, /* the log's, in the benchmark `catch-up` */
	BATCH_RECORDS = 4096,
};

static struct setting settings[] = {
	{"genesis", "FILE", "the network", NULL, true},
	{"key", "FILE", "the node's key", NULL, true},
	{"data", "DIR", "the node's directory, which does not exist", NULL,
		true},
	{"operator", "FILE", "key that signs the transactions", NULL, true},
	{"mb", "N", "size of the log (10000)", "10000"},
	{0},
};

static _Noreturn void fail(const char *why)
{
	fprintf(stderr, "perch-history: %s\n", why);
	exit(1);
}

/* ---- the blocks ---- */

static void add_tx(struct writer *writer, const struct keypair *wallet,
	const struct hash *network, uint64_t number)
{
	static const uint8_t zeros[384];
	static uint8_t body[1024], bytes[TX_BYTES_MAX];
	struct op_reserve nowhere = {
		.port = view_text("nowhere"),
		.pad = view_text("a"),
		.commitment = view_of(zeros, HASH_SIZE),
		.sealed = view_of(zeros, sizeof(zeros)),
	};
	struct tx tx = {
		.wallet = wallet->key,
		.valid_until = (uint64_t)writer->tick.wall + BLOCK_MS,
		.ops_count = TX_OPS,
	};
	struct tx_view view;

	big_put64(tx.id.bytes, number);
	size_t size = op_reserve_encode(body, sizeof(body), &nowhere);
	for (size_t i = 0; i < TX_OPS; i++)
		tx.ops[i] = (struct op){
			.kind = OP_RESERVE, .body = view_of(body, size)};

	size = tx_sign(bytes, &tx, wallet, network);
	CHECK(size >= BLOCK_BYTES / BLOCK_TXS);
	enum err err = tx_open(&view, view_of(bytes, size));
	if (err == ERR_OK)
		err = mempool_put(
			replica_mempool(writer->replica), &view, false);
	CHECK(err == ERR_OK);
}

/* Make blocks from the time of the genesis on, until there is a snapshot. */
static void write_blocks(struct writer *writer, const struct genesis *genesis,
	const struct keypair *wallet)
{
	uint64_t txs = 0;

	writer->tick.wall = genesis->time;
	writer_run(writer, REPLICA_EVENT_START);
	while (writer->snapshot_height == 0) {
		writer->tick.now += BLOCK_MS;
		writer->tick.wall += BLOCK_MS;
		for (int i = 0; i < BLOCK_TXS; i++)
			add_tx(writer, wallet, &genesis->network, ++txs);
		writer_run(writer, REPLICA_EVENT_FLUSH);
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
	struct keypair node, wallet;
	char why[GENESIS_WHY + KEYFILE_WHY];
	struct options given = {
		.program = "perch-history",
		.doc = "Give the only voter of a new network a long log.",
		.settings = settings,
	};

	options_read(&given, argc, argv);
	uint64_t bytes = options_number(&given, "mb", 1, 100000) * 1000000;
	struct index_plan plan = {
		.directory = options_text(&given, "data"),
		.records = bytes / CITY_TX_BYTES,
		.blocks = bytes / BLOCK_BYTES + 1,
	};

	crypto_start();
	if (genesis_load(&genesis, options_text(&given, "genesis"), why) !=
			ERR_OK ||
		keyfile_load(options_text(&given, "key"), NULL, &node, why) !=
			ERR_OK ||
		keyfile_load(options_text(&given, "operator"), NULL, &wallet,
			why) != ERR_OK)
		fail(why);

	pthread_t indexer;
	writer_open(&writer, plan.directory, &genesis, &node, plan.blocks);
	CHECK(pthread_create(&indexer, NULL, write_records, &plan) == 0);
	write_blocks(&writer, &genesis, &wallet);
	writer_close(&writer);
	CHECK(pthread_join(indexer, NULL) == 0);
	end_index(plan.directory, chain_tip(replica_chain(writer.replica)));
	return 0;
}
