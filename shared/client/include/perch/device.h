/* perch/device.h -- let a device join a company.
 *
 * A device has its own key, and signs for its company. On the new device:
 *
 *	perch_join_request_make(&request, &network, seed, "alice", "Dock 3");
 *	puts(perch_join_request_text(text, &request));
 *
 * The text has no secret. A manager of the company takes it:
 *
 *	perch_join_request_read(&request, text);
 *	perch_tx_admit_device(&tx, &request, PERCH_DEVICE_FLY, 0);
 *
 * perch_tx_add_device changes a device, perch_tx_remove_device removes it, and
 * perch_ask_party lists all.
 */
#ifndef PERCH_DEVICE_H
#define PERCH_DEVICE_H

#include <perch/client.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The roles in perch_party_key. An operator's device is MANAGE, BOOK or FLY,
 * and each of these includes the next. A port's device is MANAGE, CONTROL or
 * WIRED. */
enum perch_device_role {
	PERCH_DEVICE_REMOVED,  /* can no longer sign */
	PERCH_DEVICE_MANAGE,   /* may add and remove devices */
	PERCH_DEVICE_BOOK,     /* may book, change and cancel flights */
	PERCH_DEVICE_FLY,      /* may request clearances */
	PERCH_DEVICE_CONTROL,  /* may clear aircraft, and close pads */
	PERCH_DEVICE_REPLACED, /* an earlier key of the party itself */
	PERCH_DEVICE_WIRED,    /* as CONTROL, and gets the port's lease */
};

/* Return the word of a role, such as "book", or "unknown". */
const char *perch_device_role_name(unsigned role);

enum {
	PERCH_LABEL_MAX = 64, /* maximum bytes of a label, without its NUL */
	/* Bytes of a request's text, with its NUL. */
	PERCH_JOIN_TEXT_SIZE = 64 + 1 + 128 + 1 + 3 * PERCH_LABEL_MAX + 1,
};

/* A device's request to join a company. */
struct perch_join_request {
	struct perch_key device; /* the device's public key */
	uint8_t consent[64]; /* the device's signature over the company's name
			      */
	char label[PERCH_LABEL_MAX + 1]; /* a proposal; it is not signed */
};

/* Make the request of the key `seed` to join the company with this unique name.
 * The whole network can read the label; NULL: none. PERCH_ERR_LENGTH or
 * PERCH_ERR_ENCODING: the name or the label is invalid. */
enum perch_err perch_join_request_make(struct perch_join_request *out,
	const struct perch_network *network, const uint8_t seed[32],
	const char *company, const char *label);
/* Write a request as KEY.CONSENT.LABEL, and return `out`. */
char *perch_join_request_text(char out[PERCH_JOIN_TEXT_SIZE],
	const struct perch_join_request *request);
/* Read that text, or a link that ends with "#join=" and the text. Only the
 * ledger checks the consent. PERCH_ERR_ENCODING: this is no request. */
enum perch_err perch_join_request_read(
	struct perch_join_request *out, const char *text);

/* Add the operation that admits the device of a request. It can sign before
 * `until`; 0: it has no end. Errors and refusals: see perch_tx_add_device. */
enum perch_err perch_tx_admit_device(struct perch_tx *tx,
	const struct perch_join_request *request, enum perch_device_role role,
	int64_t until);

#ifdef __cplusplus
}
#endif

#endif
