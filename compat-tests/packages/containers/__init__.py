"""The image of examples/Containerfile, and the examples that run it."""
