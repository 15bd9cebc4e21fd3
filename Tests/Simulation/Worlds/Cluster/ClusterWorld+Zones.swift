internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import LogTier
internal import SimulationCore
internal import StorageSimulation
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

    /// ZR4 and ZR6, with new clients in a cluster without faults.
    func settleRelays() throws {
        guard let relays = stage.relays, let store, let wals = diskless?.checker else { return }
        clients?.end()
        try wait("a broker still sends plain bytes", breaking: "ZR4") {
            try create(NewTopic(name: "calm", partitionCount: 3))
            return images.allSatisfy { $0.topics["calm"] != nil }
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
    }
}
