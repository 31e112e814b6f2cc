/* inet/ip.c -- see ip.h. */
#include "inet/ip.h"

#include <arpa/inet.h>
#include <string.h>

#include "base/check.h"

enum { V4_AT = 12, V4_SIZE = 4 }; /* the place of an IPv4 address in `bytes` */

static const struct ip any_v6, loopback_v6 = {{[15] = 1}};
const struct ip ip_any_v4 = {{[10] = 0xff, 0xff}};
const struct ip ip_loopback_v4 = {{[10] = 0xff, 0xff, 127, 0, 0, 1}};

static struct ip from_v4(const void *bytes)
{
	struct ip ip = ip_any_v4;

	memcpy(ip.bytes + V4_AT, bytes, V4_SIZE);
	return ip;
}

bool ip_parse(struct ip *out, struct view text)
{
	char copy[IP_TEXT_SIZE] = "";
	struct ip ip = ip_any_v4;

	if (text.size == 0 || text.size >= sizeof(copy))
		return false;
	memcpy(copy, text.data, text.size);
	if (strlen(copy) != text.size ||
		(inet_pton(AF_INET, copy, ip.bytes + V4_AT) != 1 &&
			inet_pton(AF_INET6, copy, ip.bytes) != 1))
		return false;
	*out = ip;
	return true;
}

const char *ip_print(char out[IP_TEXT_SIZE], struct ip ip)
{
	if (ip_is_v4(ip))
		return inet_ntop(AF_INET, ip.bytes + V4_AT, out, IP_TEXT_SIZE);
	return inet_ntop(AF_INET6, ip.bytes, out, IP_TEXT_SIZE);
}

bool ip_is_v4(struct ip ip)
{
	return memcmp(ip.bytes, ip_any_v4.bytes, V4_AT) == 0;
}

bool ip_is_loopback(struct ip ip)
{
	return ip_is_v4(ip) ? ip.bytes[V4_AT] == IN_LOOPBACKNET
			    : ip_equal(ip, loopback_v6);
}

bool ip_is_any(struct ip ip)
{
	return ip_equal(ip, ip_any_v4) || ip_equal(ip, any_v6);
}

bool ip_is_link_local(struct ip ip)
{
	return ip.bytes[0] == 0xfe && (ip.bytes[1] & 0xc0) == 0x80;
}

bool ip_is_server(struct ip ip)
{
	if (ip_is_v4(ip))
		return ip.bytes[V4_AT] != 0 && ip.bytes[V4_AT] < 224;
	return !ip_is_any(ip) && !ip_is_link_local(ip) && ip.bytes[0] != 0xff;
}

struct ip ip_network(struct ip ip, enum ip_level level)
{
	/* A translator in front of a server puts all IPv4 clients into this
	 * prefix (RFC 6052). As one /64, any of them could lock out the
	 * rest. */
	static const uint8_t nat64[V4_AT] = {0x00, 0x64, 0xff, 0x9b};
	static const size_t kept[IP_LEVELS] = {
		[IP_SITE] = 48 / 8, [IP_HOME] = 56 / 8, [IP_SUBNET] = 64 / 8};

	/* No other machine may pass as this one, which has privileges. */
	if (ip_is_v4(ip) || (memcmp(ip.bytes, nat64, V4_AT) == 0 &&
				    ip.bytes[V4_AT] != IN_LOOPBACKNET))
		return from_v4(ip.bytes + V4_AT);
	if (ip_is_loopback(ip))
		return ip_loopback_v4;
	memset(ip.bytes + kept[level], 0, sizeof(ip.bytes) - kept[level]);
	return ip;
}

/* ---- addresses of sockets ---- */

union socket_address socket_address_of(struct ip ip, uint16_t port)
{
	union socket_address address = {.v6 = {0}};

	if (ip_is_v4(ip)) {
		address.v4.sin_family = AF_INET;
		address.v4.sin_port = htons(port);
		memcpy(&address.v4.sin_addr, ip.bytes + V4_AT, V4_SIZE);
	} else {
		address.v6.sin6_family = AF_INET6;
		address.v6.sin6_port = htons(port);
		memcpy(&address.v6.sin6_addr, ip.bytes, sizeof(ip.bytes));
	}
	return address;
}

socklen_t socket_address_size(const struct sockaddr *address)
{
	CHECK(address->sa_family == AF_INET || address->sa_family == AF_INET6);
	return address->sa_family == AF_INET ? sizeof(struct sockaddr_in)
					     : sizeof(struct sockaddr_in6);
}

static union socket_address copy_of(const struct sockaddr *address)
{
	union socket_address copy = {.v6 = {0}};

	memcpy(&copy, address, socket_address_size(address));
	return copy;
}

struct ip socket_address_ip(const struct sockaddr *address)
{
	union socket_address copy = copy_of(address);
	struct ip ip;

	if (copy.any.sa_family == AF_INET)
		return from_v4(&copy.v4.sin_addr);
	memcpy(ip.bytes, &copy.v6.sin6_addr, sizeof(ip.bytes));
	return ip;
}

uint16_t socket_address_port(const struct sockaddr *address)
{
	union socket_address copy = copy_of(address);

	return ntohs(copy.any.sa_family == AF_INET ? copy.v4.sin_port
						   : copy.v6.sin6_port);
}
