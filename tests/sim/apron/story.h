/* sim/apron/story.h -- the events of a run, in words for a port's owner. */
#ifndef PERCH_SIM_APRON_STORY_H
#define PERCH_SIM_APRON_STORY_H

#include "apron.h"

/* Note an event. `pad` and `aircraft` may be NULL; without both, the event
 * concerns everybody. */
__attribute__((format(printf, 4, 5))) void story_add(struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft,
	const char *format, ...);
/* Note an event that concerns a whole port. */
__attribute__((format(printf, 3, 4))) void story_add_port(struct apron *apron,
	const struct apron_port *port, const char *format, ...);
/* Print a detail with --trace. It is in no story. */
__attribute__((format(printf, 3, 4))) void story_trace(
	const struct apron *apron, const struct apron_port *port,
	const char *format, ...);
/* Judge an outcome that breaks a rule. If the excuse covers that rule, count
 * the outcome, once for as long as it lasts. Otherwise fail the seed, and print
 * the last events of this pad and this aircraft, which may be NULL. */
__attribute__((format(printf, 6, 7))) void story_judge(struct apron *apron,
	enum excuse excuse, unsigned rule, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft, const char *format, ...);
#define story_fail(apron, ...) story_judge(apron, EXCUSE_NONE, __VA_ARGS__)
const char *story_excuse_name(enum excuse excuse);
const char *story_rule_name(unsigned rule);
void story_print_replay(const struct apron_options *options, uint64_t seed);

#endif
