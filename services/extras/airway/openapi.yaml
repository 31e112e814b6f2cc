# openapi.yaml -- the API of perch-airway. The system tests check every
# answer against it. run/docs/extras/airway/reference.md says where it differs from the published service.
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
        List reservations for open data, with the ids of all companies of this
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
        ledger, which ends the reservations in that time; they replace only a
        closure that this service has made. 1 and 2 end that closure, or else
        its plan, but never one of the port's staff or the authority.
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
        Read an aircraft that the company owns or has hired.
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
      description: Check the service's health, in the format of perch-web's /healthz.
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
      description: The dronePortId.
    aircraftReservationIdFlag:
      name: aircraftReservationIdFlag
      in: query
      description: The id is that of one reservation, not of a group.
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
        The id is that of one reservation, not of a group. It may be of a company
        that lets this one withdraw its flights.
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
      description: Only ports whose maker's name contains this text.
      schema: {type: string, maxLength: 24}
    serialNumber:
      name: serialNumber
      in: query
      description: Only ports whose serial number contains this text.
      schema: {type: string, maxLength: 20}
    supportDroneType:
      name: supportDroneType
      in: query
      description: Only ports whose supportDroneType contains this text.
      schema: {type: string, maxLength: 24}
    portType:
      name: portType
      in: query
      description: Only these types, with commas. 0 for emergencies only, 1 unmanned, 2 manned.
      schema: {type: string, pattern: "^[0-2](,[0-2])*$"}
    activeStatus:
      name: activeStatus
      in: query
      description: Only these states, with commas. 1 being prepared, 2 usable, 3 not usable, 4 maintenance.
      schema: {type: string, pattern: "^[1-4](,[1-4])*$"}
    minLat:
      name: minLat
      in: query
      description: Southern side of a box, in degrees. Give all four sides, or none.
      schema: {type: number, minimum: -90, maximum: 90}
    minLon:
      name: minLon
      in: query
      description: Western side of the box, in degrees.
      schema: {type: number, minimum: -180, maximum: 180}
    maxLat:
      name: maxLat
      in: query
      description: Northern side of the box, in degrees.
      schema: {type: number, minimum: -90, maximum: 90}
    maxLon:
      name: maxLon
      in: query
      description: Eastern side of the box, in degrees.
      schema: {type: number, minimum: -180, maximum: 180}
    publicFlag:
      name: publicFlag
      in: query
      description: Only public, or only hidden ports. Ignored except for the owner.
      schema: {type: boolean}
    isRequiredPriceInfo:
      name: isRequiredPriceInfo
      in: query
      description: True includes the prices. Otherwise priceInfos is empty.
      schema: {type: boolean}
    perPage:
      name: perPage
      in: query
      description: Elements per page. Without pages, a list has 10,000 elements at most.
      schema: {type: integer, minimum: 1, maximum: 100}
    page:
      name: page
      in: query
      description: Number of the page, from 1. Give it together with perPage.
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
                      description: A code that never changes.
                    text:
                      type: string
                      description: The cause, then the fix.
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
      description: The company has exceeded its rate limit. Try again.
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
        errorDetail:
          type: string
          minLength: 1
          description: What happened, and what to do.
    Booking:
      type: object
      required: [data]
      properties:
        data:
          type: array
          description: The reservations to book, all or none.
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
        groupReservationId:
          type: string
          format: uuid
          description: The caller's id for the reservations of one trip.
        dronePortId:
          type: string
          maxLength: 100
          description: Id of the port, which is one pad on the ledger.
        aircraftId:
          type: string
          format: uuid
          description: Id of the aircraft.
        routeReservationId:
          type: string
          format: uuid
          description: Id of the airway reservation that this belongs to.
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 take-off, 2 landing, 3 other.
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
          description: The ledger's ids, in the order of the request.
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
          description: Id of the port, which is one pad on the ledger.
        aircraftId:
          type: string
          format: uuid
          description: Id of the aircraft.
        routeReservationId:
          type: string
          format: uuid
          description: Id of the airway reservation that this belongs to.
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 take-off, 2 landing, 3 other.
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
          description: The caller's id for the reservations of one trip.
        dronePortId:
          type: string
          description: Id of the port, which is one pad on the ledger.
        aircraftId:
          type: string
          format: uuid
          nullable: true
          description: Id of the aircraft.
        routeReservationId:
          type: string
          format: uuid
          nullable: true
          description: Id of the airway reservation that this belongs to.
        usageType:
          type: integer
          minimum: 1
          maximum: 3
          description: 1 take-off, 2 landing, 3 other.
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
          description: Name of the port, for people.
        aircraftName:
          type: string
          nullable: true
          description: The serial number on the ledger, unless that is the aircraftId.
        visDronePortCompanyId:
          type: string
          nullable: true
          description: Id of the port's company in the VIS, as its owner gave it.
        reservationActiveFlag:
          type: boolean
          description: False once it has ended.
        reserveProviderId:
          type: string
          nullable: true
          description: The same as operatorId.
        operatorId:
          type: string
          nullable: true
          description: Id of the company that has booked; null if it is hidden.
        inactiveTimeFrom:
          type: string
          format: date-time
          nullable: true
          description: The closure of the pad; in lists only.
        inactiveTimeTo:
          type: string
          format: date-time
          nullable: true
          description: End of the closure; null without a closure or an end.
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
          description: Elements per page; null without pages.
        currentPage:
          type: integer
          nullable: true
          description: Number of this page, from 1; null without pages.
        lastPage:
          type: integer
          nullable: true
          description: Number of the last page; null without pages.
        total:
          type: integer
          nullable: true
          description: Number of elements on all pages; null without pages.
    PortChange:
      type: object
      properties:
        dronePortId:
          type: string
          maxLength: 100
          description: Id of the port, which is one pad on the ledger.
        dronePortName:
          type: string
          maxLength: 24
          description: Name of the port, for people.
        dronePortManufacturerId:
          type: string
          maxLength: 100
          description: The maker's id. Without dronePortId, POST finds the pad by it.
        portType:
          type: integer
          minimum: 0
          maximum: 2
          description: 0 for emergencies only, 1 unmanned, 2 manned.
        address:
          type: string
          maxLength: 50
          description: Postal address of the port.
        manufacturer:
          type: string
          maxLength: 24
          description: Name of the port's maker.
        serialNumber:
          type: string
          maxLength: 20
          description: Serial number of the port.
        visDronePortCompanyId:
          type: string
          maxLength: 100
          description: Id of the port's company in the VIS, as its owner gave it.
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
          description: Height of the landing surface, as the owner gave it.
        supportDroneType:
          type: string
          maxLength: 24
          description: Types of aircraft that the port supports, as free text.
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
        publicFlag:
          type: boolean
          description: False hides the port from all but the owner. It can still be booked.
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
        priceId:
          type: string
          format: uuid
          description: Id of the price.
        priceType:
          type: integer
          minimum: 1
          maximum: 7
          description: >-
            Second, minute, hour, day, week, month or year. Give it together with
            pricePerUnit, for a unit of whole minutes.
        pricePerUnit:
          type: integer
          minimum: 1
          maximum: 2147483647
          description: Number of units of priceType that the price pays for.
        price:
          type: integer
          minimum: 0
          maximum: 2147483647
          description: Yen for pricePerUnit units.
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
          description: The same as operatorId.
        operatorId:
          type: string
          format: uuid
          description: The operatorId of the port.
        priceType:
          type: integer
          minimum: 1
          maximum: 7
          description: "Unit of time, from 1: second, minute, hour, day, week, month, year."
        pricePerUnit:
          type: integer
          minimum: 1
          maximum: 2147483647
          description: Number of units of priceType that the price pays for.
        price:
          type: integer
          minimum: 0
          maximum: 2147483647
          description: Yen for pricePerUnit units.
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
          description: Id of the port, which is one pad on the ledger.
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
        dronePortName:
          type: string
          description: Name of the port, for people.
        portType:
          type: integer
          minimum: 0
          maximum: 2
          description: 0 for emergencies only, 1 unmanned, 2 manned.
        address:
          type: string
          maxLength: 50
          nullable: true
          description: Postal address of the port.
        manufacturer:
          type: string
          maxLength: 24
          nullable: true
          description: Name of the port's maker.
        serialNumber:
          type: string
          maxLength: 20
          nullable: true
          description: Serial number of the port.
        visDronePortCompanyId:
          type: string
          maxLength: 100
          nullable: true
          description: Id of the port's company in the VIS, as its owner gave it.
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
          description: Height of the landing surface, as the owner gave it.
        supportDroneType:
          type: string
          maxLength: 24
          nullable: true
          description: Types of aircraft that the port supports, as free text.
        activeStatus:
          type: integer
          minimum: 1
          maximum: 4
          description: 1 being prepared, 2 usable, 3 not usable, 4 maintenance.
        scheduledStatus:
          type: integer
          minimum: 3
          maximum: 4
          nullable: true
          description: The activeStatus of a planned closure, or null.
        inactiveTimeFrom:
          type: string
          format: date-time
          nullable: true
          description: Start of the present or next closure.
        inactiveTimeTo:
          type: string
          format: date-time
          nullable: true
          description: End of the closure; null without a closure or an end.
        operatorId:
          type: string
          format: uuid
          description: A UUID for the company that has described the port, or for the port.
        publicFlag:
          type: boolean
          description: False hides the port from all but the owner. It can still be booked.
        updateTime:
          type: string
          format: date-time
          nullable: true
          description: When the port's description was last changed.
        priceInfos:
          type: array
          items: {$ref: "#/components/schemas/Price"}
          description: The port's prices, as rates.
        imageData:
          type: string
          nullable: true
          description: A picture, as a data URI. Not in lists.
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
          description: Elements per page; null without pages.
        currentPage:
          type: integer
          nullable: true
          description: Number of this page, from 1; null without pages.
        lastPage:
          type: integer
          nullable: true
          description: Number of the last page; null without pages.
        total:
          type: integer
          nullable: true
          description: Number of elements on all pages; null without pages.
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
          description: The dronePortId.
        resourceType:
          type: integer
          enum: [20]
          description: Always 20, a port.
        priceInfos:
          type: array
          items: {$ref: "#/components/schemas/Price"}
          description: The port's prices, as rates.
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
        groupReservationId:
          type: string
          format: uuid
          description: The caller's id for the reservations of one trip.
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
          description: The caller's id for the reservations of one trip.
        aircraftId:
          type: string
          format: uuid
          nullable: true
          description: Id of the aircraft.
        aircraftName:
          type: string
          nullable: true
          description: The serial number on the ledger.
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
          description: The same as operatorId.
        operatorId:
          type: string
          nullable: true
          description: Id of the company that has booked; null if it is hidden.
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
          description: Elements per page; null without pages.
        currentPage:
          type: integer
          nullable: true
          description: Number of this page, from 1; null without pages.
        lastPage:
          type: integer
          nullable: true
          description: Number of the last page; null without pages.
        total:
          type: integer
          nullable: true
          description: Number of elements on all pages; null without pages.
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
          description: The serial number on the ledger.
        maxTakeoffWeight:
          type: number
          nullable: true
          description: Maximum take-off mass in kg.
        ownerType:
          type: integer
          enum: [1, 2]
          description: 1 the company's own, 2 hired.
        ownerId:
          type: string
          format: uuid
          description: Id of the aircraft's owner.
        operatorId:
          type: string
          format: uuid
          description: The same as ownerId.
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
          description: Elements per page; null without pages.
        currentPage:
          type: integer
          nullable: true
          description: Number of this page, from 1; null without pages.
        lastPage:
          type: integer
          nullable: true
          description: Number of the last page; null without pages.
        total:
          type: integer
          nullable: true
          description: Number of elements on all pages; null without pages.
    Environment:
      type: object
      additionalProperties: false
      required: [dronePortId, windSpeed, windDirection, rainfall, temp,
        pressure, obstacleDetected, observationTime]
      properties:
        dronePortId:
          type: string
          description: Id of the port, which is one pad on the ledger.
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
