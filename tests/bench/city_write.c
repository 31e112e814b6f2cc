/* tests/bench/city_write.c -- writes the files of a node after a city's day. */
#include "city.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "config/genesis.h"
#include "config/keyfile.h"
#include "writer.h"

enum { PATH_SIZE = 4096, SYNC_BLOCKS = 256 };

static const char *const node_names[CITY_NODES] = {
	"the_leader_node", "the_blue_sky"};

static void path_of(char out[PATH_SIZE], const char *directory,
	const char *name, const char *ending)
{
	int size = snprintf(out, PATH_SIZE, "%s/%s%s", directory, name, ending);
	CHECK(size > 0 && size < PATH_SIZE);
}

/* ---- keys and genesis ---- */

static void write_key(
	const char *directory, const char *name, const struct keypair *pair)
{
	char path[PATH_SIZE], why[KEYFILE_WHY];

	path_of(path, directory, name, ".key");
	if (keyfile_save(path, pair, NULL, why) == ERR_OK)
		return;
	fprintf(stderr, "perch-bench-day: %s\n", why);
	exit(1);
}

static const char *hex_of(const struct key *key)
{
	static char hex[2 * KEY_SIZE + 1];

	hex_encode(hex, view_of(key, KEY_SIZE));
	return hex;
}

static void print_genesis(
	FILE *file, const struct city *city, unsigned first_port)
{
	static const char *const sockets[] = {"request", "publish", "peer"};

	fprintf(file,
		"perch\n    name = city\n    time = 2023-11-14T22:13:20Z\n"
		"    protocol-version = %u\n    observers = anyone\nnodes\n",
		city->genesis.protocol_version);
	for (int i = 0; i < CITY_NODES; i++) {
		fprintf(file, "    %s\n        key = %s\n        role = %s\n",
			node_names[i], hex_of(&city->nodes[i].key),
			i == 0 ? "voter" : "learner");
		for (int k = 0; k < 3; k++)
			fprintf(file, "        %s = \"tcp://127.0.0.1:%u\"\n",
				sockets[k], first_port++);
	}
	fprintf(file, "ports\n");
	for (int i = 0; i < CITY_PORTS; i++)
		fprintf(file,
			"    port%02d\n        controller = %s\n"
			"        duration = 100s\n        before = 10s\n"
			"        after = 10s\n        pads\n"
			"            a\n            b\n            c\n"
			"            d\n",
			i, hex_of(&city->controllers[i].key));
	fprintf(file, "operators\n");
	for (int i = 0; i < CITY_OPERATORS; i++)
		fprintf(file,
			"    operator%02d\n        key = %s\n"
			"        quota = 999999\n",
			i, hex_of(&city->operators[i].key));
}

/* Write the genesis and load it. Its hash is the network id, which every
 * signature covers, so nothing may be signed before. */
static void write_genesis(
	struct city *city, const char *directory, unsigned first_port)
{
	char path[PATH_SIZE], why[GENESIS_WHY];

	path_of(path, directory, "genesis", ".zpl");
	FILE *file = fopen(path, "w");
	if (file == NULL) {
		perror(path);
		exit(1);
	}
	print_genesis(file, city, first_port);
	CHECK(fclose(file) == 0);
	memset(&city->genesis, 0, sizeof(city->genesis));
	if (genesis_load(&city->genesis, path, why) == ERR_OK)
		return;
	fprintf(stderr, "perch-bench-day: %s\n", why);
	exit(1);
}

/* ---- the node's log of blocks ---- */

static void set_time(struct writer *writer, int64_t second)
{
	writer->tick.now = second * 1000;
	writer->tick.wall = city_time(second);
}

static void write_seconds(struct writer *writer, int64_t seconds, uint64_t *txs)
{
	struct mempool *pool = replica_mempool(writer->replica);

	set_time(writer, 0);
	writer_run(writer, REPLICA_EVENT_START);
	for (int64_t now = 1; now <= seconds; now++) {
		set_time(writer, now);
		city_fill(pool, now);
		*txs += mempool_count(pool);
		writer_run(writer, REPLICA_EVENT_FLUSH);
		CHECK(mempool_count(pool) == 0);
		if (now % SYNC_BLOCKS == 0)
			block_log_sync(writer->log);
	}
}

void city_write(struct city *city, const char *directory, unsigned first_port,
	int64_t seconds)
{
	static struct writer writer;
	struct replica_head head;
	char hash[2 * HASH_SIZE + 1], root[2 * HASH_SIZE + 1];
	char path[PATH_SIZE];
	uint64_t txs = 0;

	for (int i = 0; i < CITY_NODES; i++)
		write_key(directory, node_names[i], &city->nodes[i]);
	write_genesis(city, directory, first_port);
	path_of(path, directory, node_names[0], "");
	writer_open(&writer, path, &city->genesis, &city->nodes[0], 0);
	write_seconds(&writer, seconds, &txs);
	writer_close(&writer);
	replica_final_head(writer.replica, &head);
	hex_encode(hash, view_of(&head.tip.hash, HASH_SIZE));
	hex_encode(root, view_of(&head.state_root, HASH_SIZE));
	printf("{\"txs\":%llu,\"blocks\":%llu,\"hash\":\"%s\","
	       "\"state_root\":\"%s\"}\n",
		(unsigned long long)txs, (unsigned long long)head.tip.height,
		hash, root);
}
