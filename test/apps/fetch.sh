# shellcheck shell=bash
# Gets the suites of test/apps from Debian and npm. Each is unpacked once, outside the checkout, in a folder of $CACHE.

# A run links the files into its work directory, so the two are on one file system.
CACHE=${LS_WORK_PARENT:-/var/tmp}/lockstep-apps.$(id -u)

# quietly COMMAND...: shows its output only if it fails.
quietly() {
    local log
    log=$("$@" 2>&1) || { tail -n 20 <<<"$log" >&2 && false; }
}

# apt_get ARG...: with package lists of its own, which add the sources to the machine's Debian repositories.
apt_get() {
    local apt=$CACHE/apt
    local options=(-o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/parts" -o "Dir::State::Lists=$apt/lists"
        -o "Dir::Cache=$apt/cache" -o Acquire::Languages=none)
    if [ -z "$(find "$apt/updated" -mmin -60 2>/dev/null)" ]; then
        mkdir -p "$apt"/{parts,lists/partial,cache} || return 1
        sed -n 's/^deb \(.*\)/&\ndeb-src \1/p' /etc/apt/sources.list >"$apt/sources.list" 2>/dev/null
        sed 's/^Types:.*/Types: deb deb-src/' /etc/apt/sources.list.d/debian.sources >"$apt/parts/debian.sources" 2>/dev/null
        quietly apt-get "${options[@]}" update && touch "$apt/updated" || return 1
    fi
    quietly apt-get "${options[@]}" "$@"
}

# These three are for a suite's `fetch`, which runs in its empty folder.

# from_source PACKAGE PATH...: unpacks these paths of a Debian source package's upstream archive.
from_source() {
    local paths=("${@:2}")
    apt_get source --download-only --tar-only "$1" &&
        tar -x --no-same-owner --strip-components=1 --wildcards --no-wildcards-match-slash -f "$1"_*.orig.tar.*z "${paths[@]/#/*/}" &&
        rm "$1"_*.tar.*
}

# from_package PACKAGE...: unpacks Debian packages without installing them.
from_package() {
    local file
    apt_get download "$@" || return 1
    for file in *.deb; do dpkg -x "$file" . && rm "$file" || return 1; done
}

# from_npm PACKAGE@VERSION...
from_npm() { quietly npm install --prefix . --ignore-scripts --no-audit --no-fund "$@"; }

# Installs the packages of the suite that is loaded, and fetches it unless the cache has it.
# shellcheck disable=SC2154 # the suite's variables
suite_install() {
    local folder=$CACHE/$suite recipe
    [ ! -e "$CACHE" ] || [ -O "$CACHE" ] || die "$CACHE belongs to another user; remove it"
    mkdir -p "$CACHE" && quietly "$LS_ROOT/scripts/install-deps" packages "${packages[@]}" || return 1
    recipe=$(declare -f fetch && dpkg-query -W base-files "${packages[@]}")
    [[ $recipe != *from_npm* ]] || "$LS_ROOT/scripts/install-toolchain" node || return 1
    (
        flock 8
        [ "$(cat "$folder/.fetched" 2>/dev/null)" != "$recipe" ] || exit 0
        say "  fetching $suite"
        rm -rf "$folder" && mkdir "$folder" && cd "$folder" && fetch && chmod -R a+rX . && echo "$recipe" >.fetched
    ) 8>"$CACHE/lock"
}
