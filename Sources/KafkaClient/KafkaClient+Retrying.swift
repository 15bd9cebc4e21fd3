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

    /// Begins a wait for something that takes the cluster some time, such as a move; see ``longestWaitMs``.
    package func wait() -> Wait { Wait(limitMs: longestWaitMs, tell: whileWaiting) }

    /// Repeats `body` while it fails in a way that can pass, until the client's time is up.
    ///
    /// Within another operation nothing is repeated: the outer one begins again, and finds the present leader
    /// or coordinator.
    @_semantics("optimize.sil.specialize.generic.never")
    package func retrying<Result: ~Copyable>(
        atMostMs limitMs: Int64 = .max, _ body: () throws(ClientError) -> Result
    ) throws(ClientError) -> Result {
        guard operation == nil else { return try body() }
        let wait = Wait(limitMs: min(Int64(timeoutMs), limitMs), tell: whileWaiting)
        operation = Operation(wait: wait)
        defer { operation = nil }
        let backoff = Backoff(firstMs: 20, longestMs: 500)
        var failures = 0
        while true {
            do throws(ClientError) {
                return try body()
            } catch {
                guard canPass(error), wait.remainingMs > 0 else { throw error }
                wait.note("\(error.message); trying again")
                failures += 1
                let delayMs = backoff.delayMs(afterFailures: failures)
                Thread.sleep(milliseconds: Int(min(delayMs, wait.remainingMs)))
            }
        }
    }

    /// Runs requests that have so long for their answers, and are not repeated.
    func once(forMs limitMs: Int64, _ body: () throws -> Void) rethrows {
        operation = Operation(wait: Wait(limitMs: limitMs, tell: whileWaiting))
        defer { operation = nil }
        try body()
    }

    /// Waits until the broker reads requests again, after this client has exceeded a quota.
    func waitForQuota(of connection: BrokerConnection) throws(ClientError) {
        let remainingMs = connection.quotaRemainingMs
        guard remainingMs > 0 else { return }
        let waitedMs = operation?.wait.spentMs ?? 0
        guard waitedMs + remainingMs <= longestQuotaWaitMs else {
            throw .refused(
                .throttlingQuotaExceeded, subject: connection.address.description,
                message: "A quota makes this client wait.")
        }
        if remainingMs >= Wait.timeoutMs {
            whileSlowedDown?(remainingMs)
            whileSlowedDown = nil
        }
        operation?.wait.extend(byMilliseconds: remainingMs)
        Thread.sleep(milliseconds: Int(remainingMs))
    }

    /// Asks for a change that a second request would find made.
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

    /// Throws the error that a broker answered with, if it is one.
    package func check(
        _ code: Int16, _ subject: String, _ message: String?
    ) throws(ClientError) {
        guard code != 0 else { return }
        // The controller goes on with what took too long.
        if code == ErrorCode.requestTimedOut.rawValue { operation?.mayBeDone = true }
        throw .refused(
            ErrorCode(rawValue: code), subject: subject, message: message == "" ? nil : message)
    }
}
