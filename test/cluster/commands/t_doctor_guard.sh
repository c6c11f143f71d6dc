# shellcheck shell=bash disable=SC2016 # awk
# Every check of lockstepctl doctor is in the manual, and has a test that follows its fix.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
test_begin
expect "an unknown check is refused" exits_with 2 "$(ctl_program)" --no-defaults doctor --ignore quorom
read -ra checks < <(sed -n 's/,//g; s/.*The checks are: //p' "$LS_WORK/ctl.err")
expect "and the known ones are listed" test ${#checks[@]} -gt 30
for check in "${checks[@]}"; do
    expect "$check is in the manual" grep -qF "| \`$check\` |" "$LS_ROOT/docs/reference/doctor.md"
    expect "a test follows the fix of $check" grep -qE "^ *(follow|advised|as_printed) $check " "$LS_ROOT"/test/cluster/*/t_*.sh
done
expect_silent "each of these tests sees its findings go" awk '
    /^ *(advised|as_printed) / { open[FILENAME] = $0 }
    /^ *(cured$|follow )/ { delete open[FILENAME] }
    END { for (file in open) print file ": " open[file] }' "$LS_ROOT"/test/cluster/*/t_*.sh
