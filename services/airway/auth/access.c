/* airway/auth/access.c -- see access.h. */
#include "access.h"

#include <string.h>

#include "service/log.h"
#include "airway/api/bookings.h"
#include "airway/call.h"
#include "airway/api/change.h"
#include "airway/store/db.h"
#include "airway/ledger/identity.h"
#include "airway/ledger/ledger.h"

/* ---- users ---- */

static struct company *company_named(struct airway *airway, const char *id)
{
	for (size_t i = 0; id != NULL && i < airway->company_count; i++) {
		if (strcmp(airway->companies[i].id, id) == 0)
			return &airway->companies[i];
	}
	return NULL;
}

struct company *access_company(struct airway *airway, const char *operator_id)
{
	for (size_t i = 0; i < airway->user_count; i++) {
		if (strcmp(airway->users[i].id, operator_id) == 0)
			return airway->users[i].company;
	}
	return company_named(airway, operator_id);
}

const char *access_add_user(struct airway *airway, char *word)
{
	const char *id = strsep(&word, "=");
	struct company *company = company_named(airway, word);

	if (company == NULL || id[0] == '\0' || strlen(id) > OPERATOR_ID_MAX)
		return "use the form USER=ID, with an ID of --company";
	if (access_company(airway, id) != NULL)
		return "name each user once, and no ID of --company as a user";
	if (airway->user_count == USERS_MAX)
		return "one service has 4096 of them at most";

	airway->users[airway->user_count++] = (struct api_user){id, company};
	return NULL;
}

/* ---- rescind ---- */

const char *access_add_rescind(struct airway *airway, char *word)
{
	const struct company *company =
		company_named(airway, strsep(&word, "="));
	struct company *by = company_named(airway, word);

	if (company == NULL || by == NULL)
		return "use the form COMPANY=AIRWAY_OPERATOR, with two IDs of "
		       "--company";
	by->may_rescind = by->rescinds[company - airway->companies] = true;
	return NULL;
}

bool access_act_for(struct api_call *call, struct company *company)
{
	if (company == call->company)
		return true;
	if (company == NULL ||
		!call->company->rescinds[company - call->airway->companies])
		return false;

	if (!key_is_in_force(call->airway, &call->company->pair.key)) {
		log_warn("rescind", "refused %s: it is suspended",
			call->company->id);
		return false;
	}

	log_each(LOG_LEVEL_INFO, "rescind",
		"%s reads or cancels the reservation %s of %s",
		call->company->id, field_text(call->values, "id"), company->id);
	call->company = company;
	cJSON_ReplaceItemInObjectCaseSensitive(
		call->values, "company", cJSON_CreateString(company->id));
	return true;
}

/* Act for the company of the reservation in the call's path, if it has booked
 * that through this API and allows it. Otherwise the handler refuses as usual.
 * False: the call is refused or waits.
 */
static bool act_for_holder(struct api_call *call)
{
	if (!call->company->may_rescind)
		return true;
	if (!call_read_id(call) || !ledger_is_fresh(call))
		return false;

	cJSON *row = db_row("SELECT company FROM live(:id) WHERE id = :id AND "
			    "grouped NOT NULL"
			    " UNION ALL SELECT company FROM notes WHERE id = "
			    ":id AND grouped NOT NULL",
		call->values);
	if (row == NULL)
		call_fail(call);
	else
		access_act_for(call, company_named(call->airway,
					     field_text(row, "company")));

	cJSON_Delete(row);
	return call->status == 0;
}

void serve_booking_of_any(struct api_call *call)
{
	if (act_for_holder(call))
		serve_booking(call);
}

/* A group is always the caller's own: only one reservation is withdrawn. */
void serve_cancel_of_any(struct api_call *call)
{
	static const struct field fields[] = {
		{"dronePortReservationIdFlag", FIELD_FLAG}, {0}};

	if (call_read(call, fields) &&
		(!cJSON_IsTrue(field_of(
			 call->values, "dronePortReservationIdFlag")) ||
			act_for_holder(call)))
		serve_cancel(call);
}
