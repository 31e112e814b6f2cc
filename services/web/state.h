/* web/state.h -- answers from the verified state. */
#ifndef PERCH_WEB_STATE_H
#define PERCH_WEB_STATE_H

#include "web.h"

/* Add a node's state to the object that is open in `json`. */
void describe_node(struct json *json, const struct web *web,
	const struct observed_node *node);

/* Add the block from whose state the answer is read. If there is no state yet,
 * answer with 503 and return false. */
bool put_as_of(struct exchange *exchange, struct json *json);
/* Find a port's position in order of name. If there is no such port, answer
 * with 404 and return false. */
bool find_port(struct exchange *exchange, const char *name, size_t *index);
/* Find the positions [begin, end) of the ports that a request asks for: one
 * `port`, or those from `first` to `last`, or all. Errors as in find_port. */
bool select_ports(struct exchange *exchange, size_t *begin, size_t *end);
void serve_status(struct exchange *exchange);
void serve_ports(struct exchange *exchange);
void serve_reservations(struct exchange *exchange);
void serve_reservation(struct exchange *exchange);
void serve_refusals(struct exchange *exchange);

#endif
