/*
 * Lets grocksdb v1.7.14 compile against RocksDB 8 to 10 as well as 7.8.
 *
 * grocksdb wraps the whole C API, including a few functions that later versions removed or changed. payhub calls none of them.
 * With this folder first on the include path, their wrappers bind to stubs that abort.
 */
#ifndef PAYHUB_ROCKSDB_COMPAT_H
#define PAYHUB_ROCKSDB_COMPAT_H

#include_next <rocksdb/c.h>

#include <stdio.h>
#include <stdlib.h>

#define PAYHUB_STUB(result, name, ...)                                                       \
  static inline result payhub_stub_##name(__VA_ARGS__) {                                     \
    fputs("payhub: rocksdb_" #name " is not available in every supported RocksDB\n", stderr); \
    abort();                                                                                 \
  }

/* Removed or changed in RocksDB 8. */
PAYHUB_STUB(void, block_based_options_set_block_cache_compressed, rocksdb_block_based_table_options_t* o, rocksdb_cache_t* c)
#define rocksdb_block_based_options_set_block_cache_compressed payhub_stub_block_based_options_set_block_cache_compressed
PAYHUB_STUB(void, options_set_plain_table_factory, rocksdb_options_t* o, uint32_t a, int b, double c, size_t d)
#define rocksdb_options_set_plain_table_factory payhub_stub_options_set_plain_table_factory

/* In RocksDB 9. */
PAYHUB_STUB(void, enable_file_deletions, rocksdb_t* db, unsigned char force, char** error)
#define rocksdb_enable_file_deletions payhub_stub_enable_file_deletions
PAYHUB_STUB(void, options_set_access_hint_on_compaction_start, rocksdb_options_t* o, int hint)
#define rocksdb_options_set_access_hint_on_compaction_start payhub_stub_options_set_access_hint_on_compaction_start
PAYHUB_STUB(int, options_get_access_hint_on_compaction_start, rocksdb_options_t* o)
#define rocksdb_options_get_access_hint_on_compaction_start payhub_stub_options_get_access_hint_on_compaction_start

/* In RocksDB 10. */
PAYHUB_STUB(void, delete_file, rocksdb_t* db, const char* name)
#define rocksdb_delete_file payhub_stub_delete_file
PAYHUB_STUB(void, options_set_max_write_buffer_number_to_maintain, rocksdb_options_t* o, int n)
#define rocksdb_options_set_max_write_buffer_number_to_maintain payhub_stub_options_set_max_write_buffer_number_to_maintain
PAYHUB_STUB(int, options_get_max_write_buffer_number_to_maintain, rocksdb_options_t* o)
#define rocksdb_options_get_max_write_buffer_number_to_maintain payhub_stub_options_get_max_write_buffer_number_to_maintain

#endif
