package import Encoding
package import KafkaClient
import KafkaMessages
import Syscalls

/// The backlogs of a group in some partitions, and the verdict on them.
package struct GroupProgress {
    /// The worst comes first.
    package enum Verdict: String, CaseIterable {
        case deletedUnread = "deleted unread"
        case beyondEnd = "beyond the end"
        case uncommitted = "never committed"
        case unknown
        case behind
        case caughtUp = "caught up"
    }

    private let lags: [PartitionLag]

    package init(_ lags: [PartitionLag]) {
        self.lags = lags
    }

    /// That of the worst partition; one that has never had a record counts only if the group has no offset at all.
    package var verdict: Verdict {
        let used = lags.filter { $0.committed != nil || $0.end != 0 }
        let verdicts = Set((used.isEmpty ? lags : used).map(\.verdict))
        return Verdict.allCases.first(where: verdicts.contains) ?? .unknown
    }

    /// The records left to read; nil if that is not known.
    package var unread: Int64? { lags.isEmpty ? nil : lags.map(\.backlog?.unread).total }
    private var isExact: Bool { unread != nil && lags.allSatisfy { $0.backlog?.isExact == true } }

    /// Such as `behind; 12 records to read`.
    package var text: String {
        guard let unread, unread > 0 else { return verdict.rawValue }
        return
            "\(verdict.rawValue); \(isExact ? "" : "at most ")\(Count.of(Int(unread), "record")) to read"
    }

    /// A sentence for each partition whose offset is in trouble.
    package var warnings: [String] {
        lags.compactMap { lag in
            guard let backlog = lag.backlog else { return nil }
            let name = "\(lag.topic):\(lag.partition)"
            return switch lag.verdict {
            case .deletedUnread:
                "\(name): up to \(Count.of(Int(backlog.deletedUnread), "record")) deleted unread"
            case .beyondEnd: "\(name): the offset is \(backlog.beyondEnd) beyond the end"
            case .uncommitted where lag.end != 0: "\(name): \(GroupProgress([lag]).text)"
            default: nil
            }
        }
    }

    /// The members that the JSON of a group or a partition has beside its lag.
    package var members: [(String, JSON)] {
        let now = Timestamp.now().rawValue
        let known = lags.compactMap(\.backlog)
        let ages = known.compactMap { $0.age(atMs: now) }
        let age = ages.count == lags.count ? ages.max() : nil
        return [
            ("progress", .string(verdict.rawValue)), ("unread", JSON(known: unread)),
            ("unreadExact", .bool(isExact)),
            ("unreadSeconds", age.map { .double(Double($0) / 1000) } ?? .null),
            (
                "deletedUnread",
                JSON(known: known.isEmpty ? nil : known.map { $0.deletedUnread }.total)
            ),
            ("beyondEnd", JSON(known: known.map(\.beyondEnd).max())),
        ]
    }
}

extension PartitionLag {
    fileprivate var verdict: GroupProgress.Verdict {
        guard let backlog else { return .unknown }
        guard backlog.isCommitted else { return .uncommitted }
        if backlog.deletedUnread > 0 { return .deletedUnread }
        return backlog.beyondEnd > 0 ? .beyondEnd : backlog.unread > 0 ? .behind : .caughtUp
    }
}

extension BrokerPoll {
    /// Returns the counted lags in these partitions of a group that has committed these offsets.
    package func lags(in partitions: [PartitionName], after offsets: [CommittedOffset])
        throws(ClientError) -> [PartitionLag]
    {
        let ranges: [PartitionName: Range<Int64>] = try ranges(of: partitions)
        let committed: [PartitionName: CommittedOffset] = Dictionary(offsets.map { ($0.place, $0) })
        { $1 }
        return counting([partitions.map { PartitionLag(of: $0, committed[$0], in: ranges[$0]) }])[0]
    }

    /// Returns the lags of several groups with the backlogs that the leaders have counted.
    package func counting(_ groups: [[PartitionLag]]) -> [[PartitionLag]] {
        let behind = Set(groups.joined().filter { $0.backlog?.isExact == false }.map(\.position))
        let positions = Dictionary(grouping: behind) { PartitionName($0.topic, $0.partition) }
        var found: [Backlog.Position: Backlog] = [:]
        visitLeaders(of: Array(positions.keys)) { leader, batch in
            for request in Backlog.requests(for: batch.flatMap { positions[$0] ?? [] }) {
                found.add(try client.ask(request, of: .broker(leader)))
            }
        }
        return groups.map { lags in
            lags.map { lag in
                var lag = lag
                lag.counted = found[lag.position]
                return lag
            }
        }
    }
}
