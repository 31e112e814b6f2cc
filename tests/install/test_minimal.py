"""tests/install/test_minimal.py -- builds, installs and runs the core of Perch, from a copy
without services/extras and with only the required libraries.

CMake and pkg-config search one prefix alone. The compiler fails on each header of an
optional library.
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
SOURCE, PREFIX, FORBIDDEN, BUILD, INSTALLED = (
    Path(PLACE.name, name) for name in ("source", "prefix", "no", "build", "installed")
)
MODULES = PREFIX / "lib/pkgconfig"

CACHE = dict(re.findall(r"^([\w-]+):\w+=(.*)", (MAIN_BUILD / "CMakeCache.txt").read_text(), re.M))
REQUIRED = "ZeroMQ", "libsodium"  # CMake finds these through pkg-config
REQUIRED_FILES = {"msgpack-c": "msgpack*", "LevelDB": "leveldb"}  # with their headers
# The first package that each optional part needs
CORE_PACKAGES = ["libqrencode-dev", "libcurl4-openssl-dev", "libssl-dev", "libcmocka-dev"]
EXTRA_PACKAGES = ["libmicrohttpd-dev", "libmosquitto-dev", "libcjose-dev"]
PROGRAMS = ["perch-controller", "perch-evaluator", "perch-node", "perch-observer", "perch-wallet"]
LINKED = re.compile(r"lib(zmq|sodium|leveldb|c|m)\.so|ld-linux")


def output(*command, code=0, **more):
    """Run a command, check its exit code, and return all that it printed."""
    got, out, err = run(*command, seconds=600, **more)
    assert got == code, f"{command} ends with {got}:\n{out[-2000:]}{err}"
    return out + err


def configure(*options, code=0):
    """Without optimisation, the build takes a third of the time."""
    return output(
        *("cmake", "-S", SOURCE, "-B", BUILD),
        *([] if shutil.which("make") else ["-GNinja"]),
        *split("-DCMAKE_BUILD_TYPE=None -DCMAKE_C_FLAGS=-g0"),
        "-DCMAKE_FIND_USE_CMAKE_SYSTEM_PATH=OFF",
        "-DCMAKE_FIND_USE_CMAKE_ENVIRONMENT_PATH=OFF",
        "-DPERCH_WERROR=" + CACHE["PERCH_WERROR"],
        f"-DCMAKE_PREFIX_PATH={PREFIX}",
        *options,
        code=code,
    )


def add_module(module, version, library):
    """Copy a library into the prefix, and describe it for pkg-config."""
    library = Path(library)
    output("cp", "-L", *library.parent.glob(library.name + "*"), PREFIX / "lib")
    (MODULES / f"{module}.pc").write_text(
        f"Name: {module}\nDescription: a copy\nVersion: {version}\n"
        f"Libs: -L{PREFIX}/lib -l{library.stem.removeprefix('lib')}\n"
    )


def library_of(name):
    return CACHE[f"pkgcfg_lib_{name}_{CACHE[name + '_LIBRARIES']}"]


def fill_prefix():
    MODULES.mkdir(parents=True)
    for name in REQUIRED:
        add_module(CACHE[name + "_MODULE_NAME"], CACHE[name + "_VERSION"], library_of(name))
    (PREFIX / "include").mkdir()
    for name, headers in REQUIRED_FILES.items():
        folder, library = (Path(CACHE[name.upper() + key]) for key in ("_INCLUDE_DIR", "_LIBRARY"))
        output("cp", "-rL", *folder.glob(headers), PREFIX / "include")
        output("cp", "-L", *library.parent.glob(library.name + "*"), PREFIX / "lib")


def forbid_other_headers():
    """The compiler searches C_INCLUDE_PATH before the system's folders."""
    table = Path(ROOT, "run/setup.sh").read_text()
    for header in [*re.findall(r"^(?!core)\S+ +header:(\S+)", table, re.M), "openssl/sha.h"]:
        (FORBIDDEN / header).parent.mkdir(parents=True, exist_ok=True)
        (FORBIDDEN / header).write_text("#error not in the prefix\n")
    os.environ["C_INCLUDE_PATH"] = str(FORBIDDEN)


def assert_left_out(said, causes):
    lines = re.findall("^-- Without .*", said, re.M)
    assert len(lines) == len(causes), said
    assert all(cause in line for cause, line in zip(causes, lines)), said


def cmake_names_what_is_missing():
    said = configure(code=1)
    assert said.count("CMake Error") == 1, said
    assert all(name in said for name in (*REQUIRED, *REQUIRED_FILES)), said

    fill_prefix()
    for option in ("PERCH_WEB", "PERCH_ALL"):
        said = configure(f"-D{option}=ON", code=1)
        assert (
            "libmicrohttpd-dev), utf8proc (Debian: libutf8proc-dev), zlib (Debian: zlib1g-dev), "
            "cJSON 1.7.13 or later (Debian: libcjson-dev); or use -DPERCH_WEB=OFF" in said
        ), said
        output("cmake", "-U", option, BUILD)
    assert_left_out(configure(), CORE_PACKAGES + EXTRA_PACKAGES)


def cmake_notices_an_upgrade():
    without = "perch-web): needs libmicrohttpd 0.9.75 or later"
    add_module("libmicrohttpd", "0.9.72", library_of("libsodium"))
    assert without in configure(), "an old library counts"
    add_module("libmicrohttpd", "1.0.1", library_of("libsodium"))
    assert without not in configure(), "an upgrade is not noticed"


def core_needs_only_the_prefix():
    shutil.rmtree(SOURCE / "services/extras")
    assert "one of the extras" in configure("-DPERCH_EXTRAS=OFF", "-DPERCH_WEB=ON", code=1)
    assert_left_out(configure("-DPERCH_WEB=AUTO"), ["PERCH_EXTRAS is OFF", *CORE_PACKAGES])
    forbid_other_headers()
    output("cmake", "--build", BUILD, "-j2", "--target", "programs")
    output("cmake", "--install", BUILD, "--prefix", INSTALLED)
    shutil.rmtree(BUILD)

    assert "Usage: " in output(INSTALLED / "bin/perch-cluster", "--help")
    programs = sorted(path for path in (INSTALLED / "bin").iterdir() if not path.is_symlink())
    assert [path.name for path in programs] == PROGRAMS, str(programs)
    for path in [*programs, INSTALLED / "lib/libperch.so"]:
        needed = re.findall(r"\(NEEDED\).*\[(.*)\]", output("readelf", "-d", path))
        if path.name == "libperch.so":  # the calls for the bindings use msgpack-c's functions
            needed = [name for name in needed if not name.startswith("libmsgpack")]
        assert all(map(LINKED.match, needed)), f"{path.name} needs {needed}"
        assert ("leveldb" in str(needed)) == (path.name in ("perch-node", "perch-evaluator"))
        assert f"=> {PREFIX}/lib/libzmq" in output("ldd", path), (
            f"{path.name} does not look into the prefix"
        )


def absent_parts_name_the_fix(cluster, reservation):
    node = cluster.json["nodes"][0]["name"]
    cluster.script("kill", node)
    wallet = "--config", cluster.wallet_conf("alice")
    for option, code, program, words, *more in (
        ("EXTRAS", 1, SCRIPT, "--dir", BUILD),
        ("EXTRAS", 1, SCRIPT, "up --web --dir", BUILD),
        ("EXTRAS", 1, SCRIPT, "up --airway --dir", BUILD),
        ("EXTRAS", 1, SCRIPT, "up --controllers dji --dir", BUILD),
        ("EXTRAS", 2, "perch-controller", "--port haneda --driver mavlink"),
        ("EXTRAS", 2, "perch-controller", "--port haneda --driver mqtt --dialect dji"),
        ("EXTRAS", 2, "perch-wallet", "fly", *wallet),
        ("EXTRAS", 2, "perch-wallet", "notify --help"),
        ("QR", 2, "perch-wallet", f"clearance {reservation} --reservation --qr", *wallet),
        ("ETCD", 1, "perch-node", "--etcd http://127.0.0.1:1 --config", cluster.conf(node)),
    ):
        said = output(INSTALLED / "bin" / program, *split(words), *more, code=code)
        assert f"-DPERCH_{option}=ON" in said, said

    for typo in "--driver progam", "--gensis a":
        said = output(INSTALLED / "bin/perch-controller", "--port", "a", *split(typo), code=2)
        assert "-DPERCH_" not in said, said


def programs_reserve():
    with Cluster(nodes=3, programs=INSTALLED / "bin") as cluster:
        answer = cluster.wallet("alice", "reserve --port haneda --pad A --from +10m --for 5m")
        assert answer["status"] == "final", str(answer)
        cluster.wait_agreement()
        absent_parts_name_the_fix(cluster, answer["id"])


def test_the_core_with_only_the_required_libraries():
    os.environ["PERCH_BIN"] = str(INSTALLED / "bin")
    os.environ["PKG_CONFIG_LIBDIR"] = str(MODULES)
    os.environ.pop("PKG_CONFIG_PATH", None)
    with PLACE:
        shutil.copytree(ROOT, SOURCE, ignore=shutil.ignore_patterns("build", ".git"))
        cmake_names_what_is_missing()
        cmake_notices_an_upgrade()
        core_needs_only_the_prefix()
        programs_reserve()
