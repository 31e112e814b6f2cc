/* wallet/print/text.c -- sentences in the user's language, and times and states
 * as texts.
 */
#include "wallet/print/text.h"

#include "wallet/wallet.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "monitor/listing.h"

const char *wallet_localize(const struct wallet *wallet, const char *text)
{
	return po_text(wallet->japanese, text);
}

const char *wallet_language(const struct wallet *wallet)
{
	return wallet->japanese ? "ja" : "en";
}

/* ---- error messages ---- */

const char *wallet_err_text(const struct wallet *wallet, enum perch_err err)
{
	return wallet_localize(wallet, perch_err_text(err));
}

const char *wallet_failure_text(const struct wallet *wallet, enum perch_err err,
	const struct perch_failure *failure)
{
	/* The text of a failure has details, so it has no translation. */
	if (!wallet->japanese)
		return failure->text;
	if (strcmp(failure->code, OLD_BLOCKS) == 0)
		return wallet_localize(wallet,
			"it is in the ledger, but no node that answers "
			"has its block; ask again when a node is up "
			"that keeps old blocks");

	/* A server says why a key is no longer valid, perhaps after its name.
	 */
	const char *colon = strrchr(failure->text, ':');
	const char *cause =
		colon != NULL && colon[1] == ' ' ? colon + 2 : failure->text;
	if (strcmp(failure->code, perch_err_name(PERCH_ERR_ROLE)) == 0 &&
		wallet_localize(wallet, cause) != cause)
		return wallet_localize(wallet, cause);

	const char *text = wallet_err_text(wallet, err);
	return text != perch_err_text(err) ? text : failure->text;
}

/* ---- times and states ---- */

const char *wallet_format_time(char out[64], int64_t time)
{
	time_t seconds = (time_t)(time / 1000);
	struct tm here, utc;
	char local[40], zulu[16];

	localtime_r(&seconds, &here);
	gmtime_r(&seconds, &utc);
	strftime(zulu, sizeof(zulu), "%H:%M:%SZ", &utc);
	if (here.tm_gmtoff == 0) {
		strftime(local, sizeof(local), "%Y-%m-%d ", &utc);
		snprintf(out, 64, "%s%s", local, zulu);
		return out;
	}
	strftime(local, sizeof(local), "%Y-%m-%d %H:%M:%S %Z", &here);
	snprintf(out, 64, "%s (%s)", local, zulu);
	return out;
}

const char *wallet_format_slot(
	char out[160], const char *pad, int64_t start, int64_t end)
{
	char from[64], to[64];

	snprintf(out, 160, "%s  %s - %s", pad, wallet_format_time(from, start),
		wallet_format_time(to, end));
	return out;
}

const char *wallet_state_name(unsigned state)
{
	return listing_state_name(state);
}
