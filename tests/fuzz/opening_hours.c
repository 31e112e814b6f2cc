/* tests/fuzz/opening_hours.c -- the fuzz target for opening hours.
 *
 * Random bytes are rarely hours. So the input is tried twice: as a text, and as
 * a choice of the notation's pieces.
 */
#include "fuzz/targets.h"

#include <string.h>

#include "base/check.h"
#include "base/random.h"
#include "contract/policy/opening_hours.h"

/* A long window must agree with the single minutes in it. */
static void try_window(const struct opening_hours *hours, struct random *random)
{
	unsigned bits = random_chance(random, 500) ? 42 : 48; /* year 10889 */
	time_ms from = (time_ms)random_below(random, UINT64_C(1) << bits);
	time_ms until = from + 3 * LOCAL_DAY_MS;
	uint32_t holiday = (uint32_t)(from / LOCAL_DAY_MS + 1);
	struct local_time time = {.is_set = true, .count = 1};
	time.offset = random_below(random, 26 * 60 + 1);
	time.changes[0].offset = random_below(random, 26 * 60 + 1);
	time.changes[0].at = ((uint64_t)(from / LOCAL_MINUTE_MS) +
				     random_below(random, 2000)) *
			     LOCAL_MINUTE_MS;
	struct opening_place place = {
		&time, true, .holidays = &holiday, .holiday_count = 1};
	place.latitude = (uint32_t)random_below(random, 1800000001);
	place.longitude = (uint32_t)random_below(random, 3600000001);

	bool is_open = opening_hours_first_closed(
			       hours, &place, from, from + 1) > from;
	for (time_ms at = from; at < until; is_open = !is_open) {
		time_ms end = is_open ? opening_hours_first_closed(
						hours, &place, at, until)
				      : opening_hours_first_open(
						hours, &place, at, until);
		CHECK(end > at && end <= until);

		time_ms samples[] = {at, end - 1,
			at + (time_ms)random_below(
				     random, (uint64_t)(end - at))};
		for (size_t i = 0; i < 3; i++)
			CHECK(opening_hours_first_closed(hours, &place,
				      samples[i],
				      samples[i] + 1) == samples[i] + is_open);
		at = end;
	}

	from = (time_ms)random_below(random, UINT64_C(1) << 62);
	CHECK(opening_hours_first_open(
		      hours, &place, from, from + LOCAL_DAY_MS) >= from);
}

static void try_hours(struct view text, struct random *random)
{
	struct opening_hours hours;
	struct opening_error error;
	if (opening_hours_parse(&hours, &error, text))
		try_window(&hours, random);
	else
		CHECK((size_t)error.span.at + error.span.size <= text.size);
}

void fuzz_opening_hours(struct view bytes)
{
	static const char *const pieces[] = {"; Mo-Fr ", "; Sa,PH ", ", Th-Mo ",
		"; Su[-1] ", "; Nov-Feb ", ", Feb 29-Aug 31 ", "; 2030-2090 ",
		" off", " 08:00-17:00", " 22:00-02:00", " 12:00-48:00",
		" sunrise-sunset", " dusk-dawn", " 17:00-sunset",
		" sunrise-01:00", " (dawn-12:00)-(dusk+12:00)"};
	char text[OPENING_BYTES_MAX];
	size_t size = 0;
	uint64_t seed = 0;
	for (size_t i = 0; i < bytes.size; i++)
		seed = seed * 31 + bytes.data[i];

	for (size_t i = 0; i < bytes.size && i <= seed % 16; i++) {
		const char *piece = pieces[bytes.data[i] % 16];
		memcpy(text + size, piece, strlen(piece));
		size += strlen(piece);
	}

	struct random random;
	random_seed(&random, seed);
	try_hours(bytes, &random);
	if (size > 0)
		try_hours(view_of(text + 1, size - 1), &random);
}
