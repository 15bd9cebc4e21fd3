import Bytes
import Syscalls

/// A request that is served as usual, and whose finished response is lost or held.
///
/// No later request of the connection begins meanwhile, as in Kafka. So no response can follow a lost one.
struct FaultyResponse: WaitingDecorator {
    var waiting: any Waiting
    private let effect: Fault.Effect
    private let id: Int32
    private let faults: FaultTable
    private var isHeld: Bool = false

    /// Puts the response of a request that has begun under the fault with this id.
    static func outcome(
        of begun: Outcome, meeting effect: Fault.Effect, of id: Int32, _ loop: LoopContext
    ) -> Outcome {
        let waiting: any Waiting
        switch begun {
        case .reply(let reply): waiting = Finished(reply: reply, deadline: loop.now)
        case .wait(let pending): waiting = pending
        case .silence, .silenceAndPause, .close, .forward, .later:
            loop.faults.giveBack(id)
            return begun
        }
        return .wait(FaultyResponse(waiting: waiting, effect: effect, id: id, faults: loop.faults))
    }

    var allowsPipelining: Bool { false }

    mutating func finish(in loop: LoopContext) -> Reply? {
        guard let reply = waiting.finish(in: loop) else { return nil }
        guard !isHeld else { return reply }
        guard case .hold(let limitMs) = effect else {
            return faults.hit(id) ? .hangUp(.fault) : reply
        }
        let release: Answer<Bool> = Answer(to: loop)
        let hold: FaultTable.Hold = FaultTable.Hold { release.give(true) }
        guard faults.hit(id, holding: hold) else { return reply }
        isHeld = true
        waiting = Held(
            reply: reply, deadline: limitMs.map(loop.now.advanced) ?? .distantFuture,
            release: release, end: { [faults, id] in faults.end(hold, of: id) })
        return waiting.finish(in: loop)
    }

    func abandon() {
        if !isHeld { faults.giveBack(id) }
        waiting.abandon()
    }

    /// A response that was there at once.
    private struct Finished: Waiting {
        let reply: Reply
        let deadline: Instant

        var watched: [ObjectIdentifier] { [] }

        func finish(in loop: LoopContext) -> Reply? { reply }
    }

    /// A response that waits for its release or its deadline, or until its client or the broker ends.
    private struct Held: Waiting {
        let reply: Reply
        let deadline: Instant
        let release: Answer<Bool>
        let end: () -> Void

        var watched: [ObjectIdentifier] { [ObjectIdentifier(release)] }

        var canEndEarly: Bool { true }

        var keptByteCount: Int { reply.bytes.count }

        func finish(in loop: LoopContext) -> Reply? {
            guard release.current != nil || loop.isDue(deadline) else { return nil }
            end()
            return reply
        }

        func abandon() { end() }
    }
}
