import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// What a leader answers.
extension ReplicaFetcher: FetchReceiver {
    /// Takes the response to a request, unless a newer one was sent meanwhile.
    func take(_ result: Result<PeerReply<FetchResponse>, PeerFailure>, of request: Int) {
        let isCurrent = state.withLock { state in
            guard state.request == request, !state.isStopped else { return false }
            state.request = nil
            state.isReading = true
            if case .success = result { state.unansweredMs = 0 }
            return true
        }
        guard isCurrent else { return }
        if case .success = result { context.noteAnswer(of: leader) }
        switch result {
        case .success(let reply) where reply.response.errorCode == 0: read(reply, to: request)
        case .success, .failure: fail()
        }
        state.withLock { $0.isReading = false }
        proceed()
    }

    /// Backs off, longer after each failure; then all partitions are named again.
    private func fail() {
        let now = context.clock()
        let end = state.withLock { state in
            state.session.reset()
            state.failures += 1
            let backoff = Backoff(
                firstMs: 20, maxMs: min(context.settings.fetchBackoffMs, 20_480))
            let delayMs = backoff.delayMs(afterFailures: state.failures)
            state.pausedUntil = now.advanced(byMilliseconds: delayMs)
            return state.pausedUntil
        }
        context.network.wake(at: end)
    }

    private func read(_ reply: PeerReply<FetchResponse>, to request: Int) {
        var appended: [Appended] = []
        state.withLock { state in
            swap(&appended, &state.spareAppended)
            state.failures = 0
            state.pausedUntil = nil
            state.session.answered(id: reply.response.sessionId)
        }
        for topic in reply.response.responses {
            for partition in topic.partitions {
                let key = PartitionKey(topic: topic.topicId, partition: partition.partitionIndex)
                let (followed, position) = state.withLock { state in
                    (state.partitions[key], state.session.position(of: key))
                }
                guard let followed, followed.afterRequest < request, let position else { continue }
                if let end = take(partition, from: position, in: reply, of: key, followed) {
                    appended.append((key, followed, end))
                } else if context.settings.prefersSameRack
                    || partition.logStartOffset > position.startOffset.rawValue
                {
                    reportPosition(of: key, followed)
                }
            }
        }
        store(appended)
        appended.removeAll(keepingCapacity: true)
        state.withLock { swap(&appended, &$0.spareAppended) }
    }

    /// Tells the leader with the next fetch that its high watermark and its start are known here.
    private func reportPosition(of key: PartitionKey, _ followed: Followed) {
        let position = followed.replica.fetchPosition(in: followed.epoch)
        state.withLock { state in
            guard state.copies(key, as: followed), state.session.position(of: key) != nil
            else { return }
            state.session.set(position, for: key)
        }
    }

    /// Requests a sync of the appended records, and delays the next fetch until they are stored.
    func store(_ appended: [Appended]) {
        guard !appended.isEmpty else { return }
        let checkAt = context.clock().advanced(byMilliseconds: Self.storedCheckMs)
        let isFirst = state.withLock { state in
            for (key, followed, end) in appended where state.copies(key, as: followed) {
                state.unstored[key] = end
            }
            defer { state.checksStoredAt = state.checksStoredAt ?? checkAt }
            return state.checksStoredAt == nil
        }
        if isFirst { context.network.wake(at: checkAt) }
        for (_, followed, _) in appended { followed.replica.requestSync(wakes: false) }
        appended[0].1.replica.syncs.wake()
        // A sync may have ended before anybody waited for it.
        for (key, followed, end) in appended where followed.replica.hasStored(end) {
            stored(key, before: end)
        }
    }

    /// Takes what the leader says of a partition.
    ///
    /// - Returns: the end of the log, if records were appended.
    private func take(
        _ partition: FetchResponse.Responses.Partitions, from position: Replica.FetchPosition,
        in reply: PeerReply<FetchResponse>, of key: PartitionKey, _ followed: Followed
    ) -> Offset? {
        switch ErrorCode(rawValue: partition.errorCode) {
        case .none: break
        case .offsetOutOfRange where partition.logStartOffset >= 0:
            let start = Offset(rawValue: partition.logStartOffset)
            truncate(key, followed, from: position, at: .outOfRange(leaderStart: start))
            return nil
        case .offsetOutOfRange:
            fail(key, followed, because: "the leader answers \(ErrorCode.offsetOutOfRange)")
            askForStart(key, followed, from: position)
            return nil
        case .offsetMovedToTieredStorage:
            // What it must know of the end of the tier may have to be loaded first. It asks again at once
            // then, or the tier may have another end each time.
            backOff(key, followed)
            let start = followed.replica.startBehindTier { [weak self, epoch = followed.epoch] in
                self?.resume(key, in: epoch)
            }
            if let start { truncate(key, followed, from: position, at: start) }
            return nil
        case let error:
            // Mostly the leader has a newer image than this broker, or an older one.
            fail(key, followed, because: "the leader answers \(error)")
            return nil
        }
        guard partition.divergingEpoch.epoch < 0 else {
            let end = EpochEnd(
                epoch: LeaderEpoch(rawValue: partition.divergingEpoch.epoch),
                endOffset: Offset(rawValue: partition.divergingEpoch.endOffset))
            let divergence = followed.replica.divergence(at: end, from: position, as: context.node)
            truncate(key, followed, from: position, at: divergence)
            return nil
        }
        let start = Offset(rawValue: partition.logStartOffset)
        let purge = PurgeMark(
            end: Offset(rawValue: partition.purge.endOffset), digest: partition.purge.digest)
        guard !followed.replica.mustCopyAnew(from: purge, at: position.offset) else {
            if followed.replica.isInSync(context.node) {
                backOff(key, followed)
            } else {
                truncate(key, followed, from: position, at: .purged(leaderStart: start))
            }
            return nil
        }
        let records = reply.bytes(of: partition.records)
        if followed.replica.isThrottled(as: context.node) {
            throttle(key, followed, records.count)
        }
        // A follower that producers wait for is never below the high watermark.
        if position.offset.rawValue < partition.highWatermark {
            let now = context.clock()
            let delay = context.balancerThrottle.delayMs(
                after: records.count, of: key, from: position.offset.rawValue,
                highWatermark: partition.highWatermark, at: now)
            if delay > 0 {
                pause(key, in: followed.epoch, until: now.advanced(byMilliseconds: delay))
            }
        }
        let told = Replica.LeaderPosition(
            highWatermark: Offset(rawValue: partition.highWatermark), startOffset: start,
            purge: purge)
        guard let base = position.base(ofStraddling: records) else {
            return append(records, from: position.offset, told, to: key, followed)
        }
        // The leader would refuse a fetch from there, so these records follow the truncation.
        truncate(key, followed, from: position, at: .purged(leaderStart: base)) { [weak self] in
            _ = self?.append(records, from: base, told, to: key, followed)
        }
        return nil
    }

    /// - Returns: the end of the log, if records were appended.
    private func append(
        _ records: ArraySlice<UInt8>, from offset: Offset, _ told: Replica.LeaderPosition,
        to key: PartitionKey, _ followed: Followed
    ) -> Offset? {
        do throws(ReplicaError) {
            return try followed.replica.append(
                fetched: records, from: offset, in: followed.epoch, told, now: context.wallTime)
        } catch {
            context.faults.logFault(of: followed.replica)
            if case .log(.full) = error {
                let end = context.clock().advanced(byMilliseconds: Self.longPauseMs)
                pause(key, in: followed.epoch, until: end)
            } else {
                fail(key, followed, because: "\(error)")
            }
            return nil
        }
    }

    /// Begins anew where the leader's log does; Apache Kafka does not say that in its answer to a fetch.
    private func askForStart(
        _ key: PartitionKey, _ followed: Followed, from position: Replica.FetchPosition
    ) {
        guard let addresses = context.addresses(of: leader),
            state.withLock({ $0.askedStarts.insert(key).inserted })
        else { return }
        let replica = followed.replica
        context.network.send(
            ListOffsetsRequest(startsOf: [(replica.partition, replica.topicID, followed.epoch)]),
            over: ConnectionKey(to: .node(leader), for: .copies), to: addresses,
            timeoutMs: context.settings.socketTimeoutMs, minimumVersion: 4
        ) { [weak self] result in
            guard let self else { return }
            state.withLock { _ = $0.askedStarts.remove(key) }
            // A member of the in-sync set gives up only what the leader has deleted.
            guard let start = (try? result.get())?.response.offsets[replica.partition],
                start >= .zero,
                start > position.offset || !replica.isInSync(context.node)
            else { return }
            truncate(key, followed, from: position, at: .outOfRange(leaderStart: start))
        }
    }

    /// Pauses a partition that was not copied; a failure that lasts is logged once, and tried more rarely.
    private func fail(
        _ key: PartitionKey, _ followed: Followed, because reason: @autoclosure () -> String
    ) {
        let now = context.clock()
        let verdict = state.withLock { $0.partitionFailures.note(key, at: now) }
        guard verdict != .recent else { return backOff(key, followed) }
        pause(key, in: followed.epoch, until: now.advanced(byMilliseconds: Self.longPauseMs))
        guard verdict == .beginsToLast else { return }
        context.faults.log.warning(
            "cannot copy a partition from its leader; it is tried again every second",
            [
                "partition": "\(followed.replica.partition)", "leader": "\(leader)",
                "reason": reason(),
            ])
    }

    /// Fetches a throttled partition no more until the rate allows it.
    private func throttle(_ key: PartitionKey, _ followed: Followed, _ byteCount: Int) {
        let now = context.clock()
        context.throttle.take(byteCount)
        guard !context.allowsThrottled(at: now) else { return }
        pause(key, in: followed.epoch, until: now.advanced(byMilliseconds: Self.throttleMs))
    }

    /// How long a throttled partition is left out before the rate is checked again.
    private static let throttleMs: Int64 = 500

    private func truncate(
        _ key: PartitionKey, _ followed: Followed, from position: Replica.FetchPosition,
        at divergence: Replica.Divergence, then refill: @escaping @Sendable () -> Void = {}
    ) {
        // The truncation ends the pause; if it is not done by then, the leader says the same again.
        pause(
            key, in: followed.epoch,
            until: context.clock().advanced(byMilliseconds: Self.maxTruncationMs))
        context.truncate(
            Truncation(
                replica: followed.replica, divergence: divergence, position: position,
                done: { [weak self] in
                    refill()
                    self?.resume(key, in: followed.epoch)
                }))
    }

    /// Ends the pause of a partition, and fetches it from where its log ends now.
    func resume(_ key: PartitionKey, in epoch: LeaderEpoch) {
        pause(key, in: epoch, until: context.clock())
        interrupt()
    }

    /// Leaves a partition out for a moment.
    ///
    /// The moment is short while its epoch is new: the leader is about to learn of it, and producers wait.
    private func backOff(_ key: PartitionKey, _ followed: Followed) {
        let now = context.clock()
        let backoffMs = min(1 + now.milliseconds(since: followed.since) / 4, Self.maxBackoffMs)
        pause(key, in: followed.epoch, until: now.advanced(byMilliseconds: backoffMs))
    }

    /// How long a partition waits for its truncation; then it is fetched again, and the leader repeats the divergence.
    private static let maxTruncationMs: Int64 = 60_000
    /// The limit on the back-off, which grows from 1 ms with the age of the epoch; producers may be waiting.
    private static let maxBackoffMs: Int64 = 50
    /// The pause after a failure that a quick retry would only repeat, with the same records sent again.
    private static let longPauseMs: Int64 = 1000
}
