package import UserInput

/// A release of Kafka, as it is named by its metadata version: `4.0`, `4.0.1` or `3.7-IV2`.
package struct KafkaRelease: Equatable, Sendable {
    /// The level of each feature that a new cluster of this release has.
    package let levels: [String: Int16]

    /// Levels of `metadata.version` with their names.
    private static let metadata: [(level: Int16, name: String)] = [
        (7, "3.3-IV3"), (8, "3.4-IV0"), (9, "3.5-IV0"), (10, "3.5-IV1"), (11, "3.5-IV2"),
        (12, "3.6-IV0"), (13, "3.6-IV1"), (14, "3.6-IV2"), (15, "3.7-IV0"), (16, "3.7-IV1"),
        (17, "3.7-IV2"), (18, "3.7-IV3"), (19, "3.7-IV4"), (20, "3.8-IV0"), (21, "3.9-IV0"),
        (22, "4.0-IV0"), (23, "4.0-IV1"), (24, "4.0-IV2"), (25, "4.0-IV3"), (26, "4.1-IV0"),
        (27, "4.1-IV1"), (28, "4.2-IV0"), (29, "4.2-IV1"), (30, "4.3-IV0"), (31, "4.4-IV0"),
        (32, "4.4-IV1"), (33, "4.4-IV2"),
    ]

    /// Levels of the other features, with the first `metadata.version` that has them.
    private static let others: [(feature: String, level: Int16, since: Int16)] = [
        ("kraft.version", 1, 21), ("group.version", 1, 22), ("transaction.version", 2, 24),
        ("eligible.leader.replicas.version", 1, 26), ("share.version", 1, 28),
        ("streams.version", 1, 29), ("share.version", 2, 31),
    ]

    package init(_ text: String) throws(InputError) {
        let minor = text.split(separator: ".").prefix(2).joined(separator: ".")
        let known = Self.metadata.last { $0.name == text || $0.name.hasPrefix("\(minor)-") }
        guard let level = Self.metadata.first(where: { $0.name == text })?.level ?? known?.level
        else {
            throw InputError("write a release from 3.3 to 4.4, such as 4.0 or 3.7-IV2")
        }
        var levels = ["metadata.version": level]
        for (feature, other, since) in Self.others {
            levels[feature] = level >= since ? other : levels[feature] ?? 0
        }
        self.levels = levels
    }

    /// The name of a level of `metadata.version`; nil for other features.
    package static func name(of feature: String, level: Int16) -> String? {
        guard feature == "metadata.version" else { return nil }
        return metadata.first { $0.level == level }?.name
    }
}
