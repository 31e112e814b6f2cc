/* tests/unit/contract/proof.c -- proofs of a port's timetable, from a node that
 * is not trusted: the published example, and forged proofs. */
/* test: short sanitized version_1 version_2 version_3 */
#include "unit/fixtures/ledger_fixture.h"

#include "base/random.h"
#include "support/vectors.h"

enum { RECORDS_MAX = 512 };

TEST(published)
{
	enum { COUNT = 9 };
	static struct vector bytes[2 + COUNT];
	static struct proof proof;
	struct record_reservation records[COUNT];
	struct hash root;

	vectors_find(&bytes[0], "proof", "narita");
	vectors_find(&bytes[1], "", "proof_state_root");
	assert_int_equal(bytes[1].size, sizeof(root));
	memcpy(&root, bytes[1].bytes, sizeof(root));
	assert_int_equal(
		proof_decode(&proof, view_of(bytes[0].bytes, bytes[0].size)),
		ERR_OK);
	assert_int_equal(proof_check(&proof, &root), ERR_OK);
	for (int i = 0; i < COUNT; i++) {
		char label[24];
		snprintf(label, sizeof(label), "proof_%d", i);
		vectors_find(&bytes[2 + i], "record_reservation", label);
		assert_int_equal(
			record_reservation_decode(&records[i],
				view_of(bytes[2 + i].bytes, bytes[2 + i].size)),
			ERR_OK);
	}
	sort_for_proof(records, COUNT);
	assert_int_equal(proof_first(&proof, NULL, 0, records, COUNT), ERR_OK);
	assert_int_equal(
		proof_first(&proof, NULL, 0, records, COUNT - 1), ERR_ROOT);
	root.bytes[0] ^= 1;
	assert_int_equal(proof_check(&proof, &root), ERR_ROOT);
}

static size_t timetable(
	const struct state *state, size_t port, struct record_reservation *out)
{
	uint64_t cursor = 0;
	size_t count = 0;

	while (count < RECORDS_MAX &&
		state_timetable_next(state, port, 0, &cursor, &out[count]))
		count++;
	sort_for_proof(out, count);
	return count;
}

/* A timetable is rejected if a record is missing, changed or repeated. */
static void forge_timetable(const struct proof *proof,
	struct record_reservation *records, size_t count)
{
	assert_int_equal(proof_first(proof, NULL, 0, records, count), ERR_OK);
	assert_int_equal(
		proof_first(proof, NULL, 0, records, count - 1), ERR_ROOT);
	records[0].end++;
	assert_int_equal(proof_first(proof, NULL, 0, records, count), ERR_ROOT);
	records[0] = records[1];
	assert_int_equal(
		proof_first(proof, NULL, 0, records, count), ERR_EXISTS);
}

static void forge_proof(struct proof *proof, struct hash root)
{
	struct proof good = *proof;

	assert_int_equal(proof_check(proof, &root), ERR_OK);
	proof->live_path[1].bytes[0] ^= 1;
	assert_int_equal(proof_check(proof, &root), ERR_ROOT);
	*proof = good;
	proof->port.size--;
	assert_int_equal(proof_check(proof, &root), ERR_ROOT);
	*proof = good;
	proof->rest.bytes[3] ^= 1;
	assert_int_equal(proof_check(proof, &root), ERR_ROOT);
	*proof = good;
	proof->live.bytes[3] ^= 1;
	assert_int_equal(proof_check(proof, &root), ERR_ROOT);
	*proof = good;
	proof->path_count++;
	assert_int_equal(proof_check(proof, &root), ERR_LENGTH);
	*proof = good;
	proof->live_path_count--;
	assert_int_equal(proof_check(proof, &root), ERR_LENGTH);
	*proof = good;
	proof->port.size = RECORD_PORT_BYTES_MAX + 1;
	assert_int_equal(proof_check(proof, &root), ERR_LENGTH);
	*proof = good;
	proof->rekeys.keys_count++;
	assert_int_equal(proof_check(proof, &root), ERR_ROOT);
	*proof = good;
	proof->count++;
	assert_int_not_equal(proof_check(proof, &root), ERR_OK);
	*proof = good;
	proof->index ^= 1;
	assert_int_not_equal(proof_check(proof, &root), ERR_OK);
	*proof = good;
	root.bytes[5] ^= 1;
	assert_int_equal(proof_check(proof, &root), ERR_ROOT);
}

TEST(own)
{
	static const char *const ports[] = {"east", "north", "west"};
	static struct proof proof;
	uint8_t port_bytes[RECORD_PORT_BYTES_MAX];
	struct record_reservation records[RECORDS_MAX];
	struct random random;
	size_t sum = 0;

	ledger_open();
	random_seed(&random, test_seed("proof"));
	for (int i = 0; i < 300; i++) {
		time_ms start = f->now + 6 * MINUTE +
				(time_ms)random_below(&random, 9000) * MINUTE;
		reserve(i % 2, ports[random_below(&random, 3)],
			i % 3 == 0 ? "b" : "a", start, start + 5 * MINUTE);
	}
	struct hash root = state_root(f->memory.state);
	for (size_t port = 0; port < state_port_count(f->memory.state);
		port++) {
		size_t count = timetable(f->memory.state, port, records);

		assert_true(count > 10);
		sum += count;
		state_proof(f->memory.state, port, &proof, port_bytes);
		forge_timetable(&proof, records, count);
		forge_proof(&proof, root);
	}
	assert_int_equal(sum, state_live_count(f->memory.state));
	ledger_close();
}
