/* web/access/access.h -- admits only enrolled keys to a closed network.
 *
 * A closed network admits the same keys here as at its nodes. A request proves
 * its key with a token (tokens.h), which api/session.c gives out. The ledger's
 * state decides for each request whether that key is still enrolled.
 */
#ifndef PERCH_WEB_ACCESS_H
#define PERCH_WEB_ACCESS_H

#include "http/request.h"
#include "monitor/viewer.h"
#include "service/suspensions.h"
#include "tokens.h"

struct web;

struct web_access {
	bool is_closed;
	struct token_issuer issuer;
	char cookie[16];         /* its name */
	uint64_t checked_height; /* the state's, at the last access_work */
	time_ms check_at;
	struct suspensions suspensions;
};

/* is_public: let anybody read, whatever the genesis says. */
void access_open(struct web *web, bool is_public);
/* Cut the open requests and streams of keys that are no longer enrolled. Call
 * this after new blocks and before their data is sent, and as time passes. */
void access_work(struct web *web);

/* True if a key may not read because its party is suspended. */
bool access_locks_out(struct web *web, const struct key *key);
/* True if a key is enrolled now, and not locked out. */
bool access_admits(struct web *web, const struct key *key);

/* True if the state has reached the nodes' final block since the start. Else
 * answer with 503: an old state lacks new keys, and has removed ones. */
MUST_CHECK bool access_check_state(struct http_request *request);
/* True if the network is open, or the request has the token of an enrolled key.
 * That key is then the request's `reader`. */
bool access_may_read(struct http_request *request);
/* The same, but answer with an error if the result is false. */
MUST_CHECK bool access_check(struct http_request *request);
/* Return the permissions of an admitted request. */
struct viewer access_viewer(struct http_request *request);
/* Return `may_read`, a result of monitor/viewer.h. If false, answer with 403.
 */
MUST_CHECK bool access_check_list(struct http_request *request, bool may_read);
/* Answer with 401, and with a text that says why. */
void access_refuse(struct http_request *request, const char *text);

#endif
