/* client/next_page.h -- derives the query for the next page of a list.
 *
 * The client and the evaluator both use this, so they agree on the query that a
 * `next_page_query` stands for.
 */
#ifndef PERCH_CLIENT_NEXT_PAGE_H
#define PERCH_CLIENT_NEXT_PAGE_H

#include "client/convert.h"
#include "gen/request.h"

/* An encoded query. That for a flight log is the longest one. */
struct page_query {
	uint8_t type;
	size_t size;
	uint8_t body[FLIGHT_LOG_QUERY_BYTES_MAX];
};

/* Write the query for the page after `answer`, which is the response to `query`
 * of this message type. Return false if no page follows, if the type is not
 * that of a list, or if either body is malformed. `room` is overwritten. */
bool page_query_next(struct page_query *out, union decoded_message *room,
	uint8_t type, struct view query, struct view answer);

#endif
