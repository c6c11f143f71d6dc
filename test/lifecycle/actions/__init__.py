"""The families of actions. Importing them fills ACTIONS."""
from ..action import ACTIONS
from . import backups, copies, data, day, disasters, faults, members, mistakes, port, providers, routine

__all__ = ["ACTIONS", "backups", "copies", "data", "day", "disasters", "faults", "members", "mistakes", "port",
           "providers", "routine"]
