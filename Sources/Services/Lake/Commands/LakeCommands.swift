import Configuration
import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Answers the questions of clients about one table, on any broker; it takes to the committer what only that knows.
struct LakeCommands: Sendable {
    let lake: Lake
    let committers: Committers
    let dropped: DroppedTables

    /// The pause before a committer that has failed, or none, is asked again.
    private static let pauseMs: Int64 = 100

    private var work: LakeWork { lake.work }

    /// Any thread may call it.
    func answer(_ question: LakeQuestion, _ request: AskLakeRequest, _ done: @escaping Reply) {
        let time = work.next(Int64(request.timeoutMs))
        guard question != .flush else { return flush(request, during: time, done) }
        let image = lake.broker.image
        let table = image.lakeTables.named(request.table)
        let topic = table.map { image.topics[$0.topicID] } ?? image.topics[request.table]
        switch (question, table) {
        case (.verify, let table?) where table.pointer.shape.isUpsert && table.history == nil:
            KeyVerification(Inspection(of: table, in: lake, during: time, done)).begin()
        case (.drop, let table?) where table.history != nil:
            done(
                AskLakeResponse(
                    LakeFault(
                        .invalidRequest, "a history goes only with its table, \(table.baseName)")))
        case (.verify, let table?):
            Verification(Inspection(of: table, in: lake, during: time, done)).begin()
        case (.drop, let table?): work.run { drop(table, during: time, done) }
        case (.status, _) where table != nil || topic.flatMap(image.tableSettings) != nil:
            status(of: table, topic, request, done)
        default: done(AskLakeResponse(.noTable(request.table)))
        }
    }

    // MARK: Flush

    private func flush(
        _ request: AskLakeRequest, during time: Range<Instant>, _ done: @escaping Reply
    ) {
        let image = lake.broker.image
        guard let topic = image.topics[request.table], image.tableSettings(of: topic) != nil else {
            let fault = LakeFault(
                .unknownTopicOrPartition, "there is no topic \(request.table) with strom.lake")
            return done(AskLakeResponse(request.isForwarded ? .passing(fault.reason) : fault))
        }
        let take: Reply = { response in
            guard let fault = response.fault else {
                return awaitPointer(of: topic, in: response, during: time, done)
            }
            guard fault.mayPass, !request.isForwarded, work.now < time.upperBound else {
                return done(response)
            }
            work.wait(until: { false }, during: work.next(Self.pauseMs)) { _ in
                flush(request, during: time, done)
            }
        }
        let leader = topic.partition(0)?.leader ?? -1
        if leader == lake.broker.nodeID, let committer = committers.committer(of: topic, in: lake) {
            committer.flush(take)
        } else if leader < 0 || leader == lake.broker.nodeID || request.isForwarded {
            take(AskLakeResponse(.passing("partition 0 has no leader that is ready")))
        } else {
            forward(
                request, to: leader, withinMs: time.upperBound.milliseconds(since: work.now), take)
        }
    }

    private func awaitPointer(
        of topic: TopicImage, in response: AskLakeResponse, during time: Range<Instant>,
        _ done: @escaping Reply
    ) {
        let version = response.tables.first?.version ?? 0
        work.wait(
            until: {
                lake.broker.image.lakeTables[topic: topic.id]?.pointer.version ?? 0 >= version
            },
            during: time
        ) { isThere in
            let late = LakeFault(.requestTimedOut, "this broker does not see the commit yet")
            done(isThere ? response : AskLakeResponse(late))
        }
    }

    private func forward(
        _ request: AskLakeRequest, to node: Int32, withinMs milliseconds: Int64,
        _ done: @escaping Reply
    ) {
        var request = request
        (request.isForwarded, request.timeoutMs) = (true, Int32(clamping: max(milliseconds, 0)))
        lake.send(request, to: node, done)
    }

    // MARK: Status

    private func status(
        of table: LakeTable?, _ topic: TopicImage?, _ request: AskLakeRequest,
        _ done: @escaping Reply
    ) {
        let image = lake.broker.image
        guard
            let entry = table.map({ TableStatus($0, in: image) })
                ?? topic.map({ TableStatus(new: $0, in: image) })
        else { return done(AskLakeResponse(.noTable(request.table))) }
        let waitMs = Int64(request.timeoutMs) / 2
        let describe: @Sendable (String?) -> Void = { complaint in
            var partial = entry
            partial.lastError = complaint ?? "the lake's threads wait for the store, or are busy"
            let answer = work.answer(within: waitMs, orElse: partial) { (entry: TableStatus) in
                var response = AskLakeResponse()
                response.tables = [entry]
                done(response)
            }
            entry.complete(of: table, topic, complaint: complaint, in: lake, answer)
        }
        guard let topic, entry.isFilled else { return describe(nil) }
        guard entry.committer >= 0 else { return describe("partition 0 has no leader") }
        guard entry.committer != lake.broker.nodeID, !request.isForwarded else {
            return describe(committers.committer(of: topic, in: lake)?.complaint)
        }
        forward(request, to: entry.committer, withinMs: waitMs * 3 / 4) { response in
            if let fault = response.fault { describe(fault.reason) } else { done(response) }
        }
    }

    // MARK: Drop

    /// Answers when readers no longer find the table; its files go soon after.
    private func drop(_ table: LakeTable, during time: Range<Instant>, _ done: @escaping Reply) {
        var response = AskLakeResponse()
        response.tables = [TableStatus(table, in: lake.broker.image)]
        let isGone: @Sendable () -> Bool = {
            lake.broker.image.lakeTables[table.id]?.state ?? .dropped == .dropped
        }
        lake.broker.alterLake(
            .drop(table: table.id),
            work.continuing { [response] (verdict: LakeVerdict) in
                if case .refused(let reason) = verdict {
                    return done(AskLakeResponse(LakeFault(.invalidRequest, reason)))
                }
                work.wait(until: isGone, during: time) { isGone in
                    dropped.hurry()
                    let late = LakeFault(.requestTimedOut, "no controller has confirmed the drop")
                    done(isGone ? response : AskLakeResponse(late))
                }
            })
    }
}

extension LakeFault {
    static func noTable(_ name: String) -> LakeFault {
        LakeFault(.unknownTopicOrPartition, "there is no table \(name)")
    }
}
