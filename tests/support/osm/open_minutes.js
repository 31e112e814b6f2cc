// tests/support/osm/open_minutes.js -- the input and the output of open_minutes.c,
// answered by npm's opening_hours. It asks about each minute of the week.
//
// The package reads the computer's clock, so run this with TZ=UTC.
const OpeningHours = require("opening_hours");
const WEEK = 7 * 24 * 60;

function changes(start, text) {
  const hours = new OpeningHours(text, null);
  const found = [];
  for (let minute = 0; minute <= WEEK; minute++) {
    const isOpen =
      minute < WEEK && hours.getState(new Date((start + minute) * 60000));
    if (isOpen !== (found.length % 2 === 1)) found.push(minute);
  }
  return found.join(" ");
}

for (const line of require("fs").readFileSync(0, "utf8").trim().split("\n")) {
  const [, start, offset, text] = line.match(/^(\S+) (\S+) (.*)$/);
  try {
    console.log(changes(Number(start) + Number(offset), text));
  } catch (error) {
    console.log("refused", JSON.stringify(String(error)));
  }
}
