/* fly/show.c -- print what the pilot reports, as sentences or JSON. */
#include "fly.h"

#include "plan/stop.h"
#include "service/output.h"
#include "wallet/ledger/diversion.h"

static const char *state_word(const struct wallet *wallet, unsigned state)
{
	static const char *const words[] = {NC_("state", "unknown"),
		NC_("state", "held"), NC_("state", "confirmed"),
		NC_("state", "cleared"), NC_("state", "occupied"),
		NC_("state", "overstay"), NC_("state", "contingent"),
		NC_("state", "waitlisted"), NC_("state", "released"),
		NC_("state", "cancelled"), NC_("state", "expired"),
		NC_("state", "no_show"), NC_("state", "preempted"),
		NC_("state", "revoked")};

	if (!wallet->japanese || state > PERCH_REVOKED)
		return wallet_state_name(state);
	return wallet_localize(wallet, words[state]);
}

static void print_step(const struct fly *fly, const struct pilot_action *action,
	const char *step)
{
	const struct perch_reservation *r = &action->reservation;
	const struct wallet *wallet = fly->wallet;
	struct json json;
	char when[160], hex[2 * sizeof(r->id) + 1];

	if (!wallet->json) {
		if (stop_is_vacated(r))
			step = wallet_localize(
				wallet, "landed, and has left the pad");
		if (step == NULL)
			step = wallet_no_show_text(wallet, r);
		printf("%s: %s %s  %s\n",
			action->end == LEG_LANDING
				? wallet_localize(wallet, "landing")
				: wallet_localize(wallet, "take-off"),
			step != NULL ? step : state_word(wallet, r->state),
			r->port,
			wallet_format_slot(when, r->pad, r->start, r->end));
		if (stop_is_vacated(r) && fly->autopilot == NULL)
			printf(wallet_localize(wallet,
				       "  Only a sensor has seen this landing. "
				       "If the aircraft is "
				       "still in the air: perch-wallet "
				       "request-clearance %s\n"),
				wallet_with_settings(wallet,
					perch_hex(hex, &r->id, sizeof(r->id))));
		fflush(stdout);
		return;
	}
	json = wallet_json();
	json_text(&json, "leg",
		action->end == LEG_LANDING ? "arrival" : "departure");
	json_text(&json, "step",
		step != NULL         ? "requested"
		: stop_is_vacated(r) ? "vacated"
				     : wallet_state_name(r->state));
	json_number(&json, "time", perch_now());
	wallet_json_reservation(&json, "reservation", r);
	wallet_json_print(&json);
}

int fly_print_end(const struct fly *fly, int code, const char *word,
	struct start_verdict start)
{
	const struct wallet *wallet = fly->wallet;
	const struct perch_id *id = &fly->end.id;
	char hex[2 * sizeof(*id) + 1];
	struct json json;

	if (!wallet->json) {
		printf("%s: %s\n", fly->settings.aircraft,
			code == EXIT_GRANTED
				? wallet_localize(wallet, "arrived")
			: code == EXIT_REFUSED
				? wallet_localize(
					  wallet, "the flight has ended")
				: wallet_localize(
					  wallet, "the outcome is not known"));
		if (start.text != NULL) {
			puts(start.text);
			printf("  %s %s\n", wallet_localize(wallet, "take-off"),
				perch_hex(hex, id, sizeof(*id)));
		}
		fflush(stdout);
		return code;
	}
	json = wallet_json();
	json_text(&json, "result",
		code == EXIT_GRANTED   ? "granted"
		: code == EXIT_REFUSED ? "refused"
				       : "unknown");
	json_text(&json, "code", word);
	json_text(&json, "aircraft", fly->settings.aircraft);
	wallet_json_start(&json, &start);
	wallet_json_print(&json);
	return code;
}

static void print_lockout(
	const struct wallet *wallet, const struct perch_reservation *landing)
{
	const char *text = wallet_localize(wallet,
		"This key can no longer sign: its device was removed or has "
		"expired, or the key was replaced. The reservations remain "
		"valid. For an aircraft in the air, another device of the "
		"company must run `request-clearance` or `emergency`.");
	char hex[2 * sizeof(landing->id) + 1] = "";

	if (landing->port[0] != '\0')
		perch_hex(hex, &landing->id, sizeof(landing->id));

	if (!wallet->json) {
		puts(text);
		if (hex[0] != '\0')
			printf("  %s %s\n", wallet_localize(wallet, "landing"),
				hex);
		fflush(stdout);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "event", "key");
	json_text(&json, "code", PILOT_LOCKED_OUT);
	json_text(&json, "text", text);
	json_text(&json, "landing", hex);
	wallet_json_print(&json);
}

static void print_stop(const struct fly *fly, const struct pilot_action *action)
{
	const struct wallet *wallet = fly->wallet;
	const struct perch_id *id = &action->reservation.id;
	const char *text = wallet_localize(wallet,
		action->end == LEG_LANDING
			? N_("This landing was aborted or moved, so `fly` does "
			     "not request the clearance again. When the "
			     "aircraft is ready to land on the pad shown "
			     "above, run:")
			: N_("The port has revoked the clearance, so `fly` "
			     "does not request it again. Call the port. When "
			     "the port has released the pad, run:"));
	char hex[2 * sizeof(*id) + 1];

	perch_hex(hex, id, sizeof(*id));
	if (!wallet->json) {
		printf("%s\n  perch-wallet request-clearance %s\n", text,
			wallet_with_settings(wallet, hex));
		fflush(stdout);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "not_cleared", hex);
	json_text(&json, "text", text);
	json_text(&json, "code",
		action->end == LEG_LANDING ? "go_around" : "revoked");
	wallet_json_print(&json);
}

static void print_places(
	const struct wallet *wallet, const struct pilot_places *places)
{
	const struct place_list *list = places->list;

	if (wallet->json) {
		struct json json = wallet_json();

		json_text(&json, "event", "places");
		json_object(&json, "list");
		places_put_json(&json, list);
		json_end(&json);
		wallet_json_print(&json);
		return;
	}

	output_line("%s", wallet_localize(wallet, "Places to land:"));
	diversion_print_list(wallet, list);
	if (places->choice == NULL) {
		output_line("%s",
			wallet_localize(wallet,
				"No better place is free. If the aircraft must "
				"land, call the port, or see `perch-wallet "
				"emergency --help`."));
	} else {
		output_line("%s",
			wallet_localize(wallet,
				"The aircraft keeps its pad, and waits. To "
				"divert it, run:"));
		diversion_print_command(wallet, list, places->choice);
	}
	fflush(stdout);
}

void fly_print_text(const struct fly *fly, const char *code, const char *text)
{
	if (!fly->wallet->json) {
		printf("%s: %s\n", fly->settings.aircraft, text);
		fflush(stdout);
		return;
	}

	struct json json = wallet_json();
	json_text(&json, "event", "pilot");
	json_text(&json, "code", code);
	json_text(&json, "text", text);
	json_number(&json, "time", perch_now());
	wallet_json_print(&json);
}

void fly_print_device_ends(const struct fly *fly)
{
	wallet_print_error(fly->wallet, EXIT_REFUSED, PILOT_DEVICE_ENDS,
		wallet_localize(fly->wallet,
			"no take-off: this device expires less than an hour "
			"after the landing's window; ask a manager to extend "
			"its validity with `perch-wallet add-device --until`"));
}

static void print_refusal(const struct fly *fly)
{
	const struct result *result = &fly->answered->result;

	if (result->text == NULL)
		return;
	if (fly->answered->action.kind == PILOT_BOOK)
		wallet_print_result(fly->wallet, result);
	else if (!fly->wallet->json)
		fprintf(stderr, "%s: %s: %s\n", fly->wallet->program,
			result->reason, result->text);
}

static void print_turnaround(const struct wallet *wallet,
	const struct perch_reservation *landing, int64_t until)
{
	char when[64];

	if (!wallet->json)
		fprintf(stderr,
			wallet_localize(wallet, "  turnaround: this also books "
						"%s %s until %s\n"),
			landing->port, landing->pad,
			wallet_format_time(when, until));
}

void fly_show(const struct fly *fly, const struct pilot_action *action)
{
	const struct perch_reservation *r = &action->reservation;
	const struct pilot_text *text = &action->text;
	const struct wallet *wallet = fly->wallet;
	char hex[2 * sizeof(r->id) + 1];

	switch ((unsigned)action->kind) {
	case PILOT_SHOW_TEXT:
		if (fly->autopilot != NULL)
			autopilot_show(
				fly->autopilot, text->severity, text->station);
		if (text->terminal[0] != '\0')
			fly_print_text(fly, text->code, text->terminal);
		break;
	case PILOT_SHOW_STATE:
		print_step(fly, action, NULL);
		break;
	case PILOT_SHOW_REQUEST:
		print_step(fly, action, wallet_localize(wallet, "requested"));
		break;
	case PILOT_SHOW_STOP:
		print_stop(fly, action);
		break;
	case PILOT_SHOW_PLACES:
		print_places(wallet, &action->places);
		break;
	case PILOT_SHOW_LOCKOUT:
		print_lockout(wallet, r);
		break;
	case PILOT_SHOW_OBSTACLE:
		fprintf(stderr,
			wallet_localize(wallet, "  if that flight will not be "
						"flown: perch-wallet %s %s\n"),
			(r->flags & PERCH_AIRBORNE) != 0 ? "end-flight"
							 : "cancel",
			wallet_with_settings(
				wallet, perch_hex(hex, &r->id, sizeof(r->id))));
		break;
	case PILOT_SHOW_TURNAROUND:
		print_turnaround(wallet, r, action->until);
		break;
	default:
		print_refusal(fly);
	}
}
