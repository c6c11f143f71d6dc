<?php
// Runs WordPress's installer from the unpacked package, without HTTP requests and mail.
define('ABSPATH', getcwd() . '/usr/share/wordpress/');
define('DB_NAME', 'wordpress');
define('DB_USER', 'app');
define('DB_PASSWORD', getenv('APPS_PASSWORD'));
define('DB_HOST', getenv('APPS_HOST'));
define('DB_CHARSET', 'utf8mb4');
define('WP_INSTALLING', true);
define('WP_SITEURL', 'http://localhost');
$table_prefix = 'wp_';

function wp_mail() {
    return true;
}

require ABSPATH . 'wp-includes/plugin.php';
add_filter('pre_http_request', fn() => new WP_Error('off', 'HTTP is off'));
require ABSPATH . 'wp-settings.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
$installed = wp_install('Blog', 'admin', 'admin@localhost.invalid', false, '', 'a long password');
exit($installed['user_id'] > 0 ? 0 : 1);
