/* web/planning/answer.h -- write a plan as the schema Plan of openapi.yaml. */
#ifndef PERCH_WEB_PLANNING_ANSWER_H
#define PERCH_WEB_PLANNING_ANSWER_H

#include "plan/ledger.h"
#include "text/json.h"

/* Add the fields to an open object. `trial`: the plan's dry run, or NULL. */
void put_plan(struct json *json, const struct plan *plan,
	const struct plan_facts *facts, const struct plan_trial *trial,
	bool is_japanese);

#endif
