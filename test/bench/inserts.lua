-- For sysbench: an insert of one row in autocommit mode, into the table that `servers` creates for it.

sysbench.cmdline.options = {table_size = {"Ignored", 0}}

function thread_init()
   connection = sysbench.sql.driver():connect()
end

function event()
   connection:query(string.format("INSERT INTO inserted (k, c) VALUES (%d, '%s')", sysbench.rand.uniform(1, 1000000),
                                  sysbench.rand.string(string.rep("#", 120))))
end
