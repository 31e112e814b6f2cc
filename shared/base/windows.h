/* base/windows.h -- text files that a Windows program has written.
 *
 * Notepad, PowerShell and some programs that copy files begin a text with a
 * byte order mark, end its lines with CR LF, and append Ctrl-Z. PowerShell's >
 * writes UTF-16. Settings and keys mean the same without these bytes. The
 * genesis does not, because its hash is the network id.
 */
#ifndef PERCH_BASE_WINDOWS_H
#define PERCH_BASE_WINDOWS_H

#include <stdbool.h>

#include "base/view.h"
#include "po/po.h"

/* The cause and the fix, for an error message. */
#define WINDOWS_UTF16                                                          \
	N_("this is UTF-16, which PowerShell's > writes; convert it: iconv "   \
	   "-f UTF-16 -t UTF-8")

/* True if the text is UTF-16, with or without a byte order mark. */
bool windows_is_utf16(struct view text);

/* Remove a byte order mark, each CR before a line end, and Ctrl-Z at the end
 * with the line ends after it. Return the new size. */
size_t windows_clean(char *text, size_t size);

#endif
