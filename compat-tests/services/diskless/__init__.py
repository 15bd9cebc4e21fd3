"""What the manual says of diskless topics, with real nodes. Their store is a folder, or moto where it must fail."""
