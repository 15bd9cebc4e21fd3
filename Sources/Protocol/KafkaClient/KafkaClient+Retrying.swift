import KafkaMessages
import KafkaProtocol
import Scheduling
import Syscalls

extension KafkaClient {
    /// An operation that is repeated until it succeeds or its time is up.
    struct Operation {
        let wait: Wait
        /// Whether the cluster may have made the change already, though no answer came.
        var mayBeDone = false
    }

    /// Begins a wait for something that takes the cluster some time, such as a move; see ``maxWaitMs``.
    package func wait() -> Wait { wait(atMostMs: maxWaitMs) }

    private func wait(atMostMs limitMs: Int64?) -> Wait {
        let wait: Wait = Wait(limitMs: limitMs, tell: whileWaiting)
        wait.isAbandoned = isAbandoned
        return wait
    }

    /// Repeats `body` while it fails with retriable errors, until the client's timeout.
    ///
    /// A nested call runs `body` only once. The outermost call does the retrying, so that the current leader or
    /// coordinator is looked up again.
    @_semantics("optimize.sil.specialize.generic.never")
    package func retrying<Result: ~Copyable>(
        atMostMs limitMs: Int64 = .max, _ body: () throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        guard operation == nil else { return try body() }
        guard !isAbandoned() else {
            throw .connectionLost(address: "the caller", reason: "it has left")
        }
        let wait: Wait = wait(atMostMs: min(Int64(timeoutMs), limitMs))
        operation = Operation(wait: wait)
        defer { operation = nil }
        let backoff = Backoff(firstMs: 20, maxMs: 500)
        var failures = 0
        while true {
            do throws(ClientError) {
                return try body()
            } catch {
                guard canRetry(error), wait.remainingMs > 0 else { throw error }
                wait.note("\(error.message); trying again")
                failures += 1
                let delayMs = backoff.delayMs(afterFailures: failures)
                Thread.sleep(milliseconds: Int(min(delayMs, wait.remainingMs)))
            }
        }
    }

    /// Runs one attempt of ``retrying(atMostMs:_:)``, which stops waiting for silent brokers when `obstacle` returns an error.
    ///
    /// The brokers may still carry the requests out, so they must change nothing.
    package func attempt<Result>(
        until obstacle: @escaping () -> ClientError?, _ body: () throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        operation?.wait.isMisdirected = { obstacle() != nil }
        defer { operation?.wait.isMisdirected = { false } }
        do throws(ClientError) {
            return try body()
        } catch {
            throw obstacle() ?? error
        }
    }

    /// Runs requests with a time limit of `limitMs`, and without retries.
    func once(forMs limitMs: Int64, _ body: () throws -> Void) rethrows {
        operation = Operation(wait: wait(atMostMs: limitMs))
        defer { operation = nil }
        try body()
    }

    /// Waits until the broker reads requests again, after this client has exceeded a quota.
    func waitForQuota(of connection: BrokerConnection) throws(ClientError) {
        let remainingMs = connection.quotaRemainingMs
        guard remainingMs > 0 else { return }
        let waitedMs = operation?.wait.spentMs ?? 0
        guard waitedMs + remainingMs <= maxQuotaWaitMs else {
            throw .refused(
                .throttlingQuotaExceeded, subject: connection.address.description,
                message: "A quota makes this client wait.")
        }
        if remainingMs >= Wait.timeoutMs {
            onThrottle?(remainingMs)
            onThrottle = nil
        }
        operation?.wait.extend(byMilliseconds: remainingMs)
        Thread.sleep(milliseconds: Int(remainingMs))
    }

    /// Sends a request that is not idempotent: a repetition would find the change already made.
    ///
    /// If the answer is lost, ``mayBeDone`` tells the repeated operation so.
    func change<Request: RequestMessage>(
        _ request: Request, by destination: Destination = .controller
    ) throws(ClientError) -> Request.Response {
        do throws(ClientError) {
            return try ask(request, of: destination)
        } catch {
            switch error {
            case .connectionLost, .timedOut: operation?.mayBeDone = true
            default: break
            }
            throw error
        }
    }

    /// Whether an earlier request of this operation may have made the change, though no answer came.
    var mayBeDone: Bool { operation?.mayBeDone ?? false }

    /// Throws `refused` if a response's error code is not 0.
    package func check(
        _ code: Int16, _ subject: String, _ message: String?
    ) throws(ClientError) {
        guard code != 0 else { return }
        // The controller may still complete a change whose request has timed out.
        if code == ErrorCode.requestTimedOut.rawValue { operation?.mayBeDone = true }
        let error: ErrorCode = ErrorCode(rawValue: code)
        let told: String? = message == "" ? nil : message
        let isVague: Bool = told?.hasSuffix("uthorization failed.") ?? true
        throw .refused(
            error, subject: subject, message: isVague ? latestApi?.denial(error) ?? told : told)
    }
}
