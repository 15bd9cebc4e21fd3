"""The calls that administer: on one broker, and on three with logins, ACLs and a dead node."""
