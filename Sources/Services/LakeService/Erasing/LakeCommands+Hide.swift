import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import ServiceToolkit
import Syscalls

extension LakeCommands {
    /// A report to the controller may get lost, and is repeated after this time.
    private static let reportMs: Int64 = 500

    /// Adds the records of erased rows to a topic's deleted rows, so that readers do not get them from the log.
    func hide(_ request: AskLakeRequest, in topic: TopicImage, during time: Range<Instant>)
        async throws -> AskLakeResponse
    {
        var bytes: ArraySlice<UInt8> = request.hiddenRecords[...]
        guard let runs = OffsetRuns(reading: &bytes) else {
            throw LakeError(.invalidRequest, "the records are not valid")
        }
        let objection: String? =
            lake.broker.image.clusterVersion < DeletedRows.clusterLevel
            ? "that needs strom.cluster.version \(DeletedRows.clusterLevel)"
            : lake.broker.image.closure?.sentence
                ?? topic.objectionToDeletions(
                    under: lake.broker.configuration(of: topic), isErasure: true)?.reason
        if let objection { throw LakeError(.invalidRequest, objection) }
        // The caller's thread must not wait for the controller's disk.
        try await lake.runner.yield()
        while let old = lake.broker.image.topics[topic.id]?.deletedRows, lake.now < time.upperBound
        {
            let new: DeletedRows = old.adding(runs)
            guard new.fits else {
                throw LakeError(.invalidRequest, "they lie in too many places between other rows")
            }
            lake.broker.report(.deletedRows(new), of: topic.id)
            try await lake.runner.wait(during: lake.runner.next(Self.reportMs)) {
                lake.broker.image.topics[topic.id]?.deletedRows.revision != old.revision
            }
            guard lake.broker.image.topics[topic.id]?.hasStored(new) == true else { continue }
            var response: AskLakeResponse = AskLakeResponse()
            response.tables = [.init(version: new.revision)]
            return response
        }
        throw LakeError(.requestTimedOut, "no controller has confirmed the deletion")
    }
}
