import ClusterMetadata

/// The move of a partition to other brokers (KIP-455).
///
/// During the move the partition has both the new and the old replicas, the new ones first, and lists those being added
/// and removed. The move ends when all remaining replicas are in sync, or when it is cancelled.
struct Reassignment: Equatable {
    /// Those that stay, in their order, then those that go.
    var replicas: [Int32]
    var adding: [Int32]
    var removing: [Int32]

    /// Plans a move to `target`; replicas of `target` that an earlier move was adding still count as being added.
    init(of partition: PartitionImage, to target: [Int32]) {
        let going = Set(partition.replicas).subtracting(target)
        let here = Set(partition.replicas).subtracting(partition.adding)
        removing = going.sorted()
        adding = Set(target).subtracting(here).sorted()
        replicas = target + removing
    }

    /// The move that is under way; nil where none is.
    init?(underWayIn partition: PartitionImage) {
        guard partition.isMoving else { return nil }
        replicas = partition.replicas
        adding = partition.adding
        removing = partition.removing
    }

    /// The replicas as they were before the move.
    var original: [Int32] { replicas.filter { !adding.contains($0) } }

    /// The partition once the move is begun.
    func begun(in partition: PartitionImage) -> PartitionImage {
        var next = partition.held(by: replicas)
        next.adding = adding
        next.removing = removing
        return next
    }

    /// The partition after the move; nil while some that stay are not in sync.
    ///
    /// The leader of the result may no longer be one of its replicas.
    func completed(in partition: PartitionImage) -> PartitionImage? {
        let staying = replicas.filter { !removing.contains($0) }
        let inSync = partition.isr.filter { !removing.contains($0) }
        guard !inSync.isEmpty, staying.allSatisfy(inSync.contains) else { return nil }
        return partition.placed(on: staying, isr: inSync)
    }

    /// The partition as it was before the move; its leader may be one that holds it no more.
    ///
    /// - Returns: nil where only replicas that were coming are in sync: then none of the old ones
    ///   has all the data.
    func cancelled(in partition: PartitionImage) -> PartitionImage? {
        let inSync = partition.isr.filter { !adding.contains($0) }
        return inSync.isEmpty ? nil : partition.placed(on: original, isr: inSync)
    }
}

extension PartitionImage {
    /// Whether replicas are coming or going.
    package var isMoving: Bool { !adding.isEmpty || !removing.isEmpty }

    /// Returns a copy with other replicas; each that stays keeps its directory.
    func held(by replicas: [Int32]) -> PartitionImage {
        var next = self
        next.replicas = replicas
        if !directories.isEmpty { next.directories = replicas.map(directory(on:)) }
        return next
    }

    fileprivate func placed(on replicas: [Int32], isr: [Int32]) -> PartitionImage {
        var next = held(by: replicas)
        next.isr = isr
        next.adding = []
        next.removing = []
        return next
    }
}
