/* wallet/verb_go_around.c -- `go-around`: give an arrival that cannot land now
 * another slot.
 */
#include "wallet.h"

static const struct setting own[] = {
	{"port", "NAME", "port to land at (default: the alternate)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{"from", "TIME",
		"start of the new window: +1m (default) or "
		"2026-01-31T08:30:00Z",
		"+1m"},
	{"for", "TIME", "length of the new window (default: 5m)", "5m"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	int64_t start = wallet_time(wallet, "from");
	if (perch_tx_go_around(tx, &id, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"), start,
		    start + wallet_duration(wallet, "for")) != PERCH_OK)
		wallet_refuse(wallet, "--port --pad",
			"name both, a port and a pad, or neither",
			"ポートとパッドは両方を指定するか、"
			"どちらも省いてください");
	return EXIT_GRANTED;
}

const struct verb verb_go_around = {
	.name = "go-around",
	.group = GROUP_FLY,
	.summary = "break off a landing, and get another slot",
	.doc = "Break off a landing. The aircraft gets the slot that --port "
	       "and --pad name, or else the reservation's alternate. If "
	       "neither is free, it keeps its slot, and the reservation "
	       "becomes contingent: people must decide.",
	.words = "ID",
	.examples = "  perch-wallet go-around 5f0c... --port haneda --pad B "
		    "--from +2m --for 5m \\\n"
		    "      --config alice.conf",
	.settings = own,
	.granted = "it has a place to land",
	.granted_ja = "着陸場所を変更しました",
	.write_tx = write_tx,
};
