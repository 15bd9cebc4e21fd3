#pragma once
// What the codecs need beside their linked libraries.

#ifdef __cplusplus
extern "C" {
#endif

/// The kinds of zstd's contexts: two for decompression, and one for compression.
typedef enum { ZSTD_SPARE_USUAL_WINDOW, ZSTD_SPARE_NO_WINDOW, ZSTD_SPARE_COMPRESSOR } zstd_spare;

/// Keeps a context of zstd, or null, and returns the one of its kind that was kept before. Any thread may call.
void *zstd_exchange_spare(zstd_spare kind, void *context);

#ifdef __cplusplus
}
#endif
