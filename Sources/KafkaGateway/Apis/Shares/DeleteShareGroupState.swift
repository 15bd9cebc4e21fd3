package import KafkaMessages
package import KafkaProtocol

/// DeleteShareGroupState (key 86): removes the state of share partitions.
package enum DeleteShareGroupState: ShareStateApi {
    package typealias Request = DeleteShareGroupStateRequest
    package static let key = ApiKey.deleteShareGroupState
    package static let versions: ClosedRange<Int16> = 0...0
}
