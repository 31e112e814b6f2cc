/* base/text_file.h -- the one place where a file's bytes become text.
 *
 * Perch reads UTF-8, and neither detects nor converts another encoding.
 * Notepad, Excel and PowerShell begin a text with a byte order mark, end its
 * lines with CR LF, and may append Ctrl-Z. These bytes are not part of the
 * text.
 *
 * Each reader validates only the values that it uses. So a comment or an
 * ignored column may be in Shift JIS.
 */
#ifndef PERCH_BASE_TEXT_FILE_H
#define PERCH_BASE_TEXT_FILE_H

#include <stdbool.h>

#include "base/err.h"
#include "base/view.h"
#include "po/po.h"

/* The cause and the fix, if a function below returns false. */
#define TEXT_FILE_NOT_UTF8                                                     \
	N_("this is not UTF-8 text; save it as UTF-8. If PowerShell's > "      \
	   "wrote it, convert it: iconv -f UTF-16 -t UTF-8")

/* Narrow `text` to what is between a byte order mark and a final Ctrl-Z. Return
 * false, and change nothing, if the bytes are not text: they contain a NUL, or
 * begin with a byte that UTF-8 does not have. */
MUST_CHECK bool text_file_decode(struct view *text);

/* The same in place. This also removes the CR at the end of each line. */
MUST_CHECK bool text_file_clean(char *text, size_t *size);

#endif
