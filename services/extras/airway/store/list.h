/* airway/store/list.h -- lists, with their order and their pages. */
#ifndef PERCH_AIRWAY_LIST_H
#define PERCH_AIRWAY_LIST_H

#include "airway/airway.h"

enum { PAGE_ROWS_MAX = 100 };

struct listing {
	/* SQL. A row whose first column is null is left out: it stands for a
	 * place that was searched in vain. */
	const char *rows;
	bool has_no_index; /* all rows are read, whatever the filter is */
	/* The rows that fail this condition are left out; NULL: none. Unlike a
	 * WHERE in `rows`, it lets a turn end among them. */
	const char *filter;
	const char *key;     /* the column that names a row */
	const char *columns; /* those that the answer has */
	const char *order;   /* decides where sortColumns does not */
	/* Add the fields that SQL cannot compute. May be NULL. */
	cJSON *(*complete)(const struct airway_request *request, cJSON *row);
	/* Optional: SQL for only the first :perPage rows in `order`, and a
	 * function that counts all rows without reading them; -1: an error. */
	const char *first_rows;
	int64_t (*count)(const struct airway_request *request);
};

/* Answer with a list, whose filters are in request->values. If that takes more
 * turns, the request has a `list`, and goes on with list_go_on. */
void list_serve(struct airway_request *request, const struct listing *listing);
void list_go_on(struct airway_request *request);
void list_close(struct airway_request *request);
/* Free the lists whose next page was not asked for in time. Call this once a
 * second, and with INT64_MAX at the end. */
void lists_expire(struct airway *airway, time_ms now);

#endif
