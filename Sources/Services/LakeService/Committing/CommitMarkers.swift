import ClusterMetadata
import Iceberg
import ObjectStorage

/// Empty objects in `commits/` that name the metadata of a successful commit; each replaces the earlier ones.
///
/// A backup or a copy of the cluster's disks has the same tables, but other pointers. By the markers it finds that a
/// table has gone on without it, before it overwrites or deletes what the other history needs.
struct CommitMarkers: Sendable {
    /// The keys of the markers that the listing has found.
    let keys: [String]
    private let folder: TableFolder

    private static let subfolder = "commits/"
    private static let ending = ".metadata.json"

    /// Lists the markers of a table.
    init(in folder: TableFolder) throws(LakeError) {
        self.folder = folder
        do throws(ObjectStoreError) {
            keys = try folder.store.listAll(folder.prefix + Self.subfolder).map(\.key)
        } catch {
            throw LakeError(error, at: folder.prefix + Self.subfolder)
        }
    }

    /// Returns the key of the newest metadata that a copy of the cluster has committed; nil if there is none.
    ///
    /// Only commits at the pointer's version or later count.
    func other(than pointer: LakeTable.Pointer) -> String? {
        let own = key(for: pointer.metadataKey)
        let later = keys.filter { $0 != own && Self.version(of: $0) >= Self.version(of: own) }
        return later.max { Self.version(of: $0) < Self.version(of: $1) }
            .map { "\(folder.prefix)metadata/\(Self.name(of: $0))\(Self.ending)" }
    }

    /// - Throws: if another history has committed to the table.
    func check(_ pointer: LakeTable.Pointer) throws(LakeError) {
        guard let key = other(than: pointer) else { return }
        throw .otherHistory("the store has a commit that this cluster does not know, \(key)")
    }

    /// Stores the marker of a committed pointer, unless it exists.
    func add(_ pointer: LakeTable.Pointer) throws(TableError) {
        let key = key(for: pointer.metadataKey)
        guard !keys.contains(key) else { return }
        do throws(ObjectStoreError) {
            try folder.store.putAndCheck(key, [UInt8]())
        } catch {
            throw .store(error, key: key)
        }
    }

    private func key(for metadataKey: String) -> String {
        folder.prefix + Self.subfolder + Self.name(of: metadataKey).dropLast(Self.ending.count)
    }

    private static func name(of key: String) -> Substring { key.split(separator: "/").last ?? "" }

    /// The number with which the name of a metadata file begins.
    private static func version(of key: String) -> Int {
        Int(name(of: key).prefix { $0 != "-" }) ?? -1
    }
}
