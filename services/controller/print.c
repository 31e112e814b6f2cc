/* controller/print.c -- prints what the controller does, for people or as JSON
 * lines.
 */
#include "print.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "clock/clock.h"
#include "config/duration.h"
#include "config/genesis.h"
#include "contract/cause.h"
#include "contract/policy/expression.h"
#include "contract/state.h"
#include "po/po.h"
#include "text/json.h"
#include "service/nearest.h"
#include "service/output.h"
#include "wire/wire.h"

const char *print_localize(
	const struct controller *controller, const char *text)
{
	return po_text(controller->japanese, text);
}

enum { LINE_BYTES = 1024 };

/* The interlock has no pads while the controller waits for the lease. */
static const char *pad_name(const struct controller *controller, size_t pad)
{
	const struct orders *orders = &controller->orders;

	return pad < orders->interlock.pad_count
		       ? orders->interlock.pads[pad].name
		       : orders->journal.pads[pad].name;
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

static void write_cause(char out[CAUSE_TEXT_SIZE],
	const struct controller *controller, const struct core_tx *tx,
	unsigned code)
{
	char facts[256] = "";

	/* This code can also be about the controller itself. */
	if (code != REFUSAL_SUSPENDED)
		snprintf(facts, sizeof(facts),
			"op=%s\nport=%s\npad=%s\naircraft=%s\n"
			"movement=%u\npad_state=%u",
			core_tx_name(tx->kind), controller->setup.port,
			pad_name(controller, tx->pad), tx->aircraft,
			(unsigned)tx->movement, (unsigned)tx->state.is);
	cause_text(out, (enum refusal)code, facts, controller->japanese);
}

static void print_tx(const struct controller *controller, const char *event,
	const struct core_action *a)
{
	const struct core_tx *tx = &a->tx;
	const char *pad = pad_name(controller, tx->pad);
	bool has_reason =
		tx->kind == CORE_TX_UNUSABLE || tx->kind == CORE_TX_STOP;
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
	if (tx->lock != 0)
		json_number(&json, "lock", tx->lock);
	if (tx->sequence != 0)
		json_number(&json, "sequence", tx->sequence);
	if (tx->kind == CORE_TX_LANDED)
		json_bool(&json, "identified", tx->is_identified);
	if (has_reason)
		json_text(&json, "reason", tx->state.refusal);
	if (refused)
		json_text(&json, "code", perch_refusal_name(a->code));
	if (tx->weather.measured != 0)
		put_weather(&json, &tx->weather);
	if (refused && a->outcome != NULL && a->outcome->has_rule)
		put_rule(&json, why, controller, a->outcome);
	else if (refused)
		write_cause(why, controller, tx, a->code);
	end(controller, &json, "%s %s/%s %s %.8s%s%s%s", core_tx_name(tx->kind),
		controller->setup.port, pad,
		has_reason ? tx->state.refusal : tx->aircraft,
		perch_hex(id, &tx->reservation,
			tx->has_reservation ? sizeof(tx->reservation) : 0),
		a->type == ACTION_SUBMIT ? "" : " final",
		refused ? " refused: " : "", why);
}

static void print_order(const struct controller *controller, const char *order,
	const struct core_action *a)
{
	struct json json = begin("order");

	json_text(&json, "order", order);
	json_text(&json, "pad", pad_name(controller, a->pad));
	json_text(&json, "aircraft", a->movement.aircraft);
	json_number(&json, "until", a->movement.until);
	end(controller, &json, "order %s/%s: %s %s", controller->setup.port,
		pad_name(controller, a->pad), order, a->movement.aircraft);
}

static void print_obstacle(
	const struct controller *controller, const struct core_action *a)
{
	bool has_cause = a->obstacle == OBSTACLE_DESTINATION;
	struct json json = begin("warning");
	char why[LINE_BYTES * 3 / 4];

	snprintf(why, sizeof(why), "%s%s%s%s%s",
		core_obstacle_text(a->obstacle, controller->japanese),
		has_cause ? ": " : "",
		has_cause ? print_localize(controller, readiness_text(a->code))
			  : "",
		a->must_land ? "; " : "",
		a->must_land
			? print_localize(controller,
				  "EMERGENCY: the aircraft may land without a "
				  "clearance, so keep people away from the pad")
			: "");
	if (has_cause)
		json_text(&json, "cause", readiness_name(a->code));
	if (a->must_land)
		json_bool(&json, "emergency", true);

	put_id(&json, "reservation", &a->tx.reservation);
	json_text(&json, "pad", pad_name(controller, a->pad));
	json_text(&json, "code", core_obstacle_name(a->obstacle));
	json_text(&json, "text", why);
	end(controller, &json, "%s %s/%s %s: %s",
		a->obstacle >= OBSTACLE_DISPUTED ? "in doubt" : "not cleared",
		controller->setup.port, pad_name(controller, a->pad),
		a->tx.aircraft, why);
}

static void print_unmeasured(
	const struct controller *controller, unsigned kinds)
{
	for (size_t i = 0; i < WEATHER_KINDS; i++) {
		const char *name = field_kinds[FIELD_WIND + i].name;
		char text[LINE_BYTES / 2];

		if ((kinds >> i & 1) == 0)
			continue;
		snprintf(text, sizeof(text),
			print_localize(controller,
				"a rule reads `%s`, which no device at this "
				"port measures, so the rule can refuse "
				"clearances, including take-offs bound for "
				"this port; connect a sensor, change the rule, "
				"or report the value each hour with "
				"perch-wallet report-weather"),
			name);

		struct json json = begin("warning");
		json_text(&json, "code", "not_measured");
		json_text(&json, "field", name);
		json_text(&json, "text", text);
		end(controller, &json, "warning: %s", text);
	}
}

static void print_pad(const struct controller *controller, size_t pad)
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
	json_bool(&json, "stop_pressed", state->is_stop_pressed);
	end(controller, &json, "pad %s/%s: %s %s%s%s%s%s",
		controller->setup.port, name, pad_is_name(state->is), aircraft,
		state->by_air ? " (by air)" : "",
		state->is_stop_pressed ? " (stop button pressed)" : "",
		state->refusal[0] == '\0' ? "" : " - ", state->refusal);
}

static bool has_changed(const struct pad_state *a, const struct pad_state *b)
{
	return a->is != b->is || a->by_air != b->by_air ||
	       a->broken_off != b->broken_off ||
	       a->is_stop_pressed != b->is_stop_pressed ||
	       strcmp(a->refusal, b->refusal) != 0 ||
	       (a->is == PAD_OCCUPIED && strcmp(a->aircraft, b->aircraft) != 0);
}

void print_pads(
	const struct controller *controller, struct printed_pads *printed)
{
	for (size_t i = 0; i < controller->setup.pad_count; i++) {
		if (i < printed->count && !has_changed(&printed->states[i],
						  &controller->states[i]))
			continue;
		printed->states[i] = controller->states[i];
		print_pad(controller, i);
	}
	printed->count = controller->setup.pad_count;
}

void print_action(
	const struct controller *controller, const struct core_action *action)
{
	enum core_action_type type = action->type;

	if (type == ACTION_SUBMIT)
		print_tx(controller, "submitted", action);
	else if (type == ACTION_DONE)
		print_tx(controller, "final", action);
	else if (type == ACTION_REFUSED)
		print_tx(controller, "refused", action);
	else if (type == ACTION_MOVE)
		print_order(controller,
			action->movement.is_arrival ? "land" : "depart",
			action);
	else if (type == ACTION_ABORT)
		print_order(controller, "abort", action);
	else if (type == ACTION_CLOSE)
		print_order(controller, "close", action);
	else if (type == ACTION_OBSTACLE)
		print_obstacle(controller, action);
	else if (type == ACTION_UNMEASURED)
		print_unmeasured(controller, action->code);
}

void print_result(const struct controller *controller, const char *order,
	const char *result)
{
	struct json json = begin("order");

	json_text(&json, "order", order);
	json_text(&json, "code", result);
	end(controller, &json, "%s: %s", order, result);
}

static void print_synced(const struct controller *controller, bool synced)
{
	struct json json = begin("synced");

	json_bool(&json, "synced", synced);
	end(controller, &json, "%s",
		synced ? print_localize(controller,
				 "has the newest state of the ledger")
		       : core_obstacle_text(
				 OBSTACLE_CUT_OFF, controller->japanese));
}

/* Warn that an aircraft may be on a pad: the aircraft is silent, or its
 * position is off the pad. */
static void print_maybe_occupied(
	const struct controller *controller, size_t pad, bool is_silent)
{
	static const char silent[] =
		N_("an aircraft that sends no telemetry may be on pad %s; if "
		   "you see that the pad is empty, run `perch-wallet vacated "
		   "--port %s --pad %s`, even if you have done so before");
	static const char off_pad[] =
		N_("an aircraft may be on pad %s, although its reported "
		   "position is off the pad; if you see that the pad is empty, "
		   "run `perch-wallet vacated --port %s --pad %s`");
	const char *code = is_silent ? "silent_aircraft" : "position_off";
	const char *name = pad_name(controller, pad);
	char message[LINE_BYTES / 2];
	struct json json = begin("warning");

	snprintf(message, sizeof(message),
		print_localize(controller, is_silent ? silent : off_pad), name,
		controller->setup.port, name);
	json_text(&json, "code", code);
	json_text(&json, "pad", name);
	json_text(&json, "text", message);
	end(controller, &json, "%s", message);
}

void print_key_end(const struct controller *controller, int64_t until)
{
	char message[LINE_BYTES / 2], when[32];
	struct json json = begin("warning");

	snprintf(message, sizeof(message),
		print_localize(controller,
			"this controller's device key expires at %s, after "
			"which no aircraft is cleared; ask a manager of the "
			"port to extend its validity"),
		utc_format(when, until));
	json_text(&json, "code", "device_ends");
	json_number(&json, "until", until);
	json_text(&json, "text", message);
	end(controller, &json, "%s", message);
}

void print_event(const struct controller *controller, const char *event,
	const char *what)
{
	struct json json = begin(event);

	json_text(&json, "text", what);
	end(controller, &json, "%s: %s", event, what);
}

static void print_evaluator_fault(const struct controller *controller,
	const struct perch *client, size_t evaluator, const char *code,
	const char *what)
{
	char message[LINE_BYTES / 2], key[65] = "";
	struct perch_node_info info = {0};
	struct json json = begin("warning");

	if (perch_evaluator_at(client, (unsigned)evaluator, &info))
		perch_hex(key, &info.node.key, sizeof(info.node.key));
	snprintf(message, sizeof(message), "%s %s@%s: %s",
		print_localize(controller, "the evaluator"), key,
		info.node.request, what);
	json_text(&json, "code", code);
	json_text(&json, "text", message);
	end(controller, &json, "answer rejected: %s", message);
}

/* Write the ports of the genesis that are nearest to --port. Return `out`. */
static const char *suggest_port(char out[NEAREST_TEXT_SIZE], const char *port,
	const struct perch *client)
{
	static struct genesis genesis; /* too large for the stack */
	struct nearest nearest = {.typed = port};
	char why[GENESIS_WHY];

	if (genesis_load(&genesis, perch_network_of(client)->genesis, why) ==
		ERR_OK) {
		for (size_t i = 0; i < genesis.port_count; i++)
			nearest_offer(&nearest, genesis.ports[i].name);
	}
	genesis_free(&genesis);
	return nearest_text(out, &nearest, false);
}

static void print_no_port(
	const struct controller *controller, const struct perch *client)
{
	const char *port = controller->setup.port;
	char text[256 + NEAREST_TEXT_SIZE], hint[NEAREST_TEXT_SIZE];

	snprintf(text, sizeof(text),
		"the ledger has no block yet, or has no port %s; wait for the "
		"first block, register the port (perch-wallet register port), "
		"or correct --port%s",
		port, suggest_port(hint, port, client));
	print_event(controller, "port", text);
}

__attribute__((format(printf, 3, 4))) static void print_warning(
	const struct controller *controller, const char *code,
	const char *format, ...)
{
	char text[LINE_BYTES * 3 / 4];
	struct json json = begin("warning");
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	json_text(&json, "code", code);
	json_text(&json, "text", text);
	end(controller, &json, "warning: %s", text);
}

/* Print a note about the ledger or the clock. */
static void print_upset(
	const struct controller *controller, const struct port_action *action)
{
	unsigned long long height = action->block.height;

	if (action->note == NOTE_RESTORED)
		print_warning(controller, "restored",
			print_localize(controller,
				"the nodes have lost final blocks, up to block "
				"%llu, as happens after a restore from a "
				"backup; this controller continues with the "
				"nodes' current ledger. Check the port's "
				"bookings, closures and stops"),
			height);
	else if (action->note == NOTE_OLD_NETWORK)
		print_warning(controller, "old_network", "%s",
			print_localize(controller,
				"this network's protocol version is older than "
				"4, so nothing is cleared; the authority must "
				"raise the version "
				"(run/docs/operating/upgrade.md), and this "
				"controller then starts automatically"));
	else if (action->note == NOTE_CLOCK)
		print_warning(controller, "clock",
			print_localize(controller,
				"this machine's clock is %+lld s away from the "
				"port's time; the controller keeps using the "
				"port's time, which is closer to the ledger's "
				"time. Check the time synchronisation service"),
			(long long)action->time / 1000);
	else
		print_event(controller, "pads",
			print_localize(controller,
				"a restore has lost some of this port's pads, "
				"and the ledger now has different pads in "
				"their place, so nothing is cleared; restart "
				"this controller"));
}

static void print_readiness(
	const struct controller *controller, enum readiness_state state)
{
	const char *text = print_localize(controller, readiness_text(state));
	struct json json = begin("readiness");

	json_text(&json, "code", readiness_name(state));
	json_text(&json, "text", text);
	end(controller, &json, "%s %s: %s",
		state == READINESS_READY ? "ready" : "not ready",
		controller->setup.port, text);
}

static void print_role(const struct controller *controller, const char *code,
	const char *english)
{
	const char *text = print_localize(controller, english);
	struct json json = begin("role");

	json_text(&json, "code", code);
	json_text(&json, "text", text);
	end(controller, &json, "role: %s", text);
}

void print_service(const struct controller *controller, bool takes_over)
{
	if (takes_over)
		print_role(controller, "takes_over",
			N_("this controller takes the port over, including any "
			   "orders that may still be in force"));
	else
		print_role(controller, "leaves",
			N_("this controller has lost the port's lease, and "
			   "leaves the pads to the other controller"));
}

void print_crash_loop(const struct controller *controller)
{
	print_role(controller, "crash_loop",
		N_("this controller keeps crashing, so it waits up to 20 s for "
		   "its standby to take over; find the cause earlier in this "
		   "log"));
}

static const struct {
	const char *code, *text;
} companies[] = {
	[DUTY_ALONE] = {"alone", N_("this is the port's only controller now")},
	[DUTY_HAS_STANDBY] = {"has_standby",
		N_("a standby is waiting to take over")},
	[DUTY_HAS_SECOND] = {"has_second",
		N_("a second controller is running for this port, but is "
		   "inactive; find that controller, and stop it")},
	[DUTY_STANDS_BY] = {"standby",
		N_("another controller is in service; this controller takes "
		   "over if the other stops responding")},
	[DUTY_WAITS] = {"waits",
		N_("another controller has the port's lease, so this "
		   "controller is inactive; a lease expires when its holder "
		   "has not responded for 15 s")},
	[DUTY_IS_SECOND] = {"second",
		N_("this is a second controller for the port, so it stays "
		   "inactive, even if the first controller fails. To put this "
		   "controller into service, provided that it is wired to the "
		   "pads, stop the other controller, delete the file second-* "
		   "in the data folder, and restart")},
};

void print_note(const struct controller *controller, const struct perch *client,
	const struct port_action *action)
{
	struct perch_node_info info;

	switch (action->note) {
	case NOTE_SYNCED:
	case NOTE_CUT_OFF:
		print_synced(controller, action->note == NOTE_SYNCED);
		break;
	case NOTE_FAILOVER:
		if (perch_evaluator_at(client, (unsigned)action->count, &info))
			print_event(controller, "failover", info.node.request);
		break;
	case NOTE_OLD_ANSWER:
		print_evaluator_fault(controller, client, action->count,
			"old_answer",
			print_localize(controller,
				"its responses lack this port's latest final "
				"changes, so nothing is cleared; check that "
				"the evaluator is running and receives blocks "
				"from the nodes"));
		break;
	case NOTE_FALSE_ANSWER:
		print_evaluator_fault(controller, client, action->count,
			"false_answer",
			print_localize(controller,
				"its response does not match the ledger's "
				"proof, so no clearance is based on it; use "
				"another evaluator, and notify the operator of "
				"this evaluator"));
		break;
	case NOTE_NO_PORT:
		print_no_port(controller, client);
		break;
	case NOTE_NO_TIMETABLE:
		print_event(controller, "evaluator", action->text);
		break;
	case NOTE_REFUSED:
		print_event(controller, "refused_by_node", action->text);
		break;
	case NOTE_READINESS:
		print_readiness(
			controller, (enum readiness_state)action->count);
		break;
	case NOTE_COMPANY:
		print_role(controller, companies[action->count].code,
			companies[action->count].text);
		break;
	case NOTE_POSITION_OFF:
		print_maybe_occupied(controller, action->pad, false);
		break;
	case NOTE_SILENT_AIRCRAFT:
		print_maybe_occupied(controller, action->pad, true);
		break;
	case NOTE_RESTORED:
	case NOTE_OTHER_PADS:
	case NOTE_OLD_NETWORK:
	case NOTE_CLOCK:
		print_upset(controller, action);
		break;
	}
}
