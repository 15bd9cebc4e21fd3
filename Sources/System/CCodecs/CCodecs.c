#include "CCodecs.h"
#include <stdatomic.h>

void *zstd_exchange_spare(zstd_spare kind, void *context) {
    static void *_Atomic spares[ZSTD_SPARE_COMPRESSOR + 1];
    return atomic_exchange(&spares[kind], context);
}
