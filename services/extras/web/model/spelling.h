/* web/model/spelling.h -- one form for the usual spellings of a name.
 *
 * Unicode does not relate Bodoe to Bodo, or Kouchi to Kochi. These rules do.
 * They also join some different names, so a search tries them last.
 */
#ifndef PERCH_WEB_SPELLING_H
#define PERCH_WEB_SPELLING_H

#include <stddef.h>
#include <stdint.h>

/* Rewrite characters in place, and return their new count, which is no larger.
 * They are decomposed, and have no capitals, accents or katakana. */
size_t spelling_simplify(int32_t *codes, size_t count);

#endif
