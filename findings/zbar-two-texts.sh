#!/bin/sh
# ZBar (@undecaf/zbar-wasm 0.11.0, npm) finds a second barcode in some QR codes.
#
# ZBar searches a picture for all kinds of barcodes, and the squares of a large QR
# code can look like the bars of another kind. About one in some hundreds of large
# codes then gives two texts: its own, and a number that nobody has written.
# `zbarimg --raw` prints both, so a script passes on a changed text. With
# Node.js 20, a perfect picture of one QR code gives:
#
#   all kinds: ZBAR_QRCODE, as written; ZBAR_I25, 613049
#   only QR codes: ZBAR_QRCODE, as written
#
# Fix: search only for the kind that you expect:
#   zbarimg --raw -Sdisable -Sqrcode.enable code.png
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund @undecaf/zbar-wasm@0.11.0 \
	qrcode@1.5.4 >/dev/null

cat >texts.js <<'END'
const zbar = require("@undecaf/zbar-wasm"), qrcode = require("qrcode");
const MODULE = 4, MARGIN = 4 * MODULE; // pixels

const text = Array.from({length: 300}, (_, i) => i * i * 30 % 9973).join(" ");
const {modules} = qrcode.create(text, {errorCorrectionLevel: "L"});
const side = modules.size * MODULE + 2 * MARGIN;
const grey = new Uint8Array(side * side).fill(255);
for (let y = 0; y < modules.size * MODULE; y++)
  for (let x = 0; x < modules.size * MODULE; x++)
    if (modules.get(Math.floor(y / MODULE), Math.floor(x / MODULE)))
      grey[(y + MARGIN) * side + x + MARGIN] = 0;

async function read(kinds, scanner) {
  const found = await zbar.scanGrayBuffer(grey.buffer, side, side, scanner);
  const texts = found.map((code) => code.typeName + ", " +
    (code.decode() === text ? "as written" : code.decode()));
  console.log(kinds + ": " + texts.join("; "));
}

(async () => {
  await read("all kinds");
  const scanner = await zbar.ZBarScanner.create();
  scanner.setConfig(zbar.ZBarSymbolType.ZBAR_NONE,
    zbar.ZBarConfigType.ZBAR_CFG_ENABLE, 0);
  scanner.setConfig(zbar.ZBarSymbolType.ZBAR_QRCODE,
    zbar.ZBarConfigType.ZBAR_CFG_ENABLE, 1);
  await read("only QR codes", scanner);
})();
END
node texts.js | tee seen
cat >expected <<'END'
all kinds: ZBAR_QRCODE, as written; ZBAR_I25, 613049
only QR codes: ZBAR_QRCODE, as written
END
cmp seen expected
