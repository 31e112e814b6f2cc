/* wallet/restrictions.h -- the stops and closures of a port, as a list.
 *
 * The ledger keeps a stop or closure of all pads on each pad, under one number.
 * People think of it as one thing, so the list has it once, with its pads.
 */
#ifndef PERCH_WALLET_RESTRICTIONS_H
#define PERCH_WALLET_RESTRICTIONS_H

#include "wallet.h"

enum restriction_kind { RESTRICTION_STOP = 1, RESTRICTION_CLOSURE = 2 };

/* A pad has 8 stops and 8 closures at most, and the genesis may have closed it.
 */
enum { RESTRICTIONS_MAX = 17 * PERCH_PADS_MAX };

struct restriction {
	enum restriction_kind kind;
	uint64_t number; /* 0: the genesis has closed the pad */
	unsigned pads;   /* a bit for each pad, by its index in the port */
	bool is_own;     /* the wallet's key has set it, or that key's side */
	bool by_authority, is_planned;   /* only of a closure */
	struct perch_key key;            /* only of a stop */
	char by[2 * PERCH_NAME_MAX + 1]; /* for people: a label, name or key */
	char reason[2 * PERCH_NAME_MAX + 1]; /* safe to print */
	int64_t from, until;                 /* until 0: it has no end */
};

struct restrictions {
	struct perch_port port;
	size_t count;
	struct restriction items[RESTRICTIONS_MAX];
};

/* The settings that name one pad, or all pads of a port. */
#define SETTINGS_PADS                                                          \
	{"port", "NAME", "name of the port", NULL, true},                      \
		{"pad", "NAME", "name of the pad"},                            \
	{                                                                      \
		"all-pads", NULL, "all pads of the port, in place of --pad"    \
	}

/* Return --pad, or NULL for --all-pads. Exit unless exactly one is given. */
const char *restrictions_pad(const struct wallet *wallet);
/* Read --number. False: it is not on the command line. */
bool restrictions_number(const struct wallet *wallet, uint64_t *out);

/* True for a stop or an immediate closure, also if this clock is slow. */
bool restriction_has_begun(const struct restriction *one);

/* List the restrictions of some kinds (or-ed) that are not over at `now`, and
 * that concern `pad`; NULL: any pad. This sends nothing, so `by` is a key. */
void restrictions_list(struct restrictions *out, const struct perch_port *port,
	const char *pad, unsigned kinds, int64_t now);
/* Fill in `by` and `is_own`. This asks the evaluator, unless the list is empty.
 */
void restrictions_name(struct wallet *wallet, struct restrictions *list);
/* Ask the evaluator for a port, and do both. `event` is for a failure. */
bool restrictions_ask(struct wallet *wallet, struct restrictions *out,
	const char *port, const char *pad, unsigned kinds,
	struct perch_event *event);
/* The same for --port and --pad, to find a number. Return EXIT_GRANTED, or the
 * exit code after printing the error. */
int restrictions_read(
	struct wallet *wallet, struct restrictions *out, unsigned kinds);

/* Print a refusal that the list explains. Return EXIT_REFUSED. */
int restrictions_refuse(const struct wallet *wallet,
	const struct restrictions *list, const char *word, const char *text);
/* Send a transaction that ends a restriction, and print what remains at --port
 * and --pad. Disconnect, and return the exit code. */
int restrictions_submit(struct wallet *wallet, struct perch_tx *tx);

/* ---- print/restriction.c ---- */

enum { RESTRICTION_TEXT_SIZE = 1000 };
/* Write a restriction as one line, in the user's language. Return `out`. */
const char *restriction_text(const struct wallet *wallet,
	char out[RESTRICTION_TEXT_SIZE], const struct restrictions *list,
	size_t index);
/* Add the arrays `stops` and `closures` to `json`, or print a line for each
 * restriction if the wallet prints no JSON. */
void restrictions_print(const struct wallet *wallet, struct json *json,
	const struct restrictions *list);

#endif
