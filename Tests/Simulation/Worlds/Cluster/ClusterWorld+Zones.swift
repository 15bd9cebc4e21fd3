internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import LogTier
import QuorumSimulation
internal import SimulationCore
internal import StorageSimulation
import Syscalls
internal import Telemetry

/// Brokers in three zones, and clients that are relayed to the leaders in the others.
extension ClusterWorld {
    /// Deletes or damages some relay objects, and resets connections between brokers.
    func disturbRelays() {
        guard stage.relays != nil else { return }
        if random.happens(0.3) {
            stage.later(within: 0..<300_000) { [stage] in stage.resetRelays() }
        }
        guard let store, let relayObjects = diskless?.checker.folder.relayObjects else { return }
        let chance = random.pick([0, 0, 0, 0.1])
        note("parcels are lost or damaged: \(chance)")
        store.spoilUploads(under: relayObjects, chance: chance)
    }

    /// ZR4 and ZR6 to ZR9, with new clients in a cluster without faults.
    func settleRelays() throws {
        guard let relays = stage.relays, let store, let wals = diskless?.checker else { return }
        clients?.end()
        try wait("a broker still sends plain bytes", breaking: "ZR4") {
            try create(NewTopic(name: "calm", partitionCount: 3))
            try create(NewTopic(name: "plain", partitionCount: 1))
            return images.allSatisfy { $0.topics["calm"] != nil && $0.topics["plain"] != nil }
                && nodes.allSatisfy {
                    $0.broker?.alerts.all(of: .failingStore).contains { $0.subject == "relay" }
                        == false
                }
        }
        // Requests that are under way may still ask for plain bytes.
        try pass(600)
        relays.isStoreSound = true
        let older = Set(store.objects.keys)
        let topic = SharedTopic("calm", in: images[0], minInsyncReplicas: 1, producers: 800..<801)
        let calm = RecordClients(of: topic, readers: 1, checkers.records, on: stage)
        calm.begin()
        try pass(500)
        try settle(calm)
        func isRelayObject(_ key: String) -> Bool { key.hasPrefix(wals.folder.relayObjects) }
        _ = store.takeMovedBytes()
        try wait("parcels stay", breaking: "ZR6") {
            !store.objects.keys.contains { isRelayObject($0) && !older.contains($0) }
        }
        let moved = store.takeMovedBytes().keys.filter(isRelayObject)
        try hold("ZR6", moved.isEmpty, "idle relays have uploaded \(moved)")
        calm.end()
        relays.isStoreSound = false
        try checkPlainProducer(store, spoiling: wals.folder.relayObjects)
    }

    /// A producer without idempotence, in another zone than its leader, meets a quota, a bad store and a failing relay.
    private func checkPlainProducer(_ store: SimulatedStore, spoiling relayObjects: String) throws {
        func partition() -> PartitionImage? { images[0].topics["plain"]?.partition(0) }
        let home = RelayChecker.zone(of: max(partition()?.leader ?? 1, 1))
        let producer = PlainProducer(
            of: SharedTopic("plain", in: images[0], minInsyncReplicas: 1),
            in: random.pick(RelayChecker.zones.filter { $0 != home }), on: stage)
        func write() throws {
            producer.write()
            try wait(
                "a client with a zone has no way after \(producer.nextNumber) records: \(producer.outcome)",
                breaking: "ZR8"
            ) { !producer.isWaiting }
        }
        try write()
        let epoch = partition()?.leaderEpoch
        try setQuota(random.pick([1500, 1e9]))
        store.spoilUploads(under: relayObjects, chance: random.pick([0, 0.5]))
        let first = producer.nextNumber
        for _ in 0..<3 {
            producer.burst(random.number(in: 1..<12))
            try pass(random.number(in: 1..<120))
        }
        // A client without a zone loses such records too when its leader changes.
        try wait("records with acks=0 are lost: \(producer.begun)", breaking: "ZR9") {
            producer.begun.drop { $0 < first }.elementsEqual(first..<producer.nextNumber)
                || partition()?.leaderEpoch != epoch
        }
        store.spoilUploads(under: "", chance: 0)
        try setQuota(nil)
        try write()
        guard let way = producer.route.flatMap({ stage.listener(at: $0.address) }),
            let target = way.relayTarget,
            let leader = nodes.first(where: { $0.id == target })
        else { return }
        fail(machines[way.machine], toward: leader)
        let start = producer.begun.count
        for _ in 0..<2 { try write() }
        endFaults()
        try pass(1800)
        let order = producer.begun[start...]
        try hold(
            "ZR7", order.elementsEqual(order.sorted()),
            "a relay has delivered an old write: \(order)")
    }

    /// Freezes a relay, isolates it, or cuts its link to one leader.
    private func fail(_ relay: ClusterNode, toward leader: ClusterNode) {
        let kind = random.number(in: 0..<4)
        note("the relay \(relay.name) fails in the way \(kind)")
        switch kind {
        case 0: pause(relay)
        case 1: stage.state.withLock { $0.network.isolate(relay.index) }
        case 2: stage.state.withLock { $0.network.cut(from: relay.index, to: leader.index) }
        default: stage.state.withLock { $0.network.cut(from: leader.index, to: relay.index) }
        }
    }

    private func setQuota(_ bound: Double?) throws {
        guard let node = nodes.first(where: { $0.broker?.controller.isActive == true }),
            let life = node.life
        else { return }
        let change = QuotaAlteration(
            [.init("client-id", PlainProducer.name)], [("producer_byte_rate", bound)])
        _ = try? life.broker.controller.alterClientQuotas([change], now: life.wallTime)
        try follow(node, life)
        try pass(100)
    }
}
