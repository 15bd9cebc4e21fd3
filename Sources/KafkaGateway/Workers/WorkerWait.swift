import Bytes
import Configuration
import Syscalls

/// The loop's side of a ``WorkerRequest``: it starts the request's steps on a worker, one at a time.
///
/// The loop watches what the request watches, and each wake starts a step. A wake must not get lost while a step runs.
/// So another step follows if a watched object has moved meanwhile, or if the request now watches other objects, whose
/// wakes the loop may have dropped before it knew of them.
final class WorkerWait: Waiting {
    private let request: WorkerRequest
    private let workers: ApiTable.Workers
    private let begun: Instant
    /// The result of the step that is running; nil between two steps.
    private var step: Answer<WorkerRequest.Progress>?
    private var needs: WorkerRequest.Needs
    /// Whether there is a reason for a step that the running one may not have seen.
    private var isWoken: Bool = false
    private var endsWaits: Bool = false

    /// About what the request's copies of the loop's context and of the connection take.
    private static let contextByteCount: Int = 8 << 10
    /// After this time without memory, stalled connections must give theirs up, as for a request on a loop.
    private static let patienceMs: Int64 = 5000

    /// Starts the first step of the request in a frame.
    init(
        _ frame: RawSpan, bodyAt position: Int, in context: RequestContext,
        on workers: @escaping ApiTable.Workers
    ) {
        request = WorkerRequest(frame, bodyAt: position, in: context)
        self.workers = workers
        begun = context.loop.now
        needs = WorkerRequest.Needs(keptByteCount: frame.byteCount)
        startStep(in: context.loop)
    }

    var deadline: Instant { step == nil ? needs.deadline : .distantFuture }
    var watched: [ObjectIdentifier] { needs.watched + (step.map { [ObjectIdentifier($0)] } ?? []) }
    var keptByteCount: Int { Self.contextByteCount + needs.keptByteCount }
    var isAwaitedAtStop: Bool { needs.isAwaitedAtStop }
    var canEndEarly: Bool { needs.canEndEarly }

    func noteMove(of place: Int) {
        if place < needs.watched.count { isWoken = true }
    }

    func abandon() { request.abandon() }

    func finish(in loop: LoopContext) -> Reply? {
        if loop.endsWaits { endsWaits = true }
        guard let step else {
            startStep(in: loop)
            return nil
        }
        guard let progress = step.current else { return nil }
        self.step = nil
        switch progress {
        case .answered(let reply): return reply
        case .postponed: return awaitMemory(in: loop)
        case .waiting(let latest):
            let mayHaveMissed: Bool = isWoken || endsWaits || latest.watched != needs.watched
            needs = latest
            if mayHaveMissed { startStep(in: loop) }
            return nil
        }
    }

    private func startStep(in loop: LoopContext) {
        let turn: WorkerRequest.Turn = .init(
            image: loop.image, now: loop.now, time: loop.wallTime, endsWaits: endsWaits)
        let answer: Answer<WorkerRequest.Progress> = Answer(to: loop)
        step = answer
        isWoken = false
        endsWaits = false
        workers { [request] in
            if let progress = request.step(turn) { answer.give(progress) }
        }
    }

    /// Lets the request begin again soon; its connection ends when its client has probably given up.
    private func awaitMemory(in loop: LoopContext) -> Reply? {
        let waitedMs: Int64 = loop.now.milliseconds(since: begun)
        guard !endsWaits, waitedMs < loop.configuration.requests.timeoutMs else {
            return .hangUp(.memory)
        }
        if waitedMs > Self.patienceMs { loop.memory.isAwaited = true }
        needs.deadline = loop.nextRetry
        return nil
    }
}
