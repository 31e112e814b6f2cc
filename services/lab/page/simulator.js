// lab.wasm: the simulator with the real engines. One instance holds one run.

const LINK_BYTES = 16384;
const EBADF = 8;
const decoder = new TextDecoder();

// Return {engines(), view(link), next(link)}. They throw an Error if the link
// is bad, or the module traps. After a trap, the instance is useless.
export async function createSimulator(module) {
  let printed = ""; // the text of a failed assertion
  const wasi = new Proxy(
    {fd_write: write},
    {get: (calls, name) => calls[name] ?? (() => EBADF)},
  );
  const {exports: lab} = await WebAssembly.instantiate(module, {
    wasi_snapshot_preview1: wasi,
  });
  // The memory may grow in any call, which invalidates all arrays over it.
  const bytes = (from, size) => new Uint8Array(lab.memory.buffer, from, size);

  function write(file, parts, count, result) {
    const words = new DataView(lab.memory.buffer);
    let total = 0;
    for (let part = parts; part < parts + 8 * count; part += 8) {
      const size = words.getUint32(part + 4, true);
      printed += decoder.decode(bytes(words.getUint32(part, true), size));
      total += size;
    }
    words.setUint32(result, total, true);
    return 0;
  }

  function readJson(pointer) {
    const rest = bytes(pointer);
    return JSON.parse(decoder.decode(rest.subarray(0, rest.indexOf(0))));
  }

  function call(name, link) {
    const text = new TextEncoder().encode(link + "\0");
    if (text.length > LINK_BYTES)
      throw new Error(`The link is longer than ${LINK_BYTES} bytes.`);
    bytes(lab.lab_link()).set(text);
    try {
      return lab[name]();
    } catch (trap) {
      throw new WebAssembly.RuntimeError(printed || trap.message);
    }
  }

  lab._initialize();
  return {
    engines: () => readJson(lab.lab_engines()),
    next: (link) => call("lab_next", link),
    view(link) {
      const view = readJson(call("lab_view", link));
      if (view.error) throw new Error(view.error);
      return view;
    },
  };
}
