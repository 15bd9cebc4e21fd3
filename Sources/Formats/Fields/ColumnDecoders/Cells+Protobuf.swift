import Encoding
import SchemaCore

extension Cells {
    /// Makes one cell of the fields of a Protobuf message, whose chains begin at `base`.
    @inline(__always)
    mutating func combine(_ base: Int, of payload: RawSpan, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        switch step.action {
        case .timestamp:
            let seconds = Int64(bitPattern: fields.last(of: fields.chains[base]).bits)
            let nanos = int32(base &+ 1)
            guard seconds.magnitude < 9_000_000_000_000, 0..<TimeText.second ~= nanos else {
                throw .bad("the timestamp is out of range")
            }
            if nanos % 1_000 != 0 { isLossy = true }
            put(seconds * 1_000_000 + Int64(nanos / 1_000), step.leaf, repetition)
        case .civilDate:
            let date = CivilDate(year: int32(base), month: int32(base + 1), day: int32(base + 2))
            time(date.map { Int128($0.daysSinceEpoch) * Int128(TimeText.day) }, step, repetition)
        case .civilTime:
            guard 0...24 ~= int32(base), 0..<60 ~= int32(base + 1), 0...60 ~= int32(base + 2),
                0..<TimeText.second ~= int32(base + 3)
            else { return unfit(step, repetition) }
            let seconds: Int = (int32(base) * 60 + int32(base + 1)) * 60 + int32(base + 2)
            time(Int128(seconds * TimeText.second + int32(base + 3)), step, repetition)
        default:
            // Confluent's decimal has value, precision and scale, and Debezium's has scale and value.
            let (value, scale) = step.parts.count == 3 ? (base, base + 2) : (base + 1, base)
            let bytes = payload.extracting(fields.last(of: fields.chains[value]).content)
            try decimal(unscaled: bytes, scale: int32(scale), step, repetition)
        }
    }

    private func int32(_ chain: Int) -> Int {
        Int(Int32(truncatingIfNeeded: fields.last(of: fields.chains[chain]).bits))
    }
}
