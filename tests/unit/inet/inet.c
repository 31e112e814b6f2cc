/* tests/unit/inet/inet.c -- IP addresses, the networks that limits count, and
 * the syntax of endpoints. */
/* test: short sanitized */
#include "unit/unit.h"

#include <errno.h>
#include <string.h>
#include <sys/syscall.h>

#include "inet/endpoint.h"
#include "support/ips.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

TEST(one_spelling_for_each_endpoint)
{
	static const char *const cases[][2] = {
		{"tcp://10.0.0.5:7003", "tcp://10.0.0.5:7003"},
		{"tcp://A-b_c.Example:01", "tcp://a-b_c.example:1"},
		{"tcp://[2001:DB8:0:0::0001]:65535",
			"tcp://[2001:db8::1]:65535"},
		{"tcp://[::1]:1", "tcp://[::1]:1"},
		{"tcp://[::ffff:10.0.0.5]:1", "tcp://10.0.0.5:1"},
		{"tcp://[::ffff:a00:5]:1", "tcp://10.0.0.5:1"},
		{"tcp://[64:ff9b::10.0.0.5]:1", "tcp://[64:ff9b::a00:5]:1"},
	};
	struct endpoint a, b;
	char text[ENDPOINT_SIZE];

	for (size_t i = 0; i < COUNT(cases); i++) {
		assert_null(endpoint_parse(
			&a, view_text(cases[i][0]), ENDPOINT_CONNECT));
		assert_null(endpoint_parse(
			&b, view_text(cases[i][1]), ENDPOINT_CONNECT));
		assert_true(endpoint_equal(&a, &b));
		assert_string_equal(endpoint_print(text, &a), cases[i][1]);
	}
}

TEST(endpoints_only_to_listen_at)
{
	static const char *const cases[][2] = {{"*:1", "*:1"},
		{"[::]:1", "*:1"}, {"0.0.0.0:1", "0.0.0.0:1"},
		{"[::1]:*", "[::1]:*"}, {"[::1]:0", "[::1]:*"}};
	struct endpoint endpoint;
	char text[ENDPOINT_SIZE];

	for (size_t i = 0; i < COUNT(cases); i++) {
		struct view given = view_text(cases[i][0]);
		assert_non_null(endpoint_parse_bare(
			&endpoint, given, ENDPOINT_CONNECT));
		assert_null(
			endpoint_parse_bare(&endpoint, given, ENDPOINT_LISTEN));
		assert_string_equal(
			endpoint_print_bare(text, &endpoint), cases[i][1]);
	}
}

static void assert_refused(struct view text, const char *cause)
{
	struct endpoint endpoint = {.port = 7};
	const char *why = endpoint_parse(&endpoint, text, ENDPOINT_CONNECT);

	if (why == NULL || strstr(why, cause) == NULL || endpoint.port != 7)
		fail_msg("%s: %s", (const char *)text.data,
			why == NULL ? "passes" : why);
}

TEST(each_refusal_names_its_cause)
{
	static const struct {
		const char *cause, *texts[8];
	} cases[] = {
		{"expected tcp://",
			{"", "udp://a:1", "10.0.0.5:1", "ipc:///x:1"}},
		{"nothing before", {"tcp://tcp://a:1"}},
		{"port is missing",
			{"tcp://a", "tcp://a:", "tcp://[::1]", "tcp://[::1]1"}},
		{"1 to 65535", {"tcp://a:0", "tcp://a:65536", "tcp://a:123456",
				       "tcp://a:1x", "tcp://a:-1",
				       "tcp://a:1\n", "tcp://[::1]:1:1"}},
		{"needs brackets", {"tcp://2001:db8::1:7001", "tcp://::1",
					   "tcp://[2001:db8::1:7001",
					   "tcp://2001:db8::1]:7001"}},
		{"only an IPv6",
			{"tcp://[]:1", "tcp://[a]:1", "tcp://[10.0.0.5]:1",
				"tcp://[1::2::3]:1", "tcp://[::1/64]:1"}},
		{"a zone (", {"tcp://[fe80::1%eth0]:1", "tcp://[fd00::1%2]:1"}},
		{"link-local", {"tcp://[fe80::1]:1"}},
		{"four numbers", {"tcp://10.0.0:1", "tcp://10.0.0.256:1",
					 "tcp://010.0.0.5:1"}},
		{"name in ASCII",
			{"tcp://", "tcp://:1", "tcp://a b:1", "tcp://a/b:1",
				"tcp://-a:1", "tcp://.a:1",
				"tcp://127.0.0.1;10.0.0.1:1"}},
		{"able to connect",
			{"tcp://*:1", "tcp://0.0.0.0:1",
				"tcp://255.255.255.255:1", "tcp://224.0.0.1:1",
				"tcp://[::]:1", "tcp://[ff02::1]:1",
				"tcp://[::ffff:0.0.0.0]:1"}},
	};

	for (size_t i = 0; i < COUNT(cases); i++) {
		for (size_t j = 0; cases[i].texts[j] != NULL; j++)
			assert_refused(
				view_text(cases[i].texts[j]), cases[i].cause);
	}
	assert_refused(view_of("tcp://a\0b:1", 11), "name in ASCII");
}

TEST(the_longest_endpoint)
{
	char text[ENDPOINT_SIZE + 1] = "tcp://", printed[ENDPOINT_SIZE];
	struct endpoint endpoint;

	memset(text + 6, 'a', sizeof(text) - 6);
	memcpy(text + ENDPOINT_SIZE - 3, ":1", 3);
	assert_null(
		endpoint_parse(&endpoint, view_text(text), ENDPOINT_CONNECT));
	assert_string_equal(endpoint_print(printed, &endpoint), text);
	memcpy(text + ENDPOINT_SIZE - 3, ":11", 4);
	assert_refused(view_text(text), "121 characters");
}

TEST(networks_that_limits_count)
{
	static const char *const cases[][1 + IP_LEVELS] = {
		{"2001:db8:1:2345:6::7", "2001:db8:1::", "2001:db8:1:2300::",
			"2001:db8:1:2345::"},
		{"192.0.2.1", "192.0.2.1", "192.0.2.1", "192.0.2.1"},
		{"::ffff:192.0.2.1", "192.0.2.1", "192.0.2.1", "192.0.2.1"},
		{"64:ff9b::192.0.2.1", "192.0.2.1", "192.0.2.1", "192.0.2.1"},
		{"64:ff9b::127.0.0.1", "64:ff9b::", "64:ff9b::", "64:ff9b::"},
		{"::1", "127.0.0.1", "127.0.0.1", "127.0.0.1"},
		{"fe80::1", "fe80::", "fe80::", "fe80::"},
	};
	char text[IP_TEXT_SIZE];

	for (size_t i = 0; i < COUNT(cases); i++) {
		for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++)
			assert_string_equal(
				ip_print(text,
					ip_network(ip_of(cases[i][0]), level)),
				cases[i][1 + level]);
	}
}

/* ---- a kernel without IPv6 ---- */

int socket(int family, int type, int protocol)
{
	if (family != AF_INET6)
		return (int)syscall(SYS_socket, family, type, protocol);
	errno = EAFNOSUPPORT;
	return -1;
}

TEST(a_kernel_without_ipv6)
{
	const struct ip both[] = {ip_of("::1"), ip_loopback_v4};
	union socket_address address;
	socklen_t size = sizeof(address);
	int fd = ip_bind(ip_of("::"), 0, SOCK_STREAM);

	assert_int_equal(getsockname(fd, &address.any, &size), 0);
	assert_true(
		ip_equal(socket_address_ip(&address.any), ip_of("0.0.0.0")));
	close(fd);

	assert_int_equal(ip_bind(both[0], 0, SOCK_STREAM), -1);
	assert_non_null(strstr(ip_route_fault(both, 1), "no IPv6 route"));
	assert_null(ip_route_fault(both, 2));
}
