/* wallet/print/qr_absent.c -- replaces qr.c in a build without PERCH_QR. */
#include "clearance_file.h"

int qr_output(const struct wallet *wallet, const char *path,
	const uint8_t *clearance, size_t size)
{
	(void)path, (void)clearance, (void)size;
	fprintf(stderr, "%s: --qr: %s\n", wallet->program,
		wallet_localize(wallet,
			"this program was built without QR codes; use --out "
			"FILE, or install libqrencode and libpng with their "
			"headers, and build with -DPERCH_QR=ON"));
	return EXIT_USAGE;
}

int qr_output_text(
	const struct wallet *wallet, const char *path, const char *text)
{
	(void)text;
	return path == NULL ? EXIT_GRANTED : qr_output(wallet, path, NULL, 0);
}
