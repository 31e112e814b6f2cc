/* client/start.c -- see start.h. */
#include "start.h"

#include "crypto/crypto.h"

void client_start_crypto(void)
{
	static _Atomic bool is_started;

	/* Two threads may both get here, which does no harm. */
	if (!is_started) {
		crypto_start();
		is_started = true;
	}
}
