/* contract/policy/hours.h -- the text of a port's opening hours:
 * OpenStreetMap's notation, and a condition after "if" when they hold for some
 * requests only.
 *
 *   Mo-Sa 08:00-20:00; PH off if class == 2
 */
#ifndef PERCH_CONTRACT_POLICY_HOURS_H
#define PERCH_CONTRACT_POLICY_HOURS_H

#include "contract/policy/opening_hours.h"

#define HOURS_IF " if "

struct hours_parts {
	struct view open;
	struct view when; /* its data is NULL if the text has no "if" */
};
struct hours_parts hours_split(struct view text);

/* A fault of opening hours or of an expression, and its place. */
struct text_fault {
	const struct fault_words *words;
	struct text_span span;
};

/* Parse both parts. `when` has no steps if the text has no condition. With
 * `checks`, that is read as by expression_check. False: `fault` is set. */
bool hours_parse(struct opening_hours *open, struct expression *when,
	struct text_fault *fault, struct view text, bool checks);
/* Return the fields on which the hours depend, as if they were a rule. */
uint32_t hours_fields(const struct opening_hours *open);

#endif
