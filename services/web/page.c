/* web/page.c -- the files of the page, which are part of the program, and
 * the laboratory, which is not: it needs another compiler. */
#include "page.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/crypto.h"
#include "http.h"

/* Return the file at a path. A folder stands for its index.html. */
static const struct page_file *find(const char *path)
{
	size_t size = strlen(path);
	const char *rest =
		size == 0 || path[size - 1] == '/' ? "index.html" : "";

	for (const struct page_file *file = page_files; file->name != NULL;
		file++) {
		if (strncmp(file->name, path, size) == 0 &&
			strcmp(file->name + size, rest) == 0)
			return file;
	}
	return NULL;
}

static const char *type_of(const char *name)
{
	static const char *const types[][2] = {
		{".html", "text/html; charset=utf-8"},
		{".js", "text/javascript; charset=utf-8"},
		{".css", "text/css; charset=utf-8"},
		{".json", "application/json"},
		{".svg", "image/svg+xml"},
		{".yaml", "application/yaml"},
	};
	const char *ending = strrchr(name, '.');
	for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++) {
		if (strcmp(ending, types[i][0]) == 0)
			return types[i][1];
	}
	return "application/octet-stream";
}

void serve_page(struct exchange *exchange)
{
	const struct page_file *file = find(exchange->rest);

	if (file == NULL) {
		http_refuse(exchange, MHD_HTTP_NOT_FOUND, "not_found",
			"nothing is here; the page is at / and the "
			"description of the API at /openapi.yaml");
		return;
	}

	struct view bytes =
		view_of(file->begin, (size_t)(file->end - file->begin));
	struct hash hash = hash_bytes(bytes);
	http_constant(exchange, type_of(file->name), bytes, &hash);
}

void serve_desk(struct exchange *exchange)
{
	http_bytes(exchange, MHD_HTTP_MOVED_PERMANENTLY, "text/plain",
		view_text("the desk is at desk/\n"));
	http_add_header(exchange->response, "Location", "desk/");
}

/* Open PREFIX/share/perch/lab.html for the program PREFIX/bin/perch-web, and
 * return its descriptor, or -1. */
static int open_lab(uint64_t *size)
{
	static const char lab[] = "/../share/perch/lab.html";
	char path[PATH_MAX + sizeof(lab)] = "";
	struct stat status;

	if (readlink("/proc/self/exe", path, PATH_MAX) <= 0)
		return -1;
	memcpy(strrchr(path, '/'), lab, sizeof(lab));

	int file = open(path, O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return -1;
	if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
		close(file);
		return -1;
	}

	*size = (uint64_t)status.st_size;
	return file;
}

void serve_lab(struct exchange *exchange)
{
	uint64_t size = 0;
	int file = open_lab(&size);
	if (file < 0) {
		http_refuse(exchange, MHD_HTTP_NOT_FOUND, "not_found",
			"perch-web cannot read ../share/perch/lab.html beside "
			"its program; run/lab.sh builds this file, and no "
			"restart is needed");
		return;
	}

	struct MHD_Response *response =
		MHD_create_response_from_fd64(size, file);
	CHECK(response != NULL);
	MHD_add_response_header(response, "Content-Type", type_of("lab.html"));
	MHD_add_response_header(response, "Cache-Control", "no-cache");
	/* The file's own policy admits its script, and no request at all. */
	MHD_add_response_header(response, "Content-Security-Policy",
		"connect-src 'none'; frame-ancestors 'none'");
	http_answer(exchange, MHD_HTTP_OK, response, 0);
}
