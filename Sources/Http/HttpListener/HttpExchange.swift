package import ClusterBroker
import Configuration
import Security
import ServiceToolkit
package import Syscalls

/// One HTTP request, from its headers to its answer.
///
/// It passes through the phases of ``Phase``: the login is checked, the body is received, the route works, and the
/// answer is sent. A refusal skips to the answer, and only the first answer counts.
///
/// The socket's thread drives it with ``takesBody``, ``skipsBody``, ``receive(_:now:)`` and ``answer()``, and never
/// waits. Other threads deliver the result of the login and the answer, and then wake the connection.
package final class HttpExchange: Sendable {
    private enum Phase {
        case admitting
        case receiving
        case working
        /// If it is a refusal, the rest of the body is read and dropped, so that the client gets to read it.
        case answered(HttpAnswer)
        case sending
    }

    private struct State {
        var phase = Phase.admitting
        var request: RouteRequest
        var stream: AnswerStream?
        var answerReservation: HttpMemory.Reservation?
        /// The library sends the answer from these bytes, until it releases the exchange.
        var answerBody: [UInt8] = []
        /// The request's slot, which a stream with a queue of its own keeps until it ends.
        var slot: RouteLimiter.Slot?
        /// Decides on the request once its body has come.
        var lateCheck: (@Sendable (RouteRequest) -> Admission)?
    }

    /// Answers in the place of this exchange, if the body is a stream of requests.
    let duplex: DuplexStream?
    private let route: HttpRoute
    private let capacity: HttpCapacity
    private let wake: @Sendable () -> Void
    private let state: Lock<State>
    private let bodyReservation: HttpMemory.Reservation
    /// Whether the request may change something, and must not simply be repeated.
    private let isChange: Bool
    /// The size of our copy of the headers, which the ledger counts in addition to the library's buffer.
    private let headerBytes: Int
    private let address: IPAddress
    /// Whether the client sends its body only when it is told to (`Expect: 100-continue`).
    private let expectsContinue: Bool
    /// Whether a script of a page with its own login form sent the request; a challenge would open the browser's
    /// dialog.
    private let isFromScript: Bool
    private let begun = Instant.now()

    /// The time limit for a body; without one, slow clients could hold memory for ever.
    private static let bodySeconds: Int64 = 60
    /// How long the body of a refused request is read and dropped before the connection is closed.
    ///
    /// The library can send an answer only after the whole body.
    private static let droppingSeconds: Int64 = 90

    init(
        _ route: HttpRoute, _ request: RouteRequest,
        _ admission: Admission, _ capacity: HttpCapacity, duplex: DuplexStream? = nil,
        wake: @escaping @Sendable () -> Void
    ) {
        self.route = route
        self.duplex = duplex
        self.capacity = capacity
        self.wake = wake
        state = Lock(State(request: request))
        address = request.address
        isFromScript = route.service != .metrics && request.header("x-requested-with") != nil
        expectsContinue = request.header("expect")?.lowercased() == "100-continue"
        bodyReservation = HttpMemory.Reservation(in: capacity.memory, for: .body)
        isChange = route.service == .api && request.method != "GET"
        headerBytes = request.headers.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count }
        capacity.memory.enter(headerBytes)
        follow(admission)
    }

    deinit { capacity.memory.enter(-headerBytes) }

    // MARK: Steps

    /// Whether the login has been decided, so that the body can be read.
    package var takesBody: Bool {
        state.withLock { if case .admitting = $0.phase { false } else { true } }
    }

    /// Whether the request is refused, and its client can be told so before it sends the body.
    package var skipsBody: Bool {
        expectsContinue && state.withLock { if case .answered = $0.phase { true } else { false } }
    }

    /// Takes the next piece of the body; memory grows with what arrives, not with what is announced.
    ///
    /// - Returns: false if the connection is to be closed.
    package func receive(_ piece: [UInt8], now: Instant = .now()) -> Bool {
        let elapsedMs = now.milliseconds(since: begun)
        keep(piece, isLate: elapsedMs > Self.bodySeconds * 1000)
        return elapsedMs <= Self.droppingSeconds * 1000
    }

    /// Takes the next piece of a body that is a stream of requests.
    func converse(_ piece: [UInt8], isLast: Bool, on socket: some DuplexSocket) -> DuplexStream.Step
    {
        let refusal: HttpAnswer? = state.withLock {
            if case .answered(let answer) = $0.phase { answer } else { nil }
        }
        if let refusal { duplex?.end(with: refusal) }
        return duplex?.take(piece, isLast: isLast, on: socket) ?? .close
    }

    private func keep(_ piece: [UInt8], isLate: Bool) {
        let kept: Int? = state.withLock {
            if case .receiving = $0.phase { $0.request.body.count } else { nil }
        }
        guard let kept, fits(kept + piece.count), route.maxBodyBytes != nil else {
            _ = bodyReservation.resize(to: 0)
            return
        }
        if isLate {
            refuse(408, "the body has not come within \(Self.bodySeconds) seconds")
        } else if !bodyReservation.resize(to: kept + piece.count) {
            finish(with: shortage(HttpMemory.shortage))
        } else {
            return state.withLock { $0.request.body += piece }
        }
        _ = bodyReservation.resize(to: 0)
    }

    /// Refuses a body that is too large for the route.
    private func fits(_ byteCount: Int) -> Bool {
        guard let limit = route.maxBodyBytes, byteCount > limit else { return true }
        refuse(413, "the body has more than \(limit) bytes")
        return false
    }

    /// Asks the route, after the last piece of the body.
    ///
    /// - Returns: nil until the route has answered. If pieces follow the answer, ``stream`` has all its bytes.
    package func answer() -> HttpAnswer? {
        checkBody()
        let request: RouteRequest? = state.withLock { state in
            guard case .receiving = state.phase else { return nil }
            defer {
                state.phase = .working
                state.request = RouteRequest()
            }
            return state.request
        }
        if let request { ask(request) }
        let answer: HttpAnswer? = state.withLock { state in
            guard case .answered(let answer) = state.phase else { return nil }
            state.phase = .sending
            return answer
        }
        guard let answer = answer.map(accounted) else { return nil }
        if answer.rest == nil { state.withLock { $0.answerBody = answer.body } }
        return answer
    }

    private func checkBody() {
        let waiting: (check: @Sendable (RouteRequest) -> Admission, request: RouteRequest)? =
            state.withLock { state in
                guard case .receiving = state.phase, let check = state.lateCheck.take() else {
                    return nil
                }
                state.phase = .admitting
                return (check, state.request)
            }
        if let waiting { follow(waiting.check(waiting.request)) }
    }

    /// The bytes of a streamed answer.
    package var stream: AnswerStream? { state.withLock { $0.stream } }

    /// Ends the exchange with an error, because the listener is stopping.
    package func abort() {
        duplex?.abort()
        if isChange, state.withLock({ if case .working = $0.phase { true } else { false } }) {
            refuse(504, "the broker is stopping, and cannot tell what has become of the call")
        }
        refuse(503, "the broker is stopping")
        stream?.abort()
    }

    // MARK: Other threads

    private func follow(_ admission: Admission) {
        switch admission {
        case .granted(let principal, let permissions):
            let announced = state.withLock { $0.request.header("content-length") }
            guard fits(announced.flatMap { Int($0) } ?? 0) else { return }
            state.withLock { state in
                guard case .admitting = state.phase else { return }
                state.request.principal = principal
                state.request.permissions = permissions
                state.phase = .receiving
            }
        case .traded(let token, let seconds):
            state.withLock { $0.request.token = (token, seconds) }
            follow(.granted(.anonymous, .none))
        case .afterBody(let check):
            state.withLock { $0.lateCheck = check }
            follow(.granted(.anonymous, .none))
        case .refused(let status, let reason): refuse(status, reason)
        case .pending(let decide):
            let hasSlot = capacity.logins.start(for: address, decide) { [self] decided in
                follow(decided)
                wake()
            }
            if !hasSlot {
                finish(with: shortage("too many authentications wait to be checked; try again"))
            }
        }
    }

    private func ask(_ request: RouteRequest) {
        let user: String = request.user
        let hasSlot = capacity.limiter(of: route).start(for: user) { [self] slot in
            let held: Lock<RouteLimiter.Slot?> = Lock(slot)
            // A streamed answer keeps its call, and so this function, which therefore must not keep the exchange.
            let reply = HttpReply { [polls = capacity.polls] in
                guard let other = polls.takeSlot(for: user) else { return false }
                _ = held.withLock { exchange(&$0, with: other) }
                return true
            } to: { [self] answer in
                let slot: RouteLimiter.Slot? = held.withLock { $0.take() }
                if answer.queue != nil { state.withLock { $0.slot = slot } }
                withExtendedLifetime(slot) { finish(with: answer) }
                wake()
            }
            route.answer(request, reply)
        }
        if !hasSlot {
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

    /// Sets the answer, unless there is one already.
    private func finish(with answer: HttpAnswer) {
        var answer = answer
        if answer.status == 401, !isFromScript {
            answer.headers.append(("WWW-Authenticate", "Basic realm=\"strom\", charset=\"UTF-8\""))
        }
        state.withLock { state in
            switch state.phase {
            case .answered, .sending: break
            case .admitting, .receiving, .working:
                state.phase = .answered(answer)
                state.request.body = []
            }
        }
    }

    /// Releases the memory of the body and reserves that of the answer.
    ///
    /// If there is no room it returns a refusal instead, unless the request may have changed something.
    private func accounted(_ answer: HttpAnswer) -> HttpAnswer {
        _ = bodyReservation.resize(to: 0)
        let size = answer.body.count
        let answerReservation = HttpMemory.Reservation(
            in: capacity.memory, for: .init(answerOf: route.service, size))
        guard answerReservation.resize(to: size, ignoringLimit: isChange) else {
            return shortage(HttpMemory.shortage)
        }
        state.withLock { $0.answerReservation = answerReservation }
        guard let rest = answer.rest else { return answer }
        let limiter = answer.queue.map { RouteLimiter(slots: .max, $0) } ?? capacity.pages
        let stream = AnswerStream(
            answer.body, rest: rest, answerReservation, limiter, waits: answer.queue != nil,
            wake: wake
        )
        state.withLock { $0.stream = stream }
        return answer
    }
}
