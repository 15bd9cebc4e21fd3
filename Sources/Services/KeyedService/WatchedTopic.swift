import Configuration
import Fields
import KafkaProtocol
import Syscalls

/// What a broker knows of the keys of one topic, and when they need a key audit.
struct WatchedTopic: Sendable {
    /// What a key audit has found below some offsets.
    struct AuditResult: Sendable {
        let ranges: [Range<Offset>]
        let forms: KeyForms
        let diverged: DivergedKeys
        let partitioning: TopicDefinition.Partitioning
        /// Whether the audit read so little that it can be repeated whenever a reader asks.
        let isSmall: Bool
    }

    private(set) var keyAudit: AuditResult?
    /// When the key audit under way has begun.
    private(set) var runningSince: Instant?
    /// The encodings of the keys that no audit has read (`news`), and of those that the running audit is reading (`examined`).
    private var news: KeyForms = KeyForms()
    private var examined: KeyForms = KeyForms()
    var sampledAt: Instant?
    private var partitionCount: Int = 0
    /// When the pause after the last key audit ends, and whether readers must wait for that too.
    private var pause: (end: Instant, holdsReaders: Bool)?

    /// The pause after a large key audit is this many times its duration, so one that takes a minute runs once an hour.
    private static let pauseFactor: Int64 = 60
    private static let minPauseMs: Int64 = 5000

    var forms: KeyForms { (keyAudit?.forms ?? KeyForms()).adding(examined).adding(news) }

    /// Forgets everything if the topic has gained partitions, because keys then hash to other partitions.
    mutating func follow(partitionCount count: Int) {
        guard count > partitionCount else { return }
        partitionCount = count
        (keyAudit, news, examined, sampledAt) = (nil, KeyForms(), KeyForms(), nil)
    }

    mutating func add(_ notes: KeyStatistics) {
        follow(partitionCount: notes.partitionCount)
        let known: Offset =
            keyAudit?.ranges.dropFirst(Int(notes.partition)).first?.upperBound ?? .zero
        if notes.partitionCount == partitionCount, notes.end > known.rawValue {
            news = news.adding(notes.forms)
        }
    }

    /// Whether a key may be in several partitions or encodings without an audit having found it.
    func isInDoubt(_ topic: TopicConfiguration) -> Bool {
        let isUnread: Bool =
            !news.isEmpty || !examined.isEmpty
            || keyAudit?.partitioning != topic.definition.partitioning
        return isUnread
            && !forms.isUniform(ignoringPartitions: topic.definition.partitioning == .custom)
    }

    /// The diverged keys that the metadata records, or else those that this broker's last audit found.
    func diverged(_ topic: TopicConfiguration) -> DivergedKeys {
        topic.definition.state.divergedKeys.isEmpty
            ? keyAudit?.diverged ?? DivergedKeys() : topic.definition.state.divergedKeys
    }

    /// Returns whether a key audit may begin, and notes that it has.
    mutating func begin(forReader: Bool, now: Instant) -> Bool {
        guard runningSince == nil else { return false }
        if let pause, now < pause.end, pause.holdsReaders || !forReader { return false }
        runningSince = now
        examined = exchange(&news, with: KeyForms())
        return true
    }

    /// Notes the end of a key audit; nil if it has failed.
    mutating func end(with result: AuditResult?, now: Instant) {
        let isSmall: Bool = result?.isSmall ?? false
        let pauseMs: Int64 =
            isSmall ? 0 : Self.pauseFactor * now.milliseconds(since: runningSince ?? now)
        pause = (now.advanced(byMilliseconds: max(Self.minPauseMs, pauseMs)), !isSmall)
        runningSince = nil
        if let result, result.ranges.count >= partitionCount {
            partitionCount = result.ranges.count
            keyAudit = result
        } else {
            news = news.adding(examined)
        }
        examined = KeyForms()
    }
}
