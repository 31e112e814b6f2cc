/* client/next_page.c -- see next_page.h. */
#include "client/next_page.h"

#include "gen/policy.h"
#include "gen/table.h"

/* Each of these returns the size of the next query, or 0 if there is none. */

static size_t next_inquire(struct page_query *out, struct inquire *page,
	struct view query, struct view answer)
{
	struct inquire_query next;

	if (inquire_query_decode(&next, query) != ERR_OK ||
		inquire_decode(page, answer) != ERR_OK || !page->more ||
		page->reservations_count == 0)
		return 0;
	next.start = page->reservations[page->reservations_count - 1].start;
	return inquire_query_encode(out->body, sizeof(out->body), &next);
}

static size_t next_timetable(struct page_query *out, struct timetable *page,
	struct view query, struct view answer)
{
	struct timetable_query next;

	if (timetable_query_decode(&next, query) != ERR_OK ||
		timetable_decode(page, answer) != ERR_OK || !page->more ||
		page->reservations_count == 0)
		return 0;
	next.from = page->reservations[page->reservations_count - 1].start;
	return timetable_query_encode(out->body, sizeof(out->body), &next);
}

static size_t next_history(struct page_query *out, struct history *page,
	struct view query, struct view answer)
{
	struct history_query next;

	if (history_query_decode(&next, query) != ERR_OK ||
		history_decode(page, answer) != ERR_OK || !page->more ||
		page->transitions_count == 0)
		return 0;
	next.after = page->transitions[page->transitions_count - 1].sequence;
	return history_query_encode(out->body, sizeof(out->body), &next);
}

static size_t next_flight_log(struct page_query *out, struct flight_log *page,
	struct view query, struct view answer)
{
	struct flight_log_query next;

	if (flight_log_query_decode(&next, query) != ERR_OK ||
		flight_log_decode(page, answer) != ERR_OK ||
		page->next.size == 0)
		return 0;
	next.next = page->next;
	return flight_log_query_encode(out->body, sizeof(out->body), &next);
}

static size_t next_statement(struct page_query *out, struct statement *page,
	struct view query, struct view answer)
{
	struct statement_query next;

	if (statement_query_decode(&next, query) != ERR_OK ||
		statement_decode(page, answer) != ERR_OK ||
		page->next.size == 0)
		return 0;
	next.next = page->next;
	return statement_query_encode(out->body, sizeof(out->body), &next);
}

bool page_query_next(struct page_query *out, union decoded_message *room,
	uint8_t type, struct view query, struct view answer)
{
	struct page_query next = {.type = type};

	if (type == MESSAGE_INQUIRE_QUERY)
		next.size = next_inquire(&next, &room->inquire, query, answer);
	else if (type == MESSAGE_TIMETABLE_QUERY)
		next.size =
			next_timetable(&next, &room->timetable, query, answer);
	else if (type == MESSAGE_HISTORY_QUERY)
		next.size = next_history(&next, &room->history, query, answer);
	else if (type == MESSAGE_FLIGHT_LOG_QUERY)
		next.size = next_flight_log(
			&next, &room->flight_log, query, answer);
	else if (type == MESSAGE_STATEMENT_QUERY)
		next.size =
			next_statement(&next, &room->statement, query, answer);

	if (next.size > 0)
		*out = next;
	return next.size > 0;
}
