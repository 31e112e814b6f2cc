/* contract/policy/expression_parse.c -- parses an expression, by recursive
 * descent.
 *
 * There is one function for each level of the grammar in schemas/policy.abnf.
 * Each one adds the steps of its part, so the newest step is always the last
 * one of the part that was read. After the first fault, all of them do nothing.
 */
#include "contract/policy/expression_steps.h"

#include <string.h>

struct parser {
	struct view text;
	size_t at;
	enum expression_use use;
	unsigned nesting;
	uint8_t number_count;
	bool failed;
	struct expression_error error;
	struct expression out;
	struct expression_part *parts;
};

static struct text_span span_of(size_t from, size_t to)
{
	return (struct text_span){(uint16_t)from, (uint16_t)(to - from)};
}

static void fail(
	struct parser *p, enum expression_fault fault, struct text_span span)
{
	if (!p->failed)
		p->error = (struct expression_error){fault, span};
	p->failed = true;
}

/* ---- tokens ---- */

static bool is_digit(uint8_t c)
{
	return c >= '0' && c <= '9';
}

/* "25kg", "2.5" and "22:00" are one token each, and so is any text that is not
 * ASCII. */
static bool is_of_word(uint8_t c)
{
	return is_digit(c) || (c >= 'a' && c <= 'z') ||
	       (c >= 'A' && c <= 'Z') || c == '_' || c == ':' || c == '.' ||
	       c >= 0x80;
}

/* Return the next token, but do not take it. At the end, it is empty. */
static struct text_span peek(const struct parser *p)
{
	const uint8_t *text = p->text.data;
	size_t at = p->at, size = p->text.size;
	while (at < size && text[at] == ' ')
		at++;
	size_t end = at;
	while (end < size && is_of_word(text[end]))
		end++;
	if (end == at && at < size)
		end++;
	if (end == at + 1 && end < size && text[end] == '=' &&
		(text[at] == '<' || text[at] == '>' || text[at] == '=' ||
			text[at] == '!'))
		end++;
	return span_of(at, end);
}

static bool is_token(
	const struct parser *p, struct text_span token, const char *text)
{
	return token.size == strlen(text) &&
	       memcmp(p->text.data + token.at, text, token.size) == 0;
}

static bool take(struct parser *p, const char *text)
{
	struct text_span token = peek(p);
	if (p->failed || !is_token(p, token, text))
		return false;
	p->at = (size_t)token.at + token.size;
	return true;
}

/* Take an operator of the kinds `first` to `last`. */
static bool take_operator(struct parser *p, enum step_kind first,
	enum step_kind last, enum step_kind *kind)
{
	static const char *const texts[] = {"+", "-", "*", "/", "%", "<",
		"<=", ">", ">=", "==", "!=", "and", "or"};
	for (*kind = first; *kind <= last; (*kind)++) {
		if (take(p, texts[*kind - STEP_ADD]))
			return true;
	}
	return false;
}

/* ---- steps ---- */

/* The place at which a part begins, in the text and in the steps. */
struct beginning {
	size_t at;
	uint8_t step;
};

static struct beginning begin(const struct parser *p)
{
	return (struct beginning){peek(p).at, p->out.count};
}

/* Add the last step of the part that has been read since `from`. */
static void add_step(struct parser *p, struct beginning from,
	enum step_kind kind, size_t index)
{
	if (p->out.count == EXPRESSION_STEPS_MAX)
		fail(p, FAULT_TOO_LONG, span_of(p->at, p->text.size));
	if (p->failed)
		return;
	p->parts[p->out.count] =
		(struct expression_part){from.step, span_of(from.at, p->at)};
	p->out.steps[p->out.count++] =
		(struct expression_step){(uint8_t)kind, (uint8_t)index};
}

static void add_number(struct parser *p, struct beginning from, int64_t number)
{
	/* One more number needs more steps than an expression has. */
	if (p->number_count == STACK_MAX) {
		fail(p, FAULT_TOO_LONG, span_of(from.at, p->text.size));
		return;
	}
	p->out.numbers[p->number_count] = number;
	add_step(p, from, STEP_NUMBER, p->number_count++);
}

/* Check that the part that was read last is true or false. */
static void need_condition(struct parser *p)
{
	if (p->failed)
		return;
	struct expression_step last = p->out.steps[p->out.count - 1];
	if (last.kind == STEP_FIELD && (FIELDS_CONDITIONS >> last.index & 1))
		return;
	if (last.kind != STEP_NOT && last.kind < STEP_LESS)
		fail(p, FAULT_NO_CONDITION, p->parts[p->out.count - 1].span);
}

/* Read a part inside a bracket or after a sign, which `from` begins with. */
static void nest(
	struct parser *p, struct beginning from, void (*read)(struct parser *))
{
	if (p->nesting == EXPRESSION_NESTING_MAX) {
		fail(p, FAULT_TOO_DEEP, span_of(from.at, p->at));
		return;
	}
	p->nesting++;
	read(p);
	p->nesting--;
}

/* ---- numbers and names ---- */

/* Return the value of one or more digits, or -1. */
static int64_t digits_value(const uint8_t *text, size_t size)
{
	int64_t value = 0;
	for (size_t i = 0; i < size; i++) {
		if (!is_digit(text[i]) ||
			value > (INT64_MAX - (text[i] - '0')) / 10)
			return -1;
		value = value * 10 + (text[i] - '0');
	}
	return value;
}

/* Return the value of a number or of a time of day, or -1. A number has no
 * leading zero: "0600" would not be 06:00. */
static int64_t number_value(const uint8_t *text, size_t size)
{
	if ((size != 4 && size != 5) || text[size - 3] != ':')
		return size > 1 && text[0] == '0' ? -1
						  : digits_value(text, size);
	int64_t hour = digits_value(text, size - 3);
	int64_t minute = digits_value(text + size - 2, 2);
	return hour < 0 || minute < 0 || minute > 59 ||
			       hour * 60 + minute > 24 * 60
		       ? -1
		       : hour * 60 + minute;
}

static void read_name(
	struct parser *p, struct beginning from, struct text_span token)
{
	static const struct {
		const char *name;
		int64_t value;
	} constants[] = {{"mon", 1}, {"tue", 2}, {"wed", 3}, {"thu", 4},
		{"fri", 5}, {"sat", 6}, {"sun", 7}, {"departure", 1},
		{"arrival", 2}};

	for (size_t i = 0; i < sizeof(constants) / sizeof(constants[0]); i++) {
		if (is_token(p, token, constants[i].name)) {
			add_number(p, from, constants[i].value);
			return;
		}
	}

	size_t field = 0;
	while (field < FIELD_COUNT &&
		!is_token(p, token, field_kinds[field].name))
		field++;

	if (is_token(p, token, "and") || is_token(p, token, "or") ||
		is_token(p, token, "not"))
		fail(p, FAULT_NO_OPERAND, token);
	else if (field == FIELD_COUNT)
		fail(p, FAULT_UNKNOWN_FIELD, token);
	else if (p->use == EXPRESSION_PRICE && (FIELDS_WEATHER >> field & 1))
		fail(p, FAULT_WEATHER, token);
	add_step(p, from, STEP_FIELD, field);
}

/* ---- the levels of the grammar, from the one that binds most ---- */

static void read_or(struct parser *p);

static void read_brackets(struct parser *p, struct beginning from)
{
	nest(p, from, read_or);
	if (take(p, ")"))
		p->parts[p->out.count - 1].span = span_of(from.at, p->at);
	else if (peek(p).size == 0)
		fail(p, FAULT_OPEN_BRACKET, span_of(from.at, from.at + 1));
	else
		fail(p, FAULT_NO_OPERATOR, peek(p));
}

static void read_operand(struct parser *p)
{
	struct beginning from = begin(p);
	struct text_span token = peek(p);
	if (take(p, "(")) {
		read_brackets(p, from);
	} else if (take(p, "-")) {
		nest(p, from, read_operand);
		add_step(p, from, STEP_NEGATE, 0);
	} else if (token.size == 0 || !is_of_word(p->text.data[token.at])) {
		fail(p, FAULT_NO_OPERAND, token);
	} else if (is_digit(p->text.data[token.at])) {
		int64_t value =
			number_value(p->text.data + token.at, token.size);
		p->at = (size_t)token.at + token.size;
		if (value < 0)
			fail(p, FAULT_BAD_NUMBER, token);
		add_number(p, from, value);
	} else {
		p->at = (size_t)token.at + token.size;
		read_name(p, from, token);
	}
}

/* Read operands with operators of the kinds `first` to `last` between them. */
static void read_chain(struct parser *p, void (*read)(struct parser *),
	enum step_kind first, enum step_kind last)
{
	struct beginning from = begin(p);
	enum step_kind kind;
	read(p);
	while (take_operator(p, first, last, &kind)) {
		if (kind >= STEP_AND)
			need_condition(p);
		read(p);
		if (kind >= STEP_AND)
			need_condition(p);
		add_step(p, from, kind, 0);
	}
}

static void read_product(struct parser *p)
{
	read_chain(p, read_operand, STEP_MULTIPLY, STEP_REMAINDER);
}

static void read_sum(struct parser *p)
{
	read_chain(p, read_product, STEP_ADD, STEP_SUBTRACT);
}

static void read_comparison(struct parser *p)
{
	struct beginning from = begin(p);
	enum step_kind kind;

	if (take(p, "not")) {
		nest(p, from, read_comparison);
		need_condition(p);
		add_step(p, from, STEP_NOT, 0);
		return;
	}

	read_sum(p);
	if (!take_operator(p, STEP_LESS, STEP_UNEQUAL, &kind))
		return;

	read_sum(p);
	add_step(p, from, kind, 0);
	struct text_span next = peek(p);
	if (take_operator(p, STEP_LESS, STEP_UNEQUAL, &kind))
		fail(p, FAULT_CHAINED, next);
}

static void read_and(struct parser *p)
{
	read_chain(p, read_comparison, STEP_AND, STEP_AND);
}

static void read_or(struct parser *p)
{
	read_chain(p, read_and, STEP_OR, STEP_OR);
}

/* ---- a whole expression ---- */

/* A rule checks each minute of a window. That is cheap only for comparisons
 * with numbers, and `minute + length` means the start anyway. */
static void find_fields(struct expression *self)
{
	struct threshold threshold;
	for (size_t i = self->count; i-- > 0;) {
		struct expression_step *step = &self->steps[i];
		if (expression_threshold(self, i, &threshold)) {
			self->fields |= 1u << threshold.field;
			i -= 2;
		} else if (step->kind == STEP_FIELD) {
			if (step->index == FIELD_MINUTE)
				step->index = FIELD_START;
			self->fields |= 1u << step->index;
			self->computed |= 1u << step->index;
		}
	}
}

bool expression_parse_parts(struct expression *out,
	struct expression_part parts[EXPRESSION_STEPS_MAX],
	struct expression_error *error, struct view text,
	enum expression_use use)
{
	struct parser p = {.text = text, .use = use, .parts = parts};

	if (text.size > EXPRESSION_BYTES_MAX) {
		*error = (struct expression_error){
			FAULT_TOO_LONG, {EXPRESSION_BYTES_MAX, 0}};
		return false;
	}

	read_or(&p);
	if (peek(&p).size > 0)
		fail(&p, FAULT_NO_OPERATOR, peek(&p));
	if (use == EXPRESSION_RULE)
		need_condition(&p);

	if (p.failed) {
		*error = p.error;
		return false;
	}

	find_fields(&p.out);
	*out = p.out;
	return true;
}

bool expression_parse(struct expression *out, struct expression_error *error,
	struct view text, enum expression_use use)
{
	struct expression_part parts[EXPRESSION_STEPS_MAX];
	return expression_parse_parts(out, parts, error, text, use);
}
