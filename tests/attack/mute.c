/* attack/mute.c -- a node that follows the ledger and reports good health, but
 * sends no signatures. */
/* test: links=perch_node */
#include "node/peers/links.h"

void __real_links_send(struct links *links, const struct key *to,
	enum message_type type, struct view body);
void __wrap_links_send(struct links *links, const struct key *to,
	enum message_type type, struct view body);

void __wrap_links_send(struct links *links, const struct key *to,
	enum message_type type, struct view body)
{
	if (type != MESSAGE_PRECOMMIT)
		__real_links_send(links, to, type, body);
}
