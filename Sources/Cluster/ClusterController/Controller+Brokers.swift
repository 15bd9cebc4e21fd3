package import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
package import Syscalls

extension Controller {
    /// Registers a broker that has started, fenced, and takes from it all that it led.
    ///
    /// No broker leads twice in one leader epoch across a restart: what it had appended and lost
    /// could be other bytes at the same epoch and offset (log-format.md, *Epochs*).
    ///
    /// It is for the controller's own broker, about which nothing is to be checked; others use
    /// ``register(_:at:now:)``.
    ///
    /// - Returns: the broker's epoch: the offset of the registration.
    package func register(
        _ broker: Registration, now: Timestamp
    ) throws(ClusterError) -> Decision<Int64> {
        try register(broker, now: now) { _ in nil }
    }

    /// Registers a broker that has started, if it may take part.
    ///
    /// A broker that asks again, because it did not hear the answer, gets the same epoch. The
    /// sessions say whether an earlier incarnation may be alive. Its data directories do not: they can be copied.
    ///
    /// With `isSuccessor` the address of the earlier incarnation has shown that it has ended.
    ///
    /// - Returns: the broker's epoch.
    /// - Throws: ``ClusterError/duplicateBroker``, ``ClusterError/invalidRegistration(_:)``, or
    ///   ``ClusterError/unsupported(_:)`` for a finalized feature that the broker cannot do.
    package func register(
        _ broker: Registration, isSuccessor: Bool = false, at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> Decision<Int64> {
        let known = sessions.withLock { $0 }
        let decision = try register(broker, now: now) { draft in
            guard let earlier = draft.image.brokers[broker.id],
                earlier.incarnation != broker.incarnation
            else { return broker.validationError(in: draft.image) }
            let session = known.state(
                of: earlier, at: instant,
                timeoutMs: draft.configuration.membership.sessionTimeoutMs)
            let hasEnded =
                session == .ended
                || session == .disconnected && (isSuccessor || broker.hasPlace(of: earlier))
            return hasEnded ? broker.validationError(in: draft.image) : .duplicateBroker
        }
        sessions.withLock { $0.begin(broker.id, epoch: decision.value, at: instant) }
        return decision
    }

    private func register(
        _ broker: Registration, now: Timestamp, unless refusal: (Draft) -> ClusterError?
    ) throws(ClusterError) -> Decision<Int64> {
        typealias Registered = (epoch: Int64, hasCrashed: Bool)
        if broker.losses.isRestored {
            let isNew = try decide(now: now) { draft in
                refusal(draft) == nil
                    && draft.image.brokers[broker.id]?.incarnation != broker.incarnation
            }.value
            if isNew { try declareRestore(for: broker.id, now: now) }
        }
        let decision = try decide(now: now) { draft -> Result<Registered, ClusterError> in
            if let error = refusal(draft) { return .failure(error) }
            let hasCrashed = draft.image.brokers[broker.id].map(broker.followsCrash) ?? false
            let epoch = draft.register(broker, after: formatted)
            if broker.hasAbandonedHistory || broker.losses.isRestored {
                draft.skipProducerIDs(for: broker.id, epoch: epoch, now: now)
            }
            return .success((epoch, hasCrashed))
        }
        let (epoch, hasCrashed) = try decision.value.get()
        let offset = try decideInPieces(now: now) { draft in
            guard let image = draft.image.brokers[broker.id], image.epoch == epoch, image.isFenced
            else { return false }
            return draft.arrangeDiskless()
                || draft.withdraw(restarted: broker, hasCrashed: hasCrashed)
        }
        return Decision(value: epoch, offset: max(decision.offset, offset))
    }

    /// Lets a broker take part again, and gives it the partitions that nobody leads.
    package func unfence(
        _ id: Int32, epoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Decision<Void> {
        let check = try decide(now: now) { draft in
            draft.checkEpoch(of: id, epoch) ?? draft.unfence(id, epoch: epoch)
        }
        if let error = check.value { throw error }
        let offset = try decideInPieces(now: now) { draft in draft.electMissingLeaders() }
        return Decision(value: (), offset: max(check.offset, offset))
    }

    /// Forgets a broker that takes no part any more, and will not come back.
    ///
    /// Where others are in sync with what it held, it is in sync no more. A node that is leaving, and has neither a
    /// replica nor a vote, is decommissioned: it may still run, and need not be a broker. `observed` are the directories
    /// with which it has fetched the metadata; nil if it votes.
    package func unregister(
        _ id: Int32, observed: [Uuid]? = nil, now: Timestamp
    ) throws(ClusterError) -> Decision<Void> {
        let check = try decide(now: now) { draft in draft.unregister(id, observed: observed) }
        if let error = check.value { throw error }
        let offset = try decideInPieces(now: now) { draft in draft.withdraw(id) }
        return Decision(value: (), offset: max(check.offset, offset))
    }
}

extension Draft {
    /// Registers a broker.
    ///
    /// - Returns: its epoch.
    fileprivate mutating func register(_ broker: Registration, after formatted: [MetadataRecord])
        -> Int64
    {
        endOpenTransaction()
        addFirstRecords(formatted)
        // A broker that is left alone by a migration does not finish it.
        let migration = (image.brokers[broker.id]?.features ?? []).filter {
            $0 == .migration && image.isMigrating
        }
        let features =
            broker.features
            + migration.filter { !broker.features.areOfKafka && !broker.features.contains($0) }
        if broker.id == configuration.nodeID, !features.contains(.migration) {
            finalizeFeatures(for: broker.id)
        }
        followMinInSync()
        let before = image.brokers[broker.id]
        let isRepeated = before?.incarnation == broker.incarnation
        let epoch = isRepeated ? before?.epoch : nil
        // Cordons hold until the first heartbeat of the new incarnation says otherwise.
        let cordoned: [Uuid] = before?.cordonedDirectories.filter(broker.directories.contains) ?? []
        let next = BrokerImage(
            id: broker.id, incarnation: broker.incarnation,
            epoch: epoch ?? offsetOfNextRecord.rawValue, endpoints: broker.endpoints,
            rack: broker.rack, directories: broker.directories, features: features,
            isFenced: isRepeated ? before?.isFenced ?? true : true,
            isInControlledShutdown: isRepeated && before?.isInControlledShutdown == true,
            cordonedDirectories: cordoned, relayPorts: broker.relayPorts,
            settings: image.clusterVersion >= 5 ? broker.settings : RegisteredSettings())
        if next != before { add(.registerBroker(RegisterBrokerRecord(next))) }
        return next.epoch
    }

    /// Ends a transaction that another controller has left open, and whose records never counted: what
    /// follows would not count either.
    mutating func endOpenTransaction() {
        guard image.openTransaction != nil else { return }
        let record: AbortTransactionRecord = .init(reason: "Controller failover")
        add(.abortTransaction(record))
    }

    /// A broker alone takes on what this build can do and its last incarnation could not; with others it is
    /// an administrator's decision, and so is a level that was lowered since.
    private mutating func finalizeFeatures(for broker: Int32) {
        guard image.brokers.allSatisfy({ $0.key == broker }) else { return }
        finalizeFirstLevels()
        guard configuration.membership.upgradesFeatures,
            image.controllers.keys.allSatisfy({ $0 == broker })
        else { return }
        let before = image.brokers[broker]?.features ?? []
        for (name, level) in SupportedFeature.finalizedAtBirth
        where image.features[name, default: 0] < level
            && before.versions(of: name).upperBound < level
        {
            setLevel(of: name, to: level)
        }
    }

    /// What is wrong with an epoch that somebody says a broker has; nil for nothing.
    func checkEpoch(of broker: Int32, _ epoch: Int64) -> ClusterError? {
        image.brokers[broker]?.epoch == epoch ? nil : .staleBrokerEpoch
    }

    /// Changes a registration.
    mutating func change(
        _ broker: BrokerImage, _ fill: (inout BrokerRegistrationChangeRecord) -> Void
    ) {
        var record: BrokerRegistrationChangeRecord = .init(
            brokerId: broker.id, brokerEpoch: broker.epoch)
        fill(&record)
        add(.brokerRegistrationChange(record))
    }

    fileprivate mutating func unfence(_ id: Int32, epoch: Int64) -> ClusterError? {
        guard let broker = image.brokers[id] else { return .staleBrokerEpoch }
        change(broker) { $0.fenced = -1 }
        return nil
    }

    fileprivate mutating func unregister(_ id: Int32, observed: [Uuid]?) -> ClusterError? {
        let broker = image.brokers[id]
        if image.mode(of: id) == .leaving, let observed, !holdsSomething(id) {
            decommission(id, metadataDirectories: observed)
        } else if broker == nil {
            return .brokerNotRegistered(id)
        } else if broker?.isFenced == false {
            return .invalidRequest(
                "Broker id \(id) takes part in the cluster; stop it before it is unregistered.")
        }
        forgetMode(of: id)
        guard let broker else { return nil }
        let record: UnregisterBrokerRecord = .init(brokerId: id, brokerEpoch: broker.epoch)
        add(.unregisterBroker(record))
        return nil
    }
}
