// Calls each library that a broker is linked with.
#include "CRE2.h"

#include <lz4frame.h>
#include <snappy-c.h>
#include <zlib.h>
#include <zstd.h>

int main(void) {
    char room[256];
    size_t size = sizeof room;
    int is_too_large;
    const cre2_expression *expression = cre2_compile("a+b", 3, 0, &is_too_large);
    return !(expression && cre2_matches(expression, "aab", 3) && !cre2_matches(expression, "b", 1) &&
             !LZ4F_isError(LZ4F_compressFrame(room, sizeof room, "a", 1, NULL)) &&
             !ZSTD_isError(ZSTD_compress(room, sizeof room, "a", 1, 1)) &&
             snappy_compress("a", 1, room, &size) == SNAPPY_OK && adler32(1, (const Bytef *)"a", 1) == 0x620062);
}
