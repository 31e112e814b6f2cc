/* monitor/viewer.c -- see viewer.h. */
#include "monitor/viewer.h"

#include <string.h>

#include "contract/keys.h"

struct viewer viewer_of(
	const struct state *state, const struct key *key, bool is_closed)
{
	struct viewer viewer = {state, !is_closed, UINT32_MAX};

	if (is_closed && state_party_number(state, key, &viewer.number) &&
		state_party(state, key, &viewer.party))
		viewer.reads_all = viewer.party.role == ROLE_AUTHORITY ||
				   viewer.party.role == ROLE_OBSERVER;
	return viewer;
}

bool viewer_reads_party(const struct viewer *viewer, uint32_t party)
{
	return viewer->reads_all ||
	       (viewer->party.role != ROLE_NONE && viewer->number == party);
}

bool viewer_reads_port(const struct viewer *viewer, struct view name)
{
	struct record_port port;
	size_t index;

	if (viewer->reads_all)
		return true;
	if (viewer->party.role == ROLE_NONE ||
		!state_port_find(viewer->state, name, &index))
		return false;

	state_port_at(viewer->state, index, &port);
	return key_equal(&port.controller, &viewer->party.key);
}

/* The state lacks the keys that were replaced under protocol version 1. The
 * operator's name identifies their lines. */
static bool is_operator_of(
	const struct viewer *viewer, const struct logged_flight *line)
{
	struct key key;
	uint32_t party;

	if (line->operator_key.size != KEY_SIZE)
		return false;
	memcpy(&key, line->operator_key.data, KEY_SIZE);
	return state_key(viewer->state, &key, &party, NULL)
		       ? party == viewer->number
		       : view_equal(line->operator_name, viewer->party.name);
}

bool viewer_reads_line(
	const struct viewer *viewer, const struct logged_flight *line)
{
	if (viewer_reads_port(viewer, line->port) ||
		viewer_reads_port(viewer, line->planned_port))
		return true;
	if (viewer->party.role != ROLE_OPERATOR)
		return false;

	/* An owner and a hirer both plan from where the aircraft lands last, so
	 * each needs the live reservations of the other. */
	bool is_live = line->state != RESERVATION_NONE &&
		       line->state < RESERVATION_RELEASED;
	return is_operator_of(viewer, line) ||
	       view_equal(line->lender_name, viewer->party.name) ||
	       (is_live && state_aircraft_is_usable(viewer->state,
				   line->aircraft, &viewer->party.key));
}
