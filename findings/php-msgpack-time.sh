#!/bin/sh
# The PHP extension msgpack 2.2.0RC2 (Debian 12) reads each time as NULL.
#
# msgpack has a standard type for times. @msgpack/msgpack 3.1.3 (npm) uses it for
# every Date. So a Node.js program sends {pad: "A", start: new Date(...)}, and with
# PHP 8.2:
#
#   - msgpack_unpack returns the array with start = NULL;
#   - there is no warning or exception, also with error_reporting(E_ALL). A function
#     that takes NULL for "now" or "no limit" goes on with the wrong time;
#   - the fields after it are right, so nothing else looks wrong.
#
# Fix: send the time as an integer, date.getTime(). On the side of PHP, isset() finds
# the lost value, but cannot restore it.
#
# Exit code 0: this is still so. It needs node, npm, PHP 8.2 (php-cli) and apt-get.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund @msgpack/msgpack@3.1.3 >/dev/null
apt-get -qq -o APT::Sandbox::User=root download php8.2-msgpack
dpkg-deb -x ./*.deb .

cat >send.js <<'END'
const {decode, encode} = require("@msgpack/msgpack");
const start = new Date("2026-12-22T06:30:00Z");
const data = encode({pad: "A", start, milliseconds: start.getTime(), minutes: 5});
console.error("Node.js:", JSON.stringify(decode(data)));
process.stdout.write(data);
END
cat >receive.php <<'END'
<?php
error_reporting(E_ALL);
$data = msgpack_unpack(stream_get_contents(STDIN));
echo "PHP: ", json_encode($data), "\n";
echo "version: ", phpversion("msgpack"), ", last error: ",
	json_encode(error_get_last()), "\n";
END
node send.js 2>seen >data
php -n -d extension="$(find "$PWD" -name msgpack.so)" -d display_errors=1 \
	receive.php <data >>seen 2>&1
cat seen
cat >expected <<'END'
Node.js: {"pad":"A","start":"2026-12-22T06:30:00.000Z","milliseconds":1797921000000,"minutes":5}
PHP: {"pad":"A","start":null,"milliseconds":1797921000000,"minutes":5}
version: 2.2.0RC2, last error: null
END
cmp seen expected
