/* web/gzip.c -- see gzip.h. */
#include "gzip.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#define ZLIB_CONST
#include <zlib.h>

#include "base/check.h"
#include "crypto/crypto.h"
#include "text/number.h"
#include "text/scan.h"

enum {
	GZIP_WINDOW_BITS = 16 + MAX_WBITS, /* 16 selects the format gzip */
	MEMORY_LEVEL = 8,                  /* zlib's default */
	SMALL_BYTES = 1000, /* such an answer is one packet anyway */
};

struct packed_file {
	struct packed_file *next;
	const char *name;
	struct hash source, hash; /* hashes of the file, and of `bytes` */
	uint8_t *bytes;           /* owned */
	size_t size;
};

static struct packed_file *packed_files;

/* True if the header has gzip, and not as "gzip;q=0" (RFC 9110, 12.5.3). */
static bool accepts_gzip(const struct http_request *request)
{
	const char *at = http_header(request, "Accept-Encoding");

	for (; at != NULL; at = strchr(at, ',')) {
		at += strspn(at, ", \t");
		if (strcspn(at, ",; \t") != 4 ||
			strncasecmp(at, "gzip", 4) != 0)
			continue;
		at += strcspn(at, ",=");
		double weight;
		return !scan_text(&at, "=") ||
		       (number_scan(&at, &weight) && weight > 0);
	}
	return false;
}

/* Return the compressed bytes, which the caller frees. */
static uint8_t *pack(size_t *size, struct view bytes, int level)
{
	z_stream stream = {.next_in = bytes.data, .avail_in = (uInt)bytes.size};
	int status = deflateInit2(&stream, level, Z_DEFLATED, GZIP_WINDOW_BITS,
		MEMORY_LEVEL, Z_DEFAULT_STRATEGY);
	CHECK(status == Z_OK);

	stream.avail_out = (uInt)deflateBound(&stream, bytes.size);
	uint8_t *out = stream.next_out = malloc(stream.avail_out);
	CHECK(out != NULL);
	status = deflate(&stream, Z_FINISH);
	CHECK(status == Z_STREAM_END);

	*size = stream.total_out;
	deflateEnd(&stream);
	return out;
}

/* Return the compressed copy of a file with this hash. */
static const struct packed_file *packed_copy(
	const struct served_file *file, const struct hash *hash)
{
	struct packed_file *copy = packed_files;

	while (copy != NULL && strcmp(copy->name, file->name) != 0)
		copy = copy->next;
	if (copy == NULL) {
		copy = malloc(sizeof(*copy));
		CHECK(copy != NULL);
		*copy = (struct packed_file){
			.next = packed_files, .name = file->name};
		packed_files = copy;
	}
	if (hash_equal(&copy->source, hash))
		return copy;

	CHECK(copy->bytes == NULL || !file->is_constant);
	free(copy->bytes);
	copy->bytes = pack(&copy->size, file->bytes, Z_DEFAULT_COMPRESSION);
	copy->source = *hash;
	copy->hash = hash_bytes(view_of(copy->bytes, copy->size));
	return copy;
}

/* The response is a refusal if there was no memory for it. */
static void add_headers(struct http_request *request, bool is_packed)
{
	http_add_header(request, "Vary", "Accept-Encoding");
	if (is_packed && request->status == HTTP_OK)
		http_add_header(request, "Content-Encoding", "gzip");
}

void gzip_respond_file(
	struct http_request *request, const struct served_file *file)
{
	struct view bytes = file->bytes;
	struct hash hash = hash_bytes(bytes);
	const struct packed_file *copy =
		accepts_gzip(request) ? packed_copy(file, &hash) : NULL;
	bool is_packed = copy != NULL && copy->size < bytes.size;

	if (is_packed) {
		bytes = view_of(copy->bytes, copy->size);
		hash = copy->hash;
	}
	if (file->is_constant)
		http_respond_constant(request, file->type, bytes, &hash);
	else
		http_respond_version(request, file->type, bytes, &hash);
	add_headers(request, is_packed);
}

void gzip_respond(
	struct http_request *request, const char *type, struct view bytes)
{
	uint8_t *packed = NULL;
	size_t size;

	if (bytes.size > SMALL_BYTES && accepts_gzip(request)) {
		packed = pack(&size, bytes, Z_BEST_SPEED);
		bytes = view_of(packed, size);
	}
	http_respond(request, HTTP_OK, type, bytes);
	add_headers(request, packed != NULL);
	free(packed);
}
