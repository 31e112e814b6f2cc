/* tests/unit/wallet/qr.c -- the size of a clearance's QR code, for each size of
 * the clearance. */
/* test: short sanitized needs=qr */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "wallet/print/clearance_file.h"

static struct wallet wallet = {.program = "perch-wallet clearance"};
static char path[] = "/tmp/perch-qr-XXXXXX.svg";

static void set_up(void)
{
	int file = mkstemps(path, 4);

	assert_true(file >= 0);
	close(file);
}

static void tear_down(void)
{
	unlink(path);
	memset(strchr(path, '.') - 6, 'X', 6);
}

AROUND_EACH(set_up, tear_down);

/* Return the version of the code for this many bytes: 1 to 40. */
static int version_for(size_t size)
{
	static uint8_t clearance[PERCH_CLEARANCE_BYTES_MAX];
	char head[128], *end;

	memset(clearance, 0xff, sizeof(clearance));
	assert_int_equal(qr_output(&wallet, path, clearance, size), 0);
	FILE *file = fopen(path, "r");
	assert_non_null(file);
	assert_non_null(fgets(head, sizeof(head), file));
	fclose(file);
	const char *view = strstr(head, "viewBox=\"0 0 ");
	assert_non_null(view);
	long width = strtol(view + strlen("viewBox=\"0 0 "), &end, 10);
	assert_int_equal(*end, ' ');
	return ((int)width - 2 * 4 - 17) / 4;
}

/* Numbers of letters that fit, from the standard's table for level L: 1249 in
 * version 20, 1460 in 22, 1704 in 24, 4296 in 40. */
TEST(versions)
{
	assert_int_equal(version_for(832), 20);
	assert_int_equal(version_for(834), 21);
	assert_int_equal(version_for(973), 22);
	/* jsQR cannot read version 23. */
	assert_int_equal(version_for(975), 24);
	assert_int_equal(version_for(1136), 24);
	assert_int_equal(version_for(1137), 25);
	assert_int_equal(version_for(2864), 40);
}

TEST(too_large)
{
	uint8_t clearance[2865] = {0};

	unlink(path);
	assert_int_equal(
		qr_output(&wallet, path, clearance, sizeof(clearance)), 2);
	assert_int_equal(access(path, F_OK), -1);
}

TEST(names_of_pictures)
{
	assert_int_equal(qr_format("a.png"), QR_PNG);
	assert_int_equal(qr_format("/tmp/a.b.SVG"), QR_SVG);
	assert_int_equal(qr_format(".png"), QR_NO_PICTURE);
	assert_int_equal(qr_format("a.png.clearance"), QR_NO_PICTURE);
	assert_int_equal(qr_format("png"), QR_NO_PICTURE);
}
