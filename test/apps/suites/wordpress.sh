# shellcheck shell=bash disable=SC2034,SC2016 # run reads the variables, and the clients' host expands APPS_*
# WordPress's installer, which refers to its first rows as 1, 2 and 3, leaves no orphans.
packages=(php-cli php-mysql)
least=3

fetch() { from_package wordpress; }

orphans() { values_are '=' 0 "$(app_sql wordpress -e "SELECT COUNT(*) FROM $1 WHERE $2 NOT IN (SELECT ID FROM wp_posts)")"; }

steps() {
    app_sql -e "CREATE DATABASE wordpress"
    check "the installer succeeds" app sh -c 'exec php "$APPS_ADAPTERS/wordpress_install.php"'
    check "each comment has its post" orphans wp_comments comment_post_ID
    check "so have the posts' attributes" orphans wp_postmeta post_id
}
