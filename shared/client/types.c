/* client/types.c -- names of errors and states, hexadecimal text, keys and ids.
 *
 * Public errors have the numbers of base/err.h, so that one can be cast to the
 * other.
 */
#include <sodium.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "client/internal.h"
#include "client/start.h"
#include "clock/clock.h"
#include "contract/refusal.h"
#include "contract/state.h"
#include "wire/aircraft_id.h"

enum { PERCH_ERR_OK = PERCH_OK };
#define X(name, word, again, text)                                             \
	_Static_assert((int)PERCH_ERR_##name == (int)ERR_##name,               \
		"perch/types.h and base/err.h list the same errors");
ERR_LIST(X)
#undef X

_Static_assert((int)PERCH_REVOKED == (int)RESERVATION_REVOKED &&
		       (int)PERCH_OVERSTAY == (int)RESERVATION_OVERSTAY,
	"perch/types.h and contract/state.h list the same states");

const char *perch_err_name(enum perch_err err)
{
	return err_name((enum err)err);
}

const char *perch_err_text(enum perch_err err)
{
	return err_text((enum err)err);
}

const char *perch_refusal_name(unsigned code)
{
	return refusal_name((enum refusal)code);
}

const char *perch_refusal_text(unsigned code, const char *language)
{
	return refusal_text((enum refusal)code, language);
}

const char *perch_state_name(unsigned state)
{
	static const char *const names[] = {"none", "held", "confirmed",
		"cleared", "occupied", "overstay", "contingent", "waitlisted",
		"released", "cancelled", "expired", "no_show", "preempted",
		"revoked"};

	if (state >= sizeof(names) / sizeof(names[0]))
		return "unknown";
	return names[state];
}

const struct perch_closure *perch_pad_closure(
	const struct perch_pad *pad, int64_t from, int64_t until)
{
	const struct perch_closure *best = NULL;

	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];

		if (one->until <= from || one->from >= until)
			continue;
		if (best == NULL || (one->from <= from && best->from <= from
						    ? one->until > best->until
						    : one->from < best->from))
			best = one;
	}
	return best;
}

const char *perch_pad_unusable(const struct perch_pad *pad, int64_t now)
{
	return pad->unusable[0] != '\0' && now < pad->unusable_until
		       ? pad->unusable
		       : NULL;
}

const char *perch_status_name(enum perch_status status)
{
	static const char *const names[] = {
		"unknown", "received", "ordered", "final"};

	return (unsigned)status <= PERCH_FINAL ? names[status] : "unknown";
}

char *perch_hex(char *out, const void *bytes, size_t size)
{
	return hex_encode(out, view_of(bytes, size));
}

enum perch_err perch_unhex(void *out, size_t size, const char *text)
{
	if (strspn(text, "0123456789abcdefABCDEF") != 2 * size ||
		text[2 * size] != '\0')
		return PERCH_ERR_ENCODING;

	/* hex_decode reads stored formats, which have only lower case. */
	CHECK(sodium_hex2bin(out, size, text, 2 * size, NULL, NULL, NULL) == 0);
	return PERCH_OK;
}

enum perch_err perch_aircraft_id(char out[PERCH_NAME_MAX + 1], const char *text)
{
	struct aircraft_id id;
	enum err err = aircraft_id_read(&id, view_text(text));

	if (err == ERR_OK)
		memcpy(out, id.text, sizeof(id.text));
	return (enum perch_err)err;
}

struct perch_key perch_key_of(const uint8_t seed[32])
{
	struct keypair pair;
	struct perch_key key;

	client_start_crypto();
	keypair_from_seed(&pair, seed);
	convert_key(&key, &pair.key);
	crypto_wipe(&pair, sizeof(pair));
	return key;
}

struct perch_id perch_id_random(void)
{
	struct perch_id id;

	randombytes_buf(&id, sizeof(id));
	return id;
}

int64_t perch_now(void)
{
	return clock_wall();
}
