/* wallet/print/policy.c -- the parts of a receipt about a port's rules and
 * prices.
 */
#include "wallet/devices.h"
#include "wallet/policy.h"
#include "wallet/quote.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "gen/contract.h"
#include "service/op_text.h"
#include "service/output.h"

/* Return what to do about a field that has no value. */
static const char *fix_for(const struct wallet *wallet, const char *field)
{
	if (strcmp(field, "movement") == 0)
		return wallet_localize(wallet,
			"state it with `reserve --movement`, or use `pair`");
	if (strcmp(field, "class") == 0 || strcmp(field, "mass") == 0)
		return wallet_localize(wallet,
			"register the aircraft with `perch-wallet "
			"register-aircraft SERIAL --class N --mass "
			"MASS`, and then give it as --aircraft");
	if (strcmp(field, "holiday") == 0)
		return wallet_localize(wallet,
			"the holidays of that year are missing; ask "
			"the port to add them");
	if (strcmp(field, "result") == 0)
		return wallet_localize(wallet,
			"the expression divides by zero, or its result "
			"is too large; report this to the port");
	return wallet_localize(wallet, "the port must report the weather");
}

static const char *fault_text(const struct wallet *wallet, const char *name)
{
	for (size_t i = 0; i < FAULT_COUNT; i++) {
		if (strcmp(fault_kinds[i].name, name) == 0)
			return wallet_localize(wallet, fault_kinds[i].text);
	}
	return name;
}

const char *policy_refusal_text(
	const struct wallet *wallet, const struct perch_outcome *outcome)
{
	static char text[600];
	const char *words = wallet->japanese && outcome->text_ja[0] != '\0'
				    ? outcome->text_ja
				    : outcome->text;

	if (outcome->has_fault) {
		snprintf(text, sizeof(text),
			wallet_localize(wallet, "at byte %u: %s"), outcome->at,
			fault_text(wallet, outcome->fault));
		return text;
	}

	if (!outcome->has_rule)
		return NULL;
	if (outcome->is_price)
		words = wallet_localize(
			wallet, "this price cannot be computed");

	size_t size = (size_t)snprintf(text, sizeof(text), "%s/%s: %s",
		outcome->port, outcome->rule, words);
	if (outcome->unknown[0] != '\0')
		snprintf(text + size, sizeof(text) - size,
			wallet_localize(wallet, " (`%s` is not known: %s)"),
			outcome->unknown, fix_for(wallet, outcome->unknown));
	return text;
}

void policy_print_price(
	const struct wallet *wallet, const struct perch_outcome *outcome)
{
	if (outcome->has_quote)
		quote_print(wallet, stdout, outcome);
	if (outcome->has_price)
		printf(wallet_localize(wallet, "  price at %s: %llu%s%s\n"),
			outcome->port, (unsigned long long)outcome->price,
			outcome->currency[0] != '\0' ? " " : "",
			outcome->currency);
}

static void print_namesake(
	const struct wallet *wallet, const struct perch_namesake *old)
{
	static const char *const effects[] = {
		N_("no longer applies:"),
		N_("still applies in its own period:"),
		N_("applies as well:"),
	};
	char from[64], until[64];

	output_line("  %s %s%s%s%s%s",
		wallet_localize(wallet, effects[old->effect]), old->expression,
		old->currency[0] != '\0' ? " " : "", old->currency,
		old->pad[0] != '\0' ? wallet_localize(wallet, ", on pad ") : "",
		old->pad);

	wallet_format_time(from, old->from);
	if (old->until == 0)
		printf(wallet_localize(wallet, "    from %s on\n"), from);
	else
		printf(wallet_localize(wallet, "    from %s until %s\n"), from,
			wallet_format_time(until, old->until));
}

/* Return false if the former values are not those of a device. */
static bool print_former_device(
	const struct wallet *wallet, const struct perch_former *former)
{
	struct perch_party_key device = {0};
	struct op_add_device op;
	char prefix[64];

	if (former->kind != PERCH_OP_ADD_DEVICE ||
		op_add_device_decode(&op, view_of(former->body.data,
						  former->body.size)) != ERR_OK)
		return false;

	memcpy(&device.key, &op.device, sizeof(device.key));
	device.role = (unsigned)op.role;
	device.until = (int64_t)op.until;
	memcpy(device.label, op.label.data, op.label.size);
	snprintf(prefix, sizeof(prefix), "  %s ",
		wallet_localize(wallet, "replaced:"));
	device_print(wallet, prefix, &device);
	return true;
}

void policy_print_replaced(
	const struct wallet *wallet, const struct perch_outcome *outcome)
{
	const struct perch_former *former = &outcome->former;
	char text[OP_TEXT_SIZE];

	if (outcome->has_former && !print_former_device(wallet, former))
		output_line("  %s %s",
			outcome->code == 0
				? wallet_localize(wallet, "replaced:")
				: wallet_localize(wallet, "the port has set:"),
			op_text(text, former->kind,
				view_of(former->body.data, former->body.size)));

	for (size_t i = 0; i < outcome->namesakes_count; i++)
		print_namesake(wallet, &outcome->namesakes[i]);
	if (outcome->namesakes_total > outcome->namesakes_count)
		printf(wallet_localize(wallet, "  and %zu more with this name; "
					       "see perch-wallet rules\n"),
			outcome->namesakes_total - outcome->namesakes_count);
}

/* ---- the port's local time ---- */

unsigned policy_offset_at(const struct perch_policy *policy, int64_t time)
{
	unsigned offset = policy->offset;
	for (size_t i = 0; i < policy->changes_count; i++) {
		if (policy->changes[i].at <= time)
			offset = policy->changes[i].offset;
	}
	return offset;
}

const char *policy_format_offset(char out[16], unsigned offset)
{
	int minutes = (int)offset - PERCH_OFFSET_UTC;
	snprintf(out, 16, "%c%02d:%02d", minutes < 0 ? '-' : '+',
		abs(minutes) / 60, abs(minutes) % 60);
	return out;
}

const char *policy_format_time(
	char out[64], const struct perch_policy *policy, int64_t time)
{
	unsigned offset = policy_offset_at(policy, time);
	time_t shown =
		(time_t)(time / 1000) + ((int)offset - PERCH_OFFSET_UTC) * 60;
	struct tm parts;
	char date[32], zone[16];
	strftime(date, sizeof(date), "%F %R", gmtime_r(&shown, &parts));
	snprintf(out, 64, "%s %s", date, policy_format_offset(zone, offset));
	return out;
}
