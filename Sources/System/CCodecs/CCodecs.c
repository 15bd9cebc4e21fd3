#include "CCodecs.h"
#include <stdatomic.h>

void *zstd_exchange_spare(void *context) {
    static void *_Atomic spare;
    return atomic_exchange(&spare, context);
}
