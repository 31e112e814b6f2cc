/* trace/describe.c -- events, effects and messages as sentences. */
#include "trace/trace.h"

#include "base/check.h"
#include "base/integers.h"

static char letter(const struct key *key)
{
	return (char)key->bytes[0];
}

static void add_blocks(FILE *out, uint64_t from, uint64_t to)
{
	if (from == to)
		fprintf(out, "block %lu", from);
	else
		fprintf(out, "blocks %lu to %lu", from, to);
}

static void add_log_end(FILE *out, const struct raft_message *decoded)
{
	if (decoded->height == 0)
		fprintf(out, "my log is empty");
	else
		fprintf(out, "my log ends with block %lu of term %lu",
			decoded->height, decoded->log_term);
}

static void add_append(
	FILE *out, const struct raft_message *decoded, size_t count)
{
	if (count > 0) {
		fprintf(out, "take ");
		add_blocks(out, decoded->height + 1, decoded->height + count);
		fprintf(out, ", after ");
	} else {
		fprintf(out, "nothing new after ");
	}
	if (decoded->height == 0)
		fprintf(out, "the genesis");
	else
		fprintf(out, "block %lu of term %lu", decoded->height,
			decoded->log_term);
	if (decoded->commit > 0)
		fprintf(out, "; up to %lu is final", decoded->commit);
	if (decoded->hint > decoded->commit)
		fprintf(out, "; my disk has up to %lu", decoded->hint);
}

static void add_reply(FILE *out, const struct raft_message *decoded)
{
	if ((decoded->flags & RAFT_REJECT) == 0 &&
		decoded->kind == RAFT_COPY_REPLY)
		fprintf(out, "I have copied up to %lu, but do not count me",
			decoded->height);
	else if ((decoded->flags & RAFT_REJECT) == 0)
		fprintf(out, "I have on disk what you have, up to %lu",
			decoded->height);
	else if (decoded->height == 0)
		fprintf(out, "your term is over, it is term %lu",
			decoded->term);
	else
		fprintf(out,
			"my block %lu is not yours; go on after %lu of term "
			"%lu",
			decoded->height, decoded->hint, decoded->hint_term);
}

static void add_message(
	FILE *out, const struct raft_message *decoded, size_t count)
{
	bool reject = (decoded->flags & RAFT_REJECT) != 0;
	switch ((enum raft_kind)decoded->kind) {
	case RAFT_PRE_VOTE:
		fprintf(out, "would you vote for me in term %lu? ",
			decoded->term);
		add_log_end(out, decoded);
		return;
	case RAFT_PRE_VOTE_REPLY:
		if (reject)
			fprintf(out, "no (here it is term %lu)", decoded->term);
		else
			fprintf(out, "yes, in term %lu I would", decoded->term);
		return;
	case RAFT_VOTE:
		fprintf(out, "vote for me in term %lu! ", decoded->term);
		add_log_end(out, decoded);
		return;
	case RAFT_VOTE_REPLY:
		fprintf(out,
			reject ? "no, not in term %lu"
			       : "you have my vote in term %lu",
			decoded->term);
		return;
	case RAFT_APPEND:
		add_append(out, decoded, count);
		return;
	case RAFT_APPEND_REPLY:
	case RAFT_COPY_REPLY:
		add_reply(out, decoded);
		return;
	case RAFT_PEER_ACK:
		fprintf(out, "I have on disk what %c has, up to %lu",
			decoded->hash.bytes[0], decoded->height);
		return;
	case RAFT_SNAPSHOT:
		fprintf(out,
			"my log begins after block %lu; fetch the state "
			"there",
			decoded->height);
		return;
	case RAFT_SNAPSHOT_REPLY:
		fprintf(out, "I am at it");
		return;
	case RAFT_TIMEOUT_NOW:
		fprintf(out, "take over, now");
		return;
	case RAFT_SUCCESSOR:
		fprintf(out, "%c leads next", decoded->hash.bytes[0]);
		return;
	case RAFT_READ:
		fprintf(out, "what have you signed?");
		return;
	case RAFT_READ_REPLY:
		fprintf(out, "no block above %lu", decoded->height);
		return;
	}
}

static void add_encoded(FILE *out, struct view message, size_t count)
{
	struct raft_message decoded;
	enum err err = raft_message_decode(&decoded, message);
	CHECK(err == ERR_OK);
	add_message(out, &decoded, count);
}

static const char *role_name(uint8_t role)
{
	return role == MEMBER_VOTER     ? "a voter"
	       : role == MEMBER_ALONE   ? "the only member"
	       : role == MEMBER_LEARNER ? "a learner"
					: "no member any more";
}

static void add_log(FILE *out, const struct net *net, size_t node)
{
	const struct net_log *log = &net->nodes[node].chain;
	if (log->base > 0)
		fprintf(out, " (state of %lu)", log->base);
	for (size_t i = 0; i < log->count; i++)
		fprintf(out, " %lu", net_block(net, log->blocks[i])->term);
	if (log->base == 0 && log->count == 0)
		fprintf(out, " empty");
}

static void add_job_done(FILE *out, char name, const struct event *event)
{
	const struct engine_block *block = event->job_done.block;
	fprintf(out, "%c gets block %lu", name, block->ref.header.height);
	if (event->job_done.members != NULL)
		fprintf(out, " with the state after it");
	if (block->has_change)
		fprintf(out, ", by which %c is %s", letter(&block->change.key),
			role_name(block->change.role));
}

static void add_event(
	struct trace *trace, size_t node, const struct event *event)
{
	FILE *out = trace->out;
	char name = (char)('A' + node);

	fprintf(out, "    ");
	switch (event->type) {
	case EVENT_START:
		fprintf(out, "%c starts; its log, by terms:", name);
		add_log(out, &trace->net, node);
		break;
	case EVENT_TIMER:
		fprintf(out, "%c's timer goes off", name);
		break;
	case EVENT_RECEIVE:
		fprintf(out, "%c hears %c: ", name,
			letter(&event->receive.from));
		add_encoded(out, event->receive.message,
			event->receive.block_count);
		break;
	case EVENT_FLUSH:
		fprintf(out, "%c has transactions waiting", name);
		break;
	case EVENT_SAVED:
		fprintf(out, "%c's disk has it", name);
		break;
	case EVENT_JOB_DONE:
		add_job_done(out, name, event);
		break;
	case EVENT_READ:
		fprintf(out, "%c is asked to read (%lu)", name,
			event->read.task);
		break;
	case EVENT_COMPACTED:
		fprintf(out, "%c forgets the blocks up to %lu", name,
			event->compacted.height);
		break;
	case EVENT_TRANSFER:
		fprintf(out, "%c is asked to hand over", name);
		break;
	case EVENT_CERTIFIED:
		fprintf(out, "a quorum has signed block %lu",
			event->certified.height);
		break;
	case EVENT_ABSTAIN:
		fprintf(out, "%c's clock is %s", name,
			event->abstain.on ? "wrong" : "right");
		break;
	case EVENT_RECOVERED:
		fprintf(out, "%c's return is final", name);
		break;
	case EVENT_LEAD_ALONE:
		fprintf(out, "the authority leaves %c alone", name);
		break;
	case EVENT_REJECT_LEADER:
		fprintf(out, "%c finds block %lu invalid", name,
			event->reject_leader.height);
		break;
	case EVENT_CONNECTED:
	case EVENT_JUSTIFIED:
	case EVENT_VOTE:
	case EVENT_ETCD:
		break; /* events of engines without a leader */
	}

	fprintf(out, "\n");
}

static void add_save(FILE *out, char name, const struct effect *effect)
{
	size_t count = effect->save.block_count;
	const struct view *record = &effect->save.record;

	fprintf(out, "%c writes to its disk:", name);
	if (record->size > 9) {
		fprintf(out, " term %lu", big_get64(record->data));
		if (record->data[8] == 1)
			fprintf(out, ", vote for %c", record->data[9]);
		if (count == 0 && engine_raft.signed_height(*record) > 0)
			fprintf(out, ", signs up to %lu",
				engine_raft.signed_height(*record));
	}

	if (record->size > 9 && count > 0)
		fprintf(out, ";");
	if (count > 0) {
		uint64_t first = effect->save.blocks[0].ref.header.height;
		fprintf(out, " ");
		add_blocks(out, first, first + count - 1);
	} else if (record->size == 0) {
		fprintf(out, " the state");
	}
}

static void add_job(FILE *out, char name, const struct effect *effect)
{
	if (effect->type == EFFECT_PROPOSE)
		fprintf(out, "%c wants a block %lu%s%s", name,
			effect->job.height,
			effect->job.empty ? ", an empty one, at once" : "",
			effect->job.member_free ? ""
						: "; no change of members");
	else if (effect->type == EFFECT_FETCH_SNAPSHOT)
		fprintf(out, "%c wants the state after block %lu from %c", name,
			effect->job.height, letter(&effect->job.peer));
	else
		fprintf(out, "%c wants no block any more", name);
}

static void add_effect(FILE *out, size_t node, const struct effect *effect)
{
	char name = (char)('A' + node);

	if (effect->type == EFFECT_TIMER)
		return;

	fprintf(out, "      ");
	switch (effect->type) {
	case EFFECT_SEND:
		fprintf(out, "%c to %c: ", name, letter(&effect->send.to));
		add_encoded(
			out, effect->send.message, effect->send.block_count);
		break;
	case EFFECT_SAVE:
		add_save(out, name, effect);
		break;
	case EFFECT_SIGN:
		fprintf(out, "%c signs block %lu", name, effect->sign.height);
		break;
	case EFFECT_FINALISE:
		fprintf(out, "%c: all up to %lu is FINAL", name,
			effect->finalise.height);
		break;
	case EFFECT_REVERT:
		fprintf(out, "%c undoes what is above block %lu", name,
			effect->revert.height);
		break;
	case EFFECT_TIMER:
		break;
	case EFFECT_CANCEL_JOB:
	case EFFECT_PROPOSE:
	case EFFECT_FETCH_SNAPSHOT:
		add_job(out, name, effect);
		break;
	case EFFECT_READ_DONE:
		if (effect->read_done.ok)
			fprintf(out, "%c answers read (%lu): final up to %lu",
				name, effect->read_done.task,
				effect->read_done.height);
		else
			fprintf(out, "%c answers read (%lu): ask again", name,
				effect->read_done.task);
		break;
	case EFFECT_REPLAY:
	case EFFECT_KEEP:
	case EFFECT_DROP:
	case EFFECT_CONNECT:
	case EFFECT_PREVOTE:
	case EFFECT_PROVE:
	case EFFECT_FAULT:
	case EFFECT_ETCD:
	case EFFECT_VOTE:
	case EFFECT_PASS_VOTE:
	case EFFECT_COLLECT:
	case EFFECT_DOUBLE_VOTE:
		break; /* effects of engines without a leader */
	}

	fprintf(out, "\n");
}

static const char *engine_role_name(enum engine_role role)
{
	switch (role) {
	case ENGINE_FOLLOWER:
		return "a follower";
	case ENGINE_CANDIDATE:
		return "a candidate";
	case ENGINE_LEADER:
		return "THE LEADER";
	case ENGINE_LEARNER:
		return "a learner";
	case ENGINE_VOTER:
	case ENGINE_MINER:
		return "a miner";
	}
	return "nothing";
}

static void add_change(struct trace *trace, size_t node)
{
	struct engine_status *before = &trace->before[node], now;
	FILE *out = trace->out;
	char name = (char)('A' + node);
	engine_raft.status(trace->net.nodes[node].engine, &now);
	bool follows = now.has_leader && now.role != ENGINE_LEADER;
	bool followed = before->has_leader && before->role != ENGINE_LEADER &&
			key_equal(&before->leader, &now.leader);
	if (now.role != before->role)
		fprintf(out, "      = %c is %s (term %lu)\n", name,
			engine_role_name(now.role), now.term);
	if (follows && (!followed || now.term != before->term))
		fprintf(out, "      = %c follows %c (term %lu)\n", name,
			letter(&now.leader), now.term);
	*before = now;
}

void trace_step(struct trace *trace, size_t node, const struct event *event,
	const struct effects *effects)
{
	if (trace->silent) {
		engine_raft.status(
			trace->net.nodes[node].engine, &trace->before[node]);
		return;
	}
	add_event(trace, node, event);
	for (size_t i = 0; i < effects->count; i++)
		add_effect(trace->out, node, &effects->items[i]);
	add_change(trace, node);
}

void trace_show(struct trace *trace)
{
	const struct net *net = &trace->net;
	for (size_t i = 0; i < net->node_count; i++) {
		const struct net_node *node = &net->nodes[i];
		struct engine_status status;

		if (!node->up) {
			fprintf(trace->out, "    %c is down\n",
				(char)('A' + i));
			continue;
		}

		engine_raft.status(node->engine, &status);
		fprintf(trace->out,
			"    %c is %s, term %lu; log:", (char)('A' + i),
			engine_role_name(status.role), status.term);
		add_log(trace->out, net, i);

		fprintf(trace->out, "; final up to %lu; members", status.final);
		for (size_t m = 0; m < status.member_count; m++)
			fprintf(trace->out, " %c%s",
				letter(&status.members[m].key),
				status.members[m].role == MEMBER_VOTER
					? ""
					: "(learner)");
		fprintf(trace->out, "\n");
	}
}
