/* tests/unit/calls/calls_diversion.c -- the place that a program takes.
 *
 * A landing waits for the stopped pad A. Its port also has the pads B and C,
 * and its alternate is the pad Z of another port.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "calls/diversion.h"

enum { NOW = 1000000, MINUTE = 60000, A = 0, B, C, Z };

static struct place_list list;
static struct diversion_wishes wishes;
static const struct landing_place *alternate;

static void set_up(void)
{
	memset(&list, 0, sizeof(list));
	wishes = (struct diversion_wishes){0};
	alternate = NULL;
	list.question = (struct place_question){
		{.start = NOW, .end = NOW + MINUTE, .state = PERCH_CONFIRMED},
		.now = NOW};
	list.port_count = 2;
	list.ports[0] = (struct place_port){"p", .readiness = READINESS_READY};
	list.ports[1] = (struct place_port){"q", .readiness = READINESS_READY};

	for (size_t i = A; i <= Z; i++) {
		struct place_port *port = &list.ports[i == Z];

		list.places[list.count++] = &port->pads[i];
		port->pads[i] = (struct landing_place){port, {"ABCZ"[i]},
			i == A   ? PLACE_SAME_PAD
			: i == Z ? PLACE_ALTERNATE
				 : PLACE_SAME_PORT,
			.start = NOW, .end = NOW + 9 * MINUTE,
			.has_price = true};
	}
	list.places[A]->status = list.places[A]->now = PLACE_STOPPED;
	list.places[A]->is_held_up = true;
}

AROUND_EACH(set_up, NULL);

static const char *pick(void)
{
	const struct landing_place *place =
		diversion_pick(&list, alternate, &wishes);

	return place != NULL ? place->pad : "none";
}

static void book(size_t pad, time_ms minutes)
{
	list.places[pad]->now = PLACE_TAKEN;
	list.places[pad]->start += minutes * MINUTE;
}

TEST(a_free_pad_goes_before_the_alternate_and_that_before_a_later_window)
{
	assert_string_equal(pick(), "B");
	book(B, 3);
	assert_string_equal(pick(), "C");
	book(C, 2);
	assert_string_equal(pick(), "Z");
	list.ports[1].readiness = READINESS_SILENT;
	assert_string_equal(pick(), "C");

	/* The landing's own window is as good, if its pad is usable. */
	list.places[A]->is_held_up = false;
	assert_string_equal(pick(), "none");
	list.question.landing.end = NOW;
	assert_string_equal(pick(), "C");
}

TEST(a_pad_that_is_held_up_or_has_no_quote_is_not_taken)
{
	list.places[B]->is_held_up = true;
	list.places[C]->has_price = false;
	assert_string_equal(pick(), "Z");
}

TEST(a_pad_that_was_left_comes_last)
{
	wishes = (struct diversion_wishes){
		.left_count = 2, .left = {{"p", "B"}, {"p", "C"}}};
	assert_string_equal(pick(), "Z");
	list.places[Z]->is_held_up = true;
	assert_string_equal(pick(), "B");
}

TEST(an_alternate_needs_no_limit_if_the_booking_has_signed_its_price)
{
	wishes.must_leave_port = true;
	list.places[Z]->price.price = 100;
	snprintf(list.places[Z]->price.currency,
		sizeof(list.places[Z]->price.currency), "%s", "JPY");
	assert_string_equal(pick(), "none");
	alternate = list.places[Z];
	assert_string_equal(pick(), "Z");
}

TEST(a_limit_needs_the_currency_of_the_price_and_bounds_the_hourly_price)
{
	struct perch_reservation *landing = &list.question.landing;

	wishes.must_leave_port = true;
	list.places[Z]->price = (struct plan_price){
		.price = 100, .hourly = 60, .currency = "JPY"};
	landing->terms_count = landing->terms->rate_count = 1;
	*landing->terms->rate =
		(struct perch_rate){.hourly_max = 999, .currency = "JPY"};

	wishes.limit = (struct perch_price_limit){100, 60, ""};
	assert_string_equal(pick(), "none");
	wishes.limit = (struct perch_price_limit){100, 60, "any"};
	assert_string_equal(pick(), "none");
	wishes.limit = (struct perch_price_limit){100, 59, "JPY"};
	assert_string_equal(pick(), "none");
	wishes.limit.hourly = 60;
	assert_string_equal(pick(), "Z");
}
