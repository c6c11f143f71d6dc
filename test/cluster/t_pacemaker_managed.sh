# The power cut of pacemaker_power, with cluster.managed and MariaDB's own programs.
AGENT_BINARY=/usr/bin/mariadbd-safe
MANAGED=yes
. "$(dirname "$0")/t_pacemaker_power.sh"
