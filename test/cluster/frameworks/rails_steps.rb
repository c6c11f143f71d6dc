# Applies one Active Record migration to the database t. If the server refuses a statement, that goes to standard output.
#
#   ruby rails_steps.rb SOCKET STEP
require "logger"
require "active_record"

class Steps < ActiveRecord::Migration[6.1]
  def create
    create_table :rails_item, charset: "utf8mb4" do |t|
      t.integer :n, null: false
      t.string :url, limit: 1000, index: { unique: true }
    end
    create_table(:rails_link, id: false) { |t| t.integer :n, null: false }
  end

  def time
    add_timestamps :rails_item, precision: 6, default: -> { "CURRENT_TIMESTAMP(6)" }
  end

  def uuid
    add_column :rails_item, :token, :string, limit: 36, null: false, default: -> { "(UUID())" }
  end

  def uuid_in_steps
    add_column :rails_item, :code, :string, limit: 36
    update "UPDATE rails_item SET code = UUID()"
    change_column_default :rails_item, :code, -> { "(UUID())" }
  end

  def key
    add_column :rails_link, :id, :primary_key
  end
end

ActiveRecord::Base.establish_connection(adapter: "mysql2", socket: ARGV[0], database: "t", username: "root", password: ENV["MYSQL_PWD"])
ActiveRecord::Migration.verbose = false
begin
  Steps.new.public_send(ARGV[1])
rescue ActiveRecord::StatementInvalid => e
  puts e.sql
  abort e.message
end
