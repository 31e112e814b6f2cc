/* perch/controller.h -- be a port's controller, and ask if a port is ready.
 *
 * A perch_controller runs the code of perch-controller: heartbeats, lease,
 * locks, reports and the interlock. It turns the port's proved state into
 * tasks. Your program measures the pads, answers the tasks, and lets an
 * aircraft move only while it has a PERCH_TASK_CLEARANCE:
 *
 *	perch_controller_open(&controller, &config, why);
 *	while (perch_controller_tasks(controller, &tasks, why) == PERCH_OK) {
 *		show_lights(&tasks);
 *		if (is_landing_request(&tasks.items[0]) && is_pad_empty())
 *			perch_controller_clear(controller, &tasks.items[0]);
 *	}
 *	show_stop();
 *	perch_controller_close(&controller);
 *
 * schemas/examples/controller.c is a whole program, and
 * run/docs/integrating/own-controller.md has the rules that it must keep.
 */
#ifndef PERCH_CLIENT_CONTROLLER_H
#define PERCH_CLIENT_CONTROLLER_H

#include <perch/client.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- tasks ---- */

enum perch_task_kind {
	PERCH_TASK_NONE,
	/* An aircraft asks for a clearance. Answer: clear or postpone. */
	PERCH_TASK_REQUEST,
	/* The aircraft may move while this task lasts. Answer: moved or revoke.
	 */
	PERCH_TASK_CLEARANCE,
	/* A clearance has ended, and locks its pad group until it is reported.
	 * Stop the aircraft, but never its motors in the air. Answer: moved,
	 * stayed or postpone. */
	PERCH_TASK_UNREPORTED,
	/* The ledger has something on a pad, or doubts that the pad is empty.
	 * Answer: vacated or postpone. */
	PERCH_TASK_OCCUPANT,
};

/* A task. Fields that its kind does not have are zero. Times are ms UTC. */
struct perch_task {
	enum perch_task_kind kind;    /* what the program must do */
	char pad[PERCH_NAME_MAX + 1]; /* the name of the pad */
	/* The id of the aircraft; empty for an unknown occupant. */
	char aircraft[PERCH_NAME_MAX + 1];
	struct perch_id reservation; /* all kinds but an occupant have one */
	bool is_landing;             /* false: a take-off */

	bool is_emergency; /* request: the pilot has declared an emergency */
	bool is_closed;    /* request: that pilot insists on a closed pad */
	bool is_renewal;   /* request: it extends an emergency's clearance */
	/* Request: its time. Start an aircraft only if it stood on the pad by
	 * then. */
	int64_t asked;

	/* Clearance, unreported: the first number of the pad's lock. */
	unsigned lock;
	/* Clearance: the last moment at which the movement may begin. */
	int64_t until;
};

enum { PERCH_TASKS_MAX = 128 }; /* less urgent tasks wait for room */
/* The present tasks, the most urgent first: unreported clearances and
 * emergencies; then clearances, landings, take-offs and occupants. */
struct perch_tasks {
	size_t count;                             /* length of `items` */
	struct perch_task items[PERCH_TASKS_MAX]; /* the tasks */
};

/* True if both are the same task. `asked` and `until` can change meanwhile. */
bool perch_task_equals(const struct perch_task *a, const struct perch_task *b);

/* ---- a controller ---- */

/* The settings for perch_controller_open. */
struct perch_controller_config {
	/* Path of a settings file of perch-controller, from which the next four
	 * are taken if they are NULL; or NULL. */
	const char *settings;
	const char *port;    /* the unique name of the port */
	const char *genesis; /* path of the genesis file */
	/* Path of the port's key, or of that of a device with the role wired.
	 * The file has no passphrase. */
	const char *key;
	/* KEY@tcp://HOST:PORT, or several with commas between them; NULL: those
	 * that the nodes name. */
	const char *evaluator;
};

/* A controller. It has a thread of its own, which blocks all signals, so no
 * answer waits for the network. Threads can share a controller. After fork(),
 * only the parent can use it. It writes no file. */
struct perch_controller;

/* Start a controller, and return at once. `why`: PERCH_WHY_MAX bytes that
 * explain an error. PERCH_ERR_IO: a file cannot be read. PERCH_ERR_CONFIG: a
 * setting or a file is wrong. */
enum perch_err perch_controller_open(struct perch_controller **out,
	const struct perch_controller_config *config, char *why);
/* Send the remaining answers for up to 5 s, and give the port up. The port is
 * then silent, and another controller can take over at once. Other threads may
 * still call the controller, and the log can still be read. */
void perch_controller_finish(struct perch_controller *controller);
/* Finish the controller, and free it. *controller becomes NULL. */
void perch_controller_close(struct perch_controller **controller);
/* Return the unique name of the port. */
const char *perch_controller_port(const struct perch_controller *controller);

/* Write the present tasks. Call this or perch_controller_next_task at least
 * once a second: after 10 s without a call, the port is silent. An error is
 * final, and all aircraft must then stop. `why` explains it. PERCH_ERR_IN_USE:
 * another controller serves the port. PERCH_ERR_NOT_FOUND: there is no such
 * port. PERCH_ERR_VERSION: the network's protocol is too old.
 * PERCH_ERR_UNREACHABLE: the controller is finished, or belongs to the parent
 * process. */
enum perch_err perch_controller_tasks(struct perch_controller *controller,
	struct perch_tasks *out, char *why);
/* Wait for a task, and write the most urgent one; PERCH_TASK_NONE if there is
 * none within timeout_ms (below 0: no limit). After perch_controller_clear,
 * wait for its outcome, so that no routine question hides the clearance. The
 * errors are those of perch_controller_tasks. */
enum perch_err perch_controller_next_task(struct perch_controller *controller,
	struct perch_task *out, int64_t timeout_ms, char *why);
/* State whether your sensors work. While they do not, the port is not ready. */
void perch_controller_set_working(
	struct perch_controller *controller, bool is_working);

enum { PERCH_LOG_LINE_SIZE = 640 }; /* size of a line's text, with its NUL */
/* A line of the controller's log: an outage, or a refusal by the ledger. */
struct perch_log_line {
	bool is_warning;                /* false: it only informs */
	char text[PERCH_LOG_LINE_SIZE]; /* an English text without a newline */
};

/* Take the oldest line of the log, which keeps the last 64. False: it is empty.
 */
bool perch_controller_log(
	struct perch_controller *controller, struct perch_log_line *out);

/* ---- answers ----
 * An answer states what you measure at that moment, and returns at once. An
 * answer to a task that is out of date has no effect, except that
 * perch_controller_moved reports any new movement. If the ledger refuses an
 * answer, its task returns later. */

/* State that the pad is empty for this landing, or that this aircraft is on it
 * for its take-off. This permits no movement: wait for the clearance. */
void perch_controller_clear(
	struct perch_controller *controller, const struct perch_task *request);
enum { PERCH_POSTPONE_MS = 20000 }; /* the usual delay of a task */
/* Leave a task other than a clearance out for delay_ms. */
void perch_controller_postpone(struct perch_controller *controller,
	const struct perch_task *task, int64_t delay_ms);
/* Withdraw a clearance. It becomes PERCH_TASK_UNREPORTED at once. */
void perch_controller_revoke(struct perch_controller *controller,
	const struct perch_task *clearance);
/* Report that the aircraft has landed or taken off at the time `at` (0: now).
 * The report outlasts an outage. For the clearance of a take-off, it also
 * states that the pad is empty now. is_identified: a person or a device has
 * recognised the aircraft that has landed. Otherwise it may be a passer-by, so
 * the task returns as unreported when the clearance has run out. */
void perch_controller_moved(struct perch_controller *controller,
	const struct perch_task *task, int64_t at, bool is_identified);
/* Report that the aircraft has not moved, and no longer will. If the ledger has
 * not withdrawn the clearance yet, the task returns after that. */
void perch_controller_stayed(struct perch_controller *controller,
	const struct perch_task *unreported);
/* Report that the pad is empty. Unless a person has looked, that only postpones
 * the task of an aircraft that the staff have reported. */
void perch_controller_vacated(struct perch_controller *controller,
	const struct perch_task *occupant, bool by_person);
/* Stop a pad, because a person has pressed its button. Its clearance ends at
 * once, also without the network, and only a manager's override ends the stop.
 * PERCH_ERR_NOT_FOUND: there is no such pad. PERCH_ERR_LENGTH: the reason has
 * more than 64 bytes. */
enum perch_err perch_controller_stop_pad(struct perch_controller *controller,
	const char *pad, const char *reason);

/* ---- readiness, and heartbeats without a perch_controller ----
 * No aircraft is cleared to take off towards a port that sends no heartbeats. A
 * controller may clear aircraft only while it has the port's lease, and may
 * clear a take-off only if the flight need not wait for its destination:
 *
 *	struct perch_tenure tenure = {.port = "haneda"};
 *
 *	perch_send_heartbeat(client, &tenure, PERCH_PORT_READY);
 *	if (perch_has_lease(&tenure) &&
 *		perch_read_destination(client, &id, height, &to) == PERCH_OK &&
 *		!to.must_wait)
 *		clear_take_off();
 *
 * These calls ask every voter, and wait for the answers: usually for one round
 * trip, and for about 5 s if no quorum answers. Like perch_wait, they drop
 * other events, and return PERCH_ERR_IN_USE if a request is open. So give them
 *a client of their own, which may have the same key. They return
 * PERCH_ERR_TIMEOUT if too few voters answer, or perch_wake_on ends the wait.
 * protocol.md, "For a port's controller", has a controller's other duties.
 */

/* Whether a port can land an aircraft now, or why it cannot. */
enum perch_port_state {
	PERCH_PORT_UNKNOWN,  /* it sends no heartbeats, or does not exist */
	PERCH_PORT_READY,    /* it can land an aircraft */
	PERCH_PORT_SILENT,   /* it has sent no heartbeat for 15 s */
	PERCH_PORT_LEDGER,   /* its controller cannot read the ledger */
	PERCH_PORT_CLOCK,    /* its controller's clock is wrong */
	PERCH_PORT_KEY,      /* it is suspended, or its key may not clear */
	PERCH_PORT_DISK,     /* its controller cannot write to its disk */
	PERCH_PORT_PADS,     /* none of its pads works */
	PERCH_PORT_WAITING,  /* its controller is not in service */
	PERCH_PORT_UNLISTED, /* it has not listed the flight's aircraft */
	PERCH_PORT_OTHER,    /* any other fault */
};

/* Return the word of a state, such as "silent". */
const char *perch_port_state_name(enum perch_port_state state);

/* One controller's claim to a port's lease. Set the first two fields, zero the
 * others, and use the same struct for all heartbeats. */
struct perch_tenure {
	const char *port; /* the unique name of the port */
	bool is_standby;  /* without the lease, count as the port's standby */
	/* Another controller has the lease. Send no more heartbeats, except as
	 * its standby: they would take over when it falls silent. */
	bool is_taken;
	/* Time since another controller last got the lease, one hour at most.
	 * Its orders may still be in force. */
	int64_t other_age_ms;
	struct perch_id id; /* for libperch: identifies this controller */
	uint64_t sequence;  /* for libperch: counts the heartbeats */
	int64_t until;      /* for libperch: the end of the lease */
};

/* Report the port's state, and ask for its lease. Call this every 5 s, and when
 * the state changes. The client needs the port's own key, or that of a device
 * with the role wired; any other key gets no lease. A restarted program waits
 * up to 15 s for the lease. PERCH_ERR_LENGTH or PERCH_ERR_ENCODING: the port's
 * name is invalid. PERCH_ERR_CONFIG: `state` is PERCH_PORT_UNKNOWN, or none. */
enum perch_err perch_send_heartbeat(struct perch *client,
	struct perch_tenure *tenure, enum perch_port_state state);
/* True if a quorum has granted the lease within the last 12 s. Check this
 * before each clearance and each order. */
bool perch_has_lease(const struct perch_tenure *tenure);

/* The state of a port, as more than max_faulty voters report it. */
struct perch_port_verdict {
	enum perch_port_state state; /* of the port, or of the destination */
	bool must_wait;   /* no take-off towards the port may be cleared */
	bool has_standby; /* a standby controller is waiting */
	bool has_second;  /* a second controller runs that is no standby */
};

/* Ask whether a port can land an aircraft now. PERCH_ERR_LENGTH or
 * PERCH_ERR_ENCODING: the name is invalid. */
enum perch_err perch_read_readiness(
	struct perch *client, const char *port, struct perch_port_verdict *out);
/* Ask the same about the destination of a live take-off or landing. `must_wait`
 * is also false if the flight's alternate is ready, or if the flight lands at
 * no port. `height`: a final block that has the reservation's last change.
 * PERCH_ERR_NOT_FOUND: the reservation is not live. */
enum perch_err perch_read_destination(struct perch *client,
	const struct perch_id *reservation, uint64_t height,
	struct perch_port_verdict *out);

#ifdef __cplusplus
}
#endif

#endif
