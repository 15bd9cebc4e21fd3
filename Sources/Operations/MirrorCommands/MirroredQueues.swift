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
    /// The topics that are copied; groups that read none of them are left out.
    let topics: Set<String>
    /// How far the records are copied; nil to compare, and change nothing.
    let overview: MirrorOverview?

    /// What one group had stored in the old cluster at one moment.
    struct Stored {
        let group: String
        var states: [(place: PartitionName, state: QueueState)] = []
    }

    /// Follows the settings of the share groups and reads their states; `gaps` gets what cannot be copied.
    func read(_ groups: [GroupListing], noting gaps: inout MirrorGaps) -> [Stored] {
        var found: [Stored] = []
        for group in groups where group.isShare {
            gaps.add(or: "the state of share group \(group.id) is not copied") {
                () throws(ClientError) in
                let starts = try MirrorSide.old.needing("DESCRIBE on group \(group.id)") {
                    () throws(ClientError) in try source.startOffsets(of: group.id)
                }.filter { topics.contains($0.topic) }
                let firsts = try unstoredStarts(of: group.id, starts)
                let begun = starts.filter { $0.offset.rawValue >= 0 || firsts[$0.place] != nil }
                var own: MirrorGaps = MirrorGaps(
                    losses: leftovers(of: group.id, beside: Set(begun.map(\.place)))
                        + (try unknownRecords(of: group.id, from: firsts)))
                guard !starts.isEmpty else { return own }
                own.losses += updateSettings(of: group.id)
                found.append(try readState(of: group.id, begun, unstored: firsts, noting: &own))
                return own
            }
        }
        return found
    }

    /// Copies or compares the dynamic settings of a group of any type, and returns a sentence for each one not copied.
    func updateSettings(of group: String) -> [String] {
        func own(_ config: MirroredSettings.Config) -> String? {
            config.configSource == ConfigSource.group.rawValue ? config.value : nil
        }
        do throws(ClientError) {
            let originals = try MirrorSide.old.needing("DESCRIBE_CONFIGS on group \(group)") {
                () throws(ClientError) in try source.configs(of: .group(group))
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

    /// The first offsets of the partitions in which a group has acknowledged nothing, unless it starts there anyway.
    ///
    /// Kafka stores no start offset until then, so any of their records may be waiting for the group. Its copy starts
    /// before all of them: a later start would skip them, also once the old cluster has stored an earlier one.
    private func unstoredStarts(
        of group: String, _ starts: [CommittedOffset]
    ) throws(ClientError) -> [PartitionName: FoundOffset] {
        let places = starts.filter { $0.offset.rawValue < 0 }.map(\.place)
        // An error is ignored here, because `updateSettings` reports settings that cannot be read.
        guard !places.isEmpty,
            let settings = try? source.configs(
                of: .group(group), keys: [GroupSettings.shareOffsetReset]),
            settings.first?.value != "earliest"
        else { return [:] }
        return try source.offsets(.beginning, of: places)
    }

    /// Names the partitions without a stored start that have records, some of which may be from before the group.
    private func unknownRecords(
        of group: String, from firsts: [PartitionName: FoundOffset]
    ) throws(ClientError) -> [String] {
        let ends = try source.offsets(.end, of: Array(firsts.keys))
        let places: [String] = firsts.filter { ends[$0.key]?.offset != $0.value.offset }.keys
            .sorted().map(\.description)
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
        where copy.offset.rawValue >= 0 && topics.contains(copy.topic)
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
        of group: String, _ starts: [CommittedOffset], unstored: [PartitionName: FoundOffset],
        noting gaps: inout MirrorGaps
    ) throws(ClientError) -> Stored {
        var stored: Stored = Stored(group: group)
        var mayRead = true
        for start in starts {
            var original = QueueState(start: start.offset.rawValue)
            do throws(ClientError) {
                if mayRead { original = try source.state(of: group, at: start) }
            } catch {
                guard case .refused(.clusterAuthorizationFailed, _, _) = error else { throw error }
                mayRead = false
                gaps.losses.append(
                    "share group \(group) keeps only its start offsets, so it will deliver records again that were "
                        + "acknowledged after them: the user needs CLUSTER_ACTION on the old cluster"
                )
            }
            if original.start < 0, let found = unstored[start.place] {
                original.start = found.offset.rawValue
            }
            if original.start >= 0 { stored.states.append((start.place, original)) }
        }
        return stored
    }

    /// Gives a group its states, and returns what it lacks afterwards.
    ///
    /// A state is set back only if it is still the one in `copied`, which this command has put or found there.
    func follow(_ stored: Stored, copied: inout [PartitionName: QueueState]) throws(ClientError)
        -> MirrorGaps
    {
        let group: String = stored.group
        let right = "READ on group \(group) and on its topics, and CLUSTER_ACTION on the cluster"
        return try MirrorSide.new.needing(right) { () throws(ClientError) in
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
    }
}
