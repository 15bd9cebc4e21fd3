package import Bytes

/// The ids of data directories that have a meaning of their own (KIP-858).
extension Uuid {
    /// The replica is in a directory that the metadata does not name: it is from before brokers named them.
    package static let unnamedDirectory = Uuid.zero
    /// The broker chooses a directory for the replica.
    package static let unassignedDirectory = Uuid(high: 0, low: 1)
    /// The records of the replica are gone with their directory.
    package static let lostDirectory = Uuid(high: 0, low: 2)

    /// Whether the id is in the range that Kafka reserves for special values, which no real directory has.
    package var isReservedForDirectories: Bool { high == 0 && low < 100 }
}

extension PartitionImage {
    /// The data directory of a broker's replica; ``Bytes/Uuid/unnamedDirectory`` if it is not known.
    package func directory(on broker: Int32) -> Uuid {
        guard let place = replicas.firstIndex(of: broker), directories.indices.contains(place)
        else { return .unnamedDirectory }
        return directories[place]
    }

    /// Returns a copy with a broker's replica in another directory.
    package func with(_ directory: Uuid, on broker: Int32) -> PartitionImage {
        guard let place = replicas.firstIndex(of: broker) else { return self }
        var next = self
        while next.directories.count < replicas.count { next.directories.append(.unnamedDirectory) }
        next.directories[place] = directory
        return next
    }
}

extension MetadataImage {
    /// The directory of a broker's new replica: its only one, or one that it will choose.
    package func directoryOfNewReplica(on broker: Int32) -> Uuid {
        let directories = brokers[broker]?.directories ?? []
        guard directories.count < 2 else { return .unassignedDirectory }
        return directories.first ?? .unnamedDirectory
    }

    /// Whether the directory of a broker's replica works, as far as is known.
    package func hasDirectory(of partition: PartitionImage, on broker: Int32) -> Bool {
        let directory = partition.directory(on: broker)
        guard !directory.isReservedForDirectories else { return directory != .lostDirectory }
        let online = brokers[broker]?.directories ?? []
        return online.isEmpty || online.contains(directory)
    }
}
