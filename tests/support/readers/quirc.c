/* tests/support/readers/quirc.c -- reads QR codes with quirc.
 *
 *     quirc PICTURE...
 *
 * A PICTURE is a grey one, as Pillow writes it (PGM). For each one that has a
 * code, print its name and, in the next line, its text.
 */
#include <quirc.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Read a picture into quirc's buffer. Return false if it is none. */
static bool load(struct quirc *quirc, const char *path)
{
	FILE *file = fopen(path, "rb");
	char kind[8], size[32], most[8], *end;
	bool good = false;

	if (file == NULL)
		return false;
	if (fgets(kind, sizeof(kind), file) &&
		fgets(size, sizeof(size), file) &&
		fgets(most, sizeof(most), file)) {
		long width = strtol(size, &end, 10);
		long height = strtol(end, NULL, 10);
		size_t pixels = (size_t)(width * height);

		good = strcmp(kind, "P5\n") == 0 && pixels > 0 &&
		       quirc_resize(quirc, (int)width, (int)height) == 0 &&
		       fread(quirc_begin(quirc, NULL, NULL), 1, pixels, file) ==
			       pixels;
		quirc_end(quirc);
	}
	fclose(file);
	return good;
}

int main(int argc, char **argv)
{
	static struct quirc_code code;
	static struct quirc_data data;
	struct quirc *quirc = quirc_new();

	for (int i = 1; i < argc; i++) {
		if (quirc == NULL || !load(quirc, argv[i])) {
			fprintf(stderr, "quirc: %s: no picture\n", argv[i]);
			return 2;
		}
		for (int j = 0; j < quirc_count(quirc); j++) {
			quirc_extract(quirc, j, &code);
			if (quirc_decode(&code, &data) == QUIRC_SUCCESS)
				printf("%s\n%s\n", argv[i], data.payload);
		}
	}
	quirc_destroy(quirc);
	return 0;
}
