/* config/genesis_check.h -- check that the settings of a genesis fit together.
 *
 * config/genesis.c checks each setting as it reads it. The checks here compare
 * settings of several entries, so they run after the whole file is read.
 */
#ifndef PERCH_CONFIG_GENESIS_CHECK_H
#define PERCH_CONFIG_GENESIS_CHECK_H

#include "contract/state.h"

enum { GENESIS_AT_BYTES = 120 }; /* for the path of a setting */

/* Check max-faulty, approvals and the limits against the numbers of voters,
 * keys, ports and operators. Return NULL, or the cause of a refusal: then `at`
 * has the path of the setting, such as "limits/ports". */
const char *genesis_check_counts(
	char at[GENESIS_AT_BYTES], const struct genesis *genesis);
/* Check the positions of the pads. The result is as of genesis_check_counts. */
const char *genesis_check_positions(
	char at[GENESIS_AT_BYTES], const struct genesis *genesis);

#endif
