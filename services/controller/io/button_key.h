/* controller/io/button_key.h -- signs the stops of the stop buttons.
 *
 * The ledger stores one stop for each key. The staff also sign with the port's
 * own key, so their release would end a button's stop that has this key. A
 * controller that runs with the port's own key therefore derives a second key
 * from it, adds that key to the port as a device, and signs the stop with it.
 * No person has the derived key, so only an override ends the stop.
 */
#ifndef PERCH_CONTROLLER_IO_BUTTON_KEY_H
#define PERCH_CONTROLLER_IO_BUTTON_KEY_H

#include <perch/client.h>

#include "crypto/crypto.h"

/* Zero this struct. It must stay at its address. */
struct button_key {
	uint64_t generation; /* counts the keys that a manager has removed */
	struct keypair pair;
	struct perch_key key; /* the public key of `pair` */
	const char *port;
	struct perch_tx stop; /* waits for the request `admission` */
	uint64_t admission;   /* 0: none is open */
	bool is_admitted;
	unsigned refusals; /* consecutive ones, of stops with the derived key */
};

/* Submit a stop with the derived key. If the ledger may lack that key, add it
 * first. The caller repeats each stop until it has the receipt. */
enum perch_err button_key_submit(struct button_key *self, struct perch *client,
	const char *port, struct perch_tx *stop);
/* Call this with each event. True: no other module needs the event. */
bool button_key_on_event(struct button_key *self, struct perch *client,
	const struct perch_event *event);

#endif
