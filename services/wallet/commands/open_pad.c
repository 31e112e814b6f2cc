/* wallet/commands/open_pad.c -- `open-pad`: end one closure, or call off a
 * planned one.
 */
#include "wallet/restrictions.h"
#include "wallet/values.h"

static const struct setting own[] = {
	SETTINGS_PADS,
	{"number", "N",
		"number of the closure (default: your closure there, if you "
		"have only one; finding it needs an evaluator)"},
	{"planned", NULL, "without --number: look only at planned closures"},
	{0},
};

/* Opening the port must never end the repair of one pad. */
static bool is_meant(const struct wallet *wallet,
	const struct restrictions *list, const struct restriction *one)
{
	bool has_one_pad = (one->pads & (one->pads - 1)) == 0;

	if (!one->is_own ||
		(options_flag(&wallet->options, "planned") && !one->is_planned))
		return false;
	return restrictions_pad(wallet) != NULL ||
	       (one->number != 0 &&
		       (!has_one_pad || list->port.pads_count == 1));
}

static int refuse(const struct wallet *wallet, const struct restrictions *list,
	size_t meant_count)
{
	bool has_own = false;

	for (size_t i = 0; i < list->count; i++)
		has_own |= list->items[i].is_own;

	if (meant_count > 1)
		return restrictions_refuse(wallet, list, "several",
			wallet_localize(wallet,
				"you have several closures here; choose one "
				"with --number"));
	if (list->count > 0 && !has_own)
		return restrictions_refuse(wallet, list, "other_closure",
			wallet_localize(wallet,
				"none of these closures is yours; ask the "
				"party that closed the pad to open it"));
	return restrictions_refuse(wallet, list, "unknown_closure",
		wallet_localize(wallet,
			"you have no such closure; end the closure of a "
			"single pad with --pad, or any closure with --number"));
}

static void write_opening(struct wallet *wallet, struct perch_tx *tx,
	const char *pad, uint64_t number)
{
	if (perch_tx_open_pad(tx, wallet_text(wallet, "port"), pad,
		    (unsigned)number) != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	static struct restrictions list;
	const char *pad = restrictions_pad(wallet);
	const struct restriction *meant = NULL;
	size_t count = 0;
	uint64_t number;

	if (restrictions_number(wallet, &number)) {
		write_opening(wallet, tx, pad, number);
		return EXIT_GRANTED;
	}

	int code = restrictions_read(wallet, &list, RESTRICTION_CLOSURE);
	if (code != EXIT_GRANTED)
		return code;
	for (size_t i = 0; i < list.count; i++) {
		if (is_meant(wallet, &list, &list.items[i])) {
			meant = &list.items[i];
			count++;
		}
	}
	if (count != 1)
		return refuse(wallet, &list, count);

	/* The closure that the user means may have ended a moment ago. */
	if (!restriction_has_begun(meant) &&
		!options_flag(&wallet->options, "planned"))
		return restrictions_refuse(wallet, &list, "unknown_closure",
			wallet_localize(wallet,
				"none of your closures here has begun; to "
				"cancel a planned closure, give --planned"));

	/* Closures from before protocol version 3 share their numbers. */
	bool is_shared = false;
	for (size_t i = 0; i < list.count; i++)
		is_shared |= &list.items[i] != meant &&
			     list.items[i].number == meant->number;
	if (pad != NULL || !is_shared) {
		write_opening(wallet, tx, pad, meant->number);
		return EXIT_GRANTED;
	}

	for (size_t i = 0; i < list.port.pads_count; i++) {
		if ((meant->pads >> i & 1) != 0)
			write_opening(wallet, tx, list.port.pads[i].name,
				meant->number);
	}
	return EXIT_GRANTED;
}

const struct command command_open_pad = {
	.name = "open-pad",
	.group = GROUP_CONTROL,
	.summary = "end a closure of a pad, or of a whole port",
	.doc = "End one closure, or cancel a planned closure. Other closures "
	       "stay in force, and the command lists them. With --all-pads, "
	       "the command ends a closure of the whole port, but no closure "
	       "of a single pad. If you have several closures there, the "
	       "command lists them, and you must choose one with --number. The "
	       "port or the authority must sign this. Neither can end a "
	       "closure that the other has made.",
	.examples = "  perch-wallet open-pad --port haneda --pad A --config "
		    "authority.conf\n"
		    "  perch-wallet open-pad --port naha --all-pads --number "
		    "7 --config naha.conf",
	.settings = own,
	.granted = N_("your closure is ended"),
	.write_tx = write_tx,
	.submit = restrictions_submit,
};
