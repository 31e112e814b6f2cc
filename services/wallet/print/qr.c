/* wallet/print/qr.c -- a clearance or a join request as a QR code: drawn in the
 * terminal, or a picture.
 *
 * The code has the clearance as base45 text: most readers return text, and
 * would change other bytes. It is black on white, whatever colours the terminal
 * has.
 */
#include "clearance_file.h"

#include <png.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/base45.h"
#include "base/check.h"
#include "contract/clearance_file.h"
#include "qr_code.h"

enum {
	QUIET = 4, /* white margin in modules, as the standard requires */
	/* Pixels of a module (a square of the code) in a PNG. More readers find
	 * a code with 3 than with 4 to 8. */
	MODULE = 3,
	LINES_AFTER = 6, /* lines of text below the code, with the prompt */
};

/* Return the code, or NULL if it cannot hold so many bytes. */
static QRcode *encode(const uint8_t *clearance, size_t size)
{
	char text[CLEARANCE_QR_BYTES_MAX / 2 * 3];

	if (size > CLEARANCE_QR_BYTES_MAX)
		return NULL;
	size_t length = base45_encode(text, view_of(clearance, size));
	return qr_code_of(view_of(text, length));
}

/* Return the width of a code with its margin, in modules. */
static int width_of(const QRcode *code)
{
	return code->width + 2 * QUIET;
}

/* True if the module is black. The margin begins at 0, 0. */
static bool is_black(const QRcode *code, int x, int y)
{
	x -= QUIET;
	y -= QUIET;
	if (x < 0 || y < 0 || x >= code->width || y >= code->width)
		return false;
	return (code->data[y * code->width + x] & 1) != 0;
}

static int print_refusal(const struct wallet *wallet, const char *text)
{
	fprintf(stderr, "%s: --qr: %s\n", wallet->program, text);
	return EXIT_USAGE;
}

/* ---- drawing in a terminal ---- */

/* Each character shows two modules, one above the other. */
static void draw(FILE *file, const QRcode *code)
{
	static const char *const blocks[] = {" ", "▄", "▀", "█"};

	for (int y = 0; y < width_of(code); y += 2) {
		fputs("\033[30;107m", file);
		for (int x = 0; x < width_of(code); x++)
			fputs(blocks[2 * is_black(code, x, y) +
				      is_black(code, x, y + 1)],
				file);
		fputs("\033[0m\n", file);
	}
	fflush(file);
}

/* Draw the code, unless the terminal is too small for it. A pipe or a file is
 * never too small. */
static int draw_if_it_fits(
	const struct wallet *wallet, FILE *file, const QRcode *code)
{
	int columns = width_of(code), rows = (columns + 1) / 2 + LINES_AFTER;
	/* After output_guard(), the standard streams have no fileno(). */
	int fd = file == stdout ? STDOUT_FILENO : STDERR_FILENO;
	struct winsize size;
	char text[512];

	if (ioctl(fd, TIOCGWINSZ, &size) != 0 || size.ws_col == 0 ||
		(size.ws_col >= columns && size.ws_row >= rows)) {
		draw(file, code);
		return EXIT_GRANTED;
	}
	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"the QR code needs %d columns and %d rows, and "
			"this terminal has %d and %d; choose a smaller "
			"font, or save an image: --qr FILE.png"),
		columns, rows, size.ws_col, size.ws_row);
	return print_refusal(wallet, text);
}

/* ---- writing a picture ---- */

/* Each row's black modules become rectangles of one path. */
static void make_svg(const QRcode *code, char **out, size_t *size)
{
	FILE *file = open_memstream(out, size);
	int width = width_of(code);

	CHECK(file != NULL);
	fprintf(file,
		"<svg xmlns=\"http://www.w3.org/2000/svg\" "
		"viewBox=\"0 0 %d %d\" shape-rendering=\"crispEdges\">\n"
		"<path fill=\"#fff\" d=\"M0,0h%dv%dH0z\"/>\n<path d=\"",
		width, width, width, width);
	for (int y = 0; y < width; y++) {
		for (int x = 0, end; x < width; x = end + 1) {
			end = x;
			while (is_black(code, end, y))
				end++;
			if (end > x)
				fprintf(file, "M%d,%dh%dv1H%dz", x, y, end - x,
					x);
		}
	}
	fprintf(file, "\"/>\n</svg>\n");
	CHECK(fclose(file) == 0);
}

static void make_png(const QRcode *code, char **out, size_t *size)
{
	int side = width_of(code) * MODULE;
	png_image image = {
		.version = PNG_IMAGE_VERSION,
		.width = (png_uint_32)side,
		.height = (png_uint_32)side,
		.format = PNG_FORMAT_GRAY,
	};
	uint8_t *pixels = malloc((size_t)side * (size_t)side);

	CHECK(pixels != NULL);
	for (int i = 0; i < side * side; i++)
		pixels[i] = is_black(code, i % side / MODULE, i / side / MODULE)
				    ? 0
				    : 255;
	*size = PNG_IMAGE_PNG_SIZE_MAX(image);
	*out = malloc(*size);
	CHECK(*out != NULL && png_image_write_to_memory(&image, *out, size, 0,
				      pixels, 0, NULL) != 0);
	free(pixels);
}

static int write_picture(
	const struct wallet *wallet, const QRcode *code, const char *path)
{
	char *bytes;
	size_t size;

	if (qr_format(path) == QR_SVG)
		make_svg(code, &bytes, &size);
	else
		make_png(code, &bytes, &size);
	bool good = clearance_save(wallet, path, bytes, size);
	free(bytes);
	return good ? EXIT_GRANTED : EXIT_USAGE;
}

int qr_output(const struct wallet *wallet, const char *path,
	const uint8_t *clearance, size_t size)
{
	QRcode *code = encode(clearance, size);
	char text[512];
	int exit_code;

	if (code == NULL) {
		snprintf(text, sizeof(text),
			wallet_localize(wallet,
				"the clearance has %zu bytes, and a QR code "
				"holds %d; save it as a file: --out FILE"),
			size, CLEARANCE_QR_BYTES_MAX);
		return print_refusal(wallet, text);
	}
	exit_code = path == NULL ? draw_if_it_fits(wallet,
					   wallet->json ? stderr : stdout, code)
				 : write_picture(wallet, code, path);
	QRcode_free(code);
	return exit_code;
}

int qr_output_text(
	const struct wallet *wallet, const char *path, const char *text)
{
	QRcode *code = qr_code_of(view_text(text));

	CHECK(code != NULL);
	int exit_code = path == NULL ? draw_if_it_fits(wallet, stderr, code)
				     : write_picture(wallet, code, path);
	QRcode_free(code);
	return exit_code;
}
