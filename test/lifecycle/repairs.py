"""Runs `lockstepctl repair`, and holds its result against what the nodes had before."""
import contextlib
import re

import pymysql

from . import stock
from .base import Finding


def versions(world, table):
    """The rows on each node that answers."""
    found = {}
    for host in world.nodes():
        with contextlib.suppress(pymysql.Error):
            found[host.name] = stock.read(lambda sql, host=host: host.sql("SET wsrep_sync_wait = 1", sql), table)
    return found


def right_versions(before, source):
    if source in before:
        return [before[source]]
    tables = list(before.values())
    return [rows for rows in tables if 2 * tables.count(rows) > len(tables)] or tables


def repair(world, host, line, run=None):
    before = {table: versions(world, table) for table in (*stock.FRAGILE, "own")}
    result = (run or world.ctl)(host, f"{line} --yes")
    if not result.ok and "--from" in result.text and "--from" not in line:
        named = re.search(r"--from[ =](db\d)", result.text)
        line += f" --from {named[1] if named else host.name}"
        result = world.ctl(host, f"{line} --yes")
    if not result.ok:
        return result
    source = line.partition("--from ")[2]
    for table in re.findall(r"shop\.(note|price)", line) if "shop." in line else stock.FRAGILE:
        right = right_versions(before[table], source)
        if len(before[table]) < len(world.nodes()) or not world.is_calm or not source:
            right += world.stock.versions[table][:1 if world.is_calm else None]
        after = versions(world, table)
        for name, rows in after.items():
            if rows not in right:
                raise Finding("model", f"after '{line}', shop.{table} on {name} {stock.difference(rows, right[0])}")
        if world.is_calm and any(rows != after[host.name] for rows in after.values()):
            raise Finding("model", f"after '{line}', shop.{table} still differs between the nodes")
        if world.is_calm and after != before[table]:
            world.unseen.discard(table)
    if world.is_calm and versions(world, "own") != before["own"]:
        raise Finding("model", f"'{line}' has changed shop.own, which the scrub excludes")
    return result
