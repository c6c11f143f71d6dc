# shellcheck shell=bash
# An instant change, with the command or a node killed at each step (alter_steps.sh).
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
. "$(dirname "$0")/alter/alter_steps.sh"
test_begin
at_each_step instant '^ALTER TABLE .*_try' 1 'FOR ALTER TABLE .t...m. ' 1
