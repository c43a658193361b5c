#!/usr/bin/env bash
# ci.sh test          runs the tests of the SQL, without a hub
# ci.sh check STAGE   for a pull request: fails unless each job keeps its state, and writes comment.md
# ci.sh deploy STAGE  after the merge
set -euo pipefail
cd "$(dirname "$0")"

build() { mvn --quiet --batch-mode -f functions/pom.xml compile jar:jar >&2; }

# The paths in a manifest on standard input begin in the working directory.
with_manifests() {
	local manifests
	manifests=$(kubectl kustomize "environments/$1")
	shift
	(cd jobs && waterwheel "$@" -f - <<<"$manifests")
}

case "${1:-} ${2:+STAGE}" in
"test ") build; waterwheel test -f jobs ;;
"check STAGE") build; with_manifests "$2" diff --check --require state -o markdown >comment.md ;;
"deploy STAGE") build; with_manifests "$2" apply --wait ;;
*) echo "usage: ci.sh test | check STAGE | deploy STAGE" >&2 && exit 2 ;;
esac
