import Encoding
import Syscalls

/// Names the member that holds a lock.
package struct LockOwner: Equatable, Sendable {
    let number: Int
}

/// The state of a record's delivery.
struct Delivery: Equatable, Sendable {
    enum Phase: Equatable, Sendable {
        case available
        case delayed(until: Instant)
        case acquired(by: LockOwner, until: Instant)
        case acknowledged
        /// The record's dead letter is not written yet.
        case archiving
        case archived
    }

    var phase: Phase = .available
    var count: Int16 = 0
    /// How many records were in its first delivery.
    var batchSize: Int32 = 0

    var isFinished: Bool { phase == .acknowledged || phase == .archived }

    var owner: LockOwner? {
        if case .acquired(let owner, _) = phase { owner } else { nil }
    }

    var deadline: Instant {
        switch phase {
        case .delayed(let end), .acquired(_, let end): end
        case .available, .acknowledged, .archiving, .archived: .distantFuture
        }
    }
}

/// The deliveries of all offsets from ``start`` to ``end``, as runs of equal ones.
///
/// Earlier records are finished, and later ones were never delivered.
struct RecordRuns: Sendable {
    struct Run: Sendable {
        var offsets: Range<Int64>
        var delivery: Delivery
    }

    private(set) var start: Int64
    private(set) var runs: [Run] = []

    // `tidy` computes these three from the runs.
    private(set) var firstAvailable: Int64
    private(set) var finishedCount: Int64 = 0
    private(set) var nextDeadline: Instant = .distantFuture

    init(start: Int64) {
        self.start = start
        firstAvailable = start
    }

    var end: Int64 { runs.last?.offsets.upperBound ?? start }

    /// Returns the rest of the run that holds an offset; the run after ``end`` is endless.
    func run(from offset: Int64) -> Run {
        let index = index(of: offset)
        guard index < runs.count else {
            return Run(offsets: offset..<Int64.max, delivery: Delivery())
        }
        return Run(offsets: offset..<runs[index].offsets.upperBound, delivery: runs[index].delivery)
    }

    /// Lets `change` modify each run among some offsets; the caller must call ``tidy()`` afterwards.
    mutating func update(_ offsets: Range<Int64>, _ change: (Range<Int64>, inout Delivery) -> Void)
    {
        let offsets = offsets.clamped(to: start..<Int64.max)
        guard !offsets.isEmpty else { return }
        if offsets.upperBound > end {
            runs.append(Run(offsets: end..<offsets.upperBound, delivery: Delivery()))
        }
        let first = split(at: offsets.lowerBound)
        for index in first..<split(at: offsets.upperBound) {
            change(runs[index].offsets, &runs[index].delivery)
        }
    }

    /// Moves the start past the finished records, and joins equal runs.
    mutating func tidy() {
        var kept = 0
        firstAvailable = end
        finishedCount = 0
        nextDeadline = .distantFuture
        for index in runs.indices {
            var run = runs[index]
            precondition(
                run.offsets.lowerBound == (kept > 0 ? runs[kept - 1].offsets.upperBound : start),
                "the runs have a gap or an overlap")
            if run.delivery.isFinished {
                guard kept > 0 else {
                    start = run.offsets.upperBound
                    continue
                }
                run.delivery.batchSize = 0
                finishedCount += Int64(run.offsets.count)
            } else if run.delivery.phase == .available {
                firstAvailable = min(firstAvailable, run.offsets.lowerBound)
            }
            nextDeadline = min(nextDeadline, run.delivery.deadline)
            if kept > 0, runs[kept - 1].delivery == run.delivery {
                kept -= 1
                run.offsets = runs[kept].offsets.lowerBound..<run.offsets.upperBound
            }
            runs[kept] = run
            kept += 1
        }
        runs.removeLast(runs.count - kept)
        if runs.capacity > max(4 * kept, 16) { runs = runs.map { $0 } }
    }

    private func index(of offset: Int64) -> Int {
        runs.partitionPoint { $0.offsets.upperBound <= offset }
    }

    /// Lets a run begin at an offset, and returns its index.
    private mutating func split(at offset: Int64) -> Int {
        let index = index(of: offset)
        guard index < runs.count, runs[index].offsets.lowerBound < offset else { return index }
        let run = runs[index]
        runs[index].offsets = run.offsets.lowerBound..<offset
        runs.insert(
            Run(offsets: offset..<run.offsets.upperBound, delivery: run.delivery), at: index + 1)
        return index + 1
    }
}
