/* controller/io/buttons.c -- see buttons.h. */
#include "buttons.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "controller/drivers/program/pad_report.h"
#include "po/po.h"
#include "service/log.h"
#include "wire/wire.h"

enum {
	RESTART_MS = 2000, /* delay before the program is started again */
	/* The pads refuse for this long after the program's end. So a program
	 * that ends again at once does not open them in between. */
	FAILED_MS = 2 * RESTART_MS,
	OUTPUT_MAX = 1 << 16, /* bytes that a poll reads: all of a full pipe */
};

static const char not_running[] =
	N_("the program of the stop buttons does not run");

const char *buttons_setting(const struct options *options)
{
	if (options_text(options, "buttons") != NULL)
		return "buttons";
	return options_text(options, "mavlink-buttons") != NULL
		       ? "mavlink-buttons"
		       : NULL;
}

static const char *command_of(const struct buttons *buttons)
{
	return options_text(buttons->options, buttons->setting);
}

static int start(struct buttons *buttons)
{
	const struct options *options = buttons->options;

	buttons->used = 0;
	return child_start(&buttons->child, command_of(buttons),
		options_was_given(options, buttons->setting) ? NULL
							     : options->config);
}

void buttons_open(struct buttons *buttons, const struct driver_setup *setup)
{
	const char *setting = buttons_setting(setup->options);
	char why[200];

	if (setting == NULL ||
		strcmp(options_text(setup->options, setting), "none") == 0)
		return;

	*buttons = (struct buttons){setup->options, setting, setup->japanese};
	int error = start(buttons);
	if (error == 0)
		return;
	snprintf(why, sizeof(why),
		"%s; give the path of a program, like ./buttons.sh, and make "
		"it executable (chmod +x)",
		strerror(error));
	driver_refuse(setup, setting, command_of(buttons), why);
}

void buttons_close(struct buttons *buttons)
{
	if (buttons->child.pid != 0)
		child_end(&buttons->child, 0);
}

static void on_line(struct buttons *buttons, const struct driver_setup *setup)
{
	size_t pad =
		pad_report_press(setup, view_of(buttons->line, buttons->used));

	buttons->line[buttons->used] = '\0';
	buttons->used = 0;
	if (pad < PERCH_PADS_MAX)
		buttons->pressed_at[pad] = buttons->now;
	if (pad < setup->pad_count)
		return;

	text_make_plain(buttons->line);
	log_warn("buttons",
		"\"%s\" does not contain a pad of this port; the button "
		"program must print a pad and the word stop, like \"A stop\"",
		buttons->line);
}

/* The end of a line that is too long is dropped. */
static void read_output(
	struct buttons *buttons, const struct driver_setup *setup)
{
	char bytes[OUTPUT_MAX];
	ssize_t got = read(buttons->child.output, bytes, sizeof(bytes));

	for (ssize_t i = 0; i < got; i++) {
		if (bytes[i] == '\n')
			on_line(buttons, setup);
		else if (buttons->used < sizeof(buttons->line) - 1)
			buttons->line[buttons->used++] = bytes[i];
	}
}

static void on_failure(struct buttons *buttons, const char *cause)
{
	buttons->failed_at = buttons->now;
	log_warn("buttons",
		"\"%s\" is not running (%s), so the pads are unusable; "
		"restarting it in %d s",
		command_of(buttons), cause, RESTART_MS / 1000);
}

void buttons_poll(
	struct buttons *buttons, const struct driver_setup *setup, time_ms now)
{
	buttons->now = now;
	if (buttons->options == NULL)
		return;

	if (buttons->child.pid == 0) {
		if (llabs(now - buttons->failed_at) < RESTART_MS)
			return;
		int error = start(buttons);
		if (error != 0)
			on_failure(buttons, strerror(error));
		return;
	}

	/* Ask before reading, or the program's last line could be lost. */
	bool has_ended = child_has_ended(&buttons->child);
	read_output(buttons, setup);
	if (has_ended) {
		(void)child_reap(&buttons->child);
		on_failure(buttons, "it has ended");
	}
}

void buttons_pad_state(
	const struct buttons *buttons, size_t pad, struct pad_state *state)
{
	state->is_stop_pressed |=
		driver_shows_press(buttons->pressed_at[pad], buttons->now);
	if (buttons->failed_at == 0 ||
		llabs(buttons->now - buttons->failed_at) >= FAILED_MS)
		return;

	/* No aircraft's silence or stray report excuses this refusal. */
	state->is_silent = state->is_precaution = state->is_weather = false;
	state->unheard[0] = '\0';
	driver_copy_reason(state->refusal,
		view_text(po_text(buttons->japanese, not_running)));
}
