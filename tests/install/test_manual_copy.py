"""tests/install/test_manual_copy.py -- the installed manual has no private file of the checkout."""

# test: ci no_sanitizer

import importlib

from cluster import ROOT


def test_private_files_are_left_out(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "run/site")
    install = importlib.import_module("install")
    monkeypatch.setattr(install, "ROOT", tmp_path)
    modes = {"README.md": 0o644, "node.conf": 0o644, "etcd.password": 0o600, ".env": 0o644}
    for name, mode in modes.items():
        (tmp_path / name).touch()
        (tmp_path / name).chmod(mode)

    copied = [name for name in modes if install.is_source(tmp_path / name)]
    assert copied == ["README.md", "node.conf"]
