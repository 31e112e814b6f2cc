/* web/api/policy.h -- a port's own rules and prices. */
#ifndef PERCH_WEB_POLICY_H
#define PERCH_WEB_POLICY_H

#include "web/web.h"

void serve_policy(struct exchange *exchange);
void serve_forbidden(struct exchange *exchange);

#endif
