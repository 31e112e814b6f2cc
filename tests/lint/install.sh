#!/bin/sh
# Install the linters into build/lint, for `run/setup.sh lint`. This needs no
# root. If the pinned versions are there already, do nothing. The manual's site
# needs only the packages of npm, and passes --without-ruff.
#
# build/lint works wherever it is moved: .ci/run copies it for another user.
set -eu
cd "$(dirname "$0")/../.."
lint=build/lint
ruff_version=$(sed -n 's/^ruff==//p' tests/lint/requirements.txt)

is_pinned_ruff() {
	[ "$("$1" --version 2>/dev/null)" = "ruff $ruff_version" ]
}

# Ruff is a single program, so only that file is kept. A wrapper on PATH, as of
# pyenv, would not work as a copy.
install_ruff() {
	from=$(command -v ruff) || :
	if is_pinned_ruff "$from" && [ "$(head -c 2 "$from")" != '#!' ]; then
		:
	elif command -v micromamba >/dev/null; then
		from=$work/ruff/bin/ruff
		micromamba create --quiet --yes --prefix "$work/ruff" \
			--override-channels -c conda-forge "ruff==$ruff_version"
	else
		from=$work/ruff/bin/ruff
		"$(run/python.sh)" -m venv "$work/ruff"
		"$work/ruff/bin/pip" install --quiet -r tests/lint/requirements.txt
	fi
	install -D "$from" $lint/bin/ruff
}

# The lock file is copied last: it shows that the installation is complete.
install_packages() {
	cp tests/lint/package.json tests/lint/package-lock.json "$work"
	(cd "$work" && npm ci --include=dev --ignore-scripts --no-audit --no-fund \
		--loglevel=error)
	rm -rf $lint/package-lock.json $lint/node_modules
	mv "$work/node_modules" "$work/package-lock.json" $lint
}

mkdir -p $lint
work=$(mktemp -d "$PWD/$lint/new-XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP

[ "${1:-}" = --without-ruff ] || is_pinned_ruff $lint/bin/ruff || {
	echo "setup: installing ruff $ruff_version into $lint"
	install_ruff
}
cmp -s tests/lint/package-lock.json $lint/package-lock.json || {
	echo "setup: installing TypeScript, ESLint, Prettier and TypeDoc into $lint"
	install_packages
}
