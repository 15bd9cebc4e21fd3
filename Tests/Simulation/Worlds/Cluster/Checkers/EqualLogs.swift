internal import Bytes
internal import KafkaProtocol
internal import SimulationCore
internal import StorageSimulation

/// If two logs have a batch with the same epoch and offset, all batches before it are equal (§5.3).
struct EqualLogs {
    /// The partition's directory.
    let directory: String
    private struct EpochOffset: Hashable {
        let epoch: LeaderEpoch
        let offset: Offset
    }

    private struct Batch: Equatable {
        let checksum: UInt32
        let before: EpochOffset?
    }

    private var batches: [EpochOffset: Batch] = [:]

    init(of directory: String) {
        self.directory = directory
    }

    /// Compares what lies on the disks.
    mutating func check(_ nodes: [ClusterNode]) throws(Breach) {
        for node in nodes {
            let files = node.disks.flatMap(\.files).filter { path, _ in
                path.hasPrefix("\(directory)/") && path.hasSuffix(".log")
            }
            for (path, bytes) in files.sorted(by: { $0.key < $1.key }) {
                try check(bytes, path, of: node)
            }
        }
    }

    private mutating func check(
        _ bytes: [UInt8], _ path: String, of node: ClusterNode
    ) throws(Breach) {
        var position = 0
        var before: EpochOffset?
        while let header = unsafe RecordBatchHeader(bytes.span.bytes, at: position),
            header.magic == 2, header.batchLength > 0
        {
            // A written piece may end within this checksum, while the rest of the batch still waits in the log's tail.
            if bytes[(position + 21)...].allSatisfy({ $0 == 0 }) { return }
            let place = EpochOffset(epoch: header.leaderEpoch, offset: header.baseOffset)
            let batch = Batch(checksum: header.checksum, before: before)
            let other = batches[place]
            if let other,
                other.checksum != batch.checksum
                    || other.before != nil && before != nil && other.before != before
            {
                throw Breach("RP2", "\(path) of node \(node.index + 1) differs at \(place)")
            }
            if other?.before == nil { batches[place] = batch }
            before = place
            position += header.byteCount
        }
    }
}
