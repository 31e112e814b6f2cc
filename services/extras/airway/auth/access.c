/* airway/auth/access.c -- see access.h. */
#include "access.h"

#include <string.h>

#include "service/log.h"
#include "airway/request.h"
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
		return "use the form USER=ID, with an ID that --company "
		       "defines";
	if (access_company(airway, id) != NULL)
		return "specify each user only once, and do not use an ID that "
		       "--company defines as a user";
	if (airway->user_count == USERS_MAX)
		return "too many users; the limit is 4096 per service";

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
		return "use the form COMPANY=AIRWAY_OPERATOR, with two IDs "
		       "that --company defines";
	by->may_rescind = by->rescinds[company - airway->companies] = true;
	return NULL;
}

bool access_act_for(struct airway_request *request, struct company *company)
{
	if (company == request->company)
		return true;
	if (company == NULL ||
		!request->company
			 ->rescinds[company - request->airway->companies])
		return false;

	if (!key_is_in_force(request->airway, &request->company->pair.key)) {
		log_warn("rescind", "refused %s: the company is suspended",
			request->company->id);
		return false;
	}

	log_each(LOG_LEVEL_INFO, "rescind",
		"%s reads or cancels the reservation %s of %s",
		request->company->id, field_text(request->values, "id"),
		company->id);
	request->company = company;
	cJSON_ReplaceItemInObjectCaseSensitive(
		request->values, "company", cJSON_CreateString(company->id));
	return true;
}

bool access_act_for_holder(struct airway_request *request)
{
	if (!request->company->may_rescind)
		return true;
	if (!airway_read_id(request) || !ledger_is_fresh(request))
		return false;

	cJSON *row = db_row("SELECT company FROM live(:id) WHERE id = :id AND "
			    "grouped NOT NULL"
			    " UNION ALL SELECT company FROM notes WHERE id = "
			    ":id AND grouped NOT NULL",
		request->values);
	if (row == NULL)
		airway_fail(request);
	else
		access_act_for(request, company_named(request->airway,
						field_text(row, "company")));

	cJSON_Delete(row);
	return request->http.status == 0;
}
