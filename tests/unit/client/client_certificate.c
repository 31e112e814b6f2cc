/* tests/unit/client/client_certificate.c -- certificates and evidence that
 * nodes return to libperch.
 *
 * Evidence of double signing is accepted only if both signatures are valid. A
 * certificate must be of the client's chain; perch_certificate_check checks its
 * signatures.
 */
/* test: short sanitized arm64 */
#include "unit/fixtures/client_fixture.h"

#include "unit/fixtures/certificate_builder.h"
#include "support/keys.h"
#include <perch/clearance.h>

static struct {
	struct keypair signers[3];
	struct signed_vote precommits[2];
	uint8_t bytes[2][VOTE_STATEMENT_BYTES_MAX];
	struct evidence evidence;
	uint8_t body[EVIDENCE_BYTES_MAX];
} scene;

static struct vote_statement sample_statement(uint64_t chain, uint8_t which)
{
	struct vote_statement statement = {.chain = chain, .height = 9};

	memset(&statement.hash, which, sizeof(statement.hash));
	return statement;
}

/* Make evidence that signer 1 signed two blocks at height 9. */
static void make_evidence(void)
{
	struct double_signing *item = &scene.evidence.items[0];
	struct view views[2];

	for (uint8_t i = 0; i < 2; i++) {
		struct vote_statement statement = sample_statement(0, i);

		scene.precommits[i] = vote_sign(MESSAGE_PRECOMMIT, &statement,
			&scene.signers[1], &net.chain.network);
		views[i] = view_of(scene.bytes[i],
			vote_statement_encode(scene.bytes[i],
				sizeof(scene.bytes[i]), &statement));
	}
	*item = (struct double_signing){
		.signer = scene.signers[1].key,
		.first = views[0],
		.first_signature = scene.precommits[0].signature,
		.second = views[1],
		.second_signature = scene.precommits[1].signature,
	};
	scene.evidence.items_count = 1;
	scene.evidence.count = 1;
}

static void setup(void)
{
	net_setup();
	net.config.timeout_ms = 1000;
	for (unsigned i = 0; i < 3; i++)
		scene.signers[i] = pair_of(i);
	make_evidence();
}

AROUND_EACH(setup, net_teardown);

static const struct perch_event *ask_evidence(void)
{
	uint64_t request;

	if (net.client == NULL)
		open_connected();
	net.nodes[0].evidence = view_of(
		scene.body, evidence_encode(scene.body, sizeof(scene.body),
				    &scene.evidence));
	assert_true(net.nodes[0].evidence.size > 0);
	assert_int_equal(
		perch_ask_evidence(net.client, 0, 0, &request), PERCH_OK);
	return answered(request);
}

TEST(evidence)
{
	const struct perch_event *event = ask_evidence();
	const struct perch_double_signing *item = &event->evidence->items[0];

	assert_int_equal(event->type, PERCH_EVENT_EVIDENCE);
	assert_int_equal(event->evidence->total, 1);
	assert_int_equal(event->evidence->count, 1);
	assert_memory_equal(&item->signer, &scene.signers[1].key, KEY_SIZE);
	assert_int_equal(item->height, 9);
	assert_int_equal(item->second.bytes[0], 1);
}

static void assert_evidence_refused(enum perch_err err)
{
	assert_int_equal(ask_evidence()->type, PERCH_EVENT_FAILED);
	assert_node_err(0, err);
	perch_close(&net.client);
}

TEST(false_evidence)
{
	struct double_signing *item = &scene.evidence.items[0];

	item->second_signature.bytes[5] ^= 1;
	assert_evidence_refused(PERCH_ERR_SIGNATURE);
	make_evidence();
	item->signer = scene.signers[2].key;
	assert_evidence_refused(PERCH_ERR_SIGNATURE);
	make_evidence();
	item->second = item->first;
	item->second_signature = item->first_signature;
	assert_evidence_refused(PERCH_ERR_ENCODING);
	make_evidence();
	assert_int_equal(ask_evidence()->type, PERCH_EVENT_EVIDENCE);
}

/* Make a certificate that two of the three signers have signed. */
static size_t make_certificate(
	uint64_t chain, uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct vote_statement statement = sample_statement(chain, 1);
	struct certificate certificate = {.signatures_count = 0};
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];

	certificate.statement = view_of(
		bytes, vote_statement_encode(bytes, sizeof(bytes), &statement));
	for (size_t i = 0; i < 2; i++)
		add_signature(&certificate, &statement, &scene.signers[i],
			&net.chain.network);
	return certificate_encode(out, CERTIFICATE_BYTES_MAX, &certificate);
}

TEST(certificate)
{
	struct perch_network network = {
		.signers_needed = 2, .signer_count = 3, .weights = {1, 1, 1}};
	struct perch_certificate proved;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	uint64_t request;
	size_t size = make_certificate(0, bytes);

	memcpy(&network.id, &net.chain.network, sizeof(network.id));
	for (size_t i = 0; i < 3; i++)
		memcpy(&network.signers[i], &scene.signers[i].key, KEY_SIZE);
	open_connected();
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].certificate = view_of(bytes, size);

	assert_int_equal(
		perch_ask_certificate(net.client, 9, &request), PERCH_OK);
	const struct perch_event *event = answered(request);
	assert_int_equal(event->type, PERCH_EVENT_CERTIFICATE);
	assert_int_equal(event->certificate->height, 9);
	assert_int_equal(event->certificate->signer_count, 2);

	assert_int_equal(
		perch_certificate_check(&network, event->certificate->bytes,
			event->certificate->size, &proved),
		PERCH_OK);
	assert_int_equal(proved.height, 9);
	assert_int_equal(proved.signer_count, 2);

	bytes[size - 1] ^= 1;
	assert_int_equal(
		perch_certificate_check(&network, bytes, size, &proved),
		PERCH_ERR_SIGNATURE);
	bytes[size - 1] ^= 1;

	network.signers_needed = 3;
	assert_int_equal(
		perch_certificate_check(&network, bytes, size, &proved),
		PERCH_ERR_SIGNERS);

	/* If node 0 has no certificate, because it is cut off from the signers,
	 * the client asks another node. */
	net.nodes[0].refusal = "signers";
	assert_int_equal(
		perch_ask_certificate(net.client, 9, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_CERTIFICATE);
	net.nodes[0].refusal = NULL;

	/* A certificate of another height does not answer the request. */
	assert_int_equal(
		perch_ask_certificate(net.client, 8, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_FAILED);

	/* A certificate of another chain than the client's is refused. */
	size = make_certificate(1, bytes);
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].certificate = view_of(bytes, size);
	assert_int_equal(
		perch_ask_certificate(net.client, 9, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_FAILED);
}
