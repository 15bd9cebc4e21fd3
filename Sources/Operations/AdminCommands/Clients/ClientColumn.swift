import Administration
import Commands

/// A column of the tables of `strom clients` and `strom top`.
enum ClientColumn: String {
    case broker = "BROKER"
    case user = "USER"
    case client = "CLIENT"
    case software = "SOFTWARE"
    case address = "ADDRESS"
    case versions = "PROTOCOL"
    case connections = "CONNECTIONS"
    case age = "AGE"
    case bytesIn = "IN/S"
    case bytesOut = "OUT/S"
    case requests = "REQUESTS/S"
    case throttled = "THROTTLED"

    static func lines(of clients: some Sequence<ClientSum>, _ columns: [ClientColumn]) -> [String] {
        var table: Table = Table(columns.map(\.rawValue))
        for client in clients {
            table.add(columns.map { $0.cell(of: client)?.orDash ?? "(several)" })
        }
        return table.lines
    }

    private func cell(of client: ClientSum) -> String? {
        switch self {
        case .broker: client.broker.map { "\($0)" }
        case .user: client.user
        case .client: client.clientID
        case .software: client.software
        case .address: client.address
        case .versions: client.versions
        case .connections: "\(client.open)" + (client.closed > 0 ? ", \(client.closed) closed" : "")
        case .age: client.open > 0 ? Self.time(client.ageMs) : "\(client.closed) closed"
        case .bytesIn: Self.bytes(client.rates.bytesIn)
        case .bytesOut: Self.bytes(client.rates.bytesOut)
        case .requests: Self.count(client.rates.requests)
        case .throttled: client.throttledMs > 0 ? Self.time(client.throttledMs) : ""
        }
    }

    static func bytes(_ rate: Double) -> String { ByteCount.text(Int64(rate.rounded(.up))) }

    static func count(_ rate: Double) -> String { "\(Int64(rate.rounded(.up)))" }

    /// A length of time in the largest unit of which it has two.
    private static func time(_ milliseconds: Int64) -> String {
        let units: [(name: String, ms: Int64)] = [
            ("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000),
        ]
        return units.first { milliseconds >= 2 * $0.ms }.map { "\(milliseconds / $0.ms)\($0.name)" }
            ?? "\(milliseconds)ms"
    }
}
