/* web/api/ports.h -- find ports by name and by place. */
#ifndef PERCH_WEB_PORTS_H
#define PERCH_WEB_PORTS_H

#include "web/web.h"

enum { PORT_SET_MAX = 64 };

/* Some ports, or all. A port is its position in order of name. */
struct port_set {
	size_t end;   /* number of the network's ports */
	size_t count; /* 0: the set has all ports */
	size_t ports[PORT_SET_MAX];
};

/* Find a port's position in order of name. If there is no such port, answer
 * with 404 and return false. */
bool find_port(struct http_request *request, const char *name, size_t *index);
/* Find the ports of the parameter `port`: names with commas between them.
 * Without it, the set has all. Return false after an answer with an error. */
bool select_ports(struct http_request *request, struct port_set *out);
/* Return the set's first port from this position on, or set->end. */
size_t port_set_next(const struct port_set *set, size_t from);
/* Find the position of the pad of the parameter `pad`. Without it, `index`
 * keeps its value. Return false after an answer with an error. */
bool select_pad(struct http_request *request, const struct record_port *port,
	size_t *index);
/* Add a port as an object. */
void put_port_at(
	struct json *json, const char *name, struct web *web, size_t index);

#endif
