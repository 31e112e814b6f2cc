"""setup.py -- adds libperch to the package, whose other settings are in setup.cfg.

run/cmake/bundle.cmake builds the library from the source tree around this folder.
"""

import platform
import shutil
import subprocess
import sys
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py
from setuptools.command.sdist import sdist

BUNDLE = Path(__file__).resolve().parent.parent.parent / "run/cmake/bundle.cmake"
OTHER_WAYS = (
    "A wheel that was built on another machine needs no compiler. For this and other "
    "alternatives, see run/docs/integrating/clients.md."
)


def platform_tag() -> str:
    """The bundled libraries need the glibc of this machine, or a later one."""
    name, version = platform.libc_ver()
    if name != "glibc":
        sys.exit(
            "error: perch-client needs Linux with glibc. On another system, use the "
            "container or the HTTP API: see run/docs/integrating/clients.md."
        )
    major, minor = version.split(".")[:2]
    return f"manylinux_{major}_{minor}_{platform.machine()}"


def bundle_libperch(folder: Path) -> None:
    if not BUNDLE.is_file():
        sys.exit(
            "error: perch-client builds libperch, so it needs Perch's whole source tree. "
            "Install it from the folder schemas/python of that tree, not from a copy."
        )
    if not shutil.which("cmake"):
        sys.exit(f"error: building libperch needs CMake 4.4; install it. {OTHER_WAYS}")
    if subprocess.run(["cmake", f"-DINTO={folder}", "-P", BUNDLE], check=False).returncode:
        sys.exit(f"error: CMake could not package libperch; its error is above. {OTHER_WAYS}")


class BuildWithLibperch(build_py):
    def run(self) -> None:
        # An editable installation loads the library of the source tree's build.
        if getattr(self, "editable_mode", False):
            return

        # setuptools would also pack the files that an earlier build has left.
        package = Path(self.build_lib, "perch")
        shutil.rmtree(package, ignore_errors=True)
        super().run()
        bundle_libperch(package / "lib")


class NoSdist(sdist):
    def run(self) -> None:
        sys.exit(
            "error: perch-client has no source distribution, because it needs Perch's whole "
            "source tree. Build a wheel: pip wheel --no-deps ./schemas/python"
        )


# ctypes loads the library, so one wheel serves every version of Python 3.
setup(
    cmdclass={"build_py": BuildWithLibperch, "sdist": NoSdist},
    options={"bdist_wheel": {"plat_name": platform_tag()}},
)
