#!/bin/sh
# node-mavlink 2.3.0 (npm) signs several messages with one timestamp.
#
# MAVLink demands that each signature of a sender has a later timestamp than the
# last one, and a receiver drops the others as replays. sendSigned() takes the
# time in whole milliseconds, and does not count up. So of the messages that a
# program sends in one millisecond, only the first counts, even with `await`.
#
# Fix: pass a time that rises, as the seventh argument:
#   last = Math.max(last + 1, Date.now())
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund node-mavlink@2.3.0 >/dev/null

cat >sign.js <<'END'
const {MavLinkPacketSignature, minimal, sendSigned} = require("node-mavlink");
const key = MavLinkPacketSignature.key("passphrase");
const COUNT = 200;

async function repeats(time) {
  const stamps = new Set();
  const stream = {write(frame, done) {
    stamps.add(new MavLinkPacketSignature(frame).timestamp);
    done();
  }};
  for (let i = 0; i < COUNT; i++)
    await sendSigned(stream, new minimal.Heartbeat(), key, 1, 1, 1, time());
  return stamps.size < COUNT;
}

(async () => {
  let last = 0;
  console.log("timestamps repeat:", await repeats(() => undefined));
  console.log("with the fix:",
    await repeats(() => last = Math.max(last + 1, Date.now())));
})();
END
node sign.js | tee seen
cat >expected <<'END'
timestamps repeat: true
with the fix: false
END
cmp seen expected
