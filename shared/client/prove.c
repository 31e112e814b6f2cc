/* client/prove.c -- check answers against signed blocks.
 *
 * The connection proves which node answers, not that the answer is true. A
 * quorum of the voters has signed each final block. Its header has the hashes
 * of its transactions, its receipts and the state after it. So the client
 * checks receipts and reservations against a signed header.
 */
#include "client/prove.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "contract/proof.h"
#include "contract/state.h"
#include "contract/window_proof.h"
#include "crypto/merkle.h"
#include "ledger/vote.h"

/* Less than it takes to stop, restore and start all nodes. */
enum { RECENT_MS = 5000 };

enum err block_check(const struct perch *client, struct block_ref *out,
	struct block *decoded, struct view bytes)
{
	struct block_ref ref;
	enum err err = block_open_whole(&ref, decoded, bytes, &client->network);

	if (err == ERR_OK && ref.header.chain != client->chain)
		err = ERR_NETWORK;
	if (err == ERR_OK)
		*out = ref;
	return err;
}

void block_export(const struct perch *client, const struct block_ref *ref,
	uint64_t final_height, struct perch_block *out)
{
	out->chain = (unsigned)ref->header.chain;
	out->height = ref->header.height;
	convert_hash(&out->hash, &ref->hash);
	convert_hash(&out->parent, &ref->header.parent);
	out->time = (int64_t)ref->header.time;
	convert_key(&out->proposer, &ref->header.proposer);
	convert_hash(&out->state_root, &ref->header.state_root);
	out->tx_count = client->block->txs_count;
	out->bytes = ref->bytes.data;
	out->size = ref->bytes.size;
	out->final_height = final_height;
}

/* Check that a quorum of the known voters has signed a block. ERR_SIGNERS: too
 * few have. Verify a block's signatures only once, because many transactions of
 * one block may be checked one after the other. */
static enum err check_signatures(struct perch *client,
	struct vote_statement statement,
	const struct commit_signature *signatures, size_t count)
{
	if (hash_equal(&client->certified, &statement.hash))
		return ERR_OK;
	enum err err = statement_verify(&statement, signatures, count,
		&client->network, &client->signers);
	if (err == ERR_OK)
		client->certified = statement.hash;
	return err;
}

static enum err check_certified(struct perch *client,
	const struct block_ref *ref, const struct certified *certified)
{
	return check_signatures(client,
		statement_in_round(ref, certified->round, certified->voter_set,
			certified->voter_set_count),
		certified->signatures, certified->signatures_count);
}

/* ---- a proof that comes with the answer ---- */

/* Open the first header. Each of the others must have the hash of the one
 * before it, and a quorum must have signed the last. */
static enum err check_headers(struct perch *client, struct block_ref *first,
	const struct tx_proofs *proofs)
{
	static const struct signature none = {{0}};
	struct block_ref last;
	enum err err = block_open_header(
		first, proofs->headers[0], &none, &client->network);

	if (err != ERR_OK)
		return err;
	if (first->header.chain != client->chain)
		return ERR_NETWORK;

	last = *first;
	for (size_t i = 1; i < proofs->headers_count; i++) {
		struct hash parent = last.hash;

		err = block_open_header(
			&last, proofs->headers[i], &none, &client->network);
		if (err != ERR_OK)
			return err;
		if (!hash_equal(&last.header.parent, &parent))
			return ERR_PARENT;
	}
	return check_signatures(client,
		statement_in_round(&last, proofs->round, proofs->voter_set,
			proofs->voter_set_count),
		proofs->signatures, proofs->signatures_count);
}

/* True if the receipt with this valid path has this index. A header does not
 * count its receipts, so the last of 2 has the same sides as the last of 3. The
 * subtrees that a path passes before its first left turn are full: the depth of
 * any receipt in one of them gives its size. */
static bool has_index(const struct hash *root, uint64_t index,
	const struct proved_status *proof, const struct tx_proofs *proofs)
{
	size_t subtrees = merkle_right_turns(proof->path_count, proof->sides);
	uint64_t found =
		proof->sides & ((1U << (proof->path_count - subtrees)) - 1);

	if (subtrees > proofs->earlier_count)
		return false;
	for (size_t i = 0; i < subtrees; i++) {
		const struct proved_receipt *other = &proofs->earlier[i];
		size_t length = other->path_count;

		if (length <= i ||
			merkle_right_turns(length, other->sides) != i ||
			!merkle_path_leads_to(root, other->receipt, other->path,
				length, other->sides))
			return false;
		found += 1U << (length - i - 1);
	}
	return found == index;
}

/*~ A wallet acts on the word "final", so libperch does not trust a single node
 * for it. With config.prove the node's answer brings a proof: the Merkle path
 * from the receipt to the block's header, and the signatures of a quorum of the
 * voters. If it has none, the client fetches the certified block. If a node can
 * show neither, the client drops the node and sends the same signed transaction
 * to the next one. */
enum err prove_receipt(struct perch *client, struct header *out,
	const struct tx_status *tx_status, const struct proved_status *proof,
	const struct tx_proofs *proofs)
{
	struct block_ref ref;
	enum err err = check_headers(client, &ref, proofs);

	if (err != ERR_OK)
		return err;

	const struct hash *root = &ref.header.receipt_root;
	if (ref.header.height != tx_status->height ||
		!hash_equal(&ref.hash, &tx_status->block) ||
		!merkle_path_leads_to(root, tx_status->receipt, proof->path,
			proof->path_count, proof->sides) ||
		!has_index(root, tx_status->index, proof, proofs))
		return ERR_ROOT;
	*out = ref.header;
	return ERR_OK;
}

/* ---- the certified block as a proof ---- */

/* Ask for the block of a request, unless another one has just asked the same
 * node for it. Batch-signed transactions are mostly in one block. */
static void fetch_block(
	struct perch *client, struct request *request, uint64_t height)
{
	const struct request *other =
		request_find(client, client->fetch_request);
	time_ms now = clock_monotonic();

	if (other != NULL && other->node == request->pin &&
		other->tx.tx_status.height == height &&
		1 + client->fetch_sharers < INBOX_ANSWERS_MAX) {
		request->shared_id = other->id;
		client->fetch_sharers++;
		client->sharers++;
		conn_note_sent(
			client, &client->conns[other->node], request, now);
		return;
	}
	client->fetch_request = request->id;
	client->fetch_sharers = 0;
	conns_send(client, request, now);
}

bool prove_share_answer(struct perch *client, const struct conn *conn,
	uint64_t id, struct view envelope)
{
	struct inbox *inbox = &client->inbox;

	for (unsigned i = 0, seen = 0; seen < client->sharers; i++) {
		const struct request *request = &client->requests[i];

		seen += request->shared_id != 0;
		if (request->shared_id == 0 || request->shared_id != id)
			continue;
		if (!inbox_has_more(inbox)) {
			envelope = inbox_start(inbox, &conn->key, envelope);
			inbox_add(inbox, id, envelope);
		}
		inbox_add(inbox, request->id, envelope);
	}
	return inbox_has_more(inbox);
}

/* Like block_check, but hash a block that several requests share only once. */
static enum err check_shared_block(
	struct perch *client, struct block_ref *out, struct view bytes)
{
	struct view *whole = &client->inbox.whole_block;
	enum err err;

	if (bytes.data == whole->data && bytes.size == whole->size) {
		err = block_open(out, bytes, &client->network);
		return err == ERR_OK ? block_decode(client->block, bytes) : err;
	}
	err = block_check(client, out, client->block, bytes);
	if (err == ERR_OK && inbox_has_more(&client->inbox))
		*whole = bytes;
	return err;
}

enum err prove_start(struct perch *client, struct request *request,
	const struct tx_status *tx_status)
{
	enum err err = request_start_check(client, request,
		MESSAGE_CERTIFIED_QUERY, MESSAGE_CERTIFIED,
		ENCODE(client, certified_query, .chain = client->chain,
			.height = tx_status->height),
		tx_status->receipt);

	if (err != ERR_OK)
		return err;
	fetch_block(client, request, tx_status->height);

	/* If the block cannot be requested, the first query is repeated. */
	if (!request->checking)
		return ERR_OK;
	request->tx.tx_status = *tx_status;
	request->tx.tx_status.receipt = request->kept;
	return ERR_OK;
}

enum err prove_finish(struct perch *client, const struct request *request,
	const struct certified *certified)
{
	const struct tx_status *tx_status = &request->tx.tx_status;
	struct block_ref ref;
	struct block *block = client->block;
	struct tx_view tx;
	enum err err = check_shared_block(client, &ref, certified->block);

	if (err == ERR_OK)
		err = check_certified(client, &ref, certified);
	if (err != ERR_OK)
		return err;
	if (ref.header.height != tx_status->height ||
		!hash_equal(&ref.hash, &tx_status->block) ||
		tx_status->index >= block->txs_count)
		return ERR_ROOT;
	err = tx_open(&tx, block->txs[tx_status->index]);
	if (err != ERR_OK)
		return err;
	if (!key_equal(&tx.body.wallet, &request->tx.wallet) ||
		!id_equal(&tx.body.id, &request->tx.id) ||
		!view_equal(
			block->receipts[tx_status->index], tx_status->receipt))
		return ERR_ROOT;
	if (request->tx.has_content && !hash_equal(&tx.hash, &request->tx.hash))
		return ERR_REPLAY;
	return ERR_OK;
}

enum err prove_block(struct perch *client, uint64_t height,
	const struct certified *certified)
{
	struct block_ref ref;
	enum err err =
		block_check(client, &ref, client->block, certified->block);

	if (err != ERR_OK)
		return err;
	if (ref.header.height != height)
		return ERR_NOT_FOUND;
	/* Others will read these very signatures, so verify them also if the
	 * block is known to be final. */
	client->certified = (struct hash){{0}};
	return check_certified(client, &ref, certified);
}

/* ---- the proof of a port ---- */

/* Keep only the replaced keys that this port still hashes. */
static void export_live(struct perch_live *out, const struct proof *proof)
{
	_Static_assert(
		(int)PERCH_REKEYS_MAX == RECORD_REKEYS_KEYS_MAX, "all fit");
	memset(out, 0, sizeof(*out));
	convert_hash(&out->hash, &proof->live);
	for (size_t i = 0; i < proof->rekeys.keys_count; i++) {
		const struct record_rekey *at = &proof->rekeys.keys[i];

		if (proof->index < at->from_port)
			continue;
		struct perch_rekey *rekey = &out->rekeys[out->rekeys_count++];
		memcpy(&rekey->former, &at->former, KEY_SIZE);
		memcpy(&rekey->key, &at->key, KEY_SIZE);
	}
}

static void import_live(struct proof *out, const struct perch_live *live)
{
	*out = (struct proof){.rekeys.keys_count = live->rekeys_count};
	memcpy(&out->live, &live->hash, HASH_SIZE);
	for (size_t i = 0; i < live->rekeys_count; i++) {
		out->rekeys.keys[i].former = write_key(&live->rekeys[i].former);
		out->rekeys.keys[i].key = write_key(&live->rekeys[i].key);
	}
}

static void export_path(struct perch_proof *out, const struct proof *proof)
{
	static_assert(sizeof(out->siblings) == sizeof(proof->live_path));
	out->port_index = (unsigned)proof->index;
	out->port_count = (unsigned)proof->count;
	memcpy(out->siblings, proof->live_path,
		proof->live_path_count * HASH_SIZE);
}

static void export_cuts(
	struct perch_proof *out, const struct first_proof *first)
{
	_Static_assert((int)PERCH_CUTS_MAX == FIRST_PROOF_CUTS_MAX, "all fit");
	out->cuts_count = first->cuts_count;
	out->covered = first->cuts_count > 0 ? first->covered : 0;
	for (size_t i = 0; i < first->cuts_count; i++) {
		const struct proof_cut *cut = &first->cuts[i];

		out->cuts[i].shift = (unsigned)cut->shift;
		out->cuts[i].later_count = (unsigned)cut->later_count;
		memcpy(out->cuts[i].later, cut->later,
			cut->later_count * HASH_SIZE);
	}
}

/* Return false if the caller's cuts cannot be those of a proof. */
static bool import_cuts(struct proof_cut *out, const struct perch_proof *proof)
{
	if (proof->cuts_count > PERCH_CUTS_MAX)
		return false;
	for (size_t i = 0; i < proof->cuts_count; i++) {
		const struct perch_cut *cut = &proof->cuts[i];

		if (cut->later_count > PROOF_CUT_LATER_MAX || cut->shift >= 64)
			return false;
		out[i].shift = cut->shift;
		out[i].later_count = cut->later_count;
		memcpy(out[i].later, cut->later, cut->later_count * HASH_SIZE);
	}
	return true;
}

static void export_window(
	struct perch_window *out, const struct window_proof *in)
{
	_Static_assert(
		(int)PERCH_PARTS_MAX == WINDOW_PROOF_PARTS_MAX &&
			(int)PERCH_PARTS_MAX == WINDOW_PROOF_HASHES_MAX &&
			(int)PERCH_WINDOW_MAX == WINDOW_PROOF_RESERVATIONS_MAX,
		"all fit");
	out->proof.covered = out->proof.cuts_count = 0;
	out->shown = window_proof_shown(in);

	out->count = in->reservations_count;
	for (size_t i = 0; i < out->count; i++)
		record_reservation_export(
			&out->reservations[i], &in->reservations[i]);

	out->parts_count = in->parts_count;
	for (size_t i = 0; i < in->parts_count; i++)
		out->parts[i] = (uint32_t)in->parts[i];
	out->hashes_count = in->hashes_count;
	memcpy(out->hashes, in->hashes, in->hashes_count * HASH_SIZE);
}

bool prove_is_recent(time_ms block_time)
{
	time_ms now = clock_wall();

	return block_time >= now - RECENT_MS && block_time <= now + RECENT_MS;
}

/* Verify the certificate that came with a proof. A node must still be asked if
 * unknown members have signed it, or if the block is old: a block that a
 * restore has lost keeps its certificate, but no honest node sends that any
 * more. */
static enum err take_certificate(struct perch *client,
	const struct block_ref *ref, const struct proof *proof)
{
	if (proof->signatures_count == 0 ||
		!prove_is_recent((time_ms)ref->header.time))
		return ERR_OK;

	enum err err = check_signatures(client,
		statement_in_round(ref, proof->round, proof->voter_set,
			proof->voter_set_count),
		proof->signatures, proof->signatures_count);
	return err == ERR_SIGNERS ? ERR_OK : err;
}

static enum err open_proof(struct perch *client, struct perch_proof *out,
	struct vote_statement *block, const struct proof *proof)
{
	struct record_port port;
	struct block_ref ref;
	enum err err = block_open_header(
		&ref, proof->header, &proof->signature, &client->network);

	if (err == ERR_OK)
		err = record_port_decode(&port, proof->port);
	if (err != ERR_OK)
		return err;
	if (ref.header.chain != client->chain)
		return ERR_NETWORK;
	err = block_verify(&ref, &client->network);
	if (err == ERR_OK)
		err = proof_check(proof, &ref.header.state_root);
	if (err == ERR_OK)
		err = take_certificate(client, &ref, proof);
	if (err != ERR_OK)
		return err;
	*block = statement_of(&ref);
	out->height = ref.header.height;
	out->time = (int64_t)ref.header.time;
	convert_hash(&out->hash, &ref.hash);
	convert_hash(&out->state_root, &ref.header.state_root);
	record_port_export(&out->port, &port);
	export_live(&out->live, proof);
	export_path(out, proof);
	return ERR_OK;
}

enum err prove_port(struct perch *client, uint8_t type, struct view body,
	struct vote_statement *block)
{
	struct window_proof *window = &client->decoded->window;
	struct first_proof *first = &client->decoded->first;
	union answer *out = client->answer;
	enum err err;

	if (type == MESSAGE_WINDOW_PROOF) {
		err = window_proof_decode(window, body);
		if (err != ERR_OK)
			return err;
		export_window(&out->window, window);
		return open_proof(
			client, &out->window.proof, block, &window->proof);
	}

	first->cuts_count = 0;
	err = type == MESSAGE_FIRST_PROOF ? first_proof_decode(first, body)
					  : proof_decode(&first->proof, body);
	if (err != ERR_OK)
		return err;
	export_cuts(&out->proof, first);
	return open_proof(client, &out->proof, block, &first->proof);
}

static struct record_rate rate_of(const struct perch_rate *in)
{
	return (struct record_rate){view_text(in->currency), in->price,
		in->least, in->hourly, in->price_max, in->hourly_max,
		(uint64_t)in->notice, (uint64_t)in->agreed, (uint64_t)in->start,
		in->minutes, in->port, in->pad, in->formulas};
}

static void add_terms(struct record_terms *out, const struct perch_terms *in)
{
	*out = (struct record_terms){
		.rate_count = in->rate_count > 0,
		.alternate_count = in->alternate_count > 0,
		.booking_count = in->booking_count > 0,
		.window = in->window,
		.kind = in->kind,
		.carried = in->carried,
		.booked = (uint64_t)in->booked,
		.due = in->due,
		.limit = in->limit,
		.until = (uint64_t)in->until,
		.extended = in->extended,
		.added = in->added,
		.added_limit = in->added_limit,
		.backed = in->backed,
		.claimed = (uint64_t)in->claimed,
		.asked = (uint64_t)in->asked,
		.overdue = (uint64_t)in->overdue,
		.gone = (uint64_t)in->gone,
		.interrupted = in->interrupted,
	};

	if (in->rate_count > 0)
		out->rate[0] = rate_of(in->rate);
	if (in->alternate_count > 0)
		out->alternate[0] = rate_of(in->alternate);
	if (in->booking_count > 0)
		out->booking[0] = rate_of(in->booking);
}

/* Convert a reservation to the ledger's record, whose hash the proof has. */
static void record_of(
	struct record_reservation *out, const struct perch_reservation *in)
{
	*out = (struct record_reservation){
		.id = write_id(&in->id),
		.port = view_text(in->port),
		.pad = view_text(in->pad),
		.start = (uint64_t)in->start,
		.end = (uint64_t)in->end,
		.operator_key = write_key(&in->operator_key),
		.aircraft = view_text(in->aircraft),
		.state = in->state,
		.version = in->version,
		.movement = in->movement,
		.height = in->height,
		.place = in->place,
		.until = (uint64_t)in->until,
		.nonce = in->nonce,
		.asked = (uint64_t)in->asked,
		.tier = in->tier,
		.flags = in->flags,
		.alternate_port = view_text(in->alternate_port),
		.alternate_pad = view_text(in->alternate_pad),
	};

	out->terms_count = in->terms_count > 0;
	if (in->terms_count > 0)
		add_terms(out->terms, in->terms);
	if (in->has_pair)
		out->pair = view_of(&in->pair, sizeof(in->pair));
	if (in->has_commitment)
		out->commitment =
			view_of(&in->commitment, sizeof(in->commitment));
}

/* Return the records in the order of a proof. The caller frees them. */
static struct record_reservation *sorted_records(
	const struct perch_reservation *reservations, size_t count)
{
	struct record_reservation *records =
		calloc(count + 1, sizeof(*records));

	CHECK(records != NULL);
	for (size_t i = 0; i < count; i++)
		record_of(&records[i], &reservations[i]);
	qsort(records, count, sizeof(*records), proof_order);
	return records;
}

enum perch_err perch_proof_check(const struct perch_proof *proof,
	const struct perch_reservation *reservations, size_t count)
{
	struct record_reservation *records;
	struct proof live;
	struct proof_cut cuts[PERCH_CUTS_MAX];

	if (count > PERCH_PROOF_MAX ||
		proof->live.rekeys_count > PERCH_REKEYS_MAX)
		return PERCH_ERR_FULL;
	if (!import_cuts(cuts, proof) ||
		(proof->cuts_count > 0 && count != proof->covered))
		return PERCH_ERR_ROOT;

	import_live(&live, &proof->live);
	records = sorted_records(reservations, count);
	enum err err =
		proof_first(&live, cuts, proof->cuts_count, records, count);
	free(records);
	return (enum perch_err)(err == ERR_OK ? ERR_OK : ERR_ROOT);
}

enum perch_err perch_window_check(const struct perch_window *window,
	const char *port, int64_t start, int64_t end,
	const struct perch_reservation *reservations, size_t count)
{
	const struct perch_proof *proof = &window->proof;

	if (count > PERCH_PROOF_MAX || window->parts_count > PERCH_PARTS_MAX ||
		window->hashes_count > PERCH_PARTS_MAX ||
		proof->live.rekeys_count > PERCH_REKEYS_MAX)
		return PERCH_ERR_FULL;
	if (strcmp(proof->port.name, port) != 0)
		return PERCH_ERR_ROOT;

	struct window_proof *in = malloc(sizeof(*in));
	CHECK(in != NULL);
	import_live(&in->proof, &proof->live);
	in->parts_count = window->parts_count;
	for (size_t i = 0; i < in->parts_count; i++)
		in->parts[i] = window->parts[i];
	in->hashes_count = window->hashes_count;
	memcpy(in->hashes, window->hashes, in->hashes_count * HASH_SIZE);

	struct window_starts starts = window_starts_of(start, end,
		proof->port.before + proof->port.after, proof->time);
	struct record_reservation *records =
		sorted_records(reservations, count);
	enum err err = window_proof_check(in, &starts, records, count);
	free(records);
	free(in);
	return err == ERR_OK ? PERCH_OK : PERCH_ERR_ROOT;
}
