/* sim/apron/story.c -- see story.h. */
#include "story.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "lab/faults/bug.h"

enum { STORY_LINES = 24 };

static const struct {
	const char *name, *rules;
} excuses[EXCUSES] = {
	{"", ""},
#define EXCUSE(name, rules, text) {#name, rules},
#include "excuses.def"
#undef EXCUSE
};

const char *story_excuse_name(enum excuse excuse)
{
	return excuses[excuse].name;
}

const char *story_rule_name(unsigned rule)
{
	static const char *const names[APRON_RULES] = {
		"No pad is held for ever",
		"Rule 1, one at a time",
		"Rule 2, no landing on a closed or occupied pad",
		"Rule 3, stop means stop",
		"Rule 4, no start by surprise",
		"Rule 5, no start towards a port that cannot land it",
		"Rule 6, nobody waits without knowing why",
		"Rule 7, silence and guesses take nothing away",
		"Rule 8, one party's mistake stays small",
		"Rule 9, the record is true",
		"Rule 10, green is true",
		"Rule 11, no guess gives a pad away or ends a protection",
		"A port serves promptly, and sends nothing needless",
	};

	return names[rule];
}

static void print_line(const struct apron *apron, const struct apron_line *line)
{
	time_ms ms = line->at - apron->began_at;

	printf("  %d:%02d:%02d.%d  %-5s %-1s  %s\n", (int)(ms / 3600000),
		(int)(ms / MINUTE_MS % 60), (int)(ms / SECOND_MS % 60),
		(int)(ms / 100 % 10), line->port ? line->port->name : "",
		line->pad ? apron_pad_name(line->pad) : "", line->text);
}

__attribute__((format(printf, 3, 0))) static void add(struct apron *apron,
	const struct apron_line *about, const char *format, va_list list)
{
	struct apron_line *line =
		&apron->lines[apron->line_count++ % APRON_LINES_MAX];

	line->at = apron->now;
	line->port = about->pad ? about->pad->port : about->port;
	line->pad = about->pad;
	line->aircraft = about->aircraft;
	vsnprintf(line->text, sizeof(line->text), format, list);
	if (apron->options->trace)
		print_line(apron, line);
}

void story_add(struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft, const char *format, ...)
{
	va_list list;

	va_start(list, format);
	add(apron, &(struct apron_line){.pad = pad, .aircraft = aircraft},
		format, list);
	va_end(list);
}

void story_add_port(struct apron *apron, const struct apron_port *port,
	const char *format, ...)
{
	va_list list;

	va_start(list, format);
	add(apron, &(struct apron_line){.port = port}, format, list);
	va_end(list);
}

void story_trace(const struct apron *apron, const struct apron_port *port,
	const char *format, ...)
{
	va_list list;

	if (!apron->options->trace)
		return;

	struct apron_line line = {apron->now, port, .text = "    "};
	va_start(list, format);
	vsnprintf(line.text + 4, sizeof(line.text) - 4, format, list);
	va_end(list);
	print_line(apron, &line);
}

static bool is_relevant(const struct apron_line *line,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft)
{
	if (line->aircraft != NULL && line->aircraft == aircraft)
		return true;
	if (line->port == NULL)
		return line->aircraft == NULL;
	return pad != NULL && line->port == pad->port &&
	       (line->pad == NULL || line->pad->group == pad->group);
}

static void print_story(const struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft)
{
	size_t first = apron->line_count, count = 0;

	while (first > 0 && count < STORY_LINES &&
		apron->line_count - first < APRON_LINES_MAX)
		count += is_relevant(&apron->lines[--first % APRON_LINES_MAX],
			pad, aircraft);

	for (size_t i = first; i < apron->line_count; i++) {
		const struct apron_line *line =
			&apron->lines[i % APRON_LINES_MAX];

		if (is_relevant(line, pad, aircraft))
			print_line(apron, line);
	}
}

void story_print_replay(const struct apron_options *options, uint64_t seed)
{
	printf("  run/sim.sh --%s %d --seed %" PRIu64,
		options->has_missions ? "missions" : "flights",
		APRON_SEED_FLIGHTS, seed);
	if (bug_planted() != BUG_NONE)
		printf(" --plant %s", bug_name(bug_planted()));
	if (options->rough)
		printf(" --rough");
	printf("%s --trace\n", options->go_on ? " --go-on" : "");
}

static bool covers(enum excuse excuse, unsigned rule)
{
	char *end;

	for (const char *at = excuses[excuse].rules; *at != '\0';
		at = end + (*end == ',')) {
		if (strtoul(at, &end, 10) == rule)
			return true;
	}
	return false;
}

void story_judge(struct apron *apron, enum excuse excuse, unsigned rule,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft,
	const char *format, ...)
{
	struct apron_line line = {apron->now, pad ? pad->port : NULL, pad};
	va_list list;

	va_start(list, format);
	vsnprintf(line.text, sizeof(line.text), format, list);
	va_end(list);
	if (covers(excuse, rule)) {
		time_ms *last = &apron->excused_at[excuse][rule]
						  [aircraft ? aircraft->index
							    : APRON_AIRCRAFT];

		if (apron->now > *last + 2 * SECOND_MS) {
			apron->tally.excused[excuse][rule]++;
			story_trace(apron, line.port, "%s excuses rule %u: %s",
				excuses[excuse].name, rule, line.text);
		}
		*last = apron->now;
		return;
	}
	if (apron->on_broken != NULL) {
		apron->on_broken(apron, rule, line.text);
		return;
	}

	if (apron->options->is_planted &&
		(rule == APRON_RULE_HELD || rule == APRON_RULE_SERVICE))
		return;
	if (apron->tally.broken[rule] != 0 ||
		(apron->tally.failed_seeds != 0 && !apron->options->go_on))
		return;
	apron->tally.broken[rule] = apron->tally.failed_seeds = 1;

	printf("BROKEN: %s: seed %" PRIu64 "\n", story_rule_name(rule),
		apron->seed);
	if (!apron->options->trace)
		print_story(apron, pad, aircraft);
	print_line(apron, &line);
	if (excuse != EXCUSE_NONE)
		printf("  %s does not excuse this rule\n",
			excuses[excuse].name);
	story_print_replay(apron->options, apron->seed);
	fflush(stdout);
}
