/* tests/fuzz/aircraft_id.c -- the fuzz target of an aircraft's id. */
#include "wire/aircraft_id.h"

#include <string.h>

#include "base/check.h"
#include "fuzz/targets.h"

/* Write the id again, and let `choices` decide how each character is spelled.
 */
static void check_twin(const char *id, struct view choices)
{
	uint8_t twin[AIRCRAFT_ID_MAX * 4];
	struct aircraft_id again;
	size_t size = 0;

	for (size_t i = 0; id[i] != '\0'; i++) {
		unsigned choice = choices.data[i % choices.size];
		unsigned code = (unsigned)id[i];

		if (code >= 'A' && (choice & 1) != 0)
			code += 'a' - 'A';
		if ((choice & 2) != 0) { /* full width, in UTF-8 */
			code += 0xfee0;
			twin[size++] = 0xef;
			twin[size++] = (uint8_t)(0x80 | (code >> 6 & 0x3f));
			code = 0x80 | (code & 0x3f);
		}
		twin[size++] = (uint8_t)code;
		if ((choice & 4) != 0)
			twin[size++] = (uint8_t) " -._"[choice >> 3 & 3];
	}

	CHECK(aircraft_id_read(&again, view_of(twin, size)) == ERR_OK);
	CHECK(strcmp(again.text, id) == 0);
}

static void check_text(struct view text, struct view choices)
{
	struct aircraft_id id;

	if (aircraft_id_read(&id, text) != ERR_OK) {
		CHECK(!aircraft_id_is_canonical(text));
		CHECK(view_equal(aircraft_id_or_text(&id, text), text));
		return;
	}

	size_t size = strlen(id.text);
	CHECK(size == strspn(id.text, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"));
	CHECK((size == 0) == (text.size == 0));
	CHECK(aircraft_id_is_canonical(view_text(id.text)));
	check_twin(id.text, choices);
}

void fuzz_aircraft_id(struct view bytes)
{
	static const char letters[] = "JAUOI017Fjo.- 9X";
	char likely[2 * AIRCRAFT_ID_MAX];
	size_t size = bytes.size < sizeof(likely) ? bytes.size : sizeof(likely);

	check_text(bytes, bytes);

	/* Few random bytes are an id, so also map them to its characters. */
	for (size_t i = 0; i < size; i++)
		likely[i] = letters[bytes.data[i] % 16];
	check_text(view_of(likely, size), bytes);
}
