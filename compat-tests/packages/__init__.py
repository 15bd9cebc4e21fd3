"""The Python wheel, the tarball and the Debian package."""
