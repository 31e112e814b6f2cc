/* tests/fuzz/ed25519.c -- Perch's verifier and libsodium agree on each
 * signature. Two libraries are compared only if the build has found lib25519.
 *
 * Random bytes are never a valid signature. So the first bytes of an input say
 * how to make one, and how to damage it. The whole input is the message.
 */
#include <sodium.h>
#include <string.h>

#include "fuzz/targets.h"
#include "support/signatures.h"

enum { KEY_SEED, KEY_TORSION, R_SEED, R_TORSION, DAMAGE, PLACE, RECIPE_SIZE };

static struct odd_point point_of(uint8_t seed, uint8_t torsion)
{
	return (struct odd_point){.seed = seed % 8 == 0 ? 0 : seed,
		.torsion = torsion < 128 ? 0 : torsion % TORSION_ENCODINGS};
}

static void damage(struct odd_signature *signature, uint8_t how, uint8_t place)
{
	static const uint8_t one[32] = {1};
	uint8_t bit = (uint8_t)(1 << place % 8), order[32];

	switch (how % 8) {
	case 0:
		signature->key.bytes[place / 8] ^= bit;
		break;
	case 1: /* R */
		signature->bytes[place / 8] ^= bit;
		break;
	case 2: /* S */
		signature->bytes[32 + place / 8] ^= bit;
		break;
	case 3: /* the same S, plus a multiple of the group's order */
		crypto_core_ed25519_scalar_negate(order, one);
		sodium_increment(order, sizeof(order));
		for (int i = 0; i <= place % 15; i++)
			sodium_add(signature->bytes + 32, order, sizeof(order));
		break;
	case 4: /* a key whose y is near the prime, or above it */
		memset(signature->key.bytes, 0xff, KEY_SIZE);
		signature->key.bytes[0] = place | 0xe0;
		signature->key.bytes[31] = place | 0x7f;
		break;
	default:
		break;
	}
}

void fuzz_ed25519(struct view input)
{
	if (input.size < RECIPE_SIZE || input.size > ODD_MESSAGE_MAX)
		return;
	const uint8_t *recipe = input.data;
	struct odd_signature signature =
		odd_sign(point_of(recipe[KEY_SEED], recipe[KEY_TORSION]),
			point_of(recipe[R_SEED], recipe[R_TORSION]), input);
	damage(&signature, recipe[DAMAGE], recipe[PLACE]);
	(void)odd_verify(&signature);
}
