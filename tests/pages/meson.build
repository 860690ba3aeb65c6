# Whichever comes first builds the site.
foreach name : [
  'accounts',
  'ballot',
  'books',
  'care',
  'cases',
  'care_story',
  'check',
  'card',
  'documents',
  'staff',
  'sso',
  'my',
  'community',
  'currency',
  'energy',
  'entry',
  'signin',
  'outbox',
  'own_community',
  'policies',
  'sensors',
  'tax',
  'unit',
]
  test(
    'pages_' + name,
    find_program('/usr/bin/python3', 'python3'),
    args: [files('run.py'), '--build', meson.project_build_root(), name],
    suite: 'integration',
    depends: [concordat, concordatd, concordat_gateway, concordat_verify, wrong_clock],
    timeout: 1200,
  )
endforeach
test(
  'pages_date',
  find_program('../runner/on_date.py'),
  args: [meson.project_build_root(), '2024-02-29',
    '/usr/bin/python3', files('run.py'), '--build', meson.project_build_root(), 'date'],
  suite: 'integration',
  depends: [concordat, concordatd, concordat_gateway, wrong_clock],
  timeout: 1200,
)
foreach name : ['messages', 'presentations']
  test('pages_' + name, find_program(name + '.py'), suite: 'unit', timeout: 120)
endforeach
