"""The cases of the command line, by what they are about."""
