<?php
// Applies one Laravel migration to the database t. If the server refuses a statement, that goes to standard output.
//
//   php laravel_steps.php SOCKET STEP
require 'Illuminate/Database/autoload.php';

use Illuminate\Database\Capsule\Manager;
use Illuminate\Database\QueryException;

$manager = new Manager();
$manager->addConnection(['driver' => 'mysql', 'unix_socket' => $argv[1], 'database' => 't', 'username' => 'root',
    'password' => getenv('MYSQL_PWD') ?: '', 'charset' => 'utf8mb4', 'collation' => 'utf8mb4_unicode_ci', 'strict' => true]);
$db = $manager->getConnection();
$schema = $db->getSchemaBuilder();
$steps = [
    'create' => function () use ($schema) {
        $schema->create('laravel_item', function ($table) {
            $table->id();
            $table->integer('n');
            $table->string('url', 1000)->nullable()->unique();
        });
        $schema->create('laravel_link', fn ($table) => $table->integer('n'));
    },
    'time' => fn () => $schema->table('laravel_item', fn ($table) => $table->timestamp('created_at', 6)->useCurrent()),
    'uuid' => fn () => $schema->table('laravel_item', fn ($table) => $table->uuid('token')->default($db->raw('(UUID())'))),
    'uuid_in_steps' => function () use ($schema, $db) {
        $schema->table('laravel_item', fn ($table) => $table->uuid('code')->nullable());
        $db->table('laravel_item')->update(['code' => $db->raw('UUID()')]);
        $db->statement('ALTER TABLE laravel_item ALTER code SET DEFAULT (UUID())');
    },
    'key' => fn () => $schema->table('laravel_link', fn ($table) => $table->id()),
];
try {
    $steps[$argv[2]]();
} catch (QueryException $e) {
    echo $e->getSql(), "\n";
    fwrite(STDERR, $e->getMessage() . "\n");
    exit(1);
}
