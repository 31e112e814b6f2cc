#!/bin/sh
# opening_hours 3.15.0 (npm), OpenStreetMap's reference, misreads three ranges
# of dates, without a warning.
#
#   - "Feb 22-28" has no day at all in a year without February 29. So a place
#     with "24/7; Feb 22-28 off" is open in that week, three years out of four.
#   - "Dec 01-Feb 29" includes March 1 in such a year.
#   - "Apr 01-Mar 31", a whole business year, has no day at all.
#
# Fix: name the month at both ends ("Feb 22-Feb 28"), write whole months as
# months ("Dec-Feb"), and leave out a range that has every day.
#
# Exit code 0: this is still so. It needs node and npm.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund opening_hours@3.15.0 >/dev/null

cat >ranges.js <<'END'
const OpeningHours = require("opening_hours");
for (const [range, date] of [
  ["Feb 22-28", "2027-02-24"], ["Feb 22-28", "2028-02-24"],
  ["Feb 22-Feb 28", "2027-02-24"],
  ["Dec 01-Feb 29", "2027-03-01"], ["Dec-Feb", "2027-03-01"],
  ["Apr 01-Mar 31", "2027-06-15"], ["Apr 01-Mar 30", "2027-06-15"],
]) {
  const hours = new OpeningHours("open; " + range + " off", null);
  const has = !hours.getState(new Date(date + "T12:00"));
  console.log(range, has ? "has" : "lacks", date, hours.getWarnings());
}
END
TZ=UTC node ranges.js | tee seen
cat >expected <<'END'
Feb 22-28 lacks 2027-02-24 []
Feb 22-28 has 2028-02-24 []
Feb 22-Feb 28 has 2027-02-24 []
Dec 01-Feb 29 has 2027-03-01 []
Dec-Feb lacks 2027-03-01 []
Apr 01-Mar 31 lacks 2027-06-15 []
Apr 01-Mar 30 has 2027-06-15 []
END
cmp seen expected
