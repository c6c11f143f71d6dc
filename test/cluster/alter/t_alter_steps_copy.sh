# shellcheck shell=bash
# A copy, with the command or a node killed at each step (alter_steps.sh).
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
. "$(dirname "$0")/alter/alter_steps.sh"
test_begin
at_each_step copy 'FOR ALTER TABLE .*_new' 1 '^CREATE TRIGGER' 2 '^SET STATEMENT .* INSERT INTO' 1 "phase = 'swap'" 1 \
    '^RENAME TABLE' 1 '^DROP TRIGGER' 2 '^DROP TABLE .*_job' 1
