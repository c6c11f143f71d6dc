"""Gets a MariaDB source tree from Debian, and writes the few headers that its build would generate."""
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

SUITES = {"10.11": "bookworm", "11.8": "trixie"}  # the release of Debian that has each series
PARTS = ("VERSION", "CMakeLists.txt", "include", "sql", "strings", "mysys", "tpool", "wsrep-lib",
         "storage/innobase/include", "storage/innobase/handler")
ALWAYS_BUILT = ("BIG_TABLES", "HAVE_QUERY_CACHE", "HAVE_RTREE_KEYS", "HAVE_SPATIAL")
CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "lockstep/server-source"


class Unusable(Exception):
    """The test cannot run on this source tree."""


def run(*command: str | Path, cwd: Path | None = None) -> str:
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True)
    if done.returncode != 0:
        raise Unusable(f"{command[0]} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def mirror() -> str:
    """Returns the Debian mirror that this host's apt uses."""
    found = run("apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)", "Identifier: Packages")
    for uri in found.split():
        if uri.rstrip("/").endswith("/debian"):
            return uri
    raise Unusable("apt has no Debian mirror here. Give the directory of an unpacked source tree")


def fetch(series: str) -> Path:
    """Returns the source of Debian's current package of a series. It needs no root, and keeps a copy."""
    if series not in SUITES:
        raise Unusable(f"Debian has no MariaDB {series}. Give the directory of an unpacked source tree")
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE) as name:
        work = Path(name)
        (work / "lists/partial").mkdir(parents=True)
        (work / "sources.list").write_text(f"deb-src {mirror()} {SUITES[series]} main\n")
        apt = ["apt-get", "-o", f"Dir::Etc::SourceList={work}/sources.list", "-o", f"Dir::Etc::SourceParts={work}/none",
               "-o", f"Dir::State::Lists={work}/lists", "-o", f"Dir::Cache={work}"]
        run(*apt, "update", "--error-on=any")
        archive = re.search(r"(mariadb_\S+?)\.orig\.tar\.\w+ ", run(*apt, "source", "--print-uris", "mariadb"))
        if archive is None:
            raise Unusable(f"Debian {SUITES[series]} lists no source of mariadb")
        tree = CACHE / archive[1]
        if not tree.exists():
            run(*apt, "source", "--download-only", "--tar-only", "mariadb", cwd=work)
            (work / "tree").mkdir()
            run("tar", "-x", "--no-same-owner", "--strip-components=1", "--wildcards", "--no-wildcards-match-slash",
                "-C", work / "tree", "-f", work / archive[0].strip(), *(f"*/{part}" for part in PARTS))
            (work / "tree").rename(tree)
    return tree


def version_of(tree: Path) -> tuple[int, int, int]:
    try:
        numbers = dict(re.findall(r"MYSQL_VERSION_(\w+)=(\d+)", (tree / "VERSION").read_text()))
        return int(numbers["MAJOR"]), int(numbers["MINOR"]), int(numbers["PATCH"])
    except (OSError, KeyError) as error:
        raise Unusable(f"{tree} is no source tree of MariaDB: {error}") from error


def installed_headers() -> Path:
    return Path(run("mariadb_config", "--variable=pkgincludedir").strip()) / "server"


def installed_series() -> str:
    return ".".join(re.findall(r"MYSQL_VERSION_M(?:AJ|IN)OR (\d+)", (installed_headers() / "my_config.h").read_text()))


def error_header(tree: Path) -> str:
    """Numbers the messages as the server's comp_err does."""
    lines, number = [], 0
    for line in (tree / "sql/share/errmsg-utf8.txt").read_text(errors="replace").splitlines():
        if jump := re.match(r"(?:start|skip-to)-error-number (\d+)", line):
            number = int(jump[1])
        elif name := re.match(r"(?:ER|WARN)_\w+", line):
            lines.append(f"#define {name[0]} {number}\n")
            number += 1
    return "".join(lines) + f"#define ER_ERROR_FIRST 1000\n#define ER_ERROR_LAST {number - 1}\n"


def config_header(tree: Path) -> str:
    """Returns the installed server's my_config.h, which describes the platform, with what this tree configures."""
    text = (installed_headers() / "my_config.h").read_text()
    text = re.sub(r"#define IO_SIZE .*", "", text)
    options = tree / "CMakeLists.txt"
    if options.exists() and (size := re.search(r"SET\(IO_SIZE (\d+)", options.read_text())):
        text += f"#define IO_SIZE {size[1]}\n"
    # Newer series always have these parts, and no longer define their names.
    return text + "".join(f"#undef {name}\n#define {name} 1\n" for name in ALWAYS_BUILT)


def prepare(tree: Path, out: Path) -> list[str]:
    """Writes the generated headers into `out`, and returns the compiler's options for a release build."""
    major, minor, patch = version_of(tree)
    values = {"MYSQL_VERSION_ID": f"{major}{minor:02}{patch:02}", "DOT_FRM_VERSION": "6"}
    template = (tree / "include/mysql_version.h.in").read_text()
    (out / "mysql_version.h").write_text(re.sub(r"@(\w+)@", lambda name: values.get(name[1], "0"), template))
    (out / "mysqld_error.h").write_text(error_header(tree))
    shutil.copy(tree / "include/probes_mysql_nodtrace.h.in", out / "probes_mysql_nodtrace.h")
    (out / "my_config.h").write_text(config_header(tree))
    folders = [out, *(tree / f for f in ("include", "sql", "tpool", "wsrep-lib/include", "wsrep-lib/wsrep-API/v26"))]
    return ["-DHAVE_CONFIG_H", "-DMYSQL_SERVER", "-DDBUG_OFF", "-DNDEBUG", *(f"-I{folder}" for folder in folders)]
