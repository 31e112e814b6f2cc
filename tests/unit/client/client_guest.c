/* tests/unit/client/client_guest.c -- libperch is a good guest in a program
 * that has signals, threads, children and limits.
 */
/* test: short sanitized threads */
#include "unit/fixtures/client_fixture.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/stat.h>

#include "base/check.h"
#include "config/member_changes.h"
#include "inet/ip.h"

enum { FD_MAX = 1024, STACK_BYTES = 256 << 10, DEADLINE_S = 30 };

/* The sanitizers need larger stacks, and do not support new threads in a child
 * of a program with threads. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define HAS_SANITIZER
#endif

static thread_local bool is_interrupted;

static void tear_down(void)
{
	is_interrupted = false;
	net_teardown();
}

AROUND_EACH(net_setup, tear_down);

/* Open a client, book a pad, read its block, and close the client. Another
 * thread or process must run the fakes. */
static void book_alone(void)
{
	struct perch_tx *tx = malloc(sizeof(*tx));
	char why[PERCH_WHY_MAX];
	struct perch_event event;
	struct perch *client;
	uint64_t request;

	CHECK(perch_open(&client, &net.config, why) == PERCH_OK);
	fake_network_tx(tx);
	CHECK(perch_submit(client, tx, PERCH_FINAL, &request) == PERCH_OK);
	CHECK(perch_wait(client, request, &event) == PERCH_OK);
	CHECK(event.err == PERCH_OK && event.tx_status->status == PERCH_FINAL);

	CHECK(perch_follow(client, event.tx_status->height, NULL) == PERCH_OK);
	do
		CHECK(perch_next(client, &event, 1000 * DEADLINE_S));
	while (event.type != PERCH_EVENT_BLOCK);
	perch_close(&client);
	free(tx);
}

static void assert_client_works(void)
{
	uint64_t request;

	assert_int_equal(perch_ask_head(net.client, false, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_HEAD);
}

/* ---- signals ---- */

/* libzmq calls this in place of the C library's function. A real signal would
 * have to hit a window of a microsecond. */
int poll(struct pollfd *items, nfds_t count, int timeout_ms)
{
	static thread_local unsigned seed = 1;
	struct timespec limit = {
		timeout_ms / 1000, timeout_ms % 1000 * 1000000};

	if (is_interrupted && rand_r(&seed) % 3 == 0) {
		errno = EINTR;
		return -1;
	}
	return ppoll(items, count, timeout_ms < 0 ? NULL : &limit, NULL);
}

TEST(interrupted_calls_of_libzmq_are_repeated)
{
	is_interrupted = true;
	for (int round = 0; round < 8; round++) {
		net_teardown();
		net_setup();
		fake_network_open(&net);
		assert_client_works();

		/* A lost zmq_connect would show as a failed first attempt. */
		for (int i = 0; i < FAKE_NODES; i++) {
			struct perch_node_info info;

			do {
				fake_network_step(&net);
				assert_true(
					perch_node_at(net.client, i, &info));
				assert_int_equal(info.err, PERCH_OK);
			} while (info.link != PERCH_UP);
		}
	}
}

static atomic_int signal_count;
static pthread_t reader;

static void on_signal(int)
{
	signal_count++;
}

static void interrupt_reader(void)
{
	for (int until = signal_count + 200; signal_count < until;
		sched_yield())
		pthread_kill(reader, SIGUSR1);
}

static void *write_slowly(void *path)
{
	interrupt_reader();
	int fd = open(path, O_RDWR);
	interrupt_reader();
	CHECK(write(fd, "unknown\n", 8) == 8);
	interrupt_reader();
	close(fd);
	return NULL;
}

TEST(a_signal_does_not_end_the_reading_of_a_genesis)
{
	char folder[] = "/tmp/perch-guest-XXXXXX", path[64], why[PERCH_WHY_MAX];
	pthread_t writer;

	assert_non_null(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/pipe", folder);
	assert_int_equal(mkfifo(path, 0600), 0);
	sigaction(SIGUSR1, &(struct sigaction){.sa_handler = on_signal}, NULL);
	reader = pthread_self();

	assert_int_equal(pthread_create(&writer, NULL, write_slowly, path), 0);
	enum perch_err err = perch_genesis_read(path, &net.network, why);
	pthread_join(writer, NULL);
	unlink(path);
	rmdir(folder);
	assert_int_equal(err, PERCH_ERR_CONFIG);
	assert_non_null(strstr(why, "unknown"));
}

/* A thread that did not block the signal would take it. */
TEST(no_thread_of_a_client_takes_a_signal)
{
	sigset_t only, before;

	open_connected();
	sigemptyset(&only);
	sigaddset(&only, SIGUSR2);
	pthread_sigmask(SIG_BLOCK, &only, &before);
	assert_false(sigismember(&before, SIGUSR2));

	kill(getpid(), SIGUSR2);
	assert_client_works();
	assert_int_equal(
		sigtimedwait(&only, NULL, &(struct timespec){}), SIGUSR2);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
}

/* ---- descriptors and limits ---- */

TEST(descriptors_are_close_on_exec)
{
	bool was_open[FD_MAX];

	for (int fd = 0; fd < FD_MAX; fd++)
		was_open[fd] = fcntl(fd, F_GETFD) >= 0;
	open_connected();
	for (int fd = 0; fd < FD_MAX; fd++)
		assert_true(was_open[fd] || fcntl(fd, F_GETFD) != 0);
}

#ifndef HAS_SANITIZER
static int count_descriptors(void)
{
	int count = 0;

	for (int fd = 0; fd < FD_MAX; fd++)
		count += fcntl(fd, F_GETFD) >= 0;
	return count;
}

/* Exit with the result of perch_open, unless a descriptor leaks. */
static void open_and_exit(int descriptors)
{
	char why[PERCH_WHY_MAX];
	struct perch_event event;
	struct perch *client = NULL;
	enum perch_err err = perch_open(&client, &net.config, why);

	if (err == PERCH_OK)
		perch_next(client, &event, 2);
	perch_close(&client);
	CHECK(count_descriptors() == descriptors);
	_exit(err);
}

static void open_with_descriptors(void *count)
{
	rlim_t limit = 3 + (rlim_t) * (int *)count;

	closefrom(3);
	CHECK(setrlimit(RLIMIT_NOFILE, &(struct rlimit){limit, limit}) == 0);
	open_and_exit(count_descriptors());
}

/* Raise a limit in a child, from nothing to `most`, which is enough. */
static void assert_limit_is_an_error(void (*open_with)(void *), int most)
{
	fake_network_open(&net); /* completes net.config */
	perch_close(&net.client);
	for (int count = 0; count <= most; count++) {
		int code = unit_run(open_with, &count);

		assert_true((code == PERCH_ERR_IO && count < most) ||
			    (code == PERCH_OK && count > 0));
	}
}

TEST(a_lack_of_descriptors_is_an_error)
{
	assert_limit_is_an_error(open_with_descriptors, 48);
}

/* Limit the address space for stacks: RLIMIT_NPROC does not apply to root. */
static void open_with_threads(void *count)
{
	const rlim_t stack = 512 << 20;
	pthread_attr_t attributes;
	char text[32];

	CHECK(fgets(text, sizeof(text), fopen("/proc/self/statm", "r")) !=
		NULL);
	rlim_t limit = strtoul(text, NULL, 10) * (rlim_t)getpagesize() +
		       (rlim_t) * (int *)count * stack + stack / 2;
	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, stack);
	CHECK(pthread_setattr_default_np(&attributes) == 0);
	CHECK(setrlimit(RLIMIT_AS, &(struct rlimit){limit, limit}) == 0);
	open_and_exit(count_descriptors());
}

TEST(a_lack_of_threads_is_an_error)
{
	assert_limit_is_an_error(open_with_threads, 6);
}
#endif

/* ---- threads ---- */

static atomic_int threads_done;

static void *book_often(void *)
{
	for (int i = 0; i < 5; i++)
		book_alone();
	threads_done++;
	return NULL;
}

TEST(threads_with_small_stacks_have_a_client_each)
{
	enum { THREADS = 4 };
	pthread_t threads[THREADS];
	pthread_attr_t small;

	fake_network_open(&net);
	pthread_attr_init(&small);
#ifndef HAS_SANITIZER
	pthread_attr_setstacksize(&small, STACK_BYTES);
#endif
	for (int i = 0; i < THREADS; i++)
		assert_int_equal(
			pthread_create(&threads[i], &small, book_often, NULL),
			0);

	while (threads_done < THREADS)
		fake_network_step(&net);
	for (int i = 0; i < THREADS; i++)
		pthread_join(threads[i], NULL);
	assert_int_equal(net.chain.count, 5 * THREADS);
}

/* Each writer stores one change of its own, and must read back a whole one. */
static void *store_members(void *path)
{
	static atomic_uchar writers;
	struct member_changes own = {}, found;
	struct view change;
	uint8_t bytes[5000];

	memset(bytes, ++writers, sizeof(bytes));
	member_changes_add(&own, view_of(bytes, sizeof(bytes)));
	for (int i = 0; i < 20; i++) {
		size_t cursor = 0;

		CHECK(member_changes_write(&own, path) == ERR_OK);
		member_changes_read(&found, path);
		CHECK(member_changes_next(&found, &cursor, &change));
		CHECK(change.size == sizeof(bytes) && cursor == found.size);
		CHECK(memcmp(change.data, change.data + 1, change.size - 1) ==
			0);
		member_changes_free(&found);
	}
	member_changes_free(&own);
	return NULL;
}

TEST(threads_write_the_members_at_once)
{
	char folder[] = "/tmp/perch-guest-XXXXXX", path[64];
	pthread_t other;

	assert_non_null(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/genesis.members", folder);
	assert_int_equal(pthread_create(&other, NULL, store_members, path), 0);
	store_members(path);
	pthread_join(other, NULL);

	assert_int_equal(unlink(path), 0);
	assert_int_equal(rmdir(folder), 0); /* no temporary file is left */
}

/* ---- fork ---- */

/* Run a function in a child, and only the fakes meanwhile. */
static void assert_child_succeeds(void (*act)(void))
{
	struct perch *client = net.client;
	pid_t child = fork();
	int status;

	assert_true(child >= 0);
	if (child == 0) {
		signal(SIGABRT, SIG_DFL);
		alarm(DEADLINE_S);
		act();
		_exit(0);
	}

	net.client = NULL;
	while (waitpid(child, &status, WNOHANG) == 0)
		fake_network_step(&net);
	net.client = client;
	assert_int_equal(status, 0);
}

static struct perch_tx bookings[2];

static void use_inherited(void)
{
	struct perch_event event;
	uint64_t request;

	CHECK(perch_is_inherited(net.client));
	CHECK(perch_ask_head(net.client, false, &request) == PERCH_ERR_FORKED);
	CHECK(perch_submit(net.client, bookings, PERCH_FINAL, &request) ==
		PERCH_ERR_FORKED);
	CHECK(perch_follow(net.client, 1, NULL) == PERCH_ERR_FORKED);
	CHECK(perch_subscribe(net.client, 2, PERCH_TOPIC_TX) ==
		PERCH_ERR_FORKED);
	perch_prefer(net.client, 1);
	perch_skip(net.client);

	for (int i = 0; i < 2; i++) {
		CHECK(perch_next(net.client, &event, -1));
		CHECK(event.type == PERCH_EVENT_TX_STATUS);
		CHECK(event.err == PERCH_ERR_FORKED &&
			!event.tx_status->refused);
	}
	CHECK(perch_next(net.client, &event, -1));
	CHECK(event.type == PERCH_EVENT_STALLED &&
		event.err == PERCH_ERR_FORKED);
	CHECK(!perch_next(net.client, &event, -1));
	CHECK(event.err == PERCH_ERR_FORKED);

	perch_flush(net.client);
	perch_close(&net.client);
}

TEST(a_child_leaves_its_parents_client_alone)
{
	uint64_t request;

	open_connected();
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	fake_network_step(&net);
	/* The second booking waits for a shared signature. */
	for (int i = 0; i < 2; i++) {
		fake_network_tx(&bookings[i]);
		assert_int_equal(perch_submit(net.client, &bookings[i],
					 PERCH_FINAL, &request),
			PERCH_OK);
	}

	assert_child_succeeds(use_inherited);
	assert_false(perch_is_inherited(net.client));
	for (int finals = 0; finals < 2;) {
		if (!fake_network_step(&net))
			continue;
		assert_int_equal(net.event.err, PERCH_OK);
		finals += net.event.type == PERCH_EVENT_TX_STATUS;
	}
}

/* The fakes run in this process, too. Drop their ends of the connections. */
static void keep_only_connections_to(const char *endpoint)
{
	unsigned long port = strtoul(strrchr(endpoint, ':') + 1, NULL, 10);

	for (int fd = 0; fd < FD_MAX; fd++) {
		union socket_address peer;
		socklen_t size = sizeof(peer);

		if (getpeername(fd, &peer.any, &size) == 0 &&
			socket_address_port(&peer.any) != port)
			close(fd);
	}
}

TEST(a_child_keeps_no_connection_of_a_closed_client)
{
	int gate[2];
	char byte;

	bus_add_topic(net.nodes[0].publish, "tx");
	open_connected();
	assert_int_equal(
		perch_subscribe(net.client, 0, PERCH_TOPIC_TX), PERCH_OK);
	while (!bus_has_subscriber(net.nodes[0].publish, "tx"))
		fake_network_step(&net);

	assert_int_equal(pipe(gate), 0);
	pid_t child = fork();
	if (child == 0) {
		keep_only_connections_to(net.nodes[0].publish_at);
		close(gate[1]);
		_exit((int)read(gate[0], &byte, 1));
	}

	perch_close(&net.client);
	time_ms until = clock_monotonic() + 1000 * DEADLINE_S;
	while (bus_has_subscriber(net.nodes[0].publish, "tx") &&
		clock_monotonic() < until)
		fake_network_step(&net);
	bool is_connected = bus_has_subscriber(net.nodes[0].publish, "tx");
	close(gate[0]);
	close(gate[1]);
	waitpid(child, NULL, 0);
	assert_false(is_connected);
}

#ifndef HAS_SANITIZER
static atomic_bool is_over;

static void *open_and_close(void *)
{
	char why[PERCH_WHY_MAX];
	struct perch_event event;
	struct perch *client;

	while (!is_over) {
		CHECK(perch_open(&client, &net.config, why) == PERCH_OK);
		perch_next(client, &event, 2);
		perch_close(&client);
	}
	return NULL;
}

TEST(a_child_opens_a_client_while_a_thread_of_its_parent_did)
{
	pthread_t other;

	fake_network_open(&net);
	assert_int_equal(pthread_create(&other, NULL, open_and_close, NULL), 0);
	for (int i = 0; i < 20; i++)
		assert_child_succeeds(book_alone);
	is_over = true;
	pthread_join(other, NULL);
}
#endif
