/* controller/io/button_key.c -- see button_key.h. */
#include "button_key.h"

#include <perch/device.h>
#include <string.h>

#include "client/host.h"
#include "contract/refusal.h"
#include "service/log.h"

enum { REFUSALS_MAX = 3 };

/* schemas/python/perch/button.py derives the same keys. */
static enum perch_err admit(struct button_key *self, struct perch *client)
{
	struct perch_join_request request;
	struct perch_tx tx;
	uint8_t seed[32];

	perch_derive_seed(client, seed, "perchbtn", self->generation);
	keypair_from_seed(&self->pair, seed);
	memcpy(&self->key, &self->pair.key, KEY_SIZE);
	enum perch_err err = perch_join_request_make(&request,
		perch_network_of(client), seed, self->port, "stop button");
	explicit_bzero(seed, sizeof(seed));

	perch_tx_start(&tx, PERCH_ALL);
	if (err == PERCH_OK)
		err = perch_tx_admit_device(
			&tx, &request, PERCH_DEVICE_CONTROL, 0);
	return err != PERCH_OK ? err
			       : perch_submit(client, &tx, PERCH_FINAL,
					 &self->admission);
}

/* A stop that the staff can release protects more than no stop. */
static enum perch_err submit_with_port_key(
	struct button_key *self, struct perch *client, struct perch_tx *stop)
{
	uint64_t request;

	log_warn("button",
		"the ledger refuses the device \"stop button\", so this stop "
		"belongs to the port's own key, and needs no override; check "
		"that the port is not suspended, and see perch-wallet devices");
	self->refusals = 0;
	return perch_submit(client, stop, PERCH_FINAL, &request);
}

enum perch_err button_key_submit(struct button_key *self, struct perch *client,
	const char *port, struct perch_tx *stop)
{
	uint64_t request;

	if (self->refusals >= REFUSALS_MAX)
		return submit_with_port_key(self, client, stop);
	if (self->is_admitted)
		return perch_submit_as(
			client, &self->pair, stop, PERCH_FINAL, &request);

	self->port = port;
	self->stop = *stop;
	return self->admission != 0 ? PERCH_OK : admit(self, client);
}

static unsigned code_of(const struct perch_tx_status *status)
{
	return status->op_count > 0 ? status->ops[0].code : status->code;
}

/* After an error, the caller's next repetition of the stop begins again. */
static void on_admission(struct button_key *self, struct perch *client,
	const struct perch_tx_status *status)
{
	unsigned code = code_of(status);

	if (status->has_receipt && code == REFUSAL_KEY_RETIRED) {
		self->generation++;
		(void)admit(self, client);
		return;
	}

	/* A suspended port can add no device, but may have this one already. */
	self->is_admitted = true;
	(void)button_key_submit(self, client, self->port, &self->stop);
}

bool button_key_on_event(struct button_key *self, struct perch *client,
	const struct perch_event *event)
{
	const struct perch_tx_status *status = event->tx_status;
	bool has_result = event->type == PERCH_EVENT_TX_STATUS &&
			  (status->has_receipt || status->refused);

	if (self->admission != 0 && event->request == self->admission) {
		self->admission = 0;
		if (has_result)
			on_admission(self, client, status);
		return true;
	}

	if (has_result && event->err != PERCH_ERR_EXPIRED &&
		memcmp(&status->wallet, &self->key, KEY_SIZE) == 0) {
		self->is_admitted = !status->refused && code_of(status) == 0;
		self->refusals = self->is_admitted ? 0 : self->refusals + 1;
	}
	return false;
}
