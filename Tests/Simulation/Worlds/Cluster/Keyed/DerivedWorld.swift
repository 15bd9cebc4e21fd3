internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterReplication
internal import Configuration
internal import KafkaMessages
internal import KafkaProtocol
internal import KeyIndex
internal import LogEngine
internal import ServiceMessages
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// Three nodes with the faults of a ``ClusterWorld``, and a keyed table that is merged or, in odd seeds, rescaled.
///
/// The table has an index, old rows, an upsert table and its histories. In the end its log is compared with a model (MG1,
/// RS1, RS2, RS4), and lookups and the lake with its log. Every fifth seed is diskless, and half of all seeds
/// partition the upsert table. In a quarter, rows expire unless the table ignores deletes (MG3).
package final class DerivedWorld: SeededWorld {
    private typealias Rows = [String: (offset: Offset, value: String)]

    private let world: ClusterWorld
    /// Nil if the table is rescaled instead.
    private let model: MergeModel?
    private let isPartitioned: Bool
    private let expires: Bool
    /// Whether all rows must expire in the end, which needs right clocks; others are hours or days apart.
    private let expiresAll: Bool
    private var writers: [SimulatedKeyWriter] = []
    private var keys: HashedKeys
    /// The number of partitions that the operator has last asked for, and not cancelled.
    private var wantedCount: Int32 = 2
    private var counts: [String: Int] = [:]

    private static let name: String = "table"

    package var trace: [String] { world.trace }
    package var eventCounts: [String: Int] { counts }

    package init(seed: UInt64) throws {
        let world = try ClusterWorld(
            seed: seed, hasLake: true, isSmall: true, isDiskless: seed % 5 == 4)
        self.world = world
        isPartitioned = seed % 4 < 2
        model =
            seed % 2 == 1
            ? nil
            : MergeModel(
                engine: world.random.pick(MergeModel.engines),
                ignoresDeletes: world.random.happens(0.3))
        expires = seed % 4 == 2 && model?.ignoresDeletes == false
        expiresAll = expires && seed % 8 == 6
        if expiresAll { world.correctClocks() }
        keys = HashedKeys(partitionCount: 2) { [unowned world] in
            world.newestImage?.topics[Self.name]?.partitions.count
        }
    }

    private var topic: TopicImage? { world.newestImage?.topics[Self.name] }

    package func run(steps: Int) throws {
        try begin()
        world.hadFaults = true
        for step in 0..<steps {
            try world.pass(world.random.number(in: 10..<600))
            if model == nil, step > 2 { try operate() }
            world.causeFaults()
            if expiresAll { world.correctClocks() }
            try world.diskless?.takeStep(in: world)
            try world.changeLake()
            if isPartitioned { try world.changePartitioning(of: Self.name) }
        }
        try settle()
    }

    private func begin() throws {
        var own: [(name: String, value: String?)] = [
            ("strom.index", "key"), ("strom.keys.partitioner", "murmur2"),
            ("strom.changes", "true"),
            ("min.compaction.lag.ms", "0"),
        ]
        if let model {
            own += [
                ("strom.merge", model.engine),
                ("strom.deletes", model.ignoresDeletes ? "ignore" : "allow"),
            ]
            // The model reads all changes, and cannot know when compaction has purged a deleted version.
            own += [("retention.ms", "-1"), ("strom.merge.remember.deletes", "false")]
            if expires { own.append((TopicSettings.expiryName, "1000")) }
        }
        let tier = world.tierConfigs.filter { !["segment.ms", "retention.ms"].contains($0.name) }
        let new = NewTopic(
            name: Self.name, partitionCount: 2, replicationFactor: 3,
            configs: own + ClusterWorld.compactionConfigs + tier
                + world.upsertConfigs(isPartitioned: isPartitioned))
        let names: [String] = [
            Self.name + (model == nil ? "" : MergeInput.suffix), TopicName.transactionState,
        ]
        var topics: [SharedTopic] = []
        try world.wait("the topics are not made") {
            guard world.isSettled, let image = world.newestImage else { return false }
            try world.create(new, and: names[1])
            topics = names.filter { image.topics[$0] != nil }.map {
                SharedTopic($0, in: image, minInsyncReplicas: 1)
            }
            return topics.count == 2
        }
        writers = (0..<2).map {
            SimulatedKeyWriter(
                of: topics[0], partition: $0, coordinators: topics[1], hashed: keys, on: world.stage
            )
        }
        for writer in writers { writer.begin() }
        // With leaders of its own, the input is read over the network.
        guard model != nil, world.diskless == nil, world.random.happens(0.7) else { return }
        try move(
            TopicPartition(names[0], 0),
            to: world.nodes.shuffled(using: &world.random).prefix(2).map(\.id))
    }

    private func move(_ partition: TopicPartition, to brokers: [Int32]) throws {
        try world.atController { controller, now in
            _ = try? controller.reassign([Controller.Move(partition, to: brokers)], now: now)
        }
    }

    // MARK: Rescaling

    private func operate() throws {
        guard let topic else { return }
        if let attempt = topic.scaling?.attempt {
            guard world.random.happens(0.15) else { return }
            wantedCount = attempt.children.lowerBound
            counts["cancellations", default: 0] += 1
            return ask(.cancel)
        }
        guard topic.partitions.count < 8, world.random.happens(0.3) else { return }
        wantedCount = Int32(
            topic.partitions.count
                * (topic.partitions.count == 2 ? world.random.number(in: 2..<4) : 2))
        ask(.rescale)
        if world.diskless == nil, world.random.happens(0.4) { try stallChildren() }
    }

    private func ask(_ action: TableAction) {
        world.note("the operator asks to \(action), for \(wantedCount) partitions")
        var request: ControlTableRequest = ControlTableRequest(action, topic: Self.name)
        request.partitionCount = wantedCount
        world.stage.request(request) { _ in }
    }

    /// Leaves the children without a leader when they have begun to copy, while their parents go on and compact.
    private func stallChildren() throws {
        for _ in 0..<20 where topic?.scaling?.attempt == nil { try world.pass(5) }
        guard let children = topic?.scaling?.attempt?.children,
            let node = topic?.anyPartition(children.lowerBound).flatMap({
                world.node(withID: $0.leader)
            })
        else { return }
        for child in children { try move(TopicPartition(Self.name, child), to: [node.id]) }
        func hasCopies(_ child: Int32) -> Bool {
            topic.flatMap { node.broker?.replica(of: $0.id, child) }?.status.endOffset ?? .zero
                > .zero
        }
        for _ in 0..<40 where !children.allSatisfy(hasCopies) { try world.pass(5) }
        world.note("\(node.name) stays away with the partitions \(children)")
        node.isKeptOff = true
        world.crash(node, .kill)
        for _ in 0..<world.random.number(in: 2..<16) {
            try world.pass(500)
            try world.changeLake()
        }
        node.isKeptOff = false
        node.restartsAt = 0
    }

    // MARK: The end

    private func settle() throws {
        world.note("all faults end")
        try world.recover()
        // Only in a calm cluster does the lake follow soon enough for tombstones to be purged.
        if model == nil, world.diskless == nil, let topic, topic.scaling?.attempt == nil,
            topic.partitions.count < 8, world.random.happens(0.5)
        {
            try world.pass(1000)
            wantedCount = 2 * Int32(topic.partitions.count)
            ask(.rescale)
            try stallChildren()
            try world.recover()
        }
        // The writers go on, so that the last switch has them too.
        var round: Int = 0
        try world.wait("the rescaling does not end", breaking: "RS3") {
            guard let topic, topic.scaling?.attempt == nil else { return false }
            // An earlier request may have arrived late.
            guard topic.partitions.count < wantedCount,
                Int(wantedCount).isMultiple(of: topic.partitions.count)
            else { return true }
            if round.isMultiple(of: 10) { ask(.rescale) }
            round += 1
            return false
        }
        if expires, !expiresAll { try endExpiry() }
        try world.pass(300)
        for writer in writers { writer.stop() }
        if expiresAll { try waitForExpiry(in: Self.name) }
        let (table, logs) = try restingLogs(of: Self.name)
        let rows: [Rows] = zip(Int32(0)..., logs).map { partition, log in
            log.byKey.filter { table.keyFilter(of: partition)?.has(Array($0.key.utf8)) != false }
                .compactMapValues { newest in newest.value.map { (newest.offset, $0) } }
        }
        counts["rows"] = rows.reduce(0) { $0 + $1.count }
        counts["switches"] = table.scaling?.steps.count ?? 0
        if let model { try check(rows, against: model) } else { try check(rows, logs, of: table) }
        for (partition, own) in zip(Int32(0)..., rows) {
            try checkIndex(of: partition, against: own)
        }
        guard let image = world.newestImage else { return }
        try world.settleUpserts(
            of: SharedTopic(Self.name, in: image, minInsyncReplicas: 1), rows: rows,
            wasPartitioned: isPartitioned
        ) { KeyPartitioner.murmur2.partition(of: $0, count: rows.count) }
        try world.diskless?.settle(world)
        if expiresAll { try expireRowOfIdleTable() }
    }

    /// Keeps the rows that are left, so that the model has some to compare.
    private func endExpiry() throws {
        let change: ResourceChange<ConfigChange> = .init(
            .topic(Self.name), [ConfigChange(TopicSettings.expiryName, .delete, nil)])
        try world.wait("the expiry does not end") {
            try world.atController { controller, now in
                _ = try? controller.incrementalAlterConfigs([change], now: now)
            }
            return world.isSettled && topic?.definition.expiresRows == false
        }
    }

    /// Lets a row expire in a table that has fallen asleep, and whose other partitions on the same broker are empty.
    ///
    /// The first table hardly gets there: its two partitions have different leaders, and its rows expire before it sleeps.
    private func expireRowOfIdleTable() throws {
        let name: String = "idle"
        let count: Int = 3 * world.nodes.count
        let new: NewTopic = NewTopic(
            name: name, partitionCount: Int32(count), replicationFactor: 3,
            configs: [("strom.merge", "last"), (TopicSettings.expiryName, "4000")])
        try world.wait("the idle table is not made") {
            try world.create(new)
            return leaders(of: name).count == count
        }
        guard let image = world.newestImage else { throw Breach("MG3", "no node has an image") }
        let keys: HashedKeys = HashedKeys(partitionCount: count) { count }
        let writer: SimulatedKeyWriter = SimulatedKeyWriter(
            of: SharedTopic(name + MergeInput.suffix, in: image, minInsyncReplicas: 1),
            coordinators: SharedTopic(TopicName.transactionState, in: image, minInsyncReplicas: 1),
            hashed: keys, on: world.stage)
        writers.append(writer)
        writer.begin()
        try world.wait("the idle table gets no row") {
            keys.acknowledged.values.contains { $0 != nil }
        }
        writer.stop()
        try waitForExpiry(in: name)
        let inputs: [NewestRecords] = try restingLogs(of: name + MergeInput.suffix).1
        counts["idle expiries"] = inputs.flatMap(\.all).count { $0.record.expiredOffset != nil }
    }

    private func waitForExpiry(in name: String) throws {
        try world.wait("some rows of \(name) never expire", breaking: "MG3") {
            let ends = { self.leaders(of: $0).map(\.status.endOffset) }
            let logs: [NewestRecords] = leaders(of: name).compactMap { try? NewestRecords(of: $0) }
            return writers.allSatisfy(\.isDone)
                && logs.count == world.newestImage?.topics[name]?.partitions.count
                && ends(name) == ends(name + MergeInput.suffix)
                && logs.allSatisfy { $0.byKey.values.allSatisfy { $0.value == nil } }
        }
    }

    private func leaders(of name: String) -> [Replica] {
        guard let topic = world.newestImage?.topics[name] else { return [] }
        return zip(Int32(0)..., topic.allPartitions).compactMap { index, partition in
            world.node(withID: partition.leader)?.broker?.replica(of: topic.id, index)
        }.filter { $0.leaderEnds?.isSettled == true }
    }

    /// Waits until nothing more is written or merged, and reads all partitions.
    private func restingLogs(of name: String) throws -> (TopicImage, [NewestRecords]) {
        var found: (TopicImage, [NewestRecords])?
        var quietRounds: Int = 0
        try world.wait("\(name) does not come to rest", breaking: "MG2") {
            guard let topic = world.newestImage?.topics[name] else { return false }
            let ends = { self.leaders(of: $0).map(\.status.endOffset) }
            let isQuiet: Bool =
                writers.allSatisfy(\.isDone) && topic.scaling?.attempt == nil
                && ends(name).count == topic.partitions.count
                && (model == nil || ends(Self.name) == ends(Self.name + MergeInput.suffix))
            quietRounds = isQuiet ? quietRounds + 1 : 0
            guard quietRounds > 2 else { return false }
            found = (topic, leaders(of: name).compactMap { try? NewestRecords(of: $0) })
            return found?.1.count == topic.partitions.count
        }
        guard let found else { throw Breach("MG2", "\(name) was not read") }
        return found
    }

    private func check(_ rows: [Rows], against model: MergeModel) throws {
        let (_, inputs) = try restingLogs(of: Self.name + MergeInput.suffix)
        for (own, input) in zip(rows, inputs) {
            let wanted = model.rows(after: input)
            counts["expiries", default: 0] += input.all.count { $0.record.expiredOffset != nil }
            for key in Set(own.keys).union(wanted.keys).sorted() {
                try hold(
                    "MG1",
                    own[key]?.offset == wanted[key]?.offset
                        && own[key].map { MergeModel.fields(of: $0.value) } == wanted[key]?.fields,
                    "with \(model.engine), key \(key) has \(own[key] as Any), and should have \(wanted[key] as Any)"
                )
            }
        }
    }

    private func check(_ rows: [Rows], _ logs: [NewestRecords], of table: TopicImage) throws {
        for key in keys.keys {
            let home: Int32 = KeyPartitioner.murmur2.partition(
                of: Array(key.utf8), count: rows.count)
            let value: String? = rows[Int(home)][key]?.value
            try hold(
                "RS1", keys.mayEnd(key, with: value),
                "key \(key) ends with \(value ?? "no row") in partition \(home), after \(keys.acknowledged[key] as Any)"
            )
        }
        try checkConsumer(against: rows)
        for step in table.scaling?.steps ?? [] {
            for (parent, end) in zip(Int32(0)..., step.ends) {
                let keyFilter = PartitionKeyFilter(
                    .murmur2, partition: parent, of: Int(step.children.upperBound))
                let late = logs[Int(parent)].all.first {
                    $0.record.offset.rawValue >= end && !keyFilter.has(Array($0.key.utf8))
                }
                try hold(
                    "RS2", late == nil,
                    "partition \(parent) has taken \(late as Any) after its switch at \(end)")
            }
        }
    }

    /// A plain consumer keeps the last value of each key; the worst order is to read the children first.
    private func checkConsumer(against rows: [Rows]) throws {
        var logs: [NewestRecords] = []
        try world.wait("a consumer cannot read the table", breaking: "RS4") {
            logs = leaders(of: Self.name).compactMap {
                try? NewestRecords(of: $0, knownPartitionCount: .max)
            }
            return logs.count == rows.count
        }
        var seen: [String: String] = [:]
        for (key, record) in logs.reversed().flatMap(\.all) { seen[key] = record.value }
        for key in keys.keys {
            let wanted: String? = rows.compactMap { $0[key]?.value }.first
            try hold(
                "RS4", seen[key] == wanted,
                "a consumer ends with \(seen[key] ?? "no row") for key \(key), not with \(wanted ?? "no row")"
            )
        }
    }

    /// Compares the lookups of all keys in a partition, and a snapshot of its changes, with its rows.
    private func checkIndex(of partition: Int32, against rows: Rows) throws {
        var lookup: LookUpKeysRequest = LookUpKeysRequest()
        lookup.topic = Self.name
        lookup.partitions = [partition]
        lookup.timeoutMs = 1000
        var snapshot: LookUpKeysRequest = lookup
        lookup.keys = keys.keys.map { WantedKey(Array($0.utf8)) }
        let found: [Int64] = try answer(to: lookup).hits.filter { !$0.body.isEmpty }.map(\.offset)
        let wanted: [Int64] = rows.values.map(\.offset.rawValue).sorted()
        try hold(
            "IX1", found.sorted() == wanted,
            "look-ups in partition \(partition) find \(found.sorted()), not \(wanted)")
        var current: [Int64] = []
        let end: Int64 =
            leaders(of: Self.name).first { $0.partition.partition.rawValue == partition }?.status
            .endOffset.rawValue ?? 0
        (snapshot.changesFrom, snapshot.changesTo, snapshot.snapshotOffset) = (0, end, end)
        while snapshot.changesFrom < end {
            let page: LookUpKeysResponse = try answer(to: snapshot)
            current += page.hits.map(\.offset)
            snapshot.changesFrom = page.nextChange
        }
        try hold(
            "IX1", end == 0 || current == wanted,
            "a snapshot of partition \(partition) has \(current), not \(wanted)")
    }

    private func answer(to request: LookUpKeysRequest) throws -> LookUpKeysResponse {
        let state: Lock<(isAsked: Bool, answer: LookUpKeysResponse?)> = Lock((false, nil))
        var answer: LookUpKeysResponse? { state.withLock { $0.answer } }
        try world.wait(
            "a leader answers no look-up: \(answer?.errorMessage ?? "")", breaking: "IX2"
        ) {
            guard answer?.errorCode != 0 else { return true }
            guard let leader = topic?.anyPartition(request.partitions[0])?.leader,
                let node = world.node(withID: leader), let life = node.life,
                !state.withLock({ exchange(&$0.isAsked, with: true) })
            else { return false }
            life.broker.service(IndexService.self)?.answer(request, on: life.broker.core) {
                answer in
                state.withLock { $0 = (false, answer) }
            }
            try world.follow(node, life)
            return answer?.errorCode == 0
        }
        return answer ?? LookUpKeysResponse()
    }
}
