/* lab/cluster/nonce.c -- searches for a real proof of work. */
#include "nonce.h"

#include "base/check.h"
#include "consensus/pow/mined_header.h"
#include "consensus/pow/target.h"
#include "lab/world/world.h"

uint32_t nonce_search(
	struct sim_world *world, const struct mining *mining, uint64_t *extra)
{
	struct view header = view_of(mining->header, mining->header_size);
	uint8_t mined_header[MINED_HEADER_SIZE], target[32];
	struct number number;
	uint32_t nonce;
	bool good = target_of_bits(&number, mining->bits);
	CHECK(good);
	number_little(&number, target);
	*extra = random_next(&world->random);
	for (;; (*extra)++) {
		mined_header_build(mined_header, header, mining->field, *extra);
		if (sha256d_search(mined_header, target, 0, UINT32_MAX, &nonce))
			return nonce;
	}
}
