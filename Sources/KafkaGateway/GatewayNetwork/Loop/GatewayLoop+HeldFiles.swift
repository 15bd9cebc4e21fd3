internal import ClusterBroker
internal import Configuration
internal import EventLoop
internal import KafkaGateway
internal import LogEngine
internal import Syscalls
internal import Telemetry

/// Takes files back from clients that do not read their replies.
///
/// A reply keeps its files open until it is sent. A paused consumer would therefore keep the room of a deleted topic,
/// and its descriptors, for as long as it stays connected. Half a reply cannot be taken back, so the connection is
/// closed, and the client fetches again.
extension GatewayLoop {
    /// With the sweeps before and after it, a deleted file is gone within a minute.
    private static let maxDeletedMs: Int64 = 45_000
    /// A client that reads takes some bytes within this time.
    private static let maxUnreadMs: Int64 = 2000

    /// Closes the connections whose replies keep what others need; each sweep calls it.
    func closeFileHolders() {
        let senders: [ClientConnection] = connections.values.filter { !$0.outgoing.isEmpty }
        guard !senders.isEmpty else { return }
        let isFull: Bool = context.broker.disks.diskFaults.contains { $0.fault == .full }
        let delayMs: Int64 = TopicConfiguration(broker: context.configuration.layers)
            .fileDeleteDelayMs
        let graceMs: Int64 = isFull ? 0 : min(delayMs, Self.maxDeletedMs)
        for connection in senders {
            if connection.keepsDeletedFiles(forMs: graceMs) {
                connection.close(because: .deletedFiles)
            } else if events.now.milliseconds(since: connection.lastActive) > Self.maxUnreadMs,
                connection.outgoing.hasFiles, !context.broker.disks.descriptors.relieve()
            {
                connection.close(because: .descriptors)
            }
        }
    }
}

extension ClientConnection {
    /// Whether replies that had a deleted file at an earlier call, at least `milliseconds` ago, are still not sent.
    fileprivate func keepsDeletedFiles(forMs milliseconds: Int64) -> Bool {
        if let deletedFiles, outgoing.sentCount < deletedFiles.sentCount {
            return loop.events.now.milliseconds(since: deletedFiles.since) >= milliseconds
        }
        let last: Int? = outgoing.replies[outgoing.first...].lastIndex {
            $0?.slices.contains { $0.file.isDeleted } == true
        }
        deletedFiles = last.map { (loop.events.now, outgoing.sentCount + $0 - outgoing.first + 1) }
        return false
    }
}
