/* wallet/print/qr_code.h -- the QR code of a clearance's text, or of a link.
 * The wallet and the browser's verifier show the same code. */
#ifndef PERCH_WALLET_PRINT_QR_CODE_H
#define PERCH_WALLET_PRINT_QR_CODE_H

#include <qrencode.h>

#include "base/view.h"

/* Return the code of a text; free it with QRcode_free. Base45 gets the denser
 * alphanumeric mode. NULL: the text is empty, or too long for a code. */
QRcode *qr_code_of(struct view text);

#endif
