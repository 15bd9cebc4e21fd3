import Bytes
import ClusterMetadata
import Commands
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Syscalls

/// Repeatedly sends all brokers the list of topics to copy, and records their progress.
///
/// The records do not pass through this command: each broker copies the partitions that it leads. A request is a lease,
/// and the broker stops when that expires, so a command that is killed leaves nothing running.
final class MirrorLeaders {
    private let target: KafkaClient
    private let source: ClusterAccess
    private let overview: MirrorOverview
    /// Bytes per second for all brokers together.
    private let rate: Int?
    /// How long errors may last while nothing is copied; nil for no limit.
    private let timeoutMs: Int64?
    private let copiesSchemas: Bool
    /// When records were copied last, or nothing went wrong.
    private var lastSuccess = Instant.now()
    private var request = DescribeProducersRequest.Mirror()
    private var brokers: [Int32] = []
    /// When each broker last had records to copy; at first all count.
    private var lastBusy: [Int32: Instant] = [:]
    /// The errors of the last round, which are not printed again.
    private var errors: Set<String> = []

    /// The pause between rounds, far shorter than the lease of at least 10 seconds.
    private static let roundMs = 200
    /// How long a broker keeps its share of the rate after it last had records to copy.
    private static let busyMs: Int64 = 3000

    init(
        of target: KafkaClient, from source: ClusterAccess, overview: MirrorOverview,
        connections: Int,
        rate: Int?, givesUp: Bool, copiesSchemas: Bool
    ) {
        self.target = target
        self.source = source
        self.overview = overview
        self.rate = rate
        self.copiesSchemas = copiesSchemas
        timeoutMs = givesUp ? Int64(source.timeoutMs) : nil
        var random = SystemRandomNumberGenerator()
        request.id = .random(using: &random)
        request.connections = Int32(connections)
        request.deletionDelayMs = overview.deletionDelayMs
        request.leaseMs = max(source.timeoutMs, 10_000)
    }

    /// Renews the leases until the command stops, and then cancels them.
    func run() {
        while !overview.isStopped {
            round()
            Thread.sleep(milliseconds: Self.roundMs)
        }
        request.leaseMs = 0
        request.topics = []
        request.source = MirrorSource()
        for broker in brokers { _ = try? target.mirror(request, at: broker) }
    }

    private func round() {
        var reports: [MirrorOverview.Report] = []
        var found: [String] = []
        do throws(ClientError) {
            brokers = try target.metadata(of: []).brokers.map(\.nodeId)
            request.source = try source.forBrokers()
            request.topics = overview.topics
            request.schemasEnd = try copiedSchemas()?.rawValue ?? -1
            request.gap = overview.gap
            request.bytesPerSecond = rate.map { Int64(max(1, $0 / busyCount())) } ?? -1
            reports = brokers.compactMap { report(of: $0, noting: &found) }
        } catch {
            found.append(error.message)
        }
        overview.note(reports)
        let idle = overview.firstWaiting.map { "no broker copies \($0); it may have no leader" }
        if found.isEmpty && idle == nil || reports.contains(where: { $0.byteCount > 0 }) {
            lastSuccess = .now()
        }
        notify(Set(found), or: idle)
    }

    /// How far `_schemas` is copied; nil if records do not wait for it, because this cluster keeps schemas of its own.
    ///
    /// The other cluster may make the topic at any moment, so records also wait for it before it has a copy.
    private func copiedSchemas() throws(ClientError) -> Offset? {
        let name: String = SchemasTopic.name
        guard copiesSchemas else { return nil }
        if request.topics.contains(where: { $0.name == name }) {
            return overview[PartitionName(name, 0)]?.next ?? .zero
        }
        guard try target.metadata(of: [name]).topics.first?.errorCode == 0 else { return .zero }
        // A user who may not read its mark cannot copy it either.
        do throws(ClientError) {
            return try MirrorMark(of: name, in: target)?.isClosed == true ? .zero : nil
        } catch .refused(.topicAuthorizationFailed, _, _) {
            return nil
        }
    }

    private func notify(_ found: Set<String>, or idle: String?) {
        for message in found.subtracting(errors).sorted() {
            Notice.print("\(message); trying again")
        }
        errors = found
        guard let timeoutMs, Instant.now().milliseconds(since: lastSuccess) > timeoutMs,
            let first = found.min() ?? idle
        else { return }
        overview.fail(Failure(first, advice: "--timeout SECONDS waits longer."))
    }

    /// Among how many brokers the rate is shared.
    private func busyCount() -> Int {
        let now = Instant.now()
        for broker in brokers where lastBusy[broker] == nil { lastBusy[broker] = now }
        return max(1, lastBusy.values.count { now.milliseconds(since: $0) < Self.busyMs })
    }

    private func report(of broker: Int32, noting errors: inout [String]) -> MirrorOverview.Report? {
        do throws(ClientError) {
            let report = try target.mirror(request, at: broker)
            let isBehind = report.partitions.contains { $0.copiedOffset < $0.sourceEndOffset }
            if isBehind || report.byteCount > 0 { lastBusy[broker] = .now() }
            errors += report.partitions.compactMap(\.errorMessage).map { message in
                let lacksRight = message.contains("\(ErrorCode.topicAuthorizationFailed)")
                return "broker \(broker) cannot copy: \(message)"
                    + (lacksRight ? "; the user of the old cluster needs READ on the topic" : "")
            }
            return report
        } catch .refused(.clusterAuthorizationFailed, _, _) {
            overview.fail(
                Failure(
                    "the cluster of --bootstrap does not let this user copy records: it needs CLUSTER_ACTION",
                    advice:
                        "`strom acl add --allow USER --operation cluster_action --cluster` allows it."
                ))
            return nil
        } catch {
            errors.append(error.message)
            return nil
        }
    }
}
