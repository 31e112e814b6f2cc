/* crypto/sha256d.c -- search for a nonce with two compressions per nonce.
 *
 * OpenSSL 3 deprecates SHA256_Transform in favour of EVP, which hides the
 * chaining value. With EVP, the mid-state could be reused only by copying a
 * context on the heap for each nonce, at half the speed. So this file asks for
 * the interface of OpenSSL 1.1, which is the documented way to go on using it.
 *
 * A build without OpenSSL, such as the laboratory in a browser, takes
 * libsodium's plain SHA-256. It finds the same nonces, but more slowly.
 */
#define OPENSSL_API_COMPAT 10100

#include "crypto/sha256d.h"

#include <string.h>
#ifdef PERCH_OPENSSL
#include <openssl/sha.h>
#endif

#include "base/integers.h"
#include "crypto/crypto.h"

bool sha256d_meets(const uint8_t hash[32], const uint8_t target[32])
{
	for (size_t i = 32; i-- > 0;) {
		if (hash[i] != target[i])
			return hash[i] < target[i];
	}
	return true;
}

#ifndef PERCH_OPENSSL

void sha256d(uint8_t out[32], struct view bytes)
{
	struct hash first = sha256_parts(&bytes, 1);
	struct view again = view_of(first.bytes, HASH_SIZE);
	memcpy(out, sha256_parts(&again, 1).bytes, HASH_SIZE);
}

bool sha256d_search(const uint8_t header[MINED_HEADER_SIZE],
	const uint8_t target[32], uint32_t from, uint32_t count,
	uint32_t *nonce)
{
	uint8_t tried[MINED_HEADER_SIZE], hash[32];
	memcpy(tried, header, sizeof(tried));
	for (uint32_t i = 0; i < count; i++) {
		little_put32(tried + POW_NONCE_AT, from + i);
		sha256d(hash, view_of(tried, sizeof(tried)));
		if (sha256d_meets(hash, target)) {
			*nonce = from + i;
			return true;
		}
	}
	return false;
}

#else

enum { BLOCK_SIZE = SHA256_CBLOCK, WORDS = 8 };

/* Copy the hash from a context's chaining value. The other fields belong to
 * OpenSSL functions that are not called here. */
static void take_hash(uint8_t out[32], const SHA256_CTX *context)
{
	for (size_t i = 0; i < WORDS; i++)
		big_put32(out + 4 * i, context->h[i]);
}

void sha256d(uint8_t out[32], struct view bytes)
{
	uint8_t first[32];

	SHA256(bytes.data, bytes.size, first);
	SHA256(first, sizeof(first), out);
}

/* Pad the last block of a message of `size` bytes, whose data ends at `used`: a
 * one bit, zeros and the number of bits (FIPS 180-4 §5.1.1). */
static void pad(uint8_t block[BLOCK_SIZE], size_t used, uint32_t size)
{
	memset(block + used, 0, BLOCK_SIZE - used);
	block[used] = 0x80;
	big_put32(block + BLOCK_SIZE - 4, size * 8);
}

/* The hash of the 80 bytes takes three compressions: the first 64 bytes, the
 * last 16, and the result of these. The first one is the same for all nonces,
 * so each nonce costs two. The last word holds the four most significant bytes.
 * It is compared first, because nearly every nonce fails there. */
bool sha256d_search(const uint8_t header[MINED_HEADER_SIZE],
	const uint8_t target[32], uint32_t from, uint32_t count,
	uint32_t *nonce)
{
	uint8_t tail[BLOCK_SIZE], second[BLOCK_SIZE], hash[32];
	SHA256_CTX start, middle, context;
	uint32_t highest = little_get32(target + 28);

	SHA256_Init(&start);
	middle = start;
	SHA256_Transform(&middle, header);
	memcpy(tail, header + BLOCK_SIZE, MINED_HEADER_SIZE - BLOCK_SIZE);
	pad(tail, MINED_HEADER_SIZE - BLOCK_SIZE, MINED_HEADER_SIZE);
	pad(second, sizeof(hash), sizeof(hash));
	for (uint32_t i = 0; i < count; i++) {
		uint32_t tried = from + i;

		little_put32(tail + POW_NONCE_AT - BLOCK_SIZE, tried);
		memcpy(context.h, middle.h, sizeof(context.h));
		SHA256_Transform(&context, tail);
		take_hash(second, &context);
		memcpy(context.h, start.h, sizeof(context.h));
		SHA256_Transform(&context, second);
		if (__builtin_bswap32(context.h[WORDS - 1]) > highest)
			continue;
		take_hash(hash, &context);
		if (sha256d_meets(hash, target)) {
			*nonce = tried;
			return true;
		}
	}
	return false;
}

#endif
