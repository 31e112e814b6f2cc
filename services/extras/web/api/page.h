/* web/api/page.h -- the files of the page, which are part of the program.
 *
 * The build makes page_files from the folder page/.
 */
#ifndef PERCH_WEB_PAGE_H
#define PERCH_WEB_PAGE_H

#include "base/view.h"

struct page_file {
	const char *name; /* like "desk/index.html" */
	struct view bytes;
};

extern const struct page_file page_files[]; /* ends with a NULL name */

#endif
