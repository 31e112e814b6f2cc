/* contract/policy/sun.h -- sunrise, sunset and twilight, the same on every
 * machine.
 *
 * A minute is day if the sun is up at its second 30. That is how Japan's
 * observatory rounds the times which the law refers to.
 * run/docs/reference/hours.md defines every step. Seconds and minutes count
 * from 1970, in UTC.
 */
#ifndef PERCH_CONTRACT_POLICY_SUN_H
#define PERCH_CONTRACT_POLICY_SUN_H

#include "base/view.h"

struct sun_place {
	int64_t sin_latitude, cos_latitude;
	int64_t mean_noon;  /* a minute of the UTC day */
	uint32_t longitude; /* an angle */
	bool is_temperate;  /* each day has all events */
};
/* Prepare a place. The units are those of contract.cddl. */
struct sun_place sun_place_of(uint32_t latitude, uint32_t longitude);

enum sun_level {
	SUN_DAYLIGHT, /* the upper limb is visible at sea level */
	SUN_TWILIGHT, /* civil twilight, or day */
};
bool sun_is_up(
	const struct sun_place *place, enum sun_level level, int64_t second);

enum sun_event { SUN_DAWN, SUN_RISE, SUN_SET, SUN_DUSK };
enum {
	SUN_EVENT_COUNT = SUN_DUSK + 1,
	/* No event is further from its mean noon. */
	SUN_REACH_MINUTES = 12 * 60 + 20,
};

static inline bool sun_is_morning(enum sun_event event)
{
	return event <= SUN_RISE;
}

/* The events around one noon. Each is searched only as far as a question needs:
 * a window far from it costs one look at the sun, or none. */
struct sun_day {
	const struct sun_place *place; /* borrowed */
	int64_t mean_noon;
	struct sun_search {
		int64_t low, high; /* the event is in [low, high] */
		bool is_dark;
	} events[SUN_EVENT_COUNT];
};

/* Return the minute of the mean noon in the 24 hours from `midnight` on. */
int64_t sun_mean_noon(const struct sun_place *place, int64_t midnight);
void sun_day_init(
	struct sun_day *self, const struct sun_place *place, int64_t mean_noon);

/* Return the first minute after the event, clamped to [low, high]. In a polar
 * day, that is the sun's midnight before or after the noon. In a polar night,
 * it is the noon. */
int64_t sun_day_event(
	struct sun_day *self, enum sun_event event, int64_t low, int64_t high);
/* Does the sun stay below the event's level, even at noon? */
bool sun_day_is_dark(struct sun_day *self, enum sun_event event);

#endif
