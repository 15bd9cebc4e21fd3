"""Three brokers whose processes, links and disks fail, under clients that write and read all the time."""
