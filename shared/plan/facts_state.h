/* plan/facts_state.h -- how the facts are stored. All arrays are owned. */
#ifndef PERCH_PLAN_FACTS_STATE_H
#define PERCH_PLAN_FACTS_STATE_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/contract.h"
#include "plan/grow.h"
#include "plan/plan.h"

/* A pad is its position in its port. A set of pads has a bit for each. */
enum { NO_PAD = -1 };

/* A time in which pads cannot be booked. */
struct known_block {
	enum plan_note_kind kind; /* NOTE_TAKEN, NOTE_CLOSED or NOTE_RULE */
	unsigned pads;
	time_ms start, end;
	char detail[PLAN_DETAIL_SIZE];

	/* A reservation has these. */
	struct perch_id id;
	char aircraft[PLAN_NAME_SIZE];
	int pad;
	unsigned movement, tier;
	bool is_parked;
	bool is_in_air; /* a landing that is not cleared */
	bool is_asked;
	bool is_unseen_emergency; /* an aircraft in the air may overlap it */

	/* A refused window stands for each one of its aircraft that is at least
	 * as long, and starts before this time, but not earlier. */
	time_ms next_start;
};

struct known_port {
	size_t number; /* its position in the facts */
	bool exists;   /* false: only the record's name is known */
	struct perch_port record;
	struct local_time clock;
	char title[PLAN_DETAIL_SIZE];
	unsigned groups[PERCH_PADS_MAX]; /* the pads that share each approach */

	struct known_block *taken;   /* sorted by start */
	struct known_block *present; /* those whose aircraft is on the pad */
	struct known_block *closed, *refused;
	struct period *covered; /* the timetable is known; none touch */
	size_t taken_count, present_count, closed_count, refused_count,
		covered_count;
	time_ms longest_ms; /* among `taken` */
};

struct known_change {
	uint64_t height;
	unsigned cause;
	time_ms start, end;
	char aircraft[PLAN_NAME_SIZE];
};

/* A reservation of the company. */
struct known_row {
	struct perch_reservation record; /* version 0: from a line of the log */
	const struct known_port *port;
	time_ms own_ms;
	bool is_proved; /* nothing replaces the record */
	bool is_closed; /* by the same proof, its pad is closed in its window */

	/* The log has the window before any go-around or diversion. */
	const struct known_port *planned_port; /* NULL: no line was added */
	char planned_pad[PLAN_NAME_SIZE];
	time_ms planned_start;
	bool has_moved; /* a port has reported its take-off or landing */

	bool is_history_done;
	struct known_change *changes;
	size_t change_count;
	/* As booked, by the history. A diversion removes it from the record. */
	char alternate_port[PLAN_NAME_SIZE], alternate_pad[PLAN_NAME_SIZE];
	char booked_pad[PLAN_NAME_SIZE];
};

struct plan_facts {
	struct known_port **ports;
	struct known_row *rows;
	struct plan_need *done; /* except timetables and histories */
	size_t port_count, row_count, done_count;

	/* A hash table of the rows by id. Each entry is 1 + a position, or 0.
	 */
	size_t *by_id, by_id_size;
};

/* Copy a text to an array. A longer one is cut. */
#define SET_TEXT(array, text) known_copy(array, sizeof(array), text)
void known_copy(char *out, size_t size, const char *text);

/* These return NULL or NO_PAD if there is none. */
struct known_port *known_find_port(
	const struct plan_facts *facts, const char *name);
struct known_row *known_find_row(
	const struct plan_facts *facts, const struct perch_id *id);
int known_find_pad(const struct known_port *port, const char *name);

/* Return the position of the first of `taken` that starts at `start` or later.
 */
size_t known_seek(const struct known_port *port, time_ms start);
/* True if this need, or a wider one, is done. */
bool known_is_done(
	const struct plan_facts *facts, const struct plan_need *need);

/* price.c: add to a cost. False: it has too many currencies. */
bool cost_add(struct plan_cost *cost, const char *currency, int64_t more,
	uint64_t fee);

/* price.c: correct a quoted step by its outcome in a dry run. */
void cost_take_receipt(
	struct plan_step *step, const struct perch_outcome *granted);

static inline time_ms latest_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

static inline unsigned all_pads(const struct known_port *port)
{
	return (1u << port->record.pads_count) - 1;
}

#endif
