#pragma once
// What the codecs need beside their linked libraries: libdeflate, loaded when it is needed, and a spare context.
#include <stdbool.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Loads the library once, and returns whether it can be used.
bool deflate_is_available(void);

/// Whether the input is a single member of gzip that has filled the output exactly. The library must be available.
bool deflate_expand_gzip(const void *input, size_t input_size, void *output, size_t output_size);

/// Keeps a context of zstd, or null, and returns the one that was kept before. Any thread may call.
void *zstd_exchange_spare(void *context);

#ifdef __cplusplus
}
#endif
