/* airway/request.c -- check the input of a request, and write its answer. Each
 * error is a sentence for people, in English or Japanese. */
#include "request.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/old_protocol.h"
#include "contract/rule_changes.h"
#include "http/health.h"
#include "calls/refusal_facts.h"

enum { DETAIL_MAX = 2048 }; /* more than the longest sentence needs */

/* The text is taken. */
static void respond(struct airway_request *request, unsigned status, char *text)
{
	CHECK(text != NULL);
	http_respond_owned(&request->http, status, "application/json", &text,
		strlen(text));
}

static void finish(
	struct airway_request *request, unsigned status, cJSON *object)
{
	if (object != NULL)
		respond(request, status, cJSON_PrintUnformatted(object));
	else
		http_respond(&request->http, status, NULL, view_text(""));
	cJSON_Delete(object);
}

void airway_answer_text(struct airway_request *request, const char *text)
{
	respond(request, HTTP_OK, strdup(text));
}

void airway_answer(struct airway_request *request, cJSON *object)
{
	finish(request, HTTP_OK, object);
}

void airway_refuse(struct airway_request *request, unsigned status,
	const char *format, ...)
{
	char text[DETAIL_MAX];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);

	if (status == HTTP_SERVICE_UNAVAILABLE &&
		airway_route_of(request)->has_health_format) {
		struct http_health health = {0};
		http_health_fail(&health, "ledger", "%s", text);
		http_respond_health(&request->http, &health);
		return;
	}

	cJSON *object = cJSON_CreateObject();
	cJSON_AddStringToObject(object, "errorDetail", text);
	finish(request, status, object);
}

void airway_fail(struct airway_request *request)
{
	airway_refuse(request, HTTP_INTERNAL_SERVER_ERROR,
		TEXT(request,
			"this service cannot use its database; its log has "
			"the cause"));
}

/* All causes get the same text, so that it reveals nothing to a stranger. */
void airway_forbid(struct airway_request *request)
{
	airway_refuse(request, HTTP_FORBIDDEN,
		TEXT(request, "this is not permitted; use a token of the "
			      "company that owns the reservation or the port, "
			      "or ask this service's administrator to register "
			      "your operator_id"));
}

void airway_refuse_busy(struct airway_request *request)
{
	airway_refuse(request, HTTP_TOO_MANY_REQUESTS,
		TEXT(request, "too many calls of this company are in progress; "
			      "wait for their responses"));
}

void airway_refuse_port(struct airway_request *request, const char *id)
{
	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request, "there is no port %s; see GET /info/list"), id);
}

/* ---- input ---- */

/* Return a format with the field's name, min and max. */
static const char *expected(
	const struct airway_request *request, enum field_type type)
{
	static const char *const formats[] = {
		[FIELD_TEXT] = N_("%s: give a text of %d to %d characters"),
		[FIELD_UUID] = N_("%s: give a UUID"),
		[FIELD_TIME] = N_("%s: give a time like 2027-01-31T08:30:00Z"),
		[FIELD_INTEGER] = N_("%s: give a whole number from %d to %d"),
		[FIELD_NUMBER] = N_("%s: give a number from %d to %d"),
		[FIELD_FLAG] = N_("%s: give true or false"),
		[FIELD_DIGITS] =
			N_("%s: give numbers from %d to %d, with commas"),
		[FIELD_IMAGE] = N_("%s: give a data URI of png, jpeg or heif "
				   "with %d to %d bytes"),
		[FIELD_ARRAY] = N_("%s: give an array of %d to %d objects"),
	};

	return TEXT(request, formats[type]);
}

bool airway_check(struct airway_request *request, cJSON *to,
	const struct field *table, const cJSON *from)
{
	const struct field *wrong = fields_read(to, table, from);
	if (wrong != NULL)
		airway_refuse(request, HTTP_BAD_REQUEST,
			expected(request, wrong->type), wrong->name, wrong->min,
			wrong->max);
	return wrong == NULL;
}

bool airway_read(struct airway_request *request, const struct field *table)
{
	return airway_check(request, request->values, table, request->input);
}

bool airway_read_id(struct airway_request *request)
{
	static const struct field fields[] = {
		{"id", FIELD_UUID, .is_required = true}, {0}};
	return airway_read(request, fields);
}

bool airway_check_window(
	struct airway_request *request, time_ms start, time_ms end)
{
	if (start < end)
		return true;
	airway_refuse(request, HTTP_BAD_REQUEST,
		TEXT(request, "the end must be after the start"));
	return false;
}

/* ---- refusals of the ledger ---- */

__attribute__((format(printf, 2, 3))) static void append(
	char text[DETAIL_MAX], const char *format, ...)
{
	size_t size = strlen(text);
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(text + size, DETAIL_MAX - size, format, arguments);
	va_end(arguments);
}

static void append_window(char text[DETAIL_MAX],
	const struct airway_request *request, time_ms start, time_ms end)
{
	char from[TIME_SIZE], to[TIME_SIZE];
	append(text, TEXT(request, "%s to %s"), rfc3339_write(from, start),
		rfc3339_write(to, end));
}

/* Append the name of the port's rule that has refused, and its owner's words.
 */
static void append_rule(
	char text[DETAIL_MAX], const struct airway_request *request)
{
	const struct perch_outcome *refusal = &request->refusal;
	if (refusal->is_price)
		append(text, TEXT(request, ". The price %s cannot be computed"),
			refusal->rule);
	else
		append(text, TEXT(request, ". Rule %s: %s"), refusal->rule,
			request->is_japanese && refusal->text_ja[0] != '\0'
				? refusal->text_ja
				: refusal->text);

	if (refusal->unknown[0] != '\0')
		append(text, TEXT(request, " (`%s` is not known)"),
			refusal->unknown);
}

/* The API's users know neither the ledger's names nor its other operations. */
static const char *cause_of(
	char out[CAUSE_TEXT_SIZE], const struct airway_request *request)
{
	struct refusal_facts facts = {0};
	unsigned kind = request->refused_kind;

	refusal_facts_add_outcome(&facts, &request->refusal);
	if (kind == PERCH_OP_CANCEL || kind == PERCH_OP_AMEND)
		refusal_facts_add_op(&facts, kind, view_text(""));
	return cause_text(out, (enum refusal)request->refusal.code, facts.text,
		request->is_japanese);
}

void airway_explain(struct airway_request *request, const char *id)
{
	const struct perch_outcome *refusal = &request->refusal;
	const char *comma = TEXT(request, ", ");
	char text[DETAIL_MAX] = "", cause[CAUSE_TEXT_SIZE];

	if (refusal->code == REFUSAL_DEVICE_ROLE) {
		airway_refuse(request, HTTP_FORBIDDEN,
			TEXT(request, "%s: this service signs with a device "
				      "whose role does "
				      "not permit this (device_role); ask a "
				      "manager to "
				      "change it: a company needs the role "
				      "book, and a "
				      "port's bans and prices need manage"),
			id);
		return;
	}

	if (refusal->code == REFUSAL_MALFORMED &&
		state_protocol(request->airway->replay.state).version <
			PROTOCOL_NEWEST) {
		airway_refuse(request, HTTP_CONFLICT, "%s: %s (old_protocol)",
			id, po_text(request->is_japanese, OLD_PROTOCOL_TEXT));
		return;
	}

	append(text, "%s: %s (%s)", id, cause_of(cause, request),
		perch_refusal_name(refusal->code));
	if (refusal->has_rule)
		append_rule(text, request);
	if (refusal->has_quote)
		append(text,
			TEXT(request,
				". It costs %llu %s now; request "
				"resourcePriceList for this window, and book "
				"again. If the booking is still refused, an "
				"hour of overstay or the alternate costs more "
				"than the service's --max-untold"),
			(unsigned long long)refusal->price, refusal->currency);

	for (size_t i = 0; i < refusal->conflicts_count; i++) {
		const struct perch_conflict *other = &refusal->conflicts[i];
		append(text, "%s%s ",
			i > 0 ? comma : TEXT(request, ". In the way: "),
			other->operator_name[0] != '\0'
				? other->operator_name
				: TEXT(request, "(confidential)"));
		append_window(text, request, other->start, other->end);
	}

	for (size_t i = 0; i < refusal->free_count; i++) {
		append(text, "%s",
			i > 0 ? comma : TEXT(request, ". Next free slots: "));
		append_window(text, request, refusal->free[i].start,
			refusal->free[i].end);
	}

	airway_refuse(request, HTTP_CONFLICT, "%s", text);
}
