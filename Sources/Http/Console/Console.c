#include "Console.h"

#pragma clang diagnostic ignored "-Wc23-extensions"
#include "list.inc"

const asset *asset_at(size_t index) { return index < sizeof all / sizeof *all ? &all[index] : NULL; }
