/* perch/files.h -- reads a network's genesis and a wallet's key.
 * perch/client.h includes this.
 */
#ifndef PERCH_FILES_H
#define PERCH_FILES_H

#include <perch/event.h>

#ifdef __cplusplus
extern "C" {
#endif

enum { PERCH_CHAINS_MAX = 2 };
/* A chain, as the genesis names it. Most networks have only one. */
struct perch_chain {
	char name[PERCH_NAME_MAX + 1]; /* the chain's name, like "main" */
	unsigned number;               /* messages and events carry this */
};

/* A network and its nodes: the genesis plus all changes that are known. */
struct perch_network {
	struct perch_hash id;          /* hash of the genesis */
	char name[PERCH_NAME_MAX + 1]; /* the network's name */
	char genesis[PERCH_PATH_MAX];  /* path of the genesis file, or empty */
	bool observers_anyone;         /* any key may read, enrolled or not */
	size_t chain_count;            /* length of `chains` */
	struct perch_chain chains[PERCH_CHAINS_MAX]; /* as in the genesis */
	unsigned chain;   /* number of the chain that a client uses */
	uint64_t changed; /* height of the last known change of nodes, or 0 */
	bool settled;     /* nodes confirmed that no later change exists */
	char unkept[PERCH_WHY_MAX]; /* empty, or why changes were not saved */
	size_t node_count;          /* length of `nodes` */
	struct perch_node nodes[PERCH_NODES_MAX]; /* nodes are asked in order */
	unsigned max_faulty; /* number of Byzantine voters that are tolerated */
	size_t signers_needed; /* signatures needed, each with its weight */
	size_t signer_count;   /* number of voters, which sign certificates */
	struct perch_key signers[PERCH_NODES_MAX]; /* the voters' keys */
	unsigned weights[PERCH_NODES_MAX]; /* the signers' weights, mostly 1 */
	size_t change_count; /* latest changes of voters, oldest first */
	/* The changes, with which older certificates are verified. */
	struct perch_voter_change changes[PERCH_CHANGES_MAX];
};

/* Read a genesis file. `why`: PERCH_WHY_MAX bytes to explain an error. Only
 * nodes check that the keys of ports, operators and observers are valid. */
enum perch_err perch_genesis_read(
	const char *path, struct perch_network *out, char *why);
/* Use the chain with this name, or with NULL the first one, as after
 * perch_genesis_read. PERCH_ERR_CHAIN: the genesis has no such chain. */
enum perch_err perch_chain_select(
	struct perch_network *network, const char *name, char *why);
/* Return the name of the chain with this number, or "unknown". */
const char *perch_chain_name(
	const struct perch_network *network, unsigned number);
/* Apply the changes of nodes that clients have stored, with proofs, in
 * GENESIS.members. Only checks without a client (perch/clearance.h) need this.
 */
void perch_members_read(struct perch_network *network);
/* Read a key file. passphrase: NULL if none. PERCH_ERR_PASSPHRASE: missing or
 * wrong. PERCH_ERR_MODE: other users can read the file. */
enum perch_err perch_key_read(
	const char *path, const char *passphrase, uint8_t seed[32], char *why);
/* Create a key in a new file of mode 0600. passphrase: NULL to leave it
 * unencrypted. PERCH_ERR_EXISTS: an existing file is never overwritten. */
enum perch_err perch_key_new(const char *path, const char *passphrase,
	struct perch_key *out, char *why);
/* Return the public key of a seed. */
struct perch_key perch_key_of(const uint8_t seed[32]);

#ifdef __cplusplus
}
#endif

#endif
