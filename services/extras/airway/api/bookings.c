/* airway/api/bookings.c -- read reservations: GET /reserve/list,
 * /reserve/detail and /reserve/publicDataExtract.
 *
 * A company sees when a pad is taken. But it sees the ids and the operator of
 * its own reservations only. The filters get no more than the answer shows.
 */
#include "bookings.h"

#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "airway/ledger/groups.h"
#include "airway/ledger/ledger.h"
#include "airway/store/list.h"
#include "airway/ledger/names.h"
#include "airway/store/tables.h"
#include "airway/ledger/tags.h"

/* Formatted by hand: clang-format cannot break SQL. */
/* clang-format off */

/* Some live reservations (db.h), and the notes of some ended ones. One half
 * of a round trip stands for both halves. */
#define SOURCE(live_from, live, ended_from, ended) \
	"SELECT l.id, l.pad, l.start, l.stop, l.state, l.usage," \
	" coalesce(l.aircraft, iif(l.serial NOT IN ('', n.serial), NULL," \
	" n.aircraft)) AS aircraft," \
	" l.serial, l.company, l.grouped, n.route, n.created, n.changed" \
	" FROM " live_from " AS l LEFT JOIN notes AS n ON n.id = l.id" \
	" WHERE " live " AND is_hidden IS NOT 1" \
	" UNION ALL SELECT id, n.pad, start, stop, state, usage, aircraft," \
	" serial, company, grouped, route, created, changed FROM " ended_from \
	" AS n " ended " AND NOT EXISTS (SELECT 1 FROM live(n.id))"

/* Without :company, the request is for open data, which has all companies. */
#define OWN(column) \
	"CASE WHEN company = coalesce(:company, company) THEN " column " END"

#define ITS_PAD "pads(coalesce(b.pad, ''))"

#define ROWS(source) \
	"SELECT id AS dronePortReservationId, b.pad AS dronePortId," \
	OWN("grouped") " AS groupReservationId," \
	OWN("aircraft") " AS aircraftId," \
	OWN("route") " AS routeReservationId," \
	OWN("company") " AS operatorId," \
	OWN("company") " AS reserveProviderId," \
	OWN("created") " AS createTime," \
	OWN("changed") " AS updateTime," \
	OWN("nullif(nullif(serial, ''), upper(replace(aircraft, '-', '')))") \
	" AS aircraftName, usage AS usageType, start AS reservationTime," \
	" start AS reservationTimeFrom, stop AS reservationTimeTo," \
	" coalesce(dronePortName, b.pad) AS dronePortName," \
	" visDronePortCompanyId," \
	" coalesce(state BETWEEN 1 AND 6, 0) AS reservationActiveFlag," \
	" (SELECT closed_from FROM " ITS_PAD " WHERE closed_until > :now)" \
	" AS inactiveTimeFrom," \
	" (SELECT nullif(closed_until, 4102444800000) FROM " ITS_PAD \
	" WHERE closed_until > :now) AS inactiveTimeTo" \
	" FROM (" source ") AS b LEFT JOIN ports ON dronePortId = b.pad"

#define COLUMNS \
	"dronePortReservationId, groupReservationId, dronePortId, aircraftId," \
	" routeReservationId, usageType, reservationTimeFrom," \
	" reservationTimeTo, dronePortName, aircraftName," \
	" visDronePortCompanyId, reservationActiveFlag, reserveProviderId," \
	" operatorId"

#define EQUALS(name) " AND (:" name " IS NULL OR " name " = :" name ")"

/* The airways' caller takes each element for a conflict. So a list has no
 * cancelled reservation (state 9), and only that of a group has those that ended
 * before their time. Without a start or pages, it goes back one day only, or it
 * would grow too long. As published, an element lies wholly between
 * timeFrom and timeTo. */
#define ENDED \
	" AND state != 9 AND stop <= min(:now, coalesce(:timeTo, :now))" \
	" AND stop > coalesce(:timeFrom, iif(:perPage, 0, :now - 86400000))"

#define LISTING(source, ...) { \
	.rows = ROWS(source), \
	.filter = "reservationTimeFrom >= coalesce(:timeFrom, 0)" \
		" AND (:timeTo IS NULL OR reservationTimeTo <= :timeTo)" \
		" AND (:dronePortName IS NULL" \
		" OR instr(dronePortName, :dronePortName))" \
		EQUALS("dronePortId") EQUALS("groupReservationId") \
		EQUALS("aircraftId") EQUALS("routeReservationId") \
		EQUALS("reserveProviderId"), \
	.key = "dronePortReservationId", \
	.columns = COLUMNS ", inactiveTimeFrom, inactiveTimeTo", \
	.order = "reservationTimeFrom, dronePortId, dronePortReservationId", \
	__VA_ARGS__ \
}

/* A pad without reservations gives a row of nulls, so a turn can end among
 * thousands of them. */
#define NAMED_PADS \
	"(SELECT iif(:dronePortName IS NULL" \
	" OR instr(coalesce(dronePortName, pad), :dronePortName), pad, NULL)" \
	" AS named FROM pads(:dronePortId) LEFT JOIN ports" \
	" ON dronePortId = pad LIMIT -1) AS p LEFT JOIN "
#define AT_PADS SOURCE( \
	NAMED_PADS "live(p.named, coalesce(:timeFrom, 0)," \
	" coalesce(:timeTo, 4102444800000))", "1", \
	NAMED_PADS "notes", "ON n.pad = p.named" ENDED " WHERE 1")

/* CROSS JOIN makes SQLite read its left side first. */
#define IS_OWN " AND coalesce(:company = :reserveProviderId, 1)"
#define MEMBERS "members AS m CROSS JOIN live(m.id)"

/* The first page of the list without filters. */
#define IN_ORDER " ORDER BY start, pad, id LIMIT :perPage"
#define FIRST_PAGE "SELECT * FROM (" SOURCE( \
	"live('" FIRST_KEY "' || :perPage)", "1", \
	"(SELECT * FROM notes AS n INDEXED BY ended_in_order" \
	" WHERE EXISTS (SELECT 1 FROM pads(coalesce(n.pad, '')))" ENDED \
	" AND NOT EXISTS (SELECT 1 FROM live(n.id))" IN_ORDER ")", \
	"WHERE 1") ")" IN_ORDER

/* Count the rows of that list. A reservation that has ended early is listed
 * only after its window. */
static int64_t count_all(const struct airway_request *request)
{
	cJSON *row = db_row("SELECT ended - hidden - (SELECT count(*) FROM notes"
		" WHERE state != 9 AND stop > :now) AS others FROM counts",
		request->values);
	int64_t count = row == NULL ? -1 : field_integer(row, "others", 0) +
		(int64_t)state_live_count(ledger_state(request->airway));

	cJSON_Delete(row);
	return count;
}

/* A list begins at the index of the first of these filters that it has. */
static const struct {
	const char *filter; /* NULL: the request has no filter */
	struct listing listing;
} listings[] = {
	{"groupReservationId", LISTING(SOURCE(
		MEMBERS, "m.grouped = :groupReservationId",
		"notes", "WHERE grouped = :groupReservationId AND state != 9"))},
	{"routeReservationId", LISTING(SOURCE(
		"notes AS m CROSS JOIN live(m.id)",
		"m.route = :routeReservationId",
		"notes", "WHERE route = :routeReservationId" ENDED))},
	{"aircraftId", LISTING(SOURCE(
		"live('" AIRCRAFT_KEY "' || :aircraftId)", "1",
		"notes", "WHERE aircraft = :aircraftId" ENDED))},
	{"dronePortId", LISTING(AT_PADS)},
	{"timeTo", LISTING(AT_PADS)},
	{"reserveProviderId", LISTING(SOURCE(
		MEMBERS, "m.grouped = '" COMPANY_KEY "' || :reserveProviderId"
		IS_OWN,
		"notes", "WHERE company = :reserveProviderId" IS_OWN ENDED))},
	{"timeFrom", LISTING(AT_PADS)},
	{"dronePortName", LISTING(AT_PADS)},
	{NULL, LISTING(AT_PADS, .first_rows = ROWS(FIRST_PAGE),
		.count = count_all)},
};

static const char one_booking[] =
	"SELECT " COLUMNS " FROM ("
	ROWS(SOURCE("live(:id)", "1", "notes", "WHERE id = :id")) ")"
	" WHERE dronePortReservationId = :id";
/* clang-format on */

static const struct field filters[] = {
	{"groupReservationId", FIELD_UUID},
	{"dronePortId", FIELD_TEXT, 1, PAD_ID_MAX},
	{"dronePortName", FIELD_TEXT, 1, 24},
	{"aircraftId", FIELD_UUID},
	{"routeReservationId", FIELD_UUID},
	{"timeFrom", FIELD_TIME},
	{"timeTo", FIELD_TIME},
	{"reserveProviderId", FIELD_TEXT, 1, OPERATOR_ID_MAX},
	{0},
};

static void serve_bookings(struct airway_request *request)
{
	size_t i = 0;

	if (!airway_read(request, filters) ||
		(request->is_fresh && !groups_index(request)))
		return;
	while (listings[i].filter != NULL &&
		field_of(request->values, listings[i].filter) == NULL)
		i++;
	list_serve(request, &listings[i].listing);
}

cJSON *booking_find(struct airway_request *request, bool is_needed)
{
	cJSON *row = db_row(one_booking, request->values);
	if (field_text(row, "operatorId") != NULL)
		return row;

	if (row == NULL)
		airway_fail(request);
	else if (row->child != NULL)
		airway_forbid(request);
	else if (!is_needed)
		airway_answer(request, NULL);
	else
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request, "there is no reservation %s; see GET "
				      "/reserve/list"),
			field_text(request->values, "id"));

	cJSON_Delete(row);
	return NULL;
}

void serve_booking(struct airway_request *request)
{
	if (!airway_read_id(request) || !ledger_is_fresh(request))
		return;
	cJSON *booking = booking_find(request, true);
	if (booking != NULL)
		airway_answer(request, booking);
}

cJSON *booking_values(
	const struct airway *airway, const struct record_reservation *record)
{
	const struct company *company =
		company_of(airway, &record->operator_key);
	char text[PAD_ID_MAX + 1];
	cJSON *values = cJSON_CreateObject();

	cJSON_AddStringToObject(values, "id", uuid_write(text, &record->id));
	cJSON_AddStringToObject(values, "company", company->id);
	cJSON_AddStringToObject(
		values, "pad", pad_name_of(text, airway, record));
	cJSON_AddStringToObject(values, "aircraft",
		aircraft_uuid(text, airway, record->aircraft));
	convert_text(text, sizeof(text), record->aircraft);
	cJSON_AddStringToObject(values, "serial", text);
	cJSON_AddNumberToObject(values, "start", (double)record->start);
	cJSON_AddNumberToObject(values, "stop", (double)record->end);
	cJSON_AddNumberToObject(values, "usage", usage_of(record->movement));

	return values;
}

/* True if the company itself has cancelled the reservation, or has used it. */
static bool is_own_end(const struct airway *airway,
	const struct transition *transition, const struct perch_block *block)
{
	static struct block decoded;
	struct tx_view tx;

	if (transition->to != RESERVATION_CANCELLED ||
		transition->cause != PERCH_OP_CANCEL)
		return transition->to == RESERVATION_RELEASED;

	/* The replay has opened the block and its transactions. */
	CHECK(block_decode(&decoded, view_of(block->bytes, block->size)) ==
		ERR_OK);
	CHECK(tx_open(&tx, decoded.txs[transition->tx_index]) == ERR_OK);
	return company_of(airway, &tx.body.wallet) ==
	       company_of(airway, &transition->record.operator_key);
}

static void keep_ended(const struct airway *airway,
	const struct transition *transition, const struct perch_block *block)
{
	const struct state *state = ledger_state(airway);
	char group[UUID_SIZE];
	cJSON *values = booking_values(airway, &transition->record);
	bool has_group = group_name(group, &transition->record) != NULL;

	cJSON_AddStringToObject(values, "grouped", has_group ? group : NULL);
	cJSON_AddBoolToObject(values, "lost",
		has_group && !is_own_end(airway, transition, block));
	cJSON_AddNumberToObject(values, "state", transition->to);
	cJSON_AddNumberToObject(values, "now", (double)state_time(state));

	db_run("INSERT INTO notes VALUES (:id, :company, :grouped, NULL, NULL,"
	       " :now, :lost, :state, :pad, :start, :stop, :aircraft, :serial,"
	       " :usage) ON CONFLICT DO UPDATE SET changed = :now, lost ="
	       " iif(state IS NULL OR changed < :now, :lost, lost), state ="
	       " :state, pad = :pad, start = :start, stop = :stop, serial ="
	       " :serial, aircraft = :aircraft",
		values);
	cJSON_Delete(values);
}

/* A round trip has one note for both halves. */
static void keep_added(const struct record_reservation *added)
{
	char text[UUID_SIZE];
	struct id half;

	if (added->pair.size != ID_SIZE)
		return;
	memcpy(&half, added->pair.data, ID_SIZE);

	cJSON *values = cJSON_CreateObject();
	cJSON_AddStringToObject(values, "id", uuid_write(text, &half));
	cJSON_AddNumberToObject(values, "stop", (double)added->end);
	cJSON_AddNumberToObject(values, "start", (double)added->start);
	db_run("UPDATE notes SET start = min(start, :start),"
	       " stop = max(stop, :stop) WHERE id = :id",
		values);
	cJSON_Delete(values);
}

void bookings_keep_ended(
	const struct airway *airway, const struct perch_block *block)
{
	const struct transitions *transitions = &airway->replay.transitions;

	for (size_t i = 0; i < transitions_stored(transitions); i++) {
		const struct transition *transition =
			transitions_at(transitions, i);
		if (transition->to >= RESERVATION_RELEASED &&
			!is_added(&transition->record) &&
			company_of(airway, &transition->record.operator_key) !=
				NULL)
			keep_ended(airway, transition, block);
	}

	for (size_t i = 0; i < transitions_stored(transitions); i++) {
		const struct transition *transition =
			transitions_at(transitions, i);
		if (transition->to >= RESERVATION_RELEASED &&
			is_added(&transition->record))
			keep_added(&transition->record);
	}
}

/* They have ended while the service was off, or the ledger was restored. */
void bookings_mark_missing(void)
{
	cJSON *values = cJSON_CreateObject();
	cJSON_AddNumberToObject(values, "now", (double)clock_wall());
	db_sweep(
		"UPDATE notes SET lost = 1 WHERE state IS NULL AND lost IS NULL"
		" AND stop > :now AND NOT EXISTS (SELECT 1 FROM "
		"live(notes.id))",
		values);
	cJSON_Delete(values);
}

const struct airway_route airway_routes_bookings[] = {
	{{"GET", PATH_PORTS "/reserve/list"}, serve_bookings},
	{{"GET", PATH_PORTS "/reserve/publicDataExtract"}, serve_bookings,
		FOR_API_KEY},
	{{0}},
};
