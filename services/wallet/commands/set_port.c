/* wallet/commands/set_port.c -- `set-port`: change a port's location and time
 * settings, add pads, or change pad groups.
 */
#include "wallet/location.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"name", "NAME", "name of the port", NULL, true},
	{"pads", "LIST",
		"pads to add or to move to another group, like C,D/north. Pads "
		"of one group share an approach. Without a group, a pad keeps "
		"its present group; A/A gives pad A a group of its own"},
	{"at", "LAT,LON",
		"latitude and longitude in degrees, like 35.5494,139.7798, for "
		"maps and for the times of sunrise and sunset"},
	{"lead", "DURATION",
		"lead time, like 10m: the minimum time between a booking and "
		"its start"},
	{"before", "DURATION",
		"buffer, like 2m, during which a pad stays free before a "
		"reservation"},
	{"after", "DURATION",
		"buffer, like 2m, during which a pad stays free after a "
		"reservation"},
	{"duration", "DURATION",
		"default length of a reservation that gives no end"},
	{"hold", "DURATION",
		"time to confirm a new reservation before it expires; 0s: no "
		"need to confirm"},
	{"no-show", "DURATION",
		"how long after its start a slot is kept if no aircraft comes; "
		"0s: until its end"},
	{0},
};

/* True if only the location changes. The port's controller may set it, but
 * nothing else. */
static bool stays_same(const struct perch_port *port)
{
	return port->pads_count == 0 && port->lead < 0 && port->before < 0 &&
	       port->after < 0 && port->duration < 0 && port->hold < 0 &&
	       port->no_show < 0;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_port port;
	bool is_valid = wallet_port(wallet, &port);
	bool only_moves =
		is_valid && location_add(wallet, tx) && stays_same(&port);

	if (!is_valid ||
		(!only_moves && perch_tx_set_port(tx, &port) != PERCH_OK))
		wallet_refuse_values(wallet, "--pads --lead --before --after "
					     "--duration --hold --no-show");

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	location_check_at(wallet, port.name);
	return wallet_check_signal(wallet);
}

const struct command command_set_port = {
	.name = "set-port",
	.group = GROUP_AUTHORITY,
	.summary = "change a port's location, times, pads and groups",
	.doc = "Change a port. Settings that are not given stay as they are, "
	       "and so do all reservations: a change is refused if it would "
	       "make two reservations conflict. Use close-pad to take a pad "
	       "out of service. The authority must sign this. The port's "
	       "controller can sign it, too, if you give only --at, and if no "
	       "rule of the authority depends on sunrise or sunset there.",
	.examples = "  perch-wallet set-port --name naha --pads C/north "
		    "--after 2m \\\n"
		    "      --config authority.conf\n"
		    "  perch-wallet set-port --name naha --at "
		    "26.1958,127.6460 --config naha.conf",
	.settings = own,
	.granted = N_("the port is changed"),
	.write_tx = write_tx,
};
