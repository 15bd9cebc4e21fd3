"""Topics as tables. Outside readers judge the files, the columns, the formats and the catalogs."""
