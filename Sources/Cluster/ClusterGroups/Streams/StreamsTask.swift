import KafkaMessages

/// The work on one partition of all inputs of a subtopology, or a standby copy of its state.
struct StreamsTask: Sendable, Hashable {
    var subtopology: String
    var partition: Int32
    var isStandby: Bool = false

    /// The same task in the other role.
    var counterpart: StreamsTask {
        StreamsTask(subtopology: subtopology, partition: partition, isStandby: !isStandby)
    }
}

/// Tasks, each with the epoch in which its member got it; 0 in targets and for standby tasks.
typealias StreamsTasks = [StreamsTask: Int32]

extension StreamsTasks {
    /// The tasks of a heartbeat or of a target.
    init(active: [StreamsTaskIds], standby: [StreamsTaskIds]) {
        self.init()
        for ids in active { add(ids.subtopologyId, ids.partitions, isStandby: false) }
        for ids in standby { add(ids.subtopologyId, ids.partitions, isStandby: true) }
    }

    /// The tasks of a member's record.
    ///
    /// Kafka 4.1 wrote no epochs; those tasks get the member's.
    init(active: [StreamsTaskEpochs], standby: [StreamsTaskEpochs], memberEpoch: Int32) {
        self.init()
        for ids in standby { add(ids.subtopologyId, ids.partitions, isStandby: true) }
        for ids in active {
            let epochs = ids.assignmentEpochs ?? []
            for (index, partition) in ids.partitions.enumerated() {
                self[StreamsTask(subtopology: ids.subtopologyId, partition: partition)] =
                    index < epochs.count ? epochs[index] : memberEpoch
            }
        }
    }

    private mutating func add(_ id: String, _ partitions: [Int32], isStandby: Bool) {
        for partition in partitions {
            self[StreamsTask(subtopology: id, partition: partition, isStandby: isStandby)] = 0
        }
    }

    /// The tasks of one role, in order.
    func ids(standby: Bool) -> [StreamsTaskIds] {
        var partitions: [String: [Int32]] = [:]
        for task in keys where task.isStandby == standby {
            partitions[task.subtopology, default: []].append(task.partition)
        }
        return partitions.keys.sorted().map { id in
            StreamsTaskIds(subtopologyId: id, partitions: partitions[id]?.sorted() ?? [])
        }
    }

    /// The tasks of one role, in order, with the epochs of the active ones.
    func epochs(standby: Bool) -> [StreamsTaskEpochs] {
        ids(standby: standby).map { ids in
            var entry: StreamsTaskEpochs = .init(
                subtopologyId: ids.subtopologyId, partitions: ids.partitions)
            guard !standby else { return entry }
            entry.assignmentEpochs = ids.partitions.map {
                self[StreamsTask(subtopology: ids.subtopologyId, partition: $0)] ?? 0
            }
            return entry
        }
    }

    var assignment: StreamsAssignment {
        StreamsAssignment(activeTasks: ids(standby: false), standbyTasks: ids(standby: true))
    }

    /// How many of these tasks the others have too, whatever their epochs.
    func count(in others: StreamsTasks) -> Int { keys.count { others[$0] != nil } }
}
