// The server's errors, alarms and reasons, in the reader's language.
//
// The server sends them in English. A text that is not listed here is shown as it
// is. tests/unit/extras/web/server_text.mjs compares the list with the C sources.
import {N_, say, sayWord} from "../common/words.js";

export const TEXTS = [
  // Why a node is down.
  N_("connected, but silent"),
  N_("the connection was lost"),
  N_("the connection was lost; check that the server is running"),
  N_(
    "no server accepts the connection; check that the server is running, " +
      "its address, and the firewall",
  ),
  N_("the DNS lookup of the host name has not finished; check the name server"),
  N_("the host name does not resolve; check the name and the name server"),
  N_(
    "it has only IPv{0}, and this machine has no IPv{1} route to it; add one, " +
      "or give it a name that has an IPv{2} address, too",
  ),
  N_("this machine has no route to any of its addresses; is the network up?"),
  N_(
    "the host answers, but the connection is not ready yet: the link is slow, " +
      "or the node is stopped or overloaded",
  ),
  N_(
    "connected, but hello is not answered; check whether the server is " +
      "stopped or overloaded",
  ),
  N_(
    "the server does not admit this key; ask the authority to enrol it, or " +
      "your company to add it as a device",
  ),
  N_(
    "the server has reached its connection limit, is shutting down, or " +
      "forwards to a stopped node; try again later",
  ),
  N_(
    "the handshake failed: the server has another key, is not a Perch server, " +
      "or forwards (Docker, ssh -L) to a stopped node; correct address and " +
      "key, or start the node",
  ),
  N_("the node is behind at its old address; trying its new address"),
  N_("the server does not answer; trying the next node"),
  N_("the server's proof is for a block that the members did not sign"),
  N_("the node's feed failed verification; trying the next node"),
  N_("the node sent a malformed message; trying the next node"),
  N_("the node sends too many frames"),
  N_("the node sends more answers than it got requests; trying the next node"),
  N_(
    "the node sends more data than it was asked for; doing without it for a while",
  ),
  N_("another wire version; run compatible releases"),
  N_(
    "the peer belongs to another network; use the same genesis file on both sides",
  ),

  // Alarms.
  N_(
    "{0} signed two blocks at {1} of chain {2}: {3} and {4}; ask the authority " +
      "to remove that node (perch-wallet set-node --role none)",
  ),
  N_(
    "the nodes have other blocks in place of final ones, and a quorum has " +
      "signed them. If the nodes were restored from a backup, restart this " +
      "program. If not, stop all landings: the nodes are Byzantine",
  ),
  N_(
    "two blocks final at {0}: {1}; stop granting clearances and compare these nodes",
  ),
  N_(
    "two state roots final at {0}: {1}; stop granting clearances and compare these nodes",
  ),
  N_(
    "{0} has stopped: it signed a block at height {1}, and a quorum signed " +
      "another one; stop granting clearances and read its log",
  ),
  N_("block {0} breaks invariant {1}. Clearances continue"),
  N_("cannot decode or verify a final block: {0}"),
  N_(
    "with block {0} the ledger has a protocol version that this release does " +
      "not support. Install a newer one",
  ),
  N_(
    "block {0} ({1}) by {2} failed verification: {3}. Stop granting " +
      "clearances, and compare the nodes' releases",
  ),
];

/**
 * The placeholders of a listed text are numbered in their order.
 * @param {string} text
 */
const patternOf = (text) =>
  new RegExp(
    `^${text.replace(/[.?()]/g, "\\$&").replace(/\{\d\}/g, "(.*?)")}$`,
  );
const PATTERNS = TEXTS.map(patternOf);

/**
 * @param {string | null | undefined} text
 * @returns {string}
 */
export function serverText(text) {
  const index = PATTERNS.findIndex((pattern) => pattern.test(text));
  return index < 0
    ? (text ?? "")
    : say(TEXTS[index], ...PATTERNS[index].exec(text).slice(1));
}

// By the code of an error.
const ERRORS = {
  unreachable: N_("The server does not answer."),
  behind: N_("The server has not caught up with the ledger."),
  busy: N_("The server is overloaded."),
  full: N_("The server is overloaded."),
  role: N_("The server does not permit this request."),
  parameter: N_("The server does not accept this request."),
  not_found: N_("The server has no such item."),
};

/**
 * Return a sentence for a failed request. It is never empty.
 * @param {{code?: string, message?: string}} error
 * @returns {string}
 */
export function errorText({code = "unreachable", message}) {
  return Object.hasOwn(ERRORS, code)
    ? sayWord(ERRORS, code)
    : say("The server reports an error: {0}", message?.trim() || code);
}
