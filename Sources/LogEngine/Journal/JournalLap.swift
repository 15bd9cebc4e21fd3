import Syscalls

/// The state of one pass through a journal file: its age, and the segments that have entries in it.
struct JournalLap: Sendable {
    /// The segments that have entries in it.
    private(set) var segments: [JournalKey: JournaledSegment] = [:]
    /// Those of them that keep a descriptor.
    private(set) var open: Set<JournalKey> = []
    /// Whether the file does not say that its last entries are durable.
    var isUnconfirmed: Bool = false
    /// The bytes of its entries.
    private(set) var byteCount: Int = 0
    /// Whether it is in the first half of its longest duration.
    private(set) var isYoung: Bool = true
    /// The time of the first tick after its first entry.
    private var began: Instant?
    /// Whether it is too old, or somebody needs the descriptors of its segments to be closed.
    private var mustEnd: Bool = false

    /// A lap takes at most so long, and the bytes of an entry are gone after three laps at the latest.
    private static let maxDurationMs: Int64 = 20_000

    /// Notes that a segment has got its first entry.
    mutating func add(_ segment: JournaledSegment, keepsFile: Bool) {
        segments[segment.key] = segment
        if keepsFile { open.insert(segment.key) }
    }

    mutating func noteWrite(of byteCount: Int) {
        self.byteCount += byteCount
        isUnconfirmed = true
    }

    /// Asks for the lap to end soon, so that the files of its segments are closed.
    mutating func release() { mustEnd = !segments.isEmpty }

    mutating func tick(now: Instant) {
        guard !segments.isEmpty else { return }
        let began: Instant = began ?? now
        self.began = began
        isYoung = now.milliseconds(since: began) < Self.maxDurationMs / 2
        if now.milliseconds(since: began) >= Self.maxDurationMs { mustEnd = true }
    }

    /// Whether it should end before the file is full.
    func endsEarly(at demand: JournalDemand) -> Bool {
        mustEnd || demand.isIdle && !segments.isEmpty
    }

    /// Whether the file needs an end mark that no write is likely to bring soon.
    func needsEndMark(at demand: JournalDemand) -> Bool { isUnconfirmed && demand.hasPaused }
}
