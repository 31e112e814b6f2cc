/* airway/airway.h -- perch-airway: the port service of Japan's drone airways,
 * on the ledger.
 *
 * One thread does everything. A handler (serve_...) looks at the ledger's state
 * and answers, or it lets the call wait: for the newest block, or for a
 * transaction. Then it runs again from its start, so it keeps no state.
 */
#ifndef PERCH_AIRWAY_AIRWAY_H
#define PERCH_AIRWAY_AIRWAY_H

#include <microhttpd.h>

#include "crypto/crypto.h"
#include "mqtt/broker.h"
#include "monitor/monitor.h"
#include "po/po.h"
#include "wire/aircraft_id.h"
#include "token.h"
#include "scheduler.h"

enum {
	COMPANIES_MAX = 64,
	CONTROLLER_KEYS_MAX = 64,
	ALIASES_MAX = 1024,
	USERS_MAX = 4096,
	COMPANY_CONNECTIONS_MAX = 64, /* each has one call at a time */
	UNKNOWN_CONNECTIONS_MAX = 256,
	UNREAD_BYTES_MAX = 16 << 20, /* then a company gets no more answers */
	PAD_ID_MAX = 100,            /* bytes of a dronePortId */
};

struct company {
	const char *id; /* operator_id; NULL: the readers of open data */
	struct keypair pair;
	uint64_t may_rescind; /* bit n: company n lets it withdraw flights */
	size_t unread_bytes;  /* answers that it has not taken yet */
};

/* A token's operator_id that stands for a company. */
struct api_user {
	const char *id;
	struct company *company;
};

/* The serial number on the ledger for an aircraftId. */
struct alias {
	struct id aircraft;
	struct aircraft_id serial;
};

/* A dronePortId that a pad had before it came to the ledger. */
struct pad_alias {
	const char *id, *port, *pad;
};

/* The key of the connections to the nodes. */
struct identity {
	bool has_own;
	struct keypair own;   /* --key */
	size_t index;         /* number of the key in use */
	size_t refusals;      /* keys that were refused in a row */
	time_ms paused_until; /* monotonic */
};

struct airway {
	struct monitor monitor;
	struct replay replay;
	struct identity identity;
	bool was_fresh; /* the state has been the newest one since its download
			 */
	time_ms timeout_ms;
	uint64_t max_untold;       /* see may_sign */
	bool is_japanese;          /* language without Accept-Language */
	bool has_no_outside_ports; /* see may_be_round_trip */
	struct tokens tokens;
	size_t company_count, controller_count, alias_count, pad_alias_count;
	struct company companies[COMPANIES_MAX], open_data;
	const struct company *owner; /* may change ports; NULL: nobody */
	size_t user_count;
	struct api_user users[USERS_MAX];
	time_ms healthy_until; /* monotonic; see health.c */
	struct keypair controllers[CONTROLLER_KEYS_MAX];
	struct alias aliases[ALIASES_MAX];
	struct pad_alias pad_aliases[ALIASES_MAX];
	struct hash api_key;         /* SHA-256; zero: no key is accepted */
	struct broker *broker;       /* NULL: there is no telemetry */
	const char *telemetry_topic; /* may have a level + for a port's id */
	cJSON *weather;              /* the last measurements, by dronePortId */
	struct scheduler scheduler;
	struct MHD_Daemon *daemon;
	bool has_answers;         /* libmicrohttpd has to run to send them */
	struct guest *guests;     /* all connections, the newest first */
	struct api_call *waiting; /* calls that wait for the ledger */
};

/* One HTTP request. */
struct api_call {
	struct scheduler_ticket
		ticket; /* first member: a queued ticket is also its call */
	struct airway *airway;
	struct MHD_Connection *connection;
	void (*serve)(struct api_call *call);
	struct company *company;
	bool is_japanese;
	bool needs_key; /* the call is about its company's things */
	const char *id; /* last part of the path, or NULL */
	char *body;
	size_t body_size, body_max;
	size_t body_marks; /* commas and opening brackets */
	cJSON *input;      /* the body, or the query's parameters */
	cJSON *values;  /* the fields of `input` that call_read has checked */
	bool is_served; /* the handler has begun; its answer needs no turn */
	unsigned status;
	char *answer; /* JSON; NULL: none */
	size_t answer_size;
	struct open_list *list; /* NULL: the call is not writing a list */
	/* ledger.c owns the rest. */
	bool waits;
	struct api_call *next;
	time_ms deadline;
	uint64_t request;    /* the open request of libperch, or 0 */
	uint64_t height;     /* the awaited block; UINT64_MAX: none */
	uint64_t had_height; /* the state's height when the call asked */
	bool is_fresh;       /* the state is not older than the call */
	bool has_sent;       /* a transaction of the call may take effect */
	bool has_tx;         /* the call waits for this transaction: */
	struct key wallet;
	struct id tx_id;
	struct hash tx_hash;
	/* If it is granted, go on before the state has its block. */
	bool needs_no_state;
	bool is_granted; /* the outcome of its last transaction: granted, */
	struct perch_outcome refusal; /* or refused, if `code` is not 0 */
	size_t refused_op;
	/* reserve.c owns these. */
	bool is_booking;        /* the call has sent a `reserve` */
	bool is_one_way;        /* a single end gets no half on its own pad */
	bool is_repriced;       /* the call was tried again after `price` */
	struct hash attempt;    /* the last transaction, less its id */
	unsigned withdrawn_for; /* a refusal that has withdrawn its booking */
};

/* Choose a text or a format in the language of a call. */
#define TEXT(call, text) po_text((call)->is_japanese, text)

/* ---- http.c: connections, routes and tokens ---- */

bool http_open(struct airway *airway, const char *listen, char *why);
void http_close(struct airway *airway);
int http_fd(const struct airway *airway);
time_ms http_timeout(const struct airway *airway);
void http_run(struct airway *airway);

/* ---- call.c: input and answers ---- */

/* Like scheduler_admit, scheduler_enqueue and scheduler_charge, at the present
 * time. */
bool call_admit(struct api_call *call);
void call_queue(struct api_call *call);
void call_charge(struct api_call *call, uint64_t cost_us);

/* Answer with status 200 and this object, which is taken. NULL: no body. */
void call_answer(struct api_call *call, cJSON *object);
/* The same with a text of JSON, which is copied. */
void call_answer_text(struct api_call *call, const char *text);
void call_refuse(struct api_call *call, unsigned status, const char *format,
	...) __attribute__((format(printf, 3, 4)));
/* Refuse because the database has failed, or with 403. */
void call_fail(struct api_call *call);
void call_forbid(struct api_call *call);
/* Refuse with 429. */
void call_refuse_busy(struct api_call *call);
/* Refuse because a dronePortId is unknown. */
void call_refuse_port(struct api_call *call, const char *id);
/* Like fields_read, but refuse the call and return false if one is wrong. */
bool call_check(struct api_call *call, cJSON *to, const struct field *table,
	const cJSON *from);
/* Check the call's input, and add it to call->values. */
bool call_read(struct api_call *call, const struct field *table);
/* The same for a UUID in the call's path, which becomes `id`. */
bool call_read_id(struct api_call *call);
/* Refuse the call and return false if these times are no window. */
bool call_check_window(struct api_call *call, time_ms start, time_ms end);
/* Refuse the call with call->refusal, after the id that it concerns. */
void call_explain(struct api_call *call, const char *id);

/* ---- ledger.c: waiting for the ledger ---- */

const struct state *ledger_state(const struct airway *airway);
/* Run the call's handler. */
void ledger_serve(struct api_call *call);
/* Go on with a call that has waited for the ledger, and then for its turn. */
void ledger_resume(struct api_call *call);
/* True if the state has every block that was final when the call arrived.
 * Otherwise the call waits for that, and its handler has to return. */
bool ledger_is_fresh(struct api_call *call);
/* Sign and send a transaction. The call waits for its final block. */
void ledger_submit(struct api_call *call, const struct keypair *signer,
	const struct perch_tx *tx);
/* Return when a transaction that is signed now expires. */
time_ms ledger_valid_until(const struct airway *airway);
void ledger_take(struct airway *airway, const struct perch_event *event);
/* End the calls whose deadline is not after `now`. Return the next deadline. */
time_ms ledger_expire(struct airway *airway, time_ms now);

/* ---- identity.c: the key of the connections ---- */

const struct keypair *identity_key(const struct airway *airway);
/* True if the ledger has this key, and its party is not suspended. */
bool key_is_in_force(const struct airway *airway, const struct key *key);
/* Change the key if the nodes refuse it, or a block has put it out of force. */
void identity_take(struct airway *airway, const struct perch_event *event);
void identity_tick(struct airway *airway);

/* ---- names.c: the airways' names for the ledger's things ---- */

/* A "drone port" of the airways takes one aircraft at a time, so it is a pad.
 * Without an alias, a port's first pad has the port's name, and the others
 * PORT.PAD. */
struct named_pad {
	size_t index; /* the port's position in the state */
	struct perch_port port;
	size_t pad;
};
bool pad_find(
	const struct airway *airway, const char *id, struct named_pad *out);
bool pad_find_of(const struct airway *airway,
	const struct record_reservation *reservation, struct named_pad *out);
char *pad_name(char out[PAD_ID_MAX + 1], const struct airway *airway,
	const struct record_port *port, struct view pad);
/* Write the dronePortId of a reservation. */
char *pad_name_of(char out[PAD_ID_MAX + 1], const struct airway *airway,
	const struct record_reservation *reservation);
/* Write the ledger's serial number for an aircraftId, which may be NULL. */
char *aircraft_serial(char out[PERCH_NAME_MAX + 1], const struct airway *airway,
	const char *uuid);
/* Write the aircraftId of a serial number. NULL: it has none. */
char *aircraft_uuid(
	char out[UUID_SIZE], const struct airway *airway, struct view serial);
/* Convert an enum perch_movement to a usageType, and back. */
int usage_of(uint64_t movement);
unsigned movement_of(int64_t usage);
const struct company *company_of(
	const struct airway *airway, const struct key *key);

/* Write a UUID that depends only on these two texts. */
char *uuid_derive(char out[UUID_SIZE], const char *kind, const char *name);
/* Write a company's id as a UUID: the caller accepts no other operatorId. */
char *company_uuid(char out[UUID_SIZE], const char *id);

/* ---- shared by the handlers (handlers.h) ---- */

/* Return the live or ended reservation that `id` in call->values names, if it
 * is the company's. Otherwise refuse the call, and return NULL. is_needed
 * false: answer with 200 if there is no such reservation. */
cJSON *booking_find(struct api_call *call, bool is_needed);
/* Return the columns of a note for a reservation of one of the companies. */
cJSON *booking_values(
	const struct airway *airway, const struct record_reservation *record);
/* Store the companies' reservations that the last block has ended. */
void bookings_keep_ended(
	const struct airway *airway, const struct perch_block *block);
/* Mark the bookings as lost whose end this service has not seen. */
void bookings_mark_missing(void);
/* Read the telemetry that has arrived. */
void environment_take(struct airway *airway);
/* Return the port that the call's path names, if the company may see it. NULL:
 * the call is refused or waits. */
cJSON *pad_read(struct api_call *call);
/* Find a pad that may be reserved. Otherwise the call is refused or waits. */
bool pad_find_usable(
	struct api_call *call, const char *id, struct named_pad *out);

#endif
