/* airway/ledger/groups.c -- find the live reservations of a group.
 *
 * The index is a table in memory, for this service's companies only. It follows
 * the blocks, and is built anew from the state if it has missed one.
 */
#include "groups.h"

#include <stdio.h>

#include "airway/request.h"
#include "airway/store/db.h"
#include "ledger.h"
#include "names.h"
#include "tags.h"

static uint64_t indexed_height; /* UINT64_MAX: the index is incomplete */

static bool index_under(const char *key, const struct company *company,
	const struct record_reservation *record, bool is_live)
{
	char text[UUID_SIZE];
	cJSON *values = cJSON_CreateObject();
	cJSON_AddStringToObject(values, "grouped", key);
	cJSON_AddStringToObject(values, "company", company->id);
	cJSON_AddStringToObject(values, "id", uuid_write(text, &record->id));

	bool has_run =
		db_run(is_live ? "INSERT OR IGNORE INTO members"
				 " VALUES (:grouped, :company, :id)"
			       : "DELETE FROM members WHERE grouped = :grouped"
				 " AND company = :company AND id = :id",
			values);
	cJSON_Delete(values);
	return has_run;
}

static bool index_one(const struct airway *airway,
	const struct record_reservation *record, bool is_live)
{
	const struct company *company =
		company_of(airway, &record->operator_key);
	char key[sizeof(COMPANY_KEY) + OPERATOR_ID_MAX];

	if (company == NULL)
		return true;
	if (group_name(key, record) != NULL &&
		!index_under(key, company, record, is_live))
		return false;
	snprintf(key, sizeof(key), COMPANY_KEY "%s", company->id);
	return index_under(key, company, record, is_live);
}

/* Update the table `hidden` for a reservation, which may have ended. It has the
 * live halves that no list shows, of all operators. */
static bool index_hidden(
	const struct state *state, const struct record_reservation *record)
{
	struct record_reservation live;
	char text[UUID_SIZE];

	if (!is_added(record))
		return true;

	bool belongs = state_reservation(state, &record->id, &live) &&
		       live.state != RESERVATION_WAITLISTED &&
		       is_hidden(state, &live);
	cJSON *values = cJSON_CreateObject();
	cJSON_AddStringToObject(values, "id", uuid_write(text, &record->id));
	bool has_run =
		db_run(belongs ? "INSERT OR IGNORE INTO hidden VALUES (:id)"
			       : "DELETE FROM hidden WHERE id = :id",
			values);
	cJSON_Delete(values);
	return has_run;
}

static bool index_all(const struct airway *airway)
{
	const struct state *state = ledger_state(airway);
	struct record_reservation record;
	bool is_whole = db_run("DELETE FROM members", NULL) &&
			db_run("DELETE FROM hidden", NULL);

	for (uint32_t cursor = 0;
		is_whole && state_reservation_next(state, &cursor, &record);) {
		if (record.state != RESERVATION_WAITLISTED)
			is_whole = index_one(airway, &record, true) &&
				   index_hidden(state, &record);
	}

	indexed_height = is_whole ? state_height(state) : UINT64_MAX;
	return is_whole;
}

void groups_forget(void)
{
	indexed_height = UINT64_MAX;
}

void groups_follow(const struct airway *airway)
{
	const struct transitions *transitions = &airway->replay.transitions;
	const struct state *state = ledger_state(airway);
	uint64_t height = state_height(state);
	struct record_reservation half;
	bool is_whole = indexed_height == height - 1 &&
			transitions->lost <= transitions->more_max;

	for (size_t i = 0; is_whole && i < transitions_stored(transitions);
		i++) {
		const struct transition *transition =
			transitions_at(transitions, i);
		bool is_live = transition->to < RESERVATION_RELEASED;
		if (transition->from == RESERVATION_NONE || !is_live)
			is_whole =
				index_one(airway, &transition->record, is_live);

		is_whole &= index_hidden(state, &transition->record);
		if (half_find(state, &transition->record, &half))
			is_whole &= index_hidden(state, &half);
	}

	indexed_height = is_whole ? height : UINT64_MAX;
}

bool groups_index(struct airway_request *request)
{
	if (indexed_height == state_height(ledger_state(request->airway)) ||
		index_all(request->airway))
		return true;
	airway_fail(request);
	return false;
}

cJSON *group_members(struct airway_request *request, const char *group)
{
	if (!groups_index(request))
		return NULL;

	cJSON *values = cJSON_CreateObject();
	cJSON_AddStringToObject(values, "grouped", group);
	cJSON_AddStringToObject(values, "company", request->company->id);
	cJSON_AddNumberToObject(values, "most", 2 * GROUP_MEMBERS_MAX);
	cJSON *rows = db_rows("SELECT id FROM members WHERE grouped = :grouped"
			      " AND company = :company LIMIT :most",
		values);
	cJSON_Delete(values);

	if (rows == NULL)
		airway_fail(request);
	return rows;
}

bool member_read(const struct airway_request *request, const cJSON *member,
	struct record_reservation *out)
{
	struct id id;
	return uuid_read(&id, field_text(member, "id")) &&
	       state_reservation(ledger_state(request->airway), &id, out) &&
	       company_of(request->airway, &out->operator_key) ==
		       request->company;
}
