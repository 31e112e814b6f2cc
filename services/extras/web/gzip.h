/* web/gzip.h -- compressed answers, for clients that accept gzip.
 *
 * A file is compressed at its first request, not by the build: Leaflet and the
 * files of share/perch are not part of the program.
 */
#ifndef PERCH_WEB_GZIP_H
#define PERCH_WEB_GZIP_H

#include "http/request.h"

struct served_file {
	const char *name; /* one of the program's constants; it is kept */
	const char *type;
	struct view bytes;
	bool is_constant; /* the bytes stay the same while the program runs */
};

/* Respond with a file, or with 304. Each encoding has its own ETag. */
void gzip_respond_file(
	struct http_request *request, const struct served_file *file);
/* Respond with bytes that are made for this request. They must have no secret,
 * because the compressed size would reveal parts of it. */
void gzip_respond(
	struct http_request *request, const char *type, struct view bytes);

#endif
