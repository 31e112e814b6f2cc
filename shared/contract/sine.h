/* contract/sine.h -- the sine in integers, the same on every machine.
 *
 * An angle counts 2^-32 turns, and wraps. A sine counts 2^-30.
 */
#ifndef PERCH_CONTRACT_SINE_H
#define PERCH_CONTRACT_SINE_H

#include <stdint.h>

#define QUARTER_TURN (UINT32_C(1) << 30)

/* Taylor's series up to the 11th power, in the first quarter of a turn. */
static inline int64_t sine(uint32_t angle)
{
	uint64_t x = angle % (2 * QUARTER_TURN);
	if (x > QUARTER_TURN)
		x = 2 * QUARTER_TURN - x;

	uint64_t square = x * x >> 30, sum = 3864;
	sum = 172272 - (sum * square >> 30);
	sum = 5026995 - (sum * square >> 30);
	sum = 85569306 - (sum * square >> 30);
	sum = 693598668 - (sum * square >> 30);
	sum = 1686629713 - (sum * square >> 30);

	int64_t size = (int64_t)(sum * x >> 30);
	return angle < 2 * QUARTER_TURN ? size : -size;
}

#endif
