/// The long-term load of a partition, smoothed so that noise and the time of day cause no moves.
package struct PartitionLoad: Sendable, Equatable {
    /// The mean rate at which its leader appends, in bytes per second.
    package private(set) var traffic: Double
    /// Its recent peak size, which follows growth at once and decays over the window.
    package private(set) var peakBytes: Double
    /// For how long it was measured.
    package private(set) var measuredMs: Int64

    /// Reported numbers are capped at 64 TiB, so that sums over many partitions fit into an `Int64`.
    private static let maxValue: Int64 = 1 << 46

    package init(traffic: Int64 = 0, peakBytes: Int64 = 0, measuredMs: Int64 = 0) {
        self.traffic = Double(Self.bounded(traffic))
        self.peakBytes = Double(Self.bounded(peakBytes))
        self.measuredMs = Self.bounded(measuredMs)
    }

    /// Adds a measurement.
    ///
    /// Until the window is full, the traffic is a plain mean over time. From then on old measurements fade
    /// exponentially.
    package mutating func note(size: Int64, written: Int64, inMs elapsedMs: Int64, windowMs: Int64)
    {
        let size = Double(Self.bounded(size))
        let elapsed = Double(Self.bounded(elapsedMs))
        peakBytes = max(size, peakBytes + (size - peakBytes) * min(elapsed / Double(windowMs), 1))
        guard elapsed > 0 else { return }
        measuredMs = Self.bounded(measuredMs + Int64(elapsed))
        let rate = Double(Self.bounded(written)) * 1000 / elapsed
        traffic += (rate - traffic) * min(elapsed / Double(min(measuredMs, windowMs)), 1)
    }

    private static func bounded(_ number: Int64) -> Int64 { min(max(number, 0), maxValue) }
}
