/* observer/notes.c -- sentences about the operations of a block. */
#include "observer.h"

#include <stdio.h>
#include <string.h>

#include "client/convert.h"
#include "monitor/describe.h"

/* An operation without a phrase is shown by its name. */
static const char *const actions[] = {
	[PERCH_OP_RESERVE] = "reserved",
	[PERCH_OP_AMEND] = "amended",
	[PERCH_OP_CANCEL] = "cancelled",
	[PERCH_OP_RESERVATION] = "reserved",
	[PERCH_OP_SET_NODE] = "changed a node",
	[PERCH_OP_CONFIRM] = "confirmed",
	[PERCH_OP_REQUEST_CLEARANCE] = "requested a clearance:",
	[PERCH_OP_CLEAR] = "cleared",
	[PERCH_OP_REVOKE] = "revoked the clearance:",
	[PERCH_OP_DEPARTED] = "reported a take-off:",
	[PERCH_OP_LANDED] = "reported a landing:",
	[PERCH_OP_UNUSED] = "ended the lock of",
	[PERCH_OP_VACATED] = "reported as empty:",
	[PERCH_OP_STAYED] = "measured an aircraft still on its pad:",
	[PERCH_OP_ABORT_TAKE_OFF] = "aborted a take-off:",
	[PERCH_OP_LEAVE_EARLY] = "moved a take-off earlier:",
	[PERCH_OP_END_FLIGHT] = "ended a flight:",
	[PERCH_OP_PARKED] = "reported a parked aircraft:",
	[PERCH_OP_PLACED] = "reported an aircraft on its pad:",
	[PERCH_OP_REPORT_DOUBT] = "reported a doubt about",
	[PERCH_OP_END_DOUBTS] = "ended the doubts about",
	[PERCH_OP_JOIN] = "joined a flight:",
	[PERCH_OP_REASSIGN] = "changed the aircraft of",
	[PERCH_OP_SPLIT] = "split a flight:",
	[PERCH_OP_TERMINATE] = "terminated",
	[PERCH_OP_GO_AROUND] = "reported a go-around:",
	[PERCH_OP_DECLARE_EMERGENCY] = "declared an emergency:",
	[PERCH_OP_END_EMERGENCY] = "ended an emergency:",
	[PERCH_OP_GRANT_TIER] = "granted a tier",
	[PERCH_OP_SET_PARTY] = "set a party",
	[PERCH_OP_REGISTER_PARTY] = "registered a party",
	[PERCH_OP_REGISTER_PORT] = "registered a port",
	[PERCH_OP_CLOSE_PAD] = "closed",
	[PERCH_OP_OPEN_PAD] = "ended its closure of",
	[PERCH_OP_STOP_PAD] = "stopped",
	[PERCH_OP_RELEASE_STOP] = "released its stop of",
	[PERCH_OP_REPORT_UNUSABLE] = "reported as unusable:",
	[PERCH_OP_SIGNAL_VERSION] = "signalled its protocol version",
	[PERCH_OP_UPGRADE] = "planned an upgrade",
	[PERCH_OP_REPLACE_KEY] = "replaced a key",
	[PERCH_OP_SET_PORT] = "changed a port",
	[PERCH_OP_SET_APPROVALS] = "changed the number of required approvals",
	[PERCH_OP_RESET_NODES] = "reset the network to a single node",
	[PERCH_OP_EXTEND] = "extended",
	[PERCH_OP_SET_LOCATION] = "located a port",
	[PERCH_OP_SET_PAD_POSITION] = "set the position of",
	[PERCH_OP_SET_WEIGHT] = "set the weight of a voter",
	[PERCH_OP_SET_LIMITS] = "raised the limits of the network",
	[PERCH_OP_SLASH] = "slashed a voter that signed twice",
	[PERCH_OP_REPORT_RESTORE] = "reported that it was restored",
	[PERCH_OP_REPORT_OUTAGE] = "reported whether a port is down",
	[PERCH_OP_SIGNAL_ENGINES] = "reported the engines that it can run",
	[PERCH_OP_SET_ENGINE] = "planned a change of engine",
	[PERCH_OP_SET_TIME] = "corrected the ledger's time",
	[PERCH_OP_REGISTER_AIRCRAFT] = "registered an aircraft",
	[PERCH_OP_WITHDRAW] = "withdrew an approval",
	[PERCH_OP_LEND_AIRCRAFT] = "lent or took back an aircraft",
	[PERCH_OP_SET_PORT_RULE] = "set the rule",
	[PERCH_OP_SET_PRICE] = "set the price",
	[PERCH_OP_SET_HOURS] = "set the hours",
	[PERCH_OP_SET_HOLIDAYS] = "changed the holidays of",
	[PERCH_OP_SET_LOCAL_TIME] = "set the local time of",
	[PERCH_OP_SET_NOTICE] = "set a port's notice period",
	[PERCH_OP_REPORT_WEATHER] = "reported the weather at",
	[PERCH_OP_REPORT_WEATHER_BY_HAND] = "reported the weather by hand at",
	[PERCH_OP_DESCRIBE_AIRCRAFT] = "described an aircraft",
	[PERCH_OP_ADD_DEVICE] = "added or changed a device",
	[PERCH_OP_REMOVE_DEVICE] = "removed a device",
	[PERCH_OP_END_DEVICES] = "removed a party's recent devices",
	[PERCH_OP_DESCRIBE_PARTY] = "set a display name and telephone",
	[PERCH_OP_DESCRIBE_PORT] = "set the display name and telephone of",
	[PERCH_OP_RENEW_CALENDAR] = "changed the address of its calendar",
};

static const char *action_of(const struct perch_op *op)
{
	unsigned kind = perch_op_newest(op->kind);

	if (kind == PERCH_OP_RELEASE_STOP && op->override)
		return "overrode the stop of";
	if (op->kind == PERCH_OP_LANDED && !op->identified)
		return "reported an unidentified landing:";
	if (kind == PERCH_OP_SET_PORT_RULE && op->when[0] == '\0')
		return "removed the rule";
	if (kind == PERCH_OP_SET_PRICE && op->formula[0] == '\0')
		return "removed the price";
	if (kind == PERCH_OP_SET_HOURS && op->hours[0] == '\0')
		return "removed the hours";
	if (kind == PERCH_OP_SET_PAD_POSITION && op->remove)
		return "removed the position of";
	if (kind == PERCH_OP_REPORT_UNUSABLE && op->reason[0] == '\0')
		return "reported as usable:";
	if (kind < sizeof(actions) / sizeof(actions[0]) &&
		actions[kind] != NULL)
		return actions[kind];

	const struct op_kind *known = op_find(kind);
	return known != NULL ? known->name : "did";
}

/* Format a UTC time as "02:50", with seconds only if they are not 0. */
static const char *time_text(char room[12], int64_t time)
{
	return clock_text(room, time, time / 1000 % 60 != 0);
}

/* Find the reservation that an operation has changed or cancelled. */
static bool find_changed(const struct monitor *monitor,
	const struct perch_id *id, struct perch_reservation *out)
{
	const struct transitions *transitions =
		monitor->replay == NULL ? NULL : &monitor->replay->transitions;
	size_t count =
		transitions == NULL ? 0 : transitions_stored(transitions);

	for (size_t i = 0; i < count; i++) {
		const struct record_reservation *record =
			&transitions_at(transitions, i)->record;
		if (memcmp(&record->id, id, sizeof(*id)) == 0) {
			record_reservation_export(out, record);
			return true;
		}
	}
	return false;
}

/* Write to which port the aircraft flies whose landing was reported elsewhere.
 */
static void write_contradiction(const struct monitor *monitor,
	const struct perch_outcome *outcome, char *out, size_t size)
{
	struct record_reservation record;
	struct id id;
	memcpy(&id, &outcome->reservation, sizeof(id));
	if (monitor->replay != NULL && describe_contradicts(outcome) &&
		state_reservation(monitor->replay->state, &id, &record))
		snprintf(out, size, ", but the aircraft flies to %.*s",
			(int)record.port.size, (const char *)record.port.data);
}

/* Write the rule that has refused, the fault of an expression, or the price. */
static void write_policy(
	const struct perch_outcome *outcome, char *out, size_t size)
{
	if (outcome->has_rule)
		snprintf(out, size, " %s/%s: %s", outcome->port, outcome->rule,
			outcome->is_price ? "the price cannot be computed"
					  : outcome->text);
	else if (outcome->has_fault)
		snprintf(out, size, ", %s at byte %u", outcome->fault,
			outcome->at);
	else if (outcome->has_price || outcome->has_quote)
		snprintf(out + strlen(out), size - strlen(out),
			", costs %llu%s%s", (unsigned long long)outcome->price,
			outcome->currency[0] != '\0' ? " " : "",
			outcome->currency);
}

/* Write the number and the reason of a stop or closure. */
static void write_restriction(const struct perch_op *op,
	const struct perch_outcome *outcome, char *out, size_t size)
{
	unsigned number = describe_restriction_number(op, outcome);

	if (number != 0)
		snprintf(out, size, " (number %u)%s%s", number,
			op->reason[0] != '\0' ? ": " : "", op->reason);
}

enum { SIGNER_SIZE = PERCH_NAME_MAX + MONITOR_LABEL_SIZE + sizeof(" ()") };

/* Return the name of a party or node, or else the first digits of its key. A
 * device is like "alice (Aiko's phone)". With `is_ascii`, digits of its key
 * stand for a label in another script. */
static const char *name_of(const struct monitor *monitor,
	const struct perch_key *key, char room[SIGNER_SIZE], bool is_ascii)
{
	char label[MONITOR_LABEL_SIZE];
	const char *name = monitor_name(monitor, key, room);

	if (name == NULL)
		return perch_hex(room, key, 5);
	if (monitor_device(monitor, key, label) == NULL)
		return name;

	for (const char *at = label; is_ascii && *at != '\0'; at++) {
		if ((unsigned char)*at > '~') {
			perch_hex(label, key, 4);
			break;
		}
	}

	char party[PERCH_NAME_MAX + 1];
	snprintf(party, sizeof(party), "%.*s", PERCH_NAME_MAX, name);
	snprintf(room, SIGNER_SIZE, "%s (%s)", party, label);
	return room;
}

static void note_op(struct monitor *monitor, const struct perch_block *block,
	const struct perch_block_tx *tx, const struct perch_op *op,
	const struct perch_outcome *outcome, bool is_ascii)
{
	static const struct perch_id none;
	struct perch_reservation old;
	bool has_slot = outcome->has_slot;
	const char *port = has_slot ? outcome->port : op->port;
	const char *pad = has_slot ? outcome->pad : op->pad;
	int64_t start = has_slot ? outcome->start : op->start;
	int64_t end = has_slot ? outcome->end : op->end;
	char room[SIGNER_SIZE], from[12], to[12], id[33];
	char where[130] = "", also[200] = "";
	bool refused = outcome->code != 0;
	const char *action = action_of(op);
	const char *aircraft = describe_aircraft(op, outcome);

	if ((op->kind == PERCH_OP_CANCEL || op->kind == PERCH_OP_AMEND) &&
		find_changed(monitor, &op->reservation, &old)) {
		port = old.port;
		if (op->kind == PERCH_OP_CANCEL) {
			pad = old.pad;
			start = old.start;
			end = old.end;
		}
	}
	if (perch_op_newest(op->kind) == PERCH_OP_CLOSE_PAD && start == 0)
		start = block->time; /* the pad closes at once */

	if (!refused && outcome->displaced > 0)
		snprintf(also, sizeof(also), ", displaces %u",
			outcome->displaced);
	else if (!refused && op->kind == PERCH_OP_RESERVE && op->tier > 0)
		snprintf(also, sizeof(also), ", tier %u", op->tier);
	write_contradiction(monitor, outcome, also, sizeof(also));
	write_restriction(op, outcome, also, sizeof(also));
	write_policy(outcome, also, sizeof(also));

	if (op->kind == PERCH_OP_SET_PORT_RULE ||
		op->kind == PERCH_OP_SET_PRICE ||
		op->kind == PERCH_OP_SET_HOURS)
		snprintf(where, sizeof(where), " %s/%s", port, op->name);
	else if (end > 0)
		snprintf(where, sizeof(where), " %s%s%s %s-%s", port,
			pad[0] != '\0' ? "/" : "", pad, time_text(from, start),
			time_text(to, end));
	else if (pad[0] != '\0')
		snprintf(where, sizeof(where), " %s/%s%s%s", port, pad,
			aircraft[0] != '\0' ? " " : "", aircraft);
	else if (port[0] != '\0')
		snprintf(where, sizeof(where), " %s", port);
	else if (memcmp(&op->reservation, &none, sizeof(none)) != 0)
		snprintf(where, sizeof(where), " %.8s",
			perch_hex(id, &op->reservation, 16));

	model_note(&monitor->model, block->time, refused, "%s %s%s%s%s%s",
		name_of(monitor, &tx->wallet, room, is_ascii),
		refused ? "refused:" : action, where, refused ? " " : "",
		refused ? perch_refusal_name(outcome->code) : "", also);
}

/* The model keeps few notes, so the first operations of a large block are only
 * counted. */
void note_block(
	struct monitor *monitor, const struct perch_block *block, bool is_ascii)
{
	size_t ops = 0, others = 0, first = block->tx_count;
	struct perch_block_tx tx;
	struct perch_op op;
	struct perch_outcome outcome;

	while (first > 0 && ops < MODEL_NOTES_MAX / 4 &&
		perch_block_tx_at(block, first - 1, &tx)) {
		ops += tx.op_count;
		first--;
	}

	for (size_t i = 0; i < first && perch_block_tx_at(block, i, &tx); i++)
		others += tx.op_count;
	if (others > 0)
		model_note(&monitor->model, block->time, false,
			"%zu more operations in block %llu", others,
			(unsigned long long)block->height);

	for (size_t i = first; i < block->tx_count; i++) {
		if (!perch_block_tx_at(block, i, &tx))
			return;
		for (size_t j = 0; j < tx.op_count; j++) {
			if (perch_block_op_at(block, i, j, &op, &outcome))
				note_op(monitor, block, &tx, &op, &outcome,
					is_ascii);
		}
	}
}
