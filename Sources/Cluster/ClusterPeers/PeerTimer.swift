import EventLoop
import Syscalls

/// One timer for many deadlines, which change too often to give each a timer of its own.
///
/// It may fire before anything is due. So its action looks at the deadlines, and sets the timer for the next one.
final class PeerTimer {
    var action: () -> Void = {}

    private let loop: EventLoop
    private var scheduled: (time: Instant, token: TimerToken)?

    /// A timer is not postponed by less than this, so a busy connection rarely changes it.
    private static let minPostponementMs: Int64 = 100

    init(on loop: EventLoop) { self.loop = loop }

    /// Adds a deadline.
    func fire(by time: Instant) {
        guard time < scheduled?.time ?? .distantFuture else { return }
        cancel()
        let token: TimerToken = loop.schedule(at: time) { [weak self] in
            self?.scheduled = nil
            self?.action()
        }
        scheduled = (time, token)
    }

    /// Replaces all deadlines by this one.
    func reset(to time: Instant) {
        if let scheduled, time.milliseconds(since: scheduled.time) >= Self.minPostponementMs {
            cancel()
        }
        fire(by: time)
    }

    func cancel() {
        if let token = scheduled.take()?.token { loop.cancel(token) }
    }
}
