/* contract/policy/usage.c -- counts the reservations of a port that have ended.
 *
 * A port counts only while a rule or a price reads the result. A reservation
 * that was used is a movement. It also counts for its operator's hours, and so
 * does a no-show. A cancelled one counts for nothing.
 */
#include "contract/policy/usage.h"

#include "contract/policy/clauses.h"
#include "contract/state/port_pool.h"

/* Return the start of a period as a record has it, which is never negative. */
static time_ms start_of(struct period period)
{
	return period.from > 0 ? period.from : 0;
}

static bool is_within(time_ms at, struct period period)
{
	return period.from <= at && at < period.until;
}

static void tally_add(struct state *state, struct pad_tally *tally,
	struct period present, const struct reservation *self)
{
	if (!is_within(self->start, present))
		return;
	arena_touch(state->arena, tally, sizeof(*tally));
	if (tally->from != start_of(present))
		*tally = (struct pad_tally){.from = start_of(present)};
	tally->counts[self->pad] += tally->counts[self->pad] < UINT32_MAX;
}

int64_t tally_of(
	const struct pad_tally *tally, struct period period, uint8_t pad)
{
	int64_t sum = 0;
	if (tally->from != start_of(period))
		return 0;
	if (pad != PAD_ANY)
		return tally->counts[pad];
	for (size_t i = 0; i < PADS_MAX; i++)
		sum += tally->counts[i];
	return sum;
}

struct week_user *usage_users(struct state *state, struct usage *usage)
{
	if (usage->users == NULL) {
		arena_touch(state->arena, &usage->users,
			sizeof(struct week_user *));
		usage->users = port_pool_take(
			state, WEEK_USERS_MAX * sizeof(*usage->users));
	}
	return usage->users;
}

/* Return the entry of an operator. If the table is full, the operator that has
 * used the least gives way: it is the farthest from any limit. */
static struct week_user *user_of(
	struct state *state, struct usage *usage, uint32_t party)
{
	struct week_user *user = usage_users(state, usage), *least = user;
	for (; user < usage->users + usage->user_count; user++) {
		if (user->party == party)
			return user;
		least = user->time < least->time ? user : least;
	}
	if (usage->user_count == WEEK_USERS_MAX)
		user = least;
	else
		set_u32(state, &usage->user_count, usage->user_count + 1);
	arena_touch(state->arena, user, sizeof(*user));
	*user = (struct week_user){.party = party};
	return user;
}

static void week_add(struct state *state, struct usage *usage,
	struct period present, const struct reservation *self)
{
	time_ms most = field_kinds[FIELD_WEEK_HOURS].max * LOCAL_HOUR_MS;
	if (!is_within(self->start, present))
		return;
	if (usage->week != start_of(present)) {
		arena_touch(state->arena, &usage->week, sizeof(usage->week));
		usage->week = start_of(present);
		set_u32(state, &usage->user_count, 0);
	}
	struct week_user *user = user_of(state, usage, self->party);
	arena_touch(state->arena, user, sizeof(*user));
	user->time += self->end - self->start;
	user->time = user->time < most ? user->time : most;
}

time_ms week_time_of(
	const struct usage *usage, struct period week, uint32_t party)
{
	if (usage->week != start_of(week))
		return 0;
	for (uint32_t i = 0; i < usage->user_count; i++) {
		if (usage->users[i].party == party)
			return usage->users[i].time;
	}
	return 0;
}

void usage_count(struct state *state, const struct reservation *self)
{
	const struct port *port = &state->ports[self->port];
	bool was_used = self->state == RESERVATION_RELEASED;

	if (!port->has_policy ||
		(!was_used && self->state != RESERVATION_NO_SHOW) ||
		(port->policy->fields &
			(FIELDS_COUNTS | FIELD_BIT(WEEK_HOURS))) == 0)
		return;

	struct policy *policy = policy_edit(state, self->port);
	const struct local_time *local = &policy->local;
	struct usage *usage = &policy->usage;

	if (was_used && (policy->fields & FIELDS_COUNTS) != 0) {
		tally_add(state, &usage->hour, local_hour(local, state->time),
			self);
		tally_add(state, &usage->day, local_day(local, state->time),
			self);
	}
	if ((policy->fields & FIELD_BIT(WEEK_HOURS)) != 0)
		week_add(state, usage, local_week(local, state->time), self);
}
