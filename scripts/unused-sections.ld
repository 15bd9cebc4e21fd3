/* The compiler keeps a hash in each object file, to see whether it must be compiled again. A program needs none. */
SECTIONS { /DISCARD/ : { *(.swift_modhash) } } INSERT AFTER .text;
