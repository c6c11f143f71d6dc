# At most one server says that it is the writer, at every moment, while writers are cut off, stopped, killed,
# deaf and taken out; and soon there is one again. Each server's endpoint is asked all the time from beside it.
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/one_writer.sh
. "$(dirname "$0")/lib/one_writer.sh"
test_begin
must with_plugin
must spaces_make 3
must cluster_start 3
must keys_table 1 t.k
for i in 1 2 3; do must health_start $i; done

writers_watch
unheard() { health_get "$1" /health | grep -q 'no answer from a quorum' && health_is "$1" / 503; }
# The nodes are asked in turn, so a move in between gives two names.
moved() { now=$(health_writer) && [ "${#now}" = 1 ] && [ "$now" != "$first" ]; }

for fault in cut stop kill deaf disable read_only cut long; do
    must cluster_wait_size 3 1 2 3
    must wait_until 20 has_writer
    first=$(health_writer)
    case $fault in
    cut) space_cut "$first" ;;
    stop | long) kill -STOP "$(node_pid "$first")" ;;
    kill) node_kill "$first" ;;
    deaf) space_deafen "$first" $((first % 3 + 1)) && space_deafen "$first" $(((first + 1) % 3 + 1)) ;;
    disable) touch "$LS_WORK/disabled$first" ;;
    read_only) sql "$first" "SET GLOBAL read_only=ON" ;;
    esac
    expect "$fault: another one is the writer" wait_until 20 moved
    case $fault in
    disable) reason="was drained" ;;
    read_only) reason="was read-only" ;;
    *) reason="was down" ;;
    esac
    expect "$fault: with the reason" wait_until 5 eval "status $now lockstep_writer_reason | grep -q 'node$first $reason'"
    case $fault in
    cut)
        expect "cut: it is out of rotation before its statements are refused" wait_until 10 unheard "$first"
        space_mend "$first"
        ;;
    stop) kill -CONT "$(node_pid "$first")" ;;
    long) sleep 2 && kill -CONT "$(node_pid "$first")" && sleep 1 ;; # what it said last is old by then
    kill) must node_start "$first" ;;
    deaf) space_heal "$first" ;;
    disable) rm "$LS_WORK/disabled$first" ;;
    read_only) must sql "$first" "SET GLOBAL read_only=OFF" ;;
    esac
done
read -r said moves twice _ <<<"$(writers_judged)"
say "    $said answers, the writer moved $moves times"
expect "it moved" [ "$moves" -ge 8 ]
expect_same "never two writers" 0 "$twice"
