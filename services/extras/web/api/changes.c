/* web/api/changes.c -- the last changes of reservations, by port.
 *
 * The changes are numbered from 1 on, and lie in a ring. Those of one port form
 * a list, newest first, so a question reads few changes of other ports.
 */
#include "changes.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "web/request.h"
#include "ports.h"

enum { CHANGES_MAX = 65536, LISTS = 16384, ANSWER_CHANGES_MAX = 1000 };

struct stored_change {
	uint64_t height;
	time_ms time;
	uint64_t previous; /* number of the next one in its list; 0: none */
	char port[PERCH_NAME_MAX + 1]; /* its own, or the one that it left */
	bool has_moved;
	struct reservation_change change;
};

struct change_ring {
	uint64_t count;
	uint64_t lost_height; /* the ring has all changes of later blocks */
	time_ms lost_time;    /* the time of that block */
	uint64_t newest[LISTS];
	struct stored_change ring[CHANGES_MAX];
};

static struct change_ring *changes_of(struct web *web)
{
	if (web->changes == NULL)
		web->changes = calloc(1, sizeof(*web->changes));
	CHECK(web->changes != NULL);
	return web->changes;
}

/* Ports may share a list. Only the authority chooses their names. */
static size_t list_of(const char *port)
{
	size_t sum = 0;

	for (; *port != '\0'; port++)
		sum = sum * 31 + (uint8_t)*port;
	return sum % LISTS;
}

static void store(struct change_ring *changes, const struct perch_block *block,
	const struct reservation_change *change, const char *port,
	bool has_moved)
{
	struct stored_change *stored =
		&changes->ring[++changes->count % CHANGES_MAX];
	uint64_t *newest = &changes->newest[list_of(port)];

	if (stored->height > changes->lost_height) {
		changes->lost_height = stored->height;
		changes->lost_time = stored->time;
	}

	*stored = (struct stored_change){.height = block->height,
		.time = block->time,
		.previous = *newest,
		.has_moved = has_moved,
		.change = *change};
	memcpy(stored->port, port, strlen(port));
	*newest = changes->count;
}

void changes_take(struct web *web, const struct perch_block *block)
{
	const struct transitions *transitions = &web->replay.transitions;
	struct change_ring *changes = changes_of(web);
	size_t count = transitions_stored(transitions);

	if (count > CHANGES_MAX || transitions->lost > transitions->more_max) {
		changes_restart(web, block->height);
		return;
	}

	for (size_t i = 0; i < count; i++) {
		const struct transition *transition =
			transitions_at(transitions, i);
		const char *left = transition->left_port;
		bool has_moved = left[0] != '\0';
		struct reservation_change change;

		change_of(&change, transition);
		store(changes, block, &change, change.reservation.port,
			has_moved);
		if (has_moved && strcmp(left, change.reservation.port) != 0)
			store(changes, block, &change, left, true);
	}
}

/* After the nodes were restored, the ring has changes of later heights that are
 * no part of the ledger any more. */
void changes_restart(struct web *web, uint64_t height)
{
	struct change_ring *changes = changes_of(web);

	changes->lost_height = height;
	changes->lost_time = state_time(web->replay.state);
	memset(changes->newest, 0, sizeof(changes->newest));
}

time_ms changes_since(struct web *web)
{
	return changes_of(web)->lost_time;
}

const struct reservation_change *changes_next_ended(
	struct web *web, const char *port, uint64_t *cursor)
{
	const struct change_ring *changes = changes_of(web);
	uint64_t number =
		*cursor == 0 ? changes->newest[list_of(port)]
			     : changes->ring[*cursor % CHANGES_MAX].previous;

	while (number > 0 && changes->count - number < CHANGES_MAX) {
		const struct stored_change *stored =
			&changes->ring[number % CHANGES_MAX];

		if (stored->change.to >= RESERVATION_RELEASED &&
			strcmp(stored->port, port) == 0 &&
			strcmp(stored->change.reservation.port, port) == 0) {
			*cursor = number;
			return &stored->change;
		}
		number = stored->previous;
	}
	return NULL;
}

/* ---- answers ---- */

struct change_search {
	uint64_t from, to; /* a height, and a time */
	size_t count;
	uint64_t numbers[ANSWER_CHANGES_MAX];
};

/* Add a port's changes. Return false if the answer has no room for them. */
static bool collect(const struct change_ring *changes, const char *port,
	struct change_search *search)
{
	uint64_t number = changes->newest[list_of(port)];

	while (number > 0 && changes->count - number < CHANGES_MAX) {
		const struct stored_change *stored =
			&changes->ring[number % CHANGES_MAX];

		if (stored->height < search->from)
			break;

		if (strcmp(stored->port, port) == 0 &&
			(stored->has_moved ||
				(uint64_t)stored->change.reservation.start <
					search->to)) {
			if (search->count == ANSWER_CHANGES_MAX)
				return false;
			search->numbers[search->count++] = number;
		}
		number = stored->previous;
	}
	return true;
}

static int compare_numbers(const void *left, const void *right)
{
	const uint64_t *a = left, *b = right;

	return (*a > *b) - (*a < *b);
}

/* Find the changes, oldest first. Return false if some are missing. */
static bool find_changes(struct web *web, const struct port_set *set,
	struct change_search *search)
{
	const struct change_ring *changes = changes_of(web);

	if (search->from <= changes->lost_height)
		return false;

	for (size_t i = port_set_next(set, 0); i < set->end;
		i = port_set_next(set, i + 1)) {
		struct record_port port;
		char name[PERCH_NAME_MAX + 1];

		state_port_at(web->replay.state, i, &port);
		convert_text(name, sizeof(name), port.name);
		if (!collect(changes, name, search))
			return false;
	}

	qsort(search->numbers, search->count, sizeof(*search->numbers),
		compare_numbers);
	return true;
}

static void serve_changes(struct http_request *request)
{
	struct web *web = web_of(request);
	struct change_search search = {.to = INT64_MAX};
	struct port_set set;

	if (!web_number(request, "from", INT64_MAX, &search.from) ||
		!web_number(request, "to", INT64_MAX, &search.to))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json) || !select_ports(request, &set))
		return;
	if (search.from == 0 || set.count == 0) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"expected the parameters `port` and `from`; `from` is "
			"the height of the first block, 1 or more");
		return;
	}

	bool is_complete = find_changes(web, &set, &search);
	json_bool(json, "complete", is_complete);

	json_array(json, "changes");
	for (size_t i = 0; is_complete && i < search.count; i++) {
		const struct stored_change *stored =
			&web->changes->ring[search.numbers[i] % CHANGES_MAX];

		json_object(json, NULL);
		json_number(json, "height", (int64_t)stored->height);
		json_number(json, "time", stored->time);
		describe_change(json, &web->monitor, &stored->change);
		json_end(json);
	}
	json_end(json);

	web_answer(request, json);
}

const struct web_route routes_changes[] = {
	{{"GET", "/api/v1/changes"}, serve_changes},
	{{0}},
};
