"""What the families of statements share: one session's choices, and the division of rows among sessions.

A family is a generator function of an Actor. It yields steps, or None to let other sessions go on.
"""
from .case import Step

PERMANENT = range(1, 5)  # never deleted, so they are safe parents and counters
HOT = range(5, 11)  # all sessions fight over these
OWN = 8  # rows for each session. Only it writes them, so their last value is known
BULK = 2000  # where the rows of large statements begin
SEQUENCE = "numbers"
SIDE_TABLES = ("side0", "side1")  # any session may create, change and drop them
FAMILIES = []


def family(group, feature=None, weight=1):
    """Registers a family of the group dml, ddl, session or migration. It is used only if the seed has its feature."""
    def register(function):
        FAMILIES.append((group, feature, weight, function))
        return function
    return register


class Actor:
    def __init__(self, rng, index, sessions, schema, features, tags):
        self.rng, self.index, self.sessions, self.schema = rng, index, sessions, schema
        self.features, self.tags = features, tags
        self.family = ""
        self.locked = None  # the table of its LOCK TABLES
        self.streams = False
        self.made = []  # (table, name, statement that drops it) of its own objects

    def pick(self, *choices):
        return self.rng.choice(choices)

    def chance(self, probability, feature=None):
        return (feature is None or feature in self.features) and self.rng.random() < probability

    def table(self):
        return self.locked or self.rng.choice(self.schema.tables)

    def tag(self):
        return next(self.tags)

    def own(self, count=1):
        first = 100 * (self.index + 1)
        return self.rng.sample(range(first, first + OWN), count)

    def hot(self):
        return self.rng.choice(HOT)

    def play(self, *groups):
        """Yields the steps of one family from these groups."""
        usable = [(function, weight) for group, feature, weight, function in FAMILIES
                  if group in groups and (feature is None or feature in self.features)]
        if usable:
            function = self.rng.choices(*zip(*usable))[0]
            outer, self.family = self.family, function.__name__
            yield from function(self)
            self.family = outer

    def step(self, sql, **more):
        return Step(self.index, sql, self.family, **more)

    def wrapped(self, sql):
        """The same statement, at times in one of the server's other ways to run it."""
        if self.chance(0.2, "prepared") and "\\" not in sql:
            return "EXECUTE IMMEDIATE '" + sql.replace("'", "''") + "'"
        if self.chance(0.15, "set_statement"):
            setting = self.pick("lock_wait_timeout=0", "innodb_lock_wait_timeout=0", "max_statement_time=0.002",
                                "sql_mode=''", "foreign_key_checks=0", "time_zone='+05:30'",
                                "div_precision_increment=9")
            return f"SET STATEMENT {setting} FOR {sql}"
        return f"/* a comment */ {sql}" if self.chance(0.1, "prepared") else sql

    def write(self, sql, tag=0, effects=()):
        return self.step(self.wrapped(sql), tag=tag, effects=list(effects))

    def ddl(self, sql, **more):
        return self.step(self.wrapped(sql), control="implicit", **more)

    def create(self, sql, name, drop, table="", **more):
        """DDL that makes an object that only this client changes, in that table or in the database."""
        self.made.append((table, name, drop))
        return self.ddl(sql, effects=[[table, name, True]], **more)
