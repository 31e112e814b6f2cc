/* tests/unit/po/po.c -- translations are found without a Japanese locale. */
/* test: short */
#include "unit/unit.h"

#include <inttypes.h>
#include <string.h>

#include "po/po.h"

TEST(a_text_is_translated_only_on_request)
{
	assert_string_equal(po_text(true, "granted"), "承認されました");
	assert_string_equal(po_text(false, "granted"), "granted");
	assert_string_equal(
		po_text(true, "no entry has this"), "no entry has this");
	assert_string_equal(po_text(true, ""), "");
}

TEST(a_context_selects_a_translation_and_is_never_shown)
{
	assert_string_equal(po_text(true, NC_("state", "unknown")), "不明");
	assert_string_equal(po_text(false, NC_("state", "unknown")), "unknown");
	assert_string_equal(po_text(true, NC_("other", "granted")), "granted");
}

TEST(the_macros_of_formats_are_expanded)
{
	size_t count = 0;

	for (const struct po_entry *entry = po_japanese; entry->text; entry++) {
		assert_ptr_equal(
			po_text(true, entry->text), entry->translation);
		assert_null(strstr(entry->text, "<PRI"));
		assert_null(strstr(entry->translation, "<PRI"));
		count += strstr(entry->translation, "%" PRIu64) != NULL;
	}
	assert_true(count > 0);
}
