#!/usr/bin/env bash
# Runs COUNT seeds of a mix on all cores. Without SEED, the first one follows from the commit's hash, so nobody chooses them.
set -euo pipefail
count=${1:-5000} mix=${2:-TestAllMixes} cores=${CORES:-$(getconf _NPROCESSORS_ONLN)} part=25

fail() { echo "$1" >&2; exit 2; }
[[ $count =~ ^[1-9][0-9]{0,8}$ ]] || fail "COUNT=$count: must be a number of seeds, such as 5000"
[[ $cores =~ ^[1-9][0-9]*$ ]] || fail "CORES=$cores: must be a number of processes, such as 2"
case $mix in
TestAllMixes) flag=all-seeds ;;
TestMix) flag=seeds ;;
TestFencedMix) flag=fenced-seeds ;;
TestRestoreInAMix) flag=restore-seeds ;;
TestAClusterIsLostInMidMove) flag=mid-move-seeds ;;
*) fail "MIX=$mix: must be TestAllMixes, TestMix, TestFencedMix, TestRestoreInAMix or TestAClusterIsLostInMidMove" ;;
esac

cd "$(dirname "$0")/../.."
commit=$(git rev-parse HEAD | cut -c1-8)
first=${SEED:-$((16#$commit))}
[[ $first =~ ^[1-9][0-9]{0,17}$ ]] || fail "SEED=$first: must be the first seed, such as 7"
last=$((first + count - 1)) logs=artifacts/seeds/$commit-$mix-$first
[[ -z $(git status --porcelain -- . ':!docs/reference/gate.*') ]] || commit+=" with uncommitted changes"
rm -rf "$logs" && mkdir -p "$logs"
trap 'rm -f "$logs/sim.test"' EXIT
go test -vet=off -c -o "$logs/sim.test" ./e2e/sim
echo "$mix at $commit: seeds $first to $last"

# run_part prints a line for each seed. One that is not reported as passed has failed, as after a panic.
run_part() {
	local log=$logs/$1-$2.log seed
	GOMAXPROCS=1 GOGC=400 "$logs/sim.test" -test.v -test.timeout 30m -test.run "^$mix\$" "-$flag" "$1-$2" >"$log" 2>&1
	for ((seed = $1; seed <= $2; seed++)); do
		if grep -q -- "--- PASS: $mix/$seed " "$log"; then echo passed; else echo "seed $seed failed: see $log"; fi
	done
}
export -f run_part
export logs mix flag

ran=0 failed=0
while read -r result; do
	if [[ $result != passed ]]; then
		failed=$((failed + 1))
		echo "$result"
	fi
	if ((++ran % part == 0)); then echo "$SECONDS s  $ran of $count seeds, $failed failed"; fi
done < <(
	for ((from = first; from <= last; from += part)); do
		echo "$from" $((from + part > last ? last : from + part - 1))
	done | xargs -n 2 -P "$cores" bash -c 'run_part "$@"' _
)
{ grep -oh 'has the mix .*' "$logs"/*.log || true; } | sort | uniq -c | sed 's/has the mix/seeds with the mix/'
echo "$mix at $commit: $failed of $ran seeds failed"
((failed == 0 && ran == count))
