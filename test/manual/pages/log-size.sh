# docs/operating/install.md: sizing the write-set log.
log_limit() { ask "$1" "SHOW STATUS LIKE 'lockstep_log_limit_bytes'" | cut -f 2; }
limit_exceeds() { [ "$(log_limit "$1")" -gt "$2" ]; }

section operating/install.md "Size the write-set log"
step 2 lockstep_ist_window_seconds
says '^[Ll]ockstep_ist_window_seconds\s+[0-9]+'
limit=$(log_limit 3)
step 1 log.retention=P3D
expect "the limit of another node has grown by more than half" until_true limit_exceeds 3 $((limit * 3 / 2))
shell 3 "mariadb -Ne 'SELECT @@wsrep_provider_options'"
says 'log.retention = (P3D|PT259200[.0]*S);'
