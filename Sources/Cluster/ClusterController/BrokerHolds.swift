import ClusterMetadata
import Syscalls

/// Judges by the brokers' reports (``PeerReport``) which brokers are to be held out, and for how long.
///
/// One witness cannot tell a lost broker from a cut link, or from its own trouble, so each verdict takes two. The
/// holds themselves are in the metadata; a new controller lets each last for the shortest time.
struct BrokerHolds: Sendable {
    private struct Silence {
        let epoch: Int64
        /// When the controller has last found the broker silent.
        var lastAt: Instant
        /// How long the broker must answer before it returns.
        let holdMs: Int64

        var end: Instant { lastAt.advanced(byMilliseconds: holdMs) }
    }

    private var reports: [Int32: (epoch: Int64, report: PeerReport)] = [:]
    private var silences: [Int32: Silence] = [:]
    /// The brokers that have sent this controller a heartbeat.
    private var heard: Set<Int32> = []

    private static let minHoldMs: Int64 = 10_000
    /// A hold doubles up to this time, if it begins within this time after the last one.
    private static let maxHoldMs: Int64 = 300_000

    var hasReports: Bool { !reports.isEmpty }

    mutating func note(_ heartbeat: Heartbeat) {
        heard.insert(heartbeat.broker)
        reports[heartbeat.broker] =
            heartbeat.peers.isEmpty ? nil : (heartbeat.epoch, heartbeat.peers)
    }

    /// What two witnesses say of a broker now; `silent` are the brokers that do not answer the controller.
    func verdict(
        on id: Int32, in image: MetadataImage, controller: Int32, silent: Set<Int32>
    ) -> HoldReason? {
        // The report of a broker that the controller does not hear may be old.
        let witnesses: [Int32: PeerReport] = reports.filter { witness, entry in
            witness != id && !silent.contains(witness)
                && image.brokers[witness].map { $0.epoch == entry.epoch && !$0.isFenced } == true
        }.mapValues(\.report)
        if silent.contains(id),
            witnesses.contains(where: { $0.key != controller && $0.value.silent.contains(id) })
        {
            return .silent
        }
        // A new controller ends no hold before the witnesses have told it what they know.
        let unheard: Int =
            image.brokers[id]?.heldOut == .slow
            ? image.brokers.count { $0 != id && !$1.isFenced && !heard.contains($0) } : 0
        return witnesses.values.count { $0.slow.contains(id) } + unheard >= 2 ? .slow : nil
    }

    /// Returns why a broker is to be held out from now on; `isSilent` says whether it is so to the controller.
    ///
    /// A hold for slowness ends with the verdict, because the leaders report a broker until it has proved punctual.
    mutating func reason(
        for broker: BrokerImage, after verdict: HoldReason?, isSilent: Bool, at now: Instant
    ) -> HoldReason? {
        let known: Silence? = silences[broker.id].flatMap { $0.epoch == broker.epoch ? $0 : nil }
        if broker.heldOut == .silent, var silence = known {
            if isSilent { silence.lastAt = now }
            silences[broker.id] = silence
            return now < silence.end ? .silent : verdict
        }
        guard verdict == .silent || broker.heldOut == .silent else { return verdict }
        var holdMs: Int64 = Self.minHoldMs
        if let known, now.milliseconds(since: known.end) < Self.maxHoldMs {
            holdMs = min(2 * known.holdMs, Self.maxHoldMs)
        }
        silences[broker.id] = Silence(epoch: broker.epoch, lastAt: now, holdMs: holdMs)
        return .silent
    }
}
