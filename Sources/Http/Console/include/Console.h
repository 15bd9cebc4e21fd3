#pragma once
// The files of the console and the description of the HTTP API, as part of the program.
#include <stddef.h>

typedef struct {
    /// Below Sources/Http/Console, such as `console/index.html`.
    const char *path;
    const unsigned char *bytes;
    size_t count;
} asset;

/// The files in the order of their paths; null behind the last one.
const asset *asset_at(size_t index);
