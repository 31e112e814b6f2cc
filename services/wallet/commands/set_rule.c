/* wallet/commands/set_rule.c -- `set-rule`: give a port a rule of its own, try
 * one, or remove one.
 */
#include "wallet/policy.h"

#include <string.h>

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"name", "NAME",
		"name of the rule; between --from and --until, it replaces a "
		"rule with the same name and pad (default with --open: as for "
		"set-hours)"},
	{"when", "CONDITION",
		"refuse a request if this expression is true; see below"},
	{"open", "HOURS", "set opening hours, as `set-hours` does"},
	{"text", "TEXT",
		"message shown to an operator whose request is refused, up to "
		"110 bytes"},
	{"text-ja", "TEXT",
		"Japanese version of --text, up to 150 bytes (50 characters)"},
	{"pad", "NAME", "apply the rule to this pad only"},
	{"from", "DAY",
		"apply the rule from this day on, like 2027-01-01, or from a "
		"time (default: at once)"},
	{"until", "DAY", "stop applying at this day or time (default: no end)"},
	{"dry-run", NULL,
		"send nothing; list the port's reservations that the rule "
		"would have refused"},
	{"remove", NULL,
		"remove the rule with this name and pad, including planned "
		"rules; with --from or --until, only for that period"},
	{0},
};

static void check_settings(const struct wallet *wallet,
	const struct clause_change *change, const char *text)
{
	bool removes = options_flag(&wallet->options, "remove");

	if (removes == (change->expression != NULL) ||
		(removes && wallet->is_dry_run))
		wallet_refuse(wallet, "--when --open --remove",
			"give a condition or opening hours, or else --remove "
			"alone");

	if (wallet->is_dry_run)
		return;
	if (change->name == NULL)
		wallet_refuse(
			wallet, "--name", "give the rule's name, like curfew");
	if (!removes && text == NULL)
		wallet_refuse(wallet, "--text",
			"missing; give a sentence that explains the refusal to "
			"the operator");
}

/* If no rule has the name, it may be that of hours, which `--open` has set. */
static int remove_rule(struct wallet *wallet,
	const struct clause_change *change, struct perch_tx *tx)
{
	wallet->granted = wallet_localize(wallet, "the rule is removed");
	struct result result = proposal_send(wallet, tx);

	if (result.exit_code == EXIT_REFUSED &&
		strcmp(result.reason, "unknown_rule") == 0)
		return hours_submit(wallet, change);
	return wallet_finish(wallet, tx, &result);
}

static int run_command(struct wallet *wallet)
{
	if (wallet_text(wallet, "open") != NULL)
		return hours_run(wallet);

	struct clause_change change = {
		.use = EXPRESSION_RULE,
		.name = wallet_text(wallet, "name"),
		.expression = policy_expression(wallet, "when"),
	};
	struct perch_set_port_rule rule = {
		.when = change.expression,
		.text = wallet_text(wallet, "text"),
		.text_ja = wallet_text(wallet, "text-ja"),
	};
	struct perch_tx tx;

	check_settings(wallet, &change, rule.text);
	int code = policy_prepare(wallet, &change, "--when",
		wallet->is_dry_run ? NEED_EVALUATOR : NEED_NODES | NEED_KEY);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (wallet->is_dry_run)
		return wallet_close(wallet, policy_try(wallet, &change));

	rule.port = change.port;
	rule.name = change.name;
	rule.pad = change.pad;
	rule.from = change.from;
	rule.until = change.until;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_set_port_rule(&tx, &rule) != PERCH_OK)
		policy_refuse_names(wallet);

	return change.expression == NULL ? remove_rule(wallet, &change, &tx)
					 : policy_submit(wallet, &change, &tx);
}

const struct command command_set_rule = {
	.name = "set-rule",
	.group = GROUP_CONTROL,
	.summary = "give a port a rule, such as a curfew",
	.doc = "Give a port a rule of its own: daylight only, a curfew, or a "
	       "limit on movements, mass or wind. A port has up to 8 rules at "
	       "a time. An older rule with the same name and pad applies until "
	       "--from, and again after --until; a rule that is planned for "
	       "later is kept. A rule's condition defines when to REFUSE a "
	       "request. A rule applies to new, amended and extended "
	       "reservations, and to go-arounds. A rule that depends on the "
	       "weather applies to clearances instead. Existing reservations "
	       "stay, and an emergency is never refused. The port's controller "
	       "or the authority must sign this. First set the port's time "
	       "zone with set-local-time. `perch-wallet rules PORT` lists the "
	       "rules.",
	.examples = "  perch-wallet set-rule --port haneda --name daylight \\\n"
		    "      --when 'not daylight and tier < 3' --text 'No "
		    "flights at night' \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-rule --port haneda --name curfew \\\n"
		    "      --when 'tier < 6 and (minute >= 22:00 or minute < "
		    "06:00)' \\\n"
		    "      --text 'No flights between 22:00 and 06:00' "
		    "--dry-run \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-rule --port haneda --name busy \\\n"
		    "      --when 'per_hour > 12 or own_per_hour > 4' \\\n"
		    "      --text '12 an hour, 4 for each operator' --from "
		    "2027-04-01 \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-rule --port haneda --name light --pad "
		    "B \\\n"
		    "      --when 'mass > 25000' --text 'Pad B carries 25 kg' "
		    "--config haneda.conf\n"
		    "  perch-wallet set-rule --port haneda --name curfew "
		    "--remove \\\n"
		    "      --config haneda.conf",
	.notes = policy_help,
	.settings = own,
	.granted = N_("the rule is set"),
	.run = run_command,
};
