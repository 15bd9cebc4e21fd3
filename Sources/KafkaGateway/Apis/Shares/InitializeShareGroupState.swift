package import KafkaMessages
package import KafkaProtocol

/// InitializeShareGroupState (key 83): sets the state of share partitions anew, for the coordinator of their group.
package enum InitializeShareGroupState: ShareStateApi {
    package typealias Request = InitializeShareGroupStateRequest
    package static let key = ApiKey.initializeShareGroupState
    package static let versions: ClosedRange<Int16> = 0...0
}
