"""tests/install/test_minimal.py -- builds, installs and runs Perch with only the
required libraries.

    minimal.py BUILD

The libraries that BUILD has found are copied into a prefix, and CMake looks
nowhere else. The compiler fails on each header of a library outside it.
"""

# test: all busy seconds=160 guards=CMakeLists.txt,run/cmake,services,shared

import os
import re
import shutil
import tempfile
from pathlib import Path
from shlex import split

from cluster import BUILD as MAIN_BUILD
from cluster import ROOT, SCRIPT, Cluster, run

PLACE = tempfile.TemporaryDirectory(prefix="perch-minimal-")
PREFIX, FORBIDDEN, BUILD, INSTALLED = (
    Path(PLACE.name, name) for name in ("prefix", "no", "build", "installed")
)


CACHE = dict(re.findall(r"^([\w-]+):\w+=(.*)", (MAIN_BUILD / "CMakeCache.txt").read_text(), re.M))
# The headers of each required library
REQUIRED = {
    "ZeroMQ": ["zmq*.h"],
    "CZMQ": ["czmq*.h", "z*.h"],
    "libsodium": ["sodium*"],
    "msgpack-c": ["msgpack*"],
    "LevelDB": ["leveldb"],
}
PACKAGES = [
    "libmicrohttpd-dev",
    "libmosquitto-dev",
    "libcjose-dev",
    "libqrencode-dev",
    "libcurl4-openssl-dev",
    "libssl-dev",
    "libcmocka-dev",
]
PROGRAMS = ["perch-controller", "perch-evaluator", "perch-node", "perch-observer", "perch-wallet"]
LINKED = re.compile(r"lib(zmq|czmq|sodium|leveldb|c|m)\.so|ld-linux")


def output(*command, code=0, **more):
    """Run a command, check its exit code, and return all that it printed."""
    got, out, err = run(*command, seconds=600, **more)
    assert got == code, f"{command} ends with {got}:\n{out[-2000:]}{err}"
    return out + err


def configure(*options, code=0):
    """Without optimisation, the build takes a third of the time."""
    generator = [] if shutil.which("make") else ["-GNinja"]
    return output(
        "cmake",
        "-S",
        ROOT,
        "-B",
        BUILD,
        *generator,
        *split(
            "-DCMAKE_BUILD_TYPE=None -DCMAKE_C_FLAGS=-g0 -DCMAKE_FIND_USE_CMAKE_SYSTEM_PATH=OFF"
        ),
        "-DCMAKE_FIND_USE_CMAKE_ENVIRONMENT_PATH=OFF",
        "-DPERCH_WERROR=" + CACHE["PERCH_WERROR"],
        f"-DCMAKE_PREFIX_PATH={PREFIX}",
        *options,
        code=code,
    )


def fill_prefix():
    (PREFIX / "include").mkdir(parents=True)
    (PREFIX / "lib").mkdir()
    for name, patterns in REQUIRED.items():
        headers = Path(CACHE[name.upper() + "_INCLUDE_DIR"])
        library = Path(CACHE[name.upper() + "_LIBRARY"])
        output(
            "cp",
            "-rL",
            *{path for pattern in patterns for path in headers.glob(pattern)},
            PREFIX / "include",
        )
        output("cp", "-L", *library.parent.glob(library.name + "*"), PREFIX / "lib")


def forbid_other_headers():
    """The compiler searches C_INCLUDE_PATH after the prefix, and before the
    system's folders."""
    for header in re.findall(
        r"^library\(\S+ \S+ (\S+)", Path(ROOT, "run/cmake/libraries.cmake").read_text(), re.M
    ) + ["openssl/sha.h"]:
        (FORBIDDEN / header).parent.mkdir(parents=True, exist_ok=True)
        (FORBIDDEN / header).write_text("#error not in the prefix\n")
    os.environ["C_INCLUDE_PATH"] = str(FORBIDDEN)


def cmake_names_what_is_missing():
    said = configure(code=1)
    assert said.count("CMake Error") == 1 and all(name in said for name in REQUIRED), said

    fill_prefix()
    for option in ("PERCH_WEB", "PERCH_ALL"):
        said = configure(f"-D{option}=ON", code=1)
        assert (
            "libmicrohttpd-dev), utf8proc (Debian: libutf8proc-dev), zlib (Debian: zlib1g-dev), "
            "cJSON 1.7.13 or later (Debian: libcjson-dev); or use -DPERCH_WEB=OFF" in said
        ), said
        output("cmake", "-U", option, BUILD)

    lines = re.findall("^-- Without .*", configure(), re.M)
    assert len(lines) == len(PACKAGES) and all(
        package in line for package, line in zip(PACKAGES, lines)
    ), "\n".join(lines)


def cmake_follows_the_libraries():
    """The page's library is too old, upgraded, hidden by another prefix, and
    removed."""

    def install(prefix, version):
        for name, text in (
            ("include/microhttpd.h", f"#define MHD_VERSION {version}\n"),
            ("lib/libmicrohttpd.so", ""),
            ("include/utf8proc.h", ""),
            ("lib/libutf8proc.so", ""),
            ("include/zlib.h", ""),
            ("lib/libz.so", ""),
            ("include/cjson/cJSON.h", "#define CJSON_VERSION_MAJOR 2\n"),
            ("lib/libcjson.so", ""),
        ):
            (prefix / name).parent.mkdir(parents=True, exist_ok=True)
            (prefix / name).write_text(text)

    def places():
        return re.findall(
            r"^LIBMICROHTTPD_\w+:\w*PATH=(.*)/(?:include|lib/.*)$",
            (BUILD / "CMakeCache.txt").read_text(),
            re.M,
        )

    without = "perch-web): needs libmicrohttpd 0.9.75 or later"
    install(PREFIX, "0x00097200")
    assert without in configure(), "an old library counts"
    install(PREFIX, "0x01000100")
    assert without not in configure(), "an upgrade is not noticed"

    other = Path(PLACE.name, "other")
    install(other, "0x01000100")
    configure(f"-DCMAKE_PREFIX_PATH={other};{PREFIX}")
    assert places() == [str(other)] * 2, f"it uses {places()}"

    # The folder stays, because it has other headers.
    (other / "include/microhttpd.h").unlink()
    (PREFIX / "include/microhttpd.h").unlink()
    assert without in configure(), "a removed header is not noticed"


def programs_need_only_the_prefix():
    forbid_other_headers()
    output("cmake", "--build", BUILD, "-j2", "--target", "perch", *PROGRAMS)
    output("cmake", "--install", BUILD, "--prefix", INSTALLED)
    shutil.rmtree(BUILD)

    programs = sorted((INSTALLED / "bin").iterdir())
    assert [path.name for path in programs] == PROGRAMS, str(programs)
    for path in [*programs, INSTALLED / "lib/libperch.so"]:
        for name in re.findall(r"\(NEEDED\).*\[(.*)\]", output("readelf", "-d", path)):
            assert LINKED.match(name), f"{path.name} needs {name}"
        assert f"=> {PREFIX}/lib/libzmq" in output("ldd", path), (
            f"{path.name} does not look into the prefix"
        )


def absent_parts_name_the_fix(cluster, reservation):
    node = cluster.json["nodes"][0]["name"]
    cluster.script("kill", node)
    for option, code, program, *arguments in (
        ("WEB", 1, SCRIPT, "up", "--web", "--dir", BUILD),
        ("AIRWAY", 1, SCRIPT, "up", "--airway", "--dir", BUILD),
        ("MQTT", 1, SCRIPT, "up", "--controllers", "dji", "--dir", BUILD),
        (
            "MQTT",
            2,
            "perch-controller",
            *split("--port haneda --driver mqtt --dialect dji --mqtt-broker mqtt://127.0.0.1"),
        ),
        (
            "QR",
            2,
            "perch-wallet",
            *split(f"clearance {reservation} --reservation --qr"),
            "--config",
            cluster.wallet_conf("alice"),
        ),
        (
            "ETCD",
            1,
            "perch-node",
            "--etcd",
            "http://127.0.0.1:1",
            "--config",
            f"{cluster.dir}/conf/{node}.conf",
        ),
    ):
        said = output(INSTALLED / "bin" / program, *arguments, code=code)
        assert f"-DPERCH_{option}=ON" in said, said


def programs_reserve():
    with Cluster(nodes=3, programs=INSTALLED / "bin") as cluster:
        answer = cluster.wallet("alice", "reserve --port haneda --pad A --from +10m --for 5m")
        assert answer["status"] == "final", str(answer)
        cluster.wait_agreement()
        absent_parts_name_the_fix(cluster, answer["id"])


def test_a_build_with_only_the_required_libraries():
    os.environ["PERCH_BIN"] = str(INSTALLED / "bin")
    os.environ.pop("PKG_CONFIG_PATH", None)
    with PLACE:
        cmake_names_what_is_missing()
        cmake_follows_the_libraries()
        programs_need_only_the_prefix()
        programs_reserve()
