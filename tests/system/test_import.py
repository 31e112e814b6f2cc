"""tests/system/test_import.py -- schedules and ports from CSV, and the warnings
about likely slips. tests/unit/sheet has the forms of cells."""

from web_client import Web, get

HEADINGS = "aircraft,date,from,departure,to,arrival,from_pad,to_pad\n"


def test_the_server_reads_a_schedule(cluster):
    web = Web(cluster)
    zone = cluster.wallet("naha", "set-local-time", "--port=naha", "--zone=+09:00")
    get(web, "status", after=zone)

    def post(rows):
        kind = {"Content-Type": "application/octet-stream"}
        return web.ask("POST", "/api/v1/schedule?lang=ja", HEADINGS + rows, kind)[1]

    read = post("".join(f"ja-{i},2027-01-04,naha,9:00,naha,9:10,,A\n" for i in range(2001)))
    assert read["flights"][-1] == {
        **{"row": 2001, "aircraft": "JA1999", "slot": None},
        **{"from": "naha", "from_pad": "", "departure": 1799020800000},
        **{"to": "naha", "to_pad": "A", "arrival": 1799021400000},
    }
    assert [(one["row"], one["column"]) for one in read["mistakes"]] == [(2002, "")]

    read = post("JA1,2027-01-04,Naha,9:00,naha,9:10,,Z\n" * 501)
    assert read["more"] and len(read["mistakes"]) == 1000 and not read["flights"]
    assert "小文字" in read["mistakes"][0]["text"]
