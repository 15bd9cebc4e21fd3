internal import ClusterBroker
internal import ClusterMetadata
internal import SchemaService
internal import SimulationCore
internal import Syscalls

/// Clients of the schema registry, which ask any node.
extension ClusterWorld {
    /// The id of each schema that was acknowledged, by the schema's number; `asked` counts the schemas.
    typealias Schemas = Lock<(asked: Int, ids: [Int: String])>

    /// Registers a new schema through some node, and reads it back there when it is acknowledged.
    func registerSchema() throws {
        guard let schemas, newestImage?.liveBrokers.count ?? 0 >= 3 || hasSchemasTopic else {
            return
        }
        let node = random.pick(nodes)
        guard node.missed == nil, let life = node.life, life.broker.isServing else { return }
        let number = schemas.withLock { schemas in
            schemas.asked += 1
            return schemas.asked
        }
        let body = #"{"schema":"{\"type\":\"fixed\",\"name\":\"N\#(number)N\",\"size\":1}"}"#
        note("a client registers schema \(number) at \(node.name)")
        life.askRegistry("POST", ["subjects", "s\(number)", "versions"], body) {
            [weak life] status, text in
            guard status == 200, let life, !life.isDown else { return }
            let id = String(text.dropFirst(#"{"id":"#.count).prefix { $0.isNumber })
            if let other = schemas.withLock({ $0.ids.first { $0.value == id }?.key }) {
                life.checkers.report("SR1", "schemas \(other) and \(number) have the id \(id)")
            }
            schemas.withLock { $0.ids[number] = id }
            life.askRegistry("GET", ["schemas", "ids", id]) {
                [checkers = life.checkers] status, text in
                guard status < 500, !text.contains("N\(number)N") else { return }
                checkers.report("SR2", "a client does not read its schema \(number): \(text)")
            }
        }
        try follow(node, life)
    }

    private var hasSchemasTopic: Bool { newestImage?.topics[SchemasTopic.name] != nil }

    /// Checks that the registry takes changes again, and that each node serves each schema that was acknowledged.
    func settleSchemas() throws {
        guard let schemas else { return }
        let before = schemas.withLock { $0.asked }
        try registerSchema()
        try wait("a schema is not registered", breaking: "SR2") {
            schemas.withLock { $0.ids.keys.contains { $0 > before } }
        }
        let ids = schemas.withLock { $0.ids }.sorted { $0.key < $1.key }
        for node in nodes {
            guard let life = node.life else { continue }
            let served = Lock(0)
            for (number, id) in ids {
                life.askRegistry("GET", ["schemas", "ids", id]) {
                    [checkers = life.checkers] _, text in
                    served.withLock { $0 += 1 }
                    guard !text.contains("N\(number)N") else { return }
                    checkers.report("SR2", "the id \(id) of schema \(number) gives \(text)")
                }
            }
            try follow(node, life)
            try wait("\(node.name) does not answer for all schemas", breaking: "SR2") {
                served.withLock { $0 } == ids.count
            }
        }
        try checkers.records.throwBreach()
        note("\(ids.count) schemas")
    }
}

extension SimulatedProcess {
    /// Asks as the listener for HTTP does; `done` gets the status and the body.
    fileprivate func askRegistry(
        _ method: String, _ segments: [String], _ body: String = "",
        _ done: @escaping @Sendable (Int, String) -> Void
    ) {
        var request = RouteRequest()
        request.permissions = .all
        request.method = method
        request.segments = segments
        request.body = Array(body.utf8)
        let reply = HttpReply { done($0.status, String(decoding: $0.body, as: UTF8.self)) }
        broker.service(RegistryService.self)?.routes(of: broker.core).first?.answer(request, reply)
    }
}
