foreach name : ['hash', 'hmac', 'identity', 'cert', 'merkle', 'note', 'receipt', 'secret', 'sign_table', 'tilepath']
  test(
    'crypto_' + name,
    executable(
      'crypto_' + name + '_test',
      name + '_test.c',
      dependencies: [crypto_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach
