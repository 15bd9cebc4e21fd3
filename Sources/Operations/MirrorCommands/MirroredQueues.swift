import Commands
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Copies the settings and the state of share groups for `strom mirror`, or only compares them.
///
/// The state is the start offset of each partition and the delivery state of the records after it. It is truncated at
/// the offset up to which records are mirrored, so that it never refers to records that the new cluster lacks.
struct MirroredQueues {
    let source: KafkaClient
    let target: KafkaClient
    /// Whether a topic is copied; groups that read no such topic are left out.
    let includes: (String) -> Bool
    /// How far the records are copied; nil to compare, and change nothing.
    let overview: MirrorOverview?

    /// What one group had stored in the old cluster at one moment.
    struct Stored {
        let group: String
        let topics: Set<String>
        /// Empty if they were refused.
        let settings: [MirroredSettings.Config]
        var states: [(place: PartitionName, state: QueueState)] = []
    }

    /// What the old cluster has told about all share groups at once; what it lacks is asked for alone.
    private struct Batch {
        var starts: [String: [CommittedOffset]] = [:]
        var settings: [String: [MirroredSettings.Config]] = [:]
        var states: [String: [PartitionName: QueueState]] = [:]
        /// The records of the partitions in which some group has stored no start.
        var ranges: [PartitionName: Range<Int64>] = [:]
    }

    /// Reads the settings and the states of the share groups; `gaps` gets what cannot be copied.
    func read(_ groups: [GroupListing], noting gaps: inout MirrorGaps) -> [Stored] {
        let groups: [GroupListing] = groups.filter(\.isShare)
        var batch: Batch = Batch()
        gaps.add(or: "share groups are not copied") { () throws(ClientError) in
            for (broker, groups) in Dictionary(grouping: groups, by: \.coordinator) {
                batch.starts.merge(try source.startOffsets(ofGroups: groups.map(\.id), at: broker))
                { $1 }
            }
            return MirrorGaps()
        }
        for group in groups.map(\.id) where batch.starts[group] == nil {
            gaps.add(or: "the state of share group \(group) is not copied") {
                () throws(ClientError) in
                batch.starts[group] = try MirrorSide.old.needing("DESCRIBE on group \(group)") {
                    () throws(ClientError) in try source.startOffsets(of: group)
                }
                return MirrorGaps()
            }
        }
        batch.starts = batch.starts.mapValues { $0.filter { includes($0.topic) } }
        var found: [Stored] = []
        gaps.add(or: "share groups are not copied") { () throws(ClientError) in
            batch.settings = try source.configs(
                ofGroups: Array(batch.starts.filter { !$1.isEmpty }.keys))
            batch.states = try source.states(at: batch.starts)
            let unstored: [PartitionName] = batch.starts.values.joined().filter {
                $0.offset.rawValue < 0
            }.map(\.place)
            batch.ranges = try source.ranges(of: Array(Set(unstored)))
            var all: MirrorGaps = MirrorGaps()
            for (group, starts) in batch.starts.sorted(by: { $0.key < $1.key }) {
                all.add(or: "the state of share group \(group) is not copied") {
                    () throws(ClientError) in
                    let firsts = unstoredStarts(of: group, starts, batch)
                    let begun = starts.filter { $0.offset.rawValue >= 0 || firsts[$0.place] != nil }
                    var own: MirrorGaps = MirrorGaps(
                        losses: leftovers(of: group, beside: Set(begun.map(\.place)))
                            + unknownRecords(of: group, in: firsts))
                    guard !starts.isEmpty else { return own }
                    found.append(
                        try readState(of: group, begun, unstored: firsts, batch, noting: &own))
                    return own
                }
            }
            return all
        }
        return found
    }

    /// Copies or compares the dynamic settings of a group of any type, and returns a sentence for each one not copied.
    ///
    /// If the old cluster has refused them, `originals` is empty, and they are asked for again.
    func updateSettings(of group: String, to originals: [MirroredSettings.Config]) -> [String] {
        func own(_ config: MirroredSettings.Config) -> String? {
            config.configSource == ConfigSource.group.rawValue ? config.value : nil
        }
        do throws(ClientError) {
            let originals = try MirrorSide.old.needing("DESCRIBE_CONFIGS on group \(group)") {
                () throws(ClientError) in
                originals.isEmpty ? try source.configs(of: .group(group)) : originals
            }
            return try MirrorSide.new.needing("ALTER_CONFIGS on group \(group)") {
                () throws(ClientError) in
                let copies = try target.configs(of: .group(group))
                var changes: [(key: String, value: String?)] = []
                var losses: [String] = []
                for original in originals {
                    let copy = copies.first { $0.name == original.name }
                    guard own(original) != copy.flatMap(own) else { continue }
                    if copy == nil || overview == nil {
                        losses.append(
                            "the setting \(original.name) of group \(group) is not copied")
                    } else {
                        changes.append((original.name, own(original)))
                    }
                }
                return try losses + target.changeWhereValid(.group(group), changes)
            }
        } catch {
            return ["the settings of group \(group) are not copied: \(error.message)"]
        }
    }

    /// The offsets of the partitions in which a group has acknowledged nothing, unless it starts there anyway.
    ///
    /// Kafka stores no start offset until then, so any of their records may be waiting for the group. Its copy starts
    /// before all of them: a later start would skip them, also once the old cluster has stored an earlier one.
    private func unstoredStarts(of group: String, _ starts: [CommittedOffset], _ batch: Batch)
        -> [PartitionName: Range<Int64>]
    {
        // `updateSettings` reports settings that cannot be read.
        guard let settings = batch.settings[group],
            !settings.contains(where: {
                $0.name == GroupSettings.shareOffsetReset && $0.value == "earliest"
            })
        else { return [:] }
        let places: Set<PartitionName> = Set(starts.filter { $0.offset.rawValue < 0 }.map(\.place))
        return batch.ranges.filter { places.contains($0.key) }
    }

    /// Names the partitions without a stored start that have records, some of which may be from before the group.
    private func unknownRecords(of group: String, in ranges: [PartitionName: Range<Int64>])
        -> [String]
    {
        let places: [String] = ranges.filter { !$1.isEmpty }.keys.sorted().map(\.description)
        guard !places.isEmpty else { return [] }
        return [
            "share group \(group) has no start offset in \(places.joined(separator: ", ")), so its copy gets all "
                + "records there, also those from before it began: give it a start with `strom group reset` in the old cluster"
        ]
    }

    /// Names start offsets that only the new cluster has, as after they were deleted in the old one.
    private func leftovers(of group: String, beside begun: Set<PartitionName>) -> [String] {
        // The user needs no right on a group that reads no copied topic.
        for copy in (try? target.startOffsets(of: group, skippingErrors: true)) ?? []
        where copy.offset.rawValue >= 0 && includes(copy.topic)
            && !begun.contains(copy.place)
        {
            return [
                "share group \(group) has a start in \(copy.place) only in the new cluster, so it may skip records: "
                    + "run `\(commandLine("group offsets", group, options: " --topic \(copy.topic) --delete"))` there, and `strom mirror` again"
            ]
        }
        return []
    }

    private func readState(
        of group: String, _ starts: [CommittedOffset], unstored: [PartitionName: Range<Int64>],
        _ batch: Batch, noting gaps: inout MirrorGaps
    ) throws(ClientError) -> Stored {
        var stored: Stored = Stored(
            group: group, topics: Set(batch.starts[group, default: []].map(\.topic)),
            settings: batch.settings[group] ?? [])
        var mayRead = true
        for start in starts {
            var original = QueueState(start: start.offset.rawValue)
            do throws(ClientError) {
                if let state = batch.states[group]?[start.place] {
                    original = state
                } else if mayRead {
                    original = try source.state(of: group, at: start)
                }
            } catch {
                guard case .refused(.clusterAuthorizationFailed, _, _) = error else { throw error }
                mayRead = false
                gaps.losses.append(
                    "share group \(group) keeps only its start offsets, so it will deliver records again that were "
                        + "acknowledged after them: the user needs CLUSTER_ACTION on the old cluster"
                )
            }
            if original.start < 0, let found = unstored[start.place] {
                original.start = found.lowerBound
            }
            if original.start >= 0 { stored.states.append((start.place, original)) }
        }
        return stored
    }

    /// Gives a group its settings and states, and returns what it lacks afterwards.
    ///
    /// A state is set back only if it is still the one in `copied`, which this command has put or found there.
    func follow(_ stored: Stored, copied: inout [PartitionName: QueueState]) throws(ClientError)
        -> MirrorGaps
    {
        let group: String = stored.group
        let right = "READ on group \(group) and on its topics, and CLUSTER_ACTION on the cluster"
        let unset: [String] = updateSettings(of: group, to: stored.settings)
        var gaps: MirrorGaps = try MirrorSide.new.needing(right) { () throws(ClientError) in
            let copies: [CommittedOffset] = try target.startOffsets(of: group)
            var gaps: MirrorGaps = MirrorGaps()
            for (place, original) in stored.states {
                let end: Int64? = overview == nil ? Int64.max : overview?[place]?.next.rawValue
                guard let end else { continue }
                let wanted: QueueState = original.shortened(before: end)
                var present: QueueState?
                if let copy = copies.first(where: { $0.place == place }) {
                    present = try target.state(of: group, at: copy).shortened()
                }
                if let present, present.isAhead(of: wanted), present != copied[place] {
                    gaps.doubts = [
                        "share group \(group) is further on in the new cluster, and stays there"
                    ]
                } else if present != wanted, overview == nil {
                    gaps.losses = [
                        "share group \(group) differs in the two clusters: stop its consumers, and run `strom mirror` again"
                    ]
                } else {
                    if present != wanted { try target.setState(wanted, of: group, in: place) }
                    copied[place] = wanted
                }
            }
            return gaps
        }
        gaps.losses += unset
        return gaps
    }
}
