/* wallet/roster.h -- the list of a new network's parties, and the texts that
 * follow from it: the genesis, and each party's settings.
 *
 * A line is KIND NAME [ADDRESS] [OPTION=VALUE...]. This module opens no file.
 * The reader of the genesis checks the values that only the genesis has. No
 * message repeats a word that could be a secret key.
 */
#ifndef PERCH_WALLET_ROSTER_H
#define PERCH_WALLET_ROSTER_H

#include <perch/records.h>
#include <stdio.h>

#include "contract/genesis.h"
#include "inet/endpoint.h"
#include "text/json.h"

enum { ROSTER_BYTES_MAX = 256 << 10, ROSTER_WHY = 600 };

enum roster_kind {
	ROSTER_NETWORK,
	ROSTER_AUTHORITY,
	ROSTER_NODE,
	ROSTER_PORT,
	ROSTER_OPERATOR,
	ROSTER_EVALUATOR,
	ROSTER_PAGE,
	ROSTER_OBSERVER,
	ROSTER_PAD, /* no party: the position of a port's pad */
	ROSTER_KINDS
};

extern const struct roster_role {
	const char *word;    /* the first word of a line */
	const char *section; /* the section of the genesis */
	const char *service; /* the program perch-SERVICE; NULL: a person */
	unsigned port;       /* the default TCP port; 0: it has no address */
	unsigned port_count; /* number of TCP ports in a row */
	const char *options; /* each one is between a space and = */
	const char *example;
} roster_roles[ROSTER_KINDS];

enum { ROSTER_OPTIONS_MAX = 12 };

/* One line of the list. The texts point into the text of roster_read. */
struct roster_entry {
	enum roster_kind kind;
	size_t line;
	const char *name;
	const char *machine; /* the name of its folder */
	const char *stem;    /* its files are STEM.conf and STEM.key */
	struct endpoint
		endpoint; /* its port is 0 if the party has no address */
	char host[ENDPOINT_SIZE]; /* the same as a text, without the port */
	size_t option_count;
	struct roster_option {
		const char *name, *value;
	} options[ROSTER_OPTIONS_MAX];
	struct key key; /* zero until it is known */
};

/* A line that states where a pad is. */
struct roster_pad {
	size_t line;
	const char *port, *name;
	struct perch_pad_position position;
};
enum { ROSTER_PADS_MAX = 4096 };

/* A function that returns false has put the cause and the fix into `why`. */
struct roster {
	bool is_japanese;
	size_t line; /* the line that `why` is about; 0: the whole list */
	char why[ROSTER_WHY];
	struct roster_entry network;
	size_t count;
	struct roster_entry parties[GENESIS_PARTIES_MAX];
	size_t pad_count;
	struct roster_pad pads[ROSTER_PADS_MAX];
};

/* The settings that decide which faults a network withstands. */
struct roster_trust {
	const char *engine;
	size_t nodes, max_faulty;
	size_t keys,
		approvals; /* authority keys: all, and those for a change */
};

/* ---- roster.c ---- */

/* Read a list. `text` has room for one more byte; it is cut into words, and
 * must outlive the roster. */
bool roster_read(
	struct roster *roster, char *text, size_t size, bool is_japanese);
/* Return the value of an option, or NULL. */
const char *roster_option(const struct roster_entry *entry, const char *name);
size_t roster_count(const struct roster *roster, enum roster_kind kind);
/* Return the position of a port's pad, or with `pad` NULL the first one that
 * the list has for this port. NULL: there is none. */
const struct roster_pad *roster_find_pad(
	const struct roster *roster, const char *port, const struct view *pad);
/* Return the evaluator that a party must reach: the one on its machine, or else
 * the first one. NULL: there is none, or the party asks none. */
const struct roster_entry *roster_evaluator(
	const struct roster *roster, const struct roster_entry *entry);
/* True if only its own machine can reach an evaluator. No node names it. */
bool roster_is_private(
	const struct roster *roster, const struct roster_entry *evaluator);
/* True if `other` is an evaluator that a party can fail over to. */
bool roster_is_spare(const struct roster *roster,
	const struct roster_entry *entry, const struct roster_entry *other);
/* Return the list's values, or else the safest ones for its numbers of nodes
 * and authority keys. roster_check_genesis validates the list's values. */
struct roster_trust roster_trust(const struct roster *roster);
/* Return the file that has a party's public key. NULL: the list has the key
 * itself, or none. */
const char *roster_key_file(const struct roster_entry *entry);
/* Take a party's public key from a text: 64 digits, or the output of
 * `perch-wallet key`. */
bool roster_take_key(
	struct roster *roster, struct roster_entry *entry, const char *text);
/* Set `why`, and return false. */
__attribute__((format(printf, 2, 3))) bool roster_refuse(
	struct roster *roster, const char *format, ...);

/* ---- roster_texts.c: call these when every party has its key ---- */

/* Write the genesis. Its time is `now`, unless the list has one. */
void roster_write_genesis(FILE *file, const struct roster *roster, time_ms now);
/* Read this genesis as every program will, and get the network id. */
bool roster_check_genesis(
	struct roster *roster, struct view text, struct hash *id);
/* Write each pad's position in degrees, for people to check. */
void roster_write_positions(FILE *file, const struct roster *roster);
void roster_write_settings(FILE *file, const struct roster *roster,
	const struct roster_entry *entry);

/* ---- roster_faults.c: call these after roster_check_genesis ---- */

/* Write which faults the network withstands, and which it does not. */
void roster_write_faults(FILE *file, const struct roster *roster);
/* Write a warning if the protocol version is too old for flights. */
void roster_warn_of_version(FILE *file, const struct roster *roster);
/* Add the same to a JSON object, as numbers. */
void roster_json_faults(struct json *json, const struct roster *roster);

#endif
