"""Compares what one session gets from a cluster with what it gets from a single server. See README.md."""
