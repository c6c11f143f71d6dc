#!/usr/bin/python3
"""Damages rows on one node at random while all nodes write them, has them repaired, and checks them by a model.

    repair_load.py SEED ROUNDS SOCKET... -- REPAIR_COMMAND...

Each writer owns every third id of t.m, so its model of the acknowledged writes is exact. Writers send only the columns
that they change, so the damage stays on a row that they write, and the repair has to race them for it.
"""
import json
import os
import random
import subprocess
import sys
import threading

import pymysql

HOT = range(0, 90)  # written all the time
COLD = range(1000, 3000)  # a writer's UPDATE of a row that one node lacks would vote that node out
ROLLED_BACK = (1205, 1213)


def connect(socket, settings):
    cursor = pymysql.connect(unix_socket=socket, user="root", password=os.getenv("MYSQL_PWD"), autocommit=True).cursor()
    cursor.execute(f"SET {settings}")
    return cursor


class Writer(threading.Thread):
    def __init__(self, socket, ids, seed):
        super().__init__(daemon=True)
        self.cursor = connect(socket, "binlog_row_image=MINIMAL, wsrep_sync_wait=1")
        self.ids, self.random = ids, random.Random(seed)
        self.model = dict.fromkeys(ids, 0)
        self.commits, self.stops, self.error = 0, False, None

    def write(self):
        key = self.random.choice(self.ids)
        if key not in self.model:
            self.cursor.execute("INSERT INTO t.m VALUES (%s, 0, 'good')", key)
            self.model[key] = 0
        elif self.random.random() < 0.02:
            self.cursor.execute("DELETE FROM t.m WHERE id = %s", key)
            del self.model[key]
        else:
            self.cursor.execute("UPDATE t.m SET n = n + 1 WHERE id = %s", key)
            self.model[key] += 1
        self.commits += 1

    def run(self):
        while not self.stops and self.error is None:
            try:
                self.write()
            except pymysql.MySQLError as error:
                self.error = None if error.args[0] in ROLLED_BACK else error


def damage(socket, dice):
    cursor = connect(socket, "wsrep_on=OFF, sql_log_bin=0")
    statements = [f"UPDATE t.m SET s = 'bad' WHERE id = {key}" for key in dice.sample(HOT, 40)]
    statements += [dice.choice(["DELETE FROM t.m WHERE id = %d", "UPDATE t.m SET n = 7 WHERE id = %d",
                                "INSERT INTO t.m VALUES (-%d, 0, 'bad')"]) % key
                   for key in dice.sample(COLD, dice.randint(1, 150))]
    for statement in statements:
        cursor.execute(statement)


def main():
    split = sys.argv.index("--")
    seed, rounds, *sockets = sys.argv[1:split]
    dice = random.Random(seed)
    setup = connect(sockets[0], "wsrep_sync_wait=1")
    setup.execute("CREATE TABLE t.m (id INT PRIMARY KEY, n INT NOT NULL, s VARCHAR(9) NOT NULL)")
    setup.executemany("INSERT INTO t.m VALUES (%s, %s, %s)", [(key, 0, "good") for key in [*HOT, *COLD]])
    writers = [Writer(socket, HOT[i::len(sockets)], dice.random()) for i, socket in enumerate(sockets)]
    for writer in writers:
        writer.cursor.execute("SELECT COUNT(*) FROM t.m")
        writer.cursor.execute("SET wsrep_sync_wait=0")
        writer.start()
    faults, repaired = [], 0
    for number in range(int(rounds)):
        damage(dice.choice(sockets), dice)
        done = subprocess.run([*sys.argv[split + 1:], "--json", f"--save=round{number}.sql"],
                              capture_output=True, text=True, check=False)
        repaired += json.loads(done.stdout).get("repaired", 0)
        if done.returncode != 0:
            faults.append(f"round {number}: repair exits with {done.returncode}: {done.stderr} {done.stdout[:999]}")
            break
    wanted = {(key, 0, "good") for key in COLD}
    for writer in writers:
        writer.stops = True
        writer.join()
        wanted |= {(key, n, "good") for key, n in writer.model.items()}
        if writer.error is not None or writer.commits == 0:
            faults.append(f"a writer has {writer.commits} commits and the error {writer.error}")
    for socket in sockets:
        cursor = connect(socket, "wsrep_sync_wait=1")
        cursor.execute("SELECT * FROM t.m")
        if wrong := set(cursor.fetchall()) ^ wanted:
            faults.append(f"{socket} differs from the model in {sorted(wrong)[:10]}")
    commits = sum(writer.commits for writer in writers)
    print(f"    {repaired} rows repaired beside {commits} commits", *faults, sep="\n    ")
    return 1 if faults or repaired == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
