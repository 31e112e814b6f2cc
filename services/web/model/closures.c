/* web/model/closures.c -- see closures.h. */
#include "closures.h"

#include <stdio.h>
#include <string.h>

#include "client/block_reader.h"
#include "client/convert.h"

/* Port and authority can each have a planned and an immediate closure. */
enum { PAD_REASONS_MAX = 4 };

/* A pad's last closures, newest first. */
struct pad_reasons {
	struct closure_reason {
		time_ms from;
		char text[sizeof(((struct perch_op *)0)->reason)];
	} kept[PAD_REASONS_MAX];
};

static struct hash key_of(const char *port, const char *pad)
{
	char name[2 * PLAN_NAME_SIZE];

	snprintf(name, sizeof(name), "%s/%s", port, pad);
	return hash_bytes(view_text(name));
}

void closures_take(struct key_map *reasons, const struct perch_block *block)
{
	static struct block_reader reader; /* too large for the stack */
	struct perch_outcome outcome;
	struct perch_op op;

	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome)) {
		if (op.kind != PERCH_OP_CLOSE_PAD || outcome.code != 0)
			continue;

		struct hash key = key_of(op.port, op.pad);
		struct pad_reasons *pad =
			key_map_at(reasons, key.bytes, sizeof(*pad));
		memmove(&pad->kept[1], &pad->kept[0],
			(PAD_REASONS_MAX - 1) * sizeof(*pad->kept));
		pad->kept[0].from = op.from != 0 ? op.from : block->time;
		memcpy(pad->kept[0].text, op.reason, sizeof(op.reason));
	}
}

void closures_explain(struct plan_facts *facts, const struct key_map *reasons,
	const struct state *state, const char *port)
{
	struct record_port record;
	char name[PLAN_NAME_SIZE];
	size_t index;

	if (!state_port_find(state, view_text(port), &index))
		return;
	state_port_at(state, index, &record);

	for (size_t i = 0; i < record.pads_count; i++) {
		convert_text(name, sizeof(name), record.pads[i].name);

		struct hash key = key_of(port, name);
		const struct pad_reasons *pad =
			key_map_find(reasons, key.bytes);
		for (size_t k = PAD_REASONS_MAX; pad != NULL && k-- > 0;)
			plan_add_reason(facts, port, name, pad->kept[k].from,
				pad->kept[k].text);
	}
}
