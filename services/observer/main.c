/* observer/main.c -- perch-observer: show every node's chain and the pads'
 * timetable, and verify both.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "clock/clock.h"
#include "config/genesis.h"
#include "monitor/admission.h"
#include "observer.h"
#include "render.h"
#include "screen.h"
#include "service/options.h"
#include "service/output.h"
#include "service/process.h"
#include "service/progress_line.h"

enum { DRAW_MS = 200, LINES_MS = 1000, STATUS_MS = 1000, EXIT_SILENCE = 3 };

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file, which defines the network", NULL,
		true},
	{"key", "FILE",
		"key file; needed if the genesis admits only enrolled "
		"observers"},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"chains", NULL, "show only the chains, without the timetable"},
	{"status", NULL, "print the state of every node once, and exit"},
	{"may-stop", "NODE",
		"print whether the network can continue without this node, and "
		"exit with 0 if it can"},
	{"keep-disk", NULL,
		"with --may-stop: declare that you will keep the node's disk "
		"or a backup, so that the node may stop even while other nodes "
		"are still fetching old blocks"},
	{"follow", "TOPIC",
		"print only one kind of event, as JSON lines: block, tx, slot, "
		"chain or status"},
	{"from", "HEIGHT",
		"first block to print with --json or --follow (default: the "
		"next new block)"},
	{"json", NULL, "print all events as JSON lines"},
	{"directory", "DIR",
		"directory of a demo cluster, to display in the terminal view"},
	{"launcher", "COMMAND",
		"launcher of a demo cluster, to display in the terminal view",
		"perch-cluster"},
	{"hint", "COMMAND",
		"shell command that sets PERCH_CONFIG, to display in the "
		"terminal view"},
	{"page", "ADDRESS",
		"address of the network's web page, to display in the terminal "
		"view"},
	{"desk", "ADDRESS",
		"address of the booking desk, to display in the terminal view"},
	{"publisher", "ENDPOINT",
		"address where a node publishes events, to display in the "
		"terminal view"},
	{"seconds", "N", "stop after N seconds (default: run until stopped)"},
	{0},
};

static struct options options = {
	.program = "perch-observer",
	.doc = "Show the chain of every node and the timetable of the pads. "
	       "Raise an alarm if two nodes have different final blocks at "
	       "one height, or if a block is invalid.",
	.examples =
		"Examples:\n"
		"  perch-observer --genesis demo.zpl\n"
		"  perch-observer --genesis demo.zpl --chains\n"
		"  perch-observer --genesis demo.zpl --status --json\n"
		"  perch-observer --genesis demo.zpl --may-stop blue\n"
		"  perch-observer --genesis demo.zpl --follow block "
		"--from 1\n"
		"The passphrase of an encrypted key file is read from "
		"PERCH_PASSPHRASE.\n"
		"Press p to pause the view, and q or Ctrl-C to stop.\n"
		"Exit code: 0 all is well, 1 an alarm, 2 wrong usage, 3 no "
		"node answered. With\n--status, 1 also means that too few "
		"voters are up, that a node or the network\nmakes no progress, "
		"or that a clock is wrong. With --may-stop, 1 means no.\n",
	.settings = settings,
	.has_config = true,
	.reads_any_file = true,
};

static unsigned topic(const char *name)
{
	static const char *const names[] = {
		"block", "tx", "slot", "chain", "status"};
	for (unsigned i = 0; i < 5; i++) {
		if (strcmp(name, names[i]) == 0)
			return 1U << i;
	}
	options_refuse(&options, "follow",
		"expected block, tx, slot, chain or status");
}

static enum perch_err open_monitor(
	struct monitor *monitor, const struct genesis *genesis, char *why)
{
	uint8_t seed[32];
	const char *key = options_text(&options, "key");
	enum perch_err err = PERCH_OK;
	if (key != NULL)
		err = perch_key_read(
			key, getenv("PERCH_PASSPHRASE"), seed, why);
	if (err == PERCH_OK)
		err = monitor_open(monitor, genesis,
			options_text(&options, "genesis"),
			options_text(&options, "chain"),
			key != NULL ? seed : NULL, why);
	explicit_bzero(seed, sizeof(seed));
	return err;
}

/* ---- text output without a terminal ---- */

static void print_notes(struct observer *observer)
{
	struct model *model = &observer->monitor.model;
	char room[12];
	uint64_t count = model->note_count - observer->printed_notes;

	if (count > MODEL_NOTES_MAX) {
		output_line("%llu lines are omitted; --json prints all of them",
			(unsigned long long)count - MODEL_NOTES_MAX);
		observer->printed_notes = model->note_count - MODEL_NOTES_MAX;
	}

	while (observer->printed_notes < model->note_count) {
		const struct note *note =
			&model->notes[observer->printed_notes++ %
				      MODEL_NOTES_MAX];
		output_line("%s %s", clock_text(room, note->time, true),
			note->text);
	}
	fflush(stdout);
}

static void print_frame(const struct frame *frame)
{
	for (unsigned i = 0; i < frame->count; i++)
		puts(frame->lines[i]);
	fflush(stdout);
}

/* ---- main loop ---- */

/* Draw the model above a line that explains the keys. While the view is paused,
 * draw the model as it was then. */
static void show_screen(struct observer *observer, struct frame *frame)
{
	static struct frame bottom;
	static struct model shown;
	static int64_t now;
	if (!observer->paused) {
		shown = observer->monitor.model;
		now = clock_wall();
	}
	frame->colours = bottom.colours = screen_colours();
	bottom.columns = frame->columns;
	bottom.rows = frame->rows--;
	render_keys(&bottom, observer->paused);
	render(frame, &shown, now);
	screen_draw(frame, &bottom);
}

static void show(struct observer *observer)
{
	static struct frame frame;
	struct monitor *monitor = &observer->monitor;

	if (observer->json_events != 0)
		return;
	if (!observer->screen && !observer->chains_only) {
		print_notes(observer);
		return;
	}

	if (monitor->replay != NULL)
		replay_timetable(
			monitor->replay, &monitor->model, clock_wall());

	screen_size(&frame.columns, &frame.rows);
	frame.chains_only = observer->chains_only;
	frame.directory = options_text(&options, "directory");
	frame.launcher = options_text(&options, "launcher");
	frame.hint = options_text(&options, "hint");
	frame.page = options_text(&options, "page");
	frame.desk = options_text(&options, "desk");
	frame.publisher = options_text(&options, "publisher");

	if (observer->screen) {
		show_screen(observer, &frame);
		return;
	}
	render(&frame, &monitor->model, clock_wall());
	print_frame(&frame);
}

/* An observer that executes the ledger begins at a snapshot before --from. So
 * its stream cannot report that this height is above the end of the chain. */
static void check_from(struct observer *observer)
{
	const struct monitor *monitor = &observer->monitor;

	if (observer->has_warned_of_from || monitor->replay == NULL ||
		!monitor_lacks(monitor, observer->print_from - 1))
		return;
	observer->has_warned_of_from = true;
	fprintf(stderr,
		"perch-observer: block %llu was requested, but the newest "
		"final block is %llu; %s\n",
		(unsigned long long)observer->print_from,
		(unsigned long long)monitor_final_height(monitor),
		perch_err_text(PERCH_ERR_AHEAD));
}

static void take_event(
	struct observer *observer, const struct perch_event *event)
{
	struct monitor *monitor = &observer->monitor;
	const struct perch_network *network = perch_network_of(monitor->client);
	monitor_event(monitor, event);
	if (event->type == PERCH_EVENT_BLOCK)
		progress_line_blocks("catching up", event->block->height,
			event->block->final_height);
	if (options_text(&options, "from") != NULL)
		check_from(observer);
	if (event->type == PERCH_EVENT_BLOCK && observer->print_from == 0)
		observer->print_from = event->block->final_height + 1;
	if (event->type == PERCH_EVENT_BLOCK && observer->json_events == 0 &&
		(observer->screen ||
			event->block->height >= observer->print_from))
		note_block(monitor, event->block, observer->screen);
	if (event->type == PERCH_EVENT_MEMBERS && network->unkept[0] != '\0' &&
		!observer->screen)
		fprintf(stderr, "perch-observer: %s\n", network->unkept);
	if (!observer->screen)
		admission_log(monitor->client, event);
	print_event(observer, event);
}

static void skip(void *context)
{
	const struct observer *observer = context;
	if (observer->monitor.client != NULL)
		perch_skip(observer->monitor.client);
}

static void run(struct observer *observer, int64_t seconds)
{
	struct perch_event event;
	time_ms draw_at = 0;
	time_ms every =
		observer->chains_only && !observer->screen ? LINES_MS : DRAW_MS;
	time_ms until =
		seconds == 0 ? INT64_MAX : clock_monotonic() + 1000 * seconds;

	output_on_blocked(skip, observer);
	if (observer->json_events == 0 && !observer->screen)
		progress_line_start();
	if (options_text(&options, "from") != NULL)
		observer->print_from =
			options_number(&options, "from", 1, INT64_MAX);
	monitor_follow(&observer->monitor, observer->print_from);

	while (signals_take(observer->signal_fd) == 0) {
		time_ms now = clock_monotonic();
		char key = screen_key();

		if (key == 'q')
			break;
		if (key == 'p')
			observer->paused = !observer->paused;
		if (key != '\0')
			draw_at = now;

		time_ms next = draw_at < until ? draw_at : until;
		if (now >= until || ferror(stdout))
			break;
		if (perch_next(observer->monitor.client, &event,
			    next > now ? next - now : 0))
			take_event(observer, &event);

		monitor_tick(&observer->monitor);
		print_alarm(observer);

		now = clock_monotonic();
		if (now >= draw_at) {
			show(observer);
			draw_at = now + every;
		}
	}

	show(observer);
}

static void choose_view(struct observer *observer)
{
	static struct replay replay;
	const char *follow = options_text(&options, "follow");
	if (follow != NULL)
		observer->json_events = topic(follow);
	else if (options_flag(&options, "json"))
		observer->json_events = JSON_ALL;
	bool is_text = observer->json_events == 0;
	observer->chains_only = options_flag(&options, "chains");
	if (((observer->json_events & JSON_SLOT) ||
		    (is_text && !observer->chains_only)) &&
		monitor_execute(&observer->monitor, &replay) != ERR_OK)
		options_refuse(&options, "genesis",
			"cannot build the ledger's initial state from this "
			"file; use the same genesis as the nodes");
	observer->screen = is_text && screen_open();
}

int main(int argc, char **argv)
{
	static struct genesis genesis;
	static struct observer observer;
	struct monitor *monitor = &observer.monitor;
	char why[GENESIS_WHY + PERCH_WHY_MAX] = "";

	options_read(&options, argc, argv);
	limits_set();
	crypto_start();
	observer.signal_fd = signals_open();

	int64_t seconds = 0;
	if (options_text(&options, "seconds") != NULL)
		seconds = (int64_t)options_number(
			&options, "seconds", 1, 1000000000);

	if (genesis_load(&genesis, options_text(&options, "genesis"), why) !=
			ERR_OK ||
		open_monitor(monitor, &genesis, why) != PERCH_OK) {
		fprintf(stderr, "perch-observer: %s\n", why);
		return EXIT_USAGE;
	}

	perch_wake_on(monitor->client, observer.signal_fd);
	int code;
	if (options_text(&options, "may-stop") != NULL) {
		code = report_may_stop(
			&observer, &options, options_flag(&options, "json"));
	} else if (options_flag(&options, "status")) {
		code = report_status(&observer, options_flag(&options, "json"));
	} else {
		choose_view(&observer);
		run(&observer, seconds);
		screen_close();
		code = monitor->model.alarms > 0 ? 1
		       : monitor->answered       ? 0
						 : EXIT_SILENCE;
		if (code == 1 && observer.screen)
			fprintf(stderr, "perch-observer: ALARM %s\n",
				monitor->model.alarm);
		if (code == EXIT_SILENCE)
			fprintf(stderr,
				"perch-observer: no node answered; check that "
				"the nodes are running, that they use this "
				"genesis, and that they admit this key\n");
	}

	monitor_close(monitor);
	return output_flush("perch-observer") ? code : EXIT_SILENCE;
}
