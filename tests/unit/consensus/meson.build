foreach name : ['codec', 'conf', 'memlog']
  test(
    'consensus_' + name,
    executable(
      'consensus_' + name + '_test',
      name + '_test.c',
      dependencies: [consensus_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach

# lab.c: a cluster steered by hand.
foreach name : ['abstain', 'driver', 'haste', 'member', 'open', 'pace', 'read', 'receive', 'tell', 'window', 'wire']
  test(
    'consensus_' + name,
    executable(
      'consensus_' + name + '_test',
      [name + '_test.c', 'lab.c'],
      dependencies: [consensus_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach
