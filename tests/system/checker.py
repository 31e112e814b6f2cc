#!/usr/bin/env python3
"""tests/system/checker.py -- the offline checker and verifier.js, in Chromium.
They get the clearances of a real network, and must agree with `perch-wallet
verify`. Exit code 77 (skipped) without Selenium, or before run/verifier.sh.
"""
import base64
import contextlib
import json
import os
import pathlib
import sys
import time
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
import certificate  # noqa: E402
import cluster  # noqa: E402
import pyclient  # noqa: E402
from browser import Page, address, axe, browser  # noqa: E402
from cluster import BIN, expect, until  # noqa: E402
from desk import Desk  # noqa: E402
from pyclient import h, pack, unpack  # noqa: E402

CHECKER = pathlib.Path(BIN, "..", "share", "perch", "check.html").resolve()
MINUTE = 60000
BFT = 2  # the number of the chain
# Return a JPEG of a phone's screen that shows a picture, as a camera takes it:
# turned, seen from the side, blurred, with a reflection and noise. `side` is the
# picture's size in the photo. The camera is three times as far from it.
PHOTOGRAPH = """
const [source, {width, height, side, turn, tilt, blur}, done] = arguments;
const image = Object.assign(new Image(), {src: source});
const penOf = (width, height) => Object.assign(document.createElement("canvas"),
  {width, height}).getContext("2d", {willReadFrequently: true});
image.decode().then(() => {
  const screen = penOf(image.width, image.width), pen = penOf(width, height);
  screen.drawImage(image, 0, 0);
  const shown = screen.getImageData(0, 0, image.width, image.width).data;
  const view = new DOMMatrix().translate(width / 2, height / 2).multiply(
    Object.assign(new DOMMatrix(), {m34: -1 / (3 * side)}))
    .rotate(0, tilt, 0).rotate(turn).scale(side).translate(-0.5, -0.5);
  const m = Object.assign(view, {m13: 0, m23: 0, m43: 0, m31: 0, m32: 0, m33: 1,
    m34: 0}).inverse().toFloat64Array();

  const photo = pen.createImageData(width, height), size = image.width;
  const pixels = new Uint32Array(photo.data.buffer);
  for (let i = 0, seed = 1; i < pixels.length; i++) {
    const x = i % width, y = (i - x) / width, w = m[3] * x + m[7] * y + m[15];
    const u = Math.floor(size * (m[0] * x + m[4] * y + m[12]) / w);
    const v = Math.floor(size * (m[1] * x + m[5] * y + m[13]) / w);
    const isCode = Math.min(u, v) >= 0 && Math.max(u, v) < size;
    seed = Math.imul(seed, 1664525) + 1013904223 | 0;
    pixels[i] = 0xff000000 + 0x010101 * Math.floor(20 + 70 * x / width +
      (seed >>> 27) + 0.55 * (isCode ? shown[4 * (v * size + u)] : 20));
  }
  pen.putImageData(photo, 0, 0);
  pen.filter = `blur(${blur}px)`;
  pen.drawImage(pen.canvas, 0, 0);
  done(pen.canvas.toDataURL("image/jpeg", 0.8));
});
"""
# Call a function of verifier.js. In JSON, bytes are {hex}.
CALL = """
const [name, given, done] = arguments;
const bytes = ({hex}) => Uint8Array.from(hex.match(/../g) ?? [],
  (pair) => parseInt(pair, 16));
const plain = (_, value) => value instanceof Uint8Array ? Array.from(value,
  (byte) => byte.toString(16).padStart(2, "0")).join("") : value;
window.verifier ??= import("/common/verifier.js").then(
  ({loadVerifier}) => loadVerifier(fetch("/verifier.wasm")));
window.verifier.then((v) => v[name](...given.map(
  (value) => value?.hex === undefined ? value : bytes(value))))
  .catch((error) => error.code ?? `trap: ${error}`)
  .then((result) => done(JSON.stringify(result, plain)));
"""


class Scene:
    """A network with the engine bft, and the files that it has signed."""

    def __init__(self, c):
        self.c, self.world = c, certificate.World(c, BFT)
        self.folder = pathlib.Path(c.base)
        self.site = address(c).partition("#")[0]
        self.genesis = self.write(
            "first.zpl", pathlib.Path(c.json["genesis"]).read_bytes())
        self.other = self.write("other.zpl", self.genesis.read_bytes() + b"#\n")
        self.start = pyclient.now_ms() + 60 * MINUTE

        row = c.wallet("alice", "reserve", "--port", "haneda", "--pad", "A",
                       "--from", "+5s", "--for", "5m", "--aircraft", "JA001P")
        self.reservation = bytes.fromhex(row["receipts"][0]["reservation"])
        certificate.clear(self.world, self.reservation)
        for name in "cleared.png", "cleared.svg":  # the signers can differ
            self.cleared = self.save("cleared", self.reservation,
                                     "--qr=" + str(self.folder / name))
        self.grant = self.fields(self.cleared)
        self.joined = self.reserve("joined", 1, joined=True)
        self.large = self.reserve("large", 8, sealed=60)
        self.certified = self.block(self.grant["height"])

        # Two of the four voters leave, so the genesis alone is not enough.
        for name in self.world.names[2:]:
            c.wallet("authority", "set-node", "--name", name, "--node-key",
                     self.world.keys[name].hex(), "--role", "none")
        self.later = self.reserve("later", 1)
        until(self.download_members, 120, "perch-web has both changes")
        self.present = self.write("present.zpl", self.genesis.read_bytes())

    def download_members(self):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(self.site + "api/v1/members") as answer:
            self.members = self.write("present.zpl.members.%d" % BFT,
                                      answer.read())
        with self.members.open("rb") as file:
            self.changes = list(pyclient.msgpack.Unpacker(file))
        return len(self.changes) == 2

    def write(self, name, data):
        (self.folder / name).write_bytes(data)
        return self.folder / name

    def save(self, name, reservation, *options):
        self.c.wallet("alice", "clearance", reservation.hex(), "--reservation",
                      "--out", self.folder / name, *options)
        return self.folder / name

    def reserve(self, name, count, sealed=0, joined=False):
        """Reserve in one transaction. Save the file and its QR code."""
        alice, link = self.world.alice, self.world.link(self.world.names[0])
        starts = [self.start + 10 * MINUTE * i for i in range(count)]
        self.start = starts[-1] + 10 * MINUTE
        tx_id, body, tx = alice.tx([("op_reserve", {
            "port": "naha", "pad": "A", "start": start, "end": start + MINUTE,
            "commitment": bytes(32) if sealed else b"",
            "sealed": bytes(sealed)}) for start in starts])
        link.ask("submit", chain=BFT, wait=2,
                 tx=alice.join([body, b"another"])[0] if joined else tx)
        return self.save(name, alice.reservation_id(tx_id, 0),
                         "--qr=%s.png" % (self.folder / name))

    def block(self, height):
        _, fields = self.world.link(self.world.names[0]).ask(
            "certified_query", chain=BFT, height=height)
        return pack("certified", **fields)

    def fields(self, file, genesis=None, *options):
        """Return what `perch-wallet verify` says."""
        _, out, _ = cluster.run(
            os.path.join(BIN, "perch-wallet"), "verify", file, "--json",
            "--genesis", genesis or self.genesis, *options)
        return json.loads(out)

    def changed(self, name, **fields):
        """Write the clearance with other fields."""
        return self.write(name, pack("clearance_file", **{
            **unpack("clearance_file", self.cleared.read_bytes()), **fields}))

    def reset(self):
        """Return a block in which one voter makes itself the only one."""
        node = pyclient.identity_of(self.c, self.world.names[0])
        _, body, tx = node.tx([("op_reset_nodes", {"node": node.key})])
        receipt = pack("receipt", tx=h(body), code=0, ops=[
            {"code": 0, "reservation": b"", "details": b""}])
        old = unpack("block", unpack("certified", self.certified)["block"])
        header = pack("header", **{
            **unpack("header", old["header"]), "height": 1000,
            "state_root": bytes(32), "tx_root": pyclient.merkle_root([tx]),
            "receipt_root": pyclient.merkle_root([receipt])})
        statement = pack("vote_statement", chain=BFT, height=1000,
                         hash=h(header), state_root=bytes(32), round=0)
        signature = node.secret.sign(pyclient.signed_bytes(
            "precommit", node.network, statement)).signature
        return pack("certified", round=0, block=pack(
            "block", header=header, signature=bytes(64), txs=[tx],
            receipts=[receipt]), signatures=[
                {"signer": node.key, "signature": signature}])


class Checker(Desk):
    """The page, by default from the disk, without a stored network."""

    def __init__(self, driver, at=CHECKER.as_uri()):
        Page.__init__(self, driver, at)
        self.run("localStorage.clear()")
        self.reload()

    def reload(self):
        self.driver.refresh()
        self.has("#network:not([hidden])")

    def choose(self, kind, path):
        field = self.driver.find_element("id", kind + "-file")
        self.run("window.chosen = false; arguments[0].addEventListener("
                 "'change', () => window.chosen = true)", field)
        field.send_keys(str(path))
        until(lambda: self.run("return chosen"), 60, "the page has the file")

    def use_genesis(self, path):
        self.choose("genesis", path)
        self.sees("#known", h(path.read_bytes())[:4].hex())

    def verdict(self):
        """Wait for the end of a search. Return the verdict that is shown."""
        return until(lambda: self.run(
            "const $ = (id) => document.getElementById(id);"
            "return !$('result').hidden ? $('result').dataset.verdict"
            "  : $('reading-problem').textContent && 'none'"), 180, "a verdict")

    def check(self, path):
        self.choose("clearance", path)
        return self.verdict()

    def paste(self, kind, text):
        self.enter("#%s-text" % kind, text)
        self.click("#use-" + kind)

    def set_clock(self, now):
        """Stop the page's clock at this time."""
        self.run("const [now] = arguments; Date.now = () => now", now)

    def photograph(self, path, width, height, side, turn, tilt, blur):
        how = {"width": width, "height": height, "side": side, "turn": turn,
               "tilt": tilt, "blur": blur}
        source = base64.b64encode(path.read_bytes()).decode()
        return base64.b64decode(self.driver.execute_async_script(
            PHOTOGRAPH, "data:image/png;base64," + source, how).split(",")[1])


def start(s, driver, *at):
    page = Checker(driver, *at)
    page.use_genesis(s.genesis)
    page.set_clock(s.grant["from"])
    return page


def verdicts(s, driver):
    """The page and the wallet agree, and both say what they must."""
    page = start(s, driver)
    file = unpack("clearance_file", s.cleared.read_bytes())
    signatures = file["signatures"]
    forged = {**signatures[0], "signature": signatures[1]["signature"]}
    expect(len(unpack("envelope", unpack("clearance_file", s.joined.read_bytes())
                      ["tx"])["signature"]) > 64, "a joined signature")
    at = "--at", time.strftime("%FT%TZ", time.gmtime(
        s.grant["from"] // 1000 + 1))

    for wanted, path in (
            ("valid", s.cleared), ("not_clearance", s.joined),
            ("signers", s.changed("few", signatures=signatures[:2])),
            ("signers", s.later),
            ("signature", s.changed("round", round=file["round"] + 1)),
            ("signature", s.changed("forged", signatures=[
                forged, *signatures[1:]])),
            ("root", s.changed("pad", receipt=file["receipt"].replace(
                b"\xa1A", b"\xa1B"))),
            ("not_granted", s.changed("id", reservation=bytes(16))),
            ("encoding", s.write("short", s.cleared.read_bytes()[:-1])),
            ("encoding", s.write("huge", bytes(5 << 20).replace(b"\0", b"J"))),
            ("encoding", s.write("empty", b""))):
        got = page.check(path), s.fields(path, s.genesis, *at)["code"]
        expect(got == (wanted, wanted), "%s: %s" % (path.name, got))
        expect(bool(page.read(".large")) == (wanted == "valid"), "large letters")

    page.paste("clearance", pyclient.base45(s.cleared.read_bytes()).lower())
    page.sees("#verdict", "Cleared to land")
    page.sees(".large", "JA001PWherehaneda, pad A")
    page.sees(".limits", "revoked")
    page.use_genesis(s.other)
    expect(page.verdict() == s.fields(s.cleared, s.other)["code"] == "network",
           "another network")
    page.check_console()


def expires_while_shown(s, driver):
    page, fields = start(s, driver), s.grant
    page.set_clock(fields["from"] - MINUTE)
    expect(page.check(s.cleared) == "early", "early")
    page.set_clock(fields["until"] - 1)
    page.sees("#verdict", "Cleared to land")
    page.set_clock(fields["until"])
    page.sees("#verdict", "Expired")
    expect(not page.read(".large"), "it looks like a clearance")


def members(s, driver):
    """The page remembers the genesis and the changes of the voters."""
    page = Checker(driver)
    page.paste("genesis", s.genesis.read_text().rstrip("\n"))
    page.sees("#known", s.c.json["network"][:8])
    expect(page.check(s.later) == "signers", "with the genesis alone")
    page.sees(".why", "GENESIS.members")
    page.choose("members", s.write("cut", s.members.read_bytes()[:-1]))
    page.sees("#network-problem", "damaged")
    page.choose("genesis", s.cleared)
    page.sees("#network-problem", "no genesis")
    page.sees("#known", "4, as in the genesis")
    page.choose("members", s.members)
    page.sees("#verdict", "No clearance")

    page.reload()
    page.use_genesis(s.genesis)
    page.choose("members", s.write("old", pyclient.msgpack.packb(s.changes[0])))
    page.sees("#network-problem", "no newer change")
    page.reload()
    page.sees("#known", "2, since block")
    for path in s.later, s.joined:  # former voters have signed the second one
        expect(page.check(path) == "not_clearance" ==
               s.fields(path, s.present)["code"], path.name)


def pictures(s, driver):
    """The wallet's pictures, as they are and in photos. The pilot's view shows
    the same modules (see `module`), on a phone with 3 pixels for each."""
    page = start(s, driver)
    small, large = s.folder / "cleared.png", s.folder / "large.png"
    expect(int.from_bytes(large.read_bytes()[16:20], "big") >= 3 * (161 + 8),
           "no code of version 36 or more")
    expect(page.check(s.folder / "cleared.svg") == "valid", "an SVG")
    for path, wanted, *photos in (
            (small, "valid", (640, 480, 400, 0, 0, 0.5),
             (1280, 960, 700, 17, 25, 1.5), (2200, 2900, 1300, 200, -20, 3)),
            (large, "not_clearance", (1280, 1280, 900, 33, 15, 0.8))):
        expect(page.check(path) == wanted, path.name)
        for how in photos:
            photo = s.write("photo.jpg", page.photograph(path, *how))
            expect(page.check(photo) == wanted, "%s %s" % (path.name, how))

    # The last result must not stay beside a picture that has no code.
    blurred = s.write("blurred.jpg",
                      page.photograph(small, 300, 300, 200, 0, 0, 9))
    expect(page.check(blurred) == "none", "a blurred photo")
    expect(page.check(s.write("text.png", b"text")) == "none", "no picture")
    page.check_console()


def camera(s, driver):
    """Chromium plays a video file as its camera."""
    for at, name, side, wanted in (
            (CHECKER.as_uri(), "cleared", 650, "valid"),
            (s.site + "check", "large", 850, "not_clearance")):
        page = start(s, driver, at)
        # The camera needs a second to focus.
        s.write("camera.mjpeg", b"".join(frames * page.photograph(
            s.folder / (name + ".png"), 1920, 1080, side, 8, 15, blur)
            for frames, blur in ((30, 12), (90, 1))))
        page.press("#camera")
        expect(page.verdict() == wanted, name)
        expect(not page.run("return document.getElementById('video')"
                            ".srcObject.active"), "the camera stays on")
        page.check_console()


def module(s, driver):
    """The calls that the desk makes, also with hostile bytes."""
    def call(name, *given):
        return json.loads(driver.execute_async_script(CALL, name, [
            {"hex": value.hex()} if isinstance(value, bytes) else value
            for value in given]))

    def same(got, wanted):
        expect(got == wanted, "%.200s, not %.200s" % (got, wanted))

    def covered(opened):
        """A certificate does not cover the proposer's own signature."""
        return {**unpack("block", bytes.fromhex(opened["block"])), "signature": 0}

    Page(driver, s.site + "desk/")
    file, now = s.cleared.read_bytes(), pyclient.now_ms()
    same(call("openCertified", s.certified, now), "network")
    same(call("setGenesis", s.genesis.read_bytes())["id"], s.c.json["network"])
    for bad in b"", b"perch\n    name\n" * 3, file, b"\n" * 100000:
        same(call("setGenesis", bad), "config")
    same(call("setGenesis", s.genesis.read_bytes(), 1), "chain")
    same(call("hash", file), h(file).hex())
    opened = call("openCertified", s.certified, now)
    same(opened["block"], unpack("certified", s.certified)["block"].hex())
    for at in range(0, len(s.certified), 61):
        bad = bytearray(s.certified)
        bad[at] ^= 1
        got = call("openCertified", bytes(bad), now)
        expect(isinstance(got, str) and not got.startswith("trap") or
               covered(got) == covered(opened), "byte %d: %s" % (at, got))

    made = bytes.fromhex(call("makeClearance", s.certified, s.reservation))
    same(*({**unpack("clearance_file", data), "signatures": 0, "round": 0}
           for data in (made, file)))
    same(call("makeClearance", s.certified, bytes(16)), "not_found")
    same(call("makeClearance", s.certified, bytes(3)), "length")
    at = s.grant["from"]
    for expected, verdict in (
            ({"port": "haneda", "pad": "A", "aircraft": "ja-001p",
              "movement": 2}, "valid"), ({"port": "haneda\0"}, "wrong_port"),
            ({"pad": ""}, "wrong_pad"), ({"aircraft": "X"}, "wrong_aircraft"),
            ({"movement": 1}, "wrong_movement")):
        same(call("checkClearance", made, {"at": at, **expected})["verdict"],
             verdict)
    same(call("checkClearance", made, {"at": None}), "time")

    text = call("clearanceText", file)
    same(text, pyclient.base45(file))
    code = call("qrCode", text)
    same({(4 + i % code["size"], 4 + i // code["size"]) for i, black in
          enumerate(bytes.fromhex(code["modules"])) if black},
         certificate.svg_modules(s.folder / "cleared.svg"))
    for bad in "", "lower case", "J" * 4297:
        same(call("qrCode", bad), "length")

    later = s.block(s.fields(s.later, s.present)["height"])
    same(call("openCertified", later, now), "signers")
    same(call("applyChange", s.reset()), "reset")
    same(call("applyChange", s.certified), "not_found")
    expect(0 < call("applyChange", s.changes[0]) <
           call("applyChange", s.changes[1]), "heights")
    same(call("applyChange", s.changes[1]), "parent")
    expect("height" in call("openCertified", later, now), "after the changes")
    same(len(call("applyMembers", pyclient.msgpack.packb(s.reset()))["voters"]), 1)

    same(call("aircraftId", "ja-001p"), "JA001P")
    same(call("aircraftId", "<"), "encoding")
    for word in "slot_taken", "signers":
        expect(call("refusalText", word, "en").isascii() and
               not call("refusalText", word, "ja").isascii(), word)


def served(s, driver):
    """The page at /check offers all that a phone needs. It can request nothing,
    since it shares its origin with the desk's keys."""
    page, downloads = Checker(driver, s.site + "check"), s.folder / "downloads"
    driver.execute_cdp_cmd("Browser.setDownloadBehavior", {
        "behavior": "allow", "downloadPath": str(downloads)})
    for name, original in (("genesis.zpl", s.genesis), ("check.html", CHECKER),
                           ("genesis.zpl.members", s.members)):
        page.press('[download="%s"]' % name)
        until((downloads / name).exists, 60, "the download of " + name)
        until(lambda: (downloads / name).read_bytes() == original.read_bytes(),
              60, name + " is complete")
    page.use_genesis(downloads / "genesis.zpl")
    page.set_clock(s.grant["from"])
    expect(page.check(s.folder / "cleared.png") == "valid", "a picture")
    page.check_console()

    expect(driver.execute_async_script(
        "fetch('/healthz').then(() => -1, () => performance.getEntriesByType("
        "'resource').filter((entry) => entry.transferSize).length)"
        ".then(arguments[0])") == 0, "a request")
    driver.get_log("browser")


def looks(s, driver):
    with axe() as is_accessible:
        Checker(driver).check_looks(is_accessible, "check-first")
        page = start(s, driver)
        for path in s.cleared, s.joined:
            page.check(path)
            page.check_looks(is_accessible, "check-" + path.name)


if __name__ == "__main__":
    if not CHECKER.exists():
        cluster.skip("there is no checker; run/verifier.sh builds it")
    with contextlib.ExitStack() as stack:
        scene = Scene(stack.enter_context(cluster.Cluster(
            nodes=4, engine="bft", max_faulty=0, web=True)))
        chromium = stack.enter_context(browser(
            "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream",
            "--use-file-for-fake-video-capture=%s/camera.mjpeg" % scene.folder))
        cluster.main(verdicts, expires_while_shown, members, pictures, camera,
                     module, served, looks, arguments=(scene, chromium))
