/* node/runner_give.c -- gives events to the core, one after the other. */
#include "runner_state.h"

#include <stdlib.h>

#include "clock/clock.h"
#include "service/log.h"

static struct tick now(struct runner *runner)
{
	time_ms wall = clock_wall();
	return (struct tick){
		.now = clock_monotonic(),
		.wall = wall,
		.random = clock_random(),
		.clock_unconfirmed = !clock_guard_confirms(&runner->clock_guard,
			clock_uptime(), wall, clock_is_synchronised),
	};
}

static enum err give(struct runner *runner, const struct node_event *event)
{
	struct tick tick = now(runner);
	enum err err =
		node_core_step(&runner->core, &tick, event, &runner->outputs);
	do
		runner_carry_out(runner);
	while (node_core_next(&runner->core, &runner->outputs));
	return err;
}

static void count_forged(struct runner *runner, const struct key *member)
{
	struct peer *peer = links_find(runner->links, member);
	if (peer != NULL && ++peer->forged == PEER_FORGED_MAX)
		log_warn("peer",
			"%s has sent %d transactions with false signatures. "
			"This node ignores its transactions from now on. Ask "
			"its operator: an honest node never does this",
			peer->name, PEER_FORGED_MAX);
}

static void on_tx_verified(
	struct runner *runner, const struct verify_item *item)
{
	time_ms now = clock_monotonic();
	enum err err = ERR_SIGNATURE;

	if (item->valid && item->local &&
		space_limits(&runner->space, &item->tx, now)) {
		err = ERR_BUSY;
	} else if (item->valid) {
		verified_add(runner->verified, &item->tx);
		struct node_event event = {
			.type = NODE_SUBMIT,
			.tx = &item->tx,
			.is_local = item->local,
		};
		err = give(runner, &event);
	}
	if (err == ERR_OK)
		space_count(&runner->space, &item->tx, now);

	if (item->local)
		runner->config.on_submit_result(
			runner->config.context, item->token, &item->tx, err);
	else if (!item->valid)
		count_forged(runner, &item->member);
}

/* Note the result of a part of an OUTPUT_VERIFY. The parts come back in their
 * order. */
static void on_save_verified(
	struct runner *runner, const struct verify_job *job)
{
	struct node_event *result = &runner->verify_result;

	for (size_t i = 0; i < job->count; i++) {
		const struct verify_item *item = &job->items[i];
		if (item->is_block && !runner->has_invalid) {
			result->height = item->block.header.height;
			result->hash = item->block.hash;
		}
		if (!item->valid)
			runner->has_invalid = true;
		else if (!item->is_block)
			verified_add(runner->verified, &item->tx);
	}

	if (!job->is_last)
		return;
	result->type = NODE_VERIFIED;
	result->task = job->task;
	if (!runner->has_invalid)
		result->height = 0;
	runner->has_invalid = false;
	give(runner, result);
}

void runner_on_verified(struct runner *runner, struct verify_job *job)
{
	if (job->task != 0)
		on_save_verified(runner, job);
	else
		runner->txs_at_verifier -= job->count;
	for (size_t i = 0; job->task == 0 && i < job->count; i++)
		on_tx_verified(runner, &job->items[i]);
	free(job);
}

void runner_take_verified(struct runner *runner)
{
	struct verify_job *job;
	while ((job = runner->verified_jobs) != NULL) {
		runner->verified_jobs = job->next;
		runner_on_verified(runner, job);
	}
}

enum err runner_give(struct runner *runner, const struct node_event *event)
{
	enum err err = give(runner, event);
	runner_take_verified(runner);
	return err;
}
