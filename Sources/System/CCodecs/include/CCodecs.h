#pragma once
// What the codecs need beside their linked libraries.

#ifdef __cplusplus
extern "C" {
#endif

/// Keeps a context of zstd, or null, and returns the one that was kept before. Any thread may call.
void *zstd_exchange_spare(void *context);

#ifdef __cplusplus
}
#endif
