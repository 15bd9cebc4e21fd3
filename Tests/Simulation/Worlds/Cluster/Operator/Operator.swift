internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import SimulationCore
internal import Syscalls

/// Who looks after a simulated cluster: follows the manual, and makes the mistakes that the cluster must survive.
///
/// A procedure begins and ends with a healthy cluster. Faults go on in between, where the procedure allows them.
///
/// - `Operator+Machines`: stopping and starting
/// - `Operator+Restarts`: rolling restarts, power cuts, new addresses, long absences, clones
/// - `Operator+Disks`: new disks, backups, damaged logs, the loss of a last copy
/// - `Operator+Directories`: directories that are missing, fail or hang, and folders that are moved
/// - `Operator+Growth`: new nodes, drains, removals
final class Operator {
    enum Procedure: CaseIterable {
        case rollingRestart, powerCut, newAddresses, longAbsence, clone
        case newDisks, backup, damagedLog, lastCopy
        case missingDirectory, failedDirectory, hangingDisk
        case growth

        var needsSeveralDirectories: Bool { self == .missingDirectory || self == .failedDirectory }
    }

    /// A topic that nobody writes to unless a procedure does.
    static let idleTopic = "idle"

    unowned let world: ClusterWorld
    var random: SeededGenerator
    private let plan: [Procedure]
    /// How many topics the procedures have created.
    private var topicCount = 0

    init(of world: ClusterWorld, plan: [Procedure], seed: UInt64) {
        self.world = world
        self.plan = plan
        random = SeededGenerator(seed: seed)
    }

    /// What is done in a world; nothing with even seeds.
    ///
    /// The first procedures take turns, so that a few seeds have them all.
    static func plan(of seed: UInt64) -> [Procedure] {
        guard !seed.isMultiple(of: 2) else { return [] }
        var random = SeededGenerator(seed: seed / 2)
        let all = Procedure.allCases
        let first = all[Int(seed / 2 % UInt64(all.count))]
        return random.happens(0.3) ? [first, random.pick(all)] : [first]
    }

    func work() throws {
        try world.recover()
        try world.awaitClients()
        _ = try create(NewTopic(name: Self.idleTopic, partitionCount: 4, replicationFactor: 3))
        for procedure in plan {
            world.note("the operator begins: \(procedure)")
            try perform(procedure)
            try world.recover()
        }
    }

    private func perform(_ procedure: Procedure) throws {
        if procedure.needsSeveralDirectories, world.journal != nil { try moveFoldersAfterCrash() }
        switch procedure {
        case .rollingRestart: try restartInTurn()
        case .powerCut: try survivePowerCut()
        case .newAddresses: try changeAddresses()
        case .longAbsence: try keepAwayDuringCompaction()
        case .clone: try startClone()
        case .newDisks: try replaceDisksInTurn()
        case .backup: try restoreBackup()
        case .damagedLog: try restartBesideDamagedLog()
        case .lastCopy: try loseLastCopy()
        case .missingDirectory: try startWithoutDirectory()
        case .failedDirectory: try failDirectory()
        case .hangingDisk: try hangDisk()
        case .growth: try growAndDrain()
        }
    }

    /// Lets the faults of the world go on for a moment, or not.
    func riskFaults() throws {
        guard random.happens(0.5) else { return }
        try world.takeSteps(random.number(in: 1..<8))
    }

    /// Lets up to so many milliseconds pass.
    func dawdle(upTo milliseconds: Int) throws {
        try world.pass(random.number(in: 1..<random.pick([20, milliseconds])))
    }

    /// Creates a topic, and waits until all its replicas are in sync.
    private func create(_ topic: NewTopic) throws -> SharedTopic {
        while true {
            try world.wait("the topic \(topic.name) is not made") {
                try world.atController { controller, now in
                    _ = try? controller.createTopics([topic], now: now)
                }
                return world.newestImage?.topics[topic.name] != nil
            }
            try world.awaitHealth()
            if let image = world.newestImage, image.topics[topic.name] != nil {
                return SharedTopic(topic.name, in: image, minInsyncReplicas: 1)
            }
        }
    }

    /// Creates a topic of one partition, and a client that keeps changing a table there.
    func beginTable(
        copies: Int16, configs: [(name: String, value: String?)] = []
    ) throws -> (writer: TableWriter, holders: [ClusterNode]) {
        topicCount += 1
        let topic = try create(
            NewTopic(
                name: "table\(topicCount)", partitionCount: 1, replicationFactor: copies,
                configs: configs))
        let writer = TableWriter(of: topic, on: world.stage)
        writer.begin()
        try awaitWrites(8, of: writer)
        let holders = world.newestImage?.topics[topic.id]?.partition(0)?.replicas ?? []
        return (writer, holders.compactMap(world.node(withID:)))
    }

    /// Waits until so many more changes of a table are acknowledged.
    func awaitWrites(_ count: Int, of writer: TableWriter) throws {
        let goal = writer.table.changeCount + count
        try world.wait("\(writer.topic.name) takes no writes", breaking: "OP1") {
            writer.table.changeCount >= goal
        }
    }

    /// Ends the writes, and checks that all replicas have the table that was acknowledged.
    func finish(_ writer: TableWriter) throws {
        writer.stop()
        try world.recover()
        try world.wait("a copy of \(writer.topic.name) does not get all records", breaking: "OP1") {
            writer.isDone && world.hasEqualCopies(writer.topic)
        }
        for node in world.nodes {
            guard let replica = node.broker?.replica(of: writer.topic.id, 0) else { continue }
            try writer.table.check(replica, of: node.name)
        }
    }
}
