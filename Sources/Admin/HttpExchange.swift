package import ClusterBroker
import Configuration
package import Syscalls

/// A request from its head to its answer.
///
/// The thread of its socket takes the steps: ``takesBody``, ``receive(_:now:)`` and ``answer()``. Other threads bring
/// the login and the answer, and then wake the connection.
package final class HttpExchange: Sendable {
    private enum Course {
        case admitting
        case receiving
        case working
        /// If it is a refusal, the rest of the body is read and dropped, so that the client gets to read it.
        case answered(HttpAnswer)
        case sending
    }

    private struct State {
        var course = Course.admitting
        var request: RouteRequest
        var stream: AnswerStream?
    }

    private let route: HttpRoute
    private let capacity: HttpCapacity
    private let wake: @Sendable () -> Void
    private let state: Lock<State>
    /// The memory of the body, and then of the answer.
    private let hold: HttpMemory.Hold
    private let begun = Instant.now()

    /// A body must have come by then: else slow clients could keep the memory for ever.
    private static let bodySeconds: Int64 = 60

    init(
        _ route: HttpRoute, _ request: RouteRequest, _ admission: Admission,
        _ capacity: HttpCapacity, wake: @escaping @Sendable () -> Void
    ) {
        self.route = route
        self.capacity = capacity
        self.wake = wake
        state = Lock(State(request: request))
        hold = HttpMemory.Hold(in: capacity.memory)
        follow(admission)
    }

    // MARK: Steps

    /// Whether the request is admitted or refused.
    package var takesBody: Bool {
        state.withLock { if case .admitting = $0.course { false } else { true } }
    }

    /// Takes the next piece of the body; memory grows with what arrives, not with what is announced.
    package func receive(_ piece: [UInt8], now: Instant = .now()) {
        let kept: Int? = state.withLock {
            if case .receiving = $0.course { $0.request.body.count } else { nil }
        }
        guard let kept, let limit = route.largestBody else { return }
        if piece.count > limit - kept {
            refuse(413, "the body has more than \(limit) bytes")
        } else if now.milliseconds(since: begun) > Self.bodySeconds * 1000 {
            refuse(408, "the body has not come within \(Self.bodySeconds) seconds")
        } else if !hold.resize(to: kept + piece.count) {
            refuse(503, HttpMemory.shortage)
        } else {
            return state.withLock { $0.request.body += piece }
        }
        _ = hold.resize(to: 0)
    }

    /// Asks the route, after the last piece of the body.
    ///
    /// - Returns: nil until the route has answered. If pieces follow the answer, ``stream`` has all its bytes.
    package func answer() -> HttpAnswer? {
        let request: RouteRequest? = state.withLock { state in
            guard case .receiving = state.course else { return nil }
            defer { (state.course, state.request) = (.working, RouteRequest()) }
            return state.request
        }
        if let request { ask(request) }
        let answer: HttpAnswer? = state.withLock { state in
            guard case .answered(let answer) = state.course else { return nil }
            state.course = .sending
            return answer
        }
        return answer.map(accounted)
    }

    /// The bytes of a streamed answer.
    package var stream: AnswerStream? { state.withLock { $0.stream } }

    /// Waits no more, because the listener stops.
    package func giveUp() {
        refuse(503, "the broker is stopping")
        stream?.giveUp()
    }

    // MARK: Other threads

    private func follow(_ admission: Admission) {
        switch admission {
        case .granted(let principal, let rights):
            state.withLock { state in
                guard case .admitting = state.course else { return }
                (state.request.principal, state.request.rights) = (principal, rights)
                state.course = .receiving
            }
        case .refused(let status, let reason): refuse(status, reason)
        case .pending(let decide):
            let hasPlace = capacity.logins.start { [self] _ in
                follow(decide())
                wake()
            }
            if !hasPlace { refuse(503, "too many logins wait to be checked; try again") }
        }
    }

    private func ask(_ request: RouteRequest) {
        let pages = route.isOpen ? capacity.probes : capacity.pages
        let lane = route.service == .metrics ? pages : capacity.services
        let hasPlace = lane.start { [self] place in
            let reply = HttpReply { [self] answer in
                withExtendedLifetime(place) { finish(with: answer) }
                wake()
            }
            route.answer(request, reply)
        }
        if !hasPlace { refuse(503, "too many requests wait for their answers; try again") }
    }

    private func refuse(_ status: Int, _ reason: String) {
        finish(with: route.refusal(status, reason))
    }

    /// Only the first answer counts.
    private func finish(with answer: HttpAnswer) {
        state.withLock { state in
            switch state.course {
            case .answered, .sending: break
            case .admitting, .receiving, .working:
                (state.course, state.request.body) = (.answered(answer), [])
            }
        }
    }

    /// Enters the answer in the place of the body; without room, a refusal is sent instead.
    private func accounted(_ answer: HttpAnswer) -> HttpAnswer {
        guard hold.resize(to: answer.body.count) else {
            _ = hold.resize(to: 0)
            return route.refusal(503, HttpMemory.shortage)
        }
        guard let rest = answer.rest else { return answer }
        let stream = AnswerStream(answer.body, rest: rest, hold, capacity.pages, wake: wake)
        state.withLock { $0.stream = stream }
        return answer
    }
}
