/* calls/changes/tracker.c -- keeps a stream's timetables, and checks that the
 * history leads from each of them to the next. See tracker.h.
 */
#include "calls/changes/tracker.h"

#include <stdio.h>
#include <string.h>

#include "calls/reservation.h"
#include "plan/grow.h"

static const struct records no_records;

/* ---- the subject ---- */

void tracker_free(struct tracker *self)
{
	for (size_t i = 0; i < self->table_count; i++) {
		free(self->tables[i]->records.items);
		free(self->tables[i]);
	}
	free(self->tables);
	free(self->keys);
	entries_free(&self->entries);
	*self = (struct tracker){0};
}

bool tracker_has_key(const struct tracker *self, const struct perch_key *key)
{
	for (size_t i = 0; i < self->key_count; i++) {
		if (memcmp(&self->keys[i], key, sizeof(*key)) == 0)
			return true;
	}
	return false;
}

void tracker_add_key(struct tracker *self, const struct perch_key *key)
{
	if (!tracker_has_key(self, key))
		*APPEND(self->keys, self->key_count) = *key;
}

bool tracker_covers(
	const struct tracker *self, const struct perch_reservation *record)
{
	return self->key_count == 0 ||
	       tracker_has_key(self, &record->operator_key);
}

bool tracker_follows(const struct tracker *self, const char *port)
{
	return self->port[0] == '\0' || strcmp(self->port, port) == 0;
}

/* True if the history that the stream reads has this reservation's changes. */
static bool is_in_history(
	const struct tracker *self, const struct perch_reservation *record)
{
	return self->port[0] != '\0' || tracker_covers(self, record);
}

/* ---- records and tables ---- */

/* A reservation begins with its id, so this also compares an id with one. */
static int by_id(const void *left, const void *right)
{
	static_assert(offsetof(struct perch_reservation, id) == 0);
	return memcmp(left, right, sizeof(struct perch_id));
}

static void records_sort(struct records *self)
{
	if (self->count > 1)
		qsort(self->items, self->count, sizeof(*self->items), by_id);
}

struct records records_of(const struct perch_reservation *items, size_t count)
{
	struct records copy = {0};

	for (size_t i = 0; i < count; i++)
		*APPEND(copy.items, copy.count) = items[i];
	records_sort(&copy);
	return copy;
}

const struct perch_reservation *records_find(
	const struct records *self, const struct perch_id *id)
{
	return self->count == 0 ? NULL
				: bsearch(id, self->items, self->count,
					  sizeof(*self->items), by_id);
}

static int by_name(const void *name, const void *table)
{
	return strcmp(name, (*(struct port_table *const *)table)->name);
}

struct port_table *tracker_table(const struct tracker *self, const char *port)
{
	struct port_table **found =
		self->table_count == 0
			? NULL
			: bsearch(port, self->tables, self->table_count,
				  sizeof(*self->tables), by_name);

	return found != NULL ? *found : NULL;
}

struct port_table *tracker_home(
	const struct tracker *self, const char *port, const struct perch_id *id)
{
	struct port_table *table = tracker_table(self, port);

	if (table != NULL && records_find(&table->records, id) != NULL)
		return table;
	for (size_t i = 0; i < self->table_count; i++) {
		if (records_find(&self->tables[i]->records, id) != NULL)
			return self->tables[i];
	}
	return NULL;
}

/* Return the table of a port, which is empty if it is new. */
static struct port_table *make_table(struct tracker *self, const char *port)
{
	struct port_table *table = tracker_table(self, port);
	size_t at = self->table_count;

	if (table != NULL)
		return table;
	table = calloc(1, sizeof(*table));
	CHECK(table != NULL);
	snprintf(table->name, sizeof(table->name), "%s", port);

	*APPEND(self->tables, self->table_count) = table;
	for (; at > 0 && by_name(port, &self->tables[at - 1]) < 0; at--)
		self->tables[at] = self->tables[at - 1];
	self->tables[at] = table;
	return table;
}

struct port_table *tracker_store(struct tracker *self,
	const struct perch_proof *proof, struct records records)
{
	struct port_table *table = make_table(self, proof->port.name);

	if (table->records.items != records.items)
		free(table->records.items);
	table->records = records;
	table->height = proof->height;
	table->live = proof->live;
	table->is_due = false;
	return table;
}

/* ---- the ports that need a proof ---- */

static bool has_wanted(
	const struct tracker *self, const struct records *records)
{
	for (size_t i = 0; i < records->count; i++) {
		if (tracker_covers(self, &records->items[i]))
			return true;
	}
	return false;
}

void tracker_mark_due(struct tracker *self, uint64_t height)
{
	const struct entry_list *entries = &self->entries;

	/* An entry names only the port to which its reservation has moved. */
	for (size_t i = 0; i < entries->count; i++) {
		const struct perch_transition *change =
			&entries->items[i].change;
		const struct perch_reservation *record = &change->reservation;

		if (change->height > height || change->from == PERCH_NONE ||
			*entries_of(entries, &record->id).first !=
				&entries->items[i])
			continue;
		struct port_table *home =
			tracker_home(self, record->port, &record->id);
		if (home != NULL)
			home->is_due = true;
	}

	/* For the whole network, port_tree.h finds the hidden changes. */
	for (size_t i = 0; self->key_count > 0 && i < self->table_count; i++)
		self->tables[i]->is_due |=
			has_wanted(self, &self->tables[i]->records);
}

/* ---- predicting a timetable ---- */

static bool is_live_at(const char *port, const struct perch_reservation *record)
{
	return record != NULL && reservation_is_live(record) &&
	       strcmp(record->port, port) == 0;
}

struct records tracker_predict(const struct tracker *self, const char *port,
	uint64_t height, const struct records *shown)
{
	const struct port_table *table = tracker_table(self, port);
	const struct records *former =
		table != NULL ? &table->records : &no_records;
	const struct entry_list *entries = &self->entries;
	uint64_t since = table != NULL ? table->height : 0;
	struct records out = records_of(shown->items, shown->count);

	for (size_t i = 0; i < former->count; i++) {
		const struct perch_reservation *record = &former->items[i];
		const struct entry *last =
			entries_last(entries, &record->id, height);

		if ((last == NULL || last->change.height <= since) &&
			records_find(shown, &record->id) == NULL)
			*APPEND(out.items, out.count) = *record;
	}

	for (size_t i = 0; i < entries->count; i++) {
		const struct perch_transition *change =
			&entries->by_id[i]->change;

		if (change->height > since &&
			is_live_at(port, &change->reservation) &&
			entries_is_last(entries, i, height) &&
			records_find(shown, &change->reservation.id) == NULL)
			*APPEND(out.items, out.count) = change->reservation;
	}
	records_sort(&out);
	return out;
}

/* ---- checking the history ---- */

/* Compare the fields of a port's timetable that never change without an entry.
 * In old blocks, an emergency shortens contingent windows without one. NULL
 * stands for no reservation. */
static bool same_place(const char *port, const struct perch_reservation *a,
	const struct perch_reservation *b)
{
	if (!is_live_at(port, a) || !is_live_at(port, b))
		return is_live_at(port, a) == is_live_at(port, b);
	return a->state == b->state && strcmp(a->pad, b->pad) == 0 &&
	       a->start == b->start &&
	       (a->end == b->end || a->state == PERCH_CONTINGENT);
}

/* True if a reservation of `one` has another place in `other`, and no entry. */
static bool has_hidden_change(const struct tracker *self,
	const struct perch_proof *proof, const struct records *one,
	const struct records *other)
{
	for (size_t i = 0; one->items != other->items && i < one->count; i++) {
		const struct perch_reservation *record = &one->items[i];

		if (is_in_history(self, record) &&
			!same_place(proof->port.name, record,
				records_find(other, &record->id)) &&
			entries_last(&self->entries, &record->id,
				proof->height) == NULL)
			return true;
	}
	return false;
}

/* True if the last entry of a reservation has another place than its proof. */
static bool has_false_change(const struct entry_list *entries,
	const struct perch_proof *proof, const struct records *records)
{
	for (size_t i = 0; i < entries->count; i++) {
		const struct perch_reservation *claimed =
			&entries->by_id[i]->change.reservation;

		if (entries_is_last(entries, i, proof->height) &&
			!same_place(proof->port.name, claimed,
				records_find(records, &claimed->id)))
			return true;
	}
	return false;
}

/* Note what a proved record, or NULL, shows about an entry of its reservation.
 */
static void note_record(const struct tracker *self, struct entry *entry,
	const struct perch_reservation *proved)
{
	if (proved == NULL)
		return;
	entry->is_owned |= tracker_covers(self, proved);
	entry->was_live |=
		strcmp(entry->change.reservation.port, proved->port) == 0;
}

/* Give an entry the proved fields. Its nonce and version stay, because they
 * order it among the requests. */
static void confirm_entry(
	struct entry *entry, const struct perch_reservation *proved)
{
	struct perch_reservation *record = &entry->change.reservation;
	unsigned version = record->version;
	uint64_t nonce = record->nonce;

	entry->is_confirmed = true;
	if (proved == NULL)
		return;
	*record = *proved;
	record->version = version;
	record->nonce = nonce;
}

static void note_proof(struct tracker *self, const struct perch_proof *proof,
	const struct records *former, const struct records *records)
{
	const char *port = proof->port.name;

	for (size_t i = 0; i < self->entries.count; i++) {
		struct entry *entry = self->entries.by_id[i];
		const struct perch_reservation *record =
			&entry->change.reservation;
		const struct perch_reservation *before =
			records_find(former, &record->id);
		const struct perch_reservation *after =
			records_find(records, &record->id);

		entry->is_owned |= tracker_covers(self, record);
		note_record(self, entry, before);
		note_record(self, entry, after);
		if (!entries_is_last(&self->entries, i, proof->height))
			continue;

		if (!same_place(port, before, after) &&
			is_in_history(self, before != NULL ? before : after))
			entry->due_by = proof->height;
		if (strcmp(record->port, port) == 0 &&
			record->state != PERCH_WAITLISTED)
			confirm_entry(entry, after);
	}
}

const char *tracker_check(struct tracker *self, const struct perch_proof *proof,
	const struct records *records)
{
	const struct port_table *table = tracker_table(self, proof->port.name);
	const struct records *former = table != NULL        ? &table->records
				       : self->starts_empty ? &no_records
							    : records;

	if (has_false_change(&self->entries, proof, records) ||
		has_hidden_change(self, proof, former, records) ||
		has_hidden_change(self, proof, records, former))
		return "a history that contradicts its proof";
	note_proof(self, proof, former, records);
	return NULL;
}
