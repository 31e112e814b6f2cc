"""run/cluster/docks.py -- the settings for simulated DJI docks and ISO 5491
ports, which are devices behind an MQTT broker. A device is called PORT-PAD."""

import itertools
import json

from layout import Cluster, write
from servers import prepare_broker


class Docks:
    """The devices of a cluster. The ports take the dialects in turn."""

    def __init__(self, cluster: Cluster, controllers: str) -> None:
        self.cluster = cluster
        self.dialects = dict(zip(cluster.ports, itertools.cycle(controllers.split(","))))

    def devices(self, dialect: str) -> dict[str, str]:
        """Return the device of each PORT/PAD that has this dialect."""
        return {
            f"{port}/{pad}": f"{port}-{pad}"
            for port, site in self.cluster.ports.items()
            if self.dialects[port] == dialect
            for pad in site.pads
        }

    def broker_setting(self) -> str:
        port = self.cluster.server_port("mqtt")
        return f'mqtt-broker = "mqtt://127.0.0.1:{port}"'

    def driver_settings(self, port: str) -> list[str]:
        """Return the settings of a controller's driver."""
        devices = ",".join(f"{pad}:{port}-{pad}" for pad in self.cluster.ports[port].pads)
        common = [
            "driver = mqtt",
            f"dialect = {self.dialects[port]}",
            self.broker_setting(),
            f'mqtt-devices = "{devices}"',
        ]
        if self.dialects[port] == "dji":
            return [*common, f'dji = "{self.cluster.dir}/mqtt/{port}.json"']
        return [
            *common,
            "iso5491-operator = demo",
            "iso5491-utm = 00000000-0000-4000-8000-000000000001",
            "iso5491-empty = EMPTY",
            "iso5491-occupied = OCCUPIED",
        ]

    def airway_settings(self) -> list[str]:
        """The simulated ISO 5491 ports have ids of their own, and send
        telemetry to perch-airway."""
        return [
            self.broker_setting(),
            *(f'port-id = "{device}={place}"' for place, device in self.devices("iso5491").items()),
        ]

    def routes(self, port: str) -> dict:
        """Return the DJI settings of a port. The simulated dock fetches no
        file, and reads only its name."""

        def route(target: str) -> dict:
            name = "back" if target == port else target
            return {"url": f"http://localhost/{name}.kmz", "fingerprint": "0"}

        return {
            "config": {"app_id": "1", "app_key": "demo", "app_license": "demo"},
            "routes": {target: route(target) for target in self.cluster.ports},
            "docks": self.devices("dji"),
        }

    def write_files(self) -> None:
        """Write the files of the broker and of the simulated devices."""
        prepare_broker(self.cluster)
        write(
            self.cluster.conf("docks"),
            self.broker_setting(),
            f'docks = "{",".join(self.devices("dji").values())}"',
            f'ports = "{",".join(self.devices("iso5491").values())}"',
        )
        for port in self.cluster.ports:
            write(
                self.cluster.dir / "mqtt" / f"{port}.json", json.dumps(self.routes(port), indent=1)
            )
