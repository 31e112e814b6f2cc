/* lab/link.c -- reads a link, which may come from a stranger. */
#include "link.h"

#include <stdio.h>
#include <string.h>

const char *const lab_lie_words[] = {
	"no", "silent", "two", "state", "censor", NULL};

static const struct {
	const char *word, *arguments;
} commands[] = {
#define X(name, word, arguments) {word, arguments},
	CLICK_LIST(X)
#undef X
};

/* Remove the text up to a separator, and the separator. Return that text. */
static struct view take(struct view *text, uint8_t separator)
{
	size_t size = 0;
	while (size < text->size && text->data[size] != separator)
		size++;
	struct view first = view_of(text->data, size);
	size += size < text->size;
	*text = view_of(text->data + size, text->size - size);
	return first;
}

static bool is(struct view text, const char *word)
{
	return view_equal(text, view_text(word));
}

/* Find the value of a name. If the link has it twice, the first one counts. An
 * empty value is none. */
static bool find(struct view *value, struct view text, const char *name)
{
	while (text.size > 0) {
		*value = take(&text, '&');
		if (is(take(value, '='), name))
			return value->size > 0;
	}
	return false;
}

static bool read_number(
	int64_t *out, struct view text, int64_t min, int64_t max)
{
	bool is_negative = text.size > 1 && text.data[0] == '-';
	int64_t number = 0;
	if (text.size == 0 || text.size > 12)
		return false;
	for (size_t i = is_negative; i < text.size; i++) {
		if (text.data[i] < '0' || text.data[i] > '9')
			return false;
		number = 10 * number + (text.data[i] - '0');
	}
	*out = is_negative ? -number : number;
	return *out >= min && *out <= max;
}

/* ---- clicks ---- */

static bool read_set(int64_t *out, struct view text, uint32_t nodes)
{
	*out = 0;
	for (size_t i = 0; i < text.size; i++) {
		uint32_t node = (uint32_t)(text.data[i] - 'A');
		if (text.data[i] != 'Z' && node >= nodes)
			return false;
		*out |= 1 << (text.data[i] == 'Z' ? LAB_ETCD : node);
	}
	return text.size > 0;
}

static bool read_argument(
	int64_t *out, char kind, struct view text, uint32_t nodes)
{
	if (kind == 's')
		return read_set(out, text, nodes);
	if (kind == 'f')
		return read_number(out, text, 1, 20);
	if (kind == 't')
		return read_number(out, text, -3600, 3600);
	if (kind == 'n') {
		*out = text.size == 1 ? text.data[0] - 'A' : -1;
		return *out >= 0 && *out < nodes;
	}
	for (*out = 0; lab_lie_words[*out] != NULL; ++*out) {
		if (is(text, lab_lie_words[*out]))
			return true;
	}
	return false;
}

/* Return NULL, or what is wrong with the click. */
static const char *read_click(
	struct click *out, struct view text, uint32_t nodes, int64_t from_us)
{
	size_t command = 0,
	       command_count = sizeof(commands) / sizeof(*commands);
	*out = (struct click){0};
	if (!read_number(&out->at_us, take(&text, '.'), from_us, LAB_END_US))
		return "a wrong time, or an earlier one than the click before";
	struct view word = take(&text, '.');
	while (command < command_count && !is(word, commands[command].word))
		command++;
	if (command == command_count)
		return "an unknown command";
	out->command = (enum click_command)command;
	for (size_t i = 0; commands[command].arguments[i] != '\0'; i++) {
		int64_t value = 0;
		if (!read_argument(&value, commands[command].arguments[i],
			    take(&text, '.'), nodes))
			return "an unknown node, or another wrong argument";
		out->arguments[i] = (int32_t)value;
	}
	return text.size > 0 ? "too many arguments" : NULL;
}

static bool read_clicks(
	struct lab_link *out, char error[LAB_ERROR_MAX], struct view text)
{
	int64_t from_us = 0;
	while (text.size > 0) {
		struct click *click = &out->clicks[out->click_count];
		const char *wrong =
			out->click_count++ == LAB_CLICKS_MAX
				? "no room: a run has 200 clicks at most"
				: read_click(click, take(&text, ','),
					  out->nodes, from_us);
		if (wrong) {
			snprintf(error, LAB_ERROR_MAX,
				"Click %zu of the link has %s. Copy the whole "
				"link again, or remove that click from \"do\".",
				out->click_count, wrong);
			return false;
		}
		from_us = click->at_us;
	}
	return true;
}

/* ---- settings ---- */

/* The names of a link. Only the page reads the last three. */
static const char *const names[] = {"engine", "vs", "seed", "nodes",
	"max_faulty", "at", "do", "story", "turns", "guess", NULL};

static bool is_name(struct view text)
{
	size_t i = 0;
	while (names[i] != NULL && !is(text, names[i]))
		i++;
	return names[i] != NULL;
}

/* Refuse an unknown name: without its value, the run would be another one than
 * the link's author has seen. */
static bool check_names(char error[LAB_ERROR_MAX], struct view text)
{
	while (text.size > 0) {
		struct view value = take(&text, '&'), name = take(&value, '=');
		if (value.size == 0 || is_name(name))
			continue;

		/* The error may go to a terminal, so it is printable ASCII. */
		char shown[33] = "";
		for (size_t i = 0; i < name.size && i + 1 < sizeof(shown);
			i++) {
			uint8_t byte = name.data[i];
			shown[i] = byte < ' ' || byte > '~' ? '?' : (char)byte;
		}
		snprintf(error, LAB_ERROR_MAX,
			"The link has the unknown name \"%s\". Use engine, vs, "
			"seed, nodes, max_faulty, at or do.",
			shown);
		return false;
	}
	return true;
}

/* Leave `*out` as it is if the link lacks the name. */
static bool read_setting(int64_t *out, char error[LAB_ERROR_MAX],
	struct view text, const char *name, int64_t min, int64_t max)
{
	struct view value;
	if (!find(&value, text, name) || read_number(out, value, min, max))
		return true;
	snprintf(error, LAB_ERROR_MAX,
		"The link has a wrong value for \"%s\". Use a number from %lld "
		"to %lld.",
		name, (long long)min, (long long)max);
	return false;
}

static bool read_engine(const struct engine_ops **out,
	char error[LAB_ERROR_MAX], struct view text, const char *name)
{
	struct view value;
	if (!find(&value, text, name))
		return true;
	for (size_t i = 0; engines[i] != NULL; i++) {
		*out = engines[i];
		if (is(value, engines[i]->name))
			return true;
	}
	snprintf(error, LAB_ERROR_MAX,
		"The link names an engine in \"%s\" that this build lacks. Use "
		"the build that made the link, or another engine.",
		name);
	return false;
}

bool lab_link_read(
	struct lab_link *out, char error[LAB_ERROR_MAX], struct view text)
{
	int64_t seed = 1, nodes = 5, max_faulty = 0;
	struct view clicks;

	if (text.size > 0 && memchr(text.data, '#', text.size))
		take(&text, '#');

	out->engine = engine_find("raft");
	out->second_engine = NULL;
	out->at_us = 0;
	out->click_count = 0;

	if (!check_names(error, text) ||
		!read_engine(&out->engine, error, text, "engine") ||
		!read_engine(&out->second_engine, error, text, "vs") ||
		!read_setting(&seed, error, text, "seed", 0, UINT32_MAX) ||
		!read_setting(&nodes, error, text, "nodes", 2, LAB_NODES_MAX) ||
		!read_setting(&max_faulty, error, text, "max_faulty", 0,
			(nodes - 1) / 3) ||
		!read_setting(&out->at_us, error, text, "at", 0, LAB_END_US))
		return false;

	out->seed = (uint32_t)seed;
	out->nodes = (uint32_t)nodes;
	out->max_faulty = (uint32_t)max_faulty;
	return !find(&clicks, text, "do") || read_clicks(out, error, clicks);
}
