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
#include "service/listener.h"
#include "wire/aircraft_id.h"
#include "airway/auth/token.h"
#include "scheduler.h"

enum {
	COMPANIES_MAX = 250, /* libperch has room for all their requests */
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
	bool may_rescind; /* some company lets it withdraw flights: */
	bool rescinds[COMPANIES_MAX];
	/* Its last list, if that has a next page (list.c); or NULL. */
	struct open_list *list;
	size_t unread_bytes; /* answers that it has not taken yet */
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
	struct service_listener listener;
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
	/* ledger.c and dispatch.c own the rest. */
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

#endif
