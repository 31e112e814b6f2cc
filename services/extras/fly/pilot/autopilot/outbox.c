/* fly/pilot/autopilot/outbox.c -- see outbox.h.
 */
#include "outbox.h"

#include <string.h>

#define PREFIX "perch: "
enum {
	PREFIX_SIZE = sizeof(PREFIX) - 1,
	WIDTH = MAVLINK_TEXT_MAX - PREFIX_SIZE
};

void outbox_frame(struct autopilot_outbox *out, struct mavlink_frame frame)
{
	if (out->frame_count < OUTBOX_SIZE)
		out->frames[out->frame_count++] = frame;
}

void outbox_command(struct autopilot_outbox *out, uint8_t system,
	enum mav_cmd command, float first, float second)
{
	outbox_frame(out,
		mavlink_command(system, command, (float[7]){first, second}, 0));
}

void outbox_parameter(
	struct autopilot_outbox *out, uint8_t system, const char *name)
{
	struct mavlink_param_request_read request = {.param_index = -1,
		.target_system = system,
		.target_component = COMPONENT_AUTOPILOT};

	memcpy(request.param_id, name, strlen(name));
	outbox_frame(out, mavlink_pack_param_request_read(request));
}

static size_t first_line_size(const char *text)
{
	if (strlen(text) <= WIDTH)
		return strlen(text);
	for (size_t size = WIDTH; size > 0; size--) {
		if (text[size] == ' ')
			return size;
	}
	return WIDTH;
}

/* Mission Planner does not join MAVLink's chunks, so each line stands alone. */
void outbox_text(struct autopilot_outbox *out, enum mav_severity severity,
	const char *text)
{
	while (*text != '\0') {
		char line[MAVLINK_TEXT_MAX + 1] = PREFIX;
		size_t size = first_line_size(text);

		for (size_t i = 0; i < size; i++)
			line[PREFIX_SIZE + i] = text[i] >= ' ' && text[i] <= '~'
							? text[i]
							: '?';
		outbox_frame(out, mavlink_text(severity, line));
		text += size + strspn(text + size, " ");
	}
}

void outbox_note(struct autopilot_outbox *out, const char *note)
{
	if (out->note_count < OUTBOX_SIZE)
		out->notes[out->note_count++] = note;
}
