openapi: 3.0.3
info:
  title: Perch
  version: "1"
  description: |
    `perch-web` serves the ledger of a Perch network as JSON over HTTP. This reference is for
    developers who read ports, reservations and blocks, or submit signed transactions, from a script
    or a web page. A *port* is a site with one or more landing pads, an *operator* is a company that
    flies aircraft, and a *party* is any enrolled key that does not belong to a node.
    run/docs/reference/glossary.md defines the other terms.

    **Verification.** The server verifies and executes every block, so data that comes from blocks
    is backed by the signatures of a quorum of the nodes. This reference marks the data that is not
    verified, such as a node's report about itself.

    **Formats.** Times are in milliseconds since 1970, UTC. Keys, hashes and ids are lower-case
    hexadecimal strings. Later releases can add fields, so ignore any field that you do not
    recognise.

    **The `Host` header** must contain an IP address, `localhost`, or a name that is listed in the
    setting `host` of `perch-web`. Any other request fails with status 421.

    **Authentication.** A network is *closed* unless its genesis admits anyone or `perch-web` has
    the setting `public`. In a closed network, the following rules apply:

    - A request needs the token of an enrolled key, which `POST /api/v1/session` issues. Without a
      token, the request fails with status 401 and the error `sign_in`. The requests that need no
      token are marked; in the OpenAPI file, their `security` is empty.
    - Only a party's own keys, the authority and observers may read an operator's flights, calendar,
      statement and flight log, or a port's statement and flight log. For other keys, the request
      fails with status 403 and the error `role`.
    - When a key is removed or expires, the server closes the key's open requests and streams.

    **Rate limit.** The server delays the requests of a client that exceeds its rate limit. A
    delayed request can fail with status 503 and the error `busy`. In that case, retry after the
    time in the header `Retry-After`.

    **Catching up.** After the server starts, and whenever it has fallen behind the nodes, it first
    fetches the missing blocks. Meanwhile, it does not serve outdated state: every request that
    reads the ledger's state fails with status 503 and the error `behind`.

    **Keeping a copy of the reservations.** To follow all changes without a gap:

    1. Read `/api/v1/reservations`, and note `as_of.height` in the first response.
    2. Open the stream `/api/v1/events?from=H`, where H is that height plus 1, and apply the
       `changes` of each block.
    3. If `changes_left_out` of a block is not 0, read the reservations again.
security: [{token: []}]
paths:
  /api/v1/challenge:
    get:
      summary: Get a challenge for signing in
      description: >-
        Returns a challenge. To get a token for a closed network, sign the challenge with an
        enrolled key, and send the result to `POST /api/v1/session`.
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
                  challenge: {type: string, description: "the challenge, in hexadecimal digits. Do not sign a challenge that contains any other character"}
                  network: {$ref: "#/components/schemas/Hash", description: "the network id, which the signature covers"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/session:
    post:
      summary: Sign in with an enrolled key
      description: |
        Exchanges a signed challenge for a token. The response also sets the token as a cookie.

        Send the header `X-Perch-Proof` with the value `KEY.SIGNATURE.CHALLENGE.HOST`, which
        `perch-wallet sign-in` prints. `HOST` is the host in the URL of your request, with or
        without the TCP port. The signed body is the text `CHALLENGE.HOST`, and the type name of the
        signature is `sign_in` (see section 4 of schemas/protocol.md).

        A response with status 403 has one of these errors:

        - `expired`: the challenge has expired, or was issued by another server.
        - `signature`: the signature is invalid.
        - `host`: `HOST` is not a name of this server.
        - `role`: the key is not enrolled, or its party is suspended.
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
                  token: {type: string, description: "the token, to be sent in the header `Authorization: Bearer TOKEN`"}
                  valid_ms: {type: integer, description: "time for which new requests can use the token, in ms. A stream that is already open continues after this time"}
        "400": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/status:
    get:
      summary: Get the status of the network and its nodes
      description: Returns the consensus engine, the quorum, the alarms, and each node's latest report about itself.
      responses:
        "200": {$ref: "#/components/responses/Status"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/ports:
    get:
      summary: List ports and their pads
      description: >-
        Returns the ports in order of name, with their settings and the state of each pad. Use
        `skip` and `limit` to page through a long list.
      parameters:
        - {name: box, in: query, schema: {type: string}, description: "`WEST,SOUTH,EAST,NORTH` in degrees. Selects the ports in this area, and sorts them by distance from its centre. If `WEST` is greater than `EAST`, the area crosses the 180th meridian"}
        - {name: prefix, in: query, schema: {type: string}, description: only ports whose name begins with this text}
        - name: search
          in: query
          schema: {type: string}
          description: >-
            Search text of at most 256 bytes. Selects the ports whose unique name or display name
            contains each of the first 8 words. The search ignores case, character width, accents,
            punctuation, and the difference between hiragana and katakana. Exact matches are listed
            first, then matches at the start of a name, then matches at the start of a word. Matches
            in another common spelling, such as Bodø for `bodo` or Kōchi for `kouchi`, are listed
            last.
        - {name: skip, in: query, schema: {type: integer}, description: "number of ports to skip, to continue a long list; default: 0"}
        - {name: limit, in: query, schema: {type: integer, maximum: 256}, description: "maximum number of results; default: the highest allowed value"}
      responses:
        "200": {$ref: "#/components/responses/Ports"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/profiles:
    get:
      summary: Get the display names and telephone numbers of ports and operators
      description: >-
        The response omits a port or an operator that is unknown, or that has neither a display name
        nor a telephone number. It also omits a name that several operators share.
      parameters:
        - {name: port, in: query, schema: {type: string}, description: comma-separated unique names of up to 64 ports}
        - {name: operator, in: query, schema: {type: string}, description: comma-separated names of up to 64 operators}
      responses:
        "200":
          description: the profiles, in any order
          content:
            application/json:
              schema:
                type: object
                required: [as_of, ports, operators]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  ports: {type: array, items: {$ref: "#/components/schemas/Profile"}, description: the profiles of the requested ports}
                  operators: {type: array, items: {$ref: "#/components/schemas/Profile"}, description: the profiles of the requested operators}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/map:
    get:
      summary: Count the ports in each cell of a grid
      description: >-
        Divides an area into grid cells and counts the ports in each cell, so that a map can show
        many ports as clusters.
      parameters:
        - {name: box, in: query, schema: {type: string}, description: "the area, as `WEST,SOUTH,EAST,NORTH` in degrees; default: the smallest area that contains all ports. If `WEST` is greater than `EAST`, here or in the response, the area crosses the 180th meridian"}
        - {name: columns, in: query, schema: {type: integer, maximum: 64}, description: "desired number of columns. The actual number is between half of this value and this value plus 1; default: 16"}
        - {name: rows, in: query, schema: {type: integer, maximum: 64}, description: "desired number of rows, as for `columns`"}
      responses:
        "200":
          description: the cells that contain a port
          content:
            application/json:
              schema:
                type: object
                required: [as_of, box, cells]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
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
      summary: List recent changes of the reservations at given ports
      description: >-
        Returns the changes from the block `from` onwards, oldest first. If a reservation has moved,
        the change is also listed for the port that the reservation has left, and the parameter `to`
        does not apply to it.
      parameters:
        - {name: port, in: query, required: true, schema: {type: string}, description: comma-separated names of up to 64 ports}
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  complete: {type: boolean, description: "false if more than 1,000 changes match, or if the request reaches back beyond the network's last 65,536 changes. `changes` is then empty, and you must read the reservations again"}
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
      summary: Check whether a port's controller is running and ready
      description: >-
        A port's controller sends a heartbeat to every voting node every 5 s. The server queries
        these nodes and combines their responses. The responses contain no proof.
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
                    description: >-
                      `alive`: the port is ready. `silent`: the port is not ready, for any reason.
                      `unknown`: the nodes have received no heartbeat from the port, or too few
                      nodes respond
                  readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft}
                  standby: {type: boolean, description: true if a standby controller is waiting to take over}
                  second: {type: boolean, description: true if a second controller is running that is not a standby}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/flights:
    get:
      summary: List an operator's live and recently ended reservations
      description: |
        Returns the reservations in the order of their last change. To get the next page, repeat the
        request with the cursor `after`. You can use the same cursor later to poll for changes,
        because a reservation is listed again after each change.

        The server keeps the last 512 ended reservations of each operator, or fewer if the network
        has more than 1,024 operators. It does not have reservations that ended before the server
        started.
      parameters:
        - {name: operator, in: query, required: true, schema: {$ref: "#/components/schemas/Hash"}, description: public key of the operator}
        - {name: after, in: query, schema: {type: string}, description: "the value of `next` in the previous response"}
        - {name: limit, in: query, schema: {type: integer, maximum: 500}, description: "maximum number of results; default: the highest allowed value"}
      responses:
        "200":
          description: one page of reservations
          content:
            application/json:
              schema:
                type: object
                required: [as_of, begins, flights, next, more]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  begins: {type: boolean, description: "true if this page is the start of the list, which also happens if the server cannot continue from `after`. Discard the reservations that you have stored"}
                  flights: {type: array, items: {$ref: "#/components/schemas/Flight"}, description: the reservations of this page}
                  next: {type: string, description: cursor to send as `after` in the next request}
                  more: {type: boolean, description: true if another page is available now}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"} # role
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/flights/{id}:
    get:
      summary: Get one live or recently ended reservation, and the age of the data
      description: >-
        The field `age` shows how current the response is. To measure it, each request makes the
        server query a majority of the nodes for their final height, at most five times per second.
        The result appears only in later responses, so poll twice per second.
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  age: {type: integer, nullable: true, description: "age of the data, in ms: the response includes every block that was final this long ago; null if the age is unknown"}
                  now: {type: integer, description: "current time on the server's clock, in ms since 1970"}
                  started: {type: integer, description: "time on the server's clock at which the server started. You can compare `uptime` of two responses only if this value is the same in both"}
                  uptime: {type: integer, description: "ms since the server started, by a monotonic clock"}
                  flight: {$ref: "#/components/schemas/Flight", description: the reservation}
                  other:
                    description: >-
                      the other half of the flight: its take-off or its landing; null if there is no
                      other half, or if that half has ended and the server no longer has it
                    oneOf: [{$ref: "#/components/schemas/Flight"}, {type: object, nullable: true, enum: [null]}]
                  starts_known_from: {type: integer, description: "until this time, `take_offs` may be incomplete, because it can lack a take-off that was cleared before the server started"}
                  destination:
                    type: object
                    nullable: true
                    description: the port where this flight lands; null if there is no such port, or if the flight has ended
                    required: [port, readiness, must_wait, emergency]
                    properties:
                      port: {type: string, description: name of the port}
                      readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft}
                      must_wait: {type: boolean, description: "true if the take-off must wait, because neither this port nor an alternate is ready"}
                      emergency:
                        type: object
                        nullable: true
                        description: >-
                          a warning about another aircraft's emergency in the pad group where this
                          flight lands. Either that emergency is cleared or has priority, or the
                          other aircraft is standing on this flight's pad after an unplanned
                          landing. Null if there is no such emergency, or if this flight is due to
                          land more than an hour after the other aircraft's window
                        required: [pad, landed, overlaps]
                        properties:
                          pad: {type: string, description: name of the pad where this flight is to land}
                          landed: {type: boolean, description: true if the other aircraft is standing on that pad}
                          overlaps: {type: boolean, description: "true if this flight has requested a clearance to land, or is due to land before the other aircraft's window ends"}
                  take_offs:
                    type: array
                    description: >-
                      up to 16 reservations under which a port may order this aircraft to take off,
                      because a request for a clearance is open, or because the port has not yet
                      reported the outcome of a cleared take-off
                    items: {$ref: "#/components/schemas/Flight"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/reservations:
    get:
      summary: List live reservations
      description: >-
        Returns the reservations that overlap a period and have not ended. They are grouped by port,
        and sorted by start time. Use `after` to page through a long list.
      parameters:
        - {name: port, in: query, schema: {type: string}, description: "comma-separated names of up to 64 ports; default: all ports"}
        - {name: from, in: query, schema: {type: integer}, description: "only reservations that end after this time, in ms since 1970; default: now"}
        - {name: to, in: query, schema: {type: integer}, description: "only reservations that start before this time, in ms since 1970"}
        - {name: limit, in: query, schema: {type: integer, maximum: 1000}, description: "maximum number of results; default: the highest allowed value"}
        - {name: after, in: query, schema: {type: string}, description: "the value of `next` in the previous response, to get the next page"}
      responses:
        "200": {$ref: "#/components/responses/Reservations"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/reservations/{id}:
    get:
      summary: Get one live reservation
      description: >-
        Returns a list that contains only this reservation, or status 404 if the reservation has
        ended. To read a reservation that has ended recently, use `/api/v1/flights/{id}`.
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
      summary: Get a port's policy
      description: >-
        Returns the port's opening hours, rules, prices, local time, holidays and weather reports,
        and the periods in which its pads are open during the coming week.
        run/docs/reference/policy.md describes the expressions in rules and prices.
      parameters:
        - {name: port, in: path, required: true, schema: {type: string}, description: name of the port}
      responses:
        "200": {$ref: "#/components/responses/Policy"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/forbidden:
    get:
      summary: List the periods in which ports accept no bookings
      description: |
        Returns the periods in which a port's opening hours or rules refuse every request of tier 0,
        the lowest priority. The result considers only the date and time. A rule that depends on
        traffic, the aircraft or the weather can therefore refuse a request at other times, too.

        A port's periods change only when the ledger grants `set_port_rule`, `set_hours`,
        `set_holidays`, `set_location` or `set_local_time`. Repeat the request after a block that
        contains one of these operations.
      parameters:
        - {name: port, in: query, schema: {type: string}, description: "comma-separated names of up to 64 ports; default: all ports"}
        - {name: from, in: query, schema: {type: integer}, description: "start of the period, in ms since 1970; default: now"}
        - {name: to, in: query, schema: {type: integer}, description: "end of the period, in ms since 1970; default and maximum: 24 hours after `from`"}
        - {name: after, in: query, schema: {type: string}, description: "the value of `next` in the previous response, to get the next page"}
      responses:
        "200": {$ref: "#/components/responses/Forbidden"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/parties/{key}:
    get:
      summary: Look up a party by public key
      description: |
        Returns the party, with its ports or aircraft. The key can be the party's own key, or the
        key of one of its devices (an additional key that signs for the party).

        For a key that cannot sign, the response has the role `none`, gives the reason in
        `key_state`, and contains no data of any party. A request for such a key needs no token.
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  key: {$ref: "#/components/schemas/Hash", description: the requested key}
                  key_state: {type: string, enum: [own, device, ended, removed, replaced, unknown], description: "status of the key. Only keys with the status `own` or `device` can sign"}
                  protocol: {type: integer, description: the ledger's protocol version. Clients of this release need version 4 for flights}
                  name: {type: string, description: unique name of the party}
                  display_name: {type: string, nullable: true, description: "display name of an operator; null: not set"}
                  telephone: {type: string, nullable: true, description: "telephone number; null: not set"}
                  role: {type: string, enum: [none, operator, controller, authority, observer, node], description: "role of the party; `none` if the key is not enrolled"}
                  up: {type: boolean, description: false if the party is suspended}
                  tier: {type: integer, description: highest priority tier with which the party may reserve}
                  quota: {type: integer, description: pad-hours that the party may have reserved at once}
                  ports: {type: array, maxItems: 256, items: {type: string}, description: names of the ports that the party controls}
                  more: {type: boolean, description: "true if the party controls more ports than `ports` lists"}
                  aircraft: {type: array, items: {type: string}, description: ids of the aircraft that the party has registered}
                  party: {type: string, nullable: true, description: "the party's own key, which appears in its reservations"}
                  device: {$ref: "#/components/schemas/PartyKey", description: "the record of `key`, if `key` is a device"}
                  keys: {type: array, maxItems: 192, items: {$ref: "#/components/schemas/PartyKey"}, description: "the party's devices, including removed devices, and the party's former keys"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/simulate-series:
    post:
      summary: Simulate a series of transactions
      description: |
        Executes the transactions as a dry run, each on the state that the previous transaction
        leaves. The ledger does not change, and the result does not guarantee that the ledger will
        grant the same transactions later.

        The body is a sequence of up to 64 MessagePack byte strings, with at most 128 KiB in total.
        Each byte string is an encoded `tx` (see section 6 of schemas/protocol.md) without an
        envelope or a signature. Its `wallet` must be the key of an operator or a controller.

        - If the body is a single transaction with up to 16 operations, the transaction may have any
          mode and any operations.
        - Otherwise, each transaction must have mode 0 (all or nothing), and may have up to 64 of
          the operations `reserve`, `amend`, `extend`, `confirm`, `cancel`, `reassign`, `split` and
          `join`.

        The list of results ends with the first refusal. If the series is too large, the list either
        ends early, or ends with a transaction that is refused as a whole with the code `full`.
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200":
          description: the results of the dry run
          content:
            application/json:
              schema:
                type: object
                required: [as_of, results]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  results: {type: array, items: {$ref: "#/components/schemas/DryRun"}, description: "the result of each transaction, in the order of the request"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/plan:
    post:
      summary: Plan the transactions that book or change flights
      description: |
        Runs the planner that `perch-wallet` and the booking desk use. The planner chooses pads and
        times, including the turnarounds (the time that an aircraft spends on a pad between two
        flights), and determines the prices with a dry run. The ledger does not change until you
        sign and submit the returned transactions. The response contains no proof, and does not
        guarantee that the ledger will grant them.

        The body may have up to 1 MiB, and may also be sent with the content type
        `application/octet-stream`. An unknown field is an error. If a request needs too much
        computation, it fails with status 413 and the error `too_large`; split it into smaller
        requests.

        In a closed network, the token must belong to the operator whose flights are planned, to the
        authority, or to an observer.
      parameters:
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: language of the notes}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PlanRequest"}}}
      responses:
        "200":
          description: the plan. A plan that has obstacles is also returned with this status
          content: {application/json: {schema: {$ref: "#/components/schemas/Plan"}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/places:
    get:
      summary: List the pads where an airborne aircraft can land
      description: |
        Returns every pad of the flight's destination. It also returns the best pad at each of these
        ports: the flight's alternate, its port of departure, and the five nearest ports.

        - To move the landing to a place whose `status` is `free`, sign a `go_around` with the
          place's slot and prices, and make the transaction valid until the start of the slot. The
          server has checked this operation with a dry run.
        - To choose a pad for `declare_emergency`, use the field `now` instead of `status`.

        The response contains no proof and guarantees nothing, so check the receipt of your
        transaction.
      parameters:
        - {name: reservation, in: query, required: true, schema: {type: string}, description: "id of the flight's take-off or landing, in hexadecimal"}
        - {name: wallet, in: query, required: true, schema: {type: string}, description: "the public key that will sign the transaction, which must be one of the operator's keys"}
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: language of the texts}
      responses:
        "200":
          description: the places where the aircraft can land
          content:
            application/json:
              schema:
                type: object
                required: [as_of, reservation, version, places]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  reservation: {type: string, description: id of the landing}
                  version: {type: integer, description: "current version of the landing's reservation, which a `go_around` must contain"}
                  places: {type: array, items: {$ref: "#/components/schemas/Place"}, description: "the places, in order of `kind`, and then of distance"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/schedule:
    post:
      summary: Parse and check a flight schedule in CSV format
      description: >-
        Returns the flights in the file, and the errors that the file contains. The body is a CSV
        file of up to 1 MiB, in the format that run/docs/reference/files.md describes. The request
        books nothing, stores nothing, and does not check whether the slots are free.
      parameters:
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: language of the error messages}
        - {name: date_order, in: query, schema: {type: string, enum: [dmy, mdy, ymd]}, description: "the order of day, month and year in dates like 1/4/27; default: the only order that fits all dates of the file"}
      requestBody:
        required: true
        content: {application/octet-stream: {}}
      responses:
        "200":
          description: the flights and the errors in the file
          content:
            application/json:
              schema:
                type: object
                required: [as_of, mistakes, more, needs_date_order, ignored, flights]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  mistakes:
                    type: array
                    description: the errors in the file
                    items:
                      type: object
                      required: [row, column, text]
                      properties:
                        row: {type: integer, description: "row number as a spreadsheet shows it, starting at 1"}
                        column: {type: string, description: heading of the column; empty if the error concerns the whole row or file}
                        text: {type: string, description: "the error message, in the language that `lang` selects"}
                  more: {type: boolean, description: "true if the file has more errors than the 1,000 that are listed"}
                  needs_date_order: {type: boolean, description: "true if a date is ambiguous. Repeat the request with `date_order`"}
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
                    description: the rows that have no error, in order of departure
                    items:
                      type: object
                      required: [row, aircraft, from, from_pad, departure, to, to_pad, arrival, slot]
                      properties:
                        row: {type: integer, description: "row number as a spreadsheet shows it, starting at 1"}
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
      summary: List a port's take-offs and landings on one local day
      description: >-
        Returns the reservations of the day, including those that have ended, sorted by start time
        and then by id. A response contains at most 200 reservations. The list omits reservations
        that are on a waiting list, were cancelled or have expired.
      parameters:
        - {name: port, in: path, required: true, schema: {type: string}, description: name of the port}
        - {name: at, in: query, schema: {type: integer}, description: "any time within the requested day, in ms since 1970; default: now"}
        - {name: before, in: query, schema: {type: integer, maximum: 43200000}, description: "extends the period by this many ms before the start of the day; default: 0"}
        - {name: after, in: query, schema: {type: integer, maximum: 43200000}, description: "extends the period by this many ms after the end of the day; default: 0"}
        - {name: pad, in: query, schema: {type: string}, description: "name of a pad; default: all"}
        - {name: ended, in: query, schema: {type: integer}, description: set to 0 to list only live reservations}
        - {name: start, in: query, schema: {type: integer}, description: "the value of `next.start` in the previous response, to get the next page"}
        - {name: id, in: query, schema: {type: string}, description: "the value of `next.id` in the previous response"}
      responses:
        "200":
          description: the reservations of the day
          content:
            application/json:
              schema:
                type: object
                required: [as_of, port, unfinished, from, until, ended_since, movements, next]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  from: {type: integer, description: the start of the local day}
                  until: {type: integer, description: the end of the local day}
                  port: {$ref: "#/components/schemas/Port", description: the port and its pads}
                  unfinished:
                    type: array
                    description: >-
                      closures that may still contain reservations that they have to end or divert.
                      To finish such a closure, send `close_pad` with its number
                    items:
                      type: object
                      required: [pad, number]
                      properties:
                        pad: {type: string, description: name of the pad}
                        number: {type: integer, description: number of the closure}
                  ended_since: {type: integer, description: the list may lack reservations that ended at or before this time}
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
      - {name: from, in: query, schema: {type: integer}, description: "any time within the first day, in ms since 1970; default and minimum: now"}
      - {name: length, in: query, schema: {type: integer}, description: "length of the slot to price, in ms; default: the port's `duration`"}
      - {name: movement, in: query, schema: {type: integer}, description: "the movement to price: 1 for a take-off, 2 for a landing; default: 2"}
    get:
      summary: Get a pad's opening times and prices for seven days
      description: Returns, for each hour of seven days, when the pad is open and what a slot costs.
      responses:
        "200":
          description: the week
          content:
            application/json:
              schema:
                type: object
                required: [as_of, before]
                properties:
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  before: {$ref: "#/components/schemas/Week", description: the week under the present policy}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
    post:
      summary: Preview a change of a port's closures, hours, prices or holidays
      description: |
        Executes a transaction as a dry run. Returns the pad's week before and after the
        transaction, and the reservations that the transaction affects. The ledger does not change.

        The body is an encoded `tx` of an operator or a controller, without an envelope or a
        signature. It must contain exactly one operation: `close_pad`, `open_pad`, `set_hours`,
        `set_price` or `set_holidays`.

        - One `close_pad` handles a limited number of reservations, and its sender repeats it with
          the closure's number to handle the rest. If the operation closes this pad or all pads, the
          preview includes these repetitions.
        - For `set_hours` and `set_holidays`, the response lists the port's reservations that lie
          outside the opening hours. These reservations remain valid.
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  before: {$ref: "#/components/schemas/Week", description: the week under the present policy}
                  after: {$ref: "#/components/schemas/Week", description: the week as it would be after the transaction}
                  receipt: {type: string, description: "the encoded receipt, in hexadecimal; empty if the ledger has already executed this transaction"}
                  spelled: {type: string, description: "for `set_hours`, the opening hours without their condition, in the form in which `perch-wallet` writes them"}
                  complete: {type: boolean, description: "false if the preview did not reach all affected reservations, so that `affected` lacks the later ones. `affected` has at most 1,000 entries"}
                  affected:
                    type: array
                    description: the reservations that the transaction affects
                    items:
                      allOf:
                        - $ref: "#/components/schemas/Reservation"
                        - {type: object, required: [effect], properties: {effect: {type: string, enum: [stays, outside, revoked, diverted, in_air], description: "what would happen to the reservation. `in_air`: the reservation remains, because its aircraft may be flying. `outside`: the reservation remains, but lies outside the opening hours"}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/proposals:
    get:
      summary: List the authority's pending proposals
      description: >-
        A proposal consists of operations that some keys of the authority have signed, but not yet
        as many keys as the network requires.
      responses:
        "200": {$ref: "#/components/responses/Proposals"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/blocks:
    get:
      summary: List final blocks
      description: >-
        Returns consecutive final blocks from the height `from` onwards, including blocks that are
        too old for the event stream. A response can contain fewer blocks than `limit`; continue
        with the height after the last block. An empty list means that no later block exists yet.
      parameters:
        - {name: from, in: query, required: true, schema: {type: integer, minimum: 1}, description: height of the first block}
        - {name: limit, in: query, schema: {type: integer, maximum: 100}, description: "maximum number of results; default: the highest allowed value"}
        - {name: newest, in: query, schema: {type: integer, maximum: 1048576}, description: "a size limit in bytes. Of the selected blocks, the response contains only the newest ones that fit into this size"}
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
      summary: Get one final block of any chain, with its signers
      description: >-
        The server fetches the block and its certificate from a node, and verifies both. Status 404
        means that no final block has this height yet. Status 410 means that the nodes that respond
        have deleted the block.
      parameters:
        - {name: height, in: path, required: true, schema: {type: integer}, description: height of the block}
        - {name: chain, in: query, schema: {type: string}, description: "name of a chain that the genesis defines; default: the chain that this server follows"}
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
      summary: Find the block height for a block hash or a transaction id
      description: >-
        The result comes from a node's index and is not verified, so fetch the block to confirm it.
        Different keys can use the same transaction id, so the result can contain several heights.
        In a network with many keys, the search for a transaction id takes several requests: repeat
        the request with `next` until the search is complete.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: "the hash of a final block (64 hexadecimal digits), or the id of a transaction (32 digits)"}
        - {name: chain, in: query, schema: {type: string}, description: "name of a chain that the genesis defines; default: the chain that this server follows"}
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
                  heights: {type: array, items: {type: integer}, description: the block height of each match. A transaction's block may not be final yet. The height 0 means that the transaction is not in a block yet}
                  next: {type: integer, description: "cursor for the next request; 0: the search is complete"}
                  since: {type: integer, description: "the node has searched the blocks after this time, in ms since 1970; 1: all blocks; 0: unknown"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/history/{id}:
    get:
      summary: List all changes of one live or ended reservation
      description: >-
        The changes come from the evaluator (a read replica), and are not verified. Each change
        contains the height of its block. For an unknown id, the list is empty.
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the reservation}
        - {name: next, in: query, schema: {type: integer}, description: "the value of `next` in the previous response, to get the next page"}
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
      summary: Get an aircraft's operator and live reservations
      description: For an unknown aircraft, `operator` is null and `reservations` is empty.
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  aircraft: {type: string, description: "id of the aircraft, in the form in which the ledger stores it"}
                  operator: {type: string, nullable: true, description: "name of the operator that has registered the aircraft. For an unregistered aircraft, the operator that has a live reservation for it"}
                  reservations: {type: array, items: {$ref: "#/components/schemas/Reservation"}, description: "up to 1,000 live reservations, in any order"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/aircraft-log/{id}:
    get:
      summary: List an aircraft's reservations, including those that have ended
      description: >-
        The list comes from the flight log of the evaluator (a read replica), and is not verified.
        In a closed network, the list contains only the reservations that concern the party to which
        the token belongs.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, description: "id of the aircraft, in either letter case"}
        - {name: from, in: query, schema: {type: integer}, description: "only reservations that start at this time or later, in ms since 1970"}
        - {name: next, in: query, schema: {type: string}, description: "the value of `next` in the previous response, to get the next page"}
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
      summary: Download a monthly statement as CSV
      description: >-
        Returns the amounts that are due for one month, in the format of
        `perch-wallet statement --csv`. Specify either `operator` or `port`. The lines come from the
        evaluator (a read replica), and are not verified. Each line identifies the transaction that
        proves it.
      parameters:
        - {name: month, in: query, required: true, schema: {type: string}, description: "the month, such as `2027-01`, in the local time of each port"}
        - {name: operator, in: query, schema: {type: string}, description: a present or former public key of the operator}
        - {name: port, in: query, schema: {type: string}, description: name of the port}
        - {name: partial, in: query, schema: {type: integer, maximum: 1}, description: "set to 1 to get the file even if the evaluator lacks some blocks. The file name then ends with `-partial.csv`"}
      responses: &download
        "200":
          description: >-
            the complete CSV file (RFC 4180) of at most 24 MiB, in UTF-8 with a byte order mark. The
            response has the header `Content-Length`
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
      summary: Download a flight log as CSV
      description: >-
        Returns a flight log in the format of `perch-wallet history --csv`. Specify one of
        `operator`, `port` and `aircraft`. The lines come from the evaluator (a read replica), and
        are not verified. In a closed network, an aircraft's log contains only the lines that
        concern the party to which the token belongs.
      parameters:
        - {name: operator, in: query, schema: {type: string}, description: a present or former public key of the operator}
        - {name: port, in: query, schema: {type: string}, description: name of the port}
        - {name: aircraft, in: query, schema: {type: string}, description: id of the aircraft}
        - {name: from, in: query, schema: {type: string}, description: "first day of the log, such as `2027-01-01`, in the local time of each port"}
        - {name: to, in: query, schema: {type: string}, description: "last day of the log, in the same format as `from`"}
        - {name: partial, in: query, schema: {type: integer, maximum: 1}, description: "set to 1 to get the file even if the evaluator lacks some blocks. The file name then ends with `-partial.csv`"}
      responses: *download
  /api/v1/calendars/{operator}:
    get:
      summary: Get the parameters for an operator's calendar subscription
      description: >-
        Returns the values of `operator` and `secret` for `/api/v1/calendar.ics`. In a closed
        network, only the operator's own keys and devices may make this request. Each key receives a
        different secret, which is valid only while that key is enrolled.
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  operator: {$ref: "#/components/schemas/Hash", description: value for the calendar's parameter `operator`}
                  secret: {type: string, nullable: true, description: "value for the calendar's parameter `secret`; null if the network is open, so that the calendar needs no secret"}
                  may_renew: {type: boolean, description: "true if the token's key may change the secret with the operation `renew_calendar`"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "403": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/calendar.ics:
    get:
      summary: Subscribe to an operator's reservations as an iCalendar feed (RFC 5545)
      description: >-
        The calendar contains one event for each reservation, with times in UTC. An event keeps its
        `UID`, and its `SEQUENCE` increases with each change. A reservation that ends unused, for
        example because it is cancelled or displaced, is omitted, so calendar programs delete its
        event. A reservation that was used remains in the calendar for as long as `/api/v1/flights`
        lists it.
      parameters:
        - {name: operator, in: query, required: true, schema: {type: string}, description: a present or former public key of the operator}
        - {name: secret, in: query, schema: {type: string}, description: "the secret from `/api/v1/calendars/{operator}`, which replaces the token"}
        - {name: lang, in: query, schema: {type: string, enum: [en, ja]}, description: "language of the events; default: en"}
      responses:
        "200":
          description: the calendar, with at most 50,000 events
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
      summary: Stream final blocks and the status of the nodes
      description: |
        Returns a stream of server-sent events. The `data` of each event is one JSON object. A new
        connection begins with a `status` and a `recent` event for every node.

        | event | type of `data` | description |
        |---|---|---|
        | `block` | `Block` | The next final block. The stream has no gaps and no duplicates. |
        | `status` | `Node` | A node's report about itself, sent once per second and whenever it changes. |
        | `recent` | `Recent` | A node's newest blocks, including blocks that are not final. |
        | `node`, `role`, `fork`, `reorganisation`, `engine`, `alarm` | `Happening` | A change in the network, or an alarm. A new connection first receives the last 64 of these events. |

        **Reconnecting.** The `id` of a `block` event consists of the block's height and 16 digits
        of its hash, such as `52-9f86d081884c7d65`. After losing the connection, send the last `id`
        in the header `Last-Event-ID`, as browsers do automatically. The request fails with status
        410 in two cases:

        - The error `restored` means that the nodes were restored from a backup, and have a
          different block at that height.
        - The error `not_found` means that the block is too old for the stream. Read the missing
          blocks from `/api/v1/blocks`. To detect a restore, compare the hash of your last block
          with `parent` of the next block.

        **Brief streams.** A busy network produces megabytes of blocks per second. With `brief=1`,
        the stream sends at most 50 kB of complete blocks per second. It replaces the other blocks
        with the following events, ten times per second:

        | event | type of `data` | description |
        |---|---|---|
        | `skipped` | `Skipped` | A summary of the skipped blocks. |
        | `block` | `Block` | The last skipped block, shortened to at most two transactions. Its `changes` is null. |

        If a brief stream cannot start at the height `from`, it starts at a later block. After any
        gap, read the missed changes from `/api/v1/changes`.
      parameters:
        - {name: brief, in: query, schema: {type: integer, enum: [0, 1]}, description: "set to 1 to limit complete blocks to 50 kB per second, and to summarise the other blocks; default: 0"}
        - {name: from, in: query, schema: {type: integer}, description: "height of the first block; default: the next block that becomes final"}
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: "the `id` of the last `block` event that you have received"}
      responses:
        "200": {description: the event stream, content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/events/topics:
    get:
      summary: Stream change notifications for selected parties, flights and ports
      description: |
        Returns a stream of server-sent events for the topics in `watch`. The size of the stream
        does not depend on the activity in the rest of the network. Each topic has a version. When
        the version differs from the last version that you have received, reload the topic's data.

        | topic | the version changes with |
        |---|---|
        | `party/KEY` | the record, devices, profile or aircraft of the party that has this key, and the protocol version |
        | `flights/KEY` | any reservation of the operator that has this key |
        | `flight/ID` | any reservation that has the same operator and aircraft as the reservation `ID` |
        | `port/NAME` | the port's settings, pads, stops, closures, location, profile or readiness |
        | `timetable/NAME` | the port's reservations, waiting lists, hours, rules or prices |

        | event | type of `data` | description |
        |---|---|---|
        | `heartbeat` | `Heartbeat` | Sent when the stream opens, every 3 to 4 seconds, and whenever `working` changes. |
        | `changed` | `Changed` | The first event lists all topics. Later events list the topics whose version has changed, at most ten times per second. |

        You may watch a party, a flight or a port that does not exist yet. A version can change even
        if the visible data has not changed. The passing of time alone does not change a version,
        for example when a closure begins or a device expires.
      parameters:
        - {name: watch, in: query, schema: {type: string}, description: comma-separated list of up to 128 topics}
      responses:
        "200": {description: the event stream, content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/events/flights/{id}:
    get:
      summary: Stream the state of one reservation, for a pilot's display
      description: |
        Returns a stream of server-sent events that reports the reservation about three times per
        second. The stream ends when the server no longer has the reservation.

        | event | data |
        |---|---|
        | `flight` | The same object as the response of `/api/v1/flights/{id}`. |
        | `times` | Sent only with `brief=1`. Contains `uptime`, `started`, `now`, `age`, `as_of` and `version`. All other fields are unchanged since the last `flight` event, which has the same `version`. |
        | `certified` | Announces a new block that contains a request or a clearance for this reservation. Contains `height`, and in the field `certified` the response of `/api/v1/certified/{height}` in hexadecimal. The server may omit this event. |

        The network can delay an event, so the time of its arrival does not show how old the event
        is. To bound its age, also request `/api/v1/flights/{id}` every few seconds, and compare the
        values of `uptime`. For example, if an event's `uptime` is 700 higher than that of the
        response, the server created the event at least 700 ms after you sent the request.
      parameters:
        - {name: brief, in: query, schema: {type: integer, enum: [0, 1]}, description: "set to 1 to receive `times` instead of an unchanged `flight` event; default: 0"}
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}, description: id of the reservation}
      responses:
        "200": {description: the event stream, content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/transactions:
    post:
      summary: Submit a signed transaction
      description: >-
        The body is the signed envelope, which `perch_sign` of libperch creates, and which section 6
        of schemas/protocol.md specifies. Submission is idempotent: you can send the same envelope
        again at any time.
      security: []
      parameters:
        - {name: wait, in: query, schema: {type: string, enum: [received, ordered, final]}, description: "the status that the transaction must reach before the server responds; default: `final`"}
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
      summary: Get the status of a transaction
      description: >-
        Returns the status of a transaction, and its result once the transaction is in a block. Use
        this request to find out the outcome after a timeout.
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
      summary: Download the genesis file
      description: >-
        The genesis is the file that defines the network. Its hash is the network id, which the
        server also sends as the `ETag`. Compare the hash with the network id that your authority
        has published.
      security: []
      responses:
        "200": {description: the file, content: {application/octet-stream: {}}}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/members:
    get:
      summary: Download all membership changes since the genesis, with their proofs
      description: >-
        Returns the changes of the network's set of nodes, as the same bytes that the file
        `GENESIS.members` contains (see section 8 of schemas/protocol.md). If the set of nodes has
        never changed, the body is empty.
      responses:
        "200": {description: the file, content: {application/octet-stream: {}}}
        "401": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/certified/{height}:
    get:
      summary: Download a final block with its certificate
      description: |
        Returns the message `certified` (see section 8 of schemas/protocol.md). Together with the
        genesis and the membership changes, this message proves the block's transactions and
        receipts.

        Status 404 means that none of the responding nodes has the block, or that the block is too
        new: this server has neither received it, nor reported its height in the status of a
        transaction.
      parameters:
        - {name: height, in: path, required: true, schema: {type: integer}, description: height of a final block}
      responses:
        "200": {description: "the encoded message `certified`", content: {application/octet-stream: {}}}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Error"}
        "404": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
  /api/v1/refusals:
    get:
      summary: List the refusal codes, with explanations in English and Japanese
      description: Returns an object that maps each code with which the ledger can refuse an operation to its explanation.
      security: []
      responses:
        "200":
          description: the explanations, keyed by refusal code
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
                      description: >-
                        only for the code `bad_rule`: the explanation of each value that an
                        outcome's `fault` can have
                      additionalProperties: {type: object, required: [en, ja], properties: {en: {type: string, description: the sentence in English}, ja: {type: string, description: the sentence in Japanese}}}
        "503": {$ref: "#/components/responses/Error"}
  /healthz:
    get:
      summary: Check whether `perch-web` can serve the current state
      description: |
        Use this request for load balancers and readiness probes. The status is 200 if the server is
        healthy. Otherwise, the status is 503, and `reasons` contains one or more of these errors:

        | error | meaning |
        |---|---|
        | `behind` | The server has not received the newest final blocks, or has had no update from the nodes for more than 10 seconds. |
        | `quorum` | Too few voters are running and up to date to make the next block final. |
        | `leader` | No node is the leader. |
        | `stalled` | Transactions have waited 5 seconds for a final block. |
        | `time` | The ledger's time is far ahead of the server's clock. |

        Whenever the server is catching up, so that the API responds with status 503 and the error
        `behind`, the health check also reports `behind`.

        `warnings` lists problems that do not affect the service yet. Restarting `perch-web` fixes
        none of the errors or warnings, so use `/metrics` for a liveness probe.
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "503": {$ref: "#/components/responses/Health"}
  /metrics:
    get:
      summary: Get Prometheus metrics for the network, its nodes and `perch-web`
      description: Returns all metrics in the Prometheus text format. The metrics are public, even in a closed network.
      security: []
      responses:
        "200": {description: the metrics in the Prometheus text format, content: {text/plain: {}}}
        "503": {$ref: "#/components/responses/Error"}
  /api/v1/demo/{command}:
    post:
      summary: Control a demo cluster
      description: >-
        Runs a command of `run/cluster.sh`, to cut or restore links, to stop or restart nodes, or to
        get the key file of one of the demo's parties. The request is available only if `perch-web`
        has the settings `control` and `token`. It is authorised by the header `X-Perch-Token`, not
        by a sign-in.
      security: []
      parameters:
        - {name: command, in: path, required: true, schema: {type: string, enum: [cut, heal, key, kill, stop, restart]}, description: "the command of `run/cluster.sh` to run"}
        - {name: a, in: query, schema: {type: string}, description: "the name of a node, or a comma-separated list of nodes. For `key`, the name of an operator or a port. Not used by `heal`"}
        - {name: b, in: query, schema: {type: string}, description: "only for `cut`: the node at the other end of the link, or `all`. `all` disconnects the nodes in `a` from all other nodes, but not from each other"}
        - {name: X-Perch-Token, in: header, required: true, schema: {type: string}, description: "the demo's token, which is part of the web address that `run/cluster.sh` prints"}
      responses:
        "200":
          description: the command has succeeded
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
      description: the request has failed
      content:
        application/json:
          schema:
            type: object
            required: [error, text]
            properties:
              error: {type: string, description: "a stable code, for programs"}
              text: {type: string, description: a message that states the cause and how to fix it}
    Health:
      description: the result of the health check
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
                    error: {type: string, enum: [behind, quorum, leader, stalled, time], description: "a stable code, for programs"}
                    text: {type: string, description: a message that states the cause and how to fix it}
              warnings:
                type: array
                description: problems that do not affect the service yet
                items:
                  type: object
                  required: [error, text]
                  properties:
                    error: {type: string, enum: [replay_cache_full], description: "a stable code, for programs"}
                    text: {type: string, description: a message that states the cause and how to fix it}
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
              engine: {type: string, nullable: true, enum: [raft, pow, bft, etcd, unknown, null], description: the consensus engine that produces the next blocks; null if no node has responded yet}
              next_engine: {type: string, nullable: true, enum: [raft, pow, bft, etcd, unknown, null], description: the engine to which the network will change; null if no change is planned}
              next_engine_from: {type: integer, description: "height of the first block of `next_engine`, or 0"}
              chains: {type: array, items: {$ref: "#/components/schemas/ChainTotals"}, description: "statistics for each chain of the genesis. A network that compares engines has a second chain, which is mined"}
              height: {type: integer, description: height of the newest verified block}
              stale: {type: boolean, description: "true if the data may be out of date, because the server receives no blocks or is catching up"}
              now: {type: integer, description: "current time on the server's clock, in ms since 1970"}
              ahead: {type: integer, description: "how far the ledger's time is ahead of the server's clock, in ms, if the difference makes transactions expire; otherwise 0"}
              replay_cache_full: {type: integer, description: percentage of the ledger's replay cache that is in use; 0 while the cache is less than about half full}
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
              demo: {type: boolean, description: "true if `/api/v1/demo/{command}` is available on this server"}
              nodes: {type: array, items: {$ref: "#/components/schemas/Node"}, description: the last report of each node}
    Ports:
      description: the ports
      content:
        application/json:
          schema:
            type: object
            required: [as_of, total, found, more, ports]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
              total: {type: integer, description: number of ports in the network}
              found: {type: integer, description: number of ports that match the filters}
              more: {type: boolean, description: "true if more ports match. Repeat the request with a higher `skip`"}
              ports: {type: array, items: {$ref: "#/components/schemas/Port"}, description: the ports of this page}
    Reservations:
      description: a list of reservations
      content:
        application/json:
          schema:
            type: object
            required: [as_of, reservations, more, next]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
              reservations: {type: array, items: {$ref: "#/components/schemas/Reservation"}, description: the reservations of this page}
              more: {type: boolean, description: "true if more reservations match than `limit` allows"}
              next: {type: string, nullable: true, description: "cursor to send as `after` to get the next page; null on the last page"}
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
                  as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
                  port: {type: string, description: name of the port}
                  week:
                    type: object
                    description: >-
                      the open periods of seven local days, starting today. A pad counts as open
                      unless its hours or a rule refuse every request of tier 0
                    required: [days, pads, lacking_year]
                    properties:
                      days: {type: array, items: {type: integer}, description: "the start of each day, and the end of the last one"}
                      lacking_year: {type: integer, description: "a year whose holidays are needed within 90 days, but have not been set; 0 if there is no such year"}
                      pads:
                        type: array
                        description: the open periods of each pad
                        items:
                          type: object
                          required: [pad, until, open]
                          properties:
                            pad: {type: string, description: name of the pad; an entry with an empty name applies to every pad that is not listed}
                            until: {type: integer, description: "the time up to which `open` is complete. This is normally the end of the week, but is earlier if there are more than 64 periods, or if the rules need too much computation"}
                            open:
                              type: array
                              description: the periods in which the pad is open
                              items: {type: object, required: [from, until], properties: {from: {type: integer, description: "start of the period, in ms since 1970"}, until: {type: integer, description: "end of the period, in ms since 1970"}}}
    Forbidden:
      description: >-
        the opening hours and rules that forbid bookings at some time, sorted by port. Within a
        port, the hours come before the rules, each in order of name
      content:
        application/json:
          schema:
            type: object
            required: [as_of, rules, more, next]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
              rules:
                type: array
                description: the opening hours and rules that forbid bookings during some part of the requested period
                items:
                  type: object
                  required: [port, name, pad, text, text_ja, times]
                  properties:
                    port: {type: string, description: name of the port}
                    name: {type: string, description: name of the hours or the rule}
                    pad: {type: string, description: the pad to which the clause applies; empty for all pads}
                    text: {type: string, description: the explanation that the port's owner has written}
                    text_ja: {type: string, description: "the explanation in Japanese, or empty"}
                    times:
                      type: array
                      description: the forbidden periods in chronological order, clipped to `from` and `to` of the request
                      items: {type: object, required: [from, until], properties: {from: {type: integer, description: "start of the period, in ms since 1970"}, until: {type: integer, description: "end of the period, in ms since 1970"}}}
              more: {type: boolean, description: true if more ports follow on the next page}
              next: {type: string, nullable: true, description: "cursor to send as `after` to get the next page; null on the last page"}
    Proposals:
      description: the pending proposals, oldest first
      content:
        application/json:
          schema:
            type: object
            required: [as_of, needed, proposals]
            properties:
              as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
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
                    until: {type: integer, description: "deadline by which the remaining keys must sign, in ms since 1970"}
                    approvers:
                      type: array
                      description: the keys that have signed
                      items: {type: object, required: [name, key], properties: {name: {type: string, description: name of the authority's key}, key: {$ref: "#/components/schemas/Hash", description: the public key}}}
                    op_count: {type: integer, description: "number of operations in the proposal; 0 if unknown, because `perch-web` started from a state after the proposal was made. In that case, use `perch-wallet proposals`, which queries the evaluator"}
                    ops: {type: array, maxItems: 8, items: {type: string}, description: "the first operations of the proposal, each as a line of readable text"}
    Transaction:
      description: the current status of the transaction
      content:
        application/json:
          schema:
            type: object
            required: [id, wallet, status, as_of, as_of_time]
            properties:
              id: {$ref: "#/components/schemas/Id", description: id of the transaction}
              wallet: {$ref: "#/components/schemas/Hash", description: public key that has signed the transaction}
              status: {type: string, enum: [unknown, received, ordered, final], description: "the stage that the transaction has reached. Only a `final` transaction cannot be reverted"}
              code: {type: string, description: "`granted`, or the code with which the whole transaction was refused"}
              height: {type: integer, description: height of the block that contains the transaction}
              block: {$ref: "#/components/schemas/Hash", description: hash of that block}
              proved: {type: boolean, description: true if a quorum has signed the block}
              ops: {type: array, items: {$ref: "#/components/schemas/Outcome"}, description: the result of each operation}
              as_of: {type: integer, description: height of the block up to which the response is current}
              as_of_time: {type: integer, description: "time of the block `as_of`. With the status `unknown`, the transaction is in no block after `since` and up to this time"}
              since: {type: integer, description: "only with the status `unknown`: the time after which the blocks were searched. An older block may contain the transaction, because no responding node has all blocks. The value 1 means that no block contains the transaction; if its `valid_until` is not later than `as_of_time`, it can no longer take effect. The value 0 means that the searched period is unknown"}
  schemas:
    Hash: {type: string, pattern: "^[0-9a-fA-F]{64}$", description: Hexadecimal digits. A request may use upper or lower case; responses always use lower case.}
    Id: {type: string, pattern: "^[0-9a-fA-F]{32}$", description: Hexadecimal digits. A request may use upper or lower case; responses always use lower case.}
    Chain: {type: string, description: "The name that the genesis gives to a chain, such as `main`."}
    Engine: {type: string, enum: [raft, pow, bft, etcd, unknown], description: The consensus engine that produces a chain's blocks. A running network can change its engine.}
    State: {type: string, enum: [none, held, confirmed, cleared, occupied, overstay, contingent, waitlisted, released, cancelled, expired, no_show, preempted, revoked]}
    PartyKey:
      type: object
      nullable: true
      required: [key, role, since, until, label]
      properties:
        key: {$ref: "#/components/schemas/Hash", description: the public key}
        role: {type: string, enum: [manage, book, fly, control, wired, removed, replaced], description: "the role of the device, which limits what it may sign. Keys that are `removed` or `replaced` cannot sign"}
        since: {type: integer, description: "time at which the key was added or last changed, in ms since 1970"}
        until: {type: integer, description: "time at which the key expires, or was removed or replaced, in ms since 1970; 0 if the key does not expire"}
        label: {type: string, description: readable name of the device}
    AsOf:
      type: object
      description: The block whose state a response shows.
      required: [height, hash, time, stale]
      properties:
        height: {type: integer, description: height of the block}
        hash: {$ref: "#/components/schemas/Hash", description: hash of the block}
        time: {type: integer, description: "time of the block, in ms since 1970"}
        stale: {type: boolean, description: "true if the data may be out of date, because the server receives no blocks or is catching up"}
    Profile:
      type: object
      required: [name, display_name, telephone]
      properties:
        name: {type: string, description: unique name of the port or operator}
        display_name: {type: string, nullable: true, description: "readable name, in any script. It need not be unique, so also show `name`"}
        telephone: {type: string, nullable: true, description: "telephone number; null: not set"}
    Readiness:
      type: string
      enum: [ready, unknown, silent, ledger, clock, key, disk, pads, waiting, unlisted, other]
      description: >-
        Whether a port can land an aircraft now. `ready` means that it can. `unknown` means that the
        port sends no heartbeats to the nodes, or that too few nodes respond. Every other value is a
        reason why the port is not ready; run/docs/explanation/controller.md explains these reasons.
    Port:
      type: object
      required: [name, display_name, telephone, controller, lead, before, after, duration, hold, no_show, readiness, pads, without_pad]
      properties:
        name: {type: string, description: unique name of the port}
        display_name: {type: string, nullable: true, description: "readable name, in any script; null if not set"}
        telephone: {type: string, nullable: true, description: "telephone number; null: not set"}
        controller: {$ref: "#/components/schemas/Hash", description: public key of the port's controller}
        lead: {type: integer, description: "lead time: the minimum time between a booking and the start of its slot, in ms"}
        before: {type: integer, description: "time that the port keeps free before each slot, in ms"}
        after: {type: integer, description: "time that the port keeps free after each slot, in ms"}
        duration: {type: integer, description: "default length of a slot, in ms"}
        hold: {type: integer, description: "time within which a provisional reservation must be confirmed, in ms; 0 if reservations are confirmed immediately"}
        latitude: {type: number, description: "latitude, in degrees north; absent if unknown"}
        longitude: {type: number, description: "longitude, in degrees east"}
        no_show: {type: integer, description: "time for which an unused slot is kept after its start, in ms; 0 if the slot is kept until its end"}
        readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft now. This value is not part of the ledger}
        pads: {type: array, items: {$ref: "#/components/schemas/Pad"}, description: the pads of the port}
        without_pad: {type: array, maxItems: 64, items: {type: string}, description: "ids of the landings that have no usable pad. These landings are due within 2 hours and are airborne or cleared, but their pad is stopped, closed, unusable or taken at that time"}
    Pad:
      type: object
      required: [name, group, open, blocked, stops, closures, lock, reports, standing, unusable, unusable_until, incursions]
      properties:
        name: {type: string, description: name of the pad}
        group: {type: string, nullable: true, description: "name of the pad group, a set of pads that share an approach"}
        latitude: {type: number, description: "latitude of the pad, in degrees north; absent if the port has set no position"}
        longitude: {type: number, description: "longitude, in degrees east"}
        elevation: {type: number, description: "elevation, in metres above mean sea level"}
        open: {type: boolean, description: "false if the genesis defines the pad as closed, and it has not been opened since. All other closures are in `closures`"}
        blocked: {type: boolean, description: "true after an incursion (a movement without a clearance), until the pad is measured as empty"}
        stops: {type: array, maxItems: 8, items: {$ref: "#/components/schemas/Stop"}, description: the stops that the port's staff have placed. No aircraft is cleared on a pad that has a stop}
        closures: {type: array, maxItems: 8, items: {$ref: "#/components/schemas/Closure"}, description: the closures by the port and by the authority. The list can include closures that have ended}
        lock: {$ref: "#/components/schemas/Lock", description: the lock that the pad's last clearance has set. The lock remains until the port reports the outcome}
        reports: {type: integer, description: "the `sequence` number of the last `departed` or `landed` report that the ledger has counted for this pad"}
        standing: {$ref: "#/components/schemas/Standing", description: "the aircraft or object that is standing on the pad, until the port reports `departed` or `vacated`"}
        unusable: {type: string, nullable: true, description: "the fault that the pad's device has reported. The report applies until `unusable_until`"}
        unusable_until: {type: integer, description: "time at which the port's last report that the pad is unusable expires, or at which the pad's last stop ended, in ms since 1970"}
        incursions: {type: integer, description: number of incursions on this pad so far}
    Standing:
      description: >-
        The last `landed` or `placed` report, which states that an aircraft or object is standing on
        a pad. Such a report does not need a reservation.
      type: object
      nullable: true
      required: [aircraft, time, by_person, until]
      properties:
        aircraft: {type: string, description: "id of the aircraft; empty: not identified"}
        time: {type: integer, description: "time at which a device detected the landing, or otherwise the time of the report, in ms since 1970"}
        by_person: {type: boolean, description: true if a person made the report. No landing is then cleared on the pad}
        until: {type: integer, nullable: true, description: "start of the standing aircraft's own take-off, in ms since 1970. Another flight is not cleared to take off if its landing on this pad starts at or before this time. Null if the standing aircraft has no take-off booked; 0 if the report prevents no take-off"}
    Lock:
      description: >-
        The record that a clearance sets on its pad. While a pad has a lock, no other aircraft is
        cleared in the pad group. Only a `departed`, `landed` or `unused` report with the lock's
        number releases the lock.
      type: object
      nullable: true
      required: [number, first, reservation, wallet, aircraft, movement, from, until, withdrawn, by_operator, unseen]
      properties:
        number: {type: integer, description: number of the lock on its pad. Each renewal gives the lock the next number}
        first: {type: integer, description: the number that the lock had before it was renewed}
        reservation: {$ref: "#/components/schemas/Id", description: "the reservation that was cleared; it may have moved or ended since"}
        wallet: {$ref: "#/components/schemas/Hash", description: public key of the operator}
        aircraft: {type: string, description: id of the aircraft}
        movement: {type: string, enum: [departure, arrival], description: the movement that was cleared}
        from: {type: integer, description: "time of the clearance, in ms since 1970"}
        until: {type: integer, description: "end of the clearance, in ms since 1970"}
        withdrawn: {type: integer, description: "time at which the clearance was withdrawn or expired, in ms since 1970; 0 while the clearance is in force"}
        by_operator: {type: boolean, description: "true if the operator has given up the clearance, for example by an abort or a go-around"}
        unseen: {type: boolean, description: true if the clearance is for the emergency of a flight whose take-off no port has reported}
    Stop:
      description: >-
        A stop keeps all aircraft away from a pad. It belongs to the key that placed it, and lasts
        until a `release_stop` operation with its number.
      type: object
      required: [number, key, reason, since]
      properties:
        number: {type: integer, description: number of the stop within its port. A stop of all pads has the same number on each pad}
        key: {type: string, nullable: true, description: "the key that placed the stop; `/api/v1/parties/{key}` returns its label. Null for the stop that all further keys share once 7 keys have stopped the pad. Only a manager's override releases that shared stop"}
        reason: {type: string, description: readable reason for the stop}
        since: {type: integer, description: "time of the block that recorded the stop, in ms since 1970"}
    Closure:
      description: >-
        A period in which a pad is closed. A closure lasts until its end time, or until an
        `open_pad` operation with its number.
      type: object
      required: [number, by_authority, planned, reason, from, until]
      properties:
        number: {type: integer, description: number of the closure within its port. A closure of all pads has the same number on each pad}
        by_authority: {type: boolean, description: true if the authority has closed the pad; false if the port has closed it}
        planned: {type: boolean, description: true for a planned closure; false for an immediate closure}
        reason: {type: string, description: readable reason for the closure; can be empty}
        from: {type: integer, description: "start of the period, in ms since 1970"}
        until: {type: integer, description: "end of the period, in ms since 1970"}
    Policy:
      description: A port's opening hours, rules, prices and local time.
      type: object
      required: [has_local_time, offset, changes, hours, rules, prices, holidays, authority_holidays]
      properties:
        has_local_time: {type: boolean, description: "false if no local time has been set, in which case the port uses UTC"}
        offset: {type: integer, description: "offset of the local time, in minutes east of UTC, before the first entry of `changes`"}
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
        notice: {type: integer, description: "notice period, in ms. Reserved time that the operator gives up at least this long in advance is not charged"}
        weather: {$ref: "#/components/schemas/Weather", description: the last weather report from the port's devices}
        weather_by_hand: {$ref: "#/components/schemas/Weather", description: the last weather report that a person has entered}
    Weather:
      type: object
      description: >-
        A weather report, which contains only the values that were measured. Rules use a report for
        one hour. If both a device and a person have reported a value, rules use the worse one.
      required: [measured]
      properties:
        measured: {type: integer, description: "time of the measurement, in ms since 1970"}
        wind: {type: integer, description: wind speed in m/s}
        gust: {type: integer, description: speed of gusts in m/s}
        rain: {type: integer, description: rainfall in mm/h}
        visibility: {type: integer, description: visibility in m}
    Clause:
      type: object
      description: "One entry of a port's policy: opening hours, a rule or a price."
      required: [name, pad, from, until, by_authority]
      properties:
        name: {type: string, description: "name of the hours, rule or price"}
        open: {type: string, description: "for opening hours: the hours, in OpenStreetMap's `opening_hours` notation"}
        when: {type: string, description: "for a rule: its condition. The rule refuses a request if the condition is true or has no value. For opening hours: the condition that selects the requests to which they apply; empty for all requests"}
        text: {type: string, description: "for a rule: the explanation that its owner has written"}
        text_ja: {type: string, description: "`text` in Japanese, or empty"}
        formula: {type: string, description: "for a price: the expression that computes the amount"}
        currency: {type: string, description: "for a price: the currency code; empty if the price has no currency"}
        pad: {type: string, description: the pad to which the clause applies; empty for all pads}
        from: {type: integer, description: "time from which the clause applies, in ms since 1970"}
        until: {type: integer, description: "time until which the clause applies; 0: no end"}
        by_authority: {type: boolean, description: "true if the authority has set the clause, so that the port's controller cannot change it"}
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
        version: {type: integer, description: "a counter that starts at 1, and increases by 1 with each change of the state or the window"}
        movement: {type: string, enum: [any, departure, arrival], description: "whether the slot is for a take-off, a landing or either"}
        pair: {type: string, nullable: true, description: id of the reservation that is the other half of the flight}
        tier: {type: integer, description: "priority tier, 0 to 7; a higher tier can displace a lower tier"}
        until: {type: integer, description: "in the state `held`, the deadline for confirming the reservation; in the state `cleared`, the end of the clearance; otherwise 0"}
        asked: {type: integer, description: time of the open request for a clearance; 0 if there is none. The request of an emergency remains open while the emergency is cleared}
        nonce: {type: integer, description: "sequence number of the last request for a clearance or an emergency, as the ledger counts them; 0 if there was no request"}
        unanswered: {type: integer, description: "for a `no_show`: the time at which this reservation, or its take-off, requested a clearance that it did not receive; otherwise 0. Present only in an operator's flights, and in the ended reservations of `/api/v1/days/{port}`"}
        withdrawn: {type: boolean, description: "for a `no_show`: true if the port or the authority withdrew the last clearance of this reservation or of its take-off. Present only together with `unanswered`"}
        airborne: {type: boolean, description: "true for a landing whose aircraft may be in the air, because its take-off was cleared"}
        on_pad: {type: boolean, description: "true for a `contingent` reservation whose aircraft is on the pad"}
        disputed: {type: boolean, description: "true if the landing is `airborne`, but a port reports that the aircraft is on the ground at that port"}
        presumed: {type: boolean, description: "true for a take-off that is paired with its landing only while it is `unreported`, and for a `contingent` landing that remains after `end_flight`"}
        delayed: {type: boolean, description: true if this landing has lost a window because of the weather. Weather rules do not refuse it another window}
        stranded: {type: boolean, description: true for a take-off that has lost its landing}
        unreported: {type: boolean, description: "true for a take-off that was cleared, if its port has not yet reported whether the aircraft has left"}
        seen: {type: boolean, description: true if a port has reported this flight's take-off}
        emergency: {type: boolean, description: "true if the window belongs to an emergency and has not ended. The state is `contingent` while the emergency waits for its clearance, and then `cleared`"}
        insists: {type: boolean, description: true if the emergency opens a pad that was already closed when the emergency was declared}
        unidentified: {type: boolean, description: "true if an object has arrived on the pad under this landing's clearance, but may not be the expected aircraft. After the pad is vacated, the landing remains `contingent` for 15 minutes; display it as landed"}
        went_around: {type: boolean, description: "true after a go-around. The next request for a clearance to land must contain the current `version`"}
        terms: {$ref: "#/components/schemas/Terms", description: the agreed price}
    Flight:
      allOf:
        - $ref: "#/components/schemas/Reservation"
        - type: object
          description: >-
            A reservation in its current or final state, with its recent history. The server has no
            record of changes from before it started.
          required: [alternate_port, alternate_pad, change, setback, booked_in, booked_at, granted_in, reassigned_in, own_length, cleared_in, uncleared_in, asked_in, may_start_until]
          properties:
            alternate_port: {type: string, nullable: true, description: "port to divert to; null: no alternate"}
            alternate_pad: {type: string, nullable: true, description: "pad to divert to; null: no alternate"}
            change: {$ref: "#/components/schemas/FlightChange", description: the last change of the reservation}
            setback: {$ref: "#/components/schemas/FlightChange", description: the last change that took something away from the reservation without the operator's request}
            booked_in: {type: integer, description: height of the block that created the reservation; 0 if unknown}
            booked_at: {type: integer, description: "time of that block, in ms since 1970; 0: not known"}
            granted_in: {type: integer, description: height of the last block with a receipt that grants the reservation a window}
            reassigned_in: {type: integer, description: height of the last block that assigned the flight to another aircraft; 0 if there is none}
            own_length: {type: integer, description: "length of the window in ms, without the turnaround time that was added to reach the aircraft's next take-off; 0 if unknown"}
            cleared_in: {type: integer, description: height of the block with the reservation's last clearance; 0 if there is none}
            uncleared_in: {type: integer, description: "height of the last block that refused the port's `clear` for this reservation; 0 if there is none"}
            asked_in: {type: integer, description: height of the block with the reservation's last request for a clearance or an emergency; 0 if there is none}
            may_start_until: {type: integer, description: "time until which the pad's device may still carry out an order to take off, even if the reservation has ended; 0 if no take-off was cleared, or if the port has reported its outcome"}
    DryRun:
      type: object
      required: [receipt, quotes, fees]
      properties:
        receipt: {type: string, description: "the encoded `receipt`, in hexadecimal digits"}
        quotes:
          type: array
          description: >-
            the price of each operation, regardless of the price limits in the operation; null for
            an operation that has no price
          items:
            oneOf: [{$ref: "#/components/schemas/Quote"}, {type: object, nullable: true, enum: [null]}]
        fees:
          type: array
          description: the fees that remain due for the windows that the transaction cancels, moves or shortens
          items:
            type: object
            required: [port, amount, currency]
            properties:
              port: {type: string, description: name of the port}
              amount: {type: integer, description: "the fee, in `currency`"}
              currency: {type: string, description: "currency code, such as JPY; empty if the price has no currency"}

    PlanRequest:
      type: object
      description: The body of `POST /api/v1/plan`. A field that is missing or null counts as 0, false or empty.
      required: [wallet, action]
      properties:
        wallet: {$ref: "#/components/schemas/Hash", description: "the public key that will sign the transactions: the key of an operator, or of one of its devices"}
        action: {type: string, enum: [book, import, repeat, rebook, delay, amend, cancel, reassign], description: "what to plan. `book` and `import` apply to `flights`; the other actions apply to `selected`"}
        flights: {type: array, items: {$ref: "#/components/schemas/PlanWish"}, description: "up to 2,000 flights to book. `import` skips flights that are already booked"}
        changes: {type: string, enum: [ask, keep, apply, add], description: "for `import`: how to treat a row that differs from its booked flight. `keep` keeps the booked flight, `apply` changes it, and `add` books the row as an additional flight. The default, `ask`, keeps the booked flight, but reports an obstacle if the row could be an additional flight"}
        searches: {type: boolean, description: "for `book`: if true, use the first free times at or after the requested times"}
        step_ms: {type: integer, description: "interval between the times that a search tries, in ms; 0 means one minute"}
        selected:
          type: array
          description: the reservations of up to 2,000 booked flights to which the action applies
          items:
            type: object
            required: [reservation]
            properties:
              reservation: {$ref: "#/components/schemas/Id", description: "id of a flight's take-off or landing, or of a single slot"}
              start: {type: integer, format: int64, description: "to finish an interrupted delay: the reservation's old start. The reservation moves without its other half, and only if it still has this start"}
              aircraft: {type: string, description: "to finish an interrupted swap: the aircraft to assign to this flight"}
        scope: {type: string, enum: [flight, day, fleet], description: "extends the selection. `day` adds the rest of the aircraft's working day, and `fleet` adds the flights of all the operator's aircraft in that period; default: `flight`"}
        is_series: {type: boolean, description: "if true, also select the same flights on later days"}
        by_ms: {type: integer, description: "for `delay` and `amend`: the shift in ms. A negative value moves the flight to an earlier time"}
        pads: {type: array, items: {type: string}, description: "for a `delay` of one flight: the new pads of the take-off and the landing. For `amend`: the new pad. An empty name keeps the current pad"}
        length_ms: {type: integer, description: "for `amend`: the new length in ms; 0 keeps the current length"}
        aircraft: {type: string, description: "for `reassign`: the aircraft that takes over the selected flights"}
        swaps: {type: boolean, description: "for `reassign` with one selected flight: if true, that flight's aircraft takes over in exchange the flights that `aircraft` has in the same period"}
        stand_in: {type: string, description: "with `swaps`: the id of a free aircraft to which overlapping flights are assigned temporarily. Use a random id, unless a port requires an aircraft class or mass. If the field is empty, the planner uses a predictable id, which others could block by registering it"}
        weekdays: {type: integer, description: "for `repeat`: a bit mask of the days of the week, in which bit 0 is Monday"}
        last_date: {type: integer, format: int64, description: "for `repeat`: the last local date, given as midnight UTC of that date, in ms since 1970"}
        skips_days: {type: boolean, description: "for `repeat`: if true, skip each day on which an aircraft's flights have an obstacle"}
        holds_nights: {type: boolean, description: "if true, also reserve and pay for the pad overnight"}
        changes_pads: {type: boolean, description: "if true, the planner may move a booked turnaround to a free pad"}
        allows_jumps: {type: boolean, description: "if true, an aircraft may take off from a different place than it has landed at, because staff carry it there"}
        is_carried: {type: boolean, description: "if true, staff always carry the aircraft between flights, so the planner may use any pad and reserves no turnarounds"}
        is_one_by_one: {type: boolean, description: "if true, plan a separate transaction for each flight where possible"}
        first_pad: {type: integer, description: selects the pad to try first among equally good pads. Programs that book at the same moment can avoid conflicts by sending random numbers}
    PlanWish:
      type: object
      required: [halves]
      properties:
        aircraft: {type: string, description: id of the aircraft}
        halves:
          type: array
          description: the take-off and the landing, or a single slot
          items:
            type: object
            required: [port, start]
            properties:
              port: {type: string, description: name of the port}
              pad: {type: string, description: "name of the pad; empty: any"}
              start: {type: integer, format: int64, description: "start of the slot, in ms since 1970"}
              length_ms: {type: integer, description: "length of the slot in ms, without a turnaround; 0 for the port's default"}
        prefers_pads: {type: boolean, description: "if true, the planner may choose other pads if the requested pads are taken"}
        alternate_port: {type: string, description: port to divert to}
        alternate_pad: {type: string, description: "pad to divert to; empty: the planner chooses"}
        tier: {type: integer, description: "priority tier, 0 to 7"}
        row: {type: integer, description: "the flight's row number in an imported file, for use in the notes"}
    PlanWindow:
      type: object
      nullable: true
      required: [reservation, aircraft, port, pad, start, end, movement]
      properties:
        reservation: {type: string, nullable: true, description: "id of the reservation; null: not booked yet"}
        aircraft: {type: string, description: "id of the aircraft, or empty"}
        port: {type: string, description: name of the port}
        pad: {type: string, description: "name of the pad, or empty"}
        start: {type: integer, format: int64, description: "start of the window, in ms since 1970"}
        end: {type: integer, format: int64, description: "end of the window, in ms since 1970"}
        movement: {type: string, enum: [any, departure, arrival], description: "whether the window is for a take-off, a landing or either"}
    PlanFlight:
      type: object
      required: [status, wish, before, after]
      properties:
        status: {type: string, enum: [new, changed, same, flown, missed, moved, differs, left_out], description: "what the plan does with the flight. Only `new` and `changed` flights have steps. For `left_out`, a note gives the reason. All other values describe a flight that was already booked"}
        wish: {$ref: "#/components/schemas/PlanWish", description: "the entry for a request's `flights` that would book this flight at its planned times"}
        before: {type: array, items: {$ref: "#/components/schemas/PlanWindow"}, description: the take-off and the landing as they are booked now; an entry is null if that window does not exist}
        after: {type: array, items: {$ref: "#/components/schemas/PlanWindow"}, description: the take-off and the landing as they will be after the plan}
    PlanNote:
      type: object
      required: [word, level, text, pattern, flight, subject, other, detail, closed_until, is_repeated, flight_count, is_in_stop, landing, free_pad]
      properties:
        word: {type: string, description: "code of the note, such as `held` or `slot_taken`. Later releases can add codes"}
        level: {type: string, enum: [remark, warning, skipped, obstacle], description: "severity of the note. `skipped` marks an obstacle because of which a day is skipped"}
        text: {type: string, description: "the message, in the language that `lang` selects. It does not identify `subject`"}
        pattern: {type: string, description: "`text` as a template, with `{0}` in place of `other`, `{1}` in place of the port and pad of `other`, `{2}` in place of `detail`, and `{4}` in place of `closed_until`"}
        flight: {type: integer, nullable: true, description: "index of the flight in `flights`, starting at 0"}
        subject: {$ref: "#/components/schemas/PlanWindow", description: the take-off or landing that the note concerns}
        other: {$ref: "#/components/schemas/PlanWindow", description: the other window that the message mentions}
        detail: {type: string, description: "an operator's name, a reason, or empty"}
        closed_until: {type: integer, format: int64, description: "if the cause is a closure of `other`: the end of the closure, rounded up to a minute, or 4102444800000 for a closure until further notice; otherwise 0. If `other` has no pad, the whole port is closed"}
        is_repeated: {type: boolean, description: "true if another note reports the same cause, so that you need not display this note"}
        flight_count: {type: integer, description: "if greater than 1, the number of flights that this note covers"}
        is_in_stop: {type: boolean, description: true if the obstacle is in a turnaround}
        landing: {type: string, nullable: true, description: "id of the landing before that turnaround, if it is booked"}
        free_pad: {type: string, nullable: true, description: "the pad to which the turnaround would move with `changes_pads`"}
    PlanStep:
      type: object
      required: [name, kind, body, flight, is_neighbour, holds_stop, before, after, price]
      properties:
        name: {type: string, enum: [reserve, amend, extend, cancel, reassign, split, join], description: name of the operation}
        kind: {type: integer, description: "the field `kind` of the `op` to sign"}
        body: {type: string, description: "the field `body` of the `op` to sign, in hexadecimal. Its price limits are the amounts in `price`"}
        flight: {type: integer, nullable: true, description: "index in `flights` of the flight to which the step belongs"}
        is_neighbour: {type: boolean, description: true if the step changes a turnaround next to that flight}
        holds_stop: {type: boolean, description: true if the step reserves time for a turnaround}
        before: {$ref: "#/components/schemas/PlanWindow", description: the window before the step}
        after: {$ref: "#/components/schemas/PlanWindow", description: the window after the step}
        price:
          type: object
          description: the prices of the step. All amounts are 0 if the step is free of charge, or if the dry run did not reach it
          required: [price, hourly, notice, currency, forfeit, alternate_price, alternate_hourly, alternate_currency]
          properties:
            price: {type: integer, description: price of the window}
            hourly: {type: integer, description: price of an hour of overstay}
            notice: {type: integer, description: "notice period, in ms. A cancellation is free until this long before the start"}
            currency: {type: string, description: "currency code, such as JPY; empty if the price has no currency"}
            forfeit: {type: integer, description: "for an `amend`, the part of the old price that remains due"}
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
        distance_m: {type: integer, description: "distance from the pad of the booked landing, in metres. If either pad has no position, this is the distance between the ports; absent if either port has no location"}
        latitude: {type: number, description: "latitude of the pad, in degrees north; absent if unknown"}
        longitude: {type: number, description: "longitude, in degrees east"}
        elevation: {type: number, description: "elevation, in metres above mean sea level"}
        readiness: {$ref: "#/components/schemas/Readiness", description: whether the port can land an aircraft}
        status: {type: string, enum: [free, refused, taken, locked, occupied, unusable, closed, stopped], description: "`free` if the pad has a slot for a go-around; otherwise the reason why it has none"}
        now: {type: string, enum: [free, taken, locked, occupied, unusable, closed, stopped], description: "state of the pad during the next 2 minutes, ignoring the port's rules. An emergency with `insists` opens a closed pad, but never a stopped pad"}
        until: {type: integer, description: "if `status` or `now` is `closed`: end of the closure, in Unix ms, if it has one"}
        reason: {type: string, description: "if the pad is closed: the port's reason, or empty"}
        is_blocked: {type: boolean, description: "if the pad is closed: true if it is also occupied or unusable, so that not even an emergency can land there"}
        text: {type: string, description: "why the place is not free, or a warning, or empty"}
        is_best: {type: boolean, description: true for the place to suggest to the pilot. At most one place has this flag}
        is_choice: {type: boolean, description: "true for the place that `fly --divert` would choose if it had no price limit"}
        start: {type: integer, description: "if the place is free: start of the slot, in ms since 1970, at least 30 s in the future"}
        end: {type: integer, description: "if the place is free: end of the slot, in ms since 1970"}
        price: {type: integer, description: "if the place is free: the amount for the operator to sign as `price_max`, in `currency`; absent if unknown"}
        hourly: {type: integer, description: "if the place is free: the amount for the operator to sign as `hourly_max`, in `currency`; absent if unknown"}
        currency: {type: string, description: currency of both prices; empty at a port without prices}
    Plan:
      type: object
      required: [as_of, is_ready, flights, notes, has_night, has_jump, better_ms, cost, refusal, transactions]
      properties:
        as_of: {$ref: "#/components/schemas/AsOf", description: the block whose state the response shows}
        is_ready: {type: boolean, description: true if the plan has no obstacle and its dry run was granted. Sign a plan only if this is true}
        flights: {type: array, items: {$ref: "#/components/schemas/PlanFlight"}, description: "the flights that the request lists, selects or copies. Flights from the request's `flights` keep their indices"}
        notes: {type: array, items: {$ref: "#/components/schemas/PlanNote"}, description: "remarks, warnings and obstacles"}
        has_night: {type: boolean, description: "true if the option `holds_nights` affects this plan"}
        has_jump: {type: boolean, description: "true if the option `allows_jumps` affects this plan"}
        better_ms: {type: integer, description: "the next value of `by_ms` that has no obstacle, or 0"}
        cost:
          type: array
          description: >-
            the change in the operator's bills for each currency, assuming that each window is paid
            to its end; empty unless the plan is ready
          items:
            type: object
            required: [currency, more, fees]
            properties:
              currency: {type: string, description: "currency code, such as JPY; empty if the price has no currency"}
              more: {type: integer, description: the additional cost; negative if the cost decreases}
              fees: {type: integer, description: "the part of `more` that consists of fees for reserved time that the plan gives up"}
        refusal:
          type: object
          nullable: true
          description: >-
            the first refusal in the dry run. A plan with obstacles gets a dry run only if it
            consists of one transaction, and if the ledger itself checks all of these obstacles
          required: [transaction, step, word, receipt]
          properties:
            transaction: {type: integer, description: "index of the refused transaction in `transactions`, starting at 0"}
            step: {type: integer, description: "index of the refused step in that transaction's `steps`"}
            word: {type: string, description: "the refusal code, such as `quota`"}
            receipt: {type: string, description: "the transaction's encoded `receipt`, in hexadecimal digits"}
        transactions:
          type: array
          description: >-
            the transactions to sign, each in mode 0 (all or nothing). Submit each transaction after
            the previous one is granted. If the plan is not ready, the list is empty, or ends with
            the transaction to which `refusal` refers
          items:
            type: object
            required: [steps]
            properties:
              steps: {type: array, items: {$ref: "#/components/schemas/PlanStep"}, description: "the transaction's operations, in order"}
    FlightChange:
      type: object
      nullable: true
      required: [height, time, from, to, cause, moved]
      properties:
        height: {type: integer, description: height of the block}
        time: {type: integer, description: "time of the block, in ms since 1970"}
        from: {$ref: "#/components/schemas/State", description: state before the change}
        to: {$ref: "#/components/schemas/State", description: state after the change}
        cause: {type: string, description: "name of the operation that caused the change, or `time` if the passing of time caused it"}
        moved: {type: boolean, description: true if the reservation has moved to another window or pad}
        port: {type: string, description: "only in a `setback`: the reservation's port immediately after the change"}
        pad: {type: string, description: "only in a `setback`: the reservation's pad immediately after the change"}
        start: {type: integer, description: "only in a `setback`: start of the slot immediately after the change, in ms since 1970"}
        end: {type: integer, description: "only in a `setback`: end of the slot immediately after the change, in ms since 1970"}
        closed_port: {type: string, description: "only in a `setback` whose transaction closed pads of a single port: the name of that port"}
        closed_until: {type: integer, description: "only in a `setback` after which all pads of `closed_port` were closed until a known time: the time at which the first pad was then due to reopen, in ms since 1970"}
        reason: {type: string, description: "only in a `setback` that a closure caused: the closure's reason, if it has one. If one transaction contains closures with different reasons, the field is present only if the reservation has remained on its closed pad"}
    Week:
      type: object
      required: [policy, lacking_year, days]
      properties:
        policy: {$ref: "#/components/schemas/Policy", description: "the port's hours, rules and prices"}
        lacking_year: {type: integer, description: "a year whose holidays are needed within 90 days, but have not been set; 0 if there is no such year"}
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
                description: >-
                  the hours of the day, in the port's local time. The list ends early if `until` in
                  the policy's `week` is earlier than the end of the week
                items:
                  type: object
                  required: [from, until, open, price]
                  properties:
                    from: {type: integer, description: "start of the period, in ms since 1970"}
                    until: {type: integer, description: "end of the period, in ms since 1970"}
                    open:
                      type: array
                      description: >-
                        the periods of this hour in which the opening hours, rules and closures
                        allow requests of tier 0
                      items: {type: object, required: [from, until], properties: {from: {type: integer, description: "start of the period, in ms since 1970"}, until: {type: integer, description: "end of the period, in ms since 1970"}}}
                    price:
                      type: object
                      nullable: true
                      description: >-
                        price of a slot that starts at the first open minute of this hour; null if
                        the pad is closed, or if the price has no value
                      required: [amount, currency, varies]
                      properties: {amount: {type: integer, description: "the price of the slot, in `currency`"}, currency: {type: string, description: "currency code, such as JPY; empty if the price has no currency"}, varies: {type: boolean, description: "true: a later start in this hour may cost another amount"}}
    Terms:
      type: object
      description: >-
        What a reservation costs if it is used as booked. run/docs/reference/prices.md explains how
        the amounts are charged.
      required: [price, currency, hourly, notice]
      properties:
        price: {type: integer, description: "price of the booked slot, in `currency`"}
        currency: {type: string, description: "currency code, such as JPY; empty if the price has no currency"}
        hourly: {type: integer, description: price of an hour of overstay}
        notice: {type: integer, description: "notice period, in ms. Reserved time that the operator gives up at least this long in advance is not charged"}
    Quote:
      allOf:
        - $ref: "#/components/schemas/Terms"
        - type: object
          description: >-
            The amounts that accompany a refusal with the code `price`. To have the operation
            granted, sign it again with these amounts as its price limits.
          required: [port, pad, least, overstay, forfeit, alternate_price, alternate_hourly, alternate_currency]
          properties:
            port: {type: string, description: name of the port}
            pad: {type: string, description: name of the pad}
            least: {type: integer, description: the minimum amount that a flight pays}
            overstay: {type: integer, description: "the longest overstay that is charged, in ms"}
            forfeit: {type: integer, description: "for an `amend`, the part of the old price that remains due"}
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
            cause: {type: string, description: "name of the operation that caused the change, or `time` if the passing of time caused it"}
    Outcome:
      type: object
      description: The result of one operation.
      required: [code]
      properties:
        code: {type: string, description: "`granted`, or a refusal code from `/api/v1/refusals`"}
        reservation: {type: string, nullable: true, description: id of the reservation}
        port: {type: string, description: name of the port}
        pad: {type: string, description: name of the pad}
        start: {type: integer, description: "start of the slot, in ms since 1970"}
        end: {type: integer, description: "end of the slot, in ms since 1970"}
        state: {$ref: "#/components/schemas/State", description: state of the reservation}
        until: {type: integer, description: "for a held reservation, the time by which to confirm it; for a cleared reservation, the end of the clearance"}
        displaced: {type: integer, description: number of reservations that the operation has displaced}
        quota: {type: integer, description: "for the refusal `quota`: the pad-hours that the operator may reserve"}
        used: {type: integer, description: the pad-hours that the operator's live reservations use}
        incursion: {type: boolean, description: true if a reported take-off or landing had no clearance}
        contradicts: {type: string, description: "if a landing was reported here although the aircraft is flying to another port: the aircraft's reservation at that port"}
        price: {type: integer, description: "price of the reservation, if one of the port's prices applies"}
        currency: {type: string, description: "currency of `price`; empty if the price has no currency"}
        replaced: {type: string, description: the operation that would restore the previous values}
        namesakes_total: {type: integer, description: number of other rules or prices with the same name that the operation has found}
        namesakes:
          type: array
          description: the first four of the other rules or prices with the same name
          items:
            type: object
            required: [effect, expression, currency, pad, from, until]
            properties:
              effect: {type: string, enum: [replaced, stays, beside], description: "what happens to the other clause between `from` and `until`. `replaced`: the new clause replaces it. `stays`: it applies instead of the new clause. `beside`: both clauses apply"}
              expression: {type: string, description: "the expression of the other clause, truncated if it is long"}
              currency: {type: string, description: "currency code, such as JPY; empty if the price has no currency"}
              pad: {type: string, description: name of the pad}
              from: {type: integer, description: "start of the period, in ms since 1970"}
              until: {type: integer, description: "end of the period, in ms since 1970; 0 if the period has no end"}
        quote: {$ref: "#/components/schemas/Quote", description: "for the refusal `price`: the amounts to sign"}
        fault: {type: string, description: "for the refusal `bad_rule`: the kind of error, as listed in run/docs/reference/policy.md"}
        at: {type: integer, description: "byte offset of the invalid part of the expression, starting at 0"}
        size: {type: integer, description: "length of the invalid part, in bytes"}
        rule:
          type: object
          description: "for the refusal `port_rule`: the rule or price that has refused the operation"
          required: [port, name, is_price, text, text_ja]
          properties:
            port: {type: string, description: name of the port}
            name: {type: string, description: name of the rule or price}
            is_price: {type: boolean, description: true if the cause is a price whose formula has no value}
            text: {type: string, description: the explanation that the rule's owner has written}
            text_ja: {type: string, description: "`text` in Japanese, or empty"}
            unknown: {type: string, description: "the name of a field that has no value, or `result`; absent if the rule refused because its condition is true"}
        conflicts:
          type: array
          description: the first conflicting reservations. If the list has 3 entries, there may be more conflicts
          items:
            type: object
            required: [reservation, pad, start, end, state, operator]
            properties:
              reservation: {$ref: "#/components/schemas/Id", description: id of the reservation}
              pad: {type: string, description: name of the pad}
              start: {type: integer, description: "start of the slot, in ms since 1970"}
              end: {type: integer, description: "end of the slot, in ms since 1970"}
              state: {$ref: "#/components/schemas/State", description: state of the reservation}
              operator: {type: string, nullable: true, description: name of the operator; null if the reservation has confidential details}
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
            kind: {type: string, description: "name of the operation, such as `reserve`"}
            name: {type: string, description: "for `set_port_rule` and `set_price`: the name of the rule or price"}
            expression: {type: string, description: the new expression of the rule or price; empty if the operation removes it}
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
              device: {type: string, nullable: true, description: "the current label of the device that has signed, or otherwise the first digits of its key; null if the party's own key has signed"}
              mode: {type: string, enum: [all, each], description: "`all`: either all operations take effect, or none. `each`: each operation is granted or refused separately"}
              code: {type: string, description: "`granted`, or the code with which the whole transaction was refused"}
              ops: {type: array, items: {$ref: "#/components/schemas/Operation"}, description: the operations with their results}
        changes:
          type: array
          nullable: true
          description: >-
            the changes that the block has made to reservations; null if they are unknown, because
            the block is too old for the event stream, or was shortened in a brief stream
          items: {$ref: "#/components/schemas/Change"}
        changes_left_out: {type: integer, description: "number of changes that are missing from `changes`, which contains only the first 2,048"}
    SignedBlock:
      allOf:
        - $ref: "#/components/schemas/Block"
        - type: object
          required: [signers]
          properties:
            signers:
              type: array
              description: >-
                the current voters whose signatures are in the certificate that `perch-web` has
                verified. They form a quorum. Other nodes, such as former voters, may also have
                signed the block
              items:
                type: object
                required: [key, name]
                properties:
                  key: {$ref: "#/components/schemas/Hash", description: public key of the node}
                  name: {type: string, nullable: true, description: "name of the node; null: unknown"}
    Node:
      type: object
      description: A node's report about itself, which is not verified.
      required: [node, key, up, why, since, release, role, term, leader, mempool, peers, links, uptime, score, chains]
      properties:
        node: {type: string, description: name of the node}
        key: {$ref: "#/components/schemas/Hash", description: public key of the node}
        up: {type: boolean, description: true if the node responds}
        why: {type: string, nullable: true, description: the reason why the node is down or does not vote}
        since: {type: integer, description: "time at which the node came up or went down, in ms since 1970"}
        release: {type: string, description: software release of the node}
        role: {type: string, nullable: true, enum: [leader, follower, candidate, learner, miner, voter, unknown, null], description: the node's role in the consensus}
        term: {type: integer, description: "election term; with `bft`, the voting round"}
        leader: {type: string, nullable: true, description: the node that this node regards as the leader; null if there is none}
        mempool: {type: integer, description: number of transactions that are waiting for a block}
        peers: {type: integer, description: number of connected nodes}
        links: {type: array, items: {type: string}, description: "names of the connected nodes. The list is updated within a second after `peers` changes"}
        uptime: {type: integer, description: ms since the node started}
        score: {type: integer, description: "number of final blocks that the node has proposed or mined since `perch-web` started"}
        chains:
          type: array
          description: the node's progress on each chain
          items:
            type: object
            required: [chain, engine, height, hash, final_height, final_hash, state_root, numbers, reorganisations, deepest]
            properties:
              chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
              engine: {$ref: "#/components/schemas/Engine", description: the consensus engine that produces the chain's blocks}
              height: {type: integer, description: height of the node's newest block}
              hash: {$ref: "#/components/schemas/Hash", description: hash of the node's newest block}
              final_height: {type: integer, description: height of the node's newest final block}
              final_hash: {$ref: "#/components/schemas/Hash", description: hash of the node's newest final block}
              state_root: {$ref: "#/components/schemas/Hash", description: the state root that the node reports}
              numbers: {type: object, additionalProperties: {type: integer}, description: "statistics such as `hash_rate`, which section 7 of schemas/protocol.md explains"}
              reorganisations: {type: integer, description: number of times that the node replaced blocks since perch-web started}
              deepest: {type: integer, description: largest number of blocks that the node replaced at once}
    ChainTotals:
      type: object
      description: Statistics of one chain since `perch-web` started. They come from the nodes' reports, and are not verified.
      required: [chain, engine, final_us, forks, reverted, hashes]
      properties:
        chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
        engine: {$ref: "#/components/schemas/Engine", description: the consensus engine that produces the chain's blocks}
        final_us: {type: integer, description: "median time from a transaction's arrival until it is final, in microseconds; 0: not measured yet"}
        forks: {type: integer, description: "number of forks, whatever their length"}
        reverted: {type: integer, description: number of blocks that at least one node has reverted}
        hashes: {type: integer, description: "number of hashes that the miners have tried, counted for each miner since it started"}
    Recent:
      type: object
      description: The newest blocks of a node.
      required: [node, chain, height, final_height, blocks, reverted_above, reverted]
      properties:
        node: {type: string, description: name of the node}
        chain: {$ref: "#/components/schemas/Chain", description: name of the chain}
        height: {type: integer, description: height of the last block in the list}
        final_height: {type: integer, description: height of the node's newest final block}
        blocks: {type: array, items: {$ref: "#/components/schemas/RecentBlock"}, description: "the node's newest blocks, oldest first"}
        reverted_above: {type: integer, description: height below the first reverted block}
        reverted: {type: array, items: {$ref: "#/components/schemas/RecentBlock"}, description: the blocks of the last branch that the node has abandoned}
    RecentBlock:
      type: object
      required: [hash, by]
      properties:
        hash: {type: string, description: the first 10 digits of the block's hash}
        by: {type: string, nullable: true, description: "the node that proposed or mined it; null: not known yet"}
    Heartbeat:
      type: object
      description: The periodic event of `/api/v1/events/topics`, which shows that the stream is still connected.
      required: [network, now, working]
      properties:
        network: {type: string, description: the network id}
        now: {type: integer, description: "the server's clock, in ms since 1970"}
        working: {type: boolean, description: "true if the server's state is current, and enough voters are up to make a block final"}
    Changed:
      type: object
      description: The event of `/api/v1/events/topics` that lists the topics whose version has changed.
      required: [topics]
      properties:
        topics:
          type: array
          description: the topics
          items:
            type: object
            required: [topic, version]
            properties:
              topic: {type: string, description: "name of the topic, as given in `watch`"}
              version: {type: string, description: an opaque value; compare versions only for equality}
    Skipped:
      type: object
      description: A summary of the blocks that a brief event stream omits.
      required: [height, txs, parent, blocks]
      properties:
        height: {type: integer, description: height of the last skipped block}
        txs: {type: integer, description: number of transactions in all skipped blocks}
        parent: {type: string, description: "hash of the parent of the first block in `blocks`"}
        blocks: {type: array, description: "the last skipped blocks, at most 128", items: {$ref: "#/components/schemas/RecentBlock"}}
    Happening:
      type: object
      required: [number, time]
      properties:
        number: {type: integer, description: sequence number of the event. Alarms are numbered separately}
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
        above: {type: integer, description: "event `reorganisation`: height below the first reverted block"}
        depth: {type: integer, description: "event `reorganisation`: number of reverted blocks"}
        left: {$ref: "#/components/schemas/Hash", description: "event `reorganisation`: a block hash of the abandoned branch"}
        joined: {$ref: "#/components/schemas/Hash", description: "event `reorganisation`: a block hash of the new branch"}
        engine: {$ref: "#/components/schemas/Engine", description: "event `engine`: the new engine"}
        from: {type: integer, description: "event `engine`: height of the new engine's first block"}
        text: {type: string, description: "event `alarm`: the text of the alarm"}
