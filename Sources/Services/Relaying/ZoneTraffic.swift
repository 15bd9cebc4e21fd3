import ClusterMetadata
package import Configuration
import Syscalls
import Telemetry

/// Counts the records of the diskless partitions that a broker leads, by the way between it and their client.
package final class ZoneTraffic: Sendable {
    /// How records travel; the raw values are the label `way` of the metrics.
    package enum Way: String, Sendable, CaseIterable {
        /// The client is in this broker's zone.
        case local
        /// The client is relayed, and the object store carries its records.
        case store
        /// The client is relayed, but the store fails.
        case plain
        /// The client is in another zone, and has no relay.
        case direct
        /// The client's id names no zone.
        case unknown
    }

    private struct Client: Hashable {
        let name: String
        let zone: String
        let way: Way
    }

    private struct Use {
        var byteCount: Int = 0
        /// The count at the last review, and when a review last found it higher.
        var reviewed: Int = 0
        var lastGrowth: Instant?
    }

    private struct State {
        var totals: [Way: Int] = [:]
        /// Only those whose records may cross zones.
        var clients: [Client: Use] = [:]
    }

    private let state: Lock<State> = Lock(State())

    /// Clients choose their ids, so further ones are counted together, and long ones are cut.
    private static let maxClients: Int = 1000
    private static let maxNameBytes: Int = 128
    private static let maxListed: Int = 20
    /// Fewer bytes are not worth a suggestion; the commands read so many to describe a group.
    private static let minListedBytes: Int = 512 << 10
    /// A client is forgotten when its records have not crossed for this long.
    private static let keptMs: Int64 = 60_000

    static let total: Metric = Metric(
        "strom_zone_bytes_total", .counter, by: "way",
        help: "Records that clients have written to or read from the diskless partitions of a "
            + "broker with a broker.rack. They stay in their zone by the ways local and store, and "
            + "cross by plain and direct; unknown is for clients without a zone in their id.")
    static let byClient: Metric = Metric(
        "strom_zone_client_bytes_total", .counter, by: "client_id", "zone", "way",
        help: "The same for the 20 clients with the most bytes by the ways plain, direct and "
            + "unknown. A client is forgotten after a minute without such bytes.")

    /// Counts records of a client.
    package func add(_ byteCount: Int, of route: ClientRoute, by way: Way) {
        state.withLock { state in
            state.totals[way, default: 0] += byteCount
            guard way != .local, way != .store else { return }
            var client: Client = Client(
                name: Self.cut(route.name), zone: Self.cut(route.zone ?? ""), way: way)
            if state.clients.count >= Self.maxClients, state.clients[client] == nil {
                client = Client(name: "other", zone: "", way: way)
            }
            state.clients[client, default: Use()].byteCount += byteCount
            precondition(
                state.clients.count <= Self.maxClients + Way.allCases.count,
                "clients can fill the memory")
        }
    }

    private static func cut(_ name: String) -> String {
        name.utf8.count <= maxNameBytes
            ? name : String(decoding: name.utf8.prefix(maxNameBytes), as: UTF8.self)
    }

    private var busiest: [(key: Client, value: Use)] {
        Array(
            state.withLock { $0.clients }.sorted {
                ($1.value.byteCount, $0.key.name) < ($0.value.byteCount, $1.key.name)
            }.prefix(Self.maxListed))
    }

    func write(to page: inout MetricsPage) {
        page.begin(Self.total)
        let totals: [Way: Int] = state.withLock { $0.totals }
        for way in Way.allCases { page.sample(way.rawValue, value: Int64(totals[way] ?? 0)) }
        page.begin(Self.byClient)
        for (client, use) in busiest {
            page.sample(client.name, client.zone, client.way.rawValue, value: Int64(use.byteCount))
        }
    }

    /// Forgets the quiet clients, and returns a suggestion for each of the busiest, if the cluster has relays.
    func review(in image: MetadataImage, at now: Instant) -> [NodeAlert] {
        state.withLock { state in
            state.clients = state.clients.compactMapValues { use in
                var use: Use = use
                if use.byteCount > use.reviewed { use.lastGrowth = now }
                use.reviewed = use.byteCount
                return now.milliseconds(since: use.lastGrowth ?? now) < Self.keptMs ? use : nil
            }
        }
        guard image.hasRelays, image.allowsVirtualBrokers else { return [] }
        // The HTTP API has no zone, and its users cannot give it one.
        return busiest.filter {
            $0.key.name != "strom-api" && $0.value.byteCount >= Self.minListedBytes
        }.prefix(5).enumerated().map {
            rank, row in
            let count: Int = row.value.byteCount
            let size: String =
                count < 10 << 20 ? "\((count + 1023) >> 10) KiB" : "\(count >> 20) MiB"
            let (cause, advice) = Self.explain(row.key, in: image)
            return NodeAlert(
                .crossingZones, subject: "\(rank)",
                problem: "\(size) of the client \(Self.quoted(row.key.name)) \(cause)",
                advice: advice)
        }
    }

    /// Clients choose these texts, and terminals show them.
    private static func quoted(_ text: String) -> String {
        "\"\(text.unicodeScalars.map { $0.escaped(asASCII: true) }.joined())\""
    }

    private static func explain(_ client: Client, in image: MetadataImage) -> (String, String) {
        let zones: [String] = Set(
            image.brokers.values.filter { !$0.relayPorts.ranges.isEmpty }.compactMap(\.rack)
        ).sorted()
        let choice: String = "The zones with relays are \(zones.joined(separator: ", "))."
        return switch client.way {
        case .unknown:
            (
                "may have crossed zones, because its id names no zone",
                "Add ,diskless_az=ZONE to its client.id. \(choice)"
            )
        case .direct where !zones.contains(client.zone):
            (
                "have crossed zones, because no broker relays for its zone "
                    + quoted(client.zone),
                "Correct diskless_az in its client.id, or give that zone a broker with "
                    + "strom.relay.ports. \(choice)"
            )
        case .direct:
            (
                "have crossed zones, because it has used no relay of \(quoted(client.zone))",
                "A client finds a relay that has returned within metadata.max.age.ms. If this stays, "
                    + "look for an alert about strom.relay.ports, and check that it has a range for "
                    + "the client's listener."
            )
        case .plain, .local, .store:
            (
                "have crossed zones, because the object store failed for a relay or a leader",
                "That broker has an alert for as long as the failure lasts."
            )
        }
    }
}
