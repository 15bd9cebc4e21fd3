import Bytes
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security

extension KafkaClient {
    /// Whether the cluster leaves topics of some names out of the lists that this user gets.
    ///
    /// No request tells that, but a broker refuses such a name whether or not it has the topic. So this asks for a name
    /// that nobody uses, and for each name in an ACL, if the user may read the ACLs.
    /// Only names with one of the `prefixes` count.
    package func mayHideTopics(under prefixes: [String] = [""], except ignored: [String] = [])
        throws(ClientError) -> Bool
    {
        var random: SystemRandomNumberGenerator = SystemRandomNumberGenerator()
        var names: Set<String> = Set(prefixes.map { "\($0)\(Uuid.random(using: &random))" })
        for acl in (try? acls(matching: AclFilter())) ?? []
        where acl.pattern.type == .topic && prefixes.contains(where: acl.pattern.name.hasPrefix) {
            names.insert(acl.pattern.name)
        }
        return try metadata(of: Array(names.subtracting(ignored + ["*"]))).topics.contains {
            $0.errorCode == ErrorCode.topicAuthorizationFailed.rawValue
        }
    }
}
