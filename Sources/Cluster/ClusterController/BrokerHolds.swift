import ClusterMetadata
import Configuration
import Syscalls

/// Judges by the brokers' reports (``PeerReport``) which brokers are to be held out, and for how long.
///
/// One witness cannot tell a lost broker from a cut link, or from its own trouble, so a verdict takes any two. The
/// holds themselves are in the metadata; a new controller lets each last for the shortest time.
struct BrokerHolds: Sendable {
    /// What two witnesses say of a broker now.
    struct Verdict {
        let reason: HoldReason
        /// Whether it has been silent for a whole session, and is not fenced only because it sends heartbeats.
        var hasOutlastedSession: Bool = false
    }

    private struct Silence {
        let epoch: Int64
        /// When the broker was last found silent.
        var lastAt: Instant
        /// How long the broker must answer before it returns.
        let holdMs: Int64

        var end: Instant { lastAt.advanced(byMilliseconds: holdMs) }
    }

    private var reports: [Int32: (epoch: Int64, report: PeerReport)] = [:]
    private var silences: [Int32: Silence] = [:]
    /// Since when two witnesses have found each broker silent.
    private var accusedSince: [Int32: Instant] = [:]
    /// The brokers that have sent this controller a heartbeat.
    private var heard: Set<Int32> = []
    /// The brokers whose latest verdict ``Verdict/hasOutlastedSession``.
    var unreachable: Set<Int32> = []

    private static let minHoldMs: Int64 = 10_000
    /// A hold doubles up to this time, if it begins within this time after the last one.
    private static let maxHoldMs: Int64 = 300_000

    var hasReports: Bool { !reports.isEmpty || !accusedSince.isEmpty }

    /// The brokers that two witnesses find silent.
    var accusedByTwo: some Sequence<Int32> { accusedSince.keys }

    /// The unfenced brokers that any broker finds silent.
    func accused(in image: MetadataImage) -> Set<Int32> {
        Set(currentReports(in: image).values.flatMap(\.silent))
            .filter { image.brokers[$0]?.isFenced == false }
    }

    private func currentReports(in image: MetadataImage) -> [Int32: PeerReport] {
        reports.filter { witness, entry in
            image.brokers[witness].map { $0.epoch == entry.epoch && !$0.isFenced } == true
        }.mapValues(\.report)
    }

    mutating func note(_ heartbeat: Heartbeat) {
        heard.insert(heartbeat.broker)
        reports[heartbeat.broker] =
            heartbeat.peers.isEmpty ? nil : (heartbeat.epoch, heartbeat.peers)
    }

    /// Hears the witnesses; `silent` are the brokers that do not answer the controller.
    mutating func takeTestimony(
        in image: MetadataImage, controller: Int32, silent: Set<Int32>, at now: Instant
    ) -> Testimony {
        let testimony: Testimony = .init(
            currentReports(in: image), controller: controller, silent: silent, in: image)
        accusedSince = image.brokers.compactMapValues { broker in
            !broker.isFenced && testimony.witnesses(ofSilent: broker.id) >= 2
                ? accusedSince[broker.id] ?? now : nil
        }
        return testimony
    }

    /// The verdict on a broker after the latest testimony; nil if there is none.
    ///
    /// While the controller hears the broker, an accusation must stand for another timeout and a half. The broker may
    /// only be busy, the witnesses may have counted time in which their fetches waited for records, and reports may
    /// have waited while the controller stood still. A broker whose session has ended is left to the fencing.
    func verdict(
        on id: Int32, hasSession: Bool, after testimony: Testimony, in image: MetadataImage,
        by settings: MembershipConfiguration, at now: Instant
    ) -> Verdict? {
        guard image.canHoldOut, let timeoutMs = settings.silenceTimeoutMs else { return nil }
        if let accusedMs = accusedSince[id].map({ now.milliseconds(since: $0) }),
            accusedMs >= timeoutMs + timeoutMs / 2 || testimony.silentToController.contains(id)
        {
            return Verdict(
                reason: .silent,
                hasOutlastedSession: hasSession && accusedMs >= settings.sessionTimeoutMs)
        }
        // A new controller ends no hold before the witnesses have told it what they know.
        let unheard: Int =
            image.brokers[id]?.heldOut == .slow
            ? image.brokers.count { $0 != id && !$1.isFenced && !heard.contains($0) } : 0
        return testimony.witnesses(ofSlow: id) + unheard >= 2 ? Verdict(reason: .slow) : nil
    }

    /// Returns why a broker is to be held out from now on; `isSilent` says whether the controller finds it so.
    ///
    /// A hold for slowness ends with the verdict, because the leaders report a broker until it has proved punctual.
    mutating func reason(
        for broker: BrokerImage, after verdict: HoldReason?, isSilent: Bool, at now: Instant
    ) -> HoldReason? {
        let known: Silence? = silences[broker.id].flatMap { $0.epoch == broker.epoch ? $0 : nil }
        if broker.heldOut == .silent, var silence = known {
            if isSilent || verdict == .silent { silence.lastAt = now }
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
