/* monitor/admission.c -- see admission.h. */
#include "monitor/admission.h"

#include "service/log.h"

bool admission_is_refused(const struct perch *client)
{
	struct perch_node_info node;
	bool refuses = false;

	for (int i = 0; perch_node_at(client, i, &node); i++) {
		if (node.link == PERCH_UP)
			return false;
		refuses = refuses || node.err == PERCH_ERR_ROLE;
	}
	return refuses;
}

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
