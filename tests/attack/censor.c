/* attack/censor.c -- a node that censors one wallet: it pretends to accept the
 * wallet's transactions, but drops them. The environment variable PERCH_VICTIM
 * has the wallet's public key, in 64 hex digits.
 */
/* test: links=perch_node */
#include <stdlib.h>
#include <string.h>

#include "base/hex.h"
#include "ledger/mempool.h"

enum err __real_mempool_put(struct mempool *pool, const struct tx_view *tx,
	const struct key *party, bool local);
enum err __wrap_mempool_put(struct mempool *pool, const struct tx_view *tx,
	const struct key *party, bool local);

enum err __wrap_mempool_put(struct mempool *pool, const struct tx_view *tx,
	const struct key *party, bool local)
{
	const char *victim = getenv("PERCH_VICTIM");
	char wallet[2 * KEY_SIZE + 1];

	hex_encode(wallet, view_of(tx->body.wallet.bytes, KEY_SIZE));
	return victim != NULL && strcmp(victim, wallet) == 0
		       ? ERR_OK
		       : __real_mempool_put(pool, tx, party, local);
}
