/* airway/ledger/tags.c -- write and read the tag of a reservation. */
#include "tags.h"

#include <string.h>

_Static_assert(sizeof(struct group_tag) == HASH_SIZE, "a tag is a commitment");

static const uint8_t mark[LABEL_ZEROS + 1] = {[LABEL_ZEROS] = 'a'};

struct perch_hash tag_write(struct group_tag tag)
{
	struct perch_hash commitment;
	memcpy(tag.mark, mark, sizeof(mark));
	memcpy(&commitment, &tag, sizeof(commitment));
	return commitment;
}

bool tag_read(struct group_tag *out, const struct record_reservation *record)
{
	if (record->commitment.size != sizeof(*out) ||
		memcmp(record->commitment.data, mark, sizeof(mark)) != 0)
		return false;
	memcpy(out, record->commitment.data, sizeof(*out));
	return true;
}

char *group_name(char out[UUID_SIZE], const struct record_reservation *record)
{
	struct group_tag tag;
	return tag_read(&tag, record) ? uuid_write(out, &tag.group) : NULL;
}

bool half_find(const struct state *state,
	const struct record_reservation *record, struct record_reservation *out)
{
	struct id id;
	if (record->pair.size != ID_SIZE)
		return false;
	memcpy(&id, record->pair.data, ID_SIZE);
	return state_reservation(state, &id, out);
}

bool is_added(const struct record_reservation *record)
{
	struct group_tag tag;
	return tag_read(&tag, record) && tag.is_added != 0;
}

/* Any operator can write a tag, so the mark alone must not hide a slot. */
static bool stands_for(const struct record_reservation *self,
	const struct record_reservation *half)
{
	return is_added(half) && !is_added(self) &&
	       view_equal(self->port, half->port) &&
	       view_equal(self->pad, half->pad);
}

bool is_hidden(
	const struct state *state, const struct record_reservation *record)
{
	struct record_reservation half;
	return half_find(state, record, &half) && stands_for(&half, record);
}

struct period booking_window(
	const struct state *state, const struct record_reservation *record)
{
	struct period window = {(time_ms)record->start, (time_ms)record->end};
	struct record_reservation half;

	if (!half_find(state, record, &half) || !stands_for(record, &half))
		return window;
	if (half.start < record->start)
		window.from = (time_ms)half.start;
	else
		window.until = (time_ms)half.end;
	return window;
}
