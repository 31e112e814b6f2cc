/* airway/list.c -- sort the rows of a list, and cut out a page. */
#include "db.h"

#include <stdio.h>

#include "base/check.h"

enum {
	ROWS_MAX = 10000, /* limits an answer without pages */
	SQL_MAX = 8192,
};

static const struct field paging[] = {
	{"perPage", FIELD_INTEGER, 1, 100},
	{"page", FIELD_INTEGER, 1, INT32_MAX},
	{"sortOrders", FIELD_DIGITS, 0, 1},
	{"sortColumns", FIELD_TEXT, 1, 200},
	{0},
};

/* Write the statement for the page. False: the call is refused. */
static bool write_query(
	char sql[SQL_MAX], struct api_call *call, const struct listing *listing)
{
	char order[ORDER_SIZE];

	if ((member_of(call->values, "page") == NULL) !=
		(member_of(call->values, "perPage") == NULL)) {
		call_refuse(call, MHD_HTTP_BAD_REQUEST,
			TEXT(call, "give both page and perPage, or neither",
				"page と perPage は両方指定してください"));
		return false;
	}

	bool is_sound =
		order_write(order, member_text(call->values, "sortColumns"),
			member_text(call->values, "sortOrders"));

	/* A list that is too long is refused, so it need not be read to its
	 * end. */
	char limit[32] = "";
	if (member_of(call->values, "page") == NULL)
		snprintf(limit, sizeof(limit), " LIMIT %d", ROWS_MAX + 1);
	int size = snprintf(sql, SQL_MAX,
		"SELECT %s FROM (SELECT * FROM (%s)%s) AS list ORDER BY %s%s"
		" LIMIT coalesce(:perPage, -1)"
		" OFFSET coalesce((:page - 1) * :perPage, 0)",
		listing->columns, listing->rows, limit, order, listing->order);
	CHECK(size < SQL_MAX);

	if (is_sound && (order[0] == '\0' || db_is_valid(sql)))
		return true;
	call_refuse(call, MHD_HTTP_BAD_REQUEST,
		TEXT(call,
			"sortColumns: name a member of the list's elements for "
			"each number of sortOrders",
			"sortColumns: 一覧の項目名を sortOrders と"
			"同じ数だけ指定してください"));
	return false;
}

/* Add the numbers about the pages. Without pages, they are null. */
static bool add_pages(
	cJSON *answer, const cJSON *values, const struct listing *listing)
{
	char sql[SQL_MAX];
	snprintf(sql, sizeof(sql),
		"SELECT :perPage AS perPage, :page AS currentPage,"
		" (total + :perPage - 1) / :perPage AS lastPage, total FROM"
		" (SELECT CASE WHEN :page THEN (SELECT count(*) FROM (%s)) END"
		" AS total)",
		listing->rows);

	cJSON *row = db_row(sql, values);
	if (row == NULL)
		return false;

	while (row->child != NULL) {
		cJSON *member = cJSON_DetachItemViaPointer(row, row->child);
		cJSON_AddItemToObject(answer, member->string, member);
	}
	cJSON_Delete(row);
	return true;
}

static cJSON *read_page(
	struct api_call *call, const struct listing *listing, const char *sql)
{
	cJSON *answer = cJSON_CreateObject();
	cJSON *rows = db_rows(sql, call->values);
	cJSON_AddItemToObject(answer, "data", rows);

	if (rows == NULL || (call->company->id != NULL &&
				    !add_pages(answer, call->values, listing)))
		call_fail(call);
	else if (cJSON_GetArraySize(rows) > ROWS_MAX)
		call_refuse(call, MHD_HTTP_BAD_REQUEST,
			TEXT(call,
				"the list has more than %d elements; add a "
				"filter, or ask for pages",
				"該当が%d件を超えています。"
				"条件かページを指定してください"),
			ROWS_MAX);
	else
		return answer;

	cJSON_Delete(answer);
	return NULL;
}

cJSON *list_read(struct api_call *call, const struct listing *listing)
{
	char sql[SQL_MAX];

	if ((call->company->id != NULL && !call_read(call, paging)) ||
		!write_query(sql, call, listing) || !ledger_is_fresh(call))
		return NULL;
	return read_page(call, listing, sql);
}
