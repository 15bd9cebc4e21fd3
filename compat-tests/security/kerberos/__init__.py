"""Logins by Kerberos, with MIT's KDC on loopback."""
