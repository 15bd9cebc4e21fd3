package import Bytes
import Raft

extension DirectoryID {
    /// Converts an id of the wire; nil for the zero id, which stands for none.
    init?(_ uuid: Uuid) {
        guard !uuid.isZero else { return nil }
        self.init(high: uuid.high, low: uuid.low)
    }
}

extension Uuid {
    /// Converts a directory's id.
    init(_ directory: DirectoryID) {
        self.init(high: directory.high, low: directory.low)
    }
}

extension ReplicaKey {
    /// Converts a node's and a directory's id of the wire.
    package init(_ id: Int32, directory: Uuid) {
        self.init(id: NodeID(rawValue: id), directory: DirectoryID(directory))
    }

    /// The directory's id on the wire; zero if it is not known.
    package var directoryUuid: Uuid { directory.map { Uuid($0) } ?? .zero }
}
