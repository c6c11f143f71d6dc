"""Families of statements that read and write rows."""
from .actor import BULK, HOT, PERMANENT, SEQUENCE, SIDE_TABLES, family
from .case import COUNTER

SHARED = range(1, HOT.stop)


def put(a, table, numbers, verb="INSERT", tail=""):
    """Inserts rows. Those of the session's own refer to permanent parents, so that no cascade reaches them."""
    tag = a.tag()
    own = [number for number in numbers if HOT.stop <= number < BULK]
    sql = table.insert(a.rng, numbers, tag, PERMANENT if own else SHARED, verb) + tail.format(tag=tag)
    return a.write(sql, tag, [[table.name, number, tag] for number in own])


def any_row(a):
    return a.own() if a.chance(0.5) else [a.hot()]


@family("dml", weight=4)
def insert(a):
    yield put(a, a.table(), a.own(a.pick(1, 1, 3)) if a.chance(0.7) else [a.hot()])


@family("dml", weight=3)
def update(a):
    table, tag, [number] = a.table(), a.tag(), any_row(a)
    yield a.write(table.update(a.rng, number, tag), tag, [] if number in HOT else [[table.name, number, tag]])


@family("dml", weight=2)
def delete(a):
    table, [number] = a.table(), any_row(a)
    yield a.write(table.delete(number), effects=[] if number in HOT else [[table.name, number, None]])


@family("dml", weight=2)
def increment(a):
    table, tag, number = a.table(), a.tag(), a.pick(*PERMANENT)
    yield a.write(f"UPDATE {table.name} SET v = v + 1, tag = {tag} WHERE {table.where(number)}", tag,
                  [[table.name, number, COUNTER]])


@family("dml", weight=2)
def select(a):
    table = a.table()
    where = a.pick("", f" WHERE {table.where(a.hot())}")
    yield a.step(f"SELECT n FROM {table.name}{where}{a.pick('', '', ' FOR UPDATE', ' LOCK IN SHARE MODE')}")


@family("dml", "key_changes", 2)
def change_key(a):
    table, tag = a.table(), a.tag()
    if table.parent and a.chance(0.5):
        keys = ", ".join(f"{name} = {value}" for name, value in table.reference(a.pick(None, *SHARED)).items())
        yield a.write(f"UPDATE {table.name} SET tag = {tag}, {keys} WHERE {table.where(a.hot())}", tag)
    else:
        yield a.write(table.renumber(a.hot(), a.hot(), tag), tag)


@family("dml", "upserts", 5)
def upsert(a):
    way = a.pick("update", "update", "REPLACE", "INSERT IGNORE")
    if way == "update":
        yield put(a, a.table(), any_row(a) + any_row(a)[:a.pick(0, 1)], tail=" ON DUPLICATE KEY UPDATE tag = {tag}")
    else:
        yield put(a, a.table(), any_row(a), way)


@family("dml", "failing", 5)
def failing(a):
    """Statements that fail after they have written rows."""
    table, tag = a.table(), a.tag()
    if a.chance(0.7):
        yield put(a, table, a.own(a.pick(1, 2, 4)) + [a.pick(*PERMANENT)])
    else:
        fault = a.pick("(SELECT 1 UNION SELECT 2)", "~0 + n")
        yield a.write(f"UPDATE {table.name} SET tag = IF(n < {a.hot()}, {tag}, {fault}) WHERE n < {HOT.stop} "
                      "ORDER BY n", tag)


@family("dml", "bulk", 3)
def many_rows(a):
    table, other, tag = a.table(), a.table(), a.tag()
    first = BULK + 50 * a.rng.randrange(6)
    way = a.rng.randrange(5)
    if way == 0:
        yield put(a, table, range(first, first + a.pick(10, 50)), a.pick("INSERT", "REPLACE"))
    elif way == 1:
        yield a.write(f"DELETE FROM {table.name} WHERE n >= {first}{a.pick('', ' LIMIT 7')}")
    elif way == 2:
        yield a.write(f"UPDATE {table.name} SET tag = {tag} WHERE n < {HOT.stop} OR n >= {BULK}", tag)
    elif way == 3:
        yield a.write(f"UPDATE {table.name} a JOIN {other.name} b USING (n) SET a.tag = {tag}, b.tag = {tag} "
                      f"WHERE a.n < {HOT.stop}", tag)
    else:
        yield a.write(f"DELETE a FROM {table.name} a JOIN {other.name} b USING (n) WHERE b.n = {a.hot()}")


@family("dml", "tables", 2)
def write_side_table(a):
    side, tag = a.pick(*SIDE_TABLES), a.tag()
    yield a.write(a.pick(f"INSERT INTO {side} (n, tag) VALUES ({a.hot()}, {tag})",
                         f"REPLACE INTO {side} (n, tag) SELECT n, {tag} FROM {a.table().name} WHERE n < {HOT.stop}",
                         f"UPDATE {side} SET tag = {tag}", f"DELETE FROM {side} WHERE n = {a.hot()}"), tag)


@family("dml", "next_values", 4)
def next_value(a):
    table, tag = a.table(), a.tag()
    if a.chance(0.7):
        yield a.step(f"SELECT NEXTVAL({SEQUENCE})")
    elif a.chance(0.7):
        yield a.write(f"UPDATE {table.name} SET tag = {tag} + 0 * NEXTVAL({SEQUENCE}) "
                      f"WHERE {table.where(a.hot())}", tag)
    else:
        yield a.step(f"SELECT SETVAL({SEQUENCE}, {100 * tag})")


@family("dml", "versioning")
def delete_history(a):
    table = a.table()
    if "versioning" in table.features:
        yield a.write(f"DELETE HISTORY FROM {table.name}")


@family("dml", "programs", 2)
def call_program(a):
    tag = a.tag()
    if a.chance(0.5):
        yield a.write(f"SET @number = touch({a.hot()}, {tag})", tag)  # as a SELECT, it is a known fault
    else:  # its statements commit one by one, so a failure says nothing about them
        yield a.write(f"CALL touch_twice({a.hot()}, {a.hot()})")


def setup(schema, features):
    """The objects that these families use beside the schema."""
    first, last = schema.tables[0].name, schema.tables[-1].name
    if "next_values" in features:
        yield f"CREATE SEQUENCE {SEQUENCE} INCREMENT BY 0 CACHE 2"
    if "tables" in features:
        yield f"CREATE TABLE {SIDE_TABLES[0]} (n INT PRIMARY KEY, tag BIGINT) ENGINE=InnoDB"
    if "programs" in features:
        yield (f"CREATE FUNCTION touch(a INT, t BIGINT) RETURNS INT DETERMINISTIC BEGIN UPDATE {first} SET tag = t "
               "WHERE n = a; RETURN a; END")
        yield ("CREATE PROCEDURE touch_twice(a INT, b INT) BEGIN DECLARE CONTINUE HANDLER FOR 1242 DO 0; "
               f"UPDATE {first} SET v = IF(n = a, v + 1, (SELECT 1 UNION SELECT 2)) WHERE n IN (a, b); "
               f"UPDATE {last} SET v = v + 1 WHERE n = b; END")
