/* web/api/state.h -- answers from the verified state. */
#ifndef PERCH_WEB_STATE_H
#define PERCH_WEB_STATE_H

#include "web/web.h"

/* Add a node's state to the object that is open in `json`. */
void describe_node(struct json *json, const struct web *web,
	const struct observed_node *node);

#endif
