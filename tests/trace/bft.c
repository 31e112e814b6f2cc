/* trace/bft.c -- four members of the engine `bft`: the commands of a script,
 * and each step as sentences.
 *
 * A member receives many messages that change nothing for it, and repeats its
 * round and its votes several times a second. So an event is written only if
 * something follows from it, and a repeated message is not.
 */
#include "trace/trace.h"
#include "unit/consensus/bft/bft_fixture.h"

#include "consensus/bft/log.h"
#include "consensus/bft/votes.h"

static struct trace *trace; /* gets the sentences */
static bool prints_all;     /* also write events from which nothing follows */

/* The latest position and lock of each member in the output. */
static struct printed {
	uint64_t height, round, nil;
	struct bft_lock locked;
} printed[MEMBERS];

/* ---- parts of sentences ---- */

static char letter(const struct key *key)
{
	return (char)key->bytes[0];
}

/* Block C2 was built by C for height 2. */
static void put_block(FILE *out, const struct hash *hash)
{
	const struct made_block *block = &made[number_of(hash)];
	fprintf(out, "block %c%u", 'A' + block->tag - 1, block->height);
}

static void put_members(FILE *out, uint32_t mask)
{
	for (int i = 0; mask >> i != 0; i++) {
		uint32_t rest = mask >> i >> 1;
		if ((mask >> i & 1) != 0)
			fprintf(out, "%c%s", 'A' + i,
				rest == 0                  ? ""
				: (rest & (rest - 1)) == 0 ? " and "
							   : ", ");
	}
}

/* "C's prevote for block C1 in round 1" */
static void put_vote(FILE *out, const struct engine_vote *vote)
{
	fprintf(out, "%c's %s for ", letter(&vote->body.signer),
		vote->precommit ? "precommit" : "prevote");
	put_block(out, &vote->body.statement.hash);
	fprintf(out, " in round %lu", vote->body.statement.round);
}

static void put_state(FILE *out, const struct bft_message *message)
{
	if ((message->nil & BFT_NIL_PRECOMMIT) != 0)
		fprintf(out, "I precommit no block in round %lu",
			message->round);
	else if (message->nil != 0 && message->step == BFT_PREVOTED)
		fprintf(out, "I prevote no block in round %lu", message->round);
	else
		fprintf(out, "I am in round %lu of height %lu", message->round,
			message->height);
}

/* block: the one that is attached, if any */
static void put_message(
	FILE *out, const struct bft_message *message, const struct hash *block)
{
	struct hash wanted;
	switch ((enum bft_kind)message->kind) {
	case BFT_STATE:
		put_state(out, message);
		return;
	case BFT_PROPOSAL:
		fprintf(out, "I propose ");
		put_block(out, block);
		fprintf(out, " in round %lu", message->round);
		if (message->valid_round > 0)
			fprintf(out, "; a quorum has prevoted it in round %lu",
				message->valid_round);
		return;
	case BFT_WANT:
		memcpy(wanted.bytes, message->hash.data, HASH_SIZE);
		fprintf(out, "please send me ");
		put_block(out, &wanted);
		return;
	case BFT_BODY:
		fprintf(out, "here is ");
		put_block(out, block);
		return;
	case BFT_GET:
		fprintf(out,
			"please send me the final blocks from height %lu on",
			message->height);
		return;
	case BFT_BLOCKS:
		fprintf(out, "here are the final blocks from height %lu on",
			message->height);
		return;
	case BFT_SNAPSHOT:
	case BFT_READ:
	case BFT_READ_REPLY:
		check_failed("a script cannot cause this message", __FILE__,
			__LINE__);
	}
}

/* ---- events ---- */

/* Print nothing for an event that belongs to the step before. */
static void put_event(
	FILE *out, const struct member *m, const struct event *event)
{
	struct bft_message message;
	enum err err;

	if (event->type == EVENT_CONNECTED ||
		(event->type == EVENT_VOTE &&
			key_equal(
				&event->vote.vote->body.signer, &m->bft.self)))
		return;

	fprintf(out, "    %c", 'A' + m->at);
	switch (event->type) {
	case EVENT_START:
		fprintf(out, " starts");
		break;
	case EVENT_TIMER:
		fprintf(out, "'s timer goes off");
		break;
	case EVENT_RECEIVE:
		err = bft_message_decode(&message, event->receive.message);
		CHECK(err == ERR_OK);
		fprintf(out, " hears %c: ", letter(&event->receive.from));
		put_message(out, &message, &event->receive.blocks[0].ref.hash);
		break;
	case EVENT_VOTE:
		fprintf(out, " gets ");
		put_vote(out, event->vote.vote);
		break;
	case EVENT_FLUSH:
		fprintf(out, " has transactions waiting");
		break;
	case EVENT_SAVED:
	case EVENT_JUSTIFIED:
		fprintf(out, "'s disk has it");
		break;
	case EVENT_JOB_DONE:
		fprintf(out, " builds ");
		put_block(out, &event->job_done.block->ref.hash);
		break;
	case EVENT_CERTIFIED:
		fprintf(out, " gets the certificate of ");
		put_block(out, &event->certified.hash);
		break;
	case EVENT_CONNECTED:
	case EVENT_READ:
	case EVENT_COMPACTED:
	case EVENT_TRANSFER:
	case EVENT_RECOVERED:
	case EVENT_ABSTAIN:
	case EVENT_LEAD_ALONE:
	case EVENT_ETCD:
	case EVENT_REJECT_LEADER:
		check_failed(
			"a script cannot cause this event", __FILE__, __LINE__);
	}

	fprintf(out, "\n");
}

/* ---- effects ---- */

/* Return how many effects from this one on send the same message. */
static size_t count_same(const struct effects *effects, size_t first)
{
	const struct effect *one = &effects->items[first];
	size_t count = 1;
	while (one->type == EFFECT_SEND && first + count < effects->count &&
		one[count].type == EFFECT_SEND &&
		view_equal(one[count].send.message, one->send.message))
		count++;
	return count;
}

/* True if a member only repeats what it has sent to all, or begins a
 * height. */
static bool is_repeated(
	const struct member *m, const struct bft_message *message, bool to_all)
{
	struct printed *before = &printed[m->at];
	bool same = before->height == message->height &&
		    before->round == message->round &&
		    before->nil == message->nil;
	if (message->kind != BFT_STATE)
		return message->kind == BFT_PROPOSAL && !to_all;
	before->height = message->height;
	before->round = message->round;
	before->nil = message->nil;
	return same || (message->round <= 1 && message->nil == 0);
}

static void put_send(FILE *out, const struct member *m,
	const struct effect *effect, size_t count)
{
	struct bft_message message;
	enum err err = bft_message_decode(&message, effect->send.message);
	bool to_all = count == MEMBERS - 1;
	CHECK(err == ERR_OK);
	if (is_repeated(m, &message, to_all))
		return;
	fprintf(out, "      %c to ", 'A' + m->at);
	if (to_all)
		fprintf(out, "all: ");
	else
		fprintf(out, "%c: ", letter(&effect->send.to));
	struct hash block = effect->send.stored;
	if (hash_is_zero(&block) && effect->send.block_count > 0)
		block = hash_of(m->chain[effect->send.blocks_from]);
	put_message(out, &message, &block);
	fprintf(out, "\n");
}

static void put_save(FILE *out, char name, const struct effect *effect)
{
	struct bft_record record;
	bool has_record = bft_read_record(&record, effect->save.record);
	fprintf(out, "      %c writes to its disk: ", name);
	if (effect->save.block_count > 0)
		put_block(out, &effect->save.blocks[0].ref.hash);
	if (effect->save.block_count > 0 && has_record)
		fprintf(out, "; ");
	if (has_record)
		fprintf(out, "round %lu", record.round);
	if (has_record && record.locked.round > 0) {
		fprintf(out, ", lock on ");
		put_block(out, &record.locked.hash);
	}
	fprintf(out, "\n");
}

/* Name the signers of a certificate with its last vote. */
static void put_collect(FILE *out, char name, const struct effect *effect)
{
	static uint32_t signers;
	const struct engine_vote *vote = &effect->given.vote;
	if (effect->given.first)
		signers = 0;
	signers |= 1u << (letter(&vote->body.signer) - 'A');
	if (!effect->given.last)
		return;
	fprintf(out, "      %c writes to its disk: the %ss of ", name,
		vote->precommit ? "precommit" : "prevote");
	put_members(out, signers);
	fprintf(out, " for ");
	put_block(out, &vote->body.statement.hash);
	fprintf(out, "\n");
}

static void put_double_vote(FILE *out, char name, const struct effect *effect)
{
	const struct signed_vote *votes = effect->double_vote;
	fprintf(out,
		"      %c keeps two votes of %c in round %lu as evidence: for ",
		name, letter(&votes[0].signer), votes[0].statement.round);
	put_block(out, &votes[0].statement.hash);
	fprintf(out, " and for ");
	put_block(out, &votes[1].statement.hash);
	fprintf(out, "\n");
}

static void put_effect(
	FILE *out, const struct member *m, const struct effect *effect)
{
	char name = (char)('A' + m->at);
	struct hash hash;

	switch (effect->type) {
	case EFFECT_SAVE:
		put_save(out, name, effect);
		return;
	case EFFECT_COLLECT:
		put_collect(out, name, effect);
		return;
	case EFFECT_DOUBLE_VOTE:
		put_double_vote(out, name, effect);
		return;
	case EFFECT_FINALISE:
		hash = hash_of(m->chain[effect->finalise.height]);
		fprintf(out, "      %c: ", name);
		put_block(out, &hash);
		fprintf(out, " is FINAL\n");
		return;
	case EFFECT_REVERT:
		if (m->tip == effect->revert.height)
			return;
		hash = hash_of(m->chain[m->tip]);
		fprintf(out, "      %c puts ", name);
		put_block(out, &hash);
		fprintf(out, " aside\n");
		return;
	case EFFECT_CANCEL_JOB:
	case EFFECT_PROPOSE:
	case EFFECT_FETCH_SNAPSHOT:
		if (effect->type == EFFECT_PROPOSE)
			fprintf(out,
				"      %c is the proposer in round %lu of "
				"height %lu\n",
				name, m->bft.round, effect->job.height);
		return;
	case EFFECT_VOTE:
		fprintf(out, "      %c to all: I %s ", name,
			effect->vote.precommit ? "precommit" : "prevote");
		put_block(out, &effect->vote.hash);
		fprintf(out, " in round %lu\n", effect->vote.round);
		return;
	case EFFECT_PROVE:
		fprintf(out,
			"      %c to %c: here is the certificate of my newest "
			"final block\n",
			name, letter(&effect->prove.to));
		return;
	case EFFECT_SEND: /* see put_send */
	case EFFECT_PASS_VOTE:
	case EFFECT_TIMER:
	case EFFECT_KEEP:
	case EFFECT_DROP:
	case EFFECT_CONNECT:
	case EFFECT_REPLAY:
	case EFFECT_READ_DONE:
	case EFFECT_SIGN:
	case EFFECT_PREVOTE:
	case EFFECT_FAULT:
	case EFFECT_ETCD:
		return;
	}
}

/* ---- steps ---- */

/* Print why a member locks on a block. */
static void put_lock(FILE *out, const struct member *m)
{
	const struct bft_lock *lock = &m->bft.locked;
	const struct bft_lock before = printed[m->at].locked;

	printed[m->at].locked = *lock;
	if (lock->round <= before.round)
		return;

	const struct bft_round *round =
		bft_find_round(&m->bft, m->bft.final + 1, lock->round);
	char name = (char)('A' + m->at);

	fprintf(out, "      ");
	put_members(out, bft_votes(&round->prevotes, &lock->hash));
	fprintf(out, " have prevoted ");
	put_block(out, &lock->hash);
	fprintf(out, " in round %lu, so %c ", lock->round, name);

	if (before.round > 0 && !hash_equal(&before.hash, &lock->hash)) {
		fprintf(out, "releases its lock on ");
		put_block(out, &before.hash);
		fprintf(out, ", and ");
	}
	fprintf(out, "locks on ");
	put_block(out, &lock->hash);
	fprintf(out, "\n");
}

static void put_step(const struct member *m, const struct event *event,
	const struct effects *effects)
{
	char *text;
	size_t size, event_size, count;
	FILE *out = open_memstream(&text, &size);

	CHECK(out != NULL);
	put_event(out, m, event);
	fflush(out);
	event_size = size;

	put_lock(out, m);
	for (size_t i = 0; i < effects->count; i += count) {
		count = count_same(effects, i);
		if (effects->items[i].type == EFFECT_SEND)
			put_send(out, m, &effects->items[i], count);
		else
			put_effect(out, m, &effects->items[i]);
	}
	fclose(out);

	bool is_printed = prints_all || event->type == EVENT_START;
	if (is_printed || size > event_size)
		fputs(text, trace->out);
	free(text);
}

/* ---- commands (a function returns false if the line is not for it) ---- */

static size_t member_of(char name)
{
	size_t at = (size_t)(name - 'A');
	if (name < 'A' || at >= MEMBERS) {
		fprintf(stderr, "there is no member %c\n", name);
		exit(2);
	}
	return at;
}

/* "deliver A -> B": the oldest message of a link arrives. "lose A -> B": it is
 * lost. */
static bool do_message(const char *line)
{
	char from, to;
	bool lose = sscanf(line, "lose %c -> %c", &from, &to) == 2;

	if (!lose && sscanf(line, "deliver %c -> %c", &from, &to) != 2)
		return false;

	size_t a = member_of(from), b = member_of(to), i = 0;
	while (i < net->count &&
		(net->queue[i].from != a || net->queue[i].to != b))
		i++;
	if (i == net->count) {
		fprintf(trace->out, "    there is no message\n");
		return true;
	}

	prints_all = true;
	if (!lose)
		deliver(&net->queue[i]); /* its answers come after it */
	prints_all = false;

	memmove(net->queue + i, net->queue + i + 1,
		(--net->count - i) * sizeof(*net->queue));
	return true;
}

/* "C lies to D: I prevote block X1": D gets what C's engine would not send. */
static bool do_lie(const char *line)
{
	char from, to, act[10], builder;
	unsigned height;

	if (sscanf(line, "%c lies to %c: I %9s block %c%u", &from, &to, act,
		    &builder, &height) != 5)
		return false;

	const struct member *byzantine = &net->members[member_of(from)];
	const struct key key = key_of(member_of(to));
	const struct bft_message proposal = {
		.kind = BFT_PROPOSAL,
		.height = height,
		.round = byzantine->bft.round,
	};

	if (height != byzantine->final + 1u)
		return false;

	uint8_t number = make_block(byzantine->chain[byzantine->final],
		(uint8_t)(builder - 'A' + 1));
	if (strcmp(act, "propose") == 0) {
		add_packet(byzantine, PACKET_MESSAGE, &key)->message = proposal;
		net->queue[net->count - 1].count = 1;
		net->queue[net->count - 1].blocks[0] = number;
	} else if (strcmp(act, "prevote") == 0) {
		add_packet(byzantine, PACKET_VOTE, &key)->vote =
			vote_of(byzantine->at, false, proposal.round, number);
	} else {
		return false;
	}
	return true;
}

static bool do_member(const char *line)
{
	char name;
	if (sscanf(line, "nobody hears %c", &name) == 1)
		net->mute[member_of(name)] = true;
	else if (sscanf(line, "cut off %c", &name) == 1)
		net->cut[member_of(name)] = true;
	else if (sscanf(line, "reconnect %c", &name) == 1)
		net->cut[member_of(name)] = false;
	else
		return false;
	return true;
}

static bool do_cluster(const char *line)
{
	unsigned ms;
	if (strcmp(line, "start all") == 0)
		start_all();
	else if (strcmp(line, "transactions arrive") == 0)
		submit((uint8_t)(net->members[0].due_to + 1));
	else if (strcmp(line, "deliver all") == 0)
		settle();
	else if (sscanf(line, "time +%u ms", &ms) == 1)
		run(ms);
	else
		return false;
	return true;
}

/* True if two members have different final blocks at one height. */
static bool has_fork(void)
{
	uint8_t final[HEIGHTS_MAX] = {0};
	for (size_t i = 0; i < MEMBERS; i++) {
		const struct member *m = &net->members[i];
		for (uint8_t h = 1; h <= m->final; h++) {
			if (final[h] != 0 && final[h] != m->chain[h])
				return true;
			final[h] = m->chain[h];
		}
	}
	return false;
}

bool bft_begin(struct trace *with, const char *line)
{
	if (strstr(line, ", engine bft") == NULL)
		return false;
	if (strcmp(line, "cluster of 4 nodes, engine bft") != 0) {
		fprintf(stderr, "a cluster of the engine bft has 4 nodes\n");
		exit(2);
	}
	set_up();
	memset(printed, 0, sizeof(printed));
	on_step = put_step;
	trace = with;
	trace->is_bft = true;
	return true;
}

bool bft_do_line(const char *line)
{
	bool done = do_cluster(line) || do_message(line) || do_member(line) ||
		    do_lie(line);
	if (has_fork())
		trace->net.violation = "two members have different final "
				       "blocks";
	return done;
}

void bft_end(void)
{
	tear_down();
}
