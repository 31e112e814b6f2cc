/* tests/bench/contract.c -- measures the contract's time for a block, with the
 * computation of all roots.
 *
 * There are 20 ports of 4 pads each and 40,000 live reservations. A block has
 * 200 transactions, one transaction, or 4 transactions of 64 operations. One
 * copy of the ledger builds each block ("build"). Another copy executes the
 * block and compares the roots ("connect"). Transactions are signed before the
 * measurement, and their signatures are never verified. Arguments: the number
 * of live reservations, and the number of blocks of each kind (300). A few
 * blocks are enough to count instructions with callgrind. Prints JSON lines:
 * {"block", "txs", "ops", "live", "p50_us", "p99_us", "us_per_op",
 * "journal_per_op"}. All times are CPU times, which other programs on the
 * machine affect less.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/random.h"
#include "gen/table.h"
#include "ledger_copy.h"
#include "samples.h"

enum {
	PORTS = 20,
	PADS = 4,
	OPERATORS = 50,
	SAMPLES_MAX = 300,
};
#define T0 INT64_C(1700000000000)
#define MINUTE INT64_C(60000)

static struct genesis genesis;
static struct keypair operators[OPERATORS], proposer;
static char names[PORTS][16];
static uint8_t out[BLOCK_BYTES_MAX];
static uint64_t number;
static size_t live_min = 40000, sample_count = SAMPLES_MAX;

static void make_genesis(void)
{
	static const char *const pads[PADS] = {"a", "b", "c", "d"};
	uint8_t seed[32] = {1};

	keypair_from_seed(&proposer, seed);
	genesis.time = T0;
	genesis.protocol_version = protocol_supported();
	for (int i = 0; i < OPERATORS; i++) {
		seed[1] = (uint8_t)(i + 1);
		keypair_from_seed(&operators[i], seed);
		genesis.parties[genesis.party_count++] = (struct record_party){
			.key = operators[i].key,
			.name = view_text("operator"),
			.role = ROLE_OPERATOR,
			.quota = 1000000,
			.up = 1,
		};
	}
	for (int i = 0; i < PORTS; i++) {
		struct record_port *port = &genesis.ports[genesis.port_count++];
		snprintf(names[i], sizeof(names[i]), "port%02d", i);
		port->name = view_text(names[i]);
		port->duration = (uint64_t)(5 * MINUTE);
		port->before = port->after = 60000;
		for (int k = 0; k < PADS; k++)
			port->pads[port->pads_count++] = (struct record_pad){
				.name = view_text(pads[k]),
				.group = view_text(pads[k]),
				.open = 1,
			};
	}
}

/* Add a transaction with `ops` reservations, at random times in the next 29
 * days. */
static void add_tx(
	struct random *random, struct mempool *pool, time_ms now, size_t ops)
{
	static uint8_t bodies[64][512], bytes[TX_BYTES_MAX];
	static struct tx tx;
	struct tx_view view;
	const struct keypair *who = &operators[random_below(random, OPERATORS)];

	memset(&tx, 0, sizeof(tx));
	tx.wallet = who->key;
	number++;
	memcpy(&tx.id, &number, sizeof(number));
	tx.valid_until = (uint64_t)(now + MINUTE);
	tx.mode = TX_MODE_EACH;

	for (size_t i = 0; i < ops; i++) {
		char serial[16],
			pad[2] = {(char)('a' + random_below(random, PADS)), 0};
		time_ms start =
			now + MINUTE +
			(time_ms)random_below(random, 29 * 24 * 60) * MINUTE;

		snprintf(serial, sizeof(serial), "JA%04u",
			(unsigned)random_below(random, 5000));
		struct op_reserve op = {
			.port = view_text(names[random_below(random, PORTS)]),
			.pad = view_text(pad),
			.start = (uint64_t)start,
			.end = (uint64_t)(start + 5 * MINUTE),
			.aircraft = view_text(serial),
		};

		size_t size = op_reserve_encode(bodies[i], 512, &op);
		CHECK(size > 0);
		tx.ops[tx.ops_count++] = (struct op){
			.kind = OP_RESERVE, .body = view_of(bodies[i], size)};
	}

	size_t size = tx_sign(bytes, &tx, who, &genesis.network);
	CHECK(size > 0);
	enum err err = tx_open(&view, view_of(bytes, size));
	CHECK(err == ERR_OK);
	err = mempool_put(pool, &view, &view.body.wallet, false);
	CHECK(err == ERR_OK);
}

static void print(const char *what, uint32_t *samples, size_t txs, size_t ops,
	const struct ledger_copy *ledger, uint64_t journal)
{
	qsort(samples, sample_count, sizeof(*samples), by_value);
	uint64_t middle = samples[sample_count / 2];
	printf("{\"block\":\"%s\",\"txs\":%zu,\"ops\":%zu,\"live\":%zu,"
	       "\"p50_us\":%llu,\"p99_us\":%llu,\"us_per_op\":%.2f,"
	       "\"journal_per_op\":%llu}\n",
		what, txs, txs * ops, state_live_count(ledger->state),
		(unsigned long long)middle,
		(unsigned long long)samples[sample_count * 99 / 100],
		(double)middle / (double)(txs * ops),
		(unsigned long long)(journal / sample_count / (txs * ops)));
	fflush(stdout);
}

/* Measure blocks of `txs` transactions with `ops` operations each. `maker`
 * builds a block, and `checker` executes it. Then both copies revert the block,
 * so that the number of live reservations does not change. */
static void measure(struct random *random, struct ledger_copy *maker,
	struct ledger_copy *checker, struct mempool *pool, size_t txs,
	size_t ops)
{
	static uint32_t built[SAMPLES_MAX], connected[SAMPLES_MAX];
	struct chain_template template = {
		.proposer = &proposer, .txs_max = BLOCK_TXS_MAX};
	uint64_t journal = 0, height = chain_tip(maker->chain).height;

	for (size_t i = 0; i < sample_count; i++) {
		struct block_ref block;

		template.now = chain_tip(maker->chain).time + 1;
		for (size_t k = 0; k < txs; k++)
			add_tx(random, pool, template.now, ops);
		arena_mark mark = arena_now(&maker->arena);
		uint64_t start = cpu_us();
		chain_build(maker->chain, pool, &template, out, &block, NULL);
		uint64_t middle = cpu_us();
		enum err err = chain_connect(checker->chain, &block, NULL);
		uint64_t end = cpu_us();
		CHECK(err == ERR_OK);
		journal += arena_now(&maker->arena) - mark;
		built[i] = (uint32_t)(middle - start);
		connected[i] = (uint32_t)(end - middle);
		empty_pool(pool);
		chain_disconnect(maker->chain, height);
		chain_disconnect(checker->chain, height);
		/* Compute the hashes of what was reverted, so that the next
		 * block is not measured with them. */
		state_root(maker->state);
		state_root(checker->state);
	}
	print("build", built, txs, ops, maker, journal);
	print("connect", connected, txs, ops, checker, journal);
}

/* Measure how long it takes to save and to load the state. */
static void measure_snapshot(
	struct ledger_copy *ledger, struct ledger_copy *other)
{
	uint8_t *bytes = malloc(state_save_bytes(ledger->state));
	uint64_t start = cpu_us();
	CHECK(bytes != NULL);
	size_t size = state_save(ledger->state, bytes);
	uint64_t saved = cpu_us();
	struct hash root = state_root(ledger->state);
	enum err err =
		state_load(other->state, &genesis, view_of(bytes, size), &root);
	CHECK(err == ERR_OK);
	uint64_t loaded = cpu_us();
	printf("{\"snapshot_bytes\":%zu,\"save_us\":%llu,\"load_us\":%llu}\n",
		size, (unsigned long long)(saved - start),
		(unsigned long long)(loaded - saved));
	free(bytes);
}

int main(int argc, char **argv)
{
	static struct ledger_copy maker, checker;
	struct random random;
	struct mempool *pool = open_pool();

	if (argc > 1)
		live_min = strtoul(argv[1], NULL, 10);
	if (argc > 2)
		sample_count = strtoul(argv[2], NULL, 10);
	CHECK(sample_count > 0 && sample_count <= SAMPLES_MAX);
	crypto_start();
	random_seed(&random, 1);
	make_genesis();
	ledger_open(&maker, &genesis);
	ledger_open(&checker, &genesis);
	while (state_live_count(maker.state) < live_min) {
		struct chain_template template = {
			.now = chain_tip(maker.chain).time + 1,
			.proposer = &proposer,
			.txs_max = BLOCK_TXS_MAX,
		};
		struct block_ref block;

		for (int k = 0; k < 4; k++)
			add_tx(&random, pool, template.now, 64);
		chain_build(maker.chain, pool, &template, out, &block, NULL);
		enum err err = chain_connect(checker.chain, &block, NULL);
		CHECK(err == ERR_OK);
		empty_pool(pool);
	}
	measure(&random, &maker, &checker, pool, 200, 1);
	measure(&random, &maker, &checker, pool, 1, 1);
	measure(&random, &maker, &checker, pool, 4, 64);
	measure_snapshot(&maker, &checker);
	return 0;
}
