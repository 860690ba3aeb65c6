# Whichever comes first builds the site.
foreach name : [
  'accounts',
  'ballot',
  'books',
  'care',
  'care_desk',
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
  'heating',
  'home',
  'key_sequences',
  'signin',
  'site',
  'outbox',
  'own_community',
  'person_size',
  'policies',
  'sensors',
  'tax',
  'unit',
  'upgrade',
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
  'pages_care_until_paid',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('run.py'), '--build', meson.project_build_root(), 'care_story', '--until-paid'],
  suite: 'integration',
  depends: [concordat, concordatd, concordat_gateway, concordat_verify, wrong_clock],
  timeout: 1200,
)
test(
  'pages_every_value',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('run.py'), '--build', meson.project_build_root(), 'every_value'],
  suite: 'integration',
  depends: [
    concordat, concordatd, concordat_gateway,
    executable('every_value', 'every_value.c', dependencies: [libconcordat_dep, base_dep]),
  ],
  timeout: 1200,
)
short_story = [
  'tax: bill', 'tax: instalments chosen', 'tax: order', 'tax: retryable return',
  'energy: closing', 'energy: correction during an order', 'energy: final return',
]
foreach name, options : {
  'dues_story': ['--seed', '7', '--kinds', ','.join(short_story)],
  'dues_story_long': ['--seed', '2', '--cover', '--steps', '100'],
}
  test(
    'pages_' + name,
    find_program('/usr/bin/python3', 'python3'),
    args: [files('run.py'), '--build', meson.project_build_root(), 'dues_story', options],
    suite: 'integration',
    depends: [concordat, concordatd, concordat_gateway, wrong_clock],
    timeout: 2400,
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
foreach script : ['messages.py', 'presentations.py', 'stale_events.py']
  test('pages_' + script.split('.')[0], find_program(script), suite: 'unit', timeout: 120)
endforeach
