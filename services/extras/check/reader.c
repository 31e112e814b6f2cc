/* check/reader.c -- find a QR code in a picture, with ZBar.
 *
 * This is a module of its own. A stranger chooses the picture, so a fault of
 * the reader must not reach the memory of the verifier.
 */
#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <zbar.h>

#include "base/check.h"

#define EXPORT(type, name) __attribute__((export_name(#name))) type name

static uint8_t *pixels;

/* A clearance's text is ASCII. These three keep the C library's tables of other
 * character sets out of the module. */
iconv_t iconv_open(const char *to, const char *from)
{
	return (iconv_t)-1;
}

size_t iconv(
	iconv_t state, char **in, size_t *in_size, char **out, size_t *out_size)
{
	return (size_t)-1;
}

int iconv_close(iconv_t state)
{
	return 0;
}

/* Return room for a picture: red, green, blue and alpha of each pixel. */
EXPORT(uint8_t *, picture_room)(unsigned width, unsigned height)
{
	free(pixels);
	pixels = calloc((size_t)width * height, 4);
	CHECK(pixels != NULL);
	return pixels;
}

/* Return the longest code, because a clearance is longer than an address on a
 * poster behind it. NULL: there is none. */
static const zbar_symbol_t *longest(const zbar_image_t *image)
{
	const zbar_symbol_t *best = zbar_image_first_symbol(image);

	for (const zbar_symbol_t *at = best; at != NULL;
		at = zbar_symbol_next(at)) {
		if (zbar_symbol_get_data_length(at) >
			zbar_symbol_get_data_length(best))
			best = at;
	}
	return best;
}

/* Replace the picture with the text of its code. Return the size of the text,
 * or 0 if there is no code. */
EXPORT(size_t, picture_read)(unsigned width, unsigned height)
{
	size_t count = (size_t)width * height, size = 0;
	zbar_image_scanner_t *scanner = zbar_image_scanner_create();
	zbar_image_t *image = zbar_image_create();

	for (size_t i = 0; i < count; i++) {
		const uint8_t *at = &pixels[4 * i];

		pixels[i] = (uint8_t)((at[0] + 2 * at[1] + at[2]) / 4);
	}

	CHECK(scanner != NULL && image != NULL);
	zbar_image_scanner_set_config(scanner, ZBAR_QRCODE, ZBAR_CFG_BINARY, 1);
	zbar_image_set_format(image, zbar_fourcc('Y', '8', '0', '0'));
	zbar_image_set_size(image, width, height);
	zbar_image_set_data(image, pixels, count, NULL);
	zbar_scan_image(scanner, image);

	const zbar_symbol_t *code = longest(image);
	if (code != NULL && zbar_symbol_get_data_length(code) <= count) {
		size = zbar_symbol_get_data_length(code);
		memcpy(pixels, zbar_symbol_get_data(code), size);
	}
	zbar_image_destroy(image);
	zbar_image_scanner_destroy(scanner);
	return size;
}
