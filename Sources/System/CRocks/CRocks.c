#define _GNU_SOURCE
#include "CRocks.h"
#include "CLoader.h"
#include "library.h"
#include "reclaim.h"
#include "slots.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Set before any store exists, and never again.
static struct library lib;
static void *reading, *writing, *flushing;

struct rocks_store {
    /// Calls hold it for reading, and closing for writing.
    pthread_rwlock_t use;
    void *database;
    /// Writes take turns, and use the members behind it.
    pthread_mutex_t turn;
    unsigned random;
    struct reclaimer reclaimer;
};

/// The kinds of changes.
enum { PUT, REMOVE, REMOVE_RANGE, MERGE };

// Filters and indexes lie in the cache in small pieces, so the memory does not grow with the keys. By `ttl`,
// changes sink to the last level after a week, so that the values that they replace leave the disk.
// The format is that of RocksDB 7.8, so that a store stays readable when an older library takes the place of a newer.
// The files of the first level are soon merged, so only the others are compressed.
// Each change begins a new manifest, because an old one would keep the first and last keys of deleted files.
#define OPTIONS                                                                                                        \
    "create_if_missing=true;write_buffer_size=%zu;max_write_buffer_number=2;max_bytes_for_level_base=%zu;"             \
    "level_compaction_dynamic_level_bytes=true;compression_per_level=kNoCompression:%s;max_open_files=256;"            \
    "table_cache_numshardbits=0;memtable_whole_key_filtering=true;memtable_prefix_bloom_size_ratio=0.02;"              \
    "compression=kNoCompression;ttl=604800;avoid_flush_during_shutdown=true;allow_fallocate=false;"                    \
    "info_log_level=WARN_LEVEL;keep_log_file_num=1;max_log_file_size=1048576;max_manifest_file_size=1;"                \
    "stats_dump_period_sec=0;stats_persist_period_sec=0;max_file_opening_threads=1;"                                   \
    "block_based_table_factory={block_cache={capacity=%zu;num_shard_bits=2;high_pri_pool_ratio=0.8};"                  \
    "cache_index_and_filter_blocks=true;index_type=kTwoLevelIndexSearch;partition_filters=true;"                       \
    "filter_policy=bloomfilter:10:false;checksum=kXXH3;block_restart_interval=4;format_version=5;"                     \
    "pin_l0_filter_and_index_blocks_in_cache=true}"

/// Opens a database in a folder of an environment; null stands for the file system.
static void *open_with_codec(const char *folder, size_t memory, const char *codec, void *environment, char **error) {
    char text[sizeof OPTIONS + 80];
    snprintf(text, sizeof text, OPTIONS, memory / 6, memory * 2, codec, memory / 3 * 2);
    void *defaults = lib.options_create(), *options = lib.options_create();
    lib.get_options_from_string(defaults, text, options, error);
    lib.options_set_merge_operator(
        options, lib.mergeoperator_create(NULL, free, slots_merge, slots_merge_some, NULL, slots_name));
    if (environment)
        lib.options_set_env(options, environment);
    void *database = *error ? NULL : lib.open(options, folder, error);
    lib.options_destroy(options);
    lib.options_destroy(defaults);
    return database;
}

/// Opens it with LZ4, which slows a read least, unless the library was built without that.
static void *open_database(const char *folder, size_t memory, void *environment, char **error) {
    void *database = open_with_codec(folder, memory, "kLZ4Compression", environment, error);
    if (!*error || !strstr(*error, "not linked"))
        return database;
    free(*error);
    *error = NULL;
    return open_with_codec(folder, memory, "kNoCompression", environment, error);
}

static const char *start(void *handle) {
    reading = lib.readoptions_create();
    flushing = lib.flushoptions_create();
    writing = lib.writeoptions_create();
    // What a crash loses is read from the topic again.
    lib.writeoptions_disable_WAL(writing, 1);
    return NULL;
}

/// Writes, flushes and reads a key in memory.
///
/// Topics keep their indexes over a restart, so a library that crashes at this would end every start of the broker.
static const char *try_out(void) {
    const uint8_t key = 0;
    char *error = NULL;
    start(NULL);
    void *database = open_database("/trial", 1 << 20, lib.create_mem_env(), &error);
    if (!error)
        lib.put(database, writing, &key, 1, &key, 1, &error);
    if (!error)
        lib.flush(database, flushing, &error);
    if (!error)
        lib.get_pinned(database, reading, &key, 1, &error);
    return error;
}

// Each release has another name, and distributions link the plain one only in their packages for developers.
#define FILE_OF(version) "librocksdb.so." #version
#define FILES_OF(major)                                                                                                \
    FILE_OF(major), FILE_OF(major) ".0", FILE_OF(major) ".1", FILE_OF(major) ".2", FILE_OF(major) ".3",                \
        FILE_OF(major) ".4", FILE_OF(major) ".5", FILE_OF(major) ".6", FILE_OF(major) ".7", FILE_OF(major) ".8",       \
        FILE_OF(major) ".9", FILE_OF(major) ".10", FILE_OF(major) ".11", FILE_OF(major) ".12", FILE_OF(major) ".13",   \
        FILE_OF(major) ".14", FILE_OF(major) ".15"
#define ENTRY(result, name, ...) {"rocksdb_" #name, &lib.name},

static struct shared_library library = {
    .title = "RocksDB 7.8 or newer",
    .debian = "librocksdb-dev",
    .rhel = "rocksdb (EPEL)",
    .private_file = "libstrom-rocksdb.so",
    .files =
        (const char *const[]){FILES_OF(7), FILES_OF(8), FILES_OF(9), FILES_OF(10), FILES_OF(11), FILES_OF(12), NULL},
    .functions = (const struct library_function[]){FUNCTIONS(ENTRY){NULL}},
    .try_out = try_out,
    .start = start,
};

char *rocks_open(const char *folder, size_t memory, rocks_store **store) {
    const char *problem;
    if (!library_load(&library, &problem))
        return strdup(problem);
    char *error = NULL;
    void *database = open_database(folder, memory, NULL, &error);
    if (error)
        return error;
    *store = calloc(1, sizeof **store);
    if (!*store)
        abort();
    pthread_rwlock_init(&(*store)->use, NULL);
    pthread_mutex_init(&(*store)->turn, NULL);
    (*store)->database = database;
    reclaim_begin(&(*store)->reclaimer, &lib, database);
    return NULL;
}

/// Begins a call, which `leave` ends also if it fails.
static char *enter(rocks_store *store) {
    pthread_rwlock_rdlock(&store->use);
    return store->database ? NULL : strdup("the store is closed");
}

static char *leave(rocks_store *store, char *error) {
    pthread_rwlock_unlock(&store->use);
    return error;
}

char *rocks_get(rocks_store *store, const uint8_t *key, size_t count, rocks_visitor visit, void *context) {
    char *error = enter(store);
    void *found = error ? NULL : lib.get_pinned(store->database, reading, key, count, &error);
    if (found) {
        size_t value_count;
        const uint8_t *value = lib.pinnableslice_value(found, &value_count);
        visit(context, key, count, value, value_count);
        lib.pinnableslice_destroy(found);
    }
    return leave(store, error);
}

char *rocks_scan(rocks_store *store, const uint8_t *start, size_t start_count, const uint8_t *end, size_t end_count,
                 rocks_visitor visit, void *context) {
    char *error = enter(store);
    if (error)
        return leave(store, error);
    void *options = lib.readoptions_create();
    lib.readoptions_set_iterate_upper_bound(options, end, end_count);
    void *place = lib.create_iterator(store->database, options);
    for (lib.iter_seek(place, start, start_count); lib.iter_valid(place); lib.iter_next(place)) {
        size_t key_count, value_count;
        const uint8_t *key = lib.iter_key(place, &key_count), *value = lib.iter_value(place, &value_count);
        if (!visit(context, key, key_count, value, value_count))
            break;
    }
    lib.iter_get_error(place, &error);
    lib.iter_destroy(place);
    lib.readoptions_destroy(options);
    return leave(store, error);
}

/// Replaces the merges of a key by their result, because a read visits each of them.
///
/// It follows one merge in 64. RocksDB's own `max_successive_merges` searches for the key at each merge, which makes
/// writes a third slower.
static void fold(void *database, const uint8_t *key, size_t key_count, char **error) {
    void *found = lib.get_pinned(database, reading, key, key_count, error);
    if (!found)
        return;
    size_t count;
    const uint8_t *value = lib.pinnableslice_value(found, &count);
    lib.put(database, writing, key, key_count, value, count, error);
    lib.pinnableslice_destroy(found);
}

/// One change of a batch; its second operand follows the key.
struct change {
    const uint8_t *key;
    const uint32_t *shape;
};

/// Orders changes by their keys, and those of one key as the batch has them.
static int compare(const void *first, const void *second) {
    const struct change *a = first, *b = second;
    int order = memcmp(a->key, b->key, a->shape[1] < b->shape[1] ? a->shape[1] : b->shape[1]);
    if (order)
        return order;
    if (a->shape[1] != b->shape[1])
        return a->shape[1] < b->shape[1] ? -1 : 1;
    return (a->shape > b->shape) - (a->shape < b->shape);
}

/// Lists the changes of a batch, sorted unless one removes a range: RocksDB finds a key's place faster near the last
/// one.
static struct change *sorted(const uint32_t *shapes, size_t count, const uint8_t *bytes) {
    struct change *changes = malloc((count + 1) * sizeof *changes);
    if (!changes)
        abort();
    bool has_range = false;
    for (size_t index = 0; index < count; index++, bytes += shapes[1] + shapes[2], shapes += 3) {
        changes[index] = (struct change){bytes, shapes};
        has_range |= shapes[0] == REMOVE_RANGE;
    }
    if (!has_range)
        qsort(changes, count, sizeof *changes, compare);
    return changes;
}

/// Follows a write, and changes no value.
static void tidy(rocks_store *store, const struct change *change, size_t count, char **error) {
    for (; count-- && !*error; change++)
        if (change->shape[0] == MERGE && rand_r(&store->random) < RAND_MAX / 64)
            fold(store->database, change->key, change->shape[1], error);
        else if (change->shape[0] == REMOVE_RANGE) {
            lib.flush(store->database, flushing, error);
            reclaim_range(&store->reclaimer, change->key, change->shape[1], change->shape[2]);
        }
}

char *rocks_write(rocks_store *store, const uint32_t *shapes, size_t count, const uint8_t *bytes) {
    char *error = enter(store);
    if (error)
        return leave(store, error);
    void *batch = lib.writebatch_create();
    struct change *changes = sorted(shapes, count, bytes);
    for (size_t index = 0; index < count; index++) {
        const uint8_t *key = changes[index].key;
        const uint32_t *shape = changes[index].shape;
        if (shape[0] == PUT)
            lib.writebatch_put(batch, key, shape[1], key + shape[1], shape[2]);
        else if (shape[0] == REMOVE)
            lib.writebatch_delete(batch, key, shape[1]);
        else if (shape[0] == MERGE)
            lib.writebatch_merge(batch, key, shape[1], key + shape[1], shape[2]);
        else
            lib.writebatch_delete_range(batch, key, shape[1], key + shape[1], shape[2]);
    }
    pthread_mutex_lock(&store->turn);
    lib.write(store->database, writing, batch, &error);
    tidy(store, changes, count, &error);
    pthread_mutex_unlock(&store->turn);
    lib.writebatch_destroy(batch);
    free(changes);
    return leave(store, error);
}

char *rocks_sync(rocks_store *store) {
    char *error = enter(store);
    if (!error)
        lib.flush(store->database, flushing, &error);
    // A store without writes looks for files beyond their `ttl` only when it is asked to.
    const uint8_t none = 0;
    if (!error)
        lib.suggest_compact_range(store->database, &none, 0, &none, 0, &error);
    return leave(store, error);
}

uint64_t rocks_size(rocks_store *store) {
    uint64_t size = 0;
    char *error = enter(store);
    if (!error)
        lib.property_int(store->database, "rocksdb.total-sst-files-size", &size);
    free(leave(store, error));
    return size;
}

void rocks_close(rocks_store *store) {
    pthread_rwlock_wrlock(&store->use);
    if (store->database) {
        reclaim_end(&store->reclaimer);
        lib.close(store->database);
    }
    store->database = NULL;
    pthread_rwlock_unlock(&store->use);
}

void rocks_free(rocks_store *store) {
    rocks_close(store);
    pthread_rwlock_destroy(&store->use);
    pthread_mutex_destroy(&store->turn);
    free(store);
}

void rocks_free_message(char *message) { free(message); }
