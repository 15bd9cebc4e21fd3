import ClusterGroups
import ClusterMetadata
import ClusterReplication
import ClusterShares
import Configuration
import KafkaProtocol
import LogEngine
import Queues
import Syscalls

/// Acquires records for a ShareFetch from the partitions of its session.
///
/// `acquire` locks records for the consumer. `settle` then waits until the share state that the delivery depends on is
/// stored. Records whose state cannot be stored are released, and left out of the response.
struct ShareFetchReading {
    struct Part {
        let target: ShareTarget
        /// Whether no earlier fetch of the session has read it.
        let isNew: Bool
        var failure: ShareFailure?
        var records: (slice: FileSlice, ranges: [AcquiredRange], revision: Int)?
        fileprivate var reader: ShareReader?
    }

    private(set) var parts: [Part]
    /// The objects whose changes make another attempt worthwhile.
    private(set) var watched: [ObjectIdentifier] = []
    private(set) var byteCount: Int = 0
    private var demand: Demand
    private let maxBytes: Int

    /// Errors that a client cannot fix by retrying or by refreshing its metadata.
    private static let lasting: [ErrorCode] = [
        .unknownServerError, .kafkaStorageError, .corruptMessage,
    ]

    /// Rotates the order of the partitions with each fetch, so that none starves.
    init(of session: ShareSession, _ demand: Demand, maxBytes: Int) {
        let count = maxBytes > 0 ? session.targets.count : 0
        parts = (0..<count).map { place in
            let index = (place + session.turn) % count
            return Part(target: session.targets[index], isNew: index >= count - session.newCount)
        }
        self.demand = demand
        self.maxBytes = maxBytes
    }

    /// Acquires records if the partitions have `minBytes` together, and returns whether the fetch can stop waiting.
    mutating func acquire(minBytes: Int, _ call: ShareCall) -> Bool {
        watched = []
        for index in parts.indices {
            attempt(index) { reading throws(ShareFailure) in try reading.open(index, call) }
        }
        if minBytes <= 1 || hasEnough(minBytes, in: call.context.loop) {
            watched = []
            var filesLeft: Int = call.context.loop.descriptors.maxFilesOfReply
            for index in parts.indices
            where demand.maxRecords > 0 && byteCount < maxBytes && filesLeft > 0 {
                attempt(index) { reading throws(ShareFailure) in try reading.acquire(index, call) }
                if parts[index].records != nil { filesLeft -= 1 }
            }
        }
        for part in parts { part.reader?.partition.proceed(now: call.context.loop.now) }
        // A fetch that waits for a coordinator, or for others to finish their records, does not watch its replica. So it
        // learns of a new leader from the next image.
        if byteCount == 0 { watched.append(ObjectIdentifier(call.context.loop.imageWatch)) }
        // Without records, the fetch ends early only if all partitions have failed, as in Kafka. After a lasting error
        // it waits even then, because the client would only repeat the request at once.
        return byteCount > 0
            || parts.allSatisfy { $0.failure.map { !Self.lasting.contains($0.code) } ?? false }
    }

    private mutating func attempt(_ index: Int, _ body: (inout Self) throws(ShareFailure) -> Void) {
        guard parts[index].failure == nil else { return }
        do { try body(&self) } catch {
            parts[index].failure = error
            parts[index].reader = nil
        }
    }

    private mutating func open(_ index: Int, _ call: ShareCall) throws(ShareFailure) {
        let target = parts[index].target
        let loop = call.context.loop
        let replica = try call.replica(of: target)
        guard parts[index].reader == nil else { return }
        let partition = try call.queues.open(
            SharePartitionKey(call.consumer, target), of: replica, call.rules, on: loop.broker,
            now: loop.now)
        parts[index].reader = ShareReader(partition, isNew: parts[index].isNew)
    }

    private mutating func hasEnough(_ minBytes: Int, in loop: LoopContext) -> Bool {
        var missing = minBytes
        for case let reader? in parts.lazy.map(\.reader) where missing > 0 {
            missing -= reader.availableBytes(upTo: missing, tell: loop.mailbox) ?? missing
            watched += [
                ObjectIdentifier(reader.partition), ObjectIdentifier(reader.partition.replica),
            ]
        }
        return missing <= 0
    }

    private mutating func acquire(_ index: Int, _ call: ShareCall) throws(ShareFailure) {
        while let reader = parts[index].reader {
            switch outcome(of: reader, call) {
            case .records(let slice, let ranges, let revision):
                parts[index].records = (slice, ranges, revision)
                byteCount += slice.count
                demand.note(ranges, call.rules)
                // As in Kafka, a fetch that has waited for states to load ends with the first partition's records.
                if reader.hasAwaitedLoad { demand.maxRecords = 0 }
                return
            case .nothing(let objects): return watched += objects
            case .needsStart: continue
            case .failed(let failure): throw failure
            case .outdated:
                parts[index].reader = nil
                try open(index, call)
            }
        }
    }

    private func outcome(of reader: ShareReader, _ call: ShareCall) -> ShareReader.Outcome {
        let loop = call.context.loop
        let replica = reader.partition.replica
        do throws(ReplicaError) {
            let outcome = try reader.acquire(
                demand, maxBytes: maxBytes - byteCount,
                mayBeReplaced: loop.image.brokers.count > 1, now: loop.now, tell: loop.mailbox)
            if case .needsStart = outcome {
                _ = replica.progress(tell: loop.mailbox)
                reader.begin(
                    at: try reader.partition.settings?.offsetReset.start(in: replica, loop))
            }
            return outcome
        } catch .awaitsTier, .offsetNotAvailable {
            return .nothing(watching: [ObjectIdentifier(replica)])
        } catch {
            return .failed(ShareFailure(error.code))
        }
    }

    /// Returns whether the share state of all acquired records is stored, so that the response can be sent.
    ///
    /// Records are released if their write has failed or, with `isLast`, is still pending.
    mutating func settle(isLast: Bool, in loop: LoopContext) -> Bool {
        watched = []
        for index in parts.indices {
            guard let records = parts[index].records, let partition = parts[index].reader?.partition
            else { continue }
            let isStored = try? partition.hasStored(records.revision, tell: loop.mailbox)
            guard isStored != true else { continue }
            if isStored == false, !isLast {
                watched.append(partition.callWatch)
            } else {
                partition.undo(records.ranges, of: demand.owner)
                parts[index].records = nil
                byteCount = byteCount - records.slice.count
            }
        }
        return watched.isEmpty
    }

    /// Releases all records that this fetch has acquired.
    func undo() {
        for part in parts {
            if let records = part.records {
                part.reader?.partition.undo(records.ranges, of: demand.owner)
            }
        }
    }
}

extension ShareOffsetReset {
    /// The offset at which a share group starts in a partition; nil for the end of the log.
    fileprivate func start(in replica: Replica, _ loop: LoopContext) throws(ReplicaError) -> Offset?
    {
        switch self {
        case .latest: return nil
        case .earliest: return try replica.offset(for: .earliest)?.offset
        case .byDuration(let milliseconds):
            let time: Timestamp = max(
                loop.wallTime.earlier(byMilliseconds: milliseconds), Timestamp(rawValue: 0))
            return try replica.offset(
                for: .timestamp(time), expandingTo: loop.memory.maxExpandedBytes,
                taking: { loop.memory.expand(to: $0) })?.offset
        }
    }
}
