# The power cut of pacemaker_power, with cluster.managed and MariaDB's own programs.
AGENT_PROGRAM=safe_program
MANAGED=yes
. "$(dirname "$0")/managers/t_pacemaker_power.sh"
