"""Statements on accounts, and the accounts with limits under which sessions run."""
from .actor import family
from .case import ACCOUNT_PREFIX, DATABASE, PASSWORD

USERS = [f"{ACCOUNT_PREFIX}user{i}" for i in range(2)]
ROLES = [f"{ACCOUNT_PREFIX}role{i}" for i in range(2)]
LIMITS = ["MAX_STATEMENT_TIME 0.01", "MAX_UPDATES_PER_HOUR 12", "MAX_QUERIES_PER_HOUR 20", "MAX_USER_CONNECTIONS 1"]
PRIVILEGES = [f"ALL ON {DATABASE}.*", "ALL ON *.*",
              f"SELECT, INSERT, UPDATE, DELETE, ALTER, CREATE, INDEX, LOCK TABLES ON {DATABASE}.*"]


def limited(rng, index):
    """The name of an account for that session, and the statements that create it."""
    name = f"{ACCOUNT_PREFIX}session{index}"
    return name, [f"CREATE USER {name} IDENTIFIED BY '{PASSWORD}' WITH {rng.choice(LIMITS)}",
                  f"GRANT {rng.choice(PRIVILEGES)} TO {name}{rng.choice(['', ' WITH GRANT OPTION'])}"]


def setup(features):
    if "accounts" in features:
        yield f"CREATE USER {USERS[0]}"
        yield f"CREATE ROLE {ROLES[0]} WITH ADMIN root@localhost"


@family("ddl", "accounts")
def own_account(a):
    name = f"{ACCOUNT_PREFIX}a{a.tag()}"
    kind, tail = a.pick(("USER", ""), ("USER", f" IDENTIFIED BY '{PASSWORD}'"), ("ROLE", ""))
    yield a.create(f"CREATE {kind} {name}{tail}", name, f"DROP {kind} {name}")


@family("ddl", "accounts", 2)
def change_account(a):
    user, other, role = a.pick(*USERS), a.pick(*USERS), a.pick(*ROLES)
    yield a.ddl(a.pick(
        f"CREATE {a.pick('USER', 'OR REPLACE USER', 'USER IF NOT EXISTS')} {user} IDENTIFIED BY '{PASSWORD}'",
        f"CREATE ROLE IF NOT EXISTS {role}{a.pick('', ' WITH ADMIN CURRENT_USER', f' WITH ADMIN {user}')}",
        f"ALTER USER {user} {a.pick('ACCOUNT LOCK', 'PASSWORD EXPIRE', 'REQUIRE SSL', 'WITH ' + a.pick(*LIMITS))}",
        f"SET PASSWORD FOR {user} = PASSWORD('{PASSWORD}{a.tag()}')", f"RENAME USER {user} TO {other}",
        f"DROP USER {a.pick(user, ', '.join(USERS))}", f"DROP ROLE {role}"))


@family("ddl", "accounts", 3)
def grant(a):
    user, role, table = a.pick(*USERS), a.pick(*ROLES), a.table().name
    what, whom = a.pick((f"SELECT, UPDATE ON {DATABASE}.*", a.pick(user, role)), (f"INSERT ON {table}", user),
                        (f"UPDATE (v) ON {table}", role), ("PROCESS ON *.*", ", ".join(USERS)),
                        (role, user), (role, "CURRENT_USER()"), (f"PROXY ON {a.pick(*USERS)}", user))
    yield a.ddl(f"GRANT {what} TO {whom}" if a.chance(0.75) else f"REVOKE {what} FROM {whom}")
    if whom == user and what == role:
        yield a.ddl(f"SET DEFAULT ROLE {a.pick(role, 'NONE')} FOR {user}")
