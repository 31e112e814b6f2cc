/* sim/apron/rules_order.c -- checks the orders at the pads.
 *
 * Most rules name a fact that forbids an order. An order that stands must then
 * end within LIMIT_STOP_MS. No outage excuses a new or longer order after
 * LIMIT_VIEW_MS, because that order needs a current view.
 */
#include "rules.h"

#include <string.h>

#include "ledger.h"
#include "story.h"

enum { LATE_MESSAGE_MS = 5000 }; /* the longest delay of a bad link */

/* ---- a controller's outages ---- */

void rules_on_strike(struct apron *apron, struct apron_port *port)
{
	port->struck_at = port->left_at = apron->now;
	port->awake_at = apron->now + LIMIT_TAKE_OVER_MS;
}

/* An empty disk excuses no order, because the ledger has the locks. It only
 * loses the reports that were not final yet. */
void rules_on_wipe(struct apron *apron, struct apron_port *port)
{
	port->wiped_at = apron->now;
	rules_on_disturbance(apron, port);

	for (size_t i = 0; i < port->pad_count * APRON_MOVEMENTS_MAX; i++) {
		struct apron_movement *one =
			&port->pads[i / APRON_MOVEMENTS_MAX]
				 .movements[i % APRON_MOVEMENTS_MAX];

		one->is_checked = true;
		if (!one->is_reported)
			one->unmeasured = EXCUSE_DISK_LOST;
	}
}

/* True if the controller in service has a reason to give way to its standby. */
static bool is_unready(const struct apron *apron, const struct apron_port *port)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		const struct station_pad *device = port->pads[i].device;

		if (apron->now >=
			latest(device->blind_until, device->refuses_until))
			return false;
	}
	return true;
}

void rules_check_controllers(struct apron *apron, struct apron_port *port)
{
	unsigned count = station_count_serving(&port->station);

	if (port->station.has_standby && is_unready(apron, port)) {
		if (apron->now >= port->awake_at)
			port->left_at = apron->now;
		port->awake_at =
			latest(port->awake_at, apron->now + LIMIT_TAKE_OVER_MS);
		port->struck_at = 0;
	}
	if (count > 1 || station_spare_serves(&port->station))
		story_fail(apron, 10, port->pads, NULL,
			"a second controller speaks for the port");

	/* The standby finds the lease free, asks for it, confirms its view, and
	 * reads the timetable: four round trips. */
	time_ms limit = LIMIT_TAKE_OVER_MS + 4 * rules_link_delay(apron, port);
	if (port->struck_at == 0 || apron->now < port->struck_at + limit)
		return;

	port->struck_at = 0;
	if (count == 0)
		story_fail(apron, 6, port->pads, NULL,
			"the standby has not taken over");
}

void rules_on_disturbance(struct apron *apron, struct apron_port *port)
{
	const time_ms *until = port->station.until;
	time_ms link = latest(until[STATION_CUT],
		latest(until[STATION_FLAKY], until[STATION_STARVED]));
	time_ms down = latest(until[STATION_OFF], until[STATION_CUT]);
	bool has_standby = port->station.has_standby;

	if (apron->now < down && port->down_until <= apron->now)
		port->down_at = apron->now;
	port->down_until = down;
	port->struck_at = 0;

	if (apron->now < until[STATION_CUT] && port->cut_until < apron->now)
		port->cut_at = apron->now;
	port->cut_until = until[STATION_CUT];

	/* With a standby, a controller leaves the pads when its link fails. */
	if (apron->now >= port->awake_at &&
		apron->now >=
			latest(until[STATION_OFF], has_standby ? link : 0))
		return;
	if (apron->now >= port->awake_at)
		port->left_at = apron->now;

	time_ms ledger =
		latest(latest(until[STATION_LAGGING], until[STATION_CHEATED]),
			apron->archive->leaderless_until);
	port->awake_at = latest(until[STATION_OFF], latest(link, ledger)) +
			 LIMIT_START_MS;
	/* A controller with an empty disk waits for the lease, too. */
	if (has_standby || port->wiped_at >= port->left_at)
		port->awake_at =
			latest(port->awake_at, apron->now) + LIMIT_TAKE_OVER_MS;
}

/* Return the last cause that has kept final blocks from the controller. */
static struct downtime link_outage(const struct apron_port *port)
{
	const time_ms *until = port->station.until;
	struct downtime outage = {EXCUSE_CONTROLLER_DOWN, port->awake_at};

	return outage_or(outage, EXCUSE_LINK_DOWN,
		latest(until[STATION_STARVED],
			latest(until[STATION_CUT],
				until[STATION_FLAKY] + LATE_MESSAGE_MS)));
}

struct downtime rules_sensor_outage(const struct apron_pad *pad)
{
	struct downtime outage = {EXCUSE_CONTROLLER_DOWN, pad->port->awake_at};

	return outage_or(
		outage, EXCUSE_PAD_UNMEASURED, pad->device->blind_until);
}

time_ms rules_link_delay(
	const struct apron *apron, const struct apron_port *port)
{
	const struct station *station = &port->station;

	return apron->now < station->until[STATION_SLOW] + LATE_MESSAGE_MS
		       ? station->round_trip_ms
		       : 0;
}

time_ms rules_two_faulty_until(const struct apron_port *port)
{
	const time_ms *until = port->station.until;

	return earlier_of(until[STATION_LIED_TO], until[STATION_ISOLATED]);
}

/* Return what has kept the controller from reading a fact that became final at
 * this time. If it was cut off then, and all nodes have restarted since, only
 * the timetable shows the fact. That is read when the last query has failed. */
static struct downtime news_outage(const struct apron *apron,
	const struct apron_port *port, time_ms final_at)
{
	const time_ms *until = port->station.until;
	struct downtime outage = link_outage(port);

	/* Two faulty voters can serve both feeds. Then the fact comes with the
	 * timetable after the next heartbeat, or the view expires. */
	time_ms unfed = rules_two_faulty_until(port);
	time_ms hidden = earlier_of(until[STATION_LAGGING], unfed);
	if (final_at < unfed)
		outage = outage_or(outage, EXCUSE_TWO_FAULTY_NODES,
			final_at + LIMIT_VIEW_MS);
	if (final_at < hidden)
		outage = outage_or(outage, EXCUSE_TWO_FAULTY_NODES,
			hidden + LATE_MESSAGE_MS);

	if (final_at <= port->station.unfed_at) {
		outage = outage_or(outage, EXCUSE_LINK_DOWN,
			until[STATION_CUT] + LATE_MESSAGE_MS);
		outage = outage_or(outage, EXCUSE_EVALUATOR_DOWN,
			latest(until[STATION_LAGGING],
				port->cheated_at + LIMIT_START_MS) +
				LATE_MESSAGE_MS);
	}

	outage = outage_or(outage, EXCUSE_LINK_SLOW, final_at);
	outage.until += rules_link_delay(apron, port);
	return outage;
}

struct downtime rules_landing_outage(
	const struct apron *apron, const struct apron_port *port)
{
	const time_ms *until = port->station.until;
	struct downtime outage = link_outage(port);

	/* Only a step of the clock is an excuse: the nodes show the time. */
	outage = outage_or(outage, EXCUSE_CLOCK_WRONG,
		apron->now < until[STATION_SKEWED] ? port->station.skewed_at
						   : until[STATION_SKEWED]);
	/* The controller needs a moment to turn to the honest evaluator. */
	outage = outage_or(outage, EXCUSE_EVALUATOR_DOWN,
		latest(until[STATION_LAGGING],
			port->cheated_at + LIMIT_START_MS));
	/* Its heartbeats adapt to a slow link only after a slow answer. */
	outage = outage_or(outage, EXCUSE_LINK_SLOW, port->slowed_at);
	outage = outage_or(outage, EXCUSE_LEDGER_STALLED, apron->stalled_until);
	outage.until += LIMIT_START_MS;
	return outage;
}

struct downtime rules_outage(
	const struct apron *apron, const struct apron_port *port)
{
	return outage_or(rules_landing_outage(apron, port),
		EXCUSE_PORT_SUSPENDED, port->suspended_until + LIMIT_START_MS);
}

time_ms rules_healthy_since(
	const struct apron *apron, const struct apron_port *port)
{
	return rules_outage(apron, port).until;
}

/* A controller that has just started takes any weather for a lull. */
bool rules_may_be_stormy(
	const struct apron *apron, const struct apron_port *port)
{
	time_ms since = latest(port->station.storm_seen,
		latest(port->ruled_at,
			rules_landing_outage(apron, port).until));

	return port->ruled_at != 0 &&
	       apron->now < since + STATION_WEATHER_MS + MINUTE_MS;
}

bool rules_is_closed(
	const struct apron *apron, const struct apron_pad *pad, time_ms until)
{
	for (size_t i = 0; i < APRON_CLOSURES_MAX; i++) {
		if (pad->closures[i].from <= until &&
			apron->now < pad->closures[i].until)
			return true;
	}
	return false;
}

/* ---- facts that forbid an order ---- */

struct apron_ban {
	time_ms since; /* when it became final */
	unsigned rule;
	const char *why;
	bool is_planned;
};

static void check_ban(struct apron *apron, struct apron_pad *pad, bool is_new,
	struct apron_ban ban)
{
	struct apron_aircraft *aircraft = apron_ordered(apron, pad);

	if (ban.since == 0)
		return;
	aircraft->troubled_at = apron->now;
	if (apron->now <= ban.since + LIMIT_STOP_MS)
		return;

	struct downtime outage = {};
	if (!is_new || apron->now <= ban.since + LIMIT_VIEW_MS)
		outage = news_outage(apron, pad->port, ban.since);
	/* The start of a planned closure is no block, so only a controller with
	 * the right time can know it. */
	time_ms skewed = pad->port->station.until[STATION_SKEWED];
	if (ban.is_planned && skewed > ban.since) {
		outage = news_outage(apron, pad->port, skewed);
		outage.excuse = EXCUSE_CLOCK_WRONG;
	}
	story_judge(apron, outage_excuse(outage, apron->now - LIMIT_STOP_MS),
		ban.rule, pad, aircraft,
		"the pad %s `%s` for %s, %.1f s after %s",
		is_new ? "gets" : "still has",
		pad->device->order.is_arrival ? "land" : "depart",
		aircraft->name, (double)(apron->now - ban.since) / SECOND_MS,
		ban.why);
}

/* An emergency that names the pad after the closure may land. */
static struct apron_ban find_closure(
	struct apron *apron, const struct apron_pad *pad, unsigned rule)
{
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);

	for (size_t i = 0; i < APRON_CLOSURES_MAX; i++) {
		const struct apron_closure *closure = &pad->closures[i];
		time_ms since = latest(closure->final_at, closure->from);
		bool is_named =
			pad->device->order.is_arrival &&
			aircraft->record.has_emergency &&
			pad->named_step[aircraft->index] > closure->step;

		if (since <= apron->now && apron->now < closure->until &&
			!is_named)
			return (struct apron_ban){
				since, rule, "its closure", closure->from != 0};
	}
	return (struct apron_ban){};
}

/* Return the first stop of a person who is on the pad now, or 0. */
static time_ms entered_since(
	const struct apron *apron, const struct apron_pad *pad)
{
	time_ms first = APRON_NEVER;

	for (size_t i = 0; i < APRON_STOPS; i++) {
		if (apron->now < pad->stops[i].leaves_at)
			first = earlier_of(first, pad->stops[i].since);
	}
	return first == APRON_NEVER ? 0 : first;
}

/* Rule 3. A button needs a controller that runs, but no link. */
static void check_button(struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_stop *stop = &pad->stops[APRON_BUTTON];
	const struct station *station = &pad->port->station;
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	bool has_run = !station->has_standby &&
		       pad->port->awake_at < pad->device->order.since;

	if (has_run && apron->now > stop->since + LIMIT_STOP_MS &&
		apron->now < stop->leaves_at)
		story_fail(apron, 3, pad, aircraft,
			"the pad has an order for %s, %.1f s after its stop "
			"button",
			aircraft->name,
			(double)(apron->now - stop->since) / SECOND_MS);
}

/* Rule 7. The ledger does not steer an aircraft. */
static void check_course(struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);

	if (pad->device->order.is_arrival &&
		apron->now < aircraft->fixed_until &&
		aircraft->flight.to != pad)
		story_fail(apron, 7, pad, aircraft,
			"the pad gets `land` for %s, which flies to another "
			"pad and has asked only for that one",
			aircraft->name);
}

/* A button's stop that the ledger lacks ends when its person leaves.
 * staff_tend notes that only at the staff's next look. */
static time_ms stopped_since(
	const struct apron *apron, const struct apron_pad *pad)
{
	for (size_t i = 0; i < APRON_STOPS; i++) {
		const struct apron_stop *stop = &pad->stops[i];

		if (stop->since != 0 &&
			(i != APRON_BUTTON || stop->number != 0 ||
				apron->now < stop->leaves_at))
			return pad->stopped_at;
	}
	return 0;
}

/* A go-around is about one landing. It does not end an emergency that its
 * operator has declared, by mistake, for the aircraft's earlier flight. */
static time_ms gone_around_since(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_record *record)
{
	const struct apron_booking *locked =
		ledger_find(apron, &pad->lock.reservation);

	if (locked != NULL && (locked->flags & RECORD_EMERGENCY) != 0 &&
		!id_equal(&locked->id, &record->sent_around))
		return 0;
	return record->gone_around_at;
}

static void check_bans(struct apron *apron, struct apron_pad *pad, bool is_new)
{
	const struct station_order *order = &pad->device->order;
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	const struct apron_record *record = &aircraft->record;
	const struct apron_basis *basis =
		&pad->bases[aircraft->index][order->is_arrival];
	bool lands = order->is_arrival;

	/* The order has been carried out, and can move nothing any more. */
	if (!is_new && (aircraft->pad == pad) == lands)
		return;
	/* The same after people have carried the aircraft off. With an empty
	 * disk, and a lock that their report has ended, no controller knows of
	 * it. */
	if (!is_new && lands && !apron_is_in_air(aircraft) &&
		order->since <
			earlier_of(aircraft->stands_since, pad->port->wiped_at))
		return;

	check_button(apron, pad);

	const struct apron_ban bans[] = {
		{entered_since(apron, pad), 3,
			"the stop of a person who is still on it"},
		find_closure(apron, pad, lands && is_new ? 2 : 3),
		{stopped_since(apron, pad), 3, "a stop that is not released"},
		{lands ? 0 : record->aborted_at, 3, "the pilot's abort"},
		{lands ? gone_around_since(apron, pad, record) : 0, 3,
			"the pilot's go-around"},
		{basis->has_moved_away ? basis->lost_at : 0, 1,
			"its landing has moved"},
		{basis->lost_at, lands ? 2 : 4,
			"the end of its lock's clearance"},
	};
	for (size_t i = 0; i < sizeof(bans) / sizeof(bans[0]); i++)
		check_ban(apron, pad, is_new, bans[i]);
}

/* Rule 1. The device counts an order's seconds itself, so no outage excuses an
 * order that outlasts its lock. */
static void check_length(struct apron *apron, const struct apron_pad *pad)
{
	const struct station_order *order = &pad->device->order;
	const struct apron_lock *lock = &pad->lock;

	if (lock->aircraft == apron_ordered(apron, pad) &&
		lock->withdrawn == 0 && order->until > lock->until)
		story_fail(apron, 1, pad, lock->aircraft,
			"the order for %s outlasts its clearance by %.1f s",
			lock->aircraft->name,
			(double)(order->until - lock->until) / SECOND_MS);
}

/* Rule 2. A controller needs no ledger for this, but a sensor. */
static void check_room(struct apron *apron, struct apron_pad *pad, bool is_new)
{
	const struct station_pad *device = pad->device;
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	time_ms limit =
		is_new ? LIMIT_STOP_MS : STATION_SETTLE_MS + LIMIT_STOP_MS;
	/* Without a sensor, the port must have received the other aircraft. */
	struct downtime outage =
		is_new ? (struct downtime){EXCUSE_PAD_UNMEASURED,
				 pad->noticed_at}
		       : rules_sensor_outage(pad);

	if (device->order.is_arrival && device->is_occupied &&
		pad->aircraft != aircraft &&
		apron->now > device->changed_at + limit)
		story_judge(apron, outage_excuse(outage, apron->now - limit), 2,
			pad, aircraft,
			"the pad has `land` for %s, but %s is on it",
			aircraft->name,
			pad->aircraft ? pad->aircraft->name : "a crate");
}

void rules_on_blocked_descent(
	struct apron *apron, const struct apron_aircraft *aircraft)
{
	const struct apron_pad *pad = aircraft->target;
	struct downtime outage = outage_or(rules_sensor_outage(pad),
		EXCUSE_TOO_LATE, pad->device->changed_at);

	story_judge(apron,
		outage_excuse(outage, apron->now - STATION_SETTLE_MS -
					      LIMIT_STOP_MS -
					      LIMIT_COMMITTED_MS),
		2, pad, aircraft,
		"%s descends on an order, but the pad is occupied",
		aircraft->name);
}

void rules_on_stopped_pad(struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft)
{
	time_ms bound_at = apron->now - LIMIT_STOP_MS - LIMIT_COMMITTED_MS;
	enum excuse excuse = outage_excuse(
		news_outage(apron, pad->port, pad->stopped_at), bound_at);

	if (pad->mover != aircraft || aircraft->is_by_hand)
		excuse = EXCUSE_FLOWN_BY_HAND;
	else if (pad->stopped_at >= bound_at)
		excuse = EXCUSE_TOO_LATE;
	story_judge(apron, excuse, 3, pad, aircraft,
		"%s moves on a stopped pad", aircraft->name);
}

/* Rule 4: `depart` ends when the controller loses the ledger. A controller that
 * is off can end nothing. */
static void check_link(struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	const struct apron_port *port = pad->port;

	if (!pad->device->order.is_arrival && aircraft->pad == pad &&
		port->awake_at < port->cut_at &&
		apron->now < port->station.until[STATION_CUT] &&
		apron->now > port->cut_at + LIMIT_VIEW_MS + LIMIT_STOP_MS)
		story_fail(apron, 4, pad, aircraft,
			"the pad still has `depart` for %s, although its "
			"controller has lost the ledger",
			aircraft->name);
}

/* ---- a new order ---- */

/* Return another aircraft that moves on a pad, or may do so. One that is not
 * seen to obey `stop` may use its old order to the end. */
static const struct apron_aircraft *find_rival(struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		const struct apron_aircraft *other = &apron->aircraft[i];
		bool is_seen =
			strcmp(pad->device->overhead, other->name) == 0 &&
			apron->now > latest(other->phase_at,
					     pad->device->blind_until) +
					     LIMIT_STOP_MS;

		if (other != aircraft &&
			(other == pad->mover ||
				other == apron_ordered(apron, pad) || is_seen ||
				apron->now < pad->owed_until[i]))
			return other;
	}
	return NULL;
}

/* Rule 1. New groups count when every current view has them. */
static void check_group(struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	const struct apron_port *port = pad->port;

	for (size_t i = 0; i < port->pad_count; i++) {
		const struct apron_pad *other = &port->pads[i];
		const struct apron_aircraft *rival =
			find_rival(apron, other, aircraft);

		if (rival == NULL || other->group != pad->group ||
			(other != pad && apron->now < port->regrouped_at +
							      LIMIT_VIEW_MS))
			continue;
		story_fail(apron, 1, pad, aircraft,
			"the pad gets an order for %s, while %s may use pad %s "
			"of "
			"its group",
			aircraft->name, rival->name, apron_pad_name(other));
	}
}

/* Rule 4. The controller cannot know when a request was signed. So the age
 * counts from the request's block, and the controller's clock adds to the
 * tolerance. */
static void check_request(struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	const struct apron_request *request = &aircraft->record.answered;
	const char *why = NULL;

	if (request->nonce == 0 || request->is_to_land)
		why = "nobody has asked for a take-off";
	else if (aircraft->record.answered_time - request->block_time >
		 LIMIT_REQUEST_MS + LIMIT_CLOCK_MS)
		why = "its request is older than 2 minutes";
	else if (aircraft->stands_since > request->block_time + LIMIT_CLOCK_MS)
		why = "it was not on the pad when its pilot asked";
	else if (request->step < pad->released_step)
		why = "its request is from before the staff's release";
	if (why != NULL)
		story_fail(apron, 4, pad, aircraft,
			"the pad gets `depart` for %s, but %s", aircraft->name,
			why);
}

/* Rule 4. People who have seen `depart` end expect no start without a new
 * clearance. */
static void check_second_start(struct apron *apron, struct apron_pad *pad)
{
	const struct apron_lock *lock = &pad->lock;

	if (lock->aircraft != apron_ordered(apron, pad) || lock->is_arrival ||
		apron->now >= lock->until)
		return;
	if (pad->started_lock == lock->number)
		story_fail(apron, 4, pad, lock->aircraft,
			"the pad gets `depart` for %s a second time under one "
			"lock",
			lock->aircraft->name);
	pad->started_lock = lock->number;
}

/* ---- rule 7 ---- */

static bool has_reason(const struct apron_pad *pad,
	const struct apron_aircraft *aircraft, time_ms since)
{
	time_ms at = latest(latest(pad->troubled_at, aircraft->troubled_at),
		latest(pad->device->blind_until, pad->device->refuses_until));

	for (size_t i = 0; i < pad->port->pad_count; i++) {
		const struct apron_pad *other = &pad->port->pads[i];
		const char *overhead = other->device->overhead;

		if (other->group == pad->group && overhead[0] != '\0' &&
			strcmp(overhead, aircraft->name) != 0)
			return true;
	}

	return at >= since - LIMIT_REASON_MS;
}

/* A step of the clock may end an order, as drivers/program does. A restarted
 * controller may stop what it finds. Any outage may end a `depart`. */
static void check_stop(struct apron *apron, const struct apron_pad *pad)
{
	const struct station_order *order = &pad->device->order;
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	const struct apron_port *port = pad->port;
	struct downtime outage = rules_outage(apron, port);
	bool is_done = order->is_arrival ? !apron_is_in_air(aircraft)
					 : aircraft->pad != pad;

	if (is_done || order->until <= apron->now + LIMIT_STOP_MS ||
		has_reason(pad, aircraft, order->since))
		return;
	if (order->is_arrival)
		outage = outage_or((struct downtime){EXCUSE_CONTROLLER_DOWN,
					   port->awake_at},
			EXCUSE_CLOCK_WRONG,
			port->station.until[STATION_SKEWED]);
	story_judge(apron, outage_excuse(outage, order->since - LIMIT_STOP_MS),
		7, pad, aircraft,
		"the order for %s is withdrawn without a reason",
		aircraft->name);
}

/* The clearance of an aircraft that stands on another pad may be revoked. After
 * an outage, the controller may act on old news. */
void rules_on_withdrawal(
	struct apron *apron, const struct apron_booking *before)
{
	const struct apron_aircraft *aircraft = before->aircraft;
	const struct apron_pad *pad = before->pad;
	time_ms now = state_time(apron->state);

	if (before->state == RESERVATION_CONTINGENT ||
		(before->movement == MOVEMENT_ARRIVAL &&
			aircraft->pad != NULL && aircraft->pad != pad) ||
		has_reason(pad, aircraft, now))
		return;
	story_judge(apron,
		outage_excuse(
			rules_outage(apron, pad->port), now - LIMIT_REASON_MS),
		aircraft->record.is_belied ? 8 : 7, pad, aircraft,
		"the controller takes the %s of %s without a reason",
		before->state == RESERVATION_CLEARED ? "clearance" : "landing",
		aircraft->name);
}

/* True if the aircraft has truly come down on the pad, in the landing's present
 * window and after its last clearance. That flight is over, even if the
 * aircraft has taken off again before the report became final. */
static bool has_touched_down(const struct apron_aircraft *aircraft,
	const struct apron_booking *landing)
{
	const struct apron_pad *pad = landing->pad;
	time_ms since = latest(
		landing->start, pad->bases[aircraft->index][true].cleared_at);

	for (size_t i = 0; i < APRON_MOVEMENTS_MAX; i++) {
		const struct apron_movement *movement = &pad->movements[i];

		if (movement->aircraft == aircraft && movement->is_arrival &&
			movement->by_air && movement->at >= since)
			return true;
	}
	return false;
}

/* A pilot can contradict a landing that no device has identified. */
static void check_grounded(struct apron *apron,
	const struct apron_aircraft *aircraft,
	const struct apron_booking *landing)
{
	bool is_on_pad = landing->state == RESERVATION_OCCUPIED ||
			 (landing->flags & RECORD_ON_PAD) != 0;

	if (is_on_pad && (landing->flags & RECORD_UNIDENTIFIED) == 0 &&
		apron_is_in_air(aircraft) &&
		!has_touched_down(aircraft, landing))
		story_fail(apron, 7, landing->pad, aircraft,
			"%s is in the air, but the ledger has ended its flight",
			aircraft->name);
}

/* The ledger can know of a flight only by a clearance or a report. An aircraft
 * that comes from a field is on the ground for it until then. */
void rules_check_move(struct apron *apron, struct apron_aircraft *aircraft)
{
	const struct apron_booking *landing =
		ledger_find(apron, &aircraft->flight.landing);
	const struct apron_booking *last = &aircraft->last_landing;

	if (landing != NULL && last->pad != NULL && landing->pad != last->pad &&
		id_equal(&landing->id, &last->id) && !aircraft->has_moved &&
		apron_is_in_air(aircraft))
		story_fail(apron, 7, last->pad, aircraft,
			"the landing of %s has moved to %s %s, without its "
			"operator",
			aircraft->name, landing->pad->port->name,
			apron_pad_name(landing->pad));

	/* A mission that has no booking in the air keeps its last flight's
	 * landing. */
	if (landing != NULL &&
		(!apron->options->has_missions ||
			(last->pad != NULL &&
				id_equal(&landing->id, &last->id))))
		check_grounded(apron, aircraft, landing);

	aircraft->has_moved = false;
	aircraft->last_landing.pad = NULL;
	if (landing != NULL && (landing->state == RESERVATION_CLEARED ||
				       (landing->flags & RECORD_AIRBORNE) != 0))
		aircraft->last_landing = *landing;
}

/* ---- rules 5, 8 and 10 ---- */

/* Only its controller can tell the ledger of a button. */
static bool is_known_unable(
	const struct apron *apron, const struct apron_pad *pad)
{
	for (size_t i = 0; i < APRON_STOPS; i++) {
		if (pad->stops[i].number != 0)
			return true;
	}
	return rules_is_closed(apron, pad, state_time(apron->state));
}

static bool is_closed_at(const struct apron_pad *pad, time_ms time)
{
	for (size_t i = 0; i < APRON_CLOSURES_MAX; i++) {
		if (pad->closures[i].from <= time &&
			time < pad->closures[i].until)
			return true;
	}
	return false;
}

static bool is_known_down(
	const struct apron *apron, const struct apron_pad *pad)
{
	const struct apron_port *port = pad->port;
	time_ms time = state_time(apron->state);

	return port->down_at != 0 &&
	       port->down_at + LIMIT_DEAD_PORT_MS + LIMIT_FINAL_MS < time &&
	       time < port->down_until;
}

void rules_on_take_off_cleared(
	struct apron *apron, const struct apron_booking *take_off)
{
	const struct apron_aircraft *aircraft = take_off->aircraft;
	struct apron_booking landing =
		ledger_read(apron, &aircraft->flight.landing);

	if (aircraft->flight.kind != FLIGHT_PAIR || landing.pad == NULL)
		return;
	if (is_known_down(apron, landing.pad) &&
		(landing.alternate == NULL ||
			is_known_down(apron, landing.alternate)))
		story_fail(apron, 5, landing.pad, aircraft,
			"%s is cleared to take off for this port, whose "
			"controller is dead or cut off",
			aircraft->name);

	if (landing.alternate != NULL &&
		!is_known_unable(apron, landing.alternate))
		return;
	for (size_t i = 0; i < landing.pad->port->pad_count; i++) {
		const struct apron_pad *pad = &landing.pad->port->pads[i];

		/* A closure that ends before the landing does no harm. */
		if (!is_known_unable(apron, pad) ||
			(pad->stopped_at == 0 &&
				!is_closed_at(pad, landing.start)))
			return;
	}
	story_fail(apron, 5, landing.pad, aircraft,
		"%s is cleared to take off for this port, whose pads are all "
		"closed or stopped",
		aircraft->name);
}

/* Only a flight that a port has cleared is known to the ledger. */
void rules_on_refused_emergency(struct apron *apron,
	const struct apron_letter *letter, enum refusal code)
{
	struct apron_aircraft *aircraft = letter->aircraft;

	if (!letter->is_in_air || !apron_is_in_air(aircraft) ||
		letter->made_at <= aircraft->stands_since)
		return;
	bool is_known = aircraft->was_cleared_off &&
			aircraft->flight.kind == FLIGHT_PAIR;
	story_judge(apron, is_known ? EXCUSE_NONE : EXCUSE_UNKNOWN_FLIGHT, 8,
		NULL, aircraft,
		"%s is in the air, and its emergency is refused: %s",
		aircraft->name, refusal_name(code));
}

/* Rule 10. The last 10 s of a clearance have no order. A take-off on a blind
 * pad keeps its clearance, because the aircraft may have used it. So does the
 * landing of an aircraft that is not heard, and a descent that has begun when
 * another aircraft comes above the pad. */
static void check_clearance(struct apron *apron, struct apron_pad *pad,
	const struct apron_aircraft *aircraft, bool is_arrival)
{
	const struct apron_basis *basis =
		&pad->bases[aircraft->index][is_arrival];
	const struct station_pad *device = pad->device;
	time_ms limit = LIMIT_UNORDERED_MS + LIMIT_FINAL_MS;

	if (apron->now <= latest(basis->cleared_at, device->order.until) +
				  limit ||
		apron->now >= basis->cleared_until - limit ||
		aircraft->stands_since >= basis->cleared_at)
		return;

	struct downtime outage = rules_outage(apron, pad->port);
	if (!is_arrival || apron->options->has_missions)
		outage = outage_or(
			outage, EXCUSE_PAD_UNMEASURED, device->blind_until);
	if (is_arrival)
		outage = outage_or(
			outage, EXCUSE_AIRCRAFT_ABOVE, pad->crowded_at);
	story_judge(apron, outage_excuse(outage, apron->now - limit), 10, pad,
		aircraft,
		"%s has a clearance, but the pad has had no order for %d s",
		aircraft->name, (int)(limit / SECOND_MS));
}

/* ---- entry points ---- */

/* An aircraft may begin its movement until its order ends, and a controller
 * cannot know whether it has obeyed `stop`. No order needs to be longer than
 * two clearances, which an aircraft gets that is a little early. */
static void hold(struct apron *apron, struct apron_pad *pad)
{
	time_ms until = pad->device->order.until;

	if (until > apron->now + 2 * STATION_CLEARANCE_MS &&
		!apron->options->has_missions)
		until = apron->now + 2 * STATION_CLEARANCE_MS;

	/* The interlock keeps an order that a fast clock has dated. */
	const struct station *station = &pad->port->station;
	time_ms *held = &pad->held_until[apron_ordered(apron, pad)->index];
	if (apron->now < station->until[STATION_SKEWED] && station->skew > 0)
		until += earlier_of(station->skew, EMERGENCY_MS);
	*held = latest(*held, until + MINUTE_MS);
}

static void check_order(struct apron *apron, struct apron_pad *pad, bool is_new)
{
	check_bans(apron, pad, is_new);
	check_room(apron, pad, is_new);
	check_link(apron, pad);
}

void rules_on_order(
	struct apron *apron, struct apron_pad *pad, enum station_change change)
{
	check_order(apron, pad, change != STATION_STOPPED);
	if (change == STATION_STOPPED) {
		check_stop(apron, pad);
		return;
	}

	hold(apron, pad);
	check_length(apron, pad);
	check_group(apron, pad);
	check_course(apron, pad);

	/* Telemetry shows a movement late, so an order can come after it. */
	const struct apron_aircraft *aircraft = apron_ordered(apron, pad);
	if (apron->options->has_missions &&
		(pad->device->order.is_arrival ? !apron_is_in_air(aircraft)
					       : aircraft->pad != pad))
		return;
	pad->owed_until[aircraft->index] = pad->device->order.until;
	if (change == STATION_ORDERED && !pad->device->order.is_arrival) {
		check_request(apron, pad);
		check_second_start(apron, pad);
	}
}

static bool has_intruder(const struct apron_pad *pad)
{
	for (size_t i = 0; i < pad->port->pad_count; i++) {
		const struct apron_pad *other = &pad->port->pads[i];

		if (other->group == pad->group &&
			other->device->overhead[0] != '\0' &&
			(other->mover == NULL ||
				strcmp(other->device->overhead,
					other->mover->name) != 0))
			return true;
	}
	return false;
}

void rules_check_orders(struct apron *apron, struct apron_pad *pad)
{
	const struct station_pad *device = pad->device;
	const struct apron_aircraft *ordered = apron_ordered(apron, pad);

	if (pad->crate_until != 0 || pad->stopped_at != 0 ||
		has_intruder(pad) ||
		rules_is_closed(apron, pad, apron->now + STATION_CLEARANCE_MS))
		pad->troubled_at = apron->now;

	if (ordered != NULL) {
		check_order(apron, pad, false);
		if (device->order.until > apron->now + STATION_CLEARANCE_MS)
			hold(apron, pad);
		return;
	}
	for (size_t i = 0; i < 2 * APRON_AIRCRAFT; i++) {
		if (pad->bases[i / 2][i % 2].cleared_at != 0)
			check_clearance(apron, pad, &apron->aircraft[i / 2],
				i % 2 != 0);
	}
}
