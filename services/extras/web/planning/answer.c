/* web/planning/answer.c -- see answer.h. */
#include "answer.h"

#include <string.h>

#include "base/check.h"
#include "gen/table.h"
#include "monitor/describe.h"

static void put_id(
	struct json *json, const char *name, const struct perch_id *id)
{
	static const struct perch_id none;

	if (memcmp(id, &none, sizeof(none)) == 0)
		json_null(json, name);
	else
		json_hex(json, name, view_of(id, sizeof(*id)));
}

static void put_position(struct json *json, size_t flight)
{
	if (flight == PLAN_NO_FLIGHT)
		json_null(json, "flight");
	else
		json_number(json, "flight", (int64_t)flight);
}

static void put_window(
	struct json *json, const char *name, const struct plan_window *window)
{
	static const char *const movements[] = {"any", "departure", "arrival"};

	if (window->port[0] == '\0') {
		json_null(json, name);
		return;
	}

	json_object(json, name);
	put_id(json, "reservation", &window->id);
	json_text(json, "aircraft", window->aircraft);
	json_text(json, "port", window->port);
	json_text(json, "pad", window->pad);
	json_number(json, "start", window->start);
	json_number(json, "end", window->end);
	json_text(json, "movement", movements[window->movement]);
	json_end(json);
}

/* ---- flights and notes ---- */

static void put_wish(struct json *json, const struct plan_wish *wish)
{
	json_object(json, "wish");
	json_text(json, "aircraft", wish->aircraft);
	json_array(json, "halves");
	for (size_t i = 0; i < 2 && wish->halves[i].port[0] != '\0'; i++) {
		json_object(json, NULL);
		json_text(json, "port", wish->halves[i].port);
		json_text(json, "pad", wish->halves[i].pad);
		json_number(json, "start", wish->halves[i].start);
		json_number(json, "length_ms", wish->halves[i].length_ms);
		json_end(json);
	}
	json_end(json);

	json_bool(json, "prefers_pads", wish->prefers_pads);
	json_text(json, "alternate_port", wish->alternate_port);
	json_text(json, "alternate_pad", wish->alternate_pad);
	json_number(json, "tier", wish->tier);
	json_number(json, "row", (int64_t)wish->row);
	json_end(json);
}

static void put_halves(
	struct json *json, const char *name, const struct plan_window halves[2])
{
	json_array(json, name);
	put_window(json, NULL, &halves[0]);
	put_window(json, NULL, &halves[1]);
	json_end(json);
}

static void put_flight(struct json *json, const struct plan_flight *flight)
{
	static const char *const words[] = {
		[PLAN_NEW] = "new",
		[PLAN_CHANGED] = "changed",
		[PLAN_SAME] = "same",
		[PLAN_FLOWN] = "flown",
		[PLAN_MISSED] = "missed",
		[PLAN_MOVED] = "moved",
		[PLAN_DIFFERS] = "differs",
		[PLAN_LEFT_OUT] = "left_out",
	};

	json_object(json, NULL);
	json_text(json, "status", words[flight->status]);
	put_wish(json, &flight->wish);
	put_halves(json, "before", flight->before);
	put_halves(json, "after", flight->after);
	json_end(json);
}

static void put_note(struct json *json, const struct plan_note *note,
	const struct plan_facts *facts, bool is_japanese)
{
	static const char *const levels[] = {
		[PLAN_REMARK] = "remark",
		[PLAN_WARNING] = "warning",
		[PLAN_SKIPPED] = "skipped",
		[PLAN_OBSTACLE] = "obstacle",
	};
	char text[PLAN_TEXT_SIZE];

	json_object(json, NULL);
	json_text(json, "word", plan_note_word(note->kind));
	json_text(json, "level", levels[note->level]);
	json_text(json, "text", plan_note_text(text, note, facts, is_japanese));
	json_text(json, "pattern", plan_note_pattern(text, note, is_japanese));
	put_position(json, note->flight);
	put_window(json, "subject", &note->subject);
	put_window(json, "other", &note->other);
	json_text(json, "detail", note->detail);
	json_number(json, "closed_until", note->closed_until);
	json_bool(json, "is_repeated", note->is_repeated);
	json_number(json, "flight_count", (int64_t)note->flight_count);

	json_bool(json, "is_in_stop", note->is_in_stop);
	put_id(json, "landing", &note->landing);
	describe_text(json, "free_pad", note->free_pad);
	json_end(json);
}

/* ---- the results of the dry run ---- */

static void put_price(struct json *json, const struct plan_price *price)
{
	json_object(json, "price");
	json_number(json, "price", (int64_t)price->price);
	json_number(json, "hourly", (int64_t)price->hourly);
	json_number(json, "notice", price->notice);
	json_text(json, "currency", price->currency);
	json_number(json, "forfeit", (int64_t)price->forfeit);
	json_number(json, "alternate_price", (int64_t)price->alternate_price);
	json_number(json, "alternate_hourly", (int64_t)price->alternate_hourly);
	json_text(json, "alternate_currency", price->alternate_currency);
	json_end(json);
}

static void put_step(
	struct json *json, const struct plan_step *step, struct view body)
{
	json_object(json, NULL);
	json_text(json, "name", op_find(step->kind)->name);
	json_number(json, "kind", step->kind);
	json_hex(json, "body", body);
	put_position(json, step->flight);
	json_bool(json, "is_neighbour", step->is_neighbour);
	json_bool(json, "holds_stop", step->holds_stop);
	put_window(json, "before", &step->before);
	put_window(json, "after", &step->after);
	put_price(json, &step->price);
	json_end(json);
}

/* The dry run has encoded each transaction that it has reached. */
static void put_tx(struct json *json, const struct plan *plan, size_t index)
{
	static struct perch_tx tx;
	const struct plan_tx *range = &plan->txs[index];

	perch_tx_start(&tx, PERCH_ALL);
	enum perch_err err = plan_write(&tx, plan, index, false);
	CHECK(err == PERCH_OK && tx.op_count == range->count);

	json_object(json, NULL);
	json_array(json, "steps");
	for (size_t i = 0; i < range->count; i++)
		put_step(json, &plan->steps[range->first + i],
			view_of(tx.ops[i].body, tx.ops[i].size));
	json_end(json);
	json_end(json);
}

static void put_refusal(struct json *json, const struct plan *plan,
	const struct plan_trial *trial)
{
	static uint8_t bytes[RECEIPT_SCRATCH];
	size_t size = receipt_encode(bytes, sizeof(bytes), &trial->receipt);
	size_t first = plan->txs[trial->refused_tx].first;

	json_object(json, "refusal");
	json_number(json, "transaction", (int64_t)trial->refused_tx);
	json_number(json, "step", (int64_t)(trial->refused_step - first));
	json_text(json, "word", perch_refusal_name(trial->refusal.code));
	json_hex(json, "receipt", view_of(bytes, size));
	json_end(json);
}

static void put_sum(struct json *json, const struct plan_sum *sum)
{
	json_object(json, NULL);
	json_text(json, "currency", sum->currency);
	json_number(json, "more", sum->more);
	json_number(json, "fees", (int64_t)sum->fees);
	json_end(json);
}

void put_plan(struct json *json, const struct plan *plan,
	const struct plan_facts *facts, const struct plan_trial *trial,
	bool is_japanese)
{
	bool is_refused = trial != NULL && trial->refusal.code != 0;
	bool is_ready =
		trial != NULL && !is_refused && plan->obstacle_count == 0;
	size_t tx_count = is_ready ? plan->tx_count : 0;

	json_bool(json, "is_ready", is_ready);
	json_bool(json, "has_night", plan->has_night);
	json_bool(json, "has_jump", plan->has_jump);
	json_number(json, "better_ms", plan->better_ms);

	json_array(json, "flights");
	for (size_t i = 0; i < plan->flight_count; i++)
		put_flight(json, &plan->flights[i]);
	json_end(json);
	json_array(json, "notes");
	for (size_t i = 0; i < plan->note_count && !json->failed; i++)
		put_note(json, &plan->notes[i], facts, is_japanese);
	json_end(json);

	json_array(json, "cost");
	for (size_t i = 0; is_ready && i < trial->cost.count; i++)
		put_sum(json, &trial->cost.sums[i]);
	json_end(json);

	if (is_refused) {
		put_refusal(json, plan, trial);
		tx_count = trial->refused_tx + 1;
	} else {
		json_null(json, "refusal");
	}
	json_array(json, "transactions");
	for (size_t i = 0; i < tx_count && !json->failed; i++)
		put_tx(json, plan, i);
	json_end(json);
}
