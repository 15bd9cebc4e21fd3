import Bytes
import ClusterBroker
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Syscalls
import Text

/// Tells all brokers again and again what to copy, and notes how far they are.
///
/// A broker copies the partitions that it leads. It ends when its lease does, so a command that is killed leaves
/// nothing running.
final class MirrorLeaders {
    private let target: KafkaClient
    private let source: ClusterAccess
    private let board: MirrorOverview
    /// Bytes per second for all brokers together.
    private let rate: Int?
    /// How long a trouble may last while nothing is copied; nil for ever.
    private let timeoutMs: Int64?
    /// When records were copied last, or nothing went wrong.
    private var lastSuccess = Instant.now()
    private var order = DescribeProducersRequest.Mirror()
    private var brokers: [Int32] = []
    /// When each broker last had records to copy; at first all count.
    private var lastBusy: [Int32: Instant] = [:]
    /// What went wrong in the last round, and is not said again.
    private var troubles: Set<String> = []

    private static let roundMs = 200
    private static let busyMs: Int64 = 3000

    init(
        of target: KafkaClient, from source: ClusterAccess, board: MirrorOverview, connections: Int,
        rate: Int?, givesUp: Bool
    ) {
        self.target = target
        self.source = source
        self.board = board
        self.rate = rate
        timeoutMs = givesUp ? Int64(source.timeoutMs) : nil
        var random = SystemRandomNumberGenerator()
        order.id = .random(using: &random)
        order.connections = Int32(connections)
        order.leaseMs = max(source.timeoutMs, 10_000)
    }

    /// Renews the orders until the board says stop, and then ends them.
    func run() {
        while !board.isStopped {
            round()
            Thread.sleep(milliseconds: Self.roundMs)
        }
        (order.leaseMs, order.topics, order.source) = (0, [], MirrorSource())
        for broker in brokers { _ = try? target.mirror(order, at: broker) }
    }

    private func round() {
        var (reports, found) = ([MirrorOverview.Report](), [String]())
        do throws(ClientError) {
            brokers = try target.metadata(of: []).brokers.map(\.nodeId)
            order.source = try source.forBrokers()
            order.topics = board.topics
            order.bytesPerSecond = rate.map { Int64(max(1, $0 / busyCount())) } ?? -1
            reports = brokers.compactMap { report(of: $0, noting: &found) }
        } catch {
            found.append(error.message)
        }
        board.note(reports)
        let idle = board.firstWaiting.map { "no broker copies \($0); it may have no leader" }
        if found.isEmpty && idle == nil || reports.contains(where: { $0.byteCount > 0 }) {
            lastSuccess = .now()
        }
        tell(Set(found), or: idle)
    }

    private func tell(_ found: Set<String>, or idle: String?) {
        for trouble in found.subtracting(troubles).sorted() {
            Notice.print("\(trouble); trying again")
        }
        troubles = found
        guard let timeoutMs, Instant.now().milliseconds(since: lastSuccess) > timeoutMs,
            let first = found.min() ?? idle
        else { return }
        board.fail(Failure(first, advice: "--timeout SECONDS waits longer."))
    }

    /// Among how many brokers the rate is shared.
    private func busyCount() -> Int {
        let now = Instant.now()
        for broker in brokers where lastBusy[broker] == nil { lastBusy[broker] = now }
        return max(1, lastBusy.values.count { now.milliseconds(since: $0) < Self.busyMs })
    }

    private func report(of broker: Int32, noting troubles: inout [String]) -> MirrorOverview.Report?
    {
        do throws(ClientError) {
            let report = try target.mirror(order, at: broker)
            let isBehind = report.partitions.contains { $0.copiedOffset < $0.sourceEndOffset }
            if isBehind || report.byteCount > 0 { lastBusy[broker] = .now() }
            troubles += report.partitions.compactMap(\.errorMessage).map { message in
                let lacksRight = message.contains("\(ErrorCode.topicAuthorizationFailed)")
                return "broker \(broker) cannot copy: \(message)"
                    + (lacksRight ? "; the user of the old cluster needs READ on the topic" : "")
            }
            return report
        } catch .refused(.clusterAuthorizationFailed, _, _) {
            board.fail(
                Failure(
                    "the cluster of --bootstrap does not let this user copy records: it needs CLUSTER_ACTION",
                    advice:
                        "`strom acl add --allow USER --operation cluster_action --cluster` allows it."
                ))
            return nil
        } catch {
            troubles.append(error.message)
            return nil
        }
    }
}
