internal import BrokerSimulation
internal import ClusterBroker
internal import ClusterMetadata
internal import KafkaMessages
internal import KafkaProtocol
internal import SimulationCore
internal import Syscalls

/// Nodes that hear of changes late while they serve clients, and share groups that subscribe right after a change (SH5).
extension ClusterWorld {
    func delayMetadata(of node: ClusterNode) {
        guard lateness?.happens(0.1) == true,
            let delayMs = lateness?.pick([0, 0, 50, 300] as [Int64])
        else { return }
        note("the metadata of node \(node.index + 1) is late by \(delayMs) ms")
        stage.state.withLock { $0.metadataDelaysMs[node.index] = delayMs }
    }

    /// Sets `earliest` for a new group, subscribes as soon as that is acknowledged, and never fetches.
    func subscribeInHaste() {
        guard let queue, queue.hastyGroups.count < 20, lateness?.happens(0.3) == true else {
            return
        }
        let group: String = "hasty-\(queue.hastyGroups.count)"
        self.queue?.hastyGroups.append(group)
        var setting = IncrementalAlterConfigsRequest.Resources.Configs()
        setting.name = "share.auto.offset.reset"
        setting.value = "earliest"
        var resource = IncrementalAlterConfigsRequest.Resources()
        resource.resourceType = ConfigResource(.group, group).kind.rawValue
        resource.resourceName = group
        resource.configs = [setting]
        var change = IncrementalAlterConfigsRequest()
        change.resources = [resource]
        var join = ShareGroupHeartbeatRequest()
        join.groupId = group
        join.memberId = "member"
        join.subscribedTopicNames = queue.topics.map(\.name)
        stage.findLeader(of: 0, of: queue.coordinators) { [stage, change, join] route in
            guard let coordinator = route?.address else { return }
            stage.request(change) { response in
                guard response?.responses.first?.errorCode == 0 else { return }
                stage.request(join, to: coordinator) { _ in }
            }
        }
    }

    /// Notes the groups that a broker without a controller may begin by the default.
    func noteUnconfirmedGroups(at life: SimulatedProcess) {
        let lacking: [String] =
            queue?.hastyGroups.filter {
                life.broker.image.overrides(of: ConfigResource(.group, $0)).isEmpty
            } ?? []
        guard !lacking.isEmpty, life.broker.core.hasLostController else { return }
        queue?.unconfirmedGroups.formUnion(lacking)
    }

    /// Checks that no such group has a start: with `earliest`, only its first fetch chooses one.
    func checkHastyGroups(of queue: QueueClients) throws {
        for group in queue.hastyGroups where !queue.unconfirmedGroups.contains(group) {
            let starts = Lock<[Int64]?>(nil)
            try wait("the offsets of \(group) are not told") {
                askForOffsets(of: group, at: queue.coordinators) { found in
                    starts.withLock { $0 = found?.map(\.startOffset) ?? $0 }
                }
                return starts.withLock { $0 != nil }
            }
            let found: [Int64] = starts.withLock { $0 ?? [] }
            try hold("SH5", found.allSatisfy { $0 <= 0 }, "\(group) begins at \(found)")
        }
    }
}
