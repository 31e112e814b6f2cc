/* airway/call.c -- check the input of a call, and write its answer. Each error
 * is a sentence for people, in English or Japanese. */
#include "call.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum { DETAIL_MAX = 2048 }; /* more than the longest sentence needs */

bool call_admit(struct api_call *call)
{
	return scheduler_admit(
		&call->airway->scheduler, &call->ticket, clock_monotonic_us());
}

void call_queue(struct api_call *call)
{
	scheduler_enqueue(
		&call->airway->scheduler, &call->ticket, clock_monotonic_us());
}

void call_charge(struct api_call *call, uint64_t cost_us)
{
	scheduler_charge(&call->airway->scheduler, &call->ticket, cost_us,
		clock_monotonic_us());
}

/* The text is taken. */
static void keep_answer(struct api_call *call, char *text)
{
	CHECK(text != NULL);
	call->answer = text;
	call->answer_size = strlen(text);
	if (call->company != NULL)
		call->company->unread_bytes += call->answer_size;
}

static void finish(struct api_call *call, unsigned status, cJSON *object)
{
	CHECK(call->status == 0);
	call->status = status;
	if (object != NULL)
		keep_answer(call, cJSON_PrintUnformatted(object));
	cJSON_Delete(object);
}

void call_answer_text(struct api_call *call, const char *text)
{
	finish(call, MHD_HTTP_OK, NULL);
	keep_answer(call, strdup(text));
}

void call_answer(struct api_call *call, cJSON *object)
{
	finish(call, MHD_HTTP_OK, object);
}

void call_refuse(
	struct api_call *call, unsigned status, const char *format, ...)
{
	char text[DETAIL_MAX];
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	cJSON *object = cJSON_CreateObject();
	cJSON_AddStringToObject(object, "errorDetail", text);
	finish(call, status, object);
}

void call_fail(struct api_call *call)
{
	call_refuse(call, MHD_HTTP_INTERNAL_SERVER_ERROR,
		TEXT(call, "this service cannot use its database; its log has "
			   "the cause"));
}

void call_forbid(struct api_call *call)
{
	call_refuse(
		call, MHD_HTTP_FORBIDDEN, TEXT(call, "this is not permitted"));
}

void call_refuse_busy(struct api_call *call)
{
	call_refuse(call, MHD_HTTP_TOO_MANY_REQUESTS,
		TEXT(call, "too many calls of this company are open; wait for "
			   "their answers"));
}

void call_refuse_port(struct api_call *call, const char *id)
{
	call_refuse(call, MHD_HTTP_BAD_REQUEST,
		TEXT(call, "there is no port %s; see GET /info/list"), id);
}

/* ---- input ---- */

/* Return a format with the field's name, min and max. */
static const char *expected(const struct api_call *call, enum field_type type)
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

	return TEXT(call, formats[type]);
}

bool call_check(struct api_call *call, cJSON *to, const struct field *table,
	const cJSON *from)
{
	const struct field *wrong = fields_read(to, table, from);
	if (wrong != NULL)
		call_refuse(call, MHD_HTTP_BAD_REQUEST,
			expected(call, wrong->type), wrong->name, wrong->min,
			wrong->max);
	return wrong == NULL;
}

bool call_read(struct api_call *call, const struct field *table)
{
	return call_check(call, call->values, table, call->input);
}

bool call_read_id(struct api_call *call)
{
	static const struct field fields[] = {
		{"id", FIELD_UUID, .is_required = true}, {0}};
	return call_read(call, fields);
}

bool call_check_window(struct api_call *call, time_ms start, time_ms end)
{
	if (start < end)
		return true;
	call_refuse(call, MHD_HTTP_BAD_REQUEST,
		TEXT(call, "give an end after the start"));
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

static void append_window(char text[DETAIL_MAX], const struct api_call *call,
	time_ms start, time_ms end)
{
	char from[TIME_SIZE], to[TIME_SIZE];
	append(text, TEXT(call, "%s to %s"), rfc3339_write(from, start),
		rfc3339_write(to, end));
}

/* Append the name of the port's rule that has refused, and its owner's words.
 */
static void append_rule(char text[DETAIL_MAX], const struct api_call *call)
{
	const struct perch_outcome *refusal = &call->refusal;
	if (refusal->is_price)
		append(text, TEXT(call, ". The price %s cannot be computed"),
			refusal->rule);
	else
		append(text, TEXT(call, ". Rule %s: %s"), refusal->rule,
			call->is_japanese && refusal->text_ja[0] != '\0'
				? refusal->text_ja
				: refusal->text);

	if (refusal->unknown[0] != '\0')
		append(text, TEXT(call, " (`%s` is not known)"),
			refusal->unknown);
}

void call_explain(struct api_call *call, const char *id)
{
	const struct perch_outcome *refusal = &call->refusal;
	const char *comma = TEXT(call, ", ");
	char text[DETAIL_MAX] = "";

	append(text, "%s: %s (%s)", id,
		perch_refusal_text(
			refusal->code, call->is_japanese ? "ja" : "en"),
		perch_refusal_name(refusal->code));
	if (refusal->has_rule)
		append_rule(text, call);
	if (refusal->has_quote)
		append(text,
			TEXT(call,
				". It costs %llu %s now; ask resourcePriceList "
				"for this window, and book again. If that "
				"fails, an hour of overstay costs more than "
				"the service's --max-untold"),
			(unsigned long long)refusal->price, refusal->currency);

	for (size_t i = 0; i < refusal->conflicts_count; i++) {
		const struct perch_conflict *other = &refusal->conflicts[i];
		append(text, "%s%s ",
			i > 0 ? comma : TEXT(call, ". In the way: "),
			other->operator_name[0] != '\0'
				? other->operator_name
				: TEXT(call, "(confidential)"));
		append_window(text, call, other->start, other->end);
	}

	for (size_t i = 0; i < refusal->free_count; i++) {
		append(text, "%s",
			i > 0 ? comma : TEXT(call, ". Next free slots: "));
		append_window(text, call, refusal->free[i].start,
			refusal->free[i].end);
	}

	call_refuse(call, MHD_HTTP_CONFLICT, "%s", text);
}
