# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# MediaWiki's installer makes a search index that is still there after a failover.
packages=(php-cli php-mysql php-xml php-mbstring php-intl)
least=4

fetch() { from_package mediawiki mediawiki-classes && rm usr/share/mediawiki/LocalSettings.php; }

# wiki SCRIPT ARG...: a maintenance script, by its path from MediaWiki's folder.
wiki() { app sh -c 'cd usr/share/mediawiki && MW_INSTALL_PATH=$PWD exec php "$@"' sh "$@"; }
wiki_installs() {
    app sh -c 'cd usr/share/mediawiki && php maintenance/install.php --dbserver "$APPS_HOST" --dbname mediawiki --dbuser app \
        --dbpass "$APPS_PASSWORD" --pass "a long password" --server http://localhost Wiki Admin &&
        echo "\$wgCacheDirectory = false;" >>LocalSettings.php'
}
wiki_saves() { wiki maintenance/edit.php --user Admin "$1" <<<"$2"; }
# wiki_finds WORD TITLE
wiki_finds() { values_are '=' "$2" "$(wiki /srv/adapters/mediawiki_search.php "$1")"; }

steps() {
    check "the installer succeeds" wiki_installs
    check "a page is saved" wiki_saves Birds "The albatross flies far."
    check "a search finds it" wiki_finds albatross Birds
    check "a search finds it after a failover" failover wiki_finds albatross Birds
}
