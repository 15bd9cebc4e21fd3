package import KafkaProtocol

extension LakeTable {
    /// How far a table has come in one partition, and in each of the newest leader epochs that it has read.
    ///
    /// An unclean election can bring back a log with more records of an epoch that the table has left.
    package struct Position: Sendable, Equatable {
        /// The offset behind the last batch that the table has read of an epoch.
        package struct End: Sendable, Equatable {
            package let epoch: LeaderEpoch
            package let offset: Offset
        }

        /// The table has all committed records before it, of the log that it has read last.
        package private(set) var nextOffset: Offset
        /// The leader epoch of the batch before that offset.
        package private(set) var lastEpoch: LeaderEpoch
        /// Empty while the position itself is the only end.
        fileprivate var keptEnds: [End]

        /// `epochEnds` is the text of ``epochEnds``; one that cannot be read counts as empty.
        package init(
            nextOffset: Offset = .zero, lastEpoch: LeaderEpoch = .none, epochEnds: String = ""
        ) {
            (self.nextOffset, self.lastEpoch, keptEnds) = (nextOffset, lastEpoch, [])
            for entry in epochEnds.split(separator: " ") {
                let parts = entry.split(separator: ":")
                guard parts.count == 2, let epoch = Int32(parts[0]), let offset = Int64(parts[1]),
                    epoch > keptEnds.last?.epoch.rawValue ?? .min, offset >= 0
                else {
                    keptEnds = []
                    return
                }
                keptEnds.append(
                    End(epoch: LeaderEpoch(rawValue: epoch), offset: Offset(rawValue: offset)))
            }
        }

        /// By ascending epoch, and never empty.
        ///
        /// Epochs below the first are forgotten. Of any other that is missing, the table has nothing. A table that begins
        /// after epoch 0 therefore has an end without an epoch.
        package var ends: [End] {
            keptEnds.isEmpty ? [End(epoch: lastEpoch, offset: nextOffset)] : keptEnds
        }

        /// The ends as they are sent and stored, such as `0:2 1:3`.
        package var epochEnds: String {
            keptEnds.map { "\($0.epoch.rawValue):\($0.offset.rawValue)" }.joined(separator: " ")
        }

        /// About what it takes, in bytes.
        var byteCount: Int { 24 + 16 * keptEnds.count }

        /// From where the table takes records of an epoch; nil if it remembers none.
        package func end(of epoch: LeaderEpoch) -> Offset? {
            let kept = keptEnds.last { $0.epoch == epoch }?.offset
            return epoch == lastEpoch ? max(kept ?? .zero, nextOffset) : kept
        }

        /// Goes to an offset without reading: over a gap, or to the place where another log goes on.
        package mutating func move(to offset: Offset, behind epoch: LeaderEpoch) {
            guard offset != nextOffset || epoch != lastEpoch else { return }
            (keptEnds, nextOffset, lastEpoch) = (ends, offset, epoch)
        }

        /// Notes that the table has read an epoch up to an offset.
        package mutating func read(to offset: Offset, of epoch: LeaderEpoch) {
            defer { (nextOffset, lastEpoch) = (offset, epoch) }
            guard epoch != lastEpoch || !keptEnds.isEmpty else { return }
            keptEnds = ends
            guard let index = keptEnds.lastIndex(where: { $0.epoch <= epoch }) else { return }
            let (before, end) = (keptEnds[index], End(epoch: epoch, offset: offset))
            if before.epoch != epoch, epoch.rawValue > 0 {
                keptEnds.insert(end, at: index + 1)
            } else if before.epoch != epoch || before.offset < offset {
                keptEnds[index] = end
            }
            if keptEnds.count == 1, keptEnds[0] == end { keptEnds = [] }
        }
    }
}

extension [LakeTable.Position] {
    /// Joins the lists of a record or request.
    package init(nextOffsets: [Int64], lastEpochs: [Int32], epochEnds: String) {
        var ends = epochEnds.split(separator: ",", omittingEmptySubsequences: false)[...]
        self = zip(nextOffsets, lastEpochs).map {
            .init(
                nextOffset: Offset(rawValue: $0), lastEpoch: LeaderEpoch(rawValue: $1),
                epochEnds: String(ends.popFirst() ?? ""))
        }
    }

    /// The ends of all partitions, with commas between them; empty if none has any to store.
    package var epochEnds: String {
        allSatisfy { $0.keptEnds.isEmpty } ? "" : map { $0.epochEnds }.joined(separator: ",")
    }

    /// Keeps the newest 64 epochs of each partition, or fewer if all would exceed 4,096: each commit stores them.
    ///
    /// The epoch in which a position lies stays, and so do all later ones.
    package mutating func forgetOldEpochs() {
        var most = 64
        while most > 1, reduce(0, { $0 + Swift.min($1.keptEnds.count, most) }) > 4096 { most -= 1 }
        for index in indices {
            while self[index].keptEnds.count > most,
                self[index].keptEnds[0].epoch < self[index].lastEpoch
            {
                self[index].keptEnds.removeFirst()
            }
        }
    }
}
