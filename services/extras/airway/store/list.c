/* airway/store/list.c -- sort the rows of a list, and cut out a page.
 *
 * A page needs all rows that pass the filters, for their order and their
 * number. So a list takes a few rows in each turn of its company (rates.h).
 * It copies them into a temporary database, whose index sorts them, and then
 * writes the answer from there. Blocks arrive meanwhile: a long list has each
 * row that exists from its start to its end, and has it once.
 *
 * A company keeps the copy of its last list for a while. If it asks for the
 * next page, the answer goes on there. So all pages together read each row
 * once, and agree with each other.
 *
 * If a listing has `first_rows`, its first page copies only these. The second
 * page copies the rest, and leaves out the rows of the first page.
 */
#include "list.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "airway/request.h"
#include "db.h"
#include "airway/ledger/ledger.h"

enum {
	ROWS_MAX = 10000, /* limits an answer without pages */
	/* A list reads so many rows at most. That takes some seconds, and is
	 * enough for the pads of all ports. */
	READ_ROWS_MAX = 300000,
	STEP_ROWS = 64,      /* take about half a millisecond */
	KEPT_MS = 10000,     /* how long a copy waits for the next page */
	KEPT_AGE_MS = 60000, /* the greatest age of its rows */
	SQL_MAX = 8192,
};

struct open_list {
	const struct listing *listing;
	int64_t page, per_page; /* 0: the list has no pages */
	/* The first column says if a row passes the filter. NULL: all rows are
	 * copied. */
	sqlite3_stmt *source;
	int64_t steps, total;
	bool is_partial;     /* only the first page is copied */
	int64_t counted;     /* the number of all rows, in that case */
	int64_t read, empty; /* rows of `source`, and those of nulls */
	sqlite3 *copy;
	sqlite3_stmt *insert, *sorted;
	int64_t position, first, end; /* the answer has the rows [first, end) */
	sqlite3_str *answer;
	char *question; /* the request's parameters, less its page */
	time_ms opened_at, answered_at; /* monotonic */
};

static const struct field paging[] = {
	{"perPage", FIELD_INTEGER, 1, PAGE_ROWS_MAX},
	{"page", FIELD_INTEGER, 1, INT32_MAX},
	{"sortOrders", FIELD_DIGITS, 0, 1},
	{"sortColumns", FIELD_TEXT, 1, 200},
	{0},
};

/* ---- the start ---- */

/* Run a text, which is taken. Return a code of SQLite, as those below do. */
static int execute(sqlite3 *db, char *sql)
{
	CHECK(sql != NULL);
	int code = sqlite3_exec(db, sql, NULL, NULL, NULL);
	sqlite3_free(sql);
	return code;
}

static int prepare(sqlite3_stmt **out, sqlite3 *db, char *sql)
{
	CHECK(sql != NULL);
	int code = sqlite3_prepare_v2(db, sql, -1, out, NULL);
	sqlite3_free(sql);
	return code;
}

/* SQLite keeps a database without a name in memory, until it has 2 MB. */
static int open_copy(struct open_list *list)
{
	sqlite3_str *create = sqlite3_str_new(NULL);
	sqlite3_str *insert = sqlite3_str_new(NULL);

	sqlite3_str_appendall(create,
		"PRAGMA journal_mode = OFF; BEGIN; CREATE TABLE list (");
	sqlite3_str_appendall(insert, "INSERT OR IGNORE INTO list VALUES (");
	for (int i = 1; i < sqlite3_column_count(list->source); i++) {
		sqlite3_str_appendf(
			create, "[%s], ", sqlite3_column_name(list->source, i));
		sqlite3_str_appendall(insert, i == 1 ? "?" : ", ?");
	}
	sqlite3_str_appendf(create, "UNIQUE (%s))", list->listing->key);
	sqlite3_str_appendall(insert, ")");

	CHECK(sqlite3_open("", &list->copy) == SQLITE_OK);
	int created = execute(list->copy, sqlite3_str_finish(create));
	int code =
		prepare(&list->insert, list->copy, sqlite3_str_finish(insert));
	return created != SQLITE_OK ? created : code;
}

/* SQLITE_ERROR: the request's order is wrong. */
static int set_order(struct open_list *list, const cJSON *values)
{
	const struct listing *listing = list->listing;
	char order[ORDER_SIZE];

	if (!order_write(order, field_text(values, "sortColumns"),
		    field_text(values, "sortOrders")))
		return SQLITE_ERROR;

	int code = execute(list->copy,
		sqlite3_mprintf("CREATE INDEX sorted ON list (%s%s)", order,
			listing->order));
	if (code != SQLITE_OK)
		return code;
	return prepare(&list->sorted, list->copy,
		sqlite3_mprintf("SELECT %s FROM list ORDER BY %s%s",
			listing->columns, order, listing->order));
}

static void fail(struct airway_request *request, int code)
{
	log_error("database",
		"cannot make a list: %s; check whether the disk of --data or "
		"of /var/tmp is full or damaged",
		sqlite3_errstr(code));
	airway_fail(request);
}

static char *question_of(const struct airway_request *request)
{
	cJSON *values = cJSON_Duplicate(request->values, true);

	cJSON_DeleteItemFromObjectCaseSensitive(values, "page");
	cJSON_DeleteItemFromObjectCaseSensitive(values, "now");
	char *text = cJSON_PrintUnformatted(values);
	CHECK(text != NULL);
	cJSON_Delete(values);
	return text;
}

static void begin_answer(struct airway_request *request, struct open_list *list)
{
	request->list = list;
	request->http.ticket.step = AIRWAY_STEP_LOCAL;
	request->http.ticket.has_no_timeout = true;
	list->page = field_integer(request->values, "page", 0);
	list->answer = sqlite3_str_new(NULL);
	sqlite3_str_appendall(list->answer, "{\"data\":[");
}

static void open_source(struct airway_request *request, struct open_list *list)
{
	const struct listing *listing = list->listing;
	char sql[SQL_MAX];

	int size = snprintf(sql, SQL_MAX, "SELECT %s, * FROM (%s)",
		listing->filter == NULL ? "1" : listing->filter,
		list->is_partial ? listing->first_rows : listing->rows);
	CHECK(size < SQL_MAX);
	list->source = db_borrow(sql, request->values);
	list->opened_at = clock_monotonic();
}

/* Begin to copy the rows that the first page did not have. The next pages have
 * all of them, even a row that now sorts before the first page's last one. */
static void open_rest(struct airway_request *request, struct open_list *list)
{
	const struct listing *listing = list->listing;

	list->is_partial = false;
	list->total = sqlite3_total_changes64(list->copy);
	open_source(request, list);

	sqlite3_finalize(list->sorted);
	int code = prepare(&list->sorted, list->copy,
		sqlite3_mprintf("SELECT %s FROM list INDEXED BY sorted"
				" WHERE rowid > %lld ORDER BY %s",
			listing->columns, (long long)list->per_page,
			listing->order));
	if (code != SQLITE_OK || list->source == NULL)
		fail(request, code != SQLITE_OK ? code : SQLITE_CANTOPEN);
}

/* Go on with the company's last list. False: the request is not for its next
 * page.
 */
static bool reopen_list(
	struct airway_request *request, const struct listing *listing)
{
	struct open_list *list = request->company->list;

	if (list == NULL || list->listing != listing ||
		field_integer(request->values, "page", 0) != list->page + 1)
		return false;

	char *question = question_of(request);
	bool is_same = strcmp(question, list->question) == 0;
	cJSON_free(question);
	if (!is_same)
		return false;

	request->company->list = NULL;
	sqlite3_free(sqlite3_str_finish(list->answer));
	begin_answer(request, list);
	list->position = list->first = list->end;
	list->end += list->per_page;
	if (list->is_partial)
		open_rest(request, list);
	return true;
}

static void open_list(
	struct airway_request *request, const struct listing *listing)
{
	struct open_list *list = calloc(1, sizeof(*list));

	CHECK(list != NULL);
	begin_answer(request, list);
	list->listing = listing;
	list->per_page = field_integer(request->values, "perPage", 0);
	list->question = question_of(request);
	list->is_partial = listing->first_rows != NULL && list->page == 1 &&
			   field_of(request->values, "sortColumns") == NULL;
	if (list->is_partial)
		list->counted = listing->count(request);
	open_source(request, list);

	int code = list->source == NULL || list->counted < 0 ? SQLITE_CANTOPEN
							     : open_copy(list);
	if (code == SQLITE_OK &&
		(code = set_order(list, request->values)) == SQLITE_ERROR)
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request,
				"sortColumns: specify one field of the list's "
				"elements for each number in sortOrders"));
	else if (code != SQLITE_OK)
		fail(request, code);
}

static void list_free(struct open_list **freed)
{
	struct open_list *list = *freed;
	if (list == NULL)
		return;

	db_release(&list->source);
	sqlite3_finalize(list->insert);
	sqlite3_finalize(list->sorted);
	sqlite3_close(list->copy);
	sqlite3_free(sqlite3_str_finish(list->answer));
	cJSON_free(list->question);
	free(list);
	*freed = NULL;
}

void list_close(struct airway_request *request)
{
	list_free(&request->list);
}

void lists_expire(struct airway *airway, time_ms now)
{
	for (size_t i = 0; i < airway->company_count; i++) {
		struct open_list **list = &airway->companies[i].list;

		if (*list != NULL &&
			(now - (*list)->answered_at > KEPT_MS ||
				now - (*list)->opened_at > KEPT_AGE_MS))
			list_free(list);
	}
}

/* ---- the turns: these return SQLITE_ROW while work is left ---- */

static int copy_row(struct open_list *list)
{
	int code = sqlite3_step(list->source);
	if (code != SQLITE_ROW)
		return code;

	bool is_empty = sqlite3_column_type(list->source, 1) == SQLITE_NULL;
	*(is_empty ? &list->empty : &list->read) += 1;
	if (is_empty || !sqlite3_column_int(list->source, 0))
		return code;

	for (int i = 1; i < sqlite3_column_count(list->source); i++)
		sqlite3_bind_value(
			list->insert, i, sqlite3_column_value(list->source, i));
	code = sqlite3_step(list->insert);
	sqlite3_reset(list->insert);
	list->total += sqlite3_changes(list->copy);
	return code == SQLITE_DONE ? SQLITE_ROW : code;
}

static int copy_rows(struct open_list *list)
{
	int code = SQLITE_ROW;
	for (int i = 0; i < STEP_ROWS && code == SQLITE_ROW; i++)
		code = copy_row(list);

	int steps = db_take_steps(list->source);
	db_check_steps(list->source, steps, 0);
	list->steps += steps;
	if (code != SQLITE_DONE)
		return code;

	db_check_steps(list->source, list->steps,
		list->empty + (list->listing->has_no_index ? list->read
							   : list->total));
	db_release(&list->source);
	if (list->is_partial && list->total == list->per_page &&
		list->counted > list->total)
		list->total = list->counted;
	list->first = (list->page - 1) * list->per_page;
	list->end = list->page == 0 ? ROWS_MAX : list->first + list->per_page;
	return list->first < list->total ? SQLITE_ROW : SQLITE_DONE;
}

static void write_row(struct airway_request *request, struct open_list *list)
{
	cJSON *row = db_read_row(list->sorted);
	if (list->listing->complete != NULL)
		list->listing->complete(request, row);

	char *text = cJSON_PrintUnformatted(row);
	CHECK(text != NULL);
	if (list->position > list->first)
		sqlite3_str_appendall(list->answer, ",");
	sqlite3_str_appendall(list->answer, text);
	cJSON_free(text);
	cJSON_Delete(row);
}

static int write_rows(struct airway_request *request, struct open_list *list)
{
	int code = SQLITE_ROW;

	for (int i = 0; i < STEP_ROWS && code == SQLITE_ROW; i++) {
		code = list->position < list->end ? sqlite3_step(list->sorted)
						  : SQLITE_DONE;
		if (code == SQLITE_ROW && list->position >= list->first)
			write_row(request, list);
		list->position++;
	}

	db_check_steps(list->sorted, db_take_steps(list->sorted), 0);
	return code;
}

/* Open data has no numbers about pages. Without pages, they are null. */
static void answer(struct airway_request *request, struct open_list *list)
{
	if (request->company->id == NULL)
		sqlite3_str_appendall(list->answer, "]}");
	else if (list->page == 0)
		sqlite3_str_appendall(list->answer,
			"],\"perPage\":null,\"currentPage\":null,"
			"\"lastPage\":null,\"total\":null}");
	else
		sqlite3_str_appendf(list->answer,
			"],\"perPage\":%lld,\"currentPage\":%lld,"
			"\"lastPage\":%lld,\"total\":%lld}",
			(long long)list->per_page, (long long)list->page,
			(long long)((list->total + list->per_page - 1) /
				    list->per_page),
			(long long)list->total);

	CHECK(sqlite3_str_errcode(list->answer) == SQLITE_OK);
	airway_answer_text(request, sqlite3_str_value(list->answer));

	if (list->page > 0 && list->end < list->total) {
		list_free(&request->company->list);
		list->answered_at = clock_monotonic();
		request->company->list = list;
		request->list = NULL;
	}
}

void list_go_on(struct airway_request *request)
{
	struct open_list *list = request->list;
	int code = list->source != NULL ? copy_rows(list) : SQLITE_ROW;

	if (code == SQLITE_ROW && list->source == NULL)
		code = write_rows(request, list);

	if (list->page == 0 && list->total > ROWS_MAX)
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request, "the list has more than %d elements; add "
				      "a filter, or request it in pages"),
			ROWS_MAX);
	else if (list->source != NULL && list->read > READ_ROWS_MAX)
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request, "the list would search more than %d "
				      "elements; specify a port, a company or "
				      "a shorter period"),
			READ_ROWS_MAX);
	else if (code == SQLITE_ROW)
		http_yield(&request->http);
	else if (code == SQLITE_DONE)
		answer(request, list);
	else
		fail(request, code);

	if (request->http.status != 0)
		list_close(request);
}

void list_serve(struct airway_request *request, const struct listing *listing)
{
	if (request->company->id != NULL && !airway_read(request, paging))
		return;
	if ((field_of(request->values, "page") == NULL) !=
		(field_of(request->values, "perPage") == NULL)) {
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request,
				"give both page and perPage, or neither"));
		return;
	}

	if (!ledger_is_fresh(request))
		return;
	if (!reopen_list(request, listing))
		open_list(request, listing);
	if (request->http.status == 0)
		list_go_on(request);
}
