/* airway/api/describe.c -- POST, PUT and DELETE /info: the owner describes a
 * port.
 *
 * Only the authority adds a pad to the ledger, and nobody removes one. So these
 * requests change a description in the database. The exceptions are closures
 * and prices, which bind all companies: the port's controller key signs them
 * for the ledger.
 */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "airway/ledger/bans.h"
#include "airway/request.h"
#include "airway/store/db.h"
#include "airway/ledger/identity.h"
#include "airway/ledger/ledger.h"
#include "airway/ledger/names.h"
#include "ports.h"
#include "prices.h"
#include "airway/ledger/set_prices.h"

enum { STATUS_NOT_USABLE = 3, STATUS_MAINTENANCE = 4 };

/* These are columns of the table `ports`. */
static const struct field port_columns[] = {
	{"dronePortName", FIELD_TEXT, 1, 24},
	{"address", FIELD_TEXT, 0, 50},
	{"manufacturer", FIELD_TEXT, 0, 24},
	{"serialNumber", FIELD_TEXT, 0, 20},
	{"portType", FIELD_INTEGER, 0, 2},
	{"visDronePortCompanyId", FIELD_TEXT, 0, 100},
	{"storedAircraftId", FIELD_UUID},
	{"lat", FIELD_NUMBER, -90, 90},
	{"lon", FIELD_NUMBER, -180, 180},
	{"alt", FIELD_NUMBER, 0, 100},
	{"supportDroneType", FIELD_TEXT, 0, 24},
	{"activeStatus", FIELD_INTEGER, 1, 4},
	{"imageData", FIELD_IMAGE, 0, 2 << 20},
	{"publicFlag", FIELD_FLAG},
	{0},
};

static const struct field port_fields[] = {
	{"dronePortId", FIELD_TEXT, 0, PAD_ID_MAX},
	{"dronePortManufacturerId", FIELD_TEXT, 0, 100},
	{"inactiveTimeFrom", FIELD_TIME},
	{"inactiveTimeTo", FIELD_TIME},
	{"priceInfos", FIELD_ARRAY, 0, PRICE_CHANGES_MAX},
	{0},
};

/* The functions below return false if they have refused the request. */

static bool need(
	struct airway_request *request, const cJSON *values, const char *name)
{
	const cJSON *value = field_of(values, name);
	if (value != NULL && !cJSON_IsNull(value))
		return true;
	airway_refuse(request, HTTP_BAD_REQUEST, TEXT(request, "%s is missing"),
		name);
	return false;
}

static bool run(
	struct airway_request *request, const char *sql, const cJSON *values)
{
	if (db_run(sql, values))
		return true;
	airway_fail(request);
	return false;
}

/* Store the columns of the port that the request has. */
static bool update(struct airway_request *request)
{
	for (const struct field *at = port_columns; at->name != NULL; at++) {
		char sql[200];
		snprintf(sql, sizeof(sql),
			"UPDATE ports SET %s = :%s WHERE dronePortId = "
			":dronePortId",
			at->name, at->name);
		if (field_of(request->values, at->name) != NULL &&
			!run(request, sql, request->values))
			return false;
	}
	return true;
}

/* ---- closures ---- */

static bool check_status(struct airway_request *request)
{
	const cJSON *values = request->values;
	int64_t status = field_integer(values, "activeStatus", 0);

	if (status >= STATUS_NOT_USABLE)
		return need(request, values, "inactiveTimeFrom") &&
		       (status != STATUS_MAINTENANCE ||
			       need(request, values, "inactiveTimeTo")) &&
		       airway_check_window(request,
			       field_integer(values, "inactiveTimeFrom", 0),
			       field_integer(
				       values, "inactiveTimeTo", FOR_EVER));

	if (field_of(values, "inactiveTimeFrom") == NULL &&
		field_of(values, "inactiveTimeTo") == NULL)
		return true;

	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request, "inactiveTimeFrom and inactiveTimeTo need "
			      "activeStatus 3 or 4"));
	return false;
}

/* True if this is a closure of the port's side, which is not over. */
static bool is_by_port(const struct perch_closure *closure, time_ms now)
{
	return !closure->by_authority && now < closure->until;
}

/* Return the parameters of a row of `closures`. After a restore of the ledger,
 * a number is used again, so the row also has the times. */
static cJSON *closure_values(
	const struct named_pad *named, const struct perch_closure *closure)
{
	cJSON *values = cJSON_CreateObject();

	cJSON_AddStringToObject(values, "port", named->port.name);
	cJSON_AddNumberToObject(values, "number", closure->number);
	cJSON_AddNumberToObject(values, "start", (double)closure->from);
	cJSON_AddNumberToObject(values, "stop", (double)closure->until);
	return values;
}

/* Note the closure that the request has made, if any. The ledger says only that
 * the port has made it, as it does for a closure by the port's staff. */
static bool note_closure(
	struct airway_request *request, const struct named_pad *named)
{
	const struct perch_pad *pad = &named->port.pads[named->pad];
	bool is_noted = true;

	for (size_t i = 0; i < pad->closures_count; i++) {
		if (!request->is_granted || request->closure == 0 ||
			pad->closures[i].number != request->closure)
			continue;

		cJSON *values = closure_values(named, &pad->closures[i]);
		is_noted =
			run(request, "DELETE FROM closures WHERE stop < :now",
				request->values) &&
			run(request,
				"REPLACE INTO closures VALUES (:port, :number, "
				":start, :stop)",
				values);
		cJSON_Delete(values);
	}
	return is_noted;
}

/* True if this service has made the closure, and it is not over. */
static bool is_own(const struct named_pad *named,
	const struct perch_closure *closure, time_ms now)
{
	if (!is_by_port(closure, now))
		return false;

	cJSON *values = closure_values(named, closure);
	cJSON *row =
		db_row("SELECT number FROM closures WHERE port = :port AND"
		       " number = :number AND start = :start AND stop = :stop",
			values);
	bool is_found = row != NULL && field_of(row, "number") != NULL;

	cJSON_Delete(row);
	cJSON_Delete(values);
	return is_found;
}

/* True if this service has given the pad this closure already. An equal one by
 * the staff does not count, because they may end theirs. */
static bool has_closure(
	const struct named_pad *named, time_ms from, time_ms until, time_ms now)
{
	const struct perch_pad *pad = &named->port.pads[named->pad];

	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];
		if (one->until == until &&
			(one->from == from ||
				(from <= now && one->from <= now)) &&
			is_own(named, one, now))
			return true;
	}
	return false;
}

/* End this service's closures that are in force, or else cancel its plans. It
 * ends no other closure: a caller repeats its requests, and does not know why
 * the staff have closed the pad. Return false if only they keep it closed. If
 * the authority does, the ledger refuses and says why. A new description must
 * have a status, so it leaves such closures and is not refused. */
static bool write_opening(struct perch_tx *tx, const struct named_pad *named,
	bool is_new, time_ms now)
{
	const struct perch_pad *pad = &named->port.pads[named->pad];
	const char *port = named->port.name;
	const struct perch_closure *present =
		perch_pad_closure(pad, now, now + 1);
	/* A closure of an earlier protocol version has no number. */
	bool is_closed = !pad->open || present != NULL;

	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];

		if ((one->from <= now || !is_closed) && is_own(named, one, now))
			CHECK(perch_tx_open_pad(tx, port, pad->name,
				      one->number) == PERCH_OK);
	}
	if (tx->op_count > 0 || !is_closed || is_new)
		return true;
	if (present == NULL || !present->by_authority)
		return false;

	CHECK(perch_tx_open_pad(tx, port, pad->name, present->number) ==
		PERCH_OK);
	return true;
}

/* True if the pad has a reservation that this closure must move or end. */
static bool has_left(const struct state *state, const struct named_pad *named,
	const struct perch_closure *closure, time_ms now)
{
	struct view pad = view_text(named->port.pads[named->pad].name);
	time_ms from = closure->planned ? closure->from : now;
	struct record_reservation one;
	uint64_t cursor = 0;

	while (state_group_next(state, named->index, named->pad,
		       from - WINDOW_MS_MAX, &cursor, &one) &&
		(time_ms)one.start < closure->until) {
		if (view_equal(one.pad, pad) && (time_ms)one.end > from &&
			one.state <= RESERVATION_CONFIRMED &&
			(one.flags & (RECORD_UNREPORTED | RECORD_AIRBORNE)) ==
				0)
			return true;
	}
	return false;
}

/* One operation handles only some reservations of a busy pad. So repeat the
 * port's closure until it has left none, also one of an earlier request. */
static void write_again(struct perch_tx *tx,
	const struct airway_request *request, const struct named_pad *named,
	time_ms until)
{
	const struct perch_pad *pad = &named->port.pads[named->pad];
	time_ms now = clock_wall();

	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];
		struct perch_close_pad again = {
			named->port.name, pad->name, .number = one->number};

		if (is_by_port(one, now) && one->until == until &&
			has_left(
				ledger_state(request->airway), named, one, now))
			CHECK(perch_tx_close_pad(tx, &again) == PERCH_OK);
	}
}

/* Build the operations that give the pad the closure that the request wants. It
 * replaces this service's own one of the same kind, immediate or planned. But a
 * plan never opens a pad, so it replaces no plan that has begun. Return false
 * if the request wants to open a pad that the staff have closed. */
static bool write_closure(struct perch_tx *tx,
	const struct airway_request *request, const struct named_pad *named,
	bool is_new)
{
	const struct perch_pad *pad = &named->port.pads[named->pad];
	const char *port = named->port.name;
	time_ms now = clock_wall();
	time_ms from = field_integer(request->values, "inactiveTimeFrom", -1);
	time_ms until =
		field_integer(request->values, "inactiveTimeTo", FOR_EVER);
	int64_t status = field_integer(request->values, "activeStatus", 0);
	const char *reason =
		status == STATUS_MAINTENANCE ? "maintenance" : "not usable";

	perch_tx_start(tx, PERCH_ALL);
	if (status < STATUS_NOT_USABLE)
		return status == 0 || request->is_granted ||
		       write_opening(tx, named, is_new, now);
	if (request->is_granted || until <= now ||
		has_closure(named, from, until, now)) {
		write_again(tx, request, named, until);
		return true;
	}

	bool is_planned = from > now;
	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *old = &pad->closures[i];

		if (is_own(named, old, now) && old->planned == is_planned &&
			(!is_planned || old->from > now))
			CHECK(perch_tx_open_pad(tx, port, pad->name,
				      old->number) == PERCH_OK);
	}

	struct perch_close_pad closure = {port, pad->name,
		is_planned ? from : 0, until == FOR_EVER ? 0 : until, reason};
	CHECK(perch_tx_close_pad(tx, &closure) == PERCH_OK);
	return true;
}

/* Find the key of --controller that may do most at a port, or NULL. */
static const struct keypair *find_signer(
	const struct airway *airway, const struct perch_port *port)
{
	struct key controller = write_key(&port->controller);
	const struct keypair *found = NULL;
	struct record_key record;
	uint32_t wanted, party;

	if (!state_party_number(ledger_state(airway), &controller, &wanted))
		return NULL;
	for (size_t i = 0; i < airway->controller_count; i++) {
		const struct keypair *pair = &airway->controllers[i];

		if (key_can_sign(airway, &pair->key, &party, &record) &&
			party == wanted &&
			(found == NULL || record.role == DEVICE_MANAGE))
			found = pair;
	}
	return found;
}

static void submit(struct airway_request *request,
	const struct named_pad *named, struct perch_tx *tx)
{
	const char *id = field_text(request->values, "dronePortId");
	const struct keypair *signer =
		find_signer(request->airway, &named->port);

	if (request->refusal.code != 0) {
		airway_explain(request, id);
		return;
	}

	if (signer != NULL) {
		ledger_submit(request, signer, tx);
		return;
	}

	airway_refuse(request, HTTP_CONFLICT,
		TEXT(request, "only the port's controller can close, open, ban "
			      "or set prices for %s; use perch-wallet "
			      "close-pad, open-pad, set-rule or set-price, or "
			      "start this service with --controller and a key "
			      "of the port that has not been replaced or "
			      "removed, and has not expired"),
		id);
}

/* ---- the requests ---- */

static bool forget(struct airway_request *request)
{
	return run(request,
		"DELETE FROM ports WHERE dronePortId = :dronePortId",
		request->values);
}

/* End a transaction of the database. Keep it if `keeps`. */
static bool finish(struct airway_request *request, bool keeps)
{
	if (keeps && db_run("COMMIT", NULL) && db_sync())
		return true;
	db_roll_back();
	if (keeps)
		airway_fail(request);
	return false;
}

/* Only POST brings a removed port back. Another service may have removed it, so
 * this one may still have its description. */
static bool check_removed(struct airway_request *request,
	const struct named_pad *pad, bool is_new)
{
	if (ban_of(ledger_state(request->airway), pad->index, pad->pad) !=
		BAN_REMOVED)
		return true;
	if (is_new)
		return forget(request);

	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request,
			"this port was removed; use POST to add it again"));
	return false;
}

/* The description is written first, so that a wrong one closes no pad. But it
 * is kept only when the ledger has the closure and the prices. */
static void describe(struct airway_request *request, bool is_new)
{
	static struct perch_tx tx;
	const char *id = field_text(request->values, "dronePortId");
	struct named_pad pad;

	if (!pad_find(request->airway, id, &pad)) {
		airway_refuse_port(request, id);
		return;
	}

	if (!note_closure(request, &pad) ||
		!check_removed(request, &pad, is_new))
		return;

	if (!write_closure(&tx, request, &pad, is_new)) {
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request,
				"%s is closed, and this service has no record "
				"of making that closure; "
				"leave out activeStatus, or ask the staff to "
				"open the pad at their desk or with "
				"perch-wallet open-pad"),
			id);
		return;
	}

	if (is_new || field_of(request->values, "portType") != NULL)
		ban_write(&tx, request, &pad,
			field_integer(request->values, "portType", 1) == 0
				? BAN_EMERGENCY
				: BAN_NONE);

	bool is_written =
		run(request, "BEGIN IMMEDIATE", NULL) &&
		(!is_new || forget(request)) &&
		run(request,
			"INSERT INTO ports (dronePortId, operatorId, "
			"updateTime)"
			" VALUES (:dronePortId, :company, :now) ON CONFLICT DO"
			" UPDATE SET operatorId = :company, updateTime = :now",
			request->values) &&
		update(request) && prices_write(&tx, request, &pad);

	if (finish(request, is_written && tx.op_count == 0)) {
		cJSON *answer = cJSON_CreateObject();
		cJSON_AddStringToObject(answer, "dronePortId", id);
		airway_answer(request, answer);
	} else if (request->http.status == 0) {
		submit(request, &pad, &tx);
	}
}

static bool read_port(struct airway_request *request)
{
	return airway_read(request, port_columns) &&
	       airway_read(request, port_fields) && check_status(request);
}

/* Choose the pad for a new port: the one that the request names, or else the
 * first one whose id is like OPERATOR-MAKER-101. It has no description yet. */
static bool choose_pad(struct airway_request *request)
{
	cJSON *row = db_row(
		"SELECT pad FROM pads(:dronePortId) LEFT JOIN ports ON"
		" dronePortId = pad WHERE (updateTime IS NULL OR ban = 2) AND"
		" (:dronePortId IS NOT NULL OR instr(pad, '-' ||"
		" :dronePortManufacturerId || '-')) ORDER BY ban = 2, pad "
		"LIMIT 1",
		request->values);

	const char *id = field_text(row, "pad");
	cJSON_DeleteItemFromObjectCaseSensitive(request->values, "dronePortId");
	cJSON_AddStringToObject(request->values, "dronePortId", id);

	if (row == NULL)
		airway_fail(request);
	else if (id == NULL)
		airway_refuse(request, HTTP_CONFLICT,
			TEXT(request,
				"the ledger has no matching port that still "
				"lacks a description; ask the authority to "
				"register OPERATOR-MAKER-NUMBER, or specify a "
				"port in dronePortId"));

	cJSON_Delete(row);
	return request->http.status == 0;
}

static void serve_add_pad(struct airway_request *request)
{
	static const char *const needed[] = {"dronePortName",
		"dronePortManufacturerId", "lat", "lon", "activeStatus",
		"publicFlag"};
	if (!read_port(request))
		return;
	for (size_t i = 0; i < sizeof(needed) / sizeof(*needed); i++) {
		if (!need(request, request->values, needed[i]))
			return;
	}
	if (ledger_is_fresh(request) && choose_pad(request))
		describe(request, true);
}

static void serve_change_pad(struct airway_request *request)
{
	if (read_port(request) &&
		need(request, request->values, "dronePortId") &&
		ledger_is_fresh(request))
		describe(request, false);
}

/* The description goes when the ledger has the ban. */
static void serve_remove_pad(struct airway_request *request)
{
	static struct perch_tx tx;
	struct named_pad pad;

	cJSON_AddStringToObject(request->values, "dronePortId", request->id);
	if (request->is_granted) {
		if (forget(request))
			airway_answer(request, NULL);
		return;
	}

	cJSON *port = pad_read(request);
	if (port == NULL)
		return;
	cJSON_Delete(port);

	CHECK(pad_find(
		request->airway, request->id, &pad)); /* as pad_read did */
	perch_tx_start(&tx, PERCH_ALL);
	ban_write(&tx, request, &pad, BAN_REMOVED);
	submit(request, &pad, &tx);
}

const struct airway_route airway_routes_describe[] = {
	{{"POST", PATH_PORTS "/info"}, serve_add_pad, FOR_OWNER},
	{{"PUT", PATH_PORTS "/info"}, serve_change_pad, FOR_OWNER},
	{{"DELETE", PATH_PORTS "/info/"}, serve_remove_pad, FOR_OWNER},
	{{0}},
};
