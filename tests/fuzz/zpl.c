/* tests/fuzz/zpl.c -- the fuzz target of the genesis and of settings files. */
#include "config/zpl.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/text_file.h"
#include "fuzz/targets.h"

void fuzz_zpl(struct view bytes)
{
	char *text = calloc(bytes.size + 1, 1), why[ZPL_WHY];
	size_t size = bytes.size;
	struct zpl *root, item;
	struct hash hash;

	CHECK(text != NULL);
	if (size > 0)
		memcpy(text, bytes.data, size);
	bytes = view_of(text, size);
	bool is_tree = zpl_parse(&root, &hash, "", bytes, why) == ERR_OK;
	if (is_tree)
		free(root);

	bool is_text = text_file_clean(text, &size);
	CHECK(!is_tree || (is_text && size == bytes.size));
	text[size] = '\0';
	for (char *rest = text; is_text && rest != NULL;) {
		char *line = strsep(&rest, "\n");

		line += strspn(line, " ");
		CHECK(zpl_read_setting(&item, line) == NULL || !is_tree);
	}
	free(text);
}
