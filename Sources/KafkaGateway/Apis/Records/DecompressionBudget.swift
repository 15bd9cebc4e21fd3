import KafkaProtocol

/// Limits how much the batches of one Produce request may expand together.
///
/// A batch of a few kilobytes can expand to a quarter of the broker's memory, and a request can have thousands of them.
/// So each batch earns 64 times its size, and the request may overdraw that by what one batch may expand to. Its later
/// batches get an error that clients retry. The first batch is never refused, so a client always makes progress.
struct DecompressionBudget {
    /// What the batches so far have expanded to, beyond what they have earned.
    private var debt: Int = 0
    private var hasStepped: Bool = false

    /// Ordinary records compress much less.
    private static let ratio: Int = 64
    /// What a codec produces between two reports of its memory.
    private static let stepBytes: Int = 32 << 10

    /// Begins a batch, unless the earlier ones have overdrawn the budget by more than `limit` bytes.
    mutating func admit(batchOf byteCount: Int, limit: Int) throws(ProduceRefusal) {
        guard debt <= limit else {
            var refusal: ProduceRefusal = ProduceRefusal(.requestTimedOut)
            refusal.message =
                "The earlier batches of the request expand too far. Send this one again."
            throw refusal
        }
        debt -= Self.ratio * byteCount
        hasStepped = false
    }

    /// Counts a step of the codec; one step of each batch is free, because the last is not full.
    mutating func noteStep() {
        if hasStepped { debt += Self.stepBytes }
        hasStepped = true
    }
}
