/* tests/model/timetable.h -- a model of the ledger's central rule: two
 * reservations of one pad group never overlap.
 *
 * The model is a plain list, which it builds from the changes that each block
 * reports to subscribers. It decides no operation, so a new operation needs no
 * code here. It shares no code with the contract's timetable or with
 * contract/invariants.h: it has no order and no index, and compares every
 * reservation with every other one.
 */
#ifndef PERCH_TESTS_MODEL_TIMETABLE_H
#define PERCH_TESTS_MODEL_TIMETABLE_H

#include "contract/contract.h"

enum { MODEL_RESERVATIONS_MAX = 4096, MODEL_NAME_BYTES = 33 };

struct model_window {
	char port[MODEL_NAME_BYTES], pad[MODEL_NAME_BYTES];
	time_ms start, end;
};

struct model_reservation {
	struct id id;
	struct model_window window;
	enum reservation_state state;
	uint64_t version, tier;
	/* As of the last reported change. An operation can set these two
	 * without such a change, so they are not compared with the state. */
	char aircraft[MODEL_NAME_BYTES];
	struct id pair; /* the flight's other reservation, or zeros */
};

/* A struct of zeros is the model of a genesis. */
struct model_timetable {
	size_t count;
	struct model_reservation list[MODEL_RESERVATIONS_MAX];
};

struct model_window model_window_of(
	struct view port, struct view pad, time_ms start, time_ms end);
/* Copy a model, without the unused part of its list. */
void model_copy(struct model_timetable *to, const struct model_timetable *from);
/* Return the reservation with this id, or NULL. */
const struct model_reservation *model_find(
	const struct model_timetable *model, const struct id *id);
/* True if a reservation is live in the pad group of a window, and nearer to the
 * window than the port's margins allow. The ports are those of `state`. */
bool model_collides(const struct model_reservation *reservation,
	const struct model_window *window, const struct state *state);

/* The following functions return what is wrong, or NULL. */

/* Apply one reported change. It must begin in the state in which the last
 * change of that reservation ended. */
const char *model_apply(
	struct model_timetable *model, const struct transition *change);
/* Check that `state` has exactly the reservations of the model, and that no two
 * of them overlap. */
const char *model_check(
	const struct model_timetable *model, const struct state *state);
/* Apply all changes of a block, and check the state after that block. */
const char *model_follow(struct model_timetable *model,
	const struct transitions *changes, const struct state *state);

#endif
