import ClusterBroker
import ClusterMetadata
import Iceberg
import KafkaMessages
import KafkaProtocol
import Syscalls

/// What both kinds of verification share: the turn, the deadline, the questions to leaders, and the findings.
///
/// The steps follow each other, so only one thread uses it at a time.
final class Inspection: @unchecked Sendable {
    let table: LakeTable
    let lake: Lake
    let memory: HeldMemory
    var findings: AskLakeResponse.Findings = AskLakeResponse.Findings()
    private let deadline: Instant
    private let done: Reply

    /// A leader is asked again, because it may have changed, or its connection may be older than its process.
    private static let mostFailures: Int = 8
    private static let pauseMs: Int64 = 250

    init(of table: LakeTable, in lake: Lake, during time: Range<Instant>, _ done: @escaping Reply) {
        (self.table, self.lake, self.done, deadline) = (table, lake, done, time.upperBound)
        memory = HeldMemory(in: lake.work.memory)
    }

    /// An inherited table may have later commits of its own cluster.
    var followsPointer: Bool { table.state != .inherited }

    /// The topic, while the table's rows are its records.
    var topic: TopicImage? {
        table.state == .active ? lake.broker.image.topics[table.topicID] : nil
    }

    /// Loads the table for the first step; any thread may call it.
    func begin(_ step: @escaping @Sendable (TableMetadata, TableFolder) throws(LakeFault) -> Void) {
        lake.checks.take { [self] in
            attempt { () throws(LakeFault) in
                let (folder, metadata) = try lake.store.load(table)
                if metadata.offsets != table.pointer.positions.map(\.nextOffset.rawValue),
                    followsPointer
                {
                    note("the table's metadata names other offsets than its pointer")
                }
                try step(metadata, folder)
            }
        }
    }

    /// Goes on with another step, unless the time is up.
    func run(_ step: @escaping @Sendable () throws(LakeFault) -> Void) {
        lake.work.run { [self] in attempt(step) }
    }

    /// Has a leader list the first of some offsets; `take` gets nil without a topic or without offsets.
    func list(
        _ question: LakeQuestion, _ offsets: Range<Int64>, of partition: Int32, failures: Int = 0,
        _ take: @escaping @Sendable (PartitionReport?) -> Void
    ) {
        guard let topic, !offsets.isEmpty else { return lake.work.run { take(nil) } }
        let start = LakeTable.Position(nextOffset: Offset(rawValue: offsets.lowerBound))
        let order = PartitionOrder(partition, of: topic, from: start, to: offsets.upperBound)
        let request = AskLakeRequest(question, timeoutMs: Lake.orderMs)
        lake.askLeaders(request, about: [order], of: topic) { [self] answers in
            attempt { () throws(LakeFault) in
                let report = answers[0].reports[0]
                guard let fault = report.fault else { return take(report) }
                let pause = lake.work.next(Self.pauseMs)
                guard fault.mayPass, failures < Self.mostFailures, pause.upperBound < deadline
                else { throw fault }
                lake.work.wait(until: { false }, during: pause) { [self] _ in
                    list(question, offsets, of: partition, failures: failures + 1, take)
                }
            }
        }
    }

    func note(_ problem: String) {
        guard findings.problems.count < 20, !findings.problems.contains(problem) else { return }
        findings.problems.append(problem)
    }

    /// Answers, with a problem for each count above zero.
    func conclude(_ counts: [(Int64, String)]) {
        for (count, problem) in counts where count > 0 {
            findings.problems.append("\(count) \(problem)")
        }
        var response = AskLakeResponse()
        response.findings = findings
        response.tables = [TableStatus(table, in: lake.broker.image)]
        finish(response)
    }

    /// Runs a step, and ends with its fault or when the time is up.
    private func attempt(_ step: () throws(LakeFault) -> Void) {
        do throws(LakeFault) {
            guard lake.work.now < deadline else {
                throw LakeFault(.requestTimedOut, "the table was not verified in time")
            }
            try step()
        } catch {
            finish(AskLakeResponse(error))
        }
    }

    private func finish(_ response: AskLakeResponse) {
        lake.checks.end()
        done(response)
    }
}
