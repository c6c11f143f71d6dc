# Runs two Active Record migrators at once, as two pods of a deployment do, each on its own node of APPS_NODES. The second starts while
# the first is inside a data migration.
require "active_record"
require "active_record/base"
require "active_record/migration"
require "fileutils"
require "timeout"

FileUtils.mkdir_p "migrate"
File.write "migrate/1_create_credits.rb", <<~RUBY
  class CreateCredits < ActiveRecord::Migration[6.1]
    def change = create_table(:credits) { |t| t.integer :amount }
  end
RUBY
File.write "migrate/2_grant_credit.rb", <<~RUBY
  class GrantCredit < ActiveRecord::Migration[6.1]
    def up
      execute "INSERT INTO credits (amount) VALUES (10)"
      return unless $waits
      FileUtils.touch "inside"
      sleep 0.05 until File.exist?("go-on")
    end
  end
RUBY

def connect(host)
  ActiveRecord::Base.establish_connection(adapter: "mysql2", host: host, username: "app", password: ENV.fetch("APPS_PASSWORD"),
                                          database: "migrators")
  ActiveRecord::Base.connection
end

REFUSED = 3

def migrator(host, waits: false)
  fork do
    $waits = waits
    ActiveRecord::MigrationContext.new("migrate", connect(host).schema_migration).migrate
  rescue ActiveRecord::ConcurrentMigrationError
    exit REFUSED
  end
end

def status(pid) = Process.wait2(pid).last.exitstatus

def check(name, holds)
  File.write(ENV.fetch("APPS_RESULTS"), "#{holds ? "pass" : "fail"}\t#{name}\n", mode: "a")
end

one, other = ENV.fetch("APPS_NODES").split.values_at(0, -1)
first = migrator(one, waits: true)
begin
  Timeout.timeout(120) { sleep 0.05 until File.exist?("inside") }
  check "the second migrator is refused while the first one runs", status(migrator(other)) == REFUSED
ensure
  FileUtils.touch "go-on"
end
check "the first migrator finishes", status(first) == 0
check "the second migrator succeeds afterwards", status(migrator(other)) == 0
check "the data migration has run once", connect(one).select_value("SELECT COUNT(*) FROM credits") == 1
