/* service/process.c -- see process.h. No code runs in a signal handler, and
 * systemd's two small protocols need no libsystemd. */
#include "service/process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/check.h"
#include "bus/bus.h"
#include "service/log.h"
#include "service/output.h"

void limits_set(void)
{
	struct rlimit limit;
	if (getrlimit(RLIMIT_NOFILE, &limit) == 0 &&
		limit.rlim_cur < BUS_DESCRIPTORS) {
		limit.rlim_cur = limit.rlim_max < BUS_DESCRIPTORS
					 ? limit.rlim_max
					 : BUS_DESCRIPTORS;
		if (setrlimit(RLIMIT_NOFILE, &limit) != 0)
			log_warn("limits",
				"cannot raise the limit of open files, so "
				"fewer clients can connect; raise it with "
				"ulimit -n, or LimitNOFILE of systemd");
	}
	if (prctl(PR_SET_DUMPABLE, 0) != 0)
		log_warn("limits",
			"cannot disable core dumps, so a crash may write keys "
			"into a core file; set ulimit -c 0");
}

void streams_open(void)
{
	/* open() returns the lowest free descriptor. */
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
		if (fcntl(fd, F_GETFD) < 0)
			CHECK(open("/dev/null", O_RDWR) == fd);
	}
}

static int open_signals(bool with_hangup)
{
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	if (with_hangup)
		sigaddset(&set, SIGHUP);
	CHECK(sigprocmask(SIG_BLOCK, &set, NULL) == 0);
	CHECK(signal(SIGPIPE, SIG_IGN) != SIG_ERR);
	int fd = signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
	CHECK(fd >= 0);
	output_guard();
	return fd;
}

int signals_open(void)
{
	return open_signals(false);
}

int signals_open_service(void)
{
	struct sigaction action;

	if (!isatty(STDERR_FILENO))
		CHECK(signal(SIGHUP, SIG_IGN) != SIG_ERR);
	CHECK(sigaction(SIGHUP, NULL, &action) == 0);
	return open_signals(action.sa_handler != SIG_IGN);
}

int signals_join(int signal_fd, int other_fd)
{
	struct epoll_event event = {.events = EPOLLIN};
	int both = epoll_create1(EPOLL_CLOEXEC);
	CHECK(both >= 0);
	CHECK(epoll_ctl(both, EPOLL_CTL_ADD, signal_fd, &event) == 0);
	CHECK(epoll_ctl(both, EPOLL_CTL_ADD, other_fd, &event) == 0);
	return both;
}

int signals_take(int fd)
{
	struct signalfd_siginfo info;
	ssize_t size = read(fd, &info, sizeof(info));
	if (size != sizeof(info))
		return 0;
	output_note_signal();
	return (int)info.ssi_signo;
}

void systemd_ready(void)
{
	static const char ready[] = "READY=1";
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	const char *path = getenv("NOTIFY_SOCKET");
	size_t size = path == NULL ? 0 : strlen(path);

	if (size == 0 || size >= sizeof(address.sun_path))
		return;
	memcpy(address.sun_path, path, size);
	if (path[0] == '@') /* an abstract socket name */
		address.sun_path[0] = '\0';
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	ssize_t sent = sendto(fd, ready, strlen(ready), MSG_NOSIGNAL,
		(struct sockaddr *)&address,
		(socklen_t)(offsetof(struct sockaddr_un, sun_path) + size));
	if (sent < 0)
		log_warn("systemd",
			"cannot report that this service is ready: %s. systemd "
			"may stop it",
			strerror(errno));
	if (fd >= 0)
		close(fd);
}
