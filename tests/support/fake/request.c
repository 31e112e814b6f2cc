/* tests/support/fake/request.c -- answers of the fake nodes and the fake
 * evaluator. */
#include "support/fake/request.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/refusal.h"
#include "gen/ledger.h"
#include "gen/policy.h"
#include "ledger/envelope.h"
#include "ledger/vote.h"
#include "replica/replica.h"

void fake_answer(struct fake *fake, const struct bus_message *to,
	enum message_type type, struct view body)
{
	static uint8_t frame[BUS_FRAME_MAX];
	struct view frames[2] = {to->frames[0]};
	bool is_compact = to->frame_count == 1;
	size_t size = is_compact
			      ? compact_build(frame, sizeof(frame),
					to->frames[0].data, type, body)
			      : envelope_build(frame, sizeof(frame), type, body,
					&fake->pair, &fake->chain->network);

	CHECK(size > 0);
	if (fake->lie == FAKE_GARBAGE && type != MESSAGE_HELLO)
		frame[is_compact ? REQUEST_ID_SIZE : 0] ^= 0x10;
	frames[1] = view_of(frame, size);
	if (fake->answers != NULL) {
		size_t i = fake->answers->items_count++;

		CHECK(i < BUNDLE_ITEMS_MAX &&
			size <= sizeof(fake->answer_bytes[i]));
		memcpy(fake->answer_bytes[i], frame, size);
		fake->answers->items[i] = (struct bundled){
			frames[0], view_of(fake->answer_bytes[i], size)};
		return;
	}
	if (bus_answer(fake->request, to, frames + is_compact,
		    to->frame_count) != ERR_OK)
		return; /* the client has disconnected */
}

void fake_refuse(struct fake *fake, const struct bus_message *to,
	const char *code, const char *text)
{
	uint8_t body[REFUSED_BYTES_MAX], details[16];
	struct wire_writer writer = wire_writer_of(details, sizeof(details));
	struct refused refused = {
		.code = view_text(code),
		.text = view_text(text),
	};
	size_t size;

	if (fake->retry_ms > 0) {
		wire_write_uint(&writer, fake->retry_ms, UINT64_MAX);
		refused.details = view_of(details, wire_write_end(&writer));
	}
	size = refused_encode(body, sizeof(body), &refused);
	fake_answer(fake, to, MESSAGE_REFUSED, view_of(body, size));
}

enum { SHOWN_MAX = 4096 }; /* size limit of a forged block */

static uint8_t body[BUS_FRAME_MAX];

struct place {
	uint64_t height; /* 0: no block has the transaction */
	size_t index;
	struct view receipt;
};

static struct place find(const struct fake_chain *chain,
	const struct key *wallet, const struct id *id)
{
	static struct block block;

	for (uint64_t height = 1; height <= chain->count; height++) {
		CHECK(block_decode(&block,
			      view_of(chain->blocks[height].bytes,
				      chain->blocks[height].size)) == ERR_OK);
		for (size_t i = 0; i < block.txs_count; i++) {
			struct key its_wallet;
			struct id its_id;

			tx_read_id(&its_wallet, &its_id, block.txs[i]);
			if (key_equal(&its_wallet, wallet) &&
				id_equal(&its_id, id))
				return (struct place){
					height, i, block.receipts[i]};
		}
	}
	return (struct place){0};
}

static struct place first_in(const struct fake_chain *chain, uint64_t height)
{
	static struct block block;

	CHECK(block_decode(&block, view_of(chain->blocks[height].bytes,
					   chain->blocks[height].size)) ==
		ERR_OK);
	return (struct place){height, 0, block.receipts[0]};
}

static struct vote_statement sign_statement(const struct fake *fake,
	struct view block, struct commit_signature out[3]);

/* The status must be of a block with one transaction. */
static void answer_tx_proofs(struct fake *fake, const struct bus_message *to,
	const struct tx_status *tx_status)
{
	static struct block block;
	uint8_t status[2048];
	struct view bytes =
		view_of(fake->chain->blocks[tx_status->height].bytes,
			fake->chain->blocks[tx_status->height].size);

	CHECK(block_decode(&block, bytes) == ERR_OK && block.txs_count == 1);
	struct tx_proofs proofs = {
		.headers = {block.header},
		.headers_count = 1,
		.signatures_count = 3,
		.answers[0].request = to->frames[0],
		.answers[0].status = view_of(status,
			tx_status_encode(status, sizeof(status), tx_status)),
		.answers_count = 1,
	};
	proofs.round = sign_statement(fake, bytes, proofs.signatures).round;
	fake_answer(fake, to, MESSAGE_TX_PROOFS,
		view_of(body, tx_proofs_encode(body, sizeof(body), &proofs)));
}

static void answer_tx_status(struct fake *fake, const struct bus_message *to,
	const struct key *wallet, const struct id *id)
{
	const struct fake_chain *chain = fake->chain;
	struct place place = fake->substitute != 0
				     ? first_in(chain, fake->substitute)
				     : find(chain, wallet, id);
	uint64_t height = fake->lacks_txs ? 0 : place.height;
	static uint8_t receipt[1024];
	struct tx_status tx_status = {
		.wallet = *wallet,
		.id = *id,
		.chain = chain->number,
		.as_of = chain->count,
		.as_of_time = chain->forced_time != 0
				      ? (uint64_t)chain->forced_time + 1
				      : 1700000000000 + chain->count,
		.since = fake->since,
	};

	if (height > 0 && fake->keeps_txs) {
		tx_status.since = 0;
		tx_status.status = TX_RECEIVED;
	} else if (height > 0) {
		tx_status.since = 0;
		tx_status.status = height + chain->not_final > chain->count
					   ? TX_ORDERED
					   : TX_FINAL;
		tx_status.height = height;
		tx_status.block = chain->blocks[height].hash;
		tx_status.index = place.index;
		memcpy(receipt, place.receipt.data, place.receipt.size);
		tx_status.receipt = view_of(receipt, place.receipt.size);
		/* Change the last byte of the reservation's id. */
		if (fake->lie == FAKE_RECEIPT)
			receipt[tx_status.receipt.size - 3] ^= 1;
	}
	if (fake->lie == FAKE_OTHER_ID)
		tx_status.id.bytes[3] ^= 1;
	if (fake->attaches_proofs && tx_status.status == TX_FINAL) {
		answer_tx_proofs(fake, to, &tx_status);
		return;
	}
	fake_answer(fake, to,
		fake->lie == FAKE_TYPE ? MESSAGE_STATUS_QUERY
				       : MESSAGE_TX_STATUS,
		view_of(body,
			tx_status_encode(body, sizeof(body), &tx_status)));
}

static void on_submit(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct submit submit;
	struct tx_view tx;
	enum err err = submit_decode(&submit, request);

	CHECK(err == ERR_OK);
	err = tx_open(&tx, submit.tx);
	CHECK(err == ERR_OK);
	err = tx_verify(&tx, &fake->chain->network);
	CHECK(err == ERR_OK);
	if (find(fake->chain, &tx.body.wallet, &tx.body.id).height == 0)
		fake_chain_add(fake->chain, submit.tx);
	answer_tx_status(fake, to, &tx.body.wallet, &tx.body.id);
}

void fake_order_bundle(struct fake *fake, const struct bundle *bundle)
{
	struct view txs[BUNDLE_ITEMS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < bundle->items_count; i++) {
		struct envelope envelope;
		struct submit submit;
		struct tx_view tx;

		CHECK(envelope_open_unverified(
			      &envelope, bundle->items[i].envelope) == ERR_OK);
		CHECK(submit_decode(&submit, envelope.body) == ERR_OK);
		CHECK(tx_open(&tx, submit.tx) == ERR_OK);
		if (find(fake->chain, &tx.body.wallet, &tx.body.id).height == 0)
			txs[count++] = submit.tx;
	}
	if (count > 0)
		fake_chain_add_all(fake->chain, txs, count);
}

/* Return a block as this fake shows it: correct, or changed by its lie. */
static struct view block_shown(
	const struct fake *fake, uint64_t height, uint8_t *out)
{
	const struct fake_chain *chain = fake->chain;
	struct view bytes = view_of(
		chain->blocks[height].bytes, chain->blocks[height].size);
	static uint8_t header_bytes[HEADER_BYTES_MAX];
	static struct block block;
	const struct keypair *signer = &chain->proposer;
	struct header header;
	enum err err;

	if ((fake->lie != FAKE_SIGNATURE && fake->lie != FAKE_PROPOSER &&
		    fake->lie != FAKE_PARENT && fake->lie != FAKE_BODY) ||
		height < fake->lie_from)
		return bytes;
	err = block_decode(&block, bytes);
	CHECK(err == ERR_OK);
	err = header_decode(&header, block.header);
	CHECK(err == ERR_OK);
	if (fake->lie == FAKE_PARENT)
		header.parent.bytes[0] ^= 1;
	if (fake->lie == FAKE_PROPOSER)
		header.proposer = chain->other_pair.key;
	if (fake->lie == FAKE_PROPOSER || fake->lie == FAKE_SIGNATURE)
		signer = &chain->other_pair;
	if (fake->lie == FAKE_BODY) {
		block.txs_count = block.receipts_count = 1;
		block.txs[0] = block.receipts[0] = view_text("forged");
	}
	block.header = view_of(header_bytes,
		header_encode(header_bytes, sizeof(header_bytes), &header));
	signature_make(&block.signature, signer, "block", &chain->network,
		block.header);
	return view_of(out, block_encode(out, SHOWN_MAX, &block));
}

/* Sort the keys in ascending order, as a certificate requires. */
static void sort(struct keypair *pairs, size_t count)
{
	for (size_t i = 1; i < count; i++) {
		for (size_t j = i;
			j > 0 && memcmp(pairs[j - 1].key.bytes,
					 pairs[j].key.bytes, KEY_SIZE) > 0;
			j--) {
			struct keypair pair = pairs[j];

			pairs[j] = pairs[j - 1];
			pairs[j - 1] = pair;
		}
	}
}

/* Sign a block with the keys of nodes 1 to 3 or, after the members changed, of
 * node 1 and two new nodes. Return the signed statement. Every second one is of
 * a round, because clients accept certificates of any round. */
static struct vote_statement sign_statement(const struct fake *fake,
	struct view block, struct commit_signature out[3])
{
	struct keypair pairs[3] = {fake_pair(1), fake_pair(2), fake_pair(3)};
	struct block_ref ref;
	enum err err = block_open(&ref, block, &fake->chain->network);

	CHECK(err == ERR_OK);
	uint64_t height = ref.header.height;
	bool joined = height > fake->last_change && fake->last_change > 0;
	enum fake_lie lie = height < fake->lie_from ? FAKE_TRUTH : fake->lie;
	struct vote_statement statement = statement_of(&ref);
	statement.round = height % 2;
	for (size_t i = 1; i < 3 && (joined || lie == FAKE_PROPOSER); i++)
		pairs[i] = fake_pair(FAKE_JOINED + (uint8_t)i);
	sort(pairs, 3);
	for (size_t i = 0; i < 3; i++) {
		struct signed_vote precommit =
			vote_sign(MESSAGE_PRECOMMIT, &statement,
				lie == FAKE_SIGNATURE ? &fake->chain->other_pair
						      : &pairs[i],
				&fake->chain->network);

		out[i].signer = pairs[i].key;
		out[i].signature = precommit.signature;
	}
	return statement;
}

/* The result is valid until the next answer. */
static struct view certify(const struct fake *fake, struct view block)
{
	struct certified certified = {.block = block, .signatures_count = 3};

	certified.round =
		sign_statement(fake, block, certified.signatures).round;
	for (size_t i = 0; i < 3 && fake->signs_alone; i++) {
		if (key_equal(&certified.signatures[i].signer, &fake->pair.key))
			certified.signatures[0] = certified.signatures[i];
		certified.signatures_count = 1;
	}

	return view_of(body, certified_encode(body, sizeof(body), &certified));
}

static void answer_certified(
	struct fake *fake, const struct bus_message *to, struct view block)
{
	fake_answer(fake, to, MESSAGE_CERTIFIED, certify(fake, block));
}

/* Answer the last query for a feed with one certified block, or with none. */
static void answer_feed(struct fake *fake, struct view certified)
{
	static uint8_t bytes[FEED_BYTES_MAX];
	struct bus_message to = fake->feed.to;
	struct feed feed = {.chain = fake->chain->number,
		.from = fake->feed.from,
		.next = fake->chain->count + 1,
		.blocks = {certified},
		.blocks_count = certified.size > 0};

	to.frames[0] = view_of(&fake->feed.id, sizeof(fake->feed.id));
	fake_answer(fake, &to, MESSAGE_FEED,
		view_of(bytes, feed_encode(bytes, sizeof(bytes), &feed)));
}

void fake_send_feed(struct fake *fake, uint64_t height)
{
	static uint8_t shown[SHOWN_MAX];

	CHECK(fake->feed.wait_ms > 0);
	answer_feed(fake, certify(fake, block_shown(fake, height, shown)));
}

static void on_feed(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct feed_query query;
	enum err err = feed_query_decode(&query, request);

	CHECK(err == ERR_OK);
	fake->feed.to = *to;
	fake->feed.id = fake->last_id;
	fake->feed.from = query.from;
	fake->feed.wait_ms = query.wait;
	if (query.wait == 0)
		answer_feed(fake, view_of(NULL, 0));
}

static void on_heartbeat(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	enum err err = heartbeat_decode(&fake->beat, request);

	CHECK(err == ERR_OK);
	fake_answer(fake, to, MESSAGE_LEASE,
		view_of(body, lease_encode(body, sizeof(body), fake->lease)));
}

static void on_certificate(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static uint8_t shown[SHOWN_MAX];
	struct certificate certificate = {.signatures_count = 3};
	struct certificate_query query;
	struct vote_statement statement;
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];
	enum err err = certificate_query_decode(&query, request);

	CHECK(err == ERR_OK);
	if (fake->certificate.size > 0) {
		fake_answer(fake, to, MESSAGE_CERTIFICATE, fake->certificate);
		return;
	}
	if (query.height > fake->chain->count) {
		fake_refuse(fake, to, "behind", "not here yet");
		return;
	}
	statement = sign_statement(fake, block_shown(fake, query.height, shown),
		certificate.signatures);
	certificate.statement = view_of(
		bytes, vote_statement_encode(bytes, sizeof(bytes), &statement));
	fake_answer(fake, to, MESSAGE_CERTIFICATE,
		view_of(body,
			certificate_encode(body, sizeof(body), &certificate)));
}

static void on_certified(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static uint8_t shown[SHOWN_MAX];
	struct certified_query query;
	enum err err = certified_query_decode(&query, request);

	CHECK(err == ERR_OK);
	if (query.height > fake->chain->count) {
		fake_refuse(fake, to, "behind", "not here yet");
		return;
	}
	if (query.height < fake->first_height) {
		fake_refuse(fake, to, "not_found", "it is gone");
		return;
	}
	if (fake->substitute != 0)
		query.height = fake->substitute;
	answer_certified(fake, to, block_shown(fake, query.height, shown));
}

static void on_blocks(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static uint8_t shown[256][SHOWN_MAX];
	static struct blocks blocks;
	struct blocks_query query;
	size_t max, used = 0;
	enum err err = blocks_query_decode(&query, request);

	CHECK(err == ERR_OK);
	memset(&blocks, 0, sizeof(blocks));
	blocks.final_height = fake->chain->count;
	max = query.blocks_max;
	if (fake->blocks_max > 0 && fake->blocks_max < max)
		max = fake->blocks_max;
	if (query.from < fake->first_height) {
		fake_refuse(fake, to, "not_found", "it is gone");
		return;
	}
	for (uint64_t h = query.from; h <= fake->chain->count; h++) {
		struct view block;

		if (h < fake->first_height || blocks.blocks_count == max)
			break;
		block = block_shown(fake, h, shown[blocks.blocks_count]);
		used += block.size + 3;
		if (used > 60000)
			break;
		blocks.blocks[blocks.blocks_count++] = block;
	}
	fake_answer(fake, to, MESSAGE_BLOCKS,
		view_of(body, blocks_encode(body, sizeof(body), &blocks)));
}

static void on_head(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct head head = {
		.chain = fake->chain->number,
		.height = fake->chain->count,
		.hash = fake->chain->tip,
		.time = fake->chain->time,
		.final_height = fake->chain->count,
		.final_hash = fake->chain->tip,
		.first_height = fake->first_height,
	};

	(void)request;
	if (fake->lie == FAKE_HEAD)
		head.final_height += 1000;
	fake_answer(fake, to, MESSAGE_HEAD,
		view_of(body, head_encode(body, sizeof(body), &head)));
}

void fake_status(const struct fake *fake, struct status *out)
{
	memset(out, 0, sizeof(*out));
	out->name = view_text("fake");
	out->key = fake->pair.key;
	out->release = view_text("0.1.0");
	out->role = fake->role;
	if (fake->leader != NULL)
		out->leader = view_of(&fake->leader->pair.key, KEY_SIZE);
	out->chains_count = 1;
	out->chains[0].height = fake->chain->count;
	out->chains[0].final_height = fake->chain->count;
	out->chains[0].final_hash = fake->chain->tip;
	out->chains[0].numbers_count = 1;
	out->chains[0].numbers[0] = (struct named_number){
		.name = view_text("hash_rate"),
		.value = 1000,
	};
}

static void on_status(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct status status;

	(void)request;
	fake_status(fake, &status);
	fake_answer(fake, to, MESSAGE_STATUS,
		view_of(body, status_encode(body, sizeof(body), &status)));
}

/* Answer with the next block that changes the members. Every block up to the
 * height last_change does so. */
static void on_change(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static uint8_t shown[SHOWN_MAX];
	struct change_query query;
	enum err err = change_query_decode(&query, request);

	CHECK(err == ERR_OK);
	uint64_t height = query.after + 1;
	height += height == fake->hidden_change;
	if (height > fake->last_change)
		fake_refuse(fake, to, "not_found", "no later change");
	else
		answer_certified(fake, to, block_shown(fake, height, shown));
}

/* Answer with an empty list of peers or, if lists_unknown_key is set, with one
 * peer whose key is no member. */
static void on_peers(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static struct peers peers;

	(void)request;
	peers.peers_count = fake->lists_unknown_key ? 1 : 0;
	peers.peers[0] = (struct peer_entry){
		.key = fake->chain->other_pair.key,
		.name = view_text("unknown"),
		.role = 2,
	};
	fake_answer(fake, to, MESSAGE_PEERS,
		view_of(body, peers_encode(body, sizeof(body), &peers)));
}

/* ---- the fake evaluator: one port with two pads, one reservation ---- */

static const struct record_port port = {
	.name = {(const uint8_t *)"haneda", 6},
	.duration = 300000,
	.pads_count = 2,
	.pads = {{{(const uint8_t *)"a", 1}, {(const uint8_t *)"g", 1}, 1},
		{{(const uint8_t *)"b", 1}, {(const uint8_t *)"g", 1}, 1}},
};

static struct record_reservation sample_reservation(const struct fake *fake)
{
	struct record_reservation record = {
		.id = {{0x11, 0x22}},
		.port = port.name,
		.pad = port.pads[0].name,
		.start = 1700000600000,
		.end = 1700000900000,
		.operator_key = fake->pair.key,
		.state = 2,
		.version = 1,
		.height = 1,
	};

	return record;
}

void fake_inquire(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static struct inquire inquire;

	(void)request;
	inquire.as_of.height = fake->chain->count;
	inquire.free_count = fake->chain->code == REFUSAL_SLOT_TAKEN ? 0 : 1;
	inquire.free[0] = port.pads[1].name;
	inquire.reservations_count = 1;
	inquire.reservations[0] = sample_reservation(fake);
	fake_answer(fake, to, MESSAGE_INQUIRE,
		view_of(body, inquire_encode(body, sizeof(body), &inquire)));
}

/* Answer with two reservations of the same start time, on two pages. The first
 * page has only the reservation of pad b, the second page has both. */
static void on_timetable(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static struct timetable timetable;
	struct timetable_query query;
	enum err err = timetable_query_decode(&query, request);

	CHECK(err == ERR_OK);
	timetable.as_of.height = fake->chain->count;
	timetable.port = port;
	timetable.more = query.from == 0;
	timetable.reservations_count = query.from == 0 ? 1 : 2;
	timetable.reservations[0] = sample_reservation(fake);
	timetable.reservations[0].pad = port.pads[1].name;
	timetable.reservations[1] = sample_reservation(fake);
	timetable.reservations[1].id.bytes[0] = 0x33;
	fake_answer(fake, to, MESSAGE_TIMETABLE,
		view_of(body,
			timetable_encode(body, sizeof(body), &timetable)));
}

static void on_history(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static struct history history;
	struct history_query query;
	enum err err = history_query_decode(&query, request);

	CHECK(err == ERR_OK);
	memset(&history, 0, sizeof(history));
	history.as_of.height = fake->chain->count - fake->lag;
	fake->lag -= fake->lag > 0;
	if (query.after == 0) {
		history.transitions_count = 1;
		history.transitions[0] = (struct history_entry){
			.sequence = 1,
			.height = 1,
			.time = 1700000000001,
			.to = 2,
			.cause = 1,
			.reservation = sample_reservation(fake),
		};
	}
	fake_answer(fake, to, MESSAGE_HISTORY,
		view_of(body, history_encode(body, sizeof(body), &history)));
}

static void on_ports(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	static struct ports ports = {
		.locations_count = 1,
		.locations = {{.latitude = 1255494000,
			.longitude = 3197798000}},
	};

	(void)request;
	ports.as_of.height = fake->chain->count;
	ports.ports_count = 1;
	ports.ports[0] = port;
	ports.locations[0].port = port.name;
	fake_answer(fake, to, MESSAGE_PORTS,
		view_of(body, ports_encode(body, sizeof(body), &ports)));
}

static void on_aircraft(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct aircraft_owner owner = {
		.party = view_of(&port.controller, KEY_SIZE),
		.name = view_text("alice"),
		.registered = 1,
	};

	(void)request;
	fake_answer(fake, to, MESSAGE_AIRCRAFT_OWNER,
		view_of(body,
			aircraft_owner_encode(body, sizeof(body), &owner)));
}

/* Refuse a query that this fake does not implement. */
static void on_unknown(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	(void)request;
	fake_refuse(fake, to, "type", "unknown message type");
}

static void on_evaluators(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	uint8_t bytes[EVALUATORS_BYTES_MAX];

	(void)request;
	fake_answer(fake, to, MESSAGE_EVALUATORS,
		view_of(bytes, evaluators_encode(bytes, sizeof(bytes),
				       &fake->evaluators)));
}

/* Everything is free. */
static void on_quote(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct quote_answer answer = {.quote_count = 1,
		.quote = {
			{.port = view_text("haneda"), .pad = view_text("a")}}};
	uint8_t bytes[QUOTE_ANSWER_BYTES_MAX];

	(void)request;
	fake_answer(fake, to, MESSAGE_QUOTE_ANSWER,
		view_of(bytes,
			quote_answer_encode(bytes, sizeof(bytes), &answer)));
}

/* The proof covers all reservations. */
static void on_first(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct first_proof first = {.covered = 0};
	uint8_t bytes[FIRST_PROOF_BYTES_MAX];

	(void)request;
	CHECK(proof_decode(&first.proof, fake->proof) == ERR_OK);
	fake_answer(fake, to, MESSAGE_FIRST_PROOF,
		view_of(bytes,
			first_proof_encode(bytes, sizeof(bytes), &first)));
}

static void on_tx(
	struct fake *fake, const struct bus_message *to, struct view request)
{
	struct tx_query query;
	enum err err = tx_query_decode(&query, request);

	CHECK(err == ERR_OK);
	answer_tx_status(fake, to, &query.wallet, &query.id);
}

void fake_answer_request(struct fake *fake, const struct bus_message *to,
	const struct envelope *envelope)
{
	/* A query is answered by a function, or with the body that the test has
	 * set. */
	const struct {
		enum message_type query;
		void (*answer)(struct fake *fake, const struct bus_message *to,
			struct view request);
		enum message_type type;
		struct view body;
	} answers[] = {
		{MESSAGE_SUBMIT, .answer = on_submit},
		{MESSAGE_TX_QUERY, .answer = on_tx},
		{MESSAGE_HEAD_QUERY, .answer = on_head},
		{MESSAGE_BLOCKS_QUERY, .answer = on_blocks},
		{MESSAGE_EVALUATORS_QUERY, .answer = on_evaluators},
		{MESSAGE_PEERS_QUERY, .answer = on_peers},
		{MESSAGE_CERTIFIED_QUERY, .answer = on_certified},
		{MESSAGE_CHANGE_QUERY, .answer = on_change},
		{MESSAGE_STATUS_QUERY, .answer = on_status},
		{MESSAGE_INQUIRE_QUERY, .answer = fake_inquire},
		{MESSAGE_TIMETABLE_QUERY, .answer = on_timetable},
		{MESSAGE_HISTORY_QUERY, .answer = on_history},
		{MESSAGE_PORTS_QUERY, .answer = on_ports},
		{MESSAGE_PROFILES_QUERY, .answer = on_unknown},
		{MESSAGE_AIRCRAFT_QUERY, .answer = on_aircraft},
		{MESSAGE_WINDOW_QUERY, .answer = on_unknown},
		{MESSAGE_POLICY_QUERY, .answer = on_unknown},
		{MESSAGE_PARTY_QUERY, .answer = on_unknown},
		{MESSAGE_NAMES_QUERY, .answer = on_unknown},
		{MESSAGE_HEARTBEAT, .answer = fake->lease == NULL
						      ? on_unknown
						      : on_heartbeat},
		{MESSAGE_FEED_QUERY, .answer = on_feed},
		{MESSAGE_READINESS_QUERY,
			fake->readiness.size == 0 ? on_unknown : NULL,
			MESSAGE_READINESS, fake->readiness},
		{MESSAGE_QUOTE_QUERY, .answer = on_quote},
		{MESSAGE_CERTIFICATE_QUERY, .answer = on_certificate},
		{MESSAGE_FIRST_QUERY, .answer = on_first},
		{MESSAGE_PROOF_QUERY, NULL, MESSAGE_PROOF, fake->proof},
		{MESSAGE_EVIDENCE_QUERY, NULL, MESSAGE_EVIDENCE,
			fake->evidence},
		{MESSAGE_FLIGHT_LOG_QUERY, NULL, MESSAGE_FLIGHT_LOG,
			fake->flight_log},
		{MESSAGE_STATEMENT_QUERY, NULL, MESSAGE_STATEMENT,
			fake->statement},
		{MESSAGE_STATE_QUERY, NULL, MESSAGE_STATE_CHUNK, fake->chunk},
		{MESSAGE_SIMULATE_QUERY,
			fake->simulated.size == 0 ? on_unknown : NULL,
			MESSAGE_SIMULATE, fake->simulated},
	};
	size_t i = 0;

	while (answers[i].query != envelope->type) {
		i++;
		CHECK(i < sizeof(answers) / sizeof(answers[0]));
	}

	if (answers[i].answer != NULL)
		answers[i].answer(fake, to, envelope->body);
	else
		fake_answer(fake, to, answers[i].type, answers[i].body);
}
