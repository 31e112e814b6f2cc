/* calls/sighting.h -- a reservation as a sender has seen it, and which later
 * changes an operation may undo. These functions are pure.
 *
 * The ledger refuses an operation that names an old version, and shows the
 * present one. A clearance raises the version, too, so a sender must be able to
 * repeat its operation. It must not undo a colleague's decision with that.
 */
#ifndef PERCH_CALLS_SIGHTING_H
#define PERCH_CALLS_SIGHTING_H

#include <perch/client.h>

#include "base/view.h"

#define VERSION_UNSEEN UINT32_MAX /* a version that no reservation has */

enum sighting_source {
	SIGHTING_NONE, /* nothing is known but the id, and perhaps the place */
	SIGHTING_CALLER, /* the caller has read it, perhaps long ago */
	SIGHTING_FRESH,  /* this call has read it */
	SIGHTING_STATED, /* a person has named the version: no other will do */
};

struct sighting {
	enum sighting_source source;
	struct perch_reservation reservation; /* an unknown port is empty */
};

/* `seen` has only its id, or else at least its place and version, too. */
struct sighting sighting_of(const struct perch_reservation *seen);
/* Return the version for an operation, which can be VERSION_UNSEEN. */
unsigned sighting_version(const struct sighting *self);

/* Take the place, the state and the version of a receipt. A receipt has no
 * flags, so the caller gives those that its operation has set. */
void sighting_update(struct perch_reservation *self,
	const struct perch_outcome *shown, unsigned flags);

/* True if a refusal tells whether the landing has a new emergency, or has
 * landed. Otherwise only a proof has those flags. */
bool sighting_is_explained(
	const struct sighting *self, const struct perch_outcome *refusal);
/* True if a go-around undoes nothing in a newer version of the landing. It
 * would undo a diversion, end an emergency, and recall a reported landing. */
bool sighting_may_go_around(
	const struct sighting *self, const struct perch_reservation *present);
/* True if nothing in a newer version says that the aircraft still flies. */
bool sighting_may_end(
	const struct sighting *self, const struct perch_reservation *present);
/* For a sender that has seen nothing: true if the landing that a refusal shows
 * has no emergency from after the time `began`. `ledger_time`: that of the
 * newest block after the refusal, or 0. */
bool sighting_is_older(const struct perch_outcome *refusal, time_ms began,
	time_ms now, time_ms ledger_time);

#endif
