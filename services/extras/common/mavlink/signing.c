/* mavlink/signing.c -- see signing.h.
 */
#include "signing.h"

#include "base/hex.h"
#include "config/secret.h"

enum { LATE_MS = 60000, LINK_LAG_MS = 2000 };

static uint64_t newest_stamp(const struct signing *signing, time_ms now)
{
	uint64_t stamp = mavlink_stamp(now);

	return stamp < signing->newest ? signing->newest : stamp;
}

enum signing_result signing_check(
	struct signing *signing, const struct mavlink_frame *frame, time_ms now)
{
	if (!frame->is_signed)
		return SIGNING_MISSING;
	if (frame->stamp < signing->oldest ||
		frame->stamp + 100 * LATE_MS < newest_stamp(signing, now))
		return SIGNING_LATE;
	if (frame->stamp <= signing->stamps[frame->link])
		return SIGNING_REPEATED;
	if (frame->stamp + 100 * LINK_LAG_MS < signing->newest)
		return SIGNING_LATE;

	signing->stamps[frame->link] = frame->stamp;
	if (signing->newest < frame->stamp)
		signing->newest = frame->stamp;
	return SIGNING_VALID;
}

uint64_t signing_next_stamp(struct signing *signing, time_ms now)
{
	uint64_t stamp = newest_stamp(signing, now);

	/* An autopilot signs with the latest time that it has received, perhaps
	 * from a sender with our link id. */
	if (stamp == signing->newest)
		stamp++;
	signing->sent = stamp > signing->sent ? stamp : signing->sent + 1;
	return signing->sent;
}

struct hash signing_key_of(const char *secret)
{
	struct view text = view_text(secret);
	struct hash key;

	if (text.size == 2 * sizeof(key.bytes) &&
		hex_decode(key.bytes, sizeof(key.bytes), secret) == ERR_OK)
		return key;
	return sha256_parts(&text, 1);
}

const char *signing_read_key(struct hash *out, const char *path)
{
	char secret[256];
	const char *why = secret_read_file(path, secret, sizeof(secret));

	if (why != NULL)
		return why;
	*out = signing_key_of(secret);
	return NULL;
}
