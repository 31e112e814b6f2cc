/* contract/state/policy_layout.h -- the policies of the ports, as a state keeps
 * them.
 *
 * For shared/contract only. A policy, and each of its large parts, is taken
 * from the pool of port_pool.h when the port first needs it.
 */
#ifndef PERCH_CONTRACT_STATE_POLICY_LAYOUT_H
#define PERCH_CONTRACT_STATE_POLICY_LAYOUT_H

#include "contract/policy/holidays.h"
#include "contract/policy/opening_hours.h"
#include "contract/state/layout.h"

enum {
	CLAUSE_LISTS = 3, /* one for each enum expression_use */
	CLAUSE_LIST_MAX = POLICY_RECORD_RULES_MAX, /* the longest one */
	PORT_HOURS_MAX = POLICY_RECORD_HOURS_MAX,
	PORT_CLAUSES_MAX = POLICY_RECORD_RULES_MAX + POLICY_RECORD_PRICES_MAX +
			   PORT_HOURS_MAX,
	WEEK_USERS_MAX = RECORD_USAGE_IN_WEEK_MAX,
	PAD_ANY = UINT8_MAX,
};

/* Hours, a rule or a price, for one stretch of time. The clauses of one name
 * and pad are a time line: they do not overlap, so a decision needs only `time`
 * to find the one that applies. The members that it reads come first. */
struct port_clause {
	struct period time; /* when it applies */
	uint8_t pad;        /* index, or PAD_ANY */
	bool by_authority, is_hours;
	uint32_t reads; /* the fields of `expression`, and hours_fields */
	struct expression expression; /* hours: their condition, if any */
	/* Compiled hours. Only the clauses in a policy, and that of a trial,
	 * have them. */
	struct opening_hours *opening;
	time_ms planned; /* the start that it was set for, if in the future */
	struct name name, currency;
	uint16_t source_size, text_size, text_ja_size;
	char source[EXPRESSION_BYTES_MAX], text[110], text_ja[150];
};

/* The rules of a port, or its prices. `slots` has positions in policy.clauses:
 * `count` used ones in the order of clause_order, then the free ones. */
struct clause_list {
	uint8_t count, max;
	uint8_t slots[CLAUSE_LIST_MAX];
};

/* Reservations that have ended in an hour or a day, for each pad. */
struct pad_tally {
	time_ms from; /* start of that hour or day */
	uint32_t counts[PADS_MAX];
};

/* Ended reservations leave the state, but a limit for a day must still count
 * them. No new reservation starts in the past, so only the present hour, day
 * and week are kept. */
struct usage {
	struct week_user {
		uint32_t party;
		time_ms time;
	} * users; /* NULL, or room for WEEK_USERS_MAX */
	uint32_t user_count;
	time_ms week; /* start of the week */
	struct pad_tally hour, day;
	uint32_t outage; /* the voters that report one (readiness/outage.h) */
};

struct policy {
	struct usage usage;
	uint32_t fields; /* all fields that its clauses read */
	struct clause_list lists[CLAUSE_LISTS]; /* by enum expression_use */
	struct local_time local;
	struct weather weather, weather_by_hand;
	uint64_t suspended_weather; /* as in struct policy_record */
	time_ms notice;
	bool own_time, own_location;  /* the controller has set them last */
	struct holidays *holidays[2]; /* by `by_authority`; NULL: none */
	/* For each slot: the distance from this policy to the slot's clause, in
	 * words of 8 bytes; 0: the slot was never used. Pointers would make a
	 * policy a quarter larger. */
	uint32_t clauses[PORT_CLAUSES_MAX];
};

/* Return the clause of a slot that is in use, or was in use. */
static inline struct port_clause *policy_slot(
	const struct policy *policy, uint8_t slot)
{
	return (void *)((uint64_t *)(void *)policy + policy->clauses[slot]);
}

static inline const struct port_clause *policy_clause(
	const struct policy *policy, enum expression_use use, size_t place)
{
	return policy_slot(policy, policy->lists[use].slots[place]);
}

static inline const struct holidays *policy_holidays(
	const struct policy *policy, bool by_authority)
{
	static const struct holidays none;
	const struct holidays *list = policy->holidays[by_authority];

	return list != NULL ? list : &none;
}

#endif
