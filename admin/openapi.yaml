openapi: 3.1.0
info:
  title: owr admin API
  version: "1"
  summary: Watch and steer a virtual waiting room.
  description: |
    owr lets as many visitors into a site as it can serve, and keeps the others in line. This is the
    API of its admin listener (`WR_ADMIN_LISTEN`, `127.0.0.1:9090` unless set otherwise). Every node
    has one, and any node takes any call: a change is made once for the whole cluster, and survives
    restarts.

    **Who may call.** `x-owr-role` says what a call needs: `none`, `read` or `operate`. The proof is a
    token (`Authorization: Bearer …`) or a client's certificate. Where neither is configured, calls over
    loopback may do everything. Reading is open to all who reach the listener until
    `WR_ADMIN_READ_TOKEN` or `WR_ADMIN_PROTECT_READS` is set.

    **Errors** are `application/problem+json`. Their `code` keeps its meaning for good. A call can
    answer with the codes that its responses list. Every call with a role can also answer with those of
    the guard, which are under `default`.

    **Changes** can be rehearsed with `?dry_run=true`. They can have a condition, `If-Match`, so that
    nobody overwrites what somebody else has just set. After 503 a change may still be made; sending it
    again does no harm. `X-Owr-Note` puts a reason into the audit.
servers:
  - url: http://127.0.0.1:9090
    description: the node on this machine
security:
  - {}
  - token: []
  - certificate: []
tags:
  - name: Rooms
    description: How a room stands, and what operators set for it.
  - name: Visitors
    description: The line, and those who stand in it.
  - name: Configuration
    description: The document that says which rooms there are.
  - name: Cluster
    description: The nodes, and what they agree on.
  - name: Security
    description: Keys, certificates and backups.
  - name: Observation
    description: What happens now, and what has happened.
  - name: Health
    description: For machines that watch a node.

paths:
  # --- rooms ---------------------------------------------------------------------------------------

  /v1/rooms:
    get:
      operationId: listRooms
      summary: List the rooms
      description: The default room is the first. The others follow in the order of their names.
      x-owr-role: read
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: The rooms, without their messages.
          headers: { Link: { $ref: "#/components/headers/Link" } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RoomList" }
              examples:
                rooms: { $ref: "#/components/examples/rooms" }
        "400": { $ref: "#/components/responses/BadQuery" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}:
    parameters:
      - $ref: "#/components/parameters/room"
    get:
      operationId: getRoom
      summary: Show a room
      description: |
        The figures are those of the node that answers. Its copy of the room is usually some
        milliseconds old.
      x-owr-role: read
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200": { $ref: "#/components/responses/Room" }
        "304": { $ref: "#/components/responses/NotModified" }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setRoom
      summary: Replace everything that operators have set for a room
      description: |
        What the body leaves out is given back: the document or the environment decides again. All of
        it comes into force at once.
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/RoomChange" }
            examples:
              sale: { value: { limits: { max_active: 800 }, message: { text: "Sizes 38 to 44 are left." } } }
              nothing: { summary: Give everything back, value: {} }
      responses:
        "200": { $ref: "#/components/responses/Room" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }
    patch:
      operationId: patchRoom
      summary: Change some of what operators have set for a room
      description: |
        A merge patch (RFC 7396): what the body leaves out stays as it is, and `null` gives back. All of
        it comes into force at once.
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema: { $ref: "#/components/schemas/RoomChange" }
            examples:
              hold: { summary: Let nobody in until ten, value: { mode: hold, until: "2099-12-01T10:00:00Z" } }
              back: { summary: Give two things back, value: { limits: { queue_max: null }, message: null } }
          application/json:
            schema: { $ref: "#/components/schemas/RoomChange" }
            examples:
              limits: { value: { limits: { max_active: 800, new_per_minute: 120 } } }
      responses:
        "200": { $ref: "#/components/responses/Room" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/limits:
    parameters:
      - $ref: "#/components/parameters/room"
    get:
      operationId: getLimits
      summary: Show the limits of a room
      x-owr-role: read
      tags: [Rooms]
      responses:
        "200": { $ref: "#/components/responses/Limits" }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setLimits
      summary: Change limits of a room
      description: |
        Limits that the body does not name stay as they are. `null` gives one back. A lower `max_active`
        throws nobody out: nobody is let in until enough visitors have left.
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody: { $ref: "#/components/requestBodies/Limits" }
      responses:
        "200": { $ref: "#/components/responses/Limits" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/mode:
    parameters:
      - $ref: "#/components/parameters/room"
    put:
      operationId: setMode
      summary: Open, hold or close a room
      description: |
        `null` instead of the object gives back the mode of the document. A mode that is set already is
        no change.
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - name: cut
          in: query
          description: The mode `pause` also closes the WebSockets of those inside.
          schema: { type: boolean, default: false }
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/ModeChange" }
            examples:
              hold: { summary: Let nobody in until ten, value: { mode: hold, until: "2099-12-01T10:00:00Z", note: opens at ten } }
              soldOut: { summary: "Serve the line, and turn newcomers away", value: { mode: drain } }
              back: { summary: Give the mode back, value: null }
      responses:
        "200": { $ref: "#/components/responses/Mode" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "422": { $ref: "#/components/responses/BadValue" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }
    delete:
      operationId: endMode
      summary: Give back the mode of the document
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Mode" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/message:
    parameters:
      - $ref: "#/components/parameters/room"
    get:
      operationId: getMessage
      summary: Show what those who wait in a room read
      x-owr-role: read
      tags: [Rooms]
      responses:
        "200": { $ref: "#/components/responses/Message" }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setMessage
      summary: Tell those who wait in a room something
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody: { $ref: "#/components/requestBodies/Message" }
      responses:
        "200": { $ref: "#/components/responses/Message" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "422": { $ref: "#/components/responses/BadValue" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }
    delete:
      operationId: endMessage
      summary: End the message of a room
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Message" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/ramp:
    parameters:
      - $ref: "#/components/parameters/room"
    put:
      operationId: setRamp
      summary: Move max_active little by little
      description: |
        The leader moves it evenly, in steps of 5 s, from what it is now. Another leader goes on. Any other
        change of `max_active` ends the ramp.
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to, over]
              properties:
                to: { type: integer, minimum: 0, maximum: 1073741824, description: Visitors. }
                over: { type: number, minimum: 1, maximum: 604800, description: Seconds. }
            example: { to: 800, over: 300 }
      responses:
        "200": { $ref: "#/components/responses/Ramp" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }
    delete:
      operationId: endRamp
      summary: Leave max_active as it is now
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Ramp" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/preview:
    parameters:
      - $ref: "#/components/parameters/room"
    post:
      operationId: previewPage
      summary: See a waiting page as a visitor would
      description: It changes nothing. The answer is a page of its own origin, so its scripts cannot call this listener.
      x-owr-role: read
      tags: [Rooms]
      parameters:
        - { name: status, in: query, description: "How the visitor stands, such as `full`. It waits unless this says otherwise.", schema: { type: string } }
        - { name: lang, in: query, description: "A language tag such as `de`. English unless set.", schema: { type: string } }
        - { name: message, in: query, description: What operators tell the visitor., schema: { type: string } }
        - { name: event, in: query, description: "For later versions. It changes nothing yet.", schema: { type: string } }
        - { name: position, in: query, description: The visitor's place in line., schema: { type: integer, minimum: 1, maximum: 1073741824 } }
      requestBody:
        required: true
        description: A template, at most 2 MiB.
        content:
          text/html:
            schema: { type: string }
            example: "<!doctype html><title>Soon</title><p>{{waitTimeFormatted}}</p>"
      responses:
        "200":
          description: The page.
          headers:
            Content-Security-Policy: { description: What the page may do., schema: { type: string } }
          content:
            text/html: { schema: { type: string } }
        "404": { $ref: "#/components/responses/NotFound" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "422": { $ref: "#/components/responses/BadText" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/message:
    get:
      operationId: getCommonMessage
      summary: Show the message for all rooms
      x-owr-role: read
      tags: [Rooms]
      responses:
        "200": { $ref: "#/components/responses/Message" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setCommonMessage
      summary: Tell those who wait in any room something
      description: A room that has a message of its own shows that one.
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody: { $ref: "#/components/requestBodies/Message" }
      responses:
        "200": { $ref: "#/components/responses/Message" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadBody" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "422": { $ref: "#/components/responses/BadValue" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }
    delete:
      operationId: endCommonMessage
      summary: End the message for all rooms
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Message" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  # --- visitors ------------------------------------------------------------------------------------

  /v1/rooms/{room}/line:
    parameters:
      - $ref: "#/components/parameters/room"
    get:
      operationId: listLine
      summary: List the line of a room
      description: |
        The line moves, so it is listed by position and not by `after`. `as_of_index` says which entry of
        the log has left it like this: two parts with the same number fit together.
      x-owr-role: read
      tags: [Visitors]
      parameters:
        - name: from
          in: query
          description: The first position to list.
          schema: { type: integer, minimum: 1, maximum: 1073741824, default: 1 }
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: This part of the line, in its order.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Line" }
              examples:
                head:
                  value:
                    as_of_index: 4711
                    items:
                      - { ref: K7QX-2M9P, state: queued, position: 1, last_seen: "2026-12-01T09:59:58.2Z" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/visitors/{id}:
    parameters:
      - $ref: "#/components/parameters/room"
    get:
      operationId: findVisitor
      summary: Find a visitor
      description: |
        By its id, or by the support code that its page shows. Visitors may share a code, so the answer
        is a list, of at most ten.
      x-owr-role: read
      tags: [Visitors]
      parameters:
        - name: id
          in: path
          required: true
          description: An id, or a support code. Case, dashes and spaces in a code do not matter.
          schema: { type: string }
          example: K7QX-2M9P
      responses:
        "200": { $ref: "#/components/responses/Visitors" }
        "400": { $ref: "#/components/responses/BadName" }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }
    delete:
      operationId: removeVisitor
      summary: Take a visitor out
      description: It gives up its slot or its place. If it comes back, it is a newcomer.
      x-owr-role: operate
      tags: [Visitors]
      parameters:
        - $ref: "#/components/parameters/visitor"
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Visitors" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/import:
    parameters:
      - $ref: "#/components/parameters/room"
    post:
      operationId: importVisitors
      summary: Take over visitors of another waiting room
      description: |
        One visitor on each line, those in line in their order. Bringing the same visitors again changes
        nothing. A body has at most 32 MiB; more visitors come in several calls, with `merge`.
      x-owr-role: operate
      tags: [Visitors]
      parameters:
        - { name: merge, in: query, description: Also into a room that has visitors. The others join behind them., schema: { type: boolean, default: false } }
        - { name: force, in: query, description: "Also where `WR_BIND` keeps out visitors with the cookies of another room.", schema: { type: boolean, default: false } }
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema: { type: string, description: "Lines with `id`, `state` (`active`, `released` or `queued`) and `seen` (Unix seconds)." }
            example: |
              {"id":"0b0a7a1c-9f8e-4d7c-8a6b-112233445577","state":"queued","seen":1900000000}
      responses:
        "200":
          description: What has become of them, or would.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ImportReport" }
              example: { read: 3, kept: 2, dropped: { duplicate: 1 }, over_cap: 0, inside: 1, called: 0, in_line: 1, head: [K7QX-2M9P], tail: [K7QX-2M9P] }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/rooms/{room}/export:
    parameters:
      - $ref: "#/components/parameters/room"
    get:
      operationId: exportVisitors
      summary: Export the visitors of a room
      description: In the form of an import. It has their whole ids, so it needs the role of a change.
      x-owr-role: operate
      tags: [Visitors]
      responses:
        "200":
          description: One visitor on each line, those in line in their order.
          content:
            application/x-ndjson: { schema: { type: string } }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }

  # --- the default room by its old paths -----------------------------------------------------------

  /v1/limits:
    get:
      operationId: getDefaultLimits
      summary: Show the limits of the default room
      x-owr-role: read
      tags: [Rooms]
      responses:
        "200": { $ref: "#/components/responses/Limits" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setDefaultLimits
      summary: Change limits of the default room
      x-owr-role: operate
      tags: [Rooms]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      requestBody: { $ref: "#/components/requestBodies/Limits" }
      responses:
        "200": { $ref: "#/components/responses/Limits" }
        "400": { $ref: "#/components/responses/BadBody" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/visitors/{id}:
    delete:
      operationId: removeDefaultVisitor
      summary: Take a visitor out of the default room
      x-owr-role: operate
      tags: [Visitors]
      parameters:
        - $ref: "#/components/parameters/visitor"
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Visitors" }
        "204": { $ref: "#/components/responses/Gone" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "412": { $ref: "#/components/responses/Changed" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  # --- configuration -------------------------------------------------------------------------------

  /v1/config:
    get:
      operationId: getDocument
      summary: Show the configuration document
      description: It is the text as people wrote it, in YAML or in JSON.
      x-owr-role: read
      tags: [Configuration]
      parameters:
        - name: serial
          in: query
          description: The serial of one of the last ten documents. The one in force unless set.
          schema: { type: integer, minimum: 1 }
      responses:
        "200":
          description: The text.
          headers:
            ETag: { description: "The serial, for `If-Match`.", schema: { type: string }, example: '"12"' }
          content:
            application/yaml: { schema: {} }
            application/json: { schema: {} }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setDocument
      summary: Propose a configuration document
      description: All nodes follow it as soon as it is in force. It has at most 256 KiB.
      x-owr-role: operate
      tags: [Configuration]
      parameters:
        - name: force
          in: query
          description: Take the document also if it lacks a room that holds visitors.
          schema: { type: boolean, default: false }
        - $ref: "#/components/parameters/dryRun"
        - name: If-Match
          in: header
          description: The serial of the document that must be in force, as its `ETag` has it.
          schema: { type: string }
          example: '"11"'
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/yaml:
            schema: {}
            example: |
              version: 1
              rooms:
                - name: sale
                  match: [{ path: /sale }]
                  max_active: 500
          application/json:
            schema: {}
            example: { version: 1, rooms: [{ name: sale, match: [{ path: /sale }], max_active: 500 }] }
      responses:
        "200":
          description: The document was taken, or would be.
          headers:
            ETag: { description: The new serial., schema: { type: string } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ChangedDocument" }
              examples:
                taken: { value: { serial: 12, hash: 45af6bdc1251, index: 4711, changes: [room sale is new] } }
        "400": { $ref: "#/components/responses/BadQuery" }
        "409": { $ref: "#/components/responses/DocumentRefused" }
        "412": { $ref: "#/components/responses/Changed" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "422": { $ref: "#/components/responses/BadText" }
        "428": { $ref: "#/components/responses/NeedsCondition" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/config/history:
    get:
      operationId: listDocuments
      summary: List the last ten documents
      description: The newest is the first, and in force.
      x-owr-role: read
      tags: [Configuration]
      responses:
        "200":
          description: The documents, without their texts.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/DocumentList" }
        default: { $ref: "#/components/responses/Guard" }

  # --- cluster -------------------------------------------------------------------------------------

  /v1/status:
    get:
      operationId: getStatus
      summary: Show a node, its cluster and its rooms
      x-owr-role: read
      tags: [Cluster]
      responses:
        "200":
          description: The state of this node after its last applied entry.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Status" }
              examples:
                leader:
                  value:
                    node: n1
                    role: leader
                    leader: n1
                    term: 2
                    applied_index: 4711
                    feature_level: 6
                    table_sum: 2f496825fb974a1d
                    peers: [{ id: n1, address: "127.0.0.1:7000", voter: true, healthy: true }]
                    room: { active: 1, released: 0, queued: 0, absent: 0, unconfirmed: 0, taken_back: 0, max_active: 1, active_ttl: 60, claim_ttl: 120, queue_absent: 90, queue_ttl: 1800, queue_max: 0, first_hit_ttl: 20, overrides: {} }
                    rooms: {}
        default: { $ref: "#/components/responses/Guard" }

  /v1/cluster:
    get:
      operationId: getMembers
      summary: Show the members of the cluster
      description: It is the leader's view. If no leader can be asked, it is that of this node.
      x-owr-role: read
      tags: [Cluster]
      responses:
        "200": { $ref: "#/components/responses/Members" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/cluster/join:
    post:
      operationId: joinMember
      summary: Take in a node that waits
      description: The node has to run with `WR_JOIN`. It gets its vote by itself once it has caught up, unless it is an edge node.
      x-owr-role: operate
      tags: [Cluster]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [id, address]
              properties:
                id: { type: string, description: Its `WR_NODE_ID`. }
                address: { type: string, description: "HOST:PORT of its cluster port." }
                edge: { type: boolean, description: Take it in only if it is an edge node. }
            example: { id: n4, address: "n4:7000" }
      responses:
        "200": { $ref: "#/components/responses/Members" }
        "400": { $ref: "#/components/responses/BadBody" }
        "409": { $ref: "#/components/responses/Refused" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/cluster/promote:
    post:
      operationId: promoteMember
      summary: Give a member its vote now
      x-owr-role: operate
      tags: [Cluster]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody: { $ref: "#/components/requestBodies/Member" }
      responses:
        "200": { $ref: "#/components/responses/Members" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/cluster/remove:
    post:
      operationId: removeMember
      summary: Take a member out
      description: Its process ends by itself as soon as it hears of that.
      x-owr-role: operate
      tags: [Cluster]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody: { $ref: "#/components/requestBodies/Member" }
      responses:
        "200": { $ref: "#/components/responses/Members" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/RemovalRefused" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/cluster/transfer:
    post:
      operationId: transferLeadership
      summary: Hand leadership to another voter
      description: Without an `id`, the voter with the newest log takes it.
      x-owr-role: operate
      tags: [Cluster]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                id: { type: string, description: The voter that is to lead. }
            examples:
              anybody: { value: {} }
              one: { value: { id: n1 } }
      responses:
        "200": { $ref: "#/components/responses/Members" }
        "400": { $ref: "#/components/responses/BadBody" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Refused" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/audit:
    get:
      operationId: listAudit
      summary: List who has changed what
      description: The last 4,096 changes by operators. The newest is the first.
      x-owr-role: read
      tags: [Observation]
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: The records.
          headers: { Link: { $ref: "#/components/headers/Link" } }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/AuditList" }
              example:
                items:
                  - { index: 4711, at: "2026-12-01T10:00:00Z", actor: token, role: operate, by: token, address: 10.0.0.7, note: opens at ten, action: limits, room: default, before: { max_active: 500 }, after: { max_active: 800 } }
        "400": { $ref: "#/components/responses/BadQuery" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/stream:
    get:
      operationId: getStream
      summary: Hear what happens in a room
      description: |
        Server-sent events. `hello` is the first, and `tick` comes every second. `room`, `leader` and `alarm`
        come first and after each change, `members` every second, and `audit` after a change by an operator.
        The id is the applied index. A stream ends after 30 minutes, and browsers connect again by themselves.
      x-owr-role: read
      tags: [Observation]
      parameters:
        - $ref: "#/components/parameters/roomInQuery"
        - { name: ticket, in: query, description: "A ticket for that room, in place of another proof: see `makeTicket`.", schema: { type: string } }
      responses:
        "200":
          description: The stream.
          content:
            text/event-stream:
              schema: { type: string }
              example: "event: leader\nid: 4711\ndata: {\"leader\":\"n1\",\"term\":2}\n\n"
        "404": { $ref: "#/components/responses/NotFound" }
        "503":
          description: This node has 64 streams open.
          headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
          content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [too_many_streams] } } } } }
        default: { $ref: "#/components/responses/Guard" }

  /v1/history:
    get:
      operationId: getHistory
      summary: Read the figures of a room over time
      description: |
        A node keeps one value a second for 15 minutes, one in 10 seconds for 6 hours, and one a minute for 7
        days. Figures of requests are what this node has served itself.
      x-owr-role: read
      tags: [Observation]
      parameters:
        - $ref: "#/components/parameters/roomInQuery"
        - { name: series, in: query, description: "Names with commas between them, such as `active,queued`. All of them unless set.", schema: { type: string } }
        - { name: from, in: query, description: "Unix seconds. A quarter of an hour before `to` unless set.", schema: { type: integer, minimum: 0 } }
        - { name: to, in: query, description: Unix seconds. Now unless set., schema: { type: integer, minimum: 0 } }
        - { name: step, in: query, description: Seconds between two values. It is longer where the node does not know it so exactly any more., schema: { type: integer, minimum: 1, maximum: 604800, default: 1 } }
      responses:
        "200":
          description: Columns of the same length.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/History" }
              example: { time: [1796119200, 1796119201], step: 1, series: { active: [498, 500], queued: [0, 3] } }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/vitals:
    get:
      operationId: getVitals
      summary: Ask every member how it is
      description: A member that does not answer keeps its last vitals, with their age.
      x-owr-role: read
      tags: [Observation]
      responses:
        "200":
          description: The members, by their names.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/VitalsList" }
              example:
                items:
                  - { id: n1, age: 0, vitals: { node: n1, version: v1.0.0, ready: true, applied_index: 4711, figures: { requests: 812.5 } } }
                  - { id: n2, age: 0, silent: no answer }
        default: { $ref: "#/components/responses/Guard" }

  /v1/tickets:
    post:
      operationId: makeTicket
      summary: Let somebody without a token look at a room
      description: The ticket opens the stream of one room, as `?ticket=`, until it ends. Nothing else ends it but the removal of the key that has sealed it.
      x-owr-role: operate
      tags: [Observation]
      parameters:
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                scope: { type: string, enum: [wall], default: wall }
                room: { type: string, default: default }
                ttl: { type: integer, minimum: 60, maximum: 604800, default: 43200, description: Seconds. }
            example: { scope: wall, room: default, ttl: 43200 }
      responses:
        "201":
          description: The ticket.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Ticket" }
              example: { ticket: AZ8k0c9qP1, scope: wall, room: default, until: "2026-12-01T22:00:00Z" }
        "400": { $ref: "#/components/responses/BadBody" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/node/cordon:
    post:
      operationId: cordonNode
      summary: Keep new visitors away from this node
      description: The node says that it is not ready, so a load balancer sends it nobody. No other node hears of it, and a restart ends it.
      x-owr-role: operate
      tags: [Cluster]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody:
        description: Without a body it is cordoned.
        content:
          application/json:
            schema: { type: object, additionalProperties: false, properties: { cordoned: { type: boolean, default: true } } }
            example: { cordoned: true }
      responses:
        "200":
          description: It is so.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Cordon" }
              example: { scope: node, cordoned: true }
        "400": { $ref: "#/components/responses/BadBody" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/certificates:
    get:
      operationId: listCertificates
      summary: List the certificates that this node uses
      x-owr-role: read
      tags: [Security]
      responses:
        "200":
          description: The certificates.
          content:
            application/json:
              schema: { $ref: "#/components/schemas/CertificateList" }
              example: { items: [{ use: public, subject: CN=shop.example, names: [shop.example], issuer: CN=Example CA, not_after: "2027-03-01T00:00:00Z", ends_in: 7776000 }] }
        default: { $ref: "#/components/responses/Guard" }

  /debug/pprof/:
    get:
      operationId: getProfile
      summary: Profile this process
      description: The pages of Go's net/http/pprof, with all paths below this one. They exist with `WR_PPROF=on`.
      x-owr-role: operate
      tags: [Observation]
      responses:
        "200":
          description: The list of profiles.
          content:
            text/html: { schema: { type: string } }
        default: { $ref: "#/components/responses/Guard" }

  /v1/mirror:
    get:
      operationId: getMirror
      summary: Show the copy in Redis
      description: Only the leader knows more than whether it is paused.
      x-owr-role: read
      tags: [Observation]
      responses:
        "200": { $ref: "#/components/responses/Mirror" }
        default: { $ref: "#/components/responses/Guard" }
    put:
      operationId: setMirror
      summary: Pause or resume the copy in Redis
      description: It counts for the whole cluster. While it is paused, owr writes nothing to Redis.
      x-owr-role: operate
      tags: [Observation]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [paused]
              properties: { paused: { type: boolean } }
            example: { paused: true }
      responses:
        "200": { $ref: "#/components/responses/Mirror" }
        "400": { $ref: "#/components/responses/BadBody" }
        "409": { $ref: "#/components/responses/Refused" }
        "413": { $ref: "#/components/responses/TooLarge" }
        "415": { $ref: "#/components/responses/NotJSON" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  # --- security ------------------------------------------------------------------------------------

  /v1/keys:
    get:
      operationId: listKeys
      summary: Show the keys of the cookies' proofs
      description: Their numbers and ages, never the keys themselves. The newest is the first.
      x-owr-role: read
      tags: [Security]
      responses:
        "200": { $ref: "#/components/responses/Keys" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/keys/rotate:
    post:
      operationId: rotateKey
      summary: Make a new key
      description: Cookies of the older keys stay valid.
      x-owr-role: operate
      tags: [Security]
      parameters:
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Keys" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "409": { $ref: "#/components/responses/Refused" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/keys/{id}:
    delete:
      operationId: removeKey
      summary: End a key
      description: Cookies that only this key proves are not valid any more. Their visitors are newcomers.
      x-owr-role: operate
      tags: [Security]
      parameters:
        - { name: id, in: path, required: true, description: The number of the key., schema: { type: integer, minimum: 0, maximum: 255 }, example: 1 }
        - $ref: "#/components/parameters/dryRun"
        - $ref: "#/components/parameters/note"
      responses:
        "200": { $ref: "#/components/responses/Keys" }
        "400": { $ref: "#/components/responses/BadQuery" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/KeyRefused" }
        "503": { $ref: "#/components/responses/Unavailable" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/backup:
    get:
      operationId: getBackup
      summary: Download a backup
      description: It holds the cookie keys, so it needs the role of a change. `owr restore` reads it.
      x-owr-role: operate
      tags: [Security]
      responses:
        "200":
          description: The backup.
          headers:
            Content-Disposition: { description: A name for the file., schema: { type: string } }
          content:
            application/octet-stream: { schema: { type: string, format: binary } }
        "503": { $ref: "#/components/responses/Busy" }
        default: { $ref: "#/components/responses/Guard" }

  # --- health --------------------------------------------------------------------------------------

  /livez:
    get:
      operationId: getLiveness
      summary: Ask whether the process works
      description: If it does not, restart it.
      x-owr-role: none
      tags: [Health]
      responses:
        "200": { $ref: "#/components/responses/Healthy" }
        "503": { $ref: "#/components/responses/NotHealthy" }

  /readyz:
    get:
      operationId: getReadiness
      summary: Ask whether this node can serve visitors
      description: If it cannot, send visitors to other nodes. It is no reason for a restart.
      x-owr-role: none
      tags: [Health]
      responses:
        "200": { $ref: "#/components/responses/Healthy" }
        "503": { $ref: "#/components/responses/NotHealthy" }

  /metrics:
    get:
      operationId: getMetrics
      summary: Read the metrics
      description: For Prometheus. It needs the role `read` only where `WR_ADMIN_PROTECT_READS` is set.
      x-owr-role: none
      tags: [Health]
      responses:
        "200":
          description: All metrics of this node.
          content:
            text/plain: { schema: { type: string } }
        default: { $ref: "#/components/responses/Guard" }

  /v1/openapi.yaml:
    get:
      operationId: getOpenAPI
      summary: Read this document
      x-owr-role: read
      tags: [Health]
      parameters:
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: This document.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content:
            application/yaml: { schema: {} }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Guard" }

  /v1/openapi.json:
    get:
      operationId: getOpenAPIAsJSON
      summary: Read this document as JSON
      x-owr-role: read
      tags: [Health]
      parameters:
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: This document.
          headers: { ETag: { $ref: "#/components/headers/ETag" } }
          content:
            application/json: { schema: {} }
        "304": { $ref: "#/components/responses/NotModified" }
        default: { $ref: "#/components/responses/Guard" }

components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: "`WR_ADMIN_TOKEN`, or `WR_ADMIN_READ_TOKEN` for reading." }
    certificate: { type: mutualTLS, description: "A client's certificate whose organizational unit is `read` or `operate`, where `WR_ADMIN_CLIENT_CA` is set." }

  parameters:
    room:
      name: room
      in: path
      required: true
      description: The name of the room. `default` is always one.
      schema: { type: string }
      example: default
    roomInQuery:
      name: room
      in: query
      description: The name of the room.
      schema: { type: string, default: default }
    visitor:
      name: id
      in: path
      required: true
      description: The visitor's id, a version 4 UUID in lower case.
      schema: { type: string }
      example: 0b0a7a1c-9f8e-4d7c-8a6b-112233445566
    limit:
      name: limit
      in: query
      description: How many items the answer has at most.
      schema: { type: integer, minimum: 1, maximum: 1000, default: 100 }
    after:
      name: after
      in: query
      description: "`next` of the part before. It cannot be made up, and any node takes it."
      schema: { type: string }
    dryRun:
      name: dry_run
      in: query
      description: Change nothing, and say what would happen. The answer is 200.
      schema: { type: boolean, default: false }
    ifMatch:
      name: If-Match
      in: header
      description: The `ETag` that the room must still have. It is checked where the change is made, so of two callers with the same one only one can win.
      schema: { type: string }
    ifNoneMatch:
      name: If-None-Match
      in: header
      description: An `ETag`. If it is still the one in force, the answer is 304.
      schema: { type: string }
    note:
      name: X-Owr-Note
      in: header
      description: The reason for a change, for the audit. At most 200 bytes.
      schema: { type: string, maxLength: 200 }

  headers:
    ETag: { description: "Names this version, for `If-None-Match`.", schema: { type: string } }
    RoomTag: { description: "Names this version of what operators have set, for `If-Match` and `If-None-Match`. It is the same on all nodes.", schema: { type: string }, example: '"3f2a91c0-4711"' }
    Link: { description: "The address of the next part, with `rel=\"next\"`. Absent at the end.", schema: { type: string } }
    RetryAfter: { description: Seconds after which another try makes sense., schema: { type: integer } }

  requestBodies:
    Limits:
      required: true
      content:
        application/json:
          schema: { $ref: "#/components/schemas/LimitsChange" }
          examples:
            more: { value: { max_active: 800 } }
            back: { summary: Give one back, value: { queue_max: null } }
    Message:
      required: true
      content:
        application/json:
          schema: { $ref: "#/components/schemas/MessageChange" }
          examples:
            one: { summary: One text for all, value: { text: "Sizes 38 to 44 are left." } }
            languages: { value: { text: { en: Soon, de: Bald }, until: "2099-12-01T10:00:00Z" } }
            end: { summary: End the message, value: null }
    Member:
      required: true
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [id]
            properties:
              id: { type: string, description: The member's id. }
          example: { id: n1 }

  examples:
    rooms:
      value:
        items:
          - { name: default, active: 1, released: 0, queued: 3, absent: 1, unconfirmed: 0, taken_back: 0, max_active: 1, active_ttl: 60, claim_ttl: 120, queue_absent: 90, queue_ttl: 1800, queue_max: 0, first_hit_ttl: 20, overrides: {} }
        next: AVr3kT1cXw

  responses:
    # --- successes ---------------------------------------------------------------------------------
    Room:
      description: The room.
      headers: { ETag: { $ref: "#/components/headers/RoomTag" } }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/NamedRoom" }
    Limits:
      description: The limits in force.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Limits" }
          example: { max_active: 800, active_ttl: 60, claim_ttl: 120, queue_absent: 90, queue_ttl: 1800, queue_max: 0, first_hit_ttl: 20 }
    Mode:
      description: The mode in force.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/ChangedMode" }
          example: { mode: hold, until: "2026-12-01T10:00:00Z" }
    Message:
      description: The message. `null` when there is none.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Message" }
          example: { text: { en: Soon, de: Bald } }
    Members:
      description: The members. After a change, as they are with it.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Members" }
          example:
            by: n1
            leader: n1
            members: [{ id: n1, address: "n1:7000", voter: true, edge: false, leader: true, reachable: true, last_contact_ms: 0, behind: 0 }]
    Keys:
      description: The keys. After a change, as they are with it.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/Keys" }
          example: { keys: [{ id: 1, made_at: "2026-11-14T22:13:20Z", age: 86400, signs: true }] }
    Visitors:
      description: The visitors with that id or code.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/VisitorList" }
          example: { items: [{ ref: K7QX-2M9P, state: queued, position: 5, last_seen: "2026-12-01T09:59:58.2Z" }] }
    Ramp:
      description: The ramp. After a dry run of its end it is `null`.
      content:
        application/json:
          schema: { oneOf: [{ $ref: "#/components/schemas/Ramp" }, { type: "null" }] }
          example: { from: 500, to: 800, start: "2026-12-01T10:00:00Z", end: "2026-12-01T10:05:00Z" }
    Mirror:
      description: The state of the copy in Redis.
      content:
        application/json:
          schema: { $ref: "#/components/schemas/MirrorState" }
          example: { paused: false, enabled: true, healthy: true, behind_ms: 4 }
    Gone: { description: It is done. }
    NotModified: { description: Nothing has changed since that `ETag`. }
    Healthy:
      description: It is so.
      content:
        text/plain: { schema: { type: string }, example: "ok\n" }
    NotHealthy:
      description: It is not so. The text says why.
      content:
        text/plain: { schema: { type: string }, example: "no leader for 7 s\n" }

    # --- problems: each with the codes that it can have ---------------------------------------------
    Guard:
      description: |
        The caller may not make this call. 401 `unauthorized`: it has no valid proof. 403 `forbidden`: its
        role is too low, or it does not call over loopback where there is no token. 403 `cross_site`: it is a
        page of another site. 421 `forbidden`: it calls over loopback by a name that is not this machine's.
        429 `too_many_tries`: too many wrong tokens came from its address. 400 `malformed`: it sends two
        proofs. 400 `unknown_field`: a change has an unknown parameter; reading calls ignore those.
        503 `busy`: the node has just started, and does not
        hold yet what the others hold.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [malformed, unknown_field, unauthorized, forbidden, cross_site, too_many_tries, busy] } } } } }
    BadBody:
      description: The body cannot be used. `errors` has everything that is wrong with it.
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [malformed, unknown_field, given_twice, wrong_type, out_of_range] } } }
          example:
            type: "urn:owr:problem:unknown_field"
            title: There is no such field
            status: 400
            detail: "max_actve: it is not a field; there are max_active, active_ttl"
            code: unknown_field
            errors: [{ pointer: /max_actve, code: unknown_field, detail: "it is not a field; there are max_active, active_ttl" }]
            request_id: 6f2b1c9de0a47733
    BadValue:
      description: The body has the right form, and a value in it cannot be used. `errors` has all of them.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [malformed, given_twice, wrong_type, out_of_range] } } } } }
    BadText:
      description: The text cannot be used. `errors` has up to 50 places.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [malformed, out_of_range] } } } } }
    BadQuery:
      description: A parameter cannot be used. `detail` names it.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [malformed, unknown_field, wrong_type, out_of_range] } } } } }
    BadName:
      description: The path does not name such a thing.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [malformed, unknown_field] } } } } }
    NotFound:
      description: There is no such room, visitor, key, member or document.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [not_found] } } } } }
    Refused:
      description: The cluster does not make this change. Nothing was done.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [refused, needs_feature_level] } } } } }
    RemovalRefused:
      description: The member stays. `would_lose_majority` means that the voters in reach would be too few without it.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [refused, needs_feature_level, would_lose_majority] } } } } }
    KeyRefused:
      description: The key stays. `last_key` means that it is the only one; make another one first.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [refused, needs_feature_level, last_key] } } } } }
    DocumentRefused:
      description: |
        The document is not taken. `stale`: its serial is not above the one in force. `room_busy`: it lacks a
        room that holds visitors.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [refused, needs_feature_level, stale, room_busy] } } } } }
    Changed:
      description: "`If-Match` does not hold: somebody has changed it meanwhile. `current` is the `ETag` in force. Nothing was done."
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [changed_meanwhile] } } } } }
    TooLarge:
      description: The body is too long. `detail` says how long it may be.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [too_large] } } } } }
    NotJSON:
      description: The `Content-Type` is not one that this call takes. `detail` names those.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [not_json] } } } } }
    NeedsCondition:
      description: With `WR_ADMIN_REQUIRE_IF_MATCH=on` this change needs an `If-Match`.
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [precondition_needed] } } } } }
    Unavailable:
      description: |
        The cluster could not say in time. With `maybe_done` the change may have been made, or may still be.
        Look, or send it again: that does no harm.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [no_leader, unsure, busy] } } } } }
    Busy:
      description: This node cannot do that at the moment. Another one may.
      headers: { Retry-After: { $ref: "#/components/headers/RetryAfter" } }
      content: { application/problem+json: { schema: { $ref: "#/components/schemas/Problem", properties: { code: { enum: [busy] } } } } }

  schemas:
    # --- rooms -------------------------------------------------------------------------------------
    Figures:
      description: How many visitors a room has, and what decides about them.
      type: object
      required: [active, released, queued, absent, unconfirmed, taken_back, overrides]
      properties:
        active: { $ref: "#/components/schemas/Count", description: Visitors inside. }
        released: { $ref: "#/components/schemas/Count", description: "Called from the line, and not in yet. They hold a slot." }
        queued: { $ref: "#/components/schemas/Count", description: "Visitors in line, `absent` included." }
        absent: { $ref: "#/components/schemas/Count", description: In line and not seen lately. They are passed over. }
        unconfirmed: { $ref: "#/components/schemas/Count", description: Inside since their first request. Their cookie has not come back yet. }
        taken_back: { $ref: "#/components/schemas/Count", description: Absent because their slot went to a visitor who waited. }
        overrides: { type: object, additionalProperties: { type: number }, description: The limits that operators have set. }
        mode: { $ref: "#/components/schemas/ModeName" }
        then: { $ref: "#/components/schemas/Sequel" }
        until: { type: string, format: date-time, description: When the mode ends. Absent while it does not. }
        rate:
          description: The state of `new_per_minute`.
          type: object
          required: [limit, used, pace]
          properties:
            limit: { type: integer, description: Admissions in any 60 s. 0 is no limit. }
            used: { type: integer, description: Admissions in the last 60 s. }
            pace: { type: string, enum: [smooth, burst] }
        held_by: { type: string, enum: [backend], description: Nobody is let in because the site cannot be reached. }
        sources:
          description: Where each setting in force comes from.
          type: object
          additionalProperties: { type: string, enum: [environment, document, override] }
    Count: { type: integer, minimum: 0 }
    History:
      type: object
      required: [time, step, series]
      properties:
        time: { type: array, items: { type: integer }, description: "When each step begins, in Unix seconds." }
        step: { type: integer, description: Seconds. }
        series:
          description: "A column for each figure. `null` stands for a time at which it was not known."
          type: object
          additionalProperties: { type: array, items: { type: [number, "null"] } }
    VitalsList:
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/MemberVitals" } }
    MemberVitals:
      type: object
      required: [id, age]
      properties:
        id: { type: string }
        age: { type: number, description: "Of the vitals, in seconds." }
        silent: { type: string, enum: [older version, no answer], description: Why the member has not answered the last time. }
        vitals:
          type: object
          required: [node, version, ready, applied_index, figures]
          properties:
            node: { type: string }
            version: { type: string }
            ready: { type: boolean }
            reason: { type: string, description: Why it is not ready. }
            applied_index: { type: integer }
            figures: { type: object, additionalProperties: { type: number }, description: "The newest of the node, by the names of `/v1/history`." }
    Ticket:
      type: object
      required: [ticket, scope, room, until]
      properties:
        ticket: { type: string }
        scope: { type: string }
        room: { type: string }
        until: { type: string, format: date-time }
    Cordon:
      type: object
      required: [scope, cordoned]
      properties:
        scope: { type: string, enum: [node] }
        cordoned: { type: boolean }
    CertificateList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [use, subject, names, issuer, not_after, ends_in]
            properties:
              use: { type: string, description: "Such as public, admin or cluster." }
              subject: { type: string }
              names: { type: array, items: { type: string } }
              issuer: { type: string }
              not_after: { type: string, format: date-time }
              ends_in: { type: number, description: "Seconds; negative once it has expired." }
    Room:
      allOf:
        - $ref: "#/components/schemas/Figures"
        - $ref: "#/components/schemas/Limits"
    NamedRoom:
      allOf:
        - $ref: "#/components/schemas/Room"
        - type: object
          required: [name]
          properties:
            name: { type: string }
            limits: { type: object, additionalProperties: { type: number }, description: "What `PUT` and `PATCH` have set. The same as `overrides`." }
            ramp: { $ref: "#/components/schemas/Ramp" }
            message: { $ref: "#/components/schemas/Message" }
    Ramp:
      description: "`max_active` moves evenly from one value to another."
      type: object
      required: [from, to, start, end]
      properties:
        from: { type: integer }
        to: { type: integer }
        start: { type: string, format: date-time }
        end: { type: string, format: date-time }
    RoomList:
      type: object
      required: [items]
      properties:
        items: { type: array, items: { $ref: "#/components/schemas/NamedRoom" } }
        next: { $ref: "#/components/schemas/Next" }
    Next: { type: string, description: "The value of `after` for the next part. Absent at the end." }
    Limits:
      description: Numbers of visitors, and times in seconds. The last six are left out while all of them are 0.
      type: object
      required: [max_active, active_ttl, claim_ttl, queue_absent, queue_ttl, queue_max, first_hit_ttl]
      properties:
        max_active: { type: integer, description: "Slots: how many visitors may be inside." }
        active_ttl: { type: number, description: A visitor inside that is not seen for this long loses its slot. }
        claim_ttl: { type: number, description: A visitor that is called has this long to come in. }
        queue_absent: { type: number, description: A visitor in line that is not seen for this long is passed over. }
        queue_ttl: { type: number, description: A visitor in line that is not seen for this long loses its place. }
        queue_max: { type: integer, description: The longest line. 0 is no limit. }
        first_hit_ttl: { type: number, description: "How long a first visit keeps its slot while others wait, before its cookie comes back. 0 is off." }
        new_per_minute: { type: integer, description: The most admissions in any 60 s. 0 is no limit. }
        session_max: { type: number, description: The longest stay. 0 is no limit. }
        complete_grace: { type: number, description: How long a slot lasts after the site has said that a visit is complete. }
        hold_max: { type: number, description: How long the site may keep a slot for a visitor. }
        down_keep: { type: number, description: How long slots outlast a site that is down. }
        down_ramp: { type: number, description: Over how long a room fills again after that. }
    LimitsChange:
      type: object
      additionalProperties: false
      properties:
        max_active: { $ref: "#/components/schemas/CountChange" }
        active_ttl: { $ref: "#/components/schemas/TimeChange" }
        claim_ttl: { $ref: "#/components/schemas/TimeChange" }
        queue_absent: { $ref: "#/components/schemas/TimeChange" }
        queue_ttl: { $ref: "#/components/schemas/TimeChange" }
        queue_max: { $ref: "#/components/schemas/CountChange" }
        first_hit_ttl: { $ref: "#/components/schemas/TimeChange" }
        new_per_minute: { type: [integer, "null"], minimum: 0, maximum: 1000000 }
        session_max: { $ref: "#/components/schemas/TimeChange" }
        complete_grace: { $ref: "#/components/schemas/TimeChange" }
        hold_max: { $ref: "#/components/schemas/TimeChange" }
        down_keep: { $ref: "#/components/schemas/TimeChange" }
        down_ramp: { $ref: "#/components/schemas/TimeChange" }
    CountChange: { type: [integer, "null"], minimum: 0, maximum: 1073741824 }
    TimeChange: { type: [number, "null"], minimum: 0, maximum: 2678400, description: "Seconds. Some times may be 0, which turns them off; all others are at least 0.1." }
    RoomChange:
      description: What operators set for a room while it runs.
      type: object
      additionalProperties: false
      properties:
        limits: { oneOf: [{ $ref: "#/components/schemas/LimitsChange" }, { type: "null" }] }
        mode: { oneOf: [{ $ref: "#/components/schemas/ModeName" }, { type: "null" }] }
        then: { $ref: "#/components/schemas/Sequel" }
        until: { type: string, format: date-time, description: When the mode ends by itself. }
        message: { $ref: "#/components/schemas/MessageChange" }
    ModeName:
      type: string
      enum: [normal, hold, pause, drain, reject, passthrough, suspended, shadow]
      description: |
        `normal` lets visitors in as slots come free. `hold` lets nobody new in. `pause` also stops those
        inside. `drain` serves the line and turns newcomers away. `reject` turns everybody away.
        `passthrough` lets everybody in. `suspended` does so without counting anybody. `shadow` lets everybody in,
        and counts how long they would have waited.
    Sequel: { type: string, enum: [reject, normal, passthrough], description: "What follows on `drain` once the line has been served." }
    ModeChange:
      type: [object, "null"]
      additionalProperties: false
      required: [mode]
      properties:
        mode: { oneOf: [{ $ref: "#/components/schemas/ModeName" }, { type: "null" }] }
        then: { $ref: "#/components/schemas/Sequel" }
        until: { type: [string, "null"], format: date-time, description: When the mode ends by itself. }
        note: { type: [string, "null"], maxLength: 200, description: The reason. }
    ChangedMode:
      type: object
      required: [mode]
      properties:
        mode: { $ref: "#/components/schemas/ModeName" }
        then: { $ref: "#/components/schemas/Sequel" }
        until: { type: string, format: date-time }
        would_wait: { type: integer, description: After `shadow`, how many visitors wait from now on. }
    Message:
      type: [object, "null"]
      required: [text]
      properties:
        text: { $ref: "#/components/schemas/Texts" }
        until: { type: string, format: date-time, description: When it ends. Absent while it does not. }
    MessageChange:
      type: [object, "null"]
      additionalProperties: false
      required: [text]
      properties:
        text:
          oneOf:
            - { type: string, minLength: 1, maxLength: 500, description: One text for all visitors. }
            - { $ref: "#/components/schemas/Texts" }
            - { type: "null" }
        until: { type: [string, "null"], format: date-time, description: When it ends by itself. }
    Texts: { type: object, minProperties: 1, additionalProperties: { type: string, maxLength: 500 }, description: "A text for each language, by its tag." }

    # --- visitors ----------------------------------------------------------------------------------
    Visitor:
      type: object
      required: [ref, state, last_seen]
      properties:
        ref: { type: string, pattern: "^[0-9A-HJKMNP-TV-Z]{4}-[0-9A-HJKMNP-TV-Z]{4}$", description: "The support code, which the visitor's page shows." }
        state: { type: string, enum: [absent, queued, released, active] }
        position: { type: integer, minimum: 1, description: The place in line. Absent for a visitor that does not wait. }
        last_seen: { type: string, format: date-time }
        id: { type: string, description: "Only for the role `operate`: whoever knows it may be taken for the visitor." }
    VisitorList:
      type: object
      required: [items]
      properties:
        items: { type: array, maxItems: 10, items: { $ref: "#/components/schemas/Visitor" } }
    Line:
      type: object
      required: [as_of_index, items]
      properties:
        as_of_index: { type: integer, minimum: 0 }
        items: { type: array, items: { $ref: "#/components/schemas/Visitor" } }

    ImportReport:
      type: object
      required: [read, kept, dropped, over_cap, inside, called, in_line, head, tail]
      properties:
        read: { type: integer, description: Lines. }
        kept: { type: integer, description: Visitors that the room has now and did not have before. }
        dropped: { type: object, additionalProperties: { type: integer }, description: "The others, by reason: `stale`, `not_an_id`, `duplicate`, `already_here`." }
        inside: { type: integer, description: "Visitors inside that there were to take over." }
        called: { type: integer, description: "Those who had been called." }
        in_line: { type: integer, description: "Those in line." }
        over_cap: { type: integer, description: How many more are inside than `max_active` allows. All stay. }
        head: { type: [array, "null"], items: { type: string }, description: The support codes of the first of the line that was brought. }
        tail: { type: [array, "null"], items: { type: string }, description: Those of its last. }

    # --- configuration -----------------------------------------------------------------------------
    DocumentList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [serial, hash, index, rooms]
            properties:
              serial: { type: integer }
              hash: { type: string, description: Equal for texts that say the same. }
              index: { type: integer, description: The entry of the log that brought it. }
              at: { type: string, format: date-time }
              rooms: { type: array, items: { type: string }, description: Their names. The first is the default room. }
    ChangedDocument:
      type: object
      required: [serial, hash, changes]
      properties:
        serial: { type: integer }
        hash: { type: string }
        index: { type: integer, description: The entry of the log that brought it. Absent after a dry run. }
        changes: { type: array, items: { type: string }, description: "In words, from the document before it." }
        warnings: { type: array, items: { $ref: "#/components/schemas/Fault" }, description: Doubts about the text. }

    # --- cluster -----------------------------------------------------------------------------------
    Status:
      type: object
      required: [node, role, leader, term, applied_index, feature_level, table_sum, peers, room, rooms, ready]
      properties:
        node: { type: string }
        role: { type: string, description: "`leader`, `follower`, `candidate` and the like." }
        leader: { type: string, description: Empty when there is none. }
        term: { type: integer }
        applied_index: { type: integer, description: The last entry of the log that this node has carried out. }
        feature_level: { type: integer, description: What every voter understands. }
        table_sum: { type: string, description: "A checksum over all rooms, equal on two nodes with the same `applied_index`." }
        peers:
          type: [array, "null"]
          items:
            type: object
            required: [id, address, voter, healthy]
            properties: { id: { type: string }, address: { type: string }, voter: { type: boolean }, healthy: { type: boolean } }
        room: { $ref: "#/components/schemas/Room", description: The default room. }
        rooms: { type: object, additionalProperties: { $ref: "#/components/schemas/Room" }, description: "The other rooms, by name." }
        mirror:
          description: The copy in Redis. Only the leader knows about it.
          type: object
          required: [enabled, healthy, behind_ms]
          properties: { enabled: { type: boolean }, healthy: { type: boolean }, behind_ms: { type: integer }, error: { type: string } }
        ready: { type: boolean, description: "As `GET /readyz` says." }
        reason: { type: string, description: Why the node is not ready. }
        templates:
          description: The waiting pages of this node.
          type: array
          items:
            type: object
            required: [name]
            properties: { name: { type: string }, sha256: { type: string }, error: { type: string } }
    Members:
      type: object
      required: [by, leader, members]
      properties:
        by: { type: string, description: The node whose view it is. }
        leader: { type: string, description: Empty when there is none. }
        members:
          type: [array, "null"]
          items:
            type: object
            required: [id, address, voter, edge, leader, reachable, last_contact_ms, behind]
            properties:
              id: { type: string }
              address: { type: string }
              voter: { type: boolean }
              edge: { type: boolean, description: It never becomes a voter. }
              leader: { type: boolean }
              reachable: { type: boolean }
              last_contact_ms: { type: integer, description: "Since its last answer. -1: none yet." }
              behind: { type: integer, description: Entries that it lacked at that answer. }
    Keys:
      type: object
      required: [keys]
      properties:
        keys:
          type: [array, "null"]
          items:
            type: object
            required: [id, age, signs]
            properties:
              id: { type: integer }
              made_at: { type: string, format: date-time }
              age: { type: [number, "null"], description: Seconds. `null` when it is not known. }
              signs: { type: boolean, description: New cookies are signed with it. }

    AuditList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [index, at, actor, role, by, address, action]
            properties:
              index: { type: integer, description: The entry of the log that made the change. }
              at: { type: string, format: date-time }
              actor: { type: string, description: The name that `by` proves. }
              claimed_name: { type: string, description: The name that the caller gave. It proves nothing. }
              role: { type: string }
              by: { type: string, description: "The proof: `certificate`, `token`, `loopback` and the like." }
              address: { type: string }
              note: { type: string, description: The caller's reason. }
              action: { type: string, description: "What was changed, such as `limits`, `mode` or `evict`." }
              room: { type: string }
              before: { type: object, description: What the change replaced. }
              after: { type: object, description: What it brought. }
        next: { $ref: "#/components/schemas/Next" }
    MirrorState:
      type: object
      required: [paused]
      properties:
        paused: { type: boolean, description: For the whole cluster. }
        enabled: { type: boolean }
        healthy: { type: boolean }
        behind_ms: { type: integer }
        error: { type: string, description: Why it is not healthy. }

    # --- problems ----------------------------------------------------------------------------------
    Problem:
      description: An error, as RFC 9457 has it.
      type: object
      required: [type, title, status, detail, code, request_id]
      properties:
        type: { type: string, pattern: "^urn:owr:problem:[a-z_]+$" }
        title: { type: string, description: The same for every problem with that code. }
        status: { type: integer }
        detail: { type: string, description: "A sentence: what is wrong here, and what would be right." }
        code: { $ref: "#/components/schemas/Code" }
        errors: { type: array, items: { $ref: "#/components/schemas/Fault" }, description: "Everything that is wrong. `code` is that of the first." }
        request_id: { type: string, description: "The same as in `X-Request-Id`." }
        retry_after: { type: integer, description: "Seconds, as in `Retry-After`." }
        current: { type: string, description: "After `changed_meanwhile`, the `ETag` in force." }
        maybe_done: { type: boolean, description: "The change may have been made, or may still be." }
    Code:
      description: A word for programs. It keeps its meaning for good.
      type: string
      enum:
        - malformed
        - unknown_field
        - given_twice
        - out_of_range
        - wrong_type
        - not_json
        - too_large
        - unauthorized
        - forbidden
        - cross_site
        - too_many_tries
        - not_found
        - method_not_allowed
        - changed_meanwhile
        - precondition_needed
        - refused
        - would_lose_majority
        - last_key
        - needs_feature_level
        - stale
        - room_busy
        - no_leader
        - unsure
        - too_many_streams
        - busy
    Fault:
      type: object
      required: [pointer, detail]
      properties:
        pointer: { type: string, description: "The place as a JSON Pointer. Empty: the whole." }
        code: { $ref: "#/components/schemas/Code" }
        detail: { type: string }
        line: { type: integer, description: "In a document or a page, from 1." }
        column: { type: integer, description: "From 1, in characters." }
        path: { type: string, description: "Such as `rooms[1].max_active`." }
