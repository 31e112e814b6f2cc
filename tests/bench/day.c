/* tests/bench/day.c -- executes a city's day of transactions, from an empty
 * state.
 *
 *     perch-bench-day [--hours N] [--out DIR --port N]
 *
 * One copy of the ledger builds a block for each second. Another copy executes
 * it, and only this execution is timed: every signature is verified, and roots
 * and receipts are compared. Prints ten JSON lines, one after each tenth of the
 * day: {"txs", "granted", "blocks", "live", "ended", "verify_s", "connect_s",
 * "us_per_tx" (verify and connect), "rss_mb"}. All times are CPU times on one
 * core, and nothing is read from a disk. With --out, the program only writes
 * the day to files. day.py then measures the real programs with them.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "city.h"
#include "gen/table.h"
#include "ledger_copy.h"
#include "samples.h"
#include "service/options.h"

static struct city *city;

static struct setting settings[] = {
	{"hours", "N", "length of the day (24)", "24"},
	{"out", "DIR", "only write the genesis, keys and log"},
	{"port", "N", "first TCP port of the nodes in that genesis", "7000"},
	{0},
};

/* ---- execution of a day's blocks ---- */

struct sum {
	uint64_t txs, blocks, granted, reserved, verify_us, connect_us;
};

static void count(struct sum *sum, const struct block_ref *block)
{
	static struct block body;
	static struct receipt receipt;
	enum err err = block_decode(&body, block->bytes);

	CHECK(err == ERR_OK);
	for (size_t i = 0; i < body.receipts_count; i++) {
		err = receipt_decode(&receipt, body.receipts[i]);
		CHECK(err == ERR_OK);
		sum->granted += receipt.code == 0 && receipt.ops[0].code == 0;
		sum->reserved += receipt.ops_count == 2 ? 2 : 0;
	}
	sum->txs += body.txs_count;
	sum->blocks++;
}

static void verify(const struct block_ref *block)
{
	static struct block body;
	struct tx_view tx;
	enum err err = block_decode(&body, block->bytes);

	CHECK(err == ERR_OK);
	for (size_t i = 0; i < body.txs_count; i++) {
		err = tx_open(&tx, body.txs[i]);
		CHECK(err == ERR_OK);
		err = tx_verify(&tx, &city->genesis.network);
		CHECK(err == ERR_OK);
	}
}

static void one_second(struct ledger_copy *maker, struct ledger_copy *checker,
	struct mempool *pool, int64_t now, struct sum *sum)
{
	static uint8_t out[BLOCK_BYTES_MAX];
	struct chain_template template = {
		.now = city_time(now),
		.proposer = &city->nodes[0],
		.txs_max = BLOCK_TXS_MAX,
	};
	struct block_ref block;

	city_fill(pool, now);
	chain_build(maker->chain, pool, &template, out, &block, NULL);
	uint64_t start = cpu_us();
	verify(&block);
	uint64_t verified = cpu_us();
	enum err err = chain_connect(checker->chain, &block, NULL);
	sum->connect_us += cpu_us() - verified;
	sum->verify_us += verified - start;
	CHECK(err == ERR_OK);
	count(sum, &block);
	empty_pool(pool);
}

static long rss_mb(void)
{
	FILE *file = fopen("/proc/self/statm", "r");
	long pages = 0;

	CHECK(file != NULL);
	char line[128] = "", *end = line;
	if (fgets(line, sizeof(line), file) != NULL)
		strtol(line, &end, 10);
	pages = strtol(end, NULL, 10);
	fclose(file);
	return pages * sysconf(_SC_PAGESIZE) / (1 << 20);
}

static void print(const struct sum *sum, const struct ledger_copy *ledger)
{
	size_t live = state_live_count(ledger->state);

	printf("{\"txs\":%llu,\"granted\":%llu,\"blocks\":%llu,\"live\":%zu,"
	       "\"ended\":%llu,\"verify_s\":%.1f,\"connect_s\":%.1f,"
	       "\"us_per_tx\":%.2f,\"rss_mb\":%ld}\n",
		(unsigned long long)sum->txs, (unsigned long long)sum->granted,
		(unsigned long long)sum->blocks, live,
		(unsigned long long)(sum->reserved - live),
		(double)sum->verify_us / 1e6, (double)sum->connect_us / 1e6,
		(double)(sum->verify_us + sum->connect_us) / (double)sum->txs,
		rss_mb());
	fflush(stdout);
}

static void measure(int64_t seconds)
{
	static struct ledger_copy maker, checker;
	struct mempool *pool = open_pool();
	struct sum sum = {0};

	ledger_open(&maker, &city->genesis);
	ledger_open(&checker, &city->genesis);
	for (int64_t now = 1; now <= seconds; now++) {
		one_second(&maker, &checker, pool, now, &sum);
		if (now % (seconds / 10) == 0)
			print(&sum, &checker);
	}
}

int main(int argc, char **argv)
{
	struct options options = {
		.program = "perch-bench-day",
		.doc = "Execute a city's day: 1.15 million transactions.",
		.settings = settings,
	};

	options_read(&options, argc, argv);
	int64_t seconds =
		3600 * (int64_t)options_number(&options, "hours", 1, 240);
	const char *out = options_text(&options, "out");
	crypto_start();
	city = city_open();
	if (out != NULL)
		city_write(city, out,
			(unsigned)options_number(&options, "port", 1, 65000),
			seconds);
	else
		measure(seconds);
	return 0;
}
