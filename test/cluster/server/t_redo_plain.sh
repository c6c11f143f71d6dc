# A plain server still has the fault that the hook redo-write works around (test/redo).
. "$(dirname "$0")/lib.sh"
test_begin
expect "its recovery applies old records" "$LS_ROOT/test/redo/stale_records.py"
