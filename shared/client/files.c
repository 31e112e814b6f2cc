/* client/files.c -- the two files that a wallet needs: the network's genesis
 * and its own key.
 */
#include <stdio.h>
#include <string.h>

#include "client/internal.h"
#include "client/start.h"
#include "config/genesis.h"
#include "config/keyfile.h"
#include "os/os.h"

_Static_assert((int)PERCH_WHY_MAX >= (int)GENESIS_WHY &&
		       (int)PERCH_WHY_MAX >= (int)KEYFILE_WHY,
	"a caller's room for a cause is the store's");

enum perch_err perch_genesis_read(
	const char *path, struct perch_network *out, char *why)
{
	struct genesis *genesis = os_pages_new(sizeof(*genesis));
	enum err err;

	client_start_crypto();
	err = genesis_load_as_client(genesis, path, why);
	if (err == ERR_OK && strlen(path) >= sizeof(out->genesis)) {
		snprintf(why, PERCH_WHY_MAX, "%.100s...: this path is too long",
			path);
		err = ERR_CONFIG;
	}
	if (err == ERR_OK) {
		members_at_genesis(out, genesis);
		memcpy(out->genesis, path, strlen(path) + 1);
	}
	genesis_free(genesis);
	os_pages_free(genesis, sizeof(*genesis));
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

/* keyfile.h locks the page of a key pair in memory. So the pair has a page of
 * its own, and the host program's stack stays unlocked. */
static void pair_free(struct keypair *pair)
{
	crypto_wipe(pair, sizeof(*pair));
	os_pages_free(pair, sizeof(*pair));
}

enum perch_err perch_key_read(
	const char *path, const char *passphrase, uint8_t seed[32], char *why)
{
	struct keypair *pair = os_pages_new(sizeof(*pair));
	enum err err;

	client_start_crypto();
	err = keyfile_load(path, passphrase, pair, why);
	if (err == ERR_OK)
		memcpy(seed, pair->secret, 32); /* secret = seed + public key */
	pair_free(pair);
	return (enum perch_err)err;
}

enum perch_err perch_key_new(const char *path, const char *passphrase,
	struct perch_key *out, char *why)
{
	struct keypair *pair = os_pages_new(sizeof(*pair));
	enum err err;

	client_start_crypto();
	err = keyfile_create(path, passphrase, pair, why);
	if (err == ERR_OK)
		convert_key(out, &pair->key);
	pair_free(pair);
	return (enum perch_err)err;
}
