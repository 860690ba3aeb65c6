storage_log_test = static_library(
  'storage_log_test',
  'logmodel.c', 'simdisk.c',
  dependencies: [storage_dep],
)

foreach name : [
  'dir', 'kill', 'kv', 'logfault', 'logformat', 'logparts', 'logrepair', 'logscrub', 'logstore',
  'folder', 'pack', 'purge',
]
  test(
    'storage_' + name,
    executable(
      'storage_' + name + '_test',
      name + '_test.c',
      link_with: storage_log_test,
      dependencies: [storage_dep, cmocka_dep],
    ),
    suite: name == 'logstore' ? ['unit', 'threads'] : 'unit',
    timeout: 120,
  )
endforeach
