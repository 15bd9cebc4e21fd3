import KafkaProtocol
import Security

extension ApiTable {
    /// The APIs whose requests can meet a fault.
    static let faultable: [any FaultableApi.Type] = [
        Produce.self, Fetch.self, ListOffsets.self, Metadata.self, OffsetCommit.self,
        OffsetFetch.self, FindCoordinator.self, JoinGroup.self, Heartbeat.self, LeaveGroup.self,
        SyncGroup.self, InitProducerId.self, AddPartitionsToTxn.self, AddOffsetsToTxn.self,
        EndTxn.self, TxnOffsetCommit.self, ConsumerGroupHeartbeat.self, ShareGroupHeartbeat.self,
        ShareFetch.self, ShareAcknowledge.self, StreamsGroupHeartbeat.self,
    ]

    /// The table of `strom serve --testing`: it has ControlFaults, and its rows for clients look for faults.
    ///
    /// No other table has a way to the code in this folder.
    package var withFaults: ApiTable {
        func row<Served: FaultableApi>(of _: Served.Type) -> Row {
            Row(Faulty<Served>.self, needs: permissions(of: Served.key))
        }
        return adding(
            Self.faultable.map { row(of: $0) }
                + [Row(ControlFaults.self, needs: [.alter(.cluster)])])
    }
}
