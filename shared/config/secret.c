/* config/secret.c -- see secret.h. */
#include "config/secret.h"

#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/check.h"
#include "base/text_file.h"
#include "inet/endpoint.h"
#include "os/platform.h"
#include "wire/wire.h"

/* ---- permissions ---- */

/* Only the owner may have access. But systemd and Kubernetes give a service
 * files of root that a group may read, and forbid chmod. There, root has chosen
 * who reads the secret. PostgreSQL has the same rule. With access control
 * lists, as systemd sets them, the group's bits stand for all users in the
 * list. */
const char *secret_check_fd(int fd)
{
	struct stat info;
	struct statvfs disk;

	if (fstat(fd, &info) != 0)
		return strerror(errno);
	/* The mode of a terminal or a socket does not expose its data. */
	if (!S_ISREG(info.st_mode) && !S_ISFIFO(info.st_mode))
		return NULL;

	bool is_provided =
		info.st_uid == 0 &&
		(geteuid() != 0 || (fstatvfs(fd, &disk) == 0 &&
					   (disk.f_flag & ST_RDONLY)));
	if ((info.st_mode & (is_provided ? 037 : 077)) == 0)
		return NULL;
	return is_provided ? N_("other users may read the secret in this file; "
				"root has to give it the mode 0440 "
				"(Kubernetes: defaultMode)")
			   : N_("other users may read the secret in this file; "
				"run chmod 600 on it");
}

const char *secret_check_file(const char *path)
{
	int fd = os_open_for_status(path);
	if (fd < 0)
		return strerror(errno);

	const char *why = secret_check_fd(fd);
	close(fd);
	return why;
}

/* ---- reading ---- */

const char *secret_read(FILE *file, char *out, size_t size)
{
	char line[SECRET_BYTES_MAX + sizeof("BOM\r\n")];
	const char *why = NULL;
	size_t used = 0;
	int c = 0;

	CHECK(size <= SECRET_BYTES_MAX);
	/* fgets does not tell how much it has read if there is a NUL. */
	while (used < sizeof(line) - 1 && c != '\n' && (c = getc(file)) != EOF)
		line[used++] = (char)c;

	bool is_text = text_file_clean(line, &used);
	line[used] = '\0';
	used = strcspn(line, "\n");

	/* Random bytes may contain a line end by chance. */
	bool is_cut = memchr(line, '\r', used) != NULL ||
		      (c == '\n' && !text_is_utf8(view_of(line, used)) &&
			      !isatty(fileno(file)) && getc(file) != EOF);
	if (!is_text)
		why = TEXT_FILE_NOT_UTF8;
	else if (used >= size)
		why = N_("the passphrase or password is longer than 255 bytes "
			 "(for MQTT, 4095). If a key is already encrypted with "
			 "this file, its passphrase is the first 255 bytes");
	else if (is_cut)
		why = N_("the passphrase or password contains a line break; "
			 "keep only the bytes before the first CR or LF, or "
			 "choose one line of text");
	else
		snprintf(out, size, "%.*s", (int)used, line);
	sodium_memzero(line, sizeof(line));
	return why;
}

const char *secret_read_file(const char *path, char *out, size_t size)
{
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return strerror(errno);

	const char *why = secret_check_fd(fileno(file));
	if (why == NULL)
		why = secret_read(file, out, size);
	fclose(file);

	if (why != NULL)
		return why;
	if (out[0] == '\0')
		return N_("the first line is empty; write the passphrase or "
			  "password there");
	return NULL;
}

/* ---- sending ---- */

bool secret_may_send(const char *url)
{
	const char *host = strstr(url, "://");
	char text[ENDPOINT_SIZE];
	struct endpoint at;

	if (strncmp(url, "https://", 8) == 0 ||
		strncmp(url, "mqtts://", 8) == 0)
		return true;
	if (host == NULL)
		return false;

	/* Skip USER:PASSWORD@, and add a port if the URL has none. */
	host += 3;
	size_t size = strcspn(host, "@/?# ");
	if (host[size] == '@') {
		host += size + 1;
		size = strcspn(host, "/?# ");
	}
	if (size + sizeof(":1") > sizeof(text))
		return false;
	snprintf(text, sizeof(text), "%.*s:1", (int)size, host);
	if (endpoint_parse_bare(&at, view_of(text, size), ENDPOINT_CONNECT) !=
			NULL &&
		endpoint_parse_bare(&at, view_text(text), ENDPOINT_CONNECT) !=
			NULL)
		return false;

	/* Another name can resolve to another machine at any time. */
	return endpoint_has_name(&at) ? strcmp(at.name, "localhost") == 0
				      : ip_is_loopback(at.ip);
}
