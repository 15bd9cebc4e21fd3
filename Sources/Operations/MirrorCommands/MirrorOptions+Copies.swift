import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Syscalls

extension MirrorOptions {
    /// The copied topics that are to be opened; one whose original is gone must be named.
    func copies(in target: KafkaClient) throws(ClientError) -> [MirrorOpener.Copy] {
        let standby: StandbyState = try StandbyState(target)
        var found: [MirrorOpener.Copy] = []
        for (name, topic) in standby.topics.sorted(by: { $0.key < $1.key }) {
            guard includes(name), let mark = try standby.mark(of: name),
                topics.contains(name) || standby.entry(of: name)?.lacksOriginal != true
            else { continue }
            let partitions = topic.partitions.map { PartitionName(name, $0.partitionIndex) }
            found.append(MirrorOpener.Copy(name: name, partitions: partitions, mark: mark))
        }
        return found
    }

    /// Throws if a cluster that is to be the primary has closed copies of deleted topics.
    ///
    /// Clients could not use their names there, and the mirror in the other direction would bring the topics back.
    func checkOriginals(in standby: StandbyState, _ cluster: String) throws(Failure) {
        let names: [String] = standby.copies.keys.filter {
            includes($0) && standby.entry(of: $0)?.lacksOriginal == true
                && standby.topics[$0]?.isMergeInput != true
        }.sorted()
        guard !names.isEmpty else { return }
        throw Failure(
            "\(cluster) still has the copies of deleted topics: \(names.joined(separator: ", "))",
            advice: "Delete them there with \(commandLine("topic delete", names: names)), "
                + "or keep them closed with --exclude.")
    }

    /// The copies that a finish without names leaves closed, each with a sentence that says why.
    ///
    /// A forced finish skips the checks that would refuse the copies of a third cluster, so they are among these.
    func unopenedCopies(in target: KafkaClient, source: KafkaClient?, isForced: Bool) throws
        -> [String: String]
    {
        guard topics.isEmpty else { return [:] }
        let standby: StandbyState = try StandbyState(target)
        let entries: [MirrorCheckpoints.Topic] = standby.copies.keys.filter(includes).compactMap(
            standby.entry)
        let answer: MetadataResponse? =
            isForced ? try? source?.metadata(of: entries.map(\.name)) : nil
        let sourceIDs: Set<String> = Set(
            entries.map(\.source).filter { $0.id == answer?.clusterId || $0.address == from }.map(
                \.id))
        if isForced, sourceIDs.isEmpty, Set(entries.map(\.source.id)).count > 1 {
            let addresses: String = Set(entries.map(\.source.address)).sorted().joined(
                separator: " or ")
            throw Failure(
                "the copies come from several clusters, and none from \(from)",
                advice: "Name the topics, or give --from as \(addresses).")
        }
        let originals: [String?: MetadataResponse.Topics] = Dictionary(
            answer?.topics.map { ($0.name, $0) } ?? []
        ) { $1 }
        var reasons: [String: String] = [:]
        for entry in entries {
            if entry.lacksOriginal {
                reasons[entry.name] = entry.reason
            } else if isForced, !sourceIDs.isEmpty, !sourceIDs.contains(entry.source.id) {
                reasons[entry.name] = "topic \(entry.name) is copied from \(entry.source.address)"
            } else if entry.source.id == answer?.clusterId, let original = originals[entry.name],
                try original.errorCode == ErrorCode.unknownTopicOrPartition.rawValue
                    || standby.mark(of: entry.name)?.isOf(original.topicId) == false
            {
                reasons[entry.name] = "the original of topic \(entry.name) is gone"
            }
        }
        return reasons.mapValues { "\($0); the copy stays closed unless you name it" }
    }
}
