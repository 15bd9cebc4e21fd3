"""What `strom debug bundle` collects from healthy and sick clusters, and what it keeps out."""
