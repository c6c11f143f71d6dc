<?php
// phpMyAdmin's configuration, with the application's account.
$cfg['Servers'][1] = ['auth_type' => 'config', 'host' => getenv('APPS_HOST'), 'user' => 'app', 'password' => getenv('APPS_PASSWORD')];
$cfg['SessionSavePath'] = getenv('APPS_SESSIONS');
$cfg['CheckConfigurationPermissions'] = false;
$cfg['VersionCheck'] = false;
$cfg['SendErrorReports'] = 'never';
