/* node/peers/finder.c -- parse addresses in settings, and resolve host names.
 */
#include "finder.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "service/log.h"

void finder_init(struct finder *finder, const struct key *self)
{
	finder->self = *self;
	for (size_t i = 0; i < ADDRESS_SOURCES; i++)
		finder->uses[i] = true;
}

void finder_close(struct finder *finder)
{
	resolver_close(&finder->resolver);
}

/* Write why a word is refused. Another node may have sent it, so only ASCII
 * reaches the log. */
static enum err refuse(
	char why[200], enum err err, struct view word, const char *cause)
{
	int shown = word.size < 60 ? (int)word.size : 60;
	snprintf(why, 200, "\"%.*s\": %s", shown, (const char *)word.data,
		cause);
	for (char *c = why; *c != '\0'; c++) {
		if (*c < ' ' || *c > '~')
			*c = '?';
	}
	return err;
}

/* ---- adding addresses ---- */

enum err finder_add_address(struct finder *finder, enum address_source source,
	const struct key *key, struct view text, char why[200])
{
	struct address_member member = {.has_key = true, .key = *key};
	struct endpoint endpoint;
	why[0] = '\0';
	if (!finder->uses[source] || key_equal(key, &finder->self))
		return ERR_ROLE;
	const char *fault = endpoint_parse(&endpoint, text, ENDPOINT_CONNECT);
	if (fault != NULL)
		return refuse(why, ERR_CONFIG, text, fault);
	return address_book_put(
		&finder->address_book, source, &member, &endpoint);
}

enum err finder_replace_address(struct finder *finder,
	enum address_source source, const struct key *key, struct view text,
	char why[200])
{
	address_book_remove_key(&finder->address_book, source, key);
	return finder_add_address(finder, source, key, text, why);
}

/* ---- read the settings ---- */

/* Return the next word of a list in *word. False at the end of the list. */
static bool next_word(const char **at, struct view *word)
{
	*at += strspn(*at, " \t\n,");
	size_t size = strcspn(*at, " \t\n,");
	*word = view_of(*at, size);
	*at += size;
	return size > 0;
}

enum err finder_set_sources(
	struct finder *finder, const char *text, char why[200])
{
	bool uses[ADDRESS_SOURCES] = {false};
	struct view word;

	while (next_word(&text, &word)) {
		enum address_source source = 0;
		while (source < ADDRESS_SOURCES &&
			!view_equal(
				word, view_text(address_source_name(source))))
			source++;
		if (source == ADDRESS_SOURCES)
			return refuse(why, ERR_CONFIG, word,
				"expected any of command, saved, dns, genesis "
				"and peers");
		uses[source] = true;
	}

	memcpy(finder->uses, uses, sizeof(uses));
	return ERR_OK;
}

/* Parse the part before "=" in the setting `peer`: a key in hex digits, or a
 * node's name. */
static enum err parse_member(struct address_member *out, struct view text)
{
	*out = (struct address_member){.has_key = text.size == 2 * KEY_SIZE};
	char digits[2 * KEY_SIZE + 1] = "";
	if (out->has_key) {
		memcpy(digits, text.data, text.size);
		return hex_decode(out->key.bytes, KEY_SIZE, digits);
	}
	if (text.size == 0 || text.size >= ADDRESS_NAME_SIZE)
		return ERR_CONFIG;
	memcpy(out->name, text.data, text.size);
	return ERR_OK;
}

static enum err add_setting(struct finder *finder, enum address_source source,
	const struct address_member *member, const struct endpoint *endpoint,
	struct view word, char why[200])
{
	enum err err = address_book_put(
		&finder->address_book, source, member, endpoint);
	if (err == ERR_EXISTS)
		return refuse(why, ERR_CONFIG, word,
			"given twice; remove the duplicate");
	if (err == ERR_FULL)
		return refuse(
			why, err, word, "too many addresses; the limit is 128");
	return err;
}

enum err finder_set_peers(
	struct finder *finder, const char *text, char why[200])
{
	struct view word;
	while (next_word(&text, &word)) {
		struct endpoint endpoint;
		struct address_member member;
		const uint8_t *equals = memchr(word.data, '=', word.size);
		size_t size = equals == NULL ? 0 : (size_t)(equals - word.data);

		if (equals == NULL ||
			parse_member(&member, view_of(word.data, size)) !=
				ERR_OK)
			return refuse(why, ERR_CONFIG, word,
				"expected NAME=tcp://HOST:PORT; for this "
				"node's own address, use the setting listen");

		const char *fault = endpoint_parse(&endpoint,
			view_of(equals + 1, word.size - size - 1),
			ENDPOINT_CONNECT);
		if (fault != NULL)
			return refuse(why, ERR_CONFIG, word, fault);
		enum err err = add_setting(
			finder, ADDRESS_COMMAND, &member, &endpoint, word, why);
		if (err != ERR_OK)
			return err;
	}
	return ERR_OK;
}

enum err finder_set_dns(struct finder *finder, const char *text, char why[200])
{
	struct address_member anybody = {.has_key = false};
	struct view word;
	while (next_word(&text, &word)) {
		struct endpoint endpoint;
		const char *fault =
			endpoint_parse_bare(&endpoint, word, ENDPOINT_CONNECT);
		if (fault != NULL)
			return refuse(why, ERR_CONFIG, word, fault);
		enum err err = add_setting(
			finder, ADDRESS_DNS, &anybody, &endpoint, word, why);
		if (err != ERR_OK)
			return err;
	}
	return ERR_OK;
}

/* ---- resolve host names ---- */

/* Take the addresses of a host name. If it was not resolved, keep the earlier
 * ones, and try again in FINDER_RETRY_MS. Warn only at the first failure. */
static void update_address(struct peer_address *address,
	const struct resolver_answer *answer, time_ms now)
{
	if (answer->failed == NULL) {
		address->resolved = *answer;
		address->resolve_at = now + FINDER_AGAIN_MS;
		return;
	}
	if (address->resolved.failed == NULL)
		log_warn("discover",
			"cannot resolve the host name %s: %s; check the name "
			"and DNS, or give an IP address",
			address->endpoint.name, answer->failed);
	address->resolved.failed = answer->failed;
	address->resolve_at = now + FINDER_RETRY_MS;
}

static void take_answer(struct finder *finder,
	const struct resolver_answer *answer, time_ms now)
{
	struct address_book *book = &finder->address_book;
	for (enum address_source source = 0; source < ADDRESS_SOURCES;
		source++) {
		for (size_t i = 0; i < book->counts[source]; i++) {
			struct peer_address *address =
				&book->addresses[source][i];
			if (strcmp(address->endpoint.name, finder->asked) == 0)
				update_address(address, answer, now);
		}
	}
}

/* Resolve the name that has waited longest, so that names that time out do not
 * hold up the others. */
static void ask_next(struct finder *finder, time_ms now)
{
	const struct address_book *book = &finder->address_book;
	const struct peer_address *next = NULL;

	for (enum address_source source = 0; source < ADDRESS_SOURCES;
		source++) {
		for (size_t i = 0; i < book->counts[source]; i++) {
			const struct peer_address *address =
				&book->addresses[source][i];
			if (address->resolve_at <= now &&
				finder->uses[source] &&
				(next == NULL ||
					address->resolve_at < next->resolve_at))
				next = address;
		}
	}

	if (next == NULL)
		return;
	memcpy(finder->asked, next->endpoint.name, sizeof(finder->asked));
	resolver_open(&finder->resolver, finder->asked, finder->ask);
}

void finder_work(struct finder *finder, time_ms now)
{
	if (finder->resolver != NULL) {
		const struct resolver_answer *answer =
			resolver_answer(finder->resolver);
		if (answer == NULL)
			return;
		take_answer(finder, answer, now);
		resolver_close(&finder->resolver);
	}
	ask_next(finder, now);
}
