/* sim/island/laptop.c -- see laptop.h. */
#include "laptop.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "screen.h"
#include "sim/apron/ledger.h"
#include "sim/apron/story.h"
#include "watch.h"

enum {
	TIMEOUT_MS = 10 * SECOND_MS, /* the default of --timeout */
	ROUND_TRIPS = 12,            /* radio exchanges in a second */
};

void laptop_start(struct island *island, struct island_aircraft *aircraft)
{
	struct island_wallet *wallet = &aircraft->wallet;
	struct apron *apron = &island->apron;
	struct pilot_settings settings = {
		.began = apron->now,
		.timeout_ms = TIMEOUT_MS,
		.divert_ms = wallet->divert_ms,
		.has_autopilot = true,
		.sites = {island->sites, island->site_count},
		.bookings = &wallet->bookings,
		.flies_again = true,
		.window_ms = apron_draw(apron, 1, 3) * 30 * SECOND_MS,
		.depart_in_ms = 3 * SECOND_MS,
	};

	for (size_t i = 0; i < APRON_PORTS; i++)
		settings.sites.fields[settings.sites.field_count++] =
			spot_position(island_field_near(aircraft,
				island_pad_spot(apron->ports[i].pads)));

	memcpy(settings.aircraft, aircraft->twin->name,
		sizeof(settings.aircraft));
	convert_key(&settings.key, &aircraft->twin->company);
	memset(&wallet->tracker, 0, sizeof(wallet->tracker));
	wallet->tracker.may_hold = true;
	wallet->is_last_booking_void = false;
	wallet->began_at = apron->now;
	wallet->pilot = pilot_open(&settings);
	story_add(apron, NULL, aircraft->twin, "the wallet of %s starts",
		aircraft->twin->name);
}

void laptop_kill(struct island_aircraft *aircraft)
{
	struct island_wallet *wallet = &aircraft->wallet;

	if (wallet->pilot != NULL)
		pilot_close(&wallet->pilot);
	while (wallet->call_count > 0)
		free(wallet->calls[--wallet->call_count].tx);
	wallet->next_at = APRON_NEVER;
	aircraft->watch.green_pad = NULL;
}

/* ---- the radio ---- */

/* Send the tracker's frames. The ground station needs no radio for them. Return
 * true if it has got an answer. */
static bool flush(struct island *island, struct island_aircraft *aircraft)
{
	struct flight_tracker *tracker = &aircraft->wallet.tracker;
	bool is_deaf = aircraft->radios[RADIO_WALLET].is_deaf;
	struct mavlink_frame answers[OUTBOX_SIZE * CRAFT_ANSWERS_MAX];
	enum craft_mode mode = aircraft->craft.mode;
	size_t count = 0;

	for (size_t i = 0; i < tracker->out.frame_count; i++) {
		struct mavlink_frame *frame = &tracker->out.frames[i];

		frame->system = tracker->reports.status.system;
		frame->component = COMPONENT_WALLET;
		if (frame->message == MAVLINK_STATUSTEXT)
			screen_show(island, aircraft, frame);
		else if (!is_deaf)
			count += craft_answer(
				&aircraft->craft, answers + count, frame);
	}
	tracker->out.frame_count = tracker->out.note_count = 0;
	if (aircraft->craft.mode != mode) {
		watch_command(island, aircraft, mode);
		island_invite_mishap(island, aircraft, 25);
	}

	for (size_t i = 0; i < count; i++) {
		if (island->apron.now >=
				aircraft->radios[RADIO_WALLET].lossy_until ||
			!apron_chance(&island->apron, ISLAND_LOSS_PERCENT))
			tracker_read(tracker, &answers[i], island->apron.now);
	}
	return count > 0;
}

/* ---- calls ---- */

static struct apron_letter letter_of(struct apron *apron,
	struct island_aircraft *aircraft, const struct perch_tx *tx)
{
	struct apron_letter letter = ledger_by_pilot(apron, aircraft->twin);

	station_tx_copy(&letter.tx, tx);
	if (tx->valid_until != 0)
		letter.tx.valid_until = tx->valid_until;
	return letter;
}

static void save_booking(struct island_wallet *wallet, const struct id *tx)
{
	struct perch_id *ids = wallet->bookings.ids;

	if (!wallet->is_last_booking_void)
		memmove(ids + 1, ids, (PILOT_BOOKINGS_MAX - 1) * sizeof(*ids));
	convert_id(ids, tx);
	wallet->is_last_booking_void = false;
}

static time_ms latency_of(struct island *island, enum pilot_action_kind kind)
{
	struct apron *apron = &island->apron;
	bool is_for_nodes = kind == PILOT_READ_HEAD || kind == PILOT_READ_PROOF;

	if (!is_for_nodes && apron->now < island->evaluator.silent_until)
		return APRON_NEVER;
	if (!is_for_nodes && apron->now < island->evaluator.slow_until)
		return apron_draw(apron, 500, 4000);
	return 50 * apron_draw(apron, 1, 2);
}

static void call(struct island *island, struct island_aircraft *aircraft,
	const struct pilot_action *action)
{
	struct apron *apron = &island->apron;
	struct island_wallet *wallet = &aircraft->wallet;
	time_ms timeout = action->timeout_ms ? action->timeout_ms : TIMEOUT_MS;
	bool sends = action->kind == PILOT_SUBMIT || action->kind == PILOT_BOOK;
	time_ms latency =
		sends ? APRON_NEVER : latency_of(island, action->kind);

	CHECK(wallet->call_count < ISLAND_CALLS_MAX);
	struct island_call *call = &wallet->calls[wallet->call_count++];
	*call = (struct island_call){action->kind, action->ticket,
		action->number, action->id, (size_t)(action->port[0] - 'a'),
		action->from, apron->now + earlier_of(latency, timeout),
		evaluator_height(&island->evaluator, apron), latency > timeout};
	wallet->next_at = earlier_of(wallet->next_at, call->due);
	if (!sends && action->kind != PILOT_DRY_RUN)
		return;

	struct apron_letter letter = letter_of(apron, aircraft, action->tx);
	call->tx = malloc(sizeof(*call->tx));
	CHECK(call->tx != NULL);
	*call->tx = letter.tx;
	if (action->kind == PILOT_BOOK)
		save_booking(wallet, &letter.tx.id);
	if (sends && !ledger_send(apron, &letter))
		wallet->mislaid_until =
			latest(wallet->mislaid_until, letter.tx.valid_until);
}

void laptop_on_tx(struct island *island, struct island_aircraft *aircraft,
	const struct id *tx)
{
	struct island_wallet *wallet = &aircraft->wallet;

	for (size_t i = 0; i < wallet->call_count; i++) {
		struct island_call *call = &wallet->calls[i];

		if (call->tx == NULL || !id_equal(&call->tx->id, tx))
			continue;
		call->is_lost = false;
		call->due = earlier_of(call->due, island->apron.now + 50);
		wallet->next_at = earlier_of(wallet->next_at, call->due);
	}
}

/* ---- steps ---- */

static void permit(struct flight_tracker *tracker,
	const struct pilot_permits *permits, time_ms now)
{
	for (size_t leg = 0; leg < permits->leg_count; leg++) {
		for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++)
			tracker_clear(tracker, permits->generation, leg, end,
				permits->until[leg][end], now);
	}
	tracker->pad = permits->pad;
}

static void end(struct island *island, struct island_aircraft *aircraft,
	const struct pilot_action *action)
{
	const struct pilot_ending *ending = &action->ending;
	struct apron *apron = &island->apron;
	struct op_abort_take_off op = {write_id(&action->id)};

	story_add(apron, NULL, aircraft->twin, "the %s of %s ends: %s",
		ending->is_final ? "wallet" : "mission", aircraft->twin->name,
		ending->word != NULL ? ending->word : "idle");
	if (ending->must_abort)
		LEDGER_SEND(apron, ledger_by_pilot(apron, aircraft->twin),
			OP_ABORT_TAKE_OFF, op_abort_take_off, &op);
	if (ending->is_final) {
		tracker_end(&aircraft->wallet.tracker);
		laptop_kill(aircraft);
	}
}

static void step(struct island *island, struct island_aircraft *aircraft,
	const struct pilot_event *event)
{
	static struct pilot_actions actions; /* too large for the stack */
	struct island_wallet *wallet = &aircraft->wallet;

	pilot_step(wallet->pilot, &actions, event);
	for (size_t i = 0; i < actions.count && wallet->pilot != NULL; i++) {
		const struct pilot_action *action = &actions.all[i];

		if (action->kind <= PILOT_BOOK)
			call(island, aircraft, action);
		else if (action->kind == PILOT_PERMIT)
			permit(&wallet->tracker, &action->permits, event->now);
		else if (action->kind == PILOT_SHOW_TEXT)
			outbox_text(&wallet->tracker.out, action->text.severity,
				action->text.station);
		else if (action->kind == PILOT_END)
			end(island, aircraft, action);
	}
	(void)flush(island, aircraft);
}

void laptop_signal(struct island *island, struct island_aircraft *aircraft)
{
	if (aircraft->wallet.pilot != NULL)
		step(island, aircraft,
			&(struct pilot_event){PILOT_SIGNAL, island->apron.now});
}

void laptop_tick(struct island *island, struct island_aircraft *aircraft)
{
	struct flight_tracker *tracker = &aircraft->wallet.tracker;
	time_ms now = island->apron.now;
	size_t trips = 0;

	if (aircraft->wallet.pilot == NULL)
		return;
	for (size_t i = 0; i < aircraft->report_count; i++) {
		if ((aircraft->radios[RADIO_WALLET].lost >> i & 1) == 0)
			tracker_read(tracker, &aircraft->reports[i], now);
	}
	do
		tracker_step(tracker, now);
	while (flush(island, aircraft) && ++trips < ROUND_TRIPS);

	step(island, aircraft,
		&(struct pilot_event){
			PILOT_TICK, now, &tracker->reports.status});
}

void laptop_answer(struct island *island, struct island_aircraft *aircraft)
{
	struct island_wallet *wallet = &aircraft->wallet;
	struct apron *apron = &island->apron;

	wallet->next_at = APRON_NEVER;
	for (size_t i = 0; i < wallet->call_count;) {
		struct island_call call = wallet->calls[i];

		if (call.due > apron->now) {
			wallet->next_at = earlier_of(wallet->next_at, call.due);
			i++;
			continue;
		}
		wallet->calls[i] = wallet->calls[--wallet->call_count];

		struct pilot_event event = {PILOT_ANSWER, apron->now,
			.answer = evaluator_answer(&island->evaluator, apron,
				aircraft->twin, &call)};
		if (call.kind == PILOT_BOOK)
			wallet->is_last_booking_void =
				event.answer.outcome == PILOT_REFUSED;
		free(call.tx);
		step(island, aircraft, &event);
	}
}
