# shellcheck shell=bash
# The test alter_fenced at cluster format 4, where only lockstepctl alter can end a change.
FORMAT=4
# shellcheck source=test/cluster/t_alter_fenced.sh
. "$(dirname "$0")/t_alter_fenced.sh"
