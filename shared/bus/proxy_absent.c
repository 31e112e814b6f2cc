/* bus/proxy_absent.c -- what libperch.so links in place of the proxy, which
 * only servers use, and which needs Linux.
 *
 * The proxy cannot be opened, so there is no public socket. The bus calls the
 * other functions only for such a socket.
 */
#include "bus/proxy.h"

#include <errno.h>

#include "base/check.h"

struct proxy *proxy_open(void)
{
	errno = ENOSYS;
	return NULL;
}

void proxy_close(struct proxy **proxy)
{
	CHECK(*proxy == NULL);
}

/* clang-format off */
#define ABSENT { CHECK(false); }

int proxy_listen(struct proxy *, size_t *, struct endpoint *, uint16_t) ABSENT
void proxy_unlisten(struct proxy *, size_t) ABSENT
uint32_t proxy_client_id(const char *) ABSENT
size_t proxy_client_index(uint32_t) ABSENT
enum err proxy_admit(struct proxy *, uint32_t, const struct share *) ABSENT
void proxy_cut_key(struct proxy *, const struct key *, size_t) ABSENT
void proxy_demote_key(struct proxy *, const struct key *) ABSENT
void proxy_dismiss(struct proxy *, uint32_t) ABSENT
bool proxy_is_connected(struct proxy *, uint32_t) ABSENT
void proxy_add_received(struct proxy *, uint32_t, size_t) ABSENT
void proxy_set_subscription(struct proxy *, uint32_t,
	const struct proxy_subscription *, bool) ABSENT
bool proxy_has_subscriber(struct proxy *, size_t, size_t) ABSENT
struct ip proxy_client_address(struct proxy *, struct ip) ABSENT
void proxy_take_failures(struct proxy *, struct handshake_failures *) ABSENT
bool proxy_next_notice(struct proxy *, char[BUS_TEXT_SIZE]) ABSENT
	/* clang-format on */
