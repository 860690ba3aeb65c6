# A test ledger of three institutions on one machine: docs/how-to/operate/containers.md.
name: concordat

x-common: &common
  image: localhost/concordat
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *common
  depends_on:
    found: {condition: service_completed_successfully}
  restart: unless-stopped
  stop_grace_period: 90s
  ulimits: {nofile: 65536}

services:
  found:
    <<: *common
    command: [sh, /found-test-ledger]
    volumes:
      - ./found-test-ledger:/found-test-ledger:ro,z
      - keys:/work
      - ville-config:/srv/node1
      - energie-config:/srv/node2
      - social-config:/srv/node3
  ville:
    <<: *node
    volumes: ["ville-config:/etc/concordat:ro", "ville-data:/var/lib/concordat"]
  energie:
    <<: *node
    volumes: ["energie-config:/etc/concordat:ro", "energie-data:/var/lib/concordat"]
  social:
    <<: *node
    volumes: ["social-config:/etc/concordat:ro", "social-data:/var/lib/concordat"]
  cli:
    <<: *common
    profiles: [tools]
    entrypoint: [concordat]
    command: [status]
    environment: {CONCORDAT_PROFILE: /work/ville/profile.json}
    volumes: ["keys:/work"]

volumes:
  keys:
  ville-config:
  ville-data:
  energie-config:
  energie-data:
  social-config:
  social-data:
