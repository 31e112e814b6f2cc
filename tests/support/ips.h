/* tests/support/ips.h -- IP addresses that a test writes as text. */
#ifndef PERCH_TESTS_SUPPORT_IPS_H
#define PERCH_TESTS_SUPPORT_IPS_H

#include "base/check.h"
#include "inet/ip.h"

static inline struct ip ip_of(const char *text)
{
	struct ip ip;

	CHECK(ip_parse(&ip, view_text(text)));
	return ip;
}

#endif
