"""run/compare/figures.py -- calculates the numbers of the report from the
events.

An event is a row of events.csv. Marks divide a run into phases: peace is normal
operation (begin to killed), death begins when the leader is killed (killed to
cut), split when a minority is cut off (cut to lied), and lie when a Byzantine
node takes the place of the leader (lied to end).
"""

import csv
from pathlib import Path

COLUMNS = [
    "run",
    "time_us",
    "source",
    "event",
    "subject",
    "step",
    "status",
    "code",
    "height",
    "hash",
    "value",
]
STEPS = ("received", "ordered", "final")
# key, unit, English, Japanese
KEYS = [
    ("sent", "tx", "sent", "送信"),
    ("granted", "tx", "granted", "承認"),
    ("conflicts", "tx", "refused: the slot was taken", "拒否(枠が使用中)"),
    ("lost", "tx", "told ordered or final, and not in the ledger", "通知後に台帳から失われた取引"),
    ("twice", "tx", "twice in the ledger", "台帳に2回"),
    ("unanswered", "tx", "without a final answer in time", "確定の回答なし"),
    ("never", "tx", "of these never in the ledger", "うち台帳にないもの"),
    ("received_p50", "ms", "received, median", "受領まで(中央値)"),
    ("received_p99", "ms", "received, 99 %", "受領まで(99 %)"),
    ("ordered_p50", "ms", "ordered, median", "ブロックまで(中央値)"),
    ("ordered_p99", "ms", "ordered, 99 %", "ブロックまで(99 %)"),
    ("final_p50", "ms", "final, median", "確定まで(中央値)"),
    ("final_p99", "ms", "final, 99 %", "確定まで(99 %)"),
    (
        "throughput",
        "tx/s",
        "final a second, of those sent in peace",
        "平常時に送信した取引の毎秒確定数",
    ),
    ("peak", "tx", "final in the best second", "最良の1秒の確定数"),
    ("messages", "1/tx", "messages between nodes", "ノード間メッセージ"),
    ("bytes", "byte/tx", "bytes between nodes", "ノード間バイト数"),
    ("block_messages", "1/block", "messages between nodes", "ノード間メッセージ"),
    ("hashes", "1/tx", "hashes spent", "消費ハッシュ"),
    ("block_hashes", "1/block", "hashes spent", "消費ハッシュ"),
    ("forks", "", "forks", "フォーク"),
    ("reorganisations", "", "reorganisations of a node", "再編成"),
    ("deepest", "blocks", "deepest reorganisation", "最も深い再編成"),
    ("reverted", "tx", "told ordered, then reverted", "取り消しの通知"),
    ("death_silence", "s", "leader dies: longest without a final", "リーダー停止時の最長無確定"),
    (
        "death_lost",
        "tx",
        "leader dies: sent then, not in the ledger",
        "リーダー停止時に送信し台帳にないもの",
    ),
    ("split_silence", "s", "split: longest without a final", "分断時の最長無確定"),
    ("split_lost", "tx", "split: sent then, not in the ledger", "分断時に送信し台帳にないもの"),
    ("split_deepest", "blocks", "split: deepest reorganisation", "分断時の最も深い再編成"),
    ("lie_silence", "s", "a member lies: longest without a final", "不正時の最長無確定"),
    (
        "lie_lost",
        "tx",
        "a member lies: sent then, not in the ledger",
        "不正時に送信し台帳にないもの",
    ),
    ("voters", "nodes", "a member has lied: nodes whose votes count", "不正後に票が有効なノード"),
    ("alarms", "", "alarms of the observer", "監視の警報"),
]


def read(directory):
    """Return {run: [row, ...]}, sorted by time. Numeric
    columns are integers."""
    runs, path = {}, Path(directory, "events.csv")
    with open(path, newline="") as file:
        for row in csv.DictReader(file):
            for name in ("time_us", "height", "value"):
                row[name] = int(row[name] or 0)
            runs.setdefault(row["run"], []).append(row)
    for rows in runs.values():
        rows.sort(key=lambda row: row["time_us"])
    if not runs or not all(select(rows, "voters") for rows in runs.values()):
        raise OSError(
            f"{path} is incomplete, or was written by an earlier release; measure again with "
            f"run/compare.sh --out {directory}"
        )
    return runs


def select(rows, *events):
    return [row for row in rows if row["event"] in events]


def marks(rows):
    return {row["subject"]: row["time_us"] for row in select(rows, "mark")}


def percentile(values, share):
    """Return a percentile of a sorted list (nearest rank), or None if
    it is empty."""
    if not values:
        return None
    rank = -(-len(values) * share // 100)
    return values[max(0, int(rank) - 1)]


def sent_times(rows):
    return {row["subject"]: row["time_us"] for row in select(rows, "sent")}


def latencies(rows):
    """Return {step: sorted latencies in ms} of the transactions that were
    sent in the phase peace. Each one counts only for the step for which its
    wallet waited first."""
    at, sent = marks(rows), sent_times(rows)
    seen, found = set(), {step: [] for step in STEPS}
    for row in select(rows, "told", "failed"):
        ident = row["subject"]
        if ident in seen:
            continue
        seen.add(ident)
        if row["event"] == "told" and at["begin"] <= sent[ident] < at["killed"]:
            found[row["step"]].append((row["time_us"] - sent[ident]) / 1000)
    return {step: sorted(values) for step, values in found.items()}


def final_times(rows):
    """Return {transaction id: time} of the first report that a
    transaction is final."""
    found = {}
    for row in select(rows, "told"):
        if row["status"] == "final":
            found.setdefault(row["subject"], row["time_us"])
    return found


def longest_gap(rows, begin, end):
    """Return the longest time without a newly final transaction, in seconds."""
    times = sorted(t for t in final_times(rows).values() if begin < t < end)
    times = [begin, *times, end]
    return max(b - a for a, b in zip(times, times[1:])) / 1e6


def counter_growth(rows, name, begin, end):
    """Return the growth of a counter, summed over all nodes. The counter of a
    restarted node begins at 0 again.

    Nodes report once a second, or later on a busy machine. So the growth between
    two reports counts with the share of their interval that is in the period."""
    before, total = {}, 0
    for row in select(rows, "counter"):
        if row["subject"] != name:
            continue
        node, at, value = row["source"], row["time_us"], row["value"]
        since, last = before.get(node, (at, value))
        before[node] = at, value
        inside = min(at, end) - max(since, begin)
        if value < last:  # it has counted only since its restart
            total += value if begin <= at <= end else 0
        elif at == since:
            total += value - last if begin <= at <= end else 0
        elif inside > 0:
            total += (value - last) * inside / (at - since)
    return total


def peak(rows):
    """Return the largest number of transactions that became final
    in one second."""
    seconds = {}
    for time in final_times(rows).values():
        seconds[time // 1000000] = seconds.get(time // 1000000, 0) + 1
    return max(seconds.values(), default=0)


def is_mined(rows):
    return any(r["subject"] == "hashes" for r in select(rows, "counter"))


def ratio(dividend, divisor):
    return dividend / divisor if divisor else None


def derive_counts(rows, ledger):
    codes = {row["subject"]: row["code"] for row in ledger}
    sent, final = sent_times(rows), final_times(rows)
    reported = {
        row["subject"] for row in select(rows, "told") if row["status"] in ("ordered", "final")
    }
    open_ = set(sent) - set(final)
    return {
        "sent": len(sent),
        "granted": sum(codes.get(i) == "granted" for i in sent),
        "conflicts": sum(codes.get(i) == "slot_taken" for i in sent),
        "lost": len(reported - set(codes)),
        "twice": len(ledger) - len(codes),
        "unanswered": len(open_),
        "never": len(open_ - set(codes)),
    }


def derive_steps(rows):
    numbers = {}
    for step, values in latencies(rows).items():
        numbers[step + "_p50"] = percentile(values, 50)
        numbers[step + "_p99"] = percentile(values, 99)
    return numbers


def derive_cost(rows, ledger):
    at = marks(rows)
    peace = (at["begin"], at["killed"])
    sent, final = sent_times(rows), final_times(rows)
    calm = {ident for ident, t in sent.items() if peace[0] <= t < peace[1]}
    in_peace, finals = len(calm), sorted(final[i] for i in calm & set(final))
    blocks = len(
        {row["hash"] for row in select(rows, "connected") if peace[0] <= row["time_us"] < peace[1]}
    )
    has_hashes = is_mined(rows)
    mined = counter_growth(rows, "hashes", at["begin"], at["end"])
    return {
        "throughput": ratio(len(finals) * 1e6, finals[-1] - at["begin"] if finals else 0),
        "peak": peak(rows),
        "messages": ratio(counter_growth(rows, "sent", *peace), in_peace),
        "block_messages": ratio(counter_growth(rows, "sent", *peace), blocks),
        "bytes": ratio(counter_growth(rows, "sent_bytes", *peace), in_peace),
        "hashes": ratio(mined, len(ledger)) if has_hashes else None,
        "block_hashes": ratio(counter_growth(rows, "hashes", *peace), blocks)
        if has_hashes
        else None,
    }


def derive_chain(rows):
    at = marks(rows)
    moved = select(rows, "reorganisation")
    late = [r["value"] for r in moved if r["time_us"] >= at["cut"]]
    voters = select(rows, "voters")[0]["value"]
    return {
        "forks": len(select(rows, "fork")),
        "reorganisations": len(moved),
        "deepest": max((r["value"] for r in moved), default=0),
        "reverted": len(select(rows, "reverted")),
        "split_deepest": max(late, default=0),
        "voters": voters,
        "alarms": len(select(rows, "alarm")),
    }


def derive_faults(rows, ledger):
    at, in_ledger = marks(rows), {row["subject"] for row in ledger}
    numbers = {}
    for name, begin, end in (
        ("death", "killed", "cut"),
        ("split", "cut", "lied"),
        ("lie", "lied", "end"),
    ):
        numbers[name + "_silence"] = longest_gap(rows, at[begin], at[end])
        numbers[name + "_lost"] = sum(
            at[begin] <= time < at[end] and ident not in in_ledger
            for ident, time in sent_times(rows).items()
        )
    return numbers


def chain_of(rows, node, until):
    """Return {height: hash} of a node's chain at a time."""
    chain = {}
    for row in select(rows, "connected", "disconnected"):
        if row["source"] != node or row["time_us"] > until:
            continue
        if row["event"] == "connected":
            chain[row["height"]] = row["hash"]
        else:
            chain.pop(row["height"], None)
    return chain


def fork(rows):
    """Return the blocks that were reverted after the links had been healed, as
    the node had them that lost most ("left"), and the blocks beside and just
    before them that stayed ("kept"). A block is given as the time at which the
    first node had it, and its height."""
    healed, first, stayed = marks(rows)["healed"], {}, {}
    for row in select(rows, "connected"):
        first.setdefault(row["hash"], (row["time_us"], row["height"]))
        stayed[row["height"]] = row["hash"]
    left = max(
        (
            [
                value
                for height, value in sorted(chain_of(rows, node, healed).items())
                if stayed[height] != value
            ]
            for node in {row["source"] for row in select(rows, "connected")}
        ),
        key=len,
        default=[],
    )
    left = [first[value] for value in left]
    kept = [first[stayed[height]] for height in sorted(stayed) if left and height >= left[0][1] - 2]
    return left, [block for block in kept if block[0] < healed + 1000000]


def derive(rows):
    """Return {key: number or None} of a run, with every key of KEYS."""
    ledger = select(rows, "entry")
    numbers = {}
    numbers.update(derive_counts(rows, ledger))
    numbers.update(derive_steps(rows))
    numbers.update(derive_cost(rows, ledger))
    numbers.update(derive_chain(rows))
    numbers.update(derive_faults(rows, ledger))
    return {key: numbers[key] for key, *_ in KEYS}


def text(number):
    """Format a number for the report."""
    if number is None:
        return "–"
    if isinstance(number, int) or number >= 1000:
        return f"{number:,.0f}"
    return f"{number:.3g}"
