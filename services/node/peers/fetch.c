/* node/peers/fetch.c -- request a snapshot's certificate, then its chunks. */
#include "fetch.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "gen/request.h"
#include "ledger/envelope.h"

static size_t encode_query(const struct fetch *fetch, uint8_t body[64])
{
	struct certificate_query certificate = {
		.chain = fetch->chain,
		.height = fetch->height,
	};
	struct state_query state = {
		.chain = fetch->chain,
		.height = fetch->height,
		.offset = fetch->got,
	};
	return fetch->is_certified
		       ? state_query_encode(body, 64, &state)
		       : certificate_query_encode(body, 64, &certificate);
}

static enum err ask(struct fetch *fetch, const struct keypair *self,
	const struct hash *network, time_ms now)
{
	uint8_t body[64], bytes[256];

	if (bus_link_state(fetch->socket) != BUS_LINK_UP)
		return ERR_UNREACHABLE;

	size_t size = encode_query(fetch, body);
	CHECK(size > 0);
	size = envelope_build(bytes, sizeof(bytes),
		fetch->is_certified ? MESSAGE_STATE_QUERY
				    : MESSAGE_CERTIFICATE_QUERY,
		view_of(body, size), self, network);
	CHECK(size > 0);

	fetch->request++;
	fetch->deadline = now + FETCH_TIMEOUT_MS;
	struct view frames[2] = {
		view_of(&fetch->request, sizeof(fetch->request)),
		view_of(bytes, size),
	};
	return bus_send(fetch->socket, frames, 2);
}

void fetch_stop(struct fetch *fetch, struct bus *bus)
{
	if (fetch->socket != NULL)
		bus_drop(bus, &fetch->socket);
	free(fetch->bytes);
	memset(fetch, 0, sizeof(*fetch));
}

enum err fetch_start(struct fetch *fetch, struct bus *bus, const char *endpoint,
	const struct key *peer, const struct signers *signers, uint8_t chain,
	uint64_t task, uint64_t height, time_ms now)
{
	fetch_stop(fetch, bus);
	enum err err = bus_connect(
		bus, &fetch->socket, BUS_REQUEST_CLIENT, endpoint, peer);
	if (err != ERR_OK)
		return err;

	fetch->active = true;
	fetch->signers = *signers;
	fetch->task = task;
	fetch->chain = chain;
	fetch->height = height;
	fetch->give_up_at = now + FETCH_SILENT_MS;

	fetch->deadline = now; /* fetch_work asks when the link is up */
	return ERR_OK;
}

static enum err take_certificate(
	struct fetch *fetch, struct view body, const struct hash *network)
{
	struct certificate certificate;
	struct vote_statement statement;

	enum err err = certificate_decode(&certificate, body);
	if (err == ERR_OK)
		err = certificate_verify(
			&statement, &certificate, network, &fetch->signers);
	if (err != ERR_OK)
		return err;

	if (statement.chain != fetch->chain ||
		statement.height != fetch->height)
		return ERR_NOT_FOUND;

	fetch->hash = statement.hash;
	fetch->is_certified = true;
	fetch->deadline = 0;
	return ERR_BUSY;
}

static enum err take(struct fetch *fetch, const struct state_chunk *chunk)
{
	if (fetch->bytes == NULL) {
		struct hash hash = hash_bytes(chunk->header);
		if (!hash_equal(&hash, &fetch->hash))
			return ERR_ROOT;
		if (chunk->offset != 0 || chunk->total > FETCH_BYTES_MAX ||
			chunk->header.size == 0 ||
			chunk->signature.size != sizeof(fetch->signature))
			return ERR_LENGTH;

		fetch->total = chunk->total;
		fetch->bytes = malloc(chunk->total + 1);
		CHECK(fetch->bytes != NULL);
		memcpy(fetch->header, chunk->header.data, chunk->header.size);
		fetch->header_size = chunk->header.size;
		memcpy(&fetch->signature, chunk->signature.data,
			chunk->signature.size);
	}

	if (chunk->chain != fetch->chain || chunk->height != fetch->height ||
		chunk->total != fetch->total || chunk->offset != fetch->got ||
		chunk->bytes.size == 0 ||
		chunk->bytes.size > fetch->total - fetch->got)
		return ERR_LENGTH;

	memcpy(fetch->bytes + fetch->got, chunk->bytes.data, chunk->bytes.size);
	fetch->got += chunk->bytes.size;
	fetch->deadline = 0;
	return fetch->got == fetch->total ? ERR_OK : ERR_BUSY;
}

static enum err answer(struct fetch *fetch, const struct bus_message *message,
	const struct hash *network)
{
	struct envelope envelope;
	struct state_chunk chunk;

	if (message->frame_count != 2 ||
		!view_equal(message->frames[0],
			view_of(&fetch->request, sizeof(fetch->request))))
		return ERR_BUSY; /* answer to an older request */

	enum err err = envelope_open(&envelope, message->frames[1], network);
	if (err != ERR_OK)
		return err;

	if (!fetch->is_certified && envelope.type == MESSAGE_CERTIFICATE)
		return take_certificate(fetch, envelope.body, network);
	if (!fetch->is_certified || envelope.type != MESSAGE_STATE_CHUNK)
		return ERR_NOT_FOUND;

	err = state_chunk_decode(&chunk, envelope.body);
	return err == ERR_OK ? take(fetch, &chunk) : err;
}

enum err fetch_work(struct fetch *fetch, const struct keypair *self,
	const struct hash *network, time_ms now)
{
	struct bus_message message;

	while (bus_receive(fetch->socket, &message) == ERR_OK) {
		enum err err = answer(fetch, &message, network);
		if (err != ERR_BUSY)
			return err;
	}

	if (fetch->deadline == 0)
		fetch->give_up_at = now + FETCH_SILENT_MS;
	if (now >= fetch->give_up_at)
		return ERR_UNREACHABLE;
	if (now < fetch->deadline)
		return ERR_BUSY;

	if (ask(fetch, self, network, now) != ERR_OK)
		fetch->deadline = now + 100; /* not connected yet: retry soon */
	return ERR_BUSY;
}
