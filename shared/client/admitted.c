/* client/admitted.c -- see admitted.h. */
#include "admitted.h"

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
