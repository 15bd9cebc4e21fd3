/// What a share group has stored about the records of one partition (KIP-932).
package struct QueueState: Equatable, Sendable {
    /// The start offset, before which all records are finished; negative if the group has not begun.
    package var start: Int64
    /// By ascending offsets.
    package var runs: [Run]

    /// Consecutive records with the same delivery state and delivery count.
    package struct Run: Equatable, Sendable {
        var first: Int64
        var last: Int64
        /// Numbered as on the wire.
        let state: Int8
        let deliveryCount: Int16

        /// Acknowledged or archived.
        var isDone: Bool { state == 2 || state == 4 }
    }

    package init(start: Int64, runs: [Run] = []) {
        self.start = start
        self.runs = runs
    }

    /// Whether it starts later than `other`, or starts at the same offset and is done with more records.
    package func isAhead(of other: QueueState) -> Bool {
        (start, doneCount) > (other.start, other.doneCount)
    }

    private var doneCount: Int64 {
        runs.filter(\.isDone).reduce(0) { $0 &+ $1.last &- $1.first &+ 1 }
    }

    /// The state of the records before an offset, in its shortest form, so that states of equal meaning are equal.
    package func shortened(before end: Int64 = .max) -> QueueState {
        var result = QueueState(start: min(start, end))
        for var run in runs {
            run.first = max(run.first, result.start)
            run.last = min(run.last, end - 1)
            guard run.first <= run.last else { continue }
            if run.isDone, run.first == result.start {
                result.start = run.last + 1
            } else if let before = result.runs.last, before.last + 1 == run.first,
                before.state == run.state, before.deliveryCount == run.deliveryCount
            {
                result.runs[result.runs.count - 1].last = run.last
            } else {
                result.runs.append(run)
            }
        }
        return result
    }
}
