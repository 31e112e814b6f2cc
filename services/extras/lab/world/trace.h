/* lab/world/trace.h -- a running hash of all events and, with --trace, a line
 * of text for each.
 *
 * The hash is made from the numbers, not from the text, so a run has the same
 * hash with and without --trace.
 */
#ifndef PERCH_LAB_WORLD_TRACE_H
#define PERCH_LAB_WORLD_TRACE_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* X(NAME, word, names of the event's three numbers). A number with an empty
 * name is not printed. */
#define NOTE_LIST(X)                                                           \
	X(START, "start", "tip", "base", "record")                             \
	X(CRASH, "CRASH", "lost", "", "")                                      \
	X(TIMER, "timer", "", "", "")                                          \
	X(RECEIVE, "<- node", "from", "bytes", "blocks")                       \
	X(REFUSE, "refuses", "from", "error", "")                              \
	X(SEND, "-> node", "to", "bytes", "blocks")                            \
	X(FORWARD, "forward", "to", "tx", "")                                  \
	X(FORWARDED, "forwarded", "from", "tx", "error")                       \
	X(SAVE, "save", "task", "blocks", "record")                            \
	X(SAVED, "saved", "task", "tip", "")                                   \
	X(ORDERED, "ordered", "height", "block", "")                           \
	X(REVERTED, "REVERTED above", "height", "", "")                        \
	X(FINAL, "final", "height", "block", "")                               \
	X(SNAPSHOT, "snapshot", "height", "bytes", "")                         \
	X(SNAPSHOT_SAVED, "snapshot kept", "height", "", "")                   \
	X(COMPACT, "log begins after", "height", "left", "")                   \
	X(FETCH, "fetch state", "height", "from", "")                          \
	X(FETCHED, "fetched state", "height", "from", "task")                  \
	X(MEMBERS, "members", "", "", "")                                      \
	X(HALT, "HALT", "error", "height", "")                                 \
	X(BUILD, "build", "", "", "")                                          \
	X(SUBMIT, "submit", "client", "tx", "error")                           \
	X(ANSWER, "answer", "client", "tx", "status")                          \
	X(READ, "read", "client", "task", "")                                  \
	X(READ_DONE, "read done", "task", "ok", "height")                      \
	X(ASK, "asks", "node", "tx", "attempt")                                \
	X(ANSWERED, "answered", "node", "tx", "status")                        \
	X(WIPE, "WIPED", "backup", "", "")                                     \
	X(RECOVERED, "recovered", "height", "", "")                            \
	X(FAULT, "FAULT", "kind", "x", "y")                                    \
	X(MEND, "mend", "kind", "x", "")                                       \
	X(HEAL, "HEAL", "core", "", "")                                        \
	X(LEADER, "leads", "term", "", "")                                     \
	X(ENGINE, "ENGINE", "number", "since", "")                             \
	X(MINE, "mine", "task", "height", "bytes")                             \
	X(MINED, "FOUND", "task", "", "")                                      \
	X(SIGN, "sign", "height", "block", "")                                 \
	X(CERTIFIED, "certified", "height", "", "")                            \
	X(JUSTIFIED, "justified", "height", "", "")                            \
	X(BLAME, "blames", "node", "fault", "height")                          \
	X(LIE, "LIES", "packet", "to", "")                                     \
	X(ETCD, "-> etcd", "from", "put", "lead")                              \
	X(ETCD_ANSWER, "<- etcd", "head", "term", "blocks")                    \
	X(ETCD_RESTORED, "ETCD RESTORED", "head", "lost", "")                  \
	X(EVIDENCE, "EVIDENCE against", "node", "height", "")

enum trace_note {
#define X(name, word, a, b, c) NOTE_##name,
	NOTE_LIST(X)
#undef X
};

struct sim_trace {
	uint64_t hash;
	uint64_t count;
	FILE *out; /* file to print the events to, or NULL */
};

void trace_clear(struct sim_trace *trace);
/* Add an event. `who` is 'n' for a node, 'c' for a client, '-' for the
 * world. */
void trace_note(struct sim_trace *trace, int64_t now_us, char who,
	uint32_t number, enum trace_note note, uint64_t a, uint64_t b,
	uint64_t c);
/* Print a remark, which is not part of the hash. */
void trace_remark(struct sim_trace *trace, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
/* Add bytes to the hash, and print nothing. */
void trace_bytes(struct sim_trace *trace, const void *bytes, size_t size);

#endif
