/* contract/state/stored_terms.c -- packs the terms of reservations.
 *
 * A record of terms has about 500 bytes, but most of its numbers are 0 or
 * small. So each one is packed into as few groups of seven bits as it needs
 * (LEB128). Usual terms then fit into struct stored_terms. The rest of longer
 * ones is in pieces of one size, for which the state has room in the worst
 * case.
 */
#include "contract/state/stored_terms.h"

#include <stddef.h>
#include <string.h>

#define OF_RATE(field) offsetof(struct record_rate, field)
#define OF_TERMS(field) offsetof(struct record_terms, field)

/* The positions of the numbers that are packed. */
static const uint16_t rate_numbers[] = {OF_RATE(price), OF_RATE(least),
	OF_RATE(hourly), OF_RATE(price_max), OF_RATE(hourly_max),
	OF_RATE(notice), OF_RATE(agreed), OF_RATE(start), OF_RATE(minutes),
	OF_RATE(port), OF_RATE(pad), OF_RATE(formulas)};
static const uint16_t terms_numbers[] = {OF_TERMS(window), OF_TERMS(kind),
	OF_TERMS(carried), OF_TERMS(booked), OF_TERMS(due), OF_TERMS(limit),
	OF_TERMS(until), OF_TERMS(extended), OF_TERMS(added),
	OF_TERMS(added_limit), OF_TERMS(backed), OF_TERMS(claimed)};

enum {
	RATE_NUMBERS = sizeof(rate_numbers) / sizeof(rate_numbers[0]),
	TERMS_NUMBERS = sizeof(terms_numbers) / sizeof(terms_numbers[0]),
	UNPACKED_NUMBERS = 3,
	NUMBER_BYTES_MAX = 10,
	PACKED_BYTES_MAX =
		TERMS_FIRST_BYTES + TERMS_PIECES_MAX * TERMS_PIECE_BYTES,
	NO_RATE = UINT8_MAX, /* instead of the size of a currency */
};

_Static_assert(sizeof(struct record_rate) ==
		       sizeof(struct view) + RATE_NUMBERS * sizeof(uint64_t),
	"each number of a rate is stored");
_Static_assert(
	sizeof(struct record_terms) - OF_TERMS(booking) ==
		sizeof(struct record_rate) +
			(TERMS_NUMBERS + UNPACKED_NUMBERS) * sizeof(uint64_t),
	"each number of the terms is stored");
_Static_assert(TERMS_RATES *(1 + RATE_NUMBERS * NUMBER_BYTES_MAX) +
			       TERMS_NUMBERS * NUMBER_BYTES_MAX <=
		       PACKED_BYTES_MAX,
	"the longest terms fit");

/* ---- packing ---- */

static uint8_t *pack_numbers(
	uint8_t *at, const void *record, const uint16_t *offsets, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		uint64_t value;

		memcpy(&value, (const uint8_t *)record + offsets[i],
			sizeof(value));
		for (; value >= 0x80; value >>= 7)
			*at++ = (uint8_t)(value | 0x80);
		*at++ = (uint8_t)value;
	}
	return at;
}

static const uint8_t *unpack_numbers(
	const uint8_t *at, void *record, const uint16_t *offsets, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		uint64_t value = 0;
		unsigned shift = 0;

		for (; *at >= 0x80; shift += 7)
			value |= (uint64_t)(*at++ & 0x7f) << shift;
		value |= (uint64_t)*at++ << shift;
		memcpy((uint8_t *)record + offsets[i], &value, sizeof(value));
	}
	return at;
}

/* Fill `out`, except for its packed bytes, and write those to `packed`. */
static void pack(const struct record_terms *terms, struct stored_terms *out,
	uint8_t packed[PACKED_BYTES_MAX])
{
	const struct record_rate *rates[TERMS_RATES] = {
		terms->rate, terms->alternate, terms->booking};
	const size_t counts[TERMS_RATES] = {terms->rate_count,
		terms->alternate_count, terms->booking_count};
	uint8_t *at = packed;

	for (size_t i = 0; i < TERMS_RATES; i++) {
		if (counts[i] == 0) {
			*at++ = NO_RATE;
			continue;
		}
		struct view currency = rates[i]->currency;
		CHECK(currency.size <= sizeof(out->currencies[i]));
		if (currency.size > 0)
			memcpy(out->currencies[i], currency.data,
				currency.size);
		*at++ = (uint8_t)currency.size;
		at = pack_numbers(at, rates[i], rate_numbers, RATE_NUMBERS);
	}
	at = pack_numbers(at, terms, terms_numbers, TERMS_NUMBERS);
	out->size = (uint16_t)(at - packed);
	out->asked = terms->asked;
	out->overdue = terms->overdue;
	out->gone = terms->gone;
}

static void unpack(const struct stored_terms *stored, const uint8_t *at,
	struct record_terms *out)
{
	struct record_rate *rates[TERMS_RATES] = {
		out->rate, out->alternate, out->booking};
	size_t *counts[TERMS_RATES] = {
		&out->rate_count, &out->alternate_count, &out->booking_count};

	*out = (struct record_terms){
		.asked = stored->asked,
		.overdue = stored->overdue,
		.gone = stored->gone,
	};
	for (size_t i = 0; i < TERMS_RATES; i++) {
		uint8_t size = *at++;

		rates[i]->currency.data = stored->currencies[i];
		if (size == NO_RATE)
			continue;
		*counts[i] = 1;
		rates[i]->currency.size = size;
		at = unpack_numbers(at, rates[i], rate_numbers, RATE_NUMBERS);
	}
	(void)unpack_numbers(at, out, terms_numbers, TERMS_NUMBERS);
}

/* ---- storing ---- */

/* Return where a piece begins among the packed bytes. */
static size_t piece_offset(uint32_t number)
{
	return TERMS_FIRST_BYTES + number * TERMS_PIECE_BYTES;
}

static uint32_t find_piece(
	const struct state *state, uint32_t index, uint32_t number)
{
	return table_find(
		&state->terms_pieces, &(struct terms_piece_key){index, number});
}

static void remove_pieces(
	struct state *state, const struct stored_terms *stored)
{
	for (uint32_t i = 0; piece_offset(i) < stored->size; i++)
		table_remove(&state->terms_pieces,
			find_piece(state, stored->reservation, i));
}

struct stored_terms *stored_terms_at(const struct state *state, uint32_t index)
{
	return table_at(&state->terms, table_find(&state->terms, &index));
}

void stored_terms_get(
	const struct state *state, uint32_t index, struct record_terms *out)
{
	const struct stored_terms *stored = stored_terms_at(state, index);
	uint8_t packed[PACKED_BYTES_MAX];

	memcpy(packed, stored->bytes, TERMS_FIRST_BYTES);
	for (uint32_t i = 0; piece_offset(i) < stored->size; i++) {
		const struct terms_piece *piece = table_at(
			&state->terms_pieces, find_piece(state, index, i));

		memcpy(packed + piece_offset(i), piece->bytes,
			TERMS_PIECE_BYTES);
	}
	unpack(stored, packed, out);
}

void stored_terms_put(
	struct state *state, uint32_t index, const struct record_terms *terms)
{
	/* The currencies of `terms` may point into the record to be replaced.
	 */
	struct stored_terms copy = {.reservation = index};
	uint8_t packed[PACKED_BYTES_MAX] = {0};
	uint32_t at = table_find(&state->terms, &index);

	pack(terms, &copy, packed);
	memcpy(copy.bytes, packed, TERMS_FIRST_BYTES);
	if (at == TABLE_NONE)
		at = table_put(&state->terms, &index);
	else
		table_touch(&state->terms, at);

	struct stored_terms *stored = table_at(&state->terms, at);
	remove_pieces(state, stored);
	*stored = copy;
	for (uint32_t i = 0; piece_offset(i) < copy.size; i++) {
		struct terms_piece *piece = table_at(&state->terms_pieces,
			table_put(&state->terms_pieces,
				&(struct terms_piece_key){index, i}));

		memcpy(piece->bytes, packed + piece_offset(i),
			TERMS_PIECE_BYTES);
	}
}

void stored_terms_remove(struct state *state, uint32_t index)
{
	uint32_t at = table_find(&state->terms, &index);

	remove_pieces(state, table_at(&state->terms, at));
	table_remove(&state->terms, at);
}
