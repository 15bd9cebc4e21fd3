import Bytes
import Syscalls

/// A Produce with batches that are not appended yet: they wait for descriptors, and then for the validator.
///
/// A log keeps its file open from an append until the sync, so a request for more partitions than the process has
/// descriptors is appended in parts. The parts keep the order of the request.
final class UnfinishedProduce: Prerequisite {
    private var pending: Produce.Pending
    /// A copy of the request, if batches wait for descriptors.
    private var frame: ByteBuffer?
    /// The batches with the validator, while only their verdicts are waited for.
    private var judging: BatchesAwaitingSchemas?
    private var retryTime: Instant
    /// When the remaining batches are appended in any case.
    private var end: Instant

    /// Nothing tells a loop that a descriptor is free, so it asks again after about the time of a sync.
    private static let retryMs: Int64 = 5
    /// Connections that keep files and do not read are closed within this time, so a longer shortage will not pass soon.
    private static let maxStallMs: Int64 = 10_000

    init(_ pending: Produce.Pending, frame: RawSpan) {
        let loop: LoopContext = pending.context.loop
        self.pending = pending
        retryTime = loop.now.advanced(byMilliseconds: Self.retryMs)
        end = loop.now.advanced(byMilliseconds: Self.maxStallMs)
        guard !pending.awaitingDescriptors.isEmpty else {
            judging = pending.awaitingSchemas
            return
        }
        var copy: ByteBuffer = ByteBuffer(capacity: frame.byteCount)
        copy.append(frame)
        self.frame = consume copy
        loop.warnings.warn(
            about: "descriptors", now: loop.now,
            "records wait for free descriptors; raise the limit of open files (ulimit -n)",
            [
                "limit": "\(loop.descriptors.count)",
                "partitions": "\(pending.awaitingDescriptors.count)",
            ])
    }

    var deadline: Instant { judging?.deadline ?? retryTime }

    var watched: [ObjectIdentifier] { judging?.watched ?? [] }

    func proceed(in loop: LoopContext) -> Produce.Pending? {
        let mayWait: Bool = !loop.isDue(end)
        var count: Int = 0
        if var buffer = frame.take() {
            var bytes: MutableRawSpan = buffer.mutableBytes
            count = pending.addAwaitingDescriptors(frame: &bytes, mayWait: mayWait)
            if !pending.awaitingDescriptors.isEmpty { frame = consume buffer }
        }
        if pending.awaitingDescriptors.isEmpty, let awaitingSchemas = pending.awaitingSchemas {
            judging = awaitingSchemas.isJudged(in: loop) ? nil : awaitingSchemas
            if judging == nil { count += pending.addValidated(mayWait: mayWait) }
        }
        retryTime = loop.now.advanced(byMilliseconds: Self.retryMs)
        if count > 0 { end = loop.now.advanced(byMilliseconds: Self.maxStallMs) }
        return pending.awaitingDescriptors.isEmpty && pending.awaitingSchemas == nil ? pending : nil
    }
}
