openapi: 3.0.3
info:
  title: Perch
  version: "1"
  description: |
    The ledger of a Perch network, for pages and programs. perch-web verifies
    every block, and executes it: what comes from blocks is proved by the
    signatures of a quorum. What a node reports about itself is marked so.

    Times are milliseconds UTC since 1970. Keys, hashes and ids are lower-case
    hexadecimal. Later releases can add fields: ignore those that you do not
    know.

    The header `Host` must have an address, `localhost`, or a name in the
    setting `host` of perch-web. Otherwise the answer is 421.

    Unless the genesis admits anyone or perch-web has the setting `public`, the
    network is closed: a request needs the token of an enrolled key, from
    `/api/v1/session`. Otherwise it gets 401 with the error `sign_in`. Paths
    with an empty `security` need none. When a key is removed or ends, its open
    requests and streams are closed. An operator's flights, calendar, statement and
    flight log, and a port's statement and flight log, are only for that party's keys,
    the authority and observers. Other keys get 403 with the error `role`.

    Each client has a rate limit. Requests above it wait, and any of
    them can get 503 with the error `busy`: ask again after `Retry-After`.

    After its start, and whenever it has fallen behind the nodes, the server
    first catches up. Until then, each path that reads the state answers 503
    with the error `behind`, instead of the state of an old block.

    To keep a copy without gaps, read `/api/v1/reservations`, and then
    `/api/v1/events?from=H`, with H one more than `as_of.height` of the first
    answer. Read the reservations again after a block whose `changes_left_out`
    is not 0.
security: [{token: []}]
paths:
  /api/v1/challenge:
    get:
      summary: A text to sign, for `/api/v1/session`
      description: Returns a challenge. Sign it with an enrolled key to get a token for a closed network.
      security: []
      responses:
        "200":
          description: the challenge, which is valid for 2 minutes
          content:
            application/json:
              schema:
                type: object
                required: [challenge, network]
                properties:
                  challenge: {type: string, description: "hexadecimal digits; sign nothing else"}
                  network: {$ref: "#/components/schemas/Hash", description: "the network id, which the signature covers"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/session:
    post:
      summary: Sign in with an enrolled key
      description: |
        The proof is `KEY.SIGNATURE.CHALLENGE.HOST`, as `perch-wallet sign-in` prints
        it. `HOST` is the host of the URL that you ask, with or without its port.
        The signature has the type name `sign_in` (schemas/protocol.md, section 4), and
        its body is the text `CHALLENGE.HOST`.

        The errors of 403 are `expired`, `signature`, `host` (it is not this server's)
        and `role` (the key is not enrolled). The answer also sets the token as a cookie.
      security: []
      parameters:
        - {name: X-Perch-Proof, in: header, required: true, schema: {type: string}, description: "the signed challenge, as `KEY.SIGNATURE.CHALLENGE.HOST`"}
      responses:
        "200":
          description: the token
          content:
            application/json:
              schema:
                type: object
                required: [token, valid_ms]
                properties:
                  token: {type: string, description: "send it as `Authorization: Bearer TOKEN`"}
                  valid_ms: {type: integer, description: for how many ms new requests can use the token; an open stream continues after that}
        "400": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/status:
    get:
      summary: The network and its nodes now
      description: Returns the engine, the quorum, the alarms, and each node's last report about itself.
      responses:
        "200": {$ref: "#/components/responses/Status"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/ports:
    get:
      summary: Ports and their pads, in order of name
      description: Lists the ports with their settings and the state of each pad. Page through a long list with `skip` and `limit`.
      parameters:
        - {name: box, in: query, schema: {type: string}, description: "WEST,SOUTH,EAST,NORTH in degrees: only the ports there, in order of distance from its middle. If WEST is above EAST, the box crosses the 180th meridian"}
        - {name: prefix, in: query, schema: {type: string}, description: only ports whose name begins with this text}
        - name: search
          in: query
          schema: {type: string}
          description: >-
            Only the ports whose unique or display name has each of the first 8 words, anywhere.
            Case, width, accents, punctuation and the kind of kana do not count. Whole names come
            first, then beginnings of names, then those of words. Names in another usual spelling
            come last, such as Bodø for `bodo` or Kōchi for `kouchi`. 256 bytes at most.
        - {name: skip, in: query, schema: {type: integer}, description: "number of ports to skip, to continue a long list; default: 0"}
        - {name: limit, in: query, schema: {type: integer, maximum: 256}, description: "largest number of results; default: the maximum"}
      responses:
        "200": {$ref: "#/components/responses/Ports"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/profiles:
    get:
      summary: The display names and telephone numbers of ports and operators
      description: >-
        A name that is unknown, has neither value, or belongs to several operators is left out.
      parameters:
        - {name: port, in: query, schema: {type: string}, description: "up to 64 unique names, with commas between them"}
        - {name: operator, in: query, schema: {type: string}, description: "up to 64 names of operators, with commas between them"}
      responses:
        "200":
          description: the profiles, in any order
          content:
            application/json:
              schema:
                type: object
                required: [as_of, ports, operators]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  ports: {type: array, items: {$ref: "#/components/schemas/Profile"}, description: the profiles of the requested ports}
                  operators: {type: array, items: {$ref: "#/components/schemas/Profile"}, description: the profiles of the requested operators}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/map:
    get:
      summary: How many ports are where, counted in a grid
      description: Groups the ports of an area into grid cells, so that a map can show many ports as clusters.
      parameters:
        - {name: box, in: query, schema: {type: string}, description: "WEST,SOUTH,EAST,NORTH in degrees; default: the smallest one with all ports. If WEST is above EAST, here or in the answer, the box crosses the 180th meridian"}
        - {name: columns, in: query, schema: {type: integer, maximum: 64}, description: "desired number of columns; the grid has between half as many and one more; default: 16"}
        - {name: rows, in: query, schema: {type: integer, maximum: 64}, description: "desired number of rows, as for `columns`"}
      responses:
        "200":
          description: the cells that have a port
          content:
            application/json:
              schema:
                type: object
                required: [as_of, box, cells]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  box: {type: array, nullable: true, items: {type: number}, description: "the area, as west, south, east and north in degrees; null: no port has a location"}
                  cells:
                    type: array
                    description: the cells that contain a port
                    items:
                      type: object
                      required: [latitude, longitude, count]
                      properties:
                        latitude: {type: number, description: "mean latitude of the cell's ports, in degrees"}
                        longitude: {type: number, description: "mean longitude of the cell's ports, in degrees"}
                        count: {type: integer, description: number of ports in the cell}
                        name: {type: string, description: "name of the port, if the cell has only one"}
                        display_name: {type: string, description: "display name of that port, if it has one"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/changes:
    get:
      summary: The last changes of reservations at some ports, oldest first
      description: >-
        A reservation that has moved is listed for the port that it left, too, and
        whatever its start is.
      parameters:
        - {name: port, in: query, required: true, schema: {type: string}, description: "up to 64 names, with commas between them"}
        - {name: from, in: query, required: true, schema: {type: integer, minimum: 1}, description: height of the first block}
        - {name: to, in: query, schema: {type: integer}, description: "only reservations that start before this time, in ms since 1970"}
      responses:
        "200":
          description: the changes up to the block `as_of`
          content:
            application/json:
              schema:
                type: object
                required: [as_of, complete, changes]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  complete: {type: boolean, description: "false: they are more than 1,000, or older than the network's last 65,536. The list is empty: read the reservations again"}
                  changes:
                    type: array
                    description: the changes, oldest first
                    items:
                      allOf:
                        - $ref: "#/components/schemas/Change"
                        - {type: object, required: [height, time], properties: {height: {type: integer, description: height of the block}, time: {type: integer, description: "time of the block, in ms since 1970"}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/controllers/{port}:
    get:
      summary: Whether a port's controller is alive and ready
      description: >-
        A controller sends a heartbeat to every voter every 5 s, and the server counts their answers. No answer has a proof.
      parameters:
        - {name: port, in: path, required: true, schema: {type: string}, description: name of the port}
      responses:
        "200":
          description: the controller's state
          content:
            application/json:
              schema:
                type: object
                required: [state, readiness, standby, second]
                properties:
                  state:
                    type: string
                    enum: [alive, silent, unknown]
                    description: "`alive`: the port is ready. `silent`: it is not, for any cause. `unknown`: the nodes have no heartbeat of it, or too few of them answer"
                  readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft}
                  standby: {type: boolean, description: a standby controller is waiting}
                  second: {type: boolean, description: a second controller runs that is no standby}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/flights:
    get:
      summary: One operator's reservations, live and recently ended, in order of their last change
      description: >-
        Ask again with `after` for the next page, and later for what has changed since: a
        reservation comes again after each change. The server has the operator's last 512
        ended ones (fewer with more than 1,024 operators), but none from before its own start.
      parameters:
        - {name: operator, in: query, required: true, schema: {$ref: "#/components/schemas/Hash"}, description: public key of the operator}
        - {name: after, in: query, schema: {type: string}, description: "`next` of the previous response"}
        - {name: limit, in: query, schema: {type: integer, maximum: 500}, description: "largest number of results; default: the maximum"}
      responses:
        "200":
          description: the next reservations
          content:
            application/json:
              schema:
                type: object
                required: [as_of, begins, flights, next, more]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  begins: {type: boolean, description: "the list begins here, also if the server cannot continue at `after`: forget what you have"}
                  flights: {type: array, items: {$ref: "#/components/schemas/Flight"}, description: the reservations of this page}
                  next: {type: string, description: cursor to send as `after` in the next request}
                  more: {type: boolean, description: "true: more reservations follow now"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"} # role
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/flights/{id}:
    get:
      summary: One reservation, live or recently ended, and how old that knowledge is
      description: >-
        Each request makes the server ask a majority of the nodes for their final height, five
        times a second at most. The next requests show the result, so ask twice a second.
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the reservation}
      responses:
        "200":
          description: the reservation
          content:
            application/json:
              schema:
                type: object
                required: [as_of, age, now, started, uptime, flight, other, take_offs, destination, starts_known_from]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  age: {type: integer, nullable: true, description: "the answer includes all blocks that were final so many ms ago; null: not known"}
                  now: {type: integer, description: the server's clock}
                  started: {type: integer, description: "the server's clock when it started; `uptime` of two answers can be compared if this is the same"}
                  uptime: {type: integer, description: "ms since the server started, by a monotonic clock"}
                  flight: {$ref: "#/components/schemas/Flight", description: the reservation}
                  other:
                    description: "the other half of its flight; null: there is none, or the server no longer has that ended half"
                    oneOf: [{$ref: "#/components/schemas/Flight"}, {type: object, nullable: true, enum: [null]}]
                  starts_known_from: {type: integer, description: "before this time, `take_offs` may lack a take-off that was cleared before the server started"}
                  destination:
                    type: object
                    nullable: true
                    description: "the port where this flight lands; null: there is none, or the flight has ended"
                    required: [port, readiness, must_wait, emergency]
                    properties:
                      port: {type: string, description: name of the port}
                      readiness: {$ref: "#/components/schemas/Readiness", description: whether it can land an aircraft}
                      must_wait: {type: boolean, description: "the take-off waits: neither this port nor an alternate is ready"}
                      emergency:
                        type: object
                        nullable: true
                        description: "another aircraft has an emergency in the landing's pad group that is cleared or has priority, or stands on its pad after an unplanned landing; null: there is none, or the landing is due more than an hour after that aircraft's window"
                        required: [pad, landed, overlaps]
                        properties:
                          pad: {type: string, description: name of the pad where this flight is to land}
                          landed: {type: boolean, description: the other aircraft stands on that pad}
                          overlaps: {type: boolean, description: "this flight has asked to land, or is due before the other aircraft's window ends"}
                  take_offs:
                    type: array
                    description: up to 16 reservations for which a port may start this aircraft, because a request is open or a cleared take-off is not reported yet
                    items: {$ref: "#/components/schemas/Flight"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/reservations:
    get:
      summary: Live reservations, for each port in order of start
      description: Lists the live reservations that overlap a period. Page through a long list with `after`.
      parameters:
        - {name: port, in: query, schema: {type: string}, description: "up to 64 names, with commas between them; default: all"}
        - {name: from, in: query, schema: {type: integer}, description: "only reservations that end after this time, in ms since 1970; default: now"}
        - {name: to, in: query, schema: {type: integer}, description: "only reservations that start before this time, in ms since 1970"}
        - {name: limit, in: query, schema: {type: integer, maximum: 1000}, description: "largest number of results; default: the maximum"}
        - {name: after, in: query, schema: {type: string}, description: "`next` of the previous response, to continue a long list"}
      responses:
        "200": {$ref: "#/components/responses/Reservations"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/reservations/{id}:
    get:
      summary: One live reservation
      description: Returns a list with this reservation, or 404 if it has ended. `/api/v1/flights/{id}` also has recently ended reservations.
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the reservation}
      responses:
        "200": {$ref: "#/components/responses/Reservations"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/policies/{port}:
    get:
      summary: A port's hours, rules and prices, its local time, holidays and weather, and its coming week
      description: run/docs/reference/policy.md explains the expressions.
      parameters:
        - {name: port, in: path, required: true, schema: {type: string}, description: name of the port}
      responses:
        "200": {$ref: "#/components/responses/Policy"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/forbidden:
    get:
      summary: Times in which a port's hours or rules refuse every request of tier 0
      description: >-
        Only the calendar counts here, not the traffic, the aircraft or the weather. So a
        rule can refuse at other times, too. A port's times change only with a granted
        `set_port_rule`, `set_hours`, `set_holidays`, `set_location` or `set_local_time`: ask again after a block that has one.
      parameters:
        - {name: port, in: query, schema: {type: string}, description: "up to 64 names, with commas between them; default: all"}
        - {name: from, in: query, schema: {type: integer}, description: "start of the period, in ms since 1970; default: now"}
        - {name: to, in: query, schema: {type: integer}, description: "end of the period; at most 24 hours after `from`, which is the default"}
        - {name: after, in: query, schema: {type: string}, description: "`next` of the previous response, to continue a long list"}
      responses:
        "200": {$ref: "#/components/responses/Forbidden"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/parties/{key}:
    get:
      summary: The party that has a public key, with its ports or aircraft
      description: >-
        The key is the party's own one, or that of a device. A key that cannot sign gets
        the role `none`, and no data of a party: `key_state` says why. So it needs no token.
      parameters:
        - {name: key, in: path, required: true, schema: {$ref: "#/components/schemas/Hash"}, description: public key of a party or of a device}
      responses:
        "200":
          description: the party
          content:
            application/json:
              schema:
                type: object
                required: [as_of, key, key_state, protocol, name, role, up, tier, quota, ports, more, aircraft, party, device, keys]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  key: {$ref: "#/components/schemas/Hash", description: the requested key}
                  key_state: {type: string, enum: [own, device, ended, removed, replaced, unknown], description: "only `own` and `device` can sign"}
                  protocol: {type: integer, description: "the ledger's protocol version; clients of this release need 3"}
                  name: {type: string, description: unique name of the party}
                  display_name: {type: string, nullable: true, description: "display name of an operator; null: not set"}
                  telephone: {type: string, nullable: true, description: "telephone number; null: not set"}
                  role: {type: string, enum: [none, operator, controller, authority, observer, node], description: "none: the key is not registered"}
                  up: {type: boolean, description: "false: the party is suspended"}
                  tier: {type: integer, description: highest priority tier with which the party may reserve}
                  quota: {type: integer, description: pad-hours that the party may have reserved at once}
                  ports: {type: array, maxItems: 256, items: {type: string}, description: names of the ports that the party controls}
                  more: {type: boolean, description: "true: it controls more ports"}
                  aircraft: {type: array, items: {type: string}, description: ids of the aircraft that the party has registered}
                  party: {type: string, nullable: true, description: "the party's own key, which its reservations show"}
                  device: {$ref: "#/components/schemas/PartyKey", description: "the record of `key`, if that is a device"}
                  keys: {type: array, maxItems: 192, items: {$ref: "#/components/schemas/PartyKey"}, description: "the party's devices, also removed ones, and its replaced keys"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/simulate-series:
    post:
      summary: Dry run of one or more transactions, each on the result of the previous one
      description: >-
        The body is up to 64 byte strings of msgpack in a row, 128 KiB at most. Each is an encoded `tx`
        (section 6 of schemas/protocol.md) without an envelope or a signature, whose wallet is an operator or a controller.
        A single transaction of up to 16 operations may have any mode and any operations. Otherwise, each has mode 0, and up to 64
        operations `reserve`, `amend`, `extend`, `confirm`, `cancel`, `reassign`, `split` or `join`.
        The results end after the first refusal. If the series is too large, they end
        early, or with a whole transaction that is refused with `full`. Nothing changes, and the answer is no promise.
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200":
          description: the results, in the same order
          content:
            application/json:
              schema:
                type: object
                required: [as_of, results]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  results: {type: array, items: {$ref: "#/components/schemas/DryRun"}, description: "the result of each transaction, in the order of the request"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/plan:
    post:
      summary: The transactions that book or change flights, with their turnarounds
      description: >-
        The planner of the wallet and the desk chooses pads and times, and a dry run finds the prices.
        Nothing changes until you sign the transactions. The answer has no proof, and is no promise.
        The body has up to 1 MiB; its type can also be `application/octet-stream`. An unknown field is an error.
        A request that takes too much work gets 413 with the error `too_large`: split it.
        In a closed network, the token must be one of that operator, of the authority or of an observer.
      parameters:
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: language of the notes}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PlanRequest"}}}
      responses:
        "200":
          description: the plan, also if it has obstacles
          content: {application/json: {schema: {$ref: "#/components/schemas/Plan"}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/places:
    get:
      summary: The places where an aircraft in the air can land
      description: >-
        Each pad of the landing's port, and the best pad of its alternate, its port of departure and the five nearest ports.
        For a free place, sign `go_around` with its slot and prices, valid until the slot's start. A dry run has granted that.
        For `declare_emergency`, go by `now`. The answer has no proof, and is no promise, so read the receipt.
      parameters:
        - {name: reservation, in: query, required: true, schema: {type: string}, description: "id of either half of the flight, in hexadecimal"}
        - {name: wallet, in: query, required: true, schema: {type: string}, description: "the key that will sign: one of the operator"}
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: language of the texts}
      responses:
        "200":
          description: the list
          content:
            application/json:
              schema:
                type: object
                required: [as_of, reservation, version, places]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  reservation: {type: string, description: id of the landing}
                  version: {type: integer, description: "the landing's version, which a `go_around` must name"}
                  places: {type: array, items: {$ref: "#/components/schemas/Place"}, description: "the places, in order of `kind`, and then of distance"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/schedule:
    post:
      summary: The flights and the mistakes of a schedule in CSV
      description: >-
        The body is a file of up to 1 MiB in the format of run/docs/reference/files.md. Nothing is booked or stored,
        and the answer does not say whether the slots are free.
      parameters:
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: language of the mistakes}
        - {name: date_order, in: query, schema: {type: string, enum: [dmy, mdy, ymd]}, description: "the order of day, month and year in dates like 1/4/27; default: the only order that fits all dates of the file"}
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200":
          description: the content of the file
          content:
            application/json:
              schema:
                type: object
                required: [as_of, mistakes, more, needs_date_order, ignored, flights]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  mistakes:
                    type: array
                    description: the mistakes in the file
                    items:
                      type: object
                      required: [row, column, text]
                      properties:
                        row: {type: integer, description: "number of the row, from 1, as a spreadsheet counts"}
                        column: {type: string, description: "the heading; empty: the whole row or file"}
                        text: {type: string, description: "what is wrong, in the language of `lang`"}
                  more: {type: boolean, description: "the file has more than these 1,000 mistakes"}
                  needs_date_order: {type: boolean, description: "a date is ambiguous; repeat the request with `date_order`"}
                  ignored:
                    type: array
                    description: the columns that were not read; show them to the user before signing
                    items:
                      type: object
                      required: [row, position, column, text]
                      properties:
                        row: {type: integer, description: number of the row with the headings}
                        position: {type: integer, description: "number of the column, from 1"}
                        column: {type: string, description: "the heading in the file, shortened to 60 bytes; empty: the column has none"}
                        text: {type: string, description: "a warning, in the language of `lang`"}
                  flights:
                    type: array
                    description: the rows without a mistake, in order of departure
                    items:
                      type: object
                      required: [row, aircraft, from, from_pad, departure, to, to_pad, arrival, slot]
                      properties:
                        row: {type: integer, description: "number of the row, from 1, as a spreadsheet counts"}
                        aircraft: {type: string, description: id of the aircraft}
                        from: {type: string, description: name of the port of departure}
                        from_pad: {type: string, description: "pad of departure; empty: any"}
                        departure: {type: integer, format: int64, description: "time of the take-off, in ms since 1970"}
                        to: {type: string, description: name of the port of arrival}
                        to_pad: {type: string, description: "pad of arrival; empty: any"}
                        arrival: {type: integer, format: int64, description: "time of the landing, in ms since 1970"}
                        slot: {type: integer, nullable: true, description: "length of each slot in ms; null: each port's default"}
                        alternate_port: {type: string, description: "port to divert to, if the row names one"}
                        alternate_pad: {type: string, description: "pad at that port; empty: any"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/days/{port}:
    get:
      summary: The movements of one local day at a port, with those that have ended
      description: An answer has 200 at most, in order of start and id. A reservation that waits for a slot, was cancelled or has expired is no movement.
      parameters:
        - {name: port, in: path, required: true, schema: {type: string}, description: name of the port}
        - {name: at, in: query, schema: {type: integer}, description: "any time of the day; default: now"}
        - {name: before, in: query, schema: {type: integer, maximum: 43200000}, description: "also list the movements of so many ms before the day; default: 0"}
        - {name: after, in: query, schema: {type: integer, maximum: 43200000}, description: "also list the movements of so many ms after the day; default: 0"}
        - {name: pad, in: query, schema: {type: string}, description: "name of a pad; default: all"}
        - {name: ended, in: query, schema: {type: integer}, description: "0: only live reservations"}
        - {name: start, in: query, schema: {type: integer}, description: "`next.start` of the previous response, to continue a long list"}
        - {name: id, in: query, schema: {type: string}, description: "`next.id` of the previous response"}
      responses:
        "200":
          description: the day
          content:
            application/json:
              schema:
                type: object
                required: [as_of, port, unfinished, from, until, ended_since, movements, next]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  from: {type: integer, description: the start of the local day}
                  until: {type: integer, description: the end of the local day}
                  port: {$ref: "#/components/schemas/Port", description: the port and its pads}
                  unfinished:
                    type: array
                    description: closures in which reservations may be left; send `close_pad` with their number
                    items:
                      type: object
                      required: [pad, number]
                      properties:
                        pad: {type: string, description: name of the pad}
                        number: {type: integer, description: number of the closure}
                  ended_since: {type: integer, description: reservations that ended until this time may be missing}
                  movements: {type: array, items: {$ref: "#/components/schemas/Reservation"}, description: the reservations of the day}
                  next:
                    type: object
                    description: "cursor for the next page; null: this is the last page"
                    nullable: true
                    required: [start, id]
                    properties:
                      start: {type: integer, description: value for the parameter `start`}
                      id: {$ref: "#/components/schemas/Id", description: value for the parameter `id`}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/previews/{port}:
    parameters:
      - {name: port, in: path, required: true, schema: {type: string}, description: name of the port}
      - {name: pad, in: query, schema: {type: string}, description: "name of a pad; default: the port's first pad"}
      - {name: from, in: query, schema: {type: integer}, description: "a time of the first day; default, and at the earliest: now"}
      - {name: length, in: query, schema: {type: integer}, description: "ms of the slot that is priced; default: the port's duration"}
      - {name: movement, in: query, schema: {type: integer}, description: "1: a take-off; 2, the default: a landing"}
    get:
      summary: Seven days of a pad, hour by hour, with their prices
      description: Shows for each hour of seven days when the pad is open, and what a slot costs.
      responses:
        "200":
          description: the week
          content:
            application/json:
              schema:
                type: object
                required: [as_of, before]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  before: {$ref: "#/components/schemas/Week", description: the week under the present policy}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
    post:
      summary: A pad's week before and after a transaction, and the reservations that it concerns
      description: >-
        The body is an encoded `tx` of an operator or a controller, without an envelope or a signature. It has one `close_pad`, `open_pad`, `set_hours`, `set_price` or `set_holidays`.
        Nothing changes. A `close_pad` of this pad, or of all pads, is repeated with its number, as its owner will do.
        With `set_hours` or `set_holidays`, the port's reservations outside its hours are listed; they stay.
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200":
          description: the preview
          content:
            application/json:
              schema:
                type: object
                required: [as_of, before, after, receipt, affected, complete]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  before: {$ref: "#/components/schemas/Week", description: the week under the present policy}
                  after: {$ref: "#/components/schemas/Week", description: the week as it would be after the transaction}
                  receipt: {type: string, description: "in hexadecimal digits; empty: the ledger has executed this transaction"}
                  spelled: {type: string, description: "the hours of a `set_hours` without their condition, as the wallet writes them"}
                  complete: {type: boolean, description: "false: later reservations were not tried; the list has 1,000 at most"}
                  affected:
                    type: array
                    description: the reservations that the transaction concerns
                    items:
                      allOf:
                        - $ref: "#/components/schemas/Reservation"
                        - {type: object, required: [effect], properties: {effect: {type: string, enum: [stays, outside, revoked, diverted, in_air], description: "what would happen to the reservation; `in_air`: it stays, because its aircraft may be flying; `outside`: it stays, but lies outside the opening hours"}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/proposals:
    get:
      summary: Operations that wait for more keys of the authority
      description: Lists the operations that some keys of the authority have signed, but not yet as many as the network requires.
      responses:
        "200": {$ref: "#/components/responses/Proposals"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/blocks:
    get:
      summary: Final blocks, also old ones
      description: >-
        The answer can have fewer blocks than the limit: continue after the last
        one. An empty list means that there are no later blocks yet.
      parameters:
        - {name: from, in: query, required: true, schema: {type: integer, minimum: 1}, description: height of the first block}
        - {name: limit, in: query, schema: {type: integer, maximum: 100}, description: "largest number of results; default: the maximum"}
        - {name: newest, in: query, schema: {type: integer, maximum: 1048576}, description: "only the newest of these blocks, as far as they fit into so many bytes"}
      responses:
        "200":
          description: the blocks in order
          content:
            application/json:
              schema:
                type: object
                required: [blocks]
                properties:
                  blocks: {type: array, items: {$ref: "#/components/schemas/Block"}, description: "the blocks, in order of height"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/blocks/{height}:
    get:
      summary: One final block of any chain, with its signers
      description: >-
        perch-web fetches the block and its certificate from a node, and verifies both.
        404: no final block has this height yet. 410: the nodes that respond have deleted the block.
      parameters:
        - {name: height, in: path, required: true, schema: {type: integer}, description: height of the block}
        - {name: chain, in: query, schema: {type: string}, description: "name of a chain of the genesis; default: the chain of this server"}
      responses:
        "200":
          description: the block, without `changes`
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SignedBlock"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/locate/{id}:
    get:
      summary: The height of a block hash or of a transaction id
      description: >-
        The response comes from a node's index, and is not verified: fetch the block to confirm it.
        Several keys can use the same transaction id, so there can be several heights.
        In a network with many keys, the search for an id takes several requests.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: "the hash of a final block (64 hexadecimal digits), or the id of a transaction (32)"}
        - {name: chain, in: query, schema: {type: string}, description: "name of a chain of the genesis; default: the chain of this server"}
        - {name: next, in: query, schema: {type: integer}, description: "`next` of the previous response, to continue the search"}
      responses:
        "200":
          description: the matches, if any
          content:
            application/json:
              schema:
                type: object
                required: [heights, next, since]
                properties:
                  heights: {type: array, items: {type: integer}, description: "one for each match. The block of a transaction may not be final; 0: the transaction waits for a block"}
                  next: {type: integer, description: "cursor for the next request; 0: the search is complete"}
                  since: {type: integer, description: "the node has searched the blocks after this time, in ms since 1970; 1: all blocks; 0: unknown"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/history/{id}:
    get:
      summary: All changes of one reservation, live or ended
      description: The changes come from the evaluator, and are not verified. Each names its block. An unknown id has no changes.
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the reservation}
        - {name: next, in: query, schema: {type: integer}, description: "`next` of the previous response, to continue a long list"}
      responses:
        "200":
          description: up to 64 changes
          content:
            application/json:
              schema:
                type: object
                required: [chain, height, has_gaps, changes, next]
                properties:
                  chain: {$ref: "#/components/schemas/Chain", description: the chain that the evaluator executes}
                  height: {type: integer, description: height of the evaluator's newest block}
                  has_gaps: {type: boolean, description: "the list may be incomplete, because the evaluator lacks blocks or the ledger was restored from a backup"}
                  changes:
                    type: array
                    description: the changes, oldest first
                    items:
                      allOf:
                        - $ref: "#/components/schemas/Change"
                        - type: object
                          required: [height, time]
                          properties:
                            height: {type: integer, description: height of the block that made the change}
                            time: {type: integer, description: "time of that block, in ms since 1970"}
                  next: {type: integer, description: "cursor for the next request; 0: the list is complete"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "501": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/aircraft/{id}:
    get:
      summary: An aircraft's operator and live reservations
      description: An unknown aircraft has no operator and no reservations.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: "id of the aircraft, in either letter case"}
      responses:
        "200":
          description: the aircraft
          content:
            application/json:
              schema:
                type: object
                required: [as_of, aircraft, operator, reservations]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  aircraft: {type: string, description: the id as the ledger writes it}
                  operator: {type: string, nullable: true, description: "name of the operator that has registered the aircraft, or else has a live reservation for it"}
                  reservations: {type: array, items: {$ref: "#/components/schemas/Reservation"}, description: "up to 1,000 live reservations, in any order"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/aircraft-log/{id}:
    get:
      summary: An aircraft's reservations, also ended ones
      description: The list comes from the evaluator's flight log, and is not verified. In a closed network, it has only the reservations that concern the token's party.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: "id of the aircraft, in either letter case"}
        - {name: from, in: query, schema: {type: integer}, description: "only reservations that start at this time or later, in ms since 1970"}
        - {name: next, in: query, schema: {type: string}, description: "`next` of the previous response, to continue a long list"}
      responses:
        "200":
          description: up to 64 reservations
          content:
            application/json:
              schema:
                type: object
                required: [chain, height, has_gaps, reservations, next]
                properties:
                  chain: {$ref: "#/components/schemas/Chain", description: the chain that the evaluator executes}
                  height: {type: integer, description: height of the evaluator's newest block}
                  has_gaps: {type: boolean, description: "the list may be incomplete, because the evaluator lacks blocks or the ledger was restored from a backup"}
                  reservations:
                    type: array
                    description: the reservations, in order of start
                    items:
                      type: object
                      required: [reservation, port, pad, start, end, state]
                      properties:
                        reservation: {$ref: "#/components/schemas/Id", description: id of the reservation}
                        port: {type: string, description: name of the port}
                        pad: {type: string, description: name of the pad}
                        start: {type: integer, description: "start of the slot, in ms since 1970"}
                        end: {type: integer, description: "end of the slot, in ms since 1970"}
                        state: {$ref: "#/components/schemas/State", description: state of the reservation}
                  next: {type: string, description: "cursor for the next request; empty: the list is complete"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "501": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/statement.csv:
    get:
      summary: The prices of a month, as `perch-wallet statement --csv` prints them
      description: |
        The lines come from the evaluator, and are not verified. Each names the
        transaction that proves it. Give one of `operator` and `port`.
      parameters:
        - {name: month, in: query, required: true, schema: {type: string}, description: "like 2027-01, in the local time of each port"}
        - {name: operator, in: query, schema: {type: string}, description: a present or former public key of the operator}
        - {name: port, in: query, schema: {type: string}, description: name of the port}
        - {name: partial, in: query, schema: {type: integer, maximum: 1}, description: "1: send the file although the evaluator lacks blocks; its name then ends with -partial.csv"}
      responses: &download
        "200":
          description: the whole file (RFC 4180) in UTF-8 with a byte order mark, with Content-Length; 24 MiB at most
          content:
            text/csv:
              schema: {type: string}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"} # role
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"} # old_blocks, too_long
        "501": {$ref: "#/components/responses/Error"} # no_evaluator
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/flight-log.csv:
    get:
      summary: A flight log, as `perch-wallet history --csv` prints it
      description: The lines come from the evaluator, and are not verified. Give one of `operator`, `port` and `aircraft`. In a closed network, an aircraft's log has only the lines that concern the token's party.
      parameters:
        - {name: operator, in: query, schema: {type: string}, description: a present or former public key of the operator}
        - {name: port, in: query, schema: {type: string}, description: name of the port}
        - {name: aircraft, in: query, schema: {type: string}, description: id of the aircraft}
        - {name: from, in: query, schema: {type: string}, description: "the first day, like 2027-01-01, in the local time of each port"}
        - {name: to, in: query, schema: {type: string}, description: the last day}
        - {name: partial, in: query, schema: {type: integer, maximum: 1}, description: "1: send the file although the evaluator lacks blocks; its name then ends with -partial.csv"}
      responses: *download
  /api/v1/calendars/{operator}:
    get:
      summary: The parameters of an operator's `/api/v1/calendar.ics`
      description: In a closed network, only that operator's own keys and devices get them. Each key gets its own secret, which works only while that key is enrolled.
      parameters:
        - {name: operator, in: path, required: true, schema: {$ref: "#/components/schemas/Hash"}, description: a present or former public key of the operator}
      responses:
        "200":
          description: the parameters
          content:
            application/json:
              schema:
                type: object
                required: [as_of, operator, secret, may_renew]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  operator: {$ref: "#/components/schemas/Hash", description: value for the calendar's parameter `operator`}
                  secret: {type: string, nullable: true, description: "null: the network is open, and the address needs none"}
                  may_renew: {type: boolean, description: "true: the token's key can change the secret, with the operation `renew_calendar`"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/calendar.ics:
    get:
      summary: An operator's reservations, as a calendar to subscribe to (RFC 5545)
      description: |
        One event for each reservation, in UTC. An event keeps its UID, and its
        SEQUENCE grows with each change. A reservation that ends without being
        used, such as a cancelled or a displaced one, is left out, so subscribers
        delete it. The used ones stay as long as `/api/v1/flights` has them.
      parameters:
        - {name: operator, in: query, required: true, schema: {type: string}, description: a present or former public key of the operator}
        - {name: secret, in: query, schema: {type: string}, description: "from `/api/v1/calendars/{operator}`; it takes the place of a token"}
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: "language of the events; default: en"}
      responses:
        "200":
          description: all events; 50,000 at most
          content:
            text/calendar:
              schema: {type: string}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"} # secret, role
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"} # too_long
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/events:
    get:
      summary: Final blocks as they come, and news of the nodes
      description: |
        Server-sent events. `data` is one JSON object.

        | event | data | |
        |---|---|---|
        | `block` | `Block` | The next final block, without gaps and doubles. Its `id` is the height and 16 digits of the hash, like `52-9f86d081884c7d65`. After a lost connection, send it as `Last-Event-ID`; browsers do so. If the nodes were restored, and have another block at that height, the answer is 410 with the error `restored`. For a block that has left the stream, the error is `not_found`; then compare your hash with the next block's `parent` yourself. |
        | `status` | `Node` | A node's report: once a second, and at changes. |
        | `recent` | `Recent` | A node's newest blocks, also those that are not final. |
        | `node`, `role`, `fork`, `reorganisation`, `engine`, `alarm` | `Happening` | A new connection first repeats the last 64. |

        A new connection begins with `status` and `recent` of every node.

        A busy network has megabytes of blocks a second. With `brief`, whole blocks
        take 50 kB a second at most. In place of the others come, ten times a second:

        | event | data |
        |---|---|
        | `skipped` | `Skipped` |
        | `block` | that last block, with two transactions at most; `changes` is null |

        A brief stream that cannot continue at `from` begins later. After a gap,
        read `/api/v1/changes`.
      parameters:
        - {name: brief, in: query, schema: {type: integer, enum: [0, 1]}, description: "1: limit whole blocks to 50 kB a second, and summarise the others; default: 0"}
        - {name: from, in: query, schema: {type: integer}, description: "height of the first block; default: the next one"}
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: "`id` of the last block that you have"}
      responses:
        "200": {description: the events, content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/events/topics:
    get:
      summary: Which of some parties, flights and ports have changed
      description: |
        Server-sent events, whose size does not depend on the rest of the network. Each topic
        has a version. If it differs from the last one that you have seen, load the data again.

        | topic | changes with |
        |---|---|
        | `party/KEY` | the party of this key: its record, devices, profile and aircraft; the protocol version |
        | `flights/KEY` | each reservation of the operator of this key |
        | `flight/ID` | each reservation with the operator and aircraft of this one |
        | `port/NAME` | the port's settings, pads, stops, closures, location, profile and readiness |
        | `timetable/NAME` | the port's reservations, waiting lists, hours, rules and prices |

        | event | data | |
        |---|---|---|
        | `heartbeat` | `Heartbeat` | At first, every 3 to 4 seconds, and when `working` changes. |
        | `changed` | `Changed` | At first all topics, then those with another version; ten times a second at most. |

        You may watch something that does not exist yet. A version can change without a visible cause.
        It does not change with time alone, as when a closure begins or a device expires.
      parameters:
        - {name: watch, in: query, schema: {type: string}, description: "up to 128 topics, with commas between them"}
      responses:
        "200": {description: the events, content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/events/flights/{id}:
    get:
      summary: One reservation, about three times a second, for its pilot
      description: |
        Server-sent events. The stream ends if the server no longer has the reservation.

        | event | data |
        |---|---|
        | `flight` | the answer of `/api/v1/flights/{id}` |
        | `times` | Only with `brief`: `uptime`, `started`, `now`, `age`, `as_of` and `version`. All else is as in the last `flight`, which has the same `version`. |
        | `certified` | `height`, and as `certified` the hexadecimal answer of `/api/v1/certified/{height}`: a new block with a request or a clearance of this reservation. It may be left out. |

        An event can be delayed on its way, so its arrival says nothing about its age.
        Request `/api/v1/flights/{id}` every few seconds, too. An event whose `uptime` is
        700 more than that answer's was made at least 700 ms after you sent the request.
      parameters:
        - {name: brief, in: query, schema: {type: integer, enum: [0, 1]}, description: "1: send `times` in place of an unchanged `flight`; default: 0"}
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the reservation}
      responses:
        "200": {description: the events, content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/transactions:
    post:
      summary: Submit a signed transaction
      description: >-
        The body is the signed envelope, as `perch_sign` of libperch and section 6
        of schemas/protocol.md make it. You can send the same one again at any time.
      security: []
      parameters:
        - {name: wait, in: query, schema: {type: string, enum: [received, ordered, final]}, description: "how far the transaction must be before the answer comes; default: final"}
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200": {$ref: "#/components/responses/Transaction"}
        "400": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "422": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/transactions/{wallet}/{id}:
    get:
      summary: How far a transaction has come
      description: Returns the status of a transaction, and its result once it is in a block. Use it after a timeout.
      parameters:
        - {name: wallet, in: path, required: true, schema: {$ref: "#/components/schemas/Hash"}, description: public key that has signed the transaction}
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the transaction}
      responses:
        "200": {$ref: "#/components/responses/Transaction"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/genesis:
    get:
      summary: The genesis file
      description: Its hash is the network id, and the `ETag`. Compare that with the id that your authority has published.
      security: []
      responses:
        "200": {description: the file, content: {application/octet-stream: {}}}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/members:
    get:
      summary: All changes of the members since the genesis, with their proofs
      description: The same bytes as in the file `GENESIS.members` (schemas/protocol.md, section 8). Without a change, there are none.
      responses:
        "200": {description: the file, content: {application/octet-stream: {}}}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/certified/{height}:
    get:
      summary: A final block with its certificate
      description: >-
        The message `certified` (schemas/protocol.md, section 8). With the genesis and the
        changes of the members, it proves the block's transactions and receipts. 404: no node
        that answers has the block, or this server has neither seen it nor answered with its height.
      parameters:
        - {name: height, in: path, required: true, schema: {type: integer}, description: height of a final block}
      responses:
        "200": {description: the message, content: {application/octet-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/refusals:
    get:
      summary: Why an operation can be refused, in English and Japanese
      description: Returns an object that maps each refusal code to its sentences.
      security: []
      responses:
        "200":
          description: the sentences by name
          content:
            application/json:
              schema:
                type: object
                additionalProperties:
                  type: object
                  required: [en, ja]
                  properties:
                    en: {type: string, description: the sentence in English}
                    ja: {type: string, description: the sentence in Japanese}
                    faults:
                      type: object
                      description: "of `bad_rule`: the sentences for each `fault` of an outcome"
                      additionalProperties: {type: object, required: [en, ja], properties: {en: {type: string, description: the sentence in English}, ja: {type: string, description: the sentence in Japanese}}}
        "503": {$ref: "#/components/responses/Error"}
  /healthz:
    get:
      summary: Can perch-web serve the present state?
      description: >-
        For load balancers and readiness probes. perch-web is healthy if its state
        lacks no final block for more than 10 seconds, enough voters keep up for
        the next one, no transactions have waited 5 seconds for it, and the ledger's time is not far ahead of the clock.
        `warnings` names what is wrong, but stops nothing yet. A restart of perch-web fixes neither, so a liveness probe
        should read `/metrics` instead.
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "503": {$ref: "#/components/responses/Health"}
  /metrics:
    get:
      summary: Numbers about the network, its nodes and perch-web, for Prometheus
      description: Returns all metrics in the Prometheus text format. It needs no token, also in a closed network.
      security: []
      responses:
        "200": {description: Prometheus' text format, content: {text/plain: {}}}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/demo/{command}:
    post:
      summary: Cut links and stop nodes of a demo cluster, or get the key file of one of its parties
      description: Runs a command of run/cluster.sh. It works only if perch-web has the settings `control` and `token`.
      security: []
      parameters:
        - {name: command, in: path, required: true, schema: {type: string, enum: [cut, heal, key, kill, stop, restart]}, description: the command of run/cluster.sh}
        - {name: a, in: query, schema: {type: string}, description: "a node, or several with commas between them (not for heal); key: an operator or a port"}
        - {name: b, in: query, schema: {type: string}, description: "cut: another node; or all, which cuts the nodes off from all others, but not from each other"}
        - {name: X-Perch-Token, in: header, required: true, schema: {type: string}, description: from the address that run/cluster.sh prints}
      responses:
        "200":
          description: done
          content:
            application/json:
              schema: {type: object, required: [text], properties: {text: {type: string, description: the output of the command}}}
        "400": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "409": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
  responses:
    Error:
      description: what happened, and what to do
      content:
        application/json:
          schema:
            type: object
            required: [error, text]
            properties:
              error: {type: string, description: "a word that never changes"}
              text: {type: string, description: "the cause, then the fix"}
    Health:
      description: "ok, or the reasons why not"
      content:
        application/json:
          schema:
            type: object
            required: [status]
            properties:
              status: {type: string, enum: [ok, unhealthy], description: the result of the check}
              reasons:
                type: array
                description: why the server is unhealthy
                items:
                  type: object
                  required: [error, text]
                  properties:
                    error: {type: string, enum: [behind, quorum, leader, stalled, time], description: a code that never changes}
                    text: {type: string, description: "the cause, then the fix"}
              warnings:
                type: array
                description: problems that stop nothing yet
                items:
                  type: object
                  required: [error, text]
                  properties:
                    error: {type: string, enum: [replay_cache_full], description: a code that never changes}
                    text: {type: string, description: "the cause, then the fix"}
    Status:
      description: the network and its nodes
      content:
        application/json:
          schema:
            type: object
            required: [network, release, chain, engine, next_engine, next_engine_from, chains, height, stale, now, ahead, final, alarms, alarm, demo, nodes]
            properties:
              network:
                type: object
                description: the network that this server follows
                required: [name, id]
                properties: {name: {type: string, description: name in the genesis}, id: {$ref: "#/components/schemas/Hash", description: "the network id: the hash of the genesis"}}
              release: {type: string, description: software release of perch-web}
              chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
              engine: {type: string, nullable: true, enum: [raft, pow, bft, etcd, unknown, null], description: "makes the next blocks; null: no node has answered yet"}
              next_engine: {type: string, nullable: true, enum: [raft, pow, bft, etcd, unknown, null], description: "null: no change of the engine is planned"}
              next_engine_from: {type: integer, description: "height of the first block of `next_engine`, or 0"}
              chains: {type: array, items: {$ref: "#/components/schemas/ChainTotals"}, description: "each chain of the genesis; a network that compares engines has a second, mined one"}
              height: {type: integer, description: newest verified block}
              stale: {type: boolean, description: "true: the server receives no blocks or is catching up, so the data may be out of date"}
              now: {type: integer, description: the server's clock}
              ahead: {type: integer, description: "milliseconds by which the ledger's time is ahead of the clock, if transactions expire because of it; else 0"}
              replay_cache_full: {type: integer, description: "used part of the ledger's replay cache, in percent, from about half on; else 0"}
              final:
                type: object
                description: the quorum for a final block
                required: [signatures_needed, voters, voters_up]
                properties:
                  signatures_needed: {type: integer, description: number of signatures that a final block needs}
                  voters: {type: integer, description: number of nodes that may vote}
                  voters_up: {type: integer, description: number of voters that are up and sign blocks}
              alarms: {type: integer, description: number of alarms since perch-web started}
              alarm: {type: string, nullable: true, description: "text of the last alarm; null: none"}
              demo: {type: boolean, description: "true: /api/v1/demo works here"}
              nodes: {type: array, items: {$ref: "#/components/schemas/Node"}, description: the last report of each node}
    Ports:
      description: the ports
      content:
        application/json:
          schema:
            type: object
            required: [as_of, total, found, more, ports]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
              total: {type: integer, description: number of ports in the network}
              found: {type: integer, description: number of ports that match the filters}
              more: {type: boolean, description: "true: others follow; ask again with a higher `skip`"}
              ports: {type: array, items: {$ref: "#/components/schemas/Port"}, description: the ports of this page}
    Reservations:
      description: reservations
      content:
        application/json:
          schema:
            type: object
            required: [as_of, reservations, more, next]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
              reservations: {type: array, items: {$ref: "#/components/schemas/Reservation"}, description: the reservations of this page}
              more: {type: boolean, description: "true: there are more than the limit"}
              next: {type: string, nullable: true, description: "ask again with this as `after` for the others; null: there are none"}
    Policy:
      description: the policy of a port
      content:
        application/json:
          schema:
            allOf:
              - $ref: "#/components/schemas/Policy"
              - type: object
                required: [as_of, port, week]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
                  port: {type: string, description: name of the port}
                  week:
                    type: object
                    description: when neither hours nor a rule refuses every request of tier 0, on seven local days from today on
                    required: [days, pads, lacking_year]
                    properties:
                      days: {type: array, items: {type: integer}, description: "the start of each day, and the end of the last one"}
                      lacking_year: {type: integer, description: "not 0: the holidays of this year are needed within 90 days, and missing"}
                      pads:
                        type: array
                        description: the open periods of each pad
                        items:
                          type: object
                          required: [pad, until, open]
                          properties:
                            pad: {type: string, description: "empty: each pad that is not listed"}
                            until: {type: integer, description: "the end of the week; earlier beyond 64 times, or if the rules take too much work"}
                            open:
                              type: array
                              description: the periods in which the pad is open
                              items: {type: object, required: [from, until], properties: {from: {type: integer, description: "start of the period, in ms since 1970"}, until: {type: integer, description: "end of the period, in ms since 1970"}}}
    Forbidden:
      description: the hours and then the rules of each port that forbid a time, in order of port and name
      content:
        application/json:
          schema:
            type: object
            required: [as_of, rules, more, next]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
              rules:
                type: array
                description: the hours and rules that forbid some time of the period
                items:
                  type: object
                  required: [port, name, pad, text, text_ja, times]
                  properties:
                    port: {type: string, description: name of the port}
                    name: {type: string, description: name of the hours or the rule}
                    pad: {type: string, description: "empty: all pads"}
                    text: {type: string, description: the owner's explanation}
                    text_ja: {type: string, description: "the explanation in Japanese, or empty"}
                    times:
                      type: array
                      description: in order, and cut off at `from` and `to` of the request
                      items: {type: object, required: [from, until], properties: {from: {type: integer, description: "start of the period, in ms since 1970"}, until: {type: integer, description: "end of the period, in ms since 1970"}}}
              more: {type: boolean, description: "true: there are more ports"}
              next: {type: string, nullable: true, description: "ask again with this as `after` for the others; null: there are none"}
    Proposals:
      description: the operations that wait, oldest first
      content:
        application/json:
          schema:
            type: object
            required: [as_of, needed, proposals]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
              needed: {type: integer, description: number of keys that must sign}
              proposals:
                type: array
                description: the open proposals, oldest first
                maxItems: 16
                items:
                  type: object
                  required: [hash, until, approvers, op_count, ops]
                  properties:
                    hash: {$ref: "#/components/schemas/Hash", description: hash that identifies the proposal}
                    until: {type: integer, description: the other keys must sign before this time}
                    approvers:
                      type: array
                      description: the keys that have signed
                      items: {type: object, required: [name, key], properties: {name: {type: string, description: name of the authority's key}, key: {$ref: "#/components/schemas/Hash", description: the public key}}}
                    op_count: {type: integer, description: "0: not known, because perch-web began with a later state; `perch-wallet proposals` asks the evaluator"}
                    ops: {type: array, maxItems: 8, items: {type: string}, description: "the first operations, as lines for people"}
    Transaction:
      description: the transaction's outcome so far
      content:
        application/json:
          schema:
            type: object
            required: [id, wallet, status, as_of, as_of_time]
            properties:
              id: {$ref: "#/components/schemas/Id", description: id of the transaction}
              wallet: {$ref: "#/components/schemas/Hash", description: public key that has signed the transaction}
              status: {type: string, enum: [unknown, received, ordered, final], description: how far the transaction has come; only `final` cannot be reverted}
              code: {type: string, description: "`granted`, or why the whole transaction was refused"}
              height: {type: integer, description: height of the block that contains the transaction}
              block: {$ref: "#/components/schemas/Hash", description: hash of that block}
              proved: {type: boolean, description: a quorum has signed the block}
              ops: {type: array, items: {$ref: "#/components/schemas/Outcome"}, description: the result of each operation}
              as_of: {type: integer, description: height of the block up to which the answer is current}
              as_of_time: {type: integer, description: "status unknown: the transaction is in no block up to this time"}
              since: {type: integer, description: "status unknown: an older block may have it, because no node that answers has all of them. 1: none has it; if its valid_until is not after as_of_time, it cannot take effect any more. 0: not known"}
  schemas:
    Hash: {type: string, pattern: "^[0-9a-fA-F]{64}$", description: A request may use either letter case. Responses always use lower case.}
    Id: {type: string, pattern: "^[0-9a-fA-F]{32}$", description: A request may use either letter case. Responses always use lower case.}
    Chain: {type: string, description: "the name that the genesis gives to the chain, such as main"}
    Engine: {type: string, enum: [raft, pow, bft, etcd, unknown], description: "makes the blocks; can change while the ledger runs"}
    State: {type: string, enum: [none, held, confirmed, cleared, occupied, overstay, contingent, waitlisted, released, cancelled, expired, no_show, preempted, revoked]}
    PartyKey:
      type: object
      nullable: true
      required: [key, role, since, until, label]
      properties:
        key: {$ref: "#/components/schemas/Hash", description: the public key}
        role: {type: string, enum: [manage, book, fly, control, wired, removed, replaced], description: what the device may sign; `removed` and `replaced` keys sign nothing}
        since: {type: integer, description: "when it was added, or last changed"}
        until: {type: integer, description: "when it ends, or was removed or replaced; 0: it has no end"}
        label: {type: string, description: "name of the device, for people"}
    AsOf:
      type: object
      description: the block from whose state the answer was read
      required: [height, hash, time, stale]
      properties:
        height: {type: integer, description: height of the block}
        hash: {$ref: "#/components/schemas/Hash", description: hash of the block}
        time: {type: integer, description: "time of the block, in ms since 1970"}
        stale: {type: boolean, description: "true: the server receives no blocks or is catching up, so the data may be out of date"}
    Profile:
      type: object
      required: [name, display_name, telephone]
      properties:
        name: {type: string, description: unique name of the port or operator}
        display_name: {type: string, nullable: true, description: "for people, in any script; it need not be unique, so show `name`, too"}
        telephone: {type: string, nullable: true, description: "telephone number; null: not set"}
    Readiness:
      type: string
      enum: [ready, unknown, silent, ledger, clock, key, disk, pads, waiting, unlisted, other]
      description: "`unknown`: the port sends the nodes no heartbeats, or too few nodes answer. Each word after it is a cause for which the port is not ready"
    Port:
      type: object
      required: [name, display_name, telephone, controller, lead, before, after, duration, hold, no_show, readiness, pads, without_pad]
      properties:
        name: {type: string, description: unique name of the port}
        display_name: {type: string, nullable: true, description: "name for people, in any script; null: not set"}
        telephone: {type: string, nullable: true, description: "telephone number; null: not set"}
        controller: {$ref: "#/components/schemas/Hash", description: public key of the port's controller}
        lead: {type: integer, description: ms from now to the earliest start}
        before: {type: integer, description: "buffer before a slot, ms"}
        after: {type: integer, description: "buffer after a slot, ms"}
        duration: {type: integer, description: "default length of a slot, ms"}
        hold: {type: integer, description: "ms in which a reservation must be confirmed; 0: it is confirmed at once"}
        latitude: {type: number, description: "degrees north; absent: unknown"}
        longitude: {type: number, description: degrees east}
        no_show: {type: integer, description: "ms from its start that an unused slot is kept; 0: to its end"}
        readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft now; no part of the ledger}
        pads: {type: array, items: {$ref: "#/components/schemas/Pad"}, description: the pads of the port}
        without_pad: {type: array, maxItems: 64, items: {type: string}, description: "the ids of the landings of the next 2 hours that are in the air or cleared, and whose pad is stopped, closed, unusable or taken when they are due"}
    Pad:
      type: object
      required: [name, group, open, blocked, stops, closures, lock, reports, standing, unusable, unusable_until, incursions]
      properties:
        name: {type: string, description: name of the pad}
        group: {type: string, nullable: true, description: pads of one group share an approach}
        latitude: {type: number, description: "the pad's position, in degrees north; absent: the port has stated none"}
        longitude: {type: number, description: degrees east}
        elevation: {type: number, description: metres above mean sea level}
        open: {type: boolean, description: "false: the genesis has closed the pad, and nobody has opened it. Other closures are in `closures`"}
        blocked: {type: boolean, description: "after an incursion, until the pad is measured empty"}
        stops: {type: array, maxItems: 8, items: {$ref: "#/components/schemas/Stop"}, description: "the stops of the port's staff. While a pad has one, nothing is cleared there"}
        closures: {type: array, maxItems: 8, items: {$ref: "#/components/schemas/Closure"}, description: "the closures of the port and of the authority; each can be over"}
        lock: {$ref: "#/components/schemas/Lock", description: "the lock of the pad's last clearance, until the port reports what has happened"}
        reports: {type: integer, description: "`sequence` of the pad's last counted report of a movement"}
        standing: {$ref: "#/components/schemas/Standing", description: "what stands on the pad, until `departed` or `vacated`"}
        unusable: {type: string, nullable: true, description: "the fault that the pad's device has reported, until unusable_until"}
        unusable_until: {type: integer, description: "end of the port's last report that the pad is unusable, or of its last stop, in ms since 1970"}
        incursions: {type: integer, description: number of incursions on this pad so far}
    Standing:
      description: the last report that something stands on a pad, by `landed` or `placed`. It needs no reservation
      type: object
      nullable: true
      required: [aircraft, time, by_person, until]
      properties:
        aircraft: {type: string, description: "id of the aircraft; empty: not identified"}
        time: {type: integer, description: "when a device saw it land, or else the time of the report, in ms since 1970"}
        by_person: {type: boolean, description: "a person has reported it, so no landing is cleared on the pad"}
        until: {type: integer, nullable: true, description: "no take-off is cleared for a landing here that starts by this time, in ms since 1970. It is the start of the standing aircraft's own take-off. null: it has booked none; 0: the report hinders no take-off"}
    Lock:
      description: while a pad has a lock, no other aircraft is cleared in its group. Only `departed`, `landed` or `unused` with its number ends it
      type: object
      nullable: true
      required: [number, first, reservation, wallet, aircraft, movement, from, until, withdrawn, by_operator, unseen]
      properties:
        number: {type: integer, description: "number of the lock on its pad; a renewal takes the next one"}
        first: {type: integer, description: its number before it was renewed}
        reservation: {$ref: "#/components/schemas/Id", description: "the reservation that was cleared; it may have moved or ended since"}
        wallet: {$ref: "#/components/schemas/Hash", description: public key of the operator}
        aircraft: {type: string, description: id of the aircraft}
        movement: {type: string, enum: [departure, arrival], description: the movement that was cleared}
        from: {type: integer, description: "time of the clearance, in ms since 1970"}
        until: {type: integer, description: "end of the clearance, in ms since 1970"}
        withdrawn: {type: integer, description: "when the clearance was withdrawn or ran out; 0: it is in force"}
        by_operator: {type: boolean, description: "the operator has given the clearance up, as by an abort or a go-around"}
        unseen: {type: boolean, description: the clearance is for the emergency of a flight that no port has seen leave}
    Stop:
      description: one key's stop of a pad. It lasts until `release_stop` names its number
      type: object
      required: [number, key, reason, since]
      properties:
        number: {type: integer, description: "number of the stop within its port; a stop of all pads has the same one on each"}
        key: {type: string, nullable: true, description: "the key that has signed it, whose label `/api/v1/parties/{key}` has; null: further keys beyond 7 share it, and only an override ends it"}
        reason: {type: string, description: "why the pad is stopped, for people"}
        since: {type: integer, description: "time of its block, in ms since 1970"}
    Closure:
      description: one closure of a pad. It lasts until its end, or until `open_pad` names its number
      type: object
      required: [number, by_authority, planned, reason, from, until]
      properties:
        number: {type: integer, description: "number of the closure within its port; a closure of all pads has the same one on each"}
        by_authority: {type: boolean, description: "true: the authority has closed the pad; false: the port has"}
        planned: {type: boolean, description: "true: a planned closure; false: an immediate closure"}
        reason: {type: string, description: "why the pad is closed, for people; it can be empty"}
        from: {type: integer, description: "start of the period, in ms since 1970"}
        until: {type: integer, description: "end of the period, in ms since 1970"}
    Policy:
      description: the hours, rules and prices of a port, and its local time
      type: object
      required: [has_local_time, offset, changes, hours, rules, prices, holidays, authority_holidays]
      properties:
        has_local_time: {type: boolean, description: "false: nobody has set it, and it is UTC"}
        offset: {type: integer, description: "minutes east of UTC, before the first change"}
        changes:
          type: array
          description: "changes of the offset, in order of time"
          items: {type: object, required: [at, offset], properties: {at: {type: integer, description: "time of the change, in ms since 1970"}, offset: {type: integer, description: minutes east of UTC from then on}}}
        holidays: {type: array, items: {type: string}, description: "holidays that the port's controller has set, like 2027-01-01"}
        authority_holidays: {type: array, items: {type: string}, description: holidays that the authority has set}
        hours:
          type: array
          description: the opening hours
          items: {allOf: [{$ref: "#/components/schemas/Clause"}, {required: [open, when, text, text_ja]}]}
        rules:
          type: array
          description: the rules that can refuse a request
          items: {allOf: [{$ref: "#/components/schemas/Clause"}, {required: [when, text, text_ja]}]}
        prices:
          type: array
          description: the prices
          items: {allOf: [{$ref: "#/components/schemas/Clause"}, {required: [formula, currency]}]}
        notice: {type: integer, description: "notice period in ms: time that is given back at least this far ahead is free"}
        weather: {$ref: "#/components/schemas/Weather", description: "the last report of the port's devices"}
        weather_by_hand: {$ref: "#/components/schemas/Weather", description: "the last report of a person"}
    Weather:
      type: object
      description: a report, with the values that were measured. Rules use it for an hour, and read the worse value of two reports
      required: [measured]
      properties:
        measured: {type: integer, description: "time of the measurement, in ms since 1970"}
        wind: {type: integer, description: wind speed in m/s}
        gust: {type: integer, description: speed of gusts in m/s}
        rain: {type: integer, description: rainfall in mm/h}
        visibility: {type: integer, description: visibility in m}
    Clause:
      type: object
      description: opening hours, a rule or a price of a port
      required: [name, pad, from, until, by_authority]
      properties:
        name: {type: string, description: "name of the hours, rule or price"}
        open: {type: string, description: "of hours: in the notation of OpenStreetMap's opening_hours"}
        when: {type: string, description: "of a rule: it refuses if this is true, or has no value. Of hours: the requests that they are for; empty: all"}
        text: {type: string, description: "of a rule: its owner's words"}
        text_ja: {type: string, description: "the same in Japanese, or empty"}
        formula: {type: string, description: the expression that computes a price}
        currency: {type: string, description: "of a price; empty: not named"}
        pad: {type: string, description: "empty: all pads"}
        from: {type: integer, description: "time from which the clause applies, in ms since 1970"}
        until: {type: integer, description: "time until which the clause applies; 0: no end"}
        by_authority: {type: boolean, description: "true: the port's controller cannot change it"}
    Reservation:
      type: object
      required: [reservation, port, pad, start, end, state, wallet, operator, aircraft, version, movement, pair, tier, until, asked, nonce, airborne, on_pad, disputed, presumed, delayed, stranded, unreported, seen, emergency, insists, unidentified, went_around]
      properties:
        reservation: {$ref: "#/components/schemas/Id", description: id of the reservation}
        port: {type: string, description: name of the port}
        pad: {type: string, description: name of the pad}
        start: {type: integer, description: "start of the slot, in ms since 1970"}
        end: {type: integer, description: "end of the slot, in ms since 1970"}
        state: {$ref: "#/components/schemas/State", description: state of the reservation}
        wallet: {$ref: "#/components/schemas/Hash", description: public key of the operator}
        operator: {type: string, nullable: true, description: name of the operator}
        aircraft: {type: string, nullable: true, description: "id of the aircraft; null: not named"}
        version: {type: integer, description: 1 at first; each new state or window adds 1}
        movement: {type: string, enum: [any, departure, arrival], description: "whether the slot is for a take-off, a landing or either"}
        pair: {type: string, nullable: true, description: the other half of the flight}
        tier: {type: integer, description: "priority tier, 0 to 7; a higher tier can displace a lower tier"}
        until: {type: integer, description: "held: confirm it before; cleared: end of the clearance; else 0"}
        asked: {type: integer, description: "time of the open request for a clearance, or 0. An emergency's request stays open while it is cleared"}
        nonce: {type: integer, description: "number of the last request for a clearance or emergency, which the ledger counts; 0: none"}
        unanswered: {type: integer, description: "only in an operator's flights, and in a day's ended movements. Not 0: this `no_show`, or its take-off, asked for a clearance at that time, and got none"}
        withdrawn: {type: boolean, description: "only where `unanswered` is. The port or the authority withdrew the last clearance of this `no_show`, or of its take-off"}
        airborne: {type: boolean, description: "an arrival whose aircraft may be in the air: its take-off was cleared"}
        on_pad: {type: boolean, description: "a contingent one whose aircraft is on the pad"}
        disputed: {type: boolean, description: "airborne, but a port reports that the aircraft is on the ground there"}
        presumed: {type: boolean, description: "a take-off that has its pair only while it is unreported"}
        delayed: {type: boolean, description: "the weather has cost this landing a window, and refuses no further one"}
        stranded: {type: boolean, description: "a take-off whose landing was taken away"}
        unreported: {type: boolean, description: "a take-off that was cleared; its port has not reported whether the aircraft left"}
        seen: {type: boolean, description: a port has reported this flight's take-off}
        emergency: {type: boolean, description: "the window is that of an emergency, and is not over. The state is `contingent` while it waits, and then `cleared`"}
        insists: {type: boolean, description: the emergency opens a pad that was closed before it}
        unidentified: {type: boolean, description: "something has come onto the pad under this landing's clearance, and may not be its aircraft. After the pad is vacated, the landing stays `contingent` for 15 minutes; show it as landed"}
        went_around: {type: boolean, description: the next request to land needs the present `version`}
        terms: {$ref: "#/components/schemas/Terms", description: the agreed price}
    Flight:
      allOf:
        - $ref: "#/components/schemas/Reservation"
        - type: object
          description: a reservation as it is now, or as it has ended. The server knows no change from before its own start
          required: [alternate_port, alternate_pad, change, setback, booked_in, booked_at, granted_in, reassigned_in, own_length, cleared_in, uncleared_in, asked_in, may_start_until]
          properties:
            alternate_port: {type: string, nullable: true, description: "port to divert to; null: no alternate"}
            alternate_pad: {type: string, nullable: true, description: "pad to divert to; null: no alternate"}
            change: {$ref: "#/components/schemas/FlightChange", description: the last change of the reservation}
            setback: {$ref: "#/components/schemas/FlightChange", description: "the last change that took something away, and that the operator has not asked for"}
            booked_in: {type: integer, description: "height of the block that has made it; 0: not known"}
            booked_at: {type: integer, description: "time of that block, in ms since 1970; 0: not known"}
            granted_in: {type: integer, description: height of the last block with a receipt that gives it a window}
            reassigned_in: {type: integer, description: "height of the last block that gave its flight to another aircraft; 0: none"}
            own_length: {type: integer, description: "ms of its window without a turnaround, which is time added to reach the aircraft's next take-off; 0: not known"}
            cleared_in: {type: integer, description: "height of the block with its last clearance, or 0"}
            uncleared_in: {type: integer, description: "height of the last block that refused its port's `clear`, or 0"}
            asked_in: {type: integer, description: "height of the block with its last request for a clearance or emergency, or 0"}
            may_start_until: {type: integer, description: "until then, the pad may obey an order to take off, even if the reservation has ended. 0: no take-off was cleared, or the port has reported its outcome"}
    DryRun:
      type: object
      required: [receipt, quotes, fees]
      properties:
        receipt: {type: string, description: "the encoded `receipt`, in hexadecimal digits"}
        quotes:
          type: array
          description: "what each operation costs, whatever its limits are; null: it has no price"
          items:
            oneOf: [{$ref: "#/components/schemas/Quote"}, {type: object, nullable: true, enum: [null]}]
        fees:
          type: array
          description: what the wallet still pays for the windows that it cancels, moves or shortens
          items:
            type: object
            required: [port, amount, currency]
            properties:
              port: {type: string, description: name of the port}
              amount: {type: integer, description: "the fee, in `currency`"}
              currency: {type: string, description: "currency code, like JPY; empty: not named"}

    PlanRequest:
      type: object
      description: a field that is missing or null is 0, false or empty
      required: [wallet, action]
      properties:
        wallet: {$ref: "#/components/schemas/Hash", description: "the key that will sign: an operator's, or that of its device"}
        action: {type: string, enum: [book, import, repeat, rebook, delay, amend, cancel, reassign], description: "`book` and `import` take `flights`; the others take `selected`"}
        flights: {type: array, items: {$ref: "#/components/schemas/PlanWish"}, description: "the flights to book, 2,000 at most; `import` leaves out those that are booked already"}
        changes: {type: string, enum: [ask, keep, apply, add], description: "`import`, if a row differs from its booked flight: keep that flight, change it, or add the row. The default `ask` keeps it, but a row that may be a further flight is an obstacle"}
        searches: {type: boolean, description: "`book`: take the first free times from the wished ones on"}
        step_ms: {type: integer, description: "between the times that a search tries; 0: a minute"}
        selected:
          type: array
          description: "reservations of up to 2,000 booked flights"
          items:
            type: object
            required: [reservation]
            properties:
              reservation: {$ref: "#/components/schemas/Id", description: "either half of a flight, or a single slot"}
              start: {type: integer, format: int64, description: "to finish an interrupted delay: the reservation moves alone, and only if it still has this start"}
              aircraft: {type: string, description: "to finish an interrupted swap: the aircraft that this flight is to get"}
        scope: {type: string, enum: [flight, day, fleet], description: "`day` also selects the rest of the aircraft's working day, and `fleet` that time of all aircraft; default: `flight`"}
        is_series: {type: boolean, description: also select the same flights on later days}
        by_ms: {type: integer, description: "`delay` and `amend`: so much later; negative: earlier"}
        pads: {type: array, items: {type: string}, description: "`delay` of one flight: the new pads of take-off and landing; `amend`: the new pad. Empty: the same pad"}
        length_ms: {type: integer, description: "`amend`: the new length; 0: the same"}
        aircraft: {type: string, description: "`reassign`: the aircraft that takes over"}
        swaps: {type: boolean, description: "`reassign`: the aircraft of the one selected flight gets the flights that `aircraft` has in the same time"}
        stand_in: {type: string, description: "`swaps`: a free aircraft through which overlapping flights pass. Give a random id, unless a port needs a class or a mass. Empty: an id that others can foresee, and block by registering it"}
        weekdays: {type: integer, description: "`repeat`: a bit for each day; bit 0 is Monday"}
        last_date: {type: integer, format: int64, description: "`repeat`: the last local date, as its midnight in UTC"}
        skips_days: {type: boolean, description: "`repeat`: leave out an aircraft's day that has an obstacle"}
        holds_nights: {type: boolean, description: also hold and pay the pad overnight}
        changes_pads: {type: boolean, description: a booked stop may move to a free pad}
        allows_jumps: {type: boolean, description: people carry the aircraft where its legs do not meet}
        is_carried: {type: boolean, description: "people always carry the aircraft: allow any pad, and hold no stop"}
        is_one_by_one: {type: boolean, description: "a transaction for each flight, where possible"}
        first_pad: {type: integer, description: "the first of equally good pads; with random numbers, programs that book at the same moment avoid each other"}
    PlanWish:
      type: object
      required: [halves]
      properties:
        aircraft: {type: string, description: id of the aircraft}
        halves:
          type: array
          description: "take-off and landing, or a single slot"
          items:
            type: object
            required: [port, start]
            properties:
              port: {type: string, description: name of the port}
              pad: {type: string, description: "name of the pad; empty: any"}
              start: {type: integer, format: int64, description: "start of the slot, in ms since 1970"}
              length_ms: {type: integer, description: "length without a turnaround; 0: the port's default"}
        prefers_pads: {type: boolean, description: other pads will do if these are taken}
        alternate_port: {type: string, description: port to divert to}
        alternate_pad: {type: string, description: "pad to divert to; empty: the planner chooses"}
        tier: {type: integer, description: "priority tier, 0 to 7"}
        row: {type: integer, description: "its row in a file, for the notes"}
    PlanWindow:
      type: object
      nullable: true
      required: [reservation, aircraft, port, pad, start, end, movement]
      properties:
        reservation: {type: string, nullable: true, description: "id of the reservation; null: not booked yet"}
        aircraft: {type: string, description: "id of the aircraft, or empty"}
        port: {type: string, description: name of the port}
        pad: {type: string, description: "name of the pad, or empty"}
        start: {type: integer, format: int64, description: "in ms since 1970"}
        end: {type: integer, format: int64, description: "in ms since 1970"}
        movement: {type: string, enum: [any, departure, arrival], description: "whether the window is for a take-off, a landing or either"}
    PlanFlight:
      type: object
      required: [status, wish, before, after]
      properties:
        status: {type: string, enum: [new, changed, same, flown, missed, moved, differs, left_out], description: "only `new` and `changed` have steps. `left_out`: a note says why. The others were booked before"}
        wish: {$ref: "#/components/schemas/PlanWish", description: "books this flight, with its planned times"}
        before: {type: array, items: {$ref: "#/components/schemas/PlanWindow"}, description: "take-off and landing as they are booked; null: no such window"}
        after: {type: array, items: {$ref: "#/components/schemas/PlanWindow"}, description: the same after the plan}
    PlanNote:
      type: object
      required: [word, level, text, pattern, flight, subject, other, detail, closed_until, is_repeated, flight_count, is_in_stop, landing, free_pad]
      properties:
        word: {type: string, description: "names the note, like `held` or `slot_taken`; later releases can add words"}
        level: {type: string, enum: [remark, warning, skipped, obstacle], description: "`skipped`: an obstacle for which a day is left out"}
        text: {type: string, description: "sentences in the language of `lang`; they do not name the subject"}
        pattern: {type: string, description: "`text` with `{0}` in place of `other`, `{1}` of its port and pad, `{2}` of `detail`, and `{4}` of `closed_until`"}
        flight: {type: integer, nullable: true, description: "a position in `flights`, from 0"}
        subject: {$ref: "#/components/schemas/PlanWindow", description: the half that the note is about}
        other: {$ref: "#/components/schemas/PlanWindow", description: the window that the text names}
        detail: {type: string, description: "an operator's name, a reason, or empty"}
        closed_until: {type: integer, format: int64, description: "if a closure of `other` is the cause: its end, rounded up to a minute; 4102444800000: until further notice; 0: no closure. Without a pad in `other`, the whole port is closed"}
        is_repeated: {type: boolean, description: "another note stands for the same cause, so people need not read this one"}
        flight_count: {type: integer, description: "above 1: this note stands for so many flights"}
        is_in_stop: {type: boolean, description: the obstacle is in a turnaround}
        landing: {type: string, nullable: true, description: "id of the landing before that turnaround, if it is booked"}
        free_pad: {type: string, nullable: true, description: "with `changes_pads`, the stop would get this pad"}
    PlanStep:
      type: object
      required: [name, kind, body, flight, is_neighbour, holds_stop, before, after, price]
      properties:
        name: {type: string, enum: [reserve, amend, extend, cancel, reassign, split, join], description: name of the operation}
        kind: {type: integer, description: "`kind` of the `op`"}
        body: {type: string, description: "`body` of the `op`, in hexadecimal digits; its limits are those of `price`"}
        flight: {type: integer, nullable: true, description: "the position in `flights` of the flight that it serves"}
        is_neighbour: {type: boolean, description: it changes a stop next to that flight}
        holds_stop: {type: boolean, description: it books time for a turnaround}
        before: {$ref: "#/components/schemas/PlanWindow", description: the window before the step}
        after: {$ref: "#/components/schemas/PlanWindow", description: the window after the step}
        price:
          type: object
          description: "all 0 if the step is free, or if no dry run has reached it"
          required: [price, hourly, notice, currency, forfeit, alternate_price, alternate_hourly, alternate_currency]
          properties:
            price: {type: integer, description: price of the window}
            hourly: {type: integer, description: price of an hour of overstay}
            notice: {type: integer, description: "ms; a cancellation is free until so long before the start"}
            currency: {type: string, description: "currency code, like JPY; empty: not named"}
            forfeit: {type: integer, description: "of an `amend`: the part of the old price that stays due"}
            alternate_price: {type: integer, description: price of the slot at the alternate}
            alternate_hourly: {type: integer, description: price of an hour of overstay at the alternate}
            alternate_currency: {type: string, description: currency of the alternate's two prices}
    Place:
      type: object
      required: [kind, port, pad, readiness, status, now, text, is_best, is_choice]
      properties:
        kind: {type: string, enum: [same_pad, same_port, alternate, back, nearby], description: "how the place relates to the flight; `back` is the port of departure"}
        port: {type: string, description: name of the port}
        pad: {type: string, description: name of the pad}
        distance_m: {type: integer, description: "distance from the landing's pad, in metres. Unless both pads have a position, it is that of their ports; missing if one of these has no location"}
        latitude: {type: number, description: "the pad's position, in degrees north; absent: unknown"}
        longitude: {type: number, description: degrees east}
        elevation: {type: number, description: metres above mean sea level}
        readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft}
        status: {type: string, enum: [free, refused, taken, locked, occupied, unusable, closed, stopped], description: "`free`: the pad has a slot for a go-around. Otherwise, what is in the way"}
        now: {type: string, enum: [free, taken, locked, occupied, unusable, closed, stopped], description: "the pad in the next 2 minutes, without the port's rules. An emergency that insists opens a closed pad, but never a stopped one"}
        until: {type: integer, description: "if `status` or `now` is `closed`: end of the closure, in Unix ms, if it has one"}
        reason: {type: string, description: "if closed: the port's reason, or empty"}
        is_blocked: {type: boolean, description: "if closed: the pad is also occupied or unusable, so not even an emergency can land"}
        text: {type: string, description: "why the place is not free, or a warning, or empty"}
        is_best: {type: boolean, description: true for at most one place to suggest}
        is_choice: {type: boolean, description: "true for the place that the policy of `fly --divert` takes, without a price limit"}
        start: {type: integer, description: "if free: start of the slot, in Unix ms; at least 30 s ahead"}
        end: {type: integer, description: "if free: end of the slot, in Unix ms"}
        price: {type: integer, description: "if free: the operator's `price_max`, in `currency`; missing if it is unknown"}
        hourly: {type: integer, description: "the same for `hourly_max`"}
        currency: {type: string, description: currency of both prices; empty at a port without prices}
    Plan:
      type: object
      required: [as_of, is_ready, flights, notes, has_night, has_jump, better_ms, cost, refusal, transactions]
      properties:
        as_of: {$ref: "#/components/schemas/AsOf", description: the block from whose state the answer was read}
        is_ready: {type: boolean, description: "the plan has no obstacle, and its dry run was granted. Sign only such a plan"}
        flights: {type: array, items: {$ref: "#/components/schemas/PlanFlight"}, description: "the flights that the request names, selects or copies; those of its `flights` keep their positions"}
        notes: {type: array, items: {$ref: "#/components/schemas/PlanNote"}, description: "remarks, warnings and obstacles"}
        has_night: {type: boolean, description: "`holds_nights` matters for this request"}
        has_jump: {type: boolean, description: "`allows_jumps` matters for this request"}
        better_ms: {type: integer, description: "the next `by_ms` without an obstacle, or 0"}
        cost:
          type: array
          description: "the change of the company's bills, if each window is paid to its end; empty unless the plan is ready"
          items:
            type: object
            required: [currency, more, fees]
            properties:
              currency: {type: string, description: "currency code, like JPY; empty: not named"}
              more: {type: integer, description: "negative: less"}
              fees: {type: integer, description: the part of `more` that is paid for time given back}
        refusal:
          type: object
          nullable: true
          description: "the dry run's first refusal. A plan with obstacles is tried only if it is one transaction, and the ledger checks them all"
          required: [transaction, step, word, receipt]
          properties:
            transaction: {type: integer, description: "a position in `transactions`, from 0"}
            step: {type: integer, description: "a position in its `steps`"}
            word: {type: string, description: "the refusal, like `quota`"}
            receipt: {type: string, description: "the transaction's encoded `receipt`, in hexadecimal digits"}
        transactions:
          type: array
          description: "sign each in mode 0, and send it after the previous one is granted. If the plan is not ready, the list ends with the transaction of its `refusal`, or is empty"
          items:
            type: object
            required: [steps]
            properties:
              steps: {type: array, items: {$ref: "#/components/schemas/PlanStep"}, description: "its operations, in order"}
    FlightChange:
      type: object
      nullable: true
      required: [height, time, from, to, cause, moved]
      properties:
        height: {type: integer, description: height of the block}
        time: {type: integer, description: "time of the block, in ms since 1970"}
        from: {$ref: "#/components/schemas/State", description: state before the change}
        to: {$ref: "#/components/schemas/State", description: state after the change}
        cause: {type: string, description: "an operation, or `time`"}
        moved: {type: boolean, description: it got another window or pad}
        port: {type: string, description: "only in a `setback`: the reservation's port just after it"}
        pad: {type: string, description: "only in a `setback`: the reservation's pad just after it"}
        start: {type: integer, description: "only in a `setback`: start of the slot just after it, in ms since 1970"}
        end: {type: integer, description: "only in a `setback`: end of the slot just after it, in ms since 1970"}
        closed_port: {type: string, description: "only in a `setback` by a transaction that closed pads of a single port: that port"}
        closed_until: {type: integer, description: "only in a `setback` that left all pads of `closed_port` closed until a known time: when the first pad was then due to reopen, in ms since 1970"}
        reason: {type: string, description: "only in a `setback` by a closure that gave a reason. If one transaction has closures with different reasons, only a reservation that has stayed on its closed pad has it"}
    Week:
      type: object
      required: [policy, lacking_year, days]
      properties:
        policy: {$ref: "#/components/schemas/Policy", description: "the port's hours, rules and prices"}
        lacking_year: {type: integer, description: "not 0: the holidays of this year are needed within 90 days, and missing"}
        days:
          type: array
          description: the seven local days
          items:
            type: object
            required: [from, until, hours]
            properties:
              from: {type: integer, description: "start of the period, in ms since 1970"}
              until: {type: integer, description: "end of the period, in ms since 1970"}
              hours:
                type: array
                description: of the port's clock; they end early where `until` of the policy's week does
                items:
                  type: object
                  required: [from, until, open, price]
                  properties:
                    from: {type: integer, description: "start of the period, in ms since 1970"}
                    until: {type: integer, description: "end of the period, in ms since 1970"}
                    open:
                      type: array
                      description: by hours, rules and closures, for tier 0
                      items: {type: object, required: [from, until], properties: {from: {type: integer, description: "start of the period, in ms since 1970"}, until: {type: integer, description: "end of the period, in ms since 1970"}}}
                    price:
                      type: object
                      nullable: true
                      description: "of a slot at the first open minute. null: closed, or no value. varies: a later start may cost another amount"
                      required: [amount, currency, varies]
                      properties: {amount: {type: integer, description: "the price of the slot, in `currency`"}, currency: {type: string, description: "currency code, like JPY; empty: not named"}, varies: {type: boolean, description: "true: a later start in this hour may cost another amount"}}
    Terms:
      type: object
      description: what a reservation costs if it is used as booked; run/docs/reference/prices.md explains it
      required: [price, currency, hourly, notice]
      properties:
        price: {type: integer, description: "price of the booked slot, in `currency`"}
        currency: {type: string, description: "empty: not named"}
        hourly: {type: integer, description: price of an hour of overstay}
        notice: {type: integer, description: "notice period in ms: time that is given back at least this far ahead is free"}
    Quote:
      allOf:
        - $ref: "#/components/schemas/Terms"
        - type: object
          description: "of a refusal with `price`; sign these amounts as the operation's highest prices to get it"
          required: [port, pad, least, overstay, forfeit, alternate_price, alternate_hourly, alternate_currency]
          properties:
            port: {type: string, description: name of the port}
            pad: {type: string, description: name of the pad}
            least: {type: integer, description: the least that a flight pays}
            overstay: {type: integer, description: "ms; an overstay is paid for this long at most"}
            forfeit: {type: integer, description: "of an `amend`: the part of the old price that stays due"}
            alternate_price: {type: integer, description: price of the slot at the alternate}
            alternate_hourly: {type: integer, description: price of an hour of overstay at the alternate}
            alternate_currency: {type: string, description: currency of the alternate's two prices}
    Change:
      allOf:
        - $ref: "#/components/schemas/Reservation"
        - type: object
          description: a reservation after a change
          required: [from, to, cause]
          properties:
            from: {$ref: "#/components/schemas/State", description: state before the change}
            to: {$ref: "#/components/schemas/State", description: state after the change}
            cause: {type: string, description: "an operation, or `time`"}
    Outcome:
      type: object
      description: the result of an operation
      required: [code]
      properties:
        code: {type: string, description: "`granted`, or a name from /api/v1/refusals"}
        reservation: {type: string, nullable: true, description: id of the reservation}
        port: {type: string, description: name of the port}
        pad: {type: string, description: name of the pad}
        start: {type: integer, description: "start of the slot, in ms since 1970"}
        end: {type: integer, description: "end of the slot, in ms since 1970"}
        state: {$ref: "#/components/schemas/State", description: state of the reservation}
        until: {type: integer, description: "for a held reservation, the time by which to confirm it; for a cleared reservation, the end of the clearance"}
        displaced: {type: integer, description: number of reservations that had to give way}
        quota: {type: integer, description: "pad-hours that the operator may reserve; of a refusal with `quota`"}
        used: {type: integer, description: pad-hours of its live reservations}
        incursion: {type: boolean, description: "a reported movement had no clearance"}
        contradicts: {type: string, description: "a landing was reported here, but the aircraft flies to another port: its reservation there"}
        price: {type: integer, description: "of the reservation, if a price of the port applies"}
        currency: {type: string, description: "of the price; empty: not named"}
        replaced: {type: string, description: "the operation that would set the former values again"}
        namesakes_total: {type: integer, description: "other rules or prices of this name that the operation has met"}
        namesakes:
          type: array
          description: the first four of them
          items:
            type: object
            required: [effect, expression, currency, pad, from, until]
            properties:
              effect: {type: string, enum: [replaced, stays, beside], description: "in [from, until)"}
              expression: {type: string, description: "a long one is cut"}
              currency: {type: string, description: "currency code, like JPY; empty: not named"}
              pad: {type: string, description: name of the pad}
              from: {type: integer, description: "start of the period, in ms since 1970"}
              until: {type: integer, description: "0: no end"}
        quote: {$ref: "#/components/schemas/Quote", description: "the amounts to sign, after a refusal with `price`"}
        fault: {type: string, description: "of a refusal with `bad_rule`: a word of run/docs/reference/policy.md"}
        at: {type: integer, description: "first byte of the wrong part of the expression, from 0"}
        size: {type: integer, description: bytes of that part}
        rule:
          type: object
          description: "of a refusal with `port_rule`"
          required: [port, name, is_price, text, text_ja]
          properties:
            port: {type: string, description: name of the port}
            name: {type: string, description: name of the rule or price}
            is_price: {type: boolean, description: "true: this is a price that has no value"}
            text: {type: string, description: the owner's words}
            text_ja: {type: string, description: "the same in Japanese, or empty"}
            unknown: {type: string, description: "a field that has no value, or `result`; absent: the rule is true"}
        conflicts:
          type: array
          description: "the first reservations that are in the way; 3: there may be more"
          items:
            type: object
            required: [reservation, pad, start, end, state, operator]
            properties:
              reservation: {$ref: "#/components/schemas/Id", description: id of the reservation}
              pad: {type: string, description: name of the pad}
              start: {type: integer, description: "start of the slot, in ms since 1970"}
              end: {type: integer, description: "end of the slot, in ms since 1970"}
              state: {$ref: "#/components/schemas/State", description: state of the reservation}
              operator: {type: string, nullable: true, description: "null: it has confidential details"}
        free:
          type: array
          description: the next free slots, up to 3
          items:
            type: object
            required: [pad, start, end]
            properties: {pad: {type: string, description: name of the pad}, start: {type: integer, description: "start of the slot, in ms since 1970"}, end: {type: integer, description: "end of the slot, in ms since 1970"}}
    Operation:
      allOf:
        - $ref: "#/components/schemas/Outcome"
        - type: object
          required: [kind, reservation]
          properties:
            kind: {type: string, description: "like `reserve`"}
            name: {type: string, description: "of the rule or price that `set_port_rule` or `set_price` sets"}
            expression: {type: string, description: "its new expression; empty: it is removed"}
            aircraft: {type: string, description: id of the aircraft}
    Block:
      type: object
      required: [chain, height, hash, parent, time, proposer, proposer_name, state_root, txs, granted, refused, transactions, changes, changes_left_out]
      properties:
        chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
        height: {type: integer, description: height of the block}
        hash: {$ref: "#/components/schemas/Hash", description: hash of the block}
        parent: {$ref: "#/components/schemas/Hash", description: hash of the previous block}
        time: {type: integer, description: "time of the block, in ms since 1970"}
        proposer: {$ref: "#/components/schemas/Hash", description: public key of the node that proposed or mined the block}
        proposer_name: {type: string, nullable: true, description: "name of that node; null: unknown"}
        state_root: {$ref: "#/components/schemas/Hash", description: hash of the ledger's state after the block}
        txs: {type: integer, description: number of transactions}
        granted: {type: integer, description: number of granted operations}
        refused: {type: integer, description: number of refused operations}
        transactions:
          type: array
          description: the transactions, in order of execution
          items:
            type: object
            required: [id, hash, wallet, operator, mode, code, ops]
            properties:
              id: {$ref: "#/components/schemas/Id", description: id of the transaction}
              hash: {$ref: "#/components/schemas/Hash", description: hash of the transaction}
              wallet: {$ref: "#/components/schemas/Hash", description: public key that has signed the transaction}
              operator: {type: string, nullable: true, description: "name of the party that has signed; null: unknown"}
              device: {type: string, nullable: true, description: "the present label of the device that has signed, or else the first digits of its key; null: the party's own key"}
              mode: {type: string, enum: [all, each], description: "`all`: all operations take effect, or none; `each`: each is granted or refused by itself"}
              code: {type: string, description: "`granted`, or why the whole transaction was refused"}
              ops: {type: array, items: {$ref: "#/components/schemas/Operation"}, description: the operations with their results}
        changes:
          type: array
          nullable: true
          description: "how the block has changed reservations; null: unknown, for a block that is older than the event stream, or shortened"
          items: {$ref: "#/components/schemas/Change"}
        changes_left_out: {type: integer, description: "`changes` has the first 2,048; this is the number of the others"}
    SignedBlock:
      allOf:
        - $ref: "#/components/schemas/Block"
        - type: object
          required: [signers]
          properties:
            signers:
              type: array
              description: the current voters in the certificate that perch-web has verified. They are a quorum; other nodes, such as former voters, may also have signed the block
              items:
                type: object
                required: [key, name]
                properties:
                  key: {$ref: "#/components/schemas/Hash", description: public key of the node}
                  name: {type: string, nullable: true, description: "name of the node; null: unknown"}
    Node:
      type: object
      description: a node's report about itself
      required: [node, key, up, why, since, release, role, term, leader, mempool, peers, links, uptime, score, chains]
      properties:
        node: {type: string, description: name of the node}
        key: {$ref: "#/components/schemas/Hash", description: public key of the node}
        up: {type: boolean, description: "true: the node answers"}
        why: {type: string, nullable: true, description: "why it is down, or does not vote"}
        since: {type: integer, description: "time at which the node came up or went down, in ms since 1970"}
        release: {type: string, description: software release of the node}
        role: {type: string, nullable: true, enum: [leader, follower, candidate, learner, miner, voter, unknown, null], description: the node's role in the consensus}
        term: {type: integer, description: "election term; with `bft`, the voting round"}
        leader: {type: string, nullable: true, description: "the node that this node takes for the leader; null: none"}
        mempool: {type: integer, description: transactions that wait for a block}
        peers: {type: integer, description: number of connected nodes}
        links: {type: array, items: {type: string}, description: "their names; they follow a change of the number within a second"}
        uptime: {type: integer, description: ms since the node started}
        score: {type: integer, description: final blocks that the node proposed or mined since perch-web began}
        chains:
          type: array
          description: the node's progress on each chain
          items:
            type: object
            required: [chain, engine, height, hash, final_height, final_hash, state_root, numbers, reorganisations, deepest]
            properties:
              chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
              engine: {$ref: "#/components/schemas/Engine", description: the engine that makes the chain's blocks}
              height: {type: integer, description: height of the node's newest block}
              hash: {$ref: "#/components/schemas/Hash", description: hash of the node's newest block}
              final_height: {type: integer, description: height of the node's newest final block}
              final_hash: {$ref: "#/components/schemas/Hash", description: hash of the node's newest final block}
              state_root: {$ref: "#/components/schemas/Hash", description: the state root that the node reports}
              numbers: {type: object, additionalProperties: {type: integer}, description: "like `hash_rate`; section 7 of schemas/protocol.md explains them"}
              reorganisations: {type: integer, description: number of times that the node replaced blocks since perch-web started}
              deepest: {type: integer, description: largest number of blocks that the node replaced at once}
    ChainTotals:
      type: object
      description: what the nodes have reported of one chain since perch-web started; it is not verified
      required: [chain, engine, final_us, forks, reverted, hashes]
      properties:
        chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
        engine: {$ref: "#/components/schemas/Engine", description: the engine that makes the chain's blocks}
        final_us: {type: integer, description: "median time from a transaction's arrival until it is final, in microseconds; 0: not measured yet"}
        forks: {type: integer, description: "number of forks, whatever their length"}
        reverted: {type: integer, description: number of blocks that at least one node has reverted}
        hashes: {type: integer, description: "number of hashes that the miners have tried, each since its own start"}
    Recent:
      type: object
      description: the newest blocks of a node
      required: [node, chain, height, final_height, blocks, reverted_above, reverted]
      properties:
        node: {type: string, description: name of the node}
        chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
        height: {type: integer, description: height of the last block in the list}
        final_height: {type: integer, description: height of the node's newest final block}
        blocks: {type: array, items: {$ref: "#/components/schemas/RecentBlock"}, description: "the node's newest blocks, oldest first"}
        reverted_above: {type: integer, description: height below the first reverted block}
        reverted: {type: array, items: {$ref: "#/components/schemas/RecentBlock"}, description: the last branch that the node has left}
    RecentBlock:
      type: object
      required: [hash, by]
      properties:
        hash: {type: string, description: the first 10 digits}
        by: {type: string, nullable: true, description: "the node that proposed or mined it; null: not known yet"}
    Heartbeat:
      type: object
      description: A sign of life in the stream of topics.
      required: [network, now, working]
      properties:
        network: {type: string, description: the network id}
        now: {type: integer, description: "the server's clock, in ms since 1970"}
        working: {type: boolean, description: "the server's state is current, and enough voters are up for a final block"}
    Changed:
      type: object
      description: Topics with a new version.
      required: [topics]
      properties:
        topics:
          type: array
          description: the topics
          items:
            type: object
            required: [topic, version]
            properties:
              topic: {type: string, description: as in the request}
              version: {type: string, description: compare it only for equality}
    Skipped:
      type: object
      description: blocks that a brief stream leaves out
      required: [height, txs, parent, blocks]
      properties:
        height: {type: integer, description: height of the last skipped block}
        txs: {type: integer, description: number of transactions in all skipped blocks}
        parent: {type: string, description: the hash before those in `blocks`}
        blocks: {type: array, description: the last 128, items: {$ref: "#/components/schemas/RecentBlock"}}
    Happening:
      type: object
      required: [number, time]
      properties:
        number: {type: integer, description: "counts all happenings; alarms are counted apart"}
        time: {type: integer, description: "time of the event, in ms since 1970"}
        node: {type: string, description: name of the node}
        up: {type: boolean, description: "event `node`: true if the node came up, false if it went down"}
        why: {type: string, description: "event `node`: why the node is down"}
        role: {type: string, description: "event `role`: the node's new role"}
        term: {type: integer, description: "election term; with `bft`, the voting round"}
        chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
        height: {type: integer, description: "event `fork`: height of the first block of a new branch"}
        hash: {$ref: "#/components/schemas/Hash", description: "event `fork`: hash of the new block"}
        beside: {$ref: "#/components/schemas/Hash", description: "event `fork`: hash of an earlier block with the same parent"}
        above: {type: integer, description: height below the reverted blocks}
        depth: {type: integer, description: number of reverted blocks}
        left: {$ref: "#/components/schemas/Hash", description: "event `reorganisation`: a block hash of the abandoned branch"}
        joined: {$ref: "#/components/schemas/Hash", description: "event `reorganisation`: a block hash of the new branch"}
        engine: {$ref: "#/components/schemas/Engine", description: "event `engine`: the new engine"}
        from: {type: integer, description: height of the engine's first block}
        text: {type: string, description: of an alarm}
