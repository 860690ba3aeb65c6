contract: capteurs.annecy
profile: as-annecy.passerelle/profile.json
mqtt:
  url: mqtt://127.0.0.1:1883
inputs:
  - topic: annecy/+/comptage
    event: count
    args:
      id: {topic_level: 2, prefix: capteur.}
      seq: trame
      t: heure
      value: mesure.passages
webhooks:
  - name: navettes
    url: http://127.0.0.1:8080/orders
    events: [act]
    secret_file: webhook.secret
    profile: as-navettes.lac/profile.json
