/* service/hours_spelling.h -- turns common spellings of opening hours into the
 * notation of OpenStreetMap, for the wallet and the desk.
 *
 * It replaces only words and signs that have one meaning. All else stays, so
 * that the ledger's parser marks it.
 */
#ifndef PERCH_SERVICE_HOURS_SPELLING_H
#define PERCH_SERVICE_HOURS_SPELLING_H

#include "contract/policy/expression.h"

/* Room for a text that is too long, so that its end can be marked. */
enum { POLICY_TEXT_SIZE = 2 * EXPRESSION_BYTES_MAX };

/* Write hours like "daily 9:00-12:00 13:00-17:00" in OpenStreetMap's notation.
 * A longer result is cut. Return `out`. */
const char *hours_spell(char out[POLICY_TEXT_SIZE], const char *hours);

#endif
