/* support/keys.h -- key pairs for tests. */
#ifndef PERCH_TESTS_SUPPORT_KEYS_H
#define PERCH_TESTS_SUPPORT_KEYS_H

#include "crypto/crypto.h"

/* Return the key pair with this number. */
static inline struct keypair pair_of(unsigned number)
{
	uint8_t seed[32] = {(uint8_t)number};
	struct keypair pair;

	keypair_from_seed(&pair, seed);
	return pair;
}

#endif
