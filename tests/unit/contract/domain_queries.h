/* tests/unit/contract/domain_queries.h -- asks the ledger of a run of domain.c
 * for free slots, for forbidden times, and what a rule would refuse. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_DOMAIN_QUERIES_H
#define PERCH_TESTS_UNIT_CONTRACT_DOMAIN_QUERIES_H

#include "contract/policy/policy.h"
#include "domain_fixture.h"

/* Each slot that a port offers has the wanted length, and is free. */
static void check_free_slots(
	struct test_run *t, size_t port, const struct model_window *wanted)
{
	struct free_slot slots[3];
	time_ms length = wanted->end - wanted->start;
	size_t count = contract_free_slots(state_in(t), port,
		view_text(wanted->pad), wanted->start, length, slots, 3);

	for (size_t i = 0; i < count; i++) {
		struct model_window offer = model_window_of(
			view_text(wanted->port), view_text(slots[i].pad),
			slots[i].start, slots[i].end);

		assert_true(offer.start >= wanted->start);
		assert_int_equal(offer.end - offer.start, length);
		if (wanted->pad[0] != '\0')
			assert_string_equal(offer.pad, wanted->pad);
		for (size_t k = 0; k < t->model.count; k++)
			assert_false(model_collides(
				&t->model.list[k], &offer, state_in(t)));
	}
}

/* The forbidden times are within the range, in order of rule and time. */
static void check_forbidden(
	struct test_run *t, size_t port, const struct model_window *range)
{
	struct forbidden times[256];
	size_t count = state_forbidden(state_in(t), port,
		(struct period){range->start, range->end}, times, 256);

	for (size_t i = 0; i < count; i++) {
		const struct forbidden *one = &times[i];

		assert_in_range(one->time.from, range->start, range->end - 1);
		assert_in_range(
			one->time.until, one->time.from + 1, range->end);
		assert_true(i == 0 || one[-1].rule < one->rule ||
			    (one[-1].rule == one->rule &&
				    one[-1].time.until <= one->time.from));
	}
}

/* The trial of a rule lists only live reservations of the pads in question. */
static void check_rule_trial(
	struct test_run *t, size_t port, const struct model_window *range)
{
	static struct rule_trial trial;
	char text[RANDOM_RULE_BYTES];
	struct op_source source = source_of(t);
	struct rule_trial_query query = {
		.port = view_text(range->port),
		.pad = view_text(range->pad),
		.when = random_rule(&source, port, text),
		.from = (uint64_t)range->start,
		.until = (uint64_t)range->end,
	};

	enum err err = state_try_rule(state_in(t), &query, &trial);
	if (err == ERR_ENCODING) { /* the text may be opening hours */
		query.is_hours = 1;
		err = state_try_rule(state_in(t), &query, &trial);
	}
	assert_true(err == ERR_OK || err == ERR_ENCODING);

	for (size_t i = 0; err == ERR_OK && i < trial.reservations_count; i++) {
		const struct model_reservation *listed =
			model_find(&t->model, &trial.reservations[i].id);

		assert_non_null(listed);
		assert_int_not_equal(listed->state, RESERVATION_WAITLISTED);
		assert_string_equal(listed->window.port, range->port);
		if (range->pad[0] != '\0')
			assert_string_equal(listed->window.pad, range->pad);
	}
}

/* Ask about one pad or all pads of a random port. */
static void check_queries(struct test_run *t)
{
	size_t index = draw(t, state_port_count(state_in(t)));
	time_ms start = some_time(t, 20);
	struct record_port port;

	state_port_at(state_in(t), index, &port);
	struct view pad = draw(t, 2) ? view_text("")
				     : port.pads[draw(t, port.pads_count)].name;
	struct model_window window = model_window_of(port.name, pad, start,
		start + 1 + (time_ms)draw(t, 20) * MINUTE);
	check_free_slots(t, index, &window);

	window.start -= 20 * MINUTE;
	window.end += draw(t, 20) ? HOUR : 30 * HOUR;
	check_forbidden(t, index, &window);
	check_rule_trial(t, index, &window);
}

#endif
