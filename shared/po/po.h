/* po/po.h -- texts for people, in English or Japanese.
 *
 * The code has the English texts, and ja.po has their translations. The build
 * compiles them into each program, because gettext() translates nothing on a
 * machine without a Japanese locale, and one process may use both languages.
 */
#ifndef PERCH_PO_PO_H
#define PERCH_PO_PO_H

#include <stdbool.h>

/* Mark a text that is translated later, so that xgettext finds it. NC_ adds a
 * context, for an English text that has two translations. Its result must go
 * through po_text for English, too. */
#define N_(text) text
#define NC_(context, text) context "\004" text

/* Return a text in Japanese, or in English: without its context. A text that
 * has no translation stays English. */
__attribute__((format_arg(2))) const char *po_text(
	bool is_japanese, const char *text);

/* The entries of ja.po. The last one is all NULL. */
struct po_entry {
	const char *text, *translation;
};
extern const struct po_entry po_japanese[];

#endif
