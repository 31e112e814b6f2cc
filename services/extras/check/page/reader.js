// Reads the QR code in a picture, or in front of the camera, with reader.wasm
// (../reader.c). Most browsers have no reader of their own.
import {instantiate} from "../../web/page/common/verifier.js";
/** @import {Wasm} from "../../web/page/common/verifier.js" */

// ZBar finds a code best if its modules have 3 to 8 pixels. So each picture is
// tried in several sizes: its longer side, in pixels.
const SIDES = [1400, 900, 2000, 600, 2800];
const CAMERA_SIDES = [1920, 1100];
const CAMERA = {
  video: {
    facingMode: "environment",
    width: {ideal: 1920},
    height: {ideal: 1080},
  },
};
const PAUSE_MS = 50; // between two tries, so that the page stays responsive

const pause = () => new Promise((done) => setTimeout(done, PAUSE_MS));

/**
 * An <img> reads more formats than createImageBitmap, such as the wallet's SVG.
 * @param {File} file
 */
async function imageOf(file) {
  const image = new Image();
  image.src = await new Promise((done, fail) => {
    const reader = new FileReader();
    reader.onload = () => done(String(reader.result));
    reader.onerror = () => fail(reader.error);
    reader.readAsDataURL(file);
  });
  await image.decode();
  return image;
}

/**
 * module: reader.wasm, compiled. Both results are promises of the code's bytes,
 * or of null if there is none, or the AbortSignal has ended the search.
 * @param {WebAssembly.Module} module
 */
export function createReader(module) {
  const canvas = document.createElement("canvas");
  const context = canvas.getContext("2d", {willReadFrequently: true});
  /** @type {Wasm | null} */
  let zbar = null;

  /**
   * @param {CanvasImageSource} source
   * @param {number} width
   * @param {number} height
   * @param {number} side
   */
  function pixelsOf(source, width, height, side) {
    const scale = side / Math.max(width, height);
    canvas.width = Math.max(1, width * scale);
    canvas.height = Math.max(1, height * scale);
    context.fillStyle = "#fff"; // behind a transparent picture
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.imageSmoothingQuality = "high";
    context.drawImage(source, 0, 0, canvas.width, canvas.height);
    return context.getImageData(0, 0, canvas.width, canvas.height);
  }

  /** @param {ImageData} data */
  async function read({data, width, height}) {
    zbar ??= await instantiate(module);
    try {
      const room = zbar.picture_room(width, height);
      new Uint8Array(zbar.memory.buffer, room).set(data);
      const size = zbar.picture_read(width, height);
      return size > 0
        ? new Uint8Array(zbar.memory.buffer, room, size).slice()
        : null;
    } catch {
      zbar = null; // after a trap, the next picture gets a new instance
      return null;
    }
  }

  /**
   * @param {File} file
   * @param {AbortSignal} signal
   */
  async function fromPicture(file, signal) {
    const image = await imageOf(file);
    // An SVG may have no size.
    const width = image.naturalWidth || 1,
      height = image.naturalHeight || 1;
    const own = Math.max(width, height);
    for (const side of own < SIDES.at(-1) ? [own, ...SIDES] : SIDES) {
      await pause();
      const code = signal.aborted
        ? null
        : await read(pixelsOf(image, width, height, side));
      if (code || signal.aborted) return code;
    }
    return null;
  }

  /**
   * @param {HTMLVideoElement} video
   * @param {AbortSignal} signal
   */
  async function fromCamera(video, signal) {
    const stream = await navigator.mediaDevices.getUserMedia(CAMERA);
    try {
      if (!signal.aborted) {
        video.srcObject = stream;
        await video.play();
      }
      for (let tries = 0; !signal.aborted; tries++) {
        if (!stream.active) throw new Error("the camera has ended");
        const code = await read(
          pixelsOf(
            video,
            video.videoWidth || 1,
            video.videoHeight || 1,
            CAMERA_SIDES[tries % CAMERA_SIDES.length],
          ),
        );
        if (code) return code;
        await pause();
      }
      return null;
    } finally {
      stream.getTracks().forEach((track) => track.stop());
    }
  }

  return {fromPicture, fromCamera};
}
