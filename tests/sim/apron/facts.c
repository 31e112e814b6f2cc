/* sim/apron/facts.c -- see facts.h. */
#include "facts.h"

#include "ledger.h"
#include "rules.h"
#include "staff.h"
#include "story.h"

/* ---- pilots ---- */

/* Only a pilot who has seen an abort or a go-around can lift it. */
static void on_request(struct apron *apron, const struct apron_fact *fact)
{
	const struct apron_letter *letter = fact->letter;
	struct apron_record *record = &letter->aircraft->record;
	struct op_request_clearance op;

	FACT_DECODE(op_request_clearance, &op, fact);
	bool is_to_land = op.movement == MOVEMENT_ARRIVAL;
	record->requests[record->request_count++ % APRON_REQUESTS_MAX] =
		(struct apron_request){
			ledger_read(apron, &op.reservation).nonce, apron->step,
			letter->made_at, state_time(apron->state), is_to_land,
			op.reservation};
	if (letter->made_at >= record->last_abort_at)
		record->aborted_at = 0;
	if (letter->made_at >= record->last_around_at)
		record->gone_around_at = 0;

	story_add(apron, fact->before.pad, letter->aircraft,
		"ledger: %s asks to %s (signed %.1f s ago)",
		letter->aircraft->name, is_to_land ? "land" : "take off",
		(double)(apron->now - letter->made_at) / SECOND_MS);
	apron_invite_trouble(apron, fact->before.pad, 3);
}

static void on_abort(struct apron *apron, const struct apron_fact *fact)
{
	struct apron_aircraft *aircraft = fact->letter->aircraft;
	struct apron_record *record = &aircraft->record;

	if (record->aborted_at == 0)
		record->aborted_at = apron->now;
	record->last_abort_at = apron->now;
	story_add(apron, fact->before.pad, aircraft,
		"ledger: the pilot of %s has aborted the take-off",
		aircraft->name);
}

static void on_emergency(struct apron *apron, const struct apron_fact *fact)
{
	struct apron_aircraft *aircraft = fact->letter->aircraft;
	struct op_declare_emergency op;
	struct detail_granted slot;

	FACT_DECODE(op_declare_emergency, &op, fact);
	enum err err = detail_granted_decode(&slot, fact->receipt->details);
	CHECK(err == ERR_OK);
	struct apron_pad *named = apron_pad_named(apron, op.port, op.pad);
	if (named != NULL && op.insists != 0)
		named->named_step[aircraft->index] = apron->step;
	aircraft->record.has_emergency = aircraft->has_moved = true;
	aircraft->record.declared_at = apron->now;
	aircraft->record.declared_start = (time_ms)slot.start;
	aircraft->record.gone_around_at = 0;

	story_add(apron, apron_pad_named(apron, slot.port, slot.pad), aircraft,
		"ledger: %s has an emergency here, %s", aircraft->name,
		named != NULL ? "for which its pilot has named a pad"
			      : "without naming a pad");
}

/* Rule 8. */
static void check_crossing(struct apron *apron, const struct apron_fact *fact)
{
	const struct apron_booking *before = &fact->before;
	const struct apron_record *record = &before->aircraft->record;

	if ((before->flags & RECORD_EMERGENCY) != 0 &&
		before->start == record->declared_start &&
		fact->letter->made_at < record->declared_at)
		story_fail(apron, 8, before->pad, before->aircraft,
			"a go-around has ended a later emergency of %s",
			before->aircraft->name);
}

static void on_go_around(struct apron *apron, const struct apron_fact *fact)
{
	struct apron_aircraft *aircraft = fact->before.aircraft;
	struct apron_booking after = ledger_read(apron, &fact->before.id);
	bool is_own = fact->letter->by == BY_PILOT;

	if (aircraft->record.gone_around_at == 0)
		aircraft->record.gone_around_at = apron->now;
	aircraft->record.last_around_at = apron->now;
	aircraft->record.sent_around = fact->before.id;
	aircraft->has_moved |= is_own;

	story_add(apron, fact->before.pad, aircraft,
		"ledger: %s sends %s around, to %s %s in %.0f s",
		is_own ? "its operator" : "the port", aircraft->name,
		after.pad->port->name, apron_pad_name(after.pad),
		(double)(latest(after.start, apron->now) - apron->now) /
			SECOND_MS);
	check_crossing(apron, fact);
}

static void on_ended(struct apron *apron, const struct apron_fact *fact)
{
	struct apron_aircraft *aircraft = fact->before.aircraft;

	story_add(apron, fact->before.pad, aircraft,
		"ledger: people have ended a reservation of %s (`%s`)",
		aircraft->name, op_find(fact->op->kind)->name);
}

/* ---- staff, beside staff.c, and the authority ---- */

static void on_unusable(struct apron *apron, const struct apron_fact *fact)
{
	struct op_report_unusable op;

	FACT_DECODE(op_report_unusable, &op, fact);
	struct apron_pad *pad = apron_pad_named(apron, op.port, op.pad);
	bool is_own = fact->letter->by == BY_CONTROLLER;

	story_add(apron, pad, NULL, "ledger: %s the pad as %s%.*s",
		is_own ? "the controller reports" : "the staff report",
		op.reason.size == 0 ? "usable" : "unusable: ",
		(int)op.reason.size, (const char *)op.reason.data);
	pad->reported_at = apron->now;
	if (is_own)
		rules_on_unusable(apron, pad, op.reason.size > 0);
	else
		pad->troubled_at = pad->faulty_at = pad->fit_at = apron->now;
}

static void on_revoked(struct apron *apron, const struct apron_fact *fact)
{
	bool is_own = fact->letter->by == BY_CONTROLLER;

	story_add(apron, fact->before.pad, fact->before.aircraft,
		"ledger: %s revoked the %s of %s",
		is_own ? "the controller has" : "the staff have",
		fact->before.state == RESERVATION_CLEARED ? "clearance"
							  : "window",
		fact->before.aircraft->name);
	if (is_own)
		rules_on_withdrawal(apron, &fact->before);
	else /* any order there may end as a precaution */
		fact->before.pad->troubled_at = apron->now;
}

static void on_emergency_ended(
	struct apron *apron, const struct apron_fact *fact)
{
	bool is_own = fact->letter->by == BY_CONTROLLER;

	story_add(apron, fact->before.pad, fact->before.aircraft,
		"ledger: %s ended the emergency of %s",
		is_own ? "the controller has" : "the staff have",
		fact->before.aircraft->name);
	if (is_own)
		rules_on_emergency_ended(apron, &fact->before);
}

static void on_status(struct apron *apron, const struct apron_fact *fact)
{
	struct op_set_party op;

	FACT_DECODE(op_set_party, &op, fact);
	for (size_t i = 0; i < APRON_PORTS; i++) {
		struct apron_port *port = &apron->ports[i];

		if (!key_equal(&port->key, &op.party))
			continue;
		port->is_suspended = op.up == 0;
		port->suspended_until =
			latest(port->suspended_until, apron->staff_at);
		story_add_port(apron, port, "ledger: the port is %s",
			op.up == 0 ? "suspended" : "readmitted");
	}
}

/* The company's pilots sign with devices, which stay valid. The simulator has
 * one key for each company, so their letters on the way get the new one. */
static void on_new_key(struct apron *apron, const struct apron_fact *fact)
{
	struct op_replace_key op;

	FACT_DECODE(op_replace_key, &op, fact);
	for (size_t i = 0; i < apron->letter_count; i++) {
		if (key_equal(&apron->letters[i].tx.wallet, &op.party))
			apron->letters[i].tx.wallet = op.by;
	}
	for (size_t i = 0; i < APRON_AIRCRAFT; i++) {
		struct apron_aircraft *aircraft = &apron->aircraft[i];

		if (!key_equal(&aircraft->company, &op.party))
			continue;
		aircraft->company = op.by;
		story_add(apron, NULL, aircraft,
			"ledger: the company of %s has a new key",
			aircraft->name);
	}
}

static void on_vacated(struct apron *apron, const struct apron_fact *fact)
{
	struct op_vacated op;

	FACT_DECODE(op_vacated, &op, fact);
	struct apron_pad *pad = apron_pad_named(apron, op.port, op.pad);
	bool is_own = fact->letter->by == BY_CONTROLLER;

	story_add(apron, pad, NULL, "ledger: %s the pad as empty",
		is_own ? "the controller reports" : "the staff report");
	if (is_own)
		rules_on_presence(apron, pad, NULL, (time_ms)op.time);
	else
		pad->denied_at = pad->troubled_at = pad->overruled_at =
			apron->now;
}

static void on_rule(struct apron *apron, const struct apron_fact *fact)
{
	struct op_set_port_rule op;

	FACT_DECODE(op_set_port_rule, &op, fact);
	struct apron_port *port = apron_port_named(apron, op.port);

	port->ruled_at = apron->now;
	story_add_port(apron, port, "ledger: the port has a rule about storms");
}

/* ---- controllers ---- */

static void on_cleared(struct apron *apron, const struct apron_fact *fact)
{
	struct apron_aircraft *aircraft = fact->before.aircraft;
	struct apron_record *record = &aircraft->record;
	struct op_clear op;

	FACT_DECODE(op_clear, &op, fact);
	story_add(apron, fact->before.pad, aircraft,
		"ledger: %s is cleared to %s for %.0f s", aircraft->name,
		op.movement == MOVEMENT_ARRIVAL ? "land" : "take off",
		(double)((time_ms)op.until - apron->now) / SECOND_MS);
	rules_on_locked(apron, &fact->before);
	fact->before.pad->lock.is_made_up =
		aircraft->is_phantom &&
		(fact->before.flags & RECORD_EMERGENCY) != 0;
	rules_on_cleared(apron, &fact->before, &op);
	if (op.movement == MOVEMENT_ARRIVAL)
		return;

	record->answered = (struct apron_request){0};
	record->answered_time = state_time(apron->state);
	for (size_t i = 0; i < APRON_REQUESTS_MAX; i++) {
		if (record->requests[i].nonce == op.nonce &&
			id_equal(&record->requests[i].reservation,
				&op.reservation) &&
			record->requests[i].step > record->answered.step)
			record->answered = record->requests[i];
	}
	rules_on_take_off_cleared(apron, &fact->before);
}

static struct detail_fact detail_of(const struct apron_fact *fact)
{
	struct detail_fact detail;
	enum err err = detail_fact_decode(&detail, fact->receipt->details);

	CHECK(err == ERR_OK);
	return detail;
}

static void on_movement(struct apron *apron, const struct apron_fact *fact,
	struct apron_report *report)
{
	struct detail_fact detail = detail_of(fact);
	struct apron_pad *pad = apron_pad_named(apron, detail.port, detail.pad);
	struct apron_aircraft *aircraft =
		apron_aircraft_named(apron, detail.aircraft);
	bool is_own = fact->letter->by == BY_CONTROLLER;

	story_add(apron, pad, aircraft, "ledger: %s that %s has %s%s%s",
		is_own ? "the controller reports" : "the staff falsely report",
		aircraft != NULL ? aircraft->name : "something",
		op_find(fact->op->kind)->name,
		report->is_identified ? "" : ", unidentified",
		detail.incursion ? ", an incursion" : "");
	pad->reported_at = apron->now;
	report->made_at = fact->letter->made_at;
	report->is_incursion = detail.incursion != 0;
	report->ends_flight = detail.state != RESERVATION_NONE;
	if (is_own) {
		rules_on_report(apron, pad, aircraft, report);
	} else {
		CHECK(aircraft != NULL); /* the staff name a lock */
		aircraft->record.is_belied = true;
		pad->troubled_at = apron->now;
	}
}

static void on_landed(struct apron *apron, const struct apron_fact *fact)
{
	struct op_landed op;

	FACT_DECODE(op_landed, &op, fact);
	on_movement(apron, fact,
		&(struct apron_report){true, (time_ms)op.time,
			.is_identified = op.identified != 0});
}

static void on_departed(struct apron *apron, const struct apron_fact *fact)
{
	struct op_departed op;

	FACT_DECODE(op_departed, &op, fact);
	on_movement(apron, fact,
		&(struct apron_report){
			false, (time_ms)op.time, .is_identified = true});
}

static void on_stayed(struct apron *apron, const struct apron_fact *fact)
{
	struct op_stayed op;

	FACT_DECODE(op_stayed, &op, fact);
	struct apron_pad *pad = apron_pad_named(apron, op.port, op.pad);
	struct apron_aircraft *aircraft =
		apron_aircraft_named(apron, op.aircraft);

	story_add(apron, pad, aircraft,
		"ledger: the controller reports that %s has stayed",
		aircraft != NULL ? aircraft->name : "something");
	if (aircraft == NULL)
		return;
	rules_on_presence(apron, pad, aircraft, (time_ms)op.time);
	if (view_equal(op.reservation,
		    view_of(&aircraft->flight.take_off, sizeof(struct id))))
		aircraft->troubled_at = apron->now;
}

static void on_unused(struct apron *apron, const struct apron_fact *fact)
{
	struct op_unused op;

	FACT_DECODE(op_unused, &op, fact);
	struct apron_pad *pad = apron_pad_named(apron, op.port, op.pad);
	struct apron_aircraft *aircraft =
		apron_aircraft_named(apron, op.aircraft);
	bool is_own = fact->letter->by == BY_CONTROLLER;

	story_add(apron, pad, pad->lock.aircraft,
		"ledger: %s the lock as unused%s%s",
		is_own ? "the controller reports" : "the staff report",
		aircraft != NULL ? ", and on the pad is " : "",
		aircraft != NULL ? aircraft->name : "");
	pad->reported_at = apron->now;
	if (aircraft != NULL)
		aircraft->troubled_at = apron->now;
	if (!is_own) {
		pad->unlocked_at = apron->now;
		return;
	}

	rules_on_unused(apron, pad);
	if (aircraft != NULL && !pad->lock.is_arrival)
		rules_on_presence(apron, pad, aircraft, (time_ms)op.time);
}

static void on_refused(struct apron *apron, const struct apron_fact *fact)
{
	enum refusal code = (enum refusal)fact->receipt->code;
	const struct apron_letter *letter = fact->letter;
	struct apron_aircraft *aircraft = letter->aircraft != NULL
						  ? letter->aircraft
						  : fact->before.aircraft;

	story_trace(apron, fact->before.pad ? fact->before.pad->port : NULL,
		"ledger refuses `%s` %s: %s", op_find(fact->op->kind)->name,
		aircraft != NULL ? aircraft->name : "", refusal_name(code));
	if (fact->op->kind == OP_DECLARE_EMERGENCY)
		rules_on_refused_emergency(apron, letter, code);
	if (fact->op->kind == OP_LEAVE_EARLY && code == REFUSAL_TOO_EARLY)
		rules_on_refused_leave(apron, &fact->before);
	if (aircraft != NULL && fact->op->kind == OP_CLEAR &&
		code == REFUSAL_DESTINATION)
		aircraft->record.excused_at = apron->now;
	if (letter->by == BY_CONTROLLER)
		rules_on_refusal(apron, &fact->before, fact->op->kind, code);
}

void facts_on_op(struct apron *apron, const struct apron_fact *fact)
{
	static const struct {
		enum op_number kind;
		void (*note)(struct apron *, const struct apron_fact *);
	} notes[] = {
		{OP_REQUEST_CLEARANCE, on_request},
		{OP_CLEAR, on_cleared},
		{OP_DEPARTED, on_departed},
		{OP_LANDED, on_landed},
		{OP_UNUSED, on_unused},
		{OP_STAYED, on_stayed},
		{OP_END_EMERGENCY, on_emergency_ended},
		{OP_ABORT_TAKE_OFF, on_abort},
		{OP_DECLARE_EMERGENCY, on_emergency},
		{OP_GO_AROUND, on_go_around},
		{OP_CANCEL, on_ended},
		{OP_END_FLIGHT, on_ended},
		{OP_TERMINATE, on_ended},
		{OP_SET_PARTY, on_status},
		{OP_REPLACE_KEY, on_new_key},
		{OP_REPORT_UNUSABLE, on_unusable},
		{OP_REVOKE, on_revoked},
		{OP_VACATED, on_vacated},
		{OP_SET_PORT_RULE, on_rule},
	};

	apron->step++;
	staff_on_op(apron, fact);
	if (fact->receipt->code != REFUSAL_GRANTED) {
		on_refused(apron, fact);
		return;
	}

	if (fact->letter->by != BY_CONTROLLER && fact->before.pad != NULL &&
		fact->op->kind != OP_REQUEST_CLEARANCE)
		fact->before.aircraft->overruled_at =
			fact->before.aircraft->troubled_at = apron->now;
	for (size_t i = 0; i < sizeof(notes) / sizeof(notes[0]); i++) {
		if (notes[i].kind == fact->op->kind) {
			notes[i].note(apron, fact);
			return;
		}
	}
	story_trace(apron, NULL, "ledger grants `%s` %s",
		op_find(fact->op->kind)->name,
		fact->letter->aircraft ? fact->letter->aircraft->name : "");
}

/* ---- the state after a block ---- */

static void read_lock(struct apron *apron, struct apron_pad *pad,
	const struct record_pad *record)
{
	const struct record_lock *in = record->lock;
	struct apron_lock before = pad->lock;

	if (record->lock_count == 0) {
		pad->lock = (struct apron_lock){0};
		return;
	}

	pad->lock = (struct apron_lock){
		apron_aircraft_named(apron, in->aircraft), in->reservation,
		in->number, in->movement == MOVEMENT_ARRIVAL, in->unseen != 0,
		(time_ms)in->until, (time_ms)in->withdrawn, before.is_made_up};
	if (before.number != pad->lock.number ||
		before.withdrawn != pad->lock.withdrawn)
		rules_on_lock(apron, pad);
}

static void read_pad(struct apron *apron, struct apron_pad *pad,
	const struct record_pad *record)
{
	char group = (char)record->group.data[0];

	if (pad->index == pad->port->pad_count) {
		pad->port->pad_count++;
		pad->troubled_at = pad->free_at = pad->fit_at = apron->now;
		pad->known_at = rules_healthy_since(apron, pad->port);
		pad->known_at =
			latest(pad->known_at, apron->now + STATION_SETTLE_MS);
		story_add(
			apron, pad, NULL, "ledger: the port has this new pad");
	} else if (pad->group != group) {
		pad->port->regrouped_at = apron->now;
		for (size_t i = 0; i < pad->port->pad_count; i++)
			pad->port->pads[i].troubled_at = apron->now;
		story_add(apron, pad, NULL,
			"ledger: the pad is in group %c now", group);
	}
	pad->group = group;
	read_lock(apron, pad, record);
	pad->is_blocked = record->blocked != 0;
	pad->misreported_at = record->standing->by_person
				      ? (time_ms)record->standing->time
				      : 0;
	pad->unusable_until = (time_ms)record->unusable_until;
	pad->is_shown_stopped = record->stops_count > 0;

	/* A closure that has an end stays in the record after that. */
	pad->is_shown_closed = false;
	for (size_t i = 0; i < record->closures_count; i++)
		pad->is_shown_closed |= (time_ms)record->closures[i].until >
					apron->now + 60 * MINUTE_MS;
}

static bool lands_elsewhere(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	for (size_t i = 0; i < apron->booking_count; i++) {
		const struct apron_booking *booking = &apron->bookings[i];

		if (booking->aircraft == aircraft && booking->pad != pad &&
			(booking->flags & RECORD_AIRBORNE) != 0)
			return true;
	}
	return false;
}

/* Only a lock in force permits a movement. */
static void read_basis(struct apron *apron, struct apron_pad *pad,
	const struct apron_aircraft *aircraft, bool is_arrival)
{
	struct apron_basis *basis = &pad->bases[aircraft->index][is_arrival];
	const struct apron_lock *lock = &pad->lock;

	if (lock->aircraft != aircraft || lock->is_arrival != is_arrival ||
		lock->withdrawn != 0) {
		if (basis->lost_at == 0)
			*basis = (struct apron_basis){.lost_at = apron->now,
				.has_moved_away =
					is_arrival &&
					lands_elsewhere(apron, pad, aircraft)};
	} else if (basis->cleared_until != lock->until) {
		*basis = (struct apron_basis){
			.cleared_at = apron->now, .cleared_until = lock->until};
	}
}

static void read_port(struct apron *apron, struct apron_port *port)
{
	struct record_port record;

	state_port_at(apron->state, port->number, &record);
	for (size_t i = 0; i < record.pads_count; i++) {
		struct apron_pad *pad = &port->pads[i];

		read_pad(apron, pad, &record.pads[i]);
		for (size_t k = 0; k < 2 * APRON_AIRCRAFT; k++)
			read_basis(apron, pad, &apron->aircraft[k / 2],
				k % 2 != 0);
	}
}

void facts_on_block(struct apron *apron, uint32_t ports)
{
	for (size_t i = 0; i < APRON_PORTS; i++) {
		if (ports >> apron->ports[i].number & 1)
			read_port(apron, &apron->ports[i]);
	}
	for (size_t i = 0; i < APRON_AIRCRAFT; i++)
		rules_check_move(apron, &apron->aircraft[i]);
}
