/* wallet/profile.h -- display names and telephone numbers of ports and
 * operators: as settings, and as output.
 */
#ifndef PERCH_WALLET_PROFILE_H
#define PERCH_WALLET_PROFILE_H

#include "wallet.h"

#define SETTING_DISPLAY_NAME                                                   \
	{                                                                      \
		"display-name", "TEXT",                                        \
			"display name, in any script, up to 128 bytes"         \
	}
#define SETTING_TELEPHONE                                                      \
	{                                                                      \
		"telephone", "NUMBER",                                         \
			"telephone number, like +81-3-0000-0000"               \
	}

/* Replace the values that --display-name and --telephone give; an empty text
 * counts. Return how many are given. Exit if one is malformed. */
unsigned profile_read(const struct wallet *wallet, struct perch_profile *out);

/* Write a number in the ledger's form: "(03) 0000.0000" as "03 0000 0000".
 * Return false if it is no number. */
bool profile_parse_telephone(const char *text, struct perch_profile *out);

/* Exit unless --name is a valid unique name. The error proposes one. If the
 * text has no Latin letter or digit, that is `kind` and a part of the key. */
void profile_check_name(const struct wallet *wallet, const char *kind,
	const struct perch_key *key, bool has_display_name);

/* Connect, and make the profile that the settings ask for. A value that is not
 * given stays as the ledger has it: for this port, or else for the party of
 * this key (NULL: the wallet's). Return EXIT_GRANTED, or the exit code after
 * printing the error. */
int profile_change(struct wallet *wallet, const char *port,
	const struct perch_key *party, struct perch_profile *out);

/* Ask for the profiles of the ports of perch_ports_after. They are valid until
 * the next request. NULL: no answer. */
const struct perch_profiles *profiles_ask(
	struct wallet *wallet, const char *prefix, unsigned skip);
/* Return a port's profile, or NULL. `profiles` may be NULL. */
const struct perch_profile *profiles_find(
	const struct perch_profiles *profiles, const char *port);

/* Add the values that a profile has to `json`, or print them as a line that
 * begins with the unique name. `profile` may be NULL. False: it has none. */
bool profile_print(const struct wallet *wallet, struct json *json,
	const char *name, const struct perch_profile *profile);

#endif
