/* contract/state/stored_terms.c -- packs the terms of reservations.
 *
 * A record of terms has about 500 bytes, but says little. The rates of a port
 * share a tariff. Most other numbers are 0, or follow from the rate, and are
 * left out. The remaining ones take as few groups of seven bits as they need
 * (LEB128). Usual terms then fit into struct stored_terms. The rest of longer
 * ones is in pieces of one size, for which the state has room in the worst
 * case.
 *
 * The packed bytes are the tariff's index of each rate, the numbers of each
 * rate, a bit for each other number that is not 0, and these numbers.
 */
#include "contract/state/stored_terms.h"

#include <stddef.h>
#include <string.h>

#include "contract/state/undo.h"

#define OF_RATE(field) offsetof(struct record_rate, field)

/* The positions of a rate's numbers that are not in its tariff. */
static const uint16_t rate_numbers[] = {OF_RATE(price), OF_RATE(least),
	OF_RATE(hourly), OF_RATE(price_max), OF_RATE(hourly_max),
	OF_RATE(agreed), OF_RATE(start), OF_RATE(minutes), OF_RATE(pad),
	OF_RATE(formulas)};

enum {
	RATE_NUMBERS = sizeof(rate_numbers) / sizeof(rate_numbers[0]),
	TARIFF_NUMBERS = 2,
	/* The other numbers of the terms follow their rates. */
	TERMS_FIRST = offsetof(struct record_terms, window),
	TERMS_NUMBERS =
		(sizeof(struct record_terms) - TERMS_FIRST) / sizeof(uint64_t),
	NUMBER_BYTES_MAX = 10,
	PACKED_BYTES_MAX =
		TERMS_FIRST_BYTES + TERMS_PIECES_MAX * TERMS_PIECE_BYTES,

	UNDO_TARIFF = UNDO_TABLE + sizeof(struct stored_tariff),
	UNDO_PIECE = UNDO_TABLE + sizeof(struct terms_piece),
};

_Static_assert(sizeof(struct record_rate) ==
		       sizeof(struct view) + (RATE_NUMBERS + TARIFF_NUMBERS) *
						     sizeof(uint64_t),
	"each number of a rate is stored");
_Static_assert(TERMS_FIRST == offsetof(struct record_terms, booking) +
				       sizeof(struct record_rate) &&
		       TERMS_NUMBERS == 16,
	"each number of the terms is stored, and has a bit");
_Static_assert(
	TERMS_RATES *(sizeof(uint32_t) + RATE_NUMBERS * NUMBER_BYTES_MAX) +
			sizeof(uint16_t) + TERMS_NUMBERS * NUMBER_BYTES_MAX <=
		PACKED_BYTES_MAX,
	"the longest terms fit");

/* ---- tariffs ---- */

static uint32_t tariff_retain(
	struct state *state, const struct record_rate *rate)
{
	struct tariff_key key = {
		.port = rate->port,
		.notice = rate->notice,
		.currency_size = rate->currency.size,
	};

	CHECK(rate->currency.size <= sizeof(key.currency));
	if (rate->currency.size > 0)
		memcpy(key.currency, rate->currency.data, rate->currency.size);

	uint32_t index = table_find(&state->tariffs, &key);
	if (index == TABLE_NONE)
		index = table_put(&state->tariffs, &key);
	struct stored_tariff *tariff = table_at(&state->tariffs, index);
	undo_charge(state, UNDO_TARIFF);
	set_u32(state, &tariff->count, tariff->count + 1);
	return index;
}

static void tariff_release(struct state *state, uint32_t index)
{
	struct stored_tariff *tariff = table_at(&state->tariffs, index);

	undo_charge(state, UNDO_TARIFF);
	set_u32(state, &tariff->count, tariff->count - 1);
	if (tariff->count == 0)
		table_remove(&state->tariffs, index);
}

static size_t count_rates(const struct stored_terms *stored)
{
	size_t count = 0;

	for (size_t i = 0; i < TERMS_RATES; i++)
		count += stored->rates >> i & 1;
	return count;
}

/* Return the index of the tariff of the `number`th rate that is there. */
static uint32_t tariff_index(const struct stored_terms *stored, size_t number)
{
	uint32_t index;

	memcpy(&index, stored->bytes + number * sizeof(index), sizeof(index));
	return index;
}

/* ---- packing ---- */

static uint64_t number_at(const void *record, size_t offset)
{
	uint64_t value;

	memcpy(&value, (const uint8_t *)record + offset, sizeof(value));
	return value;
}

static uint8_t *pack_number(uint8_t *at, uint64_t value)
{
	for (; value >= 0x80; value >>= 7)
		*at++ = (uint8_t)(value | 0x80);
	*at++ = (uint8_t)value;
	return at;
}

static const uint8_t *unpack_number(
	const uint8_t *at, void *record, size_t offset)
{
	uint64_t value = 0;
	unsigned shift = 0;

	for (; *at >= 0x80; shift += 7)
		value |= (uint64_t)(*at++ & 0x7f) << shift;
	value |= (uint64_t)*at++ << shift;
	memcpy((uint8_t *)record + offset, &value, sizeof(value));
	return at;
}

/* Replace numbers by the bits in which they differ from their usual values. A
 * second call brings them back. */
static void flip_usual(struct record_terms *terms)
{
	const struct record_rate *rate = terms->rate;

	terms->rate->agreed ^= terms->rate->start;
	terms->alternate->agreed ^= terms->alternate->start;
	terms->booking->agreed ^= terms->booking->start;
	if (terms->rate_count == 0)
		return;

	terms->booked ^= rate->start + rate->minutes * LOCAL_MINUTE_MS;
	terms->due ^= rate->price;
	terms->limit ^= rate->price_max;
}

/* Retain the tariffs, set out->rates, and return the count of packed bytes. */
static size_t pack(struct state *state, struct record_terms terms,
	struct stored_terms *out, uint8_t packed[PACKED_BYTES_MAX])
{
	const struct record_rate *rates[TERMS_RATES] = {
		terms.rate, terms.alternate, terms.booking};
	const size_t counts[TERMS_RATES] = {
		terms.rate_count, terms.alternate_count, terms.booking_count};
	uint8_t *tariffs = packed, *at = packed;
	uint16_t present = 0;

	terms.until ^= terms.booked;
	flip_usual(&terms);
	at += (counts[0] + counts[1] + counts[2]) * sizeof(uint32_t);
	for (size_t i = 0; i < TERMS_RATES; i++) {
		if (counts[i] == 0)
			continue;

		uint32_t tariff = tariff_retain(state, rates[i]);
		memcpy(tariffs, &tariff, sizeof(tariff));
		tariffs += sizeof(tariff);
		out->rates |= (uint8_t)(1u << i);
		for (size_t k = 0; k < RATE_NUMBERS; k++)
			at = pack_number(
				at, number_at(rates[i], rate_numbers[k]));
	}

	uint8_t *bits = at;
	at += sizeof(present);
	for (size_t k = 0; k < TERMS_NUMBERS; k++) {
		uint64_t value =
			number_at(&terms, TERMS_FIRST + k * sizeof(value));

		if (value == 0)
			continue;
		present |= (uint16_t)(1u << k);
		at = pack_number(at, value);
	}
	memcpy(bits, &present, sizeof(present));
	return (size_t)(at - packed);
}

static void unpack(const struct state *state, const struct stored_terms *stored,
	const uint8_t *at, struct record_terms *out)
{
	struct record_rate *rates[TERMS_RATES] = {
		out->rate, out->alternate, out->booking};
	size_t *counts[TERMS_RATES] = {
		&out->rate_count, &out->alternate_count, &out->booking_count};
	size_t number = 0;
	uint16_t present;

	*out = (struct record_terms){.rate_count = 0};
	at += count_rates(stored) * sizeof(uint32_t);
	for (size_t i = 0; i < TERMS_RATES; i++) {
		if ((stored->rates >> i & 1) == 0)
			continue;

		const struct tariff_key *key = table_at(
			&state->tariffs, tariff_index(stored, number++));
		*counts[i] = 1;
		rates[i]->currency =
			view_of(key->currency, (size_t)key->currency_size);
		rates[i]->port = key->port;
		rates[i]->notice = key->notice;
		for (size_t k = 0; k < RATE_NUMBERS; k++)
			at = unpack_number(at, rates[i], rate_numbers[k]);
	}

	memcpy(&present, at, sizeof(present));
	at += sizeof(present);
	for (size_t k = 0; k < TERMS_NUMBERS; k++) {
		if ((present >> k & 1) != 0)
			at = unpack_number(
				at, out, TERMS_FIRST + k * sizeof(uint64_t));
	}
	flip_usual(out);
	out->until ^= out->booked;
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

void stored_terms_get(
	const struct state *state, uint32_t index, struct record_terms *out)
{
	const struct stored_terms *stored = &state->terms[index];
	uint8_t packed[PACKED_BYTES_MAX];

	memcpy(packed, stored->bytes, TERMS_FIRST_BYTES);
	for (uint32_t i = 0; i < stored->pieces; i++) {
		const struct terms_piece *piece = table_at(
			&state->terms_pieces, find_piece(state, index, i));

		memcpy(packed + piece_offset(i), piece->bytes,
			TERMS_PIECE_BYTES);
	}
	unpack(state, stored, packed, out);
}

void stored_terms_put(
	struct state *state, uint32_t index, const struct record_terms *terms)
{
	struct stored_terms copy = {.rates = 0};
	uint8_t packed[PACKED_BYTES_MAX] = {0};
	/* The currencies of `terms` may point into the tariffs of the earlier
	 * ones, so these are released afterwards. */
	size_t size = pack(state, *terms, &copy, packed);

	if (reservation_at(state, index)->has_terms)
		stored_terms_remove(state, index);

	memcpy(copy.bytes, packed, TERMS_FIRST_BYTES);
	for (; piece_offset(copy.pieces) < size; copy.pieces++) {
		struct terms_piece *piece = table_at(&state->terms_pieces,
			table_put(&state->terms_pieces,
				&(struct terms_piece_key){index, copy.pieces}));

		undo_charge(state, UNDO_PIECE);
		memcpy(piece->bytes, packed + piece_offset(copy.pieces),
			TERMS_PIECE_BYTES);
	}

	undo_charge(state, sizeof(copy) + UNDO_TRAILER);
	arena_touch(state->arena, &state->terms[index], sizeof(copy));
	state->terms[index] = copy;
}

void stored_terms_remove(struct state *state, uint32_t index)
{
	const struct stored_terms *stored = &state->terms[index];

	for (size_t i = 0; i < count_rates(stored); i++)
		tariff_release(state, tariff_index(stored, i));
	for (uint32_t i = 0; i < stored->pieces; i++) {
		undo_charge(state, UNDO_PIECE);
		table_remove(&state->terms_pieces, find_piece(state, index, i));
	}
}
