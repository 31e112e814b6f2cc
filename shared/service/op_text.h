/* service/op_text.h -- any operation as one line for people.
 *
 * The line is made from the table of the schemas, so it leaves out nothing that
 * a key of the authority would sign.
 */
#ifndef PERCH_SERVICE_OP_TEXT_H
#define PERCH_SERVICE_OP_TEXT_H

#include "base/view.h"

enum { OP_TEXT_SIZE = 4096 };

/* Write a line like `upgrade version=13 height=900`, and return `out`. Bytes
 * are in hex, dates in UTC. Empty fields are left out, and hidden characters
 * become `?`. `body` may have any bytes. */
const char *op_text(char out[OP_TEXT_SIZE], unsigned kind, struct view body);

#endif
