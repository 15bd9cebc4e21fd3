import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
package import Syscalls

/// Commits to lake tables and drops them; the metadata holds each table's current pointer.
///
/// A commit is a compare-and-swap: it must come from the current leader of the topic's partition 0 and carry the next
/// version. So a deposed leader cannot overwrite a newer commit.
extension Controller {
    /// Decides on a change of a table that a broker asks for.
    ///
    /// - Returns: why it is refused, or nil.
    package func alterLake(
        _ change: LakeChange, for broker: Int32, epoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Decision<ClusterError?> {
        try decide(now: now) { draft in
            if let error = draft.checkEpoch(of: broker, epoch) { return error }
            do throws(ClusterError) {
                try draft.alterLake(change, for: broker)
                return nil
            } catch {
                return error
            }
        }
    }
}

extension Draft {

    /// Frees a topic's name for its lake table, by renaming that of an earlier topic with the same name.
    mutating func freeTableName(of topic: String) {
        guard var table = image.lakeTables.named(topic), table.topicID != image.topics[topic]?.id,
            table.history == nil
        else { return }
        table.takeSuffix { image.topics[$0] != nil || image.lakeTables.named($0) != nil }
        add(.lakeTable(LakeTableRecord(table)))
    }

    /// Keeps the table of an earlier topic closed to the readers of a namesake that is being deleted.
    mutating func noteNamesake(_ topic: TopicImage) {
        guard var table = image.lakeTables.named(topic.name),
            table.topicName == topic.name, table.topicID != topic.id, !table.hadNamesake
        else { return }
        table.hadNamesake = true
        add(.lakeTable(LakeTableRecord(table)))
    }

    fileprivate mutating func alterLake(
        _ change: LakeChange, for broker: Int32
    ) throws(ClusterError) {
        switch change {
        case .commit(let id, _, let pointer, LeaderEpoch.none):
            guard var table = image.lakeTables[id], image.isResting(table),
                pointer.shape == table.pointer.shape, pointer.version == table.pointer.version + 1
            else { throw .invalidUpdateVersion("The table has changed since.") }
            table.pointer = pointer
            add(.lakeTable(LakeTableRecord(table)))
        case .commit(let id, let topicID, let pointer, let epoch):
            guard let topic = image.topics[topicID], topic.definition.lake != nil else {
                throw .invalidRequest("The topic is gone, or has no \(TopicSettings.lakeName).")
            }
            guard let first = topic.partition(0), first.leader == broker, first.leaderEpoch == epoch
            else { throw .invalidRequest("Another leader of partition 0 commits the table now.") }
            try commit(pointer, to: id, of: topic)
        case .drop(let id):
            guard var table = image.lakeTables[id], table.state != .dropped else { return }
            guard table.state == .active else { return forget(id) }
            if let topic = image.topics[table.topicID], topic.definition.lake != nil {
                throw .invalidRequest(
                    "The topic \(topic.name) still fills the table. Remove its setting "
                        + "\(TopicSettings.lakeName) first.")
            }
            if let topic = image.topics[table.topicID], table.pointer.erasureCount > 0 {
                set(.hadErasures(true), of: topic)
            }
            table.state = .dropped
            add(.lakeTable(LakeTableRecord(table)))
        case .forget(let id):
            if image.lakeTables[id]?.state == .dropped { forget(id) }
        case .endClosing(let closing, let deletes): end(closing, deletes: deletes)
        }
    }

    private mutating func commit(
        _ pointer: LakeTable.Pointer, to id: Uuid, of topic: TopicImage
    ) throws(ClusterError) {
        let present = image.lakeTables[topic: topic.id]
        guard present?.id == image.lakeTables[id]?.id,
            pointer.version == (present?.pointer.version ?? 0) + 1
        else { throw .invalidUpdateVersion("The table has another commit since.") }
        guard pointer.positions.count <= topic.allPartitions.count else {
            throw .invalidRequest("The commit has more partitions than the topic.")
        }
        guard rules.allows(pointer.shape, for: topic) else {
            throw .invalidRequest("The table has another mode or history than the commit.")
        }
        var table = present ?? LakeTable(id: id, of: topic.id, called: topic.name, pointer)
        table.pointer = pointer
        if present == nil { try checkRoom(for: table.byteCount, isNew: false) }
        if topic.definition.state.hadErasures { set(.hadErasures(false), of: topic) }
        if present == nil, let name = table.outsideName {
            // The committer has given the suffix to the table that had this name in the external catalog.
            for var earlier in image.lakeTables.all
            where earlier.outsideName == name && earlier.topicID != topic.id {
                earlier.pointer.metadataKey += earlier.suffix
                add(.lakeTable(LakeTableRecord(earlier)))
            }
        }
        add(.lakeTable(LakeTableRecord(table)))
    }

    private mutating func forget(_ id: Uuid) {
        let record: RemoveLakeTableRecord = .init(tableId: id)
        add(.removeLakeTable(record))
    }

}
