/* contract/cause.c -- chooses the message that names the cause of a refusal. */
#include "contract/cause.h"

#include <string.h>

#include "base/check.h"
#include "base/view.h"
#include "po/po.h"

static const struct cause_row {
	enum refusal code;
	const char *conditions, *text;
} rows[] = {
#define COMMAND(code, command)
#define CAUSE(code, conditions, text) {REFUSAL_##code, conditions, text},
#include "contract/causes.def"
#undef CAUSE
#undef COMMAND
};

static const char *const commands[REFUSAL_LAST + 1] = {
#define COMMAND(code, command) [REFUSAL_##code] = command,
#define CAUSE(code, conditions, text)
#include "contract/causes.def"
#undef CAUSE
#undef COMMAND
};

/* Return the text before the separator, and remove both from `rest`. */
static struct view cut(struct view *rest, char separator)
{
	size_t size = 0;
	while (size < rest->size && rest->data[size] != (uint8_t)separator)
		size++;

	struct view part = view_of(rest->data, size);
	size += size < rest->size;
	*rest = view_of(rest->data + size, rest->size - size);
	return part;
}

static bool find_fact(struct view facts, struct view name, struct view *value)
{
	while (facts.size > 0) {
		*value = cut(&facts, '\n');
		if (view_equal(cut(value, '='), name))
			return true;
	}
	return false;
}

static bool meets(struct view facts, struct view condition)
{
	struct view choices = condition, value;
	struct view name = cut(&choices, '=');

	if (!find_fact(facts, name, &value))
		return false;
	if (name.size == condition.size)
		return true;

	do {
		if (view_equal(cut(&choices, '|'), value))
			return true;
	} while (choices.size > 0);
	return false;
}

static bool meets_all(struct view facts, struct view conditions)
{
	while (conditions.size > 0) {
		if (!meets(facts, cut(&conditions, ' ')))
			return false;
	}
	return true;
}

static bool append(char *out, size_t *used, struct view text)
{
	if (text.size >= CAUSE_TEXT_SIZE - *used)
		return false;

	memcpy(out + *used, text.data, text.size);
	*used += text.size;
	out[*used] = '\0';
	return true;
}

/* Replace each {name} by its fact. False: a fact is missing, or too long. */
static bool fill(char *out, const char *message, struct view facts)
{
	struct view rest = view_text(message), value;
	size_t used = 0;

	while (append(out, &used, cut(&rest, '{'))) {
		if (rest.size == 0)
			return true;
		if (!find_fact(facts, cut(&rest, '}'), &value) ||
			value.size == 0 || !append(out, &used, value))
			return false;
	}
	return false;
}

const char *cause_text(char out[CAUSE_TEXT_SIZE], enum refusal code,
	const char *facts, bool is_japanese)
{
	struct view known = view_text(facts);

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (rows[i].code == code &&
			meets_all(known, view_text(rows[i].conditions)) &&
			fill(out, po_text(is_japanese, rows[i].text), known))
			return out;
	}

	CHECK(fill(out, refusal_text(code, is_japanese ? "ja" : "en"), known));
	return out;
}

const char *cause_command(enum refusal code)
{
	return (size_t)code <= REFUSAL_LAST ? commands[code] : NULL;
}
