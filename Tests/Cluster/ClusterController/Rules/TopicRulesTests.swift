import ClusterMetadata
import Configuration
import Foundation
import KafkaMessages
import Testing

/// Asks a controller about each pair of topic features, and compares its answers with the reference page.
struct TopicRulesTests {
    @Test func `the page on topic features has the controller's answers`() throws {
        let path = URL(filePath: "docs/reference/topic-features.md")
        let stored = try String(contentsOf: path, encoding: .utf8)
        let mark = "<!-- `make docs` generates the rest of this page. -->\n"
        let introduction = try #require(stored.components(separatedBy: mark).first)
        var tables = FeatureTables()
        let page = try introduction + mark + tables.render()
        if ProcessInfo.processInfo.environment["RENDER_DOCS"] == "1" {
            try page.write(to: path, atomically: true, encoding: .utf8)
        }
        #expect(try String(contentsOf: path, encoding: .utf8) == page, "`make docs` renders it")
    }
}

private struct Feature {
    let name: String
    let settings: [String: String]

    init(_ name: String, _ settings: [String: String]) {
        self.name = name
        self.settings = settings
    }

    static let all = [
        Feature("compacted", ["cleanup.policy": "compact"]),
        Feature("expiring", ["cleanup.policy": "compact,delete"]),
        Feature("uncompacted", ["cleanup.policy": "delete"]),
        Feature("hashed", ["strom.keys.partitioner": "crc32"]),
        Feature("index", ["strom.index": "key"]),
        Feature("changes", ["strom.changes": "true", "cleanup.policy": "compact"]),
        Feature("merged", ["strom.merge": "last"]),
        Feature("expiring", ["strom.merge": "last", "strom.merge.expiry.ms": "60000"]),
        Feature("append", ["strom.lake": "iceberg", "strom.lake.mode": "append"]),
        Feature("upsert", ["strom.lake": "iceberg", "strom.lake.mode": "upsert"]),
        Feature("validated", ["confluent.value.schema.validation": "true"]),
        Feature("tiered", ["remote.storage.enable": "true"]),
        Feature("diskless", ["diskless.enable": "true"]),
        Feature("mirror", ["strom.mirror": "true"]),
        Feature("pinned", ["strom.pinned": "true"]),
        Feature("protected", ["strom.deletion.protection": "true"]),
    ]

    /// Nil if the two give one setting different values.
    func combined(with other: Feature) -> [String: String]? {
        let all = settings.merging(other.settings) { first, _ in first }
        return other.settings.allSatisfy { all[$0] == $1 } ? all : nil
    }
}

private struct FeatureTables {
    /// The messages of refusals, in the order of their numbers.
    private var refusals: [String] = []

    private typealias Row = (name: String, cell: (Feature) throws -> TopicWorld?)

    mutating func render() throws -> String {
        var lines = ["", "## The features", "", "| feature | settings |", "|---|---|"]
        for feature in Feature.all {
            let settings = feature.settings.sorted { $0.key < $1.key }.map { "`\($0)=\($1)`" }
            lines.append("| \(feature.name) | \(settings.joined(separator: ", ")) |")
        }
        lines += try table("Create a topic with both", pairs { try TopicWorld($0) })
        lines += try table("Add the column's feature to a topic that has the row's", alterations)
        lines += try table(
            "Add partitions to a topic with both",
            pairs { settings in
                let world = try? TopicWorld(settings)
                try world?.grow()
                return world
            })
        lines += try table(
            "Rescale a topic with both",
            pairs { settings in
                let world = try? TopicWorld(TopicWorld.rescalable.merging(settings) { $1 })
                try world?.rescale()
                return world
            })
        lines += ["", "## Refusals", ""]
        lines += refusals.enumerated().map { "\($0 + 1). \($1)" }
        return lines.joined(separator: "\n") + "\n"
    }

    private func pairs(_ attempt: @escaping ([String: String]) throws -> TopicWorld?) -> [Row] {
        Feature.all.map { row in (row.name, { try row.combined(with: $0).flatMap(attempt) }) }
    }

    private var alterations: [Row] {
        func row(
            _ name: String, of topic: String = "orders", _ make: @escaping () throws -> TopicWorld
        ) -> Row {
            let cell = { (feature: Feature) -> TopicWorld? in
                let world = try make()
                try world.alter(feature.settings, of: .topic(topic))
                return world
            }
            return (name, cell)
        }
        func rescaled(switches: Bool) throws -> TopicWorld {
            let world = try TopicWorld(TopicWorld.rescalable)
            try world.rescale(switches: switches)
            return world
        }
        return Feature.all.map { feature in row(feature.name) { try TopicWorld(feature.settings) } }
            + [
                row("input of a merged table", of: "orders__in") {
                    try TopicWorld(["strom.merge": "last"])
                },
                row("being rescaled") { try rescaled(switches: false) },
                row("rescaled") { try rescaled(switches: true) },
            ]
    }

    private mutating func table(_ title: String, _ rows: [Row]) throws -> [String] {
        var lines = [
            "", "## \(title)", "", "| | " + Feature.all.map(\.name).joined(separator: " | ") + " |",
            "|---|" + String(repeating: ":-:|", count: Feature.all.count),
        ]
        for row in rows {
            let cells = try Feature.all.map { feature in try text { try row.cell(feature) } }
            lines.append("| **\(row.name)** | " + cells.joined(separator: " | ") + " |")
        }
        return lines
    }

    private mutating func text(of attempt: () throws -> TopicWorld?) throws -> String {
        do {
            return try attempt().map { $0.warns ? "warns" : "yes" } ?? "–"
        } catch let error as ClusterError {
            if !refusals.contains(error.message) { refusals.append(error.message) }
            return "no \(try #require(refusals.firstIndex(of: error.message)) + 1)"
        }
    }
}
