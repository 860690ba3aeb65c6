name: capteurs.annecy
title: Affluence au bord du lac
effective: 2026-01-01
zone: Europe/Paris
parties: {city: annecy.voirie, deputy: annecy.controle}
terms:
  high: 80       # three of the last four readings at or above it order an action
  low: 50        # at or below it, the episode ends
  fee: 150 EUR   # of one action
  behind: 21600  # the demo sends the last hours at once; a later reading orders nothing
