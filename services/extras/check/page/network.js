// The network that the user has chosen: its genesis and the changes of its
// members. The browser stores the files, and each start verifies them again.
/** @import {KnownNetwork, Verifier} from "../../web/page/common/verifier.js" */

const STORED = "check-network";

/**
 * localStorage holds texts: one character for each byte.
 * @param {Uint8Array} bytes
 */
const toText = (bytes) =>
  Array.from(bytes, (c) => String.fromCharCode(c)).join("");
/** @param {string} text */
const toBytes = (text) => Uint8Array.from(text, (c) => c.charCodeAt(0));

/**
 * `known` is the result of setGenesis, or null without a genesis. `isStored` is
 * false if the next start will lack the last change.
 * @param {Verifier} verifier
 */
export function openNetwork(verifier) {
  let files = {genesis: "", members: ""};
  /**
   * @type {{known: KnownNetwork | null, isStored: boolean, setGenesis: typeof
   *   setGenesis, addMembers: typeof addMembers}}
   */
  const network = {known: null, isStored: true, setGenesis, addMembers};

  /** @param {typeof files} files */
  function load({genesis, members}) {
    verifier.setGenesis(toBytes(genesis));
    network.known = verifier.applyMembers(toBytes(members));
    files = {genesis, members};
  }

  function store() {
    try {
      localStorage.removeItem(STORED); // a full store must not keep the old one
      localStorage.setItem(STORED, JSON.stringify(files));
      network.isStored = true;
    } catch {
      network.isStored = false;
    }
  }

  /**
   * The same genesis keeps its changes, so no removed voter comes back.
   * @param {Uint8Array} bytes
   */
  function setGenesis(bytes) {
    const genesis = toText(bytes);
    load({genesis, members: genesis === files.genesis ? files.members : ""});
    store();
  }

  /**
   * Return false if the file has no new change.
   * @param {Uint8Array} bytes
   */
  function addMembers(bytes) {
    const before = network.known.changed;
    network.known = verifier.applyMembers(bytes);
    if (network.known.changed === before) return false;
    files.members += toText(bytes); // the verifier skips repeated changes
    store();
    return true;
  }

  try {
    load(JSON.parse(localStorage.getItem(STORED)));
  } catch {
    // Nothing valid is stored, so the page asks for a genesis.
  }
  return network;
}
