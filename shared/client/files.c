/* client/files.c -- the two files that a wallet needs: the network's genesis
 * and its own key.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/internal.h"
#include "config/genesis.h"
#include "config/keyfile.h"

_Static_assert((int)PERCH_WHY_MAX >= (int)GENESIS_WHY &&
		       (int)PERCH_WHY_MAX >= (int)KEYFILE_WHY,
	"a caller's room for a cause is the store's");

static void convert_node(struct perch_node *out, const struct record_node *in)
{
	convert_text(out->name, sizeof(out->name), in->name);
	convert_key(&out->key, &in->key);
	convert_text(out->request, sizeof(out->request), in->request);
	convert_text(out->publish, sizeof(out->publish), in->publish);
}

static void convert_chains(struct perch_network *out, const struct genesis *in)
{
	_Static_assert((int)PERCH_CHAINS_MAX >= (int)GENESIS_CHAINS_MAX,
		"a network has room for the chains of its genesis");

	out->chain = in->chains[0].number;
	out->chain_count = in->chain_count;
	for (size_t i = 0; i < in->chain_count; i++) {
		struct perch_chain *chain = &out->chains[i];
		convert_text(chain->name, sizeof(chain->name),
			view_text(in->chains[i].name));
		chain->number = in->chains[i].number;
	}
}

enum perch_err perch_genesis_read(
	const char *path, struct perch_network *out, char *why)
{
	struct genesis *genesis = calloc(1, sizeof(*genesis));
	struct signers signers = {.count = 0};
	enum err err;

	CHECK(genesis != NULL);
	crypto_start();
	err = genesis_load(genesis, path, why);
	if (err == ERR_OK && strlen(path) >= sizeof(out->genesis)) {
		snprintf(why, PERCH_WHY_MAX, "%.100s...: this path is too long",
			path);
		err = ERR_CONFIG;
	}
	if (err != ERR_OK)
		goto out;
	memset(out, 0, sizeof(*out));
	memcpy(out->genesis, path, strlen(path) + 1);
	convert_hash(&out->id, &genesis->network);
	convert_text(out->name, sizeof(out->name), view_text(genesis->name));
	out->observers_anyone = genesis->observers_anyone;
	convert_chains(out, genesis);
	out->node_count = genesis->node_count;
	for (size_t i = 0; i < genesis->node_count; i++) {
		convert_node(&out->nodes[i], &genesis->nodes[i]);
		if (genesis->nodes[i].role == 2)
			signers_set(&signers, &genesis->nodes[i].key, 1);
	}
	out->max_faulty = genesis->max_faulty;
	signers_set_needed(&signers, genesis->max_faulty);
	members_set_signers(out, &signers);
out:
	genesis_free(genesis);
	free(genesis);
	return (enum perch_err)err;
}

enum perch_err perch_chain_select(
	struct perch_network *network, const char *name, char *why)
{
	const struct perch_chain *chains = network->chains;
	bool has_two = network->chain_count > 1;

	for (size_t i = 0; i < network->chain_count; i++) {
		if (name == NULL || strcmp(name, chains[i].name) == 0) {
			network->chain = chains[i].number;
			return PERCH_OK;
		}
	}

	snprintf(why, PERCH_WHY_MAX,
		"the genesis has no chain \"%.32s\"; use %s%s%s, or leave the "
		"setting chain out",
		name == NULL ? "" : name, chains[0].name, has_two ? " or " : "",
		has_two ? chains[1].name : "");
	return PERCH_ERR_CHAIN;
}

const char *perch_chain_name(
	const struct perch_network *network, unsigned number)
{
	for (size_t i = 0; i < network->chain_count; i++) {
		if (network->chains[i].number == number)
			return network->chains[i].name;
	}
	return "unknown";
}

enum perch_err perch_key_read(
	const char *path, const char *passphrase, uint8_t seed[32], char *why)
{
	struct keypair pair;
	enum err err;

	crypto_start();
	err = keyfile_load(path, passphrase, &pair, why);
	if (err == ERR_OK)
		memcpy(seed, pair.secret, 32); /* secret = seed + public key */
	explicit_bzero(&pair, sizeof(pair));
	return (enum perch_err)err;
}

enum perch_err perch_key_new(const char *path, const char *passphrase,
	struct perch_key *out, char *why)
{
	struct keypair pair;
	enum err err;

	crypto_start();
	err = keyfile_create(path, passphrase, &pair, why);
	if (err == ERR_OK)
		convert_key(out, &pair.key);
	explicit_bzero(&pair, sizeof(pair));
	return (enum perch_err)err;
}
