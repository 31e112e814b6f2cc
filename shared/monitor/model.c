/* monitor/model.c -- fill the model, and compare the final blocks of all
 * nodes.
 *
 * What a node reports about itself is stored as it is. But a block that any
 * node calls final is compared with what all other nodes report for that
 * height.
 */
#include "monitor/model.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "ledger/block.h"
#include "monitor/engine.h"
#include "monitor/fork.h"

bool same_hash(const struct perch_hash *a, const struct perch_hash *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

const char *model_role(unsigned role)
{
	static const char *const names[] = {
		"follower", "candidate", "leader", "learner", "miner", "voter"};
	return role < 6 ? names[role] : "unknown";
}

const struct observed_chain *model_first_chain(const struct observed_node *node)
{
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (node->chains[chain].is_reported)
			return &node->chains[chain];
	}
	return &node->chains[0];
}

const char *clock_text(char room[12], int64_t time, bool seconds)
{
	int64_t day = time / 1000 % 86400;
	snprintf(room, 12, seconds ? "%02d:%02d:%02d" : "%02d:%02d",
		(int)(day / 3600), (int)(day / 60 % 60), (int)(day % 60));
	return room;
}

static const struct observed_node *find_node(const struct observed_node *nodes,
	size_t count, const struct perch_key *key)
{
	for (size_t i = 0; i < count; i++) {
		if (memcmp(&nodes[i].key, key, sizeof(*key)) == 0)
			return &nodes[i];
	}
	return NULL;
}

const struct observed_node *model_node(
	const struct model *model, const struct perch_key *key)
{
	return find_node(model->nodes, model->node_count, key);
}

int model_party(const struct model *model, const struct perch_key *key)
{
	for (size_t i = 0; i < model->party_count; i++) {
		if (memcmp(&model->parties[i].key, key, sizeof(*key)) == 0)
			return (int)i;
	}
	return -1;
}

const char *model_name(
	const struct model *model, const struct perch_key *key, char room[12])
{
	int party = model_party(model, key);
	if (party >= 0)
		return model->parties[party].name;
	const struct observed_node *node = model_node(model, key);
	return node != NULL ? node->name : perch_hex(room, key, 5);
}

/* ---- alarms and notes ---- */

void model_alarm(struct model *model, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(model->alarm, sizeof(model->alarm), format, arguments);
	va_end(arguments);
	model->alarms++;
}

void model_note(struct model *model, int64_t time, bool refused,
	const char *format, ...)
{
	struct note *note =
		&model->notes[model->note_count++ % MODEL_NOTES_MAX];
	va_list arguments;
	note->time = time;
	note->refused = refused;
	va_start(arguments, format);
	vsnprintf(note->text, sizeof(note->text), format, arguments);
	va_end(arguments);
}

struct happening *model_happening(
	struct model *model, enum happening_kind kind, size_t node, int64_t now)
{
	struct happening *happening =
		&model->happenings[model->happening_count++ %
				   MODEL_HAPPENINGS_MAX];
	*happening = (struct happening){.kind = kind, .time = now};
	memcpy(happening->node, model->nodes[node].name,
		sizeof(happening->node));
	return happening;
}

/* Reporter's key for a block that the observer has verified itself. */
static const struct perch_key no_node;

static const char *reporter_name(
	const struct model *model, const struct perch_key *key, char room[12])
{
	return memcmp(key, &no_node, sizeof(*key)) == 0
		       ? "a verified block"
		       : model_name(model, key, room);
}

/* Raise an alarm for two different final blocks or state roots of one height.
 * Raise it only once, because nodes repeat their status every second. */
static bool report_contradiction(struct model *model,
	struct final_block *final_block, const struct perch_key *reporter,
	const char *what, const struct perch_hash *before,
	const struct perch_hash *now)
{
	char a[11], b[11], first[12], second[12];
	if (!final_block->disputed)
		model_alarm(model,
			"two %s final at %llu: %s %s, %s %s; stop granting "
			"and compare these nodes",
			what, (unsigned long long)final_block->height,
			reporter_name(model, &final_block->node, first),
			perch_hex(a, before, 5),
			reporter_name(model, reporter, second),
			perch_hex(b, now, 5));
	final_block->disputed = true;
	return false;
}

/* True if this height is not far above the last verified block. A lying node
 * could otherwise fill the array with heights that do not exist. */
static bool is_plausible(
	const struct model *model, unsigned chain, uint64_t height)
{
	return chain != model->chain || model->height == 0 ||
	       height < model->height + MODEL_FINAL_MAX;
}

/*~ Trust no single node: compare what all nodes call final. The first report
 * for a height fixes the block's hash and state root. Every later report, from
 * another node or from a verified block, must have the same values; otherwise
 * the observer raises an alarm (rule 13 of contract/invariants.h). Only the
 * last MODEL_FINAL_MAX heights are compared. */
static bool check_final(struct model *model, unsigned chain,
	const struct perch_key *reporter, uint64_t height,
	const struct perch_hash *hash, const struct perch_hash *root)
{
	struct final_block *final_block =
		&model->final_blocks[chain][height % MODEL_FINAL_MAX];

	if (height == 0 || !is_plausible(model, chain, height) ||
		(height < final_block->height &&
			is_plausible(model, chain, final_block->height)))
		return true;

	if (height != final_block->height)
		*final_block = (struct final_block){
			.height = height, .hash = *hash, .node = *reporter};
	if (!same_hash(&final_block->hash, hash))
		return report_contradiction(model, final_block, reporter,
			"blocks", &final_block->hash, hash);

	if (root != NULL && !final_block->has_root) {
		final_block->has_root = true;
		final_block->state_root = *root;
	}
	if (root != NULL && !same_hash(&final_block->state_root, root))
		return report_contradiction(model, final_block, reporter,
			"state roots", &final_block->state_root, root);
	return true;
}

/* ---- the nodes' status and blocks ---- */

void model_set_members(struct model *model, const struct perch_network *network)
{
	struct observed_node *old = malloc(sizeof(model->nodes));
	size_t count = model->node_count;

	CHECK(old != NULL);
	memcpy(old, model->nodes, sizeof(model->nodes));

	memset(model->nodes, 0, sizeof(model->nodes));
	model->node_count = network->node_count;
	for (size_t i = 0; i < network->node_count; i++) {
		const struct perch_node *from = &network->nodes[i];
		struct observed_node *node = &model->nodes[i];
		const struct observed_node *observed =
			find_node(old, count, &from->key);
		if (observed != NULL)
			*node = *observed;
		memcpy(node->name, from->name, sizeof(node->name));
		node->key = from->key;
	}

	free(old);
}

const struct perch_hash *observed_chain_block(
	const struct observed_chain *observed_chain, uint64_t height)
{
	if (!observed_chain->is_reported || height < observed_chain->lowest ||
		height > observed_chain->height || height == 0)
		return NULL;
	return &observed_chain->recent[height % MODEL_RECENT_MAX];
}

uint64_t observed_chain_number(
	const struct observed_chain *observed_chain, const char *name)
{
	for (size_t i = 0; i < observed_chain->number_count; i++) {
		if (strcmp(observed_chain->numbers[i].name, name) == 0)
			return observed_chain->numbers[i].value;
	}
	return 0;
}

static void observed_chain_put(struct observed_chain *observed_chain,
	uint64_t height, const struct perch_hash *hash)
{
	if (!observed_chain->is_reported ||
		height != observed_chain->height + 1)
		observed_chain->lowest = height;
	observed_chain->is_reported = true;
	observed_chain->height = height;
	observed_chain->hash = *hash;
	observed_chain->recent[height % MODEL_RECENT_MAX] = *hash;
	if (height - observed_chain->lowest >= MODEL_RECENT_MAX)
		observed_chain->lowest = height - MODEL_RECENT_MAX + 1;
}

void model_link(
	struct model *model, size_t node, bool up, const char *why, int64_t now)
{
	struct observed_node *observed = &model->nodes[node];
	enum liveness state = up ? LIVENESS_UP : LIVENESS_DOWN;
	if (observed->liveness != state) {
		struct happening *happening =
			model_happening(model, HAPPENED_NODE, node, now);
		happening->up = up;
		snprintf(happening->why, sizeof(happening->why), "%s", why);
		observed->since = now;
	}
	observed->liveness = state;
	snprintf(observed->why, sizeof(observed->why), "%s", why);
}

/* Find blocks that the node has reverted, in case its messages about them were
 * lost: compare the last blocks in its status with the stored ones. */
static void find_reverted(struct model *model, size_t node,
	const struct perch_chain_status *status, int64_t now)
{
	struct observed_chain *observed_chain =
		&model->nodes[node].chains[status->chain];
	uint64_t first = status->height - status->recent_count + 1, differs = 0;

	for (uint64_t height = first; height <= status->height; height++) {
		const struct perch_hash *stored =
			observed_chain_block(observed_chain, height);
		const struct perch_hash *reported =
			&status->recent[height - first];

		fork_add_block(
			model, status->chain, node, height, reported, now);
		if (differs == 0 && stored != NULL &&
			!same_hash(stored, reported))
			differs = height;
	}

	if (differs == 0)
		return;
	for (uint64_t height = observed_chain->height; height >= differs;
		height--)
		fork_revert_block(observed_chain, height,
			observed_chain_block(observed_chain, height), now);
	fork_connect_block(model, status->chain, node,
		&status->recent[differs - first], now);
}

/* Store who proposed the newest blocks, as this node reports it. Do not replace
 * what is known: it may come from a verified block. */
static void add_proposers(
	struct model *model, const struct perch_chain_status *status)
{
	uint64_t first = status->height - status->recent_count + 1;
	for (size_t i = 0;
		i < status->recent_count && i < status->recent_by_count; i++) {
		if (fork_proposer(model, status->chain, first + i,
			    &status->recent[i]) == NULL)
			fork_set_proposer(model, status->chain, first + i,
				&status->recent[i], &status->recent_by[i]);
	}
}

/* True if a node can have a block of this height. If not, name the node. */
static bool is_possible(
	struct model *model, size_t node, uint64_t height, int64_t now)
{
	struct observed_node *observed = &model->nodes[node];
	if (block_is_possible(height, now))
		return true;
	if (observed->invented == 0)
		model_note(model, now, true,
			"%s reports block %llu, which cannot exist",
			observed->name, (unsigned long long)height);
	observed->invented = height;
	return false;
}

static bool update_chain(struct model *model, size_t node,
	const struct perch_chain_status *status, int64_t now)
{
	struct observed_chain *observed_chain =
		&model->nodes[node].chains[status->chain];
	uint64_t alarmed_height =
		observed_chain_number(observed_chain, "contradiction");

	find_reverted(model, node, status, now);
	add_proposers(model, status);

	observed_chain->is_reported = false;
	for (size_t i = 0; i < status->recent_count; i++)
		observed_chain_put(observed_chain,
			status->height - status->recent_count + 1 + i,
			&status->recent[i]);
	if (status->recent_count == 0)
		observed_chain->lowest = status->height + 1;

	observed_chain->is_reported = true;
	observed_chain->height = status->height;
	observed_chain->time = status->time;
	observed_chain->hash = status->hash;
	observed_chain->final_height = status->final_height;
	observed_chain->final_hash = status->final_hash;
	observed_chain->state_root = status->state_root;
	observed_chain->number_count = status->numbers_count;
	memcpy(observed_chain->numbers, status->numbers,
		sizeof(observed_chain->numbers));
	engine_update(model, node, status->chain, now);

	/* The node reports a height at which it and a quorum have signed
	 * different blocks. */
	uint64_t height =
		observed_chain_number(observed_chain, "contradiction");
	bool good = height == 0 || height == alarmed_height;
	if (!good)
		model_alarm(model,
			"%s has stopped: it signed a block at height %llu, and "
			"a quorum signed another one; stop granting and read "
			"its log",
			model->nodes[node].name, (unsigned long long)height);

	return check_final(model, status->chain, &model->nodes[node].key,
		       status->final_height, &status->final_hash,
		       &status->state_root) &&
	       good;
}

bool model_status(struct model *model, size_t node,
	const struct perch_node_status *status, int64_t now)
{
	struct observed_node *observed = &model->nodes[node];
	bool good = true;

	if (observed->liveness == LIVENESS_UP &&
		observed->role != status->role) {
		struct happening *happening =
			model_happening(model, HAPPENED_ROLE, node, now);
		happening->role = status->role;
		happening->term = status->term;
	}

	observed->role = status->role;
	observed->term = status->term;
	observed->mempool = status->mempool;
	observed->peers = status->peers;
	memcpy(observed->release, status->release, sizeof(observed->release));
	observed->has_leader = status->has_leader;
	observed->leader = status->leader;
	observed->uptime = status->uptime;
	model_link(model, node, true, "", now);

	for (size_t i = 0; i < status->chains_count; i++) {
		const struct perch_chain_status *chain = &status->chains[i];
		if (chain->chain < CHAINS &&
			chain->recent_count <= chain->height &&
			is_possible(model, node, chain->height, now) &&
			is_possible(model, node, chain->final_height, now))
			good = update_chain(model, node, chain, now) && good;
	}
	return good;
}

bool model_chain(struct model *model, size_t node,
	const struct perch_chain_hint *hint, int64_t now)
{
	enum { CONNECTED = 1, DISCONNECTED, FINAL };
	if (hint->chain >= CHAINS || hint->height == 0 ||
		!is_possible(model, node, hint->height, now))
		return true;

	struct observed_chain *observed_chain =
		&model->nodes[node].chains[hint->chain];
	switch (hint->event) {
	case CONNECTED:
		fork_add_block(model, hint->chain, node, hint->height,
			&hint->hash, now);
		fork_connect_block(model, hint->chain, node, &hint->hash, now);
		observed_chain_put(observed_chain, hint->height, &hint->hash);
		break;
	case DISCONNECTED:
		if (!observed_chain->is_reported ||
			hint->height > observed_chain->height)
			break;
		fork_revert_block(
			observed_chain, hint->height, &hint->hash, now);
		observed_chain->height = hint->height - 1;
		observed_chain->hash = hint->parent;
		if (observed_chain->lowest > hint->height)
			observed_chain->lowest = hint->height;
		break;
	case FINAL:
		if (hint->height > observed_chain->final_height) {
			observed_chain->final_height = hint->height;
			observed_chain->final_hash = hint->hash;
		}
		return check_final(model, hint->chain, &model->nodes[node].key,
			hint->height, &hint->hash, NULL);
	}
	return true;
}

/* ---- verified blocks ---- */

bool model_block(struct model *model, const struct perch_block *block,
	size_t granted, size_t refused)
{
	int64_t second = block->time / 1000;
	const struct observed_node *proposer =
		model_node(model, &block->proposer);

	if (proposer != NULL)
		model->nodes[proposer - model->nodes].score++;
	fork_set_proposer(model, block->chain, block->height, &block->hash,
		&block->proposer);

	if (model->first_height == 0)
		model->first_height = block->height;
	model->height = block->height;
	model->txs += block->tx_count;
	model->granted += granted;
	model->refused += refused;

	if (second - model->rate_second >= MODEL_RATE_SECONDS)
		memset(model->rate, 0, sizeof(model->rate));
	else
		for (int64_t i = model->rate_second + 1; i <= second; i++)
			model->rate[i % MODEL_RATE_SECONDS] = 0;
	model->rate_second = second;
	model->rate[second % MODEL_RATE_SECONDS] += (unsigned)block->tx_count;

	return check_final(model, block->chain, &no_node, block->height,
		&block->hash, &block->state_root);
}

double model_rate(const struct model *model, int64_t now)
{
	int64_t second = now / 1000;
	uint64_t count = 0;
	/* The average leaves out the current second, which is not over. */
	for (int64_t i = second - MODEL_RATE_SECONDS + 1; i < second; i++) {
		if (i <= model->rate_second &&
			i > model->rate_second - MODEL_RATE_SECONDS)
			count += model->rate[i % MODEL_RATE_SECONDS];
	}
	return (double)count / (MODEL_RATE_SECONDS - 1);
}

/* ---- the timetable ---- */

void model_clear_timetable(struct model *model)
{
	model->row_count = model->rows_left_out = model->booking_count = 0;
}

void model_add_port(struct model *model, const struct perch_port *port)
{
	for (size_t i = 0; i < port->pads_count; i++) {
		if (model->row_count == MODEL_ROWS_MAX ||
			model->booking_count == MODEL_BOOKINGS_MAX) {
			model->rows_left_out += port->pads_count - i;
			return;
		}
		struct row *row = &model->rows[model->row_count++];
		snprintf(row->port, sizeof(row->port), "%s", port->name);
		row->pad = port->pads[i];
	}
}

/* Without all its bookings, a pad would look free. So leave out the rows of
 * this port, which is the last one. */
static void leave_out_port(struct model *model, const char *port)
{
	while (model->row_count > 0 &&
		strcmp(model->rows[model->row_count - 1].port, port) == 0) {
		model->row_count--;
		model->rows_left_out++;
	}
}

void model_add_booking(
	struct model *model, const struct perch_reservation *reservation)
{
	if (model->booking_count == MODEL_BOOKINGS_MAX) {
		leave_out_port(model, reservation->port);
		return;
	}

	for (size_t i = 0; i < model->row_count; i++) {
		const struct row *row = &model->rows[i];
		if (strcmp(row->port, reservation->port) != 0 ||
			strcmp(row->pad.name, reservation->pad) != 0)
			continue;
		model->bookings[model->booking_count++] = (struct booking){
			.row = i,
			.party = model_party(model, &reservation->operator_key),
			.reservation = *reservation,
		};
		return;
	}
}
