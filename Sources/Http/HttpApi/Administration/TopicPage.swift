import Administration
import Encoding
import KafkaClient
import KafkaMessages

/// A page of the list of topics.
///
/// Brokers are asked only about the topics on the page, unless the order needs the figures of all.
struct TopicPage {
    private enum SortKey: String, CaseIterable {
        case topic, partitions, replicas, health, records, bytes, stored
    }

    /// The settings that say what kind of topic it is, and what it keeps.
    private static let settings: [String] = [
        "cleanup.policy", "diskless.enable", "remote.storage.enable", "strom.index", "strom.lake",
        "strom.merge", "retention.ms", "retention.bytes",
    ]
    /// This one can be long, so a row only says whether it is set.
    private static let definition: String = "strom.table.definition"

    private let poll: BrokerPoll
    private var topics: [TopicSummary]
    private let total: Int
    private var ranges: [PartitionName: Range<Int64>] = [:]
    private var sizes: [PartitionName: Int64] = [:]
    private var storedSizes: [PartitionName: Int64] = [:]

    init(_ call: ApiCall) throws {
        let order = try call.query.choice("sort", of: SortKey.allCases, \.rawValue) ?? .topic
        let offset = Int(try call.query.integer("offset", in: 0...Int64(Int32.max)) ?? 0)
        let limit = Int(
            try call.query.integer("limit", in: 1...Int64(Int32.max)) ?? Int64(Int32.max))
        let withInternal = try call.query.flag("internal")
        let isDescending = try call.query.flag("descending")
        let search = call.query.text("search")?.lowercased() ?? ""
        poll = try BrokerPoll(call.client, topics: nil)
        topics = poll.topics.map { TopicSummary($0) }.filter { topic in
            (withInternal || topic.isListed)
                && (search.isEmpty || topic.name.lowercased().contains(search))
        }
        total = topics.count
        let isBySize: Bool = order == .bytes || order == .stored
        try measure(records: order == .records, bytes: isBySize, call)
        sort(by: order, isDescending: isDescending)
        topics = Array(topics.dropFirst(offset).prefix(limit))
        try measure(records: order != .records, bytes: !isBySize, call)
        countUnreachableAsDown()
    }

    /// Counts unreachable brokers as down, because without a quorum the metadata still lists them as running.
    private mutating func countUnreachableAsDown() {
        guard !poll.unreachable.isEmpty else { return }
        var places: [String: Int] = [:]
        for (place, topic) in topics.enumerated() { places[topic.name] = place }
        for topic in poll.topics {
            guard let place = places[topic.name ?? ""] else { continue }
            topics[place] = TopicSummary(topic, down: Array(poll.unreachable))
        }
    }

    private mutating func measure(records: Bool, bytes: Bool, _ call: ApiCall) throws {
        guard records || bytes, !topics.isEmpty else { return }
        let partitions = topics.flatMap(\.partitions)
        try call.hold(rows: partitions.count)
        if records { ranges = try poll.ranges(of: partitions) }
        if bytes, call.showsSizes {
            let directories: [LogDirectory] = poll.directories(
                holding: partitions.count > 1000 ? nil : partitions)
            (sizes, storedSizes) = (directories.sizes, directories.storedSizes)
        }
    }

    private mutating func sort(by order: SortKey, isDescending: Bool) {
        let keys = topics.map { (rank(of: $0, by: order), $0.name) }
        let sorted = keys.indices.sorted { keys[$0] < keys[$1] }.map { topics[$0] }
        topics = isDescending ? sorted.reversed() : sorted
    }

    private func rank(of topic: TopicSummary, by order: SortKey) -> Int64 {
        switch order {
        case .topic: 0
        case .partitions: Int64(topic.partitionCount)
        case .replicas: Int64(topic.replicas)
        case .health: topic.offline > 0 ? 0 : topic.underReplicated > 0 ? 1 : 2
        case .records: topic.records(in: ranges) ?? -1
        case .bytes: topic.byteCount(in: sizes) ?? -1
        case .stored: topic.byteCount(in: storedSizes) ?? -1
        }
    }

    /// The members of each topic that tell who reads it, and when it was last written; they cost requests for all groups.
    private func activity(_ call: ApiCall) throws -> [String: [(String, JSON)]] {
        let names: Set<String> = Set(topics.map(\.name))
        let groups: [GroupSummary] = GroupSummary.all(reading: nil, by: poll).filter {
            !$0.topics.isDisjoint(with: names)
        }
        try call.hold(rows: groups.reduce(0) { $0 + $1.topics.flatMap(poll.partitions).count })
        var readers: [String: [(group: String, unread: Int64?)]] = [:]
        for (group, lags) in zip(groups, try GroupSummary.lags(of: groups, by: poll)) {
            for (topic, own) in Dictionary(grouping: lags, by: \.topic) {
                readers[topic, default: []].append((group.listing.id, GroupProgress(own).unread))
            }
        }
        let writes: [PartitionName: FoundOffset] = poll.offsets(
            .newest, of: topics.flatMap(\.partitions))
        return topics.reduce(into: [:]) { all, topic in
            let own: [(group: String, unread: Int64?)] = readers[topic.name] ?? []
            let times: [Int64] = topic.partitions.compactMap { writes[$0]?.timestamp }
            let lags: [Int64] = own.compactMap(\.unread)
            all[topic.name] = [
                ("groups", JSON(names: own.map(\.group))),
                ("unread", JSON(known: lags.count == own.count ? lags.max() : nil)),
                ("lastWriteMs", JSON(known: times.filter { $0 >= 0 }.max())),
            ]
        }
    }

    func json(_ call: ApiCall) throws -> JSON {
        let activity: [String: [(String, JSON)]] =
            try call.query.flag("activity") ? activity(call) : [:]
        let settings = try poll.client.configs(
            Self.settings + [Self.definition],
            ofTopics: topics.map(\.name).filter(call.showsSettings))
        let rows = topics.map { topic in
            let configs = settings[topic.name]?.filter { $0.name != Self.definition }.map {
                ($0.name, JSON($0.value))
            }
            let definition = settings[topic.name]?.first { $0.name == Self.definition }?.value
            return topic.json.with([
                ("replicas", JSON(topic.replicas)), ("offline", JSON(topic.offline)),
                ("underReplicated", JSON(topic.underReplicated)),
                ("records", JSON(known: topic.records(in: ranges))),
                ("bytes", JSON(known: topic.byteCount(in: sizes))),
                ("storedBytes", JSON(known: topic.byteCount(in: storedSizes))),
                ("defined", .bool(definition?.isEmpty == false)),
                ("configs", configs.map(JSON.object) ?? .null),
            ]).with(activity[topic.name] ?? [])
        }
        return poll.list("topics", rows).with([("total", JSON(total))])
    }
}
