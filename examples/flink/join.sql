-- A delta join needs the old rows of updates, no deletes, and an index on the join's columns in both tables.
CREATE TABLE customers (id BIGINT, name STRING, PRIMARY KEY (id) NOT ENFORCED)
WITH ('strom.changes' = 'true', 'strom.deletes' = 'refuse');

CREATE TABLE orders (customer BIGINT, id BIGINT, item STRING, PRIMARY KEY (customer, id) NOT ENFORCED)
WITH ('strom.changes' = 'true', 'strom.deletes' = 'refuse', 'index' = 'customer');

CREATE TABLE named_orders (customer BIGINT, id BIGINT, item STRING, name STRING, PRIMARY KEY (customer, id) NOT ENFORCED);

INSERT INTO named_orders
SELECT o.customer, o.id, o.item, c.name FROM orders AS o JOIN customers AS c ON o.customer = c.id;
