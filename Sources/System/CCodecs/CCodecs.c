#include "CCodecs.h"
#include "CLoader.h"

static struct {
    void *(*new_decompressor)(void);
    void (*free_decompressor)(void *);
    int (*decompress)(void *, const void *, size_t, void *, size_t, size_t *, size_t *);
} lib;

static const struct library_function functions[] = {
    {"libdeflate_alloc_decompressor", &lib.new_decompressor},
    {"libdeflate_free_decompressor", &lib.free_decompressor},
    {"libdeflate_gzip_decompress_ex", &lib.decompress},
    {NULL},
};

static struct shared_library library = {
    .title = "libdeflate (libdeflate.so.0)",
    .debian = "libdeflate0",
    .rhel = "libdeflate",
    .files = (const char *const[]){"libdeflate.so.0", NULL},
    .functions = functions,
};

bool deflate_is_available(void) {
    const char *ignored;
    return library_load(&library, &ignored);
}

bool deflate_expand_gzip(const void *input, size_t input_size, void *output, size_t output_size) {
    void *decompressor = lib.new_decompressor();
    if (!decompressor)
        return false;
    size_t consumed = 0;
    // Without a place for the size of the output, the library requires that it is filled.
    int status = lib.decompress(decompressor, input, input_size, output, output_size, &consumed, NULL);
    lib.free_decompressor(decompressor);
    return status == 0 && consumed == input_size;
}

void *zstd_exchange_spare(void *context) {
    static void *_Atomic spare;
    return atomic_exchange(&spare, context);
}
