/* client/subscription.h -- the topics, and who needs them from which node. */
#ifndef PERCH_CLIENT_SUBSCRIPTION_H
#define PERCH_CLIENT_SUBSCRIPTION_H

#include "client/internal.h"

/* The topic of new blocks: only the stream subscribes to it, never the user. */
enum { TOPIC_BLOCKS = 16 };

struct topic_kind {
	const char *name;
	unsigned bit;
	uint8_t type;
	enum perch_event_type event;
};

extern const struct topic_kind topic_kinds[CONN_TOPICS];

/* Subscribe to the topics that the user and the client need from this node. */
MUST_CHECK enum err topics_update(struct perch *client, struct conn *conn);

#endif
