"""run/cluster/phone.py -- the option --phone: serves the page with TLS in the
local network, and prints its address as a QR code.

A browser signs only on a page with https. The certificate is self-signed, and
is no authority: it cannot vouch for another site, even on a phone that has it.
"""

import ctypes
import hashlib
import ipaddress
import shutil
import socket
import ssl
import sys

from console import Failure, say
from installation import how_to_install
from layout import Cluster, page_address, read, setting, write
from options import Options
from programs import NO_STDERR, capture
from servers import prepare

DAYS = 365
QUIET = 4  # white modules around a QR code, as the standard requires
LEVEL_M = 1  # libqrencode's number for the error correction


def own_address() -> str:
    """Return the address of the default route. This sends no packet."""
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        probe.connect(("203.0.113.1", 9))  # an address for examples (RFC 5737)
        return probe.getsockname()[0]


def check(options: Options) -> None:
    """Choose the address, and fail if the page cannot be served there."""
    fix = "give this machine's address in the phone's network with --phone-address"
    if not shutil.which("openssl"):
        raise Failure(
            "--phone: openssl is needed to create a certificate; install the package openssl"
        )
    try:
        options.phone_address = options.phone_address or own_address()
        address = ipaddress.IPv4Address(options.phone_address)
        socket.create_server((options.phone_address, 0)).close()
    except (OSError, ValueError):
        raise Failure(
            f"--phone: this machine has no address {options.phone_address or 'in a network'}; {fix}"
        ) from None
    if address.is_global or address.is_unspecified:
        raise Failure(
            f"--phone: {address} may be reachable from the Internet, and the demo gives its "
            f"private keys to visitors; {fix}"
        )


def write_tls(cluster: Cluster, address: str) -> None:
    """Write a new certificate, and the settings of tls.py. The port stays the
    same, because a browser keeps its keys for one address."""
    port = prepare(cluster, "tls", "perch-tls", sys.executable)
    key, certificate = cluster.dir / "tls/key.pem", cluster.dir / "tls/certificate.pem"
    write(key, mode=0o600)
    command = [
        *("openssl", "req", "-x509", "-nodes", "-days", str(DAYS), "-subj", "/CN=Perch demo"),
        *("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"),
        # The system's configuration would make it an authority.
        *("-config", "/dev/null", "-addext", "basicConstraints=critical,CA:FALSE"),
        *("-addext", f"subjectAltName=IP:{address}", "-addext", "extendedKeyUsage=serverAuth"),
        *("-keyout", str(key), "-out", str(certificate)),
    ]
    if capture(command, NO_STDERR)[0] != 0:
        raise Failure("--phone: openssl failed to create a certificate; install OpenSSL 3 or newer")

    host, page_port = page_address(cluster)
    write(
        cluster.conf("tls"),
        f'listen = "{address}:{port}"',
        f'page = "{host}:{page_port}"',
        f'certificate = "{certificate}"',
        f'key = "{key}"',
    )


class QrCode(ctypes.Structure):
    """QRcode of qrencode.h. The lowest bit of a module says that it is black."""

    _fields_ = (("version", ctypes.c_int), ("width", ctypes.c_int), ("data", ctypes.c_void_p))


def qr_lines(text: str) -> list[str]:
    """Draw a QR code as perch-wallet does: black on white, with two modules in
    each character. Raise OSError without libqrencode."""
    encode = ctypes.CDLL("libqrencode.so.4").QRcode_encodeString8bit
    encode.restype = ctypes.POINTER(QrCode)
    code = encode(text.encode(), 0, LEVEL_M).contents
    size = code.width
    modules = ctypes.string_at(code.data, size * size)

    def black(x: int, y: int) -> int:
        return modules[y * size + x] & 1 if 0 <= x < size and 0 <= y < size else 0

    places = range(-QUIET, size + QUIET)
    rows = ("".join(" ▄▀█"[2 * black(x, y) + black(x, y + 1)] for x in places) for y in places[::2])
    return [f"\033[30;107m{row}\033[0m" for row in rows]


def print_address(cluster: Cluster) -> None:
    token = setting(cluster, "web", "token")
    address = f"https://{setting(cluster, 'tls', 'listen')}/desk/#demo={token}"
    certificate = ssl.PEM_cert_to_DER_cert(read(cluster.dir / "tls/certificate.pem"))

    say("phone: scan this code in the same Wi-Fi. Whoever has it gets the demo's keys.")
    say("  Accept the browser's warning: the certificate is self-signed. Its SHA-256 begins with")
    say(f"  {hashlib.sha256(certificate).digest()[:16].hex(':').upper()}")
    say("  With such a certificate, the desk works, but does not open offline.")
    say(f"  {address}")
    try:
        say("\n".join(qr_lines(address)))
    except OSError:
        say(f"  no QR code: libqrencode is missing; {how_to_install('libqrencode4', 'programs')}")
