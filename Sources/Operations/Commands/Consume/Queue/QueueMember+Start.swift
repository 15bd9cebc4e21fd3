import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText

extension GroupSettings {
    /// The setting that says where a share group begins in a partition without a start offset.
    package static let shareOffsetReset: String = "share.auto.offset.reset"
}

extension QueueMember {
    /// Sets the group's start offset in the partitions that have none, before the member joins.
    ///
    /// If `place` is nil the start is the beginning, as for every `strom consume`, unless the group sets
    /// `share.auto.offset.reset`.
    func begin(_ partitions: [PartitionName], at place: OffsetSpecifier?) throws(ClientError) {
        let new = try unknown(partitions)
        guard !new.isEmpty else {
            guard place != nil, !partitions.isEmpty else { return }
            return Notice.print(
                "group \(group) continues where it is, not at --from; `strom group reset` moves it")
        }
        do throws(ClientError) {
            if place == nil {
                let setting = try client.configs(
                    of: .group(group), keys: [GroupSettings.shareOffsetReset]
                ).first
                if setting?.configSource == ConfigSource.group.rawValue { return }
            }
            var offsets: [PartitionName: Offset] = [:]
            for partition in new {
                func offset(_ place: OffsetSpecifier) throws(ClientError) -> Offset {
                    try place.start(in: partition, .readUncommitted, by: client)
                }
                offsets[partition] = try min(
                    max(offset(place ?? .beginning), offset(.beginning)), offset(.end))
            }
            // Another member that began at the same time may have read records meanwhile.
            if try unknown(new) == new { return try client.setStartOffsets(offsets, of: group) }
        } catch {
            guard case .refused(let code, _, _) = error,
                code == .nonEmptyGroup || (code == .groupAuthorizationFailed && place == nil)
            else { throw error }
        }
        guard let first = try unknown(new).first else { return }
        Notice.print(
            "group \(group) begins \(first.topic) where its \(GroupSettings.shareOffsetReset) says, by default at the end; "
                + "`strom group reset` moves a group without members")
    }

    private func unknown(_ partitions: [PartitionName]) throws(ClientError) -> [PartitionName] {
        let known = Set(try client.startOffsets(of: group).map(\.place))
        return partitions.filter { !known.contains($0) }
    }
}
