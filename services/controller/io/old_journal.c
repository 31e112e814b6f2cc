/* controller/io/old_journal.c -- see old_journal.h. */
#include "old_journal.h"

#include <string.h>

/* Each pad has these three parts. Other members lie between them. */
struct old_stop {
	char name[DRIVER_NAME_SIZE], reason[DRIVER_REASON_SIZE];
	uint64_t height;
};

struct old_movements {
	size_t count;
	struct measured_movement list[JOURNAL_PAD_MOVEMENTS_MAX];
};

struct old_stay {
	_Alignas(uint64_t) bool is_recorded;
	char aircraft[DRIVER_NAME_SIZE];
};

static const struct old_format {
	const char *magic;
	size_t times_size; /* the times of releases, before the movements */
	size_t slots_size; /* the pad's 8 kept slots, after them */
} formats[] = {
	{"perch-journal4\n", 16, 768}, /* 1.2.0-rc.1 */
	{"perch-journal5\n", 24, 896}, /* its later builds */
};

static const uint8_t *take(void *out, const uint8_t *at, size_t size)
{
	memcpy(out, at, size);
	return at + size;
}

static const uint8_t *read_pad(struct journal_pad *out, const uint8_t *at,
	const struct old_format *format)
{
	struct old_stop stop;
	struct old_movements movements;
	struct old_stay stay;

	at = take(&stop, at, sizeof(stop)) + format->times_size;
	at = take(&movements, at, sizeof(movements)) + format->slots_size;
	at = take(&stay, at, sizeof(stay));

	memcpy(out->name, stop.name, sizeof(out->name));
	memcpy(out->press, stop.reason, sizeof(out->press));
	out->count = movements.count;
	memcpy(out->movements, movements.list, sizeof(out->movements));
	out->is_landing_recorded = stay.is_recorded;
	memcpy(out->recorded_aircraft, stay.aircraft, sizeof(stay.aircraft));
	return at;
}

static enum err read_journal(struct journal *out, struct view content,
	const struct old_format *format)
{
	size_t pad_size = sizeof(struct old_stop) + format->times_size +
			  sizeof(struct old_movements) + format->slots_size +
			  sizeof(struct old_stay);
	const uint8_t *at = content.data;

	if (content.size != 2 * sizeof(uint64_t) + PERCH_PADS_MAX * pad_size +
				    sizeof(out->blocks))
		return ERR_DAMAGED;

	at = take(&out->resume_height, at, sizeof(out->resume_height));
	at = take(&out->seen_height, at, sizeof(out->seen_height));
	for (size_t i = 0; i < PERCH_PADS_MAX; i++)
		at = read_pad(&out->pads[i], at, format);
	memcpy(out->blocks, at, sizeof(out->blocks));
	return ERR_OK;
}

enum err old_journal_read(
	struct journal *out, const char *magic, struct view content)
{
	for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
		const char *known = formats[i].magic;

		if (memcmp(magic, known, strlen(known) + 1) == 0)
			return read_journal(out, content, &formats[i]);
	}
	return ERR_VERSION;
}
