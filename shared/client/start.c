/* client/start.c -- see start.h. */
#include "start.h"

#include "crypto/crypto.h"
#ifndef __wasm__
#include "os/os.h"
#endif

/* libsodium takes a global lock, which must not stay locked in a child of fork.
 * WebAssembly has neither threads nor fork. */
static void start_crypto(void)
{
#ifdef __wasm__
	crypto_start();
#else
	sigset_t saved;

	os_section_enter(&saved);
	crypto_start();
	os_section_leave(&saved);
#endif
}

void client_start_crypto(void)
{
	static _Atomic bool is_started;

	/* Two threads may both get here, which does no harm. */
	if (!is_started) {
		start_crypto();
		is_started = true;
	}
}
