/* lab/link.h -- a link, which holds a whole run of the laboratory.
 *
 * This parser checks a link, in the browser and in perch-sim. page/link.js
 * splits it in the same way.
 * run/docs/extras/lab/links.md has the format.
 */
#ifndef PERCH_LAB_LINK_H
#define PERCH_LAB_LINK_H

#include "consensus/engine.h"

enum {
	LAB_NODES_MAX = 7,
	LAB_CLICKS_MAX = 200,
	LAB_END_US = 600 * 1000000, /* the last moment of every run */
	LAB_ETCD = LAB_NODES_MAX,   /* the number of etcd in a set of nodes */
	LAB_ERROR_MAX = 200,
};

/* X(NAME, word, arguments). Arguments: n a node, s a set of nodes, w a way to
 * lie, f a factor, t seconds. */
#define CLICK_LIST(X)                                                          \
	X(CUT, "cut", "ss")                                                    \
	X(JOIN, "join", "ss")                                                  \
	X(HEAL, "heal", "")                                                    \
	X(KILL, "kill", "n")                                                   \
	X(RESTART, "restart", "n")                                             \
	X(LIE, "lie", "nw")                                                    \
	X(SLOW, "slow", "f")                                                   \
	X(CLOCK, "clock", "nt")                                                \
	X(LOSE, "lose", "n")                                                   \
	X(FORGET, "forget", "n")                                               \
	X(CLASH, "clash", "")

enum click_command {
#define X(name, word, arguments) CLICK_##name,
	CLICK_LIST(X)
#undef X
};

struct click {
	int64_t at_us;
	enum click_command command;
	/* A node is its number, a set has a bit for each node, and a way to lie
	 * is an enum lie_way. Unused arguments are 0. */
	int32_t arguments[2];
};

struct lab_link {
	const struct engine_ops *engine;
	const struct engine_ops *second_engine; /* side by side, or NULL */
	uint32_t seed, nodes, max_faulty;
	int64_t at_us;
	size_t click_count;
	struct click clicks[LAB_CLICKS_MAX]; /* earliest first */
};

/* The word for each enum lie_way. NULL ends the list. */
extern const char *const lab_lie_words[];

/* Read a link: a whole address, or the part after its `#`. Return false, with
 * cause and fix in `error`, if it is invalid. `out` is then undefined. */
bool lab_link_read(
	struct lab_link *out, char error[LAB_ERROR_MAX], struct view text);

#endif
