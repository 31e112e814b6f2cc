/* tests/bench/mining.c -- measures the hashes per second of one core, compared
 * with OpenSSL's own code.
 *
 * The limit for Perch's loop is the simplest loop around SHA256_Transform that
 * computes the double hash of the 80 bytes that miners hash, from a mid-state:
 * it compares no hash with a target, and swaps no bytes. Perch's loop and this
 * one take turns of a few milliseconds of CPU time, so that they run under
 * equal conditions. Prints JSON lines: {"limit", "per_second", "p50_us",
 * "p99_us"}, with times for one hash.
 */
#define OPENSSL_API_COMPAT 10100 /* allows the deprecated SHA256_Transform */

#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "crypto/sha256d.h"
#include "samples.h"

enum { TURN = 50000, TURNS = 400 };

static uint8_t header[MINED_HEADER_SIZE];

struct hash_rate {
	const char *name;
	uint32_t turns[TURNS]; /* CPU time of each turn, in us */
};

static uint32_t openssl_loop(uint32_t from)
{
	uint8_t tail[64] = {0}, second[64] = {0};
	SHA256_CTX start, middle, context;

	SHA256_Init(&start);
	middle = start;
	SHA256_Transform(&middle, header);
	memcpy(tail, header + 64, 16);
	tail[16] = second[32] = 0x80;
	tail[62] = 2;
	tail[63] = 0x80;
	second[62] = 1;
	for (uint32_t i = 0; i < TURN; i++) {
		uint32_t nonce = from + i;

		memcpy(tail + 12, &nonce, 4);
		memcpy(context.h, middle.h, 32);
		SHA256_Transform(&context, tail);
		memcpy(second, context.h, 32);
		memcpy(context.h, start.h, 32);
		SHA256_Transform(&context, second);
	}
	return context.h[7];
}

static uint32_t perch_loop(uint32_t from)
{
	static const uint8_t none[32];
	uint32_t nonce = 0;

	CHECK(!sha256d_search(header, none, from, TURN, &nonce));
	return nonce;
}

static void take_turn(struct hash_rate *hash_rate,
	uint32_t (*run)(uint32_t from), uint32_t turn)
{
	/* With this variable, the compiler cannot remove the loop. */
	static volatile uint32_t kept;
	uint64_t start = cpu_us();

	kept = run(turn * TURN);
	hash_rate->turns[turn] = (uint32_t)(cpu_us() - start);
	(void)kept;
}

static void print_rate(struct hash_rate *hash_rate)
{
	qsort(hash_rate->turns, TURNS, sizeof(hash_rate->turns[0]), by_value);
	/* Use the median: other programs disturb it least. */
	printf("{\"limit\":\"%s\",\"per_second\":%.0f,\"p50_us\":%.4f,"
	       "\"p99_us\":%.4f}\n",
		hash_rate->name, TURN * 1e6 / hash_rate->turns[TURNS / 2],
		(double)hash_rate->turns[TURNS / 2] / TURN,
		(double)hash_rate->turns[TURNS * 99 / 100] / TURN);
}

int main(void)
{
	static struct hash_rate limit = {.name = "sha256d_openssl"};
	static struct hash_rate mining = {.name = "sha256d_mining"};

	for (uint32_t turn = 0; turn < TURNS; turn++) {
		take_turn(&limit, openssl_loop, turn);
		take_turn(&mining, perch_loop, turn);
	}
	print_rate(&limit);
	print_rate(&mining);
	return 0;
}
