import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import KafkaMessages
package import KafkaProtocol
import Raft
import Syscalls

/// How far the metadata log is committed.
///
/// The records of every request that was already answered are below that offset, even if the controller has changed.
extension BrokerCore {
    /// Finds out how far the metadata is committed; `done` gets nil, on any thread, if no controller says it in time.
    package func readMetadataEnd(
        withinMs milliseconds: Int64, _ done: @escaping @Sendable (Offset?) -> Void
    ) {
        guard !decidesAlone else { return done(image.end) }
        let now: Instant = clock()
        readMetadataEnd(during: now..<now.advanced(byMilliseconds: milliseconds), done)
    }

    func readMetadataEnd(during time: Range<Instant>, _ done: @escaping @Sendable (Offset?) -> Void)
    {
        guard clock() < time.upperBound else { return done(nil) }
        let again: @Sendable (BrokerCore) -> Void = { $0.readMetadataEnd(during: time, done) }
        guard !controller.isActive else {
            // A new controller has the changes of its predecessor before it may publish them.
            let end: Offset = controller.latestImage.offset.advanced(by: 1)
            return mayBeDeposed ? retry(since: time.lowerBound, again) : done(end)
        }
        let fetch = quorum.state.withLock { state in
            RaftRequest.Fetch(
                epoch: state.node.election.epoch, replica: nil, log: state.node.log.tip,
                highWatermark: LogOffset(rawValue: .max), waitMs: 0)
        }
        // A deposed voter with its metadata in the store can live on behind another connection to the same address.
        let purpose: ConnectionKey.Purpose =
            configuration.diskless.isMetadataInTier ? .forwarding : .controller
        member.ask(FetchRequest(fetch, from: member.identity), of: quorum, for: purpose) {
            [weak self] result in
            let partition = (try? result.get())?.responses.only?.partitions.only
            if let partition, partition.errorCode == 0, partition.highWatermark > 0 {
                return done(Offset(rawValue: partition.highWatermark))
            }
            guard let self else { return done(nil) }
            retry(since: time.lowerBound, again)
        }
    }

    /// Whether this node takes itself for the controller, while the other voters may have elected another.
    var mayBeDeposed: Bool {
        let now: Moment = Moment(clock())
        return controller.isActive && !quorum.state.withLock { $0.node.holdsLease(at: now) }
    }

    /// Tries again after an eighth of the time so far: a handover takes milliseconds, and an outage minutes.
    func retry(since start: Instant, _ again: @escaping @Sendable (BrokerCore) -> Void) {
        member.later(withinMs: 1 + clock().milliseconds(since: start) / 8) { [weak self] in
            self.map(again)
        }
    }
}
