/* wallet/commands/request_device.c -- `request-device`: print this key's
 * request to join a company. It needs no connection.
 */
#include "wallet/devices.h"
#include "wallet/print/clearance_file.h"
#include "wallet/values.h"

#include <string.h>

static const struct setting own[] = {
	{"company", "NAME", "unique name of the operator or controller", NULL,
		true},
	{"label", "TEXT",
		"name of this device, like \"Aiko's laptop\"; the whole "
		"network "
		"can read it"},
	{"qr", "FILE", "write the QR code to FILE.png or FILE.svg"},
	{0},
};

static struct perch_join_request make_request(const struct wallet *wallet)
{
	static struct perch_network network;
	const char *label = device_read_label(wallet);
	struct perch_join_request request;
	uint8_t seed[32];

	wallet_read_genesis(wallet, &network, NEED_KEY);
	wallet_seed(wallet, wallet_text(wallet, "key"), seed);
	enum perch_err err = perch_join_request_make(&request, &network, seed,
		wallet_text(wallet, "company"), label);
	explicit_bzero(seed, sizeof(seed));

	if (err != PERCH_OK)
		wallet_refuse_values(wallet, "--company");
	return request;
}

static void print_json(
	const struct perch_join_request *request, const char *text)
{
	struct json json = wallet_json();

	json_text(&json, "request", text);
	json_hex(&json, "key",
		view_of(&request->device, sizeof(request->device)));
	json_text(&json, "label", request->label);
	wallet_json_print(&json);
}

static int run_command(struct wallet *wallet)
{
	const char *picture = wallet_text(wallet, "qr");
	char text[PERCH_JOIN_TEXT_SIZE];

	if (picture != NULL && qr_format(picture) == QR_NO_PICTURE)
		wallet_refuse(wallet, "--qr",
			"the file name must end with .png or .svg");

	struct perch_join_request request = make_request(wallet);
	perch_join_request_text(text, &request);
	if (picture != NULL &&
		qr_output_text(wallet, picture, text) != EXIT_GRANTED)
		return EXIT_USAGE;
	if (wallet->json) {
		print_json(&request, text);
		return EXIT_GRANTED;
	}

	/* The text serves as well if the code cannot be drawn. */
	if (picture == NULL)
		(void)qr_output_text(wallet, NULL, text);
	fprintf(stderr, "%s\n",
		wallet_localize(wallet,
			"Give this request to a manager, who confirms "
			"it on the booking desk or with `perch-wallet "
			"add-device`. The request contains no secret. "
			"The whole network can read the label."));
	device_print_fingerprint(wallet, &request.device);
	puts(text);
	return EXIT_GRANTED;
}

const struct command command_request_device = {
	.name = "request-device",
	.group = GROUP_KEYS,
	.summary = "ask to join a company with this key",
	.doc = "Print a join request, which asks a company to add this key as "
	       "a device. The command needs only the key and the genesis, and "
	       "sends nothing. The request goes to standard output, and its QR "
	       "code to standard error. A manager of the company confirms the "
	       "request with `add-device`, or on the booking desk.",
	.examples = "  perch-wallet request-device --company alice --label "
		    "\"Dock 3\" \\\n"
		    "      --key dock3.key --genesis genesis.zpl",
	.settings = own,
	.run = run_command,
};
