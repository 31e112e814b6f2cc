// The offline checker. It keeps the bytes of the last clearance, and never a
// verdict: each drawing verifies them again, for the present time.
import {unpackModule} from "../../../run/wasm/unpack.js";
import {el, fill, set} from "../../web/page/common/dom.js";
import {loadVerifier} from "../../web/page/common/verifier.js";
import {change, say, settings} from "../../web/page/common/words.js";
import {openNetwork} from "./network.js";
import {createReader} from "./reader.js";
import {detailsOf, fact, grouped, titleOf} from "./verdict.js";
import "./words.js";

const FILE_BYTES_MAX = (4 << 20) + 1; // the verifier refuses so many

const $ = (id) => document.getElementById(id);
const bytesOf = async (file) =>
  new Uint8Array(await file.slice(0, FILE_BYTES_MAX).arrayBuffer());

let verifier, network, reader;
let given = null; // the clearance: bytes or a text
let search = null; // the search for a code that runs now: {kind, stop}
let problems = {}; // by the id of their element: the arguments of say()
let timer;

// ---- drawing ----

function drawWords() {
  const other = settings.language === "ja" ? "en" : "ja";
  document.documentElement.lang = settings.language;
  document.title = "Perch " + say("check_title");
  set($("language"), {lang: other});
  fill($("language"), other === "ja" ? "日本語" : "English");
  for (const element of document.querySelectorAll("[data-say]"))
    fill(element, say(element.dataset.say));
  for (const element of document.querySelectorAll("[data-label]"))
    set(element, {"aria-label": say(element.dataset.label)});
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
  fill($("camera"), say(isFilming ? "check_stop" : "check_camera"));
  fill(
    $("progress"),
    search && say(isFilming ? "check_aim" : "check_searching"),
  );
}

function drawNetwork() {
  const {known, isStored} = network;
  $("network").hidden = false;
  $("members").hidden = !known;
  $("downloads").hidden = !location.protocol.startsWith("http");
  $("genesis").classList.toggle("primary", !known);
  fill(
    $("genesis").firstChild,
    say(known ? "check_other_genesis" : "check_genesis"),
  );
  fill(
    $("network-title"),
    known ? say("check_network", known.name) : say("check_first"),
  );
  fill(
    $("known"),
    !known
      ? el("p", {}, say("check_first_why"))
      : [
          el(
            "dl",
            {class: "facts"},
            fact(say("check_id"), grouped(known.id), "hex"),
            fact(
              say("check_voters"),
              say(
                known.changed ? "check_voters_changed" : "check_voters_first",
                known.voters.length,
                known.changed,
              ),
            ),
          ),
          el("p", {class: "note"}, say("check_compare")),
          !isStored && el("p", {}, say("check_not_stored")),
        ],
  );
}

function draw() {
  drawWords();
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

// Check what find(signal) gives. The last result goes at once, so that nobody
// takes it for that of the new clearance.
async function check(kind, find) {
  stopSearch();
  const stop = new AbortController();
  [search, given, problems] = [{kind, stop}, null, {}];
  draw();

  let found = null,
    problem = "check_no_code";
  try {
    found = await find(stop.signal);
  } catch {
    problem = kind === "camera" ? "check_no_camera" : "check_unreadable";
  }
  if (stop.signal.aborted) return;
  [search, given] = [null, found];
  problems = found === null ? {"reading-problem": [problem]} : {};
  draw();
  showResult();
}

const checkFile = (file) =>
  check("file", (signal) =>
    file.type.startsWith("image/")
      ? reader.fromPicture(file, signal)
      : bytesOf(file),
  );

function switchCamera() {
  if (search?.kind !== "camera")
    return check("camera", (signal) => reader.fromCamera($("video"), signal));
  stopSearch();
  draw();
}

// ---- the network ----

// Run `action` with the bytes, and show the text `failed` if it throws.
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

const useGenesis = (bytes) =>
  changeNetwork(bytes, "check_bad_genesis", network.setGenesis);

const useMembers = (bytes) =>
  changeNetwork(bytes, "check_bad_members", (file) => {
    if (!network.addMembers(file))
      problems = {"network-problem": ["check_no_news"]};
  });

// ---- the start ----

function onFile(id, action) {
  $(id).onchange = () => {
    const [file] = $(id).files;
    $(id).value = ""; // so that the same file can be chosen again
    if (file) action(file);
  };
}

function listen() {
  $("camera").onclick = switchCamera;
  onFile("clearance-file", checkFile);
  $("use-clearance").onclick = () =>
    check("text", () => $("clearance-text").value);
  onFile("genesis-file", (file) => useGenesis(bytesOf(file)));
  onFile("members-file", (file) => useMembers(bytesOf(file)));
  // A copied text often loses its last newline, which is part of the id.
  $("use-genesis").onclick = () =>
    useGenesis(
      new TextEncoder().encode($("genesis-text").value.replace(/\n?$/, "\n")),
    );

  // A phone stops the timers of a hidden page.
  document.addEventListener("visibilitychange", () => {
    if (document.hidden && search?.kind === "camera") stopSearch();
    draw();
  });
}

async function start() {
  verifier = await loadVerifier(unpackModule("verifier"));
  reader = createReader(await unpackModule("reader"));
  network = openNetwork(verifier);
  listen();
}

$("language").onclick = () => {
  change("language", $("language").lang);
  draw();
};
draw();
start()
  .catch((error) => {
    problems = {failure: ["check_old_browser", error.message]};
  })
  .then(draw);
