/* monitor/model.c -- look things up in the model, and add alarms, notes and the
 * timetable to it. */
#include "monitor/model.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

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

const char *model_chain_name(const struct model *model, unsigned chain)
{
	bool is_named = chain < CHAINS && model->chain_names[chain][0] != '\0';
	return is_named ? model->chain_names[chain] : "unknown";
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

/* Return the slot of this key, or the free one where it belongs. */
static size_t party_slot(const struct model *model, const struct perch_key *key)
{
	size_t slot =
		(key->bytes[0] + 256u * key->bytes[1]) % MODEL_PARTY_SLOTS;

	while (model->party_slots[slot] != 0 &&
		memcmp(&model->parties[model->party_slots[slot] - 1].key, key,
			sizeof(*key)) != 0)
		slot = (slot + 1) % MODEL_PARTY_SLOTS;
	return slot;
}

int model_party(const struct model *model, const struct perch_key *key)
{
	return model->party_slots[party_slot(model, key)] - 1;
}

int model_add_party(struct model *model, const struct observed_party *party)
{
	if (model->party_count == MODEL_PARTIES_MAX)
		return -1;

	model->parties[model->party_count++] = *party;
	model->party_slots[party_slot(model, &party->key)] =
		(uint16_t)model->party_count;
	return (int)model->party_count - 1;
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
	memcpy(model->recent_alarms[model->alarms++ % MODEL_ALARMS_MAX],
		model->alarm, ALARM_SIZE);
}

const char *model_next_alarm(const struct model *model, unsigned *seen)
{
	if (*seen >= model->alarms) {
		*seen = model->alarms;
		return NULL;
	}
	if (model->alarms - *seen > MODEL_ALARMS_MAX)
		*seen = model->alarms - MODEL_ALARMS_MAX;
	return model->recent_alarms[(*seen)++ % MODEL_ALARMS_MAX];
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

/* ---- the nodes and their chains ---- */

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

uint64_t model_median_wait(
	const struct model *model, unsigned chain, const char *number)
{
	uint64_t sorted[PERCH_NODES_MAX];
	size_t count = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		uint64_t us = observed_chain_number(
			&model->nodes[i].chains[chain], number);
		size_t at = count;
		if (us == 0)
			continue;
		for (; at > 0 && sorted[at - 1] > us; at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = us;
		count++;
	}
	return count == 0 ? 0 : sorted[count / 2];
}

uint64_t model_hashes(const struct model *model, unsigned chain)
{
	uint64_t sum = 0; /* a number in a status is below 2^53 */

	for (size_t i = 0; i < model->node_count; i++)
		sum += observed_chain_number(
			&model->nodes[i].chains[chain], "hashes");
	return sum;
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

struct booking *model_add_booking(
	struct model *model, const struct perch_reservation *reservation)
{
	if (model->booking_count == MODEL_BOOKINGS_MAX) {
		leave_out_port(model, reservation->port);
		return NULL;
	}

	for (size_t i = 0; i < model->row_count; i++) {
		const struct row *row = &model->rows[i];
		if (strcmp(row->port, reservation->port) != 0 ||
			strcmp(row->pad.name, reservation->pad) != 0)
			continue;

		struct booking *booking =
			&model->bookings[model->booking_count++];
		int party = model_party(model, &reservation->operator_key);
		*booking =
			(struct booking){.row = i, .reservation = *reservation};
		if (party >= 0)
			memcpy(booking->operator_name,
				model->parties[party].name,
				sizeof(booking->operator_name));
		return booking;
	}
	return NULL;
}
