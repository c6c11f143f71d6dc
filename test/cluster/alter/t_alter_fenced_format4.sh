# alter_fenced at cluster format 4, where only lockstepctl alter can end a change.
# shellcheck shell=bash source=test/cluster/alter/t_alter_fenced.sh
FORMAT=4
. "$(dirname "$0")/alter/t_alter_fenced.sh"
