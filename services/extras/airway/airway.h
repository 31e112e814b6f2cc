/* airway/airway.h -- perch-airway: the port service of Japan's drone airways,
 * on the ledger.
 *
 * One thread does everything. A handler (serve_...) looks at the ledger's state
 * and answers, or it lets the request wait: for the newest block, or for a
 * transaction. Then it runs again from its start, so it keeps no state.
 */
#ifndef PERCH_AIRWAY_AIRWAY_H
#define PERCH_AIRWAY_AIRWAY_H

#include "crypto/crypto.h"
#include "http/server.h"
#include "mqtt/broker.h"
#include "monitor/monitor.h"
#include "po/po.h"
#include "wire/aircraft_id.h"
#include "airway/auth/token.h"
#include "rates.h"

enum {
	COMPANIES_MAX = 250, /* libperch has room for all their requests */
	CONTROLLER_KEYS_MAX = 64,
	ALIASES_MAX = 1024,
	USERS_MAX = 4096,
	COMPANY_CONNECTIONS_MAX = 64, /* each has one request at a time */
	ANONYMOUS_CONNECTIONS_MAX = 256,
	UNREAD_BYTES_MAX = 16 << 20, /* then a company gets no more answers */
	PAD_ID_MAX = 100,            /* bytes of a dronePortId */
};

struct company {
	const char *id;      /* operator_id; NULL: the readers of open data */
	struct keypair pair; /* its own key on the ledger, or a device's */
	bool has_party;      /* the ledger has or had this key, */
	uint32_t party;      /* for the party of this number */
	bool may_rescind;    /* some company lets it withdraw flights: */
	bool rescinds[COMPANIES_MAX];
	/* Its last list, if that has a next page (list.c); or NULL. */
	struct open_list *list;
	struct http_pool pool; /* its connections */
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
	struct airway_rates rates;
	struct http_server *server; /* owned */
};

/* One HTTP request. */
struct airway_request {
	struct http_request http;
	struct airway *airway;
	struct company *company;
	bool is_japanese;
	bool needs_key; /* the request is about its company's things */
	const char *id; /* last part of the path, or NULL */
	cJSON *input;   /* the body, or the query's parameters */
	cJSON *values;  /* the fields of `input` that airway_read has checked */
	struct open_list *list; /* NULL: the request is not writing a list */
	/* ledger.c and dispatch.c own the rest. */
	time_ms deadline;
	uint64_t ledger_request; /* the open request of libperch, or 0 */
	uint64_t height;         /* the awaited block; UINT64_MAX: none */
	uint64_t had_height;     /* the state's height when the request asked */
	bool is_fresh;           /* the state is not older than the request */
	bool has_sent; /* a transaction of the request may take effect */
	bool has_tx;   /* the request waits for this transaction: */
	struct key wallet;
	struct id tx_id;
	struct hash tx_hash;
	/* If it is granted, go on before the state has its block. */
	bool needs_no_state;
	bool is_granted; /* the outcome of its last transaction: granted, */
	struct perch_outcome refusal; /* or refused, if `code` is not 0 */
	size_t refused_op;
	unsigned refused_kind; /* that operation's kind, or 0 */
	unsigned
		closure; /* number of the last closure that it has made, or 0 */
	/* reserve.c owns these. */
	bool is_booking;        /* the request has sent a `reserve` */
	bool is_one_way;        /* a single end gets no half on its own pad */
	bool is_repriced;       /* the request was tried again after `price` */
	struct hash attempt;    /* the last transaction, less its id */
	unsigned withdrawn_for; /* a refusal that has withdrawn its booking */
};

/* Choose a text or a format in the language of a request. */
#define TEXT(request, text) po_text((request)->is_japanese, text)

#endif
