"""run/cluster/regions.py -- the drone ports of a cluster, and who flies there.

`up` has three airports. The demo has an invented service in the Goto islands:
the places exist, but the ports and the companies do not.
"""


class Port:
    """A drone port. Each letter of `pads` is the name of a pad. The ledger has
    one display name for a port, so that name has both scripts, like a station's sign."""

    def __init__(self, latitude: str, longitude: str, pads: str, display_name: str) -> None:
        self.latitude, self.longitude = latitude, longitude
        self.pads = tuple(pads)
        self.display_name = display_name

    def position(self, pad: str) -> dict[str, str]:
        """Return an invented position: the pads are about 30 m apart, in rows of four."""
        row, column = divmod(self.pads.index(pad), 4)
        return {
            "latitude": f"{float(self.latitude) + 0.00027 * (0.5 - row):.6f}",
            "longitude": f"{float(self.longitude) + 0.00032 * (column - 1.5):.6f}",
            "elevation": "10",
        }


AIRPORTS = {
    "haneda": Port("35.5494", "139.7798", "AB", "Haneda 羽田"),
    "kansai": Port("34.4347", "135.2440", "ABC", "Kansai 関西"),
    "naha": Port("26.1958", "127.6460", "A", "Naha 那覇"),
}
ISLANDS = {
    "fukue": Port("32.6960", "128.8420", "ABCDEFGH", "Fukue 福江"),
    "hisaka": Port("32.7850", "128.8680", "ABCDEFGH", "Hisaka 久賀"),
    "kabashima": Port("32.7600", "128.9920", "ABCDE", "Kabashima 椛島"),
    "naru": Port("32.8400", "128.9400", "ABCDEF", "Naru 奈留"),
    "okuura": Port("32.7380", "128.8150", "ABCDEF", "Okuura 奥浦"),
}

# The islands' companies: each one's display name, the mass of its aircraft, and
# its settings for perch-fleet.
COMPANIES = {
    "alice": ("Tsubaki Parcels", "18kg", ("speed = 60", "turnaround = 15")),
    "bob": ("Island Medical", "9kg", ("speed = 70", "turnaround = 20", "tier = 3")),
}
# An aircraft with a schedule has its pads to itself, so a visitor can delay it
# by any time. The first pads of each port stay free for visitors. The aircraft
# on call wants the pads of PARCEL4, which causes a conflict now and then. The shuttle
# drops medicine at homes around Okuura, in round trips of a minute. So a visitor
# who replaces that port's controller soon has an aircraft to serve.
AIRCRAFT = (
    ("alice", "PARCEL1", "route", "fukue/H,okuura/E,hisaka/H"),
    ("alice", "PARCEL2", "route", "fukue/G,kabashima/E"),
    ("alice", "PARCEL3", "route", "hisaka/G,naru/F"),
    ("alice", "PARCEL4", "route", "naru/E,kabashima/D"),
    ("bob", "MEDIC1", "route", "naru/D,fukue/F"),
    ("bob", "MEDIC2", "route", "okuura/D,hisaka/F"),
    ("bob", "MEDIC3", "on-call", "naru/E,kabashima/D"),
    ("bob", "MEDIC4", "shuttle", "okuura/F,okuura/F"),
)
