import Configuration
package import Bytes
package import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// What a broker asks the controller to do to a table.
package enum LakeChange: Sendable, Equatable {
    /// Replaces the pointer of a topic's table, or makes the table with version 1.
    ///
    /// Only the leader of partition 0 in this epoch may commit, and the version must be the current one plus one.
    /// Any broker may commit to a resting table, with the epoch `none`.
    case commit(table: Uuid, topic: Uuid, LakeTable.Pointer, in: LeaderEpoch)
    /// Hides a table whose topic is gone or has no `strom.lake`; an inherited one is forgotten at once.
    case drop(table: Uuid)
    /// Forgets a dropped table, whose files have been deleted.
    case forget(table: Uuid)
    /// Deletes a closed topic whose table has all records, or opens it again.
    case endClosing(Int64, deletes: Bool)

    private enum Action: Int8 {
        case commit, drop, forget, deleteTopic, reopenTopic
    }

    /// Nil for an action that this build does not know.
    package init?(_ request: AlterLakeTableRequest) {
        switch Action(rawValue: request.action) {
        case .commit:
            var pointer = LakeTable.Pointer(
                location: request.location, version: request.version,
                metadataKey: request.metadataKey,
                positions: .init(
                    nextOffsets: request.nextOffsets, lastEpochs: request.lastEpochs,
                    epochEnds: request.epochEnds), shape: TableShape(bits: request.shape))
            pointer.erasureCount = request.erasureCount
            pointer.isWidened = request.isWidened
            self = .commit(
                table: request.tableId, topic: request.topicId, pointer,
                in: LeaderEpoch(rawValue: request.leaderEpoch))
        case .drop: self = .drop(table: request.tableId)
        case .forget: self = .forget(table: request.tableId)
        case .deleteTopic: self = .endClosing(request.version, deletes: true)
        case .reopenTopic: self = .endClosing(request.version, deletes: false)
        case nil: return nil
        }
    }

    /// The request with which a broker asks for it.
    package func request(of broker: Int32, epoch: Int64) -> AlterLakeTableRequest {
        var request: AlterLakeTableRequest = .init(brokerId: broker, brokerEpoch: epoch)
        switch self {
        case .commit(let table, let topic, let pointer, let leaderEpoch):
            request.action = Action.commit.rawValue
            request.tableId = table
            request.topicId = topic
            request.leaderEpoch = leaderEpoch.rawValue
            request.location = pointer.location
            request.version = pointer.version
            request.metadataKey = pointer.metadataKey
            request.nextOffsets = pointer.positions.map(\.nextOffset.rawValue)
            request.lastEpochs = pointer.positions.map(\.lastEpoch.rawValue)
            request.epochEnds = pointer.positions.epochEnds
            request.shape = pointer.shape.bits
            request.erasureCount = pointer.erasureCount
            request.isWidened = pointer.isWidened
        case .drop(let table):
            request.action = Action.drop.rawValue
            request.tableId = table
        case .forget(let table):
            request.action = Action.forget.rawValue
            request.tableId = table
        case .endClosing(let closing, let deletes):
            request.action = (deletes ? Action.deleteTopic : .reopenTopic).rawValue
            request.version = closing
        }
        return request
    }
}
