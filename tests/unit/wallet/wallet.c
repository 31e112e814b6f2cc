/* tests/unit/wallet/wallet.c -- perch-wallet as scripts and people use it: exit
 * codes, JSON, both languages. Fake nodes grant, refuse, or do not answer. */
/* test: ci seconds=60 */
#include "unit/unit.h"
#include "wallet_fixture.h"

AROUND_EACH(setup, teardown);

/* ---- wrong usage: exit code 2, cause and remedy ---- */

#define SET_NODE                                                               \
	"set-node --name x --role voter --config %C --node-key "               \
	"d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"

TEST(usage)
{
	static const struct {
		const char *args, *error;
	} cases[] = {
		{"", "Usage"},
		{"dive", "dive: no such command"},
		{"reserve --config %C", "--port: missing"},
		{"reserve --port haneda --wings 2", "wings"},
		{"reserve --port haneda --pad a", "genesis file"},
		{"reserve --port haneda --pad a --genesis %G", "key new"},
		{"reserve --port haneda --genesis %G --key %K", "evaluator"},
		{"reserve --port h.a --pad a --config %C", "letters"},
		{"reserve --port haneda --pad a --from soon --config %C",
			"+10m"},
		{"reserve --port haneda --pad a --for ever --config %C", "90s"},
		{"reserve --port haneda --pad a --wait long --config %C",
			"received, ordered or final"},
		{"reserve --port haneda --pad a --lang fr --config %C",
			"en or ja"},
		{"reserve --port haneda --pad a --node mars --config %C",
			"no node of this name"},
		{"cancel --config %C", "ID: missing"},
		{"cancel 12 --config %C", "32 hex digits"},
		{"status 12 --config %C", "32 hex digits"},
		{"verify some.clearance", "genesis file"},
		{"verify /nonexistent/a.clearance --genesis %G",
			"No such file"},
		{"verify %K --genesis /nonexistent/g.zpl",
			"/nonexistent/g.zpl"},
		{"verify %K --genesis %G --movement up", "departure"},
		{"clearance 12 --config %C", "32 hex digits"},
		{"clearance 00112233445566778899aabbccddeeff --config %C",
			"--qr"},
		{"clearance 00112233445566778899aabbccddeeff --config %C "
		 "--qr code.gif",
			".png or .svg"},
		{"inquire --genesis %G", "evaluator"},
		{"inquire --genesis %G --evaluator there", "tcp://host:port"},
		{"key show", "path of the key file"},
		{"key burn", "key new"},
		{"key show --key /nonexistent/a.key", "/nonexistent/a.key"},
		{"watch --genesis /nonexistent/g.zpl", "/nonexistent/g.zpl"},
		{"set-node --name x --node-key 1 --role voter --config %C",
			"64 hex"},
		{SET_NODE " --request tcp://*:7021", "able to connect"},
		{SET_NODE " --peer tcp://0.0.0.0:7021", "able to connect"},
		{SET_NODE " --publish tcp://münchen.example:7021",
			"name in ASCII"},
		{"amend 00112233445566778899aabbccddeeff --config %C",
			"nothing to change"},
		{"set-engine --config %C", "ENGINE: missing"},
		{"set-engine paxos --config %C", "raft, bft or etcd"},
		{"set-engine pow --config %C", "cannot switch to or from pow"},
		{"set-engine bft --at soon --config %C", "not a number"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		int code = run(cases[i].args);

		if (code != 2)
			fail_msg("%s ends with %d: %s", cases[i].args, code,
				fixture.err);
		assert_has(fixture.err, cases[i].error);
		assert_string_equal(fixture.out, "");
	}

	assert_int_equal(fixture.net.chain.count, 0);
}

/* The message names the option that is wrong, and its value. */
TEST(wrong_values)
{
	assert_err("reserve --port haneda --pad a.b --config %C", 2,
		"--pad \"a.b\": a name is");
	assert_err("reserve --port haneda --pad a --for 5 --config %C", 2,
		"--for \"5\": expected a duration");
	assert_err(
		"reserve --port haneda --pad a --alternate b/c.d --config %C",
		2, "--alternate \"b/c.d\": a name is");
	assert_err("close-pad --port haneda --pad a --config %C "
		   "--from 2101-01-01T00:00",
		2, "before the year 2100");
	assert_err("close-pad --port haneda --pad a --config %C --reason "
		   "0123456789012345678901234567890123456789"
		   "0123456789012345678901234",
		2, "--reason: the text has 65 bytes, and the limit is 64");
	assert_err("set-port --name haneda --pads a,,b --config %C", 2,
		"--pads \"a,,b\": expected 1 to 16 pads");
	assert_err("emergency 00112233445566778899aabbccddeeff --config %C "
		   "--port h.a --pad a",
		2, "--port \"h.a\": a name is");
}

TEST(help)
{
	assert_out("--help", 0, "reserve");
	assert_out("--version", 0, "perch ");
	assert_out("reserve --help", 0, "--aircraft");
	assert_has(fixture.out, "name of the port (required)");
	assert_has(fixture.out, "perch-wallet reserve --port haneda");
}

static void write_file(const char *path, const char *bytes, size_t size)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	assert_int_equal(fwrite(bytes, 1, size, file), size);
	fclose(file);
}

/* A file without a clearance is refused, and the reason is named. */
TEST(verify)
{
	char big[PATH_SIZE], args[512];

	assert_out("verify %G --genesis %G --json", 1,
		"\"result\":\"refused\",\"code\":\"encoding\"");
	assert_out("verify %G --genesis %G --lang ja", 1, "無効");
	assert_int_equal(run("verify - --genesis %G"), 1);
	path_in(big, "utf16");
	write_file(big, "\xff\xfeJ", 4);
	snprintf(args, sizeof(args), "verify %s --genesis %%G", big);
	assert_err(args, 2, "iconv -f UTF-16");
	/* A clearance file may have the bytes of a line end in UTF-16. */
	write_file(big, "\x99\x01\r\0\n\0", 6);
	assert_out(args, 1, "the text of its QR code");
	/* The file keeps them when a program converts it to UTF-8. */
	write_file(big, "\xc2\x99\x01\r\0\n\0", 7);
	assert_out(args, 1, "the text of its QR code");
	unlink(big);
	path_in(big, "big");
	FILE *file = fopen(big, "w");
	assert_non_null(file);
	for (int i = 0; i < 100000; i++)
		fputc(0x99, file);
	fclose(file);
	snprintf(args, sizeof(args), "verify %s --genesis %%G", big);
	assert_out(args, 1, "the text of its QR code");
	unlink(big);
}

TEST(usage_in_japanese)
{
	setenv("LANG", "ja_JP.UTF-8", 1);
	assert_err("cancel 12 --config %C", 2, "16進数32桁");
	setenv("LC_ALL", "C", 1);
	assert_err("cancel 12 --config %C", 2, "32 hex digits");
	assert_err("cancel 12 --lang ja --config %C", 2, "16進数32桁");
}

/* ---- keys ---- */

TEST(keys)
{
	char args[512], made[OUTPUT_MAX], path[PATH_SIZE], secret[PATH_SIZE];
	struct stat stat_now;
	FILE *file;

	path_in(path, "new.key");
	snprintf(args, sizeof(args), "key new --out %s --json", path);
	assert_out(args, 0, "{\"key\":\"");
	snprintf(made, sizeof(made), "%s", fixture.out);
	assert_int_equal(stat(path, &stat_now), 0);
	assert_int_equal(stat_now.st_mode & 0777, 0600);
	/* An existing file is never overwritten. */
	assert_int_equal(run(args), 2);
	snprintf(args, sizeof(args), "key show --key %s --json", path);
	assert_int_equal(run(args), 0);
	assert_string_equal(fixture.out, made);
	snprintf(args, sizeof(args), "key show %s", path);
	assert_out(args, 0, path);
	/* A key file that other users can read is refused. */
	assert_int_equal(chmod(path, 0644), 0);
	assert_err(args, 2, "chmod 600");
	/* Make a key that is encrypted with a passphrase. */
	unlink(path);
	path_in(secret, "secret");
	file = fopen(secret, "w");
	fprintf(file, "open sesame\n");
	fclose(file);
	snprintf(args, sizeof(args), "key new %s --passphrase-file %s", path,
		secret);
	assert_int_equal(chmod(secret, 0644), 0);
	assert_err(args, 2, "chmod 600");
	assert_int_equal(chmod(secret, 0600), 0);
	assert_int_equal(run(args), 0);
	snprintf(args, sizeof(args), "key show %s", path);
	assert_err(args, 2, "passphrase");
	snprintf(args, sizeof(args), "key show %s --passphrase-file %s", path,
		secret);
	assert_int_equal(run(args), 0);
}

/* C would take the first letter of such a passphrase alone. */
TEST(a_passphrase_in_utf16_is_refused)
{
	static const struct {
		const char *text;
		size_t size;
	} files[] = {
		{"p\0a\0 \0s\0\r\0\n", 12},    /* UTF-16LE */
		{"\0p\0a\0 \0s\0\r\0\n", 12},  /* UTF-16BE */
		{"\xff\xfep\0a\0\r\0\n", 10},  /* with its mark */
		{"\xd1\x30\xb9\x30\r\0\n", 8}, /* パス in UTF-16LE */
	};
	char args[512], path[PATH_SIZE], secret[PATH_SIZE];

	path_in(path, "new.key");
	path_in(secret, "secret");
	snprintf(args, sizeof(args), "key new %s --passphrase-file %s", path,
		secret);
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		FILE *file = fopen(secret, "w");
		assert_non_null(file);
		fwrite(files[i].text, files[i].size, 1, file);
		fclose(file);
		assert_int_equal(chmod(secret, 0600), 0);
		assert_err(args, 2, "iconv -f UTF-16");
		assert_int_equal(access(path, F_OK), -1);
	}
}

/* ---- granted, refused or unknown ---- */

TEST(granted)
{
	assert_out(RESERVE " --config %C", 0, "reserved\n");
	assert_has(fixture.out, "final");
	assert_out(RESERVE " --json --config %C", 0, "{\"id\":\"");
	assert_has(fixture.out, "\"status\":\"final\",\"result\":\"granted\","
				"\"code\":\"granted\",\"text\":\"granted\","
				"\"height\":2,\"receipts\":[{");
	assert_has(fixture.out, "\"proved\":true");
	assert_out(RESERVE " --lang ja --config %C", 0, "予約しました");
	/* Options are also accepted before the command. */
	assert_int_equal(run("--config %C --json --stay " RESERVE), 0);
	assert_int_equal(fixture.net.chain.count, 4);
}

/* Check that the transaction in this block is valid for `expected` ms from now,
 * or a few seconds less. */
static void assert_valid_ms(uint64_t height, time_ms expected)
{
	static struct block block;
	struct tx_view tx;
	const struct fake_chain *chain = &fixture.net.chain;

	assert_int_equal(
		block_decode(&block, view_of(chain->blocks[height].bytes,
					     chain->blocks[height].size)),
		ERR_OK);
	assert_int_equal(tx_open(&tx, block.txs[0]), ERR_OK);
	time_ms valid = (time_ms)tx.body.valid_until - clock_wall();
	assert_true(valid <= expected && valid > expected - 30000);
}

TEST(valid_as_long_as_waited)
{
	assert_int_equal(run(RESERVE " --config %C"), 0);
	assert_valid_ms(1, 60000);
	assert_int_equal(run(RESERVE " --timeout 2m --config %C"), 0);
	assert_valid_ms(2, 120000);
	assert_int_equal(run(RESERVE " --timeout 1h --config %C"), 0);
	assert_valid_ms(3, 240000);
}

/* The node of --node is tried first, unless connecting to it takes long. */
TEST(the_named_node)
{
	const unsigned *seen = fixture.net.nodes[2].request_counts;

	for (int i = 0; i < 5 && seen[MESSAGE_SUBMIT] == 0; i++)
		assert_int_equal(run(RESERVE " --node node_2 --config %C"), 0);
	assert_int_equal(seen[MESSAGE_SUBMIT], 1);
}

TEST(refused)
{
	take_slot(&fixture.net.chain);
	assert_out(RESERVE " --config %C", 1,
		"refused: slot_taken: another reservation");
	assert_has(fixture.out, "conflicts with: a  2026-01-31 17:30:00 JST "
				"(08:30:00Z)");
	assert_has(fixture.out, "abcd0000000000000000000000000000");
	assert_has(fixture.out, "free: a  2026-01-31 17:35:00 JST");
	assert_lacks(fixture.out, "reserved");
	setenv("LANG", "ja_JP.UTF-8", 1);
	assert_out(RESERVE " --config %C", 1,
		"その時間帯は他の予約が入っています");
	assert_has(fixture.out, "先約:");
	assert_has(fixture.out, "空き:");
	assert_out(RESERVE " --lang en --json --config %C", 1,
		"\"result\":\"refused\",\"code\":"
		"\"slot_taken\"");
	assert_has(fixture.out, "\"free\":[{\"pad\":\"a\",\"start\":"
				"1769848500000,\"end\":1769848800000}]");
}

/* The clocks of this zone are put forward at 02:00 on 28 March 2027, and put
 * back at 03:00 on 31 October. */
TEST(local_times)
{
	static const struct {
		const char *from, *refused;
	} bad[] = {
		{"2027-02-30T08:30", "use 2027-02-28 or 2027-03-01\n"},
		{"2027-02-30T08:30:00Z", "use 2027-02-28 or 2027-03-01\n"},
		{"2028-02-30T08:30", "use 2028-02-29 or 2028-03-01\n"},
		{"2027-04-31T08:30", "use 2027-04-30 or 2027-05-01\n"},
		{"2027-03-28T02:00", "2027-03-28T01:59 or 2027-03-28T03:00\n"},
		{"2027-03-28T02:59:59", "T01:59 or 2027-03-28T03:00\n"},
		{"2027-10-31T02:00", "T00:00:00Z or 2027-10-31T01:00:00Z\n"},
		{"2027-10-31T02:59", "T00:59:00Z or 2027-10-31T01:59:00Z\n"},
		{"2027-03-28T08:30:60", "expected a time like"},
		{"1969-12-31T08:30", "expected a time like"},
	};
	static const char *const good[][2] = {
		{"2027-02-28T08:30", "2027-02-28 08:30:00 CET (07:30:00Z)"},
		{"2027-03-28T01:59", "2027-03-28 01:59:00 CET (00:59:00Z)"},
		{"2027-03-28T03:00", "2027-03-28 03:00:00 CEST (01:00:00Z)"},
		{"2027-10-31T01:59:59", "2027-10-31 01:59:59 CEST (23:59:59Z)"},
		{"2027-10-31T03:00", "2027-10-31 03:00:00 CET (02:00:00Z)"},
	};
	char args[128];

	setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		snprintf(args, sizeof(args),
			"reserve --port haneda --pad a --from %s --config %%C",
			bad[i].from);
		assert_err(args, 2, bad[i].refused);
	}
	assert_int_equal(fixture.net.chain.count, 0);
	assert_err("verify %G --genesis %G --at 2027-02-30T08:30 --lang ja", 2,
		"2027-02-28 か 2027-03-01");
	take_slot(&fixture.net.chain);
	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		snprintf(args, sizeof(args),
			"reserve --port haneda --pad a --from %s --config %%C",
			good[i][0]);
		assert_out(args, 1, good[i][1]);
	}
}

TEST(a_printed_time_is_read_back)
{
	static const char *const printed[][2] = {
		{"UTC", "2027-10-31 00:30:00Z"},
		{"CET-1CEST,M3.5.0,M10.5.0/3",
			"2027-10-31 02:30:00 CEST (00:30:00Z)"},
		{"CET-1CEST,M3.5.0,M10.5.0/3",
			"2027-10-31 02:30:00 CET (01:30:00Z)"},
		{"<+13>-13", "2027-10-31 02:30:00 +13 (13:30:00Z)"},
	};

	take_slot(&fixture.net.chain);
	for (size_t i = 0; i < sizeof(printed) / sizeof(printed[0]); i++) {
		setenv("TZ", printed[i][0], 1);
		char args[128] =
			"reserve --port haneda --pad a --config %C --from ";
		char *end = strchr(args, '\0');

		for (const char *at = printed[i][1]; *at != '\0'; at++)
			*end++ = *at == ' ' ? '~' : *at;
		assert_out(args, 1, printed[i][1]);
	}
}

TEST(a_node_refuses)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].refusal = "role";
	assert_out(RESERVE " --json --config %C", 1,
		"\"status\":\"unknown\",\"result\":"
		"\"refused\",\"code\":\"role\"");
}

/* A new evaluator refuses queries for the history until it has all blocks. */
TEST(the_evaluator_lacks_blocks)
{
	fixture.net.evaluator.refusal = "behind";
	assert_err("history --config %C --timeout 1s", 3, "try again later");
}

TEST(unknown)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].mute = true;
	/* 3 s suffice to connect, so the error is that no answer came. */
	assert_err(RESERVE " --timeout 3s --config %C", 3,
		"outcome unknown: timeout");
	assert_has(fixture.err, "can still be included in a block until ");
	assert_has(fixture.err, "perch-wallet status ");
	assert_string_equal(fixture.out, "");
	assert_out(RESERVE " --timeout 3s --json --config %C", 3,
		"\"status\":\"unknown\",\"result\":"
		"\"unknown\",\"code\":\"timeout\"");
	assert_has(fixture.out,
		"\"height\":null,\"receipts\":[],\"valid_until\":");
	assert_err(RESERVE " --timeout 3s --lang ja --config %C", 3,
		"時間内に応答がありません");
}

#define INQUIRE_NOBODY                                                         \
	"inquire --genesis %G --key %K --timeout 3s --evaluator "              \
	"d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"     \
	"@tcp://127.0.0.1:1"

/* A failed connection names the server and its address, in both languages. */
TEST(unreachable)
{
	assert_err(INQUIRE_NOBODY, 3, "evaluator: no server accepts");
	assert_has(fixture.err, "(tcp://127.0.0.1:1)");
	assert_err(INQUIRE_NOBODY " --lang ja", 3, "evaluator: 接続できません");
	assert_has(fixture.err, "(tcp://127.0.0.1:1)");
}

/* The nodes have no block with the transaction. Whether one can still come
 * depends on the ledger's time. */
TEST(in_no_block)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].lacks_txs = true;
	assert_err(RESERVE " --config %C", 3,
		"the transaction is not in a block yet");
	assert_has(fixture.err, "can still be included in a block until ");
	fixture.net.chain.forced_time = perch_now() + 600000;
	assert_out(RESERVE " --config %C", 1, "refused: expired");
	assert_lacks(fixture.err, "until");
}

/* A node still has the transaction on disk. */
TEST(on_disk)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].keeps_txs = true;
	assert_int_equal(run(RESERVE " --wait received --config %C"), 0);
	assert_has(fixture.err,
		"a node has received the transaction; it is in no block yet");
	assert_has(fixture.err, "can still be included in a block until ");
	assert_out(RESERVE " --wait received --json --config %C", 0,
		"\"valid_until\":");
	assert_err(RESERVE " --timeout 3s --config %C", 3,
		"a node has the transaction on disk, but it is in no block "
		"yet");
	assert_has(fixture.err, "can still be included in a block until ");
	/* The ledger's time is after the end of its validity. */
	fixture.net.chain.forced_time = perch_now() + 600000;
	assert_out(RESERVE " --timeout 3s --config %C", 1, "refused: expired");
	assert_string_equal(fixture.err, "");
}

/* The answer names the time also if a block has it, but is not final. */
TEST(in_a_block_that_is_not_final)
{
	fixture.net.chain.not_final = 1;
	assert_err(RESERVE " --timeout 3s --config %C", 3, "may be reverted");
	assert_has(fixture.err, "can still be included in a block until ");
	assert_out(RESERVE " --wait ordered --config %C", 0, "not final yet");
	assert_null(strstr(fixture.out, "reserved"));
}

/* Waiting does not help, so the cure comes before the transaction's status. */
TEST(a_timeout_after_a_reset_names_the_cure)
{
	struct fake *nodes = fixture.net.nodes;

	fake_chain_reset(&fixture.net.chain, 1);
	fixture.net.chain.not_final = 1;
	nodes[0].last_change = 1;
	nodes[0].signs_alone = true;

	/* The other nodes would deny the reset, so they answer only later. */
	nodes[1].refusal = nodes[2].refusal = "busy";
	pid_t child = start(RESERVE " --timeout 5s --json --config %C");
	time_ms until = clock_monotonic() + 20000;
	while (nodes[0].request_counts[MESSAGE_CHANGE_QUERY] == 0) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&fixture.net);
	}
	nodes[1].refusal = nodes[2].refusal = NULL;

	assert_int_equal(finish(child), 3);
	assert_has(fixture.out, "ordered");
	assert_has(fixture.out, "GENESIS.members");
}

TEST(a_timeout_names_its_cause_in_japanese)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].refusal = "disk_full";
	assert_err(
		RESERVE " --timeout 3s --lang ja --config %C", 3, "ディスク");
}

/* The printed command has every option that tells whom to ask. A shell can read
 * it, although the name of the config file has a space. */
TEST(ask_again_with_the_same_options)
{
	char plain[PATH_SIZE], expected[2 * PATH_SIZE];

	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].mute = true;
	memcpy(plain, fixture.config, sizeof(plain));
	path_in(fixture.config, "my wallet.conf");
	assert_int_equal(rename(plain, fixture.config), 0);
	snprintf(expected, sizeof(expected), " --config '%s' --node node_2\n",
		fixture.config);
	assert_err(
		RESERVE " --timeout 3s --node=node_2 --config %C", 3, expected);
	assert_int_equal(rename(fixture.config, plain), 0);
}

TEST(nobody_there)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].refuses_all = true;
	assert_err(RESERVE " --timeout 60s --config %C", 3, "node_0");
	assert_has(fixture.err, "enrol");
	assert_has(fixture.err, "not sent: role: ");
	assert_lacks(fixture.err, "perch-wallet status");
}

/* The cause is named once, and by `watch`, too. */
TEST(another_network)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].hello = FAKE_HELLO_REFUSED;
	assert_err(RESERVE " --config %C", 3, "not sent: network: node_0: ");
	assert_lacks(fixture.err, "node_0: network: ");
	pid_t child = start("watch --genesis %G");
	do {
		fake_network_step(&fixture.net);
		read_output("err", fixture.err);
	} while (strchr(fixture.err, '\n') == NULL);
	assert_int_equal(kill(child, SIGINT), 0);
	assert_int_equal(finish(child), 0);
	assert_has(fixture.err, "network: node_0: ");
}

TEST(interrupted)
{
	pid_t child;

	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].mute = true;
	child = start(RESERVE " --timeout 60s --config %C");
	while (fixture.net.nodes[0].request_counts[MESSAGE_SUBMIT] == 0)
		fake_network_step(&fixture.net);
	assert_int_equal(kill(child, SIGINT), 0);
	assert_int_equal(finish(child), 3);
	assert_has(fixture.err, "interrupted");
	assert_has(fixture.err, "perch-wallet status ");
}

TEST(request_without_answer_warns_and_expires_soon)
{
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].mute = true;
	pid_t child = start(
		"request-clearance 00112233445566778899aabbccddeeff"
		" --movement departure --seen-at haneda/a --seen-version 1"
		" --timeout 3m --json --config %C");
	while (fixture.net.nodes[0].request_counts[MESSAGE_SUBMIT] == 0)
		fake_network_step(&fixture.net);
	assert_int_equal(kill(child, SIGINT), 0);
	assert_int_equal(finish(child), 3);

	assert_has(fixture.out, "\"may_start\":true");
	const char *field = strstr(fixture.out, "valid_until");
	assert_non_null(field);
	assert_true(strtoll(strchr(field, ':') + 1, NULL, 10) <=
		    perch_now() + 10000);
}

/* ---- other commands ---- */

/* A core file would contain the private key. */
TEST(a_crash_writes_no_core)
{
	struct rlimit limit;
	int status = 0;

	assert_int_equal(getrlimit(RLIMIT_CORE, &limit), 0);
	limit.rlim_cur = limit.rlim_max;
	assert_int_equal(setrlimit(RLIMIT_CORE, &limit), 0);
	for (int i = 0; i < FAKE_NODES; i++)
		fixture.net.nodes[i].mute = true;
	pid_t child = start(RESERVE " --timeout 60s --config %C");
	while (fixture.net.nodes[0].request_counts[MESSAGE_SUBMIT] == 0)
		fake_network_step(&fixture.net);
	assert_int_equal(kill(child, SIGABRT), 0);
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_true(WIFSIGNALED(status));
	assert_false(WCOREDUMP(status));
}

TEST(free_pad)
{
	const struct fake_chain *chain = &fixture.net.chain;
	struct perch_block block = {0};
	struct perch_op op;
	struct perch_outcome outcome;

	assert_int_equal(run("reserve --port haneda --config %C"), 0);
	block.bytes = chain->blocks[1].bytes;
	block.size = chain->blocks[1].size;
	assert_true(perch_block_op_at(&block, 0, 0, &op, &outcome));
	assert_string_equal(op.pad, "b");
}

TEST(by_id)
{
	char id[33], args[256];

	assert_int_equal(run(RESERVE " --json --config %C"), 0);
	snprintf(id, sizeof(id), "%.32s", fixture.out + strlen("{\"id\":\""));
	snprintf(args, sizeof(args), "status %s --json --config %%C", id);
	assert_out(args, 0, id);
	assert_has(fixture.out, "\"status\":\"final\",\"result\":\"granted\"");
	assert_out("status 11220000000000000000000000000000 "
		   "--config %C",
		0, "confirmed");
	assert_out("history 11220000000000000000000000000000 "
		   "--json --config %C",
		0, "\"to\":\"confirmed\"");
	/* The evaluator cannot prove the window that `amend` would keep. */
	assert_err("amend 11220000000000000000000000000000 "
		   "--pad b --config %C",
		3, "nothing was sent");
	assert_out("cancel 11220000000000000000000000000000 "
		   "--config %C",
		0, "cancelled");
	assert_int_equal(fixture.net.chain.count, 2);
	/* "not_found" gives exit code 1. "behind" gives 3: no answer yet. */
	fixture.net.evaluator.refusal = "not_found";
	assert_int_equal(run("status 99990000000000000000000000000000 "
			     "--config %C"),
		1);
	fixture.net.evaluator.refusal = "behind";
	assert_int_equal(run("status 99990000000000000000000000000000 "
			     "--timeout 1s --config %C"),
		3);
}

/* Two nodes have different final blocks at height 1. Later, their chains also
 * differ in length. */
TEST(a_split_history)
{
	static const char ask[] =
		"status 11220000000000000000000000000000 --config %C";
	struct fake_chain *other = malloc(sizeof(*other));

	fake_chain_add(&fixture.net.chain, (struct view){0});
	*other = fixture.net.chain;
	fixture.net.nodes[2].chain = other;
	assert_int_equal(run(ask), 0);
	other->tip.bytes[0] ^= 1;
	for (int i = 0; i < 2; i++) {
		assert_int_equal(run(ask), 1);
		assert_has(fixture.err, "different final blocks at height 1");
		fake_chain_add(&fixture.net.chain, (struct view){0});
	}
	free(other);
}

/* The node with the highest block reports its status, and then sends no block.
 * The check ends before the client would try another node. */
TEST(a_silent_node_ends_the_check_for_a_split)
{
	struct fake *nodes = fixture.net.nodes;
	struct fake_chain *shorter = malloc(sizeof(*shorter));

	fake_chain_add(&fixture.net.chain, (struct view){0});
	*shorter = fixture.net.chain;
	nodes[2].chain = shorter;
	fake_chain_add(&fixture.net.chain, (struct view){0});

	pid_t child =
		start("status 11220000000000000000000000000000 --config %C");
	while (nodes[0].request_counts[MESSAGE_BLOCKS_QUERY] == 0) {
		nodes[0].mute =
			nodes[0].request_counts[MESSAGE_STATUS_QUERY] > 0;
		fake_network_step(&fixture.net);
	}
	nodes[0].mute = false;

	assert_int_equal(finish(child), 0);
	for (size_t i = 1; i < FAKE_NODES; i++)
		assert_int_equal(
			nodes[i].request_counts[MESSAGE_BLOCKS_QUERY], 0);
	free(shorter);
}

TEST(reading_without_a_key)
{
	char args[512], hex[65];

	snprintf(args, sizeof(args),
		"inquiry --port haneda --from now --genesis %%G --evaluator "
		"%s@%s",
		perch_hex(hex, &fixture.net.evaluator.pair.key, 32),
		fixture.net.evaluator.request_at);
	assert_out(args, 0, "free: haneda b");
	assert_out("inquire haneda --json --config %C", 0,
		"\"reservation\":\"1122");
	assert_has(fixture.out, "\"reservation\":\"3322");
	assert_out("inquire --json --config %C", 0, "\"pads\":[\"a\",\"b\"]");
	write_genesis("enrolled");
	assert_err(args, 2, "enrolled keys only");
}

/* The evaluator executes a final block later than the nodes. The wallet waits
 * for it, so that a user sees a reservation that was just made. */
TEST(reading_what_is_final)
{
	for (int i = 0; i < 3; i++)
		fake_chain_add(&fixture.net.chain, (struct view){0});
	fixture.net.evaluator.lag = 2;
	assert_int_equal(run("inquire haneda --config %C"), 0);
	assert_int_equal(fixture.net.evaluator.lag, 0);
}

TEST(watch)
{
	char hex[65], expected[80];
	pid_t child;

	assert_int_equal(run("set-approvals --keys 2 --config %C"), 0);
	fake_chain_add(&fixture.net.chain, (struct view){0});
	child = start("watch --height 1 --json --genesis %G");
	do {
		fake_network_step(&fixture.net);
		read_output("out", fixture.out);
	} while (strstr(fixture.out, "{\"height\":2") == NULL);
	assert_int_equal(kill(child, SIGINT), 0);
	assert_int_equal(finish(child), 0);
	assert_has(fixture.out, "\"height\":1");
	assert_has(fixture.out, "\"op\":\"set_approvals\"");
	/* Each block ends with its hash, also an empty one. */
	for (size_t height = 1; height <= 2; height++) {
		perch_hex(hex, &fixture.net.chain.blocks[height].hash, 32);
		snprintf(expected, sizeof(expected), "\"hash\":\"%s\"", hex);
		assert_has(fixture.out, expected);
	}
}

/* Final blocks can come from another node, and overtake a published message. */
TEST(watch_reverts_no_final_transaction)
{
	static struct block block;
	struct fake_network *net = &fixture.net;
	const struct id other = {{0xab, 0xcd}};
	char hex[33], reverted[80];
	struct tx_view tx;

	assert_int_equal(run("set-approvals --keys 2 --config %C"), 0);
	struct view bytes =
		view_of(net->chain.blocks[1].bytes, net->chain.blocks[1].size);
	assert_int_equal(block_decode(&block, bytes), ERR_OK);
	assert_int_equal(tx_open(&tx, block.txs[0]), ERR_OK);

	pid_t child = start("watch --height 1 --wait ordered --config %C");
	do {
		fake_network_step(net);
		read_output("out", fixture.out);
	} while (strstr(fixture.out, "set_approvals") == NULL);

	/* Repeat both until the wallet has subscribed. */
	for (unsigned i = 0; strstr(fixture.out, "abcd0000") == NULL; i++) {
		for (size_t node = 0; i % 500 == 0 && node < FAKE_NODES;
			node++) {
			fake_publish_reverted(&net->nodes[node],
				&tx.body.wallet, &tx.body.id);
			fake_publish_reverted(
				&net->nodes[node], &tx.body.wallet, &other);
		}
		fake_network_step(net);
		read_output("out", fixture.out);
	}
	assert_int_equal(kill(child, SIGINT), 0);
	assert_int_equal(finish(child), 0);

	perch_hex(hex, &tx.body.id, sizeof(tx.body.id));
	snprintf(reverted, sizeof(reverted), "%s  received: reverted", hex);
	assert_null(strstr(fixture.out, reverted));
}
