"""tests/support/debian_root.py -- makes a fresh Debian in a folder. The caller must be root."""

import platform
import tempfile
from pathlib import Path

from packages import succeed


def bootstrap(folder, packages):
    """Install this machine's release of Debian with these packages, from the
    mirrors of this machine's apt."""
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    sources = succeed(
        *("apt-get", "indextargets", "--format", "deb $(REPO_URI) $(RELEASE) main"),
        *("Created-By: Packages", "Origin: Debian"),
    )
    with tempfile.TemporaryDirectory(prefix="perch-test-") as place:
        settings = Path(place, "apt.conf")
        settings.write_text(succeed("apt-config", "dump", "Acquire"))
        succeed(
            *("mmdebstrap", "--variant=minbase", f"--include={packages}", f"--aptopt={settings}"),
            *("--keyring=/usr/share/keyrings", release, folder, *sorted(set(sources.splitlines()))),
            seconds=600,
        )
