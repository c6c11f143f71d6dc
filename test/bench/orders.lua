-- An order-entry load with foreign keys, for sysbench. `orders` beside this file runs it.
--   sysbench test/bench/orders.lua CONNECTION_OPTION... [--table-size=N] prepare|run
-- Every transaction writes. Its rows are chosen with the distribution of --rand-type.

sysbench.cmdline.options = {
   table_size = {"Customers, products and initial orders", 10000},
}

local WAREHOUSES = 2
local LINES_MAX = 5

local TABLES = {
   [[customers (
      id INT PRIMARY KEY,
      email VARCHAR(80) NOT NULL UNIQUE,
      name VARCHAR(80) NOT NULL,
      balance DECIMAL(12, 2) NOT NULL DEFAULT 0)]],
   [[products (
      id INT PRIMARY KEY,
      name VARCHAR(80) NOT NULL,
      price DECIMAL(8, 2) NOT NULL)]],
   [[stock (
      product_id INT NOT NULL,
      warehouse INT NOT NULL,
      quantity INT NOT NULL,
      PRIMARY KEY (product_id, warehouse),
      FOREIGN KEY (product_id) REFERENCES products (id))]],
   [[orders (
      id BIGINT AUTO_INCREMENT PRIMARY KEY,
      reference CHAR(36) CHARACTER SET ascii NOT NULL UNIQUE,
      customer_id INT NOT NULL,
      status ENUM('open', 'shipped') NOT NULL DEFAULT 'open',
      placed DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP,
      FOREIGN KEY (customer_id) REFERENCES customers (id))]],
   [[order_lines (
      order_id BIGINT NOT NULL,
      line INT NOT NULL,
      product_id INT NOT NULL,
      warehouse INT NOT NULL,
      quantity INT NOT NULL,
      price DECIMAL(8, 2) NOT NULL,
      PRIMARY KEY (order_id, line),
      FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE,
      FOREIGN KEY (product_id, warehouse) REFERENCES stock (product_id, warehouse))]],
}

local connection

local function query(format, ...)
   return connection:query(format:format(...))
end

local function rows(format, ...)
   local result, found = query(format, ...), {}
   for i = 1, result.nrows do
      found[i] = result:fetch_row()
   end
   return found
end

function thread_init()
   connection = sysbench.sql.driver():connect()
end

function thread_done()
   connection:disconnect()
end

-- Each customer starts with one open order of the average size.
function prepare()
   local size = sysbench.opt.table_size
   thread_init()
   for _, definition in ipairs(TABLES) do
      query("CREATE TABLE %s ENGINE=InnoDB", definition)
   end
   query([[INSERT INTO customers (id, email, name)
           SELECT seq, CONCAT('customer', seq, '@example.com'), CONCAT('Customer ', seq) FROM seq_1_to_%d]], size)
   query("INSERT INTO products SELECT seq, CONCAT('Product ', seq), seq MOD 100 + 0.99 FROM seq_1_to_%d", size)
   query("INSERT INTO stock SELECT id, seq, 1000 FROM products, seq_1_to_%d ORDER BY id, seq", WAREHOUSES)
   query("INSERT INTO orders (id, reference, customer_id) SELECT seq, UUID(), seq FROM seq_1_to_%d", size)
   query([[INSERT INTO order_lines SELECT id, seq, (id * 7 + seq) MOD %d + 1, id MOD %d + 1, 1, 9.99
           FROM orders, seq_1_to_%d ORDER BY id, seq]], size, WAREHOUSES, (1 + LINES_MAX) / 2)
   thread_done()
end

local function any_id()
   return sysbench.rand.default(1, sysbench.opt.table_size)
end

local function up_to(limit)
   return sysbench.rand.uniform(1, limit)
end

local function place()
   local ids, lines, warehouse = {}, {}, up_to(WAREHOUSES)
   for i = 1, up_to(LINES_MAX) do
      ids[i] = any_id()
   end
   for i, product in ipairs(rows("SELECT id, price FROM products WHERE id IN (%s)", table.concat(ids, ","))) do
      lines[i] = ("(LAST_INSERT_ID(), %d, %s, %d, %d, %s)"):format(i, product[1], warehouse, up_to(3), product[2])
   end
   query("INSERT INTO orders (reference, customer_id) VALUES (UUID(), %d)", any_id())
   query("INSERT INTO order_lines VALUES %s", table.concat(lines, ","))
end

local function pay()
   query("UPDATE customers SET balance = balance + %d WHERE id = %d", up_to(100), any_id())
end

local function restock()
   query("UPDATE stock SET quantity = quantity + 12 WHERE product_id = %d AND warehouse = %d",
         any_id(), up_to(WAREHOUSES))
end

-- Changes stock in the order of its key, so that two shipments on one node cannot deadlock.
local function ship(order)
   query("UPDATE orders SET status = 'shipped' WHERE id = %s", order)
   for _, line in ipairs(rows([[SELECT quantity, product_id, warehouse FROM order_lines WHERE order_id = %s
                                ORDER BY product_id]], order)) do
      query("UPDATE stock SET quantity = quantity - %s WHERE product_id = %s AND warehouse = %s", unpack(line))
   end
end

local function cancel(order)
   query("DELETE FROM orders WHERE id = %s", order)
end

-- Acts on the newest open order of a customer. A customer without one places an order instead.
local function with_open_order(action)
   local order = rows("SELECT id FROM orders WHERE customer_id = %d AND status = 'open' ORDER BY id DESC LIMIT 1",
                      any_id())[1]
   if order then
      action(order[1])
   else
      place()
   end
end

function event()
   local percent = up_to(100)
   query("BEGIN")
   if percent <= 70 then
      place()
   elseif percent <= 80 then
      pay()
   elseif percent <= 85 then
      restock()
   elseif percent <= 95 then
      with_open_order(ship)
   else
      with_open_order(cancel)
   end
   query("COMMIT")
end

-- Some errors roll back only their statement, and the next BEGIN would commit the rest.
function sysbench.hooks.before_restart_event()
   query("ROLLBACK")
end
