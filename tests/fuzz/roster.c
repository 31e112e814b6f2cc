/* tests/fuzz/roster.c -- the fuzz target for the list of a new network.
 *
 * Random bytes are rarely a list. So the input is tried twice: as a text, and
 * as a choice of words that follow a valid list.
 */
#include "wallet/roster.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "config/zpl.h"
#include "crypto/crypto.h"
#include "fuzz/targets.h"

/* The seed of a key file, and no valid public key. */
#define SECRET                                                                 \
	"5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed5eed"

static struct roster roster;

/* Give a party a key, and check that its settings stay in its folder. */
static void check_party(struct roster_entry *entry)
{
	uint8_t seed[32] = {0};
	struct keypair pair;

	memcpy(seed, &entry->line, sizeof(entry->line));
	keypair_from_seed(&pair, seed);
	entry->key = pair.key;
	CHECK(strpbrk(entry->machine, "/.") == NULL);
	CHECK(strpbrk(entry->stem, "/.") == NULL);
}

/* Return false if the genesis is refused. All texts are valid ZPL. */
static bool check_text(const struct roster_entry *entry)
{
	char *text, why[ZPL_WHY];
	size_t size;
	struct hash id;
	struct zpl *root = NULL;
	FILE *file = open_memstream(&text, &size);

	CHECK(file != NULL);
	if (entry == NULL)
		roster_write_genesis(file, &roster, 1000);
	else
		roster_write_settings(file, &roster, entry);
	CHECK(fclose(file) == 0);

	/* Only a pad can be there twice. */
	struct view view = view_of(text, size);
	CHECK(zpl_parse(&root, &id, "", view, why) == ERR_OK ||
		strstr(why, "/pads/") != NULL);
	free(root);
	bool is_good = entry || roster_check_genesis(&roster, view, &id);
	free(text);
	return is_good;
}

static void try_list(struct view list)
{
	char *text = malloc(list.size + 1);
	size_t lines = 1;

	CHECK(text != NULL);
	for (size_t i = 0; i < list.size; i++) {
		text[i] = (char)list.data[i];
		lines += text[i] == '\n';
	}

	bool is_good = roster_read(&roster, text, list.size, list.size % 2);
	for (size_t i = 0; is_good && i < roster.count; i++)
		check_party(&roster.parties[i]);
	for (size_t i = 0; is_good && i < roster.count; i++)
		check_text(&roster.parties[i]);
	if (!is_good || !check_text(NULL)) {
		CHECK(roster.line <= lines && roster.why[0] != '\0');
		CHECK(strstr(roster.why, SECRET) == NULL);
	}
	free(text);
}

void fuzz_roster(struct view bytes)
{
	static const char *const pieces[] = {"\nnode a h", "\nnode b [::1]",
		"\nport p pads=A", "\nport q pads=A/n,B", "\npage w",
		"\noperator o", "\nobserver node", "\nauthority", "\n", " on=m",
		" on=", " key=", " at=1,", " lead=", " quota=", " driver=sim",
		":", "7002", "1", "5m", ",", "/", "..", "-", "A", " ", "\"",
		"#", "=", "]", "::", SECRET,
		"\npad p/A at=1.00000,2.00000 elevation=",
		"\npad q/B at=1.00000,2.00030 elevation=5"};
	const size_t count = sizeof(pieces) / sizeof(pieces[0]);
	char text[1024] = "network n\nauthority c\nevaluator e h\nnode m h:9";
	size_t size = strlen(text);

	for (size_t i = 0; i < bytes.size && i <= bytes.size % 8; i++) {
		const char *piece =
			pieces[bytes.data[bytes.size - 1 - i] % count];

		memcpy(text + size, piece, strlen(piece));
		size += strlen(piece);
	}

	crypto_start();
	try_list(bytes);
	try_list(view_of(text, size));
}
