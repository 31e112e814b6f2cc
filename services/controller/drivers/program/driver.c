/* controller/drivers/program/driver.c -- `program`: pads that another program
 * measures and controls. It can be written in any language.
 *
 * The program reads commands from its standard input, and prints a line with
 * the state of a pad. run/docs/reference/pads/line-protocol.md lists
 * both. A state counts for FRESH_MS, and the driver asks for the next one in
 * time. So if the program hangs, ends or prints nonsense, its pads are unknown,
 * never empty.
 *
 * The port may get a pad that the program does not know. A question for it can
 * crash the program, so it waits until no order is open, and is not repeated
 * after CRASHES_MAX crashes.
 */
#include "controller/driver.h"

#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "service/child.h"
#include "port/core/interlock.h"
#include "pad_report.h"
#include "po/po.h"
#include "service/log.h"
#include "wire/wire.h"

enum {
	ASK_MS = 1000, /* time from a pad's last state to the next question */
	REPEAT_MS = 10000, /* time until an unanswered question is repeated */
	FRESH_MS = 3000,   /* how long a state counts */
	SILENT_MS = 30000, /* time after which a silent program is killed */
	RESTART_MS = 1000, /* delay before the program is started again */
	CRASH_MS = 10000,  /* the delay if it has run for less than this */
	SETTLE_MS = 2000,
	END_MS = 2000, /* time for the program to end by itself */
	CRASHES_MAX = 2,
	LINE_BYTES = 256,
	OUTPUT_MAX = 1 << 16, /* maximum number of bytes read per poll */
};

struct program_pad {
	struct pad_state state;   /* the last known state; perhaps too old */
	time_ms ask_at;           /* when to ask for the next state */
	bool is_asked;            /* the last question is unanswered */
	bool has_answered;        /* the program has ever reported the pad */
	bool is_ignored;          /* a question for it had to be repeated */
	unsigned crashes;         /* how often a question has ended it before */
	struct movement prepared; /* the last movement that was prepared */
	struct movement order;    /* the last permission to move */
	enum { ORDER_NONE, ORDER_NEW, ORDER_SENT } step;
	bool is_prepared; /* no order has followed the last preparation */
	/* The device may have a permission, also from an earlier process of the
	 * program or of the controller. */
	bool may_obey;
	bool must_stop; /* `stop` is due, before any other command */
	/* The program has not reported the pad since it read the last `stop`.
	 * If it ends now, the next one gets that again. */
	bool is_stop_open;
	bool is_unread; /* the order or `stop` is possibly still in the pipe */
	/* The program must read the order and report the pad before this time,
	 * or it is killed: it could obey an old order. 0: it has done so. */
	time_ms react_by;
	/* Until then, a change that fits the order counts as a flight. */
	time_ms flight_until;
	time_ms known_at;   /* time of the last report that was not "unknown" */
	time_ms refused_at; /* time of the last refusal */
	time_ms pressed_at; /* time of the last press of the stop button */
	time_ms unclear_at; /* time of the last line that was not understood */
};

struct program {
	struct driver_setup setup;
	struct program_pad pads[PERCH_PADS_MAX];
	struct weather_reading weather[WEATHER_KINDS];
	struct child child;
	bool stops_itself; /* the pad program runs without the lease */
	time_ms now, started_at, start_at;
	time_ms reported_at; /* time of the last state of any pad */
	time_ms read_at;     /* when the output was last read completely */
	char line[LINE_BYTES];
	size_t used;
};

static const struct setting settings[] = {
	{"program", "COMMAND",
		"program: command that starts the program for the pads, like "
		"./pads.py or \"node pads.js /dev/ttyUSB0\""},
	{0},
};

static const char not_served[] =
	N_("add this pad to the pad program; restart the controller");

static const char *command_of(const struct program *p)
{
	return options_text(p->setup.options, "program");
}

/* Return the settings file that has the command, or NULL. */
static const char *file_of(const struct program *p)
{
	const struct options *options = p->setup.options;

	return options_was_given(options, "program") ? NULL : options->config;
}

/* ---- starting the program, again and again ---- */

/* Forget what the last process has reported and received. */
static void forget(struct program *p)
{
	for (size_t i = 0; i < p->setup.pad_count; i++) {
		struct program_pad *pad = &p->pads[i];

		pad->state.measured = pad->ask_at = pad->react_by = 0;
		pad->is_asked = false;
		pad->step = ORDER_NONE;
		pad->must_stop |= pad->is_stop_open;
		memset(&pad->prepared, 0, sizeof(pad->prepared));
	}
	p->reported_at = p->read_at = p->now;
	p->used = 0;
}

static int start(struct program *p)
{
	forget(p);
	p->started_at = p->now;
	return child_start(&p->child, command_of(p), file_of(p));
}

static void restart(struct program *p)
{
	int error = start(p);

	if (error == 0)
		return;
	p->start_at = p->now + CRASH_MS;
	log_error("program",
		"cannot start \"%s\": %s; the state of the pads is unknown",
		command_of(p), strerror(error));
}

/* Return true if the program may have ended because it does not know a pad. */
static bool blame_pad(struct program *p)
{
	for (size_t i = 1; i < p->setup.pad_count; i++) {
		struct program_pad *pad = &p->pads[i];

		if (p->pads[0].has_answered && pad->is_asked &&
			!pad->has_answered) {
			pad->crashes++;
			return true;
		}
	}
	return false;
}

static void on_end(struct program *p)
{
	int status = child_reap(&p->child);
	bool is_crash = !blame_pad(p) && p->now - p->started_at < CRASH_MS;
	time_ms delay = is_crash ? CRASH_MS : RESTART_MS;

	forget(p);
	p->start_at = p->now + delay;
	log_warn("program",
		"\"%s\" has ended (%s %d), so the state of the pads is "
		"unknown; restarting it in %d s",
		command_of(p), WIFSIGNALED(status) ? "signal" : "exit code",
		WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status),
		(int)(delay / 1000));
}

/* ---- reading what the program prints ---- */

/* Check whether the program has read all commands. A report alone does not show
 * that: one thread can print what a sensor measures while another one hangs. */
static void check_input(struct program *p)
{
	int unread;

	if (ioctl(p->child.input, FIONREAD, &unread) != 0 || unread > 0)
		return;
	for (size_t i = 0; i < p->setup.pad_count; i++)
		p->pads[i].is_unread = false;
}

/* True if the pad's new state is the result of the ordered flight. Nobody may
 * have watched the pad for a while, because the program or the controller was
 * down. Then the aircraft that was ordered to take off has left by air. But
 * another one than that ordered to land may have rolled onto the pad, and an
 * object without a name may be anything. */
static bool is_flight(const struct program *p, const struct program_pad *pad,
	const struct pad_report *report)
{
	const struct movement *order = &pad->order;

	if (order->is_arrival != (report->is == PAD_OCCUPIED))
		return false;
	if (!order->is_arrival)
		return pad->known_at < pad->flight_until;
	if (report->aircraft[0] == '\0' && p->now - pad->known_at > FRESH_MS)
		return false;
	return p->now < pad->flight_until &&
	       (pad->known_at != 0 ||
		       strcmp(report->aircraft, order->aircraft) == 0);
}

static void on_report(struct program *p, const struct pad_report *report)
{
	struct program_pad *pad = &p->pads[report->pad];
	struct pad_state *state = &pad->state;
	/* An aircraft that gets its name later is the same aircraft. */
	bool is_new = state->is != report->is ||
		      (state->aircraft[0] != '\0' &&
			      strcmp(state->aircraft, report->aircraft) != 0);
	bool fits_order = is_flight(p, pad, report);

	p->reported_at = p->now;
	pad->ask_at = p->now + ASK_MS;
	pad->is_asked = false;
	pad->has_answered = true;
	if (pad->is_unread)
		check_input(p); /* the order may have been read just now */
	if (!pad->is_unread) {
		pad->react_by = 0;
		pad->is_stop_open = false;
	}
	state->measured = 0;
	if (report->is == PAD_UNKNOWN)
		return;
	state->measured = pad->known_at = p->read_at;
	state->is = report->is;
	memcpy(state->aircraft, report->aircraft, sizeof(state->aircraft));
	state->is_unidentified =
		report->is == PAD_OCCUPIED && report->aircraft[0] == '\0';
	if (is_new) {
		state->by_air = fits_order;
		driver_set_moved(state, p->read_at);
	}
	/* The sensor may flicker once more before the new state counts. */
	if (is_new && fits_order)
		pad->flight_until = p->now + SETTLE_MS;
	if (report->by_air)
		state->by_air = true;
}

static void on_weather(struct program *p, const struct pad_report *report)
{
	for (size_t i = 0; i < WEATHER_KINDS; i++) {
		if ((report->has_weather >> i & 1) != 0)
			p->weather[i] = (struct weather_reading){
				report->weather[i], p->read_at};
	}
}

static void on_refusal(struct program *p, size_t index, struct view reason)
{
	struct program_pad *pad = &p->pads[index];

	driver_copy_reason(pad->state.refusal, reason);
	pad->refused_at = p->now;
}

/* A line that is not understood may be a warning. So the values before it count
 * no more, and a pad's next state does not at once. */
static void on_wrong_line(struct program *p, struct view line, const char *why)
{
	char text[LINE_BYTES + 1] = "", reason[2 * LINE_BYTES];
	struct pad_report report;

	memcpy(text, line.data, line.size);
	text_make_plain(text);
	log_warn("program", "cannot parse the pad program's line \"%s\": %s",
		text, why);

	if (!pad_report_unknown(&report, &p->setup, line))
		return;
	if (report.has_weather != 0) {
		on_weather(p, &report);
		return;
	}

	snprintf(reason, sizeof(reason), "%s: %s",
		po_text(p->setup.japanese, "unreadable line"), text);
	on_refusal(p, report.pad, view_text(reason));
	p->pads[report.pad].unclear_at = p->now;
	p->pads[report.pad].state.measured = 0;
}

/* Without the lease, the core sends no abort. But the device may still have a
 * permission of an earlier process. */
static void on_press(struct program *p, struct program_pad *pad)
{
	pad->must_stop |=
		p->stops_itself && !driver_shows_press(pad->pressed_at, p->now);
	pad->pressed_at = p->now;
}

static void on_line(struct program *p, struct view line)
{
	struct pad_report report;
	const char *why = pad_report_read(&report, &p->setup, line);
	size_t pressed = pad_report_press(&p->setup, line);

	if (pressed < PERCH_PADS_MAX)
		on_press(p, &p->pads[pressed]);
	if (why != NULL)
		on_wrong_line(p, line, why);
	else if (report.refusal[0] != '\0')
		on_refusal(p, report.pad, view_text(report.refusal));
	else if (report.has_weather != 0)
		on_weather(p, &report);
	else if (!report.is_stop)
		on_report(p, &report);
}

static void read_lines(struct program *p)
{
	char *end;

	while ((end = memchr(p->line, '\n', p->used)) != NULL) {
		size_t size = (size_t)(end - p->line);

		on_line(p, view_of(p->line, size));
		p->used -= size + 1;
		memmove(p->line, end + 1, p->used);
	}
	if (p->used < sizeof(p->line))
		return;
	/* The line is too long. Begin its rest with a byte that no valid line
	 * has. */
	on_line(p, view_of(p->line, p->used));
	p->line[0] = '\0';
	p->used = 1;
}

/* Read what the program has printed since the last poll. A line may have waited
 * since then, so it counts as measured at that time. If the program prints
 * faster than this reads, that time stays the same, and the pads become
 * unknown. */
static void read_output(struct program *p)
{
	size_t total = 0;
	ssize_t got;

	while (total < OUTPUT_MAX &&
		(got = read(p->child.output, p->line + p->used,
			 sizeof(p->line) - p->used)) > 0) {
		p->used += (size_t)got;
		total += (size_t)got;
		read_lines(p);
	}
	if (total < OUTPUT_MAX)
		p->read_at = p->now;
	else
		log_warn("program", "the pad program prints too much to be "
				    "read in time; print a state only when it "
				    "changes, and in response to \"measure\"");
}

/* ---- sending commands ---- */

static bool send_line(struct program *p, const char *command, size_t pad,
	const struct movement *movement)
{
	const char *name = p->setup.pads[pad];
	char line[LINE_BYTES];
	int size;

	if (movement == NULL)
		size = snprintf(line, sizeof(line), "%s %s\n", command, name);
	else
		size = snprintf(line, sizeof(line), "%s %s %s %lld\n", command,
			name, movement->aircraft,
			(long long)(movement->until - p->now) / 1000);
	/* A pipe takes all of such a short line, or nothing of it. */
	return write(p->child.input, line, (size_t)size) == size;
}

/* Send a `stop` that is due. Return false if it still is. */
static bool send_stop(struct program *p, size_t index)
{
	struct program_pad *pad = &p->pads[index];

	if (pad->must_stop && p->child.pid != 0 &&
		send_line(p, "stop", index, NULL)) {
		pad->must_stop = false;
		pad->is_stop_open = pad->is_unread = true;
	}
	return !pad->must_stop;
}

static void withdraw(struct program_pad *pad)
{
	pad->must_stop |= pad->may_obey;
	pad->may_obey = false;
	pad->step = ORDER_NONE;
}

/* Send the permission to move, and withdraw it when its time is over. An order
 * waits for the answer to the last question, so the next answer shows that the
 * program has read the order. */
static void send_order(struct program *p, size_t index)
{
	struct program_pad *pad = &p->pads[index];
	const struct movement *order = &pad->order;

	if (order->until - p->now < 1000)
		withdraw(pad);
	if (send_stop(p, index) && pad->step == ORDER_NEW && !pad->is_asked &&
		send_line(p, order->is_arrival ? "land" : "depart", index,
			order)) {
		pad->step = ORDER_SENT;
		pad->may_obey = true;
		pad->is_prepared = false;
		pad->ask_at = p->now;
		pad->is_unread = true;
		if (pad->react_by == 0)
			pad->react_by = order->until;
		pad->flight_until = order->until + INTERLOCK_SETTLE_MS;
	}
}

static bool may_ask(const struct program *p, const struct program_pad *pad)
{
	if (pad->has_answered)
		return true;

	for (size_t i = 0; i < p->setup.pad_count; i++) {
		if (p->pads[i].step != ORDER_NONE)
			return false;
	}
	return pad->crashes < CRASHES_MAX;
}

static void ask(struct program *p, size_t index)
{
	struct program_pad *pad = &p->pads[index];

	if (p->now < pad->ask_at || !may_ask(p, pad) ||
		!send_line(p, "measure", index, NULL))
		return;
	pad->is_ignored = pad->is_asked && p->pads[0].has_answered;
	if (pad->is_asked)
		log_warn("program",
			"no answer to \"measure %s\" for %d s, so the pad's "
			"state is unknown; the pad program must print a line "
			"like \"%s empty\", and flush its output",
			p->setup.pads[index], REPEAT_MS / 1000,
			p->setup.pads[index]);
	pad->is_asked = true;
	pad->ask_at = p->now + REPEAT_MS;
}

/* Kill a program that hangs. */
static void check_silence(struct program *p)
{
	bool is_late = false;

	for (size_t i = 0; i < p->setup.pad_count; i++)
		is_late = is_late || (p->pads[i].react_by != 0 &&
					     p->now >= p->pads[i].react_by);
	if (!is_late && p->now - p->reported_at < SILENT_MS)
		return;
	log_warn("program", "\"%s\" is killed: %s", command_of(p),
		is_late ? "it has not responded since its last order, and "
			  "might carry out that order too late"
			: "it has not reported any pad for 30 s");
	child_kill(&p->child);
	forget(p);
}

/* ---- functions of the driver ---- */

static void program_open(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct program *p = self;
	const char *fault;
	char why[200];
	int error;

	p->setup = *setup;
	p->now = now;
	if (command_of(p) == NULL)
		options_refuse(setup->options, "program",
			"specify the program that operates the pads, like "
			"./pads.py");
	fault = child_windows_fault(command_of(p), file_of(p));
	if (fault != NULL) {
		snprintf(why, sizeof(why),
			"Linux cannot start it, because it %s; save it as "
			"UTF-8 with LF, or run: sed -i "
			"'1s/^\\xef\\xbb\\xbf//; s/\\r$//' FILE",
			fault);
		driver_refuse(setup, "program", command_of(p), why);
	}
	error = start(p);
	if (error == 0)
		return;
	snprintf(why, sizeof(why),
		"%s; give the path of a program, like ./pads.py, and make it "
		"executable (chmod +x)",
		strerror(error));
	driver_refuse(setup, "program", command_of(p), why);
}

/* A device obeys the computer that has connected last. So the pad program must
 * not start while another controller may be in service. */
static bool program_open_to_watch(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct program *p = self;

	if (setup->is_shared)
		return false;
	p->stops_itself = true;
	program_open(p, setup, now);
	return true;
}

/* Measure all pads again, because only a state that follows `resume` can count
 * as the result of an earlier order. */
static bool program_enter_service(void *self, const struct driver_setup *setup)
{
	struct program *p = self;

	if (setup->was_replaced)
		return false;
	for (size_t i = 0; i < p->setup.pad_count; i++) {
		struct program_pad *pad = &p->pads[i];

		if (strcmp(p->setup.pads[i], setup->pads[i]) != 0)
			return false;
		*pad = (struct program_pad){.pressed_at = pad->pressed_at};
	}
	p->setup = *setup;
	p->stops_itself = false;
	return true;
}

static void program_add_pads(
	void *self, const struct driver_setup *setup, time_ms now)
{
	(void)now;
	((struct program *)self)->setup = *setup;
}

static void program_end(void *self)
{
	struct program *p = self;

	if (p->child.pid != 0)
		child_end(&p->child, END_MS);
}

/* The machine's clock was set back. End all permissions, because they would
 * last too long, and measure all pads again. */
static void on_set_back(struct program *p)
{
	for (size_t i = 0; i < p->setup.pad_count; i++) {
		struct program_pad *pad = &p->pads[i];

		pad->order.until = p->now;
		pad->state.measured = pad->ask_at = pad->refused_at = 0;
		pad->unclear_at = 0;
		if (pad->react_by != 0)
			pad->react_by = p->now + FRESH_MS;
	}
	p->start_at = p->now;
}

static void program_poll(void *self, time_ms now)
{
	struct program *p = self;
	time_ms last = p->now;

	p->now = now;
	if (now < last)
		on_set_back(p);
	/* If this process was paused, perhaps the program was, too. And without
	 * a pad, the program gets no question. */
	if (now < last || now - last > FRESH_MS || p->setup.pad_count == 0)
		p->reported_at = now;
	if (p->child.pid == 0 && now >= p->start_at)
		restart(p);
	if (p->child.pid == 0)
		return;

	/* Ask before reading, or a program's last line could be lost. That may
	 * be a press of the stop button. */
	bool has_ended = child_has_ended(&p->child);
	check_input(p);
	read_output(p);
	for (size_t i = 0; i < p->setup.pad_count; i++) {
		send_order(p, i);
		ask(p, i);
	}
	check_silence(p);
	if (has_ended)
		on_end(p);
}

static void program_pad_state(
	const void *self, size_t pad, struct pad_state *out)
{
	const struct program *p = self;

	*out = p->pads[pad].state;
	memcpy(out->weather, p->weather, sizeof(out->weather));
	out->is_stop_pressed =
		driver_shows_press(p->pads[pad].pressed_at, p->now);
	if (p->now - out->measured > FRESH_MS ||
		p->now - p->pads[pad].unclear_at < DRIVER_REFUSAL_MS)
		out->is = PAD_UNKNOWN;
	if (p->now - p->pads[pad].refused_at >= DRIVER_REFUSAL_MS)
		out->refusal[0] = '\0';
	if (out->refusal[0] == '\0' && !p->pads[pad].has_answered &&
		(p->pads[pad].is_ignored ||
			p->pads[pad].crashes >= CRASHES_MAX))
		driver_copy_reason(out->refusal,
			view_text(po_text(p->setup.japanese, not_served)));
}

/* Return ERR_OK if the pad is known, and if the aircraft's name can be a word
 * of a command: on the ledger, a name may have spaces. */
static enum err check_reachable(
	const struct program *p, size_t pad, const char *aircraft)
{
	struct pad_state state;

	program_pad_state(p, pad, &state);
	if (state.is == PAD_UNKNOWN)
		return ERR_UNREACHABLE;
	return pad_report_is_word(view_text(aircraft)) ? ERR_OK : ERR_NOT_FOUND;
}

static enum err program_prepare(
	void *self, size_t pad, const struct movement *movement)
{
	struct program *p = self;
	struct movement *prepared = &p->pads[pad].prepared;
	enum err err = check_reachable(p, pad, movement->aircraft);
	if (err != ERR_OK || driver_same_movement(prepared, movement))
		return err;
	if (!send_stop(p, pad) ||
		!send_line(p, movement->is_arrival ? "expect" : "prepare", pad,
			movement))
		return ERR_UNREACHABLE;
	*prepared = *movement;
	p->pads[pad].is_prepared = true;
	return ERR_OK;
}

/* The next poll sends the order, unless it is aborted before. */
static enum err program_clear(
	void *self, size_t index, const struct movement *movement)
{
	struct program *p = self;
	struct program_pad *pad = &p->pads[index];
	enum err err = check_reachable(p, index, movement->aircraft);

	if (err != ERR_OK ||
		(pad->step != ORDER_NONE &&
			driver_same_movement(&pad->order, movement)))
		return err;
	if (!movement->is_arrival &&
		(pad->state.is != PAD_OCCUPIED ||
			strcmp(pad->state.aircraft, movement->aircraft) != 0))
		return ERR_NOT_FOUND;
	if (driver_is_in_the_way(&pad->state, movement))
		return ERR_BUSY;
	pad->order = *movement;
	pad->step = ORDER_NEW;
	return ERR_OK;
}

static void program_resume(
	void *self, size_t index, const struct movement *movement)
{
	struct program_pad *pad = &((struct program *)self)->pads[index];

	pad->order = *movement;
	pad->may_obey = true;
	pad->flight_until = movement->until + INTERLOCK_SETTLE_MS;
}

/* If the pipe is full, or the program is down, a later poll sends `stop`. */
static enum err program_abort(void *self, size_t index)
{
	struct program *p = self;
	struct program_pad *pad = &p->pads[index];
	struct pad_state state;

	pad->order.until = p->now;
	withdraw(pad);
	if (pad->is_prepared) {
		pad->must_stop = true;
		pad->is_prepared = false;
		pad->prepared = (struct movement){0};
	}
	(void)send_stop(p, index);

	program_pad_state(p, index, &state);
	return state.is == PAD_UNKNOWN ? ERR_UNREACHABLE : ERR_OK;
}

const struct driver driver_program = {
	.name = "program",
	.size = sizeof(struct program),
	.settings = settings,
	.settle_ms = SETTLE_MS,
	.open = program_open,
	.open_to_watch = program_open_to_watch,
	.enter_service = program_enter_service,
	.end = program_end,
	.add_pads = program_add_pads,
	.poll = program_poll,
	.pad_state = program_pad_state,
	.prepare = program_prepare,
	.clear_departure = program_clear,
	.clear_arrival = program_clear,
	.resume = program_resume,
	.abort = program_abort,
	.close = program_abort,
};
