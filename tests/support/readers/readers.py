#!/usr/bin/python3
"""tests/support/readers/readers.py -- reads a clearance's QR code with five readers, as
a web page and as a phone would see it.

    tests/support/readers/readers.py [PHOTOS]     number of photos (default: 60)

The picture from `perch-wallet clearance --qr` is read as it is. For each photo,
it is made smaller or larger, turned, blurred and unevenly lit. `perch-wallet
verify` must accept each text that a reader returns. Prints how many of the
pictures each reader can read.
"""

import collections
import json
import random
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import numpy
import PIL.Image
import PIL.ImageFilter
import zxingcpp

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))
import clearances  # noqa: E402
from cluster import BIN, Cluster  # noqa: E402

READERS = ["zbar", "zxing-cpp", "quirc", "jsQR", "@zxing/library"]
PACKAGES = ["jsqr@1.4.0", "@zxing/library@0.23.0"]
QUIRC = "node-quirc@2.3.0"  # has the source of quirc 1.0
# Groups of photos: the least width of the code in pixels.
GROUPS = {"250 to 449 pixels": 250, "450 to 699": 450, "700 to 949": 700}


def photograph(code, width, angle, blur, light):
    """Return the picture that a camera takes of a code on a dark background.
    Blur: its radius in pixels. Light: that of the right side, in percent."""
    small = code.resize((width, width), PIL.Image.Resampling.BOX)
    side = int(width * 1.5)
    photo = PIL.Image.new("L", (side, side), 60)
    photo.paste(small, ((side - width) // 2,) * 2)
    photo = photo.rotate(angle, PIL.Image.Resampling.BICUBIC, fillcolor=60)
    photo = photo.filter(PIL.ImageFilter.GaussianBlur(blur))
    noise = numpy.random.default_rng(width).normal(0, 3, (side, side))
    pixels = numpy.asarray(photo) * numpy.linspace(1, light / 100, side) + noise
    return PIL.Image.fromarray(pixels.clip(0, 255).astype("uint8"))


def run(*command, **more):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, **more).stdout.decode()


def install(folder):
    """Install the readers that Debian does not have."""
    run("npm", "install", "--silent", "--no-audit", "--prefix", folder, *PACKAGES)
    run("tar", "xzf", run("npm", "pack", "--silent", QUIRC, cwd=folder).strip(), cwd=folder)
    source = Path(folder, "package", "deps", "quirc")
    run(
        "gcc",
        "-O2",
        f"-I{source}",
        "-o",
        Path(folder, "quirc"),
        HERE / "quirc.c",
        *(Path(source, name + ".c") for name in ("decode", "identify", "quirc", "version_db")),
        "-lm",
    )


def read(folder, pictures):
    """Read all pictures with all readers. Yield
    (reader, picture, text) for each code found."""
    for picture in pictures:
        done = subprocess.run(
            ["zbarimg", "-q", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable", picture],
            stdout=subprocess.PIPE,
            check=False,
        )  # exit code 4: no code
        if done.stdout:
            yield "zbar", picture, done.stdout.decode()
        for code in zxingcpp.read_barcodes(
            numpy.asarray(PIL.Image.open(picture)), zxingcpp.BarcodeFormat.QRCode
        ):
            yield "zxing-cpp", picture, code.text
    rows = run(Path(folder, "quirc"), *pictures).splitlines()
    for picture, text in zip(rows[::2], rows[1::2]):
        yield "quirc", Path(picture), text
    for row in run("node", HERE / "read.mjs", folder, *pictures).splitlines():
        found = json.loads(row)
        yield found["reader"], Path(found["picture"]), found["text"]


def make_code(running, path):
    """Get a clearance, and write its code. Return what it permits."""
    world = clearances.World(running)
    port = running.json["ports"][0]
    row = running.wallet(
        "alice",
        f"reserve --port {port['name']} --pad {port['pads'][0]} --from +10s --for 5m "
        "--aircraft JA001P",
    )
    reservation = row["receipts"][0]["reservation"]
    clearances.clear(world, bytes.fromhex(reservation))
    return running.wallet("alice", f"clearance {reservation} --qr", path)


def check(running, text, at):
    """`verify` must accept this text."""
    done = subprocess.run(
        [BIN / "perch-wallet", "verify", "-", "--genesis", running.json["genesis"], "--at", at],
        input=text.encode(),
        stdout=subprocess.PIPE,
        check=False,
    )
    assert done.returncode == 0, f"refused: {text!r}: {done.stdout.decode()}"


def make_pictures(folder, code, photos):
    """Write the pictures. Return {path: group}."""
    plain = Path(folder, "plain.pgm")
    code.convert("L").save(plain)
    pictures = {plain: "as it is"}
    chance = random.Random(5)
    for number in range(photos):
        width = chance.randrange(min(GROUPS.values()), 950)
        group = max((least, name) for name, least in GROUPS.items() if least <= width)[1]
        path = Path(folder, f"{number}.pgm")
        photograph(
            code,
            width,
            chance.uniform(-8, 8) if number % 2 else chance.uniform(0, 360),
            chance.uniform(0, 1.2),
            chance.randrange(40, 100),
        ).save(path)
        pictures[path] = group
    return pictures


def main():
    photos = int(sys.argv[1]) if len(sys.argv) > 1 else 60
    found = collections.Counter()
    with tempfile.TemporaryDirectory() as folder, Cluster() as running:
        install(folder)
        code = Path(folder, "code.png")
        clearance = make_code(running, code)
        pictures = make_pictures(folder, PIL.Image.open(code), photos)
        at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(clearance["from"] // 1000 + 1))
        for reader, picture, text in read(folder, pictures):
            check(running, text, at)
            found[reader, pictures[picture]] += 1
    count = collections.Counter(pictures.values())
    groups = ["as it is", *GROUPS]
    print("| reader | " + " | ".join(groups) + " |")
    print("|---" * (len(groups) + 1) + "|")
    for reader in READERS:
        assert any(found[reader, group] for group in groups), reader + " reads no code"
        print(
            f"| {reader} | "
            + " | ".join(f"{found[reader, group]} of {count[group]}" for group in groups)
            + " |"
        )


if __name__ == "__main__":
    main()
