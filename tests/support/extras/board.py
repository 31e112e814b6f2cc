"""tests/support/extras/board.py -- the dispatcher's board in Chromium, and a day's rules."""

import itertools
import json
import time
import urllib.request

from browser import address
from cluster import until
from desk import Desk

MINUTE = 60000
FLEET = [f"JA{i}" for i in range(1, 6)]
PORTS = {"haneda": "32.70,128.84", "kansai": "32.74,128.88", "naha": "32.78,128.84"}
SIGN = "#side .remarks[aria-busy=false] ~ .signing .sign"
HAS_ROWS = """
const [rows, done] = arguments;
import("/desk/flight_list.js").then(({flightList}) => done(rows.every(
    (row) => flightList().rowOf(row.reservation)?.version === row.version)));
"""


def date(days):
    return time.strftime("%F", time.gmtime(time.time() + days * 86400))


def make_islands(cluster, *settings):
    """Put the ports 6 to 9 km apart."""
    for name, place in PORTS.items():
        cluster.wallet("authority", "set-port --name", name, "--at", place, *settings)


def schedule(path, flights):
    """Write (aircraft, from, departure, to, arrival) as CSV. Times are ms."""

    def text(form, ms):
        return time.strftime(form, time.gmtime(ms / 1000))

    lines = ["aircraft,date,from,departure,to,arrival"]
    for aircraft, origin, departure, goal, arrival in flights:
        hour = (arrival - departure // 86400000 * 86400000) // 3600000  # 24 after midnight
        start, end = text(f"%F,{origin},%T", departure), text(f"{hour:02}:%M:%S", arrival)
        lines.append(f"{aircraft},{start},{goal},{end}")
    path.write_text("\n".join(lines))
    return path


def ring(start, stops, step, travel, legs=8):
    """Return a day in which the fleet flies around these ports. Each aircraft lands
    where the one before it has just left."""
    ports = list(itertools.islice(itertools.cycle(stops), len(FLEET) + legs + 1))
    return [
        (aircraft, ports[leg + 5 - i], departure, ports[leg + 6 - i], departure + travel)
        for leg in range(legs)
        for i, aircraft in enumerate(FLEET)
        for departure in [start + (5 * leg + i) * step]
    ]


def fetch(cluster, path):
    page = address(cluster).partition("#")[0]
    with urllib.request.urlopen(f"{page}api/v1/{path}", timeout=60) as answer:
        return json.load(answer)


def rows_of(cluster, operator="alice", state="confirmed"):
    """Return an operator's reservations by aircraft and start. state=None: all."""
    rows, after = {}, ""
    while after is not None:
        page = fetch(cluster, f"flights?operator={cluster.public_key(operator)}{after}")
        rows |= {row["reservation"]: row for row in page["flights"]}
        after = "&after=" + page["next"] if page["more"] else None
    found = (row for row in rows.values() if state in (None, row["state"]))
    return sorted(found, key=lambda row: (row["aircraft"] or "", row["start"]))


def check_turnarounds(rows, buffers=0):
    """Each landing lasts until the same day's next take-off, on the same pad."""
    for landing, take_off in itertools.pairwise(rows):
        if landing["movement"] == "departure":
            assert landing["pair"] == take_off["reservation"]
        elif (
            landing["aircraft"] == take_off["aircraft"]
            and take_off["start"] - landing["start"] < 240 * MINUTE
        ):
            here = landing["port"], landing["pad"], landing["end"] + buffers
            assert here == (take_off["port"], take_off["pad"], take_off["start"])


class Board(Desk):
    """It counts the user's clicks and fields in `actions`."""

    begins_at = None

    def __init__(self, driver, cluster, party="alice"):
        self.cluster, self.party, self.actions = cluster, party, 0
        super().__init__(driver, cluster, party)
        self.look()
        self.actions = 0

    def press(self, selector, seconds=30):
        self.actions += 1
        super().press(selector, seconds)

    def enter(self, selector, value):
        self.actions += 1
        super().enter(selector, value)

    def upload(self, path):
        self.actions += 2  # the button, and the file
        self.has("#schedule")
        self.driver.find_element("id", "schedule").send_keys(str(path))

    def offers(self, *texts):
        def shown():
            return "".join(self.read("#side:has(.remarks[aria-busy=false])"))

        try:
            until(
                lambda: (whole := shown()) and all(text in whole for text in texts),
                30,
                f"an offer with {texts}",
            )
        except AssertionError as error:
            raise AssertionError(self.read("#side")[0][:2000]) from error

    def sign(self, *texts):
        """Confirm the plan that has these texts. Return the rows afterwards."""
        self.offers(*texts)
        self.press(SIGN)
        try:
            until(lambda: not self.read("#side .remarks, #job"), 30, "all steps are granted")
        except AssertionError as error:
            raise AssertionError(self.read("#job, #notices, #side .remarks")) from error
        return self.rows()

    def rows(self):
        """Return the party's rows, once the server and the page have the last block."""
        height = self.cluster.chains(self.cluster.json["nodes"][0]["name"])[0]["height"]
        until(lambda: fetch(self.cluster, "status")["height"] >= height, 30, "the last block")
        rows = rows_of(self.cluster, self.party)
        until(lambda: self.driver.execute_async_script(HAS_ROWS, rows), 30, "the page has the rows")
        return rows
