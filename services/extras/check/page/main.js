// The offline checker. It keeps the bytes of the last clearance, and never a
// verdict: each drawing verifies them again, for the present time.
import {unpackModule} from "../../../../run/cmake/wasm/unpack.js";
import {el, fill} from "../../web/page/common/dom.js";
import {offerUpdates} from "../../web/page/common/updates.js";
import {loadVerifier} from "../../web/page/common/verifier.js";
import {
  N_,
  change,
  say,
  settings,
  translatePage,
} from "../../web/page/common/words.js";
import {openNetwork} from "./network.js";
import {createReader} from "./reader.js";
import {detailsOf, fact, grouped, titleOf} from "./verdict.js";
/** @import {Verifier} from "../../web/page/common/verifier.js" */

const FILE_BYTES_MAX = (4 << 20) + 1; // the verifier refuses so many
const IS_SERVED = location.protocol.startsWith("http"); // or it is a file

/** @param {string} id */
const $ = (id) => document.getElementById(id);
/** @param {string} id */
const input = (id) => /** @type {HTMLInputElement} */ ($(id));
/** @param {File} file */
const bytesOf = async (file) =>
  new Uint8Array(await file.slice(0, FILE_BYTES_MAX).arrayBuffer());

/** @type {Verifier} */
let verifier;
/** @type {ReturnType<typeof openNetwork>} */
let network;
/** @type {ReturnType<typeof createReader>} */
let reader;
/** @type {Uint8Array | string | null} */
let given = null; // the clearance: bytes or a text
/** @type {{kind: string, stop: AbortController} | null} */
let search = null; // the search for a code that runs now
/** @type {Record<string, Parameters<typeof say>>} */
let problems = {}; // by the id of their element: the arguments of say()
/** @type {number} */
let timer;
let drawUpdate = () => {};

// ---- drawing ----

function drawWords() {
  translatePage();
  document.title = "Perch " + say("clearance check");
  for (const element of document.querySelectorAll(".problem"))
    fill(element, problems[element.id] && say(...problems[element.id]));
}

function drawResult() {
  clearTimeout(timer);
  $("result").hidden = given === null;
  if (given === null) return;

  const now = Date.now();
  const result = verifier.checkClearance(given, {at: now}, settings.language);
  $("result").dataset.verdict = result.verdict;
  fill($("verdict"), titleOf(result));
  fill($("grant"), detailsOf(result, network.known, now));

  // Draw again when a second of the time that is left has passed.
  const left = (result.clearance?.until ?? 0) - now;
  timer = setTimeout(drawResult, (left > 0 && left % 1000) || 1000);
}

function drawReading() {
  const isFilming = search?.kind === "camera";
  $("reading").hidden = !network.known;
  $("video").hidden = !isFilming;
  fill(
    $("camera"),
    isFilming ? say("Stop the camera") : say("Scan with the camera"),
  );
  fill(
    $("progress"),
    search &&
      (isFilming
        ? say("Hold still, and let the code fill most of the picture.")
        : say("Looking for the code…")),
  );
}

function drawNetwork() {
  const {known, isStored} = network;
  $("network").hidden = false;
  $("members").hidden = !known;
  $("downloads").hidden = !IS_SERVED;
  $("genesis").classList.toggle("primary", !known);
  fill(
    $("genesis").firstElementChild,
    known ? say("Another genesis") : say("Choose the genesis file"),
  );
  fill(
    $("network-title"),
    known ? say("Network: {0}", known.name) : say("First, choose the network"),
  );
  fill(
    $("known"),
    !known
      ? el(
          "p",
          {},
          say(
            "The genesis is the file that defines a network. Get it from " +
              "somebody whom you trust, not from the pilot. This browser " +
              "stores the file.",
          ),
        )
      : [
          el(
            "dl",
            {class: "facts"},
            fact(say("Id"), grouped(known.id), "hex"),
            fact(
              say("Voting nodes"),
              known.changed
                ? say(
                    "{0}, since block {1}",
                    known.voters.length,
                    known.changed,
                  )
                : say(
                    "{0}, as in the genesis",
                    known.voters.length,
                    known.changed,
                  ),
            ),
          ),
          el(
            "p",
            {class: "note"},
            say(
              "Compare the id once with the one that the network's authority " +
                "publishes. If the nodes change, get GENESIS.members from somebody " +
                "whom you trust: until then, the signatures of removed nodes still " +
                "count here.",
            ),
          ),
          !isStored &&
            el(
              "p",
              {},
              say(
                "This browser cannot remember the network. Choose its files again next time.",
              ),
            ),
        ],
  );
}

function draw() {
  drawWords();
  drawUpdate();
  if (network) {
    drawResult();
    drawReading();
    drawNetwork();
  }
}

// ---- the clearance ----

function stopSearch() {
  search?.stop.abort();
  search = null;
}

function showResult() {
  if (given !== null) {
    $("result").focus({preventScroll: true});
    scrollTo(0, 0);
  }
}

/**
 * Check what find(signal) gives. The last result goes at once, so that nobody
 * takes it for that of the new clearance.
 * @param {string} kind
 * @param {(signal: AbortSignal) => typeof given | Promise<typeof given>} find
 */
async function check(kind, find) {
  stopSearch();
  const stop = new AbortController();
  [search, given, problems] = [{kind, stop}, null, {}];
  draw();

  let found = null,
    problem = N_(
      "No QR code was found. Use a sharp picture of the whole code, with " +
        "its white margin.",
    );
  try {
    found = await find(stop.signal);
  } catch {
    problem =
      kind === "camera"
        ? N_(
            "The camera is not available. Allow it in the browser; it " +
              "never works at an http: address. You can also take a photo, " +
              "and choose it here.",
          )
        : N_(
            "The browser cannot read this file. Choose it again, or " +
              "choose another file.",
          );
  }
  if (stop.signal.aborted) return;
  [search, given] = [null, found];
  problems = found === null ? {"reading-problem": [problem]} : {};
  draw();
  showResult();
}

/** @param {File} file */
const checkFile = (file) =>
  check("file", (signal) =>
    file.type.startsWith("image/")
      ? reader.fromPicture(file, signal)
      : bytesOf(file),
  );

function switchCamera() {
  if (search?.kind !== "camera")
    return check("camera", (signal) =>
      reader.fromCamera(/** @type {HTMLVideoElement} */ ($("video")), signal),
    );
  stopSearch();
  draw();
}

// ---- the network ----

/**
 * Run `action` with the bytes, and show the text `failed` if it throws.
 * @param {Uint8Array | Promise<Uint8Array>} bytes
 * @param {string} failed
 * @param {(bytes: Uint8Array) => void} action
 */
async function changeNetwork(bytes, failed, action) {
  problems = {};
  try {
    action(await bytes);
  } catch (error) {
    problems = {"network-problem": [failed, error.message]};
  }
  draw();
  if (!problems["network-problem"]) showResult();
}

/** @param {Uint8Array | Promise<Uint8Array>} bytes */
const useGenesis = (bytes) =>
  changeNetwork(
    bytes,
    N_(
      "This is not a genesis file. Use an unchanged copy of the network's " +
        "file. ({0})",
    ),
    network.setGenesis,
  );

/** @param {Uint8Array | Promise<Uint8Array>} bytes */
const useMembers = (bytes) =>
  changeNetwork(
    bytes,
    N_(
      "This is not the file GENESIS.members of this network, or it is " +
        "damaged. Get a new copy. ({0})",
    ),
    (file) => {
      if (!network.addMembers(file))
        problems = {
          "network-problem": [
            N_("This file contains no newer change to the set of nodes."),
          ],
        };
    },
  );

// ---- the start ----

/**
 * @param {string} id
 * @param {(file: File) => void} action
 */
function onFile(id, action) {
  $(id).onchange = () => {
    const [file] = input(id).files;
    input(id).value = ""; // so that the same file can be chosen again
    if (file) action(file);
  };
}

function listen() {
  $("camera").onclick = switchCamera;
  onFile("clearance-file", checkFile);
  $("use-clearance").onclick = () =>
    check("text", () => input("clearance-text").value);
  onFile("genesis-file", (file) => useGenesis(bytesOf(file)));
  onFile("members-file", (file) => useMembers(bytesOf(file)));
  // A copied text often loses its last newline, which is part of the id.
  $("use-genesis").onclick = () =>
    useGenesis(
      new TextEncoder().encode(
        input("genesis-text").value.replace(/\n?$/, "\n"),
      ),
    );

  // A phone stops the timers of a hidden page.
  document.addEventListener("visibilitychange", () => {
    if (document.hidden && search?.kind === "camera") stopSearch();
    draw();
  });
}

// A downloaded file has nothing beside it, so its HTML must not name these.
function makeInstallable() {
  for (const link of [
    {rel: "manifest", href: "check.webmanifest"},
    {rel: "apple-touch-icon", href: "check.png"},
  ])
    document.head.append(Object.assign(document.createElement("link"), link));
  drawUpdate = offerUpdates(
    $("update"),
    new URL(".", location.href),
    () => search !== null,
  );
}

async function start() {
  verifier = await loadVerifier(unpackModule("verifier"));
  reader = createReader(await unpackModule("reader"));
  network = openNetwork(verifier);
  listen();
}

$("language").onclick = () => {
  change("language", settings.language === "ja" ? "en" : "ja");
  draw();
};
if (IS_SERVED) makeInstallable();
draw();
start()
  .catch((error) => {
    problems = {
      failure: [
        N_("This browser cannot run the check. Use a newer one. ({0})"),
        error.message,
      ],
    };
  })
  .then(draw);
