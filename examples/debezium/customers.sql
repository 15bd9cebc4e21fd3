CREATE CATALOG strom WITH ('type' = 'strom', 'url' = 'http://localhost:9644');
USE CATALOG strom;
SELECT id, name, city FROM `lake.public.customers` ORDER BY id;
