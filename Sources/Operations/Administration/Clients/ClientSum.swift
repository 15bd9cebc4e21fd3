import Encoding
import KafkaMessages

/// A connection of a broker, or several that have ended.
struct ClientConnection {
    let broker: Int32
    let told: DescribeClientsResponse.Connections

    var software: String {
        [told.software, told.softwareVersion].filter { !$0.isEmpty }.joined(separator: " ")
    }

    /// The host, with the port if there is one.
    var address: String {
        guard told.port > 0 else { return told.host }
        return (told.host.contains(":") ? "[\(told.host)]" : told.host) + ":\(told.port)"
    }

    /// Such as `Produce 7, Fetch 11`.
    var versions: String {
        let used: [String] = [("Produce", told.produceVersion), ("Fetch", told.fetchVersion)]
            .filter { $1 >= 0 }.map { "\($0) \($1)" }.filter { $0 != told.unsupported }
        return (used + (told.unsupported.isEmpty ? [] : ["\(told.unsupported) (unsupported)"]))
            .joined(separator: ", ")
    }
}

/// Requests, records and bytes of record batches, each for one second.
package struct ClientRates {
    package let bytesIn: Double
    package let bytesOut: Double
    package let recordsIn: Double
    package let requests: Double

    init(_ counts: [(Int64, Int64, Int64, Int64)], sampleMs: Int32) {
        func rate(_ count: ((Int64, Int64, Int64, Int64)) -> Int64) -> Double {
            let sum: Double = counts.reduce(0) { $0 + Double(count($1)) }
            return (sum * 10_000 / Double(max(sampleMs, 1))).rounded() / 10
        }
        bytesIn = rate { $0.0 }
        bytesOut = rate { $0.1 }
        recordsIn = rate { $0.2 }
        requests = rate { $0.3 }
    }

    /// What makes one client busier than another: its bytes, and then its requests.
    var weight: (Double, Double) { (bytesIn + bytesOut, requests) }

    var members: [(String, JSON)] {
        [
            ("bytesIn", .double(bytesIn)), ("bytesOut", .double(bytesOut)),
            ("recordsIn", .double(recordsIn)),
        ]
    }
}

/// Which connections are listed; a name must be the same, except that of the software, whose beginning is enough.
package struct ClientFilter {
    package var user: String?
    package var clientID: String?
    package var host: String?
    package var software: String?
    package var broker: Int32?
    package var isThrottled: Bool = false

    package init() {}

    func matches(_ connection: ClientConnection) -> Bool {
        let told: DescribeClientsResponse.Connections = connection.told
        return [(user, told.user), (clientID, told.clientId), (host, told.host)]
            .allSatisfy { $0 ?? $1 == $1 }
            && connection.software.hasPrefix(software ?? "")
            && broker ?? connection.broker == connection.broker
            && (told.isThrottled || !isThrottled)
    }
}

/// One or more connections as a row of a report; a property is nil if they differ in it.
package struct ClientSum {
    /// What the connections of a row have in common.
    package enum Grouping: String, CaseIterable, Sendable {
        case connection, user, client, host, software, `protocol`, broker

        func key(of connection: ClientConnection) -> String {
            switch self {
            case .connection: connection.address
            case .user: connection.told.user
            case .client: connection.told.clientId
            case .host: connection.told.host
            case .software: connection.software
            case .protocol: connection.versions
            case .broker: "\(connection.broker)"
            }
        }
    }

    private let connections: [ClientConnection]
    package let rates: ClientRates
    /// Orders rows that are equally busy.
    let order: String

    init(_ connections: [ClientConnection], sampleMs: Int32) {
        self.connections = connections
        rates = ClientRates(
            connections.map(\.told).map { ($0.bytesIn, $0.bytesOut, $0.recordsIn, $0.requests) },
            sampleMs: sampleMs)
        order = connections.map { "\($0.told.user) \($0.told.clientId) \($0.address)" }.min() ?? ""
    }

    private func common<Value: Equatable>(_ value: (ClientConnection) -> Value) -> Value? {
        let first: Value? = connections.first.map(value)
        return connections.allSatisfy { value($0) == first } ? first : nil
    }

    package var broker: Int32? { common(\.broker) }
    package var user: String? { common(\.told.user) }
    package var clientID: String? { common(\.told.clientId) }
    /// The name and the version.
    package var software: String? { common(\.software) }
    /// Without a port if there are several.
    package var address: String? { common(\.address) ?? common(\.told.host) }
    /// The versions of its Produce and Fetch requests.
    package var versions: String? { common(\.versions) }
    /// How many connections are open.
    package var open: Int { connections.count { $0.told.closedCount == 0 } }
    /// How many have ended during the sample.
    package var closed: Int { connections.reduce(0) { $0 + Int($1.told.closedCount) } }
    /// That of the oldest connection.
    package var ageMs: Int64 { connections.map(\.told.ageMs).max() ?? 0 }
    /// The pauses that quotas have imposed since the connections began.
    package var throttledMs: Int64 { connections.map(\.told.throttledMs).total ?? 0 }

    var json: JSON {
        JSON.object([
            ("broker", broker.map { JSON($0) } ?? .null), ("user", JSON(user)),
            ("clientId", JSON(clientID)), ("software", JSON(software)),
            ("host", JSON(common(\.told.host))), ("address", JSON(address)),
            ("listener", JSON(common(\.told.listener))),
            ("relay", common(\.told.relay).flatMap { $0 < 0 ? nil : JSON($0) } ?? .null),
            ("group", JSON(common(\.told.group))), ("protocol", JSON(versions)),
            ("connections", JSON(open)), ("closed", JSON(closed)), ("ageMs", JSON(ageMs)),
            ("throttled", .bool(connections.contains { $0.told.isThrottled })),
            ("throttledMs", JSON(throttledMs)), ("requests", .double(rates.requests)),
        ]).with(rates.members)
    }
}
