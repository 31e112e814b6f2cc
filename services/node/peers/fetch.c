/* node/peers/fetch.c -- request a snapshot's certificate, then its chunks. */
#include "fetch.h"

#include <string.h>

#include "base/check.h"
#include "gen/request.h"
#include "ledger/envelope.h"
#include "service/download_pace.h"

static enum message_type query_type(const struct fetch *fetch)
{
	if (fetch->is_certified)
		return MESSAGE_STATE_QUERY;
	return fetch->needs_headers ? MESSAGE_HEADERS_QUERY
				    : MESSAGE_CERTIFICATE_QUERY;
}

static size_t encode_query(const struct fetch *fetch, uint8_t body[64])
{
	struct certificate_query certificate = {
		.chain = fetch->chain,
		.height = fetch->proof_height,
	};
	struct headers_query headers = {
		.chain = fetch->chain,
		.from = fetch->proof_height + 1,
		.headers_max = FETCH_HEADERS,
	};
	struct state_query state = {
		.chain = fetch->chain,
		.height = fetch->height,
		.offset = fetch->asked,
	};

	if (fetch->is_certified)
		return state_query_encode(body, 64, &state);
	return fetch->needs_headers
		       ? headers_query_encode(body, 64, &headers)
		       : certificate_query_encode(body, 64, &certificate);
}

static enum err ask(struct fetch *fetch, const struct keypair *self,
	const struct hash *network)
{
	uint8_t body[64], bytes[256];

	if (bus_link_state(fetch->socket) != BUS_LINK_UP)
		return ERR_UNREACHABLE;

	size_t size = encode_query(fetch, body);
	CHECK(size > 0);
	size = envelope_build(bytes, sizeof(bytes), query_type(fetch),
		view_of(body, size), self, network);
	CHECK(size > 0);

	fetch->request++;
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
	memset(fetch, 0, sizeof(*fetch));
}

enum err fetch_start(struct fetch *fetch, struct bus *bus, const char *endpoint,
	const struct key *peer, const struct signers *signers, uint8_t chain,
	uint64_t height, time_ms pace_ms, time_ms now)
{
	fetch_stop(fetch, bus);
	enum err err = bus_connect(
		bus, &fetch->socket, BUS_REQUEST_CLIENT, endpoint, peer);
	if (err != ERR_OK)
		return err;

	fetch->signers = *signers;
	fetch->chain = chain;
	fetch->height = fetch->proof_height = height;
	fetch->give_up_at = now + FETCH_SILENT_MS;
	fetch->began_at = now;
	fetch->pace_ms = pace_ms;

	fetch->deadline = now; /* fetch_work asks when the link is up */
	return ERR_OK;
}

/* True if the peer could not gather a certificate, and has sent votes for
 * another voter set in its place. That is like a refusal. */
static bool names_other_voters(const struct fetch *fetch, struct view body)
{
	struct id voter_set = signers_id(&fetch->signers);
	struct certificate certificate;
	struct vote_statement statement;

	return certificate_open(&certificate, &statement, body) == ERR_OK &&
	       !statement_counts_for(&statement, &voter_set);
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
		statement.height != fetch->proof_height)
		return ERR_NOT_FOUND;

	if (fetch->proof_height == fetch->height)
		fetch->hash = statement.hash;
	else if (!hash_equal(&statement.hash, &fetch->proof_hash))
		return ERR_ROOT;
	fetch->is_certified = true;
	fetch->deadline = 0;
	return ERR_BUSY;
}

/* Follow the headers after proof_height, and ask for the last one's
 * certificate.
 */
static enum err take_headers(struct fetch *fetch, struct view body)
{
	struct headers headers;
	struct header header;

	if (headers_decode(&headers, body) != ERR_OK ||
		headers.headers_count == 0)
		return ERR_NOT_FOUND;

	for (size_t i = 0; i < headers.headers_count; i++) {
		struct view bytes = headers.headers[i].header;

		if (header_decode(&header, bytes) != ERR_OK)
			return ERR_ENCODING;
		if (fetch->proof_height == fetch->height)
			fetch->hash = header.parent;
		else if (!hash_equal(&header.parent, &fetch->proof_hash))
			return ERR_PARENT;
		fetch->proof_height++;
		fetch->proof_hash = hash_bytes(bytes);
	}

	fetch->needs_headers = false;
	fetch->deadline = 0;
	return ERR_BUSY;
}

static enum err take_proof(struct fetch *fetch, const struct envelope *envelope,
	const struct hash *network)
{
	if (envelope->type == MESSAGE_CERTIFICATE &&
		!names_other_voters(fetch, envelope->body))
		return take_certificate(fetch, envelope->body, network);
	if (envelope->type == MESSAGE_HEADERS)
		return take_headers(fetch, envelope->body);
	if (fetch->needs_headers)
		return ERR_NOT_FOUND;

	fetch->needs_headers = true;
	fetch->deadline = 0;
	return ERR_BUSY;
}

static enum err take_first(struct fetch *fetch, const struct state_chunk *chunk)
{
	struct hash hash = hash_bytes(chunk->header);

	if (chunk->height < fetch->height) /* the peer has only an older one */
		return ERR_NOT_FOUND;
	if (!hash_equal(&hash, &fetch->hash))
		return ERR_ROOT;
	if (chunk->total > FETCH_BYTES_MAX || chunk->header.size == 0 ||
		chunk->signature.size != sizeof(fetch->signature))
		return ERR_LENGTH;

	fetch->total = chunk->total;
	fetch->chunk = fetch->asked = chunk->bytes.size;
	memcpy(fetch->header, chunk->header.data, chunk->header.size);
	fetch->header_size = chunk->header.size;
	memcpy(&fetch->signature, chunk->signature.data, chunk->signature.size);
	return ERR_OK;
}

static enum err take(struct fetch *fetch, struct view *bytes,
	const struct state_chunk *chunk)
{
	/* A request was sent twice, or an earlier answer was lost. */
	if (chunk->offset != fetch->got)
		return ERR_BUSY;

	enum err err = fetch->got == 0 ? take_first(fetch, chunk) : ERR_OK;
	if (err != ERR_OK)
		return err;

	uint64_t left = fetch->total - fetch->got;
	if (chunk->chain != fetch->chain || chunk->height != fetch->height ||
		chunk->total != fetch->total || chunk->bytes.size == 0 ||
		chunk->bytes.size !=
			(left < fetch->chunk ? left : fetch->chunk))
		return ERR_LENGTH;

	*bytes = chunk->bytes;
	fetch->got += chunk->bytes.size;
	fetch->deadline = 0;
	return fetch->got == fetch->total ? ERR_OK : ERR_BUSY;
}

static enum err answer(struct fetch *fetch, struct view *bytes,
	const struct bus_message *message, const struct hash *network)
{
	struct envelope envelope;
	struct state_chunk chunk;

	if (message->frame_count != 2)
		return ERR_LENGTH;
	enum err err = envelope_open(&envelope, message->frames[1], network);
	if (err != ERR_OK)
		return err;

	if (!fetch->is_certified)
		return take_proof(fetch, &envelope, network);
	if (envelope.type == MESSAGE_CERTIFICATE)
		return ERR_BUSY; /* the request was sent twice */
	if (envelope.type != MESSAGE_STATE_CHUNK)
		return ERR_NOT_FOUND;

	err = state_chunk_decode(&chunk, envelope.body);
	return err == ERR_OK ? take(fetch, bytes, &chunk) : err;
}

/* Keep FETCH_WINDOW requests open, so that a far peer sends without pause. The
 * first chunk comes alone, because it shows the size of all. */
static enum err ask_more(struct fetch *fetch, const struct keypair *self,
	const struct hash *network)
{
	if (fetch->got == 0)
		return ask(fetch, self, network);

	if (fetch->asked < fetch->got)
		fetch->asked = fetch->got;
	while (fetch->asked < fetch->total &&
		fetch->asked < fetch->got + FETCH_WINDOW * fetch->chunk) {
		enum err err = ask(fetch, self, network);
		if (err != ERR_OK)
			return err;
		fetch->asked += fetch->chunk;
	}
	return ERR_OK;
}

enum err fetch_work(struct fetch *fetch, struct view *bytes,
	const struct keypair *self, const struct hash *network, time_ms now)
{
	struct bus_message message;

	*bytes = view_of(NULL, 0);
	for (size_t i = 0; i < FETCH_WINDOW && bytes->size == 0 &&
			   bus_receive(fetch->socket, &message) == ERR_OK;
		i++) {
		enum err err = answer(fetch, bytes, &message, network);
		if (err != ERR_BUSY)
			return err;
	}

	if (download_pace_is_late(fetch->pace_ms, fetch->got, fetch->total,
		    now - fetch->began_at))
		return ERR_TIMEOUT;
	if (fetch->deadline == 0)
		fetch->give_up_at = now + FETCH_SILENT_MS;
	else if (now >= fetch->give_up_at)
		return ERR_UNREACHABLE;
	else if (now < fetch->deadline)
		return ERR_BUSY;
	else
		fetch->asked = fetch->got; /* ask again */

	/* Without a connection, retry soon. */
	fetch->deadline = now + (ask_more(fetch, self, network) == ERR_OK
						? FETCH_TIMEOUT_MS
						: 100);
	return ERR_BUSY;
}
