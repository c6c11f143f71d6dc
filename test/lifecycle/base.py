"""What all modules share: how a run fails, and the bounds on waiting."""

DAY = 86400
# Server variables that decide what a commit waits for, beside `flush`. Without a value, the variable is not set.
SERVER_VARIABLES = {"sync_binlog": ["", "1"], "innodb_flush_log_at_timeout": ["", "", "", "2"]}
LOG_DISK = "/var/lib/wslog"  # where hosts.sh mounts a second disk

# In seconds. They tell a hang from a slow machine, and measure nothing.
CLIENT_BOUND = 60  # for a write while there is no fault
WRITER_BOUND = 3  # for HAProxy to have a writer, while a node commits
FAILOVER_BOUND = 6  # the same during a fault
FALLBACK_BOUND = 12  # the same while it cannot reach a node
HANDOVER_BOUND = 16  # for a commit through HAProxy, while a node commits and there is no fault
SPLIT_BOUND = 10  # from a move or a reload until the write port leads to one node
SCRUB_BOUND = 150  # until status shows a difference
COMMAND_BOUND = 240  # for a command while there is no fault
RECOVERY_BOUND = 480  # from the end of the faults to a healthy cluster
STANDSTILL_BOUND = 120  # of that, while status and the logs say nothing new


class Finding(Exception):
    """The product has broken a rule of the oracle."""

    def __init__(self, kind, text):
        super().__init__(f"{kind}: {text}")
        self.kind = kind
