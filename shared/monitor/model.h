/* monitor/model.h -- the data of a monitor: what the nodes report, and
 * verified blocks.
 *
 * monitor.c fills the model from events. The model uses no clock and no
 * socket, so that tests can feed it any event. Times are milliseconds UTC.
 */
#ifndef PERCH_MONITOR_MODEL_H
#define PERCH_MONITOR_MODEL_H

#include "gen/request.h"
#include "monitor/branches.h"
#include "service/options.h"
#include <perch/client.h>
#include "config/engine_names.h"

enum {
	MODEL_FINAL_MAX = 4096, /* number of final heights that are compared */
	MODEL_NOTES_MAX = 64,
	MODEL_ROWS_MAX = 512, /* maximum number of pads that are drawn */
	MODEL_BOOKINGS_MAX = 4096,
	/* Those of a genesis, and all operators that can be added. */
	MODEL_PARTIES_MAX = 1024 + 16384,
	MODEL_PARTY_SLOTS = 1 << 15,
	MODEL_RATE_SECONDS = 10,
	ALARM_SIZE = 400,
	MODEL_ALARMS_MAX = 64,
	MODEL_SPAN_MS = 60 * 60 * 1000, /* time that the timetable covers */
	MODEL_HAPPENINGS_MAX = 64,
	MODEL_LEADER = 2, /* value of observed_node.role for a leader */
};

/* One node's copy of one chain, with its last blocks. */
struct observed_chain {
	bool is_reported;
	struct branch reverted;
	/* Reorganisations since the start, and the depth of the deepest. */
	uint64_t reorganisations, deepest;
	uint64_t height, final_height;
	int64_t time; /* the newest block's time, in the last status */
	struct perch_hash hash, final_hash, state_root;
	uint64_t lowest; /* lowest height in the array `recent` */
	struct perch_hash recent[MODEL_RECENT_MAX]; /* index: height % size */
	size_t number_count;
	struct perch_number numbers[CHAIN_STATUS_NUMBERS_MAX];
};

/* The engine that makes a chain's blocks, and a planned change of it. */
struct observed_engine {
	unsigned now, next; /* such as CHAIN_RAFT */
	uint64_t from;      /* height of the first block of `now` */
	uint64_t next_from; /* the same of `next`; 0: no change is planned */
};

enum liveness { LIVENESS_UNKNOWN, LIVENESS_UP, LIVENESS_DOWN };

struct observed_node {
	char name[PERCH_NAME_MAX + 1];
	struct perch_key key;
	enum liveness liveness;
	int64_t since; /* time when the node came up or went down */
	char why[PERCH_WHY_MAX];
	unsigned role, mempool, peers;
	uint64_t term;
	char release[PERCH_NAME_MAX + 1];
	bool has_leader;
	struct perch_key leader;
	uint64_t links; /* bit i: connected to nodes[i] */
	bool is_alone;  /* a voter that reaches too few others for a quorum */
	bool is_hidden; /* down for this machine, but not for a running node */
	/* Progress (progress.h). The node must reach the final height `target`,
	 * which the network had at the monotonic time `target_at`. */
	uint64_t target;
	int64_t target_at;
	bool has_kept_up; /* reached a target in time */
	bool is_behind;   /* missed the last target */
	bool is_mute;     /* the other voters get no signatures from it */
	int64_t uptime;
	int64_t status_at; /* monotonic time of the node's last status */
	uint64_t score;    /* verified final blocks that it proposed */
	uint64_t invented; /* height of a false report; 0: none */
	uint64_t evidence; /* number of reported double signings */
	uint64_t evidence_request; /* id of the last request for evidence */
	/* The last nodes of which it has reported two signatures in round 0. */
	size_t accused_count;
	struct perch_key accused[PERCH_NODES_MAX];
	struct observed_chain chains[CHAINS];
};

/* A change that people want to read about. Only members that belong to its kind
 * are set. */
struct happening {
	enum happening_kind {
		HAPPENED_FORK,           /* a second block with one parent */
		HAPPENED_REORGANISATION, /* a node has replaced blocks */
		HAPPENED_NODE,           /* a node came up or went down */
		HAPPENED_ROLE,           /* a node has a new role */
		HAPPENED_ENGINE,         /* another engine makes the blocks */
	} kind;
	char node[PERCH_NAME_MAX + 1];
	int64_t time;
	/* fork, reorganisation, engine */
	unsigned chain;
	/* fork: its height; reorganisation: last height that stayed; engine:
	 * its first block */
	uint64_t height;
	uint64_t depth; /* reorganisation: number of reverted blocks */
	/* fork: later block; reorganisation: first block of the new branch */
	struct perch_hash hash;
	/* fork: earlier block; reorganisation: lowest reverted block */
	struct perch_hash other;
	/* node */
	bool up;
	char why[PERCH_WHY_MAX];
	/* role */
	unsigned role;
	uint64_t term;
	unsigned engine; /* engine: the new one */
};

/* The final block of a height, and the node that reported it first. */
struct final_block {
	uint64_t height; /* 0: unused entry */
	struct perch_hash hash, state_root;
	bool has_root, disputed;
	struct perch_key node; /* reporter's key; zeros: the observer itself */
};

struct observed_party {
	char name[PERCH_NAME_MAX + 1];
	struct perch_key key;
	bool is_operator;
	uint64_t granted;
};

/* A line of the timetable: one pad. */
struct row {
	char port[PERCH_NAME_MAX + 1];
	struct perch_pad pad;
};

struct booking {
	size_t row;
	char operator_name[PERCH_NAME_MAX + 1]; /* empty: not known */
	struct perch_reservation reservation;
};

struct note {
	int64_t time;
	bool refused;
	char text[256];
};

struct model {
	char network[PERCH_NAME_MAX + 1];
	unsigned chain; /* chain whose blocks and timetable are shown */
	/* The names of the chains, by number. Empty: the genesis lacks it. */
	char chain_names[CHAINS][PERCH_NAME_MAX + 1];
	size_t node_count, party_count, row_count, booking_count;
	struct observed_node nodes[PERCH_NODES_MAX];
	struct observed_party parties[MODEL_PARTIES_MAX];
	uint16_t party_slots[MODEL_PARTY_SLOTS]; /* hash table: index + 1 */
	struct row rows[MODEL_ROWS_MAX];
	size_t rows_left_out;
	struct booking bookings[MODEL_BOOKINGS_MAX];
	bool is_stale; /* the bookings are out of date */
	struct final_block final_blocks[CHAINS][MODEL_FINAL_MAX];
	struct rivals rivals[CHAINS][MODEL_HEIGHTS_MAX];
	struct chain_totals totals[CHAINS];
	/* Each chain's engine. `from` is 0 until a node reports the chain. */
	struct observed_engine engines[CHAINS];
	uint64_t happening_count;
	struct happening happenings[MODEL_HAPPENINGS_MAX];
	/* The final height that enough voters report, the monotonic time since
	 * which transactions have waited at that height (0: none wait), and for
	 * how long. */
	uint64_t confirmed;
	int64_t waiting_since, stalled_ms;
	unsigned alarms;
	char alarm[ALARM_SIZE]; /* text of the last alarm */
	char recent_alarms[MODEL_ALARMS_MAX][ALARM_SIZE]; /* a ring */
	/* totals of the verified blocks so far */
	uint64_t first_height, height, txs, granted, refused;
	int64_t rate_second; /* newest second counted in `rate` */
	unsigned rate[MODEL_RATE_SECONDS];
	uint64_t note_count;
	struct note notes[MODEL_NOTES_MAX];
};

/* Replace the list of nodes by the network's current nodes. Keep the data of
 * nodes that stay. */
void model_set_members(
	struct model *model, const struct perch_network *network);
/* Return a new entry of model->happenings, for the caller to fill. The next
 * call may overwrite the oldest one. */
struct happening *model_happening(struct model *model, enum happening_kind kind,
	size_t node, int64_t now);
void model_alarm(struct model *model, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
/* Return the next alarm that is still stored, or NULL. `seen` starts at 0. */
const char *model_next_alarm(const struct model *model, unsigned *seen);
void model_note(struct model *model, int64_t time, bool refused,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Return the name of a chain, or "unknown". */
const char *model_chain_name(const struct model *model, unsigned chain);
/* Each node reports how long transactions wait for a status, as a number like
 * "final_us". Return the median of all nodes, in microseconds, or 0 if no node
 * reports it. */
uint64_t model_median_wait(
	const struct model *model, unsigned chain, const char *number);
/* Return the hashes that the nodes have tried, each since its start. */
uint64_t model_hashes(const struct model *model, unsigned chain);
/* Return the transactions per second, over the last 9 full seconds. */
double model_rate(const struct model *model, int64_t now);
/* Return the node with this key, or NULL. */
const struct observed_node *model_node(
	const struct model *model, const struct perch_key *key);
/* Return the index of the party with this key, or -1. */
int model_party(const struct model *model, const struct perch_key *key);
/* Add a party with a new key. Return its index, or -1 if there is no room. */
int model_add_party(struct model *model, const struct observed_party *party);
/* Return the name of the party or node with this key, or else the key's first
 * digits, written to `room`. */
const char *model_name(
	const struct model *model, const struct perch_key *key, char room[12]);
/* Return the hash of a node's block at a height, or NULL if not stored. */
const struct perch_hash *observed_chain_block(
	const struct observed_chain *observed_chain, uint64_t height);
/* Return the number with this name, like "hash_rate", from the node's last
 * status, or 0. */
uint64_t observed_chain_number(
	const struct observed_chain *observed_chain, const char *name);
/* Return a role's name, like "leader". Never NULL. */
const char *model_role(unsigned role);
/* Return the first chain that the node has reported. If there is none, return
 * that of `raft`. */
const struct observed_chain *model_first_chain(
	const struct observed_node *node);
/* Write a UTC time to `room`, as "14:03", or as "14:03:22" with `seconds`.
 * Return `room`. */
const char *clock_text(char room[12], int64_t time, bool seconds);
bool same_hash(const struct perch_hash *a, const struct perch_hash *b);

/* ---- the timetable ---- */
/* Remove all pads and bookings. */
void model_clear_timetable(struct model *model);
/* Add a row for each pad of a port, then its bookings, then the next port. */
void model_add_port(struct model *model, const struct perch_port *port);
/* Return the booking, or NULL if it is left out. It has its operator's name
 * only if the genesis has it. */
struct booking *model_add_booking(
	struct model *model, const struct perch_reservation *reservation);

#endif
