/* port/io/log.c -- see log.h. */
#include "log.h"

#include <stdarg.h>
#include <stdio.h>

#include "contract/cause.h"
#include "wire/wire.h"

static struct perch_log_line *add_line(struct port_log *log, bool is_warning)
{
	struct perch_log_line *line =
		&log->lines[log->written++ % PORT_LOG_LINES];

	if (log->written - log->taken > PORT_LOG_LINES)
		log->taken++;
	line->is_warning = is_warning;
	return line;
}

void port_log_warn(struct port_log *log, const char *format, ...)
{
	struct perch_log_line *line = add_line(log, true);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line->text, sizeof(line->text), format, arguments);
	va_end(arguments);
	text_make_plain(line->text); /* a node may have written a part of it */
}

bool port_log_take(struct port_log *log, struct perch_log_line *out)
{
	if (log->taken == log->written)
		return false;
	*out = log->lines[log->taken++ % PORT_LOG_LINES];
	return true;
}

/* A start passes through the state `waiting`. NOTE_COMPANY reports a real wait.
 */
static void log_readiness(
	struct port_log *log, const char *port, enum readiness_state state)
{
	if (state == READINESS_READY)
		snprintf(add_line(log, false)->text, PERCH_LOG_LINE_SIZE,
			"%s is ready", port);
	else if (state == READINESS_PADS)
		port_log_warn(log,
			"%s is not ready: no pad is usable, or a landing is "
			"waiting and the program responds to no task",
			port);
	else if (state != READINESS_WAITING && state != READINESS_SILENT)
		port_log_warn(log, "%s is not ready: %s", port,
			readiness_text(state));
}

void port_log_action(struct port_log *log, const struct port_logic *port,
	const struct port_action *action)
{
	const char *name = port->core.config.port, *text = NULL;

	if (action->type != PORT_LOG)
		return;

	switch (action->note) {
	case NOTE_READINESS:
		log_readiness(log, name, (enum readiness_state)action->count);
		break;
	case NOTE_COMPANY:
		if (action->count == DUTY_WAITS)
			text = "the former controller keeps its lease for up "
			       "to 15 s";
		break;
	case NOTE_NO_TIMETABLE:
	case NOTE_REFUSED:
		text = action->text;
		break;
	case NOTE_OLD_ANSWER:
		text = "the evaluator lacks the port's latest changes; check "
		       "that it receives blocks from the nodes";
		break;
	case NOTE_FALSE_ANSWER:
		text = "the evaluator's answer does not match its proof; use "
		       "another evaluator";
		break;
	case NOTE_RESTORED:
		text = "the nodes have lost final blocks; check the port's "
		       "bookings, closures and stops";
		break;
	case NOTE_OTHER_PADS:
		text = "the ledger has different pads for this port after a "
		       "restore; restart this program";
		break;
	case NOTE_CLOCK:
		text = "this machine's clock differs from the nodes' clocks; "
		       "correct this machine's clock";
		break;
	case NOTE_SYNCED: /* the readiness or an error reports these */
	case NOTE_CUT_OFF:
	case NOTE_NO_PORT:
	case NOTE_OLD_NETWORK:
	case NOTE_FAILOVER:
	case NOTE_POSITION_OFF: /* only a driver causes these */
	case NOTE_SILENT_AIRCRAFT:
		break;
	}
	if (text != NULL)
		port_log_warn(log, "%s: %s", name, text);
}

static void log_refusal(struct port_log *log, const struct core *core,
	const struct core_action *action)
{
	const char *pad = core->port.pads[action->pad].name,
		   *op = core_tx_name(action->tx.kind);
	const struct perch_outcome *rule = action->outcome;
	char facts[256], why[CAUSE_TEXT_SIZE];

	snprintf(facts, sizeof(facts),
		"op=%s\nport=%s\npad=%s\naircraft=%s\nmovement=%u\npad_state=%"
		"u",
		op, core->config.port, pad, action->tx.aircraft,
		(unsigned)action->tx.movement, (unsigned)action->tx.state.is);
	if (rule != NULL && rule->has_rule)
		snprintf(why, sizeof(why), "%s/%s: %s", rule->port, rule->rule,
			rule->text);
	else
		cause_text(why, (enum refusal)action->code, facts, false);
	port_log_warn(log, "pad %s: '%s' is refused: %s", pad, op, why);
}

void port_log_core_action(struct port_log *log, const struct port_logic *port,
	const struct core_action *action)
{
	const char *pad = port->core.port.pads[action->pad].name;

	/* NOTE_REFUSED reports a transaction that no block has. A report whose
	 * number is taken was only sent twice. */
	if (action->type == ACTION_REFUSED && action->code != 0 &&
		action->code != REFUSAL_SEQUENCE)
		log_refusal(log, &port->core, action);
	if (action->type != ACTION_OBSTACLE)
		return;

	if (action->obstacle == OBSTACLE_DESTINATION)
		port_log_warn(log,
			"pad %s: %s is not cleared: the flight's destination "
			"is not ready (%s)",
			pad, action->tx.aircraft, readiness_name(action->code));
	else if (action->must_land)
		port_log_warn(log,
			"pad %s: the EMERGENCY of %s is not cleared, but the "
			"aircraft may land without a clearance: %s",
			pad, action->tx.aircraft,
			core_obstacle_text(action->obstacle, false));
	else if (action->obstacle == OBSTACLE_UNANSWERED ||
		 action->obstacle >= OBSTACLE_DISPUTED)
		port_log_warn(log, "pad %s: %s: %s", pad, action->tx.aircraft,
			core_obstacle_text(action->obstacle, false));
}
