/* contract/policy/sun.c -- the sun's height, in integers.
 *
 * The formula is the Astronomical Almanac's for low precision. In degrees, with
 * d the days since 2000-01-01 12:00 UTC:
 *
 *   g = 357.528 + 0.9856003 d                              the mean anomaly
 *   L = 280.460 + 0.9856474 d + 1.915 sin g + 0.02 sin 2g  along the ecliptic
 *   T = 280.46062 + 360.98564737 d + longitude             sidereal time
 *   sin height = sin lat sin e sin L
 *              + cos lat (cos T cos L + sin T cos e sin L), with e = 23.436
 *
 * An angle counts 2^-32 turns, and wraps. A sine counts 2^-30.
 */
#include "contract/policy/sun.h"

#include "contract/sine.h"

#define EPOCH_SECONDS UINT64_C(946728000)

enum {
	ONE = 1 << 30,
	SIN_TILT = 427053381,
	COS_TILT = 985163395,
	CENTRE_FIRST = 22846840, /* 1.915 degrees */
	CENTRE_SECOND = 238609,  /* 0.020 degrees */
	/* The sines of the depths. Japan's observatory takes 35'08" of
	 * refraction, and the upper limb, whose distance from the centre
	 * changes over the year. */
	HORIZON = 15923491,    /* 3059" */
	HORIZON_SWING = 83290, /* 16" */
	TWILIGHT = 112189989,  /* 21591" */

	HALF_DAY = 720, /* minutes */
	DAY = 2 * HALF_DAY,
	/* The true noon is never further from the mean one, in minutes. */
	NOON_SWING = SUN_REACH_MINUTES - HALF_DAY,
	/* Up to 60 degrees from the equator, each day has all four events. */
	TEMPERATE_FROM = 300000000,
	TEMPERATE_UNTIL = 1500000000,
};

/* An angle that grows evenly, in 2^-64 turns. */
struct rotation {
	uint64_t at_epoch, per_second;
};
static const struct rotation anomaly = {
	UINT64_C(18320076431070079362), UINT64_C(584526636223)};
static const struct rotation mean_sun = {
	UINT64_C(14371038452534946795), UINT64_C(584554569660)};
static const struct rotation stars = {
	UINT64_C(14371070221927518184), UINT64_C(214088536886470)};

static uint32_t angle_at(struct rotation rotation, int64_t second)
{
	uint64_t since = (uint64_t)second - EPOCH_SECONDS;
	return (uint32_t)((rotation.at_epoch + rotation.per_second * since) >>
			  32);
}

static int64_t cosine(uint32_t angle)
{
	return sine(angle + QUARTER_TURN);
}

/* Multiply by a sine, and round towards zero. */
static int64_t times(int64_t a, int64_t b)
{
	return a * b / ONE;
}

struct sun_place sun_place_of(uint32_t latitude, uint32_t longitude)
{
	uint32_t from_pole =
		(uint32_t)(((uint64_t)latitude << 32) / 3600000000);
	uint32_t from_west =
		(uint32_t)(((uint64_t)longitude << 32) / 3600000000);

	return (struct sun_place){
		.sin_latitude = sine(from_pole - QUARTER_TURN),
		.cos_latitude = sine(from_pole),
		.longitude = from_west - 2 * QUARTER_TURN,
		.mean_noon = DAY - (int64_t)(longitude / 2500000),
		.is_temperate = latitude >= TEMPERATE_FROM &&
				latitude <= TEMPERATE_UNTIL,
	};
}

bool sun_is_up(
	const struct sun_place *place, enum sun_level level, int64_t second)
{
	uint32_t g = angle_at(anomaly, second);
	uint32_t l = angle_at(mean_sun, second) +
		     (uint32_t)(times(CENTRE_FIRST, sine(g)) +
				times(CENTRE_SECOND, sine(2 * g)));
	uint32_t t = angle_at(stars, second) + place->longitude;

	int64_t sin_l = sine(l);
	int64_t to_meridian = times(cosine(t), cosine(l)) +
			      times(sine(t), times(COS_TILT, sin_l));
	int64_t height = times(place->sin_latitude, times(SIN_TILT, sin_l)) +
			 times(place->cos_latitude, to_meridian);

	if (level == SUN_TWILIGHT)
		return height > -TWILIGHT;
	return height > -HORIZON - times(HORIZON_SWING, cosine(g));
}

/* ---- the events of a day ---- */

int64_t sun_mean_noon(const struct sun_place *place, int64_t midnight)
{
	return midnight + ((place->mean_noon - midnight) % DAY + DAY) % DAY;
}

void sun_day_init(
	struct sun_day *self, const struct sun_place *place, int64_t mean_noon)
{
	self->place = place;
	self->mean_noon = mean_noon;
	for (enum sun_event event = SUN_DAWN; event <= SUN_DUSK; event++) {
		int64_t from =
			mean_noon - (sun_is_morning(event) ? HALF_DAY : 0);
		int64_t swing = place->is_temperate ? 0 : NOON_SWING;
		self->events[event] = (struct sun_search){
			.low = from - swing, .high = from + HALF_DAY + swing};
	}
}

static bool is_up_for(
	const struct sun_day *self, enum sun_event event, int64_t minute)
{
	bool is_twilight = event == SUN_DAWN || event == SUN_DUSK;
	return sun_is_up(self->place, is_twilight ? SUN_TWILIGHT : SUN_DAYLIGHT,
		60 * minute + 30);
}

/* Correct a mean noon or midnight by the equation of time. */
static int64_t true_minute(int64_t mean)
{
	int64_t seconds = times(460, sine(angle_at(anomaly, 60 * mean))) -
			  times(592, sine(2 * angle_at(mean_sun, 60 * mean)));
	return mean + seconds / 60;
}

/* Look at the sun in one minute, if that narrows the search. */
static void probe(struct sun_day *self, enum sun_event event, int64_t minute)
{
	struct sun_search *search = &self->events[event];
	if (minute < search->low || minute >= search->high)
		return;

	if (is_up_for(self, event, minute) == sun_is_morning(event))
		search->high = minute;
	else
		search->low = minute + 1;
}

static void halve(struct sun_day *self, enum sun_event event)
{
	const struct sun_search *search = &self->events[event];
	probe(self, event, search->low + (search->high - search->low) / 2);
}

/* Near the poles the sun may graze the horizon. So the search takes exactly the
 * steps of the definition, whatever the question is. */
static void search_polar(struct sun_day *self, enum sun_event event)
{
	struct sun_search *search = &self->events[event];
	if (search->low == search->high)
		return;

	bool is_morning = sun_is_morning(event);
	int64_t noon = true_minute(self->mean_noon);
	int64_t midnight = true_minute(
		self->mean_noon + (is_morning ? -HALF_DAY : HALF_DAY));
	if (!is_up_for(self, event, noon))
		*search = (struct sun_search){noon, noon, .is_dark = true};
	else if (is_up_for(self, event, midnight))
		search->low = search->high = midnight;
	else {
		search->low = is_morning ? midnight : noon;
		search->high = is_morning ? noon : midnight;
	}

	while (search->low < search->high)
		halve(self, event);
}

int64_t sun_day_event(
	struct sun_day *self, enum sun_event event, int64_t low, int64_t high)
{
	const struct sun_search *search = &self->events[event];
	if (search->high > low && search->low < high) {
		if (!self->place->is_temperate)
			search_polar(self, event);

		/* Most windows are in daylight: the first look shows that. */
		probe(self, event, sun_is_morning(event) ? low : high - 1);
		probe(self, event, sun_is_morning(event) ? high - 1 : low);
		while (search->low < search->high && search->high > low &&
			search->low < high)
			halve(self, event);
	}
	return search->high <= low   ? low
	       : search->low >= high ? high
				     : search->low;
}

bool sun_day_is_dark(struct sun_day *self, enum sun_event event)
{
	if (!self->place->is_temperate)
		search_polar(self, event);
	return self->events[event].is_dark;
}
