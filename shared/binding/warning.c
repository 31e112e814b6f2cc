/* binding/warning.c -- see warning.h. */
#include "binding/warning.h"

#include <stdio.h>
#include <string.h>

#include "clock/clock.h"
#include "wire/wire.h"

bool warning_put(struct perch_job *job, struct warning *self)
{
	const struct perch_error *error = &job->call.error;
	char text[PERCH_ERROR_TEXT_SIZE + 50];
	time_ms now = clock_monotonic();

	if (strcmp(error->code, "idle") == 0 || now < self->due_at)
		return false;

	self->due_at = now + WARNING_AGAIN_MS;
	snprintf(text, sizeof(text), "the stream waits, and keeps trying. %s",
		error->text);
	text_make_plain(text);
	put_text(job, NULL, text);
	return true;
}
