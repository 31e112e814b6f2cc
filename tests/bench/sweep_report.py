"""tests/bench/sweep_report.py -- makes the table of the sweep from its results."""

# Each column has its heading, and the increase below which growth is taken for noise.
COLUMNS = {
    "client_ms": ("client CPU ms", 5),
    "servers_ms": ("server CPU ms", 2),
    "elapsed_ms": ("elapsed ms", None),
    "trips": ("round trips", 10),
    "kb": ("traffic kB", 10),
    "client_mb": ("client MB", 10),
    "servers_mb": ("server +MB", 10),
    "response_kb": ("response kB", None),
}
TOLERANCE = 1.5  # a cost may grow by this factor more than the response
SLOWER, SLOWER_MS = 1.1, 0.5  # a call is slower if it exceeds both
IDLE = 0.01  # idle servers use up to this part of the elapsed time


def short(value):
    return "-" if value is None else f"{value:,.0f}" if value >= 9.95 else f"{value:.2g}"


def cpu_ms(costs):
    return costs.get("client_ms", 0) + costs["servers_ms"]


def growth(row):
    """Return the growth of the processor time and of the response, and the headings of
    the costs that grow faster than the response."""
    small, large = row["new_small"], row["new_large"]
    response = row["factor"] if row["is_linear"] else large["response_kb"] / small["response_kb"]
    allowed = TOLERANCE * max(1, response)
    faster = []
    for name, (heading, noise) in COLUMNS.items():
        if noise and name in large:
            noise += IDLE * large["elapsed_ms"] * (name == "servers_ms")
            faster += [heading] * (large[name] > max(allowed * small[name], small[name] + noise))
    return cpu_ms(large) / cpu_ms(small), response, faster


def comparison(row):
    """Return the processor time as a multiple of the other build's, and a mark."""
    ratios, mark = [], ""
    for size in "small", "large":
        new, old = row["new_" + size], row["old_" + size]
        if "error" in old:
            return "-", f"the other build fails: {old['error']}"
        ratios.append(f"{cpu_ms(new) / cpu_ms(old):.2f}")
        if cpu_ms(new) > max(
            SLOWER * cpu_ms(old), cpu_ms(old) + SLOWER_MS + IDLE * new["elapsed_ms"]
        ):
            mark = "SLOWER"
    return " / ".join(ratios), mark


def cells(rows, has_other):
    """Yield the headings, and then the cells of each call."""
    headings = [heading for heading, _ in COLUMNS.values()]
    yield ["call", *headings, "CPU growth (response growth)", *["against"] * has_other, "remarks"]
    for row in rows:
        sizes = {size: row["new_" + size] for size in ("small", "large")}
        line = [" / ".join(short(each.get(name)) for each in sizes.values()) for name in COLUMNS]
        notes = [f"FAILED ({size}): {c['error']}" for size, c in sizes.items() if "error" in c]
        if notes:
            yield [row["name"], *line, *["-"] * (1 + has_other), notes[0]]
            continue
        cpu, response, faster = growth(row)
        line.append(f"{cpu:.1f} ({response:.1f})")
        notes = ["GROWS: " + ", ".join(faster)] * bool(faster)
        if has_other:
            ratios, mark = comparison(row)
            line.append(ratios)
            notes += [mark] * bool(mark)
        yield [row["name"], *line, "; ".join(notes)]


def marks(row):
    """Return the remarks about one call."""
    return list(cells([row], "old_small" in row))[1][-1]


def text(rows):
    """Return the table for a terminal."""
    table = list(cells(rows, "old_small" in rows[0]))
    widths = [max(map(len, column)) for column in zip(*table)]
    lines = [
        "  ".join([name.ljust(widths[0]), *map(str.rjust, figures, widths[1:]), remarks]).rstrip()
        for name, *figures, remarks in table
    ]
    title = "Each cell shows the small / large ledger: scale {scale}, factor {factor}, seed {seed}."
    return "\n".join(["", title.format_map(rows[0]), *lines])


def markdown(rows):
    """Return the table for the manual, which describes only this build."""
    headings, *table = cells(rows, False)
    lines = [headings, ["---"] * len(headings), *table]
    return "".join(f"| {' | '.join(c.replace('|', '/') for c in line)} |\n" for line in lines)
