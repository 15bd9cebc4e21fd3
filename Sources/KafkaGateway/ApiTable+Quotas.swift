import ClusterMetadata
import KafkaProtocol

extension ApiTable.Row {
    /// Begins a request of a client that may have quotas: the bytes of a Produce and the time of
    /// any request are counted.
    ///
    /// What was used before decides how long the client waits after this answer; the time that this
    /// request takes counts for the next one.
    func beginMeasured(
        _ frame: inout MutableRawSpan, _ position: Int, _ context: RequestContext
    ) -> Outcome {
        guard key == .produce, let quota = context.quota(.producerByteRate) else {
            return beginTimed(&frame, position, context)
        }
        var context = context
        let ledger = context.loop.quotas
        let now = context.loop.now
        let size = Double(frame.byteCount)
        context.throttle(ledger.charge(size, to: quota, now: now))
        let outcome = beginTimed(&frame, position, context)
        // A postponed request is charged when it is begun again, so this charge is refunded.
        if context.loop.memory.isPostponed { _ = ledger.charge(-size, to: quota, now: now) }
        return outcome
    }

    private func beginTimed(
        _ frame: inout MutableRawSpan, _ position: Int, _ context: RequestContext
    ) -> Outcome {
        var context = context
        let ledger = context.loop.quotas
        guard let quota = context.quota(.requestPercentage) else {
            let outcome = begin(&frame, position, context)
            return outcome.held(for: context.throttleMs, meter: nil)
        }
        context.throttle(ledger.delay(of: quota, now: context.loop.now))
        let meter = TimeMeter(quota, ledger)
        context.connection.meter = meter
        let outcome = meter.measure { begin(&frame, position, context) }
        return outcome.held(for: context.throttleMs, meter: meter)
    }
}

extension Outcome {
    /// Applies the throttle time to a request that waits or gets no response, and meters a waiting
    /// request's second step.
    fileprivate func held(for milliseconds: Int32, meter: TimeMeter?) -> Outcome {
        switch self {
        case .silence where milliseconds > 0: .silenceAndPause(milliseconds: milliseconds)
        case .wait(let waiting) where milliseconds > 0 || meter != nil:
            .wait(MeasuredWait(waiting: waiting, meter: meter, isThrottled: milliseconds > 0))
        default: self
        }
    }
}

/// A waiting request whose second step counts against the request quota, as its first did.
///
/// If the request is throttled, no later one is pipelined, since it would begin before the client is told to pause.
private struct MeasuredWait: WaitingDecorator {
    var waiting: any Waiting
    let meter: TimeMeter?
    let isThrottled: Bool

    var allowsPipelining: Bool { !isThrottled && waiting.allowsPipelining }

    mutating func finish(in loop: LoopContext) -> Reply? {
        guard let meter else { return waiting.finish(in: loop) }
        return meter.measure { waiting.finish(in: loop) }
    }
}
