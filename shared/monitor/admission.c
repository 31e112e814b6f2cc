/* monitor/admission.c -- see admission.h. */
#include "monitor/admission.h"

#include "service/log.h"

void admission_log(const struct perch *client, const struct perch_event *event)
{
	static bool was_refused;

	if (event->type != PERCH_EVENT_NODE)
		return;

	bool is_refused = admission_is_refused(client);
	if (is_refused && !was_refused)
		log_warn("key",
			"the nodes do not admit this service; correct the "
			"setting key, or ask the authority to enrol that key "
			"(perch-wallet register observer)");
	was_refused = is_refused;
}
