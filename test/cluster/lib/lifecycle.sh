# shellcheck shell=bash
# Runs test/lifecycle as a cluster test, on the build that PROVIDER is in.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

# lifecycle ARGUMENT...: it has no finding. Its output stays in $LS_WORK/lifecycle.out.
lifecycle() {
    [ -z "$(sanitizer_preload)" ] || test_skip "the commands start the server without a sanitizer's runtime"
    "$LS_ROOT/test/lifecycle/run" --build "$(dirname "$PROVIDER")" --shrink 0 --out "${LS_LOGS:-$LS_WORK}/lifecycle" "$@" |
        tee "$LS_WORK/lifecycle.out"
    return "${PIPESTATUS[0]}"
}

# has_succeeded COMMAND: at least once in that run. The oracle accepts a refusal too.
has_succeeded() { grep -qE "^Commands.*[:,] $1 [1-9]" "$LS_WORK/lifecycle.out"; }
