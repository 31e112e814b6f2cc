/* tests/unit/client/client_proof.c -- a port's timetable is accepted only if a
 * final block proves it. Every change of the proof or of the timetable is
 * detected. */
/* test: short sanitized arm64 */
#include "unit/fixtures/ledger_ops.h"

#include "unit/fixtures/client_fixture.h"
#include "unit/fixtures/certificate_builder.h"
#include "clock/clock.h"
#include "contract/state/layout.h"
#include "gen/export.h"

static struct {
	const char *name; /* the proof's port */
	struct proof proof;
	uint8_t header[HEADER_BYTES_MAX];
	uint8_t port[RECORD_PORT_BYTES_MAX];
	uint8_t body[PROOF_BYTES_MAX];
	uint8_t certificate[CERTIFICATE_BYTES_MAX];
	uint64_t chain;
	size_t count;
	struct perch_reservation list[8];
} scene;

/* Make and sign the header of a block with the contract's current state
 * root. */
static void sign_header(const struct keypair *pair)
{
	struct header header = {
		.version = 1,
		.network = f->genesis->network,
		.chain = scene.chain,
		.height = f->height,
		.time = (uint64_t)f->now,
		.proposer = pair->key,
		.state_root = state_root(f->memory.state),
		.engine = view_of("\x91\x01", 2),
	};
	struct proof *proof = &scene.proof;

	proof->header = view_of(scene.header,
		header_encode(scene.header, sizeof(scene.header), &header));
	signature_make(&proof->signature, pair, "block", &f->genesis->network,
		proof->header);
}

/* Make a certificate for the current header, signed by two of three nodes. */
static void certify(void)
{
	struct vote_statement statement;
	struct certificate certificate = {.signatures_count = 0};
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];
	struct block_ref ref;

	assert_int_equal(block_open_header(&ref, scene.proof.header,
				 &scene.proof.signature, &f->genesis->network),
		ERR_OK);
	statement = statement_of(&ref);
	statement.round = 2; /* clients accept certificates of any round */
	for (size_t i = 1; i <= 2; i++)
		add_signature(&certificate, &statement, &net.nodes[i].pair,
			&f->genesis->network);
	certificate.statement = view_of(
		bytes, vote_statement_encode(bytes, sizeof(bytes), &statement));
	size_t size = certificate_encode(
		scene.certificate, sizeof(scene.certificate), &certificate);
	assert_true(size > 0);
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].certificate = view_of(scene.certificate, size);
}

static void make_proof(const char *port)
{
	size_t index;

	assert_true(state_port_find(f->memory.state, view_text(port), &index));
	scene.name = port;
	state_proof(f->memory.state, index, &scene.proof, scene.port);
	sign_header(node_keys(0));
}

/* List the port's reservations, as an evaluator does. */
static void make_list(const char *port)
{
	struct record_reservation record;
	uint64_t cursor = 0;
	size_t index;

	assert_true(state_port_find(f->memory.state, view_text(port), &index));
	scene.count = 0;
	while (state_timetable_next(
		f->memory.state, index, 0, &cursor, &record)) {
		record_reservation_export(&scene.list[scene.count++], &record);
	}
}

static void setup(void)
{
	ledger_open();
	memset(&scene, 0, sizeof(scene));

	new_flight_tx(0, T0 + HOUR, T0 + 2 * HOUR, "X1");
	assert_int_equal(submit(), 0);
	assert_int_equal(
		reserve(ALICE, "east", "a", T0 + 5 * HOUR, T0 + 6 * HOUR), 0);
	assert_int_equal(
		reserve(BOB, "east", "c", T0 + 5 * HOUR, T0 + 6 * HOUR), 0);
	add_reserve(new_tx(BOB, 0), "east", "a", T0 + 7 * HOUR, T0 + 8 * HOUR,
		"X2", 0, 0);
	assert_int_equal(submit_op(), REFUSAL_GRANTED);

	make_proof("east");
	make_list("east");
	assert_true(scene.count >= 4);

	net_setup();
	net.chain.network = f->genesis->network;
	memcpy(&net.network.id, &f->genesis->network, sizeof(net.network.id));
	memcpy(&net.network.nodes[0].key, &node_keys(0)->key,
		sizeof(struct perch_key));
	net.config.timeout_ms = 400;
	certify();
}

static void teardown(void)
{
	ledger_close();
	net_teardown();
}

AROUND_EACH(setup, teardown);

/* Let the evaluator send the current proof. Return the client's event. */
static const struct perch_event *ask(void)
{
	struct perch_node_info info;
	uint64_t request;

	if (net.client == NULL)
		fake_network_open(&net);
	assert_true(fake_network_until_link(
		&net, PERCH_EVALUATOR, PERCH_UP, &info));
	net.evaluator.proof = view_of(scene.body,
		proof_encode(scene.body, sizeof(scene.body), &scene.proof));
	assert_true(net.evaluator.proof.size > 0);
	assert_int_equal(
		perch_prove_port(net.client, scene.name, &request), PERCH_OK);
	return answered(request);
}

static void assert_refused(enum perch_err err)
{
	assert_int_equal(ask()->type, PERCH_EVENT_FAILED);
	assert_node_err(PERCH_EVALUATOR, err);
	perch_close(&net.client);
}

TEST(proved)
{
	const struct perch_event *event = ask();

	assert_int_equal(event->type, PERCH_EVENT_PROOF);
	assert_string_equal(event->proof->port.name, "east");
	assert_int_equal(event->proof->height, f->height);
	assert_int_equal(event->proof->time, f->now);
	assert_int_equal(
		perch_proof_check(event->proof, scene.list, scene.count),
		PERCH_OK);
}

TEST(forged_proofs)
{
	struct proof *proof = &scene.proof;

	proof->live.bytes[3] ^= 1;
	assert_refused(PERCH_ERR_ROOT);
	proof->live.bytes[3] ^= 1;
	proof->rest.bytes[0] ^= 1;
	assert_refused(PERCH_ERR_ROOT);
	proof->rest.bytes[0] ^= 1;
	proof->path_count--;
	assert_refused(PERCH_ERR_LENGTH);
	proof->path_count++;
	proof->live_path_count--;
	assert_refused(PERCH_ERR_LENGTH);
	proof->live_path_count++;
	proof->signature.bytes[0] ^= 1;
	assert_refused(PERCH_ERR_SIGNATURE);
	proof->signature.bytes[0] ^= 1;
	sign_header(keys_of(UNKNOWN_KEY));
	assert_refused(PERCH_ERR_SIGNERS);
	sign_header(node_keys(0));
	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
}

/* A header that only one member has signed proves nothing. */
TEST(a_block_of_one_member)
{
	f->now++;
	sign_header(node_keys(0));
	assert_refused(PERCH_ERR_SIGNERS);
	certify();
	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
	assert_int_equal(net.event.node, PERCH_EVALUATOR);
	/* The client has stored the certificate and does not request it
	 * again. */
	unsigned seen = 0;
	for (size_t i = 0; i < FAKE_NODES; i++) {
		struct fake *node = &net.nodes[i];

		seen += node->request_counts[MESSAGE_CERTIFICATE_QUERY];
		node->refusal = "busy";
	}
	assert_int_equal(seen, 2);
	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
}

TEST(a_certificate_of_one_member)
{
	struct block_ref ref;

	assert_int_equal(block_open_header(&ref, scene.proof.header,
				 &scene.proof.signature, &f->genesis->network),
		ERR_OK);
	struct vote_statement statement = statement_of(&ref);
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].certificate = signed_certificate(&statement,
			&net.nodes[1].pair, 1, &f->genesis->network);
	assert_int_equal(ask()->type, PERCH_EVENT_FAILED);
}

/* ---- a certificate in the proof ---- */

/* Let the proof be of a block of this age, and carry the nodes' certificate. */
static void attach_certificate(time_ms age)
{
	struct certificate made;

	f->now = clock_wall() - age;
	sign_header(node_keys(0));
	certify();
	assert_int_equal(
		certificate_decode(&made, net.nodes[0].certificate), ERR_OK);
	memcpy(scene.proof.signatures, made.signatures,
		sizeof(made.signatures));
	scene.proof.signatures_count = made.signatures_count;
	scene.proof.round = 2;
}

static unsigned certificate_queries(void)
{
	unsigned count = 0;

	for (size_t i = 0; i < FAKE_NODES; i++)
		count += net.nodes[i].request_counts[MESSAGE_CERTIFICATE_QUERY];
	return count;
}

/* The proof holds if the nodes certify its block, and only then. */
static void assert_needs_a_node(void)
{
	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
	assert_int_equal(certificate_queries(), 1);
	perch_close(&net.client);

	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].refusal = "not_found";
	assert_int_equal(ask()->type, PERCH_EVENT_FAILED);
}

TEST(a_proof_with_its_certificate_needs_no_node)
{
	attach_certificate(0);
	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
	assert_int_equal(certificate_queries(), 0);
}

TEST(a_false_or_foreign_certificate_in_a_proof)
{
	attach_certificate(0);
	scene.proof.signatures[1].signature.bytes[0] ^= 1;
	assert_refused(PERCH_ERR_SIGNATURE);

	attach_certificate(0);
	scene.proof.round++;
	assert_refused(PERCH_ERR_SIGNATURE);

	attach_certificate(0);
	scene.proof.signatures[1] = scene.proof.signatures[0];
	assert_refused(PERCH_ERR_ENCODING);

	attach_certificate(0);
	f->height++; /* the certificate is now that of another block */
	sign_header(node_keys(0));
	assert_refused(PERCH_ERR_SIGNATURE);
}

/* The others may be new members, whom the client does not know yet. */
TEST(a_proof_with_too_few_known_signers)
{
	attach_certificate(0);
	scene.proof.signatures_count = 1;
	assert_needs_a_node();
}

/* A restore may have lost the block. */
TEST(a_proof_with_the_certificate_of_an_old_block)
{
	attach_certificate(6000);
	assert_needs_a_node();
}

/* The same voters sign both chains of a network. */
TEST(a_proof_of_another_chain)
{
	scene.chain = 1;
	sign_header(node_keys(0));
	certify();
	assert_refused(PERCH_ERR_NETWORK);
}

TEST(forged_lists)
{
	static struct perch_proof proof;
	struct perch_reservation *list = scene.list;

	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
	proof = *net.event.proof;
	/* The order of the listed reservations does not matter. */
	list[7] = list[0];
	list[0] = list[1];
	list[1] = list[7];
	assert_int_equal(
		perch_proof_check(&proof, list, scene.count), PERCH_OK);
	assert_int_equal(perch_proof_check(&proof, list, scene.count - 1),
		PERCH_ERR_ROOT);
	list[scene.count] = list[0];
	list[scene.count].id.bytes[0] ^= 1;
	assert_int_equal(perch_proof_check(&proof, list, scene.count + 1),
		PERCH_ERR_ROOT);
	list[scene.count] = list[0]; /* the same reservation twice */
	assert_int_equal(perch_proof_check(&proof, list, scene.count + 1),
		PERCH_ERR_ROOT);
	list[0].end++;
	assert_int_equal(
		perch_proof_check(&proof, list, scene.count), PERCH_ERR_ROOT);
	list[0].end--;
	list[1].version++;
	assert_int_equal(
		perch_proof_check(&proof, list, scene.count), PERCH_ERR_ROOT);
	assert_int_equal(perch_proof_check(&proof, list, PERCH_PROOF_MAX + 1),
		PERCH_ERR_FULL);
}

/* The port's timetable is proved with this operator's key, and not with the
 * key `other` in its place. */
static void assert_proves_key(
	const char *port, const struct key *key, const struct key *other)
{
	size_t changed = 0;

	make_proof(port);
	make_list(port);
	certify();
	assert_int_equal(ask()->type, PERCH_EVENT_PROOF);
	assert_int_equal(
		perch_proof_check(net.event.proof, scene.list, scene.count),
		PERCH_OK);

	for (size_t i = 0; i < scene.count; i++) {
		struct perch_key *at = &scene.list[i].operator_key;

		if (memcmp(at, key, KEY_SIZE) == 0) {
			memcpy(at, other, KEY_SIZE);
			changed++;
		}
	}
	assert_true(changed > 0);
	assert_int_equal(
		perch_proof_check(net.event.proof, scene.list, scene.count),
		PERCH_ERR_ROOT);
}

/* The block has time left to hash only the first port with the new key. */
TEST(a_key_that_is_being_replaced)
{
	struct state *state = f->memory.state;
	const struct key *old = &keys_of(ALICE)->key;
	const struct key *key = &keys_of(UNKNOWN_KEY)->key;

	state->rehash_cost = 65535;
	assert_int_equal(replace_key(old, key), REFUSAL_GRANTED);
	assert_int_equal(state->rekeys.keys_count, 1);
	assert_int_equal(state->rekeys.keys[0].from_port, 1);

	assert_proves_key("east", key, old);
	assert_proves_key("west", key, old);
}

/* The evaluator refuses the request with `busy`, and then sends its proof. The
 * client ignores the proof. */
TEST(busy_and_then_a_proof)
{
	net.evaluator.busy_first = true;
	assert_int_equal(ask()->type, PERCH_EVENT_FAILED);
}
