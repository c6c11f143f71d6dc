# From MariaDB 11 on every option of the provider is a variable of the server's, with a type: the same names and
# types as with Galera, so that numbers are taken as numbers. Before, there is wsrep_provider_options alone.
. "$(dirname "$0")/lib.sh"
test_begin
. ./certs.sh
must authority ca
must certificate now ca "$yesterday" "$next_month"
must certs_done
NODE_OPTIONS=$(tls now)
NODE_CNF=loose-plugin-wsrep-provider=ON
must cluster_start 1
expect "FLUSH SSL reads the certificate again" sql 1 "FLUSH SSL"
expect "and the log says so" log_says 1 "Reloaded the TLS certificates and key"
version=$(sql 1 "SELECT @@version")
must [ -n "$version" ]
if [ "${version%%.*}" -ge 11 ]; then
    # becomes VARIABLE VALUE OPTION: and is shown among the options
    becomes() {
        expect "$1=$2" sql 1 "SET GLOBAL wsrep_provider_$1=$2"
        expect "it is $3" grep -qF "; $3" <<<"$(sql 1 "SELECT @@wsrep_provider_options")"
    }
    becomes pc_weight 3 "pc.weight = 3"
    becomes evs_suspect_timeout 4.5 "evs.suspect_timeout = PT4.5"
    becomes repl_max_ws_size 1048576 "repl.max_ws_size = 1048576"
    becomes cert_log_conflicts ON "cert.log_conflicts = yes"
    becomes log_sync "'none'" "log.sync = none"
    expect_same "a period is shown in seconds" 30.000000 "$(sql 1 "SELECT @@wsrep_provider_repl_causal_read_timeout")"
    expect "a trigger is a switch" sql 1 "SET GLOBAL wsrep_provider_pc_bootstrap=1"
    expect "what makes no sense is refused" refused 1231 1 "SET GLOBAL wsrep_provider_pc_weight=-1"
fi
