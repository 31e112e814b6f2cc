/* wallet/commands/set_hours.c -- `set-hours`: give a port or a pad opening
 * hours, try them, or remove them.
 */
#include "wallet/policy.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"open", "HOURS", "the opening hours; see below"},
	{"pad", "NAME",
		"apply the hours to this pad only; the port's hours apply as "
		"well"},
	{"from", "DAY",
		"apply the hours from this day on, like 2027-01-01, or from a "
		"time (default: at once)"},
	{"until", "DAY",
		"apply the hours only before this day or time (default: no "
		"end)"},
	{"when", "CONDITION",
		"apply the hours only to requests for which this expression is "
		"true; `set-rule --help` lists the fields"},
	{"name", "NAME",
		"name of these hours (default: hours, with a suffix derived "
		"from --when if that is given)"},
	{"text", "TEXT",
		"message shown to an operator whose request is refused, up to "
		"110 bytes (default without --when: the hours)"},
	{"text-ja", "TEXT",
		"Japanese version of --text, up to 150 bytes (50 characters)"},
	{"dry-run", NULL,
		"send nothing; list the port's reservations that the hours "
		"would have refused"},
	{"remove", NULL,
		"remove the hours, including planned hours; with --from or "
		"--until, only for that period"},
	{0},
};

static const char *notes(void)
{
	return "HOURS has the syntax and meaning of OpenStreetMap's "
	       "opening_hours. Days that are not listed are closed. After `;`, "
	       "a day's times replace the earlier ones; after `,`, they are "
	       "added. `PH` means the holidays set with set-holidays. "
	       "`sunrise` and `sunset` need the port's location (set-port "
	       "--at). The wallet also accepts `daily`, `mon-fri` and "
	       "`9:00-12:00 13:00-17:00`, and shows how it has interpreted "
	       "them. run/docs/reference/hours.md has the details.\n\n";
}

const struct command command_set_hours = {
	.name = "set-hours",
	.group = GROUP_CONTROL,
	.summary = "set the opening hours of a port or a pad",
	.doc = "Set the opening hours of a port, or of one of its pads. A "
	       "reservation's window must lie entirely within the hours. "
	       "Existing reservations stay, and an emergency is never refused. "
	       "The port's controller or the authority must sign this; if both "
	       "set hours, both apply. New hours replace the signer's present "
	       "hours from --from on, and the old hours apply again from "
	       "--until on. First set the port's time zone with "
	       "set-local-time. `perch-wallet rules PORT` prints the coming "
	       "week.",
	.examples = "  perch-wallet set-hours --port haneda \\\n"
		    "      --open 'Mo-Fr 08:30-12:00,13:00-18:00; We "
		    "08:30-12:00; PH off' \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-hours --port haneda --pad B --open "
		    "sunrise-sunset \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-hours --port haneda --open off --from "
		    "2027-12-29 \\\n"
		    "      --until 2028-01-04 --config haneda.conf\n"
		    "  perch-wallet set-hours --port haneda --name heavy "
		    "--open 09:00-17:00 \\\n"
		    "      --when 'mass > 25000' --text 'Above 25 kg: 09:00 to "
		    "17:00' \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-hours --port haneda --pad B --remove "
		    "--config haneda.conf",
	.notes = notes,
	.settings = own,
	.run = hours_run,
};
