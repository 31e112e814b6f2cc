/* config/genesis_check.c -- see genesis_check.h. */
#include "config/genesis_check.h"

#include <stdio.h>

#include "contract/limits.h"
#include "contract/state/earth.h"
#include "po/po.h"

enum { POSITIONS_SINCE = 3, PADS_APART_SINCE = 4 }; /* protocol versions */

static const char *refuse_setting(
	char at[GENESIS_AT_BYTES], const char *path, const char *cause)
{
	snprintf(at, GENESIS_AT_BYTES, "%s", path);
	return cause;
}

static size_t count_voters(const struct genesis *genesis)
{
	size_t count = 0;

	for (size_t i = 0; i < genesis->node_count; i++)
		count += genesis->nodes[i].role == 2;
	return count;
}

static size_t count_parties(const struct genesis *genesis, enum party_role role)
{
	size_t count = 0;

	for (size_t i = 0; i < genesis->party_count; i++)
		count += genesis->parties[i].role == role;
	return count;
}

const char *genesis_check_counts(
	char at[GENESIS_AT_BYTES], const struct genesis *genesis)
{
	/* The honest voters must be a quorum even if all lying nodes are
	 * silent. */
	if (genesis->max_faulty > 0 &&
		count_voters(genesis) < 3 * (size_t)genesis->max_faulty + 1)
		return refuse_setting(at, "perch/max-faulty",
			N_("the value 1 needs at least 4 voters, 2 needs 7, "
			   "and 3 needs 10; add voters, or lower the value"));
	if (genesis->approvals > count_parties(genesis, ROLE_AUTHORITY))
		return refuse_setting(at, "perch/approvals",
			N_("the authority has fewer keys than this number of "
			   "approvals; use a smaller number"));

	if (genesis->port_count > genesis->limits.ports)
		return refuse_setting(at, "limits/ports",
			"the genesis has more ports than this limit; raise the "
			"limit");
	if (count_parties(genesis, ROLE_OPERATOR) > genesis->limits.operators)
		return refuse_setting(at, "limits/operators",
			"the genesis has more operators than this limit; raise "
			"the limit");
	return NULL;
}

/* True if one of the first `count` pads of a port is nearer than `cm` to a
 * point. */
static bool has_near_pad(const struct record_port *port, size_t count,
	struct earth_point point, uint32_t cm)
{
	for (size_t i = 0; i < count; i++) {
		const struct record_pad *pad = &port->pads[i];

		if (pad->position_count > 0 &&
			earth_is_within(
				point, EARTH_POINT(pad->position), cm - 1))
			return true;
	}
	return false;
}

static bool has_foreign_pad(
	const struct genesis *genesis, size_t port, struct earth_point point)
{
	for (size_t i = 0; i < port; i++) {
		const struct record_port *other = &genesis->ports[i];

		if (earth_is_within(point, EARTH_POINT(&genesis->locations[i]),
			    PAD_TO_FOREIGN_PORT_CM) &&
			has_near_pad(other, other->pads_count, point,
				PAD_TO_FOREIGN_PAD_CM))
			return true;
	}
	return false;
}

/* Check a position as op_set_pad_position does for the authority, against the
 * pads before it. Return the cause of a refusal, or NULL. */
static const char *check_position(
	const struct genesis *genesis, size_t port, size_t pad)
{
	const struct record_port *own = &genesis->ports[port];
	const struct record_location *location = &genesis->locations[port];
	struct earth_point point = EARTH_POINT(own->pads[pad].position);

	if (genesis->protocol_version < POSITIONS_SINCE)
		return N_("a pad's position needs protocol version 3; raise "
			  "the version, or remove the position");
	if (location->port.size == 0)
		return "a pad's position needs the port's latitude and "
		       "longitude; add them";
	if (!earth_is_within(point, EARTH_POINT(location), PAD_TO_PORT_CM_MAX))
		return N_("a pad must be within 400 m of its port's location; "
			  "check both positions on a map, and correct the "
			  "wrong position");
	if (has_near_pad(own, pad, point, PAD_TO_PAD_CM_MIN))
		return N_("an earlier pad of this port is less than 1 m away; "
			  "give each pad its own position");
	if (genesis->protocol_version >= PADS_APART_SINCE &&
		has_foreign_pad(genesis, port, point))
		return N_("a pad of an earlier port is less than 10 m away; "
			  "move one pad, or put both into one port");
	return NULL;
}

const char *genesis_check_positions(
	char at[GENESIS_AT_BYTES], const struct genesis *genesis)
{
	for (size_t i = 0; i < genesis->port_count; i++) {
		const struct record_port *port = &genesis->ports[i];

		for (size_t k = 0; k < port->pads_count; k++) {
			const struct record_pad *pad = &port->pads[k];
			const char *cause =
				pad->position_count > 0
					? check_position(genesis, i, k)
					: NULL;
			if (cause == NULL)
				continue;

			snprintf(at, GENESIS_AT_BYTES, "ports/%.*s/pads/%.*s",
				(int)port->name.size,
				(const char *)port->name.data,
				(int)pad->name.size,
				(const char *)pad->name.data);
			return cause;
		}
	}
	return NULL;
}
