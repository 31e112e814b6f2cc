/* web/api/page.h -- the files of the page, which are part of the program.
 *
 * The build makes page_files from the folder page/.
 */
#ifndef PERCH_WEB_PAGE_H
#define PERCH_WEB_PAGE_H

struct page_file {
	const char *name; /* like "desk/index.html" */
	const char *begin, *end;
};

extern const struct page_file page_files[]; /* ends with a NULL name */

struct exchange;
void serve_page(struct exchange *exchange);
/* Send a browser from /desk to /desk/, where the links of that page work. */
void serve_desk(struct exchange *exchange);
/* Answer with the laboratory, if its file is beside the program. */
void serve_lab(struct exchange *exchange);
/* The same for the offline checker, and for the module that the desk uses. */
void serve_checker(struct exchange *exchange);
void serve_verifier(struct exchange *exchange);

#endif
