# Raced transactions with savepoints lose no commit when the appliers take them in groups.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
needs_groups
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/races/run" --provider "$PROVIDER" --groups --seeds 1..8 --timeout 40 \
    --without streaming,open_streams,periods,versioning,hash,prefix,generated,fulltext,row_images \
    --out "${LS_LOGS:-$LS_WORK}/races"
