// tests/support/readers/read.mjs -- reads QR codes with jsQR and @zxing/library.
//
//     node read.mjs FOLDER PICTURE...
//
// FOLDER has the packages. A PICTURE is a grey one, as Pillow writes it (PGM). For
// each one and each reader that finds a code, print its text as JSON.
import {readFileSync} from "node:fs";
import {createRequire} from "node:module";

const [folder, ...pictures] = process.argv.slice(2);
const load = createRequire(folder + "/");
const jsqr = load("jsqr"),
  zxing = load("@zxing/library");

// Return the width, the height, and one byte for each pixel.
function open(path) {
  const file = readFileSync(path);
  const [head, width, height] = /^P5\s(\d+)\s(\d+)\s255\s/.exec(
    file.subarray(0, 40).toString("latin1"),
  );

  return [Number(width), Number(height), file.subarray(head.length)];
}

function readJsqr(width, height, grey) {
  const pixels = new Uint8ClampedArray(4 * grey.length);

  grey.forEach((value, i) => pixels.fill(value, 4 * i, 4 * i + 3));
  return jsqr(pixels, width, height)?.data;
}

function readZxing(width, height, grey) {
  const source = new zxing.RGBLuminanceSource(
    new Uint8ClampedArray(grey),
    width,
    height,
  );
  const hints = new Map([[zxing.DecodeHintType.TRY_HARDER, true]]);

  try {
    return new zxing.QRCodeReader()
      .decode(new zxing.BinaryBitmap(new zxing.HybridBinarizer(source)), hints)
      .getText();
  } catch {
    return undefined; // no code found
  }
}

for (const picture of pictures) {
  for (const [reader, read] of [
    ["jsQR", readJsqr],
    ["@zxing/library", readZxing],
  ]) {
    const text = read(...open(picture));

    if (text !== undefined)
      console.log(JSON.stringify({picture, reader, text}));
  }
}
