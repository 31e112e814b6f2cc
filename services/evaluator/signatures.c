/* evaluator/signatures.c -- verifies the signatures of transactions in final
 * blocks.
 *
 * Verifying a signature takes several times as long as executing its
 * transaction, so other threads verify the signatures while the next blocks are
 * executed. No result is sent or stored before the signatures of every executed
 * block are verified.
 */
#include "evaluator.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "service/log.h"

enum { JOBS_MAX = 8 }; /* 1024 signatures: about 25 ms with two threads */

static void submit_job(struct evaluator *evaluator)
{
	verifier_submit(&evaluator->verifier, evaluator->next_job);
	evaluator->next_job = NULL;
}

/* Raise an alarm if a signature of this job is invalid. The `token` of each
 * signature is the height of its block. */
static void read_results(struct evaluator *evaluator, struct verify_job *job)
{
	for (size_t i = 0; i < job->count; i++) {
		if (job->items[i].valid)
			continue;
		log_error("alarm",
			"block %llu has a transaction that its wallet did not "
			"sign. Stop granting clearances, and ask the node "
			"operators to find out who forged the transaction",
			(unsigned long long)job->items[i].token);
		evaluator->alarm = ERR_ROOT;
		break;
	}
	free(job);
}

bool signatures_wait(struct evaluator *evaluator)
{
	struct verifier *verifier = &evaluator->verifier;
	if (evaluator->next_job != NULL)
		submit_job(evaluator);
	while (verifier_load(verifier) > 0) {
		struct verify_job *job = verifier_take(verifier);
		if (job != NULL)
			read_results(evaluator, job);
		else
			bus_wait(evaluator->bus, NULL, NULL, 0, -1, NULL, -1);
	}
	return evaluator->alarm == ERR_OK;
}

void signatures_submit(
	struct evaluator *evaluator, const struct block_ref *block)
{
	struct block *body = &evaluator->block_body;
	enum err err = block_decode(body, block->bytes);
	CHECK(err == ERR_OK);

	for (size_t i = 0; i < body->txs_count; i++) {
		do {
			if (evaluator->next_job == NULL)
				evaluator->next_job = verify_job_new(
					&evaluator->genesis->network, 0);
			err = verify_job_add_tx(evaluator->next_job,
				body->txs[i], block->header.height, false);
			if (err == ERR_FULL)
				submit_job(evaluator);
		} while (err == ERR_FULL);
		CHECK(err == ERR_OK);
	}
}

bool signatures_are_behind(struct evaluator *evaluator)
{
	struct verify_job *job;
	while ((job = verifier_take(&evaluator->verifier)) != NULL)
		read_results(evaluator, job);
	return verifier_load(&evaluator->verifier) >= JOBS_MAX;
}
