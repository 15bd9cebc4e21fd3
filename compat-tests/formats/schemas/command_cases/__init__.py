"""`strom schema`, `strom consume --decode` and `strom produce --schema` against a broker and a registry for tests."""
