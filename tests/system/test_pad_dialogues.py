"""tests/system/test_pad_dialogues.py -- plays the example dialogues of
run/docs/reference/pads/line-protocol.md against a real controller.

The test is both the person who types orders and the pad program.
"""

# test: ci

import itertools
import json
import os
import re
import subprocess

import pytest

from cluster import BIN, ROOT, until

PAGE = (ROOT / "run/docs/reference/pads/line-protocol.md").read_text()
DIALOGUES = dict(re.findall(r"(?s)### ([^\n]*).*?```text\n(.*?)```", PAGE))
TRY = [BIN / "perch-controller", "--try", "--json", "--lang", "en", "--port", "minato"]
DELAY_S = 20  # on a busy machine, a command has fewer seconds left than shown


def is_command(shown, sent):
    shown, sent = shown.split(), sent.split()
    if len(shown) == len(sent) == 4:
        return shown[:3] == sent[:3] and -1 <= int(shown[3]) - int(sent[3]) <= DELAY_S
    return shown == sent


def is_event(shown, printed):
    return {"event": "pad", **json.loads(shown)}.items() <= json.loads(printed).items()


def play(dialogue, folder, keyboard, reports):
    answer = ""
    done = {"controller": 0, "event": 0}  # lines of each file that were compared

    def has_come(speaker, shown):
        reports.write(answer.encode())  # a state expires unless it is repeated
        matches = is_event if speaker == "event" else is_command
        for line in (folder / speaker).read_text().split("\n")[done[speaker] : -1]:
            done[speaker] += 1
            if matches(shown, line):
                return True
            assert speaker == "event" or line == "measure A", f"expected {shown}"
        return False

    lines = [re.split(": +", line, maxsplit=1) for line in dialogue.splitlines()]
    for speaker, group in itertools.groupby(lines, lambda line: line[0]):
        text = "".join(words + "\n" for _, words in group)
        if speaker == "program":
            answer = text
        elif speaker == "you type":
            keyboard.write(text.encode())
        else:
            until(lambda s=speaker, t=text: has_come(s, t), 10, f"{speaker}: {text}")


def test_the_page_has_its_dialogues():
    assert len(DIALOGUES) == PAGE.count("```text") >= 5


@pytest.mark.parametrize("title", DIALOGUES)
def test_a_dialogue_is_true(title, tmp_path):
    (tmp_path / "relay").write_text("cat reports & exec cat >>controller\n")
    (tmp_path / "controller").touch()
    os.mkfifo(tmp_path / "reports")

    with (
        open(tmp_path / "reports", "r+b", buffering=0) as reports,
        open(tmp_path / "event", "w") as events,
        subprocess.Popen(
            [*TRY, "--driver", "program", "--program", "sh relay"],
            cwd=tmp_path,
            stdin=subprocess.PIPE,
            stdout=events,
            bufsize=0,
        ) as controller,
    ):
        play(DIALOGUES[title], tmp_path, controller.stdin, reports)
    assert controller.returncode == 0
