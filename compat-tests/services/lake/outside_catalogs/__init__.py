"""REST catalogs that take the commits of a broker."""
