/* wallet/print/text.c -- sentences in the user's language, and times and states
 * as texts.
 */
#include "wallet/print/text.h"

#include "wallet/wallet.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "client/convert.h"
#include "monitor/listing.h"
#include "plan/stop.h"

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

/* If `text` says why this server is not connected, return it in the user's
 * language and with the server's address. Otherwise return NULL. */
static const char *link_text(const struct wallet *wallet,
	const struct perch_node_info *server, const char *text)
{
	static char out[1024];
	char start[PERCH_NAME_MAX + PERCH_WHY_MAX + 3];
	const char *why = wallet_localize(wallet, server->why);

	snprintf(
		start, sizeof(start), "%s: %s", server->node.name, server->why);
	if (why[0] == '\0' || strncmp(text, start, strlen(start)) != 0 ||
		(wallet->japanese && why == server->why))
		return NULL;

	const char *advice = text + strlen(start);
	advice += strspn(advice, ". ");
	snprintf(out, sizeof(out), "%s: %s (%s)%s%s", server->node.name, why,
		server->node.request, advice[0] == '\0' ? "" : ". ",
		wallet_localize(wallet, advice));
	return out;
}

/* Return link_text for the node or the evaluator that `text` names. */
static const char *find_link_text(const struct wallet *wallet, const char *text)
{
	struct perch_node_info server;
	const char *found = NULL;

	if (wallet->client == NULL)
		return NULL;
	for (int i = PERCH_EVALUATOR; found == NULL && i < PERCH_NODES_MAX;
		i++) {
		if (perch_node_at(wallet->client, i, &server))
			found = link_text(wallet, &server, text);
	}
	return found;
}

enum perch_err wallet_failure_cause(
	enum perch_err err, const struct perch_failure *failure)
{
	if (err != PERCH_ERR_TIMEOUT)
		return err;
	return (enum perch_err)err_from_name(
		view_text(failure->code), ERR_TIMEOUT);
}

const char *wallet_failure_text(const struct wallet *wallet, enum perch_err err,
	const struct perch_failure *failure)
{
	const char *link = find_link_text(wallet, failure->text);
	if (link != NULL)
		return link;

	/* Most texts of failures have details, and so no translation. */
	const char *whole = wallet_localize(wallet, failure->text);
	if (!wallet->japanese || whole != failure->text)
		return whole;
	if (strcmp(failure->code, OLD_BLOCKS) == 0)
		return wallet_localize(wallet,
			"the transaction is in the ledger, but no "
			"responding node has its block; try again when "
			"a node that keeps old blocks is up");

	/* A server says why a key or a transaction is not valid, perhaps after
	 * its name.
	 */
	const char *colon = strrchr(failure->text, ':');
	const char *cause =
		colon != NULL && colon[1] == ' ' ? colon + 2 : failure->text;
	if ((err == PERCH_ERR_EXPIRED ||
		    strcmp(failure->code, perch_err_name(PERCH_ERR_ROLE)) ==
			    0) &&
		wallet_localize(wallet, cause) != cause)
		return wallet_localize(wallet, cause);

	err = wallet_failure_cause(err, failure);
	const char *text = wallet_err_text(wallet, err);
	return text != perch_err_text(err) ? text : failure->text;
}

const char *wallet_error_text(
	const struct wallet *wallet, const struct perch_error *error)
{
	static struct perch_failure failure;

	if (error->kind == PERCH_UNPROVED && strcmp(error->code, "root") == 0)
		return wallet_localize(wallet,
			"the evaluator's response does not match the "
			"ledger's proof; do not use the response");
	if (error->err == PERCH_OK)
		return wallet->japanese ? error->text_ja : error->text;

	memcpy(failure.code, error->code, sizeof(failure.code));
	snprintf(failure.text, sizeof(failure.text), "%.*s",
		(int)sizeof(failure.text) - 1, error->text);
	return wallet_failure_text(wallet, error->err, &failure);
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

const char *wallet_state_word(const struct perch_reservation *r)
{
	return stop_is_vacated(r) ? "landed" : wallet_state_name(r->state);
}
