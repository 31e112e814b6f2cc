/* wallet/print/restriction.c -- print a port's stops and closures. */
#include "wallet/restrictions.h"

#include <stdio.h>
#include <string.h>

#include "service/output.h"

enum { PADS_TEXT_SIZE = (PERCH_PADS_MAX + 1) * (PERCH_NAME_MAX + 1) };

/* Write the pads like "haneda/A,C". */
static const char *pads_text(
	char out[PADS_TEXT_SIZE], const struct perch_port *port, unsigned pads)
{
	const char *separator = "/";
	size_t used = (size_t)snprintf(out, PADS_TEXT_SIZE, "%s", port->name);

	for (size_t i = 0; i < port->pads_count; i++) {
		if ((pads >> i & 1) == 0)
			continue;
		used += (size_t)snprintf(out + used, PADS_TEXT_SIZE - used,
			"%s%s", separator, port->pads[i].name);
		separator = ",";
	}
	return out;
}

const char *restriction_text(const struct wallet *wallet,
	char out[RESTRICTION_TEXT_SIZE], const struct restrictions *list,
	size_t index)
{
	const struct restriction *one = &list->items[index];
	char pads[PADS_TEXT_SIZE], from[64], until[64];

	pads_text(pads, &list->port, one->pads);
	wallet_format_time(from, one->from);
	if (one->kind == RESTRICTION_STOP)
		snprintf(out, RESTRICTION_TEXT_SIZE,
			wallet_localize(wallet,
				"stop %llu: %s is stopped by %s since %s"),
			(unsigned long long)one->number, pads, one->by, from);
	else if (one->number == 0)
		snprintf(out, RESTRICTION_TEXT_SIZE,
			wallet_localize(wallet,
				"closure 0: %s is closed by the genesis"),
			pads);
	else
		snprintf(out, RESTRICTION_TEXT_SIZE,
			wallet_localize(wallet, "closure %llu: %s is closed by "
						"%s from %s until %s"),
			(unsigned long long)one->number, pads, one->by, from,
			one->until != 0 ? wallet_format_time(until, one->until)
					: "`open-pad`");

	size_t used = strlen(out);
	if (one->reason[0] != '\0')
		snprintf(out + used, RESTRICTION_TEXT_SIZE - used, ": %s",
			one->reason);
	return out;
}

static void put_restriction(struct json *json, const struct perch_port *port,
	const struct restriction *one)
{
	json_object(json, NULL);
	json_number(json, "number", (int64_t)one->number);
	json_array(json, "pads");
	for (size_t i = 0; i < port->pads_count; i++) {
		if ((one->pads >> i & 1) != 0)
			json_text(json, NULL, port->pads[i].name);
	}
	json_end(json);
	json_text(json, "by", one->by);
	json_text(json, "reason", one->reason);

	if (one->kind == RESTRICTION_STOP) {
		json_hex(json, "key", view_of(&one->key, sizeof(one->key)));
		json_number(json, "since", one->from);
	} else {
		json_bool(json, "by_authority", one->by_authority);
		json_bool(json, "planned", one->is_planned);
		json_number(json, "from", one->from);
		json_number(json, "until", one->until);
	}
	json_end(json);
}

static void put_kind(struct json *json, const char *name,
	const struct restrictions *list, enum restriction_kind kind)
{
	json_array(json, name);
	for (size_t i = 0; i < list->count; i++) {
		if (list->items[i].kind == kind)
			put_restriction(json, &list->port, &list->items[i]);
	}
	json_end(json);
}

void restrictions_print(const struct wallet *wallet, struct json *json,
	const struct restrictions *list)
{
	char text[RESTRICTION_TEXT_SIZE];

	if (wallet->json) {
		put_kind(json, "stops", list, RESTRICTION_STOP);
		put_kind(json, "closures", list, RESTRICTION_CLOSURE);
		return;
	}
	for (size_t i = 0; i < list->count; i++)
		output_line("  %s", restriction_text(wallet, text, list, i));
}
