/* inet/ip.h -- one type for IPv4 and IPv6 addresses.
 *
 * An IPv4 address is stored as ::ffff:a.b.c.d, the form in which a socket for
 * both families reports it. So each address has one value and one text, however
 * it was written and through whichever socket it came.
 */
#ifndef PERCH_INET_IP_H
#define PERCH_INET_IP_H

#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

#include "base/err.h"
#include "base/view.h"

/* All zeros is "::": every address of this machine, in both families. */
struct ip {
	uint8_t bytes[16];
};

extern const struct ip ip_any_v4;      /* 0.0.0.0 */
extern const struct ip ip_loopback_v4; /* 127.0.0.1 */

enum { IP_TEXT_SIZE = INET6_ADDRSTRLEN };

/* Read 192.0.2.1 or 2001:db8::1, without brackets and without a zone. */
MUST_CHECK bool ip_parse(struct ip *out, struct view text);
/* Write the short form of RFC 5952, without brackets. Return `out`. */
const char *ip_print(char out[IP_TEXT_SIZE], struct ip ip);

static inline bool ip_equal(struct ip a, struct ip b)
{
	return memcmp(a.bytes, b.bytes, sizeof(a.bytes)) == 0;
}

bool ip_is_v4(struct ip ip);
bool ip_is_loopback(struct ip ip);   /* 127.0.0.0/8 or ::1 */
bool ip_is_any(struct ip ip);        /* 0.0.0.0 or :: */
bool ip_is_link_local(struct ip ip); /* fe80::/10, which needs a zone */
/* True if a client can connect to this address: it is not 0.0.0.0/8 or ::, and
 * neither multicast nor link-local. */
bool ip_is_server(struct ip ip);

/* A provider gives a customer one IPv4 address, but a whole network of IPv6
 * addresses: a /64 at least, often a /56 or a /48. A limit "for each address"
 * counts an IP_SUBNET. A table that strangers compete for must also count the
 * wider networks, or one customer passes as 65,536. */
enum ip_level { IP_SITE /* /48 */, IP_HOME /* /56 */, IP_SUBNET /* /64 */ };
enum { IP_LEVELS = IP_SUBNET + 1 };
/* Return the key by which limits count this address: the first address of its
 * network. An IPv4 address is its own key at every level, also if it comes
 * through NAT64 (64:ff9b::/96). The key of ::1 is 127.0.0.1. */
struct ip ip_network(struct ip ip, enum ip_level level);

/* An address and a port, as the kernel takes and reports them. */
union socket_address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* The result has the family AF_INET for an IPv4 address, else AF_INET6. */
union socket_address socket_address_of(struct ip ip, uint16_t port);
/* The next three functions take an address of AF_INET or AF_INET6. */
socklen_t socket_address_size(const struct sockaddr *address);
struct ip socket_address_ip(const struct sockaddr *address);
uint16_t socket_address_port(const struct sockaddr *address);

/* Open a socket of this type (SOCK_STREAM, SOCK_DGRAM) that does not block, and
 * bind it. At "::" it takes both families, whatever net.ipv6.bindv6only says,
 * and IPv4 alone if the kernel has no IPv6. Return the socket, or -1 and
 * errno. */
MUST_CHECK int ip_bind(struct ip ip, uint16_t port, int type);

/* Return NULL if this machine has a route to one of `count` > 0 addresses of a
 * server. Else return a sentence with the cause and the fix. Nothing is
 * sent. */
const char *ip_route_fault(const struct ip *addresses, size_t count);

#endif
