/* wallet/ledger/unfinished.c -- the file with the flights that a command has
 * still to change. See selection.h. */
#include "selection.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"

bool unfinished_has(const struct plan *plan, size_t tx, size_t flight)
{
	if (tx == plan->tx_count)
		return false;
	for (size_t i = plan->txs[tx].first; i < plan->step_count; i++) {
		if (plan->steps[i].flight == flight)
			return true;
	}
	return false;
}

/* A delay lists each half that moves, and a swap each flight's new aircraft. */
static void write_flight(FILE *file, const struct plan_flight *flight,
	const struct plan_request *request)
{
	bool is_delay = request->by_ms != 0;
	char hex[33];

	for (size_t i = 0; i < 2; i++) {
		const struct plan_window *old = &flight->before[i];

		if (old->port[0] == '\0' ||
			(is_delay && old->start == flight->after[i].start))
			continue;
		fprintf(file, "%s %lld %s\n",
			perch_hex(hex, &old->id, sizeof(old->id)),
			is_delay ? (long long)old->start : 0,
			request->swaps ? flight->wish.aircraft : "");
		if (!is_delay)
			return;
	}
}

int unfinished_save(const struct unfinished *self,
	const struct planning *planning, size_t tx)
{
	const struct plan_request *request = &planning->request;
	const struct plan *plan = &planning->plan;
	char path[sizeof(self->path) + sizeof(".XXXXXX")];

	/* A second `repeat` or `rebook` skips the copies that exist. */
	if (request->action == PLAN_REPEAT || request->action == PLAN_REBOOK)
		return 0;

	snprintf(path, sizeof(path), "%s.XXXXXX", self->path);
	int fd = mkstemp(path);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "w");
	if (file == NULL)
		return errno;

	fputs(self->heading, file);
	for (size_t i = 0; i < plan->flight_count; i++) {
		if (unfinished_has(plan, tx, i))
			write_flight(file, &plan->flights[i], request);
	}

	bool is_saved = fflush(file) == 0 && !ferror(file) && fsync(fd) == 0 &&
			rename(path, self->path) == 0;
	int error = is_saved ? 0 : errno;
	fclose(file);
	if (!is_saved)
		unlink(path);
	return error;
}

static bool is_done(
	const struct planning *planning, const struct plan_selected *line)
{
	const struct plan_request *request = &planning->request;
	const struct perch_reservation *now =
		plan_find_own(planning->fetch.facts, &line->id);

	return now != NULL &&
	       (now->state >= PERCH_RELEASED ||
		       (line->start != 0 && now->start != line->start) ||
		       (request->action == PLAN_REASSIGN &&
			       strcmp(now->aircraft,
				       request->swaps
					       ? line->aircraft
					       : request->aircraft) == 0));
}

/* The last transaction may have been granted without an answer. */
static void drop_done(struct unfinished *self, struct planning *planning)
{
	size_t count = planning->request.selected_count, kept = 0;
	struct plan_need *needs = calloc(count + 1, sizeof(*needs));

	CHECK(needs != NULL);
	for (size_t i = 0; i < count; i++)
		needs[i] = (struct plan_need){
			PLAN_NEED_RESERVATION, .id = self->left[i].id};
	fetch_needs(&planning->fetch, needs, count);
	free(needs);

	for (size_t i = 0; i < count; i++) {
		if (!is_done(planning, &self->left[i]))
			self->left[kept++] = self->left[i];
	}
	planning->request.selected_count = kept;
}

/* False: the file is damaged, or has another heading. */
static bool read_lines(
	struct unfinished *self, struct planning *planning, FILE *file)
{
	size_t *count = &planning->request.selected_count;
	char line[sizeof(self->heading)];

	if (fgets(line, sizeof(line), file) == NULL ||
		strcmp(line, self->heading) != 0)
		return false;

	for (*count = 0; fgets(line, sizeof(line), file) != NULL;) {
		struct plan_selected *next = &self->left[*count];
		char *start = strchr(line, ' ');

		if (start == NULL || *count == 2 * PLAN_FLIGHTS_MAX)
			return false;
		*start = '\0';
		if (perch_unhex(&next->id, sizeof(next->id), line) != PERCH_OK)
			return false;
		next->start = strtoll(start + 1, &start, 10);
		if (sscanf(start, "%32s", next->aircraft) != 1)
			next->aircraft[0] = '\0';
		++*count;
	}
	return !ferror(file);
}

void unfinished_load(struct unfinished *self, struct planning *planning)
{
	const struct wallet *wallet = planning_wallet(planning);
	struct plan_request *request = &planning->request;
	char hex[33];

	snprintf(self->path, sizeof(self->path), "%s.%s.%s",
		wallet_text(wallet, "key"),
		perch_hex(hex, &request->selected->id, sizeof(struct perch_id)),
		wallet->command->name);
	snprintf(self->heading, sizeof(self->heading),
		"scope=%d later_days=%d by_ms=%lld aircraft=%s%s\n",
		(int)request->scope, request->is_series,
		(long long)request->by_ms, request->aircraft,
		request->swaps ? " swap" : "");

	FILE *file = fopen(self->path, "re");
	if (file == NULL && errno != ENOENT)
		wallet_refuse(wallet, self->path, strerror(errno));
	if (file == NULL)
		return;
	self->was_found = read_lines(self, planning, file);
	fclose(file);
	if (!self->was_found)
		wallet_refuse(wallet, self->path,
			"an earlier command with other options is unfinished; "
			"run that command again, or remove this file to leave "
			"the flights as they are");

	drop_done(self, planning);
	request->selected = self->left;
	request->scope = PLAN_FLIGHT;
	request->is_series = false;
	fprintf(stderr, "%s: %s: %s\n", wallet->program, self->path,
		wallet_localize(wallet, "the same command was interrupted, so "
					"this run only finishes it"));
}
