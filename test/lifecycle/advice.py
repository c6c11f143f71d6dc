"""An operator who does what the product says, and knows no remedy besides.

Each rule is a phrase of the product and what it means. Where advice has a condition, such as "if they are lost for
good", the rule answers it from what an operator knows. A rule returns a true value if it has done something.
"""
import contextlib
import json
import math
import re
import time

import pymysql

from . import repairs
from .base import CLIENT_BOUND
from .excuses import Excuse
from .host import MISTAKE_FILE, NODE_FILE, Host
from .world import World

RULES = []
ASKS = ("restart", "undrain", "backup setup", "backup prune", "alter", "migrate", "move", "upgrade-format")


def rule(pattern):
    def register(function):
        RULES.append((re.compile(pattern), function))
        return function
    return register


def follow(world, host, text):
    """Follows the first piece of advice in the text that applies. The host is the one that the text is about."""
    return any((match := pattern.search(text)) and function(world, host, match) for pattern, function in RULES)


def insist(world, host, line, result=None):
    """Runs a command, and repeats it as its refusals say."""
    result = result or world.ctl(host, line)
    for _ in range(3):
        if result.ok:
            break
        if flag := re.search(r"(?:with their data again|For a voter|as after a restore), add (--[\w -]+)", result.err):
            line += f" {flag[1]}"
        elif line.startswith("restore") and (flag := re.search(r"or with (--accept \d+)", result.err)):
            line += f" {flag[1]}"
        elif re.search(r"[Rr]epeat th|same command again|after it\b|[Tt]ry again", result.err):
            time.sleep(2)
        elif line.startswith("repair"):
            break  # repairs.py follows that advice, because it changes what the result must be
        elif f"'lockstepctl {line.split()[0]}'" in result.text or not follow(world, host, result.text):
            break
        result = world.ctl(host, line)
    return result


# ---- a wrong start ----
# The operator knows which node that was, and so which of two histories is to stay.

@rule(r"([Nn]ot bootstrapping|not be safe to bootstrap).*"
      r"(without --wsrep-new-cluster|[Ss]tart [\w ]+ normally|join that cluster if it is running)")
@rule(r"To start normally, list the cluster's nodes there")
def start_normally(world: World, host: Host, match: re.Match) -> bool:
    """An empty list stays until a message names it."""
    file = host.path(MISTAKE_FILE)
    if host not in world.mistaken or host.runs():
        return False
    if file.exists() and "gcomm://" in file.read_text() and "wsrep_cluster_address" not in match.string:
        return False
    file.unlink(missing_ok=True)
    return start(world, host, None)


@rule(r"Stop all nodes of one (side|component).* move their data directories aside")
def rebuild_wrong_side(world: World, _host: Host, _: re.Match) -> bool:
    return any(rebuild_node(world, host) for host in world.mistaken if host.serves())


@rule(r"or remove grastate.dat while this node is stopped")
def give_up_position(world: World, host: Host, _: re.Match) -> bool:
    if host not in world.mistaken:
        return False
    world.stop(host)
    world.give_up_own_history(host)
    host.path(f"{host.datadir}/grastate.dat").unlink(missing_ok=True)
    return start(world, host, None)


@rule(r"To keep them, stop that cluster and bootstrap this node")
def keep_commits(world: World, host: Host, _: re.Match) -> bool:
    """If the bootstrap is not safe, its refusal says to start all nodes normally."""
    if not world.mistaken or host in world.mistaken:
        return False
    for wrong in world.mistaken:
        world.stop(wrong)
    world.say(f"{host.name}: bootstrap")
    host.start(bootstraps=True)
    host.await_service(CLIENT_BOUND)
    for other in set(world.members) - set(world.mistaken):
        start(world, other, None)
    host.await_service(CLIENT_BOUND)
    return True


# ---- machines that are gone ----

@rule(r"take it out with 'lockstepctl remove'|restore the link to its site")
def remove(world, host, _):
    if host in world.lost:
        voters = world.voters()
        return voters and insist(world, voters[0], f"remove {host.name} --yes").ok
    return False


@rule(r"take it out with 'lockstepctl remove'")
def remove_clone(world: World, host: Host, _: re.Match) -> bool:
    """A clone that has joined has its original's name, so the operator gives the UUID of the row with its address."""
    rows = host.ask("status").get("missing", []) if world.scrapped and host in world.nodes() else []
    return any(insist(world, host, f"remove {row['uuid']} --yes").ok
               for row in rows if row["group_address"].split(":")[0] in world.scrapped)


def confirm_loss(world, plan):
    """The plan of recover names a seqno, the missing nodes, and for a takeover a time."""
    now, complete = time.time(), plan.get("complete_until", -math.inf)
    if "site" in plan:
        world.excuses.open(Excuse.TAKEOVER, (host.name for host in world.members))
    missing = json.dumps(plan.get("missing"))
    world.ledger.losses.append(lambda write: write.seqno > plan["seqno"] and write.acknowledged >= complete
                               and (write.sent < now or write.node in missing))


def recover(world, host, survivors):
    flags, untried = "", [other for other in survivors if other != host]
    for _ in range(8):
        files = ""
        for other in survivors:
            if other != host and not other.shell("mariadb-admin --connect-timeout=5 ping").ok:
                host.path(f"/root/{other.name}.json").write_text(json.dumps(other.ask("position")))
                files += f" {other.name}.json"
        result = world.ctl(host, f"recover --yes --json{flags}{files}")
        if result.code != 4 and "seqno" in result.json:
            confirm_loss(world, result.json)
        if result.ok:
            return True
        if better := re.search(r"(db\d) has [^.]*\. Run 'lockstepctl recover' there", result.err):
            host = world.member(better[1])
        elif running := re.search(r"(db\d) (is running|has left).*\(systemctl stop mariadb\)", result.err):
            host = world.member(running[1])
            world.stop(host)
        elif "--without-arbitrator" in result.text + host.log()[-5000:] and "--without" not in flags and any(
                gone.is_arbitrator for gone in world.lost):
            flags += " --without-arbitrator"
        elif "Recover another node" in result.err and untried:
            host = untried.pop()
        elif re.search(r"If there is none.*--force", result.err):
            flags += " --force"
        else:
            break
    return False


@rule(r"Start the (missing|other) nodes")
def start_all(world, *_):
    return [host for host in world.members if start(world, host, None)]


@rule(r"(lost for good|permanently down).*'lockstepctl recover")
def recover_if_lost(world, host, _):
    return world.lost and host in world.nodes() and recover(world, host, world.nodes())


@rule(r"If the nodes with an intact log have no quorum.*'lockstepctl recover'")
def recover_without_logs(world, host, _):
    return host in world.nodes() and recover(world, host, world.nodes())


# ---- a node ----

def serving(world: World) -> list[Host]:
    """The voters with quorum. Each is asked itself, because one that is locked out knows nothing of the others."""
    return [host for host in world.nodes() for row in host.ask("status").get("nodes", [])
            if row["name"] == host.name and row.get("quorum") and row.get("role") != "replica"]


@rule(r"power cut may have taken the end of the binary log.*Then remove (\S+)")
def check_replicas(world: World, host: Host, match: re.Match) -> bool:
    """No asynchronous replica follows this cluster. Any other reason for that report would be a fault."""
    return host in world.nodes() and host.shell(f"rm {match[1]}").ok


@rule(r"If this node cannot rejoin its cluster, run a new invitation on it")
def invite_again(world: World, host: Host, _: re.Match) -> bool:
    inviters = serving(world)
    if host not in world.nodes() or host in inviters or not inviters:
        return False
    invited = world.ctl(inviters[0], "invite --json")
    return invited.ok and world.ctl(host, f"join --yes {invited.json['invitation']}").ok


def with_option(text, option):
    return re.sub(r'(?m)^(wsrep_provider_options *= *"?)', rf"\g<1>{option};", text)


def put_settings_back(host, text):
    for setting, place, path in re.findall(r"To have it again, add '(.*)' to (\S+) in (\S+),", text):
        before = host.path(path).read_text()
        host.path(path).write_text(f"{before}{place}\n{setting}\n" if place[0] == "[" else with_option(before, setting))


@rule(r"add (log\.discard=\S+) to wsrep_provider_options")
def discard(world, host, match):
    """This excuses only the writes of a wrong start. For all others, a plan must have named the loss."""
    if world.mistaken and host not in world.mistaken:
        return False
    file = host.path(NODE_FILE)
    before = file.read_text()
    world.stop(host)
    world.give_up_own_history(host)
    file.write_text(with_option(before, match[1]))
    world.say(f"{host.name}: start with {match[1]}")
    host.shell("systemctl start mariadb")
    file.write_text(before)
    return True


@rule(r"Rebuild (db\d)[^:]*: stop the server, move its data directory aside")
def rebuild(world, _, match):
    return rebuild_node(world, world.member(match[1]))


def rebuild_node(world: World, host: Host) -> bool:
    world.stop(host)
    world.give_up_own_history(host)
    host.move_data_aside()
    return start(world, host, None)


@rule(r"\b[Ss]tart (it|the server again)\b|[Aa]fter a restart this node")
def start(world, host, _):
    if host not in world.members or not host.is_up or host.runs():
        return False
    world.say(f"{host.name}: start")
    host.start()
    return True


@rule(r"\b[Rr]estart (it|the server|this node)\b(?! if| with| all the same)|after a restart it rejoins")
def restart(world, host, _):
    if host in world.members:
        world.stop(host)
    return start(world, host, None)


# ---- commands ----

@rule(r"[Rr]un 'lockstepctl (repair[^']*)'")
def repair(world, host, match):
    result = repairs.repair(world, host, match[1])
    return result.ok or "Rebuild" in result.text and follow(world, host, result.text[result.text.index("Rebuild"):])


@rule(r"Compare them with 'lockstepctl verify'. Once they are equal, run 'lockstepctl (set [^']+)'")
def dismiss(world: World, host: Host, match: re.Match) -> bool:
    return world.ctl(host, "verify").ok and world.ctl(host, match[1]).ok


@rule(r"A vote has discarded the commit at seqno (\d+)")
def dismiss_discarded(world: World, host: Host, match: re.Match) -> bool:
    """This excuses no write: the ledger still expects each one that was acknowledged."""
    return world.ctl(host, f"discarded dismiss {match[1]} --yes").ok


@rule(r"To rebuild it, run on any node: (ALTER TABLE .*? FORCE);")
def rebuild_fulltext(_world: World, host: Host, match: re.Match) -> bool:
    host.sql(match[1])
    return True


@rule(r"'lockstepctl doctor' prints the fix")
def doctor(world, host, _):
    for finding in host.ask("doctor").get("findings", []):
        for statement in finding.get("sql", []) if "event" in finding["check"] else []:
            for voter in serving(world)[:1]:
                world.say(f"{voter.name}: {statement}")
                with contextlib.suppress(pymysql.Error):
                    voter.sql(statement)
    return True


@rule(r"Run 'lockstepctl backup setup' there with their options")
def set_up_backups(world: World, host: Host, _: re.Match) -> bool:
    flags = " --backup-keep-for 90d" * world.settings["aged"]
    if host not in world.nodes() or not insist(world, host, f"backup setup {world.archive} --yes{flags}").ok:
        return False
    host.jobs("start")
    return True


@rule(r"Once the cause is gone, run (.*)")
def run_each(world, host, match):
    return all(insist(world, host, line).ok for line in re.findall(r"'lockstepctl ([^']+)'", match[1]))


@rule(r"(?:(?:^|[.:] )[Rr]un|If this one replaces it,(?: stop that one, or)? run|Mount its disk, or run|"
      r"If no copy [\w ]+, run|(?:For their own checks|To check them directly), run|or cancel the migration with) "
      r"'lockstepctl (?!recover|repair|invite)([^']+)'")
@rule(r"(?<!former site, and )[Tt]ake a (?:new )?(backup)")
def run(world, host, match):
    if host not in world.nodes() or (host in world.mistaken and "If this node is right" in match.string):
        return False
    result = world.ctl(host, match[1] + " --yes" * match[1].startswith(ASKS))
    further = re.search(r"If this one replaces it,[^.]* run 'lockstepctl ([^']+)'", result.err)
    return (world.ctl(host, further[1]) if further and not result.ok else result).ok


@rule(r"After a takeover, .* take a (backup)")
def back_up_after_takeover(world: World, host: Host, match: re.Match) -> bool:
    """Otherwise a new backup would spare the restore the log across an outage."""
    return world.excuses.cover(host.name, Excuse.TAKEOVER) and run(world, host, match)


@rule(r"when 'lockstepctl switchover' chooses another writer")
def choose_writer(world: World, _host: Host, _: re.Match) -> bool:
    """The operator knows why the writer has moved so often, and wants no preferred one."""
    for host in serving(world):
        if host.name not in (world.edge.writers() or []):
            world.preferred.add(host.name)
            world.ctl(host, f"switchover {host.name} --yes")
            if world.ctl(host, "switchover --any --yes").ok:
                world.preferred = set()
                return True
    return False


@rule(r"(?:heck that|Start) (lockstep-(?:archive|scrub))\.service")
def start_job(world, _, match):
    for host in world.nodes():
        host.must(f"systemctl start {match[1]}")


@rule(r"The last (backup|test of the backups) (failed|is dated)")
def skip_the_wait(world, host, match):
    """The timer repeats such work by itself, but only after up to an hour."""
    return insist(world, host, "backup" if match[1] == "backup" else "backup test").ok
