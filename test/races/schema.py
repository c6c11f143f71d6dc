"""Draws the tables of a seed. A seed has only a few features, so that each often meets plain tables and one other."""
from dataclasses import dataclass, field

from .case import DATABASES
from .catalog import ForeignKey

# The share of the seeds that have each feature.
FEATURES = {
    "foreign_keys": 0.8, "cascades": 0.6, "composite": 0.5, "identifying": 0.5, "unique": 0.45, "wide_unique": 0.25,
    "non_unique": 0.2, "self_references": 0.2, "two_references": 0.3, "types": 0.35, "other_database": 0.15,
    "keyless": 0.15, "periods": 0.15, "versioning": 0.18, "hash": 0.12, "prefix": 0.12, "generated": 0.12,
    "fulltext": 0.12, "partitions": 0.1, "triggers": 0.15, "ddl": 0.35, "upserts": 0.5, "row_images": 0.5,
    "streaming": 0.12, "unchecked": 0.12,
}
# Each of these is drawn by a generator of its own, so it changes no step of the seeds that do not have it.
SEPARATE_FEATURES = {"open_streams": 0.3, "cut_texts": 0.2}
WEIGHTED_TYPES = ["VARCHAR(8) COLLATE utf8mb4_unicode_ci", "VARCHAR(8) COLLATE utf8mb4_unicode_520_ci",
                  "VARCHAR(8) COLLATE utf8mb4_uca1400_ai_ci", "VARCHAR(8) COLLATE utf8mb4_uca1400_as_ci",
                  "CHAR(4) COLLATE utf8mb4_unicode_ci"]
TYPES = ["BIGINT UNSIGNED", "DECIMAL(6,2)", "DATE", "VARBINARY(8)", "CHAR(4) COLLATE latin1_swedish_ci",
         "CHAR(4) COLLATE utf8mb4_unicode_ci", "VARCHAR(8) COLLATE utf8mb4_general_ci",
         "VARCHAR(8) COLLATE utf8mb4_bin", "VARCHAR(8) COLLATE utf8mb4_uca1400_ai_ci"]
# A trigger does nothing while the rows are put back after a race.
TRIGGER = "CREATE TRIGGER {name}_{event} AFTER {event} ON {name} FOR EACH ROW IF @restoring IS NULL THEN {body}; END IF"
TRIGGER_TABLES = ["CREATE TABLE audit (id INT, v INT)", "CREATE TABLE total (id INT PRIMARY KEY, v INT)",
                  "INSERT INTO total VALUES (0, 0), (1, 0), (2, 0)"]
TRIGGER_BODIES = ["INSERT INTO races.audit VALUES (1, {row}.v)",
                  "UPDATE races.total SET v = v + 1 WHERE id = {row}.v % 3"]


@dataclass
class Draft:
    name: str
    types: dict = field(default_factory=dict)
    suffixes: dict = field(default_factory=dict)  # what follows the type of a column
    keys: list = field(default_factory=list)
    targets: list = field(default_factory=list)  # the columns that a foreign key can refer to
    foreign_keys: list = field(default_factory=list)
    postponed: list = field(default_factory=list)  # foreign keys that the rows obey, for later DDL to add
    options: str = ""

    def add(self, column, type, suffix=""):
        self.types.setdefault(column, type)
        self.suffixes.setdefault(column, suffix)

    def index(self, kind, *columns, targets=()):
        self.keys.append(f"{kind} ({', '.join(columns)})")
        self.targets += [columns, *targets]

    def can_be_versioned(self):
        """Without a primary key, a DELETE that gets 1451 takes a versioned parent out of a non-unique index."""
        kinds = {key.split()[0] for key in self.keys}
        return "PRIMARY" in kinds or "KEY" not in kinds

    def avoid_updating_cascades(self):
        """A cascade that updates a row can corrupt an index on a virtual column, also on a single server.

        In a versioned table, a deletion is such an update."""
        if "w" in self.types or "VIRTUAL" in self.suffixes.get("g", ""):
            for key in self.foreign_keys + self.postponed:
                key.actions = " ON DELETE CASCADE" * ("ON DELETE" in key.actions and "VERSIONING" not in self.options)

    def sql(self):
        lines = [f"{column} {type}{self.suffixes[column]}" for column, type in self.types.items()]
        lines += self.keys + [key.clause() for key in self.foreign_keys]
        return f"CREATE TABLE {self.name} ({', '.join(lines)}){self.options}"


class Schema:
    def __init__(self, random, features):
        self.random, self.features = random, features
        self.drafts = []
        for number in range(random.randint(2, 4) if "foreign_keys" in features else random.randint(1, 2)):
            self.drafts.append(self.table(number))

    def has(self, feature, share):
        return feature in self.features and self.random.random() < share

    def type(self):
        if self.has("cut_texts", 0.7):
            return self.random.choice(WEIGHTED_TYPES)
        return self.random.choice(TYPES) if self.has("types", 0.6) else "INT"

    def table(self, number):
        draft = Draft(f"{DATABASES[1]}.t{number}" if self.has("other_database", 0.4) else f"t{number}")
        draft.add("id", self.type(), " NOT NULL")
        if self.has("partitions", 0.35):
            self.partition(draft)
        else:
            parents = [each for each in self.drafts if each.targets] if "foreign_keys" in self.features else []
            is_identified = (parents and self.has("identifying", 0.7 if number == 1 else 0.3)
                             and self.identify(draft, parents[-1]))
            self.primary_key(draft, is_identified)
            self.secondary_keys(draft)
            self.special_keys(draft)
            self.references(draft, parents, is_identified)
        draft.add("v", "INT")
        if self.has("row_images", 0.5):
            draft.add("body", "TEXT")
        if self.has("versioning", 0.9 if len(draft.foreign_keys) > 1 else 0.5) and draft.can_be_versioned():
            draft.options = " WITH SYSTEM VERSIONING" + draft.options
        draft.avoid_updating_cascades()
        return draft

    def partition(self, draft):
        """A partitioned table can have no foreign key, and each unique key must have the partitioning column."""
        draft.add("a", "INT", " NOT NULL")
        draft.add("u", self.type())
        draft.keys += self.random.choice([["PRIMARY KEY (id, a)"], ["PRIMARY KEY (a, id)", "UNIQUE (u, a)"]])
        draft.options = self.random.choice([
            " PARTITION BY HASH (a) PARTITIONS 2",
            " PARTITION BY RANGE (a) (PARTITION low VALUES LESS THAN (2), PARTITION high VALUES LESS THAN MAXVALUE)"])

    def identify(self, draft, parent):
        """Makes the column a, which will begin the primary key, refer to the parent."""
        targets = [each for each in parent.targets if len(each) == 1]
        if targets:
            target = self.random.choice(targets)
            draft.add("a", parent.types[target[0]], " NOT NULL")
            self.refer(draft, ("a",), parent, target, can_be_null=False)
        return bool(targets)

    def primary_key(self, draft, is_identified):
        if self.has("keyless", 0.45):
            kind = self.random.choice(["KEY", "KEY", "UNIQUE", "UNIQUE", None])
            if kind:
                draft.suffixes["id"] = self.random.choice(["", " NOT NULL"])
                draft.index(kind, "id")
        elif is_identified and self.random.random() < 0.15:
            draft.index("PRIMARY KEY", "a")
        elif is_identified or self.has("composite", 0.45):
            draft.add("a", self.type(), " NOT NULL")
            draft.index("PRIMARY KEY", "a", "id", targets=[("a", "id"), ("a",)])
        else:
            draft.index("PRIMARY KEY", "id")

    def secondary_keys(self, draft):
        if self.has("fulltext", 0.5):
            draft.add("body", "TEXT")
            draft.keys.append("FULLTEXT (body)")
        if self.has("unique", 0.6):
            draft.add("u", self.type(), self.random.choice(["", " NOT NULL"]))
            if self.random.random() < 0.3:
                draft.add("k", self.type())
                draft.index("UNIQUE", "k", "u", targets=[("k",)])
            else:
                draft.index("UNIQUE", "u")
        for feature, kind, shapes in (("wide_unique", "UNIQUE", [("k", "id"), ("k", "id"), ("id", "k")]),
                                      ("non_unique", "KEY", [("k",), ("k",), ("k", "id")])):
            if self.has(feature, 0.6):
                draft.add("k", self.type(), self.random.choice(["", " NOT NULL"]))
                columns = self.random.choice(shapes)
                draft.index(kind, *columns, targets=[columns])

    def special_keys(self, draft):
        if self.has("periods", 0.6):
            draft.add("room", self.type(), self.random.choice(["", " NOT NULL"]))
            draft.add("s", "DATE", " NOT NULL")
            draft.add("e", "DATE", " NOT NULL")
            draft.keys.append("PERIOD FOR p (s, e)")
            if self.random.random() < 0.3 and draft.keys[0] == "PRIMARY KEY (id)":
                # FOR PORTION OF can split a row only if the period is in all of its unique keys.
                draft.keys[0] = "PRIMARY KEY (id, p WITHOUT OVERLAPS)"
            else:
                draft.keys.append("UNIQUE (room, p WITHOUT OVERLAPS)")
        elif self.has("hash", 0.6):
            draft.add("w", self.random.choice(["TEXT", "BLOB", "VARCHAR(20)"]))
            draft.keys.append("UNIQUE (w) USING HASH")
        if self.has("prefix", 0.6):
            draft.add("x", self.random.choice(["TEXT", "VARCHAR(20)", "VARBINARY(20)"]))
            draft.keys.append("UNIQUE (x(2))")
        if self.has("generated", 0.6):
            storage = self.random.choice(["VIRTUAL", "STORED"])
            draft.add("h", "INT")
            draft.add("g", "INT", f" AS (h + 1) {storage}")
            draft.keys.append("UNIQUE (g)")
            draft.targets += [("g",)] * (storage == "STORED")

    def references(self, draft, parents, is_identified):
        chosen = []
        if parents and self.random.random() < (0.2 if is_identified else 0.95):
            chosen.append(self.random.choice([parents[-1], *parents]))
        if chosen and self.has("two_references", 0.7):
            chosen.append(self.random.choice([chosen[0], chosen[0], *parents]))
        if draft.targets and self.has("self_references", 0.5):
            chosen.append(draft)
        for number, parent in enumerate(chosen):
            target = self.random.choice(parent.targets)
            columns = tuple(f"r{number}{column}" for column in target)
            for column, source in zip(columns, target):
                draft.add(column, parent.types[source])
            if parent is not draft and self.has("unique", 0.12):
                draft.index("UNIQUE", *columns)
            self.refer(draft, columns, parent, target, can_be_null=True)

    def refer(self, draft, columns, parent, target, can_be_null):
        actions = ""
        for event, share in (("DELETE", 0.8), ("UPDATE", 0.5)):
            # The server refuses to cascade a NULL into a column that cannot have it.
            is_allowed = can_be_null or event == "DELETE" or "NOT NULL" in parent.suffixes[target[0]]
            if self.has("cascades", share) and is_allowed:
                actions += f" ON {event} {self.random.choice(['CASCADE', 'SET NULL'][:1 + can_be_null])}"
        if can_be_null and draft.foreign_keys and self.random.random() < 0.5:
            actions = draft.foreign_keys[-1].actions
        name = f"{draft.name.rpartition('.')[2]}_f{len(draft.foreign_keys) + len(draft.postponed)}"
        key = ForeignKey(name, draft.name, columns, parent.name, target, actions)
        (draft.postponed if self.has("ddl", 0.3) else draft.foreign_keys).append(key)

    def triggers(self):
        if "triggers" not in self.features:
            return []
        statements = list(TRIGGER_TABLES)
        for draft in self.drafts:
            for event in self.random.sample(["INSERT", "UPDATE", "DELETE"], self.random.randint(0, 2)):
                body = self.random.choice(TRIGGER_BODIES).format(row="OLD" if event == "DELETE" else "NEW")
                statements.append(TRIGGER.format(name=draft.name, event=event, body=body))
        return statements
