/* client/topic.h -- messages that nodes publish. */
#ifndef PERCH_CLIENT_TOPIC_H
#define PERCH_CLIENT_TOPIC_H

#include "client/internal.h"

/* Handle a published message. Return true if `event` was filled. */
bool topic_read(struct perch *client, struct conn *conn,
	const struct bus_message *message, struct perch_event *event,
	time_ms now);

#endif
