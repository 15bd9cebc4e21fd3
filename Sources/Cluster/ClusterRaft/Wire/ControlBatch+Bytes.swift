package import Bytes
import KafkaMessages
import KafkaProtocol
package import Raft
package import Syscalls

extension ControlBatch {
    /// Returns the batch in Kafka's format, with its length and checksum.
    ///
    /// As in Kafka, the leader's first batch can have up to three records: LeaderChangeMessage,
    /// KRaftVersionRecord and VotersRecord. The first record gets the offset `base`.
    package func encoded(at base: LogOffset, now: Timestamp) -> ByteBuffer {
        var builder = RecordBatchBuilder()
        builder.header.attributes.isControl = true
        builder.header.baseOffset = Offset(rawValue: base.rawValue)
        builder.header.leaderEpoch = LeaderEpoch(rawValue: epoch.rawValue)
        if let leaderChange {
            builder.append(.leaderChange, LeaderChangeMessage(leaderChange), now: now)
        }
        if let version {
            let record: KRaftVersionRecord = .init(kRaftVersion: version)
            builder.append(.kRaftVersion, record, now: now)
        }
        if let voters { builder.append(.kRaftVoters, VotersRecord(voters), now: now) }
        precondition(builder.recordCount > 0, "a batch without records")
        return builder.finish()
    }
}

extension RecordBatchBuilder {
    fileprivate mutating func append(
        _ type: ControlRecordType, _ message: some Message, now: Timestamp
    ) {
        var key = ByteWriter(capacity: 4)
        type.encodeKey(to: &key)
        var value = ByteWriter(capacity: 64)
        message.encode(to: &value, version: 0)
        append(timestamp: now.rawValue, key: key.buffer.bytes, value: value.buffer.bytes)
    }
}

extension LeaderChangeMessage {
    fileprivate init(_ change: ControlBatch.LeaderChange) {
        self.init()
        leaderId = change.leader.rawValue
        voters = change.voters.map { id in
            Voters(voterId: id.rawValue)
        }
        grantingVoters = change.granted.map { id in
            GrantingVoters(voterId: id.rawValue)
        }
    }
}
