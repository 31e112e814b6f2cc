/* notify/message.c -- see message.h. */
#include "message.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "contract/keys.h"
#include "contract/policy/policy.h"
#include "crypto/crypto.h"
#include "gen/table.h"
#include "po/po.h"
#include "text/json.h"
#include "wire/wire.h"

#define NO_END INT64_C(4102444800000) /* as the ledger stores it: 2100 */

enum { PART_SIZE = 768, FLIGHT_JSON_BYTES = 512 };
enum { NAMED_AIRCRAFT_MAX = 8 }; /* the JSON has all of them */

static const struct {
	const char *event, *title;
} kinds[NEWS_KINDS] = {
	[NEWS_FLIGHT_LOST] = {"flight_lost", NC_("title", "Booking lost")},
	[NEWS_FLIGHT_DIVERTED] = {"flight_diverted",
		NC_("title", "Flight diverted")},
	[NEWS_SLOT_LOST] = {"slot_lost", NC_("title", "No slot")},
	[NEWS_WAITING] = {"waiting", NC_("title", "Aircraft waits")},
	[NEWS_EMERGENCY] = {"emergency", NC_("title", "EMERGENCY")},
	[NEWS_CLOSED] = {"closed", NC_("title", "Closure")},
	[NEWS_OPENED] = {"opened", NC_("title", "Open again")},
	[NEWS_CLOSURE_WITHDRAWN] = {"closure_withdrawn",
		NC_("title", "Closure withdrawn")},
	[NEWS_STOPPED] = {"stopped", NC_("title", "Pad stopped")},
	[NEWS_RELEASED] = {"released", NC_("title", "Stop released")},
	[NEWS_CONTROLLER_DOWN] = {"controller_down",
		NC_("title", "Controller down")},
	[NEWS_CONTROLLER_BACK] = {"controller_back",
		NC_("title", "Controller back")},
	[NEWS_MUTED] = {"muted", NC_("title", "Too many messages")},
	[NEWS_LEDGER_LOST] = {"ledger_lost", NC_("title", "Ledger lost")},
	[NEWS_LEDGER_BACK] = {"ledger_back", NC_("title", "Ledger back")},
	[NEWS_STARTED] = {"started", NC_("title", "Messages begin")},
	[NEWS_GAP] = {"gap", NC_("title", "Messages are missing")},
	[NEWS_RESTORED] = {"restored", NC_("title", "Ledger restored")},
};

/* One form of one message. */
struct wording {
	const struct news_item *item;
	const struct state *state;
	const struct message_options *options;
	bool is_bare;
};

/* A part of a sentence. */
struct phrase {
	char text[PART_SIZE];
};

#define FORMAT(out, wording, format, ...)                                      \
	snprintf(out, sizeof(out),                                             \
		po_text((wording)->options->is_japanese, format), __VA_ARGS__)

static bool is_digit(uint8_t byte)
{
	return byte >= '0' && byte <= '9';
}

static bool is_harmless(struct view text, size_t at, bool is_first)
{
	uint8_t byte = text.data[at], lower = byte | 0x20;

	if (byte >= 0x80 || is_digit(byte) || (lower >= 'a' && lower <= 'z'))
		return true;
	/* A colon may be part of a time, but not of a link. */
	if (byte == ':')
		return at > 0 && at + 1 < text.size &&
		       is_digit(text.data[at - 1]) &&
		       is_digit(text.data[at + 1]);
	return !is_first && byte != 0 && strchr(".,-/%+", byte) != NULL;
}

/* Return another party's text. One space replaces all that may do harm. */
static struct phrase harmless(const struct wording *wording, struct view text)
{
	struct phrase out = {{0}};
	size_t used = 0;
	bool needs_space = false;

	for (size_t at = 0; at < text.size && !wording->is_bare;) {
		struct character next =
			text_first(view_of(text.data + at, text.size - at));

		if (next.visible &&
			is_harmless(text, at, used == 0 || needs_space)) {
			if (needs_space && used > 0)
				out.text[used++] = ' ';
			memcpy(out.text + used, text.data + at, next.size);
			used += next.size;
			needs_space = false;
		} else {
			needs_space = true;
		}
		at += next.size;
	}
	return out;
}

static bool differs_beyond_case(const char *a, const char *b)
{
	for (; *a != '\0' && (*a | 0x20) == (*b | 0x20); a++)
		b++;
	return *a != '\0' || *b != '\0';
}

/* A display name can imitate another port, so the unique name follows it. */
static struct phrase port_phrase(
	const struct wording *wording, const char *name)
{
	struct phrase out, shown = {{0}};
	size_t index;

	if (state_port_find(wording->state, view_text(name), &index))
		shown = harmless(wording,
			state_port_profile(wording->state, index).display_name);
	if (shown.text[0] != '\0' && differs_beyond_case(shown.text, name))
		snprintf(out.text, sizeof(out.text), "%.128s (%s)", shown.text,
			name);
	else
		snprintf(out.text, sizeof(out.text), "%.32s",
			shown.text[0] != '\0' ? shown.text : name);
	return out;
}

/* Return a time on a port's clock. */
static struct phrase time_phrase(
	const struct wording *wording, const char *port, time_ms time)
{
	static const struct local_time utc = {.offset = OFFSET_UTC};
	const struct local_time *clock = &utc;
	struct phrase out;
	size_t index;

	if (state_port_find(wording->state, view_text(port), &index))
		clock = state_local_time(wording->state, index);

	struct local_date date = local_date_at(clock, time);
	snprintf(out.text, sizeof(out.text), "%d-%02d-%02d %02d:%02d%s",
		(int)date.year, (int)date.month, (int)date.day,
		(int)date.minute / 60, (int)date.minute % 60,
		clock->is_set ? "" : " UTC");
	return out;
}

static struct record_port port_record(const struct wording *wording)
{
	struct record_port record = {0};
	size_t index;

	if (state_port_find(
		    wording->state, view_text(wording->item->name), &index))
		state_port_at(wording->state, index, &record);
	return record;
}

/* Return the item's port, with its pads unless these are all. */
static struct phrase place_phrase(const struct wording *wording)
{
	struct phrase port = port_phrase(wording, wording->item->name), out;
	struct record_port record = port_record(wording);
	char pads[16 * 34] = "";
	size_t used = 0, count = 0;

	for (size_t i = 0; i < record.pads_count; i++) {
		struct view name = record.pads[i].name;

		if ((wording->item->pads >> i & 1) != 0)
			used += (size_t)snprintf(pads + used,
				sizeof(pads) - used, "%s%.*s",
				count++ > 0 ? "," : "", (int)name.size,
				(const char *)name.data);
	}
	if (count == 0 || count == record.pads_count)
		return port;
	FORMAT(out.text, wording, NC_("message", "%s pad %s"), port.text, pads);
	return out;
}

static struct phrase flight_phrase(
	const struct wording *wording, const struct news_flight *flight)
{
	const char *space = flight->aircraft[0] != '\0' ? " " : "";
	struct phrase out;

	if (flight->from[0] == '\0')
		snprintf(out.text, sizeof(out.text), "%s", flight->aircraft);
	else
		snprintf(out.text, sizeof(out.text), "%s%s%.200s → %.200s",
			flight->aircraft, space,
			port_phrase(wording, flight->from).text,
			port_phrase(wording, flight->to).text);
	if (out.text[0] == '\0')
		snprintf(out.text, sizeof(out.text), "%s",
			po_text(wording->options->is_japanese,
				NC_("message", "A flight")));
	return out;
}

static const char *loss_text(const struct news_flight *flight)
{
	if (flight->state == RESERVATION_PREEMPTED)
		return N_("a flight of higher priority has displaced it");
	if (flight->is_expired_hold)
		return N_("it was not confirmed in time");
	if (flight->state == RESERVATION_EXPIRED)
		return N_(
			"its slot has expired, and no use of it was reported");
	if (flight->state == RESERVATION_NO_SHOW)
		return N_("it was not used in time");
	if (flight->cause == OP_CLOSE_PAD)
		return N_("its pad was closed");
	return N_("the port or the authority has ended it");
}

static void flight_sentence(
	char (*out)[MESSAGE_TEXT_SIZE], const struct wording *wording)
{
	const struct news_item *item = wording->item;
	const struct news_flight *flight = &item->flights[0];
	struct phrase who = flight_phrase(wording, flight);
	struct phrase port = port_phrase(wording, flight->port), place;
	struct phrase when = time_phrase(wording, flight->port,
		item->kind == NEWS_WAITING     ? item->from
		: item->kind == NEWS_EMERGENCY ? item->time
					       : flight->start);

	FORMAT(place.text, wording, NC_("message", "%s pad %s"), port.text,
		flight->pad);
	if (item->kind == NEWS_FLIGHT_LOST)
		FORMAT(*out, wording,
			N_("%s is no longer booked at %s at %s: %s."), who.text,
			place.text, when.text,
			po_text(wording->options->is_japanese,
				loss_text(flight)));
	else if (item->kind == NEWS_FLIGHT_DIVERTED)
		FORMAT(*out, wording,
			N_("%s is diverted from %s to %s, with a slot at %s."),
			who.text, port_phrase(wording, flight->left_port).text,
			place.text, when.text);
	else if (item->kind == NEWS_SLOT_LOST)
		FORMAT(*out, wording,
			N_("%s has lost its slot at %s at %s, and may be in "
			   "the "
			   "air or on the pad."),
			who.text, place.text, when.text);
	else if (item->kind == NEWS_WAITING)
		FORMAT(*out, wording,
			N_("%s has waited for a clearance at %s since %s."),
			who.text, place.text, when.text);
	else
		FORMAT(*out, wording,
			N_("%s has an emergency, and must land at %s, as of "
			   "%s."),
			who.text, place.text, when.text);
}

static size_t count_diverted(const struct news_item *item)
{
	size_t count = 0;

	for (size_t i = 0; i < item->flight_count; i++)
		count += item->flights[i].left_port[0] != '\0';
	return count;
}

/* Return the reason in brackets, or nothing. */
static struct phrase reason_phrase(const struct wording *wording)
{
	struct phrase reason =
		harmless(wording, view_text(wording->item->reason));
	struct phrase out = {{0}};

	if (reason.text[0] != '\0')
		FORMAT(out.text, wording, N_(" (reason: %s)"), reason.text);
	return out;
}

/* Return the aircraft that fly towards a closure, or nothing. */
static struct phrase airborne_phrase(const struct wording *wording)
{
	const struct news_item *item = wording->item;
	char names[(NAMED_AIRCRAFT_MAX + 1) * (NEWS_NAME_SIZE + 2)];
	struct phrase out = {{0}};
	size_t used = 0;

	for (size_t i = 0; i < item->airborne_count && i <= NAMED_AIRCRAFT_MAX;
		i++)
		used += (size_t)snprintf(names + used, sizeof(names) - used,
			"%s%s", i > 0 ? ", " : "",
			i < NAMED_AIRCRAFT_MAX ? item->flights[i].aircraft
					       : "…");
	if (item->airborne_count > 0)
		FORMAT(out.text, wording,
			N_("; in the air, and due to land there: %s"), names);
	return out;
}

static void closure_sentence(
	char (*out)[MESSAGE_TEXT_SIZE], const struct wording *wording)
{
	const struct news_item *item = wording->item;
	struct phrase from = time_phrase(wording, item->name, item->from);
	struct phrase period, effect = {{0}};
	size_t diverted = count_diverted(item);
	size_t hit = item->flight_count - item->airborne_count;

	if (item->until >= NO_END)
		FORMAT(period.text, wording, N_("from %s until further notice"),
			from.text);
	else
		FORMAT(period.text, wording, NC_("message", "from %s until %s"),
			from.text,
			time_phrase(wording, item->name, item->until).text);
	if (hit > 0)
		FORMAT(effect.text, wording,
			N_("; flights lost: %zu, diverted: %zu"),
			hit - diverted, diverted);
	FORMAT(*out, wording, N_("%s is closed %s%s%s%s."),
		place_phrase(wording).text, period.text,
		reason_phrase(wording).text, airborne_phrase(wording).text,
		effect.text);
}

/* Write a sentence about the messages themselves. */
static void own_sentence(
	char (*out)[MESSAGE_TEXT_SIZE], const struct wording *wording)
{
	enum news_kind kind = wording->item->kind;
	const char *reader = wording->options->reader;

	if (kind == NEWS_LEDGER_LOST)
		FORMAT(*out, wording,
			N_("The messages for %s are interrupted, because the "
			   "notification service cannot get the ledger's "
			   "current state."),
			reader);
	else if (kind == NEWS_LEDGER_BACK)
		FORMAT(*out, wording,
			N_("The messages for %s are up to date again."),
			reader);
	else if (kind == NEWS_STARTED)
		FORMAT(*out, wording,
			N_("The messages for %s will be sent here from now "
			   "on."),
			reader);
	else if (kind == NEWS_GAP)
		FORMAT(*out, wording,
			N_("Messages for %s may be missing, because the "
			   "notification service has missed blocks; check all "
			   "flights at the desk."),
			reader);
	else
		FORMAT(*out, wording,
			N_("The ledger was restored from a backup, so bookings "
			   "and closures of %s may be gone; check all flights "
			   "at the desk."),
			reader);
}

static void sentence(
	char (*out)[MESSAGE_TEXT_SIZE], const struct wording *wording)
{
	const struct news_item *item = wording->item;
	struct phrase place = place_phrase(wording);
	struct phrase when = time_phrase(
		wording, item->name, item->from != 0 ? item->from : item->time);

	switch (item->kind) {
	case NEWS_FLIGHT_LOST:
	case NEWS_FLIGHT_DIVERTED:
	case NEWS_SLOT_LOST:
	case NEWS_WAITING:
	case NEWS_EMERGENCY:
		flight_sentence(out, wording);
		break;
	case NEWS_CLOSED:
		closure_sentence(out, wording);
		break;
	case NEWS_OPENED:
		FORMAT(*out, wording, N_("%s is open again, as of %s."),
			place.text, when.text);
		break;
	case NEWS_CLOSURE_WITHDRAWN:
		FORMAT(*out, wording, N_("%s will not close at %s after all."),
			place.text, when.text);
		break;
	case NEWS_STOPPED:
		FORMAT(*out, wording,
			N_("%s is stopped from %s until the staff release "
			   "it%s."),
			place.text, when.text, reason_phrase(wording).text);
		break;
	case NEWS_RELEASED:
		FORMAT(*out, wording, N_("%s is no longer stopped, as of %s."),
			place.text, when.text);
		break;
	case NEWS_CONTROLLER_DOWN:
		FORMAT(*out, wording, N_("%s has not been ready since %s: %s."),
			place.text, when.text,
			po_text(wording->options->is_japanese,
				readiness_text(item->readiness)));
		break;
	case NEWS_CONTROLLER_BACK:
		FORMAT(*out, wording,
			N_("%s has a working controller again, as of %s."),
			place.text, when.text);
		break;
	case NEWS_MUTED:
		FORMAT(*out, wording,
			N_("%s causes too many messages, so some of them are "
			   "left out; watch the desk."),
			item->name);
		break;
	case NEWS_LEDGER_LOST:
	case NEWS_LEDGER_BACK:
	case NEWS_STARTED:
	case NEWS_GAP:
	case NEWS_RESTORED:
		own_sentence(out, wording);
		break;
	case NEWS_KINDS:
		CHECK(false);
	}
}

/* Return the desk's address for a flight, which may be NULL. */
static struct phrase link_to(
	const struct wording *wording, const struct news_flight *flight)
{
	const struct message_options *options = wording->options;
	struct phrase out = {{0}};
	char hex[2 * ID_SIZE + 1] = "";

	if (options->desk == NULL)
		return out;
	if (flight != NULL && !options->is_port)
		hex_encode(hex, view_of(&flight->reservation, ID_SIZE));
	snprintf(out.text, sizeof(out.text), "%s#%s%s%s", options->desk,
		options->is_port ? "port" : "flights",
		hex[0] != '\0' ? "?flight=" : "", hex);
	return out;
}

static void put_text(struct json *json, const char *name, const char *text)
{
	if (text[0] != '\0')
		json_text(json, name, text);
}

static void put_flights(struct json *json, const struct news_item *item)
{
	json_array(json, "flights");
	for (size_t i = 0; i < item->flight_count; i++) {
		const struct news_flight *flight = &item->flights[i];

		json_object(json, NULL);
		json_hex(json, "reservation",
			view_of(&flight->reservation, ID_SIZE));
		put_text(json, "aircraft", flight->aircraft);
		json_text(json, "port", flight->port);
		json_text(json, "pad", flight->pad);
		json_number(json, "start", flight->start);
		json_number(json, "end", flight->end);
		put_text(json, "origin", flight->from);
		put_text(json, "destination", flight->to);
		put_text(json, "diverted_from", flight->left_port);
		json_bool(json, "lost", flight->state >= RESERVATION_RELEASED);
		if (i < item->airborne_count)
			json_bool(json, "airborne", true);
		json_end(json);
	}
	json_end(json);
}

static void put_facts(struct json *json, const struct wording *wording)
{
	const struct news_item *item = wording->item;
	struct record_port record = port_record(wording);

	put_text(json, item->kind == NEWS_MUTED ? "party" : "port", item->name);
	json_array(json, "pads");
	for (size_t i = 0; i < record.pads_count; i++) {
		if ((item->pads >> i & 1) != 0)
			json_view(json, NULL, record.pads[i].name);
	}
	json_end(json);

	if (item->from != 0)
		json_number(json, "from", item->from);
	if (item->until != 0 && item->until < NO_END)
		json_number(json, "until", item->until);
	put_text(json, "reason",
		harmless(wording, view_text(item->reason)).text);
	if (item->kind == NEWS_CONTROLLER_DOWN)
		json_text(json, "readiness", readiness_name(item->readiness));
	put_flights(json, item);
}

static void write_form(struct message_form *out, const struct wording *wording,
	const struct message_draft *draft, uint64_t sequence)
{
	const struct news_item *item = wording->item;
	struct phrase link = link_to(wording, item->flights);
	size_t size =
		2 * MESSAGE_TEXT_SIZE + item->flight_count * FLIGHT_JSON_BYTES;
	char text[MESSAGE_TEXT_SIZE];

	sentence(&text, wording);
	snprintf(out->body, sizeof(out->body), "%.3000s%s%s", text,
		link.text[0] != '\0' ? "\n" : "", link.text);

	out->json = malloc(size);
	CHECK(out->json != NULL);
	struct json json = json_of(out->json, size);
	json_object(&json, NULL);
	json_text(&json, "id", draft->id);
	json_number(&json, "sequence", (int64_t)sequence);
	json_text(&json, "event", kinds[item->kind].event);
	json_text(&json, "for", wording->options->reader);
	json_number(&json, "time", item->time);
	json_text(&json, "title", draft->title);
	json_text(&json, "text", text);
	put_text(&json, "link", link.text);
	put_facts(&json, wording);
	json_end(&json);
	CHECK(json_line(&json) != NULL);
}

void message_write(struct message_draft *out, const struct news_item *item,
	const struct state *state, const struct message_options *options,
	uint64_t sequence)
{
	struct wording wording = {item, state, options, false};
	const char *aircraft =
		item->kind <= NEWS_EMERGENCY ? item->flights[0].aircraft : "";
	char name[128];

	snprintf(name, sizeof(name), "%s %d %lld %llu", options->reader,
		options->is_port, (long long)item->time,
		(unsigned long long)sequence);
	struct hash hash = hash_bytes(view_text(name));
	hex_encode(out->id, view_of(&hash, ID_SIZE));

	snprintf(out->title, sizeof(out->title), "%s: %s",
		po_text(options->is_japanese, kinds[item->kind].title),
		aircraft[0] != '\0'     ? aircraft
		: item->name[0] != '\0' ? item->name
					: options->reader);
	write_form(&out->full, &wording, out, sequence);
	wording.is_bare = true;
	write_form(&out->bare, &wording, out, sequence);
}
