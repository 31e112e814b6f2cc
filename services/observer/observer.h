/* observer/observer.h -- the observer's state, and the functions of its parts.
 */
#ifndef PERCH_OBSERVER_OBSERVER_H
#define PERCH_OBSERVER_OBSERVER_H

#include "monitor/monitor.h"

/* Flags that select which events are printed as JSON lines. */
enum {
	JSON_BLOCK = 1,
	JSON_TX = 2,
	JSON_SLOT = 4,
	JSON_CHAIN = 8,
	JSON_STATUS = 16,
	JSON_NODE = 32, /* nodes up or down, their roles, and alarms */
	JSON_ALL = 63,
};

struct observer {
	struct monitor monitor;
	int signal_fd;
	/* settings and progress of the output */
	unsigned json_events; /* JSON_ flags; 0: print text, not JSON */
	bool screen, chains_only, paused;
	uint64_t print_from;     /* first height to print; 0: not known yet */
	bool has_warned_of_from; /* --from was reported as above the chain */
	unsigned printed_alarms;
	uint64_t printed_notes, printed_happenings;
};

/* ---- timetable.c ---- */
/* Replace the model's timetable with the ports of the ledger, and their
 * reservations of the next hour. Read them from the state that `replay` has
 * computed. */
void replay_timetable(
	const struct replay *replay, struct model *model, int64_t now);

/* ---- notes.c ---- */
/* Add notes about the last operations of a block to the model, like "alice
 * reserved haneda/a 02:50-02:55". The screen can show only ASCII. */
void note_block(struct monitor *monitor, const struct perch_block *block,
	bool is_ascii);

/* ---- print.c: JSON lines ---- */
/* Print the selected lines for an event that the monitor has processed. */
void print_event(struct observer *observer, const struct perch_event *event);
/* Print each alarm as a JSON line, or else on standard error. Skip an alarm
 * that was printed before, or that the terminal shows. */
void print_alarm(struct observer *observer);

/* ---- report.c: --status ---- */
/* Query every node once, print their states, and return the exit code. */
int report_status(struct observer *observer, bool as_json);
/* Print whether the node of --may-stop may be stopped. Return 0: yes, 1: no, 3:
 * no node has answered. */
int report_may_stop(
	struct observer *observer, const struct options *options, bool as_json);

#endif
