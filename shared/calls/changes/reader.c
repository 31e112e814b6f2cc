/* calls/changes/reader.c -- see reader.h. */
#include "calls/changes/reader.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "calls/schedule.h"
#include "clock/clock.h"

enum {
	/* A request and a take-off change a reservation without an entry. So a
	 * proof shows the reservations that begin within this time. */
	SOON_MS = 30 * 60000,
	/* The part of a company's flight log that has its live reservations. */
	LOG_DAYS_BEFORE = 2,
	LOG_DAYS_AFTER = 400,
};

static const int64_t day_ms = 86400000;

/* The ports in one answer, which is valid only until the next query. */
struct port_names {
	size_t count;
	char items[64][PERCH_NAME_MAX + 1];
};

void reader_restart(
	struct change_reader *self, struct tracker subject, uint64_t done)
{
	struct pages pages = self->pages;

	self->pages = (struct pages){0};
	reader_free(self);
	*self = (struct change_reader){.tracker = subject, .pages = pages};
	self->tracker.done = done;
	self->pages.place.evaluator = -1;
	self->has_baseline = self->tracker.starts_empty = done == 0;
}

void reader_free(struct change_reader *self)
{
	tracker_free(&self->tracker);
	pages_drop_backlogs(&self->pages);
	port_tree_free(&self->tree);
	perch_schedule_free(&self->schedule);
}

bool reader_has_backlog(const struct change_reader *self)
{
	size_t count = self->tracker.entries.count;

	for (size_t i = 0; i < PERCH_EVALUATORS_MAX; i++)
		count += self->pages.backlogs[i].entries.count;
	return count > 0;
}

static bool follows_network(const struct change_reader *self)
{
	return self->tracker.port[0] == '\0' && self->tracker.key_count == 0;
}

/* A proof or a block contradicts the history. That is the fault of the
 * history's evaluator, even if another one has answered last. */
static bool reject_history(
	struct change_reader *self, struct asking *asking, const char *wrong)
{
	asking->evaluator = self->pages.place.evaluator;
	return asking_reject(asking, wrong);
}

/* ---- one port ---- */

/* Read the history up to the last proof. Later proofs must not be older. */
static bool catch_up(struct change_reader *self, struct asking *asking)
{
	asking->least = self->schedule.proof.height;
	return self->tracker.entries.height >= asking->least ||
	       pages_read(&self->pages, asking, &self->tracker);
}

static void store_port(struct change_reader *self, struct records records)
{
	const struct perch_proof *proof = &self->schedule.proof;
	struct port_table *table =
		tracker_store(&self->tracker, proof, records);

	table->round = self->round;
	if (follows_network(self))
		port_tree_note(&self->tree, proof, table->name, self->round);
}

static bool download_port(struct change_reader *self, struct asking *asking,
	const char *port, struct records *out)
{
	struct perch_schedule *schedule = &self->schedule;

	schedule->is_whole = false;
	if (!schedule_read_port(asking, port, schedule))
		return false;
	asking->least = schedule->proof.height;
	*out = records_of(schedule->reservations, schedule->count);
	return true;
}

/* Compute the reservations of the last proof from the port's table and the
 * history. False: they do not match the proof. */
static bool derive_port(struct change_reader *self, struct records *out)
{
	const struct perch_schedule *schedule = &self->schedule;
	const struct perch_proof *proof = &schedule->proof;
	const struct port_table *table =
		tracker_table(&self->tracker, proof->port.name);

	if (table != NULL &&
		memcmp(&table->live, &proof->live, sizeof(proof->live)) == 0) {
		*out = table->records;
		return true;
	}

	struct records shown =
		records_of(schedule->reservations, schedule->count);
	struct records predicted = tracker_predict(
		&self->tracker, proof->port.name, proof->height, &shown);
	free(shown.items);
	if (perch_proof_check(proof, predicted.items, predicted.count) !=
		PERCH_OK) {
		free(predicted.items);
		return false;
	}
	*out = predicted;
	return true;
}

/* Check the history against the proved records, and keep them if it fits. */
static bool check_port(struct change_reader *self, struct asking *asking,
	struct records records)
{
	const struct perch_proof *proof = &self->schedule.proof;
	const char *wrong = NULL;

	bool is_read = catch_up(self, asking);
	if (is_read) {
		wrong = tracker_check(&self->tracker, proof, &records);
		if (wrong == NULL) {
			store_port(self, records);
			return true;
		}
	}

	const struct port_table *table =
		tracker_table(&self->tracker, proof->port.name);
	if (table == NULL || table->records.items != records.items)
		free(records.items);
	return is_read && reject_history(self, asking, wrong);
}

/* Bring a port's table up to date, once in each round. Download all its
 * reservations only if the history does not explain its proof. */
static bool prove_timetable(
	struct change_reader *self, struct asking *asking, const char *name)
{
	const struct port_table *table = tracker_table(&self->tracker, name);
	char port[PERCH_NAME_MAX + 1];
	time_ms now = clock_wall();
	struct records records;

	if (call_is_late(asking->call))
		return asking_postpone(asking, "its proofs take too long");
	if (table != NULL && table->round == self->round)
		return true;
	/* `name` can be in an entry, and entries move. */
	snprintf(port, sizeof(port), "%s", name);

	if (!self->has_baseline) {
		if (!download_port(self, asking, port, &records))
			return false;
		store_port(self, records);
		return true;
	}

	return schedule_read_window(
		       asking, port, now, now + SOON_MS, &self->schedule) &&
	       catch_up(self, asking) &&
	       (derive_port(self, &records) ||
		       download_port(self, asking, port, &records)) &&
	       check_port(self, asking, records);
}

/* ---- lists of ports ---- */

static void add_name(struct port_names *names, const char *name)
{
	snprintf(names->items[names->count++], sizeof(*names->items), "%s",
		name);
}

static bool prove_new_ports(struct change_reader *self, struct asking *asking,
	const struct port_names *names)
{
	for (size_t i = 0; i < names->count; i++) {
		if (tracker_table(&self->tracker, names->items[i]) == NULL &&
			!prove_timetable(self, asking, names->items[i]))
			return false;
	}
	return !call_is_late(asking->call) ||
	       asking_postpone(asking, "the download of its list of ports has "
				       "not finished in time");
}

/* Prove the network's ports that have no table. */
static bool prove_listed_ports(
	struct change_reader *self, struct asking *asking)
{
	struct perch_event event;
	uint64_t request;
	bool more = true;

	for (size_t skip = 0; more && skip <= UINT16_MAX;) {
		struct port_names names = {0};

		if (!asking_await(asking,
			    perch_ports_after(asking->call->client, NULL,
				    (unsigned)skip, &request),
			    &request, &event) ||
			!asking_is_current(asking, event.ports->as_of.height))
			return false;

		for (size_t i = 0; i < event.ports->ports_count; i++)
			add_name(&names, event.ports->ports[i].name);
		more = event.ports->more && names.count > 0;
		skip += names.count;
		if (!prove_new_ports(self, asking, &names))
			return false;
	}
	return true;
}

/* Prove the ports at which the company has live reservations. */
static bool prove_logged_ports(
	struct change_reader *self, struct asking *asking)
{
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	time_ms now = clock_wall();
	struct perch_event event;
	uint64_t request;

	do {
		struct port_names names = {0};

		if (!asking_await(asking,
			    perch_ask_flight_log(asking->call->client,
				    &self->tracker.company, NULL, NULL,
				    now - LOG_DAYS_BEFORE * day_ms,
				    now + LOG_DAYS_AFTER * day_ms, next,
				    &request),
			    &request, &event) ||
			!asking_is_current(
				asking, event.flight_log->as_of.height))
			return false;

		const struct perch_flight_log *log = event.flight_log;
		for (size_t i = 0; i < log->flights_count; i++) {
			if (log->flights[i].state > PERCH_NONE &&
				log->flights[i].state < PERCH_WAITLISTED)
				add_name(&names, log->flights[i].port);
		}
		next.size = log->next.size;
		if (next.size > 0)
			memcpy(cursor, log->next.data, next.size);
		if (!prove_new_ports(self, asking, &names))
			return false;
	} while (next.size > 0);
	return true;
}

/* Prove ports until the paths of their proofs have confirmed all others. */
static bool prove_network(struct change_reader *self, struct asking *asking)
{
	const char *port;

	if (self->tree.count == 0 && !prove_listed_ports(self, asking))
		return false;

	while (port_tree_find_stale(&self->tree, self->round, &port)) {
		size_t known = self->tracker.table_count;

		if (port != NULL ? !prove_timetable(self, asking, port)
				 : !prove_listed_ports(self, asking))
			return false;
		if (port == NULL && self->tracker.table_count == known)
			return asking_reject(asking,
				"a list of ports in which a port is missing");
	}
	return true;
}

/* ---- rounds ---- */

/* Download the subject's timetables, without any history. */
static bool read_baseline(struct change_reader *self, struct asking *asking)
{
	struct tracker *tracker = &self->tracker;

	self->round++;
	if (tracker->port[0] != '\0'
			? !prove_timetable(self, asking, tracker->port)
		: tracker->key_count > 0 ? !prove_logged_ports(self, asking)
					 : !prove_network(self, asking))
		return false;

	self->has_baseline = true;
	tracker->starts_empty = follows_network(self);
	return true;
}

static bool begin_round(struct change_reader *self, struct asking *asking)
{
	struct tracker *tracker = &self->tracker;

	entries_drop_delivered(&tracker->entries);

	self->goal = 0;
	if (self->pages.place.evaluator < 0
			? !pages_start(&self->pages, asking, tracker)
			: !pages_read(&self->pages, asking, tracker))
		return false;

	self->round++;
	self->goal = asking->least;
	tracker_mark_due(tracker, self->goal);
	return true;
}

/* Prove every port that may have changed up to the round's block. */
static bool prove_round(struct change_reader *self, struct asking *asking)
{
	const struct tracker *tracker = &self->tracker;
	const struct entry_list *entries = &tracker->entries;

	if (tracker->port[0] != '\0')
		return prove_timetable(self, asking, tracker->port);

	for (size_t i = 0; i < entries->count &&
			   entries->items[i].change.height <= self->goal;
		i++) {
		if (!prove_timetable(self, asking,
			    entries->items[i].change.reservation.port))
			return false;
	}
	for (size_t i = 0; i < tracker->table_count; i++) {
		if (tracker->tables[i]->is_due &&
			!prove_timetable(
				self, asking, tracker->tables[i]->name))
			return false;
	}
	return !follows_network(self) || prove_network(self, asking);
}

/* Read a round that covers the block `needed`. */
static bool read_round(
	struct change_reader *self, struct asking *asking, uint64_t needed)
{
	/* No proof may be older than a table. */
	asking->least = call_memory(asking->call)->final_height;
	if (!self->has_baseline && !read_baseline(self, asking))
		return false;

	bool can_continue =
		self->pages.place.evaluator >= 0 && self->goal >= needed;
	if ((!can_continue && !begin_round(self, asking)) ||
		!prove_round(self, asking))
		return false;

	self->height = self->goal;
	self->goal = 0;
	return true;
}

/* After a false answer, nothing that this evaluator has sent counts. */
static bool end_try(
	struct change_reader *self, struct asking *asking, bool is_read)
{
	if (!is_read && asking->call->error.kind != PERCH_NO_ANSWER)
		self->pages.place.evaluator = -1;
	return is_read;
}

bool reader_reach(
	struct change_reader *self, struct asking *asking, uint64_t height)
{
	bool had_place = self->pages.place.evaluator >= 0;

	if (had_place && self->height >= height)
		return true;
	self->height = 0;

	/* An evaluator that has just taken over must not lose its turn for
	 * that. */
	bool is_read = read_round(self, asking, height);
	if (!is_read && had_place && self->pages.place.evaluator < 0)
		is_read = read_round(self, asking, height);
	return end_try(self, asking, is_read);
}

bool reader_deliver(struct change_reader *self, struct asking *asking,
	const struct digest *block, struct change_list *out)
{
	if (!reader_reach(self, asking, block->height))
		return false;

	const char *wrong = tracker_deliver(&self->tracker, block, out);
	return end_try(self, asking,
		wrong == NULL || reject_history(self, asking, wrong));
}
