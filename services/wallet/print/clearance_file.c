/* wallet/print/clearance_file.c -- write a clearance file, and print its
 * content as text or JSON.
 */
#include "clearance_file.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "disk/directory.h"

static const char *movement_name(unsigned movement)
{
	static const char *const names[] = {"any", "departure", "arrival"};

	return movement <= 2 ? names[movement] : "unknown";
}

static void print_json(const struct wallet *wallet, enum perch_verdict verdict,
	const struct perch_clearance *clearance, const char *path,
	const char *picture)
{
	struct json json = wallet_json();

	json_text(&json, "result",
		verdict == PERCH_VERDICT_VALID ? "valid" : "refused");
	json_text(&json, "code", perch_verdict_name(verdict));
	json_text(&json, "text",
		perch_verdict_text(verdict, wallet_language(wallet)));

	if (path != NULL)
		json_text(&json, "file", path);
	if (picture != NULL)
		json_text(&json, "picture", picture);

	if (clearance != NULL) {
		json_text(&json, "kind",
			clearance->is_clearance ? "clearance" : "reservation");
		json_hex(&json, "reservation",
			view_of(&clearance->reservation,
				sizeof(clearance->reservation)));
		json_text(&json, "port", clearance->port);
		json_text(&json, "pad", clearance->pad);
		json_text(&json, "aircraft", clearance->aircraft);
		json_text(
			&json, "movement", movement_name(clearance->movement));
		json_number(&json, "from", clearance->from);
		json_number(&json, "until", clearance->until);

		json_hex(&json, "operator",
			view_of(&clearance->operator_key,
				sizeof(clearance->operator_key)));
		json_hex(&json, "signed_by",
			view_of(&clearance->signed_by,
				sizeof(clearance->signed_by)));
		json_number(&json, "chain", (int64_t)clearance->chain);
		json_number(&json, "height", (int64_t)clearance->height);
		json_hex(&json, "block",
			view_of(&clearance->block, sizeof(clearance->block)));
		json_number(&json, "signers", (int64_t)clearance->signer_count);
	}

	wallet_json_print(&json);
}

static const char *kind_of(
	const struct wallet *wallet, const struct perch_clearance *clearance)
{
	if (!clearance->is_clearance)
		return wallet_localize(wallet, "reservation");
	if (clearance->movement == 1)
		return wallet_localize(wallet, "clearance to take off");
	if (clearance->movement == 2)
		return wallet_localize(wallet, "clearance to land");
	return wallet_localize(wallet, "clearance");
}

static void print_text(const struct wallet *wallet, enum perch_verdict verdict,
	const struct perch_clearance *clearance, const char *path,
	const char *picture)
{
	const char *written[] = {path, picture};
	char from[64], until[64], key[2 * sizeof(struct perch_key) + 1];
	const char *text = perch_verdict_text(verdict, wallet_language(wallet));

	if (verdict == PERCH_VERDICT_VALID)
		printf("%s\n", text);
	else
		printf("%s %s\n", wallet_localize(wallet, "not valid:"), text);
	if (clearance == NULL)
		return;
	printf("  %s  %s %s  %s\n", kind_of(wallet, clearance), clearance->port,
		clearance->pad,
		clearance->aircraft[0] == '\0'
			? wallet_localize(wallet, "(no aircraft named)")
			: clearance->aircraft);
	printf("  %s - %s\n", wallet_format_time(from, clearance->from),
		wallet_format_time(until, clearance->until));
	if (!clearance->is_clearance)
		printf(wallet_localize(wallet, "  signed by the operator, or "
					       "by its device: %s\n"),
			perch_hex(key, &clearance->signed_by,
				sizeof(clearance->signed_by)));
	printf(wallet_localize(wallet, "  block %llu, signed by %zu nodes\n"),
		(unsigned long long)clearance->height, clearance->signer_count);
	for (size_t i = 0; i < 2; i++) {
		if (written[i] != NULL)
			printf("  %s %s\n",
				wallet_localize(wallet, "written to"),
				written[i]);
	}
}

int clearance_print(const struct wallet *wallet, enum perch_verdict verdict,
	const struct perch_clearance *clearance, const char *path,
	const char *picture)
{
	if (wallet->json)
		print_json(wallet, verdict, clearance, path, picture);
	else
		print_text(wallet, verdict, clearance, path, picture);
	return verdict == PERCH_VERDICT_VALID ? EXIT_GRANTED : EXIT_REFUSED;
}

/* ---- writing the file ---- */

/* Store the name under which clearance_save writes a file: a temporary name
 * or, if `path` is anything but a regular file, like a pipe, the path itself.
 * Return false if the name is too long. */
static bool name_new(char out[PATH_MAX], const char *path, bool *is_regular)
{
	struct stat old;

	*is_regular = stat(path, &old) != 0 || S_ISREG(old.st_mode);
	if (*is_regular)
		return temporary_path(out, PATH_MAX, path, ".new");
	snprintf(out, PATH_MAX, "%s", path); /* stat accepted its length */
	return true;
}

void clearance_check_path(const struct wallet *wallet, const char *path)
{
	char new_path[PATH_MAX];
	bool is_regular;
	FILE *file = NULL;

	if (name_new(new_path, path, &is_regular)) {
		if (!is_regular && access(path, W_OK) == 0)
			return;
		if (is_regular)
			file = fopen(new_path, "wb");
	}
	if (file == NULL)
		wallet_refuse(wallet, path, strerror(errno));
	fclose(file);
	unlink(new_path);
}

/* Write a temporary file and rename it, so that an old file stays until the new
 * one is complete. */
bool clearance_save(const struct wallet *wallet, const char *path,
	const void *bytes, size_t size)
{
	char new_path[PATH_MAX];
	bool is_regular, good = false;
	FILE *file = NULL;

	if (name_new(new_path, path, &is_regular))
		file = fopen(new_path, "wb");
	if (file != NULL) {
		good = fwrite(bytes, 1, size, file) == size;
		good = fclose(file) == 0 && good && rename(new_path, path) == 0;
	}
	if (!good) {
		fprintf(stderr, "%s: ", wallet->program), perror(path);
		if (file != NULL && is_regular)
			unlink(new_path);
	}
	return good;
}

enum qr_format qr_format(const char *path)
{
	const char *end = strrchr(path, '.');

	if (end == NULL || end == path)
		return QR_NO_PICTURE;
	if (strcasecmp(end, ".svg") == 0)
		return QR_SVG;
	return strcasecmp(end, ".png") == 0 ? QR_PNG : QR_NO_PICTURE;
}
