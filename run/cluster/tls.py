"""run/cluster/tls.py -- the process `tls` of a cluster with --phone: it accepts
TLS, and passes the bytes on to perch-web.

    tls.py DIR/conf/tls.conf

It reads no HTTP. So perch-web takes all phones for one client, with one share.
"""

import asyncio
import contextlib
import ssl
import sys
from asyncio import StreamReader, StreamWriter
from pathlib import Path


def host_and_port(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    return host.strip("[]"), int(port)


async def copy(source: StreamReader, sink: StreamWriter) -> None:
    """Closing the sink also ends the copy in the other direction."""
    with contextlib.closing(sink), contextlib.suppress(OSError):
        while data := await source.read(65536):
            sink.write(data)
            await sink.drain()


async def serve(settings: dict[str, str]) -> None:
    async def connect(from_phone: StreamReader, to_phone: StreamWriter) -> None:
        with contextlib.closing(to_phone), contextlib.suppress(OSError):
            from_page, to_page = await asyncio.open_connection(*host_and_port(settings["page"]))
            await asyncio.gather(copy(from_phone, to_page), copy(from_page, to_phone))

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(settings["certificate"], settings["key"])
    server = await asyncio.start_server(connect, *host_and_port(settings["listen"]), ssl=context)
    await server.serve_forever()


rows = (line.partition(" = ") for line in Path(sys.argv[1]).read_text().splitlines())
asyncio.run(serve({name: value.strip('"') for name, _, value in rows}))
