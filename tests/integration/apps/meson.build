scripts += {
  'guide_france': [files('guides.py'), ['--page', 'how-to/use/france.md']],
  'tutorial_settle_a_month': [files('guides.py'), ['--page', 'tutorials/settle-a-month.md']],
  'upgrade_guide': [files('upgrade_guide.py'), []],
}

subdir('energy')
subdir('care')
subdir('tax')
subdir('bank')
subdir('directory')
subdir('city')
