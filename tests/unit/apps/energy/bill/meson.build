foreach name : ['compose', 'render', 'text']
  test(
    'bill_' + name,
    executable('bill_' + name + '_test', name + '_test.c', dependencies: [bill_dep, cmocka_dep]),
    args: [meson.current_source_dir()],
    suite: 'unit',
  )
endforeach
