/* web/api/page.c -- the files of the page, which are part of the program, and
 * those with WebAssembly, which are not: they need another compiler.
 *
 * Each script of this origin can sign with the desk's keys. So each file has a
 * Content-Security-Policy that admits only our own scripts, and no text can
 * become markup (trusted types). server.c lets no other answer run anything.
 */
#include "page.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/crypto.h"
#include "web/request.h"

/* No other site may show a signing button in a frame. */
#define EVERY_POLICY                                                           \
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "        \
	"require-trusted-types-for 'script'; "

/* For the page and the desk. A worker gets the policy of its script's answer.
 * stream.js makes the trusted type "worker". */
static const char page_policy[] = EVERY_POLICY
	"trusted-types worker; default-src 'none'; "
	"script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; "
	"style-src 'self'; img-src 'self' data:; connect-src 'self'";

/* A packed file has a policy of its own, with the hash of its script. Both
 * apply. The checker needs the origin, for the camera and its stored genesis.
 * The laboratory needs none and opens strangers' links, so it gets a sandbox.
 */
#define PACKED_POLICY EVERY_POLICY "trusted-types 'none'; connect-src 'none'"
#define LAB_POLICY PACKED_POLICY "; sandbox allow-scripts allow-forms"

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
		{".svg", "image/svg+xml"},
		{".wasm", "application/wasm"},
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
			"nothing is here; the page is at / and the "
			"description of the API at /openapi.yaml");
		return;
	}

	struct view bytes =
		view_of(file->begin, (size_t)(file->end - file->begin));
	struct hash hash = hash_bytes(bytes);
	http_respond_constant(request, type_of(file->name), bytes, &hash);
	http_add_header(request, "Content-Security-Policy", page_policy);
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

/* Open PREFIX/share/perch/NAME for the program PREFIX/bin/perch-web, and return
 * its descriptor, or -1. */
static int open_shared(const char *name, uint64_t *size)
{
	char program[PATH_MAX + 1] = "", path[2 * PATH_MAX];
	struct stat status;

	if (readlink("/proc/self/exe", program, PATH_MAX) <= 0)
		return -1;
	*strrchr(program, '/') = '\0';
	snprintf(path, sizeof(path), "%s/../share/perch/%s", program, name);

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

/* Serve a file of share/perch, or say which script builds it. */
static void serve_shared(struct http_request *request, const char *name,
	const char *script, const char *policy)
{
	uint64_t size = 0;
	int file = open_shared(name, &size);
	if (file < 0) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"perch-web cannot read ../share/perch/%s beside its "
			"program; %s builds this file, and no restart is "
			"needed",
			name, script);
		return;
	}

	http_respond_file(request, type_of(name), file, size);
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
	serve_shared(request, "check.html", "run/verifier.sh", PACKED_POLICY);
}

/* The desk trusts only the first chain: a server must not choose which one
 * counts. Without its verifier, it signs nothing. */
static void serve_verifier(struct http_request *request)
{
	const struct monitor *monitor = &web_of(request)->monitor;

	if (monitor->chain != monitor->genesis->chains[0].number) {
		web_refuse(request, HTTP_NOT_FOUND, "not_found",
			"the desk works only on the genesis's first chain; "
			"start perch-web without --chain");
		return;
	}
	serve_shared(request, "verifier.wasm", "run/verifier.sh", page_policy);
}

const struct web_route routes_page[] = {
	{{"GET", "/lab"}, serve_lab, .is_public = true},
	{{"GET", "/desk"}, serve_desk, .is_public = true},
	{{"GET", "/check"}, serve_checker, .is_public = true},
	{{"GET", "/verifier.wasm"}, serve_verifier, .is_public = true},
	{{"GET", "/"}, serve_page, .is_public = true},
	{{0}},
};
