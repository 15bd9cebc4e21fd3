import KafkaMessages

/// What brokers coordinate, numbered as on the wire.
package enum Coordinated: Int8, Sendable {
    case group = 0
    case transaction = 1
    /// The key is `group:topic id:partition`.
    case shareState = 2

    /// The noun for error messages.
    fileprivate var noun: String {
        switch self {
        case .group: "group"
        case .transaction: "transactional ID"
        case .shareState: "share partition"
        }
    }
}

extension KafkaClient {
    /// The broker that coordinates a key.
    package func coordinator(
        of kind: Coordinated, _ key: String
    ) throws(ClientError) -> Int32 {
        try retrying { () throws(ClientError) in
            let request: FindCoordinatorRequest = .init(
                key: key, keyType: kind.rawValue, coordinatorKeys: [key])
            let response = try ask(request)
            if let found = response.coordinators.first {
                try check(found.errorCode, "\(kind.noun) \(key)", found.errorMessage)
                return found.nodeId
            }
            try check(response.errorCode, "\(kind.noun) \(key)", response.errorMessage)
            return response.nodeId
        }
    }

    /// The keys that each broker coordinates, without those that have no coordinator now or are refused.
    package func coordinators(of kind: Coordinated, _ keys: [String]) throws(ClientError) -> [Int32:
        [String]]
    {
        let requests: [FindCoordinatorRequest] = keys.map {
            FindCoordinatorRequest(key: $0, keyType: kind.rawValue, coordinatorKeys: [$0])
        }
        var found: [Int32: [String]] = [:]
        for (key, response) in zip(keys, try ask(each: requests))
        where response.coordinators.first?.errorCode ?? response.errorCode == 0 {
            found[response.coordinators.first?.nodeId ?? response.nodeId, default: []].append(key)
        }
        return found
    }

    /// Collects the lists of the brokers that may coordinate with an internal topic.
    ///
    /// A broker that has left all its in-sync sets of that topic coordinates nothing, and is not asked: it may be lost.
    func lists<Entry>(
        ofCoordinatorsIn topic: String, _ list: (Int32) throws(ClientError) -> [Entry]
    ) throws(ClientError) -> [Entry] {
        try retrying { () throws(ClientError) in
            let known: MetadataResponse = try metadata(of: [topic])
            let partitions: [MetadataResponse.Topics.Partitions] = known.topics.flatMap(
                \.partitions)
            let absent: Set<Int32> = Set(partitions.flatMap(\.replicaNodes))
                .subtracting(partitions.flatMap(\.isrNodes))
            var entries: [Entry] = []
            for broker in known.brokers where !absent.contains(broker.nodeId) {
                entries += try list(broker.nodeId)
            }
            return entries
        }
    }
}
