/* sim/naive/naive.h -- the whole contract once more, in code that is as
 * plain and slow as can be: one list of reservations, and every rule searches
 * it from end to end.
 *
 * It follows run/docs/internals/contract.md and shares no idea with the code
 * that it checks: no order, no index, and a copy instead of an undo log. Ports,
 * pads and nodes are those of the genesis, in its order. naive_run compares
 * each receipt, and naive_equals a whole state.
 *
 * A new operation needs a function, its name in the list below, and a row in
 * naive.c.
 */
#ifndef PERCH_SIM_NAIVE_NAIVE_H
#define PERCH_SIM_NAIVE_NAIVE_H

#include "contract/contract.h"
#include "terms.h"

enum {
	NAIVE_MAX = 4096, /* maximum of reservations */
	NAIVE_PORTS = 8,
	NAIVE_PADS = 16, /* maximum of pads per port */
	NAIVE_PARTIES = 16,
	NAIVE_NODES = 64,
	NAIVE_AIRCRAFT = 16, /* maximum of registered aircraft */
};

struct naive_window {
	size_t port, pad;
	time_ms start, end;
};

struct naive_entry {
	struct id id, pair;
	bool paired, airborne, on_pad, disputed;
	bool presumed, delayed, stranded, unreported, spared;
	size_t port, pad;
	time_ms start, end, until, asked;
	struct key owner;
	uint64_t state, version, movement, height, order, nonce, tier;
	struct naive_place {
		bool named;
		size_t port, pad;
	} alternate;
	char aircraft[33];
	struct naive_terms terms;
	/* released, no_show or expired, once it ends so */
	enum reservation_state last;
};

struct naive {
	const struct genesis *genesis;
	const struct state_limits *limits;
	time_ms now;
	uint64_t height;
	struct record_party parties[NAIVE_PARTIES];
	struct record_pad pads[NAIVE_PORTS][NAIVE_PADS];
	struct record_location locations[NAIVE_PORTS];
	uint64_t weights[NAIVE_NODES]; /* one for each node of the genesis */
	bool weight_changed;           /* true: this block has set a weight */
	struct epoch epoch;            /* the test sets the first engine */
	struct engine_plan plan;
	uint64_t engines[NAIVE_NODES]; /* engines that each node has reported */
	/* The last pause, and the last one of more than 5 minutes. `earliest`:
	 * after a set_time, the next block's time is later than this. */
	time_ms pause_since, pause_end, jump_from, jump_end, earliest;
	uint64_t pause_height;
	size_t registration_count;
	struct naive_registration {
		char aircraft[33];
		struct key owner, hirer;       /* hirer zero: it is not lent */
		uint64_t aircraft_class, mass; /* mass 0: no description */
		bool by_authority;
	} registrations[NAIVE_AIRCRAFT];
	/* Each party has aircraft that left without a landing, and landings
	 * that were taken away. */
	struct naive_notes {
		size_t count;
		struct naive_note {
			char aircraft[33];
			time_ms time;
		} list[32];
	} left[NAIVE_PARTIES], lost[NAIVE_PARTIES];
	size_t tx_count; /* transactions in this block; set by the test */
	size_t freed_count;
	struct naive_pads {
		size_t port;
		bool has[NAIVE_PADS];
	} freed[NAIVE_PORTS];
	/* The wanted window of the last refusal with free slots.
	 * Its pad is NAIVE_PADS if the request was for any pad of the port. */
	struct naive_window wanted;
	struct naive_entry request; /* the reservation that wanted it */
	enum naive_occasion occasion;
	bool is_later_op; /* not the first one of its transaction */
	struct naive_verdict verdict;
	/* The present operation and its signer; both zero for time. */
	uint64_t kind;
	struct key actor;
	bool is_bidding; /* the operator goes around, with `bid` */
	struct naive_bid bid;
	uint64_t billed; /* sum of what this block has settled */
	struct naive_site sites[NAIVE_PORTS];
	char why[200]; /* the first difference from the ledger */
	size_t count, clause_count, ended_count;
	struct naive_entry list[NAIVE_MAX];
	struct naive_clause clauses[NAIVE_PORTS * 68]; /* each list in order */
	struct naive_ended ended[NAIVE_MAX];
};

/* Start with the genesis, at height 0. */
void naive_start(struct naive *naive, const struct genesis *genesis,
	const struct state_limits *limits);
/* Copy all but the unused parts of the lists. */
void naive_copy(struct naive *to, const struct naive *from);
/* True if the naive contract has this operation. */
bool naive_has(uint64_t kind);
/* Begin a block: reservations expire, and waiting ones get their windows if
 * these are free. */
void naive_begin(struct naive *naive, time_ms now);
/* Execute a transaction that is neither expired nor a replay, and compare the
 * receipt. Return false if its codes, or details of a reservation or a taken
 * window, differ; `why` then has the difference. */
bool naive_run(struct naive *naive, const struct tx_view *tx, uint16_t tx_index,
	const struct receipt *receipt);
/* True if the ledger's state has the same reservations, pads and parties.
 * Otherwise, `why` has the first difference. */
bool naive_equals(struct naive *naive, const struct state *state);

/* ---- operations ---- */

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
naive_op_fn naive_go_around, naive_declare_emergency, naive_close_pad,
	naive_open_pad, naive_set_party, naive_grant_tier, naive_set_location,
	naive_set_weight, naive_slash, naive_signal_engines, naive_set_engine,
	naive_set_time, naive_register_aircraft, naive_lend_aircraft;
naive_op_fn naive_set_port_rule, naive_set_price, naive_set_local_time,
	naive_report_weather, naive_report_unusable, naive_describe_aircraft,
	naive_set_notice, naive_set_hours, naive_set_holidays;

/* ---- comparison of a receipt, for naive_run ---- */

/* Compare a value with the ledger's. Return true if they differ, and write both
 * to `why`. */
bool naive_differs(
	struct naive *naive, const char *what, uint64_t own, uint64_t ledger);
/* Compare the code of each operation. */
bool naive_codes_equal(struct naive *naive, const enum refusal *codes,
	const struct receipt *receipt);
/* Compare what the receipt of the last operation says about a reservation, a
 * taken window or the signer's quota. */
bool naive_details_equal(struct naive *naive, const struct record_party *signer,
	const struct op_receipt *receipt);

/* ---- queries ---- */

struct record_party *naive_party(struct naive *naive, const struct key *key);
struct naive_entry *naive_find(struct naive *naive, const struct id *id);
/* Return the other reservation of a flight, or NULL. */
struct naive_entry *naive_pair(
	struct naive *naive, const struct naive_entry *entry);
/* Return the id of the reservation that this one may overlap, or NULL. */
const struct id *naive_may_overlap(
	struct naive *naive, const struct naive_entry *entry);
/* Return the place in the list of the aircraft's next plan, if that can be a
 * landing, or else the list's length. */
size_t naive_next_landing(
	const struct naive *naive, const struct naive_entry *departure);
/* Return the reservation with which a take-off will land, or NULL. */
struct naive_entry *naive_landing(
	struct naive *naive, const struct naive_entry *departure);
bool naive_pad(const struct naive *naive, struct view port, struct view pad,
	struct naive_window *out);
bool naive_is_unusable(
	const struct naive *naive, const struct naive_entry *entry);
/* True if a pad of the flight was unusable shortly before its deadline. */
bool naive_was_hindered(
	const struct naive *naive, const struct naive_entry *entry);
/* The same for another deadline than its own. */
bool naive_was_hindered_at(const struct naive *naive,
	const struct naive_entry *entry, time_ms end);
bool naive_is_open(
	const struct naive *naive, const struct naive_window *window);
enum refusal naive_window_check(
	const struct naive *naive, const struct naive_window *window);
/* True if the reservation collides with the window. A waitlisted reservation
 * never does. */
bool naive_collides(const struct naive *naive,
	const struct naive_window *window, const struct naive_entry *entry);
/* Return the first reservation (by start) that collides with the window, or
 * NULL. Ignore the reservation `without`. */
struct naive_entry *naive_conflict(struct naive *naive,
	const struct naive_window *window, const struct naive_entry *without);
/* True if the operator that shares the aircraft needs it in this window, or
 * between that and `half`, which may be NULL. */
bool naive_partner_is_busy(struct naive *naive, const char *aircraft,
	const struct key *owner, const struct naive_window *window,
	const struct naive_entry *half);
/* True if this is no take-off, starts within three hours, and its aircraft has
 * left without a landing, or may have. */
bool naive_needs_landing(struct naive *naive, const struct naive_entry *entry);
/* True if its operator has a landing place for the aircraft in the air. */
bool naive_is_expected(
	const struct naive *naive, const struct naive_entry *self);
/* True if its operator has the aircraft, or this arrival brings it down. */
bool naive_may_book(struct naive *naive, const struct naive_entry *entry);
/* True if one of the two operators has lent the aircraft to the other. */
bool naive_share(const struct naive *naive, const char *aircraft,
	const struct key *one, const struct key *other);
/* Return the registration of an aircraft, or NULL. */
/* True if an operator's or the authority's operation has an id in another form.
 */
bool naive_misspells_aircraft(uint64_t kind, struct view body);
struct naive_registration *naive_registration(
	struct naive *naive, const char *aircraft);
/* Return a copy of a reservation that has another window. */
struct naive_entry naive_moved(
	const struct naive_entry *entry, const struct naive_window *to);
/* True if the operator may use the aircraft: it registered it, or nobody did
 * and no other operator alone has live reservations for it. */
bool naive_has_aircraft(
	struct naive *naive, const char *aircraft, const struct key *owner);
/* True if the ledger's state has not the same registered aircraft. */
bool naive_aircraft_differ(struct naive *naive, const struct state *state);
/* True if the operator has another reservation for the entry's aircraft, except
 * `pair`, at the time of the window. */
bool naive_busy(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *window, const struct id *pair);
bool naive_group_full(
	const struct naive *naive, const struct naive_window *window);
bool naive_same_group(
	const struct naive *naive, size_t port, size_t a, size_t b);
/* True if the aircraft is on the pad. */
bool naive_is_on_pad(const struct naive_entry *entry);
/* True if the signer is the port's controller. */
bool naive_controls(const struct naive *naive,
	const struct naive_context *context, size_t port);
/* Return how many pad-hours a window has. An hour that has begun counts. */
uint64_t naive_hours(time_ms start, time_ms end);
/* Return the pad-hours of all reservations of a party. */
uint64_t naive_used(const struct naive *naive, const struct key *party);
/* True if the quota of the reservation's owner permits a window of this length
 * in place of its present one. */
bool naive_may_last(
	struct naive *naive, const struct naive_entry *entry, time_ms length);
/* True if people may end the landing place of an aircraft in the air: another
 * port says that it has landed there, or its window ended an hour ago. */
bool naive_is_doubtful(struct naive *naive, const struct naive_entry *entry);
/* Return the time at which a reservation ends or changes without a
 * transaction. */
time_ms naive_deadline(
	const struct naive *naive, const struct naive_entry *entry);

/* Return the state in which a reservation ends at its deadline. */
enum reservation_state naive_last_state(
	const struct naive *naive, const struct naive_entry *entry);

/* Notice a pause, before a block with this time begins. */
void naive_pause(struct naive *naive, time_ms now);
/* Return when the next block is due. */
time_ms naive_block_due(const struct naive *naive);
/* Return the epoch of the next block. */
struct epoch naive_next_epoch(const struct naive *naive);

/* ---- changes of reservations ---- */

void naive_end(struct naive *naive, struct naive_entry *entry);
/* End a reservation as `released`. */
void naive_release(struct naive *naive, struct naive_entry *entry);
/* End the landing place of an aircraft that is not coming. */
void naive_give_up(struct naive *naive, struct naive_entry *entry);
/* End a reservation, and the other one of its flight. */
void naive_end_flight(struct naive *naive, struct naive_entry *entry);
/* Mark the take-off that leads to a landing which is taken away. */
void naive_strand(struct naive *naive, const struct naive_entry *landing);
/* Let a new reservation be the landing that such a take-off needs. */
void naive_rebook(struct naive *naive, struct naive_entry *made);
/* Note that the aircraft of a take-off has left, unless it has a landing. */
void naive_note_left(struct naive *naive, const struct naive_entry *departure);
/* Remove that note. */
void naive_forget_left(struct naive *naive, const struct naive_entry *entry);
/* Remove that note, and the protection that only it has given. */
void naive_end_guesses(struct naive *naive, const struct naive_entry *self);
/* Let the aircraft's first plan be its landing, after a change of its plans. */
void naive_guess_again(struct naive *naive, struct naive_entry ended);
/* Mark a take-off that would have led to a landing which is lost already. */
void naive_strand_new(struct naive *naive, struct naive_entry *made);
/* True if only that note makes this the landing of an aircraft in the air. */
bool naive_is_guessed(struct naive *naive, const struct naive_entry *entry);
/* Give a new or just confirmed reservation to an unreported take-off that leads
 * to it. */
void naive_adopt(struct naive *naive, struct naive_entry *landing);
/* Make two reservations a pair. */
void naive_link(struct naive_entry *a, struct naive_entry *b);
/* Part a landing from its take-off. Return its new place in the list. */
struct naive_entry *naive_fly_on(
	struct naive *naive, struct naive_entry *landing);
/* End a clearance now. */
void naive_withdraw(const struct naive *naive, struct naive_entry *entry);
void naive_set(struct naive_entry *entry, enum reservation_state state);
void naive_move(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *to, enum reservation_state state);
/* End the window of a contingent reservation now. Return false if it is over.
 */
bool naive_stop_blocking(struct naive *naive, struct naive_entry *entry);
/* Move a reservation to its alternate pad. Return false if it has none, or if
 * that pad is not free. `taken` is NULL or a window that must stay free. */
bool naive_divert(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *taken);
/* True if a reservation can move to the window `to`. `taken` is NULL or a
 * window that must stay free. */
bool naive_can_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to, const struct naive_window *taken);
/* True if a new reservation of this priority tier may displace an old one. */
bool naive_can_displace(
	struct naive *naive, const struct naive_entry *entry, uint64_t tier);
/* True if a new reservation of this tier may displace all reservations that
 * collide with its window, and these are eight at most. */
bool naive_can_displace_all(
	struct naive *naive, const struct naive_window *window, uint64_t tier);
/* Move a reservation to its alternate pad. If that fails, end it, and the other
 * reservation of its flight. */
void naive_displace(struct naive *naive, struct naive_entry *entry,
	const struct naive_window *taken);
/* Record that a pad has become free, for reservations that wait for its
 * group. */
void naive_pad_freed(struct naive *naive, size_t port, size_t pad);
/* Do so for all pads of a port whose policy has changed. */
void naive_port_freed(struct naive *naive, size_t port);
/* True if 8 reservations wait for the pad group that `new` asks for. */
bool naive_list_is_full(
	const struct naive *naive, const struct naive_entry *new);
/* Return the one of them that would give its place to `new`, or NULL. */
struct naive_entry *naive_surplus(
	struct naive *naive, const struct naive_entry *new);
/* Serve the lists of the pads that have become free. */
void naive_serve(struct naive *naive);
/* Note the lists of the party that a granted operation may have helped. */
void naive_op_done(
	struct naive *naive, const struct op *op, const struct key *signer);
/* Serve the lists of the pads that a transaction asks for. */
void naive_serve_before(struct naive *naive, const struct tx *tx);

#endif
