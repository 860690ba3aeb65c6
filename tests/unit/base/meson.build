foreach name : ['bytes', 'crc32c', 'instance', 'log', 'map', 'slab', 'tree']
  test(
    'base_' + name,
    executable(
      'base_' + name + '_test',
      name + '_test.c',
      dependencies: [base_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach

test('base_catalog', python, args: files('catalog_test.py'), suite: 'unit', timeout: 120)
