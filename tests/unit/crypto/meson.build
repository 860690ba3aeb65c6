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
test(
  'crypto_jws',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('jws_test.py'), executable('jws_probe', 'jws_probe.c', dependencies: crypto_dep)],
  suite: 'unit',
  timeout: 120,
)
