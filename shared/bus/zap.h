/* bus/zap.h -- decide which clients may connect: a handler for ZAP, ZeroMQ's
 * authentication protocol (RFC 27).
 *
 * The decision depends only on the request's frames and the policy, not on a
 * socket, so that it can be fuzzed.
 */
#ifndef PERCH_BUS_ZAP_H
#define PERCH_BUS_ZAP_H

#include "bus/bus.h"
#include "bus/handshake_failures.h"
#include "bus/key_table.h"
#include "bus/handshake_limiter.h"
#include "bus/proxy.h"

enum {
	ZAP_FRAMES_MAX = 8, /* maximum of frames in a request */
	ZAP_USER_SIZE = 2 * KEY_SIZE + 1,
};

struct zap_policy {
	const struct key_table *keys;
	/* True if a client may connect. NULL: admit only enrolled keys. */
	bool (*admits)(
		void *context, enum bus_kind kind, const struct key *enrolled);
	void *context;
	struct handshake_failures *failures; /* refused clients, for the log */
	/* The proxy (proxy.h) in front of the public sockets; or NULL. */
	struct proxy *proxy;
	struct handshake_limiter *limiter; /* without the proxy; or NULL */
};

struct zap_answer {
	/* "200"; "300": refused for now; "400", "500"; NULL: send no answer */
	const char *status;
	const char *text; /* "OK", or the reason for a refusal */
	struct view id;   /* the request's id, borrowed from its frames */
	/* The User-Id: the client's CURVE key in hex. Empty: refused. */
	char user[ZAP_USER_SIZE];
};

/* Return the ZAP domain (a name) of a kind of server socket, or NULL for other
 * sockets. */
const char *zap_domain(enum bus_kind kind);

/* Decide on one authentication request. `frames` are its ZAP frames, from the
 * version on. */
void zap_decide(struct zap_answer *out, const struct view *frames, size_t count,
	const struct zap_policy *policy);

/* Get the client's key from its User-Id, or NULL if the table lacks it. A key
 * that was added after the handshake is found, too. */
const struct bus_key *zap_sender(
	const char *user, const struct key_table *keys);

/* Answer requests that wait on the handler's socket, up to a limit. Return true
 * if more may wait. */
bool zap_serve(void *socket, const struct zap_policy *policy);

#endif
