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

    /// A sentence for each thing that the new cluster lacks.
    struct Gaps {
        var losses: [String] = []
        /// What the old cluster has not stored, so that no run can copy it.
        var doubts: [String] = []
    }

    /// Returns what the new cluster lacks afterwards.
    func update(_ groups: [GroupListing]) -> Gaps {
        var losses: [String] = []
        var doubts: [String] = []
        for group in groups where group.isShare {
            do throws(ClientError) {
                let starts = try MirrorSide.old.needing("DESCRIBE on group \(group.id)") {
                    () throws(ClientError) in try source.startOffsets(of: group.id)
                }.filter { topics.contains($0.topic) }
                let ends = try unstoredStarts(of: group.id, starts)
                doubts += try skippedRecords(of: group.id, before: ends)
                let begun = starts.filter { $0.offset.rawValue >= 0 || ends[$0.place] != nil }
                losses += leftovers(of: group.id, beside: Set(begun.map(\.place)))
                guard !starts.isEmpty else { continue }
                losses += updateSettings(of: group.id)
                losses += try updateState(of: group.id, begun, unstored: ends)
            } catch {
                losses.append(
                    "the state of share group \(group.id) is not copied: \(error.message)")
            }
        }
        return Gaps(losses: losses, doubts: doubts)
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
                return try changes.isEmpty ? losses : losses + apply(changes, to: group)
            }
        } catch {
            return ["the settings of group \(group) are not copied: \(error.message)"]
        }
    }

    /// Changes settings; if the new cluster refuses them as invalid, retries one by one to copy the valid ones.
    private func apply(
        _ changes: [(key: String, value: String?)], to group: String
    ) throws(ClientError) -> [String] {
        do throws(ClientError) {
            try target.change(.group(group), changes)
            return []
        } catch {
            guard case .refused(.invalidConfig, _, _) = error else { throw error }
            guard changes.count > 1 else { return ["a setting is not copied: \(error.message)"] }
        }
        var losses: [String] = []
        for change in changes { losses += try apply([change], to: group) }
        return losses
    }

    /// The ends of the partitions in which a group with `latest` still waits for its first record.
    ///
    /// Kafka stores no start offset until then. Without one, the group would start at the end of the new cluster's log,
    /// and skip the records written before its first fetch there.
    private func unstoredStarts(
        of group: String, _ starts: [CommittedOffset]
    ) throws(ClientError) -> [PartitionName: FoundOffset] {
        let places = starts.filter { $0.offset.rawValue < 0 }.map(\.place)
        // An error is ignored here, because `updateSettings` reports settings that cannot be read.
        guard !places.isEmpty,
            let settings = try? source.configs(
                of: .group(group), keys: [GroupSettings.shareOffsetReset]),
            settings.first?.value == "latest"
        else { return [:] }
        return try source.offsets(.end, of: places)
    }

    /// Names the partitions without a stored start that have records, which the copied group will not get.
    private func skippedRecords(
        of group: String, before ends: [PartitionName: FoundOffset]
    ) throws(ClientError) -> [String] {
        guard !ends.isEmpty else { return [] }
        let starts = try source.offsets(.beginning, of: Array(ends.keys))
        let places: [String] = ends.filter { starts[$0.key]?.offset != $0.value.offset }.keys
            .sorted().map(\.description)
        guard !places.isEmpty else { return [] }
        return [
            "share group \(group) has no start offset in \(places.joined(separator: ", ")), so its copy starts at "
                + "the end there, and skips any record that its consumers have not acknowledged"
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

    private func updateState(
        of group: String, _ starts: [CommittedOffset], unstored: [PartitionName: FoundOffset]
    ) throws(ClientError) -> [String] {
        let right = "READ on group \(group) and on its topics, and CLUSTER_ACTION on the cluster"
        let copies = try MirrorSide.new.needing(right) { () throws(ClientError) in
            try target.startOffsets(of: group)
        }
        var mayRead = true
        var differs = false
        for start in starts {
            var original = QueueState(start: start.offset.rawValue)
            do throws(ClientError) {
                if mayRead { original = try source.state(of: group, at: start) }
            } catch {
                guard case .refused(.clusterAuthorizationFailed, _, _) = error else { throw error }
                mayRead = false
            }
            if original.start < 0, let found = unstored[start.place] {
                original.start = found.offset.rawValue
            }
            let end: Int64? = overview == nil ? Int64.max : overview?[start.place]?.next.rawValue
            guard original.start >= 0, let end else { continue }
            let wanted = original.shortened(before: end)
            try MirrorSide.new.needing(right) { () throws(ClientError) in
                if let copy = copies.first(where: { $0.place == start.place }),
                    try target.state(of: group, at: copy).shortened() == wanted
                {
                    return
                }
                guard overview != nil else { return differs = true }
                try target.setState(wanted, of: group, in: start.place)
            }
        }
        let stale =
            "share group \(group) differs in the two clusters: stop its consumers, and run `strom mirror` again"
        let partial =
            "share group \(group) keeps only its start offsets, so it will deliver records again that were "
            + "acknowledged after them: the user needs CLUSTER_ACTION on the old cluster"
        return (differs ? [stale] : []) + (mayRead ? [] : [partial])
    }
}
