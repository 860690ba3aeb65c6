foreach name : ['call_failures', 'contract_fetch', 'profile', 'request']
  test(
    'client_' + name,
    executable('client_' + name + '_test', name + '_test.c', dependencies: [client_dep, cmocka_dep]),
    suite: 'unit',
  )
endforeach
