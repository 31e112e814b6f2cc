/* tests/unit/config/secret.c -- the permissions of a file with a secret, and
 * the URLs to which a password may be sent. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/secret.h"

TEST(a_secret_is_read_only_from_a_private_file)
{
	static const mode_t exposed[] = {0644, 0640, 0604, 0620, 0602};
	int fd = memfd_create("secret", 0);
	char path[32], secret[16];

	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	assert_int_equal(fchmod(fd, 0600), 0);
	assert_non_null(strstr(
		secret_read_file(path, secret, sizeof(secret)), "is empty"));

	assert_int_equal(write(fd, "word\r\nmore\n", 11), 11);
	assert_null(secret_check_file(path));
	assert_null(secret_read_file(path, secret, sizeof(secret)));
	assert_string_equal(secret, "word");

	for (size_t i = 0; i < sizeof(exposed) / sizeof(exposed[0]); i++) {
		assert_int_equal(fchmod(fd, exposed[i]), 0);
		assert_non_null(strstr(secret_check_file(path), "chmod 600"));
		assert_non_null(
			strstr(secret_read_file(path, secret, sizeof(secret)),
				"chmod 600"));
	}
	close(fd);
}

TEST(a_secret_is_never_cut)
{
	static const struct {
		const char *text, *secret, *why;
	} cases[] = {
		{"1234567", "1234567", NULL},
		{"\xef\xbb\xbf"
		 "1234567\r\n",
			"1234567", NULL},
		{"12345678", NULL, "longer than"},
		{"12345\xe3\x83\x89\n", NULL, "longer than"},
		{"\x9c\xd1\n\x07\xf3", NULL, "a line break"},
		{"ab\rcd\n", NULL, "a line break"},
		{"caf\xe9\r\n", "caf\xe9", NULL},
		{"\xff\xfe\n\x4e", NULL, "not UTF-8"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *text = strdup(cases[i].text), secret[8];
		FILE *file = fmemopen(text, strlen(text), "r");
		const char *why = secret_read(file, secret, sizeof(secret));

		if (cases[i].why == NULL) {
			assert_null(why);
			assert_string_equal(secret, cases[i].secret);
		} else {
			assert_non_null(strstr(why, cases[i].why));
		}
		fclose(file);
		free(text);
	}
}

/* As with --passphrase-file <(pass show perch). */
TEST(a_secret_can_come_through_a_pipe)
{
	int ends[2];
	char path[32], secret[16];

	assert_int_equal(pipe(ends), 0);
	assert_int_equal(write(ends[1], "word\n", 5), 5);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", ends[0]);
	assert_null(secret_read_file(path, secret, sizeof(secret)));
	assert_string_equal(secret, "word");
	close(ends[0]);
	close(ends[1]);
}

TEST(a_password_needs_tls_or_this_machine)
{
	static const struct {
		const char *url;
		bool may_send;
	} cases[] = {
		{"mqtts://broker.example", true},
		{"https://user:word@192.0.2.1/", true},
		{"mqtt://127.0.0.1", true},
		{"mqtt://127.8.9.1:1883", true},
		{"mqtt://[::1]", true},
		{"mqtt://LOCALHOST:1883", true},
		{"http://[::1]:2379 http://192.0.2.1",
			true}, /* the first one */
		{"http://user:word@localhost/a@b", true},
		{"mqtt://192.0.2.1", false},
		{"mqtt://10.0.0.1:1883", false},
		{"mqtt://[2001:db8::1]:1883", false},
		{"mqtt://broker", false},
		{"mqtt://localhost.example", false},
		{"mqtt://127.0.0.1.example:1883", false},
		{"http://127.0.0.1:80@192.0.2.1/", false},
		{"http://192.0.2.1/@127.0.0.1", false},
		{"http://192.0.2.1#@127.0.0.1", false},
		{"http://192.0.2.1 https://192.0.2.2", false},
		{"http://", false},
		{"127.0.0.1", false},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		if (secret_may_send(cases[i].url) != cases[i].may_send)
			fail_msg("%s", cases[i].url);
	}
}
