import ClusterMetadata
import Configuration
import KafkaProtocol
import Security

extension Access {
    /// Why the client may not give a topic these settings; nil if it may.
    ///
    /// In the mode `schema`, a table shows the fields of any schema whose id a record has.
    func objection(to settings: [(name: String, value: String?)], isAudited: Bool = false)
        -> String?
    {
        let wide = settings.first {
            ["strom.lake.key", "strom.lake.value"].contains(ImpliedValues.setting(of: $0.name))
                && $0.value?.lowercased().filter(\.isLetter) == "schema"
        }
        guard let wide, !has(.read(.topic), SchemasTopic.name, isAudited: isAudited) else {
            return nil
        }
        return "\(wide.name)=schema needs READ on the topic \(SchemasTopic.name)."
    }

    /// The error code if the client may not give a topic these settings; nil if it may.
    func refusal(of settings: [(name: String, value: String?)]) -> ErrorCode? {
        objection(to: settings, isAudited: true) == nil ? nil : .topicAuthorizationFailed
    }
}
