package import KafkaMessages
package import KafkaProtocol

/// StreamsGroupTopologyDescriptionUpdate (key 93): a member describes its topology for tools (KIP-1331).
///
/// Kafka stores descriptions only with a plug-in. Strom answers as Kafka does without one, and asks no member for them.
package enum StreamsGroupTopologyDescriptionUpdate: Api {
    package static let key: ApiKey = .streamsGroupTopologyDescriptionUpdate
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: StreamsGroupTopologyDescriptionUpdateRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response: StreamsGroupTopologyDescriptionUpdateResponse = .init(.unsupportedVersion)
        response.errorMessage =
            "The broker has no streams group topology description plugin configured."
        return .reply(context.reply(response))
    }
}
