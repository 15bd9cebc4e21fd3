"""The meaning of fields for filters, indexes and tables, through changes of schemas and through upgrades."""
