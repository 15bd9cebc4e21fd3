#define _GNU_SOURCE
#include "CShims.h"
#include <locale.h>
#include <pthread.h>
#include <time.h>
#include <wchar.h>

ssize_t shims_parse_time(const char *text, const char *format, void *fields) {
    const char *end = strptime(text, format, fields);
    return end ? end - text : -1;
}

static locale_t unicode;

static void load_unicode(void) { unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL); }

int shims_text_width(const uint32_t *scalars, size_t count) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load_unicode);
    locale_t before = uselocale(unicode);
    int width = wcswidth((const wchar_t *)scalars, count);
    uselocale(before);
    return width;
}
