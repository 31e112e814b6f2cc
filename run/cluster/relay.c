/* run/cluster/relay.c -- perch-relay, which can cut and slow the connections
 * between the nodes of a cluster on one machine.
 *
 * A node connects to each other node at an address that only this pair uses (a
 * link). The relay forwards the bytes to the address at which the other node
 * listens. A cut link is as silent as a cut cable: no connection is refused or
 * closed, but no bytes arrive. TCP and libzmq react as they do on a real
 * network.
 *
 *     perch-relay DIR
 *
 * DIR/links has a line for each link, "FROM TO ADDRESS:PORT ADDRESS:PORT": the
 * address to listen at, and the one to forward to. DIR/rules is read at the
 * start and upon SIGHUP. Its first line is a number, which the relay writes to
 * DIR/applied when the other lines are in force: "cut A B" and "delay A B MS".
 * A rule applies to both directions, and MS is the delay of each. The relay
 * needs no privileges.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "service/options.h"

enum {
	LINKS_MAX = 16 * 15,
	CONNS_MAX = 2048,
	CHUNKS_MAX = 32, /* maximum of queued chunks in one direction */
	CHUNK_SIZE = 16384,
	POLL_MAX = 1 + LINKS_MAX + 2 * CONNS_MAX,
};

struct relay_link {
	char from[40], to[40];
	struct sockaddr_in address, target;
	int fd;
	bool cut;
	int64_t delay_ms;
};

/* Bytes that one end has sent and the other has not received yet, oldest
 * first. */
struct byte_queue {
	size_t first, count;
	struct chunk {
		int64_t due;
		size_t size, sent;
		char *bytes;
	} chunks[CHUNKS_MAX];
	bool ended;
};

/* A connection over a link. End 0 opened it; the relay opens end 1. */
struct relay_conn {
	struct relay_link *link;
	int fds[2]; /* fds[1] is -1 until the relay connects to the node */
	struct byte_queue queues[2]; /* queues[i]: bytes that end i sent */
};

static struct relay_link links[LINKS_MAX];
static size_t link_count;
static struct relay_conn conns[CONNS_MAX];
static size_t conn_count;

static int64_t now_ms(void)
{
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static _Noreturn void fail(const char *what)
{
	fprintf(stderr, "perch-relay: %s: %s\n", what, strerror(errno));
	exit(1);
}

/* ---- DIR/links and DIR/rules ---- */

static bool read_address(struct sockaddr_in *out, char *text)
{
	char *colon = strchr(text, ':');
	if (colon == NULL)
		return false;
	*colon = '\0';
	*out = (struct sockaddr_in){.sin_family = AF_INET};
	char *end;
	unsigned long port = strtoul(colon + 1, &end, 10);
	out->sin_port = htons((uint16_t)port);
	return *end == '\0' && port > 0 && port <= 65535 &&
	       inet_pton(AF_INET, text, &out->sin_addr) == 1;
}

static void read_links(void)
{
	char line[300], address[64], target[64];
	FILE *file = fopen("links", "r");
	if (file == NULL)
		fail("links");
	while (fgets(line, sizeof(line), file) != NULL) {
		struct relay_link *link = &links[link_count];
		if (link_count == LINKS_MAX ||
			sscanf(line, "%39s %39s %63s %63s", link->from,
				link->to, address, target) != 4 ||
			!read_address(&link->address, address) ||
			!read_address(&link->target, target)) {
			errno = EINVAL;
			fail(line);
		}
		link_count++;
	}
	fclose(file);
}

static bool joins(const struct relay_link *link, const char *a, const char *b)
{
	return (strcmp(link->from, a) == 0 && strcmp(link->to, b) == 0) ||
	       (strcmp(link->from, b) == 0 && strcmp(link->to, a) == 0);
}

static void apply_rule(const char *line)
{
	char command[16], a[40], b[40];
	long ms = 0;
	if (sscanf(line, "%15s %39s %39s %ld", command, a, b, &ms) < 3)
		return;
	for (size_t i = 0; i < link_count; i++) {
		if (!joins(&links[i], a, b))
			continue;
		if (strcmp(command, "cut") == 0)
			links[i].cut = true;
		else if (strcmp(command, "delay") == 0)
			links[i].delay_ms = ms;
	}
}

static void read_rules(void)
{
	char line[300], number[64] = "";
	FILE *file = fopen("rules", "r");
	if (file == NULL)
		return;
	for (size_t i = 0; i < link_count; i++) {
		links[i].cut = false;
		links[i].delay_ms = 0;
	}
	if (fgets(number, sizeof(number), file) != NULL) {
		while (fgets(line, sizeof(line), file) != NULL)
			apply_rule(line);
	}
	fclose(file);
	file = fopen("applied.new", "w");
	if (file == NULL || fputs(number, file) < 0 || fclose(file) != 0 ||
		rename("applied.new", "applied") != 0)
		fail("applied");
}

/* ---- connections ---- */

static void listen_all(void)
{
	int on = 1;
	for (size_t i = 0; i < link_count; i++) {
		struct relay_link *link = &links[i];
		link->fd = socket(
			AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
		setsockopt(link->fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
		if (bind(link->fd, (struct sockaddr *)&link->address,
			    sizeof(link->address)) != 0 ||
			listen(link->fd, 16) != 0)
			fail("listen");
	}
}

static void close_conn(struct relay_conn *conn)
{
	for (size_t end = 0; end < 2; end++) {
		struct byte_queue *queue = &conn->queues[end];
		if (conn->fds[end] >= 0)
			close(conn->fds[end]);
		for (size_t i = 0; i < queue->count; i++)
			free(queue->chunks[(queue->first + i) % CHUNKS_MAX]
					.bytes);
	}
	*conn = conns[--conn_count];
}

static void disable_nagle(int fd)
{
	int on = 1;
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
}

/* Accept a connection. While a link is cut, the relay accepts connections but
 * does not forward them. A node that connects again has given up its earlier
 * connection, so close that one. */
static void accept_conn(struct relay_link *link)
{
	int fd = accept4(link->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
	if (fd < 0)
		return;
	for (size_t i = conn_count; i-- > 0;) {
		if (conns[i].link == link && conns[i].fds[1] < 0)
			close_conn(&conns[i]);
	}
	disable_nagle(fd);
	if (conn_count == CONNS_MAX) {
		close(fd);
		return;
	}
	conns[conn_count] = (struct relay_conn){.link = link, .fds = {fd, -1}};
	conn_count++;
}

/* Connect to the node at the link's end, unless the link is cut. Return false
 * if that fails. */
static bool connect_target(struct relay_conn *conn)
{
	if (conn->fds[1] >= 0 || conn->link->cut)
		return true;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return false;
	disable_nagle(fd);
	if (connect(fd, (struct sockaddr *)&conn->link->target,
		    sizeof(conn->link->target)) != 0 &&
		errno != EINPROGRESS) {
		close(fd);
		return false;
	}
	conn->fds[1] = fd;
	return true;
}

/* Read bytes from one end. Return false if the connection has failed. */
static bool receive_bytes(struct relay_conn *conn, size_t end, int64_t now)
{
	struct byte_queue *queue = &conn->queues[end];
	if (queue->count == CHUNKS_MAX)
		return true;

	char *bytes = malloc(CHUNK_SIZE);
	if (bytes == NULL)
		fail("memory");

	ssize_t size = read(conn->fds[end], bytes, CHUNK_SIZE);
	if (size <= 0)
		free(bytes);
	if (size < 0)
		return errno == EAGAIN || errno == EINTR;
	if (size == 0) {
		queue->ended = true;
		return true;
	}

	size_t last = (queue->first + queue->count++) % CHUNKS_MAX;
	queue->chunks[last] = (struct chunk){.bytes = bytes,
		.size = (size_t)size,
		.due = now + conn->link->delay_ms};
	return true;
}

static bool send_bytes(struct relay_conn *conn, size_t end, int64_t now)
{
	struct byte_queue *queue = &conn->queues[end];
	int fd = conn->fds[1 - end];

	while (queue->count > 0 && fd >= 0) {
		struct chunk *chunk = &queue->chunks[queue->first];
		if (chunk->due > now)
			return true;

		ssize_t size = send(fd, chunk->bytes + chunk->sent,
			chunk->size - chunk->sent, MSG_NOSIGNAL);
		if (size < 0)
			return errno == EAGAIN || errno == EINTR ||
			       errno == ENOTCONN;
		chunk->sent += (size_t)size;
		if (chunk->sent < chunk->size)
			return true;

		free(chunk->bytes);
		queue->first = (queue->first + 1) % CHUNKS_MAX;
		queue->count--;
	}
	return !queue->ended;
}

static short poll_events(const struct relay_conn *conn, size_t end, int64_t now)
{
	const struct byte_queue *from = &conn->queues[end];
	const struct byte_queue *to = &conn->queues[1 - end];
	short events = 0;
	if (from->count < CHUNKS_MAX && !from->ended)
		events |= POLLIN;
	if (to->count > 0 && to->chunks[to->first].due <= now)
		events |= POLLOUT;
	return events;
}

/* ---- the event loop ---- */

static struct pollfd items[POLL_MAX];

/* List the sockets to poll. Leave out the connections over a cut link, so that
 * one end does not notice when the other end closes. */
static size_t gather(int64_t now, int *timeout)
{
	size_t count = 1;
	int64_t due = INT64_MAX;

	for (size_t i = 0; i < link_count; i++)
		items[count++] = (struct pollfd){links[i].fd, POLLIN, 0};

	for (size_t i = 0; i < conn_count; i++) {
		struct relay_conn *conn = &conns[i];
		for (size_t end = 0; end < 2; end++) {
			const struct byte_queue *queue = &conn->queues[end];
			short events = poll_events(conn, end, now);
			bool ignored = conn->link->cut || events == 0;
			items[count++] = (struct pollfd){
				ignored ? -1 : conn->fds[end], events, 0};

			if (conn->link->cut || queue->count == 0)
				continue;
			if (queue->chunks[queue->first].due > now &&
				queue->chunks[queue->first].due < due)
				due = queue->chunks[queue->first].due;
		}
	}

	*timeout = due == INT64_MAX ? -1 : (int)(due - now);
	return count;
}

static void serve(size_t conns_polled, int64_t now)
{
	for (size_t i = conns_polled; i-- > 0;) {
		struct relay_conn *conn = &conns[i];
		struct pollfd *polled = &items[1 + link_count + 2 * i];
		bool alive = true;
		if (conn->link->cut)
			continue;
		for (size_t end = 0; end < 2 && alive; end++) {
			if (polled[end].revents & (POLLIN | POLLHUP | POLLERR))
				alive = receive_bytes(conn, end, now);
		}
		for (size_t end = 0; end < 2 && alive; end++)
			alive = send_bytes(conn, end, now);
		if (!alive)
			close_conn(conn);
	}
}

static int open_signals(void)
{
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, SIGHUP);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	sigprocmask(SIG_BLOCK, &set, NULL);
	int fd = signalfd(-1, &set, SFD_CLOEXEC);
	if (fd < 0)
		fail("signalfd");
	return fd;
}

int main(int argc, char **argv)
{
	struct signalfd_siginfo info;
	struct options options = {
		.program = "perch-relay",
		.doc = "Cut or delay the links of a demo cluster, as the files "
		       "DIR/links and DIR/rules specify. The launcher's option "
		       "--chaos starts this program.",
		.settings = (struct setting[]){{0}},
		.args_doc = "DIR",
		.args_min = 1,
		.args_max = 1,
	};

	options_read(&options, argc, argv);
	if (chdir(options.args[0]) != 0)
		fail(options.args[0]);

	items[0] = (struct pollfd){open_signals(), POLLIN, 0};
	read_links();
	listen_all();
	read_rules();

	for (;;) {
		int timeout;
		size_t polled = conn_count;
		size_t count = gather(now_ms(), &timeout);
		if (poll(items, (nfds_t)count, timeout) < 0 && errno != EINTR)
			fail("poll");

		serve(polled, now_ms());
		for (size_t i = 0; i < link_count; i++) {
			if (items[1 + i].revents & POLLIN)
				accept_conn(&links[i]);
		}
		for (size_t i = conn_count; i-- > 0;) {
			if (!connect_target(&conns[i]))
				close_conn(&conns[i]);
		}

		if ((items[0].revents & POLLIN) == 0)
			continue;
		if (read(items[0].fd, &info, sizeof(info)) != sizeof(info) ||
			info.ssi_signo != SIGHUP)
			return 0;
		read_rules();
	}
}
