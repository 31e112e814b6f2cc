/* airway/api/aircraft.c -- /aircraft/reserve: the reservations of an aircraft.
 *
 * The caller reserves an aircraft, and then its ports. The ledger reserves an
 * aircraft only together with a pad, and decides then. So it says here who may
 * fly an aircraft, and when it is busy. A reservation of the aircraft alone is
 * a claim in this service's database, which binds no other service.
 *
 * The caller cancels no port before it has read and cancelled the aircraft's
 * reservation. That must work without the database, too. So an id has the
 * window in it, and a checksum that shows the company.
 */
#include "aircraft.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "contract/policy/local_time.h"
#include "contract/refusal.h"
#include "airway/auth/access.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "fleet.h"
#include "airway/ledger/identity.h"
#include "airway/ledger/ledger.h"
#include "airway/store/list.h"
#include "airway/ledger/names.h"
#include "airway/ledger/tags.h"

enum { CLAIMS_MAX = 60000 }; /* limit for one company */

/* An id: start and end in seconds, a hash of what is reserved, the checksum. */
enum { ID_START = 0, ID_END = 4, ID_HASH = 8, ID_CHECKSUM = 12, ID_PART = 4 };

/* Formatted by hand: clang-format cannot break SQL. */
/* clang-format off */
#define FLIGHT(name) "json_extract(f.value, '$." name "')"

/* The claims of those who may fly the aircraft, and its flights on the ledger
 * that no claim of their company covers. Each overlaps the time asked for. A
 * company's claims do not overlap, so only one of them can cover a flight. */
#define BUSY \
	"SELECT * FROM (SELECT id, grouped, company, start, stop FROM claims" \
	" WHERE serial = :serial" \
	" AND company IN (SELECT value FROM json_each(:users))" \
	" UNION ALL SELECT " FLIGHT("id") ", " FLIGHT("grouped") ", " \
	FLIGHT("company") ", " FLIGHT("start") ", " FLIGHT("stop") \
	" FROM json_each(:flights) AS f" \
	" WHERE NOT coalesce((SELECT c.start <= " FLIGHT("start") \
	" FROM claims AS c WHERE c.serial = :serial" \
	" AND c.company = " FLIGHT("company") " AND c.stop >= " FLIGHT("stop") \
	" ORDER BY c.stop LIMIT 1), 0))" \
	" WHERE stop > coalesce(:timeFrom, :now)" \
	" AND (:timeTo IS NULL OR start < :timeTo)"

#define ROWS \
	"SELECT id AS aircraftReservationId," \
	" iif(company = :company, grouped, NULL) AS groupReservationId," \
	" :aircraftId AS aircraftId, :serial AS aircraftName," \
	" start AS reservationTimeFrom, stop AS reservationTimeTo," \
	" iif(company = :company, company, NULL) AS reserveProviderId," \
	" iif(company = :company, company, NULL) AS operatorId" \
	" FROM (" BUSY ")"

static const struct listing listing = {
	.rows = ROWS,
	.key = "aircraftReservationId",
	.columns = "*",
	.order = "reservationTimeFrom, aircraftReservationId",
};

/* The same request again is not in its own way, and nor are the ports that its
 * group has booked first. */
static const char find_conflict[] =
	"SELECT start AS fromTime, stop AS toTime FROM (" BUSY ")"
	" WHERE NOT (company IS :company AND grouped IS :groupReservationId"
	" AND (id = :id OR id NOT IN (SELECT id FROM claims))) LIMIT 1";
/* clang-format on */

/* ---- ids ---- */

static void put_hash(
	uint8_t out[ID_PART], struct view first, struct view second)
{
	const struct view parts[] = {first, second};
	struct hash hash = sha256_parts(parts, 2);

	memcpy(out, hash.bytes, ID_PART);
}

/* A flight's checksum is the inverse of a claim's. */
static void put_checksum(
	struct id *id, const struct company *company, bool is_flight)
{
	put_hash(id->bytes + ID_CHECKSUM, view_of(id, ID_CHECKSUM),
		view_text(company == NULL ? "" : company->id));
	for (size_t i = ID_CHECKSUM; is_flight && i < ID_SIZE; i++)
		id->bytes[i] ^= UINT8_MAX;
}

static bool has_checksum(
	const struct id *id, const struct company *company, bool is_flight)
{
	struct id right = *id;

	put_checksum(&right, company, is_flight);
	return id_equal(&right, id);
}

/* `group` is NULL for a flight on the ledger. */
static char *write_uuid(char out[UUID_SIZE], const struct company *company,
	const char *group, const char *serial, struct period window)
{
	struct id id;

	for (size_t i = 0; i < ID_PART; i++) {
		id.bytes[ID_START + i] =
			(uint8_t)(window.from / 1000 >> (24 - 8 * i));
		id.bytes[ID_END + i] =
			(uint8_t)(window.until / 1000 >> (24 - 8 * i));
	}
	put_hash(id.bytes + ID_HASH, view_text(group == NULL ? "" : group),
		view_text(serial));
	put_checksum(&id, company, group == NULL);
	return uuid_write(out, &id);
}

static double time_in(const struct id *id, size_t place)
{
	time_ms seconds = 0;

	for (size_t i = 0; i < ID_PART; i++)
		seconds = seconds << 8 | id->bytes[place + i];
	return (double)(1000 * seconds);
}

/* Read the id in the request's path, and act for the company whose it is.
 * False: the request is refused or waits. */
static bool read_id(struct airway_request *request, struct id *id)
{
	struct airway *airway = request->airway;

	if (!airway_read_id(request))
		return false;
	CHECK(uuid_read(id, request->id));

	for (struct company *at = airway->companies;
		at < airway->companies + airway->company_count; at++) {
		if (!has_checksum(id, at, false) && !has_checksum(id, at, true))
			continue;
		if (at != request->company && !ledger_is_fresh(request))
			return false;
		if (!access_act_for(request, at))
			airway_forbid(request);
		return request->http.status == 0;
	}

	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request, "there is no reservation %s; see GET "
			      "/aircraft/reserve/list"),
		request->id);
	return false;
}

/* ---- flights on the ledger ---- */

/* Add a reservation to the list: both halves of a flight as one element. */
static void add_flight(cJSON *list, const struct airway *airway,
	const struct record_reservation *first, const char *serial)
{
	const struct company *company =
		company_of(airway, &first->operator_key);
	struct period window = {(time_ms)first->start, (time_ms)first->end};
	struct record_reservation half;
	char text[UUID_SIZE];

	if (half_find(ledger_state(airway), first, &half)) {
		if (half.start < first->start)
			return;
		window.until = (time_ms)(half.end > first->end ? half.end
							       : first->end);
	}

	cJSON *row = cJSON_CreateObject();
	cJSON_AddItemToArray(list, row);
	cJSON_AddStringToObject(
		row, "id", write_uuid(text, company, NULL, serial, window));
	cJSON_AddStringToObject(row, "grouped", group_name(text, first));
	cJSON_AddStringToObject(
		row, "company", company == NULL ? NULL : company->id);
	cJSON_AddNumberToObject(row, "start", (double)window.from);
	cJSON_AddNumberToObject(row, "stop", (double)window.until);
}

/* Add the parameters of BUSY for the request's aircraftId to its values. Return
 * the serial number, or NULL if the request waits. */
static const char *read_ledger(struct airway_request *request)
{
	const struct airway *airway = request->airway;
	const struct state *state = ledger_state(airway);
	struct record_reservation record;
	char text[PERCH_NAME_MAX + 1];
	uint64_t cursor = 0;

	if (!ledger_is_fresh(request))
		return NULL;
	struct view serial = view_text(aircraft_serial(
		text, airway, field_text(request->values, "aircraftId")));

	cJSON *users = cJSON_CreateArray(), *flights = cJSON_CreateArray();
	for (size_t i = 0; i < airway->company_count; i++) {
		if (state_aircraft_is_usable(
			    state, serial, &airway->companies[i].pair.key))
			cJSON_AddItemToArray(users,
				cJSON_CreateString(airway->companies[i].id));
	}
	while (state_aircraft_booking_next(state, serial, &cursor, &record))
		add_flight(flights, airway, &record, text);

	db_add_list(request->values, "users", users);
	db_add_list(request->values, "flights", flights);
	return cJSON_AddStringToObject(request->values, "serial", text)
		->valuestring;
}

bool aircraft_is_claimed(const cJSON *element)
{
	cJSON *row = db_row(
		"SELECT 1 FROM claims WHERE grouped = :groupReservationId"
		" AND company = :company AND aircraft = :aircraftId"
		" AND start = :reservationTimeFrom AND stop = "
		":reservationTimeTo",
		element);
	bool found = row != NULL && row->child != NULL;

	cJSON_Delete(row);
	return found;
}

/* ---- the requests ---- */

static void serve_aircraft_bookings(struct airway_request *request)
{
	static const struct field filters[] = {
		{"aircraftId", FIELD_UUID, .is_required = true},
		{"timeFrom", FIELD_TIME},
		{"timeTo", FIELD_TIME},
		{0},
	};

	const char *serial =
		airway_read(request, filters) ? read_ledger(request) : NULL;
	if (serial == NULL)
		return;

	struct period time = {field_integer(request->values, "timeFrom", 0),
		field_integer(request->values, "timeTo", 0)};
	if (time.from > 0)
		fleet_note_question(request, serial, time);

	list_serve(request, &listing);
}

/* Store the claim that the request's values describe, or refuse the request. */
static void store_claim(struct airway_request *request)
{
	cJSON *other = db_row(find_conflict, request->values), *stored = NULL;

	if (other != NULL && other->child == NULL &&
		db_run("DELETE FROM claims WHERE company = :company AND stop < "
		       ":now - 86400000",
			request->values))
		stored = db_row("REPLACE INTO claims SELECT :id, :company,"
				" :groupReservationId, :aircraftId, :serial, "
				":timeFrom, :timeTo"
				" WHERE coalesce((SELECT count FROM claimed"
				" WHERE company = :company), 0) < :most"
				" RETURNING 1",
			request->values);

	if (other != NULL && other->child != NULL)
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request, "the aircraft is reserved from %s to %s; "
				      "choose another time"),
			field_text(other, "fromTime"),
			field_text(other, "toTime"));
	else if (stored == NULL)
		airway_fail(request);
	else if (stored->child == NULL)
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request,
				"this company has reached its limit of %d "
				"reservations of aircraft; cancel one"),
			CLAIMS_MAX);

	cJSON_Delete(stored);
	cJSON_Delete(other);
}

/* Refuse the request for a reason for which the ledger would refuse its ports.
 */
static bool check_claim(struct airway_request *request, const char *serial,
	struct period window)
{
	time_ms now = field_integer(request->values, "now", 0);

	if (!airway_check_window(request, window.from, window.until))
		return false;

	if (!key_is_in_force(request->airway, &request->company->pair.key))
		request->refusal.code = REFUSAL_SUSPENDED;
	else if (!state_aircraft_is_usable(ledger_state(request->airway),
			 view_text(serial), &request->company->pair.key))
		request->refusal.code = REFUSAL_AIRCRAFT_TAKEN;
	else if (window.until <= now)
		request->refusal.code = REFUSAL_PAST;
	else if (window.until > now + HORIZON_MS)
		request->refusal.code = REFUSAL_HORIZON;
	else
		return true;

	airway_explain(request, field_text(request->values, "aircraftId"));
	return false;
}

static void serve_aircraft_reserve(struct airway_request *request)
{
	static const struct field fields[] = {
		{"groupReservationId", FIELD_UUID, .is_required = true},
		{"aircraftId", FIELD_UUID, .is_required = true},
		{"reservationTimeFrom", FIELD_TIME, .is_required = true},
		{"reservationTimeTo", FIELD_TIME, .is_required = true},
		{0},
	};
	cJSON *values = request->values;
	const char *serial =
		airway_read(request, fields) ? read_ledger(request) : NULL;
	struct period window = {field_integer(values, "reservationTimeFrom", 0),
		field_integer(values, "reservationTimeTo", 0)};
	char id[UUID_SIZE];

	if (serial == NULL || !check_claim(request, serial, window))
		return;

	write_uuid(id, request->company,
		field_text(values, "groupReservationId"), serial, window);
	cJSON_AddStringToObject(values, "id", id);
	cJSON_AddNumberToObject(values, "timeFrom", (double)window.from);
	cJSON_AddNumberToObject(values, "timeTo", (double)window.until);
	cJSON_AddNumberToObject(values, "most", CLAIMS_MAX);
	store_claim(request);
	if (request->http.status != 0)
		return;

	cJSON *answer = cJSON_CreateObject();
	cJSON_AddStringToObject(answer, "aircraftReservationId", id);
	airway_answer(request, answer);
}

static void serve_aircraft_booking(struct airway_request *request)
{
	struct id id;

	if (!read_id(request, &id))
		return;
	cJSON_AddNumberToObject(
		request->values, "start", time_in(&id, ID_START));
	cJSON_AddNumberToObject(request->values, "stop", time_in(&id, ID_END));

	cJSON *row =
		db_row("SELECT :id AS aircraftReservationId, grouped AS "
		       "groupReservationId,"
		       " aircraft AS aircraftId, serial AS aircraftName,"
		       " coalesce(start, :start) AS reservationTimeFrom,"
		       " coalesce(stop, :stop) AS reservationTimeTo,"
		       " :company AS reserveProviderId, :company AS operatorId"
		       " FROM (SELECT 1) LEFT JOIN claims ON id = :id",
			request->values);
	if (row == NULL)
		airway_fail(request);
	else
		airway_answer(request, row);
}

static void serve_aircraft_cancel(struct airway_request *request)
{
	static const struct field fields[] = {
		{"aircraftReservationIdFlag", FIELD_FLAG}, {0}};
	struct id id;

	if (!airway_read(request, fields))
		return;
	bool is_single = cJSON_IsTrue(
		field_of(request->values, "aircraftReservationIdFlag"));
	if (is_single ? !read_id(request, &id) : !airway_read_id(request))
		return;

	if (is_single && has_checksum(&id, request->company, true))
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request, "this reservation is a flight on the "
				      "ledger; cancel the flight's port "
				      "reservations instead"));
	else if (db_run(is_single ? "DELETE FROM claims WHERE id = :id"
				  : "DELETE FROM claims WHERE company = "
				    ":company AND grouped = :id",
			 request->values))
		airway_answer(request, NULL);
	else
		airway_fail(request);
}

const struct airway_route airway_routes_aircraft[] = {
	{{"POST", PATH_AIRCRAFT "/reserve"}, serve_aircraft_reserve},
	{{"DELETE", PATH_AIRCRAFT "/reserve/"}, serve_aircraft_cancel},
	{{"GET", PATH_AIRCRAFT "/reserve/list"}, serve_aircraft_bookings},
	{{"GET", PATH_AIRCRAFT "/reserve/detail/"}, serve_aircraft_booking},
	{{0}},
};
