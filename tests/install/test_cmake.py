"""tests/install/test_cmake.py -- another CMake project builds the example in C with libperch."""

# test: ci no_sanitizer

import shutil

import pytest

from cluster import BUILD, ROOT, run

CONSUMER = """
cmake_minimum_required(VERSION 4.4)
project(consumer C)
{}
add_executable(example "{}/schemas/examples/libperch.c")
target_link_libraries(example PRIVATE perch::perch)
"""
FETCH = """
include(FetchContent)
FetchContent_Declare(perch GIT_REPOSITORY "file://{}" GIT_TAG main)
FetchContent_MakeAvailable(perch)
"""


def output(*command, code=0):
    got, out, err = run(*command, seconds=900)
    assert got == code, f"{command} ends with {got}:\n{out[-2000:]}{err}"
    return out + err


def build_example(folder, lines, *options):
    (folder / "CMakeLists.txt").write_text(CONSUMER.format(lines, ROOT))
    output("cmake", "-S", folder, "-B", folder / "build", "-GNinja", *options)
    output("cmake", "--build", folder / "build")
    assert "none.zpl" in output(folder / "build/example", "none.zpl", "none.key", "a", "b", code=2)


def test_find_package(tmp_path):
    """The installed files also work after they are moved."""
    output("cmake", "--install", BUILD, "--component", "perch", "--prefix", tmp_path / "first")
    prefix = (tmp_path / "first").rename(tmp_path / "other place")
    build_example(tmp_path, "find_package(perch 2.0 REQUIRED)", f"-DCMAKE_PREFIX_PATH={prefix}")


@pytest.mark.separate("all seconds=60 guards=CMakeLists.txt,run/cmake,shared/client")
def test_fetch_content(tmp_path):
    """The repository has neither services nor tests, because a subproject needs only libperch."""
    source = tmp_path / "perch"
    for folder in "run/cmake", "schemas", "shared":
        shutil.copytree(
            ROOT / folder, source / folder, ignore=shutil.ignore_patterns("node_modules")
        )
    shutil.copy(ROOT / "CMakeLists.txt", source)
    git = "git", "-C", source, "-c", "user.name=test", "-c", "user.email=test@localhost"
    output(*git, "init", "--initial-branch=main")
    output(*git, "add", ".")
    output(*git, "commit", "--message=Perch")

    build_example(tmp_path, FETCH.format(source))
    cache = (tmp_path / "build/CMakeCache.txt").read_text()
    assert "CMAKE_BUILD_TYPE:STRING=\n" in cache, "Perch has changed the project's build type"
    assert "leveldb" not in cache.lower() and "czmq" not in cache.lower()
