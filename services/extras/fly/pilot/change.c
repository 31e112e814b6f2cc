/* fly/pilot/change.c -- make one change of the ledger at a time. */
#include "internal.h"

#include <string.h>

/* Another aircraft must not make a flight pay again and again. */
enum { PAID_CHANGES_MAX = 4 };

bool pilot_may_change(struct pilot *pilot)
{
	if (pilot->change.call != 0)
		return false;

	if (pilot->survey.stage == SURVEY_ENDED) {
		pilot->change = (struct pilot_change){
			.was_on_ground = pilot_is_on_ground(pilot),
			.had_declared = pilot->flight.has_declared,
			.site = pilot->flight.goal.site,
		};
		return true;
	}

	if (pilot->survey.stage == SURVEY_IDLE &&
		pilot->now >= pilot->flight.change_at &&
		pilot_has_caught_up(pilot))
		pilot_start_survey(pilot);
	return false;
}

bool pilot_is_outdated(const struct pilot *pilot)
{
	const struct pilot_change *change = &pilot->change;
	const struct pilot_flight *flight = &pilot->flight;

	return change->was_on_ground != pilot_is_on_ground(pilot) ||
	       change->site != flight->goal.site ||
	       change->had_declared != flight->has_declared ||
	       (!change->was_on_ground &&
		       (flight->emergency_call != 0 ||
			       !pilot->aircraft.is_connected));
}

void pilot_on_change(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (pilot_is_answer(&pilot->change.call, answer))
		pilot->change.on_answer(pilot, answer);
}

static void on_result(struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot_note_block(pilot, answer);
	if (answer->outcome == PILOT_GRANTED) {
		pilot->latency_ms = pilot->now - pilot->change.began;
		if (pilot_is_on_ground(pilot))
			pilot->flight.change_at = 0;
	}
	if (pilot->change.on_end != NULL)
		pilot->change.on_end(pilot, answer);
}

static void on_paid(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome != PILOT_REFUSED) {
		pilot->flight.paid_changes++;
		pilot->settled += answer->number;
	}
	if (answer->outcome != PILOT_GRANTED)
		pilot->flight.change_at = pilot->now + PILOT_REFUSED_MS;
	on_result(pilot, answer);
}

static bool should_pay(const struct pilot *pilot, const char *refusal)
{
	return pilot->change.may_pay && refusal != NULL &&
	       strcmp(refusal, "price") == 0 && pilot->survey.is_complete &&
	       pilot->flight.paid_changes < PAID_CHANGES_MAX;
}

static void on_unpaid(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (should_pay(pilot, answer->reason) && !pilot_is_outdated(pilot))
		pilot_change(pilot, PILOT_BOOK, on_paid)->booking =
			(struct pilot_booking){budget_spent(pilot),
				.is_unattended = true,
				.is_in_air = pilot->flight.was_in_air,
				.replaced = budget_of_landing(pilot, 0)};
	else
		on_result(pilot, answer);
}

static void on_dry_run(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (pilot_is_outdated(pilot))
		return;
	if (answer->outcome == PILOT_REFUSED && answer->status != NULL)
		on_unpaid(pilot, answer);
	else
		pilot_change(pilot, PILOT_SUBMIT, on_unpaid);
}

void pilot_try(struct pilot *pilot, pilot_handler *on_end)
{
	pilot->change.on_end = on_end;
	pilot->change.began = pilot->now;
	pilot_change(pilot, PILOT_DRY_RUN, on_dry_run);
}

bool pilot_is_refused_for_version(const struct pilot_answer *answer)
{
	return answer->outcome == PILOT_REFUSED && answer->status != NULL &&
	       answer->reason != NULL && strcmp(answer->reason, "version") == 0;
}
