/* controller/print.c -- prints what the controller does, for people or as JSON
 * lines.
 */
#include "print.h"

#include <stdarg.h>
#include <stdio.h>

#include "clock/clock.h"
#include "config/duration.h"
#include "contract/cause.h"
#include "contract/policy/expression.h"
#include "contract/state.h"
#include "po/po.h"
#include "service/json.h"
#include "service/output.h"
#include "service/release.h"
#include "wire/wire.h"

const char *print_localize(
	const struct controller *controller, const char *text)
{
	return po_text(controller->japanese, text);
}

enum { LINE_BYTES = 1024 };

static const char *pad_name(const struct loop *loop, size_t pad)
{
	return loop->core.port.pads[pad].name;
}

static struct json begin(const char *event)
{
	static char text[LINE_BYTES];
	struct json json = json_of(text, sizeof(text));

	json_object(&json, NULL);
	json_text(&json, "event", event);
	json_number(&json, "time", clock_wall());
	return json;
}

static void print_time(void)
{
	char text[32];

	utc_format(text, clock_wall());
	printf("%s ", text + 11); /* without the date */
}

/* Print the JSON object or, for people, the text. The main loops check stdout
 * for errors. */
__attribute__((format(printf, 3, 4))) static void end(
	const struct controller *controller, struct json *json,
	const char *format, ...)
{
	char text[LINE_BYTES];
	va_list arguments;

	json_end(json);
	if (controller->json) {
		(void)!json_print(json, stdout);
		return;
	}
	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	print_time();
	output_line("%s", text);
	fflush(stdout);
}

static void put_id(
	struct json *json, const char *name, const struct perch_id *id)
{
	json_hex(json, name, view_of(id, sizeof(*id)));
}

static void put_weather(struct json *json, const struct core_weather *weather)
{
	json_object(json, "weather");
	json_number(json, "measured", weather->measured);
	for (size_t i = 0; i < WEATHER_KINDS; i++) {
		if ((weather->has >> i & 1) != 0)
			json_number(json, field_kinds[FIELD_WIND + i].name,
				weather->values[i]);
	}
	json_end(json);
}

/* Add the rule that has refused to the JSON, and write it for people. */
static void put_rule(struct json *json, char text[LINE_BYTES / 2],
	const struct controller *controller, const struct perch_outcome *rule)
{
	const char *words = controller->japanese && rule->text_ja[0] != '\0'
				    ? rule->text_ja
				    : rule->text;
	json_text(json, "rule_port", rule->port);
	json_text(json, "rule", rule->rule);
	json_text(json, "text", words);
	json_text(json, "unknown", rule->unknown);
	snprintf(text, LINE_BYTES / 2,
		rule->unknown[0] == '\0'
			? "%s/%s: %s%s"
			: print_localize(controller,
				  "%s/%s: %s (the port has not measured `%s`)"),
		rule->port, rule->rule, words, rule->unknown);
	text_make_plain(text);
}

static void write_cause(char out[CAUSE_TEXT_SIZE], const struct loop *loop,
	const struct core_tx *tx, unsigned code)
{
	char facts[256] = "";

	/* This code can also be about the controller itself. */
	if (code != REFUSAL_SUSPENDED)
		snprintf(facts, sizeof(facts),
			"op=%s\nport=%s\npad=%s\naircraft=%s\n"
			"movement=%u\npad_state=%u",
			core_tx_name(tx->kind), loop->core.config.port,
			pad_name(loop, tx->pad), tx->aircraft,
			(unsigned)tx->movement, (unsigned)tx->state.is);
	cause_text(out, (enum refusal)code, facts, loop->controller->japanese);
}

void print_tx(
	const struct loop *loop, const char *event, const struct core_action *a)
{
	const struct core_tx *tx = &a->tx;
	const char *pad = pad_name(loop, tx->pad);
	bool refused = a->type == ACTION_REFUSED;
	char id[33], why[LINE_BYTES / 2] = "";
	struct json json = begin(event);

	json_text(&json, "op", core_tx_name(tx->kind));
	put_id(&json, "id", &tx->id);
	json_text(&json, "pad", pad);
	if (tx->has_reservation)
		put_id(&json, "reservation", &tx->reservation);
	json_text(&json, "aircraft", tx->aircraft);
	json_number(&json, "nonce", (int64_t)tx->nonce);
	if (tx->kind == CORE_TX_UNUSABLE)
		json_text(&json, "reason", tx->state.refusal);
	if (refused)
		json_text(&json, "code", perch_refusal_name(a->code));
	if (tx->weather.measured != 0)
		put_weather(&json, &tx->weather);
	if (refused && a->outcome != NULL && a->outcome->has_rule)
		put_rule(&json, why, loop->controller, a->outcome);
	else if (refused)
		write_cause(why, loop, tx, a->code);
	end(loop->controller, &json, "%s %s/%s %s %.8s%s%s%s",
		core_tx_name(tx->kind), loop->core.config.port, pad,
		tx->kind == CORE_TX_UNUSABLE ? tx->state.refusal : tx->aircraft,
		perch_hex(id, &tx->reservation,
			tx->has_reservation ? sizeof(tx->reservation) : 0),
		a->type == ACTION_SUBMIT ? "" : " final",
		refused ? " refused: " : "", why);
}

void print_order(
	const struct loop *loop, const char *order, const struct core_action *a)
{
	struct json json = begin("order");

	json_text(&json, "order", order);
	json_text(&json, "pad", pad_name(loop, a->pad));
	json_text(&json, "aircraft", a->movement.aircraft);
	json_number(&json, "until", a->movement.until);
	end(loop->controller, &json, "order %s/%s: %s %s",
		loop->core.config.port, pad_name(loop, a->pad), order,
		a->movement.aircraft);
}

void print_obstacle(const struct loop *loop, const struct core_action *a)
{
	const char *why =
		core_obstacle_text(a->obstacle, loop->controller->japanese);
	struct json json = begin("warning");

	put_id(&json, "reservation", &a->tx.reservation);
	json_text(&json, "pad", pad_name(loop, a->pad));
	json_text(&json, "code", core_obstacle_name(a->obstacle));
	json_text(&json, "text", why);
	end(loop->controller, &json, "%s %s/%s %s: %s",
		a->obstacle >= OBSTACLE_DISPUTED ? "in doubt" : "not cleared",
		loop->core.config.port, pad_name(loop, a->pad), a->tx.aircraft,
		why);
}

void print_unmeasured(const struct loop *loop, unsigned kinds)
{
	for (size_t i = 0; i < WEATHER_KINDS; i++) {
		const char *name = field_kinds[FIELD_WIND + i].name;
		char text[LINE_BYTES / 2];

		if ((kinds >> i & 1) == 0)
			continue;
		snprintf(text, sizeof(text),
			print_localize(loop->controller,
				"a rule reads `%s`, which no device here "
				"measures, so it can refuse clearances, also "
				"take-offs to here; connect a sensor, or "
				"change the rule. A port without any sensor "
				"uses perch-wallet report-weather"),
			name);

		struct json json = begin("warning");
		json_text(&json, "code", "not_measured");
		json_text(&json, "field", name);
		json_text(&json, "text", text);
		end(loop->controller, &json, "warning: %s", text);
	}
}

void print_pad(const struct controller *controller, size_t pad)
{
	const struct pad_state *state = &controller->states[pad];
	const char *name = controller->setup.pads[pad];
	const char *aircraft = state->is == PAD_OCCUPIED ? state->aircraft : "";
	struct json json = begin("pad");

	json_text(&json, "pad", name);
	json_text(&json, "is", pad_is_name(state->is));
	json_text(&json, "aircraft", aircraft);
	json_bool(&json, "by_air", state->by_air);
	json_number(&json, "broken_off", state->broken_off);
	json_number(&json, "measured", state->measured);
	json_text(&json, "refusal", state->refusal);
	end(controller, &json, "pad %s/%s: %s %s%s%s%s", controller->setup.port,
		name, pad_is_name(state->is), aircraft,
		state->by_air ? " (by air)" : "",
		state->refusal[0] == '\0' ? "" : " - ", state->refusal);
}

void print_result(const struct controller *controller, const char *order,
	const char *result)
{
	struct json json = begin("order");

	json_text(&json, "order", order);
	json_text(&json, "code", result);
	end(controller, &json, "%s: %s", order, result);
}

void print_synced(const struct loop *loop, bool synced)
{
	struct json json = begin("synced");

	json_bool(&json, "synced", synced);
	end(loop->controller, &json, "%s",
		synced ? print_localize(loop->controller,
				 "has the newest state of the ledger")
		       : core_obstacle_text(
				 OBSTACLE_CUT_OFF, loop->controller->japanese));
}

void print_silent(const struct loop *loop, size_t pad)
{
	const char *name = loop->controller->setup.pads[pad];
	char message[LINE_BYTES / 2];
	struct json json = begin("warning");

	snprintf(message, sizeof(message),
		print_localize(loop->controller,
			"a silent aircraft may be on pad %s; if you see that "
			"the pad is empty, run `perch-wallet vacated --port %s "
			"--pad %s`, even if you have done so before"),
		name, loop->core.config.port, name);
	json_text(&json, "code", "silent_aircraft");
	json_text(&json, "pad", name);
	json_text(&json, "text", message);
	end(loop->controller, &json, "%s", message);
}

void print_key_end(const struct loop *loop, int64_t until)
{
	char message[LINE_BYTES / 2], when[32];
	struct json json = begin("warning");

	snprintf(message, sizeof(message),
		print_localize(loop->controller,
			"this controller's device ends at %s, and then nothing "
			"is cleared; ask a manager of the port to give it a "
			"later end"),
		utc_format(when, until));
	json_text(&json, "code", "device_ends");
	json_number(&json, "until", until);
	json_text(&json, "text", message);
	end(loop->controller, &json, "%s", message);
}

void print_if_old(const struct loop *loop, unsigned evaluator)
{
	char message[LINE_BYTES / 2];
	struct perch_node_info info;

	if (!perch_evaluator_at(loop->client, evaluator, &info) ||
		info.link != PERCH_UP ||
		!release_lacks(info.release, protocol_supported()))
		return;

	struct json json = begin("warning");
	snprintf(message, sizeof(message),
		print_localize(loop->controller,
			"the evaluator %s has release %s, which refuses all "
			"queries under protocol version %u; have it upgraded, "
			"because no landing is cleared without an evaluator"),
		info.node.request, info.release, protocol_supported());
	json_text(&json, "code", "old_evaluator");
	json_text(&json, "text", message);
	end(loop->controller, &json, "%s", message);
}

void print_event(const struct loop *loop, const char *event, const char *what)
{
	struct json json = begin(event);

	json_text(&json, "text", what);
	end(loop->controller, &json, "%s: %s", event, what);
}

void print_evaluator_fault(
	const struct loop *loop, const char *code, const char *what)
{
	char message[LINE_BYTES / 2], key[65] = "";
	struct perch_node_info info = {0};
	struct json json = begin("warning");

	if (perch_evaluator_at(loop->client, loop->evaluator, &info))
		perch_hex(key, &info.node.key, sizeof(info.node.key));
	snprintf(message, sizeof(message), "%s %s@%s: %s",
		print_localize(loop->controller, "the evaluator"), key,
		info.node.request, what);
	json_text(&json, "code", code);
	json_text(&json, "text", message);
	end(loop->controller, &json, "answer rejected: %s", message);
}
