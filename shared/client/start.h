/* client/start.h -- prepares the cryptography for the calls of libperch. */
#ifndef PERCH_CLIENT_START_H
#define PERCH_CLIENT_START_H

/* Call crypto_start, unless an earlier call in this process has finished it.
 * Its self-test costs as much as the verification of three signatures. */
void client_start_crypto(void);

#endif
