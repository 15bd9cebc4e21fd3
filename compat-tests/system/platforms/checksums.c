// Compares each CRC-32C kernel that this processor can run with the checksum's definition, and prints their number.
#include "CShims.h"

#include <err.h>
#include <stdio.h>

static uint32_t bit_by_bit(const uint8_t *bytes, size_t count) {
    uint32_t crc = UINT32_MAX;
    for (size_t i = 0; i < count; i++) {
        crc ^= bytes[i];
        for (int bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ (crc & 1 ? 0x82F63B78 : 0);
    }
    return ~crc;
}

/// The second call goes on from the checksum of the first.
static void compare(const uint8_t *bytes, size_t count) {
    uint32_t expected = bit_by_bit(bytes, count);
    size_t first = count / 3;
    for (int kernel = 0; kernel < shims_crc32c_kernels(); kernel++)
        if (shims_crc32c_by(kernel, shims_crc32c_by(kernel, 0, bytes, first), bytes + first, count - first) != expected)
            errx(1, "kernel %d is wrong for %zu bytes", kernel, count);
}

int main(void) {
    static uint8_t bytes[1 << 16];
    if (shims_crc32c(0, "123456789", 9) != 0xE3069283)
        errx(1, "the check value is wrong");
    for (uint32_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)(i * 2654435761u >> 24);
    for (size_t offset = 0; offset < 8; offset++)
        for (size_t count = 0; offset + count <= sizeof bytes; count += 1 + count / 16)
            compare(bytes + offset, count);
    printf("%d\n", shims_crc32c_kernels());
    return 0;
}
