# A network of three nodes, two evaluators, a port's controller and the page,
# with a wallet for Alice and one for the authority. Each has its own container,
# key and volume. run/docs/operating/containers.md explains it.
#
#   docker compose -f run/package/compose.yaml up -d
name: perch

# Each volume has one writer, so no member can pass its key off as another's. The
# shared volumes have no secret. member.sh explains the first start.
x-network: &network network:/network:ro

x-member: &member
  image: localhost/perch
  command: [perch-member, run]
  working_dir: /var/lib/perch
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  restart: unless-stopped
  logging: # Docker's default has no limit
    driver: json-file
    options: {max-size: 20m, max-file: "3"}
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
        evaluator spare spare
        port haneda pads=A,B at=35.5494,139.7798 driver=sim
        page page 0.0.0.0:8080
        operator alice
    volumes:
      - authority:/var/lib/perch
      - authority-offer:/offer
      - network:/network
      - authority-offer:/offers/city:ro
      - blue-offer:/offers/blue:ro
      - white-offer:/offers/white:ro
      - sky-offer:/offers/sky:ro
      - evaluator-offer:/offers/evaluator:ro
      - spare-offer:/offers/spare:ro
      - haneda-offer:/offers/haneda:ro
      - page-offer:/offers/page:ro
      - alice-offer:/offers/alice:ro

  blue:
    <<: *member
    environment: {PERCH_MEMBER: node blue}
    volumes: ["blue:/var/lib/perch", "blue-offer:/offer", *network]

  white:
    <<: *member
    environment: {PERCH_MEMBER: node white}
    volumes: ["white:/var/lib/perch", "white-offer:/offer", *network]

  sky:
    <<: *member
    environment: {PERCH_MEMBER: node sky}
    volumes: ["sky:/var/lib/perch", "sky-offer:/offer", *network]

  evaluator:
    <<: *member
    environment: {PERCH_MEMBER: evaluator evaluator}
    volumes: ["evaluator:/var/lib/perch", "evaluator-offer:/offer", *network]

  spare:
    <<: *member
    environment: {PERCH_MEMBER: evaluator spare}
    volumes: ["spare:/var/lib/perch", "spare-offer:/offer", *network]

  haneda:
    <<: *member
    environment: {PERCH_MEMBER: port haneda}
    volumes: ["haneda:/var/lib/perch", "haneda-offer:/offer", *network]

  page:
    <<: *member
    environment: {PERCH_MEMBER: page page}
    volumes: ["page:/var/lib/perch", "page-offer:/offer", *network]
    ports: ["127.0.0.1:${PERCH_PAGE_PORT:-8080}:8080"]

  alice:
    <<: *member
    environment: {PERCH_MEMBER: operator alice}
    volumes: ["alice:/var/lib/perch", "alice-offer:/offer", *network]

volumes:
  authority:
  blue:
  white:
  sky:
  evaluator:
  spare:
  haneda:
  page:
  alice:
  authority-offer:
  blue-offer:
  white-offer:
  sky-offer:
  evaluator-offer:
  spare-offer:
  haneda-offer:
  page-offer:
  alice-offer:
  network:
