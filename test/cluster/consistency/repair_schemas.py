#!/usr/bin/python3
"""Damages generated tables on one node, has them repaired beside writers, and checks them by the rows from before.

    repair_schemas.py SEED ROUNDS SOCKET... -- REPAIR_COMMAND...

Rows with a number below HOT are damaged. Afterwards they must be those that the source had, and a reader on a wrong
node must see nothing but its old rows or those. Writers own the other numbers, and have a model of them.
"""
import json
import random
import re
import shlex
import subprocess
import sys
import threading
from collections import Counter
from pathlib import Path

import pymysql
from repair_load import ROLLED_BACK, connect

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from sqlgen import schema  # noqa: E402

ROWS, HOT = 80, 1000
CONSTRAINTS = (1062, 1451, 1452, 1761, 1762)


def cold_rows(cursor, tables):
    """Table name -> its rows, of one moment. Each node dates the versions of a cascade itself."""
    found = {}
    cursor.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
    for table in tables:
        select = table.select()
        if table.parent:
            select = select.replace(", row_start, row_end", ", row_end > NOW(6)")
        for name, query in [(table.name, select), (table.audit, f"SELECT * FROM {table.audit}")]:
            if name:
                cursor.execute(f"{query} WHERE n < {HOT}")
                found[name] = Counter(cursor.fetchall())
    cursor.execute("COMMIT")
    return found


class Client(threading.Thread):
    def __init__(self, socket, database, tables):
        super().__init__(daemon=True)
        self.cursor = connect(socket, "wsrep_sync_wait=1")
        self.cursor.execute(f"USE {database}")
        self.tables, self.steps, self.stops, self.fault = tables, 0, threading.Event(), None

    def run(self):
        while not self.stops.wait(0.01) and self.fault is None:
            try:
                self.step()
                self.steps += 1
            except pymysql.MySQLError as error:
                self.fault = None if error.args[0] in ROLLED_BACK else error


class Writer(Client):
    def __init__(self, socket, database, tables, numbers, seed):
        super().__init__(socket, database, tables)
        self.cursor.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")
        self.numbers, self.rng, self.model = numbers, random.Random(seed), {}

    def step(self):
        table, number, tag = self.rng.choice(self.tables), self.rng.choice(self.numbers), self.steps + 1
        if (table.name, number) not in self.model:
            self.cursor.execute(table.insert(self.rng, [number], tag))
        elif self.rng.random() < 0.2:
            self.cursor.execute(table.delete(number))
            del self.model[table.name, number]
            return
        else:
            self.cursor.execute(table.update(self.rng, number, tag))
        self.model[table.name, number] = tag


class Reader(Client):
    def __init__(self, socket, database, tables, old, new):
        super().__init__(socket, database, tables)
        self.old, self.new = old, new

    def is_whole(self, table, seen):
        """Only the rows of a table with one unique key may be repaired one by one."""
        old, new, now = self.old[table.name], self.new[table.name], seen[table.name]
        if now in (old, new):
            return True
        if table.features & {"no_key", "prefix_key", "unique", "long_unique", "auto_increment", "sequence"}:
            return False
        at = [column.name for column in table.columns].index("n")
        return all({row: k for row, k in now.items() if row[at] == number} in
                   [{row: k for row, k in rows.items() if row[at] == number} for rows in (old, new)]
                   for number in {row[at] for row in old + new + now})

    def step(self):
        seen = cold_rows(self.cursor, self.tables)
        for table in self.tables:
            family = [t.name for t in (table, table.parent) if t]
            if not self.is_whole(table, seen):
                self.fault = f"it has seen a part of the repair of {table.name}"
            elif (table.parent and all(self.old[name] != self.new[name] for name in family)
                  and not any(all(seen[name] == rows[name] for name in family) for rows in (self.old, self.new))):
                self.fault = f"it has seen only one of {family} repaired"


def damage(cursor, tables, rng):
    for table in rng.sample(tables, rng.randint(1, len(tables))):
        for _ in range(rng.choice([1, 5, 60])):
            number, other = rng.randint(1, ROWS), rng.randint(1, ROWS + 30)
            try:
                cursor.execute(rng.choice([table.update(rng, number, -1), table.delete(number),
                                           table.insert(rng, [other], -1), table.renumber(number, other, -1)]))
            except pymysql.MySQLError as error:
                if error.args[0] not in CONSTRAINTS:
                    raise


class Round:
    def __init__(self, name, sockets, command, rng):
        self.name, self.sockets, self.command, self.rng = name, sockets, command, rng
        self.schema = schema.generate(rng, count=5)
        self.tables, self.runs, self.repaired = self.schema.tables, 0, 0
        self.cursors = [connect(socket, "wsrep_sync_wait=15") for socket in sockets]

    def prepare(self, victim):
        first = self.cursors[0]
        for statement in [f"CREATE DATABASE {self.name}", f"USE {self.name}", *self.schema.create(),
                          *self.schema.fill(self.rng, ROWS)]:
            first.execute(statement)
        for cursor in self.cursors:
            cursor.execute("SELECT 1")
            cursor.execute(f"USE {self.name}")
        alone = connect(self.sockets[victim], "wsrep_on=OFF, sql_log_bin=0")
        alone.execute(f"USE {self.name}")
        damage(alone, self.tables, self.rng)
        # A writer that got the id of a stray row would have that node voted out.
        for table in self.tables:
            for name in filter(None, [table.audit, table.shape == "auto_increment" and table.name]):
                first.execute("SET STATEMENT system_versioning_alter_history=KEEP FOR "
                              f"ALTER TABLE {name} AUTO_INCREMENT=100000")
            if table.shape == "sequence":
                first.execute(f"ALTER SEQUENCE {table.sequence} RESTART WITH 100000")

    def repair(self, arguments):
        """Follows the advice to delete what the majority lacks. Returns the tables that are left to a rebuild."""
        self.runs += 1
        done = subprocess.run([*self.command, *arguments, "--json", f"--save={self.name}-{self.runs}.sql"],
                              capture_output=True, text=True, check=False)
        result, left = json.loads(done.stdout), set()
        self.repaired += result.get("repaired", 0)
        refused = {t["name"]: t["refusal"] for t in result.get("plan", []) if "refusal" in t}
        differing = {d["name"] for d in result.get("differences", [])}
        if differing != set(refused) or (done.returncode == 0) != (not refused):
            raise AssertionError(f"repair exits with {done.returncode}: {done.stderr} {done.stdout[:1500]}")
        for name, refusal in refused.items():
            tied = re.match(r"foreign keys tie it to \w+\.(\w+)", refusal)
            if refused[tied[1] if tied else name].endswith("Rebuild the node"):
                left.add(name)
            elif not tied:
                advice = re.search(r"To delete them, run 'lockstepctl repair (.*)'", refusal)
                left |= self.repair(shlex.split(advice[1]))
        return left

    def play(self):
        victim, keeps = self.rng.randrange(len(self.sockets)), self.rng.random() < 0.5
        other = (victim + 1) % len(self.sockets)
        self.prepare(victim)
        before = [cold_rows(cursor, self.tables) for cursor in self.cursors]
        source, wrong = (victim, other) if keeps else (other, victim)
        numbers = range(HOT, HOT + 30)
        writers = [Writer(socket, self.name, self.tables, numbers[i::len(self.sockets)], self.rng.random())
                   for i, socket in enumerate(self.sockets)]
        clients = [*writers, Reader(self.sockets[wrong], self.name, self.tables, before[wrong], before[source])]
        for client in clients:
            client.start()
        try:
            left = self.repair([self.name, *([f"--from=node{victim + 1}"] if keeps else [])])
        finally:
            for client in clients:
                client.stops.set()
                client.join()
        faults = [f"a client has {c.steps} steps: {c.fault}" for c in clients if c.fault or c.steps == 0]
        model = sorted((*key, tag) for writer in writers for key, tag in writer.model.items())
        for i, cursor in enumerate(self.cursors):
            faults += [f"node{i + 1} has other rows in {name} than before"
                       for name, rows in cold_rows(cursor, self.tables).items()
                       if rows != before[i if name in left else source][name]]
            cursor.execute(" UNION ALL ".join(f"SELECT '{t.name}', n, tag FROM {t.name} WHERE n >= {HOT}"
                                              for t in self.tables))
            if sorted(cursor.fetchall()) != model:
                faults.append(f"node{i + 1} lacks acknowledged writes")
        print(f"    {self.name}: {self.repaired} rows repaired in {self.runs} runs beside "
              f"{sum(w.steps for w in writers)} commits, {len(left)} tables refused", flush=True)
        return faults


def main():
    split = sys.argv.index("--")
    seed, rounds, *sockets = sys.argv[1:split]
    repaired = 0
    for number in range(int(seed), int(seed) + int(rounds)):
        one = Round(f"g{number}", sockets, sys.argv[split + 1:], random.Random(number))
        try:
            faults = one.play()
        except AssertionError as error:
            faults = [error]
        if faults:
            print("", *faults, *one.schema.create(), sep="\n    ")
            return 1
        repaired += one.repaired
        one.cursors[0].execute(f"DROP DATABASE {one.name}")
    return 0 if repaired > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
