/* airway/fleet.c -- GET /aircraft/info/list and /aircraft/info/detail: the
 * registered aircraft that a company owns or has hired. */
#include "db.h"

#include "client/convert.h"
#include "contract/policy.h"

enum { OWNED = 1, HIRED }; /* ownerType */

/* Formatted by hand: clang-format cannot break SQL. */
/* clang-format off */
#define MEMBER(name) "json_extract(value, '$." name "') AS " name

#define ROWS \
	"SELECT " MEMBER("aircraftId") "," MEMBER("aircraftName") "," \
	MEMBER("maxTakeoffWeight") "," MEMBER("ownerType") "," \
	MEMBER("ownerId") "," MEMBER("operatorId") ", 1 AS publicFlag" \
	" FROM json_each(:fleet)"
/* clang-format on */

static const struct listing listing = {
	.rows = ROWS, .columns = "*", .order = "aircraftName"};

static const struct field filters[] = {
	{"isRequiredPriceInfo", FIELD_FLAG}, {0}};

/* Add an aircraft to the list, if it has an aircraftId. */
static void add_aircraft(cJSON *list, const struct api_call *call,
	const struct company *owner, struct view serial)
{
	struct record_description kind;
	char text[UUID_SIZE];

	if (aircraft_uuid(text, call->airway, serial) == NULL)
		return;
	cJSON *row = cJSON_CreateObject();
	cJSON_AddItemToArray(list, row);

	cJSON_AddStringToObject(row, "aircraftId", text);
	convert_text(text, sizeof(text), serial);
	cJSON_AddStringToObject(row, "aircraftName", text);
	if (state_aircraft_description(
		    ledger_state(call->airway), serial, &kind))
		cJSON_AddNumberToObject(
			row, "maxTakeoffWeight", (double)kind.mass / 1000);

	cJSON_AddNumberToObject(
		row, "ownerType", owner == call->company ? OWNED : HIRED);
	cJSON_AddStringToObject(row, "ownerId", company_uuid(text, owner->id));
	cJSON_AddStringToObject(row, "operatorId", text);
}

/* Check the call, and put the company's aircraft into its values. False: the
 * call is refused or waits. */
static bool read_fleet(struct api_call *call)
{
	static struct record_registered record;
	const struct airway *airway = call->airway;

	if (!call_read(call, filters) || !ledger_is_fresh(call))
		return false;

	cJSON *list = cJSON_CreateArray();
	for (const struct company *owner = airway->companies;
		owner < airway->companies + airway->company_count; owner++) {
		state_registered(
			ledger_state(airway), &owner->pair.key, &record);
		for (size_t i = 0;
			owner == call->company && i < record.aircraft_count;
			i++)
			add_aircraft(list, call, owner, record.aircraft[i]);
		for (size_t i = 0; i < record.loans_count; i++) {
			if (key_equal(&record.loans[i].hirer,
				    &call->company->pair.key))
				add_aircraft(list, call, owner,
					record.loans[i].aircraft);
		}
	}
	db_add_list(call->values, "fleet", list);
	return true;
}

/* The ledger has neither prices nor payloads of an aircraft. */
static cJSON *add_empty_lists(cJSON *aircraft)
{
	cJSON_AddArrayToObject(aircraft, "priceInfos");
	cJSON_AddArrayToObject(aircraft, "payloadInfos");
	return aircraft;
}

void serve_fleet(struct api_call *call)
{
	cJSON *answer = read_fleet(call) ? list_read(call, &listing) : NULL,
	      *row;

	if (answer == NULL)
		return;
	cJSON_ArrayForEach (row, member_of(answer, "data"))
		add_empty_lists(row);
	call_answer(call, answer);
}

void serve_aircraft(struct api_call *call)
{
	if (!call_read_id(call) || !read_fleet(call))
		return;

	cJSON *row = db_row("SELECT * FROM (" ROWS ") WHERE aircraftId = :id",
		call->values);
	if (row != NULL && row->child != NULL) {
		call_answer(call, add_empty_lists(row));
		return;
	}

	if (row == NULL)
		call_fail(call);
	else
		call_refuse(call, MHD_HTTP_BAD_REQUEST,
			TEXT(call,
				"this company has no aircraft %s; see GET "
				"/aircraft/info/list",
				"機体 %s はありません。GET /aircraft/info/list "
				"で確かめてください"),
			call->id);
	cJSON_Delete(row);
}
