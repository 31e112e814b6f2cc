/* notify/news.c -- see news.h. */
#include "news.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/keys.h"
#include "gen/table.h"
#include "setback.h"

enum { ALL_PADS = 0xffff };

static void copy(char *out, size_t size, struct view text)
{
	CHECK(text.size < size);
	memset(out, 0, size);
	if (text.size > 0)
		memcpy(out, text.data, text.size);
}

static bool is_company(const struct news *news)
{
	return news->port[0] == '\0';
}

static bool is_own_port(const struct news *news, const char *port)
{
	return !is_company(news) && strcmp(news->port, port) == 0;
}

/* ---- items, and their rate limits ---- */

struct news_item *news_add(struct news *news, enum news_kind kind, time_ms now)
{
	size_t count = news->count++;

	if ((count & (count - 1)) == 0) /* 0, or a power of two */
		news->items = realloc(
			news->items, (2 * count + 1) * sizeof(*news->items));
	CHECK(news->items != NULL);
	news->items[count] = (struct news_item){.kind = kind, .time = now};
	return &news->items[count];
}

void news_clear(struct news *news)
{
	for (size_t i = 0; i < news->count; i++)
		free(news->items[i].flights);
	free(news->items);
	news->items = NULL;
	news->count = 0;
}

static struct news_item *report(
	struct news *news, enum news_kind kind, const char *name, unsigned pads)
{
	struct news_item *item = news_add(news, kind, news->now);

	copy(item->name, sizeof(item->name), view_text(name));
	item->pads = pads;
	return item;
}

static void attach(struct news_item *item, const struct news_flight *flight)
{
	item->flights = realloc(
		item->flights, (item->flight_count + 1) * sizeof(*flight));
	CHECK(item->flights != NULL);
	item->flights[item->flight_count++] = *flight;
}

static bool is_rested(const struct news *news, const struct news_limit *limit)
{
	return token_bucket_refill_time(&limit->bucket, (uint64_t)news->now) ==
	       0;
}

/* Charge one item to the party `name`. False: leave the item out. */
static bool may_report(
	struct news *news, struct news_limit *limit, const char *name)
{
	static const struct token_rate rate = {.tokens = 1,
		.period = NEWS_PERIOD_MS,
		.burst = (NEWS_BURST - 1) * NEWS_PERIOD_MS};
	uint64_t now = (uint64_t)news->now;

	if (token_bucket_is_throttled(&limit->bucket, &rate, now)) {
		if (!limit->is_muted)
			report(news, NEWS_MUTED, name, 0);
		limit->is_muted = true;
		return false;
	}
	if (is_rested(news, limit))
		limit->is_muted = false;
	token_bucket_charge(&limit->bucket, &rate, 1, now);
	return true;
}

/* The same for an item about an operator's flight. */
static bool may_report_of(struct news *news, uint32_t party, bool is_emergency)
{
	struct news_memory *memory = &news->memory;
	size_t at = 0, *count = &memory->head.operator_count;

	if (is_company(news))
		return true;
	while (at < *count && memory->operators[at].party != party)
		at++;
	if (at == NEWS_OPERATORS_MAX)
		return is_emergency;
	if (at == *count)
		memory->operators[(*count)++] =
			(struct news_operator){.party = party};

	struct news_operator *sender = &memory->operators[at];
	struct key key = state_party_key(news->state, party);
	struct record_party record = {0};
	char name[NEWS_NAME_SIZE];

	(void)state_party(news->state, &key, &record);
	copy(name, sizeof(name), record.name);
	return may_report(news,
		is_emergency ? &sender->emergencies : &sender->usual, name);
}

/* ---- flights ---- */

/* `other`: the port of the flight's other half, or empty. */
static struct news_flight flight_of(const struct record_reservation *record,
	uint32_t party, struct view other)
{
	struct news_flight flight = {
		.reservation = record->id,
		.start = (time_ms)record->start,
		.end = (time_ms)record->end,
		.party = party,
		.state = (uint8_t)record->state,
	};
	bool lands = record->movement == MOVEMENT_ARRIVAL;

	copy(flight.aircraft, NEWS_NAME_SIZE, record->aircraft);
	copy(flight.port, NEWS_NAME_SIZE, record->port);
	copy(flight.pad, NEWS_NAME_SIZE, record->pad);
	if (other.size > 0) {
		copy(flight.from, NEWS_NAME_SIZE, lands ? other : record->port);
		copy(flight.to, NEWS_NAME_SIZE, lands ? record->port : other);
	}
	return flight;
}

static struct view port_of_half(
	const struct news *news, const struct record_reservation *record)
{
	struct record_reservation half;
	struct id id;

	if (record->pair.size != sizeof(id))
		return view_text("");
	memcpy(&id, record->pair.data, sizeof(id));
	return state_reservation(news->state, &id, &half) ? half.port
							  : view_text("");
}

static struct news_item *report_flight(struct news *news, enum news_kind kind,
	const struct news_flight *flight)
{
	struct news_item *item = report(news, kind, flight->port, 0);

	attach(item, flight);
	return item;
}

static struct news_leg *find_leg(
	struct news *news, const struct id *id, uint32_t party)
{
	struct news_memory *memory = &news->memory;
	size_t *count = &memory->head.leg_count, share = 0;

	for (size_t i = 0; i < *count; i++) {
		if (id_equal(&memory->legs[i].id, id))
			return &memory->legs[i];
		share += memory->legs[i].party == party;
	}
	if (*count == NEWS_LEGS_MAX ||
		(!is_company(news) && share >= NEWS_OPERATOR_LEGS_MAX))
		return NULL;
	memory->legs[*count] = (struct news_leg){.id = *id, .party = party};
	return &memory->legs[(*count)++];
}

/* Report an emergency, or a long wait. A reservation's wait is reported only
 * once. */
static void look_at_leg(struct news *news, const struct record_reservation *r,
	uint32_t party, bool is_declared)
{
	bool is_emergency = is_declared || (r->flags & RECORD_EMERGENCY) != 0;
	struct news_leg spare = {.is_emergency_reported = !is_declared};
	struct news_flight flight = flight_of(r, party, port_of_half(news, r));
	struct news_leg *leg = find_leg(news, &r->id, party);

	if (leg == NULL) /* a full table must not hide a new emergency */
		leg = &spare;
	if (is_emergency) {
		if (!leg->is_emergency_reported &&
			may_report_of(news, party, true)) {
			report_flight(news, NEWS_EMERGENCY, &flight);
			leg->is_emergency_reported = true;
		}
		return;
	}

	if (leg->asked == 0)
		leg->asked = (time_ms)r->asked;
	time_ms since = leg->asked > flight.start ? leg->asked : flight.start;
	if (leg != &spare && !leg->is_wait_reported &&
		news->now - since >= news->waits_ms &&
		may_report_of(news, party, false)) {
		report_flight(news, NEWS_WAITING, &flight)->from = since;
		leg->is_wait_reported = true;
	}
}

/* ---- ports ---- */

/* Return a port's entry. NULL: it has none, and there is no room or no need. */
static struct news_port *find_port(
	struct news *news, struct view name, bool adds)
{
	struct news_memory *memory = &news->memory;
	size_t *count = &memory->head.port_count;

	for (size_t i = 0; i < *count; i++) {
		if (view_equal(view_text(memory->ports[i].name), name))
			return &memory->ports[i];
	}
	if (!adds || *count == NEWS_PORTS_MAX)
		return NULL;

	struct news_port *port = &memory->ports[(*count)++];
	*port = (struct news_port){0};
	copy(port->name, sizeof(port->name), name);
	return port;
}

static bool is_of_company(
	const struct news *news, const struct record_reservation *record)
{
	struct key key = state_party_key(news->state, news->company);

	return key_equal(&record->operator_key, &key);
}

/* True if the reader owns the port, or has a reservation there. */
static bool is_used(const struct news *news, struct view name)
{
	struct record_reservation record;
	uint64_t cursor = 0;
	size_t index;

	if (!is_company(news))
		return view_equal(name, view_text(news->port));
	if (!state_port_find(news->state, name, &index))
		return false;
	while (state_timetable_next(
		news->state, index, news->now, &cursor, &record)) {
		if (is_of_company(news, &record))
			return true;
	}
	return false;
}

static unsigned pad_bit(const struct news *news, size_t port, struct view name)
{
	struct record_port record;

	state_port_at(news->state, port, &record);
	for (size_t i = 0; i < record.pads_count; i++) {
		if (view_equal(record.pads[i].name, name))
			return 1u << i;
	}
	return 0;
}

static void note_closing(struct news_port *port, uint64_t number, time_ms now)
{
	if (number != 0 && (port->unreported == 0 || number < port->unreported))
		port->unreported = number;
	if (port->closing_since == 0)
		port->closing_since = now;
	port->closing_last = now;
}

static const char *closed_port(const struct news_flight *hit)
{
	return hit->left_port[0] != '\0' ? hit->left_port : hit->port;
}

static void report_setback(struct news *news, const struct news_flight *flight)
{
	enum news_kind kind =
		flight->left_port[0] != '\0'              ? NEWS_FLIGHT_DIVERTED
		: flight->state == RESERVATION_CONTINGENT ? NEWS_SLOT_LOST
							  : NEWS_FLIGHT_LOST;

	if (may_report_of(news, flight->party, false))
		report_flight(news, kind, flight);
}

/* True if an aircraft is flying towards a landing in a closure. An overdue one
 * may come at any moment. */
static bool is_inbound(const struct news *news, const struct news_item *closure,
	const struct record_reservation *r)
{
	return (r->flags & (RECORD_AIRBORNE | RECORD_ON_PAD |
				   RECORD_PRESUMED)) == RECORD_AIRBORNE &&
	       (time_ms)r->start < closure->until &&
	       (closure->from <= news->now || closure->from < (time_ms)r->end);
}

/* Attach the reader's flights that are in the air towards a closure's pads. The
 * ledger leaves their landings in place, so no change of a block shows them. */
static void attach_inbound(
	const struct news *news, const char *port, struct news_item *item)
{
	struct record_reservation r;
	uint64_t cursor = 0;
	size_t index;

	if (!state_port_find(news->state, view_text(port), &index))
		return;
	while (state_timetable_next(
		news->state, index, news->now, &cursor, &r)) {
		if (!is_inbound(news, item, &r) ||
			(item->pads & pad_bit(news, index, r.pad)) == 0)
			continue;

		struct news_flight flight =
			flight_of(&r, 0, port_of_half(news, &r));
		if (is_company(news) ? is_of_company(news, &r)
				     : is_own_port(news, port) ||
					       is_own_port(news, flight.from))
			attach(item, &flight);
	}
	item->airborne_count = item->flight_count;
}

static bool is_airborne(const struct news_item *item, const struct id *id)
{
	for (size_t i = 0; i < item->airborne_count; i++) {
		if (id_equal(&item->flights[i].reservation, id))
			return true;
	}
	return false;
}

/* Move the flights that a closure has hit to its item. Without an item, their
 * closure has ended already, and each flight is reported alone. */
static void take_hits(
	struct news *news, const char *port, struct news_item *item)
{
	struct news_memory *memory = &news->memory;
	size_t kept = 0;

	for (size_t i = 0; i < memory->head.hit_count; i++) {
		const struct news_flight hit = memory->hits[i];

		if (strcmp(closed_port(&hit), port) != 0 ||
			(item != NULL && (hit.end <= item->from ||
						 hit.start >= item->until)))
			memory->hits[kept++] = hit;
		else if (item == NULL)
			report_setback(news, &hit);
		else if (!is_airborne(item, &hit.reservation))
			attach(item, &hit);
	}
	memory->head.hit_count = kept;
}

/* A program may close a port pad by pad, so the numbers do not count. */
static bool is_same_closure(
	const struct record_closure *a, const struct record_closure *b)
{
	return a->planned == b->planned && view_equal(a->reason, b->reason) &&
	       (!a->planned || a->from == b->from) &&
	       llabs((time_ms)a->until - (time_ms)b->until) <=
		       NEWS_SETTLE_MS_MAX;
}

static bool is_unreported(const struct news *news, const struct news_port *port,
	const struct record_closure *closure)
{
	return port->unreported != 0 && closure->number >= port->unreported &&
	       (time_ms)closure->until > news->now;
}

/* Return the pads of an unreported closure, and take it out of `record`. */
static unsigned take_closure(const struct news *news,
	const struct news_port *port, struct record_port *record,
	const struct record_closure *closure)
{
	unsigned pads = 0;

	for (size_t i = 0; i < record->pads_count; i++) {
		struct record_pad *pad = &record->pads[i];

		for (size_t j = 0; j < pad->closures_count; j++) {
			if (is_unreported(news, port, &pad->closures[j]) &&
				is_same_closure(&pad->closures[j], closure)) {
				pads |= 1u << i;
				pad->closures[j].number = 0;
			}
		}
	}
	return pads;
}

static void keep_closure(
	struct news_port *port, const struct news_item *item, uint64_t number)
{
	if (item->from <= item->time) {
		port->closed |= item->pads;
		return;
	}
	for (size_t i = 0; i < NEWS_PLANS_MAX; i++) {
		if (port->plans[i].number == 0) {
			port->plans[i] = (struct news_plan){
				number, item->from, item->until, item->pads};
			return;
		}
	}
}

/* Report a closure if it concerns the reader. False: its rate limit delays it.
 */
static bool report_closure(struct news *news, struct news_port *port,
	const struct record_closure *closure, unsigned pads)
{
	struct news_item item = {.kind = NEWS_CLOSED,
		.time = news->now,
		.pads = pads,
		.from = (time_ms)closure->from,
		.until = (time_ms)closure->until};
	bool is_near = is_company(news) || is_own_port(news, port->name);
	size_t hit_count = news->memory.head.hit_count;

	attach_inbound(news, port->name, &item);
	take_hits(news, port->name, &item);
	if (item.flight_count == 0 && !is_used(news, view_text(port->name)))
		return true;

	/* A flight is lost only once, so such items cannot flood its reader. */
	bool is_free = news->memory.head.hit_count < hit_count && is_near;
	if (!is_free && !may_report(news, &port->limit, port->name)) {
		free(item.flights);
		return !is_near;
	}

	memcpy(item.name, port->name, sizeof(item.name));
	copy(item.reason, sizeof(item.reason), closure->reason);
	*news_add(news, NEWS_CLOSED, news->now) = item;
	if (is_near)
		keep_closure(port, &item, closure->number);
	return true;
}

/* Return the unreported closure with the lowest number, or one with the number
 * 0.
 */
static struct record_closure next_closure(const struct news *news,
	const struct news_port *port, const struct record_port *record)
{
	struct record_closure next = {0};

	for (size_t i = 0; i < record->pads_count; i++) {
		const struct record_pad *pad = &record->pads[i];

		for (size_t j = 0; j < pad->closures_count; j++) {
			const struct record_closure *one = &pad->closures[j];

			if (is_unreported(news, port, one) &&
				(next.number == 0 || one->number < next.number))
				next = *one;
		}
	}
	return next;
}

static bool is_settling(const struct news *news, const struct news_port *port)
{
	return port->closing_since != 0 && news->now >= port->closing_since &&
	       news->now < port->closing_last + NEWS_SETTLE_MS &&
	       news->now < port->closing_since + NEWS_SETTLE_MS_MAX;
}

static void report_closures(
	struct news *news, struct news_port *port, struct record_port record)
{
	struct record_closure next;

	while ((next = next_closure(news, port, &record)).number != 0 &&
		report_closure(news, port, &next,
			take_closure(news, port, &record, &next)))
		continue;
	port->unreported = next.number;
	port->closing_since = port->closing_last = 0;
	take_hits(news, port->name, NULL);
}

/* Return the pads that a closure covers at a time. */
static unsigned closed_pads(const struct record_port *record, time_ms at)
{
	unsigned pads = 0;

	for (size_t i = 0; i < record->pads_count; i++) {
		const struct record_pad *pad = &record->pads[i];

		for (size_t j = 0; j < pad->closures_count; j++) {
			const struct record_closure *one = &pad->closures[j];

			if ((!one->planned || (time_ms)one->from <= at) &&
				at < (time_ms)one->until)
				pads |= 1u << i;
		}
		if (!pad->open)
			pads |= 1u << i;
	}
	return pads;
}

static void report_openings(struct news *news, struct news_port *port,
	const struct record_port *record)
{
	for (size_t i = 0; i < NEWS_PLANS_MAX; i++) {
		struct news_plan *plan = &port->plans[i];

		if (plan->number != 0 && plan->from <= news->now) {
			port->closed |= plan->pads;
			plan->number = 0;
		}

		unsigned pads = plan->pads & ~closed_pads(record, plan->from);
		if (plan->number == 0 || pads == 0 ||
			!may_report(news, &port->limit, port->name))
			continue;
		report(news, NEWS_CLOSURE_WITHDRAWN, port->name, pads)->from =
			plan->from;
		plan->pads &= ~pads;
		if (plan->pads == 0)
			plan->number = 0;
	}

	unsigned opened = port->closed & ~closed_pads(record, news->now);
	if (opened != 0 && may_report(news, &port->limit, port->name)) {
		report(news, NEWS_OPENED, port->name, opened);
		port->closed &= ~opened;
	}
}

static void report_stops(struct news *news, struct news_port *port,
	const struct record_port *record)
{
	const struct record_stop *newest = NULL;
	unsigned stopped = 0, fresh = 0;

	for (size_t i = 0; i < record->pads_count; i++) {
		const struct record_pad *pad = &record->pads[i];

		if (pad->stops_count == 0)
			continue;
		stopped |= 1u << i;
		if ((port->near & ~port->stopped & 1u << i) == 0)
			continue;
		fresh |= 1u << i;
		newest = &pad->stops[pad->stops_count - 1];
	}

	if (newest != NULL && may_report(news, &port->limit, port->name)) {
		struct news_item *item =
			report(news, NEWS_STOPPED, port->name, fresh);

		item->from = (time_ms)newest->since;
		copy(item->reason, sizeof(item->reason), newest->reason);
		port->stopped |= fresh;
	}

	unsigned released = port->stopped & ~stopped;
	if (released != 0 && may_report(news, &port->limit, port->name)) {
		report(news, NEWS_RELEASED, port->name, released);
		port->stopped &= ~released;
	}
}

static void look_at_ports(struct news *news, bool is_current)
{
	for (size_t i = 0; i < news->memory.head.port_count; i++) {
		struct news_port *port = &news->memory.ports[i];
		struct record_port record = {0};
		size_t index;

		if (state_port_find(news->state, view_text(port->name), &index))
			state_port_at(news->state, index, &record);
		if (!is_settling(news, port) &&
			(port->closing_since != 0 || port->unreported != 0))
			report_closures(news, port, record);
		if (is_current) {
			report_openings(news, port, &record);
			report_stops(news, port, &record);
		}
	}
}

/* ---- the survey: what no change of a reservation shows ---- */

static void survey_port(struct news *news, size_t index)
{
	struct record_reservation r;
	uint64_t cursor = 0;
	uint32_t party;

	while (state_timetable_next(
		       news->state, index, news->now, &cursor, &r) &&
		(time_ms)r.start <= news->now + NEWS_NEAR_MS) {
		if (is_company(news) && !is_of_company(news, &r))
			continue;

		struct news_port *port = find_port(news, r.port, true);
		if (port != NULL && is_company(news))
			port->near |= pad_bit(news, index, r.pad);
		if ((r.asked != 0 || (r.flags & RECORD_EMERGENCY) != 0) &&
			state_key(news->state, &r.operator_key, &party, NULL))
			look_at_leg(news, &r, party, false);
	}
}

static bool is_needed(const struct news *news, const struct news_port *port)
{
	bool has_plan = false;

	for (size_t i = 0; i < NEWS_PLANS_MAX; i++)
		has_plan |= port->plans[i].number != 0;
	return has_plan || (port->near | port->closed | port->stopped) != 0 ||
	       port->unreported != 0 || port->closing_since != 0 ||
	       port->is_down || !is_rested(news, &port->limit);
}

/* Drop the entries that no longer say anything. */
static void tidy(struct news *news)
{
	struct news_memory *memory = &news->memory;
	struct news_head *head = &memory->head;
	struct record_reservation r;

	for (size_t i = head->port_count; i-- > 0;) {
		if (!is_needed(news, &memory->ports[i]))
			memory->ports[i] = memory->ports[--head->port_count];
	}
	for (size_t i = head->operator_count; i-- > 0;) {
		struct news_operator *one = &memory->operators[i];

		if (is_rested(news, &one->usual) &&
			is_rested(news, &one->emergencies))
			*one = memory->operators[--head->operator_count];
	}
	for (size_t i = head->leg_count; i-- > 0;) {
		struct news_leg *leg = &memory->legs[i];

		if (!state_reservation(news->state, &leg->id, &r)) {
			*leg = memory->legs[--head->leg_count];
			continue;
		}
		if (r.asked == 0)
			leg->asked = 0;
		if ((r.flags & RECORD_EMERGENCY) == 0)
			leg->is_emergency_reported = false;
	}
}

static void survey(struct news *news)
{
	size_t index;

	news->surveyed_at = news->now;
	for (size_t i = 0; i < news->memory.head.port_count; i++)
		news->memory.ports[i].near = 0;

	if (is_company(news)) {
		for (index = 0; index < state_port_count(news->state); index++)
			survey_port(news, index);
	} else if (state_port_find(
			   news->state, view_text(news->port), &index)) {
		struct news_port *own =
			find_port(news, view_text(news->port), true);

		if (own != NULL)
			own->near = ALL_PADS;
		survey_port(news, index);
	}
	tidy(news);
}

/* ---- the changes of a block ---- */

static void take_setback(
	struct news *news, const struct transitions *transitions, size_t index)
{
	const struct transition *change = transitions_at(transitions, index);
	struct view other = port_of_half(news, &change->record);
	struct news_memory *memory = &news->memory;

	if (!setback_is_first_half(transitions, index, &other))
		return;

	struct news_flight flight =
		flight_of(&change->record, change->party, other);
	flight.cause = change->cause;
	flight.is_expired_hold = change->from == RESERVATION_HELD &&
				 change->to == RESERVATION_EXPIRED;
	copy(flight.left_port, NEWS_NAME_SIZE, view_text(change->left_port));

	/* A hold that runs out is no news for a port. */
	if (!is_company(news) &&
		(flight.is_expired_hold ||
			!(is_own_port(news, flight.port) ||
				is_own_port(news, flight.left_port) ||
				is_own_port(news, flight.from) ||
				is_own_port(news, flight.to))))
		return;

	struct news_port *port =
		change->cause == OP_CLOSE_PAD
			? find_port(news, view_text(closed_port(&flight)), true)
			: NULL;
	if (port == NULL || memory->head.hit_count == NEWS_HITS_MAX) {
		report_setback(news, &flight);
		return;
	}
	note_closing(port, 0, news->now);
	memory->hits[memory->head.hit_count++] = flight;
}

static void take_change(struct news *news,
	const struct transitions *transitions, size_t index,
	const struct key *signers)
{
	const struct transition *change = transitions_at(transitions, index);
	const struct record_reservation *record = &change->record;
	uint32_t signer;

	if (is_company(news) && change->party != news->company)
		return;

	if (change->cause == OP_DECLARE_EMERGENCY &&
		change->left_port[0] != '\0' &&
		(is_company(news) || is_used(news, record->port))) {
		struct news_leg *leg =
			find_leg(news, &record->id, change->party);

		if (leg != NULL &&
			!view_equal(record->port, view_text(change->left_port)))
			leg->is_emergency_reported = false;
		look_at_leg(news, record, change->party, true);
		return;
	}

	bool is_own = change->cause != 0 &&
		      state_key(news->state, &signers[change->tx_index],
			      &signer, NULL) &&
		      signer == change->party;
	if (setback_is_unwanted(change, is_own))
		take_setback(news, transitions, index);
}

/* ---- the calls ---- */

void news_tick(struct news *news, const struct state *state, time_ms now,
	bool is_current)
{
	news->state = state;
	news->now = now;
	if (is_current && llabs(now - news->surveyed_at) >= NEWS_SURVEY_MS)
		survey(news);
	look_at_ports(news, is_current);
}

void news_changes(struct news *news, const struct state *state,
	const struct transitions *transitions, const struct key *signers)
{
	news->state = state;
	news->now = state_time(state);
	for (size_t i = 0; i < transitions_stored(transitions); i++)
		take_change(news, transitions, i, signers);
}

void news_closure(
	struct news *news, struct view port, uint64_t number, bool is_new)
{
	struct news_port *entry =
		find_port(news, port, is_new && is_used(news, port));

	if (entry != NULL && (is_new || entry->closing_since != 0))
		note_closing(entry, number, news->now);
}

void news_begin(struct news *news, const struct state *state, time_ms now)
{
	struct record_port record;

	news->state = state;
	news->now = now;
	for (size_t i = 0; i < state_port_count(state); i++) {
		state_port_at(state, i, &record);

		struct news_port *port = find_port(
			news, record.name, is_used(news, record.name));
		if (port != NULL) {
			memset(port->plans, 0, sizeof(port->plans));
			port->unreported = 1;
		}
	}
	survey(news);
	look_at_ports(news, true);
}

void news_readiness(struct news *news, struct view name,
	enum readiness_state readiness, time_ms now)
{
	struct news_port *port = find_port(news, name, false);

	news->now = now;
	if (port == NULL)
		return;
	if (!readiness_is_fault(readiness))
		port->unready_since = 0;
	else if (port->unready_since == 0)
		port->unready_since = now;

	/* Nodes that have restarted have no verdict, which ends no outage. */
	if (port->is_down && readiness == READINESS_READY &&
		may_report(news, &port->limit, port->name)) {
		report(news, NEWS_CONTROLLER_BACK, port->name, 0);
		port->is_down = false;
	}
	if (!port->is_down && port->near != 0 && port->unready_since != 0 &&
		now - port->unready_since >= NEWS_UNREADY_MS &&
		may_report(news, &port->limit, port->name)) {
		struct news_item *item =
			report(news, NEWS_CONTROLLER_DOWN, port->name, 0);

		item->from = port->unready_since;
		item->readiness = readiness;
		port->is_down = true;
	}
}

void news_ledger(struct news *news, bool is_lost, time_ms now)
{
	if (news->memory.head.is_ledger_lost != is_lost)
		news_add(news, is_lost ? NEWS_LEDGER_LOST : NEWS_LEDGER_BACK,
			now);
	news->memory.head.is_ledger_lost = is_lost;
}
