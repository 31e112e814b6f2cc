"""tests/system/extras/check/test_checker.py -- the offline checker and verifier.js, in Chromium.
They get the clearances of a real network, and must agree with `perch-wallet
verify`. Skipped without Selenium, or before run/verifier.sh.
"""

# test: ci busy needs=web,qr

import base64
import json
import time
import urllib.request
from pathlib import Path

import msgpack
import pytest

import clearances
import pyclient
from browser import Page, address, axe, browser
from cluster import BIN, BUILD, Cluster, run, until
from desk import Desk
from pyclient import h, pack, unpack

CHECKER = Path(BUILD, "share", "perch", "check.html").resolve()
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


@pytest.fixture(scope="module")
def cluster():
    if not CHECKER.exists():
        pytest.skip("there is no checker; run/verifier.sh builds it")
    with Cluster(nodes=4, engine="bft", max_faulty=0, web=True) as running:
        yield running


@pytest.fixture(scope="module")
def scene(cluster):
    return Scene(cluster)


@pytest.fixture(scope="module")
def driver(scene):
    with browser(
        "--use-fake-device-for-media-stream",
        "--use-fake-ui-for-media-stream",
        f"--use-file-for-fake-video-capture={scene.folder}/camera.mjpeg",
    ) as chromium:
        yield chromium


class Scene:
    """A network with the engine bft, and the files that it has signed."""

    def __init__(self, cluster):
        self.cluster, self.world = cluster, clearances.World(cluster, BFT)
        self.folder = cluster.base
        self.site = address(cluster).partition("#")[0]
        self.genesis = self.write("first.zpl", Path(cluster.json["genesis"]).read_bytes())
        self.other = self.write("other.zpl", self.genesis.read_bytes() + b"#\n")
        self.start = pyclient.now_ms() + 60 * MINUTE

        row = cluster.wallet(
            "alice", "reserve --port haneda --pad A --from +5s --for 5m --aircraft JA001P"
        )
        self.reservation = bytes.fromhex(row["receipts"][0]["reservation"])
        clearances.clear(self.world, self.reservation)
        for name in "cleared.png", "cleared.svg":  # the signers can differ
            self.cleared = self.save("cleared", self.reservation, f"--qr={self.folder / name}")
        self.grant = self.fields(self.cleared)
        self.joined = self.reserve("joined", 1, joined=True)
        self.large = self.reserve("large", 8, sealed=60)
        self.certified = self.block(self.grant["height"])

        # Two of the four voters leave, so the genesis alone is not enough.
        for name in self.world.names[2:]:
            cluster.wallet(
                "authority",
                "set-node --name",
                name,
                "--node-key",
                self.world.keys[name].hex(),
                "--role",
                "none",
            )
        self.later = self.reserve("later", 1)
        until(self.download_members, 120, "perch-web has both changes")
        self.present = self.write("present.zpl", self.genesis.read_bytes())

    def download_members(self):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(self.site + "api/v1/members") as answer:
            self.members = self.write(f"present.zpl.members.{BFT}", answer.read())
        with self.members.open("rb") as file:
            self.changes = list(msgpack.Unpacker(file))
        return len(self.changes) == 2

    def write(self, name, data):
        (self.folder / name).write_bytes(data)
        return self.folder / name

    def save(self, name, reservation, *options):
        self.cluster.wallet(
            "alice",
            "clearance",
            reservation.hex(),
            "--reservation",
            "--out",
            self.folder / name,
            *options,
        )
        return self.folder / name

    def reserve(self, name, count, sealed=0, joined=False):
        """Reserve in one transaction. Save the file and its QR code."""
        alice, link = self.world.alice, self.world.link(self.world.names[0])
        starts = [self.start + 10 * MINUTE * i for i in range(count)]
        self.start = starts[-1] + 10 * MINUTE
        tx_id, body, tx = alice.tx(
            [
                (
                    "op_reserve",
                    {
                        "port": "naha",
                        "pad": "A",
                        "start": start,
                        "end": start + MINUTE,
                        "commitment": bytes(32) if sealed else b"",
                        "sealed": bytes(sealed),
                    },
                )
                for start in starts
            ]
        )
        link.ask(
            "submit", chain=BFT, wait=2, tx=alice.join([body, b"another"])[0] if joined else tx
        )
        return self.save(name, alice.reservation_id(tx_id, 0), f"--qr={self.folder / name}.png")

    def block(self, height):
        _, fields = self.world.link(self.world.names[0]).ask(
            "certified_query", chain=BFT, height=height
        )
        return pack("certified", **fields)

    def fields(self, file, genesis=None, *options):
        """Return what `perch-wallet verify` says."""
        _, out, _ = run(
            BIN / "perch-wallet",
            "verify",
            file,
            "--json",
            "--genesis",
            genesis or self.genesis,
            *options,
        )
        return json.loads(out)

    def changed(self, name, **fields):
        """Write the clearance with other fields."""
        return self.write(
            name,
            pack(
                "clearance_file",
                **{**unpack("clearance_file", self.cleared.read_bytes()), **fields},
            ),
        )

    def reset(self):
        """Return a block in which one voter makes itself the only one."""
        node = pyclient.identity_of(self.cluster, self.world.names[0])
        _, body, tx = node.tx([("op_reset_nodes", {"node": node.key})])
        receipt = pack(
            "receipt", tx=h(body), code=0, ops=[{"code": 0, "reservation": b"", "details": b""}]
        )
        old = unpack("block", unpack("certified", self.certified)["block"])
        header = pack(
            "header",
            **{
                **unpack("header", old["header"]),
                "height": 1000,
                "state_root": bytes(32),
                "tx_root": pyclient.merkle_root([tx]),
                "receipt_root": pyclient.merkle_root([receipt]),
            },
        )
        statement = pack(
            "vote_statement", chain=BFT, height=1000, hash=h(header), state_root=bytes(32), round=0
        )
        signature = node.secret.sign(
            pyclient.signed_bytes("precommit", node.network, statement)
        ).signature
        return pack(
            "certified",
            round=0,
            block=pack("block", header=header, signature=bytes(64), txs=[tx], receipts=[receipt]),
            signatures=[{"signer": node.key, "signature": signature}],
        )


class Checker(Desk):
    """The page, by default from the disk, without a stored network."""

    def __init__(self, driver, at=None):
        Page.__init__(self, driver, at or CHECKER.as_uri())
        self.run("localStorage.clear()")
        self.reload()

    def reload(self):
        self.driver.refresh()
        self.has("#network:not([hidden])")

    def choose(self, kind, path):
        field = self.driver.find_element("id", kind + "-file")
        self.run(
            "window.chosen = false; arguments[0].addEventListener("
            "'change', () => window.chosen = true)",
            field,
        )
        field.send_keys(str(path))
        until(lambda: self.run("return chosen"), 60, "the page has the file")

    def use_genesis(self, path):
        self.choose("genesis", path)
        self.sees("#known", h(path.read_bytes())[:4].hex())

    def verdict(self):
        """Wait for the end of a search. Return the verdict that is shown."""
        return until(
            lambda: self.run(
                "const $ = (id) => document.getElementById(id);"
                "return !$('result').hidden ? $('result').dataset.verdict"
                "  : $('reading-problem').textContent && 'none'"
            ),
            180,
            "a verdict",
        )

    def check(self, path):
        self.choose("clearance", path)
        return self.verdict()

    def paste(self, kind, text):
        self.enter(f"#{kind}-text", text)
        self.click("#use-" + kind)

    def set_clock(self, now):
        """Stop the page's clock at this time."""
        self.run("const [now] = arguments; Date.now = () => now", now)

    def photograph(self, path, width, height, side, turn, tilt, blur):
        how = {
            "width": width,
            "height": height,
            "side": side,
            "turn": turn,
            "tilt": tilt,
            "blur": blur,
        }
        source = base64.b64encode(path.read_bytes()).decode()
        return base64.b64decode(
            self.driver.execute_async_script(
                PHOTOGRAPH, "data:image/png;base64," + source, how
            ).split(",")[1]
        )


def start(scene, driver, *at):
    page = Checker(driver, *at)
    page.use_genesis(scene.genesis)
    page.set_clock(scene.grant["from"])
    return page


def test_verdicts(scene, driver):
    """The page and the wallet agree, and both say what they must."""
    page = start(scene, driver)
    file = unpack("clearance_file", scene.cleared.read_bytes())
    signatures = file["signatures"]
    forged = {**signatures[0], "signature": signatures[1]["signature"]}
    assert (
        len(
            unpack("envelope", unpack("clearance_file", scene.joined.read_bytes())["tx"])[
                "signature"
            ]
        )
        > 64
    ), "a joined signature"
    at = "--at", time.strftime("%FT%TZ", time.gmtime(scene.grant["from"] // 1000 + 1))

    for wanted, path in (
        ("valid", scene.cleared),
        ("not_clearance", scene.joined),
        ("signers", scene.changed("few", signatures=signatures[:2])),
        ("signers", scene.later),
        ("signature", scene.changed("round", round=file["round"] + 1)),
        ("signature", scene.changed("forged", signatures=[forged, *signatures[1:]])),
        ("root", scene.changed("pad", receipt=file["receipt"].replace(b"\xa1A", b"\xa1B"))),
        ("not_granted", scene.changed("id", reservation=bytes(16))),
        ("encoding", scene.write("short", scene.cleared.read_bytes()[:-1])),
        ("encoding", scene.write("huge", bytes(5 << 20).replace(b"\0", b"J"))),
        ("encoding", scene.write("empty", b"")),
    ):
        got = page.check(path), scene.fields(path, scene.genesis, *at)["code"]
        assert got == (wanted, wanted), f"{path.name}: {got}"
        assert bool(page.read(".large")) == (wanted == "valid"), "large letters"

    page.paste("clearance", pyclient.base45(scene.cleared.read_bytes()).lower())
    page.sees("#verdict", "Cleared to land")
    page.sees(".large", "JA001PWherehaneda, pad A")
    page.sees(".limits", "revoked")
    page.use_genesis(scene.other)
    assert page.verdict() == scene.fields(scene.cleared, scene.other)["code"] == "network", (
        "another network"
    )
    page.check_console()


def test_expires_while_shown(scene, driver):
    page, fields = start(scene, driver), scene.grant
    page.set_clock(fields["from"] - MINUTE)
    assert page.check(scene.cleared) == "early"
    page.set_clock(fields["until"] - 1)
    page.sees("#verdict", "Cleared to land")
    page.set_clock(fields["until"])
    page.sees("#verdict", "Expired")
    assert not page.read(".large"), "it looks like a clearance"


def test_members(scene, driver):
    """The page remembers the genesis and the changes of the voters."""
    page = Checker(driver)
    page.paste("genesis", scene.genesis.read_text().rstrip("\n"))
    page.sees("#known", scene.cluster.json["network"][:8])
    assert page.check(scene.later) == "signers", "with the genesis alone"
    page.sees(".why", "GENESIS.members")
    page.choose("members", scene.write("cut", scene.members.read_bytes()[:-1]))
    page.sees("#network-problem", "damaged")
    page.choose("genesis", scene.cleared)
    page.sees("#network-problem", "not a genesis")
    page.sees("#known", "4, as in the genesis")
    page.choose("members", scene.members)
    page.sees("#verdict", "No clearance")

    page.reload()
    page.use_genesis(scene.genesis)
    page.choose("members", scene.write("old", msgpack.packb(scene.changes[0])))
    page.sees("#network-problem", "no newer change")
    page.reload()
    page.sees("#known", "2, since block")
    for path in scene.later, scene.joined:  # former voters have signed the second one
        assert page.check(path) == "not_clearance" == scene.fields(path, scene.present)["code"], (
            path.name
        )


def test_pictures(scene, driver):
    """The wallet's pictures, as they are and in photos. The pilot's view shows
    the same modules (see `module`), on a phone with 3 pixels for each."""
    page = start(scene, driver)
    small, large = scene.folder / "cleared.png", scene.folder / "large.png"
    assert int.from_bytes(large.read_bytes()[16:20], "big") >= 3 * (161 + 8), (
        "no code of version 36 or more"
    )
    assert page.check(scene.folder / "cleared.svg") == "valid", "an SVG"
    for path, wanted, *photos in (
        (
            small,
            "valid",
            (640, 480, 400, 0, 0, 0.5),
            (1280, 960, 700, 17, 25, 1.5),
            (2200, 2900, 1300, 200, -20, 3),
        ),
        (large, "not_clearance", (1280, 1280, 900, 33, 15, 0.8)),
    ):
        assert page.check(path) == wanted, path.name
        for how in photos:
            photo = scene.write("photo.jpg", page.photograph(path, *how))
            assert page.check(photo) == wanted, f"{path.name} {how}"

    # The last result must not stay beside a picture that has no code.
    blurred = scene.write("blurred.jpg", page.photograph(small, 300, 300, 200, 0, 0, 9))
    assert page.check(blurred) == "none", "a blurred photo"
    assert page.check(scene.write("text.png", b"text")) == "none", "no picture"
    page.check_console()


def test_camera(scene, driver):
    """Chromium plays a video file as its camera."""
    for at, name, side, wanted in (
        (CHECKER.as_uri(), "cleared", 650, "valid"),
        (scene.site + "check", "large", 850, "not_clearance"),
    ):
        page = start(scene, driver, at)
        # The camera needs a second to focus.
        scene.write(
            "camera.mjpeg",
            b"".join(
                frames
                * page.photograph(scene.folder / (name + ".png"), 1920, 1080, side, 8, 15, blur)
                for frames, blur in ((30, 12), (90, 1))
            ),
        )
        page.press("#camera")
        assert page.verdict() == wanted, name
        assert not page.run("return document.getElementById('video').srcObject.active"), (
            "the camera stays on"
        )
        page.check_console()


def test_module(scene, driver):
    """The calls that the desk makes, also with hostile bytes."""

    def call(name, *given):
        return json.loads(
            driver.execute_async_script(
                CALL,
                name,
                [{"hex": value.hex()} if isinstance(value, bytes) else value for value in given],
            )
        )

    def covered(opened):
        """A certificate does not cover the proposer's own signature."""
        return {**unpack("block", bytes.fromhex(opened["block"])), "signature": 0}

    Page(driver, scene.site + "desk/")
    file, now = scene.cleared.read_bytes(), pyclient.now_ms()
    assert call("openCertified", scene.certified, now) == "network"
    assert call("setGenesis", scene.genesis.read_bytes())["id"] == scene.cluster.json["network"]
    for bad in b"", b"perch\n    name\n" * 3, file, b"\n" * 100000:
        assert call("setGenesis", bad) == "config"
    assert call("setGenesis", scene.genesis.read_bytes(), 1) == "chain"
    assert call("hash", file) == h(file).hex()
    opened = call("openCertified", scene.certified, now)
    assert opened["block"] == unpack("certified", scene.certified)["block"].hex()
    for at in range(0, len(scene.certified), 61):
        bad = bytearray(scene.certified)
        bad[at] ^= 1
        got = call("openCertified", bytes(bad), now)
        assert (
            isinstance(got, str) and not got.startswith("trap") or covered(got) == covered(opened)
        ), f"byte {at}: {got}"

    made = bytes.fromhex(call("makeClearance", scene.certified, scene.reservation))
    ours, wallets = (
        {**unpack("clearance_file", data), "signatures": 0, "round": 0, "voter_set": 0}
        for data in (made, file)
    )
    assert ours == wallets
    assert call("makeClearance", scene.certified, bytes(16)) == "not_found"
    assert call("makeClearance", scene.certified, bytes(3)) == "length"
    at = scene.grant["from"]
    for expected, verdict in (
        ({"port": "haneda", "pad": "A", "aircraft": "ja-001p", "movement": 2}, "valid"),
        ({"port": "haneda\0"}, "wrong_port"),
        ({"pad": ""}, "wrong_pad"),
        ({"aircraft": "X"}, "wrong_aircraft"),
        ({"movement": 1}, "wrong_movement"),
    ):
        assert call("checkClearance", made, {"at": at, **expected})["verdict"] == verdict
    assert call("checkClearance", made, {"at": None}) == "time"

    text = call("clearanceText", file)
    assert text == pyclient.base45(file)
    code = call("qrCode", text)
    assert {
        (4 + i % code["size"], 4 + i // code["size"])
        for i, black in enumerate(bytes.fromhex(code["modules"]))
        if black
    } == clearances.svg_modules(scene.folder / "cleared.svg")
    for bad in "", "j" * 2954, "J" * 4297:
        assert call("qrCode", bad) == "length"

    later = scene.block(scene.fields(scene.later, scene.present)["height"])
    assert call("openCertified", later, now) == "signers"
    assert call("applyChange", scene.reset()) == "reset"
    assert call("applyChange", scene.certified) == "not_found"
    assert 0 < call("applyChange", scene.changes[0]) < call("applyChange", scene.changes[1]), (
        "heights"
    )
    assert call("applyChange", scene.changes[1]) == "parent"
    assert "height" in call("openCertified", later, now), "after the changes"
    assert len(call("applyMembers", msgpack.packb(scene.reset()))["voters"]) == 1

    assert call("aircraftId", "ja-001p") == "JA001P"
    assert call("aircraftId", "<") == "encoding"
    for word in "slot_taken", "signers":
        assert (
            call("refusalText", word, "en").isascii()
            and not call("refusalText", word, "ja").isascii()
        ), word


def test_served(scene, driver):
    """The page at /check offers all that a phone needs. It can request only its
    own files, since it shares its origin with the desk's keys."""
    page, downloads = Checker(driver, scene.site + "check"), scene.folder / "downloads"
    driver.execute_cdp_cmd(
        "Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(downloads)}
    )
    for name, original in (
        ("genesis.zpl", scene.genesis),
        ("check.html", CHECKER),
        ("genesis.zpl.members", scene.members),
    ):
        page.press(f'[download="{name}"]')
        until((downloads / name).exists, 60, "the download of " + name)
        until(
            lambda: (downloads / name).read_bytes() == original.read_bytes(),
            60,
            name + " is complete",
        )
    page.use_genesis(downloads / "genesis.zpl")
    page.set_clock(scene.grant["from"])
    assert page.check(scene.folder / "cleared.png") == "valid", "a picture"
    page.check_console()

    requested = driver.execute_async_script(
        "fetch('/healthz').then(() => ['/healthz'], () => performance.getEntriesByType("
        "'resource').filter((entry) => entry.transferSize).map(({name}) => name))"
        ".then(arguments[0])"
    )
    assert set(requested) <= {scene.site + "check.webmanifest", scene.site + "check.png"}
    driver.get_log("browser")


@pytest.mark.separate("all guards=services/extras/check/page,services/extras/web/page/common")
def test_looks(scene, driver):
    with axe() as is_accessible:
        Checker(driver).check_looks(is_accessible, "check-first")
        page = start(scene, driver)
        for path in scene.cleared, scene.joined:
            page.check(path)
            page.check_looks(is_accessible, "check-" + path.name)
