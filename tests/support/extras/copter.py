"""tests/support/extras/copter.py -- an ArduCopter that a test moves step by step.

It sends the reports that ArduCopter 4.7 sends, serves its mission, and changes
its mode on request. It has no physics.
"""

import select
import socket
import struct
import threading
import time

GROUND, AIR, LANDING = 1, 2, 4  # MAV_LANDED_STATE
AUTO, GUIDED, RTL, BRAKE = 3, 4, 6, 17
NAV_WAYPOINT, NAV_LAND, NAV_TAKEOFF, NAV_DELAY, SET_MODE = 16, 21, 22, 93, 176
# Messages of common.xml: those that are sent have their CRC_EXTRA.
HEARTBEAT, POSITION, CURRENT, COUNT = (0, 50), (33, 104), (42, 28), (44, 221)
ITEM, ACK, HOME, STATE = (73, 38), (77, 143), (242, 104), (245, 130)
TEXT, REQUEST_LIST, REQUEST_ITEM, COMMAND = (253, 83), 43, 51, 76
BATTERY, PARAMETER, REQUEST_PARAMETER = (147, 154), (22, 220), 20
PARAMETERS = {
    b"BATT_FS_LOW_ACT": 2,
    b"BATT_FS_CRT_ACT": 1,
    b"BATT_LOW_VOLT": 10.5,
    b"FS_GCS_ENABLE": 1,
    b"FS_OPTIONS": 8,
    b"MIS_OPTIONS": 4,
}  # the others are 0
STOP_S, BATTERY_PERCENT = 20, 90


def checksum(data):
    crc = 0xFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x8408 if crc & 1 else 0)
    return struct.pack("<H", crc)


class Copter:
    """Places are (latitude, longitude) in 1e-7 degrees. `texts` has what the
    ground station would show."""

    def __init__(self, system, place, udp_ports):
        self.system, self.udp_ports = system, udp_ports
        self.place = self.home = place
        self.state, self.mode, self.item = GROUND, GUIDED, 0
        self.is_armed = False
        self.items, self.texts, self.sequence = [], [], 0
        self.booted_at = time.monotonic() - 60
        self.lock = threading.Lock()
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.closed = threading.Event()
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def close(self):
        """Stop sending. Call this before another test can take the UDP ports."""
        self.closed.set()
        self.thread.join()
        self.socket.close()

    def set(self, **fields):
        with self.lock:
            vars(self).update(fields)
            self.report()

    def upload(self, *landings):
        """Leg n takes off with item 3n + 1, and lands with the next one."""
        items = [(NAV_WAYPOINT, 0, self.home, 0)]
        for place in landings:
            items += [
                (NAV_TAKEOFF, 0, (0, 0), 10),
                (NAV_LAND, 0, place, 0),
                (NAV_DELAY, STOP_S, (0, 0), 0),
            ]
        with self.lock:
            self.items, self.item = items[:-1], 0
            self.send(TEXT, "B50s", 6, b"Flight plan received")

    def frame(self, message, form, *values):
        payload = struct.pack("<" + form, *values)
        self.sequence = (self.sequence + 1) % 256
        body = (
            struct.pack("<B2xBBBHx", len(payload), self.sequence, self.system, 1, message[0])
            + payload
        )
        return b"\xfd" + body + checksum(body + bytes([message[1]]))

    def send(self, message, form, *values):
        self.send_frames(self.frame(message, form, *values))

    def send_frames(self, *frames):
        for port in self.udp_ports:
            self.socket.sendto(b"".join(frames), ("127.0.0.1", port))

    def report(self):
        """Use one datagram. The copter jumps, so half a report can be a state that
        no test means, such as on the ground at the place of its flight."""
        height = 0 if self.state == GROUND else 10000
        status = 3 if self.state == GROUND else 4
        boot_ms = 1 + int(1000 * (time.monotonic() - self.booted_at))
        self.send_frames(
            self.frame(POSITION, "I4i8x", boot_ms, *self.place, height, height),
            self.frame(CURRENT, "HH", self.item, len(self.items[1:])),
            self.frame(STATE, "xB", self.state),
            self.frame(BATTERY, "35xb", BATTERY_PERCENT),
            self.frame(HOME, "2i44x", *self.home),
            self.frame(HEARTBEAT, "I5B", self.mode, 2, 3, 81 + 128 * self.is_armed, status, 3),
        )

    def answer(self, frame):
        message, sender = frame[7], frame[5:7]
        payload = frame[10 : 10 + frame[1]].ljust(64, b"\0")
        if message == TEXT[0] and sender[0] == self.system:
            self.texts.append(payload[1:51].rstrip(b"\0").decode("ascii"))
        elif message == REQUEST_PARAMETER:
            name = payload[4:20].rstrip(b"\0")
            self.send(PARAMETER, "f4x16sB", PARAMETERS.get(name, 0), name, 2)
        elif message == REQUEST_LIST and payload[2] != 0:  # it has no rally points
            self.send(COUNT, "H3B", 0, *sender, payload[2])
        elif message == REQUEST_LIST:
            self.send(COUNT, "H2B", len(self.items), *sender)
        elif message == REQUEST_ITEM and payload[0] < len(self.items):
            command, wait, place, height = self.items[payload[0]]
            self.send(
                ITEM, "f12x2ifHH5B", wait, *place, height, payload[0], command, *sender, 3, 0, 1
            )
        elif message == COMMAND:
            mode, command = struct.unpack_from("<4xf20xH", payload)
            if command == SET_MODE:
                self.mode = int(mode)
                self.send(ACK, "H6x2B", command, *sender)

    def serve(self):
        report_at = 0
        while not self.closed.is_set():
            is_ready = select.select([self.socket], [], [], 0.1)[0]
            with self.lock:
                if is_ready:
                    self.answer(self.socket.recv(512))
                if time.monotonic() >= report_at:
                    report_at = time.monotonic() + 0.25
                    self.report()
