"""tests/support/extras/airway_system.py -- an airway's reservation system, as far as it
calls the port service.

It makes the calls of the published one (ODS-IS-UASL/airway-reservation v2.0.0)
in their order, and draws the same conclusions from the answers. Times are
minutes, as in airways.at.
"""

import datetime
import uuid

from airways import at, new_id

END_MINUTES = 15  # the window of one end of a flight
UNIT_SECONDS = dict(enumerate((1, 60, 3600, 86400, 7 * 86400, 30 * 86400, 365 * 86400), 1))


class Busy(Exception):
    """The system reports a conflict, and books nothing."""


def seconds(text):
    return int(datetime.datetime.strptime(text, "%Y-%m-%dT%H:%M:%S%z").timestamp())


def amount(rates, start, end):
    """Cut a window wherever a rate begins or ends. Each piece pays for the
    units that it has begun, at the first rate by priority."""
    first, last = seconds(at(start)), seconds(at(end))
    spans = [
        (seconds(rate["effectiveStartTime"]), seconds(rate["effectiveEndTime"]), rate)
        for rate in sorted(rates, key=lambda rate: rate["priority"])
    ]
    cuts = sorted(
        {first, last} | {edge for span in spans for edge in span[:2] if first < edge < last}
    )

    total = 0
    for left, right in zip(cuts, cuts[1:]):
        for _, _, rate in [s for s in spans if s[0] <= left < s[1]][:1]:
            unit = rate["pricePerUnit"] * UNIT_SECONDS[rate["priceType"]]
            total += rate["price"] * -((left - right) // unit)
    return total


class Plan:
    """A flight that a customer wants, and the ids that it gets."""

    def __init__(self, origin, goal, start, minutes, aircraft=None, landing_first=False):
        self.group, self.aircraft = new_id(), aircraft
        self.start, self.end = start, start + minutes
        width = min(minutes, END_MINUTES)
        self.ends = [(origin, 1, start, start + width), (goal, 2, self.end - width, self.end)]
        if landing_first:
            self.ends.reverse()
        if origin == goal and minutes <= END_MINUTES:
            del self.ends[1]  # equal windows at one port are one call
        self.aircraft_id, self.port_ids = None, []


class AirwaySystem:
    def __init__(self, caller):
        self.caller = caller

    def load(self, path, name):
        """Return the ports or aircraft by id. The system keeps only those whose
        operatorId is a UUID, so any other one is an error here."""
        rows = self.caller.ok("GET", path, isRequiredPriceInfo="true")["data"]
        for row in rows:
            uuid.UUID(row["operatorId"])
        return {row[name]: row for row in rows}

    def ports(self):
        return self.load("/info/list", "dronePortId")

    def fleet(self):
        return self.load("/aircraft/info/list", "aircraftId")

    def taken(self, path, **query):
        """Return the windows of a list of reservations."""
        return [
            (seconds(row["reservationTimeFrom"]), seconds(row["reservationTimeTo"]))
            for row in self.caller.ok("GET", path, **query)["data"]
        ]

    def availability(self, port, aircraft):
        return (
            self.taken("/reserve/list", dronePortId=port),
            self.taken("/aircraft/reserve/list", aircraftId=aircraft),
        )

    def check(self, plan):
        """Any element of a list is a conflict."""
        if plan.aircraft and self.taken(
            "/aircraft/reserve/list",
            aircraftId=plan.aircraft,
            timeFrom=at(plan.start),
            timeTo=at(plan.end),
        ):
            raise Busy(plan.aircraft)
        for port, _, start, end in plan.ends:
            row = self.caller.ok("GET", "/info/detail/" + port)
            assert row["activeStatus"] == 2, port + " is not usable"
            if self.taken("/reserve/list", dronePortId=port, timeFrom=at(start), timeTo=at(end)):
                raise Busy(port)

    def price(self, resource, kind, start, end):
        rows = self.caller.ok(
            "GET",
            "/price/info/resourcePriceList",
            resourceId=resource,
            resourceType=kind,
            effectiveStartTime=at(start),
            effectiveEndTime=at(end),
        )["resources"]
        return sum(amount(row["priceInfos"], start, end) for row in rows)

    def hold(self, plan):
        """A hold books nothing here. Return its amount."""
        self.check(plan)
        total = plan.aircraft and self.price(plan.aircraft, 30, plan.start, plan.end) or 0
        return total + sum(self.price(port, 20, start, end) for port, _, start, end in plan.ends)

    def confirm(self, plan):
        """Book the aircraft, then one port after the other."""
        self.check(plan)
        same = {"groupReservationId": plan.group}
        if plan.aircraft:
            same["aircraftId"] = plan.aircraft
            plan.aircraft_id = self.caller.ok(
                "POST",
                "/aircraft/reserve",
                {**same, "reservationTimeFrom": at(plan.start), "reservationTimeTo": at(plan.end)},
            )["aircraftReservationId"]

        for port, usage, start, end in plan.ends:
            plan.port_ids.append(
                self.caller.ok(
                    "POST",
                    "/reserve",
                    {
                        "reserveProviderId": new_id(),
                        "data": [
                            {
                                **same,
                                "dronePortId": port,
                                "usageType": usage,
                                "reservationTimeFrom": at(start),
                                "reservationTimeTo": at(end),
                            }
                        ],
                    },
                )["dronePortReservationIds"][0]
            )

    def cancel(self, plan):
        """Read each reservation, then delete it. To rescind, the airway's
        operator makes the same calls."""
        steps = [("/reserve/", made, "dronePortReservationIdFlag") for made in plan.port_ids]
        if plan.aircraft:
            steps.insert(0, ("/aircraft/reserve/", plan.aircraft_id, "aircraftReservationIdFlag"))
        for path, made, flag in steps:
            row = self.caller.ok("GET", path + "detail/" + made)
            seconds(row["reservationTimeFrom"])
            seconds(row["reservationTimeTo"])
            self.caller.ok("DELETE", path + made, **{flag: "true"})
