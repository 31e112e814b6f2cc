# openapi.yaml -- the API of perch-airway. The system tests check every
# answer against it. run/docs/extras/airway/reference.md says where it differs from the published service.
openapi: 3.0.3
info:
  title: perch-airway
  version: "1.0.2"
  description: |
    `perch-airway` implements the port service of Japan's drone airways on a
    Perch ledger. This reference is for developers of airway systems that book
    ports and aircraft through that service. The names and types are those of
    version 1.0.2 of the service's published specification.
    run/docs/extras/airway/reference.md describes how the requests map to the
    ledger, and where they differ from the published service.

    This reference uses the following terms:

    - A *port* is a single landing pad. Elsewhere in Perch, a port is a site
      with one or more pads; this reference calls that a *site*.
    - A *group* is the set of reservations that have the same
      `groupReservationId`, usually those of one trip.
    - The *company* is the drone operator that the request's token identifies.
    - The *owner* is the company that the setting `owner` names. Only the owner
      may describe, change or remove ports.

    Error messages are in English or Japanese, depending on the header
    `Accept-Language`.
servers:
  - url: http://127.0.0.1:8081/asset/api/droneport
security: [{token: []}]
paths:
  /reserve:
    post:
      operationId: reserve
      description: |
        Books all reservations in `data`, or none of them. The service responds
        when the booking is final, that is, when a quorum of the nodes has
        signed its block.

        A take-off and a landing in the same group are joined into a flight,
        even if they are booked in separate requests. A single take-off or
        landing of up to 15 minutes can be booked as a round trip on one pad,
        until the group receives the other end of the flight.

        The request is idempotent: while its reservations have not ended,
        repeating it returns the same ids.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Booking"}
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booked"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
    put:
      operationId: change
      description: >-
        Moves a reservation to another time, or to another pad at the same site.
        If the change is refused, the reservation remains unchanged.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Change"}
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changed"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /reserve/{id}:
    delete:
      operationId: cancel
      description: >-
        Cancels all reservations of a group. With `dronePortReservationIdFlag`,
        cancels one reservation together with the other half of its flight. A
        reservation that has already ended counts as cancelled.
      parameters:
        - $ref: "#/components/parameters/uuid"
        - $ref: "#/components/parameters/dronePortReservationIdFlag"
      responses:
        "200":
          description: The request has succeeded.
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /reserve/list:
    get:
      operationId: listReservations
      description: >-
        Lists the reservations that have not been cancelled. A reservation that
        has ended for another reason is listed only after its window has passed,
        or if the request selects its group. For the reservations of other
        companies, the group, aircraft, route and operator are hidden.
      parameters:
        - $ref: "#/components/parameters/groupReservationId"
        - $ref: "#/components/parameters/dronePortId"
        - $ref: "#/components/parameters/dronePortName"
        - $ref: "#/components/parameters/aircraftId"
        - $ref: "#/components/parameters/routeReservationId"
        - $ref: "#/components/parameters/timeFrom"
        - $ref: "#/components/parameters/timeTo"
        - $ref: "#/components/parameters/reserveProviderId"
        - $ref: "#/components/parameters/perPage"
        - $ref: "#/components/parameters/page"
        - $ref: "#/components/parameters/sortOrders"
        - $ref: "#/components/parameters/sortColumns"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ReservationPage"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /reserve/publicDataExtract:
    get:
      operationId: extractReservations
      description: >-
        Lists reservations for publication as open data. The list includes the
        ids of all companies that use this service. Instead of a token, the
        request needs an API key in the header `ASSET-API-Key`.
      security: [{apiKey: []}]
      parameters:
        - $ref: "#/components/parameters/groupReservationId"
        - $ref: "#/components/parameters/dronePortId"
        - $ref: "#/components/parameters/dronePortName"
        - $ref: "#/components/parameters/aircraftId"
        - $ref: "#/components/parameters/routeReservationId"
        - $ref: "#/components/parameters/timeFrom"
        - $ref: "#/components/parameters/timeTo"
        - $ref: "#/components/parameters/reserveProviderId"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ReservationList"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /reserve/detail/{id}:
    get:
      operationId: readReservation
      description: >-
        Returns one reservation, even if it has ended. The reservation must
        belong to the requesting company, or to a company that has authorised it
        to withdraw flights (the setting `rescind`).
      parameters:
        - $ref: "#/components/parameters/uuid"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reservation"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /info:
    post:
      operationId: addPort
      description: |
        Adds the description of a port. Only the owner may make this request,
        and the network's authority must already have registered the pad on the
        ledger.

        `dronePortId` selects the pad. Without that field, the service selects
        the first pad that has no description, and whose id contains the value
        of `dronePortManufacturerId` between two hyphens.

        The required fields are `dronePortName`, `dronePortManufacturerId`,
        `lat`, `lon`, `activeStatus` and `publicFlag`.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PortChange"}
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PortId"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
    put:
      operationId: changePort
      description: |
        Changes the description of a port. Only the owner may make this request.
        `dronePortId` is required, and only the fields in the request are
        changed. An empty string removes a value.

        The following values also change the ledger:

        - `activeStatus` 3 or 4 closes the pad, which ends the reservations in
          the period of the closure. The new closure can replace only a closure
          that this service has made.
        - `activeStatus` 1 or 2 ends this service's current closure. If there is
          none, it cancels this service's planned closure. It never ends a
          closure by the site's staff or by the authority.
        - `portType` 0 sets a rule that refuses new reservations.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PortChange"}
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PortId"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /info/{id}:
    delete:
      operationId: removePort
      description: >-
        Removes a port, by setting a rule on the ledger that refuses new
        reservations. Existing reservations remain valid. Only the owner may
        make this request.
      parameters:
        - $ref: "#/components/parameters/port"
      responses:
        "200":
          description: The request has succeeded.
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /info/list:
    get:
      operationId: listPorts
      description: >-
        Lists the ports. Ports that are not public are listed only for the
        owner.
      parameters:
        - $ref: "#/components/parameters/dronePortName"
        - $ref: "#/components/parameters/address"
        - $ref: "#/components/parameters/manufacturer"
        - $ref: "#/components/parameters/serialNumber"
        - $ref: "#/components/parameters/portType"
        - $ref: "#/components/parameters/minLat"
        - $ref: "#/components/parameters/minLon"
        - $ref: "#/components/parameters/maxLat"
        - $ref: "#/components/parameters/maxLon"
        - $ref: "#/components/parameters/supportDroneType"
        - $ref: "#/components/parameters/activeStatus"
        - $ref: "#/components/parameters/isRequiredPriceInfo"
        - $ref: "#/components/parameters/publicFlag"
        - $ref: "#/components/parameters/perPage"
        - $ref: "#/components/parameters/page"
        - $ref: "#/components/parameters/sortOrders"
        - $ref: "#/components/parameters/sortColumns"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PortPage"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /info/publicDataExtract:
    get:
      operationId: extractPorts
      description: >-
        Lists the public ports for publication as open data. Instead of a token,
        the request needs an API key in the header `ASSET-API-Key`.
      security: [{apiKey: []}]
      parameters:
        - $ref: "#/components/parameters/dronePortName"
        - $ref: "#/components/parameters/address"
        - $ref: "#/components/parameters/manufacturer"
        - $ref: "#/components/parameters/serialNumber"
        - $ref: "#/components/parameters/portType"
        - $ref: "#/components/parameters/minLat"
        - $ref: "#/components/parameters/minLon"
        - $ref: "#/components/parameters/maxLat"
        - $ref: "#/components/parameters/maxLon"
        - $ref: "#/components/parameters/supportDroneType"
        - $ref: "#/components/parameters/activeStatus"
        - $ref: "#/components/parameters/isRequiredPriceInfo"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PortList"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /info/detail/{id}:
    get:
      operationId: readPort
      description: >-
        Returns one port, including its picture.
      parameters:
        - $ref: "#/components/parameters/port"
        - $ref: "#/components/parameters/isRequiredPriceInfo"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Port"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /environment/{id}:
    get:
      operationId: readEnvironment
      description: >-
        Returns the latest telemetry of a port, such as the wind and the
        rainfall. A value is null if it is unknown or older than five minutes.
      parameters:
        - $ref: "#/components/parameters/port"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Environment"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /price/info/resourcePriceList:
    get:
      operationId: listPrices
      servers: &api [{url: "http://127.0.0.1:8081/asset/api"}]
      description: |
        Returns the prices that the ledger has for the requested ports.

        If the request specifies a window of at most one day, each port has a
        single rate, which yields the amount that the ledger would now charge
        for that window. Otherwise, each port has the same rates as in its
        `priceInfos`.

        The response has no element for an aircraft, or for a port that is not
        on the ledger. Status 409 means that a price cannot be expressed as an
        amount in yen.
      parameters:
        - $ref: "#/components/parameters/resourceId"
        - $ref: "#/components/parameters/resourceType"
        - $ref: "#/components/parameters/effectiveStartTime"
        - $ref: "#/components/parameters/effectiveEndTime"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Resources"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /aircraft/reserve:
    post:
      operationId: reserveAircraft
      servers: *api
      description: >-
        Reserves an aircraft. The company must be allowed to fly the aircraft,
        and the aircraft must be free at that time. The reservation is stored
        only in this service; the ledger checks the aircraft when the ports are
        booked. Repeating the request returns the same id.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AircraftBooking"}
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AircraftBooked"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /aircraft/reserve/{id}:
    delete:
      operationId: cancelAircraft
      servers: *api
      description: >-
        Cancels the aircraft reservations of a group. With
        `aircraftReservationIdFlag`, cancels one aircraft reservation. The
        reservations of ports are not affected. Repeating the request succeeds.
      parameters:
        - $ref: "#/components/parameters/uuid"
        - $ref: "#/components/parameters/aircraftReservationIdFlag"
      responses:
        "200":
          description: The request has succeeded.
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Refused"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /aircraft/reserve/list:
    get:
      operationId: listAircraftReservations
      servers: *api
      description: >-
        Lists an aircraft's reservations, and its flights on the ledger, that
        overlap the requested period. By default, the period starts now. For the
        entries of other companies, the group and the operator are hidden.
      parameters:
        - $ref: "#/components/parameters/neededAircraftId"
        - $ref: "#/components/parameters/timeFrom"
        - $ref: "#/components/parameters/timeTo"
        - $ref: "#/components/parameters/perPage"
        - $ref: "#/components/parameters/page"
        - $ref: "#/components/parameters/sortOrders"
        - $ref: "#/components/parameters/sortColumns"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AircraftReservationPage"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /aircraft/reserve/detail/{id}:
    get:
      operationId: readAircraftReservation
      servers: *api
      description: >-
        Returns one aircraft reservation. The reservation must belong to the
        requesting company, or to a company that has authorised it to withdraw
        flights (the setting `rescind`). If this service has not stored the
        reservation, or if it was cancelled, the group and the aircraft are
        null.
      parameters:
        - $ref: "#/components/parameters/uuid"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AircraftReservation"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /aircraft/info/list:
    get:
      operationId: listAircraft
      servers: *api
      description: >-
        Lists the registered aircraft that the company owns, or has hired from
        another company that uses this service.
      parameters:
        - $ref: "#/components/parameters/isRequiredPriceInfo"
        - $ref: "#/components/parameters/perPage"
        - $ref: "#/components/parameters/page"
        - $ref: "#/components/parameters/sortOrders"
        - $ref: "#/components/parameters/sortColumns"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AircraftPage"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /aircraft/info/detail/{id}:
    get:
      operationId: readAircraft
      servers: *api
      description: >-
        Returns one aircraft that the company owns or has hired.
      parameters:
        - $ref: "#/components/parameters/uuid"
        - $ref: "#/components/parameters/isRequiredPriceInfo"
      responses:
        "200":
          description: The request has succeeded.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Aircraft"}
        "400": {$ref: "#/components/responses/Wrong"}
        "401": {$ref: "#/components/responses/Unknown"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "500": {$ref: "#/components/responses/Failed"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /awshealth/check.html:
    get:
      operationId: checkHealth
      servers: [{url: "http://127.0.0.1:8081"}]
      description: Checks that the service receives the ledger's newest state.
      security: []
      responses:
        "200":
          description: The service is healthy.
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /healthz:
    get:
      operationId: healthz
      servers: [{url: "http://127.0.0.1:8081"}]
      description: >-
        Checks the service's health. The response has the same format as that of
        `/healthz` in `perch-web`.
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Health"}
  /metrics:
    get:
      operationId: metrics
      servers: [{url: "http://127.0.0.1:8081"}]
      description: >-
        Returns counts of responses and connections as Prometheus metrics.
      security: []
      responses:
        "200":
          description: The metrics in the Prometheus text format.
          content:
            text/plain:
              schema: {type: string}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/NoAnswer"}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: >-
        Unless a request is marked otherwise, it needs a JSON Web Token in the
        header `Authorization: Bearer TOKEN`. The token must have the claims
        `exp`, `iss` and `aud`. Its claim `operator_id` identifies a company, or
        one of a company's users.
    apiKey: {type: apiKey, in: header, name: ASSET-API-Key}
  parameters:
    uuid:
      name: id
      in: path
      required: true
      schema: {type: string, format: uuid}
      description: Id of the reservation, group or aircraft.
    port:
      name: id
      in: path
      required: true
      schema: {type: string}
      description: The `dronePortId` of the port.
    aircraftReservationIdFlag:
      name: aircraftReservationIdFlag
      in: query
      description: If true, `id` is the id of one reservation, not of a group.
      schema: {type: boolean}
    neededAircraftId:
      name: aircraftId
      in: query
      description: The aircraft whose reservations are listed.
      required: true
      schema: {type: string, format: uuid}
    resourceId:
      name: resourceId
      in: query
      required: true
      description: Comma-separated list of up to 16 `dronePortId` values.
      schema: {type: string}
    resourceType:
      name: resourceType
      in: query
      description: Type of the resources (20 = port, 30 = aircraft).
      schema: {type: integer, minimum: 20, maximum: 30}
    effectiveStartTime:
      name: effectiveStartTime
      in: query
      description: Start of the window to price.
      schema: {type: string, format: date-time}
    effectiveEndTime:
      name: effectiveEndTime
      in: query
      description: End of the window to price.
      schema: {type: string, format: date-time}
    dronePortReservationIdFlag:
      name: dronePortReservationIdFlag
      in: query
      description: >-
        If true, `id` is the id of one reservation, not of a group. That
        reservation may belong to another company that has authorised the
        requesting company to withdraw its flights.
      schema: {type: boolean}
    groupReservationId:
      name: groupReservationId
      in: query
      description: Only reservations of this group.
      schema: {type: string, format: uuid}
    dronePortId:
      name: dronePortId
      in: query
      description: Only reservations of this port.
      schema: {type: string, maxLength: 100}
    dronePortName:
      name: dronePortName
      in: query
      description: Only ports whose name contains this text.
      schema: {type: string, maxLength: 24}
    aircraftId:
      name: aircraftId
      in: query
      description: Only reservations of this aircraft.
      schema: {type: string, format: uuid}
    routeReservationId:
      name: routeReservationId
      in: query
      description: Only reservations for this airway reservation.
      schema: {type: string, format: uuid}
    timeFrom:
      name: timeFrom
      in: query
      description: Only reservations that start at or after this time.
      schema: {type: string, format: date-time}
    timeTo:
      name: timeTo
      in: query
      description: Only reservations that end at or before this time.
      schema: {type: string, format: date-time}
    reserveProviderId:
      name: reserveProviderId
      in: query
      description: Only reservations of this company.
      schema: {type: string, maxLength: 100}
    address:
      name: address
      in: query
      description: Only ports whose address contains this text.
      schema: {type: string, maxLength: 50}
    manufacturer:
      name: manufacturer
      in: query
      description: Only ports whose manufacturer's name contains this text.
      schema: {type: string, maxLength: 24}
    serialNumber:
      name: serialNumber
      in: query
      description: Only ports whose serial number contains this text.
      schema: {type: string, maxLength: 20}
    supportDroneType:
      name: supportDroneType
      in: query
      description: Only ports whose `supportDroneType` contains this text.
      schema: {type: string, maxLength: 24}
    portType:
      name: portType
      in: query
      description: >-
        Only ports of these types, separated by commas (0 = emergencies only, 1
        = unmanned, 2 = manned).
      schema: {type: string, pattern: "^[0-2](,[0-2])*$"}
    activeStatus:
      name: activeStatus
      in: query
      description: >-
        Only ports with these statuses, separated by commas (1 = in preparation,
        2 = usable, 3 = not usable, 4 = under maintenance).
      schema: {type: string, pattern: "^[1-4](,[1-4])*$"}
    minLat:
      name: minLat
      in: query
      description: >-
        Southern edge of the area to search, in degrees. Specify all four edges,
        or none.
      schema: {type: number, minimum: -90, maximum: 90}
    minLon:
      name: minLon
      in: query
      description: Western edge of the area to search, in degrees.
      schema: {type: number, minimum: -180, maximum: 180}
    maxLat:
      name: maxLat
      in: query
      description: Northern edge of the area to search, in degrees.
      schema: {type: number, minimum: -90, maximum: 90}
    maxLon:
      name: maxLon
      in: query
      description: Eastern edge of the area to search, in degrees.
      schema: {type: number, minimum: -180, maximum: 180}
    publicFlag:
      name: publicFlag
      in: query
      description: >-
        True selects only public ports, and false only hidden ports. The
        parameter is ignored unless the owner makes the request.
      schema: {type: boolean}
    isRequiredPriceInfo:
      name: isRequiredPriceInfo
      in: query
      description: >-
        If true, the response includes prices. Otherwise, `priceInfos` is empty.
      schema: {type: boolean}
    perPage:
      name: perPage
      in: query
      description: >-
        Number of elements per page. A list that is not paginated has at most
        10,000 elements.
      schema: {type: integer, minimum: 1, maximum: 100}
    page:
      name: page
      in: query
      description: Page number, starting at 1. Use it together with `perPage`.
      schema: {type: integer, minimum: 1, maximum: 2147483647}
    sortOrders:
      name: sortOrders
      in: query
      description: >-
        Sort direction for each field in `sortColumns`, separated by commas (0 =
        ascending, 1 = descending).
      schema: {type: string, pattern: "^[01](,[01])*$"}
    sortColumns:
      name: sortColumns
      in: query
      description: Comma-separated names of the fields to sort by.
      schema: {type: string, maxLength: 200}
  responses:
    Health:
      description: The result of the health check.
      content:
        application/json:
          schema:
            type: object
            required: [status]
            properties:
              status:
                type: string
                enum: [ok, unhealthy]
                description: The result of the check.
              reasons:
                type: array
                description: Why the service is unhealthy.
                items:
                  type: object
                  required: [error, text]
                  properties:
                    error:
                      type: string
                      enum: [ledger]
                      description: A stable code, for programs.
                    text:
                      type: string
                      description: >-
                        A message that states the cause and how to fix it.
    Wrong:
      description: >-
        The request is malformed, or refers to something that does not exist.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unknown:
      description: The token or the API key is missing or invalid.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Forbidden:
      description: >-
        The company is unknown, or is not permitted to make this request, for
        example because the reservation or the port belongs to another company.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Refused:
      description: >-
        The ledger or the service has refused the request, and nothing has
        changed. If a rule of the site has refused it (the code `port_rule`),
        `errorDetail` contains the rule's name, its explanation, and the next
        free slots that the rules permit.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    TooLarge:
      description: The request body is too large.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    TooMany:
      description: The company has exceeded its rate limit. Retry later.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Failed:
      description: The service cannot use its database.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    NoAnswer:
      description: >-
        The service is unavailable, or the outcome of the request is unknown.
        Send the same request again.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
  schemas:
    Error:
      type: object
      additionalProperties: false
      required: [errorDetail]
      properties:
        errorDetail:
          type: string
          minLength: 1
          description: A message that states what failed and what to do.
    Booking:
      type: object
      required: [data]
      properties:
        data:
          type: array
          description: The reservations to book. Either all are booked, or none.
          minItems: 1
          maxItems: 32
          items: {$ref: "#/components/schemas/Element"}
        reserveProviderId:
          type: string
          description: Ignored, because the token identifies the company.
    Element:
      type: object
      required: [groupReservationId, dronePortId, usageType,
        reservationTimeFrom, reservationTimeTo]
      properties:
        groupReservationId:
          type: string
          format: uuid
          description: Id of the group, which the client chooses for one trip.
        dronePortId:
          type: string
          maxLength: 100
          description: Id of the port (one pad on the ledger).
        aircraftId:
          type: string
          format: uuid
          description: Id of the aircraft.
        routeReservationId:
          type: string
          format: uuid
          description: Id of the related airway (route) reservation.
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: Purpose (1 = take-off, 2 = landing, 3 = other).
        reservationTimeFrom:
          type: string
          format: date-time
          description: Start of the reservation.
        reservationTimeTo:
          type: string
          format: date-time
          description: End of the reservation.
    Booked:
      type: object
      additionalProperties: false
      required: [dronePortReservationIds]
      properties:
        dronePortReservationIds:
          type: array
          items: {type: string, format: uuid}
          description: >-
            Ids of the reservations on the ledger, in the order of the request.
    Change:
      type: object
      required: [dronePortReservationId]
      properties:
        dronePortReservationId:
          type: string
          format: uuid
          description: The reservation's id on the ledger, as a UUID.
        dronePortId:
          type: string
          maxLength: 100
          description: Id of the port (one pad on the ledger).
        aircraftId:
          type: string
          format: uuid
          description: Id of the aircraft.
        routeReservationId:
          type: string
          format: uuid
          description: Id of the related airway (route) reservation.
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: Purpose (1 = take-off, 2 = landing, 3 = other).
        reservationTimeFrom:
          type: string
          format: date-time
          description: Start of the reservation.
        reservationTimeTo:
          type: string
          format: date-time
          description: End of the reservation.
    Changed:
      type: object
      additionalProperties: false
      required: [dronePortReservationId]
      properties:
        dronePortReservationId:
          type: string
          format: uuid
          description: The reservation's id on the ledger, as a UUID.
    Reservation:
      type: object
      additionalProperties: false
      required: [dronePortReservationId, groupReservationId, dronePortId,
        aircraftId, routeReservationId, usageType, reservationTimeFrom,
        reservationTimeTo, dronePortName, aircraftName, visDronePortCompanyId,
        reservationActiveFlag, reserveProviderId, operatorId]
      properties:
        dronePortReservationId:
          type: string
          format: uuid
          description: The reservation's id on the ledger, as a UUID.
        groupReservationId:
          type: string
          format: uuid
          nullable: true
          description: Id of the group, which the client chooses for one trip.
        dronePortId:
          type: string
          description: Id of the port (one pad on the ledger).
        aircraftId:
          type: string
          format: uuid
          nullable: true
          description: Id of the aircraft.
        routeReservationId:
          type: string
          format: uuid
          nullable: true
          description: Id of the related airway (route) reservation.
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: Purpose (1 = take-off, 2 = landing, 3 = other).
        reservationTimeFrom:
          type: string
          format: date-time
          description: Start of the reservation.
        reservationTimeTo:
          type: string
          format: date-time
          description: End of the reservation.
        dronePortName:
          type: string
          description: Display name of the port.
        aircraftName:
          type: string
          nullable: true
          description: >-
            The aircraft's serial number on the ledger, unless the serial number
            is the same as `aircraftId`.
        visDronePortCompanyId:
          type: string
          nullable: true
          description: >-
            Id of the port's company in the VIS, as entered by the owner.
        reservationActiveFlag:
          type: boolean
          description: False once the reservation has ended.
        reserveProviderId:
          type: string
          nullable: true
          description: The same value as `operatorId`.
        operatorId:
          type: string
          nullable: true
          description: >-
            Id of the company that made the reservation; null if the id is
            hidden from the requesting company.
        inactiveTimeFrom:
          type: string
          format: date-time
          nullable: true
          description: Start of the pad's closure. Present only in lists.
        inactiveTimeTo:
          type: string
          format: date-time
          nullable: true
          description: >-
            End of the closure; null if there is no closure, or if the closure
            has no end.
    ReservationList:
      type: object
      additionalProperties: false
      required: [data]
      properties:
        data:
          type: array
          items: {$ref: "#/components/schemas/Reservation"}
          description: The elements of the list.
    ReservationPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data:
          type: array
          items: {$ref: "#/components/schemas/Reservation"}
          description: The elements of the list.
        perPage:
          type: integer
          nullable: true
          description: Elements per page; null if the list is not paginated.
        currentPage:
          type: integer
          nullable: true
          description: Page number, from 1; null if the list is not paginated.
        lastPage:
          type: integer
          nullable: true
          description: Last page number; null if the list is not paginated.
        total:
          type: integer
          nullable: true
          description: Total number of elements; null if not paginated.
    PortChange:
      type: object
      properties:
        dronePortId:
          type: string
          maxLength: 100
          description: Id of the port (one pad on the ledger).
        dronePortName:
          type: string
          maxLength: 24
          description: Display name of the port.
        dronePortManufacturerId:
          type: string
          maxLength: 100
          description: >-
            Id of the manufacturer. If `dronePortId` is missing, `POST /info`
            uses this id to find the pad.
        portType:
          type: integer
          minimum: 0
          maximum: 2
          description: Type (0 = emergencies only, 1 = unmanned, 2 = manned).
        address:
          type: string
          maxLength: 50
          description: Postal address of the port.
        manufacturer:
          type: string
          maxLength: 24
          description: Name of the port's manufacturer.
        serialNumber:
          type: string
          maxLength: 20
          description: Serial number of the port.
        visDronePortCompanyId:
          type: string
          maxLength: 100
          description: >-
            Id of the port's company in the VIS, as entered by the owner.
        storedAircraftId:
          type: string
          format: uuid
          description: Id of the aircraft that is kept at the port.
        lat:
          type: number
          minimum: -90
          maximum: 90
          description: Latitude in degrees.
        lon:
          type: number
          minimum: -180
          maximum: 180
          description: Longitude in degrees.
        alt:
          type: number
          minimum: 0
          maximum: 100
          description: Height of the landing surface, as entered by the owner.
        supportDroneType:
          type: string
          maxLength: 24
          description: Types of aircraft that the port supports, as free text.
        activeStatus:
          type: integer
          minimum: 1
          maximum: 4
          description: >-
            Status of the port (1 = in preparation, 2 = usable, 3 = not usable,
            4 = under maintenance).
        inactiveTimeFrom:
          type: string
          format: date-time
          description: >-
            Start of the closure, which must be now, or at least 10 minutes in
            the future. Required if `activeStatus` is 3 or 4.
        inactiveTimeTo:
          type: string
          format: date-time
          description: End of the closure. Required if `activeStatus` is 4.
        imageData:
          type: string
          description: >-
            A picture of at most 2 MiB, as a data URI in the format PNG, JPEG or
            HEIF.
        publicFlag:
          type: boolean
          description: >-
            If false, only the owner can see the port. A hidden port can still
            be booked.
        priceInfos:
          type: array
          maxItems: 8
          description: >-
            Changes of the port's prices on the ledger. The periods of the
            prices must not overlap.
          items: {$ref: "#/components/schemas/PriceChange"}
    PriceChange:
      type: object
      required: [processingType]
      properties:
        processingType:
          type: integer
          minimum: 1
          maximum: 3
          description: Action (1 = add, 2 = change, 3 = remove).
        priceId:
          type: string
          format: uuid
          description: Id of the price.
        priceType:
          type: integer
          minimum: 1
          maximum: 7
          description: >-
            Unit of time (1 = second, 2 = minute, 3 = hour, 4 = day, 5 = week, 6
            = month, 7 = year). Specify it together with `pricePerUnit`. The
            resulting duration must be a whole number of minutes.
        pricePerUnit:
          type: integer
          minimum: 1
          maximum: 2147483647
          description: Number of time units (`priceType`) that `price` covers.
        price:
          type: integer
          minimum: 0
          maximum: 2147483647
          description: Price in yen for `pricePerUnit` time units.
        effectiveStartTime:
          type: string
          format: date-time
          description: Time from which the price applies.
        effectiveEndTime:
          type: string
          format: date-time
          description: Time until which the price applies.
        priority:
          type: integer
          minimum: 1
          maximum: 100
          description: Ignored.
    Price:
      type: object
      additionalProperties: false
      required: [priceId, primaryRouteOperatorId, operatorId, priceType,
        pricePerUnit, price, effectiveStartTime, effectiveEndTime, priority]
      properties:
        priceId:
          type: string
          format: uuid
          description: Id of the price.
        primaryRouteOperatorId:
          type: string
          format: uuid
          description: The same value as `operatorId`.
        operatorId:
          type: string
          format: uuid
          description: The `operatorId` of the port.
        priceType:
          type: integer
          minimum: 1
          maximum: 7
          description: >-
            Unit of time (1 = second, 2 = minute, 3 = hour, 4 = day, 5 = week, 6
            = month, 7 = year).
        pricePerUnit:
          type: integer
          minimum: 1
          maximum: 2147483647
          description: Number of time units (`priceType`) that `price` covers.
        price:
          type: integer
          minimum: 0
          maximum: 2147483647
          description: Price in yen for `pricePerUnit` time units.
        effectiveStartTime:
          type: string
          format: date-time
          description: Time from which the price applies.
        effectiveEndTime:
          type: string
          format: date-time
          description: Time until which the price applies.
        priority:
          type: integer
          minimum: 1
          maximum: 100
          description: Always 1.
    PortId:
      type: object
      additionalProperties: false
      required: [dronePortId]
      properties:
        dronePortId:
          type: string
          description: Id of the port (one pad on the ledger).
    Port:
      type: object
      additionalProperties: false
      required: [dronePortId, dronePortName, portType, address, manufacturer,
        serialNumber, visDronePortCompanyId, storedAircraftId, lat, lon, alt,
        supportDroneType, activeStatus, scheduledStatus, inactiveTimeFrom,
        inactiveTimeTo, operatorId, publicFlag, updateTime, priceInfos]
      properties:
        dronePortId:
          type: string
          description: >-
            The id that the setting `port-id` assigns to the pad. By default,
            the id is the site's name for its first pad, such as `haneda`, and
            `SITE.PAD` for another pad, such as `haneda.B`.
        dronePortName:
          type: string
          description: Display name of the port.
        portType:
          type: integer
          minimum: 0
          maximum: 2
          description: Type (0 = emergencies only, 1 = unmanned, 2 = manned).
        address:
          type: string
          maxLength: 50
          nullable: true
          description: Postal address of the port.
        manufacturer:
          type: string
          maxLength: 24
          nullable: true
          description: Name of the port's manufacturer.
        serialNumber:
          type: string
          maxLength: 20
          nullable: true
          description: Serial number of the port.
        visDronePortCompanyId:
          type: string
          maxLength: 100
          nullable: true
          description: >-
            Id of the port's company in the VIS, as entered by the owner.
        storedAircraftId:
          type: string
          format: uuid
          nullable: true
          description: Id of the aircraft that is kept at the port.
        lat:
          type: number
          minimum: -90
          maximum: 90
          nullable: true
          description: Latitude in degrees.
        lon:
          type: number
          minimum: -180
          maximum: 180
          nullable: true
          description: Longitude in degrees.
        alt:
          type: number
          minimum: 0
          maximum: 100
          nullable: true
          description: Height of the landing surface, as entered by the owner.
        supportDroneType:
          type: string
          maxLength: 24
          nullable: true
          description: Types of aircraft that the port supports, as free text.
        activeStatus:
          type: integer
          minimum: 1
          maximum: 4
          description: >-
            Status of the port (1 = in preparation, 2 = usable, 3 = not usable,
            4 = under maintenance).
        scheduledStatus:
          type: integer
          minimum: 3
          maximum: 4
          nullable: true
          description: The `activeStatus` of a planned closure, or null.
        inactiveTimeFrom:
          type: string
          format: date-time
          nullable: true
          description: Start of the present or next closure.
        inactiveTimeTo:
          type: string
          format: date-time
          nullable: true
          description: >-
            End of the closure; null if there is no closure, or if the closure
            has no end.
        operatorId:
          type: string
          format: uuid
          description: >-
            A UUID that identifies the company that has described the port, or
            otherwise the port itself.
        publicFlag:
          type: boolean
          description: >-
            If false, only the owner can see the port. A hidden port can still
            be booked.
        updateTime:
          type: string
          format: date-time
          nullable: true
          description: When the port's description was last changed.
        priceInfos:
          type: array
          items: {$ref: "#/components/schemas/Price"}
          description: The port's prices, each as yen per unit of time.
        imageData:
          type: string
          nullable: true
          description: A picture, as a data URI. Omitted in lists.
    PortList:
      type: object
      additionalProperties: false
      required: [data]
      properties:
        data:
          type: array
          items: {$ref: "#/components/schemas/Port"}
          description: The elements of the list.
    PortPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data:
          type: array
          items: {$ref: "#/components/schemas/Port"}
          description: The elements of the list.
        perPage:
          type: integer
          nullable: true
          description: Elements per page; null if the list is not paginated.
        currentPage:
          type: integer
          nullable: true
          description: Page number, from 1; null if the list is not paginated.
        lastPage:
          type: integer
          nullable: true
          description: Last page number; null if the list is not paginated.
        total:
          type: integer
          nullable: true
          description: Total number of elements; null if not paginated.
    Resources:
      type: object
      additionalProperties: false
      required: [resources]
      properties:
        resources:
          type: array
          items: {$ref: "#/components/schemas/Resource"}
          description: One element for each requested port that is on the ledger.
    Resource:
      type: object
      additionalProperties: false
      required: [resourceId, resourceType, priceInfos]
      properties:
        resourceId:
          type: string
          description: The `dronePortId` of the port.
        resourceType:
          type: integer
          enum: [20]
          description: Always 20, which means a port.
        priceInfos:
          type: array
          items: {$ref: "#/components/schemas/Price"}
          description: The port's prices, each as yen per unit of time.
        isExact:
          type: boolean
          description: >-
            Present only if the request specifies a window. False if the amount
            depends on the movement, on the aircraft, or on whether the flight
            is a round trip; the rate then yields the highest possible amount.
            The published service does not have this field.
    AircraftBooking:
      type: object
      required: [groupReservationId, aircraftId, reservationTimeFrom,
        reservationTimeTo]
      properties:
        groupReservationId:
          type: string
          format: uuid
          description: Id of the group, which the client chooses for one trip.
        aircraftId:
          type: string
          format: uuid
          description: Id of the aircraft.
        reservationTimeFrom:
          type: string
          format: date-time
          description: Start of the reservation.
        reservationTimeTo:
          type: string
          format: date-time
          description: End of the reservation.
    AircraftBooked:
      type: object
      additionalProperties: false
      required: [aircraftReservationId]
      properties:
        aircraftReservationId:
          type: string
          format: uuid
          description: Id of the aircraft's reservation.
    AircraftReservation:
      type: object
      additionalProperties: false
      required: [aircraftReservationId, groupReservationId, aircraftId,
        aircraftName, reservationTimeFrom, reservationTimeTo, reserveProviderId,
        operatorId]
      properties:
        aircraftReservationId:
          type: string
          format: uuid
          description: Id of the aircraft's reservation.
        groupReservationId:
          type: string
          format: uuid
          nullable: true
          description: Id of the group, which the client chooses for one trip.
        aircraftId:
          type: string
          format: uuid
          nullable: true
          description: Id of the aircraft.
        aircraftName:
          type: string
          nullable: true
          description: The aircraft's serial number on the ledger.
        reservationTimeFrom:
          type: string
          format: date-time
          description: Start of the reservation.
        reservationTimeTo:
          type: string
          format: date-time
          description: End of the reservation.
        reserveProviderId:
          type: string
          nullable: true
          description: The same value as `operatorId`.
        operatorId:
          type: string
          nullable: true
          description: >-
            Id of the company that made the reservation; null if the id is
            hidden from the requesting company.
    AircraftReservationPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data:
          type: array
          description: The elements of the list.
          items: {$ref: "#/components/schemas/AircraftReservation"}
        perPage:
          type: integer
          nullable: true
          description: Elements per page; null if the list is not paginated.
        currentPage:
          type: integer
          nullable: true
          description: Page number, from 1; null if the list is not paginated.
        lastPage:
          type: integer
          nullable: true
          description: Last page number; null if the list is not paginated.
        total:
          type: integer
          nullable: true
          description: Total number of elements; null if not paginated.
    Aircraft:
      type: object
      additionalProperties: false
      required: [aircraftId, aircraftName, maxTakeoffWeight, ownerType, ownerId,
        operatorId, publicFlag, priceInfos, payloadInfos]
      properties:
        aircraftId:
          type: string
          format: uuid
          description: Id of the aircraft.
        aircraftName:
          type: string
          description: The aircraft's serial number on the ledger.
        maxTakeoffWeight:
          type: number
          nullable: true
          description: Maximum take-off mass in kg.
        ownerType:
          type: integer
          enum: [1, 2]
          description: Ownership (1 = owned by the company, 2 = hired).
        ownerId:
          type: string
          format: uuid
          description: Id of the aircraft's owner.
        operatorId:
          type: string
          format: uuid
          description: The same value as `ownerId`.
        publicFlag:
          type: boolean
          description: Always true.
        priceInfos:
          type: array
          maxItems: 0
          items: {}
          description: Always empty.
        payloadInfos:
          type: array
          maxItems: 0
          items: {}
          description: Always empty.
    AircraftPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data:
          type: array
          description: The elements of the list.
          items: {$ref: "#/components/schemas/Aircraft"}
        perPage:
          type: integer
          nullable: true
          description: Elements per page; null if the list is not paginated.
        currentPage:
          type: integer
          nullable: true
          description: Page number, from 1; null if the list is not paginated.
        lastPage:
          type: integer
          nullable: true
          description: Last page number; null if the list is not paginated.
        total:
          type: integer
          nullable: true
          description: Total number of elements; null if not paginated.
    Environment:
      type: object
      additionalProperties: false
      required: [dronePortId, windSpeed, windDirection, rainfall, temp,
        pressure, obstacleDetected, observationTime]
      properties:
        dronePortId:
          type: string
          description: Id of the port (one pad on the ledger).
        windSpeed:
          type: number
          nullable: true
          description: Wind speed in m/s.
        windDirection:
          type: number
          nullable: true
          description: Wind direction in degrees.
        rainfall:
          type: number
          nullable: true
          description: Rainfall in mm.
        temp:
          type: number
          nullable: true
          description: Temperature in degrees Celsius.
        pressure:
          type: number
          nullable: true
          description: Air pressure in hPa.
        obstacleDetected:
          type: boolean
          nullable: true
          description: True if the port has recently detected an intruder.
        observationTime:
          type: string
          format: date-time
          nullable: true
          description: Time of the last measurement.
