/* evaluator/tenures.c -- see tenures.h. The keys in the archive are:
 *
 *   'K' key ~number    the key has replaced another, or was replaced
 */
#include "tenures.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"

enum { CHANGE_KEY_BYTES = ARCHIVE_PREFIX_MAX + 8 };

/* A replacement, as one of the two keys has it. */
struct key_change {
	uint64_t number, height;
	bool is_new; /* true: this key has replaced `other` */
	struct key other;
};

static struct view change_key(
	uint8_t out[CHANGE_KEY_BYTES], const struct key *key, uint64_t number)
{
	archive_prefix(out, 'K', view_of(key, KEY_SIZE));
	big_put64(out + ARCHIVE_PREFIX_MAX, ~number);
	return view_of(out, CHANGE_KEY_BYTES);
}

static void put_change(struct archive *archive, const struct key *key,
	uint64_t number, bool is_new, const struct key *other)
{
	uint8_t bytes[CHANGE_KEY_BYTES], value[1 + KEY_SIZE] = {is_new};

	memcpy(value + 1, other, KEY_SIZE);
	archive_put(archive, change_key(bytes, key, number),
		view_of(value, sizeof(value)));
}

void tenures_add(struct archive *archive, const struct op_replace_key *change,
	uint64_t number)
{
	put_change(archive, &change->party, number, false, &change->by);
	put_change(archive, &change->by, number, true, &change->party);
}

/* Find a key's last change before the operation `before`. False: it has none.
 */
static bool last_change(const struct archive *archive, const struct key *key,
	uint64_t before, struct key_change *out)
{
	uint8_t from[CHANGE_KEY_BYTES];
	struct view next =
		archive_next_key(archive, change_key(from, key, before - 1));

	if (next.size != sizeof(from) ||
		memcmp(next.data, from, ARCHIVE_PREFIX_MAX) != 0)
		return false;
	uint64_t number = ~big_get64(next.data + ARCHIVE_PREFIX_MAX);
	struct view value = archive_get(archive, next);
	CHECK(value.size == 1 + KEY_SIZE);

	*out = (struct key_change){
		number, number / OPS_OF_BLOCK, value.data[0]};
	memcpy(&out->other, value.data + 1, KEY_SIZE);
	return true;
}

/* Follow a key that nobody has any more to the one that has its place. */
static struct key newest_key(const struct archive *archive,
	const struct state *state, struct key key)
{
	struct record_party party;
	struct key_change change;

	for (size_t i = 0;
		i < TENURES_MAX && !state_party(state, &key, &party) &&
		last_change(archive, &key, UINT64_MAX, &change) &&
		!change.is_new;
		i++)
		key = change.other;
	return key;
}

size_t tenures_find(const struct archive *archive, const struct state *state,
	struct view wallet, struct tenure out[TENURES_MAX])
{
	struct key_change change = {
		.number = UINT64_MAX, .height = UINT64_MAX, .is_new = true};
	size_t count = 0;

	memcpy(&change.other, wallet.data, KEY_SIZE);
	change.other = newest_key(archive, state, change.other);

	while (change.is_new && count < TENURES_MAX) {
		struct tenure *tenure = &out[count++];

		*tenure = (struct tenure){change.other, .last = change.height};
		if (!last_change(archive, &tenure->key, change.number, &change))
			break;
		tenure->first = change.height;
	}
	return count;
}
