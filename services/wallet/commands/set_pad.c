/* wallet/commands/set_pad.c -- `set-pad`: state where a pad is.
 *
 * With an evaluator, the command compares the position with the port's location
 * and clock before it signs. Without one, the ledger's own checks remain.
 */
#include "wallet/location.h"

#include <stdio.h>

#include "base/check.h"
#include "sheet/pad_position.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad", NULL, true},
	{"at", "LAT,LON",
		"the pad's centre in WGS 84, with 5 or more decimals, like "
		"35.549612,139.779834; or with tenths of a second, like "
		"353258.6N1394647.4E"},
	{"elevation", "METRES",
		"height of the pad's surface above mean sea level, as a ground "
		"station shows it for an aircraft that stands there; do not "
		"give the height above the ground or above the ellipsoid"},
	{"remove", NULL, "remove the pad's position"},
	{0},
};

static struct perch_pad_position read_position(const struct wallet *wallet)
{
	const char *at = wallet_text(wallet, "at");
	struct perch_pad_position position;

	if (at == NULL)
		wallet_refuse(
			wallet, "--at", "give the pad's position, or --remove");
	const char *why = pad_position_read(&position, at);
	if (why != NULL)
		wallet_refuse_value(wallet, "at", why);

	why = pad_position_read_elevation(
		&position, wallet_text(wallet, "elevation"));
	if (why != NULL)
		wallet_refuse(wallet, "--elevation", why);
	return position;
}

/* Exit if the position does not fit the port. If the port has no location, add
 * the operation that makes the position its location. */
static void fit_port(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_pad_position *at)
{
	const char *port = wallet_text(wallet, "port");
	struct perch_location location;
	enum location_answer answer = location_ask(wallet, port, &location);
	unsigned offset;

	if (answer == LOCATION_FOUND) {
		const char *why = pad_position_check(at, &location);

		fprintf(stderr,
			wallet_localize(wallet,
				"This position is %.0f m from the "
				"location of %s, %.7f,%.7f.\n"),
			pad_position_distance(at, &location), port,
			location.latitude, location.longitude);
		if (why != NULL)
			wallet_refuse(wallet, "--at", why);
	}
	if (answer != LOCATION_UNKNOWN &&
		location_ask_offset(wallet, port, &offset) &&
		!location_fits_offset(at->longitude, offset))
		wallet_refuse(wallet, "--at",
			location_misfit_text(wallet, at->longitude, offset));

	if (answer == LOCATION_NONE) {
		fprintf(stderr,
			wallet_localize(wallet,
				"%s has no location, so this position becomes "
				"its location, too. Check it on a map.\n"),
			port);
		CHECK(perch_tx_set_location(tx, port, at->latitude,
			      at->longitude) == PERCH_OK);
	}
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_set_pad_position op = {
		.port = wallet_text(wallet, "port"),
		.pad = wallet_text(wallet, "pad"),
		.remove = options_flag(&wallet->options, "remove"),
	};

	wallet_check_values(wallet);
	if (op.remove) {
		if (wallet_text(wallet, "at") != NULL ||
			wallet_text(wallet, "elevation") != NULL)
			wallet_refuse(wallet, "--remove",
				"give either this option, or --at and "
				"--elevation");
		wallet->granted = wallet_localize(
			wallet, "the pad's position is removed");
	} else {
		struct perch_pad_position at = read_position(wallet);

		op.latitude = at.latitude;
		op.longitude = at.longitude;
		op.elevation = at.elevation;
		fprintf(stderr,
			wallet_localize(wallet,
				"The position of %s/%s in degrees is "
				"%.7f,%.7f, at %.1f m above sea level.\n"),
			op.port, op.pad, at.latitude, at.longitude,
			at.elevation);
		wallet_open(wallet, NEED_NODES | NEED_KEY);
		fit_port(wallet, tx, &at);
	}

	if (perch_tx_set_pad_position(tx, &op) != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");
	return wallet_check_signal(wallet);
}

const struct command command_set_pad = {
	.name = "set-pad",
	.group = GROUP_CONTROL,
	.summary = "set a pad's position and elevation",
	.doc = "Set the position of a pad. Pilots' wallets use these positions "
	       "to match missions to pads, and the port's controller uses them "
	       "to determine which pad an aircraft is on. A pad must be within "
	       "400 m of its port's location; if the port has no location, "
	       "this position becomes its location. A pad cannot be moved "
	       "while a clearance locks it. The port's key, a device with the "
	       "role manage, or the authority must sign this. Only the "
	       "authority can sign it if another port is within 500 m of the "
	       "pad, or within 900 m of the port's new location.",
	.examples = "  perch-wallet set-pad --port haneda --pad A --at "
		    "35.549612,139.779834 \\\n"
		    "      --elevation 5 --config haneda.conf",
	.settings = own,
	.granted = N_("the pad's position is on the ledger"),
	.write_tx = write_tx,
};
