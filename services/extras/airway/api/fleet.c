/* airway/api/fleet.c -- GET /aircraft/info/list and /aircraft/info/detail: the
 * registered aircraft that a company owns or has hired. */
#include "fleet.h"

#include "base/check.h"
#include "client/block_reader.h"
#include "client/convert.h"
#include "contract/policy/policy.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "airway/ledger/ledger.h"
#include "airway/store/list.h"
#include "airway/ledger/names.h"

enum { OWNED = 1, HIRED }; /* ownerType */

/* Formatted by hand: clang-format cannot break SQL. */
/* clang-format off */
#define FIELD(name) "json_extract(value, '$." name "') AS " name

#define ROWS \
	"SELECT " FIELD("aircraftId") "," FIELD("aircraftName") "," \
	FIELD("maxTakeoffWeight") "," FIELD("ownerType") "," \
	FIELD("ownerId") "," FIELD("operatorId") ", 1 AS publicFlag" \
	" FROM json_each(:fleet)"
/* clang-format on */

static const struct field filters[] = {
	{"isRequiredPriceInfo", FIELD_FLAG}, {0}};

/* The last questions of each company; a new one replaces the oldest. */
static struct fleet_questions {
	size_t count;
	struct fleet_question {
		char serial[PERCH_NAME_MAX + 1];
		struct period time;
	} last[COMPANY_CONNECTIONS_MAX];
} questions[COMPANIES_MAX];

static struct fleet_questions *questions_of(
	const struct airway_request *request)
{
	return &questions[request->company - request->airway->companies];
}

void fleet_note_question(const struct airway_request *request,
	const char *serial, struct period time)
{
	struct fleet_questions *own = questions_of(request);
	struct fleet_question *next =
		&own->last[own->count++ % COMPANY_CONNECTIONS_MAX];

	convert_text(next->serial, sizeof(next->serial), view_text(serial));
	next->time = time;
}

bool fleet_was_asked(const struct airway_request *request, struct view serial,
	struct period window, bool is_exact)
{
	for (size_t i = 0; i < COMPANY_CONNECTIONS_MAX; i++) {
		const struct fleet_question *at =
			&questions_of(request)->last[i];
		time_ms before = window.from - at->time.from;
		time_ms after = at->time.until - window.until;

		if (before >= 0 && after >= 0 &&
			(!is_exact || before + after == 0) &&
			(serial.size == 0 ||
				view_equal(serial, view_text(at->serial))))
			return true;
	}
	return false;
}

/* ---- loans ---- */

/* The table `loans` has the aircraft that the companies have hired at this
 * height. It follows the blocks, or else is built anew from the state. */
static uint64_t loans_height = UINT64_MAX;
static bool is_enrolled[COMPANIES_MAX];

/* Note which companies have their keys on the ledger, and return true if that
 * has changed. A key that replaces another one takes over its loans. */
static bool note_enrolled(const struct airway *airway)
{
	struct record_party party;
	bool has_changed = false;

	for (size_t i = 0; i < airway->company_count; i++) {
		bool was_enrolled = is_enrolled[i];

		is_enrolled[i] = state_party(ledger_state(airway),
			&airway->companies[i].pair.key, &party);
		has_changed |= is_enrolled[i] != was_enrolled;
	}
	return has_changed;
}

/* Return the company that has hired an aircraft, or NULL. */
static const struct company *find_hirer(const struct airway *airway,
	struct view serial, struct record_party *owner)
{
	const struct state *state = ledger_state(airway);
	bool is_registered;

	if (!state_aircraft_party(state, serial, owner, &is_registered) ||
		!is_registered)
		return NULL;

	const struct company *lender = company_of(airway, &owner->key);
	for (size_t i = 0; i < airway->company_count; i++) {
		const struct key *key = &airway->companies[i].pair.key;

		if (&airway->companies[i] != lender &&
			state_aircraft_is_usable(state, serial, key))
			return &airway->companies[i];
	}
	return NULL;
}

static bool index_loan(const struct airway *airway, struct view serial)
{
	struct record_party owner;
	const struct company *hirer = find_hirer(airway, serial, &owner);
	char text[PERCH_NAME_MAX + 1];
	cJSON *values = cJSON_CreateObject();

	convert_text(text, sizeof(text), serial);
	cJSON_AddStringToObject(values, "serial", text);
	cJSON_AddStringToObject(
		values, "company", hirer == NULL ? NULL : hirer->id);
	bool has_run = db_run(
		hirer == NULL ? "DELETE FROM loans WHERE serial = :serial"
			      : "REPLACE INTO loans VALUES (:serial, :company)",
		values);
	cJSON_Delete(values);
	return has_run;
}

static void index_loans(const struct airway *airway)
{
	static struct record_registered record;
	const struct state *state = ledger_state(airway);
	bool is_whole = db_run("DELETE FROM loans", NULL);

	for (uint32_t i = 0; i < state_party_count(state); i++) {
		struct key owner = state_party_key(state, i);

		state_registered(state, &owner, &record);
		for (size_t k = 0; k < record.loans_count; k++) {
			if (company_of(airway, &record.loans[k].hirer) != NULL)
				is_whole &= index_loan(
					airway, record.loans[k].aircraft);
		}
	}
	(void)note_enrolled(airway);
	loans_height = is_whole ? state_height(state) : UINT64_MAX;
}

void fleet_follow(const struct airway *airway, const struct perch_block *block)
{
	static struct block_reader reader; /* too large for the stack */
	bool is_whole =
		loans_height == block->height - 1 && !note_enrolled(airway);
	struct perch_outcome outcome;
	struct perch_op op;

	block_reader_start(&reader, block);
	while (is_whole && block_reader_next(&reader, &op, &outcome)) {
		if (op.kind == PERCH_OP_LEND_AIRCRAFT ||
			op.kind == PERCH_OP_REGISTER_AIRCRAFT)
			is_whole = index_loan(airway, view_text(op.aircraft));
	}
	loans_height = is_whole ? block->height : UINT64_MAX;
}

void fleet_visit(
	const struct airway_request *request, fleet_fn *visit, void *context)
{
	static struct record_registered record;
	const struct state *state = ledger_state(request->airway);
	const struct key *own = &request->company->pair.key;
	struct record_party owner;
	const cJSON *loan;

	state_registered(state, own, &record);
	for (size_t i = 0; i < record.aircraft_count; i++)
		visit(context, own, record.aircraft[i]);

	if (loans_height != state_height(state))
		index_loans(request->airway);
	cJSON *loans =
		db_rows("SELECT serial FROM loans WHERE company = :company",
			request->values);
	cJSON_ArrayForEach (loan, loans) {
		struct view serial = view_text(field_text(loan, "serial"));

		if (find_hirer(request->airway, serial, &owner) ==
			request->company)
			visit(context, &owner.key, serial);
	}
	cJSON_Delete(loans);
}

/* ---- the requests ---- */

/* An operator that is no company of this service gets an id from its name. */
static char *write_owner(
	char out[UUID_SIZE], const struct airway *airway, const struct key *key)
{
	const struct company *company = company_of(airway, key);
	char name[PERCH_NAME_MAX + 1];
	struct record_party party;

	if (company != NULL)
		return company_uuid(out, company->id);
	CHECK(state_party(ledger_state(airway), key, &party));
	convert_text(name, sizeof(name), party.name);
	return uuid_derive(out, "operator", name);
}

struct fleet_list {
	const struct airway_request *request;
	cJSON *rows;
};

/* Add an aircraft to the list, if it has an aircraftId. */
static void add_aircraft(
	void *context, const struct key *owner, struct view serial)
{
	const struct fleet_list *list = context;
	const struct airway_request *request = list->request;
	struct record_description kind;
	char text[UUID_SIZE];

	if (aircraft_uuid(text, request->airway, serial) == NULL)
		return;
	cJSON *row = cJSON_CreateObject();
	cJSON_AddItemToArray(list->rows, row);

	cJSON_AddStringToObject(row, "aircraftId", text);
	convert_text(text, sizeof(text), serial);
	cJSON_AddStringToObject(row, "aircraftName", text);
	if (state_aircraft_description(
		    ledger_state(request->airway), serial, &kind))
		cJSON_AddNumberToObject(
			row, "maxTakeoffWeight", (double)kind.mass / 1000);

	cJSON_AddNumberToObject(row, "ownerType",
		company_of(request->airway, owner) == request->company ? OWNED
								       : HIRED);
	cJSON_AddStringToObject(
		row, "ownerId", write_owner(text, request->airway, owner));
	cJSON_AddStringToObject(row, "operatorId", text);
}

/* Check the request, and put the company's aircraft into its values. False: the
 * request is refused or waits. */
static bool read_fleet(struct airway_request *request)
{
	if (!airway_read(request, filters) || !ledger_is_fresh(request))
		return false;

	struct fleet_list list = {request, cJSON_CreateArray()};
	fleet_visit(request, add_aircraft, &list);
	db_add_list(request->values, "fleet", list.rows);
	return true;
}

/* The ledger has neither prices nor payloads of an aircraft. */
static cJSON *add_empty_lists(
	const struct airway_request *request, cJSON *aircraft)
{
	(void)request;
	cJSON_AddArrayToObject(aircraft, "priceInfos");
	cJSON_AddArrayToObject(aircraft, "payloadInfos");
	return aircraft;
}

static void serve_fleet(struct airway_request *request)
{
	static const struct listing listing = {
		.rows = ROWS,
		.key = "aircraftName",
		.columns = "*",
		.order = "aircraftName",
		.complete = add_empty_lists,
	};

	if (read_fleet(request))
		list_serve(request, &listing);
}

static void serve_aircraft(struct airway_request *request)
{
	if (!airway_read_id(request) || !read_fleet(request))
		return;

	cJSON *row = db_row("SELECT * FROM (" ROWS ") WHERE aircraftId = :id",
		request->values);
	if (row != NULL && row->child != NULL) {
		airway_answer(request, add_empty_lists(request, row));
		return;
	}

	if (row == NULL)
		airway_fail(request);
	else
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request,
				"this company has no aircraft %s; see GET "
				"/aircraft/info/list"),
			request->id);
	cJSON_Delete(row);
}

const struct airway_route airway_routes_fleet[] = {
	{{"GET", PATH_AIRCRAFT "/info/list"}, serve_fleet},
	{{"GET", PATH_AIRCRAFT "/info/detail/"}, serve_aircraft},
	{{0}},
};
