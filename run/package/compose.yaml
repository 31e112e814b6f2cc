# A network of three nodes, an evaluator, a port's controller and the page, with
# a wallet for Alice and one for the authority. Each has its own container, key
# and volume. run/docs/operating/containers.md explains it.
#
#   docker compose -f run/package/compose.yaml up -d
name: perch

# The two shared volumes have no secret. member.sh explains the first start.
x-shared:
  - &public-keys public-keys:/public-keys
  - &network network:/network:ro

x-member: &member
  image: localhost/perch
  command: [perch-member, run]
  working_dir: /var/lib/perch
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  restart: unless-stopped
  healthcheck:
    test: [CMD, perch-member, check]
    interval: 10s
    timeout: 15s
    retries: 3
    start_period: 60s

services:
  authority:
    <<: *member
    build:
      context: ../..
      dockerfile: run/package/Containerfile
    environment:
      PERCH_MEMBER: authority city
      # The list for perch-wallet new-network. It counts at the first start
      # only. The hosts are the names of the services.
      PERCH_NETWORK: |
        network islands
        authority city
        node blue blue
        node white white
        node sky sky
        evaluator evaluator evaluator
        port haneda pads=A,B at=35.5494,139.7798 driver=sim
        page page 0.0.0.0:8080
        operator alice
    volumes: ["authority:/var/lib/perch", *public-keys, "network:/network"]

  blue:
    <<: *member
    environment: {PERCH_MEMBER: node blue}
    volumes: ["blue:/var/lib/perch", *public-keys, *network]

  white:
    <<: *member
    environment: {PERCH_MEMBER: node white}
    volumes: ["white:/var/lib/perch", *public-keys, *network]

  sky:
    <<: *member
    environment: {PERCH_MEMBER: node sky}
    volumes: ["sky:/var/lib/perch", *public-keys, *network]

  evaluator:
    <<: *member
    environment: {PERCH_MEMBER: evaluator evaluator}
    volumes: ["evaluator:/var/lib/perch", *public-keys, *network]

  haneda:
    <<: *member
    environment: {PERCH_MEMBER: port haneda}
    volumes: ["haneda:/var/lib/perch", *public-keys, *network]

  page:
    <<: *member
    environment: {PERCH_MEMBER: page page}
    volumes: ["page:/var/lib/perch", *public-keys, *network]
    ports: ["127.0.0.1:${PERCH_PAGE_PORT:-8080}:8080"]

  alice:
    <<: *member
    environment: {PERCH_MEMBER: operator alice}
    volumes: ["alice:/var/lib/perch", *public-keys, *network]

volumes:
  authority:
  blue:
  white:
  sky:
  evaluator:
  haneda:
  page:
  alice:
  public-keys:
  network:
