package import KafkaProtocol

extension LakeTable {
    /// How far a table has come in one partition, and in each of the newest leader epochs that it has read.
    ///
    /// An unclean election can bring back a log with more records of an epoch that the table has left.
    package struct Position: Sendable, Equatable {
        /// The offset behind the last batch that the table has read of an epoch.
        package typealias End = ReaderPosition.End

        /// The table has all committed records before it, of the log that it has read last.
        package private(set) var nextOffset: Offset
        /// The leader epoch of the batch before that offset.
        package private(set) var lastEpoch: LeaderEpoch
        /// The partition's count of losses when the table has last compared itself with the log.
        package private(set) var lossCount: Int32 = 0
        /// From where on a loss may have parted the rows from the log; nil once an operator has settled that.
        package var lostFrom: Offset?
        /// Empty while the position itself is the only end.
        fileprivate var keptEnds: [End]

        /// `epochEnds` is the text of ``epochEnds``; ends that cannot be read count as forgotten.
        package init(
            nextOffset: Offset = .zero, lastEpoch: LeaderEpoch = .none, epochEnds: String = ""
        ) {
            self.nextOffset = nextOffset
            self.lastEpoch = lastEpoch
            keptEnds = []
            var isDamaged = false
            for entry in epochEnds.split(separator: " ") {
                let parts = entry.split(separator: ":")
                guard parts.count == 2, let number = Int64(parts[1]), number >= 0 else {
                    isDamaged = true
                    continue
                }
                if parts[0] == "losses" {
                    lossCount = Int32(clamping: number)
                } else if parts[0] == "lost" {
                    lostFrom = Offset(rawValue: number)
                } else if let epoch = Int32(parts[0]), epoch > keptEnds.last?.epoch.rawValue ?? .min
                {
                    keptEnds.append(
                        End(epoch: LeaderEpoch(rawValue: epoch), offset: Offset(rawValue: number)))
                } else {
                    isDamaged = true
                }
            }
            if isDamaged { keptEnds = [] }
        }

        /// What ``Continuity`` compares with a log.
        package var inLog: ReaderPosition {
            ReaderPosition(nextOffset, in: lastEpoch, ends: keptEnds, lossCount: lossCount)
        }

        /// By ascending epoch, and never empty.
        ///
        /// Epochs below the first are forgotten. Of any other that is missing, the table has nothing. A table that begins
        /// after epoch 0 therefore has an end without an epoch.
        package var ends: [End] {
            keptEnds.isEmpty ? [End(epoch: lastEpoch, offset: nextOffset)] : keptEnds
        }

        /// The ends and the losses as they are sent and stored, such as `0:2 1:3 losses:1 lost:2`.
        ///
        /// Builds that count no losses cannot read the last two, but no such build runs in a cluster that has counted one.
        package var epochEnds: String {
            var entries: [String] = keptEnds.map { "\($0.epoch.rawValue):\($0.offset.rawValue)" }
            if lossCount != 0 { entries.append("losses:\(lossCount)") }
            if let lostFrom { entries.append("lost:\(lostFrom.rawValue)") }
            return entries.joined(separator: " ")
        }

        /// About what it takes, in bytes.
        var byteCount: Int { 40 + 16 * keptEnds.count }

        /// Whether the table has rows of the partition, and has not compared them with the log since its last loss.
        package func isBehind(lossCount: Int32) -> Bool {
            lastEpoch != .none && self.lossCount != lossCount
        }

        /// Goes to the first record of a log that the table lacks, and notes a loss that may have hit its rows.
        ///
        /// - Returns: the end of records behind that which the table must skip, because it has forgotten whether it has them.
        @discardableResult
        package mutating func resume(by found: Continuity) -> Offset? {
            defer { lossCount = found.lossCount }
            guard lastEpoch != .none else {
                // The table has no row of this partition, whose log may have begun anew.
                move(to: min(nextOffset, found.start), behind: .none)
                return nil
            }
            // After a restored backup the count may have come to the table's number again.
            let hasMoved: Bool = found.lossCount > 0 && found.next != nextOffset
            if hasMoved || lossCount != found.lossCount && found.verdict != .holds {
                lostFrom = min(lostFrom ?? found.restart, found.restart)
            }
            let isGap: Bool = found.sharedEpoch == nil && found.next > nextOffset
            move(to: isGap ? nextOffset : found.next, behind: found.sharedEpoch ?? lastEpoch)
            if let reused = found.reusedEpoch {
                keptEnds.removeAll { $0.epoch >= reused }
                lastEpoch = min(lastEpoch, LeaderEpoch(rawValue: reused.rawValue - 1))
            }
            return isGap ? found.next : nil
        }

        /// Goes to an offset without reading: over a gap, or to the place where another log goes on.
        package mutating func move(to offset: Offset, behind epoch: LeaderEpoch) {
            guard offset != nextOffset || epoch != lastEpoch else { return }
            keptEnds = ends
            nextOffset = offset
            lastEpoch = epoch
        }

        /// Notes that the table has read an epoch up to an offset.
        package mutating func read(to offset: Offset, of epoch: LeaderEpoch) {
            defer {
                nextOffset = offset
                lastEpoch = epoch
            }
            guard epoch != lastEpoch || !keptEnds.isEmpty else { return }
            keptEnds = ends
            guard let index = keptEnds.lastIndex(where: { $0.epoch <= epoch }) else { return }
            let before = keptEnds[index]
            let end = End(epoch: epoch, offset: offset)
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
        let texts: [String] = map { $0.epochEnds }
        return texts.allSatisfy { $0.isEmpty } ? "" : texts.joined(separator: ",")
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
