/* wallet/ledger/plan_output.c -- print a plan: its cost, flights and notes. */
#include "planning.h"

#include <stdlib.h>
#include <string.h>

#include "config/duration.h"
#include "wire/wire.h"

static const struct {
	const char *word, *text;
} statuses[] =
	{
		[PLAN_NEW] = {"new", NC_("plan", "new")},
		[PLAN_CHANGED] = {"changed", NC_("plan", "changed")},
		[PLAN_SAME] = {"same", NC_("plan", "unchanged")},
		[PLAN_FLOWN] = {"flown", NC_("plan", "unchanged")},
		[PLAN_MISSED] = {"missed", NC_("plan", "unchanged")},
		[PLAN_MOVED] = {"moved", NC_("plan", "unchanged")},
		[PLAN_DIFFERS] = {"differs", NC_("plan", "unchanged")},
		[PLAN_LEFT_OUT] = {"left_out", NC_("plan", "left out")},
},
  levels[] = {
	  [PLAN_REMARK] = {"remark", NC_("plan", "note")},
	  [PLAN_WARNING] = {"warning", NC_("plan", "warning")},
	  [PLAN_SKIPPED] = {"skipped", NC_("plan", "day skipped")},
	  [PLAN_OBSTACLE] = {"obstacle", NC_("plan", "obstacle")},
};

/* ---- texts ---- */

static bool takes_change_pads(const struct wallet *wallet)
{
	for (const struct setting *s = wallet->settings; s->name != NULL; s++) {
		if (strcmp(s->name, "change-pads") == 0)
			return true;
	}
	return false;
}

/* Return the options that remove a note's cause, or NULL. */
static const char *advice_for(
	const struct planning *self, const struct plan_note *note)
{
	if (note->kind == NOTE_DIFFERS && note->level != PLAN_OBSTACLE &&
		self->request.changes != PLAN_APPLY)
		return N_("--changed apply changes the booked flight.");
	if (note->kind == NOTE_WAS_CANCELLED)
		return N_("--changed add books the flight again.");
	if (note->level != PLAN_OBSTACLE)
		return NULL;

	if (note->kind == NOTE_DIFFERS)
		return N_("Give --changed apply to change the booked flight, "
			  "--changed add to book both, or --changed keep to "
			  "skip the row.");
	if (note->kind == NOTE_BUSY && self->request.action == PLAN_REASSIGN &&
		!self->request.swaps)
		return N_("--swap exchanges the flights of the two aircraft.");
	if (note->kind == NOTE_NO_ORDER && self->request.swaps &&
		self->plan.has_jump)
		return N_("If the aircraft is carried from one pad to another, "
			  "give --allow-gaps or --carried-away.");
	if (note->kind == NOTE_ELSEWHERE || note->kind == NOTE_NEXT_ELSEWHERE)
		return N_("If the aircraft is carried from one pad to another, "
			  "give --allow-gaps or --carried-away.");
	if (note->free_pad[0] != '\0' &&
		takes_change_pads(planning_wallet(self)))
		return N_("--change-pads moves the turnaround to a free pad.");
	return NULL;
}

const char *planning_note_text(const struct planning *self,
	char out[PLANNING_TEXT_SIZE], const struct plan_note *note)
{
	const char *advice = advice_for(self, note);
	size_t size = strlen(plan_note_text(
		out, note, self->fetch.facts, planning_wallet(self)->japanese));

	if (advice != NULL)
		snprintf(out + size, PLANNING_TEXT_SIZE - size, " %s",
			wallet_localize(planning_wallet(self), advice));
	text_make_plain(out);
	return out;
}

static bool exists(const struct plan_window halves[2])
{
	return halves[0].port[0] != '\0' || halves[1].port[0] != '\0';
}

/* Write the windows of a flight that is neither booked nor planned. */
static const struct plan_window *wished_windows(
	struct plan_window out[2], const struct plan_wish *wish)
{
	for (size_t i = 0; i < 2; i++) {
		const struct plan_slot *slot = &wish->halves[i];

		out[i] = (struct plan_window){.start = slot->start,
			.end = slot->start + slot->length_ms};
		memcpy(out[i].aircraft, wish->aircraft, PLAN_NAME_SIZE);
		memcpy(out[i].port, slot->port, PLAN_NAME_SIZE);
		memcpy(out[i].pad, slot->pad, PLAN_NAME_SIZE);
	}
	return out;
}

const char *planning_route_text(struct planning *self,
	char out[PLANNING_TEXT_SIZE], const struct plan_window halves[2])
{
	size_t size = 0;
	char time[32];

	out[0] = '\0';
	for (const struct plan_window *at = halves; at < halves + 2; at++) {
		const struct fetched_port *port =
			fetch_port(&self->fetch, at->port);
		if (port == NULL)
			continue;

		offset_format(time, at->start,
			(int)local_offset_minutes(
				&port->port.clock, at->start));
		size += (size_t)snprintf(out + size, PLANNING_TEXT_SIZE - size,
			"%s %s %s %s %s", size == 0 ? at->aircraft : "",
			size == 0 ? "" : "->", at->port, at->pad, time);
	}
	return out;
}

/* ---- for people ---- */

void planning_print_cost(const struct planning *self, FILE *out)
{
	const struct wallet *wallet = planning_wallet(self);
	bool has_amount = false;

	for (size_t i = 0; i < self->cost.count; i++) {
		const struct plan_sum *sum = &self->cost.sums[i];

		if (sum->more == 0)
			continue;
		fputs(has_amount ? ", " : "", out);
		fprintf(out,
			sum->more > 0 ? wallet_localize(wallet, "%lld %s more")
				      : wallet_localize(wallet, "%lld %s less"),
			llabs(sum->more), sum->currency);
		has_amount = true;
	}
	fprintf(out, "%s\n",
		has_amount ? "" : wallet_localize(wallet, "no change in cost"));

	for (size_t i = 0; i < self->cost.count; i++) {
		const struct plan_sum *sum = &self->cost.sums[i];

		if (sum->fees > 0)
			fprintf(out,
				wallet_localize(wallet,
					"  included above: %llu %s remain due "
					"for time that you give up within the "
					"notice period\n"),
				(unsigned long long)sum->fees, sum->currency);
	}
}

/* Remarks about each stop would hide the warnings of a long plan. */
static void print_notes(const struct planning *self, FILE *out, size_t flight)
{
	char text[PLANNING_TEXT_SIZE];

	for (size_t i = 0; i < self->plan.note_count; i++) {
		const struct plan_note *note = &self->plan.notes[i];

		if (note->flight != flight || note->is_repeated ||
			(note->kind == NOTE_HELD &&
				self->plan.flight_count != 1))
			continue;
		fprintf(out, "  %s: %s\n",
			wallet_localize(planning_wallet(self),
				levels[note->level].text),
			planning_note_text(self, text, note));
		if (note->flight_count > 1)
			fprintf(out,
				wallet_localize(planning_wallet(self),
					"    Flights with this cause: %zu.\n"),
				note->flight_count);
	}
}

static void print_flight(struct planning *self, FILE *out, size_t index)
{
	const struct plan_flight *flight = &self->plan.flights[index];
	bool is_changed = flight->status == PLAN_CHANGED;
	bool remains = exists(flight->after);
	struct plan_window wished[2];
	const struct plan_window *shown =
		remains ? flight->after
		: exists(flight->before)
			? flight->before
			: wished_windows(wished, &flight->wish);
	char text[PLANNING_TEXT_SIZE];

	fprintf(out, "%s: %s\n",
		wallet_localize(planning_wallet(self),
			self->request.action == PLAN_CANCEL
				? NC_("plan", "cancel")
				: statuses[flight->status].text),
		planning_route_text(self, text, shown));
	if (is_changed && remains)
		fprintf(out,
			wallet_localize(planning_wallet(self), "    was: %s\n"),
			planning_route_text(self, text, flight->before));
	print_notes(self, out, index);
}

static void raise_to(uint64_t *amount, uint64_t other)
{
	if (other > *amount)
		*amount = other;
}

/* Print the longest notice and the highest rates that the plan signs at a port.
 */
static void print_terms(
	const struct planning *self, FILE *out, const char *port)
{
	struct perch_outcome worst = {0};

	for (size_t i = 0; i < self->plan.step_count; i++) {
		const struct perch_outcome *quote = &self->tried[i].quote;

		if (strcmp(quote->port, port) != 0 || !quote_has_amount(quote))
			continue;
		if (!worst.has_quote)
			worst = *quote;
		if (quote->notice > worst.notice)
			worst.notice = quote->notice;
		if (quote->alternate_price > worst.alternate_price)
			memcpy(worst.alternate_currency,
				quote->alternate_currency, CURRENCY_SIZE);
		raise_to(&worst.hourly, quote->hourly);
		raise_to(&worst.alternate_price, quote->alternate_price);
		raise_to(&worst.alternate_hourly, quote->alternate_hourly);
	}

	if (!worst.has_quote)
		return;
	fprintf(out, wallet_localize(planning_wallet(self), "terms at %s:\n"),
		port);
	quote_print_rates(planning_wallet(self), out, &worst);
}

/* ---- JSON ---- */

static void json_windows(
	struct json *json, const char *name, const struct plan_window halves[2])
{
	static const struct perch_id none;

	json_array(json, name);
	for (const struct plan_window *at = halves; at < halves + 2; at++) {
		if (at->port[0] == '\0')
			continue;
		json_object(json, NULL);
		if (memcmp(&at->id, &none, sizeof(none)) != 0)
			json_hex(json, "reservation",
				view_of(&at->id, sizeof(at->id)));
		json_text(json, "aircraft", at->aircraft);
		json_text(json, "port", at->port);
		json_text(json, "pad", at->pad);
		json_number(json, "start", at->start);
		json_number(json, "end", at->end);
		json_end(json);
	}
	json_end(json);
}

static void print_json(const struct planning *self, bool has_cost)
{
	const struct plan *plan = &self->plan;
	struct json json = wallet_json();
	struct plan_window wished[2];
	char text[PLANNING_TEXT_SIZE];

	json_text(&json, "event", "plan");
	if (has_cost)
		quote_json_cost(&json, &self->cost);
	if (plan->better_ms != 0)
		json_number(&json, "better_ms", plan->better_ms);

	json_array(&json, "flights");
	for (size_t i = 0; i < plan->flight_count; i++) {
		json_object(&json, NULL);
		json_text(&json, "status",
			statuses[plan->flights[i].status].word);
		json_windows(&json, "before", plan->flights[i].before);
		json_windows(&json, "after", plan->flights[i].after);
		if (plan->flights[i].status == PLAN_LEFT_OUT)
			json_windows(&json, "wished",
				wished_windows(wished, &plan->flights[i].wish));
		json_end(&json);
	}
	json_end(&json);

	json_array(&json, "notes");
	for (size_t i = 0; i < plan->note_count; i++) {
		const struct plan_note *note = &plan->notes[i];

		json_object(&json, NULL);
		json_text(&json, "level", levels[note->level].word);
		json_text(&json, "code", plan_note_word(note->kind));
		json_text(&json, "text", planning_note_text(self, text, note));
		if (note->closed_until != 0)
			json_number(&json, "closed_until", note->closed_until);
		if (note->flight != PLAN_NO_FLIGHT)
			json_number(&json, "flight", (int64_t)note->flight);
		json_end(&json);
	}
	json_end(&json);
	wallet_json_print(&json);
}

void planning_print(struct planning *self, bool has_cost)
{
	const struct wallet *wallet = planning_wallet(self);
	bool asks = quotes_must_ask(wallet, &self->limits);
	FILE *out = asks ? stderr : stdout;
	char time[32];

	if (wallet->json)
		print_json(self, has_cost);
	if (wallet->json && !asks)
		return;

	if (has_cost)
		planning_print_cost(self, out);
	for (size_t i = 0; i < self->plan.flight_count; i++)
		print_flight(self, out, i);
	print_notes(self, out, PLAN_NO_FLIGHT);
	for (const struct fetched_port *at = self->fetch.ports; at != NULL;
		at = at->next)
		print_terms(self, out, at->port.record.name);

	if (self->plan.better_ms > 0)
		fprintf(out,
			wallet_localize(wallet,
				"the next delay that is possible: --by %s\n"),
			duration_format(time, self->plan.better_ms));
	/* The first line of a long plan has left the screen. */
	if (has_cost && asks && self->plan.flight_count > 4)
		planning_print_cost(self, out);
	fflush(out);
}
