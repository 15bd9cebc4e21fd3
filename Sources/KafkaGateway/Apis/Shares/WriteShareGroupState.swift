package import KafkaMessages
package import KafkaProtocol

/// WriteShareGroupState (key 85): stores what was acknowledged and released.
package enum WriteShareGroupState: ShareStateApi {
    package typealias Request = WriteShareGroupStateRequest
    package static let key = ApiKey.writeShareGroupState
    package static let versions: ClosedRange<Int16> = 0...1
}
