-- The database of docs/tutorials/debezium-to-flink.md: a table, and a user who may read its changes.
CREATE DATABASE shop;
\connect shop

CREATE TABLE customers (id integer PRIMARY KEY, name text NOT NULL, city text NOT NULL);
-- Updates and deletes then carry the whole old row, and not only its key.
ALTER TABLE customers REPLICA IDENTITY FULL;
INSERT INTO customers VALUES (1, 'Ann', 'Bern'), (2, 'Bob', 'Graz');

CREATE ROLE debezium LOGIN REPLICATION PASSWORD 'change-me';
GRANT SELECT ON customers TO debezium;
CREATE PUBLICATION shop FOR TABLE customers;
