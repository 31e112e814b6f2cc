/* bus/listen.h -- the TCP sockets on which the servers of a process listen. */
#ifndef PERCH_BUS_LISTEN_H
#define PERCH_BUS_LISTEN_H

#include "inet/endpoint.h"

/* Listen at an endpoint. If its port is 0, choose a free one and store it
 * there. Return the socket, or -1 and errno. */
MUST_CHECK int listen_tcp(struct endpoint *endpoint);
/* Return the bytes of the IP and TCP headers in packets to this address. */
unsigned listen_header_size(struct ip address);

#endif
