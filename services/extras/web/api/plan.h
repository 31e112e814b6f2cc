/* web/api/plan.h -- the requests for a plan that wait for the evaluator. */
#ifndef PERCH_WEB_API_PLAN_H
#define PERCH_WEB_API_PLAN_H

#include "web/web.h"

void plans_take(struct web *web, const struct perch_event *event);
/* Queue each request whose wait is over. Call this often while plans_are_busy.
 */
void plans_work(struct web *web);
bool plans_are_busy(const struct web *web);

#endif
