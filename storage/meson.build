storage_sources = files(
  'dir.c', 'directory_backup.c', 'fileops.c', 'fileops_reading.c', 'folder.c', 'folder_archive.c',
  'kv_pack.c', 'kv_peek.c', 'kv_rocks.c', 'kv_rocks_flush.c',
  'kv_rocks_iter.c', 'kv_rocks_layout.c', 'kv_rocks_merge.c', 'kv_rocks_purge.c',
  'latency.c', 'logfiles.c',
  'logformat.c', 'logindex.c', 'logrecover.c', 'logrepair.c', 'logscan.c', 'logscrub.c',
  'logstore.c', 'logwriter.c', 'owner.c', 'verified_backup.c', 'smallfile.c', 'spill.c', 'tempdir.c',
  'tree.c',
)
storage_lib = static_library(
  'storage',
  storage_sources,
  include_directories: root_inc,
  dependencies: [rocksdb_dep, lz4_dep, zstd_dep, threads_dep],
  c_args: hot_args,
)
storage_dep = declare_dependency(
  link_with: storage_lib,
  include_directories: root_inc,
  dependencies: [base_dep, rocksdb_dep, lz4_dep, zstd_dep, threads_dep],
)
