/* service/process.h -- a service's process: its limits, its signals, and its
 * connection to systemd. */
#ifndef PERCH_SERVICE_PROCESS_H
#define PERCH_SERVICE_PROCESS_H

#include <stdbool.h>

/* Raise the limit of open files to 65536, or as far as allowed: idle
 * connections use descriptors up. Disable core files, because they would
 * contain keys. */
void limits_set(void);

/* Open /dev/null for each standard stream that is closed. Otherwise the next
 * file or socket would get its descriptor, and the program would print into
 * that. options_read() calls this. */
void streams_open(void);

/* Block SIGINT and SIGTERM in every thread, and return a descriptor that is
 * readable when one has arrived. SIGPIPE is ignored. Call this before any
 * thread starts. */
int signals_open(void);
/* The same for a service. It ignores SIGHUP, and so do its children: logrotate
 * sends that signal, and systemd would restart nothing. But if the log goes to
 * a terminal, SIGHUP means that it was closed. Then it acts as SIGTERM, except
 * under nohup. */
int signals_open_service(void);
/* Return a new descriptor that is readable while one of these two is. */
int signals_join(int signal_fd, int other_fd);
/* Return the signal that has arrived, or 0. */
int signals_take(int fd);

/* Report to systemd that the service is ready: `systemctl start` then returns
 * (sd_notify(3)). Without systemd, this does nothing. */
void systemd_ready(void);

#endif
