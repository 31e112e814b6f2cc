/* tests/unit/client/details.c -- encrypted details of a reservation: only the
 * chosen readers can decrypt them, and a text that a reader has changed is
 * detected. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include <perch/client.h>
#include <perch/details.h>

static const uint8_t seeds[4][32] = {{1}, {2}, {3}, {4}};

struct encrypted {
	uint8_t bytes[PERCH_SEALED_MAX];
	size_t size;
	struct perch_hash commitment;
};

static struct encrypted encrypt(const char *text, size_t readers)
{
	struct perch_key keys[3];
	struct encrypted encrypted;

	for (int i = 0; i < 3; i++)
		keys[i] = perch_key_of(seeds[i]);
	assert_int_equal(
		perch_details_seal(text, keys, readers, encrypted.bytes,
			&encrypted.size, &encrypted.commitment),
		PERCH_OK);
	return encrypted;
}

static enum perch_err decrypt_as(
	int who, const struct encrypted *encrypted, struct perch_details *out)
{
	return perch_details_open(seeds[who], encrypted->bytes, encrypted->size,
		&encrypted->commitment, out);
}

TEST(readers)
{
	struct encrypted encrypted = encrypt("JA01XY for the clinic", 3);
	struct perch_details details;

	for (int who = 0; who < 3; who++) {
		memset(&details, 0, sizeof(details));
		assert_int_equal(
			decrypt_as(who, &encrypted, &details), PERCH_OK);
		assert_string_equal(details.text, "JA01XY for the clinic");
		assert_true(perch_details_fit(&details, &encrypted.commitment));
	}
	assert_int_equal(decrypt_as(3, &encrypted, &details), PERCH_ERR_KEY);
	/* A text that a reader has changed does not match the commitment. */
	details.text[0] = 'X';
	assert_false(perch_details_fit(&details, &encrypted.commitment));
	/* The same text gives another commitment each time. */
	struct encrypted again = encrypt("JA01XY for the clinic", 3);
	assert_memory_not_equal(&again.commitment, &encrypted.commitment, 32);
	encrypted = encrypt("", 1);
	assert_int_equal(decrypt_as(0, &encrypted, &details), PERCH_OK);
	assert_int_equal(decrypt_as(1, &encrypted, &details), PERCH_ERR_KEY);
}

TEST(limits)
{
	char text[PERCH_DETAILS_MAX + 2];
	struct perch_key key = perch_key_of(seeds[0]);
	struct encrypted encrypted;

	memset(text, 'x', sizeof(text));
	text[PERCH_DETAILS_MAX + 1] = '\0';
	assert_int_equal(perch_details_seal(text, &key, 1, encrypted.bytes,
				 &encrypted.size, &encrypted.commitment),
		PERCH_ERR_LENGTH);
	text[PERCH_DETAILS_MAX] = '\0';
	encrypted = encrypt(text, 3);
	assert_int_equal(encrypted.size, PERCH_SEALED_MAX);
	assert_int_equal(perch_details_seal(text, &key, 0, encrypted.bytes,
				 &encrypted.size, &encrypted.commitment),
		PERCH_ERR_LENGTH);
	memset(&key, 0xff, sizeof(key));
	assert_int_equal(perch_details_seal(text, &key, 1, encrypted.bytes,
				 &encrypted.size, &encrypted.commitment),
		PERCH_ERR_KEY);
}

/* A changed or missing byte of the encrypted details is detected. */
TEST(damage)
{
	struct encrypted encrypted = encrypt("JA01XY", 1);
	struct perch_details details;

	for (size_t i = 0; i < encrypted.size; i++) {
		struct encrypted bad = encrypted;

		bad.bytes[i] ^= 1;
		assert_int_not_equal(decrypt_as(0, &bad, &details), PERCH_OK);
		bad = encrypted;
		bad.size = i;
		assert_int_not_equal(decrypt_as(0, &bad, &details), PERCH_OK);
	}
	struct encrypted bad = encrypted;
	bad.commitment.bytes[0] ^= 1;
	assert_int_equal(decrypt_as(0, &bad, &details), PERCH_ERR_DAMAGED);
}
