#!/bin/sh
# node-mavlink 2.3.0 (npm) reads and writes MAVLink texts as Latin-1.
#
# MAVLink defines the text of STATUSTEXT as UTF-8. It is what a pilot reads, for
# example why a take-off is not permitted. With node-mavlink on Node.js 20:
#
#   - a Japanese text cannot be sent: serialize() ends with a RangeError;
#   - a Japanese text that another program has sent arrives as other letters;
#   - "Zürich" is sent with one byte for ü, which is no valid UTF-8.
#
# Fix: convert each text yourself, before sending and after receiving:
#   message.text = Buffer.from(text, "utf8").toString("latin1")
#   text = Buffer.from(message.text, "latin1").toString("utf8")
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund node-mavlink@2.3.0 >/dev/null

cat >text.js <<'END'
const {MavLinkProtocolV2, common} = require("node-mavlink");
const protocol = new MavLinkProtocolV2(1, 1);
const HEADER = 10; // bytes before the payload; its first byte is the severity

function send(text) {
  const message = new common.StatusText();
  message.text = text;
  try {
    return protocol.serialize(message, 0).subarray(HEADER + 1, -2)
      .toString("hex");
  } catch (error) {
    return error.name;
  }
}

function receive(bytes) {
  const payload = Buffer.alloc(54);
  bytes.copy(payload, 1);
  return protocol.data(payload, common.StatusText).text;
}

const permitted = Buffer.from("着陸許可", "utf8");
console.log("sent 着陸許可:", send("着陸許可"));
console.log("sent Zürich:", send("Zürich"));
console.log("received as Latin-1:",
  receive(permitted) === permitted.toString("latin1"));
console.log("sent with the fix:",
  send(permitted.toString("latin1")) === permitted.toString("hex"));
END
node text.js | tee seen
cat >expected <<'END'
sent 着陸許可: RangeError
sent Zürich: 5afc72696368
received as Latin-1: true
sent with the fix: true
END
cmp seen expected
