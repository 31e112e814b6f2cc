/* sim/naive/ops.h -- the operations of the naive contract (naive.h). */
#ifndef PERCH_SIM_NAIVE_OPS_H
#define PERCH_SIM_NAIVE_OPS_H

#include "naive.h"

struct naive_context {
	const struct tx *tx;
	uint16_t tx_index;
	size_t index;     /* index of the operation */
	struct view body; /* the encoded operation */
	struct record_party *signer;
};

/* Execute an operation whose signer has a permitted role. A refused operation
 * changes nothing. */
typedef enum refusal naive_op_fn(
	struct naive *naive, const struct naive_context *context);

naive_op_fn naive_reserve, naive_amend, naive_extend, naive_cancel,
	naive_reservation, naive_confirm;
naive_op_fn naive_request_clearance, naive_clear, naive_revoke, naive_departed,
	naive_landed, naive_vacated, naive_stayed, naive_join, naive_split,
	naive_terminate;
naive_op_fn naive_abort_take_off, naive_leave_early, naive_landed_elsewhere,
	naive_parked;
naive_op_fn naive_go_around, naive_declare_emergency, naive_close_pad,
	naive_open_pad, naive_set_party, naive_grant_tier, naive_set_location,
	naive_set_limits, naive_set_weight, naive_slash, naive_signal_engines,
	naive_set_engine, naive_set_time, naive_register_aircraft,
	naive_lend_aircraft, naive_signal_version, naive_upgrade;
naive_op_fn naive_set_port_rule, naive_set_price, naive_set_local_time,
	naive_report_weather, naive_report_unusable, naive_describe_aircraft,
	naive_set_notice, naive_set_hours, naive_set_holidays;

#endif
