import Administration
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// kafka-log-dirs, kafka-broker-api-versions and kafka-features.
extension KafkaOutput {
    /// Two sentences, and a line of JSON with the partitions of `topics`; with all if there are none.
    static func lines(of directories: [LogDirectory], topics: Set<String>) -> [String] {
        var ids: [Int32] = []
        for directory in directories where !ids.contains(directory.broker) {
            ids.append(directory.broker)
        }
        let brokers = ids.map { id -> JSON in
            let own = directories.filter { $0.broker == id }.map { json(of: $0, topics) }
            return .object([("broker", JSON(id)), ("logDirs", .array(own))])
        }
        return [
            "Querying brokers for log directories information",
            "Received log directory information from brokers "
                + ids.map(String.init).joined(separator: ","),
            JSON.object([("brokers", .array(brokers)), ("version", .int(1))]).text,
        ]
    }

    private static func json(of directory: LogDirectory, _ topics: Set<String>) -> JSON {
        let partitions = directory.replicas.compactMap { replica -> JSON? in
            let name = replica.partition
            guard topics.isEmpty || topics.contains(name.topic) else { return nil }
            return .object([
                ("partition", .string("\(name.topic)-\(name.index)")),
                ("size", .int(replica.byteCount)), ("offsetLag", .int(replica.lag)),
                ("isFuture", .bool(replica.isFuture)),
            ])
        }
        return .object([
            ("partitions", .array(partitions)),
            ("error", directory.error == .none ? .null : .string("\(directory.error)")),
            ("logDir", .string(directory.path)),
        ])
    }

    /// The versions that a broker offers.
    static func rows(
        of offered: [(key: Int16, value: ClosedRange<Int16>)], at broker: MetadataResponse.Brokers
    ) -> [[String]] {
        var rows = [
            [
                "\(broker.host):\(broker.port) (id: \(broker.nodeId) rack: \(broker.rack ?? "null") "
                    + "isFenced: false) -> ("
            ]
        ]
        for (key, versions) in offered {
            let first = versions.count == 1 ? "" : "\(versions.lowerBound) to "
            let last = "\(versions.upperBound)"
            let comma = key == offered.last?.key ? "" : ","
            rows.append([
                "", "\(ApiKey(rawValue: key))(\(key)): \(first)\(last) [usable: \(last)]\(comma)",
            ])
        }
        return rows + [[")"]]
    }

    /// The levels of a feature.
    static func row(of feature: ClusterFeature) -> [String] {
        func level(_ number: Int16) -> String {
            KafkaRelease.name(of: feature.name, level: number) ?? "\(number)"
        }
        return [
            "Feature: " + feature.name, "SupportedMinVersion: " + level(feature.lowest),
            "SupportedMaxVersion: " + level(feature.highest),
            "FinalizedVersionLevel: " + level(feature.finalized), "Epoch: -",
        ]
    }
}
