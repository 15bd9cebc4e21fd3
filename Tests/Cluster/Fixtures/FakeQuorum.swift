import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import SimulationCore
import StorageSimulation
import Syscalls
import Telemetry
import Testing
@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata

/// A log of metadata in memory, that commits nothing.
final class FakeQuorum: MetadataQuorum {
    let records = Lock<[MetadataRecord]>([])

    var nextOffset: Offset { Offset(rawValue: Int64(records.withLock { $0.count })) }

    func append(
        _ more: [MetadataRecord], at base: Offset, in epoch: LeaderEpoch, now: Timestamp
    ) throws(ClusterError) -> Offset? {
        records.withLock { records in
            records += more
            return Offset(rawValue: Int64(records.count - 1))
        }
    }

    func requestCommit() {}
}
