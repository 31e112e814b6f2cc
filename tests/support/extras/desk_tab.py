"""tests/support/extras/desk_tab.py -- a tab of the desk that lists and changes flights."""

import contextlib
import os
from pathlib import Path

from cluster import until
from desk import Desk
from pyclient import now_ms
from signer import Signer

CLEARANCE_MS = 290000
GREEN, AMBER, CALM, SETBACK = [660, 990], [1400] * 4, [440], [990, 740, 520]  # Hz
# It runs before the page's scripts, and again after a reload.
#   fault.row          fields that replace those of the pilot's row
#   fault.list         the same for the list, by reservation; null drops a row, also as
#                      the other half of the pilot's row
#   fault.lost         POST /transactions loses its "request" or its "answer"
#   fault.wall, steady ms that are added to the device's clocks
#   fault.full         the disk takes nothing
#   fault.hang         requests whose address has this text wait
#   fault.hold, held   pushed confirmations wait; [time, deliver()] for each
#   database           the page's connection to its IndexedDB
#   sent               the last transaction
#   pushed             the last row that the server has pushed
#   reasons            all that the pilot's view has shown
#   wasStill           the pilot's view has excluded a start
#   greens             [time, whether the view is green] for each change of that
#   tones, buzzes      the frequencies that have sounded; the vibrations' patterns
FAULTS = """
window.fault = JSON.parse(sessionStorage.fault ?? "{}");
window.reasons = new Set();
window.wasStill = false;
Object.assign(window, {greens: [], tones: [], buzzes: [], held: []});
new MutationObserver(() => {
    reasons.add(document.querySelector("#verdict")?.dataset.reason);
    wasStill ||= document.querySelector("#verdict.still") !== null;
    const isGreen = document.querySelector("#verdict.cleared") !== null;
    if (isGreen !== greens.at(-1)?.[1])
        greens.push([Date.now(), isGreen]);
}).observe(document, {subtree: true, childList: true, attributes: true});

navigator.vibrate = (pattern) => buzzes.push(pattern);
const {start} = OscillatorNode.prototype;
OscillatorNode.prototype.start = function (at) {
    tones.push(this.frequency.value);
    start.call(this, at);
};

const [wall, steady, load] = [Date.now, performance.now, fetch];
Date.now = () => wall() + (fault.wall ?? 0);
performance.now = () => steady.call(performance) + (fault.steady ?? 0);
const {transaction} = IDBDatabase.prototype;
IDBDatabase.prototype.transaction = function (table, mode, options) {
    window.database = this;
    if (fault.full && mode === "readwrite")
        throw new DOMException("full", "QuotaExceededError");
    return transaction.call(this, table, mode, options);
};
const falsify = (honest) => ({...honest, flight: {...honest.flight, ...fault.row},
    other: fault.list?.[honest.other?.reservation] === null ? null : honest.other});
const {addEventListener: listen} = EventSource.prototype;
EventSource.prototype.addEventListener = function (type, take) {
    if (type !== "flight" && type !== "times")
        return listen.call(this, type, take);
    if (type === "flight")
        this.takeWhole = (answer) => take({data: JSON.stringify(answer)});
    listen.call(this, type, (event) => {
        const honest = this.honest = {...this.honest, ...JSON.parse(event.data)};
        const wasFaulty = this.isFaulty;
        window.pushed = honest.flight;
        this.isFaulty = fault.hold || fault.row || fault.list;
        if (fault.hold)
            held.push([Date.now(), () => take(event)]);
        else if (this.isFaulty || wasFaulty)
            this.takeWhole(falsify(honest));
        else
            take(event);
    });
};
window.fetch = async (address, options) => {
    // As in a large network, only a search finds the ports of the tests.
    if (/\\/ports(\\?(?!.*(prefix|limit)=)|$)/.test(address))
        address = new URL("?skip=256", address);
    while (fault.hang && String(address).includes(fault.hang))
        await new Promise((done) => setTimeout(done, 100));
    const {row, lost, list} = fault, isSent = /transactions$/.test(address);
    if (list && /flights\\?/.test(address)) {
        const all = await (await load(address.href.split("&after")[0])).json();
        return Response.json({...all, flights: all.flights
            .filter((one) => list[one.reservation] !== null)
            .map((one) => ({...one, ...list[one.reservation]}))});
    }
    const answer = isSent && lost === "request" || await load(address, options);
    if (isSent)
        window.sent = options.body;
    if (isSent && lost)
        throw new TypeError("lost");
    if (!(row || list) || !/flights\\/\\w+$/.test(address))
        return answer;
    return Response.json(falsify(await answer.json()));
};
"""
READ_QR = """
const [png, done] = arguments;
createImageBitmap(new Blob([Uint8Array.from(atob(png), (c) => c.charCodeAt(0))]))
    .then((picture) => {
        const {width, height} = picture;
        const canvas = new OffscreenCanvas(width, height).getContext("2d");
        canvas.drawImage(picture, 0, 0);
        done(jsQR(canvas.getImageData(0, 0, width, height).data, width, height,
            {inversionAttempts: "dontInvert"})?.data);
    });
"""


class Tab(Desk):
    """alice's tab, and the other parties."""

    def __init__(self, driver, cluster, is_accessible, at=None, party="alice"):
        self.cluster, self.is_accessible = cluster, is_accessible
        self.files = cluster.base / "files"
        self.signers = {
            name: Signer(cluster, name) for name in ("alice", "bob", "haneda", "kansai", "naha")
        }
        driver.execute_cdp_cmd(
            "Page.addScriptToEvaluateOnNewDocument", {"source": f"if (location.host) {{{FAULTS}}}"}
        )
        driver.execute_cdp_cmd(
            "Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(self.files)}
        )
        driver.execute_cdp_cmd(
            "Browser.grantPermissions",
            {"permissions": ["clipboardReadWrite", "clipboardSanitizedWrite"]},
        )
        super().__init__(driver, cluster, party, at=at)

    def fault(self, **fault):
        self.run("sessionStorage.fault = JSON.stringify(fault = arguments[0])", fault)

    def lists(self, changes):
        """Let the server change its list, and the page ask for it."""
        self.fault(list=changes)
        self.run("document.dispatchEvent(new Event('visibilitychange'))")

    def reload_without_fault(self):
        self.run("sessionStorage.removeItem('fault')")
        self.reload()

    def get(self, path):
        return self.driver.execute_async_script(
            "fetch('/api/v1/' + arguments[0]).then((answer) => answer.json()).then(arguments[1])",
            path,
        )

    def row(self, reservation, **fields):
        """Wait until the honest server's row has these fields, and return it."""

        def find():
            row = self.get("flights/" + reservation).get("flight", {})
            return row.items() >= fields.items() and row

        return until(find, 20, f"a row with {fields}")

    def has_row(self, row):
        """Wait until the page has this row. A request names the version that it shows."""
        version = row["version"]
        until(lambda: self.run("return window.pushed?.version") == version, 20, "the row is pushed")

    def download(self, selector):
        """Press a button, and return the path of its file."""

        def find():
            """The browser makes an empty file first, and then replaces it."""
            return [
                file.path
                for file in os.scandir(self.files)
                if file.name not in before
                and file.name[0] != "."
                and not file.name.endswith(".crdownload")
                and file.stat().st_size
            ]

        Path(self.files).mkdir(parents=True, exist_ok=True)
        before = set(os.listdir(self.files))
        self.press(selector)
        return until(find, 30, "a file from " + selector)[0]

    def scan(self, selector):
        """Read a QR code from the screen's pixels. It needs npm's jsqr in cluster.base."""

        def picture():
            self.run("document.querySelector(arguments[0])?.scrollIntoView()", selector)
            return self.driver.execute_async_script(READ_QR, self.driver.get_screenshot_as_base64())

        self.run((self.cluster.base / "node_modules/jsqr/dist/jsQR.js").read_text())
        return until(picture, 30, "the QR code can be read")

    def sounds(self, tones):
        """The last signal has these tones, and the device vibrates with each."""
        until(lambda: self.run("return tones")[-len(tones) :] == tones, 20, f"the tones {tones}")
        assert len(self.run("return buzzes.at(-1)")) == 2 * len(tones)

    def looks(self, name):
        self.check_looks(self.is_accessible, name)

    def close_notices(self):
        self.run("document.querySelectorAll('#notices button').forEach((button) => button.click())")

    def do(self, party, rule, reservation, **fields):
        code = self.signers[party].do(rule, reservation=bytes.fromhex(reservation), **fields)[0]
        assert code == "granted", f"{rule}: {code}"

    def report(self, rule, row, **fields):
        """Report a row's movement as its port does. See Signer.report."""
        port = self.signers[row["port"]]
        code = port.report(rule, row["port"], row["pad"], row["aircraft"], **fields)[0]
        assert code == "granted", f"{rule}: {code}"

    def request(self, party, reservation, **seen):
        """Ask for a clearance as another device does. Return the word of the outcome."""
        row = self.row(reservation)
        fields = {name: row[name] for name in ("port", "pad", "version")} | seen
        fields |= {"reservation": bytes.fromhex(reservation)}
        movement = 1 if row["movement"] == "departure" else 2
        return self.signers[party].do("op_request_clearance", movement=movement, **fields)[0]

    def shows(self, reason, text=""):
        self.sees(f"#verdict[data-reason={reason}]", text)

    def ask(self, reservation):
        """Ask for a clearance. Return the row with the open request."""
        self.press("#request .sign")
        return self.asked(reservation)

    def asked(self, reservation):
        return until(
            lambda: (row := self.row(reservation))["asked"] and row, 20, "the request is open"
        )

    def clear(self, row):
        """Answer an open request. Return the row with the clearance."""
        is_departure = row["movement"] == "departure"
        until(lambda: now_ms() > row["start"], 60, "the slot begins")
        self.do(
            row["port"],
            "op_clear",
            row["reservation"],
            nonce=row["nonce"],
            movement=1 if is_departure else 2,
            measured=now_ms(),
            until=min(now_ms() + CLEARANCE_MS, row["end"]),
            pad_state=2 if is_departure else 1,
            on_pad=row["aircraft"] if is_departure else "",
        )
        return self.row(row["reservation"], state="cleared")

    @contextlib.contextmanager
    def never_cleared(self):
        self.run("reasons.clear()")
        yield
        assert not self.run("return reasons.has('cleared')"), "it was cleared"
