/* fly/pilot/calls.h -- add a step's actions: calls, and texts for the crew. */
#ifndef PERCH_FLY_PILOT_CALLS_H
#define PERCH_FLY_PILOT_CALLS_H

#include "pilot_state.h"

struct pilot_action *pilot_act(
	struct pilot *pilot, enum pilot_action_kind kind);
/* Add a call, and store its ticket in `*call`. */
struct pilot_action *pilot_call(
	struct pilot *pilot, enum pilot_action_kind kind, uint64_t *call);
void pilot_call_timetable(
	struct pilot *pilot, uint64_t *call, const char *port, time_ms from);
void pilot_call_history(struct pilot *pilot, uint64_t *call,
	const struct perch_id *id, const struct history_cursor *cursor);
/* End the survey, and ignore the answers to its open calls. */
void pilot_drop_survey(struct pilot *pilot);
/* Make the change's next call, with `change_tx`. */
struct pilot_action *pilot_change(struct pilot *pilot,
	enum pilot_action_kind kind, pilot_handler *on_answer);
/* True if this is the answer to `*call`, which then becomes 0. */
bool pilot_is_answer(uint64_t *call, const struct pilot_answer *answer);
/* Empty a transaction, and return it. */
struct perch_tx *pilot_empty(struct perch_tx *tx);
/* Record the block of a granted transaction, which later reads must show. */
void pilot_note_block(struct pilot *pilot, const struct pilot_answer *answer);

/* Show an event. `code` is a word for scripts; `format` is marked with N_. */
__attribute__((format(printf, 3, 4))) void pilot_report(
	struct pilot *pilot, const char *code, const char *format, ...);
/* Show a state if it is new. The ground station also gets repetitions. */
__attribute__((format(printf, 3, 4))) void pilot_status(
	struct pilot *pilot, const char *code, const char *format, ...);
/* Show where a pad is, as seen from the aircraft. `listed`: its position in a
 * list of places, for a pilot without sites; or not valid. */
void pilot_show_way(struct pilot *pilot, const char *port, const char *pad,
	struct position listed);

#endif
