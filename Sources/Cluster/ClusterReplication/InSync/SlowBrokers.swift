package import Syscalls

/// Decides which followers of a leader are slow, and for how long they are held out of its in-sync sets.
///
/// A follower is *late* when a record waits for it for longer than `strom.replica.slow.ms` (``FollowerPace``). It
/// *stutters* when that happens in three of ten seconds, and it *stalls* when one wait is ten times as long. Either
/// begins a hold, which ends after ten seconds without them. Each relapse doubles that time, so a broker cannot flap.
///
/// An overloaded cluster makes every follower late now and then, and dropping one would help nobody. So a wait counts
/// only if it is several times as long as the recent delays of the leader itself, and of the best other follower.
package struct SlowBrokers: Sendable {
    /// Why a broker is held out.
    package enum Cause: Sendable {
        /// It has kept one record waiting for long. Only the partitions that wait for it drop it, since one log may be at fault.
        case stall
        /// It is late again and again. Every partition that gets records drops it.
        case stutter
    }

    /// The latest hold of a broker.
    package struct Hold: Sendable {
        package fileprivate(set) var cause: Cause
        /// The latest wait that was too long.
        package fileprivate(set) var waitMs: Int64
        /// For how long the broker must be punctual.
        package fileprivate(set) var durationMs: Int64
        fileprivate var end: Instant
    }

    /// What a partition has measured of a follower since its last review.
    struct Waits {
        let follower: Int32
        let isMember: Bool
        let endedMs: Int64
        let openMs: Int64
    }

    /// The longest recent delay, which fades with time.
    private struct Delay {
        var milliseconds: Int64
        var time: Instant

        func value(at now: Instant) -> Int64 {
            milliseconds >> max(0, now.milliseconds(since: time) / SlowBrokers.halfLifeMs)
        }
    }

    private let leader: Int32
    private let slowMs: Int64
    private var holds: [Int32: Hold] = [:]
    /// When each broker was late within the window, a second apart or more.
    private var episodes: [Int32: [Instant]] = [:]
    private var delays: [Int32: Delay] = [:]

    private static let windowMs: Int64 = 10_000
    private static let episodeMs: Int64 = 1000
    private static let maxEpisodes: Int = 3
    private static let stallFactor: Int64 = 10
    private static let minHoldMs: Int64 = 10_000
    /// The longest hold; a broker that has been punctual for as long after a hold begins anew.
    private static let maxHoldMs: Int64 = 300_000
    /// Under an even load, the delays of two followers seldom differ by more than this factor.
    private static let outlierFactor: Int64 = 4
    private static let halfLifeMs: Int64 = 3000

    package init(leader: Int32, slowMs: Int64) {
        self.leader = leader
        self.slowMs = slowMs
    }

    /// Whether a delay is long enough to excuse the waits for other brokers.
    package static func matters(delayMs: Int64, slowMs: Int64) -> Bool {
        delayMs * outlierFactor > slowMs
    }

    /// Notes how long a follower has taken to store records, or for how long the leader has stood still.
    package mutating func note(delayMs: Int64, of broker: Int32, at now: Instant) {
        guard delayMs > delays[broker]?.value(at: now) ?? 0 else { return }
        delays[broker] = Delay(milliseconds: delayMs, time: now)
    }

    /// Forgets the past of a broker that has been fenced or has restarted.
    package mutating func forget(_ broker: Int32) {
        holds[broker] = nil
        episodes[broker] = nil
    }

    /// The latest hold of a broker, which may be over.
    package func hold(of broker: Int32) -> Hold? { holds[broker] }

    /// The brokers that stutter or have relapsed twice, and so would be bad leaders too.
    package func habitual(at now: Instant) -> Set<Int32> {
        let held: [Int32: Hold] = holds.filter { _, hold in
            now < hold.end && (hold.cause == .stutter || hold.durationMs > 2 * Self.minHoldMs)
        }
        return Set(held.keys)
    }

    /// Whether a broker's hold lasts.
    func isHeld(_ broker: Int32, at now: Instant) -> Bool {
        holds[broker].map { now < $0.end } ?? false
    }

    /// Counts the waits of one partition against a follower; `others` are its other followers that are in sync or held out.
    ///
    /// - Returns: whether the partition should drop it, and whether it stalls at this moment.
    mutating func judge(_ waits: Waits, beside others: @autoclosure () -> [Int32], at now: Instant)
        -> (isSlow: Bool, isStalled: Bool)
    {
        let broker: Int32 = waits.follower
        let longestMs: Int64 = max(waits.endedMs, waits.openMs)
        // Nearly every wait is this short, and needs no excuse.
        guard longestMs >= slowMs else {
            return (holds[broker]?.cause == .stutter && isHeld(broker, at: now), false)
        }
        let start: Instant = now.advanced(byMilliseconds: -longestMs)
        let bestOtherMs: Int64 = others().map { delays[$0]?.value(at: start) ?? 0 }.min() ?? 0
        let excusedMs: Int64 =
            Self.outlierFactor * max(bestOtherMs, delays[leader]?.value(at: start) ?? 0)
        let lateMs: Int64 = max(slowMs, excusedMs)
        let stallMs: Int64 = max(Self.stallFactor * slowMs, excusedMs)
        let isStalled: Bool = waits.openMs >= stallMs
        // One log that has stopped for good must not prolong the hold in the other partitions.
        if isStalled, waits.isMember { hold(broker, for: .stall, waitMs: waits.openMs, at: now) }
        if waits.endedMs >= lateMs, countEpisode(of: broker, at: now) >= Self.maxEpisodes {
            hold(broker, for: .stutter, waitMs: waits.endedMs, at: now)
        } else if waits.endedMs >= stallMs {
            hold(broker, for: .stall, waitMs: waits.endedMs, at: now)
        }
        let isConcerned: Bool = holds[broker]?.cause == .stutter || longestMs >= lateMs
        return (isStalled || isConcerned && isHeld(broker, at: now), isStalled)
    }

    /// Returns the number of episodes in the window; the partitions that one pause delays make one episode.
    private mutating func countEpisode(of broker: Int32, at now: Instant) -> Int {
        var times: [Instant] = episodes[broker, default: []].filter {
            now.milliseconds(since: $0) < Self.windowMs
        }
        if times.allSatisfy({ now.milliseconds(since: $0) >= Self.episodeMs }) { times.append(now) }
        episodes[broker] = times
        return times.count
    }

    /// Begins a hold, or prolongs the one during which the wait began.
    private mutating func hold(_ broker: Int32, for cause: Cause, waitMs: Int64, at now: Instant) {
        var hold: Hold = Hold(cause: cause, waitMs: waitMs, durationMs: Self.minHoldMs, end: now)
        if let last = holds[broker] {
            let punctualMs: Int64 = now.milliseconds(since: last.end) - waitMs
            if punctualMs <= 0 {
                hold.durationMs = last.durationMs
                if last.cause == .stutter { hold.cause = .stutter }
            } else if punctualMs < Self.maxHoldMs {
                hold.durationMs = min(2 * last.durationMs, Self.maxHoldMs)
            }
        }
        hold.end = now.advanced(byMilliseconds: hold.durationMs)
        holds[broker] = hold
    }
}
