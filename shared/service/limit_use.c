/* service/limit_use.c -- see limit_use.h. */
#include "service/limit_use.h"

#include <stdio.h>

#include "base/check.h"

enum { NEAR_PERCENT = 80 }; /* run/conf/alerts.yml has it, too */

const struct limit_kind limit_kinds[LIMIT_KINDS] = {
	{"reservations", "reservations_max", LIMIT_RESERVATIONS_MAX},
	{"ports", "ports_max", LIMIT_PORTS_MAX},
	{"operators", "operators_max", LIMIT_OPERATORS_MAX},
};

struct limit_use limit_use_of(const struct state *state, size_t kind)
{
	struct record_limits taken = limits_taken(state);
	struct record_limits limits = limits_in_force(state);
	const struct limit_use all[LIMIT_KINDS] = {
		{&limit_kinds[0], taken.reservations, limits.reservations},
		{&limit_kinds[1], taken.ports, limits.ports},
		{&limit_kinds[2], taken.operators, limits.operators},
	};

	CHECK(kind < LIMIT_KINDS);
	return all[kind];
}

bool limit_is_near(struct limit_use use)
{
	return use.limit > 0 && use.taken * 100 >= use.limit * NEAR_PERCENT;
}

const char *limit_text(char room[LIMIT_TEXT_SIZE], struct limit_use use)
{
	const struct limit_kind *kind = use.kind;
	unsigned long long twice =
		2 * use.limit < kind->max ? 2 * use.limit : kind->max;
	int size = snprintf(room, LIMIT_TEXT_SIZE,
		"the network has %llu %s, and its limit is %llu. ",
		(unsigned long long)use.taken, kind->name,
		(unsigned long long)use.limit);
	size_t left = LIMIT_TEXT_SIZE - (size_t)size;

	if (use.limit < kind->max)
		snprintf(room + size, left,
			"The authority can raise it: perch-wallet set-limits "
			"--%s %llu",
			kind->name, twice);
	else
		snprintf(room + size, left,
			"This limit cannot be raised further: plan a second "
			"network for a part of the region");
	return room;
}
