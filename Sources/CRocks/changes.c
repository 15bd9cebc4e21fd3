#include "changes.h"

#include <stdlib.h>
#include <string.h>

/// The changes of one key keep their order.
static int compare(const void *left, const void *right) {
    const struct change *one = left, *other = right;
    int order = memcmp(one->key, other->key, one->key_count < other->key_count ? one->key_count : other->key_count);
    if (order)
        return order;
    if (one->key_count != other->key_count)
        return one->key_count < other->key_count ? -1 : 1;
    return (one->number > other->number) - (one->number < other->number);
}

struct change *changes_sorted(const uint32_t *shapes, size_t count, const uint8_t *bytes) {
    struct change *all = calloc(count + 1, sizeof *all);
    if (!all)
        abort();
    // No change may pass the removal of a range.
    size_t first_free = 0;
    for (size_t number = 0; number < count; number++, bytes += shapes[1] + shapes[2], shapes += 3) {
        all[number] = (struct change){shapes[0], number, shapes[1], shapes[2], bytes, bytes + shapes[1]};
        if (all[number].kind == REMOVE_RANGE)
            first_free = number + 1;
    }
    qsort(all + first_free, count - first_free, sizeof *all, compare);
    return all;
}
