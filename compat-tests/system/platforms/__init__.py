"""What differs between systems: the names of packages, the libraries' headers, the processor and the size of pages."""
