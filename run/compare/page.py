"""run/compare/page.py -- writes the report as one HTML page.

The page loads nothing: no script, no font and no picture. It has a light and a
dark mode, and is in English and Japanese. Lines are SVG, which stretches to any
width. All words are HTML, so that they stay readable on a telephone.
"""

import html
import math
import re
import time
from pathlib import Path

import figures as numbers
from engines import ENGINES, MAX_FAULTY, quorum

STYLE = """
:root { color-scheme: light dark; --ink: #1c1f23; --paper: #ffffff;
  --rule: #c9ced6; --soft: #5b6470; --fault: #f6dcd9; }
@media (prefers-color-scheme: dark) { :root { --ink: #e8eaed;
  --paper: #14171a; --rule: #434a54; --soft: #a2abb8; --fault: #4a2624; } }
body { background: var(--paper); color: var(--ink); margin: 0 auto;
  max-width: 64rem; padding: 1.5rem 1rem 4rem; line-height: 1.5;
  font-family: system-ui, "Noto Sans", "Noto Sans CJK JP", "Noto Sans JP",
  "Hiragino Sans", "Yu Gothic", Meiryo, "IPAexGothic", sans-serif; }
h1 { font-size: 1.6rem; line-height: 1.3; margin: 0; font-weight: 600; }
h2 { font-size: 1.1rem; margin: 3rem 0 0; }
p { margin: .25rem 0 1rem; } small, [lang=ja], .soft { color: var(--soft); }
.facts { table-layout: fixed; margin-top: 1rem; }
.facts th, .facts td { border: 0; padding: 0 1rem 0 0; vertical-align: top;
  font-weight: 400; }
.facts thead th, .facts b { color: var(--run); font-weight: 600; }
.facts thead th { font-size: 1.1rem; }
.facts [colspan] { border-top: 1px solid var(--rule); padding-top: .4rem; }
.facts td { padding-bottom: .6rem; overflow-wrap: break-word; }
.facts b { font-size: 1.4rem; line-height: 1.3; }
@media (max-width: 40rem) { .facts td { font-size: .8rem; }
  .facts th, .facts td { padding-right: .4rem; } .facts b { font-size: 1rem; }
  .facts thead th { font-size: .8rem; } }
.chart { position: relative; margin: 1rem 0 2rem; font-size: .75rem;
  color: var(--soft); }
.chart svg { display: block; width: 100%; height: 100%; overflow: visible; }
.chart path, .chart polyline { fill: none; vector-effect: non-scaling-stroke;
  stroke: var(--rule); }
.chart .run { stroke: var(--run); stroke-width: 2.5; }
.chart .mesh { stroke-dasharray: 7 4; } .key.mesh { border-top-style: dashed; }
.chart rect { fill: var(--fault); }
.chart span { position: absolute; transform: translateX(-50%);
  white-space: nowrap; }
.chart span.first { transform: none; padding-left: .2rem; }
.chart span.last { transform: translateX(-100%); }
.chart i { position: absolute; width: .8rem; height: .8rem; margin: -.4rem;
  background: var(--run); border: 2px solid var(--run); border-radius: 3px;
  box-sizing: border-box; }
.chart i.left { background: var(--paper); border-style: dashed; }
.key { display: inline-block; width: 1.8rem; vertical-align: .25rem;
  border-top: 3px solid var(--run); margin: 0 .4rem 0 0; }
.keys span { margin-right: 1.5rem; white-space: nowrap; }
.wide { overflow-x: auto; } table { border-collapse: collapse; width: 100%; }
th, td { border-bottom: 1px solid var(--rule); padding: .25rem .5rem;
  text-align: left; }
th.run, td[data-key] { text-align: right; white-space: nowrap;
  font-variant-numeric: tabular-nums; }
"""


def style():
    light, dark = (
        "".join(
            f".{name} {{ --run: {engine.colours[mode]}; }} " for name, engine in ENGINES.items()
        )
        for mode in (0, 1)
    )
    return STYLE + light + (f"\n@media (prefers-color-scheme: dark) {{ {dark}}}\n")


def esc(value):
    return html.escape(str(value))


def percent(share):
    return f"{100 * share:.2f}"


def time_text(ms):
    if ms is None:
        return "–"
    value, unit = (ms, "ms") if ms < 999.5 else (ms / 1000, "s")
    return f"{('%.0f' if value >= 9.95 else '%.2g') % value} {unit}"


def label(run, language=0):
    """Return a run's name for people: "Raft, star"."""
    engine, _, topology = run.partition("-")
    return f"{ENGINES[engine].names[language]}, {topology}"


def both(tag, english, japanese):
    return f'<{tag}>{english}</{tag}><p lang="ja">{japanese}</p>'


# ---- the beginning: a sentence and three numbers ----


def first_runs(found):
    """Return {engine: numbers of its first run}."""
    first = {}
    for run, values in found.items():
        first.setdefault(run.partition("-")[0], values)
    return first


def sentence(found):
    first = first_runs(found)
    lost = sum(values["lost"] for values in found.values())
    english, japanese = (
        ", ".join(
            f"{time_text(values['final_p50'])} ({ENGINES[engine].names[language]})"
            for engine, values in first.items()
        )
        for language in (0, 1)
    )
    return both(
        "h1",
        "A reservation is final after {}; {} lost.".format(
            english, "none was" if lost == 0 else f"{lost} were"
        ),
        f"予約が確定するまで {japanese}。失われた予約は {lost} 件です。",
    )


def count_text(count):
    """Round a large number, as nobody reads its last digits."""
    return (
        "–"
        if not count
        else f"{count / 1e6:.2g} million"
        if (count >= 1e6)
        else numbers.text(round(count))
    )


def facts(runs, found):
    """The table of what each engine costs, and what it survives."""
    first = first_runs(found)
    nodes = int(settings(runs)["nodes"])
    needed = quorum(nodes)

    def measured(key, text):
        return [f"<b>{text(values[key])}</b>" for values in first.values()]

    def seconds(value):
        return time_text(1000 * value)

    def known(text):
        return [
            '{}<br><small lang="ja">{}</small>'.format(
                *(part % needed if "%d" in part else part for part in text(ENGINES[engine]))
            )
            for engine in first
        ]

    rows = [
        (
            "until a reservation is final (median)",
            "確定まで(中央値)",
            measured("final_p50", time_text),
        ),
        (
            "longest pause after the leader was killed",
            "リーダー停止後の最長の空白",
            measured("death_silence", seconds),
        ),
        (
            "longest pause after the leader was cut off",
            "リーダー分断後の最長の空白",
            measured("split_silence", seconds),
        ),
        (
            "longest pause while a Byzantine node had the leader's place",
            "リーダーが不正な間の最長の空白",
            measured("lie_silence", seconds),
        ),
        (
            "nodes that still had a vote after that",
            "その後に票が残ったノード",
            measured("voters", numbers.text),
        ),
        (
            "messages between nodes for a block, with heartbeats",
            "1ブロックのノード間メッセージ(死活確認を含む)",
            measured("block_messages", count_text),
        ),
        (
            "signatures for a block",
            "1ブロックの署名",
            [f"<b>{1 + ENGINES[engine].votes * nodes}</b>" for engine in first],
        ),
        (
            "hashes calculated for a block",
            "1ブロックのハッシュ計算",
            measured("block_hashes", count_text),
        ),
        ("a block is final after", "確定に必要なもの", known(lambda engine: engine.delays)),
        (
            f"how many of {nodes} nodes may be down",
            f"{nodes}台のうち停止してよい台数",
            [f"<b>{nodes - needed}</b>"] * len(first),
        ),
        (
            f"{MAX_FAULTY} of {nodes} nodes lies",
            f"{nodes}台中{MAX_FAULTY}台が不正",
            known(lambda engine: engine.byzantine),
        ),
        ("the network splits", "ネットワークの分断", known(lambda engine: engine.split)),
    ]
    return both("h2", "What each engine costs and survives", "各方式のコストと耐性") + (
        '<table class="facts"><thead><tr>{}</tr></thead><tbody>{}</tbody></table>'.format(
            "".join(f'<th class="{engine}">{ENGINES[engine].names[0]}</th>' for engine in first),
            "".join(
                '<tr><th colspan="{}">{} <small lang="ja">{}</small></th></tr><tr>{}</tr>'.format(
                    len(first),
                    english,
                    japanese,
                    "".join(
                        f'<td class="{engine}">{cell}</td>' for engine, cell in zip(first, cells)
                    ),
                )
                for english, japanese, cells in rows
            ),
        )
    )


# ---- charts ----


def chart(height, title, shapes, words):
    """A chart is 1 wide and 1 high; `height` is in rem. `words` are HTML."""
    return (
        f'<div class="chart" style="height:{height}rem"><svg viewBox="0 0 100 100" '
        'preserveAspectRatio="none" role="img" '
        f'aria-label="{esc(title)}">{"".join(shapes)}</svg>{"".join(words)}</div>'
    )


def word(x, y, text, side=""):
    """Place text at (x, y). It is centred, except at both ends, or if it shall
    begin there (side: first)."""
    side = side or ("first" if x < 0.03 else "last" if x > 0.97 else "")
    return f'<span class="{side}" style="left:{percent(x)}%;top:{percent(y)}%">{esc(text)}</span>'


def polyline(kind, points):
    return '<polyline class="run {}" points="{}"/>'.format(
        kind, " ".join(f"{percent(x)},{percent(y)}" for x, y in points)
    )


def plot_latency(runs):
    """Plot which share of the transactions is final after which time."""
    found = {run: numbers.latencies(rows)["final"] for run, rows in runs.items()}
    values = [v for some in found.values() for v in some]
    if not values:
        return ""
    low = math.floor(math.log10(max(min(values), 0.1)))
    high = max(math.ceil(math.log10(max(values))), low + 1)

    def x(ms):
        return (math.log10(max(ms, 10**low)) - low) / (high - low)

    shapes = [f'<path d="M0 {y}H100"/>' for y in (0, 50, 100)]
    words = [word(x(10**i), 1.02, time_text(10**i)) for i in range(low, high + 1)]
    words += [word(0, 0, "100 %"), word(0, 0.5, "50 %")]
    for run, some in found.items():
        points = [(x(v), 1 - (i + 1) / len(some)) for i, v in enumerate(some)]
        shapes.append(polyline(run.replace("-", " "), points))
    keys = "".join(
        f'<span><i class="key {run.replace("-", " ")}"></i>{esc(label(run))}</span>' for run in runs
    )
    return (
        both("h2", "Time to final", "確定までの時間")
        + chart(14, "Share of the transactions that are final", shapes, words)
        + f'<p class="keys">{keys}</p>'
    )


def fault_band(x, begin, end, text):
    """Return the shape and the words that mark the time of a fault."""
    left, right = max(0, x(begin)), min(1, x(end))
    return (
        f'<rect x="{percent(left)}" y="0" width="{percent(right - left)}" height="100"/>',
        word(left, 0, text, "first"),
    )


def plot_fork(runs):
    """Draw the deepest fork: the blocks of both branches, each at the time at
    which the first node had it."""
    forks = {run: numbers.fork(rows) for run, rows in runs.items() if numbers.is_mined(rows)}
    if not forks:
        return ""
    run = max(forks, key=lambda run: (len(forks[run][0]), run))
    left, kept = forks[run]
    if not left or kept[0][1] >= left[0][1]:
        return ""
    engine, at = run.partition("-")[0], numbers.marks(runs[run])
    begin, end = kept[0][0], max(left + kept)[0]

    def x(time_us):
        return 0.02 + 0.96 * (time_us - begin) / (end - begin)

    band, text = fault_band(x, at["cut"], at["healed"], "cut off")
    shapes, words = [band], [text]
    before = [block for block in kept if block[1] < left[0][1]][-1:]
    for kind, blocks, y in ("kept", kept, 0.45), ("left", left, 0.8):
        points = [(x(time_us), y) for time_us, _ in blocks]
        words += [
            f'<i class="{engine} {kind}" style="left:{percent(across)}%;top:{percent(down)}%"></i>'
            for across, down in points
        ]
        if kind == "left":
            points.insert(0, (x(before[0][0]), 0.45))
        shapes.append(polyline(engine, points))
    return (
        both("h2", "A fork", "分岐")
        + chart(8, "Two branches of blocks", shapes, words)
        + (
            "<p>Each square is a block. Nodes that could not reach the others went "
            "on with a branch of their own. When they were connected again, the "
            f"branch with less work was reverted (dashed: {len(left)}). Its "
            "transactions waited for a new block.</p>"
        )
    )


def plot_times(runs):
    """Draw a line for each run, on one time scale: a stroke wherever a
    transaction became final."""
    spans = {run: numbers.marks(rows) for run, rows in runs.items()}
    longest = max(at["end"] - at["begin"] for at in spans.values())
    parts = []
    for run, rows in runs.items():
        at = spans[run]

        def x(time_us, begin=at["begin"]):
            return (time_us - begin) / longest

        strokes = sorted(
            {
                percent(x(time_us))
                for time_us in numbers.final_times(rows).values()
                if time_us >= at["begin"]
            },
            key=float,
        )
        bands = [
            fault_band(x, at["killed"], at["restarted"], "killed"),
            fault_band(x, at["cut"], at["healed"], "cut off"),
            fault_band(x, at["lied"], at["end"], "lies"),
        ]
        parts.append(
            f"<p>{esc(label(run))}</p>"
            + chart(
                2.5,
                "Final transactions of " + run,
                [band for band, _ in bands]
                + [
                    '<path class="run {}" d="{}"/>'.format(
                        run.partition("-")[0], "".join(f"M{stroke} 45V100" for stroke in strokes)
                    )
                ],
                [text for _, text in bands],
            )
        )
    step = 5 if longest < 40e6 else 10
    ticks = [
        word(second * 1e6 / longest, 0, f"{second} s")
        for second in range(0, int(longest / 1e6) + 1, step)
    ]
    return (
        both("h2", "When transactions became final", "確定した時刻")
        + "".join(parts)
        + chart(1, "Seconds", [], ticks)
    )


# ---- the page ----


def settings(runs):
    return {
        row["subject"]: row["code"] for row in numbers.select(next(iter(runs.values())), "setting")
    }


def setup(runs):
    """Describe how the runs were made."""
    rows, values = next(iter(runs.values())), settings(runs)
    begun = time.gmtime(numbers.marks(rows)["begin"] / 1e6)
    return both("h2", "The set-up", "条件") + (
        "<p>{}, {} nodes, {} transactions a second; with mining, a block every"
        " {}. Every network is set to tolerate one lying node, so all engines"
        ' make the same promise.</p><p class="soft">Each engine got the same'
        " recorded transactions, from real processes on one machine. After some"
        " seconds of normal operation, the leader was killed and restarted."
        " Then it was cut off and reconnected. At last, it was killed again,"
        " and a Byzantine node took its place with its key: it sent each"
        " node another"
        " false block, again and again, and then also signed two different"
        " votes in each round. Tendermint's nodes can prove this, and took its"
        " vote away. If an engine has no leader, this was the first node. Times"
        " to final are those of transactions that were sent before the first"
        " fault. Every number follows from <code>events.csv</code>;"
        " <code>run/compare.sh --check"
        ' DIR</code> derives them again.</p><p lang="ja">同じ記録済みの取引を、'
        "すべての合意方式に、実際のプロセスで送りました。平常、ノードの強制停止"
        "と復帰、分断と復旧、不正なノードの順です。条件をそろえるため、どの"
        "ネットワークも不正なノードを1台まで許容します。</p>".format(
            time.strftime("%Y-%m-%d %H:%M UTC", begun),
            *(esc(values.get(name, "–")) for name in ("nodes", "rate", "interval")),
        )
    )


def table(found):
    head = "".join(f'<th class="run">{esc(label(run))}</th>' for run in found)
    body = []
    for key, unit, english, japanese in numbers.KEYS:
        cells = "".join(
            f'<td data-run="{esc(run)}" data-key="{key}">{numbers.text(values[key])}</td>'
            for run, values in found.items()
        )
        body.append(
            f"<tr><td>{esc(english)}<br><small>{esc(japanese)}</small></td>{cells}<td><small>{esc(unit)}</small></td></tr>"
        )
    return (
        "<div "
        f'class="wide"><table><thead><tr><th></th>{head}<th></th></tr></thead><tbody>{"".join(body)}</tbody></table></div>'
    )


def make(directory):
    runs = numbers.read(directory)
    found = {run: numbers.derive(rows) for run, rows in runs.items()}
    return (
        '<!DOCTYPE html>\n<html lang="en"><head><meta charset="utf-8"><meta '
        'name="viewport" content="width=device-width"><title>Perch: the engines '
        "compared</title><style>{}</style></head><body>{}</body></html>\n"
    ).format(
        style(),
        "".join(
            (
                sentence(found),
                facts(runs, found),
                plot_latency(runs),
                plot_fork(runs),
                plot_times(runs),
                setup(runs),
                both("h2", "All numbers", "すべての数値"),
                table(found),
            )
        ),
    )


def write(directory):
    Path(directory, "report.html").write_text(make(directory))


def check(directory):
    """Derive every number again from the events. Return 0 if the page has the
    same numbers and plots, else 1."""
    page = Path(directory, "report.html").read_text()
    page_values = {
        (run, key): value
        for run, key, value in re.findall(r'data-run="([^"]*)" data-key="([^"]*)">([^<]*)<', page)
    }
    bad = 0
    for name, rows in numbers.read(directory).items():
        for key, value in numbers.derive(rows).items():
            shown = page_values.pop((name, key), None)
            if shown != numbers.text(value):
                print(
                    f"{name} {key}: the report has {shown}, the events give {numbers.text(value)}"
                )
                bad += 1
    for name, key in page_values:
        print(f"{name} {key}: is in the report, but cannot be derived from the events")
        bad += 1
    if page != make(directory):
        print("the report's plots do not match the events")
        bad += 1
    print(
        "run/compare.sh: {}".format(
            "every number follows from the events" if bad == 0 else f"{bad} differences to explain"
        )
    )
    return 1 if bad else 0
