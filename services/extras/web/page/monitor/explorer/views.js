// What the explorer shows of each place. A view loads its data, and describes
// it with functions, because names and the language can change afterwards.
import {get, loadPort, wait} from "../../common/api.js";
import {unverifiedShape} from "../../common/details.js";
import {el} from "../../common/dom.js";
import {short} from "../../common/model.js";
import {fullName, learn, operatorName, portName} from "../../common/names.js";
import {
  NC_,
  N_,
  clock,
  date,
  number,
  say,
  sayWord,
  span,
  stateText,
} from "../../common/words.js";
import {actorName, kindText, signerText} from "../operations.js";
import {errorText} from "../server_text.js";
import {
  explainOperation,
  facts,
  note,
  portButton,
  reservationRows,
} from "../sheet.js";
import {link} from "./address.js";
import {
  LOG_DAYS,
  loadAircraft,
  loadAircraftLog,
  loadBlock,
  loadEnded,
  loadHistory,
  loadLive,
  search,
  settle,
} from "./lookup.js";
import {chainsOf, parseQuery} from "./query.js";
/** @import {AsOf, Block, Reservation, SignedBlock} from "#openapi" */
/** @import {Answer} from "../../common/answers.d.ts" */
/** @import {Failure} from "../../common/api.js" */
/** @import {Child} from "../../common/dom.js" */
/** @import {NetworkState} from "../../common/model.js" */
/** @import {Text} from "../../common/words.js" */
/** @import {Refusals} from "../sheet.js" */
/** @import {Place} from "./address.js" */
/** @import {OnEarlyMatch} from "./lookup.js" */

/**
 * @typedef {object} View
 * @property {Text} [title] none: that of titleOf()
 * @property {Text} [message] what is missing, and why
 * @property {() => Child} [content]
 * @property {boolean} [canChange] load it again after a while
 * @property {Place} [redirect] show that place instead
 */

/**
 * @typedef {object} Context
 * @property {NetworkState} state the present one
 * @property {Refusals} refusals
 * @property {(view: View) => void} preview show a part, until all is loaded
 */

/** @typedef {Block["transactions"][number]} Transaction */
/** @typedef {{value?: Answer<"history/ID">, error?: Failure}} LoadedHistory */

const HISTORIES_MAX = 2; // below a transaction: both halves of a flight
const ROWS_MAX = 100;
const REPEATS_MS = [250, 500]; // pauses before a search without a match is repeated

const ENDED = {
  none: N_("unknown"),
  released: NC_("reservation", "done"),
  cancelled: NC_("reservation", "cancelled"),
  expired: N_("expired"),
  no_show: N_("not used"),
  preempted: N_("displaced"),
  revoked: NC_("reservation", "revoked"),
};

const MOVEMENTS = {departure: N_("Take-off"), arrival: N_("Landing")};

const FAILURES = {
  no_evaluator: N_(
    "This server has no evaluator, the service that stores the history. Ask the server's administrator to add one.",
  ),
  deleted: N_(
    "The nodes that respond have deleted this block. Try again when a node that keeps old blocks is up.",
  ),
  no_chain: N_("This network has no chain of that name. Check the address."),
  behind: N_(
    "The server or its evaluator is catching up with the ledger. This page keeps trying.",
  ),
};

// A repeated request would get the same error.
const PERMANENT = [
  "no_evaluator",
  "no_chain",
  "parameter",
  "encoding",
  "deleted",
];

/** @param {Failure} [error] */
const isPermanent = (error) => PERMANENT.includes(error?.code);

/**
 * @param {Failure} error
 * @returns {string}
 */
function failureText(error) {
  if (Object.hasOwn(FAILURES, error.code)) return sayWord(FAILURES, error.code);
  return !error.isUnanswered && ["timeout", "unreachable"].includes(error.code)
    ? say("The nodes or the evaluator do not respond. This page keeps trying.")
    : errorText(error);
}

// ---- parts ----

/** @typedef {Pick<Reservation, "reservation" | "port" | "pad" | "start" | "end" | "state"> & Partial<Reservation>} Slot */

/** @param {Slot} r */
const hasEnded = (r) => Object.hasOwn(ENDED, r.state);

/** @param {Slot} r */
const stateOf = (r) =>
  hasEnded(r)
    ? sayWord(ENDED, r.state)
    : stateText(/** @type {Reservation} */ (r));

/** @param {Slot} r */
const slotText = (r) =>
  `${portName(r.port)} ${r.pad}, ${date(r.start)}–${clock(r.end)}`;

/** @param {number} time */
const moment = (time) => date(time).replace(clock(time), clock(time, true));

/** @param {AsOf} [asOf] */
const staleShape = (asOf) =>
  asOf?.stale &&
  el(
    "p",
    {class: "problem"},
    `${say("Status unknown.")} ${say("Stale: last data at {0}", moment(asOf.time))}`,
  );

/** @param {string} id */
const idShape = (id) => el("span", {class: "id"}, id);

/**
 * @param {number} block
 * @param {string} [chain]
 */
const blockLink = (block, chain) =>
  link({block, chain}, say("Block {0}", number(block)));

/** @param {...Child} links */
const linkRow = (...links) => el("p", {class: "links"}, links);

/**
 * @param {Child} title
 * @param {Slot[]} rows
 * @param {string} none
 */
const slotList = (title, rows, none) => [
  el("h3", {}, title),
  rows.length === 0
    ? note(none)
    : el(
        "ul",
        {},
        rows
          .slice(0, ROWS_MAX)
          .map((r) =>
            el(
              "li",
              {key: r.reservation},
              link({reservation: r.reservation}, slotText(r)),
              " ",
              [r.aircraft, stateOf(r)].filter(Boolean).join(", "),
            ),
          ),
      ),
  rows.length > ROWS_MAX && note(say("The list is too long, and is cut off.")),
];

/** @param {{has_gaps: boolean, next: string | number}} list */
const gapNotes = (list) => [
  list.has_gaps &&
    note(
      say(
        "Entries may be missing: the evaluator lacks some blocks, or the ledger was restored from a backup.",
      ),
    ),
  list.next ? note(say("The list is too long, and is cut off.")) : null,
];

// ---- reservations ----

/** @param {LoadedHistory} loaded */
function canGrow({value, error}) {
  const last = value?.changes.at(-1);
  return last ? !hasEnded(last) : !isPermanent(error);
}

/**
 * @param {NetworkState} state
 * @param {LoadedHistory} loaded neither member: it has not come yet
 */
function historyShape(state, {value: history, error}) {
  if (error)
    return el(
      "p",
      {class: "problem"},
      `${say("The history is unavailable.")} ${failureText(error)}`,
    );
  if (!history) return note(say("Loading…"));

  const {changes} = history;
  const chain = history.chain === state.network?.chain ? "" : history.chain;
  const rows = changes.map((change, i) => {
    const {height: block, reservation, cause} = change;
    const isByTime = cause === "time";
    return el(
      "li",
      {},
      el("b", {}, stateOf(change)),
      " ",
      el("time", {}, moment(change.time)),
      (i === 0 || slotText(change) !== slotText(changes[i - 1])) &&
        el("p", {}, slotText(change)),
      linkRow(
        blockLink(block, chain),
        isByTime
          ? el("span", {}, say("Time passed, or a pad became free"))
          : link(
              {block, chain, reservation, cause},
              say("Transaction: {0}", kindText({kind: cause})),
            ),
      ),
    );
  });

  return [
    el("ol", {class: "history"}, rows),
    gapNotes(history),
    note(
      say(
        "The evaluator reports this history, as of block {0} of the chain {1}. Open a block to see verified data.",
        number(history.height),
        history.chain,
      ),
    ),
  ];
}

/**
 * @param {Reservation} r
 * @param {Child} status
 */
const reservationFacts = (r, status) =>
  facts([
    [say("State"), status],
    [say("Port"), link({port: r.port}, portName(r.port))],
    [say("Pad"), r.pad],
    [
      r.movement === "any" ? say("Time") : sayWord(MOVEMENTS, r.movement),
      `${date(r.start)}–${clock(r.end)}`,
    ],
    [say("Clearance requested"), r.asked > 0 && clock(r.asked, true)],
    ...reservationRows(
      r,
      r.aircraft && link({aircraft: r.aircraft}, r.aircraft),
    ),
    [
      say("Flight"),
      r.pair &&
        link(
          {reservation: r.pair},
          r.movement === "departure" ? say("Its landing") : say("Its take-off"),
        ),
    ],
    [say("Id"), idShape(r.reservation)],
  ]);

/**
 * @param {Reservation} r
 * @param {AsOf} [asOf] none: only the evaluator has the reservation
 */
function statusShape(r, asOf) {
  const state = el("b", {}, stateOf(r));
  // The server has no such live reservation, but the history has no end yet.
  if (!asOf) return hasEnded(r) ? [state, unverifiedShape()] : say("unknown");

  const height = number(asOf.height);
  return asOf.stale && !hasEnded(r)
    ? [
        say("unknown"),
        note(say("last verified state: {0}, in block {1}", stateOf(r), height)),
      ]
    : [state, note(say("verified as of block {0}", height))];
}

/**
 * The server's own state is verified, so it wins over the evaluator's.
 * @param {Place} place
 * @param {Context} context
 * @returns {Promise<View>}
 */
async function reservationView({reservation: id}, {state, preview}) {
  const asked = settle(loadHistory(id));
  let verified = await loadLive(id);

  /**
   * @param {LoadedHistory} history
   * @returns {View}
   */
  function view(history) {
    const last = history.value?.changes.at(-1);
    const r = verified?.flight ?? last;
    const asOf = verified?.as_of;

    return {
      // The server and the evaluator can be at different blocks.
      canChange: !hasEnded(r) || canGrow(history),
      content: () => [
        !hasEnded(r) && staleShape(asOf),
        reservationFacts(r, statusShape(r, asOf)),
        el("h3", {}, say("History"), unverifiedShape()),
        historyShape(state, history),
      ],
    };
  }

  if (verified) preview(view({}));
  const history = await asked;
  if (history.error) verified ??= await loadEnded(id);
  if (verified || history.value?.changes.length > 0) return view(history);
  if (history.error) throw history.error;
  return {
    message: () => say("No reservation has this id."),
    content: () => [idShape(id), gapNotes(history.value)],
    canChange: true,
  };
}

// ---- transactions ----

/**
 * Return a transaction's operations. One refusal undoes all of an atomic one.
 * @param {Transaction} tx
 */
const operationsOf = (tx) =>
  tx.ops.map((op) => ({
    ...op,
    operator: tx.operator,
    code: tx.code === "granted" || op.code !== "granted" ? op.code : tx.code,
  }));

/** @param {Transaction} tx */
const signerOf = (tx) =>
  signerText(
    actorName(tx.operator, tx.ops[0]?.port) ?? short(tx.wallet),
    tx.device,
  );

/** @param {Transaction["ops"][number]} op */
const operationText = (op) =>
  [
    kindText(op),
    portName(op.port),
    op.pad,
    op.name,
    op.start && span(op.start, op.end),
    op.aircraft,
  ]
    .filter(Boolean)
    .join(" ");

/**
 * @param {Transaction} tx
 * @param {Block} block
 * @param {Place} place
 * @param {Refusals} refusals
 */
const transactionShape = (tx, block, {chain}, refusals) => [
  facts([
    [say("Signed by"), signerOf(tx)],
    [
      say("Block"),
      [
        link({block: block.height, chain}, number(block.height)),
        note(say("final, verified by this server")),
      ],
    ],
    [say("Time"), moment(block.time)],
    [say("Id"), idShape(tx.id)],
  ]),
  el("h3", {}, say("Operations")),
  el(
    "ol",
    {class: "operations"},
    operationsOf(tx).map((op) =>
      el(
        "li",
        {},
        el("p", {}, operationText(op)),
        explainOperation(op, refusals),
        op.reservation &&
          linkRow(
            link(
              {reservation: op.reservation},
              say("Reservation {0}", short(op.reservation) + "…"),
            ),
          ),
      ),
    ),
  ),
];

/**
 * @param {Block} block
 * @param {Place} place
 * @param {Context} context
 * @returns {Promise<View>}
 */
async function transactionView(block, place, {state, refusals, preview}) {
  const txs = block.transactions.filter((tx) => tx.id === place.tx);
  if (txs.length === 0)
    return {
      message: () => say("This block has no transaction with that id."),
      content: () =>
        linkRow(
          blockLink(block.height, place.chain),
          link({q: place.tx}, say("Search the whole ledger")),
        ),
    };

  const changed = txs
    .flatMap(operationsOf)
    .filter((op) => op.code === "granted" && op.reservation);
  const ids = [...new Set(changed.map((op) => op.reservation))].slice(
    0,
    HISTORIES_MAX,
  );
  /**
   * @param {LoadedHistory[]} histories
   * @returns {View}
   */
  const view = (histories) => ({
    canChange: histories.some(canGrow),
    content: () => [
      txs.map((tx) => transactionShape(tx, block, place, refusals)),
      ids.map((id, i) => [
        el(
          "h3",
          {},
          say("History of the reservation {0}", short(id) + "…"),
          unverifiedShape(),
        ),
        historyShape(state, histories[i] ?? {}),
      ]),
    ],
  });

  preview(view([]));
  return view(await Promise.all(ids.map((id) => settle(loadHistory(id)))));
}

/**
 * Return the place of the transaction that has changed a reservation. If the
 * receipts do not identify it, return that of the block.
 * @param {Block} block
 * @param {Place} place
 * @returns {Place}
 */
function causeOf(block, {chain, reservation, cause}) {
  /** @param {boolean} mustName */
  const find = (mustName) =>
    block.transactions.filter((tx) =>
      operationsOf(tx).some(
        (op) =>
          op.code === "granted" &&
          op.kind === cause &&
          (!mustName || op.reservation === reservation),
      ),
    );

  const only = [find(true), find(false)].find((txs) => txs.length === 1);
  return {block: block.height, chain, tx: only?.[0].id};
}

// ---- blocks ----

/**
 * @param {NetworkState} state
 * @param {Place} place
 */
function neighbours(state, {block, chain}) {
  const others = (state.network?.chains ?? [])
    .map((each) => each.chain)
    .filter((name) => name !== (chain || state.network.chain));
  return linkRow(
    block > 1 && link({block: 1, chain}, say("First block")),
    block > 1 && link({block: block - 1, chain}, say("Previous block")),
    link({block: block + 1, chain}, say("Next block")),
    others.map((name) =>
      link(
        {block, chain: name === state.network.chain ? "" : name},
        say("Same height on {0}", name),
      ),
    ),
  );
}

/**
 * @param {Block & Partial<SignedBlock>} block
 * @param {Place} place
 * @param {Context} context
 */
function blockShape(block, place, {state, refusals}) {
  const {chain} = place;
  /** @param {Transaction} tx */
  const row = (tx) =>
    el(
      "li",
      {},
      link({block: block.height, chain, tx: tx.id}, idShape(tx.id)),
      operationsOf(tx).map((op) =>
        el(
          "p",
          {},
          `${signerOf(tx)} ${operationText(op)}`,
          op.code !== "granted" && ` – ${refusals(op.code)}`,
        ),
      ),
    );

  return [
    neighbours(state, place),
    facts([
      [say("Proof"), say("signed by a quorum, verified by this server")],
      [say("Time"), moment(block.time)],
      [say("Proposer"), block.proposer_name ?? idShape(block.proposer)],
      [
        say("Signers"),
        block.signers?.map(({name, key}) => name ?? short(key)).join(", "),
      ],
      [say("Hash"), idShape(block.hash)],
      [
        say("Parent"),
        block.height > 1
          ? link({block: block.height - 1, chain}, idShape(block.parent))
          : [idShape(block.parent), note(say("the id of the network"))],
      ],
    ]),
    el("h3", {}, say("Transactions")),
    block.txs === 0
      ? note(say("This block has no transactions."))
      : el("ol", {class: "transactions"}, block.transactions.map(row)),
  ];
}

/**
 * Show a block that is not final, from the nodes' reports.
 * @param {Block | null} final the final block at that height
 * @param {Place} place
 * @param {NetworkState} state
 * @returns {View}
 */
function reportedView(final, place, state) {
  const {block: height, chain, hash = ""} = place;
  const tree =
    chainsOf(state).find((each) => each.network?.chain === chain) ?? state;
  const blocks = [...tree.blocks.values()].filter(
    (block) =>
      block.height === height &&
      block.hash.startsWith(short(hash)) &&
      !final?.hash.startsWith(block.hash),
  );

  return {
    canChange: !final,
    message: () =>
      final
        ? blocks.length > 0
          ? say(
              "This block was lost: it was reverted, and another block is final at its height.",
            )
          : say(
              "The final block at this height has a different hash. Either the address is wrong, or its block was reverted.",
            )
        : blocks.length > 0
          ? say(
              "This block is not final, and can still be reverted. Its signers and transactions appear when it is final.",
            )
          : say(
              "No final block has this height yet. The newest is block {0}.",
              number(tree.verified),
            ),
    content: () => [
      linkRow(
        final
          ? link({block: height, chain}, say("The final block"))
          : tree.verified > 0 &&
              link({block: tree.verified, chain}, say("Newest final block")),
      ),
      blocks.map((block) =>
        facts([
          [
            say("Proof"),
            [
              say("none: this block is only reported by a node"),
              unverifiedShape(),
            ],
          ],
          [say("Proposer"), block.by ?? say("unknown")],
          [say("Hash"), idShape(block.hash + "…")],
          [
            say("Parent"),
            block.parent &&
              height > 1 &&
              link(
                {block: height - 1, chain, hash: block.parent},
                idShape(block.parent + "…"),
              ),
          ],
        ]),
      ),
    ],
  };
}

/**
 * Show a block, or a transaction in it. If the nodes are down, the page may
 * have the block from its stream, but not the signers.
 * @param {Place} place
 * @param {Context} context
 * @returns {Promise<View>}
 */
async function blockView(place, context) {
  const {state} = context;
  const streamed = !place.chain && state.details.get(place.block);
  const whole = streamed && streamed.txs === streamed.transactions.length;
  const {value, error} =
    whole && place.tx ? {} : await settle(loadBlock(place.block, place.chain));
  const block = value ?? (whole ? streamed : null);

  if (!block && error) throw error;
  if (!block?.hash.startsWith(place.hash ?? ""))
    return reportedView(block, place, state);
  if (place.tx) return transactionView(block, place, context);
  if (place.reservation) return {redirect: causeOf(block, place)};
  return {
    message:
      error &&
      (() => `${say("The signers are unavailable.")} ${failureText(error)}`),
    content: () => blockShape(block, place, context),
    canChange: !value && !isPermanent(error),
  };
}

// ---- aircraft and ports ----

/**
 * @param {Place} place
 * @param {Context} context
 * @returns {Promise<View>}
 */
async function aircraftView({aircraft: id}, {preview}) {
  const asked = settle(loadAircraftLog(id));
  const {aircraft, operator, reservations, as_of} = await loadAircraft(id);
  const live = reservations
    .map((r) => ({...r, aircraft: ""}))
    .sort((a, b) => a.start - b.start);

  /**
   * @param {Awaited<typeof asked>} log
   * @returns {View}
   */
  const view = ({value: log, error}) => ({
    title: () => say("Aircraft {0}", aircraft),
    canChange: true,
    content: () => [
      staleShape(as_of),
      facts([[say("Operator"), operatorName(operator)]]),
      slotList(say("Live reservations"), live, say("None.")),
      error && el("p", {class: "problem"}, failureText(error)),
      log && [
        slotList(
          [say("Ended in the last {0} days", LOG_DAYS), unverifiedShape()],
          log.reservations.filter(hasEnded).reverse(),
          say("None that you may read."),
        ),
        gapNotes(log),
      ],
    ],
  });

  preview(view({}));
  return view(await asked);
}

/**
 * @param {Place} place
 * @returns {Promise<View>}
 */
async function portView({port: name}) {
  const port = await loadPort(name);
  if (!port) return {message: () => say("No port has this name.")};

  learn("port", port);
  const query = {port: name, limit: ROWS_MAX + 1};
  const {reservations, as_of} = await get("reservations", query);
  return {
    title: () => say("Port {0}", fullName(port)),
    canChange: true,
    content: () => [
      staleShape(as_of),
      portButton(name),
      slotList(say("Live reservations"), reservations, say("None.")),
    ],
  };
}

// ---- the search ----

/** @param {string} text */
function notFoundText(text) {
  const {id, hash, prefix} = parseQuery(text);
  if (id) return say("No reservation or transaction has this id.");
  if (hash) return say("No block has this hash.");
  return prefix
    ? say(
        "Nothing was found. A search for a shortened id covers only recent blocks and the items on this page. Paste all 32 digits of an id, or all 64 digits of a hash.",
      )
    : say(
        "Nothing was found. Enter a reservation id, a transaction id, a block height or hash, a port or an aircraft.",
      );
}

/**
 * Search, and show the first matching transaction until the search has ended.
 * @param {string} text
 * @param {Context} context
 */
async function searchWithPreview(text, context) {
  let isSearching = true;
  /** @type {OnEarlyMatch} */
  function showMatch(block, place) {
    /** @param {View} view */
    const preview = (view) =>
      isSearching &&
      context.preview({
        ...view,
        message: () => say("Searching for other transactions with this id…"),
      });
    transactionView(block, place, {...context, preview}).then(preview);
  }

  const found = await search(context.state, text, showMatch);
  isSearching = false;
  return found;
}

/**
 * Repeat the search for an id or a hash that is not found, because the node may
 * lack the newest block. After a temporary failure, the whole view is repeated.
 * @param {string} text
 * @param {Context} context
 */
async function searchRepeatedly(text, context) {
  const {id, hash} = parseQuery(text);
  let found = await searchWithPreview(text, context);

  for (const ms of id || hash ? REPEATS_MS : []) {
    const {matches, pending, failures} = found;
    if (matches.length + pending.length > 0 || !failures.every(isPermanent))
      break;
    await wait(ms);
    found = await searchWithPreview(text, context);
  }
  return found;
}

/**
 * @param {Place} place
 * @param {Context} context
 * @returns {Promise<View>}
 */
async function searchView({q}, context) {
  const {matches, failures, pending, hasGaps} = await searchRepeatedly(
    q,
    context,
  );
  const typed = () => idShape(q);

  if (matches.length === 1) return {redirect: matches[0].place};
  if (matches.length > 1)
    return {
      message: () => say("There are several matches. Choose one."),
      content: () =>
        el(
          "ul",
          {},
          matches
            .slice(0, ROWS_MAX)
            .map(({place, label}) => el("li", {}, link(place, label()))),
        ),
    };

  if (pending.length > 0)
    return {
      canChange: true,
      content: typed,
      message: () =>
        pending[0] > 0
          ? say(
              "A node reports this transaction in block {0}, which is not final. The transaction appears here when it is final.",
              number(pending[0]),
            )
          : say(
              "A node reports that this transaction waits for a block. The transaction appears here when it is final.",
            ),
    };
  if (failures.length > 0)
    return {
      canChange: !failures.every(isPermanent),
      content: typed,
      message: () =>
        `${say("Nothing was found, but the search is incomplete.")} ${failureText(failures[0])}`,
    };
  return {
    message: () => notFoundText(q),
    content: () => [
      typed(),
      hasGaps &&
        note(
          say(
            "The search may be incomplete: the nodes or the evaluator lack some older blocks, or a node has reported a wrong block.",
          ),
        ),
    ],
  };
}

// ---- any place ----

/**
 * @param {Place} place
 * @returns {string}
 */
export function titleOf({block, chain, tx, reservation, aircraft, port}) {
  if (block) {
    const title = tx ? say("Transaction") : say("Block {0}", number(block));
    return chain ? say("{0} on the chain {1}", title, chain) : title;
  }
  if (reservation) return say("Reservation");
  if (aircraft) return say("Aircraft {0}", aircraft);
  return port ? say("Port {0}", port) : say("Search");
}

/** @param {Place} place */
function loaderOf({block, reservation, aircraft, port}) {
  if (block) return blockView;
  if (reservation) return reservationView;
  if (aircraft) return aircraftView;
  return port ? portView : searchView;
}

/**
 * A failure replaces all data of the view, so that no old data stays visible.
 * @param {Place} place
 * @param {Context} context
 * @returns {Promise<View>}
 */
export const loadView = (place, context) =>
  loaderOf(place)(place, context).catch((error) => ({
    message: () => failureText(error),
    canChange: !isPermanent(error),
  }));
