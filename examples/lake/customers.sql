-- After customers.sh: duckdb < customers.sql
ATTACH '' AS lake (TYPE iceberg, ENDPOINT 'http://localhost:9644/iceberg', AUTHORIZATION_TYPE 'none');
SELECT after.* FROM lake.live.customers WHERE op <> 'd' ORDER BY after.id;
