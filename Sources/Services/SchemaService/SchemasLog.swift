import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import SchemaRegistry
import ServiceToolkit

/// How far a broker has read `_schemas`, with the facts that detect whether the log has changed since.
typealias LogPosition = AskRegistryRequest.Position
/// The committed batches after a position, or the log's first ones if the log does not continue that position.
typealias LogPage = AskRegistryResponse.Page

/// The partition of `_schemas` as a broker's image shows it.
struct SchemasLog {
    let topicID: Uuid
    let partition: PartitionImage
    /// This broker's replica, if it has one.
    let replica: Replica?
    /// How often the topic may have lost records.
    let losses: Int32
    /// Why the topic can take no changes.
    ///
    /// It is read all the same, because consumers need their schemas.
    let topicProblem: RegistryFailure?

    private static let pageBytes = 1 << 20

    /// Nil if there is no such topic.
    init?(on broker: BrokerCore) {
        let image = broker.image
        guard let topic = image.topics[SchemasTopic.name], let first = topic.partition(0) else {
            return nil
        }
        topicID = topic.id
        partition = first
        replica = broker.replica(of: topic.id, 0)
        losses = SchemasTopic.losses(in: image)
        topicProblem = Self.flaw(of: topic, on: broker).map { .permanent(.storeFailed($0)) }
    }

    private static func flaw(of topic: TopicImage, on broker: BrokerCore) -> String? {
        let count = topic.partitions.count
        if count > 1 {
            return "The topic _schemas has \(count) partitions, and the registry needs one"
        }
        if broker.configuration(of: topic).cleanupPolicy == .compact { return nil }
        return "The topic _schemas would lose old schemas; run "
            + "`strom config set --topic _schemas cleanup.policy=compact`"
    }

    /// Returns the lowest epoch that a leader must have to serve the page after a position.
    func epoch(for position: LogPosition) -> LeaderEpoch {
        let seen = position.topicId == topicID ? LeaderEpoch(rawValue: position.lastEpoch) : .none
        return max(partition.leaderEpoch, seen)
    }

    /// Reads as the leader in `epoch` or later, so that no acknowledged record comes after the page's committed end.
    func page(after position: LogPosition, leadingSince epoch: LeaderEpoch) throws(RegistryFailure)
        -> LogPage
    {
        guard replica?.hasTakenOver(since: epoch) == true else { throw .noLeader }
        return try page(after: position)
    }

    /// Reads what this broker's replica knows to be committed.
    func page(after position: LogPosition) throws(RegistryFailure) -> LogPage {
        guard let replica else { throw .noLeader }
        var request = ReadRequest()
        request.maxBytes = Self.pageBytes
        request.allowsFollower = true
        if position.topicId == topicID {
            request.lastFetchedEpoch = LeaderEpoch(rawValue: position.lastEpoch)
            let result = replica.read(at: Offset(rawValue: position.nextOffset), request)
            // It is asked after the read, so that it covers the tombstones that the read has missed.
            let purged: Offset = replica.uncompactedStarts.tombstones
            if result.continues(position, purgedBefore: purged.rawValue) {
                return try page(of: result, isFirst: false, purgedBefore: purged)
            }
        }
        request.lastFetchedEpoch = .none
        let purged: Offset = replica.uncompactedStarts.tombstones
        return try page(
            of: replica.read(at: replica.status.startOffset, request), isFirst: true,
            purgedBefore: purged)
    }

    private func page(of result: ReadResult, isFirst: Bool, purgedBefore purged: Offset)
        throws(RegistryFailure) -> LogPage
    {
        if let error = result.error { throw RegistryFailure(error) }
        if result.awaitsTier { throw RegistryFailure(.awaitsTier) }
        var page: LogPage = .init(
            topicId: topicID, startOffset: result.logStartOffset.rawValue,
            purgeEnd: purged.rawValue, isFirst: isFirst, committedEnd: result.highWatermark.rawValue
        )
        do throws(ReadError) {
            page.batches = try CommittedPage(result).bytes
        } catch {
            throw .transient(.storeFailed("The topic _schemas gives no records: \(error.cause)"))
        }
        return page
    }
}

extension ReadResult {
    /// Whether the reader can continue from its position.
    ///
    /// It cannot if the log has lost records that the reader has applied, or has purged tombstones that it has not
    /// read.
    fileprivate func continues(_ position: LogPosition, purgedBefore purged: Int64) -> Bool {
        switch error {
        case .unknownLastFetchedEpoch?, .log(.outOfRange)?: return false
        case _?: return true
        case nil:
            return divergingEpoch == nil && logStartOffset.rawValue == position.startOffset
                && (purged <= position.nextOffset || purged == position.purgeEnd)
        }
    }
}
