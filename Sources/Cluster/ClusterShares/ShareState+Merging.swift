import LogEngine

extension ShareState {
    /// Merges a change into the state.
    ///
    /// The resulting batches and start offset depend neither on the order of the changes nor on repetitions.
    mutating func merge(_ change: ShareState) {
        if change.startOffset >= startOffset || change.startOffset == -1 {
            deliveryCompleteCount = change.deliveryCompleteCount
        }
        startOffset = max(startOffset, change.startOffset)
        batches = Self.merge(batches, Self.combine(change.batches[...]), from: startOffset)
        if change.epochs.latest != nil { epochs = change.epochs }
        if change.lossCount >= 0 { lossCount = change.lossCount }
    }

    /// How many records of the batches are finished.
    package var finishedCount: Int32 {
        Int32(
            clamping: batches.reduce(Int64(0)) {
                $0 &+ ($1.state.isFinished ? $1.lastOffset &- $1.firstOffset &+ 1 : 0)
            })
    }

    /// Brings any batches into order, without overlaps.
    private static func combine(_ batches: ArraySlice<StateBatch>) -> [StateBatch] {
        if zip(batches, batches.dropFirst()).allSatisfy({ $0.lastOffset < $1.firstOffset }) {
            return Array(batches)
        }
        let half = batches.count / 2
        return merge(combine(batches.prefix(half)), combine(batches.dropFirst(half)), from: 0)
    }

    /// Lays two ordered lists over each other, and joins neighbors that are alike.
    private static func merge(_ one: [StateBatch], _ other: [StateBatch], from start: Int64)
        -> [StateBatch]
    {
        var one = one[...]
        var other = other[...]
        var next = start
        var merged: [StateBatch] = []
        while true {
            one = one.drop { $0.lastOffset < next }
            other = other.drop { $0.lastOffset < next }
            guard var piece = one.first ?? other.first, var rival = other.first ?? one.first else {
                return merged
            }
            piece.firstOffset = max(piece.firstOffset, next)
            rival.firstOffset = max(rival.firstOffset, next)
            if (rival.firstOffset, -rival.rank) < (piece.firstOffset, -piece.rank) {
                swap(&piece, &rival)
            }
            if rival.firstOffset > piece.firstOffset {
                piece.lastOffset = min(piece.lastOffset, rival.firstOffset - 1)
            } else {
                piece.lastOffset = min(piece.lastOffset, rival.lastOffset)
            }
            if piece.firstOffset == next, merged.last?.rank == piece.rank {
                merged[merged.count - 1].lastOffset = piece.lastOffset
            } else {
                merged.append(piece)
            }
            next = piece.lastOffset + 1
        }
    }
}

extension StateBatch {
    /// Whether it can be merged.
    var isValid: Bool { firstOffset >= 0 && firstOffset <= lastOffset && lastOffset < .max }

    /// The precedence in an overlap: finished first, then archiving, then by delivery count and state as in Kafka.
    fileprivate var rank: Int {
        (state.isFinished ? 2 << 24 : state == .archiving ? 1 << 24 : 0) + Int(deliveryCount) * 8
            + Int(state.rawValue)
    }
}
