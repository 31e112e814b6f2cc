/* tests/unit/port/controller_button.c -- the stop button beside a pad. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

enum { NO_KEY, OWN_KEY, OTHER_KEY }; /* first bytes of keys */

/* Begin with an emergency that is ordered to land on pad A. Its lock stays in
 * force, so it gets its order back as soon as the pad is not stopped. */
static void begin_ordered(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear_emergency(r, true);
}

static void set_button(bool is_pressed)
{
	fixture.pads[PAD_A].is_stop_pressed = is_pressed;
	send_pads();
}

static struct core_tx press(void)
{
	set_button(true);
	set_button(false);
	return submitted_tx(CORE_TX_STOP);
}

static bool gets_order(void)
{
	fixture.actions.count = 0;
	pass_time(2000);
	return has_action(ACTION_MOVE, CORE_TX_NONE);
}

/* Grant the stop, and let the core read the timetable that has it. */
static void record(struct core_tx tx)
{
	add_stop(PAD_A, NO_KEY);
	grant(&tx, NULL);
}

static void release_newest(void)
{
	fixture.port.pads[PAD_A].stops_count--;
	send_ledger();
}

TEST(a_press_ends_the_order_without_the_ledger_and_before_the_disk)
{
	begin_ordered();
	fixture.now += CORE_SYNCED_MS + 1;
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	struct core_tx tx = press();

	assert_int_equal(fixture.actions.items[0].type, ACTION_ABORT);
	assert_int_equal(tx.pad, PAD_A);
	assert_string_equal(tx.state.refusal, "the stop button was pressed");
	assert_string_equal(fixture.saved.pads[PAD_A].press, tx.state.refusal);
}

TEST(only_a_persons_release_ends_a_press)
{
	begin_ordered();
	struct core_tx tx = press();
	assert_false(gets_order());

	add_stop(PAD_A, NO_KEY);
	send_receipt(&tx, NULL);
	assert_false(gets_order());
	send_ledger();
	assert_false(gets_order());
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	assert_string_equal(fixture.saved.pads[PAD_A].press, "");

	release_newest();
	assert_true(gets_order());
}

TEST(a_press_outlasts_an_outage_and_a_restart)
{
	begin_ordered();
	press();
	for (int i = 0; i < 4; i++) {
		fixture.actions.count = 0;
		fixture.now += CORE_VALID_MS;
		send_pads();
		assert_true(
			submitted_tx(CORE_TX_STOP).valid_until > fixture.now);
	}

	fixture.actions.count = 0;
	restart_core();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_STOP));
	assert_true(core_is_stopped(&fixture.core, PAD_A));
}

TEST(the_release_of_a_persons_stop_does_not_end_a_press_even_with_one_key)
{
	for (uint8_t key = NO_KEY; key <= OTHER_KEY; key++) {
		begin_ordered();
		add_stop(PAD_A, key);
		send_ledger();
		press();
		send_ledger();
		release_newest();
		assert_false(gets_order());
	}
}

TEST(a_button_that_is_held_stops_the_pad_once_and_again_after_a_release)
{
	begin_ordered();
	add_stop(PAD_A, OWN_KEY); /* of a worker who signs with the same key */
	set_button(true);
	record(submitted_tx(CORE_TX_STOP));
	pass_time(MINUTE);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STOP));

	release_newest();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_STOP));
}

TEST(a_second_press_needs_a_stop_of_its_own)
{
	begin_ordered();
	struct core_tx first = press();

	fixture.now++;
	press();
	record(first);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_STOP));
	release_newest();
	assert_false(gets_order());
}

TEST(a_press_between_a_receipt_and_its_timetable_needs_a_stop_of_its_own)
{
	begin_ordered();
	struct core_tx first = press();

	add_stop(PAD_A, NO_KEY);
	send_receipt(&first, NULL);
	set_button(true);
	set_button(false);
	release_newest();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_STOP));
	assert_false(gets_order());
}

TEST(a_receipt_without_a_certificate_does_not_end_a_press)
{
	begin_ordered();
	struct core_tx tx = press();

	fixture.no_certificates = true;
	grant(&tx, NULL);
	send_ledger();
	assert_false(gets_order());
}

TEST(a_refused_stop_is_repeated_seldom_and_the_pad_stays_stopped)
{
	const struct pending_submit *pending =
		&fixture.core.pads[PAD_A].button.pending;
	size_t count = 0;

	begin_ordered();
	press();
	for (int i = 0; i < 300; i++) {
		assert_false(gets_order());
		count += pending->is_sent;
		send_event((struct core_event){
			.type = CORE_TX_STATUS, .id = pending->tx.id});
	}
	assert_in_range(count, 25, 45);
}

TEST(a_press_waits_for_the_upgrade_of_an_old_network)
{
	begin_ordered();
	fixture.port.version = 0;
	send_ledger();
	set_button(true);
	set_button(false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STOP));

	fixture.port.version = 4;
	send_ledger();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_STOP));
}

TEST(a_stop_that_a_restore_has_lost_is_sent_again)
{
	begin_ordered();
	add_stop(PAD_A, OTHER_KEY);
	send_ledger();

	send_event((struct core_event){.type = CORE_RESTORED});
	release_newest();
	assert_int_equal(submitted_tx(CORE_TX_STOP).pad, PAD_A);
	assert_false(core_is_stopped(&fixture.core, PAD_B));
}
