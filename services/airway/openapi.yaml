# openapi.yaml -- the API of perch-airway. The system tests check every
# answer against it. run/docs/reference/interfaces/airway.md says where it differs from the published service.
openapi: 3.0.3
info:
  title: perch-airway
  version: "1.0.2"
  description: >-
    The port service of Japan's drone airways, on a Perch ledger. Names and
    types are those of its published description, version 1.0.2. A "port" is one
    pad of the ledger. Errors are in English or Japanese, by Accept-Language.
servers:
  - url: http://127.0.0.1:8081/asset/api/droneport
security: [{token: []}]
paths:
  /reserve:
    post:
      operationId: reserve
      description: >-
        Book all elements, or none. The answer comes when a quorum of the nodes
        has signed the block. A take-off and a landing of one group become a
        flight, also in two calls. A single end of up to 15 minutes can be a
        round trip, until its group has the other. While the reservations are
        live, the same request gets the same ids.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Booking"}
      responses:
        "200":
          description: Done.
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
        Move a reservation to another time, or to another pad of its port on the
        ledger. If that is refused, it stays as it is.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Change"}
      responses:
        "200":
          description: Done.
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
        Cancel a group, or one reservation and the other half of its flight. A
        reservation that is not live counts as cancelled.
      parameters:
        - $ref: "#/components/parameters/uuid"
        - $ref: "#/components/parameters/dronePortReservationIdFlag"
      responses:
        "200":
          description: Done.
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
        List the reservations that are not cancelled. One that has ended in
        another way is listed after its window, or with its group. Those of
        other companies have no group, aircraft, route and operator.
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
          description: Done.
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
        The same list for open data, with the ids of all companies of this
        service.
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
          description: Done.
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
        Read a reservation of this company, or of one that lets it withdraw
        flights; also one that has ended.
      parameters:
        - $ref: "#/components/parameters/uuid"
      responses:
        "200":
          description: Done.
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
      description: >-
        The owner describes a pad that the authority has put on the ledger: the
        one that dronePortId names, or the first without a description whose id
        contains -dronePortManufacturerId-. Needed are dronePortName,
        dronePortManufacturerId, lat, lon, activeStatus and publicFlag.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PortChange"}
      responses:
        "200":
          description: Done.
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
      description: >-
        The owner changes the fields that it sends; dronePortId is needed. An
        empty text removes a value. activeStatus 3 and 4 close the pad on the
        ledger, which ends the reservations in that time; 1 and 2 end the port's
        own closure, or else its plan, but never a closure of the authority.
        portType 0 is a rule on the ledger that refuses new reservations.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PortChange"}
      responses:
        "200":
          description: Done.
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
        The owner removes a port: a rule on the ledger refuses new reservations.
        Those that exist stay.
      parameters:
        - $ref: "#/components/parameters/port"
      responses:
        "200":
          description: Done.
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
        List the ports. Only the owner sees those that are not public.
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
          description: Done.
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
        List the public ports, for open data.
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
          description: Done.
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
        Read a port, with its picture.
      parameters:
        - $ref: "#/components/parameters/port"
        - $ref: "#/components/parameters/isRequiredPriceInfo"
      responses:
        "200":
          description: Done.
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
        Read a port's last telemetry. A value that is unknown, or older than
        five minutes, is null.
      parameters:
        - $ref: "#/components/parameters/port"
      responses:
        "200":
          description: Done.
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
      description: >-
        Read the ledger's prices of ports. For a window of a day at most, a port
        has one rate, which gives the amount that the ledger would charge now.
        Otherwise it has the rates of priceInfos. An aircraft, or a port that is
        not on the ledger, has no element. 409: the price is no amount of yen.
      parameters:
        - $ref: "#/components/parameters/resourceId"
        - $ref: "#/components/parameters/resourceType"
        - $ref: "#/components/parameters/effectiveStartTime"
        - $ref: "#/components/parameters/effectiveEndTime"
      responses:
        "200":
          description: Done.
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
        Reserve an aircraft that the company may fly, and that is not busy. Only
        this service stores that. The ledger decides when the ports are booked.
        The same request gets the same id.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AircraftBooking"}
      responses:
        "200":
          description: Done.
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
        Cancel the reservation of an aircraft, or those of a group. The
        reservations of ports stay. A second call succeeds.
      parameters:
        - $ref: "#/components/parameters/uuid"
        - $ref: "#/components/parameters/aircraftReservationIdFlag"
      responses:
        "200":
          description: Done.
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
        List an aircraft's reservations, and its flights on the ledger, that
        overlap the time asked for (default: from now on). Those of other
        companies have no group and operator.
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
          description: Done.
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
        Read a reservation of this company, or of one that lets it withdraw
        flights. If this service has not stored it, or it is cancelled, it has
        no group and aircraft.
      parameters:
        - $ref: "#/components/parameters/uuid"
      responses:
        "200":
          description: Done.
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
        List the registered aircraft that the company owns, or has hired from a
        company of this service.
      parameters:
        - $ref: "#/components/parameters/isRequiredPriceInfo"
        - $ref: "#/components/parameters/perPage"
        - $ref: "#/components/parameters/page"
        - $ref: "#/components/parameters/sortOrders"
        - $ref: "#/components/parameters/sortColumns"
      responses:
        "200":
          description: Done.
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
        Read one of these aircraft.
      parameters:
        - $ref: "#/components/parameters/uuid"
        - $ref: "#/components/parameters/isRequiredPriceInfo"
      responses:
        "200":
          description: Done.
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
      description: Check that the service gets the ledger's newest state.
      security: []
      responses:
        "200":
          description: Healthy.
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/NoAnswer"}
  /healthz:
    get:
      operationId: healthz
      servers: [{url: "http://127.0.0.1:8081"}]
      description: The same check, in the format of perch-web's /healthz.
      security: []
      responses:
        "200": {$ref: "#/components/responses/Health"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Health"}
  /metrics:
    get:
      operationId: metrics
      servers: [{url: "http://127.0.0.1:8081"}]
      description: The numbers of answers and connections, for Prometheus.
      security: []
      responses:
        "200":
          description: Prometheus' text format.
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
      description: Needs exp, iss and aud. operator_id names a company or its user.
    apiKey: {type: apiKey, in: header, name: ASSET-API-Key}
  parameters:
    uuid:
      {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    port: {name: id, in: path, required: true, schema: {type: string}}
    aircraftReservationIdFlag:
      name: aircraftReservationIdFlag
      in: query
      description: The id is that of one reservation, not of a group.
      schema: {type: boolean}
    neededAircraftId:
      name: aircraftId
      in: query
      required: true
      schema: {type: string, format: uuid}
    resourceId:
      name: resourceId
      in: query
      required: true
      description: Up to 16 dronePortIds, separated by commas.
      schema: {type: string}
    resourceType:
      name: resourceType
      in: query
      description: 20 port, 30 aircraft.
      schema: {type: integer, minimum: 20, maximum: 30}
    effectiveStartTime:
      name: effectiveStartTime
      in: query
      schema: {type: string, format: date-time}
    effectiveEndTime:
      name: effectiveEndTime
      in: query
      schema: {type: string, format: date-time}
    dronePortReservationIdFlag:
      name: dronePortReservationIdFlag
      in: query
      description: >-
        The id is that of one reservation, not of a group. It may be of a company
        that lets this one withdraw its flights.
      schema: {type: boolean}
    groupReservationId:
      name: groupReservationId
      in: query
      schema: {type: string, format: uuid}
    dronePortId:
      name: dronePortId
      in: query
      schema: {type: string, maxLength: 100}
    dronePortName:
      name: dronePortName
      in: query
      description: A part of the text.
      schema: {type: string, maxLength: 24}
    aircraftId:
      name: aircraftId
      in: query
      schema: {type: string, format: uuid}
    routeReservationId:
      name: routeReservationId
      in: query
      schema: {type: string, format: uuid}
    timeFrom:
      name: timeFrom
      in: query
      description: A reservation starts then or later.
      schema: {type: string, format: date-time}
    timeTo:
      name: timeTo
      in: query
      description: A reservation ends then or earlier.
      schema: {type: string, format: date-time}
    reserveProviderId:
      name: reserveProviderId
      in: query
      schema: {type: string, maxLength: 100}
    address:
      name: address
      in: query
      description: A part of the text.
      schema: {type: string, maxLength: 50}
    manufacturer:
      name: manufacturer
      in: query
      description: A part of the text.
      schema: {type: string, maxLength: 24}
    serialNumber:
      name: serialNumber
      in: query
      description: A part of the text.
      schema: {type: string, maxLength: 20}
    supportDroneType:
      name: supportDroneType
      in: query
      description: A part of the text.
      schema: {type: string, maxLength: 24}
    portType:
      name: portType
      in: query
      schema: {type: string, pattern: "^[0-2](,[0-2])*$"}
    activeStatus:
      name: activeStatus
      in: query
      schema: {type: string, pattern: "^[1-4](,[1-4])*$"}
    minLat:
      name: minLat
      in: query
      description: Give all four sides of the box, or none.
      schema: {type: number, minimum: -90, maximum: 90}
    minLon:
      name: minLon
      in: query
      schema: {type: number, minimum: -180, maximum: 180}
    maxLat:
      name: maxLat
      in: query
      schema: {type: number, minimum: -90, maximum: 90}
    maxLon:
      name: maxLon
      in: query
      schema: {type: number, minimum: -180, maximum: 180}
    publicFlag:
      name: publicFlag
      in: query
      description: Counts for the owner only.
      schema: {type: boolean}
    isRequiredPriceInfo:
      name: isRequiredPriceInfo
      in: query
      description: Otherwise priceInfos is empty.
      schema: {type: boolean}
    perPage:
      name: perPage
      in: query
      description: Without pages, a list has 10,000 elements at most.
      schema: {type: integer, minimum: 1, maximum: 100}
    page:
      name: page
      in: query
      description: Give it together with perPage.
      schema: {type: integer, minimum: 1, maximum: 2147483647}
    sortOrders:
      name: sortOrders
      in: query
      description: For each of sortColumns, 0 (up) or 1 (down).
      schema: {type: string, pattern: "^[01](,[01])*$"}
    sortColumns:
      name: sortColumns
      in: query
      description: Fields of the elements, separated by commas.
      schema: {type: string, maxLength: 200}
  responses:
    Health:
      description: ok, or the reasons why not.
      content:
        application/json:
          schema:
            type: object
            required: [status]
            properties:
              status: {type: string, enum: [ok, unhealthy]}
              reasons:
                type: array
                items:
                  type: object
                  required: [error, text]
                  properties:
                    error: {type: string, enum: [ledger]}
                    text: {type: string}
    Wrong:
      description: The request is malformed, or names something that is not there.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unknown:
      description: The token or the API key is missing or wrong.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Forbidden:
      description: The company is unknown, or this is not its own.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Refused:
      description: >-
        The ledger or the service refuses. Nothing has changed. If a rule of the
        port refuses (port_rule), errorDetail has its name, its owner's words,
        and the next free slots that the rules permit.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    TooLarge:
      description: The body is too long.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    TooMany:
      description: The company has used its share. Try again.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Failed:
      description: The service cannot use its database.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    NoAnswer:
      description: The outcome is unknown. Send the same request again.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
  schemas:
    Error:
      type: object
      additionalProperties: false
      required: [errorDetail]
      properties:
        errorDetail: {type: string, minLength: 1}
    Booking:
      type: object
      required: [data]
      properties:
        data:
          type: array
          minItems: 1
          maxItems: 32
          items: {$ref: "#/components/schemas/Element"}
        reserveProviderId:
          type: string
          description: Ignored. The token names the company.
    Element:
      type: object
      required: [groupReservationId, dronePortId, usageType,
        reservationTimeFrom, reservationTimeTo]
      properties:
        groupReservationId: {type: string, format: uuid}
        dronePortId: {type: string, maxLength: 100}
        aircraftId: {type: string, format: uuid}
        routeReservationId: {type: string, format: uuid}
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 take-off, 2 landing, 3 other.
        reservationTimeFrom: {type: string, format: date-time}
        reservationTimeTo: {type: string, format: date-time}
    Booked:
      type: object
      additionalProperties: false
      required: [dronePortReservationIds]
      properties:
        dronePortReservationIds:
          type: array
          items: {type: string, format: uuid}
          description: The ledger's ids, in the order of the request.
    Change:
      type: object
      required: [dronePortReservationId]
      properties:
        dronePortReservationId: {type: string, format: uuid}
        dronePortId: {type: string, maxLength: 100}
        aircraftId: {type: string, format: uuid}
        routeReservationId: {type: string, format: uuid}
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 take-off, 2 landing, 3 other.
        reservationTimeFrom: {type: string, format: date-time}
        reservationTimeTo: {type: string, format: date-time}
    Changed:
      type: object
      additionalProperties: false
      required: [dronePortReservationId]
      properties:
        dronePortReservationId: {type: string, format: uuid}
    Reservation:
      type: object
      additionalProperties: false
      required: [dronePortReservationId, groupReservationId, dronePortId,
        aircraftId, routeReservationId, usageType, reservationTimeFrom,
        reservationTimeTo, dronePortName, aircraftName, visDronePortCompanyId,
        reservationActiveFlag, reserveProviderId, operatorId]
      properties:
        dronePortReservationId: {type: string, format: uuid}
        groupReservationId: {type: string, format: uuid, nullable: true}
        dronePortId: {type: string}
        aircraftId: {type: string, format: uuid, nullable: true}
        routeReservationId: {type: string, format: uuid, nullable: true}
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 take-off, 2 landing, 3 other.
        reservationTimeFrom: {type: string, format: date-time}
        reservationTimeTo: {type: string, format: date-time}
        dronePortName: {type: string}
        aircraftName:
          type: string
          nullable: true
          description: The serial number on the ledger, unless that is the aircraftId.
        visDronePortCompanyId: {type: string, nullable: true}
        reservationActiveFlag:
          type: boolean
          description: False once it has ended.
        reserveProviderId: {type: string, nullable: true}
        operatorId: {type: string, nullable: true}
        inactiveTimeFrom:
          type: string
          format: date-time
          nullable: true
          description: The closure of the pad; in lists only.
        inactiveTimeTo: {type: string, format: date-time, nullable: true}
    ReservationList:
      type: object
      additionalProperties: false
      required: [data]
      properties:
        data: {type: array, items: {$ref: "#/components/schemas/Reservation"}}
    ReservationPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data: {type: array, items: {$ref: "#/components/schemas/Reservation"}}
        perPage: {type: integer, nullable: true}
        currentPage: {type: integer, nullable: true}
        lastPage: {type: integer, nullable: true}
        total: {type: integer, nullable: true}
    PortChange:
      type: object
      properties:
        dronePortId: {type: string, maxLength: 100}
        dronePortName: {type: string, maxLength: 24}
        dronePortManufacturerId: {type: string, maxLength: 100}
        portType:
          type: integer
          minimum: 0
          maximum: 2
          description: 0 for emergencies only, 1 unmanned, 2 manned.
        address: {type: string, maxLength: 50}
        manufacturer: {type: string, maxLength: 24}
        serialNumber: {type: string, maxLength: 20}
        visDronePortCompanyId: {type: string, maxLength: 100}
        storedAircraftId: {type: string, format: uuid}
        lat: {type: number, minimum: -90, maximum: 90}
        lon: {type: number, minimum: -180, maximum: 180}
        alt: {type: number, minimum: 0, maximum: 100}
        supportDroneType: {type: string, maxLength: 24}
        activeStatus:
          type: integer
          minimum: 1
          maximum: 4
          description: 1 being prepared, 2 usable, 3 not usable, 4 maintenance.
        inactiveTimeFrom:
          type: string
          format: date-time
          description: Needed with activeStatus 3 and 4. Now, or in 10 minutes or more.
        inactiveTimeTo:
          type: string
          format: date-time
          description: Needed with activeStatus 4.
        imageData:
          type: string
          description: A data URI of png, jpeg or heif, with 2 MiB at most.
        publicFlag: {type: boolean}
        priceInfos:
          type: array
          maxItems: 8
          description: Prices on the ledger. Their times must not overlap.
          items: {$ref: "#/components/schemas/PriceChange"}
    PriceChange:
      type: object
      required: [processingType]
      properties:
        processingType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 add; 2 change; 3 remove.
        priceId: {type: string, format: uuid}
        priceType:
          type: integer
          minimum: 1
          maximum: 7
          description: >-
            Second, minute, hour, day, week, month or year. Give it together with
            pricePerUnit, for a unit of whole minutes.
        pricePerUnit: {type: integer, minimum: 1, maximum: 2147483647}
        price:
          type: integer
          minimum: 0
          maximum: 2147483647
          description: Yen for pricePerUnit units.
        effectiveStartTime: {type: string, format: date-time}
        effectiveEndTime: {type: string, format: date-time}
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
        priceId: {type: string, format: uuid}
        primaryRouteOperatorId: {type: string, format: uuid}
        operatorId: {type: string, format: uuid}
        priceType: {type: integer, minimum: 1, maximum: 7}
        pricePerUnit: {type: integer, minimum: 1, maximum: 2147483647}
        price: {type: integer, minimum: 0, maximum: 2147483647}
        effectiveStartTime: {type: string, format: date-time}
        effectiveEndTime: {type: string, format: date-time}
        priority: {type: integer, minimum: 1, maximum: 100}
    PortId:
      type: object
      additionalProperties: false
      required: [dronePortId]
      properties:
        dronePortId: {type: string}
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
          description: That of --port-id, or else PORT or PORT.PAD.
        dronePortName: {type: string}
        portType:
          type: integer
          minimum: 0
          maximum: 2
          description: 0 for emergencies only, 1 unmanned, 2 manned.
        address: {type: string, maxLength: 50, nullable: true}
        manufacturer: {type: string, maxLength: 24, nullable: true}
        serialNumber: {type: string, maxLength: 20, nullable: true}
        visDronePortCompanyId: {type: string, maxLength: 100, nullable: true}
        storedAircraftId: {type: string, format: uuid, nullable: true}
        lat: {type: number, minimum: -90, maximum: 90, nullable: true}
        lon: {type: number, minimum: -180, maximum: 180, nullable: true}
        alt: {type: number, minimum: 0, maximum: 100, nullable: true}
        supportDroneType: {type: string, maxLength: 24, nullable: true}
        activeStatus:
          type: integer
          minimum: 1
          maximum: 4
          description: 1 being prepared, 2 usable, 3 not usable, 4 maintenance.
        scheduledStatus: {type: integer, minimum: 3, maximum: 4, nullable: true}
        inactiveTimeFrom: {type: string, format: date-time, nullable: true}
        inactiveTimeTo: {type: string, format: date-time, nullable: true}
        operatorId: {type: string, format: uuid}
        publicFlag: {type: boolean}
        updateTime: {type: string, format: date-time, nullable: true}
        priceInfos: {type: array, items: {$ref: "#/components/schemas/Price"}}
        imageData:
          type: string
          nullable: true
          description: Not in lists.
    PortList:
      type: object
      additionalProperties: false
      required: [data]
      properties:
        data: {type: array, items: {$ref: "#/components/schemas/Port"}}
    PortPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data: {type: array, items: {$ref: "#/components/schemas/Port"}}
        perPage: {type: integer, nullable: true}
        currentPage: {type: integer, nullable: true}
        lastPage: {type: integer, nullable: true}
        total: {type: integer, nullable: true}
    Resources:
      type: object
      additionalProperties: false
      required: [resources]
      properties:
        resources: {type: array, items: {$ref: "#/components/schemas/Resource"}}
    Resource:
      type: object
      additionalProperties: false
      required: [resourceId, resourceType, priceInfos]
      properties:
        resourceId: {type: string}
        resourceType: {type: integer, enum: [20]}
        priceInfos: {type: array, items: {$ref: "#/components/schemas/Price"}}
        isExact:
          type: boolean
          description: >-
            Only for a window; not in the published service. False: the amount
            depends on the movement, the aircraft, or whether the flight is a round
            trip, and this is the highest one.
    AircraftBooking:
      type: object
      required: [groupReservationId, aircraftId, reservationTimeFrom,
        reservationTimeTo]
      properties:
        groupReservationId: {type: string, format: uuid}
        aircraftId: {type: string, format: uuid}
        reservationTimeFrom: {type: string, format: date-time}
        reservationTimeTo: {type: string, format: date-time}
    AircraftBooked:
      type: object
      additionalProperties: false
      required: [aircraftReservationId]
      properties:
        aircraftReservationId: {type: string, format: uuid}
    AircraftReservation:
      type: object
      additionalProperties: false
      required: [aircraftReservationId, groupReservationId, aircraftId,
        aircraftName, reservationTimeFrom, reservationTimeTo, reserveProviderId,
        operatorId]
      properties:
        aircraftReservationId: {type: string, format: uuid}
        groupReservationId: {type: string, format: uuid, nullable: true}
        aircraftId: {type: string, format: uuid, nullable: true}
        aircraftName: {type: string, nullable: true}
        reservationTimeFrom: {type: string, format: date-time}
        reservationTimeTo: {type: string, format: date-time}
        reserveProviderId: {type: string, nullable: true}
        operatorId: {type: string, nullable: true}
    AircraftReservationPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data:
          type: array
          items: {$ref: "#/components/schemas/AircraftReservation"}
        perPage: {type: integer, nullable: true}
        currentPage: {type: integer, nullable: true}
        lastPage: {type: integer, nullable: true}
        total: {type: integer, nullable: true}
    Aircraft:
      type: object
      additionalProperties: false
      required: [aircraftId, aircraftName, maxTakeoffWeight, ownerType, ownerId,
        operatorId, publicFlag, priceInfos, payloadInfos]
      properties:
        aircraftId: {type: string, format: uuid}
        aircraftName:
          type: string
          description: The serial number on the ledger.
        maxTakeoffWeight:
          type: number
          nullable: true
          description: kg
        ownerType:
          type: integer
          enum: [1, 2]
          description: 1 the company's own, 2 hired.
        ownerId: {type: string, format: uuid}
        operatorId: {type: string, format: uuid}
        publicFlag: {type: boolean}
        priceInfos: {type: array, maxItems: 0, items: {}}
        payloadInfos: {type: array, maxItems: 0, items: {}}
    AircraftPage:
      type: object
      additionalProperties: false
      required: [data, perPage, currentPage, lastPage, total]
      properties:
        data:
          type: array
          items: {$ref: "#/components/schemas/Aircraft"}
        perPage: {type: integer, nullable: true}
        currentPage: {type: integer, nullable: true}
        lastPage: {type: integer, nullable: true}
        total: {type: integer, nullable: true}
    Environment:
      type: object
      additionalProperties: false
      required: [dronePortId, windSpeed, windDirection, rainfall, temp,
        pressure, obstacleDetected, observationTime]
      properties:
        dronePortId: {type: string}
        windSpeed:
          type: number
          nullable: true
          description: m/s
        windDirection:
          type: number
          nullable: true
          description: degrees
        rainfall:
          type: number
          nullable: true
          description: mm
        temp:
          type: number
          nullable: true
          description: degrees Celsius
        pressure:
          type: number
          nullable: true
          description: hPa
        obstacleDetected: {type: boolean, nullable: true}
        observationTime: {type: string, format: date-time, nullable: true}
