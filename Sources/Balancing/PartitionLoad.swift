/// What a partition asks of its brokers in the long run, so that noise and the time of day move nothing.
package struct PartitionLoad: Sendable, Equatable {
    /// The mean of the bytes a second that its leader takes.
    package private(set) var traffic: Double
    /// Its size: it follows growth at once, and sinks in the course of the window.
    package private(set) var peakBytes: Double
    /// For how long it was measured.
    package private(set) var measuredMs: Int64

    /// No number is larger, so that sums of them fit an integer.
    private static let most: Int64 = 1 << 46

    package init(traffic: Int64 = 0, peakBytes: Int64 = 0, measuredMs: Int64 = 0) {
        self.traffic = Double(Self.bounded(traffic))
        self.peakBytes = Double(Self.bounded(peakBytes))
        self.measuredMs = Self.bounded(measuredMs)
    }

    /// Takes in a measurement: all count alike until the window is full, and then the old ones fade.
    package mutating func note(size: Int64, written: Int64, inMs elapsedMs: Int64, windowMs: Int64)
    {
        let (size, elapsed) = (Double(Self.bounded(size)), Double(Self.bounded(elapsedMs)))
        peakBytes = max(size, peakBytes + (size - peakBytes) * min(elapsed / Double(windowMs), 1))
        guard elapsed > 0 else { return }
        measuredMs = Self.bounded(measuredMs + Int64(elapsed))
        let rate = Double(Self.bounded(written)) * 1000 / elapsed
        traffic += (rate - traffic) * min(elapsed / Double(min(measuredMs, windowMs)), 1)
    }

    private static func bounded(_ number: Int64) -> Int64 { min(max(number, 0), most) }
}
