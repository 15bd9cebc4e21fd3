// The changes of one write, in the order in which RocksDB enters them fastest.
#pragma once
#include <stddef.h>
#include <stdint.h>

struct change {
    enum { PUT, REMOVE, REMOVE_RANGE, MERGE } kind;
    uint32_t number, key_count, value_count;
    /// The value of a removed range is its end.
    const uint8_t *key, *value;
};

/// Reads the arguments of `rocks_write`, and sorts by key as far as the result stays the same. The caller frees it.
struct change *changes_sorted(const uint32_t *shapes, size_t count, const uint8_t *bytes);
