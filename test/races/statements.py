"""Draws rows and statements. Each statement is about one row, its anchor, and values come from small domains."""
from unicodedata import normalize

from . import catalog, contents
from .footprints import values
from .contents import insert, literal

FEW_VALUES = ("a", "k", "room")  # columns in which rows often agree
# The server cuts a key after as many weights as its text has bytes. Most of these have more.
WEIGHTED_TEXTS = ["e½", "Ⅷ", "ée", "⑽", "㍿", "¼¾", "日本", "eß", "㍻"]
KINDS = {"delete": 6, "delete_family": 4, "delete_many": 1, "update": 2, "update_key": 3, "update_many": 1,
         "insert_twin": 4, "take_key": 2, "insert_child": 5, "adopt": 2, "insert_many": 1, "portion": 4, "upsert": 4}


def equal(row, columns):
    return " AND ".join(f"{column} IS NULL" if row[column] is None else f"{column} = {literal(row[column])}"
                        for column in columns)


def where(table, row):
    """By the primary key, or else by all columns."""
    keys = [(*key.columns, *table.period[:key.has_period]) for key in table.keys if key.kind == "PRIMARY"]
    return f"WHERE {equal(row, keys[0] if keys else table.writable())}"


def day(number):
    return f"2030-01-{number:02}"


class Writer:
    """A method that is named in KINDS returns statements, or nothing if its kind does not suit the anchor."""

    def __init__(self, random, features):
        self.random, self.features = random, features
        self.tables = self.rows = None
        self.tag = 0

    def look_at(self, tables, rows):
        self.tables, self.rows = tables, {name: contents.rows_of(rows, name) for name in tables}

    def next_tag(self):
        """Each write sets v to a number of its own, so it always changes its rows."""
        self.tag += 1
        return str(self.tag)

    def value(self, name, column):
        number = self.random.randint(1, 3 if name in FEW_VALUES else 9)
        if column.is_nullable and self.random.random() < 0.1:
            return None
        if "int" in column.type or column.type == "decimal":
            return str(number)
        if column.type == "date":
            return day(number)
        if column.has_weights and "cut_texts" in self.features:
            return self.respell(WEIGHTED_TEXTS[number - 1], column)
        return self.respell(f"k{'abcdefghi'[number - 1]}" + (self.random.choice("xyz") if name == "x" else ""), column)

    def respell(self, value, column):
        """Sometimes other bytes, which most collations take for the same text."""
        if value is None or column.type not in ("char", "varchar", "text"):
            return value
        if column.has_weights and "cut_texts" in self.features:
            return self.random.choice([value, value.rstrip() + " ", value.replace("e", "é"), normalize("NFKD", value)])
        return self.random.choice([value] * 6 + [value.upper(), value.rstrip() + " "])

    def period(self, table):
        start = self.random.randint(1, 12)
        return dict(zip(table.period, (day(start), day(start + self.random.randint(1, 6)))))

    def reference(self, key, parent):
        columns = self.tables[key.child].columns
        return {column: self.respell(parent[target], columns[column])
                for column, target in zip(key.columns, key.targets)}

    def new_row(self, table):
        """Mostly one whose unique keys are free."""
        keys = [(table.writable(key.columns), key.prefixes) for key in table.keys
                if key.is_unique and not key.has_period]
        for _ in range(4):
            row = self.any_row(table)
            if not any(values(row, *key) == values(other, *key) for key in keys for other in self.rows[table.name]):
                break
        return {**row, "v": self.next_tag()}

    def any_row(self, table):
        row = {name: self.value(name, table.columns[name]) for name in table.writable()}
        for key in table.foreign_keys:
            is_nullable = all(table.columns[column].is_nullable for column in key.columns)
            if self.rows[key.parent] and not (is_nullable and self.random.random() < 0.15):
                row.update(self.reference(key, self.random.choice(self.rows[key.parent])))
            else:
                row.update(dict.fromkeys(key.columns))
        return {**row, **self.period(table)}

    def fill(self, table, count):
        rows = [self.new_row(table) for _ in range(count)]
        rows = [row for row in rows if all(row[name] or table.columns[name].is_nullable for name in row)]
        rows = [row for row in rows if not any(self.is_spared(key, row) for key in table.foreign_keys)]
        return [insert(table, rows, "INSERT IGNORE")] if rows else []

    def is_spared(self, key, row):
        """The parents with the commonest prefix start without children, or RESTRICT would let no race delete one."""
        if len(key.targets) > 1 or key.targets[0] not in FEW_VALUES or "ON DELETE" in key.actions:
            return False
        prefixes = [values(parent, key.targets) for parent in self.rows[key.parent]]
        return values(row, key.columns) == max(prefixes, key=prefixes.count, default=None)

    def draw(self, anchors):
        """Takes each table as often, however many of the anchors it has."""
        name = self.random.choice(sorted({name for name, _ in anchors}))
        table, row = self.tables[name], dict(self.random.choice([row for each, row in anchors if each == name]))
        while True:
            kind, = self.random.choices(list(KINDS), KINDS.values())
            if statements := getattr(self, kind)(table, row):
                return statements

    def some_key(self, table, unique=False):
        keys = [key for key in table.keys if key.is_unique or not unique]
        return self.random.choice(keys) if keys else None

    def key_values(self, table, row):
        """The values that make another row collide with this one in one unique key."""
        key = self.some_key(table, unique=True)
        if not key:
            return {name: row[name] for name in table.writable()}
        chosen = {name: self.respell(row[name], table.columns[name]) for name in table.writable(key.columns)}
        for name, length in key.prefixes.items():
            chosen[name] = chosen[name] and chosen[name][:length] + self.random.choice("xyz")
        if key.has_period:
            start, end = (int(row[column][-2:]) for column in table.period)
            start = self.random.randint(max(1, start - 1), end)
            chosen.update(zip(table.period, (day(min(start, 27)), day(min(start + self.random.randint(1, 3), 28)))))
        return chosen

    def set(self, table, chosen, condition, portion=""):
        pairs = ", ".join(f"{name} = {literal(value)}" for name, value in {**chosen, "v": self.next_tag()}.items())
        return [f"UPDATE {table.name}{portion} SET {pairs} {condition}"]

    def like(self, table, row):
        """A condition for several rows."""
        key = self.some_key(table)
        other = where(table, self.random.choice(self.rows[table.name] or [row])).removeprefix("WHERE ")
        by_key = [f"WHERE {equal(row, key.columns[:1])}"] if key else []
        return self.random.choice([*by_key, f"{where(table, row)} OR {other}"])

    def delete(self, table, row):
        return [f"DELETE FROM {table.name} {where(table, row)}"]

    def delete_family(self, table, row):
        """Its descendants from the bottom, and sometimes the row after them."""
        descendants = list(dict.fromkeys(self.delete_descendants(table, row, depth=2)))
        return descendants and descendants + self.delete(table, row) * (self.random.random() < 0.3)

    def delete_descendants(self, table, row, depth):
        for key in catalog.references_to(self.tables, table.name) if depth else ():
            children = [child for child in self.rows[key.child]
                        if values(child, key.columns) == values(row, key.targets)]
            for child in children:
                yield from self.delete_descendants(self.tables[key.child], child, depth - 1)
            if children and all(values(row, key.targets)):
                yield f"DELETE FROM {key.child} WHERE {equal(children[0], key.columns)}"

    def delete_many(self, table, row):
        return [f"DELETE FROM {table.name} {self.like(table, row)}"]

    def update(self, table, row):
        return self.set(table, {}, where(table, row))

    def new_key(self, table):
        key, new = self.some_key(table), self.new_row(table)
        if not key:
            return {}
        columns = table.writable(key.columns)
        if key.has_period and self.random.random() < 0.5:
            columns = table.period
        elif self.random.random() < 0.5:
            columns = [self.random.choice(columns)]
        return {name: new[name] for name in columns}

    def update_key(self, table, row):
        return self.set(table, self.new_key(table), where(table, row))

    def update_many(self, table, row):
        return self.set(table, self.random.choice([{}, self.new_key(table)]), self.like(table, row))

    def twin(self, table, row):
        return {**self.new_row(table), **self.key_values(table, row)}

    def insert_twin(self, table, row):
        return [insert(table, [self.twin(table, row)])]

    def take_key(self, table, row):
        others = self.rows[table.name]
        return others and self.set(table, self.key_values(table, row), where(table, self.random.choice(others)))

    def some_reference(self, table):
        keys = catalog.references_to(self.tables, table.name)
        return self.random.choice(keys) if keys else None

    def insert_child(self, table, row):
        key = self.some_reference(table)
        if not key:
            return None
        child = self.tables[key.child]
        return [insert(child, [{**self.new_row(child), **self.reference(key, row)}])]

    def adopt(self, table, row):
        key = self.some_reference(table)
        if not key or not self.rows[key.child]:
            return None
        child = self.tables[key.child]
        return self.set(child, self.reference(key, row), where(child, self.random.choice(self.rows[key.child])))

    def insert_many(self, table, row):
        return [insert(table, [self.new_row(table) for _ in range(self.random.randint(1, 2))])]

    def portion(self, table, row):
        if not table.period:
            return None
        clause = " FOR PORTION OF p FROM '{}' TO '{}'".format(*self.period(table).values())
        if self.random.random() < 0.5 and not table.is_versioned:
            return [f"DELETE FROM {table.name}{clause} {where(table, row)}"]
        return self.set(table, {}, where(table, row), clause)

    def upsert(self, table, row):
        if "upserts" not in self.features:
            return None
        rows = [self.twin(table, row)] + [self.new_row(table) for _ in range(self.random.random() < 0.2)]
        verb = self.random.choice(["REPLACE", "REPLACE", "INSERT IGNORE", "INSERT"])
        pairs = ", ".join(f"{name} = VALUES({name})" for name in dict.fromkeys(["v", *self.new_key(table)]))
        return [insert(table, rows, verb) + (f" ON DUPLICATE KEY UPDATE {pairs}" if verb == "INSERT" else "")]
