-- For sysbench: statements in autocommit mode, of which 95 % read one row and 5 % update one.

require("oltp_common")

function prepare_statements()
   sysbench.opt.point_selects = 1
   prepare_point_selects()
   prepare_non_index_updates()
end

function event()
   if sysbench.rand.uniform(1, 100) <= 95 then
      execute_point_selects()
   else
      execute_non_index_updates()
   end
end
