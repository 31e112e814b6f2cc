#!/bin/sh
# ZBar (@undecaf/zbar-wasm 0.11.0, npm) reads a large QR code only from the front.
#
# ZBar corrects perspective, and reads a small code from far to the side. But it
# first guesses the code's version from the size of each corner, and gives up if
# the guesses differ by more than 3. That is little for a signed document of one
# kilobyte. With Node.js 20, sharp pictures from a distance of three times the
# code's width give:
#
#   version 5: reads at 0 10 20 30 degrees
#   version 24: reads at 0 10 degrees
#
# Fix: raise QR_SMALL_VERSION_SLACK to 10 and QR_LARGE_VERSION_SLACK to 20 in
# zbar/qrcode/qrdec.c. The error correction still refuses a wrong reading.
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund @undecaf/zbar-wasm@0.11.0 \
	qrcode@1.5.4 >/dev/null

cat >askew.js <<'END'
const zbar = require("@undecaf/zbar-wasm"), qrcode = require("qrcode");
const TEXT = "CLEARED TO LAND", SIDE = 1100, CODE = 800; // pixels

// Turn the code about its vertical axis.
function photograph(modules, degrees) {
  const angle = degrees * Math.PI / 180, lean = Math.sin(angle) / (3 * CODE);
  const grey = new Uint8Array(SIDE * SIDE).fill(255);
  for (let i = 0; i < grey.length; i++) {
    const x = i % SIDE - SIDE / 2, y = Math.floor(i / SIDE) - SIDE / 2;
    const u = x / (Math.cos(angle) - x * lean), v = y * (1 + u * lean);
    const at = [v, u].map((z) => Math.floor((z / CODE + 0.5) * modules.size));
    if (at.every((z) => z >= 0 && z < modules.size) && modules.get(...at))
      grey[i] = 0;
  }
  return grey.buffer;
}

(async () => {
  for (const version of [5, 24]) {
    const {modules} = qrcode.create(TEXT, {version, errorCorrectionLevel: "L"});
    const read = [];
    for (const degrees of [0, 10, 20, 30]) {
      const found = await zbar.scanGrayBuffer(photograph(modules, degrees), SIDE, SIDE);
      if (found.some((code) => code.decode() === TEXT))
        read.push(degrees);
    }
    console.log(`version ${version}: reads at ${read.join(" ")} degrees`);
  }
})();
END
node askew.js | tee seen
cat >expected <<'END'
version 5: reads at 0 10 20 30 degrees
version 24: reads at 0 10 degrees
END
cmp seen expected
