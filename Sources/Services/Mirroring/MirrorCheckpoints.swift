package import Bytes
package import Syscalls

/// The checkpoints that runs of `strom mirror` have stored in a cluster (decision 41).
///
/// A copy's checkpoint is a time: the cluster has everything that the other one had committed to the topic before it.
/// A time for each topic would flood the metadata log. So a run stores one time, and the entry of a topic says whether
/// that counts for it:
///
/// | key | value |
/// |---|---|
/// | `time/RUN` | the latest checkpoint of a run |
/// | `topic/NAME` | a ``Topic`` that has a copy |
/// | `topic/NAME/SOURCE` | one that has none |
/// | `gaps/RUN/KIND` | what the run could not copy, a sentence on each line |
package struct MirrorCheckpoints: Sendable {
    private let entries: [String: String]

    /// Takes all entries of the cluster's mirrors.
    package init(_ entries: [String: String]) { self.entries = entries }

    /// The cluster that a run copies.
    package struct Source: Equatable, Sendable {
        package let id: String
        /// The value of `--from`.
        package let address: String

        package init(id: String, address: String) {
            self.id = id
            self.address = address
        }
    }

    /// Identifies the log of a copy; one that was made anew, or has lost records, has no checkpoint.
    package struct Copy: Equatable, Sendable {
        let id: String
        let lossCount: Int64

        /// `lossCounts` are those of its partitions.
        package init(id: Uuid, lossCounts: [Int32]) {
            self.init(id: "\(id)", lossCount: lossCounts.reduce(0) { $0 + Int64($1) })
        }

        init(id: String, lossCount: Int64) {
            self.id = id
            self.lossCount = lossCount
        }
    }

    /// How a run treats a topic.
    package enum State: String, Sendable {
        /// Each checkpoint of the run counts for it.
        case following
        /// It is copied, but no checkpoint of the run has included it yet.
        case waiting
        /// It is not copied, and checkpoints do not wait for it.
        case stopped
        /// Its original was deleted.
        case gone
        /// Its original was deleted, and another topic has the name.
        case replaced
    }

    /// What the run that has dealt with a topic last knows of it.
    package struct Topic: Equatable, Sendable {
        package let name: String
        package var run: String
        package var source: Source
        package var state: State
        /// Nil if the topic has no copy.
        package var copy: Copy?
        /// Nil if it has no checkpoint.
        package var time: Timestamp?
        /// Why it is not copied, as a sentence that names it.
        package var reason: String = ""

        fileprivate var key: String { copy == nil ? "topic/\(name)/\(source.id)" : "topic/\(name)" }

        /// Whether checkpoints wait for it.
        package var isCopied: Bool { state == .following || state == .waiting }

        /// Whether the topic that it was copied from exists no more.
        package var lacksOriginal: Bool { state == .gone || state == .replaced }
    }

    /// What a run can fail to copy.
    package enum GapKind: String, CaseIterable, Sendable {
        case offsets, queues, settings
        /// Those for which the alert `unsafeCopy` is raised.
        case risks
    }

    /// The entry of a copy; nil if no run has dealt with it.
    package func topic(_ name: String, _ copy: Copy) -> Topic? {
        guard var topic = stored("topic/\(name)"), topic.copy?.id == copy.id else { return nil }
        if topic.copy != copy { topic.time = nil }
        return topic
    }

    /// The topics that a run should copy and has no copy of, by name.
    package func topics(leftOutBy run: String) -> [Topic] {
        entries.keys.compactMap(stored).filter { $0.run == run && $0.copy == nil }
            .sorted { $0.name < $1.name }
    }

    /// A sentence for each thing of a kind that a run could not copy.
    package func gaps(_ kind: GapKind, of run: String) -> [String] {
        entries["gaps/\(run)/\(kind)"]?.split(separator: "\n").map(String.init) ?? []
    }

    private func stored(_ key: String) -> Topic? {
        guard key.hasPrefix("topic/") else { return nil }
        let fields: [String] =
            entries[key]?
            .split(separator: "\n", maxSplits: 7, omittingEmptySubsequences: false).map(String.init)
            ?? []
        guard fields.count == 8, let state = State(rawValue: fields[3]) else { return nil }
        let time: String? = state == .following ? entries["time/\(fields[0])"] : fields[6]
        return Topic(
            name: String(key.dropFirst("topic/".count).prefix { $0 != "/" }), run: fields[0],
            source: Source(id: fields[1], address: fields[2]), state: state,
            copy: Int64(fields[5]).map { Copy(id: fields[4], lossCount: $0) },
            time: time.flatMap { Int64($0) }.map { Timestamp(rawValue: $0) }, reason: fields[7])
    }
}

// MARK: - Storing

extension MirrorCheckpoints {
    /// New values of entries; nil removes one.
    package typealias Changes = [String: String?]

    /// What a run has found at its latest comparison of the two clusters.
    package struct Findings {
        package let run: String
        package var source: Source
        /// Whether the run is to copy a topic of this name.
        package let includes: (String) -> Bool
        /// The topics that it should copy, and the copies whose originals are gone; those that it copies are `waiting`.
        package var topics: [String: Finding] = [:]
        package var gaps: [GapKind: [String]] = [:]
        /// The run's previous checkpoint, and the topics that the other cluster had then.
        package var previous: (time: Timestamp, topics: Set<String>)?

        package init(run: String, source: Source, includes: @escaping (String) -> Bool) {
            self.run = run
            self.source = source
            self.includes = includes
        }
    }

    /// What a run has found about one topic; the fields are those of ``Topic``.
    package typealias Finding = (state: State, copy: Copy?, reason: String)

    /// An entry has room for so many sentences of so many characters.
    private static let limits: (sentences: Int, characters: Int) = (10, 700)

    /// Returns the changes that store a run's findings, and a checkpoint for those topics that it has `completed`.
    ///
    /// The first step detaches topics from the run's time. It must be stored before the second one advances that.
    package func changes(
        for findings: Findings, completed: (time: Timestamp, topics: Set<String>)? = nil
    ) -> [Changes] {
        var topics: [Topic] = entries.keys.compactMap(stored).filter {
            $0.run != findings.run
                && !($0.source.id == findings.source.id && findings.includes($0.name))
        }
        let own: [Topic] = findings.topics.map { entry(of: $0, $1, findings, completed) }
        let keys: Set<String> = Set(own.map(\.key))
        topics = topics.filter { !keys.contains($0.key) } + own
        let runs: Set<String> = Set(topics.filter(\.isCopied).map(\.run))
        // An earlier run's word on a topic without a copy counts for as long as that run has copies.
        topics.removeAll { $0.copy == nil && $0.run != findings.run && !runs.contains($0.run) }
        var wanted: [String: String] = entries.filter { key, _ in
            let parts: [Substring] = key.split(separator: "/")
            return ["time", "gaps"].contains(parts.first) && parts.count > 1
                && runs.contains(String(parts[1]))
        }
        if runs.contains(findings.run) {
            if let completed { wanted["time/\(findings.run)"] = "\(completed.time.rawValue)" }
            for kind in GapKind.allCases {
                wanted["gaps/\(findings.run)/\(kind)"] = Self.text(findings.gaps[kind] ?? [])
            }
        }
        for topic in topics { wanted[topic.key] = Self.text(topic) }
        let following: Set<String> = Set(topics.filter { $0.state == .following }.map(\.key))
        var steps: [Changes] = [[:], [:]]
        for key in Set(entries.keys).union(wanted.keys)
        where entries[key] != wanted[key]
            && ["topic/", "time/", "gaps/"].contains(where: key.hasPrefix)
        {
            let detaches: Bool = key.hasPrefix("topic/") && !following.contains(key)
            steps[detaches ? 0 : 1].updateValue(wanted[key], forKey: key)
        }
        return steps
    }

    private func entry(
        of name: String, _ found: Finding, _ findings: Findings,
        _ completed: (time: Timestamp, topics: Set<String>)?
    ) -> Topic {
        var present: Topic? = found.copy.flatMap { topic(name, $0) }
        if present?.source.id != findings.source.id, found.state == .waiting { present = nil }
        var new: Topic = Topic(
            name: name, run: findings.run, source: findings.source, state: found.state,
            copy: found.copy, time: present?.time, reason: found.reason)
        guard found.state == .waiting else { return new }
        // Nothing was committed to a topic before it existed.
        if present == nil, let previous = findings.previous, !previous.topics.contains(name) {
            new.time = previous.time
        }
        let isOwn: Bool = present?.run == findings.run
        if let completed, completed.topics.contains(name),
            isOwn || present?.state != .following || new.time ?? completed.time <= completed.time
        {
            new.state = .following
            return new
        }
        // A run takes a topic from another one only with a later checkpoint.
        guard let present, present.state == .following, present.copy == found.copy else {
            return new
        }
        return isOwn && completed != nil ? new : present
    }

    private static func text(_ topic: Topic) -> String {
        [
            topic.run, topic.source.id, topic.source.address, topic.state.rawValue,
            topic.copy?.id ?? "", topic.copy.map { "\($0.lossCount)" } ?? "",
            topic.state == .following ? "" : topic.time.map { "\($0.rawValue)" } ?? "",
            topic.reason,
        ].map(line).joined(separator: "\n")
    }

    private static func text(_ sentences: [String]) -> String? {
        guard !sentences.isEmpty else { return nil }
        let more: Int = sentences.count - limits.sentences
        return
            (sentences.prefix(limits.sentences).map(line) + (more > 0 ? ["and \(more) more"] : []))
            .joined(separator: "\n")
    }

    private static func line(_ text: String) -> String {
        String(
            String.UnicodeScalarView(
                text.unicodeScalars.prefix(limits.characters).map {
                    $0 == "\n" || $0 == "\r" ? " " : $0
                }))
    }
}
