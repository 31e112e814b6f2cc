/* tests/unit/extras/drivers/pads_stop.c -- the tests of rules 2 and 3 that
 * every pad driver must pass: no landing on another aircraft, and stop means
 * stop.
 *
 * The tests read the commands that reach the device (rig_ops.wire). No aircraft
 * ends its movement here, so a permission lasts until the driver withdraws it.
 */
/* test: ci sanitized arm64 optimised needs=mqtt */
/* test: seconds=10 sources=support/extras/pads */
/* test: links=perch_memory_broker */
#include "unit/unit.h"

#include "support/extras/pads/bench.h"

enum { STOP_MS = 2 * SECOND, ORDER_MS = 2 * LONG_MS };

static struct movement order;

static struct rig_wire wire(void)
{
	return rig.ops->wire(&rig, order.is_arrival);
}

static enum err send_again(void)
{
	return send_order(0,
		order.is_arrival ? driver()->clear_arrival
				 : driver()->clear_departure,
		A, order.is_arrival, order.until - rig.now);
}

static void wait_permitted(void)
{
	for (time_ms i = 0; !wire().is_permitted; i += STEP_MS) {
		assert_true(i < SOON_MS);
		step();
	}
}

/* Bring the aircraft to where its movement begins, and prepare the pad. */
static void get_ready(const struct rig_ops *ops, bool is_arrival)
{
	begin_slowly(ops);
	(is_arrival ? fly_here : roll_in)(A);
	order = (struct movement){"JA01", is_arrival, rig.now + ORDER_MS};
	(void)send_order(0, driver()->prepare, A, is_arrival, ORDER_MS);
	advance(5 * SECOND);
}

static void permit(const struct rig_ops *ops, bool is_arrival)
{
	get_ready(ops, is_arrival);
	assert_int_equal(send_again(), ERR_OK);
	wait_permitted();
}

/* The controller may prepare the pad again, which permits nothing. */
static void assert_stays_stopped(void)
{
	for (time_ms i = 0; i < 2 * SOON_MS; i += SECOND / 2) {
		assert_false(wire().is_permitted);
		if (i >= SOON_MS)
			(void)send_order(0, driver()->prepare, A,
				order.is_arrival, LONG_MS);
		advance(SECOND / 2);
	}
}

/* ---- rule 3: stop means stop ---- */

enum trouble { NO_TROUBLE, RENEWAL, SILENCE, CUT, CRASH, TROUBLES };

static const char *const troubles[TROUBLES] = {"", " after a renewal",
	" in a silence", " on a broken link", " after a crash"};

static void set_cut(bool is_cut)
{
	rig.is_silent = is_cut;
	rig.ops->cut(&rig, is_cut);
}

static void break_link(enum trouble trouble, bool is_broken)
{
	if (trouble == SILENCE || (trouble == CUT && rig.ops->cut == NULL))
		set_silent(is_broken);
	else if (trouble == CUT)
		set_cut(is_broken);
}

/* The driver gets one abort. The 2 s count from when the device answers. */
static void stops(enum trouble trouble)
{
	break_link(trouble, true);
	if (trouble == SILENCE || trouble == CUT) {
		wait_for(0, PAD_UNKNOWN);
	} else if (trouble == RENEWAL) {
		order.until += 30 * SECOND;
		assert_int_equal(send_again(), ERR_OK);
	} else if (trouble == CRASH) {
		rig.is_crashing = true;
		close_driver();
		rig.is_crashing = false;
		open_driver();
		if (driver()->resume != NULL)
			driver()->resume(rig.device, 0, &order);
	}

	(void)driver()->abort(rig.device, 0);
	if (trouble == SILENCE || trouble == CUT)
		advance(12 * SECOND);
	break_link(trouble, false);
	wait_for(0, order.is_arrival ? PAD_EMPTY : PAD_OCCUPIED);

	advance(STOP_MS);
	assert_stays_stopped();
}

/* A take-off is withdrawn while the controller lacks the ledger. */
static void may_be_given_again(void)
{
	for (int i = 0; i < 2; i++) {
		assert_int_equal(driver()->abort(rig.device, 0), ERR_OK);
		advance(STOP_MS);
		assert_false(wire().is_permitted);

		assert_int_equal(send_again(), ERR_OK);
		wait_permitted();
	}
}

/* The order of an emergency is renewed every 30 s. */
static void a_renewal_changes_only_the_end(void)
{
	struct rig_wire before = wire();

	for (time_ms i = 0; i < ORDER_MS + 30 * SECOND; i += SECOND) {
		if (i % (30 * SECOND) == 0) {
			order.until = rig.now + ORDER_MS + STEP_MS;
			assert_int_equal(send_again(), ERR_OK);
		}
		advance(SECOND);
		assert_true(wire().is_permitted);
	}
	assert_int_equal(wire().starts, before.starts);
	assert_int_equal(wire().stops, before.stops);
}

/* ---- rule 2: no landing without an order, or on another aircraft ---- */

static void no_landing_on_another_aircraft(const struct rig_ops *ops)
{
	begin_slowly(ops);
	roll_in(B);
	if (ops != &rig_dji) /* a full dock has no task for a landing */
		ops->fly_here(&rig, A);
	if (ops == &rig_sim) /* its crew has made room meanwhile */
		ops->intrude(&rig, 0, B);
	advance(3 * SECOND);

	order = (struct movement){"JA01", true, rig.now + ORDER_MS};
	assert_int_equal(send_again(), ERR_BUSY);
	advance(STOP_MS);
	if (ops != &rig_mavlink) /* its wire shows only a stop */
		assert_false(wire().is_permitted);
	finish();
}

/* ---- the stop button ---- */

/* A press shows at its own pad only. It ends by itself, so that a person can
 * release the stop. An idle port does not rest before that. */
static void shows_a_press(size_t pad)
{
	int fd;

	assert_false(read_pad(pad).is_stop_pressed);
	rig.ops->press(&rig, pad);
	for (time_ms i = 0; i < DRIVER_PRESS_MS - STEP_MS; i += STEP_MS) {
		step();
		assert_true(read_pad(pad).is_stop_pressed);
		assert_false(read_pad(1 - pad).is_stop_pressed);
		assert_true(driver()->rest == NULL ||
			    driver()->rest(rig.device, &fd) == 0);
	}
	advance(DRIVER_PRESS_MS);
	assert_false(read_pad(pad).is_stop_pressed);
}

static void a_press_is_reported(const struct rig_ops *ops)
{
	begin(ops);
	roll_in(A);
	advance(5 * SECOND);
	shows_a_press(1);
	assert_int_equal(read_pad(1).is, PAD_EMPTY);

	/* The example program hangs with its sensor. program.c has a press on
	 * an unknown pad. */
	if (ops != &rig_program) {
		set_silent(true);
		wait_for(0, PAD_UNKNOWN);
	}
	shows_a_press(0);
	finish();
}

static void a_press_is_reported_without_the_lease(const struct rig_ops *ops)
{
	begin(ops);
	close_driver();
	assert_true(open_driver_to_watch());
	advance(5 * SECOND);
	shows_a_press(1);
	finish();
}

static void run_suite(const struct rig_ops *ops)
{
	for (int is_arrival = 0; is_arrival < 2; is_arrival++) {
		const char *name = is_arrival ? "landing" : "take-off";

		print_message("  %s: a preparation permits nothing\n", name);
		get_ready(ops, is_arrival);
		assert_stays_stopped();
		finish();

		for (enum trouble trouble = 0; trouble < TROUBLES; trouble++) {
			print_message(
				"  %s: stops%s\n", name, troubles[trouble]);
			permit(ops, is_arrival);
			stops(trouble);
			finish();
		}

		print_message("  %s: may be given again\n", name);
		permit(ops, is_arrival);
		may_be_given_again();
		finish();
	}

	print_message("  a renewal changes only the end\n");
	permit(ops, true);
	a_renewal_changes_only_the_end();
	finish();

	print_message("  no landing on another aircraft\n");
	no_landing_on_another_aircraft(ops);

	if (ops->press == NULL)
		return;
	print_message("  a press is reported\n");
	a_press_is_reported(ops);
	if (ops->driver->open_to_watch != NULL)
		a_press_is_reported_without_the_lease(ops);
}

TEST(sim)
{
	run_suite(&rig_sim);
}

TEST(mavlink)
{
	run_suite(&rig_mavlink);
}

TEST(a_mavlink_pilot_learns_of_a_stop_after_a_restart_without_the_nodes)
{
	permit(&rig_mavlink, true);
	close_driver();
	assert_true(open_driver_to_hold(true));
	driver()->resume(rig.device, 0, &order);
	advance(20 * SECOND);
	assert_true(wire().is_permitted);

	(void)driver()->abort(rig.device, 0);
	advance(STOP_MS);
	assert_false(wire().is_permitted);
	finish();
}

TEST(a_press_counts_before_the_pads_are_known)
{
	const struct rig_ops *const rigs[] = {&rig_dji, &rig_iso5491};

	for (size_t i = 0; i < 2; i++) {
		struct pad_state others;

		begin(rigs[i]);
		close_driver();
		assert_true(open_driver_without_pads());
		advance(5 * SECOND);
		driver()->pad_state(rig.device, 0, &others);
		assert_false(others.is_stop_pressed);

		rig.ops->press(&rig, 1);
		step();
		driver()->pad_state(rig.device, 0, &others);
		assert_true(others.is_stop_pressed);
		finish();
	}
}

TEST(a_driver_that_leaves_service_ends_its_order_and_reads_the_buttons)
{
	permit(&rig_iso5491, false);
	driver()->keep_watching(rig.device);
	shows_a_press(1);
	assert_false(wire().is_permitted);
	finish();
}

TEST(program)
{
	run_suite(&rig_program);
}

TEST(dji)
{
	run_suite(&rig_dji);
}

TEST(iso5491)
{
	run_suite(&rig_iso5491);
}

TEST(example)
{
	run_suite(&rig_file);
}
