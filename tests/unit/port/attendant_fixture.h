/* tests/unit/port/attendant_fixture.h -- a program that answers the tasks of
 * port/attendant, on the nodes of port_fixture.h. Pads A and B form one group,
 * and pad C another. A test plays the ledger: it changes `world`, and calls
 * commit. */
#ifndef PERCH_TESTS_UNIT_PORT_ATTENDANT_FIXTURE_H
#define PERCH_TESTS_UNIT_PORT_ATTENDANT_FIXTURE_H

#include "port_fixture.h"

#include <stdio.h>

#include "port/attendant/answers.h"
#include "port/attendant/tasks.h"

enum { A, B, C, SENT_MAX = 256 };

static struct attendant attendant;
static struct attending_program {
	bool is_hung; /* it does not read its tasks */
	enum readiness_state destination;
	struct perch_tasks tasks;
	size_t count, answered; /* of `sent` */
	struct core_tx sent[SENT_MAX];
} program;

static inline void attend(const struct port_event *given)
{
	struct port_event event = *given;

	if (event.type == PORT_PADS)
		event.type = PORT_TIME;
	attendant_update(&attendant, event.clocks);
	if (!program.is_hung)
		tasks_read(&attendant, &program.tasks);
	port_step(&port, &event, &actions);

	for (size_t i = 0; i < actions.count; i++)
		attendant_on_action(&attendant, &actions.items[i]);
	for (size_t i = 0; i < actions.core.count; i++) {
		const struct core_action *action = &actions.core.items[i];

		attendant_on_core_action(&attendant, action);
		if (action->type == ACTION_SUBMIT && program.count < SENT_MAX)
			program.sent[program.count++] = action->tx;
	}
}

/* Start a controller on what `world` has. */
static inline void start_attendant(void)
{
	static const char *const names[] = {"A", "B", "C"};

	world.record.pads_count = 3;
	for (size_t i = A; i <= C; i++) {
		struct perch_pad *pad = &world.record.pads[i];

		memcpy(pad->name, names[i], 2);
		memcpy(pad->group, names[i == C ? C : A], 2);
		pad->open = true;
	}
	program = (struct attending_program){.destination = READINESS_READY};
	attendant_start(&attendant, &port, &world.config, clocks());
	world.step = attend;
	start_with_feed();
}

/* Let the controller read the changes of `world`. */
static inline void commit(void)
{
	send_event((struct port_event){PORT_BLOCK, .block = add_blocks(1)});
	pass_time(SECOND / 2);
	assert_int_equal(port.core.read_height, world.head.height);
}

/* ---- the ledger ---- */

static inline struct perch_reservation *ask(
	const char *aircraft, size_t pad, enum perch_movement movement)
{
	struct perch_reservation *r = book(-SECOND);

	snprintf(r->aircraft, sizeof(r->aircraft), "%s", aircraft);
	r->pad[0] = (char)('A' + pad);
	r->movement = movement;
	r->end = true_time() + 10 * MINUTE;
	r->asked = true_time();
	r->nonce = 1;
	return r;
}

static inline struct perch_reservation *declare(
	const char *aircraft, size_t pad)
{
	struct perch_reservation *r = ask(aircraft, pad, PERCH_ARRIVAL);

	r->state = PERCH_CONTINGENT;
	r->flags = PERCH_AIRBORNE | PERCH_EMERGENCY | PERCH_SEEN;
	return r;
}

static inline struct perch_reservation *stand(const char *aircraft, size_t pad)
{
	struct perch_reservation *r = ask(aircraft, pad, PERCH_ARRIVAL);

	r->state = PERCH_OCCUPIED;
	r->asked = 0;
	return r;
}

static inline struct perch_pad *pad_of(const struct perch_reservation *r)
{
	return &world.record.pads[r->pad[0] - 'A'];
}

/* Set or renew the lock of a reservation's pad. */
static inline void grant(struct perch_reservation *r)
{
	struct perch_pad *pad = pad_of(r);
	unsigned number = ++pad->last_lock;

	r->state = PERCH_CLEARED;
	r->until = true_time() + ATTENDANT_CLEARANCE_MS;
	if ((r->flags & PERCH_EMERGENCY) == 0)
		r->asked = 0;
	pad->lock[0] = (struct perch_lock){.number = number,
		.first = pad->lock_count > 0 ? pad->lock->first : number,
		.reservation = r->id,
		.movement = r->movement,
		.from = true_time(),
		.until = r->until};
	memcpy(pad->lock->aircraft, r->aircraft, sizeof(r->aircraft));
	pad->lock_count = 1;
}

static inline void withdraw(struct perch_reservation *r)
{
	r->state = PERCH_CONFIRMED;
	pad_of(r)->lock->withdrawn = true_time();
}

/* Return the names of the transactions that have had no receipt yet. */
static inline const char *sent(void)
{
	static char text[200];
	size_t used = 0;

	pass_time(2 * STEP_MS);
	text[0] = '\0';
	for (size_t i = program.answered; i < program.count; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
			"%s%s", used > 0 ? " " : "",
			core_tx_name(program.sent[i].kind));
	return text;
}

static inline const struct core_tx *last_sent(void)
{
	return &program.sent[program.count - 1];
}

/* Put those transactions into a block with this result, and commit. */
static inline void conclude(enum refusal code)
{
	static struct perch_tx_status status;

	add_blocks(1);
	for (size_t end = program.count; program.answered < end;) {
		status = (struct perch_tx_status){
			.id = program.sent[program.answered++].id,
			.status = PERCH_FINAL,
			.has_receipt = true,
			.proved = true,
			.height = world.head.height,
			.op_count = 1,
			.ops = {{.code = code}}};
		send_event((struct port_event){
			PORT_TX_STATUS, .tx_status = &status});
	}
	commit();
}

/* ---- the program ---- */

/* Return the tasks as a text, such as "clearance X, request Z". */
static inline const char *tasks(void)
{
	static const char *const kinds[] = {
		"", "request", "clearance", "unreported", "occupant"};
	static char text[200];
	size_t used = 0;

	attendant_update(&attendant, clocks());
	tasks_read(&attendant, &program.tasks);
	text[0] = '\0';
	for (size_t i = 0; i < program.tasks.count; i++) {
		const struct perch_task *task = &program.tasks.items[i];

		used += (size_t)snprintf(text + used, sizeof(text) - used,
			"%s%s %s", used > 0 ? ", " : "", kinds[task->kind],
			task->aircraft);
	}
	return text;
}

#define assert_tasks(expected) assert_string_equal(tasks(), expected)
#define assert_sent(expected) assert_string_equal(sent(), expected)

static inline struct perch_task task_of(
	enum perch_task_kind kind, const char *aircraft)
{
	tasks();
	for (size_t i = 0; i < program.tasks.count; i++) {
		const struct perch_task *task = &program.tasks.items[i];

		if (task->kind == kind && strcmp(task->aircraft, aircraft) == 0)
			return *task;
	}
	fail_msg("no such task among: %s", tasks());
	return (struct perch_task){0};
}

/* Answer a request with `clear`, and let the voters answer about a destination.
 */
static inline void confirm(const struct perch_reservation *r)
{
	struct perch_task request = task_of(PERCH_TASK_REQUEST, r->aircraft);

	answer_clear(&attendant, &request);
	pass_time(STEP_MS);
	if (r->movement == PERCH_DEPARTURE)
		send_event((struct port_event){PORT_DESTINATION,
			.pad = (size_t)(r->pad[0] - 'A'),
			.verdict = {true, program.destination}});
}

/* Take a new request through to its clearance. */
static inline struct perch_task clear(struct perch_reservation *r)
{
	commit();
	confirm(r);
	assert_sent("clear");
	grant(r);
	conclude(REFUSAL_GRANTED);
	return task_of(PERCH_TASK_CLEARANCE, r->aircraft);
}

#endif
