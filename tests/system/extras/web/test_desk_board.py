"""tests/system/extras/web/test_desk_board.py -- a dispatcher plans, delays and mends whole days.

The scenes of tests/unit/plan test the planner's decisions.
"""

# test: ci busy seconds=120 needs=web
# test: guards=services/extras/web/page/desk,services/extras/web/page/common

import calendar
import json
import time

import msgpack

from board import (
    FLEET,
    MINUTE,
    SIGN,
    Board,
    check_turnarounds,
    date,
    fetch,
    make_islands,
    ring,
    rows_of,
    schedule,
)
from browser import axe, browser
from cluster import Cluster, until
from pyclient import identity_of, now_ms, unpack
from signer import CODES, Signer, read_codes
from web_client import Web

from selenium.webdriver import ActionChains, Keys

IS_LATE = time.gmtime().tm_hour == 23  # midnight may pass, and DAY must stay a later day
DAY = date(1 + IS_LATE)
NINE = 1000 * calendar.timegm(time.strptime(DAY + " 09", "%Y-%m-%d %H"))
DISMISS = "document.querySelectorAll('#notices button').forEach((button) => button.click())"
# After so many transactions, each request is lost, or else its answer.
LOSE = """
let [left, isSent] = arguments;
const load = fetch;
window.fetch = async (address, options) => {
    if (!/transactions$/.test(address) || left-- > 0)
        return load(address, options);
    if (isSent)
        await load(address, options);
    window.hasLost = true;
    throw new TypeError("lost");
};
"""
# The first dry run after a transaction is answered from the state before that one's block.
LAG = """
const load = fetch;
let height = 0;
window.fetch = async (address, options) => {
    const answer = await load(address, options);
    if (/transactions$/.test(address))
        ({height} = await answer.clone().json());
    if (!height || !/simulate-series$/.test(address))
        return answer;
    window.fetch = load;
    return new Response(JSON.stringify({as_of: {height: height - 1}, results: []}));
};
"""
# The next `early` plans and dry runs have half of each fee, as they had some minutes ago.
EARLY = """
const load = fetch;
window.early = Infinity;
window.fetch = async (address, options) => {
    const answer = await load(address, options);
    if (!/simulate-series$|plan[?]/.test(address) || window.early-- <= 0)
        return answer;
    const halve = (name, value) => (/^(amount|fees)$/.test(name) && value > 0 ? value >> 1 : value);
    return new Response(JSON.stringify(await answer.json(), halve), answer);
};
"""
# Write a file of the browser's own file system, and let the file dialog return its handle.
SAVE = """
const [text, done] = arguments;
navigator.storage.getDirectory().then(async (folder) => {
    const handle = await folder.getFileHandle("day.csv", {create: true});
    const stream = await handle.createWritable();
    await stream.write(text);
    await stream.close();
    window.showOpenFilePicker = async () => [handle];
}).then(done);
"""
CUT = """
return [...document.querySelectorAll("[data-bar] b")]
    .filter((route) => route.scrollWidth > route.clientWidth).map((route) => route.textContent);
"""
HAS_ALARM = "return document.querySelector('#setback > *')?.checkVisibility()"
IS_ON_TOP = """
const element = document.querySelector(arguments[0]);
const {left, bottom} = element.getBoundingClientRect();
return element.contains(document.elementFromPoint(left + 9, bottom - 2));
"""


def iso(ms):
    return time.strftime("%FT%TZ", time.gmtime(ms / 1000))


def bar(row):
    return f'[data-bar="{row["reservation"]}"]'


def shifts(before, after):
    """Return by how many minutes each reservation has moved."""
    assert [row["reservation"] for row in before] == [row["reservation"] for row in after]
    return [(new["start"] - old["start"]) // MINUTE for old, new in zip(before, after)]


def price_of(rows):
    return sum(row.get("terms", {}).get("price", 0) for row in rows)


def set_price(cluster, price, port="kansai"):
    words = "--port", port, "--name", "base", "--currency", "JPY", "--price", price
    cluster.wallet(port, "set-price", *words)


def bob_takes(cluster, port, pad, start):
    words = "--port", port, "--pad", pad, "--from", iso(start), "--for", "1m"
    return cluster.wallet("bob", "reserve", *words, "--max-price", "9000")["receipts"][0][
        "reservation"
    ]


def delay(board, row, minutes, scope=None):
    board.choose(row["reservation"])
    board.press(".flight [name=move]")
    board.enter("[name=minutes]", str(minutes))
    if scope:
        board.press(f"#side [name={scope}]")


def check_price_in_view(board):
    """Nobody has scrolled, and the plan is longer than the screen."""
    for width, height in (390, 664), (1280, 900):
        board.look(width, height=height)
        board.offers()
        assert board.run(IS_ON_TOP, "#side .total") and board.run(IS_ON_TOP, SIGN), width


def interrupt(board, after, is_sent):
    board.run(LOSE, after, is_sent)
    board.press(SIGN)
    until(lambda: board.run("return window.hasLost"), 30, "a transaction is lost")


def signed_prices(board):
    """Return each reservation's highest prices in the steps of a job that only amends."""
    name = "job " + board.cluster.public_key("alice")
    prices = {}
    for batch in json.loads(board.run("return localStorage[arguments[0]]", name))["batches"]:
        for _, body in batch["ops"]:
            op = unpack("op_amend", bytes.fromhex(body))
            prices.setdefault(op["reservation"], []).append(op["price_max"])
    return prices.values()


# ---- a day by hand ----


def forty_flights_take_few_actions(board, is_accessible):
    board.press("[name=register]")
    board.enter("[name=ids]", ", ".join(FLEET).lower())
    board.press("#side .sign")
    board.enter("[name=day]", DAY)
    routes = ("kansai haneda", "haneda kansai") * 2 + ("kansai naha",)
    for aircraft, route in zip(FLEET, routes):
        board.press(f"[data-aircraft={aircraft}]")
        board.enter("[name=ports]", ", ".join(route.split() + route.split()[:1]))
        board.driver.find_element("name", "ports").send_keys(Keys.ENTER)
        board.has("[name=rounds]")
        if aircraft == FLEET[0]:
            board.enter("[name=rounds]", "4")
    board.offers("You book 40 flights.")
    board.check_looks(is_accessible, "board-plan")
    check_price_in_view(board)
    [limits] = board.read(".effect .limits")
    rows = board.sign("transactions: 2")

    assert len(rows) == 80 and board.actions <= 20, board.actions
    check_turnarounds(rows, MINUTE)
    assert (rows[0]["start"], rows[1]["start"]) == (NINE, NINE + 7 * MINUTE), "5.8 km at 60 km/h"
    assert f"at most {price_of(rows):,} JPY" in limits
    assert not board.read("#alerts")
    assert board.read(bar(rows[0])) == ["09:00"], "the whole day has no room for the routes"
    for _ in range(3):
        board.press("[title='Show fewer hours']")
    assert board.read(bar(rows[0])) == ["kansai → haneda 09:00 planned"]
    assert board.run(CUT) == []
    for _ in range(3):
        board.press("[title='Show more hours']")
    return rows


def a_drag_delays_the_fleet(board, rows):
    board.actions = 1
    element = board.driver.find_element("css selector", bar(rows[0]))
    pixels = round(element.rect["width"] * 20 / 7)
    ActionChains(board.driver).drag_and_drop_by_offset(element, pixels, 0).perform()
    board.press("[name=fleet]")
    board.offers("40 flights move to another time.")
    assert len(board.read(".item.marked")) == 40
    board.run(LAG)
    moved = board.sign("40 flights move to another time.", "No change in price")
    assert shifts(rows, moved) == [20] * 80 and board.actions <= 4
    check_turnarounds(moved, MINUTE)
    return moved


def each_step_leaves_whole_flights(board, rows):
    """The page is reloaded when the answer to the first step is lost."""
    delay(board, rows[0], -20, "fleet")
    board.offers("40 flights move to another time.")
    [limits] = board.read(".effect .limits")
    interrupt(board, after=0, is_sent=True)
    prices = signed_prices(board)
    assert any(own[0] > own[-1] for own in prices), "a turnaround is longer between the steps"
    assert f"You pay at most {sum(map(max, prices)):,} JPY." in limits

    between = board.rows()
    check_turnarounds(between, MINUTE)
    moved = shifts(rows, between)
    assert set(moved) == {0, -20} and moved[::2] == moved[1::2]

    board.reload()
    until(lambda: not board.read("#job"), 30, "the job is done")
    assert shifts(rows, board.rows()) == [-20] * 80
    return board.rows()


def keys_delay_around_another_company(cluster, board, rows):
    """JA5 flies to naha, which has one pad. The fleet takes turns on all pads of kansai,
    so JA5 needs a further pad to wait there."""
    cluster.wallet("authority", "set-port --name kansai --pads A,B,C,D")
    taken = bob_takes(cluster, "naha", "A", rows[-2]["end"] + 3 * MINUTE)
    board.rows()
    board.tab_to("[data-bar]", *[Keys.DOWN] * 4, Keys.END, Keys.LEFT)
    ActionChains(board.driver).key_down(Keys.SHIFT).send_keys(Keys.RIGHT * 2).key_up(
        Keys.SHIFT
    ).perform()
    board.offers("bob has naha, pad A", "when the pads are free")
    assert not board.read("#side .sign")

    cluster.wallet("bob", "cancel", taken)
    board.rows()
    board.keys(Keys.RIGHT)
    ActionChains(board.driver).key_down(Keys.SHIFT).send_keys(Keys.RIGHT * 12).key_up(
        Keys.SHIFT
    ).perform()
    board.offers("1 flight moves to another time.", "1 flight keeps its pad for a longer")

    # The ledger changes while the user reads. The landing then gets another pad.
    bob_takes(cluster, "kansai", rows[-1]["pad"], rows[-1]["start"] + 60 * MINUTE)
    board.rows()
    board.tab_to(SIGN)
    board.offers("Nothing was sent", "bob has kansai")
    board.tab_to("[name=plan]")
    moved = board.sign("1 flight moves to another time.", f"instead of pad {rows[-1]['pad']}")
    assert shifts(rows, moved) == [0] * 78 + [60] * 2
    check_turnarounds(moved, MINUTE)
    return moved


def a_closure_is_mended(cluster, board, rows, is_accessible):
    """The stop of JA5 at naha is lost, and its next one only begins later."""
    landing = rows[-3]
    times = "--from", iso(landing["start"]), "--until", iso(landing["start"] + 10 * MINUTE)
    cluster.wallet("naha", "close-pad --port naha --pad A", *times, "--reason", "Crane")
    reopens = time.strftime("%H:%M", time.gmtime(landing["start"] / 1000 + 600))
    for text in "naha is closed until", reopens, "Crane":
        board.sees("#lost", text)
    board.sees("#alerts [data-risk=elsewhere]", "The aircraft lands at kansai")
    board.has(bar(rows[-2]) + ".bad")
    assert not board.run(HAS_ALARM), "an alarm repeats the board"
    is_accessible(board)

    board.press("[name=again]")
    mended = board.sign("You book 1 flight.", "naha is closed until", reopens)
    assert mended[-3]["start"] == landing["start"] + 10 * MINUTE
    check_turnarounds(mended, MINUTE)
    until(lambda: not board.read("#lost, #alerts"), 20, "nothing needs attention")


def a_route_is_repeated(cluster, board, rows):
    cluster.wallet("authority", f"set-party --party {cluster.public_key('alice')} --quota 100")
    board.rows()
    board.actions = 0
    board.run("document.querySelector('.time-line').scrollLeft = 0")
    board.press(bar(rows[0]))
    board.press("[name=repeat]")
    board.press("#side [name=flight]")
    # If IS_LATE, the last day of the four weeks can be too far ahead for the ledger.
    last = board.run("return document.querySelector('#side [name=until]').value")
    days = [time.gmtime(NINE / 1000 + 86400 * i) for i in range(1, 29)]
    days = [at for at in days if at.tm_wday < 5 and time.strftime("%F", at) <= last]
    board.offers(f"a quota of {81 + 2 * len(days)} pad-hours, and alice has 100", "authority")
    cluster.wallet("authority", f"set-party --party {cluster.public_key('alice')} --quota 1000")
    board.rows()
    board.press("[name=plan]")
    booked = board.sign(f"You book {len(days)} flights.")
    added = [row for row in booked if row["start"] > NINE + 900 * MINUTE]
    assert [time.gmtime(row["start"] / 1000) for row in added[::2]] == days
    assert len(days) >= 20 - IS_LATE and board.actions <= 6
    return added


def a_series_is_moved_and_cancelled(board, series):
    def select(action):
        board.choose(series[0]["reservation"])
        board.actions = 1
        board.press(f".flight [name={action}]")
        board.press("[name=series]")

    def sign(*texts):
        return [row for row in board.sign(*texts) if row["start"] >= series[0]["start"]]

    select("move")
    board.enter(".change [name=time]", "09:30")
    moved = sign(f"{len(series) // 2} flights move to another time.")
    assert set(shifts(series, moved)) == {30} and board.actions <= 5

    select("cancel")
    assert not sign(f"{price_of(moved):,} JPY less") and board.actions <= 5
    board.press(".flight [name=again]")
    assert [row["start"] for row in sign("You book 1 flight.")] == [
        row["start"] for row in moved[:2]
    ]


def a_spare_takes_over_six_legs(board, rows, is_accessible):
    board.choose(rows[20]["reservation"])
    board.actions = 1
    board.press("[name=reassign]")
    board.enter("[name=spare]", "ja0")
    board.offers("JA2 → JA0")
    board.check_looks(is_accessible, "board-spare")
    taken = board.sign("6 flights get another aircraft.")[:12]
    assert shifts(rows[20:32], taken) == [0] * 12 and board.actions <= 5


def two_aircraft_swap_their_days(cluster, board, rows):
    """A weight limit refuses the planner's own stand-in, so the desk takes JA9."""
    for aircraft in "JA3", "JA4", "JA9":
        cluster.wallet("alice", f"register-aircraft {aircraft} --class 2 --mass 4kg")
    cluster.wallet("haneda", "set-rule --port haneda --name light --text No --when 'mass > 25000'")
    board.reload()
    before = [row for row in board.rows() if row["aircraft"] in ("JA3", "JA4")]
    board.choose(rows[32]["reservation"])
    board.actions = 1
    board.press("[name=reassign]")
    board.press("[name=spare-JA4]")
    after = {row["reservation"]: row for row in board.sign("JA3 → JA4", "JA4 → JA3", "through JA9")}
    assert board.actions <= 5
    for row in before:
        new = after[row["reservation"]]
        assert {row["aircraft"], new["aircraft"]} == {"JA3", "JA4"}
        assert (new["start"], new["end"], new["pad"]) == (row["start"], row["end"], row["pad"])
    cluster.wallet("haneda", "set-rule --port haneda --name light --remove")


def a_return_starts_where_the_aircraft_is(cluster, board, rows):
    """Its port only holds a slot, and the aircraft has become slow."""
    cluster.wallet("authority", "set-port --name naha --hold 10m")
    board.enter("[name=day]", DAY)
    board.press("[name=register]")
    board.enter("[name=speed-JA5]", "30")
    board.sees("#alerts [data-risk=speed]", "5.8 km in 7 min needs 50 km/h")
    board.press("[data-aircraft=JA5]")
    board.press("[data-stop=naha]")
    board.enter("#side [name=travel]", "7")
    board.offers("5.8 km in 7 min needs 50 km/h")
    board.enter("#side [name=travel]", "")
    board.sign("You book 1 flight.")
    board.press("[name=confirm-all]")
    *_, before, take_off, landing = board.sign("You confirm 1 flight.")
    check_turnarounds([before, take_off, landing], MINUTE)
    assert (landing["port"], landing["start"] - take_off["start"]) == ("naha", 13 * MINUTE)


def test_a_day_by_hand():
    with axe() as is_accessible, Cluster(nodes=1, web=True) as cluster, browser() as driver:
        make_islands(cluster, "--before", "30s", "--after", "30s", "--duration", "3m")
        set_price(cluster, "100 + 10 * length")
        board = Board(driver, cluster)
        rows = forty_flights_take_few_actions(board, is_accessible)
        rows = a_drag_delays_the_fleet(board, rows)
        rows = each_step_leaves_whole_flights(board, rows)
        rows = keys_delay_around_another_company(cluster, board, rows)
        a_closure_is_mended(cluster, board, rows, is_accessible)
        a_series_is_moved_and_cancelled(board, a_route_is_repeated(cluster, board, rows))
        a_spare_takes_over_six_legs(board, rows, is_accessible)
        two_aircraft_swap_their_days(cluster, board, rows)
        a_return_starts_where_the_aircraft_is(cluster, board, rows)
        board.check_console()


# ---- a day from a file ----


def a_file_is_booked_once(board, path, flights):
    path.write_text(schedule(path, flights).read_text().replace("09:10:00", "9h"))
    board.upload(path)
    board.offers("Row 3, column departure", "Choose the file again")
    assert not board.read("#side .sign")

    board.driver.execute_async_script(SAVE, path.read_text())
    board.press("[name=plan]")
    board.offers("Row 3, column departure", "Plan again")
    board.driver.execute_async_script(SAVE, schedule(path, flights).read_text())
    board.press("[name=plan]")
    board.offers("You book 40 flights.")

    path.write_text(
        "Week 2\nregistration,date,from,departure,to,arrival,pilot\nJA1,1/2/27,naha,9h,naha,9h"
    )
    board.upload(path)
    board.offers("Choose the order of day, month and year")
    board.press("[name=mdy]")
    board.offers("Row 3, column departure")
    board.offers('Row 2: column 7, "pilot", is ignored')

    board.actions = 0
    board.upload(schedule(path, flights))
    board.offers("You book 40 flights.")
    interrupt(board, after=1, is_sent=False)
    board.sees("#job", "1 of 2")
    assert len(board.rows()) == 64 and board.actions <= 3
    board.reload()
    until(lambda: not board.read("#job"), 30, "the job is done")

    rows = board.rows()
    assert sorted(row["start"] for row in rows[::2]) == [flight[2] for flight in flights]
    check_turnarounds(rows)
    board.upload(path)
    board.offers("0 new, 0 changed, 40 the same")
    assert not board.read("#side .sign")
    return rows


def a_corrected_file_is_applied(board, path, flights, rows):
    *others, (*last, arrival) = flights
    board.upload(schedule(path, [*others, (*last, arrival + MINUTE)]))
    board.offers("0 new, 1 changed, 39 the same")
    board.press("[name=apply]")
    moved = board.sign("1 flight moves to another time.")
    assert shifts(rows, moved) == [0] * 79 + [1]
    return moved


def a_refused_step_is_planned_again(cluster, board, rows):
    """The price rises after the first step."""
    delay(board, rows[0], 20, "fleet")
    board.offers("40 flights move to another time.")
    interrupt(board, after=1, is_sent=False)
    check_turnarounds(board.rows())
    set_price(cluster, "500")
    board.reload()
    board.sees("#job", "Refused")
    board.run(DISMISS)
    board.press("[name=rest]")
    moved = board.sign("JPY more")
    assert shifts(rows, moved) == [20] * 80
    check_turnarounds(moved)
    return moved


def a_stopped_takeover_is_finished(cluster, board, rows):
    board.choose(rows[-4]["reservation"])
    board.press("[name=reassign]")
    board.enter("[name=spare]", "JA6")
    board.offers("JA6")
    interrupt(board, after=0, is_sent=False)
    cluster.wallet("alice", "cancel", rows[-2]["reservation"])
    board.reload()
    board.sees("#job", "Refused")
    board.rows()
    board.run(DISMISS)
    board.press("[name=rest]")
    taken = board.sign("JA6")[76:]
    assert [(row["aircraft"], row["start"]) for row in taken] == [
        ("JA6", row["start"]) for row in rows[76:78]
    ]


def test_a_day_from_a_file(tmp_path):
    """Five aircraft share the five pads of two ports."""
    path = tmp_path / "day.csv"
    flights = ring(NINE, ["haneda", "kansai"], 10 * MINUTE, 15 * MINUTE)
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        make_islands(cluster, "--duration", "3m")
        board = Board(driver, cluster)
        rows = a_file_is_booked_once(board, path, flights)
        rows = a_corrected_file_is_applied(board, path, flights, rows)
        rows = a_refused_step_is_planned_again(cluster, board, rows)
        a_stopped_takeover_is_finished(cluster, board, rows)
        board.check_console()


# ---- a day that has begun ----


def clear(alice, port, slot, **fields):
    assert alice.request(slot) == "granted"
    fields |= {"reservation": slot, "nonce": 1}
    until(
        lambda: (
            port.do("op_clear", **fields, measured=now_ms(), until=now_ms() + MINUTE)[0]
            == "granted"
        ),
        30,
        "a clearance",
    )


def a_parked_aircraft_starts_from_its_dock(cluster, board):
    alice, port = Signer(cluster, "alice"), Signer(cluster, "kansai")
    slot = alice.reserve("kansai", "C", 1, 600, "JA3", 2)
    clear(alice, port, slot, movement=2, pad_state=1)
    place = {"port": "kansai", "pad": "C", "aircraft": "JA3"}
    assert port.report("op_landed", **place)[0] == "granted"
    assert port.do("op_parked", **place)[0] == "granted"

    board.choose(slot.hex())
    board.has(".flight[data-state=parked]")
    board.press("[name=next-leg]")
    board.enter("#side [name=date]", date(2))
    board.press("[data-stop=naha]")
    board.enter("#side [name=travel]", "12.5")
    board.offers("JA3: enter a day, whole minutes")
    board.enter("#side [name=travel]", "")
    assert board.sign("You book 1 flight.")[-2]["pad"] == "C"


def take_off_for_two_legs(cluster, board):
    """JA4 flies to kansai, and later to naha, with an alternate. Return its open rows."""
    alice, haneda = Signer(cluster, "alice"), Signer(cluster, "haneda")
    set_price(cluster, "100 + 10 * length")
    set_price(cluster, "150 * length", "naha")
    cluster.wallet("naha", "set-notice --port naha --notice 7d")
    now = now_ms() // MINUTE * MINUTE

    def reserve(port, pad, start, end, movement, **fields):
        fields |= {"port": port, "pad": pad, "aircraft": "JA4", "movement": movement}
        fields |= {"start": now + start * MINUTE, "end": now + end * MINUTE}
        limits = {"price_max": 90000, "hourly_max": 90000, "currency": "JPY"}
        limits |= {"alternate_" + name: value for name, value in limits.items()}
        word, slot, _ = alice.do("op_reserve", **fields, **limits, notice_max=7 * 1440 * MINUTE)
        assert word == "granted"
        return slot

    slot = alice.reserve("haneda", "A", 1, 300, "JA4", 1)
    alternate = {"alternate_port": "kansai", "alternate_pad": "A"}
    for take_off, landing in (
        (slot, reserve("kansai", "B", 10, 15, 2)),
        (reserve("kansai", "B", 15, 17, 1), reserve("naha", "A", 25, 27, 2, **alternate)),
    ):
        assert alice.do("op_join", first=take_off, second=landing)[0] == "granted"
    clear(alice, haneda, slot, movement=1, pad_state=2, on_pad="JA4")
    place = {"port": "haneda", "pad": "A", "aircraft": "JA4"}
    assert haneda.report("op_departed", **place)[0] == "granted"
    return board.rows()[-3:]


def a_risen_fee_is_confirmed_again(board, rows):
    board.run(EARLY)
    delay(board, rows[1], 5)
    board.offers("350 JPY more", "a fee of 150 JPY", "At the alternate, you pay at most 120 JPY")
    board.run("window.early = 1")  # it rises after the click, before the step is signed
    board.press(SIGN)
    board.sees("#job", "The fee has risen")
    board.run(DISMISS)

    board.run("window.early = Infinity")
    board.press("[name=rest]")
    board.offers("a fee of 150 JPY")
    board.run("window.early = 0")  # it rises while the user reads
    board.press(SIGN)
    board.sees("#notices", "The fee has risen")
    assert shifts(rows, board.rows()[-3:]) == [0, 0, 0]
    board.run(DISMISS)
    moved = board.sign("a fee of 300 JPY")[-3:]
    assert shifts(rows, moved) == [0, 5, 5]
    return moved


def a_colleagues_delay_is_not_doubled(cluster, board, rows):
    """The delay begins at the flight in the air, which itself never moves."""
    delay(board, rows_of(cluster, state="released")[-1], 5)
    board.offers("1 flight moves to another time.")
    for row in rows[2], rows[1]:
        words = "--from", iso(row["start"] + 5 * MINUTE), "--for", "2m", "--max-price", "9000"
        cluster.wallet("alice", f"amend {row['reservation']}", *words)
    board.rows()
    board.press("#side .outdated button")
    board.offers("This flight was moved to")
    assert not board.read("#side .sign")


def test_a_day_that_has_begun():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        make_islands(cluster)
        board = Board(driver, cluster)
        a_parked_aircraft_starts_from_its_dock(cluster, board)
        rows = take_off_for_two_legs(cluster, board)
        rows = a_risen_fee_is_confirmed_again(board, rows)
        a_colleagues_delay_is_not_doubled(cluster, board, rows)
        board.check_console()


# ---- an aircraft in the air ----


def divert(board, place):
    board.press(f'#urgent [data-place="{place}"][data-status=free]')
    board.press("#urgent .sign")
    board.sees("#urgent .outcome", "New slot: " + place.replace("/", ", pad "))
    board.press("#urgent [name=close]")
    board.has("#urgent:empty")


def an_aircraft_without_a_pad_comes_first(cluster, board, landing):
    board.choose(rows_of(cluster, state="released")[-1]["reservation"])
    board.press(".flight [name=divert]")
    board.has("#urgent [data-status=free]")
    board.press("#urgent [name=close]")
    board.enter("[name=day]", date(5))

    cluster.wallet("kansai", "close-pad --port kansai --pad B --reason Crane")
    board.sees("#view-flights > :first-child", "JA4 is in the air without a pad")
    board.sees("#urgent", "Crane")
    board.run("window.wall = Date.now; Date.now = () => wall() + 600000")
    board.has("#clock")
    board.press("#urgent [name=places]")
    divert(board, "kansai/A")
    row = fetch(cluster, "flights/" + landing)["flight"]
    assert row["pad"] == "A"
    assert row["start"] < board.run("return Date.now()"), "a fast clock has chosen the window"
    board.run("Date.now = wall")
    assert not board.read("#notices .bad, #changed") and not board.run(HAS_ALARM)


def a_port_sees_the_aircraft_and_moves_none(cluster, board, landing):
    cluster.wallet("kansai", "close-pad --port kansai --pad A --reason Ice")
    board.become("kansai")
    board.sees(".port > :first-child", "JA4 is in the air without a pad")
    board.sees("#urgent", "Ice")
    cluster.wallet("alice", "emergency", landing)
    board.sees("#urgent [data-distress=emergency]", "Only its operator can send it elsewhere")
    board.press("[data-task=stop][value=A]")
    board.sees("#urgent", "kansai, pad A is stopped since")
    assert not board.read("#urgent button")
    assert fetch(cluster, "ports?prefix=kansai")["ports"][0]["without_pad"] == [landing]


def an_ended_flight_is_not_in_the_air(cluster, board, landing):
    board.awaits(cluster.wallet("alice", "end-flight", landing))
    row = fetch(cluster, "flights/" + landing)["flight"]
    board.enter("[name=day]", iso(row["start"])[:10])
    board.has(bar(row) + ".done[title*='ended by its operator']")
    assert not board.read("[data-landing]")

    board.become("alice")
    board.go("flights?flight=" + landing)
    board.has(".flight[data-state=given_up] .fly")
    assert not board.read("[data-landing], [name=divert], .flight [data-risk], #changed")
    board.sees("#lost", "Lost flights: 1.")  # only its next leg


def test_a_flight_loses_its_pad():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        make_islands(cluster)
        board = Board(driver, cluster)
        landing = take_off_for_two_legs(cluster, board)[0]["reservation"]
        an_aircraft_without_a_pad_comes_first(cluster, board, landing)
        a_port_sees_the_aircraft_and_moves_none(cluster, board, landing)
        an_ended_flight_is_not_in_the_air(cluster, board, landing)
        board.check_console()


def test_a_series_changes_nothing():
    with Cluster(nodes=1) as cluster:
        web, alice = Web(cluster), identity_of(cluster, "alice")
        read_codes()
        slot = "op_reserve", {"port": "naha", "pad": "A", "start": NINE, "end": NINE + MINUTE}
        first, second, third = (msgpack.packb(alice.tx([slot])[1]) for _ in range(3))

        def ask(body):
            headers = {"Content-Type": "application/octet-stream"}
            return web.ask("POST", "/api/v1/simulate-series", body, headers)

        def codes(body):
            receipts = [
                unpack("receipt", bytes.fromhex(one["receipt"])) for one in ask(body)[1]["results"]
            ]
            return [CODES[one["code"] or one["ops"][0]["code"]] for one in receipts]

        assert codes(first + second + third) == ["granted", "slot_taken"]
        assert codes(second + second) == ["granted", "replay"]
        cancel = msgpack.packb(alice.tx([("op_cancel", {"reservation": bytes(16)})])[1])
        assert codes(first + cancel) == ["granted", "unknown_reservation"]
        notice = "op_set_notice", {"port": "naha"}
        other, many = (msgpack.packb(alice.tx([notice] * count)[1]) for count in (16, 17))
        assert len(codes(other)) == 1, "a single small transaction has any operations"
        for body in b"", first[:-1], first * 65, first + other, many:
            assert ask(body)[0] == 400

        # After this dry run, the signing key belongs to no party.
        cluster.add_device("alice", "laptop", "manage")
        laptop = identity_of(cluster, "laptop")
        removal = msgpack.packb(laptop.tx([("op_remove_device", {"device": laptop.key})])[1])
        until(lambda: ask(removal)[0] == 200, 20, "perch-web has the device")
        assert codes(removal) == ["granted"]
