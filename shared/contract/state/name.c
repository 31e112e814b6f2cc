/* contract/state/name.c -- names of ports, pads, parties and aircraft. */
#include "contract/state/name.h"

#include <string.h>

#include "base/check.h"

void name_set(struct name *name, struct view text)
{
	CHECK(text.size <= sizeof(name->text));
	memset(name, 0, sizeof(*name));
	name->size = (uint8_t)text.size;
	if (text.size > 0)
		memcpy(name->text, text.data, text.size);
}

struct name name_in_small_letters(struct view text)
{
	struct name name;

	name_set(&name, text);
	for (size_t i = 0; i < name.size; i++) {
		if (name.text[i] >= 'A' && name.text[i] <= 'Z')
			name.text[i] += 'a' - 'A';
	}
	return name;
}

int view_order(struct view a, struct view b)
{
	size_t common = a.size < b.size ? a.size : b.size;
	int order = common > 0 ? memcmp(a.data, b.data, common) : 0;

	if (order != 0)
		return order;
	return a.size < b.size ? -1 : a.size > b.size;
}

bool is_name(struct view text)
{
	for (size_t i = 0; i < text.size; i++) {
		uint8_t c = text.data[i];

		if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
			    (c >= '0' && c <= '9') || c == '_' || c == '-'))
			return false;
	}
	return true;
}
