/* web/api/page.c -- the files of the page, which are part of the program, and
 * those with WebAssembly, which are not: they need another compiler.
 *
 * Each script of this origin can sign with the desk's keys. So each file has a
 * Content-Security-Policy that admits only our own scripts, and no text can
 * become markup (trusted types). server.c lets no other answer run anything.
 *
 * A browser keeps a copy of these files with page/service_worker.js. That
 * script is served with the hash of each file, so nobody lists them by hand.
 */
#include "page.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/hex.h"
#include "crypto/crypto.h"
#include "web/gzip.h"
#include "web/request.h"
#include "basemap.h"

/* No other site may show a signing button in a frame. */
#define EVERY_POLICY                                                           \
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "        \
	"require-trusted-types-for 'script'; "

/* For the page and the desk. A worker gets the policy of its script's answer.
 * stream.js and updates.js each make one of the trusted types. */
#define PAGE_POLICY                                                            \
	EVERY_POLICY                                                           \
	"trusted-types worker service-worker; default-src 'none'; "            \
	"script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; "            \
	"style-src 'self'; connect-src 'self'; manifest-src 'self'; "          \
	"img-src 'self' data:"

/* A packed file has a policy of its own, with the hash of its script. Both
 * apply. The checker needs the origin, for the camera and its stored genesis.
 * The laboratory needs none and opens strangers' links, so it gets a sandbox.
 */
#define PACKED_POLICY EVERY_POLICY "connect-src 'none'; "
#define CHECKER_POLICY PACKED_POLICY "trusted-types service-worker"
#define LAB_POLICY                                                             \
	PACKED_POLICY "trusted-types 'none'; sandbox allow-scripts "           \
		      "allow-forms"

#define WORKER "service_worker.js"
#define COASTS "coast/"

/* A tile server may deliver images, and nothing else. */
static const char *page_policy(void)
{
	static char policy[sizeof(PAGE_POLICY) + 1 + BASEMAP_TEXT_MAX];
	const char *origin = basemap_origin();

	snprintf(policy, sizeof(policy), PAGE_POLICY "%s%s",
		origin[0] != '\0' ? " " : "", origin);
	return policy;
}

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
		{".mjs", "text/javascript; charset=utf-8"},
		{".css", "text/css; charset=utf-8"},
		{".json", "application/json"},
		{".png", "image/png"},
		{".svg", "image/svg+xml"},
		{".txt", "text/plain; charset=utf-8"},
		{".wasm", "application/wasm"},
		{".webmanifest", "application/manifest+json"},
		{".yaml", "application/yaml"},
	};
	const char *ending = strrchr(name, '.');
	for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++) {
		if (strcmp(ending, types[i][0]) == 0)
			return types[i][1];
	}
	return "application/octet-stream";
}

static void serve_page(struct http_request *request)
{
	const struct page_file *file = find(request->rest);

	if (file == NULL) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"nothing is at this path; the page is at /, and the "
			"description of the API is at /openapi.yaml");
		return;
	}

	const struct served_file served = {file->name, type_of(file->name),
		file->bytes, .is_constant = true};
	gzip_respond_file(request, &served);
	http_add_header(request, "Content-Security-Policy", page_policy());
	/* A site that has opened the desk must not change its view between the
	 * reading and the click. */
	http_add_header(request, "Cross-Origin-Opener-Policy", "same-origin");
}

/* Send a browser from /desk to /desk/, where the links of that page work. */
static void serve_desk(struct http_request *request)
{
	http_respond(request, HTTP_MOVED_PERMANENTLY, "text/plain",
		view_text("the desk is at desk/\n"));
	http_add_header(request, "Location", "desk/");
}

/* Read PREFIX/share/perch/NAME for the program PREFIX/bin/perch-web. Return its
 * bytes, which the caller frees, or NULL. It can change while the program runs.
 */
static char *read_shared(const char *name, size_t *size)
{
	char program[PATH_MAX + 1] = "", path[2 * PATH_MAX];
	struct stat status;

	if (readlink("/proc/self/exe", program, PATH_MAX) <= 0)
		return NULL;
	*strrchr(program, '/') = '\0';
	snprintf(path, sizeof(path), "%s/../share/perch/%s", program, name);

	int file = open(path, O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return NULL;
	if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
		close(file);
		return NULL;
	}

	*size = (size_t)status.st_size;
	char *bytes = malloc(*size + 1);
	CHECK(bytes != NULL);
	bool is_whole = read(file, bytes, *size) == status.st_size;
	close(file);
	if (is_whole)
		return bytes;
	free(bytes);
	return NULL;
}

/* Serve a file of share/perch, or say which script builds it. */
static void serve_shared(struct http_request *request, const char *name,
	const char *script, const char *policy)
{
	size_t size = 0;
	char *bytes = read_shared(name, &size);
	if (bytes == NULL) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"perch-web cannot read ../share/perch/%s (relative to "
			"its executable); %s builds this file, and no restart "
			"is needed",
			name, script);
		return;
	}

	const struct served_file served = {name, type_of(name),
		view_of(bytes, size), .is_constant = false};
	gzip_respond_file(request, &served);
	free(bytes);
	http_add_header(request, "Content-Security-Policy", policy);
}

/* Answer with the laboratory, if its file is beside the program. */
static void serve_lab(struct http_request *request)
{
	serve_shared(request, "lab.html", "run/lab.sh", LAB_POLICY);
}

/* The same for the offline checker, and for the module that the desk uses. */
static void serve_checker(struct http_request *request)
{
	serve_shared(request, "check.html", "run/verifier.sh", CHECKER_POLICY);
}

/* The desk trusts only the first chain: a server must not choose which one
 * counts. Without its verifier, it signs nothing. */
static bool has_desk(const struct http_request *request)
{
	const struct monitor *monitor = &web_of(request)->monitor;

	return monitor->chain == monitor->genesis->chains[0].number;
}

static void serve_verifier(struct http_request *request)
{
	if (!has_desk(request)) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"the desk works only on the genesis's first chain; "
			"start perch-web without --chain");
		return;
	}
	serve_shared(
		request, "verifier.wasm", "run/verifier.sh", page_policy());
}

/* ---- the service worker ---- */

/* Write one entry of FILES. A browser can verify only SHA-2. */
static void list_file(FILE *script, struct view path, struct view bytes)
{
	struct hash hash = sha256_parts(&bytes, 1);
	char text[2 * HASH_SIZE + 1] = "";

	hex_encode(text, view_of(&hash, sizeof(hash)));
	fprintf(script, "\"./%.*s\": \"%s\",\n", (int)path.size,
		(const char *)path.data, text);
}

/* The coasts and Leaflet are not stored: a pilot's phone shows no map, and a
 * map needs the server for its ports. */
static void list_page(FILE *script)
{
	for (const struct page_file *file = page_files; file->name != NULL;
		file++) {
		const char *index = strstr(file->name, "index.html");
		struct view path = view_text(file->name);

		if (index != NULL)
			path.size = (size_t)(index - file->name);
		if (strcmp(file->name, WORKER) != 0 &&
			strncmp(file->name, COASTS, strlen(COASTS)) != 0 &&
			strcmp(file->name, "openapi.yaml") != 0)
			list_file(script, path, file->bytes);
	}
}

/* List a file of share/perch, unless it is missing. */
static void list_shared(FILE *script, const char *path, const char *name)
{
	size_t size = 0;
	char *bytes = read_shared(name, &size);
	if (bytes == NULL)
		return;

	list_file(script, view_text(path), view_of(bytes, size));
	free(bytes);
}

static void serve_worker(struct http_request *request)
{
	char *text, version[2 * HASH_SIZE + 1] = "";
	size_t size;
	FILE *script = open_memstream(&text, &size);

	CHECK(script != NULL);
	fputs("const FILES = {\n", script);
	list_page(script);
	list_file(script, view_text("map.json"), basemap_settings());
	list_shared(script, "check", "check.html");
	if (has_desk(request))
		list_shared(script, "verifier.wasm", "verifier.wasm");
	fputs("};\n", script);
	CHECK(fflush(script) == 0);

	/* A stored file keeps its headers, so a new policy is a new version. */
	struct view source = find(WORKER)->bytes;
	const struct view parts[] = {view_of(text, size), source,
		view_text(page_policy()), view_text(CHECKER_POLICY)};
	struct hash hash = sha256_parts(parts, sizeof(parts) / sizeof(*parts));

	hex_encode(version, view_of(&hash, sizeof(hash)));
	fprintf(script, "const VERSION = \"%s\";\n", version);
	fwrite(source.data, 1, source.size, script);
	CHECK(fclose(script) == 0);

	gzip_respond(request, type_of(WORKER), view_of(text, size));
	http_add_header(request, "Content-Security-Policy", page_policy());
	free(text);
}

const struct web_route routes_page[] = {
	{{"GET", "/" WORKER}, serve_worker, .is_public = true},
	{{"GET", "/lab"}, serve_lab, .is_public = true},
	{{"GET", "/desk"}, serve_desk, .is_public = true},
	{{"GET", "/check"}, serve_checker, .is_public = true},
	{{"GET", "/verifier.wasm"}, serve_verifier, .is_public = true},
	{{"GET", "/"}, serve_page, .is_public = true},
	{{0}},
};
