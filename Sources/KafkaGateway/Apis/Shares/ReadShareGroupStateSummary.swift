package import KafkaMessages
package import KafkaProtocol

/// ReadShareGroupStateSummary (key 87): tells the start offsets of share partitions.
package enum ReadShareGroupStateSummary: ShareStateApi {
    package typealias Request = ReadShareGroupStateSummaryRequest
    package static let key = ApiKey.readShareGroupStateSummary
    package static let versions: ClosedRange<Int16> = 0...1
}
