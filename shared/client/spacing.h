/* client/spacing.h -- pads that are too close for simultaneous movements.
 *
 * The ledger locks only a pad's own group, whatever the positions are. So a
 * controller treats groups with such pads as one group, and a pilot's programs
 * explain a wait in the same way. The functions are inline, because pure code
 * calls them.
 */
#ifndef PERCH_CLIENT_SPACING_H
#define PERCH_CLIENT_SPACING_H

#include <perch/records.h>
#include <string.h>

#include "contract/state/earth.h"

enum { SPACING_M = 10 }; /* least distance of pads in different groups */

static inline struct earth_point spacing_point_of(
	const struct perch_pad_position *position)
{
	/* The ledger counts 1e-7 degrees from the south pole and from 180 W. */
	return (struct earth_point){
		(uint64_t)((position->latitude + 90) * 1e7 + 0.5),
		(uint64_t)((position->longitude + 180) * 1e7 + 0.5)};
}

static inline bool spacing_is_close(
	const struct perch_pad_position *a, const struct perch_pad_position *b)
{
	double north = a->latitude - b->latitude;

	/* A thousandth of a degree of latitude is 111 m. */
	return north > -0.001 && north < 0.001 &&
	       earth_distance_cm(spacing_point_of(a), spacing_point_of(b)) <
		       100 * SPACING_M;
}

static inline bool spacing_are_joined(
	const struct perch_pad *a, const struct perch_pad *b)
{
	return strcmp(a->group, b->group) == 0 ||
	       (a->position_count > 0 && b->position_count > 0 &&
		       spacing_is_close(a->position, b->position));
}

/* Return a bit for each pad that a chain of equal groups and close positions
 * joins to the pad with this index, and for that pad itself. */
static inline unsigned spacing_group(const struct perch_port *port, size_t pad)
{
	size_t found[PERCH_PADS_MAX] = {pad}, count = 1;
	unsigned group = 1u << pad;

	for (size_t i = 0; i < count; i++) {
		for (size_t k = 0; k < port->pads_count; k++) {
			if ((group >> k & 1) != 0 ||
				!spacing_are_joined(
					&port->pads[found[i]], &port->pads[k]))
				continue;
			group |= 1u << k;
			found[count++] = k;
		}
	}
	return group;
}

/* Give all pads that are joined the group of the first of them. */
static inline void spacing_merge_groups(struct perch_port *port)
{
	unsigned merged = 0;

	for (size_t i = 0; i < port->pads_count; i++) {
		if ((merged >> i & 1) != 0)
			continue;

		unsigned group = spacing_group(port, i);
		for (size_t k = i + 1; k < port->pads_count; k++) {
			if ((group >> k & 1) != 0)
				memcpy(port->pads[k].group, port->pads[i].group,
					sizeof(port->pads[k].group));
		}
		merged |= group;
	}
}

#endif
