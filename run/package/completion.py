"""run/package/completion.py -- writes a program's completion for bash and zsh.

    completion.py FOLDER NAME

The completion is made from the --help of the program NAME, which the program
prints from its table of options. FOLDER gets bash/NAME and zsh/_NAME.
"""

import os
import re
import subprocess
import sys
from pathlib import Path
from shlex import quote
from typing import NamedTuple

# With this margin, argp prints each option in one line.
ENVIRONMENT = {**os.environ, "LC_ALL": "C", "ARGP_HELP_FMT": "rmargin=8000"}
OPTION = re.compile(
    r"(?m)^ {2,6}(?:-\S, )*(--[a-z0-9-]+)(?:(\[?=| (?=[A-Z]|[a-z]+\|))([^]\s]+)\]?)? +(.*)"
)
COMMAND = re.compile(r"(?m)^  (?!perch-)([a-z][a-z-]*)(?: \S+)*  +(\S.*)")
CHOICES = re.compile(r"(?<![^\s[])[a-z-]+(?:\|[a-z-]+)+")  # like "new|show"
PATH = re.compile("FILE|DIR|BACKUP")

BASH = """\
_%(name)s() {
	local cur=$2 option=$3 command="" word words files options valued
	# Bash splits --option=value into three words.
	[[ $option != = ]] || option=${COMP_WORDS[COMP_CWORD - 2]}
	[[ ${COMP_WORDS[COMP_CWORD]} != = ]] || option=${COMP_WORDS[COMP_CWORD - 1]} cur=""
	for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
		[[ " %(commands)s " != *" $word "* ]] || { command=$word; break; }
	done
	case $command in
%(cases)s
	esac
	if [[ $valued == *" $option="* ]]; then
		words=${valued#* "$option"=} words=${words%%%% *} words=${words//|/ } files=0
		[[ $words != FILE ]] || words="" files=1
	elif [[ $cur == -* ]]; then
		words=$options files=0
	elif [[ " $words " == *" $option "* ]]; then
		words="" # the choice is made
	fi
	mapfile -t COMPREPLY < <(compgen -W "$words" -- "$cur")
	((!files)) || compopt -o default
}
complete -F _%(name)s %(name)s
"""
ZSH = """\
#compdef %(name)s
local -a commands=(%(described)s)
case ${${words[2,CURRENT-1]}[(r)(%(commands)s)]} in
%(cases)s
esac
"""


class Option(NamedTuple):
    name: str
    values: str | None  # FILE, choices like "star|mesh", "" for any; None: needs no value
    purpose: str


class Help(NamedTuple):
    options: list[Option]
    words: list[str]  # the choices for the first argument without dashes
    takes_files: bool
    commands: dict[str, str]


def read_help(*command: str) -> Help:
    text = subprocess.check_output([*command, "--help"], env=ENVIRONMENT, encoding="utf-8")
    options = {"--help": Option("--help", None, "show the help")}
    for name, sign, argument, purpose in OPTION.findall(text):
        values = "FILE" if PATH.search(argument) else "|".join(CHOICES.findall(argument))
        purpose = re.split(r";| \(|\. ", purpose)[0]
        options[name] = Option(name, values if sign in ("=", " ") else None, purpose)

    usage, commands = text.partition("\n")[0], dict(COMMAND.findall(text))
    words = [] if commands else "|".join(CHOICES.findall(usage)).replace("|", " ").split()
    takes_files = bool(PATH.search(usage) or usage.endswith(" LIST"))  # that of new-network
    return Help([*options.values()], words, takes_files, commands)


def bash_case(command: str, shown: Help) -> str:
    options = " ".join(option.name for option in shown.options)
    valued = "".join(f" {name}={values}" for name, values, _ in shown.options if values is not None)
    return (
        f"\t{quote(command)}) words='{' '.join(shown.words)}' files={shown.takes_files:d} "
        f"options='{options}' valued='{valued}' ;;"
    )


def zsh_case(command: str, shown: Help) -> str:
    specs = [": :()"] if command else []
    if shown.words:
        words = "{_describe command commands}" if shown.commands else f"({' '.join(shown.words)})"
        specs.append(f": :{words}")
    specs.append("*: :_files" if shown.takes_files else "*: :()")
    for name, values, purpose in shown.options:
        described = "[" + re.sub(r"[][\\:]", r"\\\g<0>", purpose) + "]"
        if values is None:
            specs.append(f"*{name}{described}")
        else:
            action = "_files" if values == "FILE" else f"({values.replace('|', ' ')})"
            specs.append(f"*{name}={described}:value:{action}")
    return f"{quote(command)}) _arguments {' '.join(map(quote, specs))} ;;"


def main(folder: str, name: str) -> None:
    top = read_help(name)
    helps = {command: read_help(name, command) for command in top.commands.keys() - {"help"}}
    top = top._replace(words=top.words or [*top.commands], takes_files=False)
    helps = sorted({**helps, "": top, "help": top._replace(options=[])}.items())

    commands = [command for command, _ in helps if command]
    described = " ".join(quote(f"{command}:{text}") for command, text in top.commands.items())
    for path, template, case, separator in (
        (Path(folder, "bash", name), BASH, bash_case, " "),
        (Path(folder, "zsh", f"_{name}"), ZSH, zsh_case, "|"),
    ):
        cases = "\n".join(case(*each) for each in helps)
        path.parent.mkdir(parents=True, exist_ok=True)
        facts = dict(name=name, commands=separator.join(commands), described=described, cases=cases)
        path.write_text(template % facts, encoding="utf-8")


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
