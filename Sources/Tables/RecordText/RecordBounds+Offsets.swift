package import Filtering
package import KafkaProtocol

extension RecordBounds {
    /// The timestamp from which a scan can start; nil if it must start at the beginning.
    ///
    /// There is no such time for the end: producers choose timestamps, so an old record can follow any other.
    package var startTime: Int64? { times.lowerBound > 0 ? times.lowerBound : nil }

    /// The offsets that can match.
    package var range: Range<Offset> {
        let end = offsets.upperBound == .max ? .max : offsets.upperBound + 1
        return Offset(rawValue: offsets.lowerBound)..<Offset(rawValue: end)
    }
}
