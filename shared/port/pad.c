/* port/pad.c -- see pad.h. */
#include "pad.h"

#include <string.h>

#include "wire/wire.h"

bool driver_has_departed(const struct pad_state *state, const char *aircraft)
{
	if (state->is == PAD_UNKNOWN)
		return aircraft[0] != '\0' &&
		       strcmp(state->departed, aircraft) == 0;
	return state->is == PAD_EMPTY && state->by_air;
}

void driver_copy_reason(char out[DRIVER_REASON_SIZE], struct view text)
{
	size_t used = 0;
	while (text.size > 0) {
		struct character next = text_first(text);
		struct view bytes = next.visible ? view_of(text.data, next.size)
						 : view_text("?");
		if (used + bytes.size >= DRIVER_REASON_SIZE)
			break;
		memcpy(out + used, bytes.data, bytes.size);
		used += bytes.size;
		text = view_of(text.data + next.size, text.size - next.size);
	}
	out[used] = '\0';
}
