<?php
// Serves phpMyAdmin on the loopback interface, and submits one form as a browser does: phpmyadmin_form.php ROUTE FIELDS
[, $route, $fields] = $argv;
$address = '127.0.0.1:' . (str_ends_with(getcwd(), '.single') ? 8081 : 8082); // the two sides run at once
putenv('APPS_SESSIONS=' . getcwd());
$server = proc_open([PHP_BINARY, '-q', '-S', $address, '-t', 'usr/share/phpmyadmin'], [], $pipes);
register_shutdown_function(fn() => proc_terminate($server) && proc_close($server));
for ($i = 0; $i < 300 && !@stream_socket_client("tcp://$address"); $i++) {
    usleep(100000);
}

$page = file_get_contents("http://$address/index.php?route=/server/sql");
$cookies = preg_filter('/^Set-Cookie: ([^;]*).*/i', '$1', $http_response_header);
preg_match('/name="token" value="(\w+)"/', $page, $token) or exit(print(strip_tags($page)));
$answer = file_get_contents("http://$address/index.php?route=$route", false, stream_context_create(['http' => [
    'method' => 'POST',
    'header' => ['Content-Type: application/x-www-form-urlencoded', 'Cookie: ' . implode('; ', array_reverse($cookies))],
    'content' => "$fields&ajax_request=1&token=$token[1]",
]]));
$result = json_decode($answer, true);
echo substr(strip_tags($result['error'] ?? $result['message'] ?? $answer), 0, 500), "\n";
exit(($result['success'] ?? false) ? 0 : 1);
