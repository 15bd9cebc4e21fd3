import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import LogEngine
import Queues

/// Builds a ShareFetch response, merging the fetch result and the acknowledgement result of each partition.
///
/// A partition is listed only if it is new in the session, has records or an error, or had acknowledgements.
struct ShareFetchAnswer {
    private struct Entry {
        let target: ShareTarget
        var partition = ShareFetchResponse.Responses.Partitions()
        var slice: FileSlice?
        var leader: (id: Int32, epoch: Int32) = (0, 0)
    }

    private var entries: [Entry] = []
    private var places: [ShareTarget: Int] = [:]
    private var response = ShareFetchResponse()
    private let call: ShareCall

    init(_ reading: ShareFetchReading, _ acknowledgements: ShareAcknowledgements, _ call: ShareCall)
    {
        self.call = call
        response.acquisitionLockTimeoutMs = Int32(clamping: call.rules.lockMs)
        for part in reading.parts where part.isNew || part.failure != nil || part.records != nil {
            update(part.target, after: part.failure) { entry in
                entry.partition.errorCode = part.failure?.code.rawValue ?? 0
                entry.partition.errorMessage = part.failure?.message
                entry.partition.acquiredRecords = part.records?.ranges.map { .init($0) } ?? []
                entry.slice = part.records?.slice
            }
        }
        for part in acknowledgements.parts {
            update(part.target, after: part.failure) { entry in
                guard let failure = part.failure else { return }
                entry.partition.acknowledgeErrorCode = failure.code.rawValue
                entry.partition.acknowledgeErrorMessage = failure.message
            }
        }
    }

    private mutating func update(
        _ target: ShareTarget, after failure: ShareFailure?, _ change: (inout Entry) -> Void
    ) {
        let place = places[target] ?? entries.count
        if place == entries.count {
            places[target] = place
            entries.append(Entry(target: target))
        }
        change(&entries[place])
        guard failure != nil, entries[place].leader.epoch <= 0 else { return }
        entries[place].leader = call.leader(of: target, after: failure, &response.nodeEndpoints)
    }

    consuming func reply() -> Reply {
        var slices: [FileSlice] = []
        // Clients expect each topic once, so its partitions must be adjacent. Two entries need no sorting for that.
        if entries.count > 2 { entries = entries.sorted { $0.target.topicID < $1.target.topicID } }
        for var entry in entries {
            if response.responses.last?.topicId != entry.target.topicID {
                response.responses.append(
                    ShareFetchResponse.Responses(topicId: entry.target.topicID))
            }
            entry.partition.partitionIndex = entry.target.partition
            entry.partition.currentLeader.leaderId = entry.leader.id
            entry.partition.currentLeader.leaderEpoch = entry.leader.epoch
            entry.partition.records = entry.slice.map { .spliced(byteCount: $0.count) } ?? .empty
            if let slice = entry.slice {
                slices.append(slice)
                let loop: LoopContext = call.context.loop
                loop.count(
                    slice.count, of: call.context.connection,
                    in: loop.image.topics[entry.target.topicID], areRead: true)
                loop.sample(
                    .init(bytesOut: Int64(slice.count)), of: call.context.connection,
                    in: loop.image.topics[entry.target.topicID], entry.target.partition)
            }
            let last = response.responses.count - 1
            response.responses[last].partitions.append(entry.partition)
        }
        return call.context.reply(response, slices: slices)
    }
}

extension ShareFetchResponse.Responses.Partitions.AcquiredRecords {
    fileprivate init(_ range: AcquiredRange) {
        self.init()
        firstOffset = range.offsets.lowerBound
        lastOffset = range.offsets.upperBound - 1
        deliveryCount = range.deliveryCount
    }
}
