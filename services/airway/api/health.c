/* airway/api/health.c -- GET /awshealth/check.html, for a load balancer.
 *
 * The service is healthy if it gets the ledger's newest state. The call needs
 * no token, so only a few of them ask the nodes at once. The others get the
 * last result.
 */
#include "health.h"

#include "clock/clock.h"
#include "airway/call.h"
#include "airway/ledger/ledger.h"

enum { ASKING_MAX = 4, RESULT_MS = 5000 };

void serve_health(struct api_call *call)
{
	struct airway *airway = call->airway;
	size_t asking = 0;

	for (const struct api_call *at = airway->waiting; at != NULL;
		at = at->next)
		asking += at->serve == serve_health;

	if (call->is_fresh)
		airway->healthy_until = clock_monotonic() + RESULT_MS;
	else if (asking < ASKING_MAX && !ledger_is_fresh(call))
		return;

	if (clock_monotonic() < airway->healthy_until)
		call_answer(call, NULL);
	else
		call_refuse(call, MHD_HTTP_SERVICE_UNAVAILABLE,
			TEXT(call, "the ledger does not answer; see "
				   "perch-observer --status"));
}
