/* monitor/viewer.h -- who may read a statement, a flight log or a calendar.
 *
 * In a closed network, these lists are for the parties concerned, the authority
 * and observers. A device reads what its party reads. The evaluator applies
 * these rules to its clients. perch-web queries the evaluator with its own key,
 * so it applies the same rules to its users.
 */
#ifndef PERCH_MONITOR_VIEWER_H
#define PERCH_MONITOR_VIEWER_H

#include "contract/state.h"
#include "gen/request.h"
#include "po/po.h"

/* The text of a refusal. The wallet translates it, so it has no colon. */
#define VIEWER_REFUSAL                                                         \
	N_("in a closed network, only the company or port concerned, the "     \
	   "authority and observers may read this list; use one of their "     \
	   "keys")

/* The permissions of a key. Valid until the state changes. */
struct viewer {
	const struct state *state;
	bool reads_all;
	uint32_t number;           /* of its party; UINT32_MAX: it has none */
	struct record_party party; /* zeros if it has none */
};

/* `key` is ignored unless the network is closed. */
struct viewer viewer_of(
	const struct state *state, const struct key *key, bool is_closed);

/* True if the viewer may read the lists of the party with this number. */
bool viewer_reads_party(const struct viewer *viewer, uint32_t party);
/* True if the viewer may read the lists of the port with this name. */
bool viewer_reads_port(const struct viewer *viewer, struct view name);
/* True if the viewer may read this line of an aircraft's flight log, which can
 * have the flights of several operators. */
bool viewer_reads_line(
	const struct viewer *viewer, const struct logged_flight *line);

#endif
