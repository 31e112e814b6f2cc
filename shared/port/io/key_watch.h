/* port/io/key_watch.h -- finds out whether the controller's key may
 * clear aircraft at its port.
 *
 * A proof shows only the port's own key. For a device, the evaluator gives a
 * hint without a proof. If the hint or a receipt contradicts the last verdict,
 * the watch sends a transaction that the ledger refuses in any case, and takes
 * the verdict from the reason. A verdict never holds back a transaction: it
 * serves only the log and the health check.
 */
#ifndef PERCH_PORT_IO_KEY_WATCH_H
#define PERCH_PORT_IO_KEY_WATCH_H

#include <perch/client.h>

enum key_fault {
	KEY_IN_ORDER,
	KEY_FOREIGN, /* another party's key, or nobody's */
	KEY_MANAGES, /* a device with the role manage */
	KEY_UNWIRED, /* with the role control; no verdict can show this */
	KEY_REMOVED,
	KEY_ENDED,
	KEY_REPLACED,
	KEY_UNADMITTED, /* the nodes refuse the connection */
};

/* Zero this struct, and set `self`. */
struct key_watch {
	struct perch_key self;
	struct perch_key controller; /* the port's own key, as last proved */
	bool is_needed;              /* these two differ */
	enum key_fault verdict, hint;
	bool has_hint;
	bool is_unwired;       /* as hinted */
	bool is_contradicted;  /* a receipt has contradicted the verdict */
	int64_t until;         /* the device's end, as hinted; 0: none */
	uint64_t query, probe; /* the open requests, or 0 */
	int64_t query_at, probe_at, pause_ms;
	int64_t warn_at;
};

/* Take the port's own key from a proof. */
void key_watch_on_port(struct key_watch *watch, const struct perch_port *port);
/* Ask the evaluator, but not more often than every 5 s. True: it has asked. */
bool key_watch_step(struct key_watch *watch, struct perch *client, int64_t now);
/* Call this with each event. True: it answers a request of the watch. */
bool key_watch_on_event(struct key_watch *watch, struct perch *client,
	const struct perch_event *event, const char *port, int64_t now);
/* Return true once an hour during the device's last day. */
bool key_watch_must_warn(struct key_watch *watch, int64_t now);
/* Return the cause and the fix, for po_text. */
const char *key_fault_text(enum key_fault fault);

#endif
