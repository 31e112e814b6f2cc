/* wallet/gaps.c -- see gaps.h. */
#include "gaps.h"

#include <inttypes.h>
#include <stdio.h>

enum {
	GAPS_MAX = sizeof(((struct perch_history *)0)->gaps) /
		   sizeof(struct perch_gap),
	GAP_TEXT_MAX = 256,
};

static const char *describe(const struct wallet *wallet, char out[GAP_TEXT_MAX],
	const struct perch_gap *gap)
{
	char from[64], until[64];

	if (gap->is_restore) {
		snprintf(out, GAP_TEXT_MAX,
			wallet_localize(wallet,
				"The ledger was restored from a backup, and "
				"may "
				"have lost the blocks from %s to %s."),
			gap->from == 0
				? wallet_localize(wallet, "the beginning")
				: wallet_format_time(from, gap->from),
			wallet_format_time(until, gap->until));
		return out;
	}
	snprintf(out, GAP_TEXT_MAX,
		wallet_localize(wallet,
			"The evaluator lacks the blocks %" PRIu64 " to %" PRIu64
			", from %s to %s."),
		gap->first, gap->last,
		gap->first == 1 ? wallet_localize(wallet, "the beginning")
				: wallet_format_time(from, gap->from),
		wallet_format_time(until, gap->until));
	return out;
}

int gaps_print_error(const struct wallet *wallet, const char *why,
	const struct perch_gap *gaps, size_t count)
{
	char text[(GAPS_MAX + 3) * GAP_TEXT_MAX], one[GAP_TEXT_MAX];
	size_t size = (size_t)snprintf(text, sizeof(text), "%.200s%s", why,
		wallet_localize(wallet, "."));

	for (size_t i = 0; i < count; i++)
		size += (size_t)snprintf(text + size, sizeof(text) - size,
			" %s", describe(wallet, one, &gaps[i]));
	snprintf(text + size, sizeof(text) - size, " %s",
		count > 0 && gaps[count - 1].is_restore
			? wallet_localize(wallet,
				  "Compare that period with your own records")
			: wallet_localize(wallet,
				  "Ask another evaluator, or have the "
				  "missing blocks added from a backup "
				  "with `perch-evaluator --fill`"));
	return wallet_print_error(wallet, EXIT_UNKNOWN, OLD_BLOCKS, text);
}

int gaps_check(const struct wallet *wallet, const struct perch_gap *gaps,
	size_t count, struct listed_days days)
{
	struct perch_gap found[GAPS_MAX];
	size_t found_count = 0;

	for (size_t i = 0; i < count; i++) {
		if (gap_matters(&gaps[i], days))
			found[found_count++] = gaps[i];
	}

	if (found_count == 0)
		return EXIT_GRANTED;
	return gaps_print_error(wallet,
		wallet_localize(wallet, "lines may be missing or out of date"),
		found, found_count);
}

void gaps_warn(
	const struct wallet *wallet, const struct perch_gap *gaps, size_t count)
{
	char text[GAP_TEXT_MAX];

	for (size_t i = 0; i < count; i++) {
		if (!gaps[i].is_restore)
			fprintf(stderr, "%s %s\n",
				describe(wallet, text, &gaps[i]),
				wallet_localize(wallet, "The changes in these "
							"blocks are missing."));
	}
}

void gaps_json(struct json *json, const struct perch_gap *gaps, size_t count)
{
	json_array(json, "gaps");
	for (size_t i = 0; i < count; i++) {
		json_object(json, NULL);
		json_number(json, "first", (int64_t)gaps[i].first);
		json_number(json, "last", (int64_t)gaps[i].last);
		json_number(json, "from", gaps[i].from);
		json_number(json, "until", gaps[i].until);
		if (gaps[i].is_restore)
			json_bool(json, "is_restore", true);
		json_end(json);
	}
	json_end(json);
}
