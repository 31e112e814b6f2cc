/* tests/unit/service/verifier.c -- several threads verify signatures: jobs of
 * very different sizes come back in order, and a bad signature is found. */
/* test: short sanitized */
#include "unit/fixtures/tx_builder.h"

#include "service/verifier.h"

enum { JOBS = 200, BAD = 77, DEADLINE_MS = 60000 };

static struct {
	struct bus *bus;
	struct verifier verifier;
	struct hash network;
	struct tx_builder builder;
} bench;

static void set_up(void)
{
	memset(&bench, 0, sizeof(bench));

	enum err err = bus_open(&bench.bus, node_keys(0));
	assert_int_equal(err, ERR_OK);
	verifier_start(&bench.verifier, bench.bus);
}

static void tear_down(void)
{
	verifier_stop(&bench.verifier);
	bus_close(&bench.bus);
}

AROUND_EACH(set_up, tear_down);

static struct verify_job *job_of(uint64_t number)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct verify_job *job = verify_job_new(&bench.network, number);
	size_t count = number % 10 == 0 ? VERIFY_ITEMS_MAX : number % 3;

	start_tx(&bench.builder, ALICE, number, T0, TX_MODE_ALL);
	add_reservation(&bench.builder, "east");
	size_t size = tx_sign(
		bytes, &bench.builder.tx, keys_of(ALICE), &bench.network);
	assert_true(size > SIGNATURE_SIZE);
	bytes[size - SIGNATURE_SIZE] ^= number == BAD;
	for (size_t i = 0; i < count; i++) {
		enum err err = verify_job_add_tx(
			job, view_of(bytes, size), number, false);
		assert_int_equal(err, ERR_OK);
	}
	return job;
}

static struct verify_job *take(void)
{
	struct verify_job *job;

	while ((job = verifier_take(&bench.verifier)) == NULL)
		assert_true(bus_wait(
			bench.bus, NULL, NULL, 0, -1, NULL, DEADLINE_MS));
	return job;
}

TEST(order)
{
	assert_null(verifier_take(&bench.verifier));
	for (uint64_t i = 1; i <= JOBS; i++)
		verifier_submit(&bench.verifier, job_of(i));
	assert_int_equal(verifier_load(&bench.verifier), JOBS);
	for (uint64_t i = 1; i <= JOBS; i++) {
		struct verify_job *job = take();
		assert_int_equal(job->task, i);
		for (size_t k = 0; k < job->count; k++)
			assert_int_equal(job->items[k].valid, i != BAD);
		free(job);
	}
	assert_int_equal(verifier_load(&bench.verifier), 0);
	assert_null(verifier_take(&bench.verifier));
}

/* verifier_stop() frees the jobs that nobody has taken back. */
TEST(stop)
{
	for (uint64_t i = 1; i <= 9; i++)
		verifier_submit(&bench.verifier, job_of(i));
}

/* A transaction counts as verified only with the wallet and the signature that
 * were valid for it. */
TEST(verified)
{
	struct verified *verified = calloc(1, sizeof(*verified));
	struct seal one = {.hash = {{1}}, .signature = {{2}}};
	struct seal content = one, wallet = one, signature = one;

	assert_non_null(verified);
	content.hash.bytes[HASH_SIZE - 1] ^= 1;
	wallet.wallet.bytes[KEY_SIZE - 1] ^= 1;
	signature.signature.bytes[SIGNATURE_SIZE - 1] ^= 1;
	assert_false(verified_has(verified, &one));
	verified_add(verified, &one);
	assert_true(verified_has(verified, &one));
	assert_false(verified_has(verified, &content));
	assert_false(verified_has(verified, &wallet));
	assert_false(verified_has(verified, &signature));
	free(verified);
}

static struct seal seal_number(uint64_t number)
{
	struct seal seal = {.hash = hash_bytes(view_of(&number, 8))};

	return seal;
}

/* A seal that comes again and again must not displace the others. */
TEST(the_newest_seals_are_kept)
{
	struct verified *verified = calloc(1, sizeof(*verified));
	size_t old = 0, kept = 0;

	assert_non_null(verified);
	for (uint64_t i = 0; i < 2 * VERIFIED_MAX * SIGNED_BATCH_MAX; i++) {
		struct seal seal = seal_number(i / SIGNED_BATCH_MAX);
		verified_add(verified, &seal);
	}
	for (uint64_t i = 0; i < VERIFIED_MAX; i++) {
		struct seal early = seal_number(i);
		struct seal late = seal_number(VERIFIED_MAX + i);
		old += verified_has(verified, &early);
		kept += verified_has(verified, &late);
	}
	assert_int_equal(old, 0);
	assert_in_range(kept, VERIFIED_MAX * 85 / 100, VERIFIED_MAX);
	free(verified);
}
