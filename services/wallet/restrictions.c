/* wallet/restrictions.c -- see restrictions.h. */
#include "restrictions.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/history.h"
#include "devices.h"
#include "lookup.h"
#include "protocol.h"
#include "values.h"
#include "wire/wire.h"

#define NO_END INT64_C(4102444800000) /* as the ledger stores it: 2100 */

enum { REMAINS_MS = 3000 }; /* a silent evaluator delays a result so long */

const char *restrictions_pad(const struct wallet *wallet)
{
	const char *pad = wallet_text(wallet, "pad");

	if ((pad != NULL) == options_flag(&wallet->options, "all-pads"))
		wallet_refuse(wallet, "--pad --all-pads",
			"give only one of these two options");
	return pad;
}

bool restrictions_number(const struct wallet *wallet, uint64_t *out)
{
	if (!options_was_given(&wallet->options, "number"))
		return false;
	*out = options_number(&wallet->options, "number", 0, UINT32_MAX);
	return true;
}

bool restriction_has_begun(const struct restriction *one)
{
	return !one->is_planned || one->from <= perch_now();
}

/* ---- making the list ---- */

/* Closures from before protocol version 3 share their numbers, and so do the
 * stops that were joined. So the number alone is not enough. */
static bool is_same(const struct restriction *a, const struct restriction *b)
{
	return a->kind == b->kind && a->number == b->number &&
	       a->from == b->from && a->until == b->until &&
	       memcmp(&a->key, &b->key, sizeof(a->key)) == 0;
}

static void add(struct restrictions *list, size_t pad, struct restriction new,
	const char *reason)
{
	size_t at = 0;

	while (at < list->count && !is_same(&list->items[at], &new))
		at++;
	if (at == list->count) {
		CHECK(list->count < RESTRICTIONS_MAX);
		snprintf(new.reason, sizeof(new.reason), "%s", reason);
		text_make_plain(new.reason);
		list->items[list->count++] = new;
	}
	list->items[at].pads |= 1u << pad;
}

static void add_stops(struct restrictions *list, size_t index)
{
	const struct perch_pad *pad = &list->port.pads[index];

	for (size_t i = 0; i < pad->stops_count; i++) {
		const struct perch_stop *stop = &pad->stops[i];
		struct restriction new = {RESTRICTION_STOP, stop->number,
			.key = stop->key, .from = stop->since};

		perch_hex(new.by, &stop->key, 4);
		add(list, index, new, stop->reason);
	}
}

static void add_closures(struct restrictions *list, size_t index, int64_t now)
{
	const struct perch_pad *pad = &list->port.pads[index];

	if (!pad->open)
		add(list, index, (struct restriction){RESTRICTION_CLOSURE}, "");
	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];
		struct restriction new = {RESTRICTION_CLOSURE, one->number,
			.by_authority = one->by_authority,
			.is_planned = one->planned, .from = one->from,
			.until = one->until >= NO_END ? 0 : one->until};

		if (one->until > now)
			add(list, index, new, one->reason);
	}
}

void restrictions_list(struct restrictions *out, const struct perch_port *port,
	const char *pad, unsigned kinds, int64_t now)
{
	unsigned wanted = 0;

	out->port = *port;
	out->count = 0;
	for (size_t i = 0; i < port->pads_count; i++) {
		if (pad == NULL || strcmp(pad, port->pads[i].name) == 0)
			wanted |= 1u << i;
		if ((kinds & RESTRICTION_STOP) != 0)
			add_stops(out, i);
	}
	for (size_t i = 0; i < port->pads_count; i++) {
		if ((kinds & RESTRICTION_CLOSURE) != 0)
			add_closures(out, i, now);
	}

	size_t kept = 0;
	for (size_t i = 0; i < out->count; i++) {
		if ((out->items[i].pads & wanted) != 0)
			out->items[kept++] = out->items[i];
	}
	out->count = kept;
}

/* ---- owners ---- */

static bool is_key(const struct perch_key *a, const struct perch_key *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

static void name_stop(const struct wallet *wallet, struct restriction *stop,
	const struct perch_port *port, const struct perch_party_info *staff)
{
	static const struct perch_key several;
	const struct perch_party_key *device =
		devices_with_key(staff, &stop->key);
	const char *name = NULL;

	if (is_key(&stop->key, &several))
		name = wallet_localize(
			wallet, "a stop button or several people");
	else if (is_key(&stop->key, &port->controller))
		name = port->name;
	else if (device != NULL && device->label[0] != '\0')
		name = device->label;

	if (name != NULL)
		snprintf(stop->by, sizeof(stop->by), "%s", name);
	text_make_plain(stop->by);
}

void restrictions_name(struct wallet *wallet, struct restrictions *list)
{
	static const struct perch_party_info unknown;
	const struct perch_port *port = &list->port;
	const struct perch_party_info *staff = &unknown;
	struct perch_key self = perch_self(wallet->client);
	struct perch_event event;
	uint64_t request;

	if (list->count > 0 &&
		perch_ask_party(wallet->client, &port->controller, &request) ==
			PERCH_OK &&
		wallet_wait(wallet, request, &event) &&
		event.type == PERCH_EVENT_PARTY)
		staff = event.party;

	/* Without an answer, a key of the staff could pass for the authority.
	 */
	bool is_port = is_key(&self, &port->controller) ||
		       devices_with_key(staff, &self) != NULL;
	bool is_other = !is_port && staff->has_party;
	for (size_t i = 0; i < list->count; i++) {
		struct restriction *one = &list->items[i];

		if (one->kind == RESTRICTION_STOP) {
			one->is_own = is_key(&one->key, &self);
			name_stop(wallet, one, port, staff);
			continue;
		}
		one->is_own = one->number == 0 ||
			      (one->by_authority ? is_other : is_port);
		snprintf(one->by, sizeof(one->by), "%s",
			one->by_authority
				? wallet_localize(wallet, "the authority")
				: port->name);
	}
}

/* ---- queries and results ---- */

bool restrictions_ask(struct wallet *wallet, struct restrictions *out,
	const char *port, const char *pad, unsigned kinds,
	struct perch_event *event)
{
	uint64_t request;

	/* No reservation is that late, so the answer is short. */
	*event = (struct perch_event){0};
	if (perch_timetable(wallet->client, port, NO_END, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, event) ||
		event->type != PERCH_EVENT_TIMETABLE)
		return false;

	restrictions_list(
		out, &event->timetable->port, pad, kinds, perch_now());
	restrictions_name(wallet, out);
	return true;
}

int restrictions_read(
	struct wallet *wallet, struct restrictions *out, unsigned kinds)
{
	const char *pad = restrictions_pad(wallet);
	struct perch_event event;

	wallet_check_values(wallet);
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	bool can_ask = lookup_can_ask(wallet);
	int code = wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return code;
	if (!can_ask)
		return wallet_print_error(wallet, EXIT_UNKNOWN, "no_evaluator",
			wallet_localize(wallet,
				"no evaluator answers, and nothing was sent; "
				"give the --number that `stop-pad` or "
				"`close-pad` has printed"));

	if (!restrictions_ask(wallet, out, wallet_text(wallet, "port"), pad,
		    kinds, &event))
		return event.failure != NULL
			       ? wallet_print_failure(wallet, &event)
			       : EXIT_UNKNOWN;
	if (pad != NULL && port_pad_named(&out->port, pad) == NULL)
		return wallet_print_error(wallet, EXIT_REFUSED, "unknown_pad",
			wallet_localize(wallet,
				"this port has no such pad; see `perch-wallet "
				"inquire`"));

	/* Only a ledger of an older protocol version numbers nothing. */
	const char *advice =
		out->port.next_number == 0 ? protocol_advice(wallet) : NULL;
	return advice == NULL ? EXIT_GRANTED
			      : wallet_print_error(wallet, EXIT_REFUSED,
					OLD_PROTOCOL, advice);
}

int restrictions_refuse(const struct wallet *wallet,
	const struct restrictions *list, const char *word, const char *text)
{
	return wallet_print_result(
		wallet, &(struct result){.exit_code = EXIT_REFUSED,
				.reason = word,
				.text = text,
				.restrictions = list});
}

int restrictions_submit(struct wallet *wallet, struct perch_tx *tx)
{
	static struct restrictions left;
	struct perch_event event;
	struct result result = wallet_send(wallet, tx);

	if (result.tx_status == NULL || result.status != PERCH_FINAL)
		return wallet_finish(wallet, tx, &result);

	perch_set_timeout(wallet->client, REMAINS_MS);
	if (wallet_has_evaluator(wallet) &&
		history_await_height(wallet_call_within(wallet, REMAINS_MS),
			result.tx_status->height) &&
		restrictions_ask(wallet, &left, wallet_text(wallet, "port"),
			wallet_text(wallet, "pad"),
			RESTRICTION_STOP | RESTRICTION_CLOSURE, &event))
		result.restrictions = &left;
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	bool is_in_force = false;
	for (size_t i = 0; i < left.count; i++)
		is_in_force |= restriction_has_begun(&left.items[i]);
	if (is_in_force && tx->ops[0].kind == PERCH_OP_RELEASE_STOP)
		wallet->granted = wallet_localize(
			wallet, "the stop is released, but these remain:");
	else if (is_in_force)
		wallet->granted = wallet_localize(
			wallet, "the closure is ended, but these remain:");
	return wallet_finish(wallet, tx, &result);
}
