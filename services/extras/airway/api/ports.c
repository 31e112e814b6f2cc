/* airway/api/ports.c -- read ports: GET /info/list, /info/detail,
 * /info/publicDataExtract and /environment.
 *
 * Every pad of the ledger is a port here, also if nobody has described it. The
 * ledger says when it is closed, removed, or for emergencies only.
 */
#include "ports.h"

#include "airway/ledger/bans.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "airway/ledger/ledger.h"
#include "airway/store/list.h"
#include "airway/ledger/names.h"
#include "prices.h"

/* Formatted by hand: clang-format cannot break SQL. */
/* clang-format off */

/* A closure is "not usable" (3) or "maintenance" (4), which has an end. */
#define CLOSURE "iif(closed_until = 4102444800000 OR activeStatus = 3, 3, 4)"

/* Only the owner sees a port that is not public. `ban` is an enum pad_ban. */
#define ROWS(key) \
	"SELECT pad AS dronePortId, coalesce(dronePortName, pad) AS" \
	" dronePortName, address, manufacturer, serialNumber," \
	" iif(ban = 1, 0, max(coalesce(portType, 1), 1)) AS portType," \
	" visDronePortCompanyId," \
	" storedAircraftId, coalesce(lat, latitude) AS lat," \
	" coalesce(lon, longitude) AS lon, alt, supportDroneType," \
	" CASE WHEN closed_from <= :now AND :now < closed_until THEN " CLOSURE \
	" WHEN activeStatus = 1 THEN 1 ELSE 2 END AS activeStatus," \
	" iif(:now < closed_from, " CLOSURE ", NULL) AS scheduledStatus," \
	" iif(:now < closed_until, closed_from, NULL) AS inactiveTimeFrom," \
	" iif(:now < closed_until, nullif(closed_until, 4102444800000), NULL)" \
	" AS inactiveTimeTo, operatorId, coalesce(publicFlag, 1) AS" \
	" publicFlag, updateTime, imageData" \
	" FROM pads(" key ") LEFT JOIN ports ON dronePortId = pad" \
	" WHERE ban != 2 AND (:is_owner OR coalesce(ports.publicFlag, 1))"

#define COLUMNS \
	"dronePortId, dronePortName, address, manufacturer, serialNumber," \
	" portType, visDronePortCompanyId, storedAircraftId, lat, lon, alt," \
	" supportDroneType, activeStatus, scheduledStatus, inactiveTimeFrom," \
	" inactiveTimeTo, operatorId, publicFlag, updateTime"

#define CONTAINS(name) " AND (:" name " IS NULL OR instr(" name ", :" name "))"
#define ONE_OF(name) " AND (:" name " IS NULL OR instr(:" name ", " name "))"

static cJSON *complete(const struct airway_request *request, cJSON *port);

static const struct listing listing = {
	.rows = "SELECT " COLUMNS " FROM (" ROWS("NULL") ")",
	.filter = "(:minLat IS NULL OR (lat BETWEEN :minLat AND :maxLat"
		" AND lon BETWEEN :minLon AND :maxLon))"
		" AND (NOT :is_owner OR coalesce(publicFlag = :publicFlag, 1))"
		CONTAINS("dronePortName") CONTAINS("address")
		CONTAINS("manufacturer") CONTAINS("serialNumber")
		CONTAINS("supportDroneType")
		ONE_OF("portType") ONE_OF("activeStatus"),
	.has_no_index = true,
	.key = "dronePortId",
	.columns = "*",
	.order = "dronePortId",
	.complete = complete,
};
/* clang-format on */

static const struct field filters[] = {
	{"dronePortName", FIELD_TEXT, 1, 24},
	{"address", FIELD_TEXT, 1, 50},
	{"manufacturer", FIELD_TEXT, 1, 24},
	{"serialNumber", FIELD_TEXT, 1, 20},
	{"portType", FIELD_DIGITS, 0, 2},
	{"minLat", FIELD_NUMBER, -90, 90},
	{"minLon", FIELD_NUMBER, -180, 180},
	{"maxLat", FIELD_NUMBER, -90, 90},
	{"maxLon", FIELD_NUMBER, -180, 180},
	{"supportDroneType", FIELD_TEXT, 1, 24},
	{"activeStatus", FIELD_DIGITS, 1, 4},
	{"publicFlag", FIELD_FLAG},
	{"isRequiredPriceInfo", FIELD_FLAG},
	{0},
};

/* Add the fields that SQL cannot compute. */
static cJSON *complete(const struct airway_request *request, cJSON *port)
{
	const char *id = field_text(port, "dronePortId");
	bool has_prices =
		cJSON_IsTrue(field_of(request->values, "isRequiredPriceInfo"));
	char operator_id[UUID_SIZE];
	struct named_pad pad;

	/* --port-id may have given this pad's name to another one. */
	if (!pad_find(request->airway, id, &pad)) {
		pad = (struct named_pad){0};
		has_prices = false;
	}

	pad_operator_uuid(operator_id, field_text(port, "operatorId"), &pad);
	cJSON_ReplaceItemInObjectCaseSensitive(
		port, "operatorId", cJSON_CreateString(operator_id));
	cJSON_AddItemToObject(port, "priceInfos",
		has_prices ? prices_of(request, &pad, id, operator_id)
			   : cJSON_CreateArray());
	return port;
}

static bool check_box(struct airway_request *request)
{
	int count = (field_of(request->values, "minLat") != NULL) +
		    (field_of(request->values, "minLon") != NULL) +
		    (field_of(request->values, "maxLat") != NULL) +
		    (field_of(request->values, "maxLon") != NULL);
	if (count % 4 != 0)
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request, "give all of minLat, minLon, maxLat and "
				      "maxLon, or none"));
	return count % 4 == 0;
}

static void serve_pads(struct airway_request *request)
{
	if (airway_read(request, filters) && check_box(request))
		list_serve(request, &listing);
}

cJSON *pad_read(struct airway_request *request)
{
	static const struct field fields[] = {
		{"id", FIELD_TEXT, 1, PAD_ID_MAX, true},
		{"isRequiredPriceInfo", FIELD_FLAG}, {0}};
	if (!airway_read(request, fields) || !ledger_is_fresh(request))
		return NULL;
	cJSON *port = db_row(ROWS(":id"), request->values);
	if (port != NULL && port->child == NULL)
		airway_refuse_port(request, request->id);
	else if (port == NULL)
		airway_fail(request);
	else
		return complete(request, port);
	cJSON_Delete(port);
	return NULL;
}

static void serve_pad(struct airway_request *request)
{
	cJSON *port = pad_read(request);
	if (port != NULL)
		airway_answer(request, port);
}

bool pad_find_usable(
	struct airway_request *request, const char *id, struct named_pad *out)
{
	/* The ledger enforces a ban. This only chooses the refusal's words. */
	if (pad_find(request->airway, id, out) &&
		(request->refusal.code != REFUSAL_PORT_RULE ||
			ban_of(ledger_state(request->airway), out->index,
				out->pad) != BAN_REMOVED))
		return true;

	if (ledger_is_fresh(request))
		airway_refuse_port(request, id);
	return false;
}

const struct airway_route airway_routes_ports[] = {
	{{"GET", PATH_PORTS "/info/list"}, serve_pads},
	{{"GET", PATH_PORTS "/info/detail/"}, serve_pad},
	{{"GET", PATH_PORTS "/info/publicDataExtract"}, serve_pads,
		FOR_API_KEY},
	{{0}},
};
