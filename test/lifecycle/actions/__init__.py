"""The families of actions. Importing them fills ACTIONS."""
from ..action import ACTIONS
from . import backups, copies, data, disasters, faults, members, providers, routine

__all__ = ["ACTIONS", "WITHOUT_ACTION", "backups", "copies", "data", "disasters", "faults", "members", "providers",
           "routine"]

# scripts/check-lifecycle wants each command of lockstepctl either here or in an @action.
WITHOUT_ACTION = {
    **dict.fromkeys(("status", "conflicts", "wait", "position", "doctor", "tls status", "log", "log show",
                     "log export", "backup list", "migrate check"), "changes nothing on a node"),
    "test-server": "works on servers of its own",
    "tls init": "only writes files for a cluster that is set up by hand",
    "tls issue": "only writes files for a cluster that is set up by hand",
    "recovery-position": "is for cluster managers, which the cluster tests pacemaker* and reported* have",
}
