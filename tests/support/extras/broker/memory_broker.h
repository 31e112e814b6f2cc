/* tests/support/extras/broker/memory_broker.h -- mqtt/broker.h without a
 * network, for tests that move the clock themselves. A message arrives at once,
 * or goes wrong as the test wants.
 */
#ifndef PERCH_TESTS_SUPPORT_BROKER_MEMORY_BROKER_H
#define PERCH_TESTS_SUPPORT_BROKER_MEMORY_BROKER_H

#include "mqtt/broker.h"

struct memory_broker {
	unsigned session; /* 0: the broker is down */
	bool doubles;     /* each message arrives twice */
	/* Called for each published message. False: it is lost. NULL: none is.
	 */
	bool (*passes)(const char *topic, const char *text);
};

extern struct memory_broker memory_broker;

/* Return the number of clients that have subscribed to this topic. */
size_t memory_broker_count(const char *topic);
/* Drop all retained messages. */
void memory_broker_forget(void);
/* Deliver a message to all subscribers. */
void memory_broker_deliver(
	const char *topic, const char *text, bool is_retained);

#endif
