/* tests/model/random_op.c -- a table of likely values for the fields of all
 * operations, by name.
 */
#include "random_op.h"

#include <string.h>

#include "base/check.h"
#include "contract/state/earth.h"
#include "contract/keys.h"
#include "contract/limits.h"
#include "gen/table.h"
#include "random_policy.h"

enum { MINUTE_MS = 60 * 1000, NUMBERS = 40, TEXTS = 14 };

struct sample {
	const struct op_source *source;
	struct record_reservation about;
	struct id partner; /* another reservation, which `join` names */
	struct record_port port;
	/* Some operations allow an empty name. */
	bool has_no_port, has_no_pad, has_no_aircraft;
	const struct keypair *device;
	struct signature consent;
	struct {
		const char *name;
		uint64_t value;
	} numbers[NUMBERS];
	struct {
		const char *name;
		struct view text;
	} texts[TEXTS];
	struct wire_writer writer;
};

const struct keypair *random_device(size_t number)
{
	static struct keypair pairs[RANDOM_DEVICES];
	uint8_t seed[32] = {(uint8_t)(number + 1), 'd'};

	CHECK(number < RANDOM_DEVICES);
	if (pairs[number].secret[0] == 0) /* a secret begins with its seed */
		keypair_from_seed(&pairs[number], seed);
	return &pairs[number];
}

static uint64_t draw(const struct sample *s, uint64_t bound)
{
	return s->source->draw(s->source->context, bound);
}

static void add_number(struct sample *s, const char *name, uint64_t value)
{
	size_t i = 0;

	while (s->numbers[i].name != NULL)
		CHECK(++i < NUMBERS);
	s->numbers[i].name = name;
	s->numbers[i].value = value;
}

/* Choose the numbers of an operation. The nonce is that of the reservation's
 * open clearance request or, if there is none, the next one. Now and then, it
 * is that of a fast clock. */
static void choose_numbers(struct sample *s)
{
	static const char *const times[] = {"lead", "before", "after",
		"duration", "hold", "no_show", "notice", "notice_max"};
	const struct record_reservation *about = &s->about;
	uint64_t now = (uint64_t)s->source->now;
	uint64_t start = now + draw(s, draw(s, 2) ? 5 : 30) * MINUTE_MS;
	/* Some changes keep the start. */
	if (about->start != 0 && draw(s, 4) == 0)
		start = about->start;
	uint64_t movement =
		about->movement != 0 ? about->movement : 1 + draw(s, 2);
	uint64_t until = now + draw(s, 120) * 1000;

	add_number(s, "start", start);
	add_number(s, "end",
		start + 1000 - (draw(s, 8) == 0) +
			draw(s, 9) * (draw(s, 9) ? 1 : 20) * MINUTE_MS);
	add_number(s, "from", draw(s, 2) * start);
	add_number(s, "until",
		about->end > now && until > about->end ? about->end : until);
	/* Half of the reports are late. */
	add_number(s, "time", now - draw(s, 2) * (until - now));
	add_number(s, "now", now - draw(s, 3) * 60 * MINUTE_MS);
	add_number(s, "measured", now - draw(s, 52) * 100);
	add_number(s, "movement", movement);
	add_number(s, "pad_state", 3 - movement);
	add_number(s, "nonce",
		draw(s, 16) == 0 ? now + draw(s, 8) * MINUTE_MS
				 : about->nonce + (about->asked == 0));
	add_number(s, "version", about->version);
	add_number(s, "height", state_height(s->source->state) + draw(s, 4));
	add_number(s, "wait", draw(s, 3) == 0);
	add_number(s, "up", draw(s, 8) != 0);
	add_number(s, "pair", draw(s, 4) == 0);
	add_number(s, "tier", draw(s, 3) == 0 ? draw(s, 4) : 0);
	add_number(s, "quota", 5 + draw(s, 20));
	add_number(s, "latitude", draw(s, 2000000000));
	add_number(s, "longitude", draw(s, 4000000000));
	add_number(s, "weight", draw(s, 5));

	/* A limit stays, falls by one, or grows a little. */
	struct record_limits limits = limits_in_force(s->source->state);
	add_number(s, "reservations", limits.reservations + draw(s, 3) - 1);
	add_number(s, "ports", draw(s, 2) * (limits.ports + draw(s, 3) - 1));
	add_number(
		s, "operators", draw(s, 2) * (limits.operators + draw(s, 2)));

	add_number(s, "engine", draw(s, 5));
	add_number(s, "engines", 15);
	add_number(s, "mass", draw(s, 9) * 1000);
	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		add_number(s, times[i], draw(s, 4) * MINUTE_MS);
}

/* Choose a device, a low number more often, and how long it lasts. Only the
 * operations on devices call this, so the others draw the same values. */
static void choose_device(struct sample *s)
{
	uint64_t now = (uint64_t)s->source->now;

	s->device = random_device(draw(s, 1 + draw(s, RANDOM_DEVICES)));
	if (s->source->network != NULL)
		consent_sign(&s->consent, s->device, s->source->network,
			s->source->party_name);

	uint64_t role = 1 + draw(s, 5);
	add_number(s, "role", role == DEVICE_REPLACED ? DEVICE_WIRED : role);
	add_number(s, "since", now - draw(s, 30) * MINUTE_MS);
	add_number(s, "until", draw(s, 2) * (now + draw(s, 90) * MINUTE_MS));
}

/* Choose one of the port's stops or closures, with its pad. Most `close_pad`
 * make a new closure. Only the operations on such records call this, so the
 * others draw the same values. */
static void choose_record(struct sample *s, uint64_t kind)
{
	bool is_stop = kind == OP_RELEASE_STOP;
	bool names_none =
		kind == OP_CLOSE_PAD ? draw(s, 4) != 0 : draw(s, 12) == 0;
	uint64_t number = 0, seen = 0;

	for (size_t i = 0; i < s->port.pads_count && !names_none; i++) {
		const struct record_pad *pad = &s->port.pads[i];
		size_t count = is_stop ? pad->stops_count : pad->closures_count;

		for (size_t k = 0; k < count; k++) {
			if (draw(s, ++seen) != 0)
				continue;
			number = is_stop ? pad->stops[k].number
					 : pad->closures[k].number;
			s->about.pad = pad->name;
		}
	}
	add_number(s, "number", number);
	add_number(s, "override", draw(s, 2));
}

/* Choose what the sender of an emergency has seen. A third of them are late. */
static void choose_emergency(struct sample *s)
{
	uint64_t now = (uint64_t)s->source->now;

	s->has_no_port = s->has_no_pad = draw(s, 4) == 0;
	add_number(
		s, "insists", draw(s, 2) * (now - draw(s, 3) * 5 * MINUTE_MS));
	add_number(s, "from_start", s->about.start + draw(s, 2));
	for (size_t i = 0; s->numbers[i].name != NULL; i++) {
		if (strcmp(s->numbers[i].name, "version") == 0 &&
			draw(s, 3) == 0)
			s->numbers[i].value /= 2;
	}
}

/* Choose the lock and the sequence of a report: mostly the pad's, or else their
 * neighbours. `unused` may be about any locked pad of the port, because its
 * reservation may have ended. */
static void choose_report(struct sample *s, uint64_t kind)
{
	const struct record_pad *pad = s->port.pads;
	uint64_t seen = 0;

	for (size_t i = 0; i < s->port.pads_count; i++) {
		if (view_equal(s->port.pads[i].name, s->about.pad))
			pad = &s->port.pads[i];
	}

	bool takes_any = kind == OP_UNUSED ? pad->lock[0].withdrawn == 0
					   : draw(s, 8) == 0;
	for (size_t i = 0; i < s->port.pads_count && takes_any; i++) {
		if (s->port.pads[i].lock[0].withdrawn != 0 &&
			draw(s, ++seen) == 0)
			pad = &s->port.pads[i];
	}

	const struct record_lock *lock = pad->lock;
	const uint64_t wrong[] = {0, lock->first, lock->first - 1,
		lock->number + 1, pad->last_lock};
	s->about.pad = pad->name;
	if (pad->lock_count > 0)
		s->about.aircraft = lock->aircraft;
	s->has_no_aircraft = draw(s, 4) == 0;
	add_number(s, "lock", draw(s, 8) ? lock->number : wrong[draw(s, 5)]);
	add_number(s, "sequence",
		draw(s, 12) ? draw(s, 2) * (pad->reports + 1)
			    : pad->reports + 2 * draw(s, 2));
	add_number(s, "identified", draw(s, 2));
}

/* Choose a position at the port's location or at one of its pads, or north of
 * that: on either side of each distance that the contract checks. */
static void choose_position(struct sample *s, size_t port)
{
	static const uint64_t north[] = {
		0, 0, 88, 92, 3595, 4496, 35970, 35976};
	const struct record_pad *pad =
		&s->port.pads[draw(s, s->port.pads_count)];
	struct record_location location;

	(void)state_location_at(s->source->state, port, &location);
	struct earth_point from = pad->position_count > 0 && draw(s, 2)
					  ? EARTH_POINT(pad->position)
					  : EARTH_POINT(&location);
	add_number(s, "latitude", from.latitude + north[draw(s, 8)]);
	add_number(s, "longitude", from.longitude);
	add_number(s, "elevation", 10000 + draw(s, 2));
	add_number(s, "remove", draw(s, 3) == 0);
}

static void choose_texts(struct sample *s)
{
	static const char *const serials[] = {"", "X1", "X2", "X3"};
	static const char *const telephones[] = {"+81 3-1234", "+1", "", "110"};
	static const char *const misspelled[] = {
		"x1", "X-2", "\uff38\uff13", "X/3"};
	const struct state *state = s->source->state;
	const struct record_pad *pads = s->port.pads;
	struct record_port other;
	bool has_alternate = draw(s, 3) == 0;

	state_port_at(state, draw(s, state_port_count(state)), &other);
	struct view aircraft = s->about.aircraft;
	if (aircraft.size == 0 || draw(s, 10) == 0)
		aircraft = view_text(serials[draw(s, 4)]);
	if (draw(s, 30) == 0)
		aircraft = view_text(misspelled[draw(s, 4)]);
	const struct {
		const char *name;
		struct view text;
	} texts[TEXTS] = {
		{"port", s->port.name},
		{"pad", draw(s, 10) && s->about.pad.size > 0
				? s->about.pad
				: pads[draw(s, s->port.pads_count)].name},
		{"from_port", s->port.name},
		{"from_pad", has_alternate ? pads[0].name : s->about.pad},
		{"alternate_port", has_alternate ? other.name : view_text("")},
		{"alternate_pad",
			has_alternate ? other.pads[0].name : view_text("")},
		{"aircraft", aircraft},
		{"on_pad", s->about.movement == 2 ? view_text("") : aircraft},
		{"name", view_text(serials[1 + draw(s, 3)])},
		{"group", pads[0].group},
		{"reason", view_text(draw(s, 4) ? "ice" : "")},
		{"label", aircraft},
		{"display_name", other.name},
		{"telephone", view_text(telephones[other.name.size % 4])},
	};
	memcpy(s->texts, texts, sizeof(texts));
}

static uint64_t number_of(
	const struct sample *s, const struct schema_field *field)
{
	uint64_t value = draw(s, 8);

	if (strcmp(field->type, "amount") == 0)
		return draw(s, 8) != 0 ? PRICE_ANY : draw(s, 3) * draw(s, 3000);
	if (strcmp(field->type, "new_time") == 0 && draw(s, 2))
		return field->max; /* the maximum means "no change" */
	for (size_t i = 0; i < NUMBERS && s->numbers[i].name != NULL; i++) {
		if (strcmp(s->numbers[i].name, field->name) == 0 &&
			draw(s, 25) != 0)
			value = s->numbers[i].value;
	}
	return value < field->max ? value : field->max;
}

static struct view text_of(
	const struct sample *s, const struct schema_field *field)
{
	if (strcmp(field->type, "currency") == 0)
		return view_text(draw(s, 8) != 0 ? "JPY" : "");
	if ((s->has_no_port && strcmp(field->name, "port") == 0) ||
		(s->has_no_pad && strcmp(field->name, "pad") == 0) ||
		(s->has_no_aircraft && strcmp(field->name, "aircraft") == 0))
		return view_text("");

	for (size_t i = 0; i < TEXTS; i++) {
		struct view text = s->texts[i].text;

		if (strcmp(s->texts[i].name, field->name) == 0 &&
			text.size >= field->min)
			return text;
	}
	return view_text(field->min > 0 ? "new" : "");
}

/* Choose another reservation for the same aircraft, if there is one. */
static void choose_partner(struct sample *s)
{
	const struct state *state = s->source->state;
	struct record_reservation one;
	uint64_t count = 0;

	s->partner = s->about.id;
	for (size_t port = 0; port < state_port_count(state); port++) {
		uint64_t cursor = 0;

		while (state_timetable_next(state, port, 0, &cursor, &one)) {
			if (view_equal(one.aircraft, s->about.aircraft) &&
				!id_equal(&one.id, &s->about.id) &&
				draw(s, ++count) == 0)
				s->partner = one.id;
		}
	}
}

/* Return an id of a reservation, a key, or as little as possible. `node`: room
 * for a key. */
static struct view bytes_of(const struct sample *s,
	const struct schema_field *field, struct record_node *node)
{
	const struct key *keys = s->source->keys;
	const struct state *state = s->source->state;

	if (strcmp(field->name, "device") == 0 && draw(s, 16) != 0)
		return view_of(&s->device->key, KEY_SIZE);
	if (strcmp(field->name, "consent") == 0 && draw(s, 3) != 0)
		return view_of(&s->consent, SIGNATURE_SIZE);
	if (strcmp(field->name, "node") == 0 && draw(s, 8) != 0) {
		state_node_at(state, draw(s, state_node_count(state)), node);
		return view_of(&node->key, KEY_SIZE);
	}
	if (field->min == KEY_SIZE ||
		(strcmp(field->name, "party") == 0 && draw(s, 4) != 0))
		return view_of(&keys[draw(s, s->source->key_count)], KEY_SIZE);
	if (strcmp(field->name, "second") == 0)
		return view_of(&s->partner, ID_SIZE);
	if (field->max == ID_SIZE && (field->min > 0 || draw(s, 20) != 0))
		return view_of(&s->about.id, ID_SIZE);
	return view_of(&s->about.id, field->min); /* 0 bytes, or any */
}

static void write_rule(struct sample *s, const struct schema_rule *rule)
{
	struct wire_writer *writer = &s->writer;
	/* A short rule is malformed if it ends with an empty field, so it needs
	 * samples without its optional fields. */
	size_t field_count = rule->is_short && draw(s, 4) != 0
				     ? rule->fields_min
				     : rule->field_count;

	wire_write_array(writer, field_count);
	for (size_t i = 0; i < field_count; i++) {
		const struct schema_field *field = &rule->fields[i];
		size_t count = 1;

		if (field->is_list) {
			count = field->count_min + draw(s, 3);
			wire_write_list(writer, count, field->count_min,
				field->count_max);
		}
		for (size_t k = 0; k < count; k++) {
			if (field->kind == SCHEMA_UINT) {
				wire_write_uint(writer, number_of(s, field),
					field->max);
			} else if (field->kind == SCHEMA_TEXT) {
				wire_write_text(writer, text_of(s, field),
					field->min, field->max);
			} else if (field->kind == SCHEMA_BYTES) {
				struct record_node node;
				wire_write_bytes(writer,
					bytes_of(s, field, &node), field->min,
					field->max);
			} else {
				choose_texts(s);
				write_rule(s, field->rule);
			}
		}
	}
}

uint8_t op_in_force(const struct state *state, uint8_t kind)
{
	static const uint8_t forms[][2] = {
		{OP_REQUEST_CLEARANCE_V2, OP_REQUEST_CLEARANCE},
		{OP_ABORT_TAKE_OFF_V2, OP_ABORT_TAKE_OFF},
		{OP_DEPARTED_V2, OP_DEPARTED},
		{OP_LANDED_V2, OP_LANDED},
		{OP_VACATED_V2, OP_VACATED},
		{OP_GO_AROUND_V2, OP_GO_AROUND},
		{OP_END_FLIGHT_V2, OP_END_FLIGHT},
		{OP_DECLARE_EMERGENCY_V2, OP_DECLARE_EMERGENCY},
		{OP_CLOSE_PAD_V2, OP_CLOSE_PAD},
		{OP_OPEN_PAD_V2, OP_OPEN_PAD},
		{OP_REPORT_UNUSABLE_V2, OP_REPORT_UNUSABLE},
	};

	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
		if (kind == forms[i][0] || kind == forms[i][1])
			return forms[i][state_protocol(state).version >= 3];
	}
	return kind;
}

/* True if a pad's group has a withdrawn lock, which this reservation does not
 * ask to renew. */
static bool waits_for_unused(const struct record_port *port,
	const struct record_pad *pad, const struct record_reservation *about)
{
	for (size_t i = 0; i < port->pads_count; i++) {
		const struct record_lock *lock = port->pads[i].lock;

		if (view_equal(port->pads[i].group, pad->group) &&
			lock->withdrawn != 0 &&
			(about->asked == 0 ||
				!id_equal(&lock->reservation, &about->id)))
			return true;
	}
	return false;
}

uint8_t next_op(const struct state *state, const struct id *reservation)
{
	static const uint8_t next[] = {
		[RESERVATION_NONE] = OP_RESERVE,
		[RESERVATION_HELD] = OP_CONFIRM,
		[RESERVATION_CONFIRMED] = OP_REQUEST_CLEARANCE,
		[RESERVATION_CLEARED] = OP_DEPARTED,
		[RESERVATION_OCCUPIED] = OP_VACATED,
		[RESERVATION_OVERSTAY] = OP_VACATED,
		[RESERVATION_CONTINGENT] = OP_GO_AROUND,
		[RESERVATION_WAITLISTED] = OP_CANCEL,
	};
	struct record_reservation about = {.state = RESERVATION_NONE};
	struct record_port port = {.pads_count = 0};
	size_t index;

	if (state_reservation(state, reservation, &about) &&
		state_port_find(state, about.port, &index))
		state_port_at(state, index, &port);
	for (size_t i = 0; i < port.pads_count; i++) {
		if (!view_equal(port.pads[i].name, about.pad))
			continue;
		if (port.pads[i].blocked || port.pads[i].standing->by_person)
			return OP_VACATED;
		if (port.pads[i].stops_count > 0)
			return OP_RELEASE_STOP;
		if (waits_for_unused(&port, &port.pads[i], &about))
			return OP_UNUSED;
	}
	if (about.asked != 0 && about.state != RESERVATION_CLEARED)
		return OP_CLEAR;
	if ((about.flags & RECORD_UNREPORTED) != 0 &&
		about.state != RESERVATION_CLEARED)
		return OP_STAYED;
	if (about.state == RESERVATION_CLEARED && about.movement == 2)
		return op_in_force(state, OP_LANDED);
	return op_in_force(state, next[about.state]);
}

size_t random_op(const struct op_source *source, uint64_t kind,
	const struct id *reservation, uint8_t out[OP_BODY_BYTES_MAX])
{
	/* For an empty name, choose_texts draws a busier aircraft. */
	static const char *const spares[] = {"", "", "A1", "B1"};
	const struct schema_rule *rule = schema_of_op((uint8_t)kind);
	struct sample s = {
		.source = source,
		.writer = wire_writer_of(out, OP_BODY_BYTES_MAX),
	};
	size_t port;

	CHECK(rule != NULL);
	if (!state_reservation(source->state, reservation, &s.about))
		s.about = (struct record_reservation){.id = *reservation};
	if (!state_port_find(source->state, s.about.port, &port))
		port = draw(&s, state_port_count(source->state));
	size_t size = random_policy_op(source, kind, port, out);
	if (size > 0)
		return size;
	state_port_at(source->state, port, &s.port);
	if (kind == OP_JOIN)
		choose_partner(&s);
	if (kind == OP_REASSIGN)
		s.about.aircraft = view_text(spares[draw(&s, 4)]);
	choose_numbers(&s);
	if (kind >= OP_ADD_DEVICE && kind <= OP_END_DEVICES)
		choose_device(&s);
	if (kind == OP_CLOSE_PAD || kind == OP_OPEN_PAD ||
		kind == OP_RELEASE_STOP)
		choose_record(&s, kind);
	if (kind >= OP_CLOSE_PAD && kind <= OP_RELEASE_STOP)
		s.has_no_pad = draw(&s, 3) == 0;
	if (kind == OP_GO_AROUND)
		s.has_no_port = s.has_no_pad = draw(&s, 4) == 0;
	if (kind == OP_DEPARTED || kind == OP_LANDED || kind == OP_UNUSED)
		choose_report(&s, kind);
	if (kind == OP_DECLARE_EMERGENCY)
		choose_emergency(&s);
	if (kind == OP_VACATED || kind == OP_PLACED) {
		uint64_t now = (uint64_t)state_time(source->state);

		add_number(&s, "by_person", draw(&s, 2));
		add_number(&s, "occupied", draw(&s, 2) * now);
	}
	if (kind == OP_STOP_PAD)
		add_number(&s, "button", 1);
	if (kind == OP_REPORT_DOUBT)
		add_number(&s, "seen_empty", 0);
	if (kind == OP_SET_PAD_POSITION)
		choose_position(&s, port);
	if (kind == OP_END_EMERGENCY)
		add_number(&s, "nonce", s.about.nonce - (draw(&s, 8) == 0));
	choose_texts(&s);
	write_rule(&s, rule);
	size = wire_write_end(&s.writer);
	CHECK(size > 0);
	return size;
}
