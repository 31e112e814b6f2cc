/* tests/unit/extras/fly/pilot/pilot_fixture.h -- a scripted host for
 * pilot/pilot.h.
 *
 * A test changes `aircraft`, `ledger` and `host`, lets time pass, and reads
 * what the pilot has sent and shown. All delays are rounded up to a tick.
 */
#ifndef PERCH_TESTS_UNIT_PILOT_PILOT_FIXTURE_H
#define PERCH_TESTS_UNIT_PILOT_PILOT_FIXTURE_H

#include "pilot_ledger.h"

#include "plan/places.h"

enum { HANEDA, KANSAI, OSHIMA, PAD_COUNT };
enum { LIFT_OFF = 10 * SECOND, FLIGHT_MS = 100 * SECOND, MAX_PRICE = 1000 };
enum { TIMEOUT_MS = 10 * SECOND, NEVER = HOUR, OPEN_MAX = 24, OP_KINDS = 256 };

/* From the field, the pads are about 550 m to the south, north and east. */
static const struct position field = {355544000, 1397798000};
static struct site pads[PAD_COUNT] = {
	{"haneda", "A", "haneda/A", {355494000, 1397798000}},
	{"kansai", "A", "kansai/A", {355594000, 1397798000}},
	{"oshima", "A", "oshima/A", {355544000, 1397858000}},
};

/* The ports as the ledger has them, and as the evaluator lists them. A pilot
 * reads them only if its sites have room. */
static struct perch_ports true_ports, listed_ports;

/* The way of one kind of call, and its uses. */
struct fake_link {
	time_ms there_ms, back_ms; /* NEVER: the call times out */
	const char *refusal;
	size_t count;
	time_ms first, last;
};

static struct fake_host {
	struct pilot *pilot;
	struct fake_link calls[PILOT_DRY_RUN + 1];
	struct fake_link sent[OP_KINDS]; /* by a transaction's last operation */
	struct perch_party_info company;
	bool is_busy; /* each tick has a block */
	uint64_t lag; /* the evaluator is so many blocks behind */
	size_t lies;  /* so many pages of the history claim a restore */
	bool hides_log;
	const struct perch_reservation *silent; /* its history is refused */
	const struct perch_proof *replayed;     /* for each proof of its port */
	time_ms free_at; /* not 0: the next booking must leave then */
	size_t taken; /* so many moves, or dry runs, find their window taken */

	unsigned free_pads;   /* the list of places has these, by their bits */
	uint64_t place_price; /* each place costs so much */
	/* NULL, or what the first of two evaluators does to its list. */
	void (*falsify)(struct place_list *list);

	size_t lists_shown, stops_shown, switches;
	uint64_t bid; /* the last move's */
	struct pilot_booking booking;
	struct pilot_permits permits;
	struct pilot_ending ending;
	time_ms ended_at;
	size_t states_shown[2];       /* by enum leg_end */
	char screen[PILOT_TEXT_SIZE]; /* the ground station's last text */
	char terminal[64 * PILOT_TEXT_SIZE];
} host;

static struct fake_call {
	enum { FAKE_FREE, FAKE_THERE, FAKE_BACK } state;
	time_ms arrives, returns, expires;
	const char *refusal;
	struct pilot_action action;
	struct pilot_answer answer;
	struct perch_tx tx;
	struct perch_tx_status status;
	struct perch_history history;
	struct perch_flight_log log;
	struct perch_timetable timetable;
	struct perch_clearance proof;
} open_calls[OPEN_MAX];

static struct pilot_settings settings;
static struct aircraft_status aircraft;
static struct perch_reservation *const take_off = &ledger.all[0];
static struct perch_reservation *const landing = &ledger.all[1];

#define CALLS(kind) host.calls[PILOT_##kind]
#define SENT(op) host.sent[PERCH_OP_##op]
#define REQUESTS SENT(REQUEST_CLEARANCE)

/* ---- calls ---- */

static inline void begin_call(const struct pilot_action *action)
{
	const struct perch_tx *tx = action->tx;
	struct fake_call *call = open_calls;
	struct fake_link *link =
		action->kind >= PILOT_SUBMIT
			? &host.sent[tx->ops[tx->op_count - 1].kind]
			: &host.calls[action->kind];

	if (link->count++ == 0)
		link->first = now;
	link->last = now;

	while (call->state != FAKE_FREE)
		assert_true(++call < open_calls + OPEN_MAX);
	call->state = FAKE_THERE;
	call->action = *action;
	call->refusal = link->refusal;
	call->arrives = now + link->there_ms;
	call->returns = call->arrives + link->back_ms;
	call->expires = now + (action->timeout_ms != 0 ? action->timeout_ms
						       : 3 * TIMEOUT_MS);

	if (tx != NULL)
		call->tx = *tx;
	if (tx != NULL && tx->valid_until == 0)
		call->tx.valid_until = began + now + MINUTE;
	if (action->kind == PILOT_BOOK) {
		host.booking = action->booking;
		begin_booking();
	}
}

static inline void serve_tx(struct fake_call *call)
{
	const struct perch_tx *tx = &call->tx;
	struct perch_outcome *last = &call->status.ops[tx->op_count - 1];
	bool is_taken = false;

	for (size_t i = 0; i < tx->op_count; i++)
		call->status.ops[i] = (struct perch_outcome){
			.has_reservation = true, .reservation = id_of(i)};
	if (tx->ops[tx->op_count - 1].kind == PERCH_OP_GO_AROUND) {
		DECODE(op_go_around, move, body_of(tx, tx->op_count - 1));
		host.bid = move.price_max;
		is_taken = host.taken > 0;
		if (is_taken)
			host.taken--;
		else if (began + now < (time_ms)move.start)
			last->start = (time_ms)move.start;
	}

	if (host.free_at != 0) {
		call->status.ops[0] = (struct perch_outcome){
			.code = REFUSAL_SLOT_TAKEN,
			.free_count = 1,
			.free = {{.pad = "A", .start = began + host.free_at}}};
		call->answer.reason = "slot_taken";
		host.free_at = 0;
	}

	if (last->code == REFUSAL_GRANTED)
		last->code = check_seen(tx->ops[tx->op_count - 1].kind,
			body_of(tx, tx->op_count - 1));
	if (last->code != REFUSAL_GRANTED)
		call->answer.reason = perch_refusal_name(last->code);

	if (began + now > tx->valid_until)
		call->answer.reason = "expired";
	else
		call->answer.status = &call->status;
	ledger.has_no_window = is_taken;
	if (call->answer.reason == NULL && call->action.kind != PILOT_DRY_RUN)
		execute(tx);
	if (tx->ops[tx->op_count - 1].kind == PERCH_OP_GO_AROUND) {
		DECODE(op_go_around, op, body_of(tx, tx->op_count - 1));
		const struct perch_reservation *r = find(&op.reservation);

		last->version = r->version;
		last->end = r->end;
		memcpy(last->port, r->port, sizeof(last->port));
		memcpy(last->pad, r->pad, sizeof(last->pad));
	}
	if (tx->ops[0].kind == PERCH_OP_END_FLIGHT) {
		DECODE(op_end_flight, op, body_of(tx, 0));
		last->version = find(&op.reservation)->version;
	}
	call->status.op_count = tx->op_count;
	call->status.height = ledger.height;
}

/* A port is a minute away for each step in `pads`, and has a slot from then. */
static inline const struct place_list *read_places(void)
{
	static struct place_list list;

	memset(&list, 0, sizeof(list));
	list.question = (struct place_question){*landing, .now = began + now};
	for (size_t i = 0; i < PAD_COUNT; i++) {
		struct place_port *port = &list.ports[i];
		struct landing_place *place = port->pads;
		bool is_own = strcmp(landing->port, pads[i].port) == 0;
		enum place_status status = (host.free_pads >> i & 1) != 0
						   ? PLACE_FREE
						   : PLACE_STOPPED;

		memcpy(port->name, pads[i].port, sizeof(port->name));
		port->readiness = READINESS_READY;
		port->arrival = began + now + (time_ms)(i + 1) * MINUTE;
		*place = (struct landing_place){port, "A",
			is_own ? PLACE_SAME_PAD : PLACE_NEARBY, status, status,
			.position = pads[i].position,
			.start = port->arrival + 30 * SECOND,
			.end = port->arrival + 5 * MINUTE,
			.price = {host.place_price, .currency = "JPY"}};
		list.places[list.count++] = place;
	}
	if (host.falsify != NULL && host.switches % 2 == 0)
		host.falsify(&list);
	return &list;
}

/* Each page has one port. */
static inline const struct perch_ports *read_ports(size_t skip)
{
	static struct perch_ports page;

	page = listed_ports;
	page.as_of.height = ledger.height;
	page.ports[0] = listed_ports.ports[skip];
	page.ports_count = 1;
	page.more = skip + 1 < listed_ports.ports_count;
	return &page;
}

static inline const struct perch_proof *prove_port(const char *name)
{
	static struct perch_proof proof;
	const struct perch_port *port = true_ports.ports;

	if (host.replayed != NULL &&
		strcmp(host.replayed->port.name, name) == 0)
		return host.replayed;
	while (strcmp(port->name, name) != 0)
		assert_true(++port < true_ports.ports + PAD_COUNT);
	proof = (struct perch_proof){ledger.height, ledger.time, .port = *port};
	return &proof;
}

static inline void serve_call(struct fake_call *call)
{
	static const struct perch_outcome quote = {.forfeit = PRICE / 2};
	const struct pilot_action *action = &call->action;
	struct pilot_answer *answer = &call->answer;

	*answer =
		(struct pilot_answer){action->ticket, .reason = call->refusal};
	switch ((unsigned)action->kind) {
	case PILOT_READ_HEAD:
		answer->number = ledger.height + host.lag;
		break;
	case PILOT_READ_PARTY:
		answer->party = &host.company;
		break;
	case PILOT_READ_LOG:
		read_log(&call->log, host.company.party);
		if (host.hides_log)
			call->log.flights_count = 0;
		answer->log = &call->log;
		break;
	case PILOT_READ_HISTORY:
		read_history(&call->history, action);
		if (host.lies > 0) {
			host.lies--;
			call->history.gaps[call->history.gaps_count++] =
				(struct perch_gap){.until = began + now + HOUR,
					.is_restore = true};
		}
		if (host.silent != NULL &&
			history_same_id(&host.silent->id, &action->id))
			answer->reason = "busy";
		answer->history = &call->history;
		break;
	case PILOT_READ_TIMETABLE:
		read_timetable(&call->timetable, action->port);
		answer->timetable = &call->timetable;
		break;
	case PILOT_READ_PORTS:
		answer->ports = read_ports(action->number);
		break;
	case PILOT_PROVE_PORT:
		answer->record = prove_port(action->port);
		break;
	case PILOT_READ_QUOTE:
		answer->quote = &quote;
		break;
	case PILOT_READ_PROOF:
		read_proof(&call->proof, action->number);
		answer->clearance = &call->proof;
		break;
	case PILOT_READ_PLACES:
		answer->places = read_places();
		answer->number = host.falsify != NULL ? 2 : 1;
		break;
	case PILOT_READ_REASON:
		break;
	default:
		serve_tx(call);
	}
	answer->outcome =
		answer->reason == NULL ? PILOT_GRANTED : PILOT_REFUSED;
	call->state = FAKE_BACK;
}

/* ---- time ---- */

static inline void show(const struct pilot_text *text)
{
	size_t used = strlen(host.terminal),
	       left = sizeof(host.terminal) - used;

	if (text->station[0] != '\0')
		memcpy(host.screen, text->station, sizeof(host.screen));
	assert_true((size_t)snprintf(host.terminal + used, left, "%s\n",
			    text->terminal) < left);
}

static inline void step(struct pilot_event event)
{
	static struct pilot_actions actions;

	event.now = began + now;
	pilot_step(host.pilot, &actions, &event);
	for (size_t i = 0; i < actions.count; i++) {
		const struct pilot_action *action = &actions.all[i];

		if (action->ticket != 0) {
			begin_call(action);
		} else if (action->kind == PILOT_SWITCH_EVALUATOR) {
			host.switches++;
		} else if (action->kind == PILOT_PERMIT) {
			host.permits = action->permits;
		} else if (action->kind == PILOT_SHOW_TEXT) {
			show(&action->text);
		} else if (action->kind == PILOT_SHOW_STATE) {
			host.states_shown[action->end]++;
		} else if (action->kind == PILOT_SHOW_PLACES) {
			host.lists_shown++;
		} else if (action->kind == PILOT_SHOW_STOP) {
			host.stops_shown++;
		} else if (action->kind == PILOT_END) {
			host.ending = action->ending;
			host.ended_at = now;
		}
	}
}

/* Return true if an answer was due. */
static inline bool answer_calls(void)
{
	bool has_answered = false;

	for (struct fake_call *call = open_calls; call < open_calls + OPEN_MAX;
		call++) {
		if (call->state == FAKE_THERE && now >= call->arrives)
			serve_call(call);
		if (call->state == FAKE_FREE ||
			(now < call->returns && now < call->expires))
			continue;

		if (now < call->returns)
			call->answer =
				(struct pilot_answer){call->action.ticket,
					.valid_until = call->tx.valid_until};
		step((struct pilot_event){
			PILOT_ANSWER, .answer = call->answer});
		call->state = FAKE_FREE;
		has_answered = true;
	}
	return has_answered;
}

/* Run all ticks before `end`. A pilot in a busy loop fails the test. */
static inline void run_to(time_ms end)
{
	settings.flight[LEG_TAKE_OFF] = take_off->id;
	settings.flight[LEG_LANDING] = landing->id;
	if (host.pilot == NULL)
		host.pilot = pilot_open(&settings);

	for (; now < end; now += PILOT_TICK_MS) {
		ledger.height += host.is_busy;
		step((struct pilot_event){PILOT_TICK, .aircraft = &aircraft});
		for (int rounds = 0; answer_calls(); rounds++)
			assert_true(rounds < 40);
	}
}

static inline void run_for(time_ms duration)
{
	run_to(now + duration);
}

/* Run up to the next call of a kind. */
static inline void run_to_call(const struct fake_link *link)
{
	time_ms end = now + 2 * MINUTE;

	for (size_t count = link->count; link->count == count; run_for(1))
		assert_true(now < end);
}

static inline size_t times_shown(const char *text)
{
	size_t count = 0;

	for (const char *at = host.terminal; (at = strstr(at, text)) != NULL;
		at++)
		count++;
	return count;
}

#define assert_screen(text)                                                    \
	assert_string_equal(                                                   \
		strstr(host.screen, text) ? text : host.screen, text)

static inline void delay_evaluator(time_ms delay)
{
	CALLS(READ_LOG).back_ms = CALLS(READ_HISTORY).back_ms = delay;
	CALLS(READ_TIMETABLE).back_ms = CALLS(READ_PARTY).back_ms = delay;
	CALLS(READ_QUOTE).back_ms = CALLS(DRY_RUN).back_ms = delay;
}

/* ---- the world ---- */

static inline void stop_pilot(void)
{
	pilot_close(&host.pilot);
	settings.began = began + now;
	for (size_t i = 0; i < OPEN_MAX; i++)
		open_calls[i].state = FAKE_FREE;
}

static inline void add_leg(size_t from, size_t to)
{
	aircraft.mission.legs[aircraft.mission.leg_count++] =
		(struct mission_leg){pads[from].position, pads[to].position,
			.flight_ms = FLIGHT_MS};
}

/* The aircraft stands at haneda, with a mission to kansai. */
static inline void set_up_unbooked(void)
{
	now = 0;
	stop_pilot();
	host = (struct fake_host){.company.has_party = true};
	ledger = (struct fake_ledger){.height = 1};
	settings = (struct pilot_settings){"JA01", .began = began,
		.timeout_ms = TIMEOUT_MS, .has_autopilot = true,
		.sites = {pads, PAD_COUNT, .fields = {field}, .field_count = 1},
		.bookings = &ledger.bookings, .window_ms = MINUTE,
		.has_max_price = true, .max_price = MAX_PRICE};
	aircraft = (struct aircraft_status){.is_connected = true,
		.landed = ON_GROUND,
		.position = pads[HANEDA].position,
		.home = pads[HANEDA].position,
		.mode = FLIGHT_MISSION,
		.remaining_ms = FLIGHT_MS,
		.mission = {MISSION_READY, .generation = 1}};
	add_leg(HANEDA, KANSAI);
}

/* Book a minute for the take-off, and the next nine for the landing. */
static inline void book(size_t from, size_t to, time_ms start)
{
	static struct perch_tx tx;
	time_ms middle = began + start + MINUTE;
	const struct perch_reserve halves[2] = {
		{.port = pads[from].port,
			.pad = "A",
			.start = middle - MINUTE,
			.end = middle},
		{.port = pads[to].port,
			.pad = "A",
			.start = middle,
			.end = middle + 9 * MINUTE},
	};

	tx.op_count = 0;
	assert_int_equal(perch_tx_pair(&tx, &halves[0], &halves[1]), PERCH_OK);
	begin_booking();
	execute(&tx);
}

static inline void set_up_at(time_ms start)
{
	set_up_unbooked();
	book(HANEDA, KANSAI, start);
}

static inline void set_up(void)
{
	set_up_at(0);
}

static inline void give_to_desk(void)
{
	ledger.bookings.ids[0].bytes[1] = 1;
}

static inline void clear(struct perch_reservation *r, time_ms duration)
{
	r->until = began + now + duration;
	change(r, PERCH_OP_CLEAR, PERCH_CLEARED);
}

static inline void lift_off(void)
{
	aircraft.is_armed = true;
	aircraft.landed = IN_AIR;
	aircraft.position = field;
}

/* The landing's history has no entry for this. */
static inline void report_take_off(void)
{
	change(take_off, PERCH_OP_DEPARTED, PERCH_RELEASED);
	landing->flags |= PERCH_AIRBORNE;
}

static inline void leave(void)
{
	run_to(LIFT_OFF);
	lift_off();
	report_take_off();
	run_for(1);
}

static inline void touch_down(struct position at)
{
	aircraft.is_armed = aircraft.is_near = false;
	aircraft.landed = ON_GROUND;
	aircraft.position = at;
}

static inline void report_landing(void)
{
	landing->flags = 0;
	change(landing, PERCH_OP_LANDED, PERCH_OCCUPIED);
}

/* A sensor reports something on the pad, under the landing's clearance. */
static inline void report_object(void)
{
	landing->flags = PERCH_UNIDENTIFIED;
	change(landing, PERCH_OP_LANDED, PERCH_OCCUPIED);
}

static inline void report_object_gone(void)
{
	change(landing, PERCH_OP_VACATED, PERCH_CONTINGENT);
}

/* Lock the pad for a reservation, as its clearance does. */
static inline void lock_for(const struct perch_reservation *r)
{
	ledger.lock = (struct perch_lock){1, 1, r->id, .movement = r->movement,
		.until = began + now + MINUTE};
	memcpy(ledger.lock.aircraft, r->aircraft, sizeof(r->aircraft));
}

/* A dispatcher of the same company moves the landing. */
static inline void send_to(size_t pad)
{
	memcpy(landing->port, pads[pad].port, sizeof(landing->port));
	change(landing, PERCH_OP_GO_AROUND, PERCH_CONFIRMED);
}

#endif
