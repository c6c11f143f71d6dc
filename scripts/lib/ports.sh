# Free loopback ports. A run takes a block of 100 ports below the kernel's ephemeral range and
# holds a lock on it, so that runs side by side never take the same one.

# ports_are_free FIRST LAST: no socket listens in that range. The kernel's table is read once, since that is slow; nothing
# is connected to.
ports_are_free() {
    local port
    for port in $(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "0A" { sub(/.*:/, "", $2); print $2 }'); do
        ((16#$port < $1 || 16#$port > $2)) || return 1
    done
}

# ports_take: sets LS_PORT_BASE to a free block; the lock ends with this shell.
ports_take() {
    local try base
    for try in $(seq 50); do
        base=$((20000 + (RANDOM % 120) * 100))
        exec 9>>"/var/tmp/lockstep-ports.$(id -u).$base" || return 1
        flock -n 9 || continue
        if ports_are_free "$base" $((base + 59)); then
            LS_PORT_BASE=$base
            return 0
        fi
    done
    warn "no free block of ports between 20000 and 32000 after $try tries"
    return 1
}
