import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import SchemaClient
import SchemaFormats
import Security
import TableWriting

/// The versions that the subjects of a topic's keys and values have had at one moment.
///
/// Only those are ever deleted, so a table that another writer creates meanwhile keeps its schemas. They are deleted softly:
/// running producers, copied records and a surviving lake table need their ids.
struct TableSubjects {
    private let topic: String
    private let call: ApiCall
    private let transport: OwnRegistry
    /// The subjects that have versions which are not deleted.
    private var live: [(name: String, versions: [Int])] = []

    private var registry: RegistryClient { RegistryClient(transport) }
    var names: [String] { live.map(\.name) }

    init(of topic: String, _ call: ApiCall) throws {
        self.topic = topic
        self.call = call
        transport = OwnRegistry(call)
        for name in RecordPart.allCases.map({ $0.subject(of: topic) }) {
            let found: [Int] = try versions(of: name, deleted: false)
            if !found.isEmpty { live.append((name, found)) }
        }
    }

    private func versions(of subject: String, deleted: Bool) throws -> [Int] {
        do throws(RegistryError) {
            return try registry.versions(of: subject, deleted: deleted)
        } catch {
            guard error.isMissing else { throw error }
            return []
        }
    }

    /// The value of `strom.table.created` for a table that is created now.
    func nextVersions() throws -> String {
        try [RecordPart.key, .value].map {
            "\((try versions(of: $0.subject(of: topic), deleted: true).max() ?? 0) + 1)"
        }.joined(separator: ",")
    }

    /// Whether Strom has made them for a table's columns.
    func areGenerated() throws -> Bool {
        let catalog: SchemaCatalog = transport.catalog
        return try live.contains { name, versions in
            try versions.contains { version in
                do throws(RegistryError) {
                    return try NewTable.hasGenerated(catalog.schema(of: name, version: version))
                } catch {
                    guard error.isUnusable || error.isMissing else { throw error }
                    return false
                }
            }
        }
    }

    /// Throws if the registry would refuse ``delete()``.
    func checkDeletion() throws {
        for (name, versions) in live {
            let mode: String? = try registry.value(of: .mode, for: name, inherited: true)
            let obstacle: String? =
                if !call.settings.services.contains(.registry) {
                    "strom.admin.services does not have `registry`"
                } else if call.broker.image.topics[SchemasTopic.name]?.definition.isMirror == true {
                    "the registry is a mirror"
                } else if mode?.hasPrefix("READONLY") == true {
                    "it is read-only"
                } else if try versions.contains(where: { try isReferenced(name, $0) }) {
                    "other schemas refer to it"
                } else {
                    nil
                }
            guard let obstacle else { continue }
            throw ApiError(
                422, "the subject \(name) cannot be deleted, because \(obstacle)",
                advice: "`strom topic delete \(topic)` deletes a topic without its schemas.")
        }
    }

    private func isReferenced(_ subject: String, _ version: Int) throws -> Bool {
        let path: String = "/subjects/\(subject.percentEncoded)/versions/\(version)/referencedby"
        return (try? transport.exchange("GET", path, body: nil)).flatMap { JSON(reading: $0) }?
            .items?.isEmpty == false
    }

    /// Deletes the oldest versions last, so that what an interruption leaves is still known to be generated.
    func delete() throws {
        for (name, versions) in live {
            // A table of plain JSON has switched the checks off, which the next table must not inherit.
            if try registry.value(of: .compatibility, for: name, inherited: false) == "NONE",
                call.request.permissions.shows(.alterConfigs, onTopic: topic)
            {
                try? registry.set(.compatibility, to: nil, for: name)
            }
            for version in versions.sorted(by: >) {
                do throws(RegistryError) {
                    try registry.delete(name, only: version, permanent: false)
                } catch {
                    guard error.isMissing else { throw error }
                }
            }
        }
    }
}
