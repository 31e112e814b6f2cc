/* node/etcd/json.h -- the bodies of requests to etcd's JSON gateway, and its
 * answers. Keys and values are in base64 there, and numbers are texts.
 */
#ifndef PERCH_NODE_ETCD_JSON_H
#define PERCH_NODE_ETCD_JSON_H

#include <cjson/cJSON.h>

#include "etcd.h"

enum { ETCD_BODY_MAX = BLOCK_BYTES_MAX / 3 * 4 + 4096, ETCD_WHY_MAX = 200 };

/* Each function writes a request to `body` (ETCD_BODY_MAX bytes), and returns
 * it. prefix: see etcd_prefix. */

/* Read the head, the leader, and the first blocks after request->from. */
const char *etcd_view_body(
	char *body, const char *prefix, const struct etcd_request *request);
/* Add a block, or else do the same as etcd_view_body. */
const char *etcd_put_body(char *body, const char *prefix,
	const struct etcd_request *request, struct view block);
/* Become the leader if `term` is still the leader's term (0: none leads). */
const char *etcd_lead_body(char *body, const char *prefix, uint64_t since,
	uint64_t term, uint64_t lease, const struct key *self);
const char *etcd_watch_body(char *body, const char *prefix);

/* Read the answer to one of the first two. lease: that of the leader. Return
 * NULL if the answer is malformed, with the cause and the fix in `why`. The
 * caller frees the result. */
struct etcd_result *etcd_read_view(const cJSON *answer, const char *prefix,
	const struct etcd_request *request, uint64_t *lease,
	char why[ETCD_WHY_MAX]);
/* Return a number of an object, or 0 if it has none from 1 to 2^63 - 1. */
uint64_t etcd_number(const cJSON *object, const char *name);

#endif
