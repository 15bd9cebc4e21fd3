import Administration
import ClusterMetadata
import Commands
import KafkaClient
import Scheduling
import Syscalls

/// One run of a mirror: it has the brokers copy the records, and copies everything else itself.
struct MirrorSession {
    private let options: MirrorOptions
    private let source: ClusterAccess
    private let target: ClusterAccess
    private let overview: MirrorOverview
    private let follower: MirroredCluster
    /// The follower's client of the other cluster.
    private let origin: KafkaClient

    /// Connects to both clusters, and changes nothing.
    init(
        _ options: MirrorOptions, from source: ClusterAccess, to target: ClientOptions,
        deletionDelayMs: Int64 = 0
    ) throws {
        overview = MirrorOverview(deletionDelayMs: deletionDelayMs)
        self.options = options
        self.source = source
        self.target = try target.access()
        let client: KafkaClient = try target.client()
        origin = try source.connected()
        follower = MirroredCluster(options, from: origin, to: client, overview: overview)
        // Some logins cannot be passed to the brokers; this fails for them before any topic is created.
        _ = try source.forBrokers()
        try client.requireClusterVersion()
        // An older broker would delete at once.
        if deletionDelayMs > 0,
            try client.features().level(of: SupportedFeature.clusterVersion)
                < DeletionDelay.clusterLevel
        {
            throw Failure(
                "--delay-deletions needs a newer \(SupportedFeature.clusterVersion)",
                advice: "Run `strom cluster upgrade` when all nodes have this version.")
        }
    }

    /// The progress since the last call.
    func progress() -> MirrorProgress { overview.progress() }

    /// Copies until everything is copied, or `pause` returns false; that is given the milliseconds to wait.
    ///
    /// It is also called without a wait while the other cluster does not answer, and must go on returning false.
    ///
    /// - Returns: the last progress, or nil if `pause` has ended the run.
    func run(
        connections: Int, rate: Int?, untilCaughtUp: Bool, pause: @escaping (Int) throws -> Bool
    ) throws
        -> MirrorProgress?
    {
        overview.start()
        try follower.update(afresh: true)
        try options.check(gaps: follower.gaps)
        // Copies that exist are kept up to date in spite of a gap, and the brokers raise an alert for it.
        try options.check(gaps: follower.risks, refused: overview.topics.isEmpty)
        let copiesSchemas: Bool = options.includes(SchemasTopic.name)
        let thread = ThreadGroup()
        try thread.start(name: "strom-mirror") { [source, target, overview, copiesSchemas] in
            MirrorLeaders(
                of: target.client(), from: source, overview: overview, connections: connections,
                rate: rate, givesUp: untilCaughtUp, copiesSchemas: copiesSchemas
            ).run()
        }
        let outcome = Result { try watch(untilCaughtUp: untilCaughtUp, pause) }
        let progress = overview.progress()
        overview.stop()
        thread.join()
        guard try outcome.get() else { return nil }
        if let failure = overview.failure { throw failure }
        try options.check(gaps: follower.gaps)
        try options.check(gaps: follower.risks, refused: true)
        guard follower.leftOut.isEmpty else {
            throw Failure("not all topics are copied: \(follower.leftOut.joined(separator: ", "))")
        }
        guard !follower.wasInterrupted else {
            throw Failure(follower.gaps.joined(separator: "; "), advice: "Run this command again.")
        }
        return progress
    }

    /// Follows the other cluster until everything is copied or the copying has failed; false if `pause` ends that.
    private func watch(untilCaughtUp: Bool, _ pause: @escaping (Int) throws -> Bool) throws -> Bool
    {
        var isEnding: Bool = false
        origin.isAbandoned = { (try? pause(0)) == false }
        defer {
            origin.isAbandoned = { false }
            follower.notifyOfGaps()
        }
        while true {
            follower.notifyOfGaps()
            // The last checkpoint may be the pause of a switch.
            guard try pause(isEnding ? 50 : 200) else { return false }
            if overview.failure != nil { return true }
            do {
                if untilCaughtUp, !isEnding, overview.isCaughtUp {
                    isEnding = true
                    try follower.update(afresh: true)
                }
                if !isEnding, follower.isDue { try follower.update() }
                if try follower.completeCheckpoint(), isEnding { return true }
            } catch let error as ClientError {
                guard try pause(0) else { return false }
                guard !isEnding else { throw error }
                Notice.print("\(error.message); trying again")
            }
        }
    }
}
