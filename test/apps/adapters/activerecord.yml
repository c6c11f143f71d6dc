# Points Active Record's own tests at the server under test.
default_connection: mysql2
connections:
  mysql2:
<% %w[arunit arunit2].each do |name| %>
    <%= name %>:
      host: <%= ENV.fetch("APPS_HOST") %>
      username: app
      password: <%= ENV.fetch("APPS_PASSWORD") %>
      encoding: utf8mb4
      collation: <%= name == "arunit" ? "utf8mb4_unicode_ci" : "utf8mb4_general_ci" %>
<% end %>
