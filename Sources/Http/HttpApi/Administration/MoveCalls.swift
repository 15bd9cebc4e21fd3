import Administration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Moves of partitions between brokers.
///
/// No call waits for a move, so a ``ThrottleWatch`` ends its throttle.
enum MoveCalls {
    static func endpoints(watch: ThrottleWatch) -> [Endpoint] {
        [
            Endpoint("GET", "/moves") { .json(try list($0)) },
            Endpoint("POST", "/moves/plan", pool: .scans, changes: false) { .json(try plan($0)) },
            Endpoint("POST", "/moves") { .json(try start($0, watch)) },
            Endpoint("POST", "/moves/cancel") { .json(try cancel($0, watch)) },
            Endpoint("PUT", "/moves/throttle") { .json(try throttle($0, watch)) },
            Endpoint("DELETE", "/moves/throttle") { .json(try removeThrottle($0)) },
        ]
    }

    static let throttleAdvice: String =
        "It slows down replicas that catch up. DELETE /api/v1/moves/throttle removes it."

    private static func list(_ call: ApiCall) throws -> JSON {
        let moves = try call.client.moves()
        try call.hold(rows: moves.count)
        let poll = try BrokerPoll(call.client, topics: [])
        let directories = moves.isEmpty ? [] : poll.directories(holding: moves.map(\.name))
        let sizes = directories.sizes
        let copies = Dictionary(grouping: directories, by: \.broker).mapValues(\.sizes)
        let rows = moves.map { move in
            let copied = move.adding.map { broker in copies[broker].map { $0[move.name] ?? 0 } }
            return move.json.with([
                ("bytesToCopy", JSON(known: move.adding.map { _ in sizes[move.name] }.total)),
                ("bytesCopied", JSON(known: copied.total)),
                ("waitsFor", .string(move.cause(running: poll.brokers))),
            ])
        }
        let throttles = ThrottleReport(by: poll)
        let warning = moves.isEmpty ? throttles?.leftover.map { "\($0). \(throttleAdvice)" } : nil
        return .object([
            ("moves", .array(rows)), ("throttles", throttles?.json ?? .null),
            ("warning", JSON(warning)),
        ])
    }

    private static func plan(_ call: ApiCall) throws -> JSON {
        try ApiError.failing(with: 409) { try MoveRequest(call: call).plan().json }
    }

    private static func start(_ call: ApiCall, _ watch: ThrottleWatch) throws -> JSON {
        let body = try call.object("steps", "bytesPerSecond")
        let rate = try body["bytesPerSecond"].given?.integer(from: 1)
        let targets = try MoveRequest(call: call).targets(of: body["steps"])
        guard let rate else {
            return result(try call.client.reassign(targets), "started", warning: nil)
        }
        // An empty reassignment checks the caller's permissions, so that a refused request leaves no throttle.
        _ = try call.client.reassign([:])
        let outcomes: [PartitionOutcome] = try watch.throttle(targets, to: rate, for: call) {
            try call.client.reassign(targets)
        }.outcomes
        return result(outcomes, "started", warning: nil)
    }

    private static func cancel(_ call: ApiCall, _ watch: ThrottleWatch) throws -> JSON {
        let chosen = try call.object("topics")["topics"].given?.selections()
        var targets: [PartitionName: [Int32]?] = [:]
        for name in try chosen.map(call.partitions) ?? call.client.moves().map(\.name) {
            targets.updateValue(nil, forKey: name)
        }
        let outcomes = try call.client.reassign(targets)
        let warning: String? = release(targets, call)
        watch.settle()
        return result(outcomes, "cancelled", warning: warning)
    }

    private static func throttle(_ call: ApiCall, _ watch: ThrottleWatch) throws -> JSON {
        let rate = try call.object("bytesPerSecond")["bytesPerSecond"].integer(from: 1)
        var targets: [PartitionName: [Int32]?] = [:]
        for move in try call.client.moves() { targets[move.name] = move.replicas }
        guard !targets.isEmpty else {
            throw ApiError(
                409, "no partition is moving", advice: "Give the rate when you start the moves.")
        }
        let throttle: MoveThrottle = MoveThrottle(client: call.client)
        // Whoever has throttled the moves ends that too, and alone knows the earlier rates.
        let isThrottled: Bool = Set(try throttle.listedReplicas().map(\.partition)).isSuperset(
            of: targets.keys)
        let brokers: Set<Int32> =
            try isThrottled
            ? throttle.limit(targets, to: rate)
            : watch.throttle(targets, to: rate, for: call) { [] }.brokers
        return .object([("brokers", JSON(ids: brokers.sorted())), ("warning", .null)])
    }

    private static func removeThrottle(_ call: ApiCall) throws -> JSON {
        let throttle = MoveThrottle(client: call.client)
        let cleared = try throttle.clearRates(including: [])
        try throttle.clearLists(of: throttle.listingTopics())
        return .object([
            ("brokers", JSON(ids: cleared)), ("warning", JSON(try warningOfFencedBrokers(call))),
        ])
    }

    /// Removes the throttle of partitions that do not move, and says if it may remain.
    private static func release(_ targets: [PartitionName: [Int32]?], _ call: ApiCall) -> String? {
        do {
            try MoveThrottle(client: call.client).release(targets.keys)
            return try warningOfFencedBrokers(call)
        } catch {
            return "a throttle may remain. \(throttleAdvice)"
        }
    }

    private static func warningOfFencedBrokers(_ call: ApiCall) throws -> String? {
        let fenced = try call.client.cluster().brokers.filter(\.isFenced).map(\.brokerId).sorted()
        return fenced.isEmpty
            ? nil
            : "broker \(fenced.commaSeparated) is unavailable, and keeps its rate if it has one"
    }

    private static func result(_ outcomes: [PartitionOutcome], _ done: String, warning: String?)
        -> JSON
    {
        let partitions = outcomes.json(
            done: done, unneeded: .noReassignmentInProgress, because: "not moving")
        return .object([("partitions", partitions), ("warning", JSON(warning))])
    }
}
