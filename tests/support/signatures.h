/* support/signatures.h -- Ed25519 signatures that no honest signer makes, on
 * which verifiers are known to differ.
 */
#ifndef PERCH_TESTS_SUPPORT_SIGNATURES_H
#define PERCH_TESTS_SUPPORT_SIGNATURES_H

#include "base/view.h"

enum {
	TORSION_POINTS = 8, /* points of small order; the first is neutral */
	TORSION_ENCODINGS = 14, /* these, and their non-canonical encodings */
	ODD_MESSAGE_MAX = 1024,
};

/* A point: a multiple of the base point plus a point of small order. */
struct odd_point {
	uint8_t seed;    /* chooses the multiple; 0: none */
	uint8_t torsion; /* below TORSION_ENCODINGS */
};

struct odd_signature {
	struct key key;
	size_t size;
	uint8_t bytes[SIGNATURE_SIZE + ODD_MESSAGE_MAX]; /* R, S, message */
};

/* Sign with this key and this R. The equation holds if the parts of small order
 * cancel each other, which depends on the message. */
struct odd_signature odd_sign(
	struct odd_point key, struct odd_point r, struct view message);

/* Return the verdict of ed25519_verify. CHECKs that libsodium agrees. */
bool odd_verify(const struct odd_signature *signature);

#endif
