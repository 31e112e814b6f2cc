/* wallet/ledger/selection.c -- see selection.h. */
#include "selection.h"

#include <string.h>
#include <unistd.h>

#include "contract/contract.h"
#include "wallet/names.h"
#include "wallet/values.h"

static enum plan_scope read_scope(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "select");

	if (text == NULL || strcmp(text, "flight") == 0)
		return PLAN_FLIGHT;
	if (strcmp(text, "day") == 0)
		return PLAN_DAY;
	if (strcmp(text, "fleet") != 0)
		wallet_refuse_value(
			wallet, "select", N_("expected flight, day or fleet"));
	return PLAN_FLEET;
}

/* ---- before the signature ---- */

static int print_obstacle(struct planning *self)
{
	const struct plan_note *note = self->plan.notes;
	char text[PLANNING_TEXT_SIZE];

	while (note->level != PLAN_OBSTACLE || note->is_repeated)
		note++;
	names_repeat(planning_wallet(self), plan_note_word(note->kind));
	planning_print(self, false);
	return wallet_print_error(planning_wallet(self), EXIT_REFUSED,
		plan_note_word(note->kind),
		planning_note_text(self, text, note));
}

/* True if a swap's step is refused because of the aircraft that stands in. */
static bool blames_stand_in(const struct planning *self, size_t step)
{
	const struct plan_step *refused = &self->plan.steps[step];
	unsigned code = self->tried[step].outcome.code;

	return refused->kind == PERCH_OP_REASSIGN &&
	       strcmp(refused->after.aircraft, self->request.stand_in) == 0 &&
	       (code == REFUSAL_PORT_RULE || code == REFUSAL_PRICE ||
		       code == REFUSAL_AIRCRAFT_BUSY);
}

static int print_refusal(struct planning *self, size_t tx, size_t step)
{
	const struct plan_step *refused = &self->plan.steps[step];
	char text[PLAN_TEXT_SIZE];

	planning_print(self, false);
	struct result result = planning_dry_run(self, tx);
	if (result.exit_code != EXIT_REFUSED)
		return planning_fail(self);

	fprintf(stderr,
		wallet_localize(
			planning_wallet(self), "the dry run fails at %s\n"),
		plan_window_text(text,
			refused->after.port[0] != '\0' ? &refused->after
						       : &refused->before,
			self->fetch.facts, planning_wallet(self)->japanese));
	if (blames_stand_in(self, step))
		fprintf(stderr,
			wallet_localize(planning_wallet(self),
				"%s cannot hold the flights during the swap; "
				"give --stand-in with a third aircraft that is "
				"free, and that the ports admit\n"),
			refused->after.aircraft);
	return wallet_print_result(planning_wallet(self), &result);
}

static int print_quota(
	const struct wallet *wallet, const struct quota_need *need)
{
	char text[400];

	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"your quota is %lld pad-hours, and these "
			"flights need a quota of %lld; the authority "
			"can raise it with `set-party --quota`"),
		need->quota, need->needed);
	return wallet_print_error(wallet, EXIT_REFUSED, "quota", text);
}

/* Return EXIT_GRANTED if the plan may be signed, or else the exit code. */
static int propose(struct planning *self)
{
	if (!planning_make(self) || !planning_try(self))
		return planning_fail(self);
	if (self->plan.obstacle_count > 0)
		return print_obstacle(self);
	for (size_t tx = 0; tx < self->plan.tx_count; tx++) {
		size_t step = planning_refused_step(self, tx);

		if (step != SIZE_MAX)
			return print_refusal(self, tx, step);
	}

	if (!planning_quote(self))
		return planning_fail(self);
	if (self->quota.needed > self->quota.quota)
		return print_quota(planning_wallet(self), &self->quota);
	planning_print(self, true);

	const char *why = planning_agree(self);
	return why == NULL ? EXIT_GRANTED
			   : wallet_print_error(planning_wallet(self),
				     EXIT_REFUSED, "price", why);
}

/* ---- signing ---- */

static void print_granted(
	const struct planning *self, size_t tx, const struct result *result)
{
	const struct wallet *wallet = planning_wallet(self);
	bool is_held = false;
	char hex[33];

	if (wallet->json) {
		wallet_print_result(wallet, result);
		return;
	}

	printf(wallet_localize(wallet, "granted: transaction %zu of %zu  %s\n"),
		tx + 1, self->plan.tx_count,
		perch_hex(hex, &result->id, sizeof(result->id)));
	for (size_t i = 0; i < result->tx_status->op_count; i++)
		is_held |= result->tx_status->ops[i].state == PERCH_HELD;
	if (is_held)
		puts(wallet_localize(wallet,
			"held; run `perch-wallet confirm` in time, or "
			"the reservation expires"));
	fflush(stdout);
}

/* Send the transactions in order, and count those that are granted. */
static int sign(
	struct planning *self, const struct unfinished *file, size_t *granted)
{
	struct wallet *wallet = planning_wallet(self);

	for (; *granted < self->plan.tx_count; ++*granted) {
		int error = unfinished_save(file, self, *granted);
		if (error != 0 && self->plan.tx_count > 1 &&
			self->request.action != PLAN_CANCEL) {
			fprintf(stderr, "%s: %s\n", file->path,
				strerror(error));
			return wallet_print_error(wallet, EXIT_REFUSED, "io",
				wallet_localize(wallet,
					"the wallet cannot record its "
					"progress; put the key file, or a link "
					"to it, into a folder that you can "
					"write to"));
		}

		struct result result = planning_send(self, *granted);
		if (result.exit_code == EXIT_GRANTED) {
			print_granted(self, *granted, &result);
			continue;
		}

		if (*granted == 0 && !file->was_found &&
			(result.not_sent || result.exit_code == EXIT_REFUSED))
			unlink(file->path);
		return wallet_print_result(wallet, &result);
	}

	unlink(file->path);
	return EXIT_GRANTED;
}

static void print_summary_json(const struct plan *plan, size_t granted)
{
	struct json json = wallet_json();

	json_text(&json, "event", "summary");
	json_number(&json, "transactions", (int64_t)plan->tx_count);
	json_number(&json, "granted", (int64_t)granted);
	json_array(&json, "unfinished");
	for (size_t i = 0; i < plan->flight_count; i++) {
		if (unfinished_has(plan, granted, i))
			json_number(&json, NULL, (int64_t)i);
	}
	json_end(&json);
	wallet_json_print(&json);
}

static void print_summary(struct planning *self, size_t granted)
{
	const struct wallet *wallet = planning_wallet(self);
	const struct plan *plan = &self->plan;
	char text[PLANNING_TEXT_SIZE];

	if (wallet->is_dry_run || plan->tx_count == 0)
		puts(wallet_localize(wallet, "  nothing was sent"));
	if (granted == 0 || granted == plan->tx_count)
		return;

	printf(wallet_localize(wallet,
		       "Only %zu of %zu transactions were granted. Run the "
		       "same command again to finish the following flights; it "
		       "leaves the other flights unchanged:\n"),
		granted, plan->tx_count);
	for (size_t i = 0; i < plan->flight_count; i++) {
		const struct plan_flight *flight = &plan->flights[i];

		if (unfinished_has(plan, granted, i))
			printf("  %s\n", planning_route_text(self, text,
						 flight->status == PLAN_NEW
							 ? flight->after
							 : flight->before));
	}
}

static int act(struct planning *self)
{
	static struct unfinished file;
	size_t granted = 0;

	if (!wallet_catch_up(planning_wallet(self)))
		return planning_fail(self);
	planning_begin(self);
	unfinished_load(&file, self);
	int code =
		self->request.selected_count > 0 ? propose(self) : EXIT_GRANTED;
	if (code != EXIT_GRANTED)
		return code;

	if (!planning_wallet(self)->is_dry_run)
		code = sign(self, &file, &granted);
	if (planning_wallet(self)->json)
		print_summary_json(&self->plan, granted);
	else
		print_summary(self, granted);
	return code;
}

int selection_run(struct wallet *wallet, struct plan_request request)
{
	const struct options *options = &wallet->options;
	struct plan_selected selected = {wallet_id(wallet, options->args[0])};

	wallet_check_values(wallet);
	request.selected = &selected;
	request.selected_count = 1;
	request.scope = read_scope(wallet);
	request.is_series = options_flag(options, "later-days");
	request.holds_nights = options_flag(options, "hold-nights");
	request.changes_pads = !options_flag(options, "keep-pads");
	request.allows_jumps = options_flag(options, "allow-gaps");
	request.is_carried = options_flag(options, "carried-away");

	if ((request.pads[0][0] != '\0' || request.pads[1][0] != '\0') &&
		(request.scope != PLAN_FLIGHT || request.is_series))
		wallet_refuse(wallet, "--pad --to-pad",
			"only a single flight can get new pads; leave out "
			"--select and --later-days");

	if (request.swaps && request.scope == PLAN_FLEET)
		wallet_refuse(wallet, "--swap",
			"only two aircraft can swap; select flight or day");

	struct planning planning = {
		wallet, request, .limits = quotes_read(wallet)};
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = act(&planning);
	planning_close(&planning);
	return wallet_close(wallet, code);
}
