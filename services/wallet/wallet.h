/* wallet/wallet.h -- functions that the commands of perch-wallet share.
 *
 * A command reads its settings, connects to the network, sends a query or a
 * signed transaction, prints the result in the user's language, and returns the
 * exit code that scripts rely on.
 */
#ifndef PERCH_WALLET_WALLET_H
#define PERCH_WALLET_WALLET_H

#include <perch/booking.h>

#include "calls/company.h"
#include "calls/history_reader.h"
#include "calls/transaction.h"
#include "po/po.h"
#include "text/json.h"
#include "service/options.h"
#include "wallet/command.h"
#include "wallet/print/print.h"
#include "wallet/print/text.h"

/* EXIT_USAGE (2) is defined in service/options.h. */
enum { EXIT_GRANTED = 0, EXIT_REFUSED = 1, EXIT_UNKNOWN = 3 };
enum { WALLET_SETTINGS_MAX = 40, WALLET_LINE_MAX = 48 << 20 };

struct wallet {
	const struct command *command;
	char program[64]; /* name in messages, like "perch-wallet reserve" */
	struct options options;
	struct setting settings[WALLET_SETTINGS_MAX];
	bool json;
	bool japanese;
	enum perch_status wait;
	bool stays;      /* --stay: after "ordered", wait for "final" */
	bool is_dry_run; /* --dry-run: ask what would happen, and send nothing
			  */
	bool has_default_height; /* the wallet has chosen the height of a plan
				  */
	int64_t tx_timeout_ms;   /* --timeout */
	int64_t timeout_ms;      /* for queries: the same, or less in `fly` */
	bool is_urgent;          /* wait for no block that proves an expiry */
	const struct perch_network *network; /* owned and updated by `client` */
	bool has_asked_protocol;             /* by protocol_warn */
	bool has_key;
	struct own_company company; /* wallet_open sets its key */
	struct perch *client;
	struct perch_call call; /* from wallet_call; it has the last error */
	struct perch_receipt receipt; /* of the last transaction or dry run */
	struct reported_head head;    /* that the evaluator was last to reach */
	int signals;
	/* Unless NULL, this serves other requests while the wallet waits. */
	bool (*next)(
		void *context, struct perch_event *event, int64_t timeout_ms);
	/* Polled during a question about a price, unless NULL. False is a no.
	 */
	bool (*may_wait)(void *context);
	/* Called before quotes_send sends a transaction, unless NULL. */
	void (*will_send)(void *context, const struct perch_tx *tx);
	void *next_context; /* for these three */
	/* Sentence to print when the transaction is granted, in the user's
	 * language; NULL: that of the command. */
	const char *granted;
	/* Runs the command again. NULL: it may have changed the ledger. */
	int (*repeat)(void);
};

/* ---- settings.c ---- */

/* Read the command line and the config file, with the settings of
 * wallet->command. Exit if a setting is wrong. */
void wallet_read(struct wallet *wallet, int argc, char **argv);
/* Exit if no genesis is set, and print where the settings are looked for. */
void wallet_check_genesis(const struct wallet *wallet);
/* True if this is a common option without a value, like "json". */
bool wallet_is_flag(const char *name);
/* Return the text of a setting, or NULL if it is not given or empty. */
const char *wallet_text(const struct wallet *wallet, const char *name);
/* Return a duration setting ("5m") in milliseconds, or -1 if it is not given.
 * Exit if it is malformed. */
int64_t wallet_duration(const struct wallet *wallet, const char *name);
/* Convert an aircraft's id to the ledger's form; NULL stays NULL. The
 * result is valid until the next call. Exit if it is no id. */
const char *wallet_aircraft(const struct wallet *wallet, const char *text);
/* Read a setting of the form PORT/PAD. Both names are empty if it is not given.
 * Exit if it is malformed. */
struct wallet_place {
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
};
struct wallet_place wallet_place(const struct wallet *wallet, const char *name);
/* Read a port from --name, --pads ("A/north,B/north,C": pad/group), --lead,
 * --before, --after, --duration, --hold and --no-show. A time that is not set
 * is -1. Return false if a name or the pad list is malformed. */
bool wallet_port(const struct wallet *wallet, struct perch_port *out);
/* Add the pads of such a list to a port. Return false if it is malformed. */
bool wallet_parse_pads(struct perch_port *port, const char *list);
/* Read the start of a file ("-": standard input) and return its size, or exit.
 */
size_t wallet_read_file(const struct wallet *wallet, const char *path,
	uint8_t *out, size_t size_max);
/* Print what is wrong with a setting, in the user's language, and exit with
 * EXIT_USAGE. */
_Noreturn void wallet_refuse(
	const struct wallet *wallet, const char *name, const char *text);
/* Print the option without its value, which may be a secret. `name` has no
 * dashes, and `text` is marked with N_. */
_Noreturn void wallet_refuse_option(
	const struct wallet *wallet, const char *name, const char *text);
/* Print the option and its value. The option must have a value. */
_Noreturn void wallet_refuse_value(
	const struct wallet *wallet, const char *name, const char *text);

/* ---- names.c ---- */

/* Return wallet->company. A key of the genesis is known to be a party's own. */
struct own_company *wallet_company(struct wallet *wallet);
/* Return false if a text is no public key. */
bool wallet_parse_key(struct perch_key *out, const char *text);
/* Read a setting that is a public key. --party and --wallet can also be a
 * party's name, for which this connects. Exit if it is neither. */
struct perch_key wallet_key(struct wallet *wallet, const char *name);

/* ---- time.c ---- */

/* Return a time setting in milliseconds UTC, or -1 if it is not given. Accepts
 * the forms of run/docs/reference/values.md, like now, +10m, 21:00 and
 * 2026-01-31T08:30. Exit on anything else, and on a local time that does not
 * exist or exists twice. */
int64_t wallet_time(const struct wallet *wallet, const char *name);
/* The same for the start of a window: "now" is a start that the ledger can
 * still grant when the transaction arrives. */
int64_t wallet_start(const struct wallet *wallet, const char *name);
/* True for `now`, and for a time of day that means the same. */
bool wallet_is_now(const struct wallet *wallet, const char *name);
/* True if a time setting counts from the present, like now or +10m. */
bool wallet_time_is_relative(const struct wallet *wallet, const char *name);

/* ---- network.c ---- */

enum need {
	NEED_NODES = 1,
	NEED_EVALUATOR = 2,
	NEED_KEY = 4,
	NEED_EVERY_NODE = 8, /* connect to every node, not only to three */
};

/* Read the genesis. `needs`: values of enum need, or-ed. Exit if a setting for
 * one of these needs is missing. */
void wallet_read_genesis(
	const struct wallet *wallet, struct perch_network *out, unsigned needs);
/* Do that, and connect to the network. A second call only checks its needs. */
void wallet_open(struct wallet *wallet, unsigned needs);
/* Use the chain of the setting "chain". Exit if the genesis lacks it. */
void wallet_select_chain(
	const struct wallet *wallet, struct perch_network *network);
/* Return the index of the node that has this name. Exit if there is none. */
size_t wallet_node(const struct wallet *wallet, const char *name);
/* Copy the node's address in an option to `out`, if the option is given. */
void wallet_endpoint(const struct wallet *wallet, const char *name, char *out);
/* Send each request to the node of --node first, if that is given. */
void wallet_prefer(struct wallet *wallet);
/* Return wallet->call for a complete call of libperch, with the time limit of a
 * query. A signal interrupts the call, and wallet->next runs while it waits. */
struct perch_call *wallet_call(struct wallet *wallet);
/* The same with another time limit. */
struct perch_call *wallet_call_within(struct wallet *wallet, int64_t limit_ms);
/* Like perch_next, but it can return early without an event. */
bool wallet_next(
	struct wallet *wallet, struct perch_event *event, int64_t timeout_ms);
/* Wait for the answer to a request. Return false if a signal came first. */
bool wallet_wait(
	struct wallet *wallet, uint64_t request, struct perch_event *event);
/* Wait until the evaluator has reached the nodes' final height, for at most a
 * tenth of --timeout or 1 s, whichever is longer. True if it has. */
bool wallet_await_evaluator(struct wallet *wallet);
/* The same for up to --timeout. */
bool wallet_catch_up(struct wallet *wallet);
/* True after the evaluator has not answered a query for names in time. */
extern bool wallet_evaluator_is_silent;
/* True if the settings or nodes name an evaluator, and it is not silent. The
 * first call may wait. */
bool wallet_has_evaluator(const struct wallet *wallet);
/* Disconnect, and return `code`. Print a warning if the list of the network's
 * current nodes could not be saved. */
int wallet_close(struct wallet *wallet, int code);
/* Read the seed from a key file. Ask for a missing passphrase if there is a
 * terminal. Exit if the key cannot be read. */
void wallet_seed(
	const struct wallet *wallet, const char *path, uint8_t seed[32]);
/* Return the passphrase from --passphrase-file or else from PERCH_PASSPHRASE;
 * NULL if neither is set. The text stays valid until the program ends. */
const char *wallet_passphrase(const struct wallet *wallet);

/* ---- ids.c ---- */

/* Parse an argument that is an id, or the prefix of the id of an own
 * reservation. For a prefix, connect, and replace the argument by the whole id.
 * Exit if it is malformed, unknown or ambiguous. */
struct perch_id wallet_id(struct wallet *wallet, const char *text);

/* ---- submit.c ---- */

/* Less than the longest validity that nodes accept, because clocks differ. */
enum { WALLET_VALID_MS_MAX = 4 * 60 * 1000 };

/* True if a signal is pending. */
bool wallet_has_signal(const struct wallet *wallet);
/* A command may go on without an answer of the evaluator, but not after a
 * signal. Return EXIT_GRANTED, or the exit code after printing the error. */
int wallet_check_signal(const struct wallet *wallet);
/* Let a transaction be valid for as long as --timeout. */
void wallet_extend_validity(const struct wallet *wallet, struct perch_tx *tx);
/* Sign and send a transaction, and wait for the status wallet->wait; in a dry
 * run, simulate it. The result is valid until the next transaction or dry run.
 */
struct result wallet_send(struct wallet *wallet, struct perch_tx *tx);
/* The same for a transaction that a node may have received before. */
struct result wallet_send_again(struct wallet *wallet, struct perch_tx *tx);
/* Ask the evaluator for the result that a transaction would get now. */
struct result wallet_simulate(struct wallet *wallet, struct perch_tx *tx);
/* The same, without waiting until the evaluator has the final blocks. */
struct result wallet_simulate_now(struct wallet *wallet, struct perch_tx *tx);
/* Print the result of wallet_send, and disconnect. Return the exit code. */
int wallet_finish(
	struct wallet *wallet, struct perch_tx *tx, struct result *result);
/* Send a transaction, print the result and disconnect. Return the exit code. */
int wallet_submit(struct wallet *wallet, struct perch_tx *tx);

#endif
