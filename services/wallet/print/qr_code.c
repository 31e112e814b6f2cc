/* wallet/print/qr_code.c -- choose the mode, the level and the size of a QR
 * code. */
#include "qr_code.h"

#include "base/check.h"
#include "contract/clearance_file.h"

/* A version (size) that jsQR cannot read, because its table has a wrong number.
 * Many web pages use jsQR. */
enum { NOT_READ = 23 };

QRcode *qr_code_of(struct view text)
{
	QRinput *input = QRinput_new2(0, QR_ECLEVEL_L);
	QRcode *code = NULL;
	int size = (int)text.size;

	CHECK(input != NULL);
	if (text.size <= CLEARANCE_QR_BYTES_MAX / 2 * 3 &&
		(QRinput_append(input, QR_MODE_AN, size, text.data) == 0 ||
			QRinput_append(input, QR_MODE_8, size, text.data) == 0))
		code = QRcode_encodeInput(input);
	if (code != NULL && code->version == NOT_READ) {
		QRcode_free(code);
		CHECK(QRinput_setVersion(input, NOT_READ + 1) == 0);
		code = QRcode_encodeInput(input);
	}
	QRinput_free(input);
	return code;
}
