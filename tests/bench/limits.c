/* tests/bench/limits.c -- measures the limits of this machine.
 *
 * Machines differ, so every run also measures these limits with bare loops:
 * signatures, hashes, process wake-ups and disk syncs. Prints JSON lines:
 * {"limit", "per_second", "cpu_us", "p50_us", "p99_us"}. cpu_us is the
 * processor time of one call, which hardly depends on what else the machine
 * does.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"
#include "crypto/crypto.h"
#include "crypto/ed25519.h"
#include "samples.h"

enum { SAMPLES_MAX = 200000 };
static uint32_t samples[SAMPLES_MAX];
static const char *only; /* the limit to measure; NULL: all */

/* Call `once` again and again for a second, and print the rate. A sample is the
 * mean time of `group` calls, in tenths of a microsecond. */
static void measure(const char *name, void (*once)(void *context),
	void *context, uint64_t group)
{
	if (only != NULL && strcmp(only, name) != 0)
		return;

	uint64_t start = clock_monotonic_us(), now = start;
	uint64_t cpu = cpu_us();
	size_t count = 0;

	while (now - start < 1000000 && count < SAMPLES_MAX) {
		for (uint64_t i = 0; i < group; i++)
			once(context);
		uint64_t after = clock_monotonic_us();
		samples[count++] = (uint32_t)((after - now) * 10 / group);
		now = after;
	}
	cpu = cpu_us() - cpu;

	qsort(samples, count, sizeof(samples[0]), by_value);
	double per_second =
		(double)(count * group) * 1e6 / (double)(now - start);
	printf("{\"limit\":\"%s\",\"per_second\":%.0f,\"cpu_us\":%.2f,"
	       "\"p50_us\":%.1f,\"p99_us\":%.1f,\"verifier\":\"%s\"}\n",
		name, per_second, (double)cpu / (double)(count * group),
		samples[count / 2] / 10.0, samples[count * 99 / 100] / 10.0,
		ed25519_library());
	fflush(stdout);
}

struct work {
	struct keypair pair;
	struct hash network;
	struct signature signature;
	uint8_t message[200];
	int fd;
	off_t at;
	size_t size;
	uint8_t *bytes;
	int to, from; /* pipes to and from another process */
};

static void once_sign(void *context)
{
	struct work *work = context;
	signature_make(&work->signature, &work->pair, "tx", &work->network,
		view_of(work->message, sizeof(work->message)));
}

static void once_verify(void *context)
{
	struct work *work = context;
	enum err err = signature_check(&work->signature, &work->pair.key, "tx",
		&work->network, view_of(work->message, sizeof(work->message)));
	CHECK(err == ERR_OK);
}

static void once_hash(void *context)
{
	struct work *work = context;
	struct hash hash =
		hash_bytes(view_of(work->message, sizeof(work->message)));
	work->message[0] = hash.bytes[0];
}

enum { FILE_SIZE = 64 << 20 };

static void once_append(void *context)
{
	struct work *work = context;
	if (work->at + (off_t)work->size > FILE_SIZE)
		work->at = 0;
	CHECK(pwrite(work->fd, work->bytes, work->size, work->at) ==
		(ssize_t)work->size);
	CHECK(fdatasync(work->fd) == 0);
	work->at += (off_t)work->size;
}

/* Send a byte to another process and wait for it to come back: two wake-ups of
 * a sleeping process. */
static void once_wake(void *context)
{
	struct work *work = context;
	uint8_t byte = 0;
	CHECK(write(work->to, &byte, 1) == 1);
	CHECK(read(work->from, &byte, 1) == 1);
}

static void start_echo(struct work *work)
{
	int there[2], back[2];
	CHECK(pipe(there) == 0 && pipe(back) == 0);
	pid_t pid = fork();
	CHECK(pid >= 0);
	if (pid == 0) {
		uint8_t byte;
		close(there[1]);
		close(back[0]);
		while (read(there[0], &byte, 1) == 1)
			CHECK(write(back[1], &byte, 1) == 1);
		_exit(0);
	}
	close(there[0]);
	close(back[1]);
	work->to = there[1];
	work->from = back[0];
}

static void open_file(struct work *work, const char *directory)
{
	char path[512];
	snprintf(path, sizeof(path), "%s/limits.XXXXXX", directory);
	work->fd = mkstemp(path);
	CHECK(work->fd >= 0);
	unlink(path);
	CHECK(posix_fallocate(work->fd, 0, FILE_SIZE) == 0);
	work->bytes = calloc(1, 200 * 1000);
	CHECK(work->bytes != NULL);
	/* Write the whole file once, so that later syncs write data only. */
	for (off_t at = 0; at < FILE_SIZE; at += 100 * 1000)
		CHECK(pwrite(work->fd, work->bytes, 100 * 1000, at) > 0);
	CHECK(fsync(work->fd) == 0);
}

int main(int argc, char **argv)
{
	static struct work work;
	static const uint8_t seed[32] = {1};

	if (argc < 2 || argc > 3 || argv[1][0] == '-') {
		fprintf(stderr, "usage: perch-limits DIRECTORY [LIMIT]\n");
		return 2;
	}

	only = argc > 2 ? argv[2] : NULL;
	crypto_start();
	keypair_from_seed(&work.pair, seed);
	start_echo(&work);
	once_sign(&work);

	measure("ed25519_sign", once_sign, &work, 10);
	measure("ed25519_verify", once_verify, &work, 10);
	measure("blake2b_200", once_hash, &work, 100);
	measure("process_wake_up_pair", once_wake, &work, 1);

	open_file(&work, argv[1]);
	work.size = 4096;
	measure("fdatasync_4k", once_append, &work, 1);
	work.size = 200 * 1000;
	measure("fdatasync_200k", once_append, &work, 1);

	close(work.fd);
	free(work.bytes);
	return 0;
}
