/* web/api/profiles.c -- the display names and telephone numbers of ports and
 * operators, by their unique names.
 *
 * Blocks, reservations and refusals have only unique names. A page asks here
 * for those that it shows.
 */
#include "profiles.h"

#include <stdlib.h>
#include <string.h>

#include "web/request.h"

enum { NAMES_MAX = 64 }; /* ports in one request, and operators */

struct wanted {
	struct view name;
	unsigned found; /* number of operators with this name */
	uint32_t party;
};

static void put_value(struct json *json, const char *name, struct view text)
{
	if (text.size == 0)
		json_null(json, name);
	else
		json_view(json, name, text);
}

void put_profile(struct json *json, struct record_profile profile)
{
	put_value(json, "display_name", profile.display_name);
	put_value(json, "telephone", profile.telephone);
}

static void put_named(
	struct json *json, struct view name, struct record_profile profile)
{
	if (profile.display_name.size + profile.telephone.size == 0)
		return;

	json_object(json, NULL);
	json_view(json, "name", name);
	put_profile(json, profile);
	json_end(json);
}

static int compare_wanted(const void *left, const void *right)
{
	const struct wanted *a = left, *b = right;

	if (a->name.size != b->name.size)
		return a->name.size < b->name.size ? -1 : 1;
	return memcmp(a->name.data, b->name.data, a->name.size);
}

/* Read names with commas between them, and sort them for bsearch. Return false
 * after an answer with an error. */
static bool read_names(struct http_request *request, const char *parameter,
	struct wanted out[NAMES_MAX], size_t *count)
{
	const char *list = http_parameter(request, parameter);

	for (*count = 0; list != NULL; ++*count) {
		size_t size = strcspn(list, ",");

		if (*count == NAMES_MAX) {
			web_refuse(request, HTTP_BAD_REQUEST, "parameter",
				"%s: expected %d names at most; ask for the "
				"others in another request",
				parameter, NAMES_MAX);
			return false;
		}
		out[*count] = (struct wanted){.name = view_of(list, size)};
		list = list[size] == ',' ? list + size + 1 : NULL;
	}

	qsort(out, *count, sizeof(*out), compare_wanted);
	return true;
}

/* Operators from protocol version 1 can share a name. Such a name gets no
 * profile, or a pilot could call the wrong company. */
static void put_operators(struct json *json, const struct state *state,
	struct wanted *wanted, size_t count)
{
	for (uint32_t i = 0; count > 0 && i < state_party_count(state); i++) {
		struct key key = state_party_key(state, i);
		struct record_party party;

		if (!state_party(state, &key, &party) ||
			party.role != ROLE_OPERATOR)
			continue;

		struct wanted *match =
			bsearch(&(struct wanted){.name = party.name}, wanted,
				count, sizeof(*wanted), compare_wanted);
		if (match != NULL)
			*match = (struct wanted){
				match->name, match->found + 1, i};
	}

	json_array(json, "operators");
	for (size_t i = 0; i < count; i++) {
		if (wanted[i].found == 1)
			put_named(json, wanted[i].name,
				state_profile(state, wanted[i].party));
	}
	json_end(json);
}

static void serve_profiles(struct http_request *request)
{
	const struct state *state = web_of(request)->replay.state;
	struct wanted ports[NAMES_MAX], operators[NAMES_MAX];
	size_t port_count, operator_count, index;

	if (!read_names(request, "port", ports, &port_count) ||
		!read_names(request, "operator", operators, &operator_count))
		return;

	struct json *json = json_start();
	if (!put_as_of(request, json))
		return;

	json_array(json, "ports");
	for (size_t i = 0; i < port_count; i++) {
		if (state_port_find(state, ports[i].name, &index))
			put_named(json, ports[i].name,
				state_port_profile(state, index));
	}
	json_end(json);

	put_operators(json, state, operators, operator_count);
	web_answer(request, json);
}

const struct web_route routes_profiles[] = {
	{{"GET", "/api/v1/profiles"}, serve_profiles},
	{{0}},
};
