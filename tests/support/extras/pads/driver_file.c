/* tests/support/extras/pads/driver_file.c -- a complete pad driver, as a
 * template for new ones. Its device is a folder with a file for each pad. A
 * docking station writes each file every second, as "occupied JA01XY air
 * 1767225600000": state, aircraft, how it came (air, wheels), time of
 * measurement. Orders go to PAD.order. A press of the stop button creates
 * PAD.stop. */
#include "controller/driver.h"

#include <stdio.h>
#include <string.h>

struct folder {
	struct driver_setup setup;
	struct pad_state states[PERCH_PADS_MAX];
	time_ms pressed_at[PERCH_PADS_MAX];
};

static FILE *open_pad(struct folder *folder, size_t pad, const char *mode)
{
	char path[512];

	snprintf(path, sizeof(path), "%s/%s%s",
		options_text(folder->setup.options, "file-folder"),
		folder->setup.pads[pad], mode[0] == 'w' ? ".order" : "");
	return fopen(path, mode);
}

static void folder_set_up(
	void *self, const struct driver_setup *setup, time_ms now)
{
	(void)now;
	((struct folder *)self)->setup = *setup;
	if (options_text(setup->options, "file-folder") == NULL)
		options_refuse(setup->options, "file-folder", "is missing");
}

/* Old, missing or unreadable data means "unknown", never "empty". */
static void read_pad(struct pad_state *state, FILE *file, time_ms now)
{
	char line[96] = "", is[10] = "", how[7] = "";
	long long at = 0;

	if (fgets(line, sizeof(line), file) == NULL ||
		sscanf(line, "%9s %32s %6s %lld\n", is, state->aircraft, how,
			&at) != 4 ||
		now - at > 3000)
		return;
	state->measured = at;
	state->by_air = strcmp(how, "air") == 0;
	state->is = strcmp(is, "empty") == 0      ? PAD_EMPTY
		    : strcmp(is, "occupied") == 0 ? PAD_OCCUPIED
						  : PAD_UNKNOWN;
}

/* The file keeps a press until a poll has read it. */
static void read_button(struct folder *folder, size_t pad, time_ms now)
{
	char path[512];

	snprintf(path, sizeof(path), "%s/%s.stop",
		options_text(folder->setup.options, "file-folder"),
		folder->setup.pads[pad]);
	if (remove(path) == 0)
		folder->pressed_at[pad] = now;
	folder->states[pad].is_stop_pressed =
		driver_shows_press(folder->pressed_at[pad], now);
}

static void folder_poll(void *self, time_ms now)
{
	struct folder *folder = self;

	/* Begin with all pads in the state "unknown", which is 0. */
	memset(folder->states, 0, sizeof(folder->states));
	for (size_t i = 0; i < folder->setup.pad_count; i++) {
		FILE *file = open_pad(folder, i, "r");

		read_button(folder, i, now);
		if (file == NULL)
			continue;
		read_pad(&folder->states[i], file, now);
		fclose(file);
	}
}

static void folder_state(const void *self, size_t pad, struct pad_state *out)
{
	*out = ((const struct folder *)self)->states[pad];
}

static enum err order(void *self, size_t pad, const struct movement *movement)
{
	FILE *file = open_pad(self, pad, "w");

	if (file == NULL || fprintf(file, "%s %lld\n", movement->aircraft,
				    (long long)movement->until) < 0)
		return ERR_UNREACHABLE;
	return fclose(file) == 0 ? ERR_OK : ERR_UNREACHABLE;
}

static enum err clear(void *self, size_t pad, const struct movement *movement)
{
	const struct folder *folder = self;

	if (driver_is_in_the_way(&folder->states[pad], movement))
		return ERR_BUSY;
	return order(self, pad, movement);
}

static enum err stop(void *self, size_t pad)
{
	return order(self, pad, &(struct movement){.aircraft = "-"});
}

static const struct setting settings[] = {
	{"file-folder", "DIR", "file: where the pads' files are"}, {0}};
const struct driver driver_file = {.name = "file",
	.size = sizeof(struct folder),
	.settings = settings,
	.open = folder_set_up,
	.add_pads = folder_set_up,
	.poll = folder_poll,
	.pad_state = folder_state,
	.clear_departure = clear,
	.clear_arrival = clear,
	.abort = stop,
	.close = stop};
