"""Chooses another value for each server variable.

It reads NAME, VALUE, TYPE, MIN, MAX, BLOCK and CHOICES, and prints NAME=VALUE.
"""

import sys

# Values that depend on another variable, on Lockstep's bounds, or on a form of their own.
CHOSEN = {
    "binlog_expire_logs_seconds": "2592000",
    "collation_server": "latin2_czech_cs",
    "event_scheduler": "ON",
    "innodb_buffer_pool_size": "100663296",
    "innodb_io_capacity_max": "3000",
    "innodb_open_files": "500",
    "lc_messages": "de_DE",
    "lc_time_names": "fr_FR",
    "log_output": "FILE,TABLE",
    "log_slow_disabled_statements": "admin,slave",
    "log_slow_filter": "full_scan,not_using_index",
    "max_binlog_total_size": "4294967296",
    "max_statement_time": "600",
    "max_user_connections": "200",
    "optimizer_switch": "mrr=on",
    "optimizer_trace": "enabled=on",
    "sql_mode": "NO_ZERO_DATE",
    "thread_handling": "pool-of-threads",
    "time_zone": "+05:00",
    "wsrep_max_ws_rows": "100000",
    "wsrep_sync_wait": "3",
    "idle_readonly_transaction_timeout": "600",
    "idle_transaction_timeout": "600",
    "idle_write_transaction_timeout": "600",
}


def other(value, kind, low, high, block, choices):
    if kind == "BOOLEAN":
        return "OFF" if value == "ON" else "ON"
    if kind in ("ENUM", "SET"):
        return next(c for c in choices.split(",") if c != value)
    if kind == "DOUBLE":
        return f"{float(value) + 1 if float(value) + 1 <= float(high) else float(value) / 2:.6f}"
    number = int(value)
    step = max(int(block), 4096 if number >= 65536 else 1)
    if number + step <= int(high):
        return str(max(number + step, int(low)))
    return str(min(number // 2 // step * step, 1 << 30) or number - 1)


for line in sys.stdin:
    name, *facts = line.rstrip("\n").split("\t")
    if name in CHOSEN or facts[1] not in ("VARCHAR", "FLAGSET"):
        print(f"{name}={CHOSEN.get(name) or other(*facts)}")
