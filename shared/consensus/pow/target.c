/* consensus/pow/target.c -- schoolbook arithmetic on 256-bit numbers. A result
 * that is too large becomes all ones, so a target that would be too easy
 * becomes the easiest one.
 */
#include "consensus/pow/target.h"

#include <string.h>

#include "base/check.h"

__extension__ typedef unsigned __int128 wide;

static const struct number most = {
	{UINT64_MAX, UINT64_MAX, UINT64_MAX, UINT64_MAX}};

int number_compare(const struct number *a, const struct number *b)
{
	for (int i = 3; i >= 0; i--) {
		if (a->words[i] != b->words[i])
			return a->words[i] < b->words[i] ? -1 : 1;
	}
	return 0;
}

bool number_is_zero(const struct number *a)
{
	return (a->words[0] | a->words[1] | a->words[2] | a->words[3]) == 0;
}

struct number number_add(const struct number *a, const struct number *b)
{
	struct number sum;
	wide carry = 0;
	for (int i = 0; i < 4; i++) {
		carry += (wide)a->words[i] + b->words[i];
		sum.words[i] = (uint64_t)carry;
		carry >>= 64;
	}
	return carry == 0 ? sum : most;
}

struct number number_subtract(const struct number *a, const struct number *b)
{
	struct number rest;
	uint64_t borrow = 0;
	CHECK(number_compare(a, b) >= 0);
	for (int i = 0; i < 4; i++) {
		wide taken = (wide)b->words[i] + borrow;
		borrow = (wide)a->words[i] < taken;
		rest.words[i] = (uint64_t)((wide)a->words[i] - taken);
	}
	return rest;
}

struct number number_scale(
	const struct number *a, uint64_t factor, uint64_t divisor)
{
	uint64_t product[5];
	struct number scaled = {{0}};
	wide carry = 0;
	CHECK(divisor > 0);

	for (int i = 0; i < 4; i++) {
		carry += (wide)a->words[i] * factor;
		product[i] = (uint64_t)carry;
		carry >>= 64;
	}
	product[4] = (uint64_t)carry;
	if (product[4] >= divisor)
		return most;

	/* Divide one bit at a time. For a 128-bit division the compiler would
	 * call its run-time library, which the pure layers may not use. */
	uint64_t rest = product[4];
	for (int bit = 255; bit >= 0; bit--) {
		wide next =
			(wide)rest << 1 | (product[bit / 64] >> bit % 64 & 1);
		bool fits = next >= divisor;
		rest = (uint64_t)(fits ? next - divisor : next);
		scaled.words[bit / 64] |= (uint64_t)fits << bit % 64;
	}
	return scaled;
}

struct number number_shift(const struct number *a, int shift)
{
	struct number out = *a;
	uint64_t *words = out.words;

	for (int by; shift > 0; shift -= by) {
		by = shift < 63 ? shift : 63;
		if (words[3] >> (64 - by) != 0)
			return most;
		for (int i = 3; i > 0; i--)
			words[i] = words[i] << by | words[i - 1] >> (64 - by);
		words[0] <<= by;
	}

	for (int by; shift < 0; shift += by) {
		by = -shift < 63 ? -shift : 63;
		for (int i = 0; i < 3; i++)
			words[i] = words[i] >> by | words[i + 1] << (64 - by);
		words[3] >>= by;
	}
	return out;
}

void number_little(const struct number *a, uint8_t out[32])
{
	for (int i = 0; i < 32; i++)
		out[i] = (uint8_t)(a->words[i / 8] >> i % 8 * 8);
}

void number_big(const struct number *a, uint8_t out[32])
{
	for (int i = 0; i < 32; i++)
		out[31 - i] = (uint8_t)(a->words[i / 8] >> i % 8 * 8);
}

double number_double(const struct number *a)
{
	double value = 0;
	for (int i = 3; i >= 0; i--)
		value = value * 18446744073709551616.0 + (double)a->words[i];
	return value;
}

/* ---- the compact form ---- */

bool target_of_bits(struct number *out, uint32_t bits)
{
	struct number mantissa = {{bits & 0x7fffff}};
	int shift = 8 * ((int)(bits >> 24) - 3);
	bool negative = (bits & 0x800000) != 0;
	struct number target = number_shift(&mantissa, shift);
	if (negative || number_is_zero(&target))
		return false;
	/* number_shift returns all ones if a number is too large. No valid
	 * compact target has that value, so refuse it. */
	if (number_compare(&target, &most) == 0)
		return false;
	*out = target;
	return true;
}

uint32_t bits_of_target(const struct number *target)
{
	int size = 32;
	uint8_t bytes[32];
	number_big(target, bytes);
	while (size > 0 && bytes[32 - size] == 0)
		size--;
	struct number mantissa = number_shift(target, -8 * (size - 3));
	uint32_t bits = (uint32_t)mantissa.words[0];
	/* The highest of the mantissa's 24 bits is a sign, so it must stay 0.
	 */
	if (bits & 0x800000) {
		bits >>= 8;
		size++;
	}
	return bits | (uint32_t)size << 24;
}

/* 2^256 / (target + 1) = (2^256 - target - 1) / (target + 1) + 1, by long
 * division, one bit at a time. */
struct number work_of_bits(uint32_t bits)
{
	static const struct number one = {{1}};
	struct number target, rest = {{0}}, quotient = {{0}};

	if (!target_of_bits(&target, bits))
		return rest;

	struct number divisor = number_add(&target, &one);
	struct number dividend = number_subtract(&most, &target);
	for (int bit = 255; bit >= 0; bit--) {
		CHECK(rest.words[3] >> 63 == 0); /* rest <= dividend / 2 */
		rest = number_shift(&rest, 1);
		rest.words[0] |= dividend.words[bit / 64] >> bit % 64 & 1;
		if (number_compare(&rest, &divisor) >= 0) {
			rest = number_subtract(&rest, &divisor);
			quotient.words[bit / 64] |= (uint64_t)1 << bit % 64;
		}
	}
	return number_add(&quotient, &one);
}
