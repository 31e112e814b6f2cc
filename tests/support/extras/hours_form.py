"""tests/support/extras/hours_form.py -- random opening hours, and the meaning of the desk's
form for them.
"""

import time

WEEKDAYS = ["Mo", "Tu", "We", "Th", "Fr", "Sa", "Su"]


def random_hours(chance):
    def days():
        return ",".join(
            "-".join(chance.sample(WEEKDAYS, chance.randint(1, 2)))
            for _ in range(chance.randint(1, 2))
        )

    def spans():
        return (
            "off"
            if chance.random() < 0.15
            else ",".join(
                f"{chance.randrange(24):02d}:00-{chance.randrange(25):02d}:00"
                for _ in range(chance.randint(1, 2))
            )
        )

    text = chance.choice(["", days() + " ", days() + " "]) + spans()
    for _ in range(chance.randrange(3)):
        text += chance.choice(["; ", ", "]) + days() + " " + spans()
    return text + chance.choice(["", "", "; PH off", "; PH " + spans()])


def hours_of_form(form, today):
    """Return the open hours of days 1 to 6, of which the last is a holiday."""
    found = set()
    for day in range(7):
        name = WEEKDAYS[(time.strptime(today, "%Y-%m-%d").tm_wday + day) % 7]
        if day == 6 and form["holidays"] != "same":
            name, found = "PH", {hour for hour in found if hour < 6 * 24}
        for period in form["periods"]:
            start, end = int(period["from"][:2]), int(period["until"][:2])
            if name in period["days"]:
                found |= {24 * day + hour for hour in range(start, end + 24 * (end <= start))}
    return {hour for hour in found if 24 <= hour < 7 * 24}
