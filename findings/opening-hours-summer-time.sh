#!/bin/sh
# opening_hours 3.15.0 (npm), OpenStreetMap's reference, gives the hours after
# midnight to the wrong day, one night after summer time has begun.
#
# In Berlin, Sunday 2027-03-28 has 23 hours. The package finds "yesterday" by
# going back 24 hours, so on Monday at 00:30 it finds Saturday:
#
#   - "Su 22:00-02:00" is closed then, and open again at 01:30;
#   - "Sa 22:00-02:00" is open then, a day after it has closed.
#
# Fix: run with TZ=UTC, and pass the place's clock time as if it were UTC.
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund opening_hours@3.15.0 >/dev/null

cat >night.js <<'END'
const OpeningHours = require("opening_hours");
for (const text of ["Su 22:00-02:00", "Sa 22:00-02:00"]) {
  const hours = new OpeningHours(text, null);
  console.log(process.env.TZ, text, ...["00:30", "01:30"].map(
    time => hours.getStateString(new Date("2027-03-29T" + time), true)));
}
END
for zone in Europe/Berlin UTC; do
	TZ=$zone node night.js
done | tee seen
cat >expected <<'END'
Europe/Berlin Su 22:00-02:00 closed open
Europe/Berlin Sa 22:00-02:00 open closed
UTC Su 22:00-02:00 open open
UTC Sa 22:00-02:00 closed closed
END
cmp seen expected
