// The page's side of pack.py.

/**
 * Compile the module that pack.py has put into the element with this id.
 * @param {string} id
 * @returns {Promise<WebAssembly.Module>}
 */
export async function unpackModule(id) {
  const packed = Uint8Array.from(
    atob(document.getElementById(id).textContent),
    (c) => c.charCodeAt(0),
  );
  const bytes = new Blob([packed])
    .stream()
    .pipeThrough(new DecompressionStream("gzip"));
  return WebAssembly.compile(await new Response(bytes).arrayBuffer());
}
