/* web/access/access.c -- see access.h. */
#include "access.h"

#include <math.h>
#include <stdio.h>
#include <strings.h>

#include "base/hex.h"
#include "contract/keys.h"
#include "web/request.h"

enum { CHECK_MS = 100 }; /* a device's end passes without a block */

void access_open(struct web *web, bool is_public)
{
	const struct genesis *genesis = web->monitor.genesis;
	struct web_access *access = &web->access;
	uint64_t random[4];
	char digits[9];

	/* Without a key, no token outlasts this process. */
	for (size_t i = 0; i < 4; i++)
		random[i] = clock_random();
	access->is_closed = !is_public && !genesis->observers_anyone;
	access->issuer = token_issuer_of(
		web->seed != NULL ? web->seed : (const uint8_t *)random,
		&genesis->network, web->monitor.chain);

	/* Servers on different ports of a machine share a browser's cookies. */
	struct mac name =
		mac_make(&access->issuer.secret, "cookie", view_text(""));
	snprintf(access->cookie, sizeof(access->cookie), "perch-%s",
		hex_encode(digits, view_of(&name, 4)));
}

bool access_locks_out(struct web *web, const struct key *key)
{
	return web->access.is_closed &&
	       suspensions_lock_out(&web->access.suspensions, web->replay.state,
		       key, clock_wall());
}

bool access_admits(struct web *web, const struct key *key)
{
	const struct state *state = web->replay.state;
	struct record_key record;
	uint32_t party;

	/* The time of an idle ledger is old. */
	return state_may_send(state, key) && !access_locks_out(web, key) &&
	       (!state_key(state, key, &party, &record) ||
		       key_record_is_valid(&record, clock_wall()));
}

static bool has_lost_access(struct http_request *request)
{
	const struct web_request *own = web_request_of(request);

	return own->has_reader && !access_admits(web_of(request), &own->reader);
}

void access_work(struct web *web)
{
	struct web_access *access = &web->access;
	uint64_t height = state_height(web->replay.state);
	time_ms now = clock_monotonic();

	if (!access->is_closed ||
		(height == access->checked_height && now < access->check_at))
		return;

	access->checked_height = height;
	access->check_at = now + CHECK_MS;
	http_server_cut(web->server, has_lost_access);
}

/* ---- requests ---- */

static bool has_state(const struct web *web)
{
	return !isinf(freshness_age(&web->freshness, &web->monitor));
}

bool access_check_state(struct http_request *request)
{
	if (has_state(web_of(request)))
		return true;
	web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "behind",
		"this server has not received the current state from the nodes "
		"yet, so it cannot check which keys are enrolled; try again in "
		"a second");
	return false;
}

/* A proxy may have an Authorization of its own, such as a password. */
static bool read_token(const struct http_request *request, struct key *out)
{
	const struct web_access *access = &web_of(request)->access;
	const char *header = http_header(request, "Authorization");
	const char *token =
		header != NULL && strncasecmp(header, "Bearer ", 7) == 0
			? header + 7
			: http_cookie(request, access->cookie);

	return token != NULL &&
	       token_open(&access->issuer, out, token, clock_wall());
}

/* The nodes' keys have no party, and share a group. Two keys with the same
 * first bytes share a member's part, but only within their own party. */
static void set_owner(struct http_request *request, const struct key *key)
{
	uint32_t party;

	if (!state_party_number(web_of(request)->replay.state, key, &party))
		party = UINT32_MAX;
	http_set_owner(
		request, party, (uint16_t)(key->bytes[0] << 8 | key->bytes[1]));
}

bool access_may_read(struct http_request *request)
{
	struct web *web = web_of(request);
	struct web_request *own = web_request_of(request);

	if (!web->access.is_closed)
		return true;
	own->has_reader = read_token(request, &own->reader) && has_state(web) &&
			  access_admits(web, &own->reader);
	if (own->has_reader)
		set_owner(request, &own->reader);
	return own->has_reader;
}

struct viewer access_viewer(struct http_request *request)
{
	const struct web *web = web_of(request);

	return viewer_of(web->replay.state, &web_request_of(request)->reader,
		web->access.is_closed);
}

bool access_check_list(struct http_request *request, bool may_read)
{
	if (!may_read)
		web_refuse(
			request, HTTP_FORBIDDEN, "role", "%s", VIEWER_REFUSAL);
	return may_read;
}

void access_refuse(struct http_request *request, const char *text)
{
	web_refuse(request, HTTP_UNAUTHORIZED, "sign_in", "%s", text);
	http_add_header(request, "WWW-Authenticate", "Bearer");
}

bool access_check(struct http_request *request)
{
	struct key key;

	if (access_may_read(request))
		return true;

	if (!read_token(request, &key))
		access_refuse(request,
			"this network is closed to anonymous readers, and the "
			"request has no valid token; reload the page, or sign "
			"in as described in `perch-wallet sign-in --help`");
	else if (has_state(web_of(request)) &&
		 access_locks_out(web_of(request), &key))
		access_refuse(request, SUSPENSION_TEXT);
	else if (access_check_state(request))
		access_refuse(request,
			"the key of this token is no longer enrolled; sign in "
			"with another key");
	return false;
}
