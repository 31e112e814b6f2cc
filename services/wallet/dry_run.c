/* wallet/dry_run.c -- `--dry-run` of `set-rule` and `set-hours`: list the
 * reservations that they would have refused.
 */
#include "policy.h"

#include <stdio.h>

#include "service/output.h"

static enum perch_err ask_dry_run(struct wallet *wallet,
	const struct clause_change *change, uint64_t next, uint64_t *request)
{
	if (change->use == EXPRESSION_HOURS)
		return perch_try_hours(wallet->client,
			&(struct perch_set_hours){.port = change->port,
				.pad = change->pad,
				.hours = change->expression,
				.from = change->from,
				.until = change->until},
			next, request);

	return perch_try_rule(wallet->client,
		&(struct perch_set_port_rule){.port = change->port,
			.pad = change->pad,
			.when = change->expression,
			.from = change->from,
			.until = change->until},
		next, request);
}

static void print_summary(const struct wallet *wallet, struct json *json,
	const struct clause_change *change, size_t refused, size_t checked)
{
	if (wallet->json) {
		json_end(json);
		json_number(json, "checked", (int64_t)checked);
		wallet_json_print(json);
		return;
	}

	printf(wallet_localize(wallet, "The rule would have refused %zu of %zu "
				       "reservations. These reservations would "
				       "stay booked. Nothing was sent.\n"),
		refused, checked);

	if ((change->fields & (FIELDS_WEATHER | FIELD_BIT(LEAD))) != 0)
		puts(wallet_localize(wallet,
			"`lead` and the weather are unknown for existing "
			"reservations, so the rule may refuse more of them."));
	if ((change->fields & (FIELDS_TRAFFIC | FIELD_BIT(WEEK_HOURS))) != 0)
		puts(wallet_localize(wallet,
			"Each reservation was checked as if it had "
			"been the last to be booked."));
}

int policy_try(struct wallet *wallet, const struct clause_change *change)
{
	bool is_hours = change->use == EXPRESSION_HOURS;
	struct json json = wallet_json();
	size_t refused = 0, checked = 0;
	uint64_t next = 0, before, request;

	json_text(&json, is_hours ? "hours" : "when", change->expression);
	json_array(&json, "refused");
	if (!wallet->json)
		output_line("%s %s",
			is_hours ? wallet_localize(wallet, "open")
				 : wallet_localize(wallet, "refuse when"),
			change->expression);

	do {
		struct perch_event event;
		int code = policy_await(wallet,
			ask_dry_run(wallet, change, next, &request), &request,
			&event);
		if (code != EXIT_GRANTED)
			return code;

		for (size_t i = 0; i < event.trial->reservations_count; i++) {
			if (wallet->json)
				wallet_json_reservation(&json, NULL,
					&event.trial->reservations[i]);
			else
				wallet_print_reservation(
					wallet, &event.trial->reservations[i]);
		}

		refused += event.trial->reservations_count;
		checked += event.trial->checked;
		before = next;
		next = event.trial->next;
	} while (next > before);

	print_summary(wallet, &json, change, refused, checked);
	return EXIT_GRANTED;
}
