-- For sysbench: an insert inside a savepoint, as a nested transaction of Django or Rails makes it.
-- It takes the options of oltp_write_only, and creates its own table.

sysbench.cmdline.options = {table_size = {"Ignored", 0}}

function init()
   local connection = sysbench.sql.driver():connect()
   connection:query("CREATE TABLE IF NOT EXISTS nested (id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT NOT NULL)")
   connection:disconnect()
end

function thread_init()
   connection = sysbench.sql.driver():connect()
end

function event()
   connection:query("BEGIN")
   connection:query("SAVEPOINT s")
   connection:query("INSERT INTO nested (n) VALUES (1)")
   connection:query("RELEASE SAVEPOINT s")
   connection:query("COMMIT")
end
