package import KafkaMessages
package import KafkaProtocol

/// ReadShareGroupState (key 84): tells the leader of partitions their state, and fences earlier leaders.
package enum ReadShareGroupState: ShareStateApi {
    package typealias Request = ReadShareGroupStateRequest
    package static let key = ApiKey.readShareGroupState
    package static let versions: ClosedRange<Int16> = 0...0
}
