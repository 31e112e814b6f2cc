/* client/inherited.c -- see inherited.h. */
#include "client/inherited.h"

#include <stdio.h>

#include "client/internal.h"

bool inherited_next(struct perch *client, struct perch_event *event)
{
	struct perch_failure failure;

	snprintf(
		failure.code, sizeof(failure.code), "%s", err_name(ERR_FORKED));
	snprintf(
		failure.text, sizeof(failure.text), "%s", err_text(ERR_FORKED));

	/* This sends nothing, but the batcher must not keep ended requests. */
	perch_flush(client);
	for (unsigned i = 0; i < client->table_size; i++) {
		struct request *request = &client->requests[i];

		if (request->id == 0 || request->purpose != REQUEST_USER)
			continue;
		request_fail(
			client, request, ERR_FORKED, &failure, false, event);
		return true;
	}

	client->failure = failure;
	event->err = PERCH_ERR_FORKED;
	event->failure = &client->failure;
	if (!client->stream.on)
		return false;
	perch_unfollow(client);
	event->type = PERCH_EVENT_STALLED;
	return true;
}
