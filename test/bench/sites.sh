#!/bin/bash
# The servers of `replicas`, which speaks to this script as test/harness/serve.sh describes: the voters 1 to 3, and the
# replicas 4 to 6 in another site. The argument is the one-way delay between the sites, in microseconds.
set -u
: "${READ_WAIT:=no}" # as with Galera
# shellcheck source=test/harness/serve.sh
. "$(dirname "${BASH_SOURCE[0]}")/../harness/serve.sh"
# shellcheck source=scripts/lib/replicas.sh
. "$LS_ROOT/scripts/lib/replicas.sh"

start() { work_begin && with_plugin && spaces_make_sites 3 3 "$1" && replicas_prepare 3 3 && replicas_launch; }

each_replica() { "$@" 4 && "$@" 5 && "$@" 6; }

do_stop_replicas() { each_replica node_stop; }
do_launch_replicas() { each_replica node_launch && each_replica wait_until 120 replica_is_current; }

# hamper FROZEN THIN KBYTES: freezes one node, and limits what the other receives in a second, until `relieve FROZEN THIN`.
do_hamper() { space_filter "$2" limit rate over "$3" kbytes/second drop && kill -STOP "$(node_pid "$1")"; }
do_relieve() { space_heal "$2" && kill -CONT "$(node_pid "$1")" && each_replica wait_until 120 replica_is_current; }

# arrived NODE: answers bytes=N, of all packets to that node.
do_arrived() { ANSWER=bytes=$(ip_in "${LS_SPACE[$1]}" -json -stats link show eth0 | jq '.[0].stats64.rx.bytes'); }

serve "$@"
