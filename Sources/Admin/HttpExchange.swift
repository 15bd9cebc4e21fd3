package import ClusterBroker
import Configuration
import Security
package import Syscalls

/// A request from its head to its answer.
///
/// The thread of its socket takes the steps: ``takesBody``, ``skipsBody``, ``receive(_:now:)`` and ``answer()``. Other threads bring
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
        var answerHold: HttpMemory.Hold?
        /// A stream that waits on a queue of its own keeps the place of its request.
        var place: RouteLane.Place?
        /// Decides on the request once its body has come.
        var lateCheck: (@Sendable (RouteRequest) -> Admission)?
    }

    private let route: HttpRoute
    private let capacity: HttpCapacity
    private let wake: @Sendable () -> Void
    private let state: Lock<State>
    private let bodyHold: HttpMemory.Hold
    /// Whether the request may change something, and must not simply be repeated.
    private let isChange: Bool
    /// What the copy of the headers counts in the ledger, beside the library's own.
    private let headerBytes: Int
    private let address: IPAddress
    /// Whether the client sends its body only when it is told to (`Expect: 100-continue`).
    private let awaitsPermission: Bool
    /// Whether a page asks that has a login form; a challenge would make the browser show its own.
    private let isOfScript: Bool
    private let begun = Instant.now()

    /// A body must have come by then: else slow clients could keep the memory for ever.
    private static let bodySeconds: Int64 = 60
    /// The library can answer only behind the body; a refused one that has not ended by then gets no answer.
    private static let droppingSeconds: Int64 = 90

    init(
        _ route: HttpRoute, _ request: RouteRequest,
        _ admission: Admission, _ capacity: HttpCapacity, wake: @escaping @Sendable () -> Void
    ) {
        self.route = route
        self.capacity = capacity
        self.wake = wake
        state = Lock(State(request: request))
        address = request.address
        isOfScript = route.service != .metrics && request.header("x-requested-with") != nil
        awaitsPermission = request.header("expect")?.lowercased() == "100-continue"
        bodyHold = HttpMemory.Hold(in: capacity.memory, for: .body)
        isChange = route.service == .api && request.method != "GET"
        headerBytes = request.headers.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count }
        capacity.memory.enter(headerBytes)
        follow(admission)
    }

    deinit { capacity.memory.enter(-headerBytes) }

    // MARK: Steps

    /// Whether the request is admitted or refused.
    package var takesBody: Bool {
        state.withLock { if case .admitting = $0.course { false } else { true } }
    }

    /// Whether the request is refused, and its client can be told so before it sends the body.
    package var skipsBody: Bool {
        awaitsPermission && state.withLock { if case .answered = $0.course { true } else { false } }
    }

    /// Takes the next piece of the body; memory grows with what arrives, not with what is announced.
    ///
    /// - Returns: false if the connection is to be closed.
    package func receive(_ piece: [UInt8], now: Instant = .now()) -> Bool {
        let elapsedMs = now.milliseconds(since: begun)
        keep(piece, isLate: elapsedMs > Self.bodySeconds * 1000)
        return elapsedMs <= Self.droppingSeconds * 1000
    }

    private func keep(_ piece: [UInt8], isLate: Bool) {
        let kept: Int? = state.withLock {
            if case .receiving = $0.course { $0.request.body.count } else { nil }
        }
        guard let kept, fits(kept + piece.count), route.largestBody != nil else {
            _ = bodyHold.resize(to: 0)
            return
        }
        if isLate {
            refuse(408, "the body has not come within \(Self.bodySeconds) seconds")
        } else if !bodyHold.resize(to: kept + piece.count) {
            finish(with: shortage(HttpMemory.shortage))
        } else {
            return state.withLock { $0.request.body += piece }
        }
        _ = bodyHold.resize(to: 0)
    }

    /// Refuses a body that is too large for the route.
    private func fits(_ byteCount: Int) -> Bool {
        guard let limit = route.largestBody, byteCount > limit else { return true }
        refuse(413, "the body has more than \(limit) bytes")
        return false
    }

    /// Asks the route, after the last piece of the body.
    ///
    /// - Returns: nil until the route has answered. If pieces follow the answer, ``stream`` has all its bytes.
    package func answer() -> HttpAnswer? {
        checkBody()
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

    private func checkBody() {
        let waiting: (check: @Sendable (RouteRequest) -> Admission, request: RouteRequest)? =
            state.withLock { state in
                guard case .receiving = state.course, let check = state.lateCheck.take() else {
                    return nil
                }
                state.course = .admitting
                return (check, state.request)
            }
        if let waiting { follow(waiting.check(waiting.request)) }
    }

    /// The bytes of a streamed answer.
    package var stream: AnswerStream? { state.withLock { $0.stream } }

    /// Waits no more, because the listener stops.
    package func giveUp() {
        if isChange, state.withLock({ if case .working = $0.course { true } else { false } }) {
            refuse(504, "the broker is stopping, and cannot tell what has become of the call")
        }
        refuse(503, "the broker is stopping")
        stream?.giveUp()
    }

    // MARK: Other threads

    private func follow(_ admission: Admission) {
        switch admission {
        case .granted(let principal, let rights):
            let announced = state.withLock { $0.request.header("content-length") }
            guard fits(announced.flatMap { Int($0) } ?? 0) else { return }
            state.withLock { state in
                guard case .admitting = state.course else { return }
                (state.request.principal, state.request.rights) = (principal, rights)
                state.course = .receiving
            }
        case .traded(let token, let seconds):
            state.withLock { $0.request.token = (token, seconds) }
            follow(.granted(.anonymous, .none))
        case .afterBody(let check):
            state.withLock { $0.lateCheck = check }
            follow(.granted(.anonymous, .none))
        case .refused(let status, let reason): refuse(status, reason)
        case .pending(let decide):
            let hasPlace = capacity.logins.start(for: address, decide) { [self] decided in
                follow(decided)
                wake()
            }
            if !hasPlace { finish(with: shortage("too many logins wait to be checked; try again")) }
        }
    }

    private func ask(_ request: RouteRequest) {
        let hasPlace = capacity.lane(of: route).start { [self] place in
            let reply = HttpReply { [self] answer in
                if answer.queue != nil { state.withLock { $0.place = place } }
                withExtendedLifetime(place) { finish(with: answer) }
                wake()
            }
            route.answer(request, reply)
        }
        if !hasPlace {
            finish(with: shortage("too many requests wait for their answers; try again"))
        }
    }

    private func refuse(_ status: Int, _ reason: String) {
        finish(with: route.refusal(status, reason))
    }

    private func shortage(_ reason: String) -> HttpAnswer {
        capacity.report(reason)
        return route.refusal(503, reason)
    }

    /// Only the first answer counts.
    private func finish(with answer: HttpAnswer) {
        var answer = answer
        if answer.status == 401, !isOfScript {
            answer.headers.append(("WWW-Authenticate", "Basic realm=\"strom\", charset=\"UTF-8\""))
        }
        state.withLock { state in
            switch state.course {
            case .answered, .sending: break
            case .admitting, .receiving, .working:
                (state.course, state.request.body) = (.answered(answer), [])
            }
        }
    }

    /// Enters the answer in the place of the body; without room, a refusal is sent instead, unless a change was made.
    private func accounted(_ answer: HttpAnswer) -> HttpAnswer {
        _ = bodyHold.resize(to: 0)
        let size = answer.body.count
        let answerHold = HttpMemory.Hold(
            in: capacity.memory, for: .init(answerOf: route.service, size))
        guard answerHold.resize(to: size, inAnyCase: isChange) else {
            return shortage(HttpMemory.shortage)
        }
        state.withLock { $0.answerHold = answerHold }
        guard let rest = answer.rest else { return answer }
        let lane = answer.queue.map { RouteLane(places: .max, $0) } ?? capacity.pages
        let stream = AnswerStream(
            answer.body, rest: rest, answerHold, lane, waits: answer.queue != nil, wake: wake)
        state.withLock { $0.stream = stream }
        return answer
    }
}
