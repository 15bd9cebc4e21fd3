import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing
@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import KafkaGateway

extension CreateTopicsRequest.Topics {
    init(_ name: String, partitions: Int32 = 1) {
        self.init()
        self.name = name
        numPartitions = partitions
        replicationFactor = 1
    }
}

extension MetadataRequest.Topics {
    init(_ name: String) {
        self.init()
        self.name = name
    }
}

extension DescribeTopicPartitionsRequest.Topics {
    init(_ name: String) {
        self.init()
        self.name = name
    }
}
