/* tests/support/compilers/expressions.c -- compares the ledger's expressions
 * with a naive evaluator, and all their answers with those of other builds.
 *
 * The naive evaluator follows run/docs/reference/policy.md. It walks a tree,
 * and computes with a sign and a magnitude, so it shares no idea with the code
 * that it checks. No two random numbers are drawn in one statement: C leaves
 * their order open.
 */
/* test: ci arm64 optimised seconds=15 links=perch_contract */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "contract/policy/expression.h"

#define EXPECTED UINT64_C(0x5ee92a489d33d389)

enum { CASES = 1000000, CHECKED_EVERY = 16, TRIES = 12 };

struct value {
	bool exists, is_negative;
	uint64_t size;
};

struct node {
	const char *sign; /* the operator; NULL: a number or a field */
	const struct node *left, *right; /* left NULL: a sign or `not` */
	int field;                       /* -1: a number */
	uint64_t number;
};

static struct random dice;
static struct node nodes[EXPRESSION_STEPS_MAX];
static size_t node_count;
static int fields[3]; /* few, so that parts contradict each other */
static int64_t inputs[FIELD_COUNT];

static uint64_t draw(uint64_t bound)
{
	return random_below(&dice, bound);
}

/* ---- the naive evaluator ---- */

static const struct value no_value;

static struct value value_of(bool is_negative, uint64_t size)
{
	return size > INT64_MAX
		       ? no_value
		       : (struct value){true, is_negative && size > 0, size};
}

static struct value sum_of(struct value a, struct value b)
{
	if (a.is_negative == b.is_negative)
		return value_of(a.is_negative, a.size + b.size);
	return a.size > b.size ? value_of(a.is_negative, a.size - b.size)
			       : value_of(b.is_negative, b.size - a.size);
}

static bool is_less(struct value a, struct value b)
{
	if (a.is_negative != b.is_negative)
		return a.is_negative;
	return a.is_negative ? a.size > b.size : a.size < b.size;
}

static struct value apply(const char *sign, struct value a, struct value b)
{
	bool differ = a.is_negative != b.is_negative;

	if (sign[0] == 'a' || sign[0] == 'o') {
		uint64_t decides = sign[0] == 'o';
		if ((a.exists && a.size == decides) ||
			(b.exists && b.size == decides))
			return value_of(false, decides);
		return a.exists && b.exists ? a : no_value;
	}

	if (!a.exists || !b.exists)
		return no_value;
	switch (sign[0]) {
	case '+':
		return sum_of(a, b);
	case '-':
		return sum_of(a, value_of(!b.is_negative, b.size));
	case '*':
		return b.size != 0 && a.size > INT64_MAX / b.size
			       ? no_value
			       : value_of(differ, a.size * b.size);
	case '/':
		return b.size == 0 ? no_value
				   : value_of(differ, a.size / b.size);
	case '%':
		return b.size == 0 ? no_value
				   : value_of(a.is_negative, a.size % b.size);
	}

	if (is_less(a, b))
		return value_of(false, sign[0] == '<' || sign[0] == '!');
	if (is_less(b, a))
		return value_of(false, sign[0] == '>' || sign[0] == '!');
	return value_of(false, sign[1] == '=' && sign[0] != '!');
}

static struct value evaluate(const struct node *node)
{
	if (node->sign == NULL && node->field < 0)
		return value_of(false, node->number);
	if (node->sign == NULL)
		return inputs[node->field] == NO_VALUE
			       ? no_value
			       : value_of(false, (uint64_t)inputs[node->field]);
	struct value right = evaluate(node->right);
	if (node->left != NULL)
		return apply(node->sign, evaluate(node->left), right);
	return apply("-", value_of(false, node->sign[0] == 'n'), right);
}

/* ---- random expressions ---- */

static const struct node *add(struct node node)
{
	nodes[node_count] = node;
	return &nodes[node_count++];
}

static uint64_t some_number(void)
{
	static const uint64_t edges[] = {INT64_MAX, INT64_MAX - 1,
		INT64_MAX / 2 + 1, UINT32_MAX, UINT64_C(1) << 32, INT32_MAX,
		UINT64_C(1) << 31, 3037000499, 3037000500};
	switch (draw(8)) {
	case 0:
		return edges[draw(sizeof(edges) / sizeof(edges[0]))];
	case 1:
		return draw(UINT64_C(2) << draw(62));
	case 2:
	case 3:
		return draw(1441);
	}
	return draw(9);
}

static const struct node *some_tree(bool is_condition, size_t steps)
{
	static const char *const signs[] = {"+", "-", "*", "/", "%", "<",
		"<=", ">", ">=", "==", "!=", "and", "or"};
	struct node node = {.field = -1};

	if (!is_condition && steps >= 3 && draw(8) == 0)
		is_condition = true;
	if (steps == 1 || (steps == 2 && draw(2) == 0)) {
		if (draw(2) == 0)
			node.field = fields[draw(3)];
		else
			node.number = some_number();
	} else if (steps == 2 || (steps > 3 && draw(12) == 0)) {
		node.sign = is_condition ? "not" : "-";
		node.right = some_tree(is_condition, steps - 1);
	} else {
		bool joins = is_condition && steps >= 7 && draw(5) != 0;
		size_t least = joins ? 3 : 1;
		size_t left = least + (size_t)draw(steps - 2 * least);
		node.sign = signs[joins          ? 11 + draw(2)
				  : is_condition ? 5 + draw(6)
						 : draw(5)];
		node.left = some_tree(joins, left);
		node.right = some_tree(joins, steps - 1 - left);
	}
	return add(node);
}

/* Return how tightly a node binds. */
static int level_of(const struct node *node)
{
	if (node->sign == NULL || node->left == NULL)
		return node->sign != NULL && node->sign[0] == 'n' ? 2 : 6;
	const char *levels[] = {"o", "a", "", "<>=!", "+-", "*/%"};
	int level = 0;
	while (strchr(levels[level], node->sign[0]) == NULL)
		level++;
	return level;
}

/* Write a node, in brackets if it binds less than `least`. */
static char *write_node(char *at, const struct node *node, int least)
{
	int level = level_of(node);

	if (level < least || draw(30) == 0) {
		*at++ = '(';
		at = write_node(at, node, 0);
		*at++ = ')';
		return at;
	}

	if (node->sign == NULL && node->field >= 0)
		return at +
		       snprintf(at, 32, "%s", field_kinds[node->field].name);
	if (node->sign == NULL && node->number <= 1440 && draw(4) == 0)
		return at + snprintf(at, 32, "%02d:%02d",
				    (int)node->number / 60,
				    (int)node->number % 60);
	if (node->sign == NULL)
		return at + snprintf(at, 32, "%" PRIu64, node->number);

	if (node->left != NULL)
		at = write_node(at, node->left, level + (level == 3));
	at += snprintf(
		at, 32, level < 3 || draw(2) == 0 ? " %s " : "%s", node->sign);
	return write_node(at, node->right, level + (node->left != NULL));
}

static void choose_inputs(void)
{
	for (size_t i = 0; i < 3; i++) {
		const struct field_kind *kind = &field_kinds[fields[i]];
		int64_t value = (int64_t)nodes[draw(node_count)].number;
		value -= (int64_t)draw(2);
		if (draw(2) == 0 || value < kind->min || value > kind->max)
			value = kind->min +
				(int64_t)draw(
					(uint64_t)(kind->max - kind->min + 1));
		inputs[fields[i]] = draw(20) == 0 ? NO_VALUE : value;
	}
	/* `minute` means `start` in a calculation. */
	inputs[FIELD_START] = inputs[FIELD_MINUTE];
}

/* ---- the comparison ---- */

static uint64_t hash = UINT64_C(14695981039346656037);

static void mix(uint64_t value)
{
	hash = (hash ^ value) * UINT64_C(1099511628211);
	hash ^= hash >> 32;
}

static _Noreturn void fail(const char *text, const char *why)
{
	printf("%s\n%s, with", text, why);
	for (size_t i = 0; i < 3; i++)
		printf(" %s = %" PRId64, field_kinds[fields[i]].name,
			inputs[fields[i]]);
	putchar('\n');
	exit(1);
}

/* A part that the check calls impossible must not occur. Return 1 for a fault.
 */
static unsigned try_check(const char *text, enum expression_use use)
{
	struct expression part;
	struct expression_error error, unused;
	if (expression_check(&part, &error, view_text(text), use))
		return 0;
	mix(error.fault + 16u * error.span.at + 16384u * error.span.size);
	if (!expression_parse(&part, &unused,
		    view_of(text + error.span.at, error.span.size), use))
		fail(text, "the marked part is no expression");
	for (int i = 0; i < TRIES; i++) {
		choose_inputs();
		int64_t value = expression_run(&part, inputs);
		if (error.fault == FAULT_NO_VALUE
				? value != NO_VALUE
				: value == (error.fault == FAULT_NEVER_TRUE))
			fail(text, "the check has found a fault that is none");
	}
	return 1;
}

/* Make an expression that is short and flat enough. */
static const struct node *some_expression(
	char *text, enum expression_use use, struct expression *out)
{
	struct expression_error error;

	for (;;) {
		size_t steps =
			3 + (size_t)draw(draw(10) == 0
						 ? EXPRESSION_STEPS_MAX - 2
						 : 14);
		node_count = 0;
		for (size_t i = 0; i < 3; i++)
			fields[i] =
				(int)draw(use == EXPRESSION_RULE ? FIELD_COUNT
								 : FIELD_WIND);

		const struct node *root =
			some_tree(use == EXPRESSION_RULE, steps);
		*write_node(text, root, 0) = '\0';

		if (expression_parse(out, &error, view_text(text), use))
			return root;
		if (error.fault != FAULT_TOO_DEEP &&
			strlen(text) <= EXPRESSION_BYTES_MAX)
			fail(text, fault_kinds[error.fault].name);
	}
}

int main(void)
{
	static char text[8192];
	unsigned none = 0, ones = 0, faults = 0;

	random_seed(&dice, 1);
	for (int i = 0; i < CASES; i++) {
		enum expression_use use =
			draw(3) == 0 ? EXPRESSION_PRICE : EXPRESSION_RULE;
		struct expression expression;
		const struct node *root =
			some_expression(text, use, &expression);

		choose_inputs();
		struct value naive = evaluate(root);
		int64_t value = expression_run(&expression, inputs);
		if (value != (!naive.exists              ? NO_VALUE
				     : naive.is_negative ? -(int64_t)naive.size
							 : (int64_t)naive.size))
			fail(text, "the naive evaluator has another value");

		mix((uint64_t)value);
		none += value == NO_VALUE;
		ones += value == 1;
		if (i % CHECKED_EVERY == 0)
			faults += try_check(text, use);
	}

	printf("%d cases: %u true, %u without a value, %u faults; hash "
	       "%016" PRIx64 "\n",
		CASES, ones, none, faults, hash);
	if (hash != EXPECTED)
		printf("other builds have the hash %016" PRIx64 "\n", EXPECTED);
	return hash != EXPECTED;
}
