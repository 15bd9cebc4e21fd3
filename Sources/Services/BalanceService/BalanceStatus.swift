import ClusterMetadata
import Configuration
import KafkaMessages
import Telemetry

/// The balancer's state, plan and counters, for DescribeBalance and the metrics.
struct BalanceStatus: Sendable {
    enum State: String, CaseIterable {
        case off, paused, watching, planned, moving, balanced
    }

    static let metrics: [Metric] = [
        Metric(
            "strom_balance_state", .gauge, by: "state",
            help: "1 for the state of the balancer, on the controller that runs it."),
        Metric(
            "strom_balance_pending_moves", .gauge,
            help: "Partitions that the balancer moves or plans to move."),
        Metric(
            "strom_balance_busiest_ratio", .gauge, by: "load",
            help:
                "The highest disk use or traffic of a broker, divided by the mean, at the last plan."
        ),
        Metric(
            "strom_balance_moves_total", .counter,
            help: "Changes of a partition's replicas or leader that the balancer has begun."),
        Metric(
            "strom_balance_moved_bytes_total", .counter,
            help: "Bytes of the replicas that the balancer has begun to copy."),
    ]

    var state: State = .off
    var detail: String = ""
    /// Nil while the balancer cannot plan.
    var plan: [PlannedMove]?
    /// The brokers for which the plan was made.
    var brokers: [Int32] = []
    var pendingCount: Int = 0
    var moveCount: Int64 = 0
    var movedBytes: Int64 = 0
    private var ratios: [(load: String, ratio: Double)] = []

    mutating func measure(_ layout: ClusterLayout) {
        var traffic: [Int32: Double] = [:]
        for partition in layout.partitions {
            traffic[partition.replicas[0], default: 0] += partition.traffic
        }
        func ratio(_ load: (ClusterLayout.Broker) -> Double) -> Double {
            let loads = layout.brokers.values.map(load)
            let sum = loads.reduce(0, +)
            return sum > 0 ? (loads.max() ?? 0) * Double(loads.count) / sum : 1
        }
        ratios = [
            ("disk", ratio { Double($0.bytes) / Double($0.capacity) }),
            ("traffic", ratio { traffic[$0.id] ?? 0 }),
        ]
    }

    /// Builds the response; with `includesPlan` it lists the planned moves that are not finished.
    func response(includesPlan: Bool, in image: MetadataImage) -> DescribeBalanceResponse {
        var response: DescribeBalanceResponse = .init(state: state.rawValue, detail: detail)
        guard includesPlan, let plan, brokers == image.liveBrokers.map(\.id) else {
            return response
        }
        response.hasPlan = true
        for move in plan {
            guard let partition = image.topics[partition: move.key],
                !image.definition(of: move.topic).isPinned,
                partition.staying == (partition.removing.isEmpty ? move.from : move.to)
            else { continue }
            response.steps.append(
                DescribeBalanceResponse.Steps(
                    topicId: move.key.topic, partition: move.key.partition, replicas: move.from,
                    newReplicas: move.to, sizeBytes: move.bytes))
        }
        return response
    }

    func write(to page: inout MetricsPage) {
        page.begin(Self.metrics[0])
        for each in State.allCases where state != .off && each != .off {
            page.sample(each.rawValue, value: each == state ? 1 : 0)
        }
        page.begin(Self.metrics[1])
        page.sample(value: Int64(pendingCount))
        page.begin(Self.metrics[2])
        for (load, ratio) in ratios { page.sample(load, number: ratio) }
        page.begin(Self.metrics[3])
        page.sample(value: moveCount)
        page.begin(Self.metrics[4])
        page.sample(value: movedBytes)
    }
}
