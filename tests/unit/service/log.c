/* tests/unit/service/log.c -- log lines on standard error, signals that arrive
 * through a file descriptor, the limits that a service sets for its process,
 * and the message to systemd that a service is ready. */
/* test: short sanitized threads */
#include "unit/unit.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "service/log.h"
#include "service/process.h"

enum { TEXT_MAX = 65536 };

/* Run `act`, and copy its output on standard error to `text`. */
static void capture_stderr(void (*act)(void), char text[TEXT_MAX])
{
	FILE *file = tmpfile();
	int saved = dup(STDERR_FILENO);

	assert_true(dup2(fileno(file), STDERR_FILENO) >= 0);
	act();
	log_flush();
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	close(saved);
	rewind(file);
	size_t size = fread(text, 1, TEXT_MAX - 1, file);
	text[size] = '\0';
	fclose(file);
}

static size_t count_lines(const char *text)
{
	size_t count = 0;

	for (; *text != '\0'; text++)
		count += *text == '\n';
	return count;
}

static void log_one_line(void)
{
	log_start(LOG_LEVEL_INFO, false);
	log_debug("peer", "below the lowest level");
	log_warn("peer", "cannot reach %s\x1b[2J\nsecond line", "white_noise");
}

TEST(line)
{
	char text[TEXT_MAX];
	int year, month, day, hour, minute, second, ms, end = 0;

	capture_stderr(log_one_line, text);
	int got = sscanf(text, "%4d-%2d-%2dT%2d:%2d:%2d.%3dZ %n", &year, &month,
		&day, &hour, &minute, &second, &ms, &end);
	assert_int_equal(got, 7);
	assert_string_equal(text + end,
		"warn  peer: cannot reach white_noise [2J second line\n");
}

static void log_json_line(void)
{
	log_start(LOG_LEVEL_DEBUG, true);
	log_error("disk", "\"%s\"\n\xff", "quoted");
}

TEST(json_line)
{
	char text[TEXT_MAX];
	static const char rest[] = "Z\",\"level\":\"error\",\"name\":\"disk\","
				   "\"text\":\"\\\"quoted\\\"\\n\\ufffd\"}\n";

	capture_stderr(log_json_line, text);
	assert_memory_equal(text, "{\"time\":\"", 9);
	assert_true(strlen(text) > sizeof(rest));
	assert_string_equal(text + strlen(text) - strlen(rest), rest);
}

static void log_long_line(void)
{
	char word[4000];

	memset(word, 'w', sizeof(word));
	word[sizeof(word) - 1] = '\0';
	log_start(LOG_LEVEL_INFO, false);
	log_info("long", "%s", word);
}

TEST(long_line)
{
	char text[TEXT_MAX];

	capture_stderr(log_long_line, text);
	assert_int_equal(count_lines(text), 1);
	assert_true(strlen(text) < 1200);
}

static void log_repeatedly(void)
{
	log_start(LOG_LEVEL_INFO, false);
	for (int i = 0; i < 1000; i++)
		log_info("often", "the same again, %d", i);
	log_info("often", "something else");
}

TEST(repetition)
{
	char text[TEXT_MAX];

	capture_stderr(log_repeatedly, text);
	assert_int_equal(count_lines(text), 21);
	assert_non_null(strstr(text, "the same again, 19\n"));
	assert_null(strstr(text, "the same again, 20\n"));
	assert_non_null(strstr(text, "something else\n"));
}

/* Log with two format strings whose addresses share a slot in the table that
 * counts repeated lines. */
static void log_two_repeatedly(void)
{
	static const char formats[2][512] = {"first %d", "second %d"};

	log_start(LOG_LEVEL_INFO, false);
	for (int i = 0; i < 25; i++)
		log_info("disk", formats[0], i);
	log_info("peer", formats[1], 0);
}

/* The number of omitted lines is logged under the name of their module, even if
 * another module logs the next line. */
TEST(repetition_of_another_event)
{
	char text[TEXT_MAX];

	capture_stderr(log_two_repeatedly, text);
	assert_int_equal(count_lines(text), 22);
	assert_non_null(strstr(text, "disk: (5 more like that)\n"));
	assert_non_null(strstr(text, "peer: second 0\n"));
}

static void *log_in_thread(void *name)
{
	for (int i = 0; i < 10; i++)
		log_info(name, "0123456789012345678901234567890123456789");
	return NULL;
}

static void log_from_threads(void)
{
	pthread_t threads[2];

	log_start(LOG_LEVEL_INFO, false);
	for (size_t i = 0; i < 2; i++)
		assert_int_equal(pthread_create(&threads[i], NULL,
					 log_in_thread, "thread"),
			0);
	for (size_t i = 0; i < 2; i++)
		assert_int_equal(pthread_join(threads[i], NULL), 0);
}

/* Lines from two threads are not mixed. */
TEST(threads)
{
	char text[TEXT_MAX];
	static const char end[] =
		"info  thread: 0123456789012345678901234567890123456789";

	capture_stderr(log_from_threads, text);
	assert_int_equal(count_lines(text), 20);
	for (char *line = text; *line != '\0';) {
		char *next = strchr(line, '\n');
		*next = '\0';
		assert_string_equal(next - strlen(end), end);
		line = next + 1;
	}
}

enum { HUNG_LINES = 300 };

static void *read_all(void *file)
{
	static char text[HUNG_LINES * 1200];

	text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
	return text;
}

/* The reader of the log hangs, and its pipe fills up. The program goes on. When
 * the reader goes on, too, it gets whole lines, and how many are missing. */
TEST(a_reader_that_hangs)
{
	int pipe_fds[2], saved = dup(STDERR_FILENO);
	int number, expected = 0, lost = 0;
	char word[900];
	pthread_t reader;
	void *text;

	alarm(60); /* if log_print blocks, this test would never end */
	assert_int_equal(pipe(pipe_fds), 0);
	assert_true(dup2(pipe_fds[1], STDERR_FILENO) >= 0);
	close(pipe_fds[1]);
	memset(word, 'w', sizeof(word));
	word[sizeof(word) - 1] = '\0';
	for (int i = 0; i < HUNG_LINES; i++) {
		log_start(LOG_LEVEL_INFO, false); /* count repetitions anew */
		log_info("hung", "%d %s", i, word);
	}
	assert_int_equal(pthread_create(&reader, NULL, read_all,
				 fdopen(pipe_fds[0], "r")),
		0);
	log_flush();
	log_info("hung", "the reader is back");
	log_flush();
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	close(saved);
	assert_int_equal(pthread_join(reader, &text), 0);
	alarm(0);

	for (char *line = text; *line != '\0'; line = strchr(line, '\n') + 1) {
		const char *event = strchr(line, 'Z') + 1;

		if (sscanf(event, " info hung: %d %899s", &number, word) == 2) {
			assert_int_equal(number, expected++);
			assert_int_equal(strlen(word), sizeof(word) - 1);
		} else if (lost == 0) {
			assert_int_equal(sscanf(event,
						 " warn log: %d lines of "
						 "this log were lost",
						 &lost),
				1);
		} else {
			assert_string_equal(
				event, " info  hung: the reader is back\n");
			break;
		}
	}
	assert_true(lost > 0);
	assert_int_equal(expected + lost, HUNG_LINES);
}

/* Return the signal that a service gets for SIGHUP, if it logs to this file. */
static int take_hangup(const char *log, void (*inherited)(int))
{
	int saved = dup(STDERR_FILENO), file = open(log, O_RDWR | O_NOCTTY);
	sigset_t mask;

	assert_true(file >= 0);
	sigprocmask(SIG_BLOCK, NULL, &mask);
	signal(SIGHUP, inherited);
	dup2(file, STDERR_FILENO);
	int fd = signals_open_service();
	dup2(saved, STDERR_FILENO);

	assert_int_equal(raise(SIGHUP), 0);
	int taken = signals_take(fd);
	sigprocmask(SIG_SETMASK, &mask, NULL);
	close(fd);
	close(file);
	close(saved);
	return taken;
}

TEST(hangup)
{
	assert_int_equal(take_hangup("/dev/null", SIG_DFL), 0);
	assert_int_equal(take_hangup("/dev/ptmx", SIG_IGN), 0);
	assert_int_equal(take_hangup("/dev/ptmx", SIG_DFL), SIGHUP);
}

TEST(signals)
{
	int fd = signals_open();
	struct pollfd item = {.fd = fd, .events = POLLIN};
	int pipe_fds[2];

	assert_int_equal(signals_take(fd), 0);
	assert_int_equal(kill(getpid(), SIGTERM), 0);
	assert_int_equal(poll(&item, 1, 10000), 1);
	assert_int_equal(signals_take(fd), SIGTERM);
	assert_int_equal(kill(getpid(), SIGINT), 0);
	assert_int_equal(poll(&item, 1, 10000), 1);
	assert_int_equal(signals_take(fd), SIGINT);
	assert_int_equal(signals_take(fd), 0);

	assert_int_equal(pipe(pipe_fds), 0);
	close(pipe_fds[0]); /* SIGPIPE must not end this process */
	assert_int_equal(write(pipe_fds[1], "x", 1), -1);
	close(pipe_fds[1]);
	close(fd);
}

TEST(limits)
{
	struct rlimit before, after;

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
	limits_set();
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &after), 0);
	rlim_t most = before.rlim_max < 65536 ? before.rlim_max : 65536;
	assert_true(after.rlim_cur >= most);
	assert_int_equal(prctl(PR_GET_DUMPABLE), 0);
}

/* Log as under systemd when standard error goes to the journal. */
static void log_to_journal(void)
{
	struct stat status;
	char stream[48];

	assert_int_equal(fstat(STDERR_FILENO, &status), 0);
	snprintf(stream, sizeof(stream), "%llu:%llu",
		(unsigned long long)status.st_dev,
		(unsigned long long)status.st_ino);
	setenv("JOURNAL_STREAM", stream, 1);
	log_start(LOG_LEVEL_INFO, false);
	log_warn("peer", "cannot reach white_noise");
	log_start(LOG_LEVEL_INFO, true);
	log_error("disk", "full");
}

TEST(journal)
{
	char text[TEXT_MAX];

	capture_stderr(log_to_journal, text);
	/* A line like "(5 more like that)", about earlier tests, can come
	 * between these two lines. */
	assert_non_null(strstr(text, "<4>peer: cannot reach white_noise\n"));
	assert_non_null(strstr(text, "<3>{\"time\":\""));
	setenv("JOURNAL_STREAM", "0:0", 1); /* stderr is not the journal */
	capture_stderr(log_one_line, text);
	assert_non_null(strstr(text, "Z warn  peer"));
	unsetenv("JOURNAL_STREAM");
}

/* NOTIFY_SOCKET is either an abstract name or a path. */
TEST(ready)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	char path[64], message[16] = "";

	systemd_ready(); /* without systemd: no effect */
	for (int i = 0; i < 2; i++) {
		int fd = socket(AF_UNIX, SOCK_DGRAM, 0);
		int size = snprintf(path, sizeof(path), "%sperch-ready-%d",
			i == 0 ? "@" : "/tmp/", (int)getpid());
		memcpy(address.sun_path, path, (size_t)size);
		if (i == 0)
			address.sun_path[0] = '\0';
		assert_int_equal(bind(fd, (struct sockaddr *)&address,
					 (socklen_t)(sizeof(sa_family_t) +
						     (size_t)size)),
			0);
		setenv("NOTIFY_SOCKET", path, 1);
		systemd_ready();
		assert_int_equal(
			recv(fd, message, sizeof(message), MSG_DONTWAIT), 7);
		assert_string_equal(message, "READY=1");
		close(fd);
	}
	unlink(path);
	unsetenv("NOTIFY_SOCKET");
}
