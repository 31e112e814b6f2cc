#!/bin/sh
# jsQR 1.4.0 (npm) cannot read QR codes of version 23 with level L.
#
# A QR code has one of 40 sizes, the versions. jsQR reads the 39 others, from the
# same perfect picture. In its table, the fourth row of small squares of version
# 23 is at 74, and the standard says 78. So a text with 1,461 to 1,588 capital
# letters and digits is lost, while a shorter and a longer one are read. Many web
# pages read codes with jsQR. With Node.js 20:
#
#   versions that jsQR cannot read: 23
#
# Fix: if your program makes the codes, take version 24 in place of 23. If it
# reads them, use another reader, such as zxing-wasm or @undecaf/zbar-wasm.
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund jsqr@1.4.0 qrcode@1.5.4 >/dev/null

cat >versions.js <<'END'
const jsqr = require("jsqr"), qrcode = require("qrcode");
const MODULE = 4, MARGIN = 4 * MODULE; // pixels

// Fill a code of this version with letters, as many as fit.
function make(version) {
  for (let length = 4296; ; length--) {
    const data = "HANEDA TO NAHA 0123456789 ".repeat(170).slice(0, length);
    try {
      return [data, qrcode.create([{data, mode: "alphanumeric"}],
        {version, errorCorrectionLevel: "L"}).modules];
    } catch (error) {
      if (length === 1) throw error; // otherwise too many letters
    }
  }
}

function read(modules) {
  const side = modules.size * MODULE + 2 * MARGIN;
  const pixels = new Uint8ClampedArray(4 * side * side).fill(255);
  for (let y = 0; y < modules.size * MODULE; y++)
    for (let x = 0; x < modules.size * MODULE; x++)
      if (modules.get(Math.floor(y / MODULE), Math.floor(x / MODULE))) {
        const at = 4 * ((y + MARGIN) * side + x + MARGIN);
        pixels.fill(0, at, at + 3);
      }
  return jsqr(pixels, side, side)?.data;
}

const lost = [];
for (let version = 1; version <= 40; version++) {
  const [text, modules] = make(version);
  if (read(modules) !== text) lost.push(version);
}
console.log("versions that jsQR cannot read:", lost.join(" "));
END
node versions.js | tee seen
echo "versions that jsQR cannot read: 23" >expected
cmp seen expected
