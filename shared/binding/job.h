/* binding/job.h -- what a call of binding/calls can use.
 *
 * A call reads its arguments, connects, makes a complete call of libperch, and
 * writes one value:
 *
 *	struct perch_id id = arg_id(job, "reservation");
 *
 *	if (!job_connect(job) || !perch_read_reservation(&job->call, &id,
 *&found)) return false; put_reservation(job, NULL, &found); return true;
 *
 * A wrong argument sets the job's error, and reads as zero or empty. So a call
 * reads all arguments first, and then asks job_is_valid or job_connect.
 */
#ifndef PERCH_BINDING_JOB_H
#define PERCH_BINDING_JOB_H

#include <msgpack.h>
#include <perch/reading.h>

#include "binding/binding.h"
#include "calls/connect.h"
#include "gen/table.h"

/* Where a call runs. Each lane has its own limit of threads, so bookings never
 * delay a call about a moving aircraft. */
enum lane {
	LANE_AT_ONCE,  /* in the caller's thread, because it never waits */
	LANE_ORDINARY, /* bookings and queries */
	LANE_URGENT,
	LANE_ENDLESS, /* it waits for news, for any time */
	LANES,
};

/* The kind of an object that a client has opened. */
struct object_type {
	void (*free)(void *state);
};
/* The kind of a client itself. */
extern const struct object_type client_type;

struct binding_call {
	const char *name;               /* NULL: the end of a table */
	const struct object_type *type; /* of its object; NULL: it has none */
	enum lane lane;
	/* Write one value, or none for nil. False: job->call.error is set. */
	bool (*run)(struct perch_job *job);
};
/* The table of each file in binding/calls. The last entry is NULL. */
extern const struct binding_call *const binding_calls[];

/* The settings of a client. They never change. */
struct session_settings {
	struct connection connection;
	bool can_sign; /* it has a key file */
	int64_t timeout_ms;
};

enum { PUT_DEPTH_MAX = 32 };

struct perch_job {
	struct perch_call call;
	const struct session_settings *settings; /* NULL: it has no object */
	void *state;        /* of an object that is no client */
	time_ms started_at; /* clock_uptime() of perch_job_start */
	const msgpack_object *arguments;
	/* With PERCH_NOT_AS_DECLARED, the error includes this. */
	struct perch_reservation landing;

	/* The rest is private to this layer. */
	const struct binding_call *kind;
	struct perch_object *object, *made;
	struct process *process;
	struct shared_client *link;
	TAILQ_ENTRY(perch_job) queue;
	void (*on_end)(void *context);
	void *context;
	pthread_cond_t ended;
	bool has_ended, is_freed;

	msgpack_unpacked unpacked;
	msgpack_sbuffer result;
	size_t depth;
	struct open_value {
		size_t at; /* the offset of its head in `result` */
		uint32_t count;
	} open[PUT_DEPTH_MAX];
	uint8_t transaction[PERCH_TX_BYTES_MAX];
	uint8_t input[];
};

/* ---- clients and objects (session.c) ---- */

/* False if an argument was wrong. */
bool job_is_valid(const struct perch_job *job);
/* The same, and false without a key file. */
bool job_can_sign(struct perch_job *job);
/* Like job_is_valid. Also give job->call the client that all jobs share. */
bool job_connect(struct perch_job *job);
/* Like job_connect, for a call that needs a key file. */
bool job_connect_signer(struct perch_job *job);
/* Like job_connect, with a client that belongs to the job's object, such as a
 * stream. If *client is NULL, open one. */
bool job_connect_own(struct perch_job *job, struct perch **client);
/* Make the client of the call "open". */
void job_make_client(
	struct perch_job *job, const struct session_settings *settings);
/* Make an object that owns `state`. Several of its jobs can run at once. */
void job_make_object(
	struct perch_job *job, const struct object_type *type, void *state);
/* Return this client's claim to a port's lease. It lasts as long as the client.
 */
struct perch_tenure *job_tenure(struct perch_job *job, const char *port);

/* ---- arguments (arguments.c) ---- */

/* Set the job's error, unless it has one. A package raises its language's error
 * for a wrong value, or for a wrong type. These return false. */
[[gnu::format(printf, 2, 3)]] bool job_refuse(
	struct perch_job *job, const char *format, ...);
bool job_refuse_type(struct perch_job *job, const char *name,
	const msgpack_object *value, const char *wanted);

/* Return an entry of a map. NULL: it is missing or nil, or this is no map. */
const msgpack_object *map_find(const msgpack_object *map, const char *name);
static inline const msgpack_object *arg(
	const struct perch_job *job, const char *name)
{
	return map_find(job->arguments, name);
}

/* Read a value that errors call `name`. NULL reads as 0 or as empty, which must
 * be within the limits, too. Results are valid until the job ends. */
uint64_t read_uint(struct perch_job *job, const char *name,
	const msgpack_object *value, uint64_t min, uint64_t max);
const char *read_text(struct perch_job *job, const char *name,
	const msgpack_object *value, size_t min, size_t max);
struct view read_bytes(struct perch_job *job, const char *name,
	const msgpack_object *value, size_t min, size_t max);
msgpack_object_array read_list(struct perch_job *job, const char *name,
	const msgpack_object *value, size_t min, size_t max);
/* Read `size` bytes from hex digits. */
void read_hex(struct perch_job *job, const char *name,
	const msgpack_object *value, void *out, size_t size);
/* Read the id of a reservation from hex digits, or from a Reservation. */
struct perch_id read_id(
	struct perch_job *job, const char *name, const msgpack_object *value);

/* Read an argument. */
uint64_t arg_uint(struct perch_job *job, const char *name, uint64_t max);
int64_t arg_time(struct perch_job *job, const char *name);
bool arg_flag(struct perch_job *job, const char *name);
const char *arg_text(struct perch_job *job, const char *name, size_t max);
const char *arg_name(struct perch_job *job, const char *name); /* not empty */
const char *arg_path(struct perch_job *job, const char *name); /* NULL: none */
struct perch_id arg_id(struct perch_job *job, const char *name);
/* Read the fields of a Reservation. False: the argument is only an id, and
 * `out` has nothing else. */
bool arg_reservation(
	struct perch_job *job, const char *name, struct perch_reservation *out);

/* ---- messages of the schemas (fields.c) ---- */

/* Encode a map by a rule. Fields that it lacks are 0 or empty, and the ids of
 * aircraft are converted. Return the bytes in `out`. */
struct view fields_encode(struct perch_job *job, const struct schema_rule *rule,
	const msgpack_object *map, uint8_t *out, size_t size);
/* Add the operations of a list of [name, fields] to a transaction. */
void fields_add_operations(
	struct perch_job *job, const msgpack_object *list, struct perch_tx *tx);
/* Write a message that `rule` accepts as a map; with NULL, an empty map. */
void put_fields(struct perch_job *job, const char *name,
	const struct schema_rule *rule, struct view bytes);

/* ---- results (put.c). `name` is NULL for a value that is in no map. ---- */

/* Begin a record of this type, a plain map (NULL), or a list. */
void put_map(struct perch_job *job, const char *name, const char *type);
void put_list(struct perch_job *job, const char *name);
void put_end(struct perch_job *job);

void put_nil(struct perch_job *job, const char *name);
void put_flag(struct perch_job *job, const char *name, bool value);
void put_int(struct perch_job *job, const char *name, int64_t value);
void put_uint(struct perch_job *job, const char *name, uint64_t value);
void put_real(struct perch_job *job, const char *name, double value);
void put_text(struct perch_job *job, const char *name, const char *text);
void put_view(struct perch_job *job, const char *name, struct view text);
void put_bytes(struct perch_job *job, const char *name, struct view bytes);
/* Write up to 64 bytes as hex digits. */
void put_hex(struct perch_job *job, const char *name, const void *bytes,
	size_t size);
void put_time(struct perch_job *job, const char *name, int64_t time);
/* The same, but nil for 0. */
void put_time_or_nil(struct perch_job *job, const char *name, int64_t time);
/* Return "any", "departure" or "arrival". */
const char *movement_name(unsigned movement);

/* ---- records (values.c) ---- */

void put_reservation(struct perch_job *job, const char *name,
	const struct perch_reservation *reservation);
/* Write the list of a pad's stops, and its lock or nil. */
void put_stops(
	struct perch_job *job, const char *name, const struct perch_pad *pad);
void put_lock(
	struct perch_job *job, const char *name, const struct perch_pad *pad);
void put_pad(struct perch_job *job, const char *name,
	const struct perch_pad *pad, int64_t now);
/* Write the name of a kind of operation, such as "reserve". */
void put_operation_name(struct perch_job *job, const char *name, unsigned kind);
void put_operation(struct perch_job *job, const struct perch_key *signer,
	unsigned kind, struct view body, const struct perch_outcome *outcome);
void put_block(struct perch_job *job, const struct perch_block *block);
/* Replace the job's result by its error. */
void put_error(struct perch_job *job);

#endif
