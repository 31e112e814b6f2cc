/* base/err.h -- errors that input, peers or the system can cause, each with a
 * name.
 *
 * A function that returns an error has changed nothing. The same names are used
 * on the wire (as the code of a refusal), in logs and in tests.
 */
#ifndef PERCH_BASE_ERR_H
#define PERCH_BASE_ERR_H

#define MUST_CHECK __attribute__((warn_unused_result))

/* Advice for a client: may it send a refused request again? */
enum again {
	AGAIN_NEVER, /* no: it would be refused again */
	AGAIN_LATER,
	/* To another node. If all nodes refuse it, the refusal is final. */
	AGAIN_OTHER_NODE,
	AGAIN_OTHER_OR_LATER, /* to another node, or later */
};

/* X(NAME, name on the wire and in logs, enum again, English sentence: cause,
 * then fix). N_ marks the sentences that the wallet translates. */
#define ERR_LIST(X)                                                            \
	X(OK, "ok", NEVER, N_("done"))                                         \
	X(ENCODING, "encoding", NEVER,                                         \
		"the message is not canonically encoded; see "                 \
		"schemas/protocol.md")                                         \
	X(LENGTH, "length", NEVER,                                             \
		"a length is outside the limits of the schema; see "           \
		"schemas/protocol.md")                                         \
	X(TYPE, "type", NEVER,                                                 \
		"unknown or unexpected message type; see schemas/protocol.md") \
	X(VERSION, "version", NEVER,                                           \
		N_("another wire version; run compatible releases"))           \
	X(NETWORK, "network", NEVER,                                           \
		N_("the peer belongs to another network; use the same "        \
		   "genesis file on both sides"))                              \
	X(KEY, "key", NEVER,                                                   \
		N_("the key is invalid, or is not the sender's key; use the "  \
		   "key in the genesis"))                                      \
	X(SIGNATURE, "signature", NEVER,                                       \
		N_("the signature does not verify; sign the bytes that are "   \
		   "sent, for this network and type"))                         \
	X(ROLE, "role", NEVER,                                                 \
		N_("this key is not enrolled, or its role does not permit "    \
		   "this; use another key, or ask the authority"))             \
	X(REPLAY, "replay", NEVER,                                             \
		N_("this id was already used with different content; choose "  \
		   "a new id"))                                                \
	X(EXPIRED, "expired", OTHER_NODE,                                      \
		N_("valid-until (in milliseconds) is in the past, or more "    \
		   "than 5 minutes ahead; compare this clock with the "        \
		   "node's, then sign again"))                                 \
	X(BUSY, "busy", LATER,                                                 \
		N_("overloaded or rate-limited; try again later"))             \
	X(FULL, "full", LATER,                                                 \
		N_("a queue or table is full; try again later"))               \
	X(NOT_FOUND, "not_found", OTHER_NODE,                                  \
		N_("this name or id was not found; correct it, or ask "        \
		   "another node"))                                            \
	X(EXISTS, "exists", NEVER,                                             \
		"this name is already in use; choose another name")            \
	X(PARENT, "parent", NEVER,                                             \
		"the block does not extend the chain's tip; fetch its "        \
		"ancestors")                                                   \
	X(ROOT, "root", NEVER,                                                 \
		"a Merkle root does not match its data; do not trust the "     \
		"sender")                                                      \
	X(TIME, "time", NEVER,                                                 \
		"block time is not later than its parent's, or too far from "  \
		"this clock; synchronise the clocks")                          \
	X(DAMAGED, "damaged", OTHER_NODE,                                      \
		"stored data does not match its checksum; repair from peers")  \
	X(IO, "io", OTHER_NODE, "an I/O operation failed; see the log")        \
	X(CONFIG, "config", NEVER,                                             \
		"a setting is unknown, missing or malformed; see "             \
		"run/docs/reference/settings.md")                              \
	X(PASSPHRASE, "passphrase", NEVER,                                     \
		"the key file needs its passphrase; give --passphrase-file")   \
	X(MODE, "mode", NEVER,                                                 \
		"the key file must not be readable by others; chmod 600")      \
	X(IN_USE, "in_use", NEVER,                                             \
		"the address or database is in use by another process; stop "  \
		"that process, or use another address or database")            \
	X(TIMEOUT, "timeout", LATER,                                           \
		N_("the request timed out; try again, but if you sent a "      \
		   "transaction, first look it up by its id"))                 \
	X(UNREACHABLE, "unreachable", OTHER_OR_LATER,                          \
		N_("no connection to the peer; check that it is running, its " \
		   "address, and the firewall"))                               \
	X(BEHIND, "behind", OTHER_OR_LATER,                                    \
		N_("this node or evaluator is cut off or behind; try again "   \
		   "later, or ask another server"))                            \
	X(SIGNERS, "signers", LATER,                                           \
		N_("too few signatures of this network's voters for a "        \
		   "quorum; try again when more nodes are up"))                \
	X(DISK, "disk_full", OTHER_OR_LATER,                                   \
		N_("this node's disk is nearly full, so it accepts nothing "   \
		   "new; free space there, or use another node"))              \
	X(CHAIN, "chain", NEVER,                                               \
		N_("this network has no such chain; see its genesis"))         \
	X(TEXT, "text", NEVER,                                                 \
		N_("a text contains invisible characters; remove them"))       \
	X(RESET, "reset", NEVER,                                               \
		N_("a node reports that the authority has reset the network "  \
		   "to that node alone; confirm this with the authority, and " \
		   "copy its file GENESIS.members next to this genesis"))      \
	X(WAITS, "waits", LATER,                                               \
		N_("a query on this connection is already waiting for the "    \
		   "next block; read its response first, or use another "      \
		   "connection"))                                              \
	X(RESTORED, "restored", NEVER,                                         \
		N_("a quorum has signed a different block in place of a "      \
		   "final block: the nodes were restored from a backup, were " \
		   "reset, or are Byzantine; ask the node operators, then "    \
		   "restart this program"))                                    \
	X(AHEAD, "ahead", LATER,                                               \
		N_("the requested height is above the end of the chain: the "  \
		   "height belongs to another network, or the nodes were "     \
		   "restored from a backup; read from a lower height, or "     \
		   "wait"))                                                    \
	X(FORKED, "forked", NEVER,                                             \
		"this client was opened before fork(), and belongs to the "    \
		"parent process; close it, and open a new client")

enum err {
#define X(name, word, again, text) ERR_##name,
	ERR_LIST(X)
#undef X
};

#define X(name, word, again, text) +1
enum { ERR_LAST = ERR_LIST(X) - 1 };
#undef X

/* Return an error's name on the wire and in logs, such as "signature". Never
 * NULL. */
const char *err_name(enum err err);

/* Return an English sentence with an error's cause and fix. Never NULL. */
const char *err_text(enum err err);
/* Return the advice for a request that was refused with this error. */
enum again err_again(enum err err);

#endif
