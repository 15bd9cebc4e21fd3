import Encoding
package import Syscalls

/// A marker in a table's metadata that everything the table held before a snapshot must be deleted from the store.
///
/// Erased rows stay in the files of earlier snapshots, and their values in the bounds and partition values of manifests
/// and logs. So an erasure ends with a *seal*: a snapshot whose manifests name no removed file, and that is a
/// checkpoint in the other formats. Nothing from the seal on needs an object with such a value.
package struct Purge: Equatable, Sendable {
    /// What a commit without files does for a purge.
    package enum Step: Equatable, Sendable {
        case seal
        /// Deletes the other formats' logs before the seal.
        case trim(Purge)
    }

    /// The sequence number of the seal.
    package let sequenceNumber: Int64
    package let due: Timestamp
    /// The last versions of the other formats before the seal, by the names of their properties.
    let logVersions: JSON
}

extension TableMetadata {
    /// The purges that are not finished, the oldest first.
    package var purges: [Purge] {
        get {
            let json = JSON(reading: Array((properties["strom.purges"] ?? "[]").utf8))
            return (json?.items ?? []).map {
                Purge(
                    sequenceNumber: $0["before"]?.quantity ?? 0,
                    due: Timestamp(rawValue: $0["due"]?.quantity ?? 0),
                    logVersions: $0["formats"] ?? .null)
            }
        }
        set {
            let items: [JSON] = newValue.map {
                .object([
                    ("before", .int($0.sequenceNumber)), ("due", .int($0.due.rawValue)),
                    ("formats", $0.logVersions),
                ])
            }
            properties["strom.purges"] = items.isEmpty ? nil : JSON.array(items).text
        }
    }

    /// Why earlier snapshots will survive a purge; nil if no reason is known.
    package var keeperOfSnapshots: String? {
        if sharesFiles || properties["nessie.commit.id"] != nil {
            return
                "its catalog lets Strom delete no file, so erased rows stay until you collect its garbage"
        }
        return references.isEmpty
            ? nil : "its tags and branches keep erased rows until you remove them"
    }

    /// Notes a purge; the next commit must be its seal.
    package mutating func addPurge(due: Timestamp) {
        let states = properties.filter { $0.key.hasPrefix("strom.format.") }
        // The state of a format begins with its version.
        let versions = JSON(texts: states.mapValues { String($0.prefix { $0 != " " }) })
        purges.append(
            Purge(sequenceNumber: lastSequenceNumber + 1, due: due, logVersions: versions))
    }
}
