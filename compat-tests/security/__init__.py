"""Encryption, logins and rights, as clients meet them."""
