/* node/io/step.c -- pass events to the replica, one after the other. */
#include "io_state.h"

#include <stdlib.h>

#include "base/check.h"
#include "contract/keys.h"
#include "clock/clock.h"
#include "service/log.h"

static struct tick now(struct io *io)
{
	time_ms wall = clock_wall();
	return (struct tick){
		.now = clock_monotonic(),
		.wall = wall,
		.random = clock_random(),
		.clock_unconfirmed = !clock_guard_confirms(&io->clock_guard,
			clock_uptime(), wall, clock_is_synchronised),
	};
}

static enum err step(struct io *io, const struct replica_event *event)
{
	static const struct replica_event go_on = {
		.type = REPLICA_EVENT_CONTINUE};
	struct replica_event timed = *event;

	/* An event from within io_dispatch would replace the list it reads. */
	CHECK(!io->is_stepping);
	io->is_stepping = true;

	timed.tick = now(io);
	enum err err = replica_step(io->replica, &timed, &io->effects);
	io_dispatch(io);
	while (io->effects.more) {
		replica_step(io->replica, &go_on, &io->effects);
		io_dispatch(io);
	}

	io->is_stepping = false;
	return err;
}

static void count_forged(struct io *io, const struct key *member)
{
	struct peer *peer = links_find(io->links, member);
	if (peer != NULL && ++peer->forged == PEER_FORGED_MAX)
		log_warn("peer",
			"%s has sent %d transactions with invalid signatures. "
			"This node ignores transactions from that node from "
			"now on. Contact that node's operator: an honest node "
			"never sends such transactions",
			peer->name, PEER_FORGED_MAX);
}

static void on_tx_verified(struct io *io, const struct verify_item *item)
{
	time_ms now = clock_monotonic();
	struct share share = state_share(io_ledger(io), &item->tx.body.wallet);
	enum err err = ERR_SIGNATURE;

	if (item->valid && item->local &&
		space_limits(&io->space, &share, &item->tx, now)) {
		err = ERR_BUSY;
	} else if (item->valid) {
		verified_add(io->verified, &item->seal);
		struct replica_event event = {
			.type = REPLICA_EVENT_SUBMIT,
			.submit.tx = &item->tx,
			.submit.is_local = item->local,
		};
		err = step(io, &event);
	}
	if (err == ERR_OK)
		space_count(&io->space, &share, &item->tx, now);

	if (item->local)
		io->config.on_submit_result(
			io->config.context, item->token, &item->tx, err);
	else if (!item->valid)
		count_forged(io, &item->member);
}

/* Note the result of a part of a REPLICA_EFFECT_VERIFY. The parts come back in
 * their order. */
static void on_save_verified(struct io *io, const struct verify_job *job)
{
	struct replica_event *result = &io->verify_result;

	for (size_t i = 0; i < job->count; i++) {
		const struct verify_item *item = &job->items[i];
		if (item->is_block && !io->has_invalid) {
			result->verified.height = item->block.header.height;
			result->verified.hash = item->block.hash;
		}
		if (!item->valid)
			io->has_invalid = true;
		else if (!item->is_block)
			verified_add(io->verified, &item->seal);
	}

	if (!job->is_last)
		return;
	result->type = REPLICA_EVENT_VERIFIED;
	result->verified.task = job->task;
	if (!io->has_invalid)
		result->verified.height = 0;
	io->has_invalid = false;
	step(io, result);
}

void io_on_verified(struct io *io, struct verify_job *job)
{
	if (job->task != 0)
		on_save_verified(io, job);
	else
		io->txs_at_verifier -= job->count;
	for (size_t i = 0; job->task == 0 && i < job->count; i++)
		on_tx_verified(io, &job->items[i]);
	free(job);
}

void io_take_verified(struct io *io)
{
	struct verify_job *job;
	while ((job = io->verified_jobs) != NULL) {
		io->verified_jobs = job->next;
		io_on_verified(io, job);
	}
}

enum err io_step(struct io *io, const struct replica_event *event)
{
	enum err err = step(io, event);
	io_take_verified(io);
	return err;
}

void io_sign(struct io *io)
{
	while (replica_wants_to_sign(io->replica))
		io_step(io,
			&(struct replica_event){.type = REPLICA_EVENT_SIGN});
}
